/* SPDX-License-Identifier: MPL-2.0 */
/* finding.h - Build the result of a diagnosis: a cause, a description and a remedy.
 *
 * The checks behind the "explain", "status" and "doctor" commands fill in a finding piece by
 * piece.  A piece that does not fit is left out.
 *
 * The descriptions of CAUSE_ALONE and CAUSE_HQ_AWAY have no final period, because chapterctl
 * may append a period and the details of the connection problem. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_FINDING_H
#define CHAPTERD_CONTROL_DIAGNOSIS_FINDING_H

#include "chapterd/control.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/core/freshness.h"

struct node;
struct node_feed;
struct roster_node;

#define FINDING_TEXT_SIZE 768

#define CAUSE_ENUM(name, word, meaning) CAUSE_##name,
enum cause { CAUSE_TABLE(CAUSE_ENUM) CAUSE_COUNT };
#undef CAUSE_ENUM

struct finding {
    enum cause cause;
    char text[FINDING_TEXT_SIZE];
    char remedy[FINDING_TEXT_SIZE];
};

/* The chapter being diagnosed, with the facts that all checks share. */
struct subject {
    struct node *node;
    uint32_t index;
    const struct node_feed *feed;
    const char *code;
    const struct roster_node *place; /* NULL if it is not in the roster */
    const struct feed_mark *mine;    /* this node's position in the federation tier */
    enum feed_state state;
    int64_t now_ms;
    int64_t heard_ms; /* arrival of its latest heartbeat; 0: none since startup */
    struct direct_path direct;
};

/* A check.  It returns true if it found a problem, and then *out describes that problem. */
typedef bool finding_question(const struct subject *subject, struct finding *out);

/* Return the name of a cause, as listed in CAUSE_TABLE. */
const char *finding_cause_word(enum cause cause);
/* Return the name for the key "cause". Programs rely on "quarantined" for a suspended chapter,
 * and on "behind" for changes that are on their way. */
const char *finding_general_word(enum cause cause);

#define SPAN_SIZE 32

/* Format a duration as "12 s", "5 min", "3 h" or "4 days". */
const char *finding_span(int64_t ms, char out[SPAN_SIZE]);
/* Set the cause and append to the description.  Always returns true. */
bool finding_is(struct finding *out, enum cause cause, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void finding_adds(struct finding *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void finding_remedy(struct finding *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
