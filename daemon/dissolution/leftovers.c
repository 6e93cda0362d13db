/* SPDX-License-Identifier: MPL-2.0 */
/* leftovers.c - Apply the table in R25.5 to one record. */
#include "daemon/dissolution/leftovers.h"
#include "daemon/dissolution/handover.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/feed_end.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/governance.h"

#include <string.h>

static enum status member_goes(struct node *node, const struct roster_entry *chapter,
                               const struct change *member, bool *out_goes)
{
    const struct trail_stop here = trail_at(chapter->code, member->id);
    const enum status status = whereabouts_is_erased(node, member->id, out_goes);

    *out_goes = *out_goes && !BUG(REVOKED_NOT_ERASED);
    if (status != OK || *out_goes || chapter->dissolved == 0)
        return status;
    /* An offer that was made stands, even if HQ's record has changed since. */
    *out_goes = chapter->into[0] == '\0' ||
                (whereabouts_stays_at_hq(chapter->code, chapter->into, member) &&
                 handover_find(node, &here, &(struct transfer){ .seq = 0 }) == NOT_FOUND);
    return *out_goes ? OK : trail_has_moved(node, &here, out_goes);
}

static enum status is_erased_name(struct node *node, struct slice name, bool *out_erased)
{
    enum erased_how erased = ERASED_NOT;
    enum status status = name.size == 0 ? OK : erased_find(node, ERASED_NAME, name, &erased);

    if (status == OK && name.size != 0 && erased == ERASED_NOT)
        status = erased_find_respelled(node, name, &erased);
    *out_erased = erased != ERASED_NOT;
    return status;
}

static enum status office_goes(struct node *node, const struct roster_entry *chapter,
                               const struct change *record, bool *out_goes)
{
    struct office office;
    enum status status;

    *out_goes = chapter->dissolved != 0;
    if (*out_goes || !office_read(record, &office))
        return OK;
    status = is_erased_name(node, office.holder, out_goes);
    return status != OK || *out_goes ? status
                                     : is_erased_name(node, office.appointed_by, out_goes);
}

/* A released member exists only in the box, until the new chapter has taken them in.  A feed
 * that is not current may have an answer that HQ has not seen. */
static enum status is_awaited(struct node *node, const struct transfer *transfer,
                              bool *out_awaited)
{
    const struct trail_stop there = trail_after(transfer);
    const uint32_t feed = feeds_find(node, transfer->to);
    struct transfer answer;
    enum status status = whereabouts_check(node, &there);

    *out_awaited = status == AGAIN;
    if (status != NOT_FOUND)
        return status == AGAIN ? OK : status;
    if (feed == NO_PEER || feed_end_is_final(node, transfer->to))
        return OK;
    status = whereabouts_answer(node, transfer, &answer);
    *out_awaited = answer.state == TRANSFER_TAKEN ||
                   (answer.state == TRANSFER_NONE &&
                    freshness_state(&node->feeds->list[feed]->replica, &node->feeds->hq_beats,
                                    true, turn_now(node)) != STATE_CURRENT);
    return status;
}

static enum status transfer_goes(struct node *node, const struct roster_entry *chapter,
                                 const struct change *record, bool *out_goes)
{
    struct transfer transfer;
    struct change member;
    bool awaited = false;
    enum status status;

    if (!transfer_read(record, chapter->code, &transfer)) {
        *out_goes = chapter->dissolved != 0;
        return OK;
    }
    if (strcmp(transfer.from, chapter->code) != 0)
        return OK;
    if ((status = whereabouts_is_erased(node, transfer.member, out_goes)) != OK || *out_goes ||
        chapter->dissolved == 0)
        return status;
    status = typed_records_read(node, feeds_find(node, chapter->code), RECORD_MEMBER,
                                transfer.member, &member);
    if (status != NOT_FOUND)
        return status == OK ? member_goes(node, chapter, &member, out_goes) : status;
    status = transfer.state == TRANSFER_RELEASED ? is_awaited(node, &transfer, &awaited) : OK;
    *out_goes = !awaited;
    return status;
}

/* An arrival and an erasure of one member differ only in the type within their ids. */
static bool lacks_erasure(struct node *node, const struct roster_entry *chapter,
                          const struct change *arrival)
{
    uint8_t id[ID_SIZE];
    struct change erasure;

    memcpy(id, arrival->id, ID_SIZE);
    typed_records_mark_id(RECORD_ERASURE, id);
    return memcmp(id + TYPED_RECORDS_PREFIX_SIZE, arrival->id + TYPED_RECORDS_PREFIX_SIZE,
                  ID_SIZE - TYPED_RECORDS_PREFIX_SIZE) == 0 &&
           typed_records_get(node, node->feeds->own, RECORD_ERASURE, id, &erasure) &&
           typed_records_read(node, feeds_find(node, chapter->code), RECORD_ERASURE, id,
                              &erasure) == NOT_FOUND;
}

enum status leftovers_rule(struct node *node, const struct roster_entry *chapter,
                           const struct change *record, enum custody_action *out_action)
{
    bool goes = false;
    enum status status = OK;

    if (record->type == RECORD_MEMBER)
        status = member_goes(node, chapter, record, &goes);
    else if (record->type == RECORD_OFFICE)
        status = office_goes(node, chapter, record, &goes);
    else if (record->type == RECORD_TRANSFER)
        status = transfer_goes(node, chapter, record, &goes);
    goes |= record->type == RECORD_TALLY && BUG(CUSTODY_DROPS_TALLIES);
    *out_action = goes ? CUSTODY_DROP : CUSTODY_KEEP;
    if (record->type == RECORD_ARRIVAL && lacks_erasure(node, chapter, record))
        *out_action = CUSTODY_ADD_ERASURE;
    return status;
}

enum status leftovers_fields(struct node *node, const struct roster_entry *chapter,
                             const uint8_t member[ID_SIZE], struct slice *out_value)
{
    const struct trail_stop here = trail_at(chapter->code, member);

    return whereabouts_former_fields(node, &here, out_value);
}
