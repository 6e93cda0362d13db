/* SPDX-License-Identifier: MPL-2.0 */
/* trouble.h - Explain why a node cannot be reached, and what to do about it.
 *
 * The daemon's log and diagnostics, `chapterd join` and `chapterctl explain` all use these
 * texts, so they describe a connection problem in the same words. */
#ifndef CHAPTERD_PROTO_TROUBLE_H
#define CHAPTERD_PROTO_TROUBLE_H

#include "chapterd/control.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct trouble_place {
    const char *peer;    /* the code of the other node */
    const char *address; /* the peer's HOST:PORT; for TROUBLE_ONE_PORT, this node's */
    const char *at;      /* the IP address or the proxy that was tried, or "" */
    bool second;         /* the problem is with the next port, where updates are published */
    bool joining;        /* this node is still joining, so no daemon runs here */
};

#define TROUBLE_TEXT_SIZE 768

/* Parse a problem's name.  "none" and unknown names give TROUBLE_NONE. */
enum trouble trouble_of_word(const char *word);
const char *trouble_word(enum trouble trouble);
/* Check whether the problem concerns a connection through a proxy. */
bool trouble_is_of_proxy(enum trouble trouble);
/* Check whether the proxy did not even try to connect to the node. */
bool trouble_is_at_proxy(enum trouble trouble);
/* Check whether a problem with the second port of the node at HOST:PORT needs no action.  That
 * is so if PORT is 443, or if a proxy's rules forbid the second port. */
bool trouble_second_is_expected(enum trouble trouble, const char *address);
/* Write the explanation and the remedy.  The explanation has no final period.  The remedy
 * starts with a command, prefixed with "at CODE: " if it must be run on another node.  Advice
 * follows in parentheses, after three spaces. */
void trouble_explain(enum trouble trouble, const struct trouble_place *place,
                     char out_text[TROUBLE_TEXT_SIZE], char out_remedy[TROUBLE_TEXT_SIZE]);

#endif
