/* SPDX-License-Identifier: MPL-2.0 */
/* email.h - Extract and check the e-mail addresses of an imported file.
 *
 * People often paste addresses from links and mail programs.  cell.c uses this module to strip
 * the surrounding text, and plan.c to reject addresses with typing errors. */
#ifndef CHAPTERCTL_EMAIL_H
#define CHAPTERCTL_EMAIL_H

#include "proto/base/mp.h"

/* Return the part of text that is the address, as in "mailto:a@b.org", "Ann <a@b.org>" or
 * "a@b.org;".  Return all of text if it contains several addresses or none. */
struct slice email_find(struct slice text);
/* Return what is wrong with an address, as a phrase that follows the field's name.  Return NULL
 * if the address looks valid. */
const char *email_objection(struct slice text);

#endif
