/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.h - Check a certificate, a file that proves the member counts on one date.
 *
 * A certificate holds each chapter's signed member count (tally) and the total that
 * headquarters (HQ) signed (result).  It also holds the federation's founding record (genesis)
 * and HQ's key changes (successions), so it can be checked without a node.  chapterctl does
 * that when it writes or verifies a certificate, and when it checks a voter's proof against
 * one.
 *
 * Format: [1, genesis, [succession, ...], result, [tally, ...]].  A detailed certificate adds
 * the figures by class: [2, certificate, supplement, [breakdown, ...]].  Version 3 appends the
 * shares.  Version 4 adds only the number of members: [4, certificate, size] (PROTOCOL.md,
 * section 23). */
#ifndef CHAPTERD_CERTIFICATE_H
#define CHAPTERD_CERTIFICATE_H

#include "proto/members/day.h"
#include "proto/token.h"

#define CERTIFICATE_VERSION 1
#define CERTIFICATE_DETAILED_VERSION 2
#define CERTIFICATE_SHARES_VERSION 3
#define CERTIFICATE_MEMBERS_VERSION 4
#define CERTIFICATE_SIZE_MAX                                                                   \
    ((size_t)ORIGINS_MAX * (ENVELOPE_SIZE_MAX + ENVELOPE_LARGE_MAX) + SHARES_SIZE_MAX)

struct certificate {
    struct genesis genesis;
    struct day_result result;
    bool knows_members; /* otherwise the file does not show whether any membership is linked */
    struct tally tallies[ORIGINS_MAX]; /* the first result.count entries are used */
    bool by_hq[ORIGINS_MAX];           /* true if a key of HQ signed that tally */
    /* If result.has_supplement is set, the certificate is detailed and has these envelopes.
     * They point into the bytes that were checked. */
    struct {
        struct slice tally, breakdown;
    } envelopes[ORIGINS_MAX];
    struct slice shares; /* empty if the date has none */
};

/* Check that the certificate is consistent and correctly signed.  Returns NULL if it is, or
 * else a description of the first problem.  The caller must check that result.federation is the
 * expected federation. */
const char *certificate_check(struct slice bytes, struct certificate *out);
/* Get one chapter's figures from a valid detailed certificate.  Returns INVALID, and the
 * figures by kind, if the chapter has no breakdown. */
enum status certificate_breakdown(const struct certificate *certificate, size_t index,
                                  struct breakdown *out);

#endif
