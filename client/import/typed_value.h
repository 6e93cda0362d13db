/* SPDX-License-Identifier: MPL-2.0 */
/* typed_value.h - Convert what a person has typed into a field to the value that is stored.
 *
 * The commands and the HTTP API share this, so that both accept the same values. */
#ifndef CHAPTERCTL_TYPED_VALUE_H
#define CHAPTERCTL_TYPED_VALUE_H

#include <jansson.h>

/* Return null for an empty text, which deletes the field, the ISO code for a country such as
 * "France", "fr" or "UK", and LIFE_WORD for an end date such as "lifetime".  Return NULL if the
 * text is not UTF-8 or memory runs out. */
json_t *typed_value(const char *field, const char *text);

#endif
