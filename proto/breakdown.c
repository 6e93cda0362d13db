/* SPDX-License-Identifier: MPL-2.0 */
/* breakdown.c - Add up, encode and sign the figures by class. */
#include "proto/breakdown.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define ROWS_MAX ((size_t)KINDS * (1 + CLASSES_MAX))

static const uint8_t breakdown_tag[TAG_SIZE] = "chapterd part 1";

struct breakdown_line *breakdown_line_of(struct breakdown *breakdown, const char *class_name)
{
    struct breakdown_line *line = breakdown->lines;
    const struct breakdown_line *end = line + breakdown->count;

    while (line < end && strcmp(line->name, class_name) < 0)
        line++;
    if (line < end && strcmp(line->name, class_name) == 0)
        return line;
    if (breakdown->count == BREAKDOWN_LINES_MAX)
        return NULL;
    memmove(line + 1, line, (size_t)(end - line) * sizeof *line);
    breakdown->count++;
    memset(line, 0, sizeof *line);
    (void)snprintf(line->name, sizeof line->name, "%s", class_name);
    return line;
}

bool breakdown_add(struct breakdown *sum, const struct breakdown *other)
{
    for (size_t i = 0; i < other->count; i++) {
        struct breakdown_line *line = breakdown_line_of(sum, other->lines[i].name);

        if (line == NULL)
            return false;
        for (int kind = 0; kind < KINDS; kind++) {
            line->active[kind] += other->lines[i].active[kind];
            line->expired[kind] += other->lines[i].expired[kind];
        }
    }
    return true;
}

uint64_t breakdown_expired(const struct breakdown *breakdown)
{
    uint64_t count = 0;

    for (size_t i = 0; i < breakdown->count; i++)
        for (int kind = 0; kind < KINDS; kind++)
            count += breakdown->lines[i].expired[kind];
    return count;
}

void breakdown_by_kind(const uint32_t active[KINDS], struct breakdown *out)
{
    *out = (struct breakdown){ .count = (active[0] | active[1] | active[2]) != 0 };
    memcpy(out->lines[0].active, active, sizeof out->lines[0].active);
}

/* --- who pays and who votes --------------------------------------------------------------- */

uint32_t breakdown_billed(const struct day_terms *terms, const struct breakdown_line *line,
                          int kind_index)
{
    return line->active[kind_index] - (terms->paid_up ? line->expired[kind_index] : 0);
}

bool breakdown_may_vote(const struct day_terms *terms, const char *class_name, bool expired)
{
    return !(expired && terms->paid_up) &&
           classes_find(&terms->no_vote, slice_of_text(class_name)) == NULL;
}

void breakdown_voters(const struct day_terms *terms, const struct breakdown *breakdown,
                      uint32_t out[KINDS])
{
    for (int kind = 0; kind < KINDS; kind++) {
        out[kind] = 0;
        for (size_t i = 0; i < breakdown->count; i++) {
            const struct breakdown_line *line = &breakdown->lines[i];

            if (breakdown_may_vote(terms, line->name, false))
                out[kind] += line->active[kind] - line->expired[kind];
            if (breakdown_may_vote(terms, line->name, true))
                out[kind] += line->expired[kind];
        }
    }
}

/* --- encoding ----------------------------------------------------------------------------- */

static void write_rows(struct mp_writer *writer, const struct breakdown *breakdown)
{
    size_t rows = 0;

    for (size_t i = 0; i < breakdown->count; i++)
        for (int kind = 0; kind < KINDS; kind++)
            rows += breakdown->lines[i].active[kind] != 0;
    mp_write_array(writer, rows);
    for (size_t i = 0; i < breakdown->count; i++) {
        const struct breakdown_line *line = &breakdown->lines[i];

        for (int kind = 0; kind < KINDS; kind++) {
            if (line->active[kind] == 0)
                continue;
            mp_write_array(writer, 5);
            mp_write_uint(writer, (uint64_t)kind + 1);
            mp_write_text(writer, line->name);
            mp_write_uint(writer, 0); /* link, which is reserved */
            mp_write_uint(writer, line->active[kind]);
            mp_write_uint(writer, line->expired[kind]);
        }
    }
}

size_t breakdown_sign(const struct breakdown *breakdown, struct slice tally,
                      const struct sign_key *key, uint8_t out[ENVELOPE_LARGE_MAX])
{
    uint8_t body[ENVELOPE_LARGE_MAX];
    uint8_t hash[HASH_SIZE];
    struct mp_writer writer;

    crypto_hash_sha256(hash, tally.data, tally.size);
    mp_writer_init(&writer, body, sizeof body);
    mp_write_array(&writer, 2);
    mp_write_bin(&writer, hash, sizeof hash);
    write_rows(&writer, breakdown);
    ASSERT(writer.status == OK);
    return envelope_write(breakdown_tag, mp_writer_bytes(&writer), key, out,
                          ENVELOPE_LARGE_MAX);
}

/* Rows must ascend by class and then by kind, and take up all of `left`. */
static bool read_rows(struct mp_reader *reader, uint32_t left[KINDS], struct breakdown *out)
{
    struct breakdown_line *line = NULL;
    uint64_t last_kind = 0;
    size_t classes = 0;

    for (size_t rows = mp_read_array(reader, ROWS_MAX); rows > 0; rows--) {
        char class_name[CLASS_NAME_SIZE] = "";

        mp_read_array_exact(reader, 5);
        const uint64_t kind = mp_read_uint(reader, KINDS);
        const struct slice name = mp_read_str(reader, CLASS_NAME_SIZE - 1);

        if (kind == 0 || (name.size != 0 && !class_name_is_valid(name)) ||
            !slice_copy_text(name, class_name, sizeof class_name))
            return false;
        const int order = line == NULL ? 1 : strcmp(class_name, line->name);

        classes += order > 0 && name.size != 0;
        if (order < 0 || (order == 0 && kind <= last_kind) || classes > CLASSES_MAX)
            return false;
        line = breakdown_line_of(out, class_name);
        last_kind = kind;
        (void)mp_read_uint(reader, 0);
        line->active[kind - 1] = (uint32_t)mp_read_uint(reader, left[kind - 1]);
        line->expired[kind - 1] = (uint32_t)mp_read_uint(reader, line->active[kind - 1]);
        if (line->active[kind - 1] == 0)
            return false;
        left[kind - 1] -= line->active[kind - 1];
    }
    return (left[0] | left[1] | left[2]) == 0;
}

enum status breakdown_read(struct slice envelope, struct slice tally,
                           const uint32_t active[KINDS], struct breakdown *out)
{
    uint32_t left[KINDS] = { active[0], active[1], active[2] };
    uint8_t named[HASH_SIZE] = { 0 };
    uint8_t hash[HASH_SIZE];
    struct envelope opened;
    struct mp_reader reader;

    if (envelope_read(envelope, ENVELOPE_LARGE_MAX, &opened) == OK) {
        *out = (struct breakdown){ .known = true };
        crypto_hash_sha256(hash, tally.data, tally.size);
        mp_reader_init(&reader, opened.body);
        mp_read_array_exact(&reader, 2);
        mp_read_bin_exact(&reader, named, sizeof named);
        if (read_rows(&reader, left, out) && mp_reader_finish(&reader) == OK &&
            memcmp(named, hash, sizeof hash) == 0)
            return OK;
    }
    breakdown_by_kind(active, out);
    return INVALID;
}

enum status breakdown_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(breakdown_tag, envelope, ENVELOPE_LARGE_MAX, key);
}
