/* SPDX-License-Identifier: MPL-2.0 */
/* spelling.c - Fold a name letter by letter, with a cache in front of libunistring. */
#include "proto/base/spelling.h"

#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#include "proto/base/text_key.h"

#define KNOWN_MAX 4096 /* the size of the cache of characters */
#define PARTS_MAX 6
#define DIAERESIS 0x308
#define RING 0x30a
#define VARIED_UMLAUTS_MAX 3

/* Letters that Unicode does not decompose, and what people type in their place. */
static const uint32_t variants[][3] = {
    { 0xe6, 'a', 'e' },       /* æ */
    { 0xf0, 'd' },            /* ð */
    { 0xf8, 'o', DIAERESIS }, /* ø */
    { 0xfe, 't', 'h' },       /* þ */
    { 0x111, 'd' },           /* đ */
    { 0x127, 'h' },           /* ħ */
    { 0x131, 'i' },           /* Turkish dotless i */
    { 0x142, 'l' },           /* ł */
    { 0x153, 'o', 'e' },      /* œ */
    { 0x2bb, ' ' },           /* okina */
    { 0x2bc, ' ' },           /* apostrophe as a letter */
    { 0x621 },                /* hamza */
    { 0x629, 0x647 },         /* teh marbuta: heh */
    { 0x640 },                /* tatweel */
    { 0x649, 0x64a },         /* alef maksura: yeh */
    { 0x671, 0x627 },         /* alef wasla: alef */
    { 0x6a9, 0x643 },         /* Persian kaf */
    { 0x6c1, 0x647 },         /* Urdu heh */
    { 0x6cc, 0x64a },         /* Persian yeh */
    { 0x901, 0x902 },         /* candrabindu: anusvara */
    { 0x93c },                /* nukta */
};

struct known {
    ucs4_t character;
    uint32_t parts[PARTS_MAX + 1]; /* ends with 0 */
};

/* Latin, Greek, Cyrillic, Hebrew and Arabic marks are often left out.  Others are vowels. */
static bool is_optional(ucs4_t character)
{
    return (character < 0x700 && uc_is_general_category(character, UC_MARK)) ||
           uc_is_property_default_ignorable_code_point(character);
}

/* Write up to two letters for one part of a decomposed character.  Return their number. */
static size_t fold_part(ucs4_t part, uint32_t out[2])
{
    for (size_t i = 0; i < COUNT_OF(variants); i++)
        if (variants[i][0] == part) {
            memcpy(out, &variants[i][1], 2 * sizeof *out);
            return (size_t)(out[0] != 0) + (out[1] != 0);
        }
    if (part != DIAERESIS && part != RING && is_optional(part))
        return 0;
    if (part >= 0x30a1 && part <= 0x30f6)
        out[0] = part - 0x60; /* katakana as hiragana */
    else if (uc_decimal_value(part) >= 0)
        out[0] = '0' + (uint32_t)uc_decimal_value(part);
    else if (uc_is_general_category_withtable(part, UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M |
                                                        UC_CATEGORY_MASK_N))
        out[0] = part;
    else
        out[0] = ' ';
    return 1;
}

static const uint32_t *parts_of(ucs4_t character)
{
    static struct known all[KNOWN_MAX];
    struct known *known = &all[character % KNOWN_MAX];
    uint32_t small[32];
    size_t size = COUNT_OF(small);
    size_t count = 0;
    uint32_t *folded;

    if (known->character == character)
        return known->parts;
    *known = (struct known){ character, { character } };
    if ((folded = u32_casefold(&character, 1, NULL, UNINORM_NFKD, small, &size)) == NULL)
        return known->parts;
    for (size_t i = 0; i < size && count + 2 <= PARTS_MAX; i++)
        count += fold_part(folded[i], &known->parts[count]);
    known->parts[count] = 0;
    if (folded != small)
        free(folded);
    return known->parts;
}

static bool takes_umlaut(uint32_t letter)
{
    return letter == 'a' || letter == 'o' || letter == 'u';
}

static void append(struct spelling *name, uint32_t letter, enum spelling_umlauts umlauts)
{
    const uint32_t last = name->count == 0 ? ' ' : name->letters[name->count - 1];

    if (letter == DIAERESIS || letter == RING) {
        if (umlauts == UMLAUTS_DROPPED || !(letter == RING ? last == 'a' : takes_umlaut(last)))
            return;
        letter = letter == RING ? 'a' : 'e';
    }
    if (name->count < SPELLING_LETTERS_MAX && (letter != ' ' || last != ' '))
        name->letters[name->count++] = letter;
}

void spelling_of(struct slice name, enum spelling_umlauts umlauts, struct spelling *out_name)
{
    out_name->count = 0;
    for (size_t at = 0; at < name.size;) {
        ucs4_t character;

        at += (size_t)u8_mbtouc(&character, name.data + at, name.size - at);
        if (character >= 'a' && character <= 'z' && out_name->count < SPELLING_LETTERS_MAX) {
            out_name->letters[out_name->count++] = character;
            continue;
        }
        for (const uint32_t *part = parts_of(character); *part != 0; part++)
            append(out_name, *part, umlauts);
    }
    if (out_name->count > 0 && out_name->letters[out_name->count - 1] == ' ')
        out_name->count--;
}

/* Check for the second letter of ae, oe, ue or aa. */
static bool ends_umlaut(uint32_t last, uint32_t letter)
{
    return (letter == 'e' && takes_umlaut(last)) || (letter == 'a' && last == 'a');
}

/* Variant 0 writes the umlauts out.  In the others, each bit of index - 1 shortens one. */
bool spelling_variant(struct slice name, unsigned index, uint8_t buffer[SPELLING_TEXT_SIZE],
                      struct slice *out_text)
{
    const unsigned shortened = index == 0 ? 0 : index - 1;
    struct spelling spelling;
    unsigned umlauts = 0;
    size_t size = 0;

    spelling_of(name, index == 0 ? UMLAUTS_WRITTEN : UMLAUTS_DROPPED, &spelling);
    for (size_t i = 0; i < spelling.count; i++) {
        if (i > 0 && umlauts < VARIED_UMLAUTS_MAX &&
            ends_umlaut(spelling.letters[i - 1], spelling.letters[i]) &&
            (shortened >> umlauts++ & 1) != 0)
            continue;
        size += (size_t)u8_uctomb(buffer + size, spelling.letters[i], 4);
    }
    *out_text = slice_of(buffer, size);
    return size > 0 && shortened >> umlauts == 0;
}

/* --- keys --------------------------------------------------------------------------------- */

/* People disagree about the spaces in Arabic, Chinese, Japanese and Korean names.  So each
 * letter or syllable of these scripts counts as a word. */
static bool begins_word(uint32_t letter)
{
    return (letter >= 0x620 && letter < 0x700) || (letter >= 0x1100 && letter < 0x1160) ||
           (letter >= 0x3005 && letter < 0xa000 && letter != 0x3099 && letter != 0x309a) ||
           letter >= 0x20000;
}

uint64_t spelling_mix(uint64_t number)
{
    static uint64_t secret;

    if (secret == 0)
        secret = text_key_of(slice_of_text("spelling")).low | 1;
    number = (number ^ secret) * 0x9e3779b97f4a7c15;
    number = (number ^ number >> 32) * secret;
    return number ^ number >> 29;
}

static uint64_t hash_of(const uint32_t *letters, size_t count)
{
    uint64_t hash = 0;

    for (size_t i = 0; i < count; i += 2)
        hash = spelling_mix(hash + letters[i] +
                            (i + 1 < count ? (uint64_t)letters[i + 1] << 32 : 0));
    return hash;
}

uint64_t spelling_name_key(struct slice name)
{
    uint32_t word[SPELLING_LETTERS_MAX];
    struct spelling spelling;
    size_t count = 0;
    uint64_t sum = 0;

    spelling_of(name, UMLAUTS_DROPPED, &spelling);
    if (spelling.count == 0)
        return text_key_of(text_trim(name)).low | 1;
    for (size_t i = 0; i < spelling.count; i++) {
        const uint32_t letter = spelling.letters[i];
        const uint32_t last = count == 0 ? ' ' : word[count - 1];

        if (letter == ' ' || begins_word(letter)) {
            sum += hash_of(word, count);
            count = 0;
        }
        if (letter != ' ' && !ends_umlaut(last, letter))
            word[count++] = letter;
    }
    return (sum + hash_of(word, count)) | 1;
}

uint64_t spelling_unspaced_key(struct slice name)
{
    struct spelling spelling;
    uint32_t *letters = spelling.letters;
    size_t count = 0;
    uint64_t three = 0;
    uint64_t sum = 0;

    spelling_of(name, UMLAUTS_DROPPED, &spelling);
    for (size_t i = 0; i < spelling.count; i++)
        if (letters[i] != ' ')
            letters[count++] = letters[i];
    if (count == 0)
        return 0;
    /* Add up all runs of three letters, wrapping around at the end. */
    for (size_t i = 0; i < count + 2; i++) {
        three = (three << 21 | letters[i < count ? i : i % count]) & ~(1ull << 63);
        sum += i < 2 ? 0 : spelling_mix(three);
    }
    return sum | 1;
}
