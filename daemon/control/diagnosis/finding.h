/* SPDX-License-Identifier: MPL-2.0 */
/* finding.h - what a question found: the cause, in words, with its remedy. */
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

/* Whom it is about, and what is known before any question. */
struct subject {
    struct node *node;
    uint32_t index;
    const struct node_feed *feed;
    const char *code;
    const struct roster_node *place; /* NULL: not in the roster */
    const struct feed_mark *mine;    /* the federation tier's head here */
    enum feed_state state;
    int64_t now_ms;
    int64_t heard_ms; /* its newest beat came; 0: none since the start */
    struct direct_path direct;
};

/* Yes: the cause, text and remedy are in *out. */
typedef bool finding_question(const struct subject *subject, struct finding *out);

/* As CAUSE_TABLE has it. */
const char *finding_cause_word(enum cause cause);

#define SPAN_SIZE 32

/* "12 s", "5 min", "3 h", "4 days" */
const char *finding_span(int64_t ms, char out[SPAN_SIZE]);
/* Sets the cause and begins its text; true. */
bool finding_is(struct finding *out, enum cause cause, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void finding_adds(struct finding *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void finding_remedy(struct finding *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
