/* SPDX-License-Identifier: MPL-2.0 */
/* about.h - who belongs, how this daemon is set up, and what it is made of. */
#ifndef CHAPTERD_CONTROL_NODE_ABOUT_H
#define CHAPTERD_CONTROL_NODE_ABOUT_H

struct mp_writer;
struct roster_entry;

/* The contract's map of a chapter. */
void about_write_chapter(struct mp_writer *writer, const struct roster_entry *entry);

#endif
