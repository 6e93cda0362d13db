/* SPDX-License-Identifier: MPL-2.0 */
/* name_likeness.c - Compare two folded names word by word. */
#include "client/import/match/name_likeness.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/languages/vocabulary.h"
#include "proto/base/name_words.h"
#include "proto/members/person.h"

#define SHORT_FORM_MIN 3 /* letters that are kept, and letters that are cut: Alex, Alexandre */
#define TYPO_LETTERS_MIN 4  /* for a missing letter or two swapped ones */
#define WRONG_LETTER_MIN 7  /* Marta is no typing error for Maria */
#define ALPHABETS_END 0x590 /* in later scripts, one letter often makes another name */

/* --- words -------------------------------------------------------------------------------- */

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
        return name_words_equal(word_from(small, same), word_from(large, same + 1));
    return (large.count >= WRONG_LETTER_MIN &&
            name_words_equal(word_from(small, same + 1), word_from(large, same + 1))) ||
           (same + 2 < large.count && small.letters[same] == large.letters[same + 1] &&
            small.letters[same + 1] == large.letters[same] &&
            name_words_equal(word_from(small, same + 2), word_from(large, same + 2)));
}

static bool is_start_of(struct word start, struct word word)
{
    return start.count >= SHORT_FORM_MIN && start.count <= word.count &&
           start.letters[0] > '9' && start.letters[0] < ALPHABETS_END &&
           name_words_equal(start, (struct word){ word.letters, start.count });
}

/* --- names -------------------------------------------------------------------------------- */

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
    return a->count > 1 && name_words_equal(a->words[0], b->words[0]) &&
           (name_words_equal(a->words[a->count - 1], b->words[b->count - 1]) ||
            vocabulary_begins("leading_name", a->text));
}

static enum name_likeness compare(const struct name *small, const struct name *large)
{
    struct pairs pairs = { 0 };
    size_t equal;

    name_words_pair(small, large, name_words_equal, &pairs);
    equal = pairs.count;
    name_words_pair(small, large, words_close, &pairs);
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
        name_words_equal(given_name(small), given_name(large)) &&
        !may_be_relatives(small, large))
        return NAMES_RENAMED;
    return script_of(small) == script_of(large) ? NAMES_DIFFERENT : NAMES_OTHER_SCRIPT;
}

static enum name_likeness compare_as(struct slice a, struct slice b,
                                     enum spelling_umlauts umlauts)
{
    struct name left;
    struct name right;

    name_words_read(a, umlauts, &left);
    name_words_read(b, umlauts, &right);
    if (left.spelling.count == 0 || right.spelling.count == 0)
        return NAMES_DIFFERENT;
    return left.count <= right.count ? compare(&left, &right) : compare(&right, &left);
}

enum name_likeness names_compare(struct slice a, struct slice b)
{
    enum name_likeness dropped;
    enum name_likeness written;

    if (person_same_name(a, b))
        return NAMES_SAME;
    dropped = compare_as(a, b, UMLAUTS_DROPPED);
    written = compare_as(a, b, UMLAUTS_WRITTEN);
    return written > dropped ? written : dropped;
}

static bool either_starts(struct word a, struct word b)
{
    return is_start_of(a, b) || is_start_of(b, a);
}

bool names_differ_in_ending(struct slice a, struct slice b)
{
    struct pairs pairs = { 0 };
    struct name left;
    struct name right;

    name_words_read(a, UMLAUTS_DROPPED, &left);
    name_words_read(b, UMLAUTS_DROPPED, &right);
    name_words_pair(&left, &right, name_words_equal, &pairs);
    const size_t equal = pairs.count;

    name_words_pair(&left, &right, either_starts, &pairs);
    return pairs.count > equal;
}

bool names_are_apart(struct slice a, struct slice b)
{
    return names_compare(a, b) == NAMES_DIFFERENT && !names_differ_in_ending(a, b);
}

bool names_family_first_by(struct slice address, struct slice name)
{
    struct name mailbox;
    struct name folded;

    name_words_read(address, UMLAUTS_DROPPED, &mailbox);
    name_words_read(name, UMLAUTS_DROPPED, &folded);
    return mailbox.count > 1 && folded.count > 1 && !marks_family_name_first(name) &&
           name_words_equal(mailbox.words[1], folded.words[0]) &&
           mailbox.words[0].letters[0] == folded.words[folded.count - 1].letters[0];
}

bool names_family_first_in(struct slice country, struct slice name)
{
    static const char *const countries[] = { "CN", "HK", "HU", "JP", "KH", "KP",
                                             "KR", "MO", "SG", "TW", "VN" };
    struct name folded;

    for (size_t i = 0; i < COUNT_OF(countries); i++)
        if (slice_is_text(country, countries[i])) {
            name_words_read(name, UMLAUTS_DROPPED, &folded);
            return folded.spelling.count > 0 && !is_east_asian(&folded);
        }
    return false;
}
