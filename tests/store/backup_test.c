/* SPDX-License-Identifier: MPL-2.0 */
/* backup_test.c - a store as a file and back, and files that somebody made to do harm: their
 * hash is right, what they hold is not. */
#include "restore_file.h"
#include "store_fixture.h"

#include "daemon/io/backup_series.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/state.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <sodium.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#define FILE_SIZE_MAX 65536
#define HEADER_AT 20
#define DIED 99

struct file {
    uint8_t bytes[FILE_SIZE_MAX];
    size_t size; /* without the hash */
};

static struct file original;
static char path[256];
static char restored[256];

static void write_hashed(const struct file *file)
{
    uint8_t hash[HASH_SIZE];
    FILE *stream = fopen(path, "wb");

    assert_non_null(stream);
    crypto_generichash(hash, sizeof hash, file->bytes, file->size, NULL, 0);
    assert_int_equal(fwrite(file->bytes, 1, file->size, stream), file->size);
    assert_int_equal(fwrite(hash, 1, sizeof hash, stream), sizeof hash);
    assert_int_equal(fclose(stream), 0);
}

/* Where the entries begin: behind the header. */
static size_t entries_at(const struct file *file)
{
    struct unpacker unpacker = unpacker_of(slice_of(file->bytes + HEADER_AT - 4, 4));

    return HEADER_AT + unpack_u32(&unpacker);
}

static int make_backup(void **state)
{
    struct backup_header header = { .code = "fr", .created = 1 };
    struct place *place;
    struct identity identity;
    uint64_t size = 0;
    FILE *stream;

    if (place_make(state) != 0)
        return 1;
    place = *state;
    (void)snprintf(path, sizeof path, "%s/file", place->dir);
    (void)snprintf(restored, sizeof restored, "%s/restored", place->dir);
    assert_ok(identity_create(place->dir, &identity));
    assert_ok(store_put_meta_uint(&place->txn, "b", 2));
    assert_ok(store_put_meta_uint(&place->txn, "a", 1));
    assert_ok(store_commit_turn(&place->txn));
    assert_ok(backup_write(place->store, &identity, &header, path, &size));
    stream = fopen(path, "rb");
    assert_non_null(stream);
    original.size = fread(original.bytes, 1, sizeof original.bytes, stream) - HASH_SIZE;
    assert_int_equal(original.size + HASH_SIZE, size);
    fclose(stream);
    return 0;
}

static void expect(const struct file *file, enum status expected)
{
    struct backup_header header;

    write_hashed(file);
    assert_int_equal(check_file(path, &header), expected);
    assert_int_equal(restore_file(path, restored), expected);
    assert_int_equal(access(restored, F_OK), expected == OK ? 0 : -1);
}

static void comes_back(void **state)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    char keys[300];
    uint64_t number = 0;

    (void)state;
    expect(&original, OK);
    assert_int_equal(restore_file(path, restored), EXISTS);
    (void)snprintf(keys, sizeof keys, "%s/keys/sign", restored);
    assert_int_equal(remove(keys), 0); /* as if it had died before they were there */
    assert_ok(restore_file(path, restored));
    assert_ok(store_open(restored, MAP_SIZE_TEST, &store));
    assert_ok(store_begin_read(store, &txn));
    assert_ok(store_get_meta_uint(&txn, "b", &number));
    assert_int_equal(number, 2);
}

/* A list of counted members is one value.  This one is larger than all buffers. */
static void a_large_value_comes_back(void **state)
{
    static uint8_t list[5 * 1024 * 1024 + 1];
    const struct backup_header header = { .code = "fr", .created = 1 };
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct place *place = *state;
    struct identity identity;
    struct slice value;
    char keys[300];
    char other[300];
    uint64_t size = 0;

    (void)snprintf(keys, sizeof keys, "%s/keys/sign", restored);
    (void)snprintf(other, sizeof other, "%s/other", place->dir);
    assert_int_equal(remove(path), 0);
    assert_ok(identity_load(place->dir, &identity));
    randombytes_buf(list, sizeof list);
    for (int version = 0; version < 2; version++) {
        list[sizeof list - 1]++;
        assert_ok(store_begin_write(place->store, &place->txn));
        assert_ok(store_put_meta(&place->txn, "a list", slice_of(list, sizeof list)));
        assert_ok(store_commit_turn(&place->txn));
        assert_ok(
            backup_write(place->store, &identity, &header, version ? path : other, &size));
    }
    assert_ok(restore_file(path, restored));
    /* An interrupted restore is continued only with the same value, up to its last byte. */
    assert_int_equal(remove(keys), 0);
    assert_int_equal(restore_file(other, restored), EXISTS);
    assert_ok(restore_file(path, restored));
    assert_ok(store_open(restored, MAP_SIZE_TEST, &store));
    assert_ok(store_begin_read(store, &txn));
    assert_ok(store_get_meta(&txn, "a list", &value));
    assert_true(slice_equal(value, slice_of(list, sizeof list)));
}

static void another_store_is_not_replaced(void **state)
{
    char keys[300];

    (void)state;
    expect(&original, OK);
    (void)snprintf(keys, sizeof keys, "%s/keys/sign", restored);
    assert_int_equal(remove(keys), 0);
    original.bytes[original.size - 2 * TABLE_COUNT - 1]++; /* the last value of meta */
    write_hashed(&original);
    assert_int_equal(restore_file(path, restored), EXISTS);
}

static void cut_short_anywhere(void **state)
{
    struct file file = original;

    (void)state;
    for (file.size = 1; file.size < original.size; file.size++)
        expect(&file, INVALID);
}

static void lengthened(void **state)
{
    struct file file = original;

    (void)state;
    file.bytes[file.size++] = 0;
    expect(&file, INVALID);
}

static void another_number_of_tables(void **state)
{
    struct file file = original;

    (void)state;
    file.bytes[entries_at(&file)]++;
    expect(&file, UNSUPPORTED);
}

static void sizes_beyond_the_limits(void **state)
{
    const size_t at = entries_at(&original) + 1;
    struct file file = original;

    (void)state;
    memset(file.bytes + at, 0xff, 2); /* of the key */
    expect(&file, INVALID);
    file = original;
    memset(file.bytes + at + 2, 0xff, 4); /* of the value */
    expect(&file, INVALID);
}

static void keys_out_of_order(void **state)
{
    struct file file = original;

    (void)state;
    assert_int_equal(file.bytes[entries_at(&file) + 7], 'a');
    file.bytes[entries_at(&file) + 7] = 'b'; /* twice */
    expect(&file, INVALID);
    file.bytes[entries_at(&file) + 7] = 'c';
    expect(&file, INVALID);
}

static void no_store(void **state)
{
    struct file file = original;

    (void)state;
    file.size = entries_at(&file) + 1;
    memset(file.bytes + file.size, 0, 2 * TABLE_COUNT); /* not even a format */
    file.size += 2 * TABLE_COUNT;
    write_hashed(&file);
    assert_int_equal(restore_file(path, restored), STORE_DAMAGED);
}

/* Somebody made the file before, in a directory that all may write to, and holds it open. */
static void nobody_reads_along(void **state)
{
    struct place *place = *state;
    struct backup_header back;
    struct identity identity;
    const struct backup_header other = { .code = "fr", .created = 1 };
    char elsewhere[300];
    char part[320];
    char held[64];
    struct stat found;
    uint64_t size = 0;
    int fd;

    assert_ok(store_commit_turn(&place->txn));
    memset(&identity, 0, sizeof identity);
    identity_make_sign_key(&identity.sign);
    (void)snprintf(elsewhere, sizeof elsewhere, "%s/backup", place->dir);
    (void)snprintf(part, sizeof part, "%s" BACKUP_PART, elsewhere);
    assert_true((fd = open(part, O_RDWR | O_CREAT | O_EXCL, 0666)) >= 0);
    assert_int_equal(write(fd, "waiting", 7), 7);
    assert_ok(backup_write(place->store, &identity, &other, elsewhere, &size));
    assert_int_equal(pread(fd, held, sizeof held, 0), 7);
    assert_memory_equal(held, "waiting", 7);
    close(fd);
    assert_int_equal(stat(elsewhere, &found), 0);
    assert_int_equal(found.st_mode & 0777, 0600);
    assert_true((uint64_t)found.st_size == size);
    assert_ok(check_file(elsewhere, &back));
    assert_string_equal(back.code, "fr");
    assert_int_equal(access(part, F_OK), -1);
    assert_status(backup_write(place->store, &identity, &other, elsewhere, &size), EXISTS);
}

static void die(int number)
{
    (void)number;
    _exit(DIED);
}

/* Writes a backup and dies in the midst of its file, where that reaches the limit of size.
 * LMDB demands that the store is opened after the fork. */
static int write_and_die(const char *dir, const struct identity *identity, const char *to)
{
    const struct backup_header header = { .code = "fr", .created = 1 };
    const struct rlimit limit = { 2 * HEADER_AT, RLIM_INFINITY };
    struct store *store = NULL;
    uint64_t size = 0;

    if (store_open(dir, MAP_SIZE_TEST, &store) != OK || signal(SIGXFSZ, die) == SIG_ERR ||
        setrlimit(RLIMIT_FSIZE, &limit) != 0)
        return 1;
    return (int)backup_write(store, identity, &header, to, &size);
}

/* What a killed daemon leaves is not taken for a backup, nor in the way of the next one. */
static void has_its_name_once_it_is_whole(void **state)
{
    struct place *place = *state;
    struct backup_header header = { .code = "fr", .created = 1 };
    struct identity identity;
    char next[300];
    char part[320];
    uint64_t size = 0;
    int status = 0;
    pid_t child;

    memset(&identity, 0, sizeof identity);
    identity_make_sign_key(&identity.sign);
    (void)snprintf(next, sizeof next, "%s/next", place->dir);
    (void)snprintf(part, sizeof part, "%s" BACKUP_PART, next);
    store_abort(&place->txn);
    store_close(&place->store);
    assert_true((child = fork()) >= 0);
    if (child == 0)
        _exit(write_and_die(place->dir, &identity, next));
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    assert_int_equal(WEXITSTATUS(status), DIED);
    assert_int_equal(access(next, F_OK), -1);
    assert_int_equal(access(part, F_OK), 0);
    assert_ok(store_open(place->dir, MAP_SIZE_TEST, &place->store));
    assert_ok(backup_write(place->store, &identity, &header, next, &size));
    assert_ok(check_file(next, &header));
    assert_int_equal(access(part, F_OK), -1);
}

static bool like_exfat; /* which has neither RENAME_NOREPLACE nor hard links under FUSE */

int renameat2(int from_fd, const char *from, int to_fd, const char *to, unsigned flags)
{
    errno = EINVAL;
    return like_exfat ? -1 : (int)syscall(SYS_renameat2, from_fd, from, to_fd, to, flags);
}

int link(const char *from, const char *to)
{
    errno = EPERM;
    return like_exfat ? -1 : linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

static void without_links(void **state)
{
    struct backup_header header;

    (void)state;
    like_exfat = true;
    assert_ok(backup_give_name(path, restored));
    close(creat(path, 0600));
    assert_status(backup_give_name(path, restored), EXISTS);
    like_exfat = false;
    assert_ok(check_file(restored, &header));
}

/* Add to HQ's series at an hour counted from 2027-01-01, and return the number of its files. */
static size_t add_at(const struct place *place, uint64_t hour, bool has_room)
{
    const struct backup_header header = { .code = "hq" };
    const struct identity identity = { 0 };
    struct backup_series series = { .prefix = "auto-",
                                    .time_s = 1798761600 + 3600 * hour,
                                    .newest = BACKUP_SERIES_KEPT_AT_HQ,
                                    .room_bytes = has_room ? 0 : UINT64_MAX };
    CLEANUP(globfree) glob_t found = { 0 };
    uint64_t size;

    (void)snprintf(series.directory, sizeof series.directory, "%s", place->dir);
    assert_status(backup_series_write(&series, place->store, &identity, &header, &size),
                  has_room ? OK : NO_SPACE);
    (void)snprintf(path, sizeof path, "%s/auto-*", place->dir);
    assert_int_equal(glob(path, 0, NULL, &found), 0);
    return found.gl_pathc;
}

static void a_series_is_bounded(void **state)
{
    struct place *place = *state;

    assert_ok(store_commit_turn(&place->txn));
    for (uint64_t hour = 24; hour < 119; hour++)
        assert_in_range(add_at(place, hour, true), 1, 26);
    assert_int_equal(add_at(place, 119, true), 26); /* today's, and one of each of two days */
    assert_int_equal(add_at(place, 0, true), 27);   /* a clock that went back deletes none */
    assert_int_equal(add_at(place, 120, false), 4); /* three days, and the newest */
    assert_int_equal(add_at(place, 200, false), 4);
}

static void a_full_disk_keeps_a_file_without_a_time(void **state)
{
    struct place *place = *state;

    assert_ok(store_commit_turn(&place->txn));
    assert_int_equal(add_at(place, 0, true), 1);
    (void)snprintf(path, sizeof path, "%s/auto-2027-01-01.backup", place->dir);
    close(creat(path, 0600)); /* its midnight is taken */
    assert_int_equal(add_at(place, 1, false), 2);
    assert_int_equal(add_at(place, 2, true), 2);
}

int main(void)
{
#define BACKUP(test) cmocka_unit_test_setup_teardown(test, make_backup, place_free)
    const struct CMUnitTest tests[] = {
        BACKUP(comes_back),
        BACKUP(a_large_value_comes_back),
        BACKUP(another_store_is_not_replaced),
        BACKUP(cut_short_anywhere),
        BACKUP(lengthened),
        BACKUP(another_number_of_tables),
        BACKUP(sizes_beyond_the_limits),
        BACKUP(keys_out_of_order),
        BACKUP(no_store),
        BACKUP(without_links),
        cmocka_unit_test_setup_teardown(a_series_is_bounded, place_make, place_free),
        cmocka_unit_test_setup_teardown(a_full_disk_keeps_a_file_without_a_time, place_make,
                                        place_free),
        BACKUP(has_its_name_once_it_is_whole),
        cmocka_unit_test_setup_teardown(nobody_reads_along, place_make, place_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
