/* SPDX-License-Identifier: MPL-2.0 */
/* refusals.c - Store refusals in a spool, because the daemon may refuse every row. */
#include "client/import/apply/refusals.h"

#include <stdio.h>
#include <string.h>

#include "client/base/language.h"
#include "client/import/text.h"

#define BY_HAND N_("If they have rejoined or this is someone else, add the person by hand")

/* The daemon writes for the terminal, and only in English. */
static const struct {
    const char *cause;
    const char *field; /* NULL: any */
    const char *reason;
    const char *advice;
} reasons[] = {
    { "chapter-full", NULL, N_("this chapter has reached the size limit that HQ set"),
      N_("Ask HQ to raise it") },
    { "erased", NULL, N_("the ID belonged to an erased member"), BY_HAND },
    { "matches-erased", "email", N_("the e-mail address matches a person who was erased"),
      BY_HAND },
    { "matches-erased", "external_id", N_("the member number matches a person who was erased"),
      BY_HAND },
    { "matches-erased", "name", N_("the name matches a person who was erased"), BY_HAND },
    { "matches-erased", NULL, N_("the row matches a person who was erased"), BY_HAND },
    { "moved-away", NULL, N_("this member was transferred to another chapter"), BY_HAND },
};

static void explain(struct slice failed, struct refused_row *row)
{
    struct slice field = SLICE_NONE;
    struct slice text = SLICE_NONE;

    (void)mp_map_get_text(failed, "field", &field);
    if (mp_map_get_text(failed, "cause", &text))
        (void)slice_copy_text(text, row->cause, sizeof row->cause);
    for (size_t i = 0; i < COUNT_OF(reasons); i++)
        if (strcmp(reasons[i].cause, row->cause) == 0 &&
            (reasons[i].field == NULL || slice_is_text(field, reasons[i].field))) {
            (void)snprintf(row->reason, sizeof row->reason, "%s. %s", _(reasons[i].reason),
                           _(reasons[i].advice));
            return;
        }
    if (strcmp(row->cause, "transferred") == 0 &&
        mp_map_get_text(mp_map_get(failed, "values"), "chapter", &text))
        (void)snprintf(
            row->reason, sizeof row->reason,
            _("this member was transferred to chapter %.*s and is not added again. %s"),
            (int)text.size, (const char *)text.data, _(BY_HAND));
    else if (mp_map_get_text(failed, "error", &text))
        (void)snprintf(row->reason, sizeof row->reason, "%.*s", (int)text.size,
                       (const char *)text.data);
    if (row->reason[0] == '\0' || text_names_command(row->reason))
        (void)snprintf(row->reason, sizeof row->reason, "%s",
                       _("the row was refused. Enter it by hand to see why"));
}

enum status refusals_add(struct import_refusals *refusals, uint64_t line, struct slice failed)
{
    const struct sort_record place = { .high = line, .value = refusals->spool.size };
    struct refused_row refusal = { .line = line };
    enum status status;

    if (refusals->by_line == NULL &&
        (status = sorter_new(SORTER_MEMORY, &refusals->by_line)) != OK)
        return status;
    explain(failed, &refusal);
    if ((status = spool_add(&refusals->spool, &refusal, sizeof refusal)) != OK ||
        (status = sorter_add(refusals->by_line, place)) != OK)
        return status;
    refusals->count++;
    return OK;
}

enum status refusals_take(struct import_refusals *refusals, struct refused_row *out_refusal)
{
    const uint8_t *bytes = NULL;
    struct sort_record place;
    enum status status;

    if (refusals->count == 0)
        return NOT_FOUND;
    if ((status = sorter_next(refusals->by_line, &place)) != OK)
        return status;
    status = spool_pick(&refusals->spool, place.value, sizeof *out_refusal, &bytes);
    if (status != OK)
        return status;
    memcpy(out_refusal, bytes, sizeof *out_refusal);
    return OK;
}

void refusals_done(struct import_refusals *refusals)
{
    sorter_free(&refusals->by_line);
    spool_done(&refusals->spool);
    memset(refusals, 0, sizeof *refusals);
}
