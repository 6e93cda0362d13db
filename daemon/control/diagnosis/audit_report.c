/* SPDX-License-Identifier: MPL-2.0 */
/* audit_report.c - Group the audit's findings into alarms, and give each a remedy. */
#include "daemon/control/diagnosis/audit_report.h"
#include "daemon/audit/audit.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/notices.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/feeds.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#include <stdio.h>

#define EXAMPLES_MAX 3
#define FINDINGS_MAX 10000 /* fits into one reply */
#define TEXT_SIZE 1024

/* The remedy is "chapterctl members COMMAND ID REST". */
struct wording {
    struct alarm_code code;
    const char *one, *many;
    const char *command, *rest;
};

static struct wording wording_of(enum audit_rule rule)
{
    const struct wording wordings[AUDIT_RULES] = {
        [AUDIT_NUMBER_TWICE] = { ALARM("number-twice"),
                                 "member has the same external_id as another member",
                                 "members have the same external_id as another member", "merge",
                                 "   (if they are different people: members edit ID "
                                 "external_id=NUMBER)" },
        [AUDIT_MEMBER_TWICE] = { ALARM("member-twice"),
                                 "person is a member twice after a transfer or a dissolution",
                                 "people are members twice after a transfer or a dissolution",
                                 "remove", "   (first agree which of the two records stays)" },
        [AUDIT_ERASED_PRESENT] = { ALARM("erased-present"),
                                   "person who was erased is still in the list of members",
                                   "people who were erased are still in the list of members",
                                   "erase",
                                   "   (if the person has rejoined, then use members add "
                                   "--again)" },
        [AUDIT_NAMELESS] = { ALARM("member-nameless"), "member has no name",
                             "members have no name", "edit",
                             " name=NAME email=ADDRESS   (ask the former chapter, or use your "
                             "own records)" },
        [AUDIT_LAPSED_PAID_UP] = { ALARM("lapsed-paid-up"),
                                   "member is paid up, but was lapsed by an undo or under a "
                                   "wrong clock",
                                   "members are paid up, but were lapsed by an undo or under a "
                                   "wrong clock",
                                   "edit", " status=active   (or correct the field expires)" },
        [AUDIT_TRANSFER_STUCK] = { ALARM("transfer-stuck"), "accepted transfer is stuck",
                                   "accepted transfers are stuck", "transfers withdraw",
                                   " --confirm   (first try to have both chapters online at "
                                   "the same time)" },
        [AUDIT_HANDOVER_STUCK] = { ALARM("transfer-stuck"),
                                   "transfer from a dissolved chapter is stuck without an "
                                   "answer",
                                   "transfers from a dissolved chapter are stuck without an "
                                   "answer",
                                   "transfers accept", "   (or refuse the transfer)" },
        [AUDIT_MEMBER_LOST] = { ALARM("member-lost"),
                                "former member was transferred, but is in no chapter",
                                "former members were transferred, but are in no chapter",
                                "erase",
                                "   (this closes the old record. Then enter the person again "
                                "with members add --again, from either chapter's own "
                                "records)" },
    };

    return wordings[rule];
}

static const char *code_of(const struct node *node, uint32_t feed)
{
    return node->feeds->list[feed]->replica.feed.origin;
}

static bool is_pair(const struct audit_item *item)
{
    return item->rule == AUDIT_NUMBER_TWICE || item->rule == AUDIT_MEMBER_TWICE;
}

static void format_remedy(const struct node *node, const struct audit_item *item,
                          char out[CONTROL_TEXT_SIZE])
{
    const struct wording wording = wording_of(item->rule);
    const bool merges = is_pair(item) && item->feed == item->other_feed;
    char place[CODE_SIZE + 8] = "";
    char keep[UUID_TEXT_SIZE] = "";
    char id[UUID_TEXT_SIZE];

    /* HQ acts for a revoked chapter. */
    if (item->feed != node->feeds->own && !node->feeds->list[item->feed]->replica.revoked)
        (void)snprintf(place, sizeof place, "at %s: ", code_of(node, item->feed));
    if (merges)
        uuid_format(item->other, keep);
    uuid_format(item->id, id);
    (void)snprintf(out, CONTROL_TEXT_SIZE, "%schapterctl members %s%s %s%s", place,
                   merges ? "merge " : wording.command, keep, id, wording.rest);
}

/* `examples` has the first findings of a group of `count`. */
static void add_alarm(const struct node *node, const struct audit_item *const *examples,
                      size_t count, struct listing *alarms)
{
    struct wording wording = wording_of(examples[0]->rule);
    const char *chapter = code_of(node, examples[0]->feed);
    char first[UUID_TEXT_SIZE];
    char remedy[CONTROL_TEXT_SIZE];
    char text[TEXT_SIZE];

    (void)snprintf(text, sizeof text, "in %s, %zu %s:", chapter, count,
                   words_plural(count, wording.one, wording.many));
    for (size_t i = 0; i < count && i < EXAMPLES_MAX; i++) {
        char id[UUID_TEXT_SIZE];

        uuid_format(examples[i]->id, id);
        text_add(text, sizeof text, "%s %s", i == 0 ? "" : ",", id);
        uuid_format(examples[i]->other, id);
        if (is_pair(examples[i]))
            text_add(text, sizeof text, " (and %s in %s)", id,
                     code_of(node, examples[i]->other_feed));
    }
    if (count > EXAMPLES_MAX)
        text_add(text, sizeof text, ", ... (chapterctl -v verify --deep lists more)");
    wording.code.chapter = chapter;
    wording.code.name = roster_name_of(node, chapter);
    wording.code.count = count;
    uuid_format(examples[0]->id, first);
    if (examples[0]->rule < AUDIT_TRANSFER_STUCK)
        wording.code.member = first;
    format_remedy(node, examples[0], remedy);
    alarm_add(alarms, wording.code, remedy, "%s", text);
}

void audit_report_add_alarms(struct node *node, enum audit_selection selection,
                             struct listing *alarms)
{
    const struct audit_list *findings = &node->audit->findings;
    const struct audit_item *examples[EXAMPLES_MAX];
    size_t count = 0;

    if (selection == AUDIT_SHOW_NONE)
        return;
    for (size_t i = 0; i < findings->count; i++) {
        const struct audit_item *item = &findings->items[i];

        if (selection == AUDIT_SHOW_ALL || item->miscounted) {
            if (count < EXAMPLES_MAX)
                examples[count] = item;
            count++;
        }
        if (count != 0 && (i + 1 == findings->count || item[1].rule != item->rule ||
                           item[1].feed != item->feed)) {
            add_alarm(node, examples, count, alarms);
            count = 0;
        }
    }
    notices_add_alarms(node, alarms);
}

void audit_report_write(const struct request *request, enum audit_selection selection,
                        struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing alarms = { 0 };
    struct node *node = request->node;

    listing_init(&alarms);
    audit_report_add_alarms(node, selection, &alarms);
    if (selection == AUDIT_SHOW_MISCOUNTED && node->audit->passes < request->asked)
        alarm_add(&alarms, ALARM("audit-unfinished"), "chapterctl verify",
                  "the search for members who are counted twice or not at all has not "
                  "finished, so there may be more problems");
    listing_write(writer, "alarms", &alarms);
}

void audit_report_write_findings(const struct node *node, struct mp_writer *writer)
{
    const struct audit_list *findings = &node->audit->findings;
    const size_t count = findings->count < FINDINGS_MAX ? findings->count : FINDINGS_MAX;

    mp_write_text(writer, "findings");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++) {
        const struct audit_item *item = &findings->items[i];

        const size_t map = mp_map_begin(writer);
        mp_write_key_bool(writer, "affects_count", item->miscounted);
        mp_write_key_text(writer, "chapter", code_of(node, item->feed));
        mp_write_key_text(writer, "code", wording_of(item->rule).code.code);
        value_write_key_uuid(writer, "id", item->id);
        mp_write_key_text(writer, "other_chapter", code_of(node, item->other_feed));
        if (is_pair(item))
            value_write_key_uuid(writer, "other_id", item->other);
        else
            value_write_key_text(writer, "other_id", SLICE_NONE);
        mp_map_end(writer, map);
    }
}

bool audit_report_is_fresh(struct request *request)
{
    if (request->asked == 0)
        request->asked = audit_ask(request->node);
    /* An audit that has met damage may be paused for long. */
    return request->node->audit->passes >= request->asked ||
           (request->node->audit->error != OK && damage_holds(request->node, "audit_turn"));
}
