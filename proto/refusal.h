/* SPDX-License-Identifier: MPL-2.0 */
/* refusal.h - Say why a request was refused, in a form that a program can translate.
 *
 * The daemon sends a refusal along with its English error message.  A cause never changes its
 * meaning.  Each one needs a text in the web UI (client/web/page/refusals.js). */
#ifndef CHAPTERD_PROTO_REFUSAL_H
#define CHAPTERD_PROTO_REFUSAL_H

#include <stdint.h>

/* A member that does not apply is NULL or 0. */
struct refusal {
    const char *cause; /* a string literal, such as "too-long" */
    const char *field; /* the field or argument whose value is wrong */
    const char *chapter;
    const char *date;   /* YYYY-MM-DD */
    const char *member; /* an id */
    uint64_t limit;
};

/* Example: REFUSAL("too-long", .field = "name", .limit = 255).  A test finds the causes by
 * looking for this macro. */
#define REFUSAL(...) ((struct refusal){ .cause = __VA_ARGS__ })

#endif
