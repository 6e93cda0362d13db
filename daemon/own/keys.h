/* SPDX-License-Identifier: MPL-2.0 */
/* keys.h - Replace the signing key of a chapter or of headquarters.
 *
 * `chapterctl keys rotate` starts the change.  node_turn() then calls this module to announce
 * the new key and to switch to it once it is accepted.  messages.c passes it the key changes of
 * other nodes. */
#ifndef CHAPTERD_OWN_KEYS_H
#define CHAPTERD_OWN_KEYS_H

#include "daemon/io/identity.h"
#include "daemon/trust/signing.h"

struct link;
struct node;
struct store_txn;

#define VOID_KEYS_SIZE_MAX (1 + VOID_KEYS_MAX * (1 + 9 + 9 + 2 + KEY_SIZE))

#define KEYS_UNWRITABLE "cannot write the new key to keys/ in the node's directory"

/* HQ listens with its former connection key until the chapters have heard of the new one. */
struct former_connection {
    bool in_use;
    int64_t since_ms;
    int64_t repeats;      /* how often the new keys were sent again */
    struct identity keys; /* only the CURVE key is set */
};

struct rotation {
    struct former_connection former;
    int64_t ask_at_ms; /* when a chapter next asks HQ */
    bool must_show;    /* the new key is in effect but has not signed a head yet */
    bool open_formers; /* at HQ: some chapter's former key is still valid */
};

enum status keys_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Switch to the next key if it has taken effect.  Call this after loading the roster. */
enum status keys_follow(struct node *node) MUST_CHECK;
void keys_turn(struct node *node);
int64_t keys_next_ms(const struct node *node);
/* Begin a key change.  The current key signs the change, unless hq/key_change.c supplies the
 * recovery key.  On failure, `*out_error` is a message for the user. */
enum status keys_rotate(struct node *node, const struct sign_key *recovery,
                        const char **out_error) MUST_CHECK;
/* Add a succession to the chain of HQ's keys and pass it on, if it is valid and new. */
void keys_take_of_hq(struct node *node, struct slice bytes);
void keys_on_message(struct node *node, struct link *link, struct slice message);

#endif
