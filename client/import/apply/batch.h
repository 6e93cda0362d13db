/* SPDX-License-Identifier: MPL-2.0 */
/* batch.h - Send many small operations of an import in few requests, one at a time.
 *
 * bases.c and reviews.c use this module.  Changes of members go through send.h instead, which
 * does not wait for each reply. */
#ifndef CHAPTERCTL_BATCH_H
#define CHAPTERCTL_BATCH_H

#include "client/import/state.h"

/* Fill in the first four fields, and zero the rest. */
struct batch {
    struct import *import;
    const char *command;
    size_t count_max; /* operations in one request */
    bool names_file;  /* the command takes the argument "file" */
    struct mp_writer ops;
    size_t count;
};

/* Add an operation, and send the batch if it is full.  Report any failure. */
enum exit_code batch_add(struct batch *batch, struct slice op) MUST_CHECK;
/* Send the remaining operations, if there are any. */
enum exit_code batch_send(struct batch *batch) MUST_CHECK;
void batch_done(struct batch *batch);

#endif
