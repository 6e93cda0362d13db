/* SPDX-License-Identifier: MPL-2.0 */
/* statuses.c - Decode and search the reply to "members.status_rule". */
#include "client/import/plan/statuses.h"

static enum member_status status_at(struct slice map, const char *key)
{
    struct slice text;

    return mp_map_get_text(map, key, &text) ? member_status_of(text) : MEMBER_NONE;
}

static bool read_case(struct slice map, struct status_case *out_case)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(map, "date_changed"));
    out_case->row.date_changed = mp_read_bool(&reader);
    out_case->row.was = status_at(map, "was");
    out_case->row.given = status_at(map, "given");
    out_case->status = status_at(map, "status");
    return reader.status == OK && out_case->status != MEMBER_NONE &&
           date_parse(mp_map_text(map, "from"), &out_case->from) &&
           date_parse(mp_map_text(map, "until"), &out_case->until);
}

bool statuses_read(struct slice reply, struct statuses *out_statuses)
{
    struct mp_reader reader;

    if (!date_parse(mp_map_text(reply, "today"), &out_statuses->today))
        out_statuses->today = 0;
    if (!date_parse(mp_map_text(reply, "joined_max"), &out_statuses->joined_max))
        out_statuses->joined_max = 0;
    mp_reader_init(&reader, mp_map_get(reply, "cases"));
    out_statuses->count = mp_read_array(&reader, STATUSES_CASES_MAX);
    for (size_t i = 0; i < out_statuses->count; i++)
        if (!read_case(mp_read_raw(&reader, SIZE_MAX), &out_statuses->cases[i]))
            return false;
    return reader.status == OK;
}

enum member_status statuses_find(const struct statuses *statuses, struct status_row row,
                                 int32_t expires)
{
    for (size_t i = 0; i < statuses->count; i++) {
        const struct status_case *known = &statuses->cases[i];

        if (known->row.was == row.was && known->row.given == row.given &&
            known->row.date_changed == row.date_changed && known->from <= expires &&
            expires <= known->until)
            return known->status;
    }
    return MEMBER_NONE;
}

bool statuses_joins_later(const struct statuses *statuses, struct slice joined)
{
    int32_t date;

    return statuses->joined_max != 0 && date_parse(joined, &date) &&
           date > statuses->joined_max;
}

struct merge_dates statuses_dates(const struct statuses *statuses)
{
    struct merge_dates dates = { .today = INT32_MAX, .ended_before = INT32_MIN };

    for (size_t i = 0; i < statuses->count; i++) {
        const struct status_case *known = &statuses->cases[i];

        if (known->row.given != MEMBER_NONE || !known->row.date_changed)
            continue;
        if (known->row.was == MEMBER_LAPSED) /* these dates renew a member */
            dates.today = known->from;
        if (known->row.was == MEMBER_ACTIVE) /* these dates lapse one */
            dates.ended_before = known->until + 1;
    }
    return dates;
}
