/* SPDX-License-Identifier: MPL-2.0 */
/* rolls.c - Store election rolls in the meta table, in the order of their leaves:
 *
 *   "roll.2027-07-01.00000003" -> root of the fourth block (32) || its places (49 each)
 *
 * The signed root covers only the kinds and the tokens.  A checksum on each block (checked.h)
 * also covers the ids, and which places are blank. */
#include "daemon/days/rolls.h"
#include "daemon/days/checked.h"
#include "daemon/days/counting.h"
#include "daemon/days/ledger.h"
#include "daemon/io/store.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/roll.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANK_BLOCKS 4 /* blocks that one turn checks for erased members */
/* The parts of roll_place.kind.  The class is 0 for none, or 1 + its index in classes_in(). */
#define PLACE_KIND 3u
#define PLACE_EXPIRED 4u
#define PLACE_CLASS_SHIFT 3
#define ID_WITHOUT_VOTE 0xff
#define MARKS_MAX 2000 /* fit into one record */

_Static_assert(sizeof(struct roll_place) == 49 &&
                   offsetof(struct roll_block, places) == HASH_SIZE,
               "a block is stored as it is");

static const char *name_of(int32_t date, size_t index, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_ROLL "%s.%08zu", date_format(date, text), index);
    return out;
}

static enum status read_block(struct node *node, const char *name, struct roll_block *out)
{
    struct slice value;
    const enum status status = checked_get(&node->turn->txn, name, &value);

    if (status != OK)
        return status;
    if (value.size <= HASH_SIZE || value.size > HASH_SIZE + sizeof out->places ||
        (value.size - HASH_SIZE) % sizeof(struct roll_place) != 0)
        return STORE_DAMAGED;
    memcpy(out, value.data, value.size);
    out->count = (value.size - HASH_SIZE) / sizeof(struct roll_place);
    return OK;
}

static enum status put_block(struct node *node, const char *name,
                             const struct roll_block *block)
{
    return checked_put(&node->turn->txn, name,
                       slice_of(block, HASH_SIZE + block->count * sizeof(struct roll_place)));
}

enum status rolls_get_block(struct node *node, int32_t date, size_t index,
                            struct roll_block *out)
{
    char name[META_NAME_SIZE];

    return read_block(node, name_of(date, index, name), out);
}

enum status rolls_next_date(struct store_txn *txn, int32_t after, int32_t *out_date)
{
    char name[META_NAME_SIZE];
    struct slice value;
    /* No roll has that many blocks, so this name follows all those of `after`. */
    const enum status status =
        store_next_meta(txn, META_ROLL, name_of(after, 99999999, name), name, &value);

    if (status != OK)
        return status;
    return date_parse(slice_of(name + strlen(META_ROLL), strlen("YYYY-MM-DD")), out_date)
               ? OK
               : STORE_DAMAGED;
}

enum member_kind roll_place_kind(const struct roll_place *place)
{
    return (enum member_kind)(place->kind & PLACE_KIND);
}

bool roll_place_lacks_vote(const struct roll_place *place)
{
    return place->kind == KIND_NONE ? place->id[0] == ID_WITHOUT_VOTE
                                    : (place->kind & PLACE_EXPIRED) != 0;
}

static void leaf_of(const struct roll_place *place, uint8_t out[HASH_SIZE])
{
    if (place->kind == KIND_NONE)
        memcpy(out, place->token, HASH_SIZE);
    else
        roll_leaf(roll_place_kind(place), place->token, out);
}

static size_t blocks_of(uint64_t size)
{
    return (size_t)((size + ROLL_BLOCK - 1) / ROLL_BLOCK);
}

/* --- forgetting --------------------------------------------------------------------------- */

void rolls_done(struct rolls *rolls)
{
    id_table_done(&rolls->whole);
}

static enum status forget_between(struct node *node, int32_t first, int32_t last)
{
    char name[META_NAME_SIZE];
    char end[META_NAME_SIZE];
    struct slice value;
    enum status status = store_delete_meta(&node->turn->txn, name_of(first, 0, name));

    rolls_done(node->rolls);
    (void)name_of(last + 1, 0, end);
    while (status == OK &&
           (status = store_next_meta(&node->turn->txn, META_ROLL, name, name, &value)) == OK &&
           strcmp(name, end) < 0)
        status = store_delete_meta(&node->turn->txn, name);
    return status == NOT_FOUND ? OK : status;
}

enum status rolls_forget(struct node *node, int32_t date)
{
    return forget_between(node, date, date);
}

enum status rolls_forget_old(struct node *node, int32_t today)
{
    return forget_between(node, 0, today - ROLL_KEPT_DAYS);
}

/* Blank the places of erased members.  The leaf stays, so all other proofs remain valid, but it
 * can no longer be linked to a person. */
static enum status blank_erased(struct node *node, const char *name, struct roll_block *block)
{
    char date[DATE_TEXT_SIZE];
    bool changed = false;

    (void)snprintf(date, sizeof date, "%.10s", name + strlen(META_ROLL));
    for (size_t i = 0; i < block->count; i++) {
        struct roll_place blank = { .kind = KIND_NONE };
        enum erased_how erased = ERASED_NOT;
        enum status status =
            erased_find(node, ERASED_ID, slice_of(block->places[i].id, ID_SIZE), &erased);

        if (status != OK)
            return status;
        if (erased == ERASED_NOT)
            continue;
        if ((status = erased_note_roll(node, block->places[i].id, date)) != OK)
            return status;
        leaf_of(&block->places[i], blank.token);
        block->places[i] = blank;
        changed = true;
    }
    return changed ? put_block(node, name, block) : OK;
}

enum status rolls_forget_erased(struct node *node, char after[META_NAME_SIZE])
{
    for (int i = 0; i < BLANK_BLOCKS; i++) {
        struct roll_block block;
        struct slice value;
        enum status status = store_next_meta(&node->turn->txn, META_ROLL, after, after, &value);

        if (status != OK)
            return status == NOT_FOUND ? OK : status;
        if ((status = read_block(node, after, &block)) == OK)
            status = blank_erased(node, after, &block);
        else if (status == STORE_DAMAGED)
            status = checked_wipe(&node->turn->txn, after);
        if (status != OK)
            return status;
    }
    return AGAIN;
}

/* --- freezing ----------------------------------------------------------------------------- */

struct drawn {
    uint8_t leaf[HASH_SIZE];
    struct roll_place place;
};

static int compare_leaves(const void *a, const void *b)
{
    return memcmp(a, b, HASH_SIZE);
}

/* List the classes by which the members were counted. */
static void classes_in(const struct tally_record *record, struct classes *out)
{
    *out = (struct classes){ .count = 0 };
    for (size_t i = 0; i < record->claimed.count; i++)
        if (record->claimed.lines[i].name[0] != '\0')
            memcpy(out->list[out->count++].name, record->claimed.lines[i].name,
                   CLASS_NAME_SIZE);
}

/* Keep only the leaf, so that no proof exists. */
static void take_vote(struct roll_place *place)
{
    struct roll_place blank = { .kind = KIND_NONE };

    memset(blank.id, ID_WITHOUT_VOTE, ID_SIZE);
    leaf_of(place, blank.token);
    *place = blank;
}

struct drawing {
    struct counting counting;
    struct breakdown recount; /* of the members in `list` */
    bool by_class;            /* the tally has a breakdown, without which every member votes */
    struct drawn *list;
    size_t count, size;
};

static enum status draw_place(void *context, const struct counted_member *member)
{
    struct drawing *drawing = context;
    struct drawn *drawn = &drawing->list[drawing->count];
    const size_t class_number =
        member->member_class == NULL
            ? 0
            : 1 + (size_t)(member->member_class - drawing->counting.classes.list);

    if (drawing->count++ == drawing->size)
        return STORE_DAMAGED;
    drawn->place.kind = (uint8_t)(member->kind | class_number << PLACE_CLASS_SHIFT |
                                  (member->expired && drawing->by_class ? PLACE_EXPIRED : 0));
    counting_add(&drawing->recount, member);
    memcpy(drawn->place.id, member->id, ID_SIZE);
    randombytes_buf(drawn->place.token, ROLL_TOKEN_SIZE);
    leaf_of(&drawn->place, drawn->leaf);
    if (!member->counts)
        take_vote(&drawn->place);
    return OK;
}

static bool has_same_lines(const struct breakdown *a, const struct breakdown *b)
{
    return a->count == b->count &&
           memcmp(a->lines, b->lines, a->count * sizeof a->lines[0]) == 0;
}

static enum status draw(struct node *node, const struct tally_record *record,
                        struct drawn *list, size_t size)
{
    struct drawing drawing = { .counting = { .feed = node->feeds->own,
                                             .date = record->tally.date },
                               .by_class = record->claimed.known,
                               .list = list,
                               .size = size };
    enum status status;

    classes_in(record, &drawing.counting.classes);
    if ((status = counting_walk(node, &drawing.counting, draw_place, &drawing)) != OK)
        return status;
    /* Sort by leaf.  All nodes see the order of the feed, so a number in that order would
     * identify the member. */
    qsort(list, drawing.count, sizeof *list, compare_leaves);
    if (drawing.count != size)
        return STORE_DAMAGED;
    /* HQ's breakdown also has the end dates at the chapters, for which see rolls_withhold(). */
    if (drawing.by_class && !record->shares.exists &&
        !has_same_lines(&drawing.recount, &record->claimed))
        return MISMATCH;
    return OK;
}

static enum status put_blocks(struct node *node, int32_t date, const struct drawn *list,
                              size_t size, uint8_t (*out_roots)[HASH_SIZE])
{
    uint8_t leaves[ROLL_BLOCK][HASH_SIZE];
    char name[META_NAME_SIZE];
    struct roll_block block;
    /* left by a count that ran too early */
    enum status status = rolls_forget(node, date);

    for (size_t index = 0, next = 0; next < size && status == OK; index++) {
        for (block.count = 0; block.count < ROLL_BLOCK && next < size; next++) {
            memcpy(leaves[block.count], list[next].leaf, HASH_SIZE);
            block.places[block.count++] = list[next].place;
        }
        roll_fold(leaves, block.count, 0, NULL);
        memcpy(block.root, leaves[0], HASH_SIZE);
        memcpy(out_roots[index], leaves[0], HASH_SIZE);
        status = put_block(node, name_of(date, index, name), &block);
    }
    return status;
}

enum status rolls_freeze(struct node *node, struct tally_record *record)
{
    uint8_t (*roots)[HASH_SIZE];
    struct drawn *list;
    size_t size = 0;
    enum status status = NO_MEMORY;

    for (int kind = 0; kind < KINDS; kind++)
        size += record->figures.by_status[kind][MEMBER_ACTIVE - 1];
    list = calloc(size + 1, sizeof *list);
    roots = calloc(blocks_of(size) + 1, sizeof *roots);
    if (list != NULL && roots != NULL && (status = draw(node, record, list, size)) == OK &&
        (status = put_blocks(node, record->tally.date, list, size, roots)) == OK) {
        roll_fold(roots, blocks_of(size), 0, NULL);
        memcpy(record->tally.roll, roots[0], HASH_SIZE);
    }
    free(list);
    free(roots);
    return status;
}

static void settle_place(const struct day_terms *terms, const struct classes *classes,
                         struct roll_place *place)
{
    const size_t class_number = place->kind >> PLACE_CLASS_SHIFT;
    const bool has_class = class_number != 0 && class_number <= classes->count;

    if (place->kind == KIND_NONE ||
        breakdown_may_vote(terms, has_class ? classes->list[class_number - 1].name : "",
                           (place->kind & PLACE_EXPIRED) != 0))
        place->kind = (uint8_t)roll_place_kind(place);
    else
        take_vote(place);
}

enum status rolls_leave_voters(struct node *node, const struct tally_record *record,
                               const struct day_terms *terms)
{
    char name[META_NAME_SIZE];
    struct roll_block block;
    struct classes classes;
    enum status status = OK;

    classes_in(record, &classes);
    for (size_t index = 0; status == OK; index++) {
        status = read_block(node, name_of(terms->date, index, name), &block);
        if (status == OK) {
            for (size_t i = 0; i < block.count; i++)
                settle_place(terms, &classes, &block.places[i]);
            status = put_block(node, name, &block);
        } else if (status == STORE_DAMAGED) { /* the count goes on without its roll */
            status = checked_wipe(&node->turn->txn, name);
        }
    }
    return status == NOT_FOUND ? OK : status;
}

enum status rolls_withhold(struct node *node, int32_t date, const struct id_table *ids)
{
    char name[META_NAME_SIZE];
    struct roll_block block;
    enum status status = OK;

    for (size_t index = 0;
         status == OK && (status = read_block(node, name_of(date, index, name), &block)) == OK;
         index++) {
        bool changed = false;

        for (size_t i = 0; i < block.count; i++) {
            struct roll_place *place = &block.places[i];

            if (place->kind == KIND_NONE ||
                roll_place_lacks_vote(place) == (id_table_next(ids, place->id, NULL) != NULL))
                continue;
            place->kind ^= PLACE_EXPIRED;
            changed = true;
        }
        if (changed)
            status = put_block(node, name, &block);
    }
    /* A damaged roll gives no list and no proofs anyway. */
    return status == NOT_FOUND || status == STORE_DAMAGED ? OK : status;
}

void roll_mark(const uint8_t id[ID_SIZE], uint8_t out[ID_SIZE])
{
    crypto_generichash(out, ID_SIZE, id, ID_SIZE, NULL, 0);
    memset(out + ROLL_MARK_SIZE, 0, ID_SIZE - ROLL_MARK_SIZE);
}

struct slice rolls_mark_voters(struct node *node, const struct tally_record *record,
                               uint8_t out[RECORD_SIZE_MAX])
{
    const struct tally *tally = &record->tally;
    const bool marks_all = kinds_sum(tally->active) <= MARKS_MAX;
    uint8_t marks[RECORD_SIZE_MAX + 1 + ID_SIZE] = { 0 };
    struct mp_writer writer;
    struct roll_block block;
    struct classes classes;
    struct ledger_day held;
    struct change row;
    size_t size = 0;

    /* On a paid-up date, the marks would reveal end dates that the chapter keeps private. */
    if (!tally->has_roll || ledger_get_day(node, tally->date, &held) != OK ||
        (held.day.result.terms.paid_up && counting_has_private_dates(node)))
        return SLICE_NONE;
    classes_in(record, &classes);
    for (size_t index = 0; index < blocks_of(kinds_sum(tally->active)); index++) {
        /* HQ would take the vote from each member whose mark is missing. */
        if (rolls_get_block(node, tally->date, index, &block) != OK)
            return SLICE_NONE;
        for (size_t i = 0; i < block.count && size < RECORD_SIZE_MAX; i++) {
            struct roll_place *place = &block.places[i];

            settle_place(&held.day.result.terms, &classes, place);
            if (place->kind == KIND_NONE ||
                (!marks_all &&
                 typed_records_get(node, node->feeds->own, RECORD_MEMBER, place->id, &row) &&
                 row.seq <= tally->seq))
                continue;
            marks[size] = place->kind;
            roll_mark(place->id, marks + size + 1);
            size += 1 + ROLL_MARK_SIZE;
        }
    }
    mp_writer_init(&writer, out, RECORD_SIZE_MAX);
    mp_write_map(&writer, 2);
    mp_write_key_uint(&writer, "until", marks_all ? SEQ_MAX : feeds_own_mark(node)->seq);
    mp_write_text(&writer, "voters");
    mp_write_bin(&writer, marks, size);
    return writer.status == OK ? mp_writer_bytes(&writer) : SLICE_NONE;
}

/* --- checking and proving ----------------------------------------------------------------- */

/* What a pass over the whole roll has found. */
struct reading {
    const uint8_t *id;     /* whose proof to build, or NULL */
    struct roll_line line; /* its number is 0 until that member is found */
    uint64_t voters;       /* including those whose vote is withheld */
    uint64_t erased;
};

/* Recompute the block's root, and build the proof up to it if the member is in this block. */
static enum status check_block(const struct roll_block *block, size_t index,
                               struct reading *reading)
{
    uint8_t leaves[ROLL_BLOCK][HASH_SIZE];
    struct roll_line *line = NULL;
    size_t at = 0;

    for (size_t i = 0; i < block->count; i++) {
        const struct roll_place *place = &block->places[i];

        leaf_of(place, leaves[i]);
        if (place->kind == KIND_NONE) {
            reading->erased += !roll_place_lacks_vote(place);
            continue;
        }
        reading->voters++;
        if (reading->id == NULL || roll_place_lacks_vote(place) ||
            memcmp(place->id, reading->id, ID_SIZE) != 0)
            continue;
        at = i;
        line = &reading->line;
        line->number = (uint32_t)(index * ROLL_BLOCK + i + 1);
        line->kind = roll_place_kind(place);
        memcpy(line->token, place->token, ROLL_TOKEN_SIZE);
    }
    roll_fold(leaves, block->count, at, line);
    return memcmp(leaves[0], block->root, HASH_SIZE) == 0 ? OK : STORE_DAMAGED;
}

/* Recompute the root from every place.  A roll that is whole but has another root is left from
 * another count, so the signed one is lost and not damaged. */
static enum status check_root(struct node *node, const struct tally *tally,
                              struct reading *reading)
{
    const size_t blocks = blocks_of(kinds_sum(tally->active));
    uint8_t (*roots)[HASH_SIZE] = calloc(blocks + 1, sizeof *roots);
    struct roll_line *line = &reading->line;
    struct roll_block block;
    enum status status = roots == NULL ? NO_MEMORY : OK;

    for (size_t i = 0; i < blocks && status == OK; i++)
        if ((status = rolls_get_block(node, tally->date, i, &block)) == OK &&
            (status = check_block(&block, i, reading)) == OK)
            memcpy(roots[i], block.root, HASH_SIZE);
    if (status == OK)
        roll_fold(roots, blocks, (line->number - 1) / ROLL_BLOCK,
                  line->number != 0 ? line : NULL);
    if (status == NOT_FOUND || (status == OK && memcmp(roots[0], tally->roll, HASH_SIZE) != 0))
        status = MISMATCH;
    free(roots);
    return status;
}

/* The root does not say who may vote.  A member who was erased before the tally was signed may
 * or may not have had a vote.  HQ keeps the tokens that a chapter's tally may yet release. */
static bool has_signed_voters(const struct reading *reading, const struct tally_record *record,
                              const struct day_terms *terms)
{
    struct day_terms widest = *terms;
    uint32_t by_kind[KINDS];
    uint32_t at_most[KINDS];

    if (!record->claimed.known)
        return true;
    widest.paid_up &= !record->shares.exists;
    breakdown_voters(terms, &record->claimed, by_kind);
    breakdown_voters(&widest, &record->claimed, at_most);
    return reading->voters <= kinds_sum(at_most) &&
           kinds_sum(by_kind) <= reading->voters + reading->erased;
}

static bool is_known_whole(const struct node *node, const struct tally *tally)
{
    const struct id_entry *known = id_table_next(&node->rolls->whole, tally->roll, NULL);

    _Static_assert(HASH_SIZE == 2 * ID_SIZE, "a root fills one entry");
    return known != NULL && memcmp(known->id, tally->roll + ID_SIZE, ID_SIZE) == 0;
}

/* Check the whole roll, and remember the outcome for rolls_has(). */
static enum status check(struct node *node, const struct tally_record *record,
                         const struct day_terms *terms, struct reading *reading)
{
    const struct tally *tally = &record->tally;
    enum status status = check_root(node, tally, reading);

    if (status == OK && !has_signed_voters(reading, record, terms))
        status = STORE_DAMAGED;
    if (status == OK && !is_known_whole(node, tally))
        return id_table_add(&node->rolls->whole, tally->roll, tally->roll + ID_SIZE);
    if (status != OK && is_known_whole(node, tally))
        rolls_done(node->rolls);
    return status;
}

enum status rolls_check(struct node *node, const struct tally_record *record,
                        const struct day_terms *terms)
{
    return check(node, record, terms, &(struct reading){ .id = NULL });
}

enum status rolls_has(struct node *node, const struct tally_record *record,
                      const struct day_terms *terms)
{
    return is_known_whole(node, &record->tally) ? OK : rolls_check(node, record, terms);
}

enum status rolls_prove(struct node *node, const struct tally_record *record,
                        const struct day_terms *terms, const uint8_t id[ID_SIZE],
                        struct roll_line *out)
{
    struct reading reading = { .id = id, .line.date = record->tally.date };
    const enum status status = check(node, record, terms, &reading);

    if (status != OK)
        return status;
    if (reading.line.number == 0)
        return NOT_FOUND;
    *out = reading.line;
    memcpy(out->code, record->tally.code, CODE_SIZE);
    return OK;
}
