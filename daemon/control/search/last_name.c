/* SPDX-License-Identifier: MPL-2.0 */
/* last_name.c - Take the last word of a name that is neither a suffix nor a remark. */
#include "daemon/control/search/last_name.h"
#include "proto/base/fold.h"
#include "proto/base/text_key.h"
#include "proto/base/words.h"

#include <unictype.h>
#include <unistr.h>

/* Chinese, Japanese and Korean names begin with the family name. */
static bool is_east_asian(struct slice name)
{
    ucs4_t first;

    (void)u8_mbtouc(&first, name.data, name.size);
    return uc_is_property_ideographic(first) || uc_is_script(first, uc_script_byname("Hangul"));
}

static bool is_suffix(struct slice word)
{
    char folded[FOLD_SIZE];

    fold_text(word, folded);
    return folded[0] == '\0' || words_contain("jr sr ii iii iv phd md esq", folded);
}

struct slice last_name_of(struct slice name)
{
    size_t end = 0;

    name = text_trim(name);
    if (name.size == 0 || (name.data[0] >= 0xe0 && is_east_asian(name)))
        return name;
    while (end < name.size && name.data[end] != ',' && name.data[end] != '(')
        end++;
    for (size_t at = end; at-- > 0;) {
        if (name.data[at] != ' ')
            continue;
        if (!is_suffix(slice_of(name.data + at, end - at)))
            return slice_of(name.data + at + 1, end - at - 1);
        end = at;
    }
    return end == 0 ? name : slice_of(name.data, end);
}
