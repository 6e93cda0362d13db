/* SPDX-License-Identifier: MPL-2.0 */
/* dissolve_report.c - Word the progress of a dissolution (R25.12). */
#include "daemon/control/federation/dissolve_report.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/listing.h"
#include "daemon/control/privacy/confirmations.h"
#include "daemon/control/values.h"
#include "daemon/dissolution/dissolution.h"
#include "daemon/hq/custody.h"
#include "daemon/own/horizon.h"
#include "daemon/own/typed_records.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/base/words.h"

#include <stdio.h>

#define TEXT_SIZE 320
#define SAY(buffer, ...) ((void)snprintf((buffer), TEXT_SIZE, __VA_ARGS__))

/* What the dissolution waits for.  The text is empty if it waits for nothing. */
struct wait {
    const char *cause;   /* a fixed word for programs, or NULL */
    const char *chapter; /* the chapter that the cause is about, or NULL */
    char text[TEXT_SIZE];
    char remedy[TEXT_SIZE];
};

static void explain_obstacle(const char *code, enum dissolution_obstacle obstacle,
                             struct wait *wait)
{
    if (obstacle == OBSTACLE_BEHIND) {
        wait->cause = "fetching";
        SAY(wait->text, "HQ is fetching the last changes of %s from other nodes", code);
    } else if (obstacle == OBSTACLE_FULL) {
        wait->cause = "hq-full";
        SAY(wait->text, "HQ has reached its own size limit");
        SAY(wait->remedy, "chapterctl chapters edit hq --records-max N --bytes-max SIZE");
    } else if (obstacle == OBSTACLE_DAMAGED) {
        wait->cause = "damaged";
        SAY(wait->text, "HQ's copy of the data of %s is damaged", code);
        SAY(wait->remedy,
            "restore HQ from a backup, or have another chapter import the export of %s and "
            "then dissolve with --purge",
            code);
    }
}

/* Check whether something keeps the chapter's answers from reaching HQ, and if so say what. */
static bool explain_hindrance(struct node *node, const char *code, struct wait *wait)
{
    const struct roster_node *place = roster_find(node, code);
    const uint32_t feed = feeds_find(node, code);

    wait->chapter = code;
    if (place == NULL || feed == NO_PEER)
        return false;
    if (place->entry.state == CHAPTER_SUSPENDED) {
        wait->cause = "suspended";
        SAY(wait->text, "%s is suspended, so it cannot take members in", code);
        SAY(wait->remedy, "chapterctl chapters resume %s", code);
    } else if (quota_is_exceeded(&node->feeds->list[feed]->quota) ||
               feeds_mark(node, feed, TIER_HQ)->seq <
                   feeds_mark(node, feed, TIER_FEDERATION)->seq) {
        wait->cause = "behind";
        SAY(wait->text, "HQ has yet to receive the latest changes of %s", code);
        SAY(wait->remedy, "chapterctl explain %s", code);
    }
    return wait->text[0] != '\0';
}

static void explain_refusal(struct node *node, const struct roster_entry *chapter,
                            const struct dissolution_findings *found, struct wait *wait)
{
    const struct roster_node *receiver = roster_find(node, chapter->into);
    const unsigned long long refused = found->members[HANDOVER_REFUSED];
    const char *members = words_plural(refused, "member", "members");

    wait->chapter = chapter->into;
    if (strcmp(chapter->into, "hq") == 0) {
        wait->cause = "hq-refused";
        SAY(wait->text,
            "HQ has not taken in %llu %s, such as one with the e-mail address of a direct "
            "member or of an erased person",
            refused, members);
        SAY(wait->remedy,
            "chapterctl members list --chapter %s   (then dissolve with --merge to merge those "
            "whom HQ already has, with --again to take them anyway, or with --purge to delete "
            "them)",
            chapter->code);
    } else if (receiver == NULL || receiver->entry.state == CHAPTER_REVOKED) {
        wait->cause = "revoked";
        SAY(wait->text, "%s is revoked or dissolved, so it cannot take the remaining %llu %s",
            chapter->into, refused, members);
        SAY(wait->remedy,
            "chapterctl chapters dissolve %s --into CHAPTER   (or --purge to delete them)",
            chapter->code);
    } else if (found->unfit) {
        wait->cause = "full";
        SAY(wait->text, "%s has not taken %llu %s, and may have reached its size limit",
            chapter->into, refused, members);
        SAY(wait->remedy,
            "chapterctl chapters edit %s --records-max N --bytes-max SIZE   (then dissolve %s "
            "with --again, or name another receiver with --into)",
            chapter->into, chapter->code);
    } else {
        wait->cause = "refused";
        SAY(wait->text, "%s has refused or cannot take %llu %s", chapter->into, refused,
            members);
        SAY(wait->remedy,
            "chapterctl chapters dissolve %s --into CHAPTER   (or --again to repeat the offer, "
            "so that the chapter can merge people whom it already has, or --purge to delete "
            "them)",
            chapter->code);
    }
}

static void explain_members(struct node *node, const struct roster_entry *chapter,
                            const struct dissolution_findings *found, struct wait *wait)
{
    const unsigned long long offered = found->members[HANDOVER_OFFERED];
    const unsigned long long elsewhere = found->members[HANDOVER_HELD] + found->in_transit;

    if (offered != 0 && explain_hindrance(node, found->receiver, wait))
        return;
    if (offered != 0) {
        wait->cause = "offered";
        SAY(wait->text, "%s has yet to accept or refuse %llu %s", found->receiver, offered,
            words_plural(offered, "member", "members"));
        SAY(wait->remedy, "at %s: chapterctl members transfers accept all --from %s",
            found->receiver, chapter->code);
    } else if (found->members[HANDOVER_REFUSED] != 0) {
        explain_refusal(node, chapter, found, wait);
    } else if (elsewhere != 0 && !explain_hindrance(node, found->awaited, wait)) {
        wait->cause = "in-transfer";
        SAY(wait->text, "%s has yet to finish the transfer of %llu %s that %s had begun",
            found->awaited, elsewhere, words_plural(elsewhere, "member", "members"),
            chapter->code);
        SAY(wait->remedy, "make sure that %s is online", found->awaited);
    }
}

static void explain(struct node *node, const struct roster_entry *chapter,
                    const struct dissolution_findings *found, struct wait *wait)
{
    explain_obstacle(chapter->code, found->obstacle, wait);
    if (wait->text[0] == '\0')
        explain_members(node, chapter, found, wait);
}

static void explain_purge(const struct erase_report *report, struct wait *wait)
{
    if (report->database_count != 0) {
        wait->cause = "database";
        SAY(wait->text, "a database has not confirmed the purge yet");
        SAY(wait->remedy, "chapterd-pg status");
    } else if (report->held) {
        wait->cause = "unconfirmed";
        SAY(wait->text, "a held backup that has the members is yet to be replaced");
        SAY(wait->remedy, "wait; that can take a day");
    } else if (report->waiting_count != 0) {
        wait->cause = "unconfirmed";
        SAY(wait->text, "some nodes have not confirmed the purge yet");
        SAY(wait->remedy, "make sure that those nodes are online");
    }
}

/* HQ moves its own horizon past the offers when it rewrites the roster entry. */
static uint64_t own_horizon_needed(struct node *node, const char *code)
{
    uint8_t id[ID_SIZE];
    struct change entry;

    roster_id_of(node->self->federation, code, id);
    return typed_records_get(node, node->feeds->own, RECORD_CHAPTER, id, &entry) &&
                   entry.seq < node->horizon->withdrawn
               ? entry.seq
               : node->horizon->withdrawn;
}

static void write_word(struct mp_writer *writer, const char *key, const char *word)
{
    value_write_key_text(writer, key, word != NULL ? slice_of_text(word) : SLICE_NONE);
}

static void write_report(struct mp_writer *writer, const struct roster_entry *chapter,
                         const struct dissolution_findings *found, uint64_t linked,
                         bool working, const struct erase_report *report,
                         const struct wait *wait)
{
    const size_t map = mp_map_begin(writer);
    write_word(writer, "awaited", wait->chapter);
    write_word(writer, "cause", wait->cause);
    mp_write_key_text(writer, "chapter", chapter->code);
    confirmations_write_codes(writer, "confirmed", report->confirmed, report->confirmed_count);
    confirmations_write_databases(writer, report);
    value_write_key_time(writer, "dissolved", chapter->dissolved);
    mp_write_key_bool(writer, "done", wait->text[0] == '\0');
    mp_write_key_uint(writer, "held", found->members[HANDOVER_HELD] + found->in_transit);
    value_write_key_text(writer, "into", slice_of_text(chapter->into));
    mp_write_key_uint(writer, "linked", linked);
    confirmations_write_codes(writer, "missing", report->waiting, report->waiting_count);
    mp_write_key_uint(writer, "offered", found->members[HANDOVER_OFFERED]);
    mp_write_key_bool(writer, "preview", false);
    mp_write_key_uint(writer, "refused", found->members[HANDOVER_REFUSED]);
    value_write_key_text(writer, "remedy", slice_of_text(wait->remedy));
    confirmations_write_codes(writer, "shut_out", report->shut_out, report->shut_out_count);
    value_write_key_text(writer, "waits_for", slice_of_text(wait->text));
    mp_write_key_bool(writer, "working", working);
    mp_map_end(writer, map);
}

enum status dissolve_report_write(struct node *node, uint32_t feed, struct mp_writer *writer)
{
    static const struct dissolution_findings nothing;
    const struct roster_entry *chapter =
        &roster_find(node, node->feeds->list[feed]->stored.origin)->entry;
    const struct dissolution_findings *found = dissolution_findings(node, feed);
    struct wait wait = { .cause = NULL };
    struct erase_report report;
    const char *error;
    const char *remedy;
    char key[META_NAME_SIZE];
    uint64_t linked = 0;
    bool working = false;
    enum status status;

    if (found != NULL)
        explain(node, chapter, found, &wait);
    if (found == NULL && signing_ready(node, &error, &remedy) == REFUSED) {
        wait.cause = "cannot-write";
        SAY(wait.text, "%s", error);
        SAY(wait.remedy, "%s", remedy);
    } else if (wait.text[0] == '\0' &&
               (found == NULL || !chapter->custody || custody_is_interrupted(node, chapter))) {
        wait.cause = "working";
        SAY(wait.text, "HQ is going through the members");
        working = true;
    }
    status = erase_progress_with(
        node, own_horizon_needed(node, chapter->code), feed,
        wait.text[0] != '\0' ? ERASE_NOT_YET : feeds_mark(node, feed, TIER_FEDERATION)->horizon,
        &report);
    (void)snprintf(key, sizeof key, META_LINKED "%s", chapter->code);
    if (status != OK || (status = store_get_meta_uint(&node->turn->txn, key, &linked)) != OK)
        return status;
    if (wait.text[0] == '\0')
        explain_purge(&report, &wait);
    write_report(writer, chapter, found != NULL ? found : &nothing, linked, working, &report,
                 &wait);
    return OK;
}

void dissolve_report_add_notices(struct node *node, struct listing *notices)
{
    for (size_t i = 0; node->self->is_hq && i < node->roster->count; i++) {
        const struct roster_entry *chapter = &node->roster->list[i]->entry;
        const struct dissolution_findings *found =
            dissolution_findings(node, feeds_find(node, chapter->code));
        struct wait wait = { .cause = NULL };

        if (chapter->dissolved != 0 && found != NULL)
            explain(node, chapter, found, &wait);
        if (wait.text[0] == '\0')
            continue;
        if (wait.remedy[0] == '\0')
            SAY(wait.remedy, "chapterctl chapters dissolve %s", chapter->code);
        alarm_add(notices, ALARM("dissolving", .chapter = chapter->code, .name = chapter->name),
                  wait.remedy, "the dissolution of %s is not complete: %s", chapter->code,
                  wait.text);
    }
}
