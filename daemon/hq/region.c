/* SPDX-License-Identifier: MPL-2.0 */
/* region.c - Check and compare the names of regions. */
#include "daemon/hq/region.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/state.h"
#include "proto/base/text_key.h"
#include "proto/base/words.h"

#include <string.h>
#include <unicase.h>

static bool is_same(struct slice name, const char *region)
{
    int order = 1;

    return u8_casecmp(name.data, name.size, (const uint8_t *)region, strlen(region), NULL,
                      UNINORM_NFKC, &order) == 0 &&
           order == 0;
}

_Static_assert(REGION_SIZE == 64, "region_problem() names the limit");

const char *region_problem(struct slice name)
{
    char text[REGION_SIZE];

    if (name.size == 0)
        return NULL;
    if (name.size >= REGION_SIZE)
        return "the region's name is too long; it can have at most 63 bytes";
    if (!slice_copy_text(name, text, sizeof text) || !words_name_valid(text, sizeof text) ||
        text_trim(name).size != name.size)
        return "the region's name must not begin or end with a space, or contain control "
               "characters";
    if (is_same(name, "(no region)"))
        return "reports use that name for the chapters without a region; to remove a region, "
               "use --region ''";
    return NULL;
}

void region_spell(const struct node *node, const char *code, struct slice name,
                  char out[REGION_SIZE])
{
    for (size_t i = 0; i < node->roster->count && name.size != 0; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (strcmp(entry->code, code) != 0 && is_same(name, entry->region)) {
            memcpy(out, entry->region, REGION_SIZE);
            return;
        }
    }
    memset(out, 0, REGION_SIZE);
    (void)slice_copy_text(name, out, REGION_SIZE);
}
