/* SPDX-License-Identifier: MPL-2.0 */
/* name_words.c - Pair the words of two names, or compare them without their spaces. */
#include "proto/base/name_words.h"

#include <string.h>

void name_words_read(struct slice text, enum spelling_umlauts umlauts, struct name *out)
{
    const uint32_t *letters = out->spelling.letters;

    spelling_of(text, umlauts, &out->spelling);
    out->text = text;
    out->count = 1;
    out->words[0] = (struct word){ letters, 0 };
    for (size_t i = 0; i < out->spelling.count; i++)
        if (letters[i] == ' ' && out->count < NAME_WORDS_MAX)
            out->words[out->count++] = (struct word){ letters + i + 1, 0 };
        else
            out->words[out->count - 1].count++;
}

bool name_words_equal(struct word a, struct word b)
{
    return a.count == b.count && memcmp(a.letters, b.letters, a.count * sizeof *a.letters) == 0;
}

void name_words_pair(const struct name *small, const struct name *large,
                     bool (*agree)(struct word, struct word), struct pairs *pairs)
{
    for (size_t i = 0; i < small->count; i++)
        for (size_t k = 0; k < large->count && (pairs->small >> i & 1) == 0; k++)
            if ((pairs->large >> k & 1) == 0 && agree(small->words[i], large->words[k])) {
                pairs->small |= 1u << i;
                pairs->large |= 1u << k;
                pairs->count++;
            }
}

/* Join the words without spaces, beginning with word `first` and wrapping around. */
static struct word run_together(const struct name *name, size_t first,
                                uint32_t out[SPELLING_LETTERS_MAX])
{
    size_t count = 0;

    for (size_t i = 0; i < name->count; i++) {
        const struct word word = name->words[(first + i) % name->count];

        memcpy(out + count, word.letters, word.count * sizeof *out);
        count += word.count;
    }
    return (struct word){ out, count };
}

static bool same_without_spaces(const struct name *name, const struct name *turned)
{
    uint32_t left[SPELLING_LETTERS_MAX];
    uint32_t right[SPELLING_LETTERS_MAX];
    const struct word whole = run_together(name, 0, left);

    for (size_t first = 0; first < turned->count; first++)
        if (name_words_equal(whole, run_together(turned, first, right)))
            return true;
    return false;
}

bool name_words_same(const struct name *a, const struct name *b)
{
    struct pairs pairs = { 0 };

    if (a->spelling.count == 0)
        return false;
    name_words_pair(a, b, name_words_equal, &pairs);
    return (pairs.count == a->count && pairs.count == b->count) || same_without_spaces(a, b) ||
           same_without_spaces(b, a);
}
