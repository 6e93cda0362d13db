/* SPDX-License-Identifier: MPL-2.0 */
/* membership.h - Record which federation and chapter a directory belongs to.
 *
 * `chapterd init` and `chapterd join` store this record in one transaction, which makes the
 * directory usable as a node.  The commands also read it to find out whether a directory is
 * already taken. */
#ifndef CHAPTERD_MEMBERSHIP_H
#define CHAPTERD_MEMBERSHIP_H

#include "proto/token.h"

struct identity;

struct membership {
    uint8_t genesis[GENESIS_SIZE_MAX];
    size_t genesis_size;
    char code[CODE_SIZE];
    uint8_t hq_curve[KEY_SIZE];
    char hq_address[ADDRESS_SIZE];
    char listen[ADDRESS_SIZE];
    char advertise[ADDRESS_SIZE];
    /* The version of HQ's roster when this node was created.  Any older roster is known to be
     * out of date (R16.6). */
    uint64_t floor_epoch;
    uint64_t floor_seq;
    bool minimal; /* the preset of members/tiers_preset.h applies */
};

/* Read the membership.  Returns NOT_FOUND if `dir` does not belong to a federation. */
enum status membership_load(const char *dir, struct membership *out_membership) MUST_CHECK;
/* Write the membership, creating the store if necessary. */
enum status membership_store(const char *dir, const struct membership *membership) MUST_CHECK;
/* Lock `dir` if it exists, and read its membership.  Returns NOT_FOUND if it has none. */
enum status membership_look(const char *dir, int *lock,
                            struct membership *out_membership) MUST_CHECK;
/* Create the directory, the lock and the keys, unless they already exist.  Call this after
 * membership_look() has returned NOT_FOUND. */
enum status membership_make_keys(const char *dir, int *lock,
                                 struct identity *out_identity) MUST_CHECK;

/* Format the federation's id in groups of four hexadecimal digits. */
#define FINGERPRINT_SIZE (2 * HASH_SIZE + HASH_SIZE / 2)
void membership_fingerprint(const struct membership *membership,
                            char out_text[FINGERPRINT_SIZE]);

#endif
