/* SPDX-License-Identifier: MPL-2.0 */
/* breakdown.c - Add up, encode and sign the figures by class. */
#include "proto/members/breakdown.h"
#include "proto/members/application.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define ROWS_MAX ((size_t)KINDS * BREAKDOWN_LINKS * (1 + CLASSES_MAX))
#define ROW_SIZE_MAX (CLASS_NAME_SIZE + 13)
_Static_assert(ROWS_MAX *ROW_SIZE_MAX + 128 <= ENVELOPE_LARGE_MAX, "every breakdown fits");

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

struct breakdown_part breakdown_line_part(const struct breakdown_line *line, int kind_index,
                                          enum hq_link link)
{
    const struct breakdown_part home = line->home[kind_index];
    const struct breakdown_part extra = line->extra[kind_index];

    if (link != HQ_LINK_NONE)
        return link == HQ_LINK_HOME ? home : extra;
    return (struct breakdown_part){ line->active[kind_index] - home.active - extra.active,
                                    line->expired[kind_index] - home.expired - extra.expired };
}

uint64_t breakdown_line_count(const struct breakdown_line *line, enum hq_link link)
{
    uint64_t count = 0;

    for (int kind = 0; kind < KINDS; kind++)
        count += breakdown_line_part(line, kind, link).active;
    return count;
}

uint64_t breakdown_line_expired(const struct breakdown_line *line)
{
    uint64_t count = 0;

    for (int kind = 0; kind < KINDS; kind++)
        count += breakdown_line_part(line, kind, HQ_LINK_NONE).expired;
    return count;
}

void breakdown_line_add(struct breakdown_line *line, int kind_index, enum hq_link link,
                        struct breakdown_part members)
{
    struct breakdown_part *part = link == HQ_LINK_HOME ? line->home : line->extra;

    line->active[kind_index] += members.active;
    line->expired[kind_index] += members.expired;
    if (hq_link_is_linked(link)) {
        part[kind_index].active += members.active;
        part[kind_index].expired += members.expired;
    }
}

bool breakdown_add(struct breakdown *sum, const struct breakdown *other)
{
    for (size_t i = 0; i < other->count; i++) {
        struct breakdown_line *line = breakdown_line_of(sum, other->lines[i].name);

        if (line == NULL)
            return false;
        for (int kind = 0; kind < KINDS; kind++)
            for (enum hq_link link = HQ_LINK_NONE; link < BREAKDOWN_LINKS; link++)
                breakdown_line_add(line, kind, link,
                                   breakdown_line_part(&other->lines[i], kind, link));
    }
    return true;
}

uint64_t breakdown_expired(const struct breakdown *breakdown)
{
    uint64_t count = 0;

    for (enum hq_link link = HQ_LINK_NONE; link < BREAKDOWN_LINKS; link++)
        count += breakdown_sum(breakdown, link, NULL).expired;
    return count;
}

void breakdown_keep_expired(struct breakdown *breakdown)
{
    for (size_t i = 0; i < breakdown->count; i++)
        for (int kind = 0; kind < KINDS; kind++) {
            struct breakdown_line *line = &breakdown->lines[i];

            line->active[kind] = line->expired[kind];
            line->home[kind].active = line->home[kind].expired;
            line->extra[kind].active = line->extra[kind].expired;
        }
}

struct breakdown_part breakdown_sum(const struct breakdown *breakdown, enum hq_link link,
                                    uint32_t out_active[KINDS])
{
    struct breakdown_part sum = { 0, 0 };

    for (int kind = 0; kind < KINDS; kind++) {
        const uint32_t before = sum.active;

        for (size_t i = 0; i < breakdown->count; i++) {
            const struct breakdown_part part =
                breakdown_line_part(&breakdown->lines[i], kind, link);

            sum.active += part.active;
            sum.expired += part.expired;
        }
        if (out_active != NULL)
            out_active[kind] = sum.active - before;
    }
    return sum;
}

uint64_t breakdown_linked(const struct breakdown *breakdown, uint32_t out[KINDS])
{
    uint64_t sum = 0;

    for (int kind = 0; kind < KINDS; kind++) {
        uint32_t count = 0;

        for (size_t i = 0; i < breakdown->count; i++)
            count +=
                breakdown->lines[i].home[kind].active + breakdown->lines[i].extra[kind].active;
        if (out != NULL)
            out[kind] = count;
        sum += count;
    }
    return sum;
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
    const struct breakdown_part extra = line->extra[kind_index];

    return line->active[kind_index] - extra.active -
           (terms->paid_up ? line->expired[kind_index] - extra.expired : 0);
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
            const struct breakdown_part own = breakdown_line_part(line, kind, HQ_LINK_NONE);

            if (breakdown_may_vote(terms, line->name, false))
                out[kind] += own.active - own.expired;
            if (breakdown_may_vote(terms, line->name, true))
                out[kind] += own.expired;
        }
    }
}

/* --- encoding ----------------------------------------------------------------------------- */

static void write_row(struct mp_writer *writer, const struct breakdown_line *line, int kind,
                      enum hq_link link)
{
    const struct breakdown_part part = breakdown_line_part(line, kind, link);

    if (part.active == 0)
        return;
    mp_write_array(writer, 5);
    mp_write_uint(writer, (uint64_t)kind + 1);
    mp_write_text(writer, line->name);
    mp_write_uint(writer, link);
    mp_write_uint(writer, part.active);
    mp_write_uint(writer, part.expired);
}

static void write_rows(struct mp_writer *writer, const struct breakdown *breakdown)
{
    size_t rows = 0;

    for (size_t i = 0; i < breakdown->count; i++)
        for (int kind = 0; kind < KINDS; kind++)
            for (enum hq_link link = HQ_LINK_NONE; link < BREAKDOWN_LINKS; link++)
                rows += breakdown_line_part(&breakdown->lines[i], kind, link).active != 0;
    mp_write_array(writer, rows);
    for (size_t i = 0; i < breakdown->count; i++)
        for (int kind = 0; kind < KINDS; kind++)
            for (enum hq_link link = HQ_LINK_NONE; link < BREAKDOWN_LINKS; link++)
                write_row(writer, &breakdown->lines[i], kind, link);
}

size_t breakdown_sign(const struct breakdown *breakdown, struct slice tally,
                      const struct sign_key *key, uint8_t out[ENVELOPE_LARGE_MAX])
{
    uint8_t body[ENVELOPE_LARGE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    envelope_begin_about(&writer, 2, tally);
    write_rows(&writer, breakdown);
    ASSERT(writer.status == OK);
    return envelope_write(breakdown_tag, mp_writer_bytes(&writer), key, out,
                          ENVELOPE_LARGE_MAX);
}

/* Rows must ascend by class, kind and link, and are subtracted from `left`. */
static bool read_rows(struct mp_reader *reader, uint32_t left[KINDS], struct breakdown *out)
{
    struct breakdown_line *line = NULL;
    uint64_t last_rank = 0;
    size_t classes = 0;

    for (size_t rows = mp_read_array(reader, ROWS_MAX); rows > 0; rows--) {
        char class_name[CLASS_NAME_SIZE] = "";
        struct breakdown_part part;

        mp_read_array_exact(reader, 5);
        const uint64_t kind = mp_read_uint(reader, KINDS);
        const struct slice name = mp_read_str(reader, CLASS_NAME_SIZE - 1);
        const enum hq_link link = (enum hq_link)mp_read_uint(reader, BREAKDOWN_LINKS - 1);
        const uint64_t rank = kind * BREAKDOWN_LINKS + link;

        if (kind == 0 || (name.size != 0 && !class_name_is_valid(name)) ||
            !slice_copy_text(name, class_name, sizeof class_name))
            return false;
        const int order = line == NULL ? 1 : strcmp(class_name, line->name);

        classes += order > 0 && name.size != 0;
        if (order < 0 || (order == 0 && rank <= last_rank) || classes > CLASSES_MAX)
            return false;
        line = breakdown_line_of(out, class_name);
        last_rank = rank;
        part.active = (uint32_t)mp_read_uint(reader, left[kind - 1]);
        part.expired = (uint32_t)mp_read_uint(reader, part.active);
        if (part.active == 0)
            return false;
        breakdown_line_add(line, (int)kind - 1, link, part);
        left[kind - 1] -= part.active;
    }
    return reader->status == OK;
}

enum status breakdown_read(struct slice envelope, struct slice tally,
                           const uint32_t active[KINDS], struct breakdown *out)
{
    uint32_t left[KINDS] = { active[0], active[1], active[2] };
    struct mp_reader reader;

    *out = (struct breakdown){ .known = true };
    if (envelope_read_about(envelope, tally, &reader) == 2 && read_rows(&reader, left, out) &&
        (left[0] | left[1] | left[2]) == 0 && mp_reader_finish(&reader) == OK)
        return OK;
    breakdown_by_kind(active, out);
    return INVALID;
}

enum status breakdown_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(breakdown_tag, envelope, ENVELOPE_LARGE_MAX, key);
}

/* --- shares ------------------------------------------------------------------------------- */

void share_write(struct mp_writer *writer, const char *code, const struct home_share *share)
{
    mp_write_array(writer, 3);
    mp_write_text(writer, code);
    write_rows(writer, &share->ordinary);
    write_rows(writer, &share->paid_up);
}

struct shares_id shares_id_of(struct slice list)
{
    struct shares_id id = { .exists = true };

    crypto_hash_sha256(id.hash, list.data, list.size);
    return id;
}

bool shares_match(const struct shares_id *id, struct slice list)
{
    return list.size != 0 && memcmp(id->hash, shares_id_of(list).hash, HASH_SIZE) == 0;
}

bool share_apply(struct slice list, const char *code, bool paid_up, struct breakdown *breakdown)
{
    uint32_t left[KINDS] = { UINT32_MAX, UINT32_MAX, UINT32_MAX };
    struct breakdown share = { .count = 0 };
    struct mp_reader reader;

    /* Without a breakdown, the linked members are billed among the others. */
    if (list.size == 0 || !breakdown->known)
        return true;
    for (size_t i = 0; i < breakdown->count; i++)
        for (int kind = 0; kind < KINDS; kind++) {
            struct breakdown_line *line = &breakdown->lines[i];
            const struct breakdown_part own = breakdown_line_part(line, kind, HQ_LINK_NONE);

            line->active[kind] = own.active;
            line->expired[kind] = own.expired;
            line->home[kind] = line->extra[kind] = (struct breakdown_part){ 0, 0 };
            left[kind] -= own.active;
        }
    mp_reader_init(&reader, list);
    while (reader.status == OK && reader.at != reader.end) {
        mp_read_array_exact(&reader, 3);
        const bool found = slice_is_text(mp_read_str(&reader, CODE_SIZE - 1), code);

        if (!found || paid_up)
            (void)mp_read_raw(&reader, ENVELOPE_LARGE_MAX);
        if (found)
            return read_rows(&reader, left, &share) && breakdown_add(breakdown, &share);
        (void)mp_read_raw(&reader, ENVELOPE_LARGE_MAX);
    }
    return reader.status == OK;
}
