/* SPDX-License-Identifier: MPL-2.0 */
/* key_change.h - Replace all keys of headquarters (HQ), and track which chapters have followed.
 *
 * `chapterctl keys rotate --recovery` starts the change. One port can listen with only one
 * key, so HQ first tells the chapters under its former key. node_turn() calls
 * key_change_turn(), which switches to the new key after 20 s. */
#ifndef CHAPTERD_HQ_KEY_CHANGE_H
#define CHAPTERD_HQ_KEY_CHANGE_H

#include "proto/key_notice.h"

struct node;
struct roster_entry;

/* Replace both keys and end the open invitations. Unless HQ is recovering, also close its
 * epoch. On failure, `*out_error` is a message for the user. AGAIN means that it must wait. */
enum status key_change_begin(struct node *node, const struct sign_key *recovery,
                             const char **out_error) MUST_CHECK;
void key_change_turn(struct node *node);
int64_t key_change_next_ms(const struct node *node);
/* Note that the chapter has used the connection key that HQ has now. */
void key_change_note_chapter(struct node *node, const char *code);
/* Check whether HQ has replaced its keys, and the chapter has yet to follow. */
bool key_change_is_awaited(struct node *node, const struct roster_entry *entry);
/* Format the line with which a chapter follows. It is "" unless HQ's keys were replaced. */
void key_change_line(const struct node *node, char out_text[KEY_LINE_SIZE_MAX]);

#endif
