/* SPDX-License-Identifier: MPL-2.0 */
/* text.h - the texts of cells: how they are compared, and how a faulty one is shown. */
#ifndef CHAPTERCTL_TEXT_H
#define CHAPTERCTL_TEXT_H

#include "proto/text_key.h"

/* text as a string of valid UTF-8: U+FFFD stands for what is none, and for NUL.  Heap of the
 * caller; NULL only without memory. */
char *text_whole(struct slice text);

#endif
