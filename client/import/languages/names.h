/* SPDX-License-Identifier: MPL-2.0 */
/* names.h - Recognize the names of countries, languages and months.
 *
 * Names may be in any language that has a file here, and a country or language may have its own
 * name.  Case, accents and punctuation are ignored.  The import uses this module for cells, and
 * commands/arguments.c for command-line values. */
#ifndef CHAPTERCTL_NAMES_H
#define CHAPTERCTL_NAMES_H

#include "proto/base/mp.h"

#define NAMES_CODE_SIZE 4
/* Convert a country's name or its two- or three-letter code to the two-letter ISO 3166-1 code.
 * Return false if it is unknown. */
bool names_country(struct slice text, char out_code[NAMES_CODE_SIZE]);
/* Convert a language's name or its three-letter code to the ISO 639-1 code. */
bool names_language(struct slice text, char out_code[NAMES_CODE_SIZE]);
/* Return the month's number from 1 to 12, or 0 if the name is unknown or ambiguous.  "Listopad"
 * is November in Polish and October in Croatian, so vocabulary_prefer() decides. */
int names_month(struct slice text);

#endif
