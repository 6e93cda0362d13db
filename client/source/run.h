/* SPDX-License-Identifier: MPL-2.0 */
/* run.h - Fetch a source's list, check that it is plausible, import it and record the outcome.
 *
 * `chapterctl source run` calls this module while it holds the lock (place.h). */
#ifndef CHAPTERCTL_SOURCE_RUN_H
#define CHAPTERCTL_SOURCE_RUN_H

#include "client/source/pass.h"
#include "client/source/place.h"
#include "proto/source_stop.h"

struct source_run {
    /* The caller sets these, and zeroes the rest. */
    struct session *session;
    const struct place *place;
    const json_t *source; /* from "source.show" */
    json_t *answers;      /* may be NULL */
    bool accepts[STOP_COUNT];
    bool dry;
    bool again;
    bool prompts;    /* someone at a terminal can answer even the questions that wait */
    bool unattended; /* the output goes to a log, so the importer must not quote the list */
    /* Show the questions of this import, and return true if they were answered.  May be
     * NULL. */
    bool (*ask)(struct session *session, struct import_settings settings);
    /* Show the changes of a dry run.  May be NULL. */
    void (*preview)(struct session *session, struct import_settings settings);

    enum source_stop stop;
    bool explained;   /* the importer has shown why the run stopped */
    bool unchanged;   /* the list is the one that was imported last */
    struct pass pass; /* the last one */
    json_t *notes;    /* see run.c */
    json_int_t saved; /* the list's date, or 0 */
    json_t *exchange; /* from "source.report" */
    json_t *report;   /* see exchange.h */
};

/* Return EXIT_OK if the outcome is known and recorded, even if the run has stopped. */
enum exit_code source_run(struct source_run *run);
bool source_run_mirrors(const struct source_run *run);
void source_run_done(struct source_run *run);

#endif
