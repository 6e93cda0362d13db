/* SPDX-License-Identifier: MPL-2.0 */
/* rejected_before.c - Read the reason that a rejects file gives for a row. */
#include "client/import/plan/rejected_before.h"

#include <string.h>

#include "client/base/language.h"
#include "client/import/plan/hold.h"

#define STILL_REMNANT                                                                          \
    N_("seems to belong to the broken row before it. If it is a separate row, clear this "     \
       "cell")

/* The first words of these reasons in each language of client/po.  A rejects file may be
 * imported in a different language than it was written in, or by a later version. */
static const char *const remnants[] = { "seems to belong to the broken row",
                                        "semble faire partie de la ligne",
                                        "parece parte de la fila", NULL };
static const char *const duplicates[] = { "duplicate:", "doublon :", "duplicado:", NULL };
static const char *const held[] = { "on hold:", "en attente :", "en espera:", NULL };

static bool begins_as(struct slice reason, const char *const *texts)
{
    for (size_t i = 0; texts[i] != NULL; i++)
        if (reason.size > strlen(texts[i]) &&
            memcmp(reason.data, texts[i], strlen(texts[i])) == 0)
            return true;
    return false;
}

const char *rejected_before_reason(const struct import *import, const struct csv_row *row,
                                   const struct match_verdict *verdict)
{
    const struct slice reason = columns_cell(row, import->columns.reason);

    if (begins_as(reason, remnants))
        return STILL_REMNANT;
    if (begins_as(reason, held))
        return HOLD_STILL;
    if (verdict->result == MATCH_MEMBER && begins_as(reason, duplicates))
        return MATCH_STILL_THERE;
    return NULL;
}
