/* SPDX-License-Identifier: MPL-2.0 */
/* held_fuzz.c - Take any bytes as a label, as a held file, and as the steps of a difference. */
#include <sodium.h>
#include <sys/mman.h>
#include <unistd.h>

#include "daemon/held/file.h"
#include "daemon/io/file.h"
#include "tests/fuzz/fuzz.h"

static int file_of(struct slice bytes)
{
    const int fd = memfd_create("fuzz", MFD_CLOEXEC);

    ASSERT(fd >= 0 && file_write_all(fd, bytes) == OK);
    return fd;
}

static void check_label(struct slice bytes)
{
    uint8_t again[HELD_LABEL_SIZE_MAX];
    struct held_label label;
    struct mp_writer writer;

    if (held_read_label(bytes, &label) != OK)
        return;
    mp_writer_init(&writer, again, sizeof again);
    held_write_label(&writer, &label);
    ASSERT(slice_equal(mp_writer_bytes(&writer), bytes));
    ASSERT(held_find_purged(&label, label.owner, &(struct held_purged){}));
    ASSERT(!held_descends(label.version, label.version));
}

/* The fuzzer cannot encrypt to this key. */
static void check_file(struct slice bytes)
{
    static const struct age_identities keys = { .count = 1, .keys = { { 1 } } };
    static struct backup backup;
    CLEANUP(file_close) const int fd = file_of(bytes);

    backup.fd = -1;
    ASSERT(!held_file_is(fd) || held_file_open(&backup, fd, &keys) == INVALID);
    backup_close(&backup);
}

static void check_steps(struct slice bytes)
{
    static const uint8_t base[256];
    CLEANUP(file_close) const int base_fd = file_of(slice_of(base, sizeof base));
    CLEANUP(file_close) const int steps_fd = file_of(bytes);
    CLEANUP(file_close) const int to_fd = file_of(SLICE_NONE);
    const enum status status = held_file_apply(base_fd, steps_fd, to_fd);

    ASSERT(status == OK || status == INVALID);
    ASSERT((size_t)lseek(to_fd, 0, SEEK_END) <= 2 * sizeof base + bytes.size);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    ASSERT(sodium_init() >= 0);
    check_label(slice_of(data, size));
    check_file(slice_of(data, size));
    check_steps(slice_of(data, size));
    return 0;
}
