/* SPDX-License-Identifier: MPL-2.0 */
/* bases.h - Tell the daemon what the list now says about each member (proto/members/base.h).
 *
 * A row's new base travels in its request.  If the row changes nothing, the base is sent
 * afterward, with "import.base". */
#ifndef CHAPTERCTL_APPLY_BASES_H
#define CHAPTERCTL_APPLY_BASES_H

#include "client/import/state.h"

/* Note the base that the final plan of a row gives.  `member` is NULL if none matches. */
enum status bases_note_row(struct import *import, const struct csv_row *row,
                           const struct import_member *member) MUST_CHECK;
/* After the last row, forget the rows that a full list has lost.  One that returns is new. */
enum exit_code bases_forget_absent(struct import *import) MUST_CHECK;
enum exit_code bases_send(struct import *import) MUST_CHECK;

#endif
