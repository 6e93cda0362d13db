/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Check and look up the names of member classes. */
#include "proto/classes.h"

bool class_name_is_valid(struct slice name)
{
    return code_valid(name) && member_kind_of(name) == KIND_NONE &&
           !slice_is_text(name, "none") && !slice_is_text(name, "chapter");
}

const struct member_class *classes_find(const struct classes *classes, struct slice name)
{
    for (size_t i = 0; i < classes->count; i++)
        if (slice_is_text(name, classes->list[i].name))
            return &classes->list[i];
    return NULL;
}

const struct member_class *classes_of_member(const struct classes *classes,
                                             struct slice hq_value)
{
    struct slice name;

    return classes->count != 0 && mp_map_get_text(hq_value, CLASS_FIELD, &name)
               ? classes_find(classes, name)
               : NULL;
}
