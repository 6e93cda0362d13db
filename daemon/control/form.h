/* SPDX-License-Identifier: MPL-2.0 */
/* form.h - Validate the field values in a request that writes a record, and report errors.
 *
 * The values are in the request's "fields" argument.  The handlers for offices, income, health
 * rules and transfers share these helpers.  A function that rejects a request also sets the
 * request's error message. */
#ifndef CHAPTERD_CONTROL_FORM_H
#define CHAPTERD_CONTROL_FORM_H

#include "daemon/control/request.h"
#include "proto/record.h"

/* Check that every field is one of `names`.  Otherwise return USAGE and suggest the closest
 * name. */
enum status form_known(struct request *request, const char *const *names,
                       size_t count) MUST_CHECK;
/* Read a text field.  On entry, *value holds the default.  A field without a default is
 * required unless `optional` is set. */
enum status form_text(struct request *request, const char *name, size_t size_max, bool optional,
                      struct slice *value) MUST_CHECK;
enum status form_date(struct request *request, const char *name, int32_t *value) MUST_CHECK;
/* Set the error '"NAME" objection' and return USAGE. */
enum status form_wrong(struct request *request, const char *name, const char *objection);
/* Like form_wrong(), with a more precise cause than "invalid". */
enum status form_refuse(struct request *request, struct refusal refusal, const char *name,
                        const char *objection);
/* Refuse a currency that is not in ISO 4217. */
enum status form_currency(struct request *request, struct slice code) MUST_CHECK;

/* Like server_may_write(), but can restrict the command to HQ.  hq_alone completes the error
 * message "only HQ ...".  It is NULL if chapters may run the command too. */
enum status form_may_write(struct request *request, const char *hq_alone) MUST_CHECK;
/* Set the error message if status is TOO_LARGE (see own/typed_records.h).  Returns status. */
enum status form_written(struct request *request, enum status status);
/* Remove this node's record named by the argument "id", and write the reply.  lister is the
 * command that lists the ids.  It is suggested if the id is unknown. */
enum status form_remove(struct request *request, enum record_type type, const char *lister,
                        struct mp_writer *writer) MUST_CHECK;

#endif
