/* SPDX-License-Identifier: MPL-2.0 */
/* likeness_fuzz.c - Compare two lines as names and as timestamps, as an import's matching does.
 *
 * The result of a comparison must not depend on which line comes first. */
#include <string.h>
#include <unistr.h>

#include "client/import/match/name_likeness.h"
#include "client/import/match/recency.h"
#include "fuzz.h"
#include "proto/base/spelling.h"
#include "proto/members/person.h"

static struct recency read_all(struct slice text)
{
    uint8_t buffer[SPELLING_TEXT_SIZE];
    struct recency recency = { 0 };
    struct slice variant;

    for (int key = RECENCY_EXPIRES; key <= RECENCY_RECORDED; key++)
        recency_read(&recency, (enum recency_key)key, text, DATES_DAY_FIRST);
    (void)recency_seconds(text, DATES_MONTH_FIRST);
    (void)spelling_unspaced_key(text);
    (void)person_phone_key(text);
    for (unsigned i = 0; spelling_variant(text, i, buffer, &variant); i++)
        ASSERT(i < 9 && u8_check(variant.data, variant.size) == NULL);
    (void)names_family_first_in(slice_of_text("CN"), text);
    ASSERT(spelling_name_key(text) != 0);
    return recency;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = size == 0 ? NULL : memchr(data, '\n', size);

    if (end == NULL || u8_check(data, size) != NULL)
        return 0;
    const struct slice a = slice_of(data, (size_t)(end - data));
    const struct slice b = slice_of(end + 1, size - a.size - 1);
    const struct recency left = read_all(a);
    const struct recency right = read_all(b);
    const unsigned keys = left.known & right.known;

    ASSERT((names_compare(a, b) == NAMES_SAME) == (names_compare(b, a) == NAMES_SAME));
    ASSERT(recency_compare(&left, &right, keys) == -recency_compare(&right, &left, keys));
    ASSERT(recency_successive(&left, &right) == recency_successive(&right, &left));
    return 0;
}
