/* SPDX-License-Identifier: MPL-2.0 */
/* totals.h - Describe a finished import, for `chapterctl --json import` and the HTTP API. */
#ifndef CHAPTERCTL_IMPORT_TOTALS_H
#define CHAPTERCTL_IMPORT_TOTALS_H

#include <jansson.h>

struct import;
struct notice;

/* Return NULL if memory runs out or the file's name is not valid UTF-8. */
json_t *totals_describe(const struct import *import);
/* Return NULL if memory runs out. */
json_t *totals_describe_notice(struct import *import, const struct notice *notice);

#endif
