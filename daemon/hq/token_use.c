/* SPDX-License-Identifier: MPL-2.0 */
/* token_use.c - Record invitation tokens that were presented again with different keys. */
#include "daemon/hq/token_use.h"
#include "daemon/io/store.h"
#include "daemon/records/today.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/turn.h"
#include "proto/record.h"

#include <string.h>

#define TOLD_S (7 * 24 * 3600)
#define USES_SIZE_MAX (TOKEN_USES_TOLD * (CODE_SIZE + 2 * KEY_SIZE + 16) + 8)

size_t token_use_told(struct node *node, struct token_use out_uses[TOKEN_USES_TOLD])
{
    struct store_txn *txn = turn_read(node);
    struct mp_reader reader;
    struct slice value;
    size_t count;
    size_t told = 0;

    if (txn == NULL || store_get_meta(txn, META_TOKEN_USES, &value) != OK)
        return 0;
    mp_reader_init(&reader, value);
    count = mp_read_array(&reader, TOKEN_USES_TOLD);
    for (size_t i = 0; i < count; i++) {
        struct token_use *use = &out_uses[told];

        memset(use, 0, sizeof *use);
        (void)mp_read_array(&reader, 4);
        mp_read_text(&reader, use->code, CODE_SIZE);
        mp_read_bin_exact(&reader, use->first_key, KEY_SIZE);
        mp_read_bin_exact(&reader, use->other_key, KEY_SIZE);
        use->time = mp_read_uint(&reader, UINT64_MAX);
        if (reader.status != OK)
            return told;
        told += today_stamp_s(node) <= use->time + TOLD_S;
    }
    return told;
}

static void keep(struct node *node, const struct token_use *uses, size_t count)
{
    uint8_t bytes[USES_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_array(&writer, 4);
        mp_write_text(&writer, uses[i].code);
        mp_write_bin(&writer, uses[i].first_key, KEY_SIZE);
        mp_write_bin(&writer, uses[i].other_key, KEY_SIZE);
        mp_write_uint(&writer, uses[i].time);
    }
    ASSERT(writer.status == OK);
    if (turn_write(node) != NULL)
        (void)turn_check(
            node, store_put_meta(turn_write(node), META_TOKEN_USES, mp_writer_bytes(&writer)));
}

void token_use_note(struct node *node, const char *code, const uint8_t first_key[KEY_SIZE],
                    const uint8_t other_key[KEY_SIZE])
{
    struct token_use uses[TOKEN_USES_TOLD + 1];
    struct token_use *use = &uses[0];
    char first_hex[2 * KEY_SIZE + 1];
    char other_hex[2 * KEY_SIZE + 1];
    size_t count = token_use_told(node, &uses[1]);

    for (size_t i = 1; i <= count; i++) {
        if (strcmp(uses[i].code, code) != 0)
            continue;
        if (memcmp(uses[i].other_key, other_key, KEY_SIZE) == 0)
            return; /* a repeated request, already recorded */
        memmove(&uses[i], &uses[i + 1], (count - i) * sizeof *uses);
        count--;
        break;
    }
    memset(use, 0, sizeof *use);
    memcpy(use->code, code, strlen(code));
    memcpy(use->first_key, first_key, KEY_SIZE);
    memcpy(use->other_key, other_key, KEY_SIZE);
    use->time = today_stamp_s(node);
    keep(node, uses, count < TOKEN_USES_TOLD ? count + 1 : TOKEN_USES_TOLD);
    hex_format(first_key, KEY_SIZE, first_hex);
    hex_format(other_key, KEY_SIZE, other_hex);
    log_event(LOG_ERROR,
              "event=token_used_twice chapter=%s first_key=%s other_key=%s remedy=\"ask the "
              "chapter which of the two keys is its own (chapterd join prints it), because "
              "someone else also has its token\"",
              code, first_hex, other_hex);
}
