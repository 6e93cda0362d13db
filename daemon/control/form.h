/* SPDX-License-Identifier: MPL-2.0 */
/* form.h - what the commands for offices, income, rules and moves share: the argument "fields",
 * checked, and the errors of a write.  Each status but OK comes with the request's error. */
#ifndef CHAPTERD_CONTROL_FORM_H
#define CHAPTERD_CONTROL_FORM_H

#include "daemon/control/request.h"
#include "proto/record.h"

/* USAGE for a field that is none of names, with the one that was probably meant. */
enum status form_known(struct request *request, const char *const *names,
                       size_t count) MUST_CHECK;
/* *value is the default.  A text without one is required, unless optional. */
enum status form_text(struct request *request, const char *name, size_t size_max, bool optional,
                      struct slice *value) MUST_CHECK;
enum status form_date(struct request *request, const char *name, int32_t *value) MUST_CHECK;
/* USAGE: "NAME objection". */
enum status form_wrong(struct request *request, const char *name, const char *objection);

/* As server_may_write.  hq_alone: what only HQ does, for the error; NULL: chapters do it,
 * too. */
enum status form_may_write(struct request *request, const char *hq_alone) MUST_CHECK;
/* Explains TOO_LARGE of own/typed_records.h; returns status. */
enum status form_written(struct request *request, enum status status);
/* Removes the own record of the argument "id", and answers.  lister: the command that shows
 * ids. */
enum status form_remove(struct request *request, enum record_type type, const char *lister,
                        struct mp_writer *writer) MUST_CHECK;

#endif
