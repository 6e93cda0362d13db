/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.h - a closed day in one file, which is checked without a node:
 * [1, genesis, [succession, ...], result, [tally, ...]] (PROTOCOL.md, "Days"). */
#ifndef CHAPTERD_CERTIFICATE_H
#define CHAPTERD_CERTIFICATE_H

#include "proto/day.h"
#include "proto/token.h"

#define CERTIFICATE_VERSION 1
#define CERTIFICATE_SIZE_MAX ((size_t)256 * 1024)

struct certificate {
    struct genesis genesis;
    struct day_result result;
    struct tally tallies[ORIGINS_MAX]; /* result.count of them */
    bool by_hq[ORIGINS_MAX];           /* a key of HQ signed it */
};

/* NULL if it agrees with itself; else the first thing that is wrong, for people.  Whether
 * result.federation is the one that is meant is the caller's to ask. */
const char *certificate_check(struct slice bytes, struct certificate *out);

#endif
