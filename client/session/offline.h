/* SPDX-License-Identifier: MPL-2.0 */
/* offline.h - Find out why no daemon answers.
 *
 * Only chapterd can judge its files, so this runs `chapterd check-config --json`. */
#ifndef CHAPTERCTL_OFFLINE_H
#define CHAPTERCTL_OFFLINE_H

#include <jansson.h>

/* Return {state, text, remedy, settings} for the node of that socket, or NULL.  `file` is a
 * configuration file to check in place of the node's own, or NULL. */
json_t *offline_examine(const char *socket_path, const char *file);

#endif
