/* SPDX-License-Identifier: MPL-2.0 */
/* enrol.c - Create invitations at HQ, and enroll the chapters that present one.
 *
 * An invitation is stored under the hash of its secret.  HQ does not keep the secret itself. */
#include "daemon/hq/enrol.h"
#include "daemon/hq/epochs.h"
#include "daemon/hq/invitation.h"
#include "daemon/hq/region.h"
#include "daemon/hq/token_use.h"
#include "daemon/io/clock.h"
#include "daemon/own/batch.h"
#include "daemon/own/keys.h"
#include "daemon/own/write.h"
#include "daemon/records/today.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/objection.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/country.h"
#include "proto/base/words.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define TTL_S_MAX (366ull * 24 * 3600)
#define STRANGERS_PER_SECOND_MAX 10
#define SKEW_S_MIN 60
#define FULL_TOLD_MS 5000
#define INVITED_PER_SECOND_MAX 100

/* --- open invitations --------------------------------------------------------------------- */

enum status enrol_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct invitations_open open;
    enum status status = store_begin_read(node->turn->store, &txn);

    if (status != OK || (status = invitation_find_open(&txn, clock_wall_s(), &open)) != OK)
        return status;
    /* The clock cannot be judged before the roster is loaded, so enrol_turn() does that. */
    node->enrolment->trusted = false;
    node->enrolment->skew_s = 0;
    enrol_note_open(node, &open);
    return OK;
}

enum status enrol_turn(struct node *node)
{
    struct enrolment *enrolment = node->enrolment;
    struct invitations_open open;
    enum status status;

    if (!node->self->is_hq)
        return OK;
    const uint64_t now_s = today_stamp_s(node);
    const bool trusted = today_doubt(node) == TODAY_TRUSTED;
    const int64_t skew_s = trusted ? 0 : clock_wall_ms() / 1000 - (int64_t)now_s;

    if (trusted == enrolment->trusted && node->today->offset_ms == enrolment->offset_ms &&
        llabs(skew_s - enrolment->skew_s) < SKEW_S_MIN)
        return OK;
    enrolment->trusted = trusted;
    enrolment->skew_s = skew_s;
    enrolment->offset_ms = node->today->offset_ms;
    if (turn_read(node) == NULL)
        return node->turn->error;
    if ((trusted && (status = invitation_redate(node, now_s)) != OK) ||
        (status = invitation_find_open(&node->turn->txn, now_s, &open)) != OK)
        return status;
    enrol_note_open(node, &open);
    return OK;
}

/* The roster admits unknown keys by the wall clock. */
static uint64_t by_wall_clock(const struct node *node, uint64_t time_s)
{
    const int64_t wall_s = (int64_t)time_s + node->enrolment->skew_s;

    return time_s != 0 && wall_s > 0 ? (uint64_t)wall_s : 0;
}

void enrol_note_open(struct node *node, const struct invitations_open *open)
{
    node->roster->invites_open_until = by_wall_clock(node, open->until);
    node->enrolment->waiting = open->waiting;
}

/* --- inviting ----------------------------------------------------------------------------- */

_Static_assert(ORIGINS_MAX == 512, "NO_PLACE_TEXT names the limit");
#define NO_PLACE_TEXT                                                                          \
    "the federation has reached its limit of 512 chapters, so no other can join. HQ counts "   \
    "as one, and so does each suspended or revoked chapter."

/* A chapter that is in the roster keeps its place when it gets new keys or a new address. */
static bool has_no_place(const struct node *node, const char *code)
{
    return node->roster->count >= ORIGINS_MAX && roster_find(node, code) == NULL;
}

static enum status check_invitation(const struct node *node, const char *code, const char *name,
                                    const char *country, uint64_t ttl_s, bool rekey,
                                    const char **out_error)
{
    const struct roster_node *present = roster_find(node, code);

    if (!node->self->is_hq)
        return objection(REFUSED, "only HQ can create invitations, so run this command at HQ",
                         out_error);
    if (!code_valid(slice_of_text(code)))
        return objection(INVALID,
                         "a chapter code must be a lowercase letter followed by up to 14 "
                         "lowercase letters, digits or hyphens",
                         out_error);
    if (strcmp(code, "hq") == 0)
        return objection(INVALID,
                         rekey
                             ? "HQ cannot be rekeyed this way; change its keys with "
                               "chapterctl keys rotate or chapterd recover"
                             : "the code hq is reserved for headquarters; choose another code",
                         out_error);
    if (!words_name_valid(name, NAME_SIZE_MAX))
        return objection(INVALID,
                         "the name must be 1 to 255 bytes of UTF-8 without control characters",
                         out_error);
    if (country[0] != '\0' && !country_valid(slice_of_text(country)))
        return objection(
            INVALID, "the country must be an ISO 3166 code of two capital letters, such as FR",
            out_error);
    if (ttl_s > TTL_S_MAX)
        return objection(INVALID, "an invitation can be valid for at most 366 days", out_error);
    if (rekey && present == NULL)
        return objection(NOT_FOUND, "there is no chapter with that code", out_error);
    if (present != NULL && present->entry.state == CHAPTER_ENROLLED && !rekey)
        return objection(EXISTS,
                         "that chapter is already enrolled; to replace its keys, use "
                         "chapterctl chapters rekey CHAPTER",
                         out_error);
    if (present != NULL && present->entry.state != CHAPTER_ENROLLED)
        return objection(
            EXISTS,
            present->entry.state == CHAPTER_REVOKED
                ? "that chapter is permanently revoked; choose another code"
                : "that chapter is suspended; resume it first with chapterctl chapters resume",
            out_error);
    if (has_no_place(node, code))
        return objection(TOO_LARGE, NO_PLACE_TEXT, out_error);
    /* The token would name the former key, or would not work yet. */
    if (node->signing->changing || node->rotation->former.in_use)
        return objection(REFUSED, "HQ is replacing its keys, so try again in 20 seconds",
                         out_error);
    if (node->self->advertise[0] == '\0')
        return objection(REFUSED,
                         "HQ has no address that chapters can connect to; set listen and "
                         "advertise in chapterd.conf, then restart HQ",
                         out_error);
    return OK;
}

static void fill_token(const struct node *node, const struct invitation *invitation,
                       struct token *out_token)
{
    const struct feed_mark *roster = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);

    memset(out_token, 0, sizeof *out_token);
    memcpy(out_token->code, invitation->code, CODE_SIZE);
    memcpy(out_token->name, invitation->name, NAME_SIZE_MAX);
    memcpy(out_token->address[0], node->self->advertise, ADDRESS_SIZE);
    out_token->address_count = 1;
    memcpy(out_token->hq_curve_key, node->self->identity.curve_public, KEY_SIZE);
    memcpy(out_token->genesis, node->self->genesis_bytes, node->self->genesis_size);
    out_token->genesis_size = node->self->genesis_size;
    randombytes_buf(out_token->secret, sizeof out_token->secret);
    out_token->roster_epoch = roster->epoch;
    out_token->roster_seq = roster->seq;
    out_token->expires = invitation->expires;
}

static enum status store_invitation(struct node *node, const struct invitation *invitation,
                                    char out_token[TOKEN_SIZE_MAX], const char **out_error)
{
    struct token token;
    uint8_t hash[HASH_SIZE];
    char text[TOKEN_SIZE_MAX];
    struct invitations_open open;
    enum status status;

    if (turn_write(node) == NULL)
        return objection(node->turn->error, "cannot write to the database", out_error);
    if ((status = invitation_find_open(&node->turn->txn, today_stamp_s(node), &open)) != OK)
        return objection(turn_check(node, status), "cannot read the database", out_error);
    if (open.count >= INVITES_MAX)
        return objection(TOO_LARGE,
                         "too many invitations are open; list them with chapterctl invite list "
                         "and revoke some",
                         out_error);
    fill_token(node, invitation, &token);
    token_secret_hash(token.secret, hash);
    status = token_format(&token, text, sizeof text);
    sodium_memzero(&token, sizeof token);
    if (status != OK)
        return objection(status, "the token would be too long; choose shorter names",
                         out_error);
    if ((status = invitation_put(&node->turn->txn, hash, invitation)) != OK)
        return objection(turn_check(node, status), "cannot write to the database", out_error);
    /* This takes effect before the commit.  That is harmless, because the token is never handed
     * out if the turn fails. */
    if (by_wall_clock(node, invitation->expires) > node->roster->invites_open_until)
        node->roster->invites_open_until = by_wall_clock(node, invitation->expires);
    memcpy(out_token, text, sizeof text);
    sodium_memzero(text, sizeof text);
    return OK;
}

enum status enrol_invite(struct node *node, const char *code, const char *name,
                         const char *country, const struct invite_terms *terms,
                         char out_token[TOKEN_SIZE_MAX], uint64_t *out_expires,
                         const char **out_error)
{
    const uint64_t ttl_s = terms->ttl_s != 0 ? terms->ttl_s : INVITE_TTL_S_DEFAULT;
    struct invitation invitation;
    enum status status;

    if (name == NULL || name[0] == '\0')
        name = code;
    if (country == NULL)
        country = "";
    if ((status =
             check_invitation(node, code, name, country, ttl_s, terms->rekey, out_error)) != OK)
        return status;
    if (region_problem(terms->region) != NULL)
        return objection(INVALID, region_problem(terms->region), out_error);
    memset(&invitation, 0, sizeof invitation);
    region_spell(node, code, terms->region, invitation.region);
    invitation.is_group = terms->is_group;
    memcpy(invitation.code, code, strlen(code));
    memcpy(invitation.name, name, strlen(name));
    memcpy(invitation.country, country, strlen(country));
    invitation.expires = today_stamp_s(node) + ttl_s;
    if (today_doubt(node) != TODAY_TRUSTED) {
        invitation.created = invitation.expires - ttl_s;
        invitation.guessed = today_is_guess(node);
    }
    invitation.approve = terms->approve;
    invitation.rekey = terms->rekey;
    invitation.records_max =
        terms->records_max != 0 ? terms->records_max : FEED_RECORDS_MAX_DEFAULT;
    invitation.bytes_max = terms->bytes_max != 0 ? terms->bytes_max : FEED_BYTES_MAX_DEFAULT;
    if ((status = store_invitation(node, &invitation, out_token, out_error)) != OK)
        return status;
    *out_expires = invitation.expires;
    return OK;
}

/* --- enrolling ---------------------------------------------------------------------------- */

static bool same_key(const uint8_t a[KEY_SIZE], const uint8_t b[KEY_SIZE])
{
    return sodium_memcmp(a, b, KEY_SIZE) == 0;
}

/* A failed turn sends no replies.  So for a while after a failure, tell chapters that HQ is
 * full instead of trying to enroll them. */
static bool store_is_full(const struct node *node)
{
    return node->turn->full_since_ms != 0 &&
           turn_now(node) - node->turn->full_since_ms < FULL_TOLD_MS;
}

static bool is_invited(struct node *node, struct slice message)
{
    uint8_t secret[TOKEN_SECRET_SIZE];
    uint8_t hash[HASH_SIZE];
    struct store_txn *txn;
    struct slice value;

    if (!wire_read_enrol_secret(message, secret) || (txn = turn_read(node)) == NULL)
        return false;
    token_secret_hash(secret, hash);
    sodium_memzero(secret, sizeof secret);
    return store_get_invite(txn, hash, &value) == OK;
}

/* R16.5: any client may try while an invitation is open.  Invited chapters have a separate rate
 * limit, so that unauthenticated connections cannot crowd them out. */
static bool within_rate(struct node *node, struct slice message)
{
    const bool invited = is_invited(node, message);
    const unsigned most = invited ? INVITED_PER_SECOND_MAX : STRANGERS_PER_SECOND_MAX;
    struct enrol_rate *rate = &node->enrolment->rate[invited];
    const int64_t now = turn_now(node);

    if (now - rate->second_ms >= 1000) {
        rate->second_ms = now;
        rate->count = 0;
    }
    return ++rate->count <= most;
}

/* R16.12 */
static enum wire_enrol_why why_not_now(const struct node *node, const char *code)
{
    return has_no_place(node, code) ? ENROL_WHY_NO_PLACE
           : store_is_full(node)    ? ENROL_WHY_STORE_FULL
                                    : ENROL_WHY_UNSAID;
}

static void reply(struct node *node, transport_link link, const char *code,
                  enum wire_enrol_result result)
{
    const struct feed_mark *roster = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
    struct wire_enrolled enrolled = { result, roster->epoch, roster->seq };
    struct mp_writer *writer = turn_writer(node);

    if (result == ENROL_NOT_NOW)
        enrolled = (struct wire_enrolled){ result, 0, why_not_now(node, code) };
    wire_write_enrolled(writer, &enrolled);
    turn_send(node, link, mp_writer_bytes(writer));
}

/* R16.4: check that the message is well-formed and names the key that the connection
 * verified. */
static bool read_message(const uint8_t key[KEY_SIZE], struct slice message,
                         struct wire_enrol *out_enrol)
{
    if (wire_read_enrol(message, out_enrol) != OK || out_enrol->version != PROTOCOL_VERSION ||
        !same_key(out_enrol->curve_key, key))
        return false;
    return address_announceable(out_enrol->address);
}

/* R16.8: the same keys get the same answer.  Only their address may change. */
static enum wire_enrol_result enrol_again(struct node *node, const struct wire_enrol *enrol)
{
    const struct roster_node *present = roster_find(node, enrol->code);
    struct roster_entry entry;
    uint32_t peer;

    if (present == NULL)
        return ENROL_OK; /* enrolled earlier in this turn */
    /* The token is invalid if its keys were replaced or the chapter is suspended or revoked. */
    if (present->entry.state != CHAPTER_ENROLLED ||
        !same_key(present->entry.sign_key, enrol->sign_key) ||
        !same_key(present->entry.curve_key, enrol->curve_key))
        return ENROL_UNKNOWN;
    if (strcmp(present->entry.address, enrol->address) == 0)
        return ENROL_OK;
    peer = feeds_make_peer(node, enrol->code);
    if (peer == NO_PEER || !peer_limits_allow_entry(node, peer))
        return ENROL_NOT_NOW;
    entry = present->entry;
    memset(entry.address, 0, sizeof entry.address);
    memcpy(entry.address, enrol->address, strlen(enrol->address));
    if (write_entry(node, &entry) != OK)
        return ENROL_NOT_NOW;
    log_event(LOG_NOTICE, "event=address_changed chapter=%s address=\"%s\"", entry.code,
              entry.address);
    return ENROL_OK;
}

/* R16.4: no two entries of the roster have a key in common. */
static bool key_is_taken(const struct node *node, const struct wire_enrol *enrol)
{
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (strcmp(entry->code, enrol->code) != 0 &&
            (same_key(entry->curve_key, enrol->curve_key) ||
             same_key(entry->sign_key, enrol->sign_key)))
            return true;
    }
    return false;
}

static enum status put_entry(struct node *node, const struct wire_enrol *enrol,
                             const struct invitation *invitation)
{
    struct roster_entry entry;
    enum status status;

    memset(&entry, 0, sizeof entry);
    memcpy(entry.code, enrol->code, CODE_SIZE);
    memcpy(entry.name, invitation->name, NAME_SIZE_MAX);
    memcpy(entry.country, invitation->country, sizeof entry.country);
    memcpy(entry.sign_key, enrol->sign_key, KEY_SIZE);
    memcpy(entry.curve_key, enrol->curve_key, KEY_SIZE);
    memcpy(entry.address, enrol->address, strlen(enrol->address));
    /* Another chapter may have brought the region into the roster since the invitation. */
    region_spell(node, entry.code, slice_of_text(invitation->region), entry.region);
    entry.is_group = invitation->is_group;
    entry.state = CHAPTER_ENROLLED;
    entry.epoch = 1;
    entry.instance = 1;
    entry.records_max = invitation->records_max;
    entry.bytes_max = invitation->bytes_max;
    if ((status = write_roster(node, &entry)) != OK)
        return turn_check(node, status);
    /* Sign at once, so that the answer can name the head that contains the entry. */
    return turn_check(node, batch_seal(node));
}

/* Bind the invitation to these keys. */
static enum status keep(struct node *node, const struct wire_enrol *enrol,
                        const uint8_t hash[HASH_SIZE], struct invitation *invitation)
{
    struct invitations_open open;
    enum status status;

    memcpy(invitation->sign_key, enrol->sign_key, KEY_SIZE);
    memcpy(invitation->curve_key, enrol->curve_key, KEY_SIZE);
    memset(invitation->address, 0, sizeof invitation->address);
    memcpy(invitation->address, enrol->address, strlen(enrol->address));
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = invitation_put(&node->turn->txn, hash, invitation)) == OK &&
        (status = invitation_find_open(&node->turn->txn, today_stamp_s(node), &open)) == OK)
        enrol_note_open(node, &open);
    return turn_check(node, status);
}

/* R16.9: wait until HQ's operator has compared the keys. */
static enum wire_enrol_result let_wait(struct node *node, const struct wire_enrol *enrol,
                                       const uint8_t hash[HASH_SIZE],
                                       struct invitation *invitation)
{
    char key[2 * KEY_SIZE + 1];
    char id[INVITATION_ID_SIZE];

    if (invitation->waiting && strcmp(invitation->address, enrol->address) == 0)
        return ENROL_WAITING;
    invitation->waiting = true;
    if (keep(node, enrol, hash, invitation) != OK)
        return ENROL_NOT_NOW;
    hex_format(enrol->curve_key, KEY_SIZE, key);
    invitation_id(hash, id);
    log_event(LOG_NOTICE,
              "event=approval_waits chapter=%s key=%s remedy=\"check that the chapter sees the "
              "same key, then run chapterctl invite approve %s\"",
              enrol->code, key, id);
    return ENROL_WAITING;
}

static bool replaces_keys(const struct node *node, const struct wire_enrol *enrol,
                          const struct invitation *invitation)
{
    const struct roster_node *present = roster_find(node, enrol->code);

    return invitation->rekey && present != NULL && present->entry.state == CHAPTER_ENROLLED &&
           !same_key(present->entry.sign_key, enrol->sign_key) &&
           !same_key(present->entry.curve_key, enrol->curve_key);
}

/* R21.28: the chapter starts again with these keys, in its next epoch. */
static enum wire_enrol_result replace_keys(struct node *node, const struct wire_enrol *enrol)
{
    struct roster_entry entry = roster_find(node, enrol->code)->entry;
    const struct roster_entry former = entry;
    uint64_t instance = 0;

    while (instance == 0 || instance == entry.instance)
        randombytes_buf(&instance, sizeof instance);
    epochs_close(node, &entry, instance);
    memcpy(entry.former_key, former.sign_key, KEY_SIZE);
    entry.former_epoch = entry.former_seq = 0;
    memcpy(entry.sign_key, enrol->sign_key, KEY_SIZE);
    memcpy(entry.curve_key, enrol->curve_key, KEY_SIZE);
    memset(entry.address, 0, sizeof entry.address);
    memcpy(entry.address, enrol->address, strlen(enrol->address));
    if (write_entry(node, &entry) != OK)
        return ENROL_NOT_NOW;
    log_event(LOG_NOTICE, "event=rekeyed chapter=%s epoch=%llu closed_seq=%llu", entry.code,
              (unsigned long long)entry.epoch, (unsigned long long)entry.closed_seq);
    return ENROL_OK;
}

/* Mark the invitation as used and write the roster entry.  Both happen in one transaction. */
static enum wire_enrol_result take_in(struct node *node, const struct wire_enrol *enrol,
                                      const uint8_t hash[HASH_SIZE],
                                      const struct invitation *invitation)
{
    struct invitation used = *invitation;

    if (replaces_keys(node, enrol, invitation) && epochs_is_moving(node, enrol->code))
        return ENROL_NOT_NOW;
    used.used = true;
    used.waiting = false;
    if (keep(node, enrol, hash, &used) != OK)
        return ENROL_NOT_NOW;
    if (replaces_keys(node, enrol, invitation))
        return replace_keys(node, enrol);
    if (roster_find(node, enrol->code) != NULL)
        return enrol_again(node, enrol);
    if (put_entry(node, enrol, invitation) != OK)
        return ENROL_NOT_NOW;
    log_event(LOG_NOTICE, "event=enrolled chapter=%s address=\"%s\"", enrol->code,
              enrol->address);
    return ENROL_OK;
}

/* Enroll at most one chapter per turn, because the roster in memory is as of the last
 * commit. */
static bool turn_is_taken(struct node *node)
{
    if (node->enrolment->turn == node->turn->number)
        return true;
    node->enrolment->turn = node->turn->number;
    return false;
}

static bool same_keys(const struct invitation *invitation, const struct wire_enrol *enrol)
{
    return same_key(invitation->sign_key, enrol->sign_key) &&
           same_key(invitation->curve_key, enrol->curve_key);
}

/* Find the invitation that the chapter presented.  Returns ENROL_OK if it exists. */
static enum wire_enrol_result find_invitation(struct node *node, const struct wire_enrol *enrol,
                                              uint8_t out_hash[HASH_SIZE],
                                              struct invitation *out_invitation)
{
    struct store_txn *txn = turn_read(node);
    struct slice value;
    enum status status;

    if (txn == NULL)
        return ENROL_NOT_NOW;
    token_secret_hash(enrol->secret, out_hash);
    if ((status = store_get_invite(txn, out_hash, &value)) == OK)
        status = invitation_read(value, out_invitation);
    if (status != OK && status != NOT_FOUND) {
        (void)turn_check(node, status);
        return ENROL_NOT_NOW;
    }
    return status == OK && strcmp(out_invitation->code, enrol->code) == 0 ? ENROL_OK
                                                                          : ENROL_UNKNOWN;
}

/* R16.6 */
static enum wire_enrol_result judge(struct node *node, const struct wire_enrol *enrol)
{
    const struct roster_node *present = roster_find(node, enrol->code);
    struct invitation invitation;
    uint8_t hash[HASH_SIZE];
    const char *error;
    const char *remedy;
    const enum wire_enrol_result found = find_invitation(node, enrol, hash, &invitation);

    if (found != ENROL_OK)
        return found;
    if (invitation.used && same_keys(&invitation, enrol))
        return enrol_again(node, enrol);
    if (invitation.used || (invitation.waiting && !same_keys(&invitation, enrol))) {
        token_use_note(node, enrol->code, invitation.curve_key, enrol->curve_key);
        return ENROL_USED;
    }
    if (invitation.expires <= today_stamp_s(node))
        return ENROL_EXPIRED;
    if (present != NULL && !replaces_keys(node, enrol, &invitation) &&
        (!same_key(present->entry.sign_key, enrol->sign_key) ||
         !same_key(present->entry.curve_key, enrol->curve_key))) {
        token_use_note(node, enrol->code, present->entry.curve_key, enrol->curve_key);
        return ENROL_USED;
    }
    if (present != NULL && present->entry.state != CHAPTER_ENROLLED)
        return ENROL_UNKNOWN;
    if (key_is_taken(node, enrol))
        return ENROL_MALFORMED;
    if (has_no_place(node, enrol->code))
        return ENROL_NOT_NOW;
    if (invitation.approve)
        return let_wait(node, enrol, hash, &invitation);
    if (store_is_full(node) || signing_ready(node, &error, &remedy) != OK ||
        turn_is_taken(node))
        return ENROL_NOT_NOW;
    return take_in(node, enrol, hash, &invitation);
}

enum status enrol_approve(struct node *node, const uint8_t hash[HASH_SIZE],
                          const struct invitation *invitation, const char **out_error)
{
    struct wire_enrol enrol = { .version = PROTOCOL_VERSION };

    memcpy(enrol.code, invitation->code, CODE_SIZE);
    memcpy(enrol.sign_key, invitation->sign_key, KEY_SIZE);
    memcpy(enrol.curve_key, invitation->curve_key, KEY_SIZE);
    memcpy(enrol.address, invitation->address, ADDRESS_SIZE);
    if (roster_find(node, enrol.code) != NULL && !replaces_keys(node, &enrol, invitation))
        return objection(EXISTS, "that chapter is already in the roster", out_error);
    if (key_is_taken(node, &enrol))
        return objection(EXISTS, "another chapter already uses one of these keys", out_error);
    if (has_no_place(node, enrol.code))
        return objection(TOO_LARGE, NO_PLACE_TEXT, out_error);
    if (turn_is_taken(node))
        return objection(AGAIN, "another chapter is being enrolled right now", out_error);
    if (take_in(node, &enrol, hash, invitation) != ENROL_OK)
        return objection(node->turn->failed ? node->turn->error : REFUSED,
                         "cannot write to the database", out_error);
    return OK;
}

static const char *reason_name(enum wire_enrol_result result)
{
    switch (result) {
    case ENROL_UNKNOWN:
        return "unknown_invitation";
    case ENROL_EXPIRED:
        return "expired";
    case ENROL_NOT_NOW:
        return "not_now";
    default:
        return "malformed";
    }
}

void enrol_on_message(struct node *node, transport_link link, const uint8_t key[KEY_SIZE],
                      struct slice message)
{
    struct wire_enrol enrol;
    enum wire_enrol_result result;

    if (!within_rate(node, message)) {
        node->turn->counters.peers_refused++;
        return;
    }
    if (!read_message(key, message, &enrol)) {
        node->turn->counters.messages_malformed++;
        reply(node, link, "", ENROL_MALFORMED);
        return;
    }
    result = judge(node, &enrol);
    sodium_memzero(enrol.secret, sizeof enrol.secret);
    if (result != ENROL_OK && result != ENROL_USED && result != ENROL_WAITING)
        log_event(result == ENROL_NOT_NOW ? LOG_NOTICE : LOG_WARNING,
                  "event=enrol_refused chapter=%s reason=%s", enrol.code,
                  result == ENROL_NOT_NOW && has_no_place(node, enrol.code)
                      ? "roster_full"
                      : reason_name(result));
    reply(node, link, enrol.code, result);
}
