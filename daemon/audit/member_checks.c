/* SPDX-License-Identifier: MPL-2.0 */
/* member_checks.c - Find repeated numbers, missing names and wrong lapses. */
#include "daemon/audit/member_checks.h"
#include "daemon/audit/items.h"
#include "daemon/gate/member_index.h"
#include "daemon/members/authors.h"
#include "daemon/members/imports.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/application.h"
#include "proto/members/layers.h"

#include <string.h>

/* Get the tiers that this node holds.  Returns false if one cannot be read. */
static bool read_values(struct node *node, uint32_t feed, const struct change *member,
                        struct slice values[TIERS_ALL])
{
    if (feed == node->feeds->own)
        return store_get_values(&node->turn->txn, member, values) == OK;
    values[TIER_FEDERATION] = member->value[TIER_FEDERATION];
    values[TIER_HQ] = member->tiers & TIERS_HQ ? member->value[TIER_HQ] : SLICE_NONE;
    values[TIER_CHAPTER] = SLICE_NONE;
    return true;
}

static struct member_facts facts_of(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE])
{
    struct member_facts facts = { .status = MEMBER_NONE };
    struct change member;

    if (typed_records_get(node, feed, RECORD_MEMBER, id, &member))
        member_facts_of(member.value[TIER_FEDERATION], &facts);
    return facts;
}

bool member_checks_is_active(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE])
{
    return facts_of(node, feed, id).status == MEMBER_ACTIVE;
}

bool member_checks_is_linked(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE])
{
    return hq_link_is_linked(facts_of(node, feed, id).hq_link);
}

/* A chapter may keep names to itself, so no other node can tell. */
static bool is_nameless(struct node *node, uint32_t feed, const struct slice values[TIERS_ALL])
{
    return feed == node->feeds->own && history_is_nameless(values);
}

static bool is_lapsed(const struct slice values[TIERS_ALL])
{
    return member_status_of(history_text(values, "status")) == MEMBER_LAPSED;
}

/* A linked member who has lapsed at HQ may well be paid up at the chapter. */
static bool is_lapsed_early(const struct slice values[TIERS_ALL], int32_t *out_expires)
{
    return is_lapsed(values) && date_parse(history_text(values, "expires"), out_expires) &&
           *out_expires >= today_by_clock() &&
           history_text(values, LAYER_OWN "status").size == 0;
}

/* --- suspects ----------------------------------------------------------------------------- */

/* A second entry in the table says that the number's first holder is a suspect already. */
static void scan_number(struct audit *audit, uint32_t feed, const uint8_t id[ID_SIZE],
                        const uint8_t key[ID_SIZE])
{
    struct id_table *numbers = &audit->pass.numbers;
    const struct id_entry *first = id_table_next(numbers, key, NULL);
    const bool is_second = first != NULL && id_table_next(numbers, key, first) == NULL;

    if (is_second)
        items_suspect(audit, items_make(AUDIT_NUMBER_TWICE, feed, first->id));
    if (first != NULL)
        items_suspect(audit, items_make(AUDIT_NUMBER_TWICE, feed, id));
    if (first == NULL || is_second)
        items_index(audit, numbers, key, id);
}

void member_checks_scan(struct node *node, uint32_t feed, const struct change *member)
{
    struct audit *audit = node->audit;
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];
    int32_t expires;

    if (!read_values(node, feed, member, values))
        return;
    if (member_index_exact_number(values, key))
        scan_number(audit, feed, member->id, key);
    if (is_nameless(node, feed, values))
        items_suspect(audit, items_make(AUDIT_NAMELESS, feed, member->id));
    if (!is_lapsed_early(values, &expires))
        return;
    struct audit_item suspect = items_make(AUDIT_LAPSED_PAID_UP, feed, member->id);

    suspect.seq = member->seq;
    if (feed == node->feeds->own)
        items_index(audit, &audit->pass.lapsed, member->id,
                    &(struct audit_position){ feed, audit->suspects[feed].count });
    items_suspect(audit, suspect);
}

static bool is_undo(struct store_txn *txn, const struct import_mark *mark)
{
    struct import import;

    return mark->kind == MARK_CHANGED &&
           (mark->bulk ? imports_get_bulk : imports_get)(txn, mark->import, &import) == OK &&
           (import.undoes != 0 || import.action == BULK_UNDO);
}

/* The last change of a member who was not yet lapsed is the one that lapsed them. */
void member_checks_read_history(struct node *node, const struct store_history_entry *stored)
{
    struct audit_pass *pass = &node->audit->pass;
    struct history_entry entry;
    struct audit_item *suspect;
    struct import_mark mark;

    if (!history_read_head(stored->value, &entry) ||
        (suspect = items_find(node->audit, &pass->lapsed, entry.id)) == NULL ||
        !history_read(stored->value, &entry))
        return;
    if (import_mark_read(&entry, &mark)) {
        if (stored->number == pass->lapse_entry + 1 && is_undo(&node->turn->txn, &mark))
            suspect->lapsed_by = AUDIT_BY_UNDO;
    } else if (history_holds_member(&entry) && !is_lapsed(entry.before)) {
        suspect->lapsed_by = authors_name_lapses(entry.who) ? AUDIT_BY_DAEMON : AUDIT_BY_OTHER;
        pass->lapse_entry = stored->number;
    }
}

/* --- findings ----------------------------------------------------------------------------- */

/* The table's newest entry for a number is an active holder, if there has been one. */
static void judge_number(struct node *node, struct audit_item suspect,
                         const uint8_t key[ID_SIZE])
{
    struct id_table *numbers = &node->audit->pass.numbers;
    const struct id_entry *holder = id_table_next(numbers, key, NULL);
    const bool is_active = member_checks_is_active(node, suspect.feed, suspect.id);

    if (holder != NULL && memcmp(holder->id, suspect.id, ID_SIZE) != 0) {
        memcpy(suspect.other, holder->id, ID_SIZE);
        suspect.miscounted =
            is_active && member_checks_is_active(node, suspect.feed, holder->id);
        items_report(node->audit, suspect);
    }
    if (holder == NULL || (is_active && !suspect.miscounted))
        items_index(node->audit, numbers, key, suspect.id);
}

/* A clock that was ahead leaves a time of change after the expiry date, as HQ sees too. */
static void judge_lapse(struct node *node, struct audit_item suspect,
                        const struct change *member, int32_t expires)
{
    uint64_t updated_s = 0;

    if (member->seq != suspect.seq) /* a person may have set the status since the scan */
        pending_work_audit(node, suspect.feed);
    (void)mp_map_get_uint(member->value[TIER_FEDERATION], "updated", &updated_s);
    if (suspect.lapsed_by == AUDIT_BY_DAEMON) /* members/early_lapses.h repairs these */
        return;
    if (suspect.lapsed_by != AUDIT_BY_UNDO && (int64_t)(updated_s / DATE_SECONDS) <= expires)
        return;
    suspect.miscounted = true;
    if (today_doubt(node) == TODAY_TRUSTED || today_doubt(node) == TODAY_UNCONFIRMED)
        items_report(node->audit, suspect);
    else
        items_postpone(node, AUDIT_RETRY_MS);
}

void member_checks_judge(struct node *node, struct audit_item suspect,
                         const struct change *member)
{
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];
    int32_t expires;

    if (!read_values(node, suspect.feed, member, values))
        return;
    if (suspect.rule == AUDIT_NUMBER_TWICE && member_index_exact_number(values, key))
        judge_number(node, suspect, key);
    else if (suspect.rule == AUDIT_NAMELESS && is_nameless(node, suspect.feed, values))
        items_report(node->audit, suspect);
    else if (suspect.rule == AUDIT_LAPSED_PAID_UP && is_lapsed_early(values, &expires))
        judge_lapse(node, suspect, member, expires);
}
