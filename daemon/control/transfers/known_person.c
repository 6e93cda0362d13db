/* SPDX-License-Identifier: MPL-2.0 */
/* known_person.c - Choose the member to merge a transfer with, or say how the two differ. */
#include "daemon/control/transfers/known_person.h"
#include "daemon/members/merge.h"
#include "proto/members/death.h"
#include "proto/members/person.h"

#include <stdio.h>

#define SUMMARY_SIZE (3 * CONTROL_QUOTE_SIZE + 32)

/* Format a record as "Anna Weber, lapsed, end date 2020-12-31". */
static const char *summarize(const struct slice values[TIERS_ALL], char out[SUMMARY_SIZE])
{
    const struct slice expires = history_text(values, "expires");
    char quoted[3][CONTROL_QUOTE_SIZE];

    (void)snprintf(out, SUMMARY_SIZE, "%s, %s, %s%s%s",
                   request_quote(history_text(values, "name"), quoted[0]),
                   death_is_in(values)
                       ? DEATH_STATUS
                       : request_quote(history_text(values, "status"), quoted[1]),
                   expires.size == 0 ? "no end date" : "end date ",
                   expires.size == 0 ? "" : request_quote(expires, quoted[2]),
                   mail_is_refused(history_text(values, "mail")) ? ", unsubscribed" : "");
    return out;
}

static enum status suggest_merge(struct request *request, const struct transfer_view *view,
                                 const uint8_t member[ID_SIZE])
{
    struct slice offered[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct slice here[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    char summaries[2][SUMMARY_SIZE];
    char id[UUID_TEXT_SIZE];

    (void)transfer_view_fields(request->node, view, buffer, &offered[0]);
    (void)typed_records_get_member(request->node, member, here);
    uuid_format(member, id);
    return request_refuse(
        request, REFUSAL("email-taken"), REFUSED,
        TRANSFERS_LISTER " merge ID   (or accept ID --again if this is a different person)",
        "a member of this chapter already has that e-mail address: %s (here: %s; offered: %s)",
        id, summarize(here, summaries[0]), summarize(offered, summaries[1]));
}

static enum status refuse_unknown(struct request *request)
{
    return request_refuse(request, REFUSAL("no-member"), NOT_FOUND,
                          TRANSFERS_LISTER " accept ID   (and then members merge KEEP OTHER)",
                          "no member of this chapter has the offered person's e-mail address. "
                          "The transfer keeps waiting.");
}

enum status known_person_accept(struct request *request, const struct transfer_view *view,
                                struct transfer_acceptance how, bool merges,
                                struct write_result *result)
{
    CLEANUP(merge_done) struct merge merge = { 0 };
    struct write_result planned = { .status = OK };
    struct node *node = request->node;
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    uint8_t keep[ID_SIZE];
    struct slice fields = SLICE_NONE;
    enum status status;

    if (merges && transfer_view_fields(node, view, buffer, &fields)) {
        status = addresses_find(node, how.families ? BY_PERSON : BY_ADDRESS, fields,
                                transfers_companions(node, &view->old, &how), keep);
        if (status == OK)
            how.into = keep;
        else if (status != NOT_FOUND)
            return request_store_error(request, status);
        else if (!how.families)
            return refuse_unknown(request);
    }
    if (how.into != NULL &&
        (status = merge_plan_arrival(node, &merge, keep, fields, &planned)) != OK)
        return status;
    if (planned.status != OK)
        return request_refuse(request, fields_refusal(&planned), REFUSED, TRANSFERS_LISTER,
                              "the records cannot be merged: %s%s%s", planned.field,
                              planned.field[0] == '\0' ? "" : " ", planned.error);
    /* A trial may have begun the turn's write transaction, which moves the view's box. */
    struct transfer_view fresh = *view;

    if (how.into != NULL)
        transfer_view_take(node, &view->old, &fresh);
    if ((status = transfers_accept(node, &fresh, &how, result)) == EXISTS) {
        transfer_view_take(node, &view->old, &fresh);
        return suggest_merge(request, &fresh, result->id);
    }
    if (status == OK && how.into != NULL)
        *result = planned;
    return transfer_reply_explain(request, status, result);
}

enum status known_person_plan(struct request *request, const struct transfer_view *view,
                              struct merge *merge, struct write_result *out_result)
{
    struct node *node = request->node;
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    uint8_t keep[ID_SIZE];
    struct slice fields;
    const enum status status =
        transfer_view_fields(node, view, buffer, &fields)
            ? addresses_find(node, BY_ADDRESS, fields, (struct companions){ 0 }, keep)
            : NOT_FOUND;

    if (status != OK)
        return status == NOT_FOUND ? refuse_unknown(request)
                                   : request_store_error(request, status);
    merge->in_merger = view->old.dissolved[0] != '\0';
    return merge_plan_arrival(node, merge, keep, fields, out_result);
}
