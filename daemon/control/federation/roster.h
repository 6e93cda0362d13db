/* SPDX-License-Identifier: MPL-2.0 */
/* roster.h - Share the handling of "region" and "type" between "chapters.edit" and "invite". */
#ifndef CHAPTERD_CONTROL_FEDERATION_ROSTER_H
#define CHAPTERD_CONTROL_FEDERATION_ROSTER_H

#include "daemon/control/request.h"

/* Read the argument "type", which defaults to "chapter".  Sets the error if it is unknown. */
enum status roster_read_type(struct request *request, bool *out_is_group) MUST_CHECK;
/* Write the key "notes".  It tells the operator if the argument "region" was respelled, and
 * if an open count date keeps the chapter's former type. */
void roster_write_notes(struct request *request, struct mp_writer *writer);
/* Find the argument for which a chapter's entry or invitation is invalid. */
struct refusal roster_invalid_argument(const struct request *request);

#endif
