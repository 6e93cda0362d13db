/* SPDX-License-Identifier: MPL-2.0 */
/* once.h - every member of the chapter once, in its newest version, while others write. */
#ifndef CHAPTERCTL_ONCE_H
#define CHAPTERCTL_ONCE_H

#include "client/import/own.h"

/* As own_members, but a member that is changed meanwhile is visited once all the same.  Memory
 * does not grow with the number of members. */
enum exit_code once_members(struct session *session, const char *label, own_visit *visit,
                            void *context) MUST_CHECK;

#endif
