/* SPDX-License-Identifier: MPL-2.0 */
/* new_links.h - Tell in HQ's preview which of the chapters' members a list would link.
 *
 * decide.c notes each planned row, and then has the named chapters' members compared.  An
 * applied import tells only of the classes that HQ's records will take from the chapters. */
#ifndef CHAPTERCTL_PLAN_NEW_LINKS_H
#define CHAPTERCTL_PLAN_NEW_LINKS_H

#include "client/import/state.h"

/* Note the row in import->plan in `people`, an object by chapter.  member may be NULL. */
void new_links_note(json_t *people, const struct import *import,
                    const struct import_member *member);
enum exit_code new_links_tell(json_t *people, struct import *import) MUST_CHECK;

#endif
