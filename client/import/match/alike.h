/* SPDX-License-Identifier: MPL-2.0 */
/* alike.h - Recognize different spellings of the same number.
 *
 * plan.c and diff.c use these comparisons to ignore differences that do not matter. */
#ifndef CHAPTERCTL_ALIKE_H
#define CHAPTERCTL_ALIKE_H

#include "proto/base/mp.h"

/* Check whether text is what remains of old after a spreadsheet has treated it as a number.
 * For example, 0639 becomes 639 and +33 639 becomes 33639. */
bool number_was_cut(struct slice old, struct slice text);
/* Check whether two texts have the same digits, ignoring all other characters. */
bool same_digits(struct slice a, struct slice b);

#endif
