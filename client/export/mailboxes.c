/* SPDX-License-Identifier: MPL-2.0 */
/* mailboxes.c - Sort the members by address and rank, and keep the first of each address. */
#include "client/export/mailboxes.h"

#include "client/base/interrupt.h"
#include "client/base/sorter.h"
#include "client/output/json.h"
#include "proto/members/death.h"
#include "proto/members/person.h"
#include "proto/record.h"

#include <inttypes.h>

#define KEY_TEXT_SIZE 17

/* The member with the lowest rank decides for the address.  RANK_VETO is an unsubscription
 * whose member is not visited, and RANK_SURVIVOR is a living member who is not.  The members of
 * a revoked chapter rank from RANK_REVOKED on. */
enum rank {
    RANK_VETO,
    RANK_NO_MAIL,
    RANK_ACTIVE,
    RANK_INACTIVE,
    RANK_SURVIVOR,
    RANK_DECEASED,
    RANK_LEFT,
    RANK_REVOKED
};

struct scan {
    struct session *session;
    struct stable_scan *chapter; /* the members to visit: a chapter's, or else ... */
    struct selection *selection; /* ... these */
    enum mailbox_choice choice;
    own_visit *visit;
    mailbox_skip *skip; /* may be NULL */
    void *context;
    struct mailbox_counts *counts;
    struct spool members;
    struct selection deceased;
    json_t *dead_names;        /* an address's key -> the names of those members */
    struct sorter *by_address; /* the address's key, the rank, and the place in members */
    struct sorter *chosen;     /* places in members */
};

bool mailboxes_wants_no_mail(struct slice member)
{
    return mail_is_refused(own_field(member, "mail"));
}

static enum rank rank_of(const struct scan *scan, struct slice member)
{
    const enum member_status status = member_status_of(own_field(member, "status"));

    if (scan->choice != MAILBOXES_MEMBERSHIP && mailboxes_wants_no_mail(member))
        return RANK_NO_MAIL;
    if (death_stands(own_field(member, "status"), own_field(member, DEATH_FIELD)))
        return RANK_DECEASED;
    if (status == MEMBER_LEFT)
        return RANK_LEFT;
    return status == MEMBER_ACTIVE ? RANK_ACTIVE : RANK_INACTIVE;
}

static const char *key_text(uint64_t address, char out[KEY_TEXT_SIZE])
{
    (void)snprintf(out, KEY_TEXT_SIZE, "%" PRIx64, address);
    return out;
}

static enum exit_code take_deceased(struct scan *scan, struct slice member, uint64_t address)
{
    const struct slice name = own_field(member, "name");
    char key[KEY_TEXT_SIZE];

    if (json_object_get(scan->dead_names, key_text(address, key)) == NULL)
        (void)json_object_set_new(scan->dead_names, key, json_array());
    if (name.size != 0 &&
        json_array_append_new(json_object_get(scan->dead_names, key),
                              json_stringn_nocheck((const char *)name.data, name.size)) != 0)
        return stable_scan_report(scan->session, NO_MEMORY);
    return selection_add(scan->session, member, &scan->deceased);
}

static enum exit_code take_member(void *context, struct slice member)
{
    struct scan *scan = context;
    const struct slice address = own_field(member, "email");
    const bool revoked = scan->chapter != NULL ? scan->chapter->own->revoked
                                               : selection_is_revoked(scan->selection, member);
    struct sort_record record = { .low =
                                      rank_of(scan, member) + (revoked ? RANK_REVOKED : 0u) };
    enum status status;

    if (address.size == 0) {
        scan->counts->without_address++;
        if (scan->skip != NULL)
            scan->skip(scan->context, member, &scan->counts->without_address);
        return EXIT_OK;
    }
    if (!person_address_key(address, &record.high))
        return stable_scan_report(scan->session, NO_MEMORY);
    record.value = scan->members.size;
    if ((status = spool_add_item(&scan->members, member)) == OK)
        status = sorter_add(scan->by_address, record);
    if (status != OK)
        return stable_scan_report(scan->session, status);
    return record.low == RANK_DECEASED ? take_deceased(scan, member, record.high) : EXIT_OK;
}

/* Note the address of a member who is not visited. */
static enum exit_code note_address(struct scan *scan, struct slice address, enum rank rank)
{
    struct sort_record record = { .low = rank };
    enum status status;

    if (address.size == 0)
        return EXIT_OK;
    status = person_address_key(address, &record.high) ? sorter_add(scan->by_address, record)
                                                       : NO_MEMORY;
    return status == OK ? EXIT_OK : stable_scan_report(scan->session, status);
}

static enum exit_code take_veto(void *context, struct slice member)
{
    return mailboxes_wants_no_mail(member)
               ? note_address(context, own_field(member, "email"), RANK_VETO)
               : EXIT_OK;
}

/* Another record with a dead member's name and address is that person's own. */
static enum exit_code note_survivor(struct scan *scan, struct slice name, struct slice address)
{
    char key[KEY_TEXT_SIZE];
    uint64_t hash;

    if (!person_address_key(address, &hash))
        return stable_scan_report(scan->session, NO_MEMORY);
    const json_t *names = json_object_get(scan->dead_names, key_text(hash, key));

    JSON_FOR_EACH (dead, names)
        if (person_same_name(name, slice_of_text(json_string_value(dead))))
            return EXIT_OK;
    return note_address(scan, address, RANK_SURVIVOR);
}

static enum exit_code take_survivor(void *context, struct slice member)
{
    const enum rank rank = rank_of(context, member);

    return rank == RANK_ACTIVE || rank == RANK_INACTIVE
               ? note_survivor(context, own_field(member, "name"), own_field(member, "email"))
               : EXIT_OK;
}

/* Only an incoming transfer that has not finished has fields. */
static enum exit_code take_arriving(struct scan *scan)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(scan->session, "transfers.list", args);
    enum exit_code exit_code = EXIT_OK;

    while (exit_code == EXIT_OK && pages_next(&pages)) {
        const json_t *transfers = json_object_get(pages.reply, "transfers");

        JSON_FOR_EACH (transfer, transfers) {
            const json_t *fields = json_object_get(transfer, "fields");

            if (exit_code == EXIT_OK && !json_has_text(fields, "status", "left") &&
                !mail_is_refused(slice_of_text(json_text(fields, "mail"))))
                exit_code = note_survivor(scan, slice_of_text(json_text(fields, "name")),
                                          slice_of_text(json_text(fields, "email")));
        }
    }
    return exit_code != EXIT_OK ? exit_code : pages.code;
}

static enum exit_code take_survivors(struct scan *scan)
{
    if (scan->deceased.count == 0 || scan->choice == MAILBOXES_MEMBERSHIP)
        return EXIT_OK;
    const enum exit_code exit_code =
        selection_visit_sharing(&scan->deceased, take_survivor, scan);

    return exit_code == EXIT_OK ? take_arriving(scan) : exit_code;
}

/* Return the counter for the members of an address that gets no mail, or NULL if it does. */
static uint64_t *reason_of(struct mailbox_counts *counts, uint64_t rank)
{
    if (rank <= RANK_NO_MAIL)
        return &counts->opted_out;
    if (rank >= RANK_REVOKED)
        return &counts->revoked;
    return rank >= RANK_DECEASED ? &counts->resigned : NULL;
}

/* Count the member at this place, whose address gets no mail. */
static enum status leave_out(struct scan *scan, uint64_t place, uint64_t *reason)
{
    struct slice member = SLICE_NONE;
    enum status status = OK;

    ++*reason;
    if (scan->skip != NULL && (status = spool_next_item(&scan->members, &place, &member)) == OK)
        scan->skip(scan->context, member, reason);
    return status;
}

static enum status choose(struct scan *scan)
{
    const bool subscribed = scan->choice != MAILBOXES_UNSUBSCRIBED;
    struct mailbox_counts *const counts = scan->counts;
    struct sort_record record;
    uint64_t address = 0;  /* no key is 0 */
    uint64_t survivor = 0; /* the latest address that has one */
    uint64_t *reason = NULL;
    bool has_member = false;
    enum status status;

    ASSERT(counts != NULL);
    while ((status = sorter_next(scan->by_address, &record)) == OK) {
        if (record.low == RANK_SURVIVOR) {
            survivor = record.high;
            continue;
        }
        if (record.high != address) {
            address = record.high;
            reason = reason_of(counts, record.low);
            has_member = false;
        }
        if (record.low == RANK_VETO)
            continue;
        if (reason != NULL && (status = leave_out(scan, record.value, reason)) != OK)
            return status;
        if (has_member) {
            counts->sharing += reason == NULL;
            continue;
        }
        has_member = true;
        if (reason == &counts->resigned && record.low == RANK_DECEASED && survivor == address)
            continue;
        counts->unsubscribed += reason != NULL;
        if ((reason == NULL) == subscribed &&
            (status =
                 sorter_add(scan->chosen, (struct sort_record){ .value = record.value })) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

static enum exit_code visit_chosen(struct scan *scan)
{
    enum status status = choose(scan);
    struct slice member = SLICE_NONE;
    struct sort_record record;

    while (status == OK && (status = sorter_next(scan->chosen, &record)) == OK &&
           (status = spool_next_item(&scan->members, &record.value, &member)) == OK) {
        const enum exit_code exit_code =
            interrupted() ? EXIT_FAILED : scan->visit(scan->context, member);

        if (exit_code != EXIT_OK)
            return exit_code;
    }
    return status == NOT_FOUND ? EXIT_OK : stable_scan_report(scan->session, status);
}

static enum exit_code take_all(struct scan *scan)
{
    enum exit_code exit_code;

    if (scan->chapter != NULL)
        return stable_scan_visit(scan->chapter, take_member, scan);
    exit_code = selection_visit(scan->selection, take_member, scan);
    return exit_code == EXIT_OK && scan->choice != MAILBOXES_MEMBERSHIP
               ? selection_visit_sharing(scan->selection, take_veto, scan)
               : exit_code;
}

static enum exit_code run(struct scan *scan)
{
    enum exit_code exit_code;

    *scan->counts = (struct mailbox_counts){ 0 };
    scan->dead_names = json_object();
    if (sorter_new(SORTER_MEMORY, &scan->by_address) != OK ||
        sorter_new(SORTER_MEMORY, &scan->chosen) != OK)
        exit_code = stable_scan_report(scan->session, NO_MEMORY);
    else if ((exit_code = take_all(scan)) == EXIT_OK &&
             (exit_code = take_survivors(scan)) == EXIT_OK)
        exit_code = visit_chosen(scan);
    sorter_free(&scan->by_address);
    sorter_free(&scan->chosen);
    spool_done(&scan->members);
    selection_done(&scan->deceased);
    json_decref(scan->dead_names);
    return exit_code;
}

enum exit_code mailboxes_scan(struct stable_scan *chapter, enum mailbox_choice choice,
                              own_visit *visit, void *context,
                              struct mailbox_counts *out_counts)
{
    return run(&(struct scan){ .session = chapter->session,
                               .chapter = chapter,
                               .choice = choice,
                               .visit = visit,
                               .context = context,
                               .counts = out_counts });
}

enum exit_code mailboxes_scan_selection(struct selection *selection, enum mailbox_choice choice,
                                        own_visit *visit, mailbox_skip *skip, void *context,
                                        struct mailbox_counts *out_counts)
{
    return run(&(struct scan){ .session = selection->session,
                               .selection = selection,
                               .choice = choice,
                               .visit = visit,
                               .skip = skip,
                               .context = context,
                               .counts = out_counts });
}
