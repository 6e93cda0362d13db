/* SPDX-License-Identifier: MPL-2.0 */
/* about.h - Write a chapter's details into a control reply.
 *
 * The commands that list or show chapters (about.c) and those that change them
 * (federation/roster.c) share this format. */
#ifndef CHAPTERD_CONTROL_NODE_ABOUT_H
#define CHAPTERD_CONTROL_NODE_ABOUT_H

struct mp_writer;
struct node;
struct roster_entry;

/* Write the map of a chapter, as specified in proto/CONTROL.md. */
void about_write_chapter(struct mp_writer *writer, struct node *node,
                         const struct roster_entry *entry);

#endif
