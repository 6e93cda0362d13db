/* SPDX-License-Identifier: MPL-2.0 */
/* summary.h - Tell the user what an export wrote, left out or had to adapt. */
#ifndef CHAPTERCTL_EXPORT_SUMMARY_H
#define CHAPTERCTL_EXPORT_SUMMARY_H

#include "client/export/forms.h"
#include "client/export/mailboxes.h"

/* A zeroed struct is empty. */
struct export_summary {
    uint64_t rows;
    uint64_t apart;       /* see struct form */
    uint64_t substituted; /* see struct form */
    uint64_t marked;      /* cells for another program that got a ' */
    struct mailbox_counts mailboxes;
};

/* Count a member's row. */
void summary_count(struct export_summary *summary, const struct form *form,
                   struct slice member);
/* Print the notices.  path is NULL if the export went to a stream. */
void summary_report(const struct export_summary *summary, const struct options *options,
                    const struct form *form, const struct own_chapter *chapter,
                    const char *path);

#endif
