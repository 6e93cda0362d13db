/* SPDX-License-Identifier: MPL-2.0 */
/* review_answer.h - Describe a person's answer about a row that waits (reviews.h). */
#ifndef CHAPTERD_MEMBERS_REVIEW_ANSWER_H
#define CHAPTERD_MEMBERS_REVIEW_ANSWER_H

#include "proto/base/mp.h"

enum review_word { REVIEW_SAME, REVIEW_NEW, REVIEW_SKIP, REVIEW_ACCEPT, REVIEW_REJECT };

struct review_answer {
    enum review_word word;
    struct slice field; /* if not empty: the only cell that is answered */
    struct slice seen;  /* if not empty: the cells as "review.list" has shown them */
    const char *who;
    /* Before the answer: 0, or an import for a row that has none.  After it: the import that
     * has the change, or 0 if nothing changed. */
    uint64_t import;
};

#endif
