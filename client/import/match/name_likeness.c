/* SPDX-License-Identifier: MPL-2.0 */
/* name_likeness.c - Compare two folded names word by word. */
#include "client/import/match/name_likeness.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/languages/vocabulary.h"
#include "proto/base/spelling.h"

#define WORDS_MAX 16     /* the last word holds the rest of a longer name */
#define SHORT_FORM_MIN 3 /* letters that are kept, and letters that are cut: Alex, Alexandre */
#define TYPO_LETTERS_MIN 4  /* for a missing letter or two swapped ones */
#define WRONG_LETTER_MIN 7  /* Marta is no typing error for Maria */
#define ALPHABETS_END 0x590 /* in later scripts, one letter often makes another name */

struct word {
    const uint32_t *letters;
    size_t count;
};

struct name {
    struct slice text;
    struct spelling spelling;
    size_t count;
    struct word words[WORDS_MAX];
};

static void read_name(struct slice text, enum spelling_umlauts umlauts, struct name *out)
{
    const uint32_t *letters = out->spelling.letters;

    spelling_of(text, umlauts, &out->spelling);
    out->text = text;
    out->count = 1;
    out->words[0] = (struct word){ letters, 0 };
    for (size_t i = 0; i < out->spelling.count; i++)
        if (letters[i] == ' ' && out->count < WORDS_MAX)
            out->words[out->count++] = (struct word){ letters + i + 1, 0 };
        else
            out->words[out->count - 1].count++;
}

/* --- words -------------------------------------------------------------------------------- */

static bool words_equal(struct word a, struct word b)
{
    return a.count == b.count && memcmp(a.letters, b.letters, a.count * sizeof *a.letters) == 0;
}

static struct word word_from(struct word word, size_t at)
{
    return (struct word){ word.letters + at, word.count - at };
}

/* Check for an initial, a short form or one typing error.  A different ending is none of these,
 * because it often tells a man from a woman. */
static bool words_close(struct word a, struct word b)
{
    const struct word small = a.count <= b.count ? a : b;
    const struct word large = a.count <= b.count ? b : a;
    size_t same = 0;

    if (small.letters[0] <= '9' || small.letters[0] >= ALPHABETS_END)
        return false;
    while (same < small.count && small.letters[same] == large.letters[same])
        same++;
    if (same == small.count)
        return same == 1 || (same >= SHORT_FORM_MIN && large.count - same >= SHORT_FORM_MIN);
    if (large.count < TYPO_LETTERS_MIN || same == 0 || same + 1 == large.count ||
        large.letters[same] <= '9')
        return false;
    if (small.count < large.count)
        return words_equal(word_from(small, same), word_from(large, same + 1));
    return (large.count >= WRONG_LETTER_MIN &&
            words_equal(word_from(small, same + 1), word_from(large, same + 1))) ||
           (same + 2 < large.count && small.letters[same] == large.letters[same + 1] &&
            small.letters[same + 1] == large.letters[same] &&
            words_equal(word_from(small, same + 2), word_from(large, same + 2)));
}

static bool is_start_of(struct word start, struct word word)
{
    return start.count >= SHORT_FORM_MIN && start.count <= word.count &&
           start.letters[0] > '9' && start.letters[0] < ALPHABETS_END &&
           words_equal(start, (struct word){ word.letters, start.count });
}

/* The words of two names that have a counterpart, with one bit for each word. */
struct pairs {
    unsigned small;
    unsigned large;
    size_t count;
};

static void pair_words(const struct name *small, const struct name *large,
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

/* --- names -------------------------------------------------------------------------------- */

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
        if (words_equal(whole, run_together(turned, first, right)))
            return true;
    return false;
}

static bool is_east_asian(const struct name *name)
{
    return name->spelling.letters[0] >= 0x3000 ||
           (name->spelling.letters[0] >= 0x1100 && name->spelling.letters[0] < 0x1200);
}

static const uc_script_t *script_of(const struct name *name)
{
    return uc_script(name->spelling.letters[0] < 0x80 ? 'a' : name->spelling.letters[0]);
}

/* Check for a name such as "DUPONT Marie" or "Dupont, Marie". */
static bool marks_family_name_first(struct slice text)
{
    size_t capitals = 0;
    size_t before_space = 0;

    for (size_t at = 0; at < text.size;) {
        ucs4_t character;

        at += (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        if (uc_is_lower(character))
            return before_space > 1 || memchr(text.data, ',', text.size) != NULL;
        capitals += uc_is_upper(character);
        if (character == ' ')
            before_space = capitals;
    }
    return false;
}

/* Guess which part is the given name.  It ends an East Asian name, stands in the middle of a
 * Cyrillic name that has a patronymic, and follows a title. */
static struct word given_name(const struct name *name)
{
    const struct word last = name->words[name->count - 1];

    if (is_east_asian(name))
        return last.count > 2 ? word_from(last, last.count - 2) : last;
    if (name->count == 3 && script_of(name) == uc_script(0x430))
        return name->words[1];
    if (marks_family_name_first(name->text))
        return last;
    return name->words[name->count > 1 && vocabulary_begins("name_title", name->text)];
}

/* Check whether names with the same first word may belong to relatives: Wang Wei and Wang Fang,
 * or Ana Maria Silva and Ana Paula Silva. */
static bool may_be_relatives(const struct name *a, const struct name *b)
{
    return a->count > 1 && words_equal(a->words[0], b->words[0]) &&
           (words_equal(a->words[a->count - 1], b->words[b->count - 1]) ||
            vocabulary_begins("leading_name", a->text));
}

static enum name_likeness compare(const struct name *small, const struct name *large)
{
    struct pairs pairs = { 0 };
    size_t equal;

    pair_words(small, large, words_equal, &pairs);
    if ((equal = pairs.count) == large->count || same_without_spaces(small, large) ||
        same_without_spaces(large, small))
        return NAMES_SAME;
    pair_words(small, large, words_close, &pairs);
    if (large->count == 1 &&
        (pairs.count == 1 || is_start_of(small->words[0], large->words[0]) ||
         is_start_of(large->words[0], small->words[0])))
        return NAMES_CLOSE; /* no shared family name suggests relatives */
    /* A further name in front may be a title, but also a son's name before his father's. */
    if (pairs.count == small->count && equal > 0 && equal + 1 >= pairs.count &&
        small->count > 1)
        return (pairs.large & 1) != 0 || vocabulary_begins("name_title", large->text)
                   ? NAMES_CLOSE
                   : NAMES_RENAMED;
    /* A Korean syllable is several letters here, and a marriage changes no Korean name. */
    if (small->spelling.letters[0] >> 8 != 0x11 &&
        (equal + 1 >= small->count || is_east_asian(small)) &&
        words_equal(given_name(small), given_name(large)) && !may_be_relatives(small, large))
        return NAMES_RENAMED;
    return script_of(small) == script_of(large) ? NAMES_DIFFERENT : NAMES_OTHER_SCRIPT;
}

static enum name_likeness compare_as(struct slice a, struct slice b,
                                     enum spelling_umlauts umlauts)
{
    struct name left;
    struct name right;

    read_name(a, umlauts, &left);
    read_name(b, umlauts, &right);
    if (left.spelling.count == 0 || right.spelling.count == 0)
        return NAMES_DIFFERENT;
    return left.count <= right.count ? compare(&left, &right) : compare(&right, &left);
}

enum name_likeness names_compare(struct slice a, struct slice b)
{
    enum name_likeness dropped;
    enum name_likeness written;

    if (slice_equal(a, b) || (dropped = compare_as(a, b, UMLAUTS_DROPPED)) == NAMES_SAME)
        return NAMES_SAME;
    written = compare_as(a, b, UMLAUTS_WRITTEN);
    return written > dropped ? written : dropped;
}

bool names_family_first_in(struct slice country, struct slice name)
{
    static const char *const countries[] = { "CN", "HK", "HU", "JP", "KH", "KP",
                                             "KR", "MO", "SG", "TW", "VN" };
    struct name folded;

    for (size_t i = 0; i < COUNT_OF(countries); i++)
        if (slice_is_text(country, countries[i])) {
            read_name(name, UMLAUTS_DROPPED, &folded);
            return folded.spelling.count > 0 && !is_east_asian(&folded);
        }
    return false;
}
