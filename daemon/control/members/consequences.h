/* SPDX-License-Identifier: MPL-2.0 */
/* consequences.h - Tell a client what else happened when it wrote a member.
 *
 * Every handler that adds or edits members uses this module for the reply's keys
 * "status_change" and "warnings".  gate/membership.h decides what there is to report. */
#ifndef CHAPTERD_CONTROL_MEMBERS_CONSEQUENCES_H
#define CHAPTERD_CONTROL_MEMBERS_CONSEQUENCES_H

#include "daemon/gate/membership.h"
#include "daemon/own/fields.h"

/* The consequences of many writes.  A zeroed struct is empty. */
struct consequence_counts {
    uint64_t status_changes;
    uint64_t warnings[WARNING_COUNT];
};

/* A warning about a field that its code does not imply. */
struct field_warning {
    unsigned warning;
    struct slice field;
};

/* Write the key "status_change" if the status followed the expiry date. */
void consequences_write_status(struct mp_writer *writer, const struct write_result *result);
/* Write the key "warnings" if there are any. */
void consequences_write_warnings(struct mp_writer *writer, const struct write_result *result);
/* Do the same, with `count` more warnings. */
void consequences_write_more_warnings(struct mp_writer *writer,
                                      const struct write_result *result,
                                      const struct field_warning *more, size_t count);

void consequences_count(struct consequence_counts *counts, const struct write_result *result);
/* Write the keys "status_changes" and "warnings", each only if it is not empty. */
void consequences_write_counts(struct mp_writer *writer,
                               const struct consequence_counts *counts);

#endif
