/* SPDX-License-Identifier: MPL-2.0 */
/* held_file_test.c - Open held files of HQ that its holder could have forged. */
#include "store_fixture.h"

#include "daemon/held/file.h"
#include "daemon/io/file.h"
#include "daemon/turn/meta.h"
#include "proto/succession.h"
#include "proto/token.h"

#include <sodium.h>
#include <sys/mman.h>
#include <sys/sendfile.h>

static struct identity hq, forger;
static struct sign_key recovery;
static struct age_identities paper = { .count = 1 };

static void put_genesis(struct place *place, const uint8_t recovery_key[KEY_SIZE])
{
    struct genesis genesis = { .name = "Society", .created = 1 };
    uint8_t bytes[GENESIS_SIZE_MAX];
    struct mp_writer writer;

    memcpy(genesis.sign_key, hq.sign.public_key, KEY_SIZE);
    memcpy(genesis.recovery_key, recovery_key, KEY_SIZE);
    mp_writer_init(&writer, bytes, sizeof bytes);
    genesis_write(&writer, &genesis);
    assert_ok(store_put_meta(&place->txn, META_GENESIS, mp_writer_bytes(&writer)));
}

static void put_succession(struct place *place, const struct sign_key *by)
{
    struct succession succession = { .code = "hq", .until_epoch = 1, .until_seq = 1 };
    uint8_t bytes[SUCCESSION_SIZE_MAX + 8];
    struct signed_succession envelope;
    struct mp_writer writer;

    succession_sign(&succession, by, &forger.sign, &envelope);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 1);
    mp_write_bin(&writer, envelope.bytes, envelope.size);
    assert_ok(store_put_meta(&place->txn, META_HQ_KEYS, mp_writer_bytes(&writer)));
}

/* Write a base and a difference with these keys, and open the whole file with the paper. */
static enum status write_and_open(struct place *place, const struct identity *identity)
{
    static struct backup backup;
    struct held_label label = { .owner = "hq",
                                .made_s = 1,
                                .purged = slice_of("\x81\xa2hq\x92\0\0", 7) };
    struct backup_header header = { .code = "hq" };
    const struct held_source source = { &place->txn, identity, &header };
    CLEANUP(file_close) const int parts = memfd_create("parts", MFD_CLOEXEC);
    CLEANUP(file_close) const int index = memfd_create("index", MFD_CLOEXEC);
    CLEANUP(file_close) const int file = memfd_create("file", MFD_CLOEXEC);
    uint8_t key[AGE_KEY_SIZE], bytes[HELD_FILE_LEAD_SIZE + 256];
    struct mp_writer writer;

    assert_int_equal(crypto_sign_ed25519_pk_to_curve25519(key, recovery.public_key), 0);
    age_recipient_format(key, header.key);
    assert_ok(held_file_write_base(&source, parts, index, &label.parts[HELD_BASE]));
    header.created = 2;
    assert_ok(held_file_write_difference(&source, parts, index, &label.parts[HELD_DIFFERENCE]));
    mp_writer_init(&writer, bytes + HELD_FILE_LEAD_SIZE, sizeof bytes - HELD_FILE_LEAD_SIZE);
    held_write_label(&writer, &label);
    held_file_write_lead(writer.size, bytes);
    assert_ok(file_write_all(file, slice_of(bytes, HELD_FILE_LEAD_SIZE + writer.size)));
    assert_int_equal(sendfile(file, parts, &(off_t){ 0 }, 1 << 20), held_label_bytes(&label));

    assert_int_equal(file_write_at(index, (const uint8_t *)"damage", 6, 40), 0);
    assert_int_equal(held_file_write_difference(&source, parts, index, label.parts), INVALID);

    backup.fd = -1;
    const enum status status = held_file_open(&backup, file, &paper);

    assert_int_equal(backup.header.created, 2);
    backup_close(&backup);
    return status;
}

static void only_keys_that_follow_from_the_genesis_are_restored(void **state)
{
    struct place *place = *state;

    identity_of_seeds((uint8_t[KEY_SIZE]){ 1 }, (uint8_t[KEY_SIZE]){ 2 }, &hq);
    identity_of_seeds((uint8_t[KEY_SIZE]){ 3 }, (uint8_t[KEY_SIZE]){ 4 }, &forger);
    identity_make_sign_key(&recovery);
    assert_int_equal(crypto_sign_ed25519_sk_to_curve25519(paper.keys[0], recovery.secret), 0);
    put_genesis(place, recovery.public_key);
    assert_ok(write_and_open(place, &hq));
    assert_int_equal(write_and_open(place, &forger), REFUSED);
    put_succession(place, &forger.sign);
    assert_int_equal(write_and_open(place, &forger), REFUSED);
    put_succession(place, &hq.sign);
    assert_ok(write_and_open(place, &forger));
    put_succession(place, &recovery);
    assert_ok(write_and_open(place, &forger));
    put_genesis(place, forger.sign.public_key);
    assert_int_equal(write_and_open(place, &hq), REFUSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(only_keys_that_follow_from_the_genesis_are_restored,
                                        place_make, place_free),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
