/* SPDX-License-Identifier: MPL-2.0 */
/* home_rule.c - Go through a person's chapters in the order of their choice. */
#include "daemon/days/home_rule.h"
#include "daemon/days/home_gathering.h"
#include "proto/bug.h"
#include "proto/members/application.h"

#include <stdlib.h>

struct chained_fact {
    const struct home_fact *fact;
    const struct home_chapter *chapter;
    uint32_t next; /* an index in the chain, whose element 0 is not used */
};

void home_rule_done(struct home_rule *rule)
{
    mp_writer_done(&rule->gathered);
    free(rule->first);
    free(rule->chain);
    free(rule->has_died);
}

static void add_to_chain(struct home_rule *rule, const struct home_chapter *chapter,
                         struct fact_list list, uint32_t *used)
{
    for (size_t i = 0; i < list.count; i++) {
        uint32_t *first = &rule->first[home_facts_person(&list.facts[i])];

        rule->chain[++*used] = (struct chained_fact){ &list.facts[i], chapter, *first };
        *first = *used;
    }
}

enum status home_rule_prepare(struct home_rule *rule)
{
    const struct home_facts *facts = &rule->facts;
    size_t count = 0;
    uint32_t used = 0;

    for (size_t i = 0; i < facts->chapter_count; i++)
        count += facts->chapters[i].named.count + facts->chapters[i].rows.count;
    rule->first = calloc(facts->person_count + 1, sizeof *rule->first);
    rule->chain = calloc(count + 1, sizeof *rule->chain);
    if (rule->first == NULL || rule->chain == NULL)
        return NO_MEMORY;
    /* Go backward, so that each chain is in the order of the codes. */
    for (size_t i = facts->chapter_count; i > 0; i--) {
        add_to_chain(rule, &facts->chapters[i - 1], facts->chapters[i - 1].named, &used);
        add_to_chain(rule, &facts->chapters[i - 1], facts->chapters[i - 1].rows, &used);
    }
    return OK;
}

enum status home_rule_gather(struct node *node, const struct counting *counting,
                             struct home_rule *rule)
{
    enum status status;

    mp_writer_init_heap(&rule->gathered, UINT32_MAX);
    if ((status = home_gathering_write(node, counting, &rule->gathered)) != OK ||
        (status = home_facts_read(mp_writer_bytes(&rule->gathered), &rule->facts)) != OK)
        return status;
    return home_rule_prepare(rule);
}

/* --- one person --------------------------------------------------------------------------- */

/* Find a person's first fact with this type and level, or return NULL. */
static const struct chained_fact *find(const struct home_rule *rule, size_t person,
                                       enum fact_type type, unsigned level)
{
    for (uint32_t at = rule->first[person]; at != 0; at = rule->chain[at].next)
        if (rule->chain[at].fact->type == type && rule->chain[at].fact->level == level)
            return &rule->chain[at];
    return NULL;
}

/* A chapter may have two rows of the person after a merge at HQ, or during a merger. */
static struct standing standing_at(const struct home_rule *rule, size_t person,
                                   const char *code)
{
    struct standing standing = { .level = STANDING_NONE };

    for (uint32_t at = rule->first[person]; at != 0; at = rule->chain[at].next) {
        const struct home_fact *fact = rule->chain[at].fact;

        if (fact->type != FACT_LINKED || strcmp(rule->chain[at].chapter->billed, code) != 0)
            continue;
        if (fact->level > standing.level)
            standing = (struct standing){ .level = fact->level };
        if (fact->level == standing.level)
            standing.has_end |= (fact->flags & FACT_HAS_END) != 0;
    }
    return standing;
}

static void try_home(const struct home_rule *rule, size_t person, const char *code,
                     struct home_choice *choice)
{
    const struct standing standing = standing_at(rule, person, code);

    if (choice->paid_home != NULL || standing.level < STANDING_LAPSED ||
        standing.level > STANDING_PAID)
        return;
    choice->is_unpaid = standing.level != STANDING_PAID;
    if (standing.level == STANDING_LAPSED)
        return;
    if (choice->home == NULL) {
        choice->home = code;
        choice->home_has_end = standing.has_end;
    }
    if (standing.level == STANDING_PAID)
        choice->paid_home = code;
}

static void find_home(const struct home_rule *rule, size_t person, struct home_choice *choice)
{
    const unsigned flags = rule->facts.persons[person].flags;
    const struct chained_fact *named;

    for (unsigned place = 0; place < APPLIES_TO_MAX; place++)
        if ((named = find(rule, person, FACT_NAMED, place)) != NULL)
            try_home(rule, person, named->chapter->billed, choice);
    for (uint32_t at = rule->first[person]; at != 0; at = rule->chain[at].next)
        if (rule->chain[at].fact->flags & FACT_AHEAD)
            try_home(rule, person, rule->chain[at].chapter->billed, choice);
    if (flags & PERSON_HAS_END)
        choice->is_unpaid = false;
    if (flags & PERSON_EXPIRED)
        choice->paid_home = NULL;
}

/* It is normal to have no home while an application is new, or after not paying the chapter's
 * own fee, which is the only way to be lapsed at a chapter while active at HQ. */
static void find_doubt(const struct home_rule *rule, size_t person, struct home_choice *choice)
{
    bool is_normal = choice->home != NULL;
    const char *first = NULL;

    for (unsigned place = 0; place < APPLIES_TO_MAX; place++) {
        const struct chained_fact *named = find(rule, person, FACT_NAMED, place);

        if (named == NULL)
            continue;
        const enum standing_level level = standing_at(rule, person, named->chapter->code).level;
        const bool is_unanswered =
            level == STANDING_PENDING ||
            (level == STANDING_NONE && !(named->fact->flags & FACT_ANSWERED));

        if (is_unanswered && (named->fact->flags & FACT_SIMILAR)) {
            choice->doubt = DOUBT_SIMILAR;
            choice->doubted_in = named->chapter->code;
            return;
        }
        is_normal |= level == STANDING_LAPSED;
        is_normal |= is_unanswered && (named->fact->flags & FACT_JUST_APPLIED);
        if (first == NULL)
            first = named->chapter->code;
    }
    if (first == NULL && (rule->facts.persons[person].flags & PERSON_NAMES_REVOKED))
        first = "hq";
    if (first != NULL && !is_normal) {
        choice->doubt = DOUBT_HOMELESS;
        choice->doubted_in = first;
    }
}

struct home_choice home_rule_choose(const struct home_rule *rule, size_t person)
{
    struct home_choice choice = { .doubt = DOUBT_NONE };
    const struct chained_fact *other = find(rule, person, FACT_LINKED, STANDING_COUNTED);

    if (rule->has_died != NULL && rule->has_died[person])
        return choice;
    if (other != NULL)
        return (struct home_choice){ .also_in = other->chapter->code,
                                     .doubt = DOUBT_TWICE,
                                     .doubted_in = other->chapter->code };
    if ((other = find(rule, person, FACT_ALIKE, STANDING_COUNTED)) != NULL)
        choice.also_in = other->chapter->code;
    else
        find_home(rule, person, &choice);
    find_doubt(rule, person, &choice);
    return choice;
}

const char *home_rule_billed(struct home_choice choice, bool paid_up)
{
    return paid_up && choice.paid_home != NULL ? choice.paid_home : choice.home;
}

const char *home_rule_class(const struct home_rule *rule, size_t person)
{
    const size_t number = rule->facts.persons[person].class_number;

    return number != 0 ? rule->facts.classes[number - 1] : "";
}

struct homes_walk {
    struct home_rule rule;
    size_t person;
    bool paid_up;
    counting_visit *visit;
    void *context;
};

static enum status add_home(void *context, const struct counted_member *member)
{
    struct homes_walk *walk = context;
    const struct home_choice choice = home_rule_choose(&walk->rule, walk->person++);
    struct counted_member homed = *member;

    homed.home = home_rule_billed(choice, walk->paid_up);
    homed.home_has_end = choice.home_has_end;
    homed.also_in = choice.also_in;
    homed.expired |= walk->paid_up && choice.is_unpaid;
    return walk->visit(walk->context, &homed);
}

enum status home_rule_walk(struct node *node, const struct counting *counting,
                           counting_visit *visit, void *context)
{
    struct homes_walk walk = { .paid_up = counting->paid_up,
                               .visit = visit,
                               .context = context };
    enum status status = home_rule_gather(node, counting, &walk.rule);

    if (status == OK)
        status = counting_walk(node, counting, add_home, &walk);
    home_rule_done(&walk.rule);
    return status;
}

/* --- shares ------------------------------------------------------------------------------- */

static int compare_code(const void *code, const void *chapter)
{
    return strcmp(code, ((const struct home_chapter *)chapter)->code);
}

static void add_to_share(const struct home_rule *rule, size_t person, bool paid_up,
                         struct home_choice choice, struct home_share *shares)
{
    const struct home_facts *facts = &rule->facts;
    const char *code = home_rule_billed(choice, paid_up);
    const struct home_chapter *chapter =
        bsearch(code, facts->chapters, facts->chapter_count, sizeof *chapter, compare_code);

    ASSERT(chapter != NULL);
    struct home_share *share = &shares[BUG(IN_EVERY_SHARE) ? 0 : chapter - facts->chapters];

    breakdown_line_add(breakdown_line_of(paid_up ? &share->paid_up : &share->ordinary,
                                         home_rule_class(rule, person)),
                       facts->persons[person].kind - 1, HQ_LINK_HOME,
                       (struct breakdown_part){ 1, code != choice.paid_home });
}

enum status home_rule_write_shares(const struct home_rule *rule, struct mp_writer *out)
{
    const struct home_facts *facts = &rule->facts;
    struct home_share *shares = calloc(facts->chapter_count + 1, sizeof *shares);

    mp_writer_init_heap(out, SHARES_SIZE_MAX);
    if (shares == NULL)
        return NO_MEMORY;
    for (size_t person = 0; person < facts->person_count; person++) {
        const struct home_choice choice = home_rule_choose(rule, person);

        if (choice.home == NULL)
            continue;
        add_to_share(rule, person, false, choice, shares);
        add_to_share(rule, person, true, choice, shares);
    }
    for (size_t i = 0; i < facts->chapter_count; i++)
        share_write(out, facts->chapters[i].code, &shares[BUG(IN_EVERY_SHARE) ? 0 : i]);
    free(shares);
    return out->status;
}
