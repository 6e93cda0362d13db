/* SPDX-License-Identifier: MPL-2.0 */
/* compact_test.c - a compacted store holds what it held, and nothing of what was deleted: not
 * in free pages, not in the gaps of those in use. */
#include "daemon/io/store.h"
#include "tests/store/store_fixture.h"

#include <dirent.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "daemon/io/fault.h"
#include "daemon/io/notify.h"
#include "daemon/io/store/temporary.h"

#define ROWS 4000
#define CANARY "canary-of-the-deleted"

static const char *failing; /* the point at which the world fails */

bool fault_at(const char *point)
{
    return failing != NULL && strcmp(failing, point) == 0;
}

static struct slice file_of(const struct place *place)
{
    char path[256];
    struct slice bytes;
    uint8_t *data;
    FILE *file;
    long size;

    (void)snprintf(path, sizeof path, "%s/db/data.mdb", place->dir);
    assert_non_null(file = fopen(path, "rb"));
    assert_int_equal(fseek(file, 0, SEEK_END), 0);
    assert_true((size = ftell(file)) > 0);
    rewind(file);
    assert_non_null(data = malloc((size_t)size));
    assert_int_equal(fread(data, 1, (size_t)size, file), size);
    fclose(file);
    bytes = slice_of(data, (size_t)size);
    return bytes;
}

static bool holds(const struct place *place, const char *text)
{
    const struct slice file = file_of(place);
    const bool found = memmem(file.data, file.size, text, strlen(text)) != NULL;

    free((void *)(uintptr_t)file.data);
    return found;
}

static bool has_copy(const struct place *place, const char *folder)
{
    const struct dirent *entry;
    bool found = false;
    char path[256];
    DIR *directory;

    (void)snprintf(path, sizeof path, "%s/%s", place->dir, folder);
    assert_non_null(directory = opendir(path));
    while ((entry = readdir(directory)) != NULL)
        found |= strncmp(entry->d_name, TEMPORARY_NAME, strlen(TEMPORARY_NAME)) == 0;
    closedir(directory);
    return found;
}

static bool leftover(const struct place *place)
{
    return has_copy(place, "db") || has_copy(place, ".");
}

static void private_of(struct place *place, uint64_t n, const char *text)
{
    uint8_t id[ID_SIZE];

    id_of(n, id);
    assert_ok(store_put_private(&place->txn, id, slice_of_text(text)));
}

/* Rows between which some were deleted: their pages stay in use.  Sums take pages of their own,
 * for which LMDB uses buffers again that held rows, and fills half of them. */
static void fill(struct place *place)
{
    struct digest_sum sum;
    char text[64];

    digest_sum_clear(&sum);

    for (uint64_t n = 1; n <= ROWS; n++) {
        (void)snprintf(text, sizeof text, "%s %llu", n % 7 == 0 ? CANARY : "stays",
                       (unsigned long long)n);
        private_of(place, n, text);
        assert_ok(put(place, 5, n, n, text, text));
    }
    assert_ok(store_commit_turn(&place->txn));
    assert_ok(store_begin_write(place->store, &place->txn));
    for (uint32_t generation = 1; generation <= 40; generation++)
        assert_ok(store_put_sum(&place->txn, generation, TIER_HQ, &sum));
    for (uint64_t n = 7; n <= ROWS; n += 7) {
        uint8_t id[ID_SIZE];

        private_of(place, n, "");
        id_of(n, id);
        assert_ok(store_drop_row(&place->txn, 5, TIERS_BOTH, id));
    }
    assert_ok(store_commit_turn(&place->txn));
}

static void assert_whole(struct place *place)
{
    uint64_t count = 0;

    assert_ok(store_begin_read(place->store, &place->txn));
    for (uint64_t n = 1; n <= ROWS; n++) {
        uint8_t id[ID_SIZE];
        struct store_row row;
        struct slice value;

        id_of(n, id);
        assert_status(store_get_private(&place->txn, id, &value), n % 7 == 0 ? NOT_FOUND : OK);
        assert_status(store_get_row(&place->txn, 5, id, &row), n % 7 == 0 ? NOT_FOUND : OK);
    }
    assert_ok(store_count_rows(&place->txn, 5, 0, UINT64_MAX, &count));
    assert_int_equal(count, ROWS - ROWS / 7);
    store_abort(&place->txn);
}

static void nothing_deleted_is_left(void **state)
{
    struct place *place = *state;

    uint64_t before;

    failing = NULL;
    fill(place);
    assert_true(holds(place, CANARY));
    before = store_file_bytes(place->store);
    assert_ok(compact_at_once(place));
    assert_false(holds(place, CANARY));
    assert_true(holds(place, "stays 1"));
    assert_true(store_file_bytes(place->store) < before);
    assert_false(leftover(place));
    assert_whole(place);
    /* it is written to as before, and opened as before */
    assert_ok(store_begin_write(place->store, &place->txn));
    assert_ok(put(place, 5, ROWS + 1, ROWS + 1, "more", "more"));
    reopen(place);
    assert_ok(put(place, 5, ROWS + 2, ROWS + 2, "more", "more"));
    store_abort(&place->txn);
}

/* Whatever moment it ends at, there is one whole store. */
static void a_failure_loses_nothing(void **state)
{
    static const char *const points[] = { "store.compact.before", "store.compact.after" };
    struct place *place = *state;

    fill(place);
    for (size_t i = 0; i < 2; i++) {
        failing = points[i];
        assert_status(compact_at_once(place), IO);
        failing = NULL;
        store_close(&place->store);
        assert_ok(store_open(place->dir, MAP_SIZE_TEST, &place->store));
        assert_false(leftover(place));
        assert_whole(place);
        assert_int_equal(holds(place, CANARY), i == 0);
    }
}

/* Each time the copy came into place, and nothing after that was done. */
static void a_failure_makes_no_copy_of_it(void **state)
{
    struct place *place = *state;
    bool copied;

    fill(place);
    assert_ok(store_marker_renew(place->store, place->dir));
    for (int i = 0; i < 3; i++) {
        failing = "store.compact.after";
        assert_status(compact_at_once(place), IO);
        failing = NULL;
        store_close(&place->store);
        assert_ok(store_open(place->dir, MAP_SIZE_TEST, &place->store));
        assert_ok(store_marker_check(place->store, place->dir, &copied));
        assert_false(copied);
    }
}

/* A crash left the copy half made. */
static void leave_copy(const struct place *place, const char *folder)
{
    char path[256];
    FILE *file;

    (void)snprintf(path, sizeof path, "%s/%s/" TEMPORARY_NAME "abcdef", place->dir, folder);
    assert_int_equal(mkdir(path, 0700), 0);
    (void)snprintf(path, sizeof path, "%s/%s/" TEMPORARY_NAME "abcdef/data.mdb", place->dir,
                   folder);
    assert_non_null(file = fopen(path, "wb"));
    assert_int_equal(fwrite(CANARY, 1, sizeof CANARY, file), sizeof CANARY);
    fclose(file);
    assert_true(has_copy(place, folder));
}

/* Earlier versions left theirs next to the store. */
static void a_leftover_is_removed(void **state)
{
    struct place *place = *state;

    failing = NULL;
    fill(place);
    for (int at_start = 0; at_start < 2; at_start++) {
        leave_copy(place, "db");
        leave_copy(place, ".");
        if (at_start)
            store_compact_clean(place->dir);
        else
            assert_ok(compact_at_once(place));
        assert_false(leftover(place));
        assert_whole(place);
    }
}

/* --- while the store is in use ------------------------------------------------------------ */

#define VERSIONS (2 * ROWS)

static struct store_copy *begin(struct place *place)
{
    struct store_copy *copy = NULL;

    failing = NULL;
    fill(place);
    assert_ok(store_compact_begin(place->store, place->dir, &copy));
    assert_true(has_copy(place, "db") && !has_copy(place, ".")); /* the units hide only db */
    return copy;
}

/* Version 0 is a deleted entry. */
static const char *text_of(unsigned version, char out[16])
{
    (void)snprintf(out, 16, "%.0u", version);
    return out;
}

/* Add, change and delete entries on both sides of the copy, in a turn that is logged, committed
 * or rolled back. */
static void write_turn(struct place *place, unsigned turn, unsigned versions[VERSIONS])
{
    const bool dropped = turn % 5 == 3;
    char text[16];

    assert_ok(store_begin_write(place->store, &place->txn));
    for (unsigned i = 0; i < 60; i++) {
        const unsigned n = (turn * 60 + i) * 37 % VERSIONS;
        const unsigned version = i % 3 == 0 ? 0 : turn;

        private_of(place, ROWS + 1 + n, dropped ? CANARY : text_of(version, text));
        if (!dropped)
            versions[n] = version;
    }
    if (dropped)
        store_abort(&place->txn);
    else
        assert_ok(store_log_copy(&place->txn, turn % 20 == 0 ? 0 : STORE_REDO_SIZE));
}

static void writes_are_carried_over(void **state)
{
    static unsigned versions[VERSIONS];
    struct place *place = *state;
    struct store_copy *copy = begin(place);
    unsigned turn = 0;
    enum status status;

    while ((status = store_compact_step(copy, 1024)) == AGAIN)
        write_turn(place, ++turn, versions);
    assert_ok(status);
    assert_true(turn > VERSIONS / 60); /* entries were written twice */
    write_turn(place, 10001, versions);
    assert_ok(store_compact_finish(copy));
    store_compact_close(&copy);
    assert_false(holds(place, CANARY));
    assert_whole(place);
    reopen(place);
    for (unsigned n = 0; n < VERSIONS; n++) {
        struct slice value = slice_of_text("");
        uint8_t id[ID_SIZE];
        char text[16];

        id_of(ROWS + 1 + n, id);
        assert_status(store_get_private(&place->txn, id, &value),
                      versions[n] == 0 ? NOT_FOUND : OK);
        assert_slice(value, text_of(versions[n], text));
    }
}

static void writes_do_not_outrun_the_copy(void **state)
{
    struct place *place = *state;
    struct store_copy *copy = begin(place);
    uint64_t seq = ROWS;

    for (int turn = 0; store_compact_step(copy, 16384) == AGAIN; turn++) {
        assert_true(turn < 200);
        assert_ok(store_begin_write(place->store, &place->txn));
        for (int i = 0; i < 300; i++, seq++)
            assert_ok(put(place, 6, seq, seq, "more", "more"));
        assert_ok(store_log_copy(&place->txn, STORE_REDO_SIZE));
    }
    assert_ok(store_compact_finish(copy));
    store_compact_close(&copy);
    assert_whole(place);
}

static void update_rows(struct place *place, uint64_t round, const char *text)
{
    assert_ok(store_begin_write(place->store, &place->txn));
    for (uint64_t n = 1; n <= 500; n++)
        assert_ok(put(place, 4, n, round * 500 + n, text, text));
    assert_ok(store_log_copy(&place->txn, STORE_REDO_SIZE));
}

static void deferred_writes_are_merged_into_the_copy(void **state)
{
    struct place *place = *state;
    struct store_copy *copy = NULL;
    uint64_t round = 0;
    uint64_t count = 0;

    failing = NULL;
    fill(place);
    update_rows(place, round++, CANARY);
    update_rows(place, round++, "updated");
    assert_ok(store_checkpoint(place->store));
    assert_true(store_deferred_count(place->store) > 0);
    assert_ok(store_compact_begin(place->store, place->dir, &copy));
    while (store_compact_step(copy, 100000) == AGAIN)
        update_rows(place, round++, "updated");
    assert_ok(store_compact_finish(copy));
    store_compact_close(&copy);
    assert_int_equal(store_deferred_count(place->store), 0);
    assert_false(holds(place, CANARY) || holds(place, "store.deferred."));
    reopen(place);
    assert_ok(store_count_rows(&place->txn, 4, 0, UINT64_MAX, &count));
    assert_int_equal(count, 500);
    for (uint64_t n = 1; n <= 500; n++) {
        uint8_t id[ID_SIZE];
        struct store_row row;

        id_of(n, id);
        assert_ok(store_get_row(&place->txn, 4, id, &row));
        assert_int_equal(row.seq[TIER_HQ], (round - 1) * 500 + n);
    }
}

static void a_snapshot_delays_the_end(void **state)
{
    struct place *place = *state;
    struct store_copy *copy = begin(place);

    assert_ok(store_begin_snapshot(place->store, &place->txn));
    while (store_compact_step(copy, SIZE_MAX) == AGAIN)
        continue;
    assert_status(store_compact_finish(copy), AGAIN);
    store_abort(&place->txn);
    assert_ok(store_compact_finish(copy));
    store_compact_close(&copy);
}

/* The limit cuts one of LMDB's writes short, which must not count as a disk error. */
static void a_full_disk_loses_only_the_copy(void **state)
{
    struct place *place = *state;
    struct rlimit limit;
    enum status status;

    failing = NULL;
    fill(place);
    assert_true(signal(SIGXFSZ, SIG_IGN) != SIG_ERR && getrlimit(RLIMIT_FSIZE, &limit) == 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 200001, limit.rlim_max }), 0);
    status = compact_at_once(place);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &limit), 0);
    assert_status(status, NO_SPACE);
    assert_false(leftover(place));
    assert_ok(compact_at_once(place));
    assert_whole(place);
}

/* Checking all pages may take minutes: no watchdog is to end it. */
static void it_says_that_it_lives(void **state)
{
    struct place *place = *state;
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const int manager = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    char text[64] = "";

    failing = NULL;
    fill(place);
    (void)snprintf(address.sun_path, sizeof address.sun_path, "%.90s/notify", place->dir);
    assert_int_equal(bind(manager, (const struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(setenv("NOTIFY_SOCKET", address.sun_path, 1), 0);
    assert_int_equal(setenv("WATCHDOG_USEC", "4000", 1), 0);
    notify_open();
    notify_alive(); /* not before it is ready */
    notify_ready();
    assert_true(recv(manager, text, sizeof text - 1, 0) > 0);
    assert_string_equal(text, "READY=1");
    store_close(&place->store);
    assert_int_equal(usleep(2000), 0);
    assert_ok(store_open(place->dir, MAP_SIZE_TEST, &place->store));
    assert_true(recv(manager, text, sizeof text - 1, 0) > 0);
    assert_string_equal(text, "WATCHDOG=1");
    assert_int_equal(unsetenv("NOTIFY_SOCKET"), 0);
    notify_open();
    assert_int_equal(notify_next_ms(), -1);
    close(manager);
    assert_int_equal(unlink(address.sun_path), 0);
}

int main(void)
{
#define OPEN(test) cmocka_unit_test_setup_teardown(test, place_make, place_free)
    const struct CMUnitTest tests[] = {
        OPEN(nothing_deleted_is_left),       OPEN(a_failure_loses_nothing),
        OPEN(a_failure_makes_no_copy_of_it), OPEN(a_leftover_is_removed),
        OPEN(it_says_that_it_lives),         OPEN(writes_are_carried_over),
        OPEN(writes_do_not_outrun_the_copy), OPEN(deferred_writes_are_merged_into_the_copy),
        OPEN(a_snapshot_delays_the_end),     OPEN(a_full_disk_loses_only_the_copy),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
