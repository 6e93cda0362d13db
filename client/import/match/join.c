/* SPDX-License-Identifier: MPL-2.0 */
/* join.c - Sort the keys of members and rows, with one sorter for each type of key.
 *
 * Sorting puts equal keys next to each other.  One pass then finds, for each row, the member
 * with the same key, the first row with that key, and other names with the same e-mail
 * address. */
#include "client/import/match/join.h"

#include <string.h>

#include "client/base/interrupt.h"
#include "client/import/match/namesakes.h"
#include "client/import/text.h"
#include "proto/base/spelling.h"
#include "proto/members/person.h"

#define ROW_BIT (1ull << 63) /* set in a key's value if it is a line, not a member's number */
#define HQ_BIT                                                                                 \
    (1ull << 62)         /* HQ has given the name or the address, so other members go first */
#define FINDING_SHIFT 60 /* a finding's value has its type above the first row's line */
#define NAMELESS 1       /* replaces the name's key for a row that has only an address */

/* --- keys --------------------------------------------------------------------------------- */

/* Store a few bits of the name's key below a line or a member's number. */
static uint64_t with_name(uint64_t value, uint64_t name)
{
    return (value & ROW_BIT) | (value & ~ROW_BIT) << NAME_BITS | (name & NAME_MASK);
}

static uint64_t without_name(uint64_t value)
{
    return (value & ~ROW_BIT) >> NAME_BITS;
}

static enum status add_external_id(struct import_join *join, struct slice text, uint64_t name,
                                   uint64_t value)
{
    const struct text_key key = person_number_key(text);

    return sorter_add(join->external_ids,
                      (struct sort_record){ key.high, key.low, with_name(value, name) });
}

/* Store in the lowest bit whether the person also has an external id. */
static uint64_t with_numbered(uint64_t value, bool numbered)
{
    return (value & ROW_BIT) | (value & ~ROW_BIT) << 1 | numbered;
}

/* Add an e-mail and name key.  A member's address is added a second time with 0 as the name, so
 * that it sorts before all names with that address. */
static enum status add_person(struct import_join *join, struct slice email, uint64_t name,
                              uint64_t value)
{
    struct sort_record key = { 0, 0, value };
    enum status status;

    if (!person_address_key(email, &key.high))
        return NO_MEMORY;
    if ((value & ROW_BIT) == 0 && (status = sorter_add(join->persons, key)) != OK)
        return status;
    key.low = name;
    return sorter_add(join->persons, key);
}

bool keys_are_bare(const struct row_keys *keys)
{
    return !keys->has_id && !keys->has_external_id && !keys->has_email;
}

static uint64_t pack_row(const struct row_keys *keys)
{
    return namesakes_pack(&keys->traits) | (keys_are_bare(keys) ? BARE_BIT : 0) |
           (keys->has_external_id ? NUMBERED_BIT : 0);
}

enum status join_init(struct import_join *join, size_t sort_memory)
{
    const size_t less = sort_memory < JOIN_LESS_MEMORY ? sort_memory : JOIN_LESS_MEMORY;
    enum status status;

    if ((status = sorter_new(sort_memory, &join->ids)) != OK ||
        (status = sorter_new(sort_memory, &join->external_ids)) != OK ||
        (status = sorter_new(sort_memory, &join->persons)) != OK ||
        (status = sorter_new(sort_memory, &join->names)) != OK ||
        (status = sorter_new(less, &join->repeats)) != OK ||
        (status = sorter_new(less, &join->claims)) != OK)
        return status;
    return sorter_new(sort_memory, &join->findings);
}

void join_done(struct import_join *join)
{
    sorter_free(&join->ids);
    sorter_free(&join->external_ids);
    sorter_free(&join->persons);
    sorter_free(&join->names);
    sorter_free(&join->claims);
    sorter_free(&join->findings);
    sorter_free(&join->repeats);
    sorter_free(&join->taken);
    memset(join, 0, sizeof *join);
}

static enum status add_hq_person(struct import_join *join, const struct member_texts *texts,
                                 uint64_t value)
{
    const struct slice emails[] = { texts->hq_email, texts->hq_email, texts->email };
    const struct slice names[] = { texts->hq_name, texts->name, texts->hq_name };
    enum status status = OK;
    uint64_t name;

    for (size_t i = 0; i < COUNT_OF(names) && status == OK; i++)
        if (emails[i].size > 0 && names[i].size > 0)
            status = text_key_name(names[i], &name)
                         ? add_person(join, emails[i], name, value | HQ_BIT)
                         : NO_MEMORY;
    return status;
}

enum status join_add_member(struct import_join *join, const struct member_texts *texts,
                            uint64_t number)
{
    const struct slice external_id = text_trim(texts->external_id);
    const struct slice email = text_trim(texts->email);
    enum status status = sorter_add_id(join->ids, texts->id, number);
    uint64_t name;

    join->has_members = true;
    if (status == OK)
        status = add_hq_person(join, texts, with_numbered(number, external_id.size > 0));
    if (status != OK || external_id.size + email.size == 0)
        return status;
    if (!text_key_name(texts->name.size > 0 ? texts->name : texts->hq_name, &name))
        return NO_MEMORY;
    if (external_id.size > 0)
        status = add_external_id(join, external_id, name, number);
    if (status != OK || email.size == 0)
        return status;
    return add_person(join, email, name, with_numbered(number, external_id.size > 0));
}

enum status join_restart(struct import_join *join, struct import_members *members,
                         size_t sort_memory)
{
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    join_done(join);
    status = join_init(join, sort_memory);
    while (status == OK && (status = existing_next(members, &number, &member)) == OK) {
        struct member_texts texts;

        existing_texts(&member, &texts);
        if (!member.outdated && (status = join_add_member(join, &texts, number)) == OK)
            status = existing_set_claim(members, number, CLAIM_NONE);
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status add_hint(struct import_join *join, uint64_t key, uint64_t place)
{
    return key == 0 ? OK
                    : sorter_add(join->names, (struct sort_record){ key, place, HINT_BIT });
}

enum status join_add_row(struct import_join *join, const struct row_keys *keys, uint64_t line)
{
    const bool compared = join->history || keys_are_bare(keys);
    enum status status = OK;
    uint64_t place;
    uint64_t name;

    if (!text_key_name(keys->name, &name))
        return NO_MEMORY;
    join->rows++;
    join->counts_rows |= keys->counts_rows;
    if (keys->has_id || keys->number_is_id)
        status = sorter_add_id(join->ids, keys->id, line | ROW_BIT);
    if (status == OK && keys->has_external_id)
        status = add_external_id(join, keys->external_id, name, line | ROW_BIT);
    if (status == OK && keys->name.size == 0 && keys->has_email)
        status = add_person(join, keys->email, NAMELESS, with_numbered(line | ROW_BIT, false));
    if (status != OK || keys->name.size == 0)
        return status;
    if (keys->has_email)
        status = add_person(join, keys->email, name,
                            with_numbered(line | ROW_BIT, keys->has_external_id));
    if (status != OK || keys->has_id || !(compared || join->has_members))
        return status;
    join->compares_rows |= compared;
    join->compares_cities |=
        keys->traits.key[TRAIT_CITY] != 0 && keys->traits.key[TRAIT_PHONE] == 0;
    place = with_name(line | ROW_BIT, name);
    if (join->has_members &&
        ((status = add_hint(join, person_phone_key(keys->phone), place)) != OK ||
         (!keys->has_email &&
          (status = add_hint(join, spelling_unspaced_key(keys->name), place)) != OK)))
        return status;
    return sorter_add(join->names, (struct sort_record){ spelling_name_key(keys->name), place,
                                                         compared ? pack_row(keys) : 0 });
}

/* --- groups of one key -------------------------------------------------------------------- */

/* The records with the same key: first the members, then the rows in line order. */
struct group {
    bool any;
    uint64_t high;
    uint64_t low;
    uint64_t member; /* 0, a number, or MEMBER_AMBIGUOUS */
    uint64_t first;  /* line of the first row, 0: none yet */
    uint64_t name;   /* the bits of the member's name, for external ids */
};

struct pass {
    struct import_join *join;
    struct import_members *members;
    struct progress *progress;
    uint64_t done;
    bool any_unclaimed;
};

static void enter_group(struct group *group, const struct sort_record *record)
{
    if (group->any && group->high == record->high && group->low == record->low)
        return;
    *group = (struct group){ true, record->high, record->low, 0, 0, 0 };
}

/* Take the next record from a sorter and update the progress. */
static enum status take_key(struct pass *pass, struct sorter *sorter,
                            struct sort_record *out_record)
{
    if (++pass->done % 4096 == 0) {
        if (interrupted())
            return INTERRUPTED;
        if (pass->progress != NULL)
            progress_update(pass->progress, pass->done);
    }
    return sorter_next(sorter, out_record);
}

static enum status add_finding(struct pass *pass, uint64_t line, enum finding finding,
                               uint64_t member, uint64_t first)
{
    return sorter_add(
        pass->join->findings,
        (struct sort_record){ line, member, (uint64_t)finding << FINDING_SHIFT | first });
}

static enum status add_repeat(struct pass *pass, uint64_t line, uint64_t first)
{
    const enum status status =
        sorter_add(pass->join->repeats, (struct sort_record){ first, first, 0 });

    return status == OK
               ? sorter_add(pass->join->repeats, (struct sort_record){ line, first, 0 })
               : status;
}

/* Add a row to the group.  No finding is needed if it is the first row and the group has no
 * member. */
static enum status add_row(struct pass *pass, struct group *group, enum finding finding,
                           uint64_t line, enum claim claim)
{
    enum status status = OK;

    if (group->first == 0) {
        group->first = line;
        if (group->member == 0)
            return OK;
        if (group->member != MEMBER_AMBIGUOUS)
            status =
                sorter_add(pass->join->claims, (struct sort_record){ group->member, claim, 0 });
    } else if (finding != FINDING_ID)
        status = add_repeat(pass, line, group->first);
    return status == OK ? add_finding(pass, line, finding, group->member, group->first)
                        : status;
}

/* Choose between two members with one key, such as a listed member who has also filled in a
 * join form.  Otherwise a mirror would replace the listed one in every run. */
static enum status prefer_mirrored(struct pass *pass, struct group *group, uint64_t number)
{
    struct import_member member;
    enum status status = existing_get(pass->members, number, &member);

    if (status != OK || !existing_is_mirrored(&member))
        return status;
    if ((status = existing_get(pass->members, group->member, &member)) == OK)
        group->member = existing_is_mirrored(&member) ? MEMBER_AMBIGUOUS : number;
    return status;
}

/* Add a member to the group.  A key that two members share cannot identify either of them. */
static enum status add_member(struct pass *pass, struct group *group, uint64_t number)
{
    bool outdated = false;
    const enum status status = existing_is_outdated(pass->members, number, &outdated);

    if (status != OK || outdated)
        return status;
    if (pass->join->mirrors && group->member != 0 && group->member != MEMBER_AMBIGUOUS)
        return prefer_mirrored(pass, group, number);
    group->member = group->member == 0 ? number : MEMBER_AMBIGUOUS;
    return OK;
}

/* Join by id.  A member that changed during the listing appears twice, and the last copy
 * wins. */
static enum status join_ids(struct pass *pass)
{
    struct group group = { 0 };
    struct sort_record record;
    enum status status;

    while ((status = take_key(pass, pass->join->ids, &record)) == OK) {
        enter_group(&group, &record);
        if ((record.value & ROW_BIT) != 0)
            status = add_row(pass, &group, FINDING_ID, record.value & ~ROW_BIT, CLAIM_CERTAIN);
        else if (group.member != 0)
            status = existing_set_outdated(pass->members, group.member);
        if ((record.value & ROW_BIT) == 0)
            group.member = record.value;
        if (status != OK)
            return status;
    }
    return status;
}

static enum status join_external_ids(struct pass *pass)
{
    /* Two namesakes may have swapped row numbers, so both must stay candidates. */
    const enum claim same_name = pass->join->counts_rows ? CLAIM_NONE : CLAIM_NUMBER;
    struct group group = { 0 };
    struct sort_record record;
    enum status status;

    while ((status = take_key(pass, pass->join->external_ids, &record)) == OK) {
        enter_group(&group, &record);
        if ((record.value & ROW_BIT) != 0)
            status =
                add_row(pass, &group, FINDING_EXTERNAL_ID, without_name(record.value),
                        group.name == (record.value & NAME_MASK) ? same_name : CLAIM_CONTESTED);
        else {
            group.name = record.value & NAME_MASK;
            status = add_member(pass, &group, without_name(record.value));
        }
        if (status != OK)
            return status;
    }
    return status;
}

/* All names that share an e-mail address.  Only the first row with a name can be a new member,
 * and later ones are duplicates.  A couple or a club may share a mailbox and distinguish its
 * members by external id.  A person with their own external id is treated as a separate
 * person. */
struct mailbox {
    uint64_t key;
    uint64_t member;     /* a member with this address, or 0 */
    uint64_t unnumbered; /* such a member without an external id, or 0 */
    size_t names;        /* number of names in the file */
    uint64_t held;       /* line of the first name, or 0 if that person is already identified */
};

static enum status add_name(struct pass *pass, struct mailbox *mailbox,
                            const struct group *group, uint64_t line, bool numbered)
{
    const uint64_t other = numbered ? mailbox->unnumbered : mailbox->member;
    const bool is_new = group->member == 0 && !numbered;
    enum status status = OK;

    mailbox->names++;
    if (mailbox->names == 2 && mailbox->held != 0)
        status = add_finding(pass, mailbox->held, FINDING_FILES_MAILBOX, 0, 0);
    if (mailbox->names == 1)
        mailbox->held = is_new ? line : 0;
    else if (status == OK && is_new)
        status = add_finding(pass, line, FINDING_FILES_MAILBOX, 0, 0);
    if (status == OK && group->member == 0 && other != 0)
        status = add_finding(pass, line, FINDING_MEMBERS_MAILBOX, other, 0);
    return status;
}

static enum status join_person(struct pass *pass, struct mailbox *mailbox, struct group *group,
                               const struct sort_record *record)
{
    const uint64_t place = (record->value & ~(ROW_BIT | HQ_BIT)) >> 1;
    const bool numbered = (record->value & 1) != 0;
    bool outdated = false;
    enum status status;

    enter_group(group, record);
    if (record->high != mailbox->key)
        *mailbox = (struct mailbox){ .key = record->high };
    if ((record->value & HQ_BIT) != 0 &&
        (record->low == 0 ? mailbox->member : group->member) != 0)
        return OK;
    if (record->low == 0) {
        status = existing_is_outdated(pass->members, place, &outdated);
        if (!outdated)
            mailbox->member = place;
        if (!outdated && !numbered)
            mailbox->unnumbered = place;
        return status;
    }
    if ((record->value & ROW_BIT) == 0)
        return add_member(pass, group, place);
    if (record->low == NAMELESS)
        return mailbox->member == 0
                   ? OK
                   : add_finding(pass, place, FINDING_MEMBERS_MAILBOX, mailbox->member, 0);
    if (group->first == 0 && (status = add_name(pass, mailbox, group, place, numbered)) != OK)
        return status;
    return add_row(pass, group, FINDING_PERSON, place, CLAIM_CERTAIN);
}

static enum status join_persons(struct pass *pass)
{
    struct mailbox mailbox = { 0 };
    struct group group = { 0 };
    struct sort_record record;
    enum status status;

    while ((status = take_key(pass, pass->join->persons, &record)) == OK)
        if ((status = join_person(pass, &mailbox, &group, &record)) != OK)
            return status;
    return status;
}

/* --- names alone -------------------------------------------------------------------------- */

static enum status add_names_of_member(struct import_join *join,
                                       const struct import_member *member, uint64_t number)
{
    const struct slice name = existing_name(member);
    const struct slice phone = existing_text(member, "phone");
    struct sort_record key = { spelling_name_key(name), number, 0 };
    struct traits traits = { 0 };
    enum status status;

    if (!traits_set(&traits, TRAIT_PHONE, phone) ||
        (join->compares_cities &&
         !traits_set(&traits, TRAIT_CITY, existing_text(member, "city"))))
        return NO_MEMORY;
    key.value = namesakes_pack(&traits) | (member->contested ? CONTESTED_BIT : 0);
    if ((status = sorter_add(join->names, key)) != OK ||
        (status = add_hint(join, person_phone_key(phone), number)) != OK)
        return status;
    return add_hint(join, spelling_unspaced_key(name), number);
}

static enum status add_names_of_members(struct pass *pass)
{
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(pass->members, &number, &member)) == OK) {
        pass->join->confirmed += member.claimed;
        pass->join->claimed += member.claimed;
        if (member.claimed || member.outdated)
            continue;
        pass->any_unclaimed = true;
        if ((status = add_names_of_member(pass->join, &member, number)) != OK)
            return status;
    }
    return status;
}

/* Mark the members that a row has matched, so that no other row is compared with them by
 * name.  A certain claim sorts last, so it wins. */
static enum status set_claims(struct pass *pass)
{
    struct sort_record record;
    enum status status;

    while ((status = sorter_next(pass->join->claims, &record)) == OK)
        if ((status = existing_set_claim(pass->members, record.high, (enum claim)record.low)) !=
            OK)
            return status;
    return status;
}

/* Compare a row with earlier rows of the same name.  If one may be the same person, note the
 * repeat.  If both have only a name, also add a finding with that row's line and the trait that
 * differs. */
static enum status compare_rows(struct pass *pass, struct namesakes *namesakes,
                                const struct named_row *row)
{
    const struct named_row earlier = namesakes_find_earlier(namesakes, row);
    const uint64_t first = without_name(earlier.place);
    const uint64_t line = without_name(row->place);
    struct likeness likeness;
    enum status status;

    if (earlier.place == 0)
        return namesakes_keep_row(namesakes, row);
    if ((status = add_repeat(pass, line, first)) != OK ||
        (earlier.packed & row->packed & BARE_BIT) == 0)
        return status;
    likeness = namesakes_likeness(&earlier, row);
    return add_finding(pass, line, FINDING_NAME,
                       likeness.differ == 0 ? 0 : likeness.other + 1ull, first);
}

/* Note what a row with their name shows about the members: that one of them is in the file, or
 * that several rows compete for one. */
static enum status note_named(struct pass *pass, struct namesakes *namesakes, uint64_t packed)
{
    enum status status = OK;

    if (++namesakes->seen == 1 && namesakes->members == 1) {
        const struct traits member = namesakes_unpack(namesakes->packed[0]);
        const struct traits row = namesakes_unpack(packed);
        const struct likeness likeness = traits_compare(&member, &row);

        pass->join->confirmed += likeness.same > 0 && likeness.differ == 0;
    }
    for (size_t i = 0; i < namesakes->members && status == OK; i++)
        if (namesakes->seen == ((namesakes->packed[i] & CONTESTED_BIT) != 0 ? 1 : 2))
            status = existing_set_rivaled(pass->members, namesakes->numbers[i]);
    return status;
}

static enum status join_name(struct pass *pass, struct namesakes *namesakes,
                             const struct sort_record *record)
{
    const enum finding finding = record->value == HINT_BIT ? FINDING_HINT : FINDING_NAMESAKE;
    const uint64_t line = without_name(record->low);
    enum status status = OK;

    namesakes_enter(namesakes, record->high);
    if ((record->low & ROW_BIT) == 0)
        return namesakes_add_member(namesakes, record);
    if (finding == FINDING_HINT && namesakes->members > NAMESAKES_MAX)
        return OK; /* such as an office's number */
    if (finding == FINDING_NAMESAKE)
        status = note_named(pass, namesakes, record->value);
    for (size_t i = 0; i < namesakes->members && status == OK; i++)
        status = add_finding(pass, line, finding, namesakes->numbers[i], line);
    if (status != OK || (record->value & TRAITS_BIT) == 0)
        return status;
    const uint64_t closest = namesakes_find_closest(namesakes, record->value);

    if (closest != MEMBER_AMBIGUOUS &&
        (status = add_finding(pass, line, FINDING_CLOSEST, closest, line)) != OK)
        return status;
    return compare_rows(pass, namesakes, &(struct named_row){ record->low, record->value });
}

static enum status join_names(struct pass *pass)
{
    CLEANUP(namesakes_done) struct namesakes namesakes = { .existing = pass->members };
    struct sort_record record;
    enum status status;

    if ((status = set_claims(pass)) != NOT_FOUND ||
        (status = add_names_of_members(pass)) != NOT_FOUND ||
        !(pass->any_unclaimed || pass->join->compares_rows))
        return status;
    while ((status = take_key(pass, pass->join->names, &record)) == OK)
        if ((status = join_name(pass, &namesakes, &record)) != OK)
            return status;
    return status;
}

uint64_t join_total(const struct import_join *join)
{
    return sorter_count(join->ids) + sorter_count(join->external_ids) +
           sorter_count(join->persons) + sorter_count(join->names);
}

static enum status next_finding(struct import_join *join)
{
    const enum status status = sorter_next(join->findings, &join->finding);

    join->has_finding = status == OK;
    return status == NOT_FOUND ? OK : status;
}

enum status join_all(struct import_join *join, struct import_members *members,
                     struct progress *progress)
{
    struct pass pass = { join, members, progress, 0, false };
    enum status status;

    /* Join the ids first, because they show which members are outdated. */
    if ((status = join_ids(&pass)) != NOT_FOUND)
        return status;
    sorter_free(&join->ids);
    if ((status = join_external_ids(&pass)) != NOT_FOUND)
        return status;
    sorter_free(&join->external_ids);
    if ((status = join_persons(&pass)) != NOT_FOUND)
        return status;
    sorter_free(&join->persons);
    if ((status = join_names(&pass)) != NOT_FOUND)
        return status;
    sorter_free(&join->claims);
    sorter_free(&join->names);
    join->joined = true;
    return next_finding(join);
}

enum status join_keep_findings(struct import_join *join)
{
    return sorter_new(SORTER_MEMORY, &join->taken);
}

enum status join_rewind(struct import_join *join)
{
    sorter_free(&join->findings);
    join->findings = join->taken;
    join->taken = NULL;
    return next_finding(join);
}

enum status join_take_findings(struct import_join *join, uint64_t line,
                               struct findings *out_findings)
{
    struct findings *const out = out_findings;
    enum status status = OK;

    ASSERT(join->joined);
    memset(out, 0, sizeof *out);
    out->line = line;
    for (size_t i = 0; i < FINDING_COUNT; i++)
        out->by[i].first = line;
    while (status == OK && join->has_finding && join->finding.high <= line) {
        const uint64_t value = join->finding.value;
        const size_t finding = (size_t)(value >> FINDING_SHIFT);

        ASSERT(join->finding.high == line && finding < FINDING_COUNT);
        if (finding == FINDING_NAMESAKE)
            out->namesakes[out->namesake_count++] = join->finding.low;
        /* The findings about one member follow each other, and the namesake comes first. */
        if (finding == FINDING_HINT && out->hint_count < 2 * NAMESAKES_MAX &&
            join->finding.low != out->by[FINDING_NAMESAKE].member &&
            join->finding.low != out->by[FINDING_HINT].member)
            out->hints[out->hint_count++] = join->finding.low;
        out->has[finding] = true;
        out->by[finding].member = join->finding.low;
        out->by[finding].first = value & ((1ull << FINDING_SHIFT) - 1);
        if (join->taken == NULL || (status = sorter_add(join->taken, join->finding)) == OK)
            status = next_finding(join);
    }
    return status;
}
