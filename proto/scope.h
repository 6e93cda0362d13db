/* SPDX-License-Identifier: MPL-2.0 */
/* scope.h - Name what a token for the HTTP API may do.
 *
 * The daemon stores a token's scope by name, and the web server enforces it. */
#ifndef CHAPTERD_PROTO_SCOPE_H
#define CHAPTERD_PROTO_SCOPE_H

#include "proto/base/mp.h"

enum scope { SCOPE_NONE, SCOPE_APPLY, SCOPE_CHECK, SCOPE_READ, SCOPE_WRITE };

/* Write includes every scope, and read includes check. */
bool scope_includes(enum scope scope, enum scope needed);
const char *scope_name(enum scope scope);
/* Return SCOPE_NONE for an unknown name. */
enum scope scope_of(struct slice name);

#endif
