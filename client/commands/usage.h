/* SPDX-License-Identifier: MPL-2.0 */
/* usage.h - Parse a command's usage string, such as "ID [--wait S]".
 *
 * Shell completion (completion.c) uses this module to find out which options and arguments a
 * command takes.  Help and completion therefore need only one description of each command. */
#ifndef CHAPTERCTL_USAGE_H
#define CHAPTERCTL_USAGE_H

#include <stdbool.h>

#include "proto/base/mp.h"

/* A positional argument, or an option with its value. */
struct usage_part {
    struct slice option; /* "--wait"; empty for a positional argument */
    struct slice value;  /* "S", "auto|always|never", "FIELD=VALUE..."; empty: a flag */
    bool attached;       /* the value is part of the option's word: --color=auto, -w5 */
};

/* Parse the next part and advance *usage.  Return false at the end. */
bool usage_next(const char **usage, struct usage_part *out_part);
/* Parse the next choice of "a|b|c" and advance *value.  Return false at the end. */
bool usage_choice(struct slice *value, struct slice *out_choice);
/* Return whether an argument may be repeated, as in "FIELD=VALUE...". */
bool usage_repeats(struct slice value);

#endif
