/* SPDX-License-Identifier: MPL-2.0 */
/* parameters.h - Match an API request's path, and read its parameters.
 *
 * An unknown or repeated parameter is an error.  A mistyped filter must not return
 * everybody. */
#ifndef CHAPTERCTL_API_PARAMETERS_H
#define CHAPTERCTL_API_PARAMETERS_H

#include "client/web/api/call.h"

/* Check a path against a pattern with at most one {parameter}. */
bool parameters_match(const char *pattern, const char *path);
/* Put the parameters of a matching path and of the query into call->args.  `allowed` names the
 * query's parameters, separated by spaces.  Return false after answering with an error. */
bool parameters_read(struct api_call *call, const char *pattern, const char *path,
                     const char *allowed) MUST_CHECK;

#endif
