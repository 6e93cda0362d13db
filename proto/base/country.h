/* SPDX-License-Identifier: MPL-2.0 */
/* country.h - Validate two-letter country codes and look up their English names.
 *
 * The table has the assigned ISO 3166-1 alpha-2 codes, and XK for Kosovo.  Field validation,
 * the importer and the member counts use it. */
#ifndef CHAPTERD_PROTO_COUNTRY_H
#define CHAPTERD_PROTO_COUNTRY_H

#include "proto/base/mp.h"

bool country_valid(struct slice code); /* requires upper case */
/* Return the country's short name, or NULL if the code is not assigned. */
const char *country_name(const char code[2]);

#endif
