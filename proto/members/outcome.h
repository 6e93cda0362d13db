/* SPDX-License-Identifier: MPL-2.0 */
/* outcome.h - Group active members by class and end date, for the preview of an import. */
#ifndef CHAPTERD_PROTO_OUTCOME_H
#define CHAPTERD_PROTO_OUTCOME_H

#include "proto/members/classes.h"

#define OUTCOME_GROUPS (2 * (CLASSES_MAX + 1))

/* Return twice the position of the class, counted from 1, plus 1 if there is no end date. */
static inline uint8_t outcome_group(const struct classes *classes, struct slice name,
                                    struct slice expires)
{
    const struct member_class *found = classes_find(classes, name);

    return (uint8_t)((found == NULL ? 0 : 2 * (found - classes->list + 1)) +
                     (expires.size == 0));
}

#endif
