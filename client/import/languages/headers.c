/* SPDX-License-Identifier: MPL-2.0 */
/* headers.c - Look up the name of a column in the language files.
 *
 * A name that is not listed is cut into parts, as in "3. Name / 氏名 (required)".  It is
 * recognized only if every part is accounted for, so "Parent's email" and "Phone (emergency)"
 * stay unknown. */
#include "client/import/languages/headers.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/languages/key.h"
#include "proto/base/words.h"

#define HEADER_SIZE_MAX 400 /* longer names are not cut into parts */
#define PARTS_MAX 8
#define DECORATED_RANK 100000000 /* below every listed name */

#define X(holds, name) [holds] = (name),
static const char *const map_names[HOLDS_COUNT] = { HOLDS_TABLE(X) };
#undef X

const char *header_holds_name(enum column_holds holds)
{
    return map_names[holds];
}

bool header_holds_of(const char *name, enum column_holds *out_holds)
{
    for (size_t i = 0; i < HOLDS_COUNT; i++)
        if (strcmp(map_names[i], name) == 0) {
            *out_holds = (enum column_holds)i;
            return true;
        }
    return false;
}

/* --- listed names ------------------------------------------------------------------------- */

struct meanings {
    size_t count;
    struct header_meaning all[VOCABULARY_MEANINGS_MAX];
};

static struct meanings look_up(struct slice name)
{
    struct vocabulary_meaning found[VOCABULARY_MEANINGS_MAX];
    struct meanings meanings = { .count = vocabulary_meanings("column", name, found) };

    for (size_t i = 0; i < meanings.count; i++) {
        const bool known = header_holds_of(found[i].list, &meanings.all[i].holds);

        ASSERT(known);
        meanings.all[i].place = found[i].rank;
        meanings.all[i].languages = found[i].languages;
    }
    return meanings;
}

/* Keep the meanings that two parts of a name share. */
static struct meanings shared(const struct meanings *left, const struct meanings *right)
{
    struct meanings both = { 0 };

    for (size_t i = 0; i < left->count; i++)
        for (size_t j = 0; j < right->count; j++)
            if (left->all[i].holds == right->all[j].holds) {
                both.all[both.count] = left->all[i];
                both.all[both.count++].languages |= right->all[j].languages;
            }
    return both;
}

/* --- one part of a name ------------------------------------------------------------------- */

/* Check for a letter beyond the Latin script.  The key has no accents. */
static bool is_foreign(const char *letter)
{
    return (uint8_t)*letter >= 0xcd;
}

static struct slice words_of(const struct vocabulary_key *key, size_t from, size_t to)
{
    const size_t begin = from == 0 ? 0 : key->word_end[from - 1];

    return slice_of(key->text + begin, key->word_end[to - 1] - begin);
}

/* Recognize a name that is followed by its translation in another script: "姓名 Name". */
static struct meanings look_up_pair(const struct vocabulary_key *key)
{
    const size_t size = strlen(key->text);
    struct meanings left;
    struct meanings right;
    size_t at = 0;

    while (at < size && is_foreign(key->text + at) == is_foreign(key->text))
        at += (size_t)u8_mbtouc(&(ucs4_t){ 0 }, (const uint8_t *)key->text + at, size - at);
    left = look_up(slice_of(key->text, at));
    right = look_up(slice_of(key->text + at, size - at));
    return shared(&left, &right);
}

/* Recognize a part, perhaps between words such as "your" and "required". */
static struct meanings look_up_part(const struct vocabulary_key *key)
{
    const size_t count = key->word_count;

    for (size_t from = 0; from < count; from++) {
        if (from > 0 && !vocabulary_has("remark", words_of(key, 0, from)))
            continue;
        for (size_t to = count; to > from; to--) {
            struct meanings meanings;

            if (to < count && !vocabulary_has("remark", words_of(key, to, count)))
                continue;
            meanings = look_up(words_of(key, from, to));
            if (meanings.count > 0)
                return meanings;
        }
    }
    return look_up_pair(key);
}

/* --- decorated names ---------------------------------------------------------------------- */

struct part {
    struct slice text;
    bool bracketed;
};

/* Skip the number of a question, such as "3." or "Q12)". */
static struct slice skip_number(struct slice name)
{
    const size_t first = name.size > 0 && name.data[0] == 'Q';
    size_t at = first;

    while (at < name.size && at < first + 2 && name.data[at] >= '0' && name.data[at] <= '9')
        at++;
    if (at == first || at == name.size || memchr(".):", name.data[at], 3) == NULL)
        return name;
    return slice_of(name.data + at + 1, name.size - at - 1);
}

static bool is_among(ucs4_t character, const char *characters)
{
    return character != 0 && u8_strchr((const uint8_t *)characters, character) != NULL;
}

/* Cut a name at brackets, slashes and the like.  Return 0 if it has too many parts. */
static size_t cut(struct slice name, struct part out_parts[PARTS_MAX])
{
    bool bracketed = false;
    size_t count = 0;
    size_t begin = 0;

    for (size_t at = 0, step = 1; at <= name.size; at += step) {
        ucs4_t character = 0;
        bool ends = true;

        if (at < name.size) {
            step = (size_t)u8_mbtouc(&character, name.data + at, name.size - at);
            ends = bracketed
                       ? is_among(character, ")]）】")
                       : is_among(character, "([（【/／|\n:：") ||
                             (is_among(character, "-–—") && at > 0 && name.data[at - 1] == ' ');
        }
        if (!ends)
            continue;
        if (count == PARTS_MAX)
            return 0;
        if (at > begin)
            out_parts[count++] =
                (struct part){ slice_of(name.data + begin, at - begin), bracketed };
        bracketed = is_among(character, "([（【");
        begin = at + step;
    }
    return count;
}

static bool has_letters(const struct vocabulary_key *key)
{
    ucs4_t first = 0;

    (void)u8_strmbtouc(&first, (const uint8_t *)key->text);
    return uc_is_alnum(first) || first == '#';
}

/* Check whether a part that is not listed leaves the meaning as it is.  It may give advice, or
 * translate the name into another script.  Advice may reverse a yes or no. */
static bool is_harmless(const struct part *part, const struct meanings *meanings, bool foreign)
{
    const enum column_holds holds = meanings->all[0].holds;
    struct vocabulary_key key;

    if (!vocabulary_key(part->text, &key) || (holds >= HOLDS_MAIL && holds <= HOLDS_PAID) ||
        vocabulary_within("other_person", part->text) ||
        vocabulary_within("other_subject", part->text))
        return false;
    return vocabulary_within("advice", part->text) ||
           (!part->bracketed && is_foreign(key.text) != foreign);
}

/* Add the meanings of a further part.  "Name (First)" is the first name. */
static void narrow(struct meanings *meanings, const struct meanings *next, bool bracketed)
{
    const struct meanings both = shared(meanings, next);
    const enum column_holds holds = next->all[0].holds;

    *meanings = both.count == 0 && bracketed && meanings->all[0].holds == HOLDS_NAME &&
                        holds >= HOLDS_FIRST_NAME && holds <= HOLDS_LAST_NAME
                    ? *next
                    : both;
}

static struct meanings look_up_decorated(struct slice name)
{
    const struct meanings none = { 0 };
    struct meanings meanings = none;
    struct part parts[PARTS_MAX];
    const size_t count = cut(name, parts);
    struct vocabulary_key key;
    size_t unknown = 0;
    bool foreign = false;

    /* The slash in "Newsletter Y/N" separates nothing. */
    if (count > 1 && vocabulary_key(name, &key) && look_up_part(&key).count > 0)
        return look_up_part(&key);
    for (size_t i = 0; i < count; i++) {
        struct meanings next;

        if (!vocabulary_key(parts[i].text, &key))
            return none;
        if (!has_letters(&key) || vocabulary_has("remark", parts[i].text))
            continue;
        next = look_up_part(&key);
        if (next.count == 0) {
            parts[unknown++] = parts[i];
        } else if (meanings.count == 0) {
            meanings = next;
            foreign = is_foreign(key.text);
        } else {
            narrow(&meanings, &next, parts[i].bracketed);
            if (meanings.count == 0)
                return none;
        }
    }
    for (size_t i = 0; i < unknown && meanings.count > 0; i++)
        if (!is_harmless(&parts[i], &meanings, foreign))
            return none;
    return meanings;
}

size_t header_meanings(struct slice header,
                       struct header_meaning out_meanings[VOCABULARY_MEANINGS_MAX])
{
    struct meanings meanings = look_up(header);
    const bool exact = meanings.count > 0;

    if (!exact && header.size > 0 && header.size <= HEADER_SIZE_MAX)
        meanings = look_up_decorated(skip_number(header));
    for (size_t i = 0; i < meanings.count; i++) {
        out_meanings[i] = meanings.all[i];
        out_meanings[i].place += exact ? 0 : DECORATED_RANK;
        out_meanings[i].match = exact ? HEADER_EXACT : HEADER_DECORATED;
        out_meanings[i].ambiguous = meanings.count > 1;
    }
    return meanings.count;
}

struct header_meaning header_meaning(struct slice header)
{
    struct header_meaning meanings[VOCABULARY_MEANINGS_MAX];

    return header_meanings(header, meanings) > 0
               ? meanings[0]
               : (struct header_meaning){ .holds = HOLDS_OWN };
}

bool header_mentions(struct slice header, const char *list)
{
    uint8_t spaced[2 * HEADER_SIZE_MAX];
    size_t size = 0;

    for (size_t i = 0; i < header.size && header.size <= HEADER_SIZE_MAX; i++) {
        if (i > 0 && header.data[i - 1] >= 'a' && header.data[i - 1] <= 'z' &&
            header.data[i] >= 'A' && header.data[i] <= 'Z')
            spaced[size++] = ' ';
        spaced[size++] = header.data[i];
    }
    return vocabulary_within(list, size > header.size ? slice_of(spaced, size) : header);
}

uint64_t header_languages(const struct slice *names, size_t count)
{
    const uint64_t english = vocabulary_language("en");
    uint64_t once = 0;
    uint64_t twice = 0;

    for (size_t i = 0; i < count; i++) {
        const uint64_t languages = header_meaning(names[i]).languages;

        if ((languages & english) == 0) {
            twice |= once & languages;
            once |= languages;
        }
    }
    return twice;
}

bool header_usually_holds(const char *field, const char *lists)
{
    struct vocabulary_meaning meanings[VOCABULARY_MEANINGS_MAX];

    return vocabulary_meanings("column", slice_of_text(field), meanings) > 0 &&
           words_contain(lists, meanings[0].list);
}
