/* SPDX-License-Identifier: MPL-2.0 */
/* warnings.h - Warn about a write that is allowed but may be a mistake.
 *
 * The commands and the HTTP API call this module when they write a single member. */
#ifndef CHAPTERCTL_WARNINGS_H
#define CHAPTERCTL_WARNINGS_H

#include "client/session/session.h"

#define LINKS_TAKE_CLASS "links-take-class" /* an import has this warning too */

/* Warn about field names that are not standard, because they may be typos.  consequence says
 * what happens to such a field, and must read well after "so". */
void warnings_report_unknown(const struct options *options, const json_t *fields,
                             const char *consequence);
/* Warn about such names among the fields just sent for the member `id`, unless they are
 * shared.  Also warn about an address in "mail". */
void warnings_report_fields(struct session *session, const struct options *options,
                            const char *id, json_t *fields);
/* Add a warning to the result of a write, and return the warning.  Take ownership of text. */
json_t *warnings_add(json_t *result, const char *code, const char *field, json_t *text);
/* Add a warning to the result for each likely duplicate of its member. */
void warnings_add_duplicates(struct session *session, json_t *result);
/* Return a warning's text if the operation names a chapter from which HQ's record will take a
 * class or a kind, and otherwise NULL.  Call this before the write, which begins the link. */
json_t *warnings_foresee_link(struct session *session, const json_t *operation);
/* Warn if a mirrored list will take back one of these operations, each {id?, fields?}.  Call
 * this before a status or consent changes.  Return true after a warning, or without a list. */
bool warnings_report_mirror(struct session *session, const json_t *ops);

#endif
