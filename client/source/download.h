/* SPDX-License-Identifier: MPL-2.0 */
/* download.h - Get a source's list through the program chapterd-fetch (fetch/job.h). */
#ifndef CHAPTERCTL_SOURCE_DOWNLOAD_H
#define CHAPTERCTL_SOURCE_DOWNLOAD_H

#include "client/source/place.h"

struct download {
    int fd;         /* a temporary copy of the list; -1 until it is open */
    json_t *result; /* see fetch/job.h */
};

/* Fetch the list of {location, options}.  With a version, the server may answer that the list
 * is unchanged.  Return NULL on success, or else a text that has no secrets. */
const char *download_list(struct download *download, const struct session *session,
                          const struct place *place, const json_t *source, json_t *version);
/* Like download_list(), but only check the link's format and the access to the files. */
const char *download_check(struct download *download, const struct session *session,
                           const struct place *place, const json_t *source);
void download_done(struct download *download);

#endif
