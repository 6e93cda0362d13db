/* SPDX-License-Identifier: MPL-2.0 */
/* enrol.h - Create invitations at headquarters, and enroll the chapters that present one.
 *
 * The control commands behind `chapterctl invite` call this module to create and approve
 * invitations.  messages.c passes it the requests that `chapterd join` sends.  Enrolling adds
 * the chapter and its keys to the roster (HQ's list of chapters). */
#ifndef CHAPTERD_HQ_ENROL_H
#define CHAPTERD_HQ_ENROL_H

#include "daemon/io/transport.h"

struct invitation;
struct invitations_open;
struct node;

struct enrolment {
    size_t waiting; /* chapters that are waiting for approval */
    struct enrol_rate {
        int64_t second_ms; /* start of the current one-second window */
        unsigned count;    /* enrollment messages in that window */
    } rate[2];             /* without and with a valid invitation secret */
    uint64_t turn;         /* the last turn that enrolled a chapter */
    /* The state of the clock when the summary of the open invitations was made. */
    bool trusted;
    int64_t skew_s;    /* the wall clock minus today_stamp_s() */
    int64_t offset_ms; /* of the wall clock, as in today.h */
};

/* The operator's choices for an invitation.  0 selects the default. */
struct invite_terms {
    uint64_t ttl_s;
    uint64_t records_max;
    uint64_t bytes_max;
    struct slice region; /* empty: no region */
    bool is_group;
    bool approve;
    bool rekey; /* replace the keys of an enrolled chapter */
};

/* Update the in-memory summary of the open invitations. */
void enrol_note_open(struct node *node, const struct invitations_open *open);
/* Enroll a chapter that awaits approval.  On failure, `*out_error` is a message for the
 * user. */
enum status enrol_approve(struct node *node, const uint8_t hash[HASH_SIZE],
                          const struct invitation *invitation,
                          const char **out_error) MUST_CHECK;
void enrol_on_message(struct node *node, transport_link link, const uint8_t key[KEY_SIZE],
                      struct slice message);
/* Create an invitation in the turn's transaction, and write its token to `out_token`. */
enum status enrol_invite(struct node *node, const char *code, const char *name,
                         const char *country, const struct invite_terms *terms,
                         char out_token[TOKEN_SIZE_MAX], uint64_t *out_expires,
                         const char **out_error) MUST_CHECK;
/* Load the summary of the open invitations.  Unknown keys may connect while any is open. */
enum status enrol_load(struct node *node) MUST_CHECK;
/* HQ: Correct the invitations and their summary after a change of the clock. */
enum status enrol_turn(struct node *node) MUST_CHECK;

#endif
