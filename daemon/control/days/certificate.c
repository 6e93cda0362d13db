/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.c - Handle "days.certificate", which gives the same bytes on every node. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/core/feed.h"
#include "daemon/days/ledger.h"
#include "daemon/days/result.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/day.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "proto/members/certificate.h"

#define ELSEWHERE_WAIT_MS 8000

/* R23.16: check whether only HQ has the result.  If HQ lost its disk now, it could close the
 * count again with different figures. */
static bool is_at_hq_alone(const struct node *node, const struct day_result *result)
{
    bool alone = false;

    for (size_t i = 0; i < node->roster->count && node->self->is_hq; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;
        const uint32_t peer = feeds_find_peer(node, entry->code);
        const struct replica_claim *claim =
            peer == NO_PEER
                ? NULL
                : &node->feeds->peers[peer]->claim[node->feeds->own][TIER_FEDERATION];

        if (claim != NULL &&
            feed_compare(claim->epoch, claim->seq, result->epoch, result->seq) > 0)
            return false;
        alone |= entry->state == CHAPTER_ENROLLED && strcmp(entry->code, "hq") != 0;
    }
    return alone;
}

static enum status write_base64(struct mp_writer *writer, const char *key, struct slice bytes)
{
    const size_t size = sodium_base64_encoded_len(bytes.size, sodium_base64_VARIANT_ORIGINAL);
    char *text = malloc(size);

    if (text == NULL)
        return NO_MEMORY;
    mp_write_key_text(
        writer, key,
        sodium_bin2base64(text, size, bytes.data, bytes.size, sodium_base64_VARIANT_ORIGINAL));
    free(text);
    return OK;
}

enum status control_days_certificate(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer file = { 0 };
    const bool detailed = ARGUMENT(request, detailed)->flag;
    const char *lacking = "";
    uint8_t hash[HASH_SIZE];
    struct ledger_day held;
    enum status status = day_of_request(request, DAY_CLOSED, &held);

    if (status != OK)
        return status;
    if (detailed && !held.day.result.has_supplement)
        return request_refuse(request, REFUSAL("no-details"), REFUSED, "leave out --detailed",
                              "that date was closed by a version of chapterd that signed no "
                              "figures by class");
    if (is_at_hq_alone(request->node, &held.day.result)) {
        request->due_ms = request->arrived_ms + ELSEWHERE_WAIT_MS;
        if (turn_now(request->node) < request->due_ms)
            return AGAIN;
        return request_refuse(request, REFUSAL("result-not-shared"), REFUSED,
                              "chapterctl status   (try again when a chapter is connected)",
                              "no chapter has confirmed receiving the result yet, so it would "
                              "be lost if HQ's disk failed");
    }
    mp_writer_init_heap(&file, CERTIFICATE_SIZE_MAX);
    status = result_write_certificate(request->node, &held.day, detailed, &file, &lacking);
    if (status != OK)
        return day_lacks(request, status, lacking);
    crypto_hash_sha256(hash, file.data, file.size);
    const size_t map = mp_map_begin(writer);
    status = write_base64(writer, "certificate", mp_writer_bytes(&file));
    mp_write_key_uint(writer, "linked", held.day.result.linked);
    value_write_key_hex(writer, "sha256", hash, sizeof hash);
    mp_map_end(writer, map);
    return status;
}
