/* SPDX-License-Identifier: MPL-2.0 */
/* link.h - Download a list over HTTP or HTTPS. */
#ifndef CHAPTERCTL_SOURCE_FETCH_LINK_H
#define CHAPTERCTL_SOURCE_FETCH_LINK_H

#include "client/source/fetch/job.h"

/* Write the whole list and fill in the job's result, or fail the job. */
void link_fetch(struct job *job, const char *link);

#endif
