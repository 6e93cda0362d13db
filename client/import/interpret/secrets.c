/* SPDX-License-Identifier: MPL-2.0 */
/* secrets.c - Recognize a secret by the words of its header, or by the format of a hash. */
#include "client/import/interpret/secrets.h"

#include <string.h>

#include "client/import/interpret/claims.h"

bool secrets_named(struct slice header)
{
    return vocabulary_has("secret_alone", header) || header_mentions(header, "secret");
}

void secrets_find(struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++) {
        struct survey_column *column = &survey->column[i];
        const bool hashes =
            column->holds == HOLDS_OWN && profile_mostly(&column->profile, SHAPE_HASH);

        /* The map can name "E-mail for password resets", since only addresses pass as such. */
        if (column->holds == HOLDS_EMAIL ||
            !(hashes || secrets_named(survey->header->cells[i])))
            continue;
        claims_withdraw(survey, i);
        column->holds = HOLDS_NOTHING;
        column->secret = survey->has_secrets = true;
    }
}

const struct csv_row *secrets_hide(const struct survey *survey, const struct csv_row *row,
                                   struct csv_row *out_copy)
{
    if (!survey->has_secrets)
        return row;
    memcpy(out_copy, row, offsetof(struct csv_row, cells) + row->count * sizeof row->cells[0]);
    for (size_t i = 0; i < survey->count && i < row->count; i++)
        if (survey->column[i].secret)
            out_copy->cells[i] = SLICE_NONE;
    return out_copy;
}
