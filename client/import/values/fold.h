/* SPDX-License-Identifier: MPL-2.0 */
/* fold.h - finds a text among names, as people read both. */
#ifndef CHAPTERCTL_FOLD_H
#define CHAPTERCTL_FOLD_H

#include "proto/fold.h"

/* Is it one of names, which are separated by "|"? */
bool fold_find(const char *folded, const char *names);

/* Many such lists, folded once.  A zeroed one is made at its first use. */
#define FOLD_WORDS_MAX 600
struct fold_index {
    size_t count;
    struct fold_word {
        char folded[40];
        uint16_t list;
        uint16_t place;
    } words[FOLD_WORDS_MAX];
};
/* The first list that has the text, and its place there.  lists may have gaps of NULL. */
const struct fold_word *fold_look_up(struct fold_index *index, const char *const *lists,
                                     size_t list_count, struct slice text);

#endif
