/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_report.h - Describe long fetches: their speed, progress and remaining time.
 *
 * "status" and "explain" use this module. It describes only a fetch that is making progress
 * (sync/fetch_progress.h), and leaves out any figure that is not known. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_FETCH_REPORT_H
#define CHAPTERD_CONTROL_DIAGNOSIS_FETCH_REPORT_H

#include "daemon/sync/progress.h"

struct finding;
struct listing;
struct mp_writer;

struct fetch_report {
    bool exists;
    enum progress_way way;
    struct progress progress;
};

/* Get the fetch of one feed, and all fetches together. */
struct fetch_report fetch_report_of_feed(const struct node *node, uint32_t index);
struct fetch_report fetch_report_of_all(const struct node *node);
/* Get the upload of this chapter's changes to HQ. */
struct fetch_report fetch_report_to_hq(const struct node *node);

/* Write the key "progress" and a map, or nil if the fetch does not exist. */
void fetch_report_write(struct mp_writer *writer, const struct node *node,
                        const struct fetch_report *fetch);
/* Set the cause, and append a sentence such as "Slow connection to HQ (about 60 kbit/s): 500 of
 * 2000 changes received (25%), about 6 s remaining." */
void fetch_report_describe(const struct node *node, const struct fetch_report *fetch,
                           struct finding *out);
/* Append "Slow connection to HQ (about 60 kbit/s)". */
void fetch_report_name_slow(const struct node *node, uint32_t peer, enum progress_way way,
                            struct finding *out);
/* Append a sentence if this node is sending any feed to the peer over a slow connection. Return
 * whether it did. */
bool fetch_report_describe_serving(const struct node *node, uint32_t peer, struct finding *out);
/* Add a notice for each fetch that is slow or long. */
void fetch_report_add_notices(const struct node *node, struct listing *notices);

#endif
