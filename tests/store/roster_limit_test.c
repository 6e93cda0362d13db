/* SPDX-License-Identifier: MPL-2.0 */
/* roster_limit_test.c - a full roster refuses a new chapter at once, on every path, and still
 * lets its chapters replace their keys. */
#include "daemon/hq/invitation.h"
#include "daemon/own/write.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/turn.h"
#include "tests/store/enrol_fixture.h"

static enum status try_invite(struct hq *hq, const char *code, struct invite_terms terms,
                              struct token *out_token, const char **out_error)
{
    char text[TOKEN_SIZE_MAX];
    uint64_t expires = 0;
    enum status status;

    monotonic_ms += SIGN_WAIT_MS;
    status = enrol_invite(hq->node, code, NULL, NULL, &terms, text, &expires, out_error);
    assert_ok(node_turn(hq->node, 0));
    return status == OK ? token_parse(slice_of_text(text), out_token, out_error) : status;
}

static struct asker invited(struct hq *hq, const char *code, struct invite_terms terms)
{
    const char *error = "";
    struct token token;

    assert_ok(try_invite(hq, code, terms, &token, &error));
    return asker_new(&token);
}

static enum status approve(struct hq *hq, const struct asker *asker, const char **out_error)
{
    struct invitation invitation;
    uint8_t hash[HASH_SIZE];
    struct slice value;
    enum status status;

    token_secret_hash(asker->enrol.secret, hash);
    assert_ok(store_get_invite(turn_read(hq->node), hash, &value));
    assert_ok(invitation_read(value, &invitation));
    status = enrol_approve(hq->node, hash, &invitation, out_error);
    assert_ok(node_turn(hq->node, 0));
    return status;
}

/* Add chapters, every second one revoked, until one place is left. */
static void fill_roster(struct hq *hq)
{
    struct roster_entry entry = roster_find(hq->node, "hq")->entry;

    entry.address[0] = '\0';
    assert_non_null(turn_write(hq->node));
    for (unsigned i = 1; i < ORIGINS_MAX - 1; i++) {
        (void)snprintf(entry.code, sizeof entry.code, "c%u", i);
        entry.state = i % 2 == 0 ? CHAPTER_REVOKED : CHAPTER_ENROLLED;
        randombytes_buf(entry.sign_key, KEY_SIZE);
        randombytes_buf(entry.curve_key, KEY_SIZE);
        assert_ok(write_roster(hq->node, &entry));
    }
    assert_ok(node_turn(hq->node, 0));
    assert_int_equal(hq->node->roster->count, ORIGINS_MAX - 1);
}

static void assert_no_place(struct hq *hq, const struct asker *asker)
{
    assert_int_equal(ask(hq, asker), ENROL_NOT_NOW);
    assert_int_equal(fake.last.roster_epoch, 0);
    assert_int_equal(fake.last.roster_seq, ENROL_WHY_NO_PLACE);
}

static void assert_names_limit(const char *error)
{
    assert_non_null(strstr(error, "limit of 512 chapters"));
    assert_non_null(strstr(error, "HQ counts as one"));
    assert_non_null(strstr(error, "revoked"));
}

static void test_the_last_place(void **state)
{
    const struct invite_terms plain = { .approve = false };
    const struct invite_terms approved = { .approve = true };
    struct hq *hq = *state;
    const struct asker last = invited(hq, "last", plain);
    const struct asker late = invited(hq, "late", plain);
    const struct asker waiting = invited(hq, "waiting", approved);
    const struct asker later = invited(hq, "later", approved);
    struct asker rekeyed;
    const char *error = "";
    struct token token;

    assert_int_equal(ask(hq, &waiting), ENROL_WAITING);
    fill_roster(hq);
    monotonic_ms += SIGN_WAIT_MS;
    ask_without_turn(hq, &last);
    assert_int_equal(ask(hq, &late), ENROL_NOT_NOW); /* in the same turn */
    assert_non_null(roster_find(hq->node, "last"));

    assert_no_place(hq, &late);
    assert_no_place(hq, &waiting);
    assert_no_place(hq, &later);
    assert_status(approve(hq, &waiting, &error), TOO_LARGE);
    assert_names_limit(error);
    assert_status(try_invite(hq, "more", plain, &token, &error), TOO_LARGE);
    assert_names_limit(error);

    assert_int_equal(ask(hq, &last), ENROL_OK);
    rekeyed = invited(hq, "last", (struct invite_terms){ .approve = true, .rekey = true });
    assert_int_equal(ask(hq, &rekeyed), ENROL_WAITING);
    assert_ok(approve(hq, &rekeyed, &error));
    assert_int_equal(ask(hq, &rekeyed), ENROL_OK);
    assert_int_equal(hq->node->roster->count, ORIGINS_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_the_last_place, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
