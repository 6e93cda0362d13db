/* SPDX-License-Identifier: MPL-2.0 */
/* read_faults_test.c - Let LMDB's reads fail during a story, and damage single rows.
 *
 * Each request must fail or give the answer of the run without faults.  The story ends with
 * questions about the final state.
 *
 *   store_read_faults [RUNS [SEED]]
 *
 * Each of the RUNS fails one read, and they are spread evenly.  With enough, each read is
 * tried. */
#include "tests/store/federation_fixture.h"

#include "daemon/days/ledger.h"
#include "daemon/io/store/row.h"
#include "daemon/io/store/table.h"
#include "proto/base/date.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <sys/param.h>

enum { CONTEXT = 80, FRAMES = 12, PATHS_MAX = 1 << 16, ANSWERS_MAX = 64, DAY_MS = 86400000 };

#define DATE "date:'2024-01-20'"
#define ID(n) "id:'0190a1b2-c3d4-4e5f-8a6b-7c8d9eafb0c" #n "'"
#define PUT(n, name, expires)                                                                  \
    "{fields:{email:'" name "@example.org',expires:'" expires "',external_id:'" #n             \
    "',name:'" name "',notes:'private'}," ID(n) ",op:'put'}"

static unsigned long runs = 3, seed = 1;

/* --- failing reads ------------------------------------------------------------------------ */

static struct {
    bool on_each_path; /* fail the first read of each chain of callers */
    uint64_t nth;      /* or only this read; 0: none */
    bool is_paused;
    uint64_t reads, failed;
    unsigned turn; /* of the last failure */
    uint64_t paths[PATHS_MAX];
} faults;

static bool is_new_path(void)
{
    void *frames[FRAMES];
    const int count = backtrace(frames, FRAMES);
    uint64_t hash = 1;

    for (int i = 0; i < count; i++)
        hash = (hash ^ (uintptr_t)frames[i]) * 0x9e3779b97f4a7c15;
    size_t at = hash >> 48;

    while (faults.paths[at] != 0 && faults.paths[at] != hash)
        at = (at + 1) % PATHS_MAX;
    const bool is_new = faults.paths[at] == 0;

    faults.paths[at] = hash;
    return is_new;
}

/* At most one read fails in a turn, so that no second failure hides an ignored one. */
static bool fails(void)
{
    if (world.running == NULL || faults.is_paused)
        return false;
    if (++faults.reads != faults.nth &&
        (!faults.on_each_path || faults.turn == world.turns + world.stops || !is_new_path()))
        return false;
    faults.turn = world.turns + world.stops;
    faults.failed++;
    return true;
}

int mdb_cursor_get(MDB_cursor *cursor, MDB_val *key, MDB_val *data, MDB_cursor_op op)
{
    static __typeof__(mdb_cursor_get) *real;

    if (real == NULL)
        *(void **)&real = dlsym(RTLD_NEXT, "mdb_cursor_get");
    return fails() ? MDB_CORRUPTED : real(cursor, key, data, op);
}

int mdb_get(MDB_txn *txn, MDB_dbi dbi, MDB_val *key, MDB_val *data)
{
    static __typeof__(mdb_get) *real;

    if (real == NULL)
        *(void **)&real = dlsym(RTLD_NEXT, "mdb_get");
    return fails() ? MDB_CORRUPTED : real(txn, dbi, key, data);
}

/* Thousands of pauses would add up to days. */
static void end_pauses(struct node *node)
{
    node->turn->damage.paused_count = 0;
}

/* --- answers ------------------------------------------------------------------------------ */

static char answers[ANSWERS_MAX][TEXT_MAX]; /* of the run without faults */
static size_t answer_count;

/* These depend on chance, or on how changes were grouped into turns.  Times are left out
 * too. */
static bool may_differ(struct slice key)
{
    static const char *const keys[] = { "roll", "seq", "updated" };

    for (size_t i = 0; i < COUNT_OF(keys); i++)
        if (slice_is_text(key, keys[i]))
            return true;
    return false;
}

static void print_value(FILE *out, struct mp_reader *reader)
{
    const enum mp_type type = mp_peek(reader);
    struct slice text = SLICE_NONE;

    if (type == MP_MAP || type == MP_ARRAY) {
        size_t count = (type == MP_MAP ? mp_read_map : mp_read_array)(reader, SIZE_MAX);

        (void)fputc('[', out);
        while (count-- > 0) {
            if (type == MP_MAP && may_differ(mp_read_key(reader, &text))) {
                (void)mp_read_raw(reader, SIZE_MAX);
                continue;
            }
            if (type == MP_MAP)
                (void)fprintf(out, "%.*s:", (int)text.size, text.data);
            print_value(out, reader);
        }
        (void)fputs("] ", out);
    } else if (type == MP_STR) {
        text = mp_read_str(reader, SIZE_MAX);
        if (text.size != strlen("2024-01-20T00:00:00Z") || text.data[text.size - 1] != 'Z')
            (void)fprintf(out, "%.*s ", (int)text.size, text.data);
    } else if (type == MP_UINT) {
        (void)fprintf(out, "%llu ", (unsigned long long)mp_read_uint(reader, UINT64_MAX));
    } else {
        (void)fprintf(out, "#%x ", mp_read_raw(reader, SIZE_MAX).data[0]);
    }
}

static const char *text_of(struct slice result)
{
    static char text[TEXT_MAX];
    FILE *out = fmemopen(text, sizeof text, "w");
    struct mp_reader reader;

    mp_reader_init(&reader, result);
    print_value(out, &reader);
    assert_int_equal(fclose(out), 0);
    return text;
}

static void assert_says(struct slice result, const char *part)
{
    if (strstr(text_of(result), part) == NULL)
        fail_msg("\"%s\" is not in: %s", part, text_of(result));
}

static struct slice step(enum site site, const char *command, const char *arguments)
{
    const struct slice result = insist(site, command, arguments);
    char *expected = answers[answer_count++];

    if (expected[0] == '\0')
        (void)snprintf(expected, TEXT_MAX, "%s", text_of(result));
    const char *got = text_of(result);
    size_t same = 0;

    while (got[same] != '\0' && got[same] == expected[same])
        same++;
    if (got[same] != expected[same]) {
        same -= MIN(same, CONTEXT);
        fail_msg("%s differs after read %llu has failed:\n%.200s\nand without faults:\n%.200s",
                 command, (unsigned long long)faults.nth, got + same, expected + same);
    }
    return result;
}

/* --- the story ---------------------------------------------------------------------------- */

static void add_members(void)
{
    (void)step(FR, "members.apply",
               "{ops:[" PUT(1, "anne", "2024-12-31") "," PUT(2, "bruno", "2024-01-15") "," PUT(
                   3, "carla", "2024-12-31") "]}");
    (void)step(HQ, "members.apply", "{ops:[" PUT(4, "dora", "2024-12-31") "]}");
    assert_says(step(LU, "import.begin", "{file:'list.csv'}"), "import:1 ");
    (void)step(
        LU, "members.apply",
        "{import:1,ops:[" PUT(5, "emil", "2024-12-31") "," PUT(6, "fanny", "2024-12-31") "]}");
    (void)step(HQ, "days.declare",
               "{currency:'EUR'," DATE ",purpose:'election',rates:{individual:1000}}");
    settle();
}

static void begin_count_date(void)
{
    world.elapsed_ms = 10 * (int64_t)DAY_MS - CALM_MS / 2;
}

/* A lost confirmation is repeated within an hour. */
static void await_erasure(void)
{
    for (int hours = 0; hours < 12; hours++) {
        if (strstr(text_of(insist(LU, "members.erase", "{" ID(6) "}")), "done:#c3") != NULL)
            return;
        world.elapsed_ms += DAY_MS / 24;
        settle();
    }
}

static void ask_about_members(void)
{
    for (enum site site = HQ; site < SITES; site++) {
        (void)step(site, "members.list", "{}");
        (void)step(site, "members.find", "{search:'a'}");
        (void)step(site, "counts", "{}");
        (void)step(site, "transfers.list", "{}");
        /* A check rightly reports what it could not read. */
        for (uint64_t failed = UINT64_MAX; failed != faults.failed;) {
            failed = faults.failed;
            (void)insist(site, "verify", "{deep:true}");
        }
        faults.is_paused = true;
        (void)step(site, "verify", "{deep:true}");
        faults.is_paused = false;
        (void)insist(site, "status", "{}");
    }
}

static void tell_story(void)
{
    answer_count = 0;
    add_members();
    (void)step(FR, "members.apply", "{ops:[{fields:{city:'Lyon'}," ID(1) ",op:'put'}]}");
    (void)step(FR, "members.transfer", "{" ID(3) ",to:'lu'}");
    settle();
    (void)step(LU, "transfers.answer", "{answer:'accept'," ID(3) "}");
    settle();
    (void)step(LU, "members.erase", "{" ID(6) "}");
    settle();
    begin_count_date();
    settle();
    (void)step(HQ, "days.close", "{" DATE "}");
    settle();
    assert_says(step(HQ, "dues", "{" DATE "}"), "total:3000 ");
    assert_says(step(HQ, "roll.list", "{all:true," DATE "}"), "listed:4 ");
    (void)step(FR, "roll.list", "{" DATE "}");
    assert_says(insist(LU, "roll.list", "{" DATE "}"), "name:carla"); /* in a random order */
    (void)step(FR, "days.show", "{" DATE "}");
    (void)step(FR, "members.history", "{" ID(1) "}");
    (void)step(LU, "import.list", "{}");
    await_erasure();
    assert_says(step(LU, "members.erase", "{" ID(6) "}"), "done:#c3");
    ask_about_members();
}

static void run_story(bool on_each_path, uint64_t nth)
{
    memset(&faults, 0, sizeof faults);
    (void)found(NULL);
    faults.reads = 0;
    faults.on_each_path = on_each_path;
    faults.nth = nth;
    world.after_turn = on_each_path ? end_pauses : NULL;
    tell_story();
    (void)disband(NULL);
}

static void test_the_nth_read_fails(void **state)
{
    (void)state;
    run_story(false, 0);
    const uint64_t reads = faults.reads;
    const uint64_t stride = reads / runs + 1;

    for (uint64_t nth = 1 + seed * 7919 % stride; nth <= reads; nth += stride)
        run_story(false, nth);
    print_message("the story makes %llu reads\n", (unsigned long long)reads);
}

static void test_a_read_fails_on_each_path(void **state)
{
    (void)state;
    run_story(false, 0);
    run_story(true, 0);
    print_message("%llu reads failed, and %u stopped a node\n",
                  (unsigned long long)faults.failed, world.stops);
}

/* --- rows that stay damaged --------------------------------------------------------------- */

static int prepare(void **state)
{
    memset(&faults, 0, sizeof faults);
    answer_count = 0;
    (void)found(state);
    add_members();
    return 0;
}

enum harm { CUT_SHORT, VALUE_ZEROED };

/* Damage the row of a member.  Return the row's generation. */
static uint32_t damage_member(enum site site, const char *origin, char digit, enum harm harm)
{
    struct node *node = world.sites[site].node;
    const uint32_t generation =
        node->feeds->list[feeds_find(node, origin)]->stored.tier[TIER_FEDERATION].generation;
    char text[] = "0190a1b2-c3d4-4e5f-8a6b-7c8d9eafb0c?";
    uint8_t buffer[ROW_KEY_SIZE];
    uint8_t bytes[STORED_ROW_SIZE_MAX];
    struct slice stored;
    uint8_t id[ID_SIZE];
    struct store_txn txn = { 0 };
    struct store_row row;

    *strchr(text, '?') = digit;
    assert_true(uuid_parse(slice_of_text(text), id));
    store_abort(&node->turn->txn);
    assert_ok(store_begin_write(node->turn->store, &txn));
    assert_ok(store_get_row(&txn, generation, id, &row));
    const struct slice key = row_key(buffer, generation, row.seq[TIER_FEDERATION]);

    assert_ok(table_get(&txn, TABLE_RECORDS, key, &stored));
    memcpy(bytes, stored.data, stored.size);
    if (harm == CUT_SHORT)
        stored.size = 2;
    else
        memset(bytes + (row.value[TIER_FEDERATION].data - stored.data), 0,
               row.value[TIER_FEDERATION].size);
    assert_ok(table_put(&txn, TABLE_RECORDS, key, slice_of(bytes, stored.size)));
    assert_ok(store_commit_turn(&txn));
    return generation;
}

static void assert_damaged(struct reply reply, const char *part)
{
    assert_status(reply.code, STORE_DAMAGED);
    assert_says(reply.result, part);
    assert_says(reply.result, "Nothing was changed");
}

static void assert_swept(enum site site, uint32_t generation)
{
    struct store_txn *txn = turn_read(world.sites[site].node);
    uint8_t id[ID_SIZE] = { 0 };
    uint64_t count = 1;

    assert_ok(store_count_rows(txn, generation, 0, 1, &count));
    assert_int_equal(count, 0);
    assert_status(store_next_id(txn, generation, id, id), NOT_FOUND);
}

static void run_for(int seconds)
{
    while (seconds-- > 0)
        tick();
}

/* Check whether HQ has that count of the chapter, with its breakdown. */
static bool holds_tally(const char *code, enum ledger_slot slot)
{
    struct ledger_entry entry;
    int32_t date;

    assert_true(date_parse(slice_of_text("2024-01-20"), &date));
    if (ledger_get(world.sites[HQ].node, date, code, slot, &entry) == NOT_FOUND)
        return false;
    assert_true(entry.record.claimed.known);
    return true;
}

static void test_a_transaction_with_a_failed_read_is_not_committed(void **state)
{
    struct place *place = *state;
    struct slice value;
    uint64_t number;

    assert_ok(store_put_meta(&place->txn, "short", slice_of_text("x")));
    assert_status(store_get_meta_uint(&place->txn, "short", &number), STORE_DAMAGED);
    assert_status(store_commit_turn(&place->txn), STORE_DAMAGED);
    assert_ok(store_begin_read(place->store, &place->txn));
    assert_status(store_get_meta(&place->txn, "short", &value), NOT_FOUND);
}

static void test_a_damaged_copy_fails_one_request_and_is_fetched_again(void **state)
{
    (void)state;
    const uint32_t generation = damage_member(HQ, "fr", '1', CUT_SHORT);
    const uint64_t edit =
        submit(HQ, "members.apply", "{ops:[" PUT(7, "gus", "2024-12-31") "]}");
    const uint64_t list = submit(HQ, "members.list", "{}");

    assert_damaged(reply_to(HQ, list), "copy of the data of fr is damaged");
    assert_says(reply_to(HQ, edit).result, "ok:#c3");
    settle();
    assert_says(ask(HQ, "members.list", "{}").result, "name:anne");
    assert_says(ask(HQ, "members.list", "{}").result, "name:gus");
    assert_null(strstr(text_of(ask(HQ, "status", "{}").result), "damaged"));
    assert_swept(HQ, generation);
    assert_int_equal(world.stops, 0);
}

/* The roster and the calendar are read from that feed after every dropped turn. */
static void test_a_chapter_repairs_its_copy_of_hq(void **state)
{
    (void)state;
    const uint32_t generation = damage_member(FR, "hq", '4', CUT_SHORT);

    assert_damaged(ask(FR, "members.list", "{chapter:'hq'}"), "data of hq is damaged");
    settle();
    assert_ok(ask(FR, "members.list", "{chapter:'hq'}").code);
    assert_swept(FR, generation);
    assert_int_equal(world.stops, 0);
}

static void test_hq_counts_a_damaged_copy_after_its_repair(void **state)
{
    (void)state;
    begin_count_date();
    (void)damage_member(HQ, "fr", '1', CUT_SHORT);
    node_close(&world.sites[FR].node);
    run_for(60);
    assert_true(holds_tally("lu", LEDGER_FIRST));
    assert_false(holds_tally("fr", LEDGER_HQ_DRAFT));
    assert_says(ask(HQ, "status", "{}").result, "copy-damaged");
    start(&world.sites[FR]);
    settle();
    assert_true(holds_tally("fr", LEDGER_HQ_DRAFT));
    (void)insist(HQ, "days.close", "{" DATE "}");
    assert_says(insist(HQ, "roll.list", "{all:true," DATE "}"), "listed:5 ");
}

static void test_a_chapter_with_a_damaged_member_signs_no_count(void **state)
{
    struct node *fr = world.sites[FR].node;

    (void)state;
    begin_count_date();
    (void)damage_member(FR, "fr", '1', CUT_SHORT);
    run_for(300);
    assert_false(holds_tally("fr", LEDGER_FIRST));
    assert_true(holds_tally("lu", LEDGER_FIRST));
    assert_in_range(fr->turn->counters.commits_failed, 1, 100);
    assert_says(ask(FR, "status", "{}").result, "store-damaged");
    assert_says(ask(FR, "doctor", "{}").result, "is damaged");
    assert_says(ask(FR, "verify", "{deep:true}").result, "reason:damaged");
    assert_damaged(ask(FR, "members.apply", "{ops:[" PUT(7, "gus", "2024-12-31") "]}"),
                   "restore");
    /* The node still follows the others. */
    (void)insist(LU, "members.apply", "{ops:[" PUT(8, "hana", "2024-12-31") "]}");
    run_for(40);
    assert_int_equal(feeds_mark(fr, feeds_find(fr, "lu"), TIER_FEDERATION)->seq,
                     feeds_own_mark(world.sites[LU].node)->seq);
    assert_int_equal(world.stops, 0);
}

/* Such a row reads without an error, and only the counters show that it is missing. */
static void test_no_count_is_signed_without_its_breakdown(void **state)
{
    (void)state;
    (void)insist(HQ, "days.declare", "{" DATE ",purpose:'dues'}");
    settle();
    begin_count_date();
    (void)damage_member(FR, "fr", '1', VALUE_ZEROED);
    run_for(30);
    assert_true(holds_tally("lu", LEDGER_FIRST) && !holds_tally("fr", LEDGER_FIRST));
    assert_says(ask(FR, "status", "{}").result, "A count that is due waits");
}

#define DAMAGE_TEST(name) cmocka_unit_test_setup_teardown(name, prepare, disband)

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_nth_read_fails),
        cmocka_unit_test(test_a_read_fails_on_each_path),
        cmocka_unit_test_setup_teardown(test_a_transaction_with_a_failed_read_is_not_committed,
                                        place_make, place_free),
        DAMAGE_TEST(test_a_damaged_copy_fails_one_request_and_is_fetched_again),
        DAMAGE_TEST(test_a_chapter_repairs_its_copy_of_hq),
        DAMAGE_TEST(test_hq_counts_a_damaged_copy_after_its_repair),
        DAMAGE_TEST(test_a_chapter_with_a_damaged_member_signs_no_count),
        DAMAGE_TEST(test_no_count_is_signed_without_its_breakdown),
    };

    if (argc > 1)
        runs = MAX(1, strtoul(argv[1], NULL, 10));
    if (argc > 2)
        seed = strtoul(argv[2], NULL, 10);
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
