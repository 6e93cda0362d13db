/* SPDX-License-Identifier: MPL-2.0 */
/* guess.c - Score each code page on a few sample cells for every non-ASCII byte.
 *
 * A code page scores well if its letters belong to one language, if capitals appear in
 * plausible positions, and if vowels and consonants alternate.  The weights are natural
 * logarithms of rough odds.  Tests measure them on lists of names in many languages. */
#include "client/csv/guess.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/csv/blocks.h"
#include "client/csv/letters.h"
#include "client/csv/page.h"

#define SAMPLE_SIZE 48
#define SAMPLE_BEFORE 24   /* bytes of the cell kept before the sampled byte */
#define SAMPLES_PER_BYTE 8 /* more add little */
#define HIGH PAGE_HIGH

#define CLOSE 2.3             /* odds of 10 to 1 are needed */
#define LONE_LETTER (-5.0)    /* a cell that has nothing else */
#define OTHER_LANGUAGE (-3.0) /* a cell in another language than most */

/* The code pages, most common first.  The weight reflects how common each one is. */
static const struct {
    const char *name;
    double weight;
} pages[] = {
    { "Windows-1252", 0 },  { "Windows-1250", -2.5 }, { "Windows-1251", -2 },
    { "Windows-1253", -2 }, { "Windows-1254", -2 },   { "Windows-1256", -2 },
    { "Windows-1255", -2 }, { "Windows-1257", -3 },   { "IBM850", -2 },
    { "IBM437", -3 },       { "IBM852", -3 },         { "IBM866", -3 },
    { "IBM857", -3 },       { "CP737", -3 },          { "IBM775", -4 },
    { "IBM862", -4 },       { "Macintosh", -2 },      { "Mac-CentralEurope", -3 },
    { "Mac-Cyrillic", -3 }, { "KOI8-U", -3 },         { "ISO-8859-2", -3 },
    { "ISO-8859-5", -4 },   { "ISO-8859-7", -4 },     { "ISO-8859-15", -4 },
};
#define PAGE_COUNT (sizeof pages / sizeof pages[0])

struct sample {
    uint8_t size;
    uint8_t bytes[SAMPLE_SIZE];
};

struct page {
    const char *name;
    ucs4_t characters[HIGH];
    struct glyph glyphs[HIGH];
    double score;
};

struct guesser {
    uint32_t seen[HIGH]; /* number of samples for each byte */
    size_t sample_count;
    struct sample samples[HIGH * SAMPLES_PER_BYTE];
    size_t page_count;
    struct page pages[PAGE_COUNT];
    double weights[LETTERS_LANGUAGES_MAX][HIGH]; /* for the page being scored */
};

/* --- samples ------------------------------------------------------------------------------ */

static bool ends_cell(uint8_t byte)
{
    return byte < 0x20 || byte == ',' || byte == ';' || byte == '"' || byte == '|';
}

static void keep_sample(struct guesser *guesser, const uint8_t *data, size_t at, size_t size)
{
    struct sample *sample = &guesser->samples[guesser->sample_count];
    size_t begin = at;
    size_t end = at;

    while (begin > 0 && at - begin < SAMPLE_BEFORE && !ends_cell(data[begin - 1]))
        begin--;
    while (end < size && end - begin < SAMPLE_SIZE && !ends_cell(data[end]))
        end++;
    sample->size = (uint8_t)(end - begin);
    memcpy(sample->bytes, data + begin, sample->size);
    for (size_t i = 0; i < guesser->sample_count; i++)
        if (guesser->samples[i].size == sample->size &&
            memcmp(guesser->samples[i].bytes, sample->bytes, sample->size) == 0)
            return;
    guesser->sample_count++;
    for (size_t i = 0; i < sample->size; i++)
        if (sample->bytes[i] >= HIGH)
            guesser->seen[sample->bytes[i] - HIGH]++;
}

static enum status take_samples(struct guesser *guesser, const struct csv_source *source)
{
    struct blocks blocks = { .source = source };
    bool end = false;
    size_t at = 0;

    while (!end) {
        const enum status status = blocks_fill(&blocks, &end);
        const size_t until = end ? blocks.size : blocks.size - SAMPLE_SIZE;
        size_t kept;

        if (status != OK)
            return status;
        while ((at = blocks_skip_ascii(blocks.data, at, blocks.size)) < until) {
            if (guesser->seen[blocks.data[at] - HIGH] < SAMPLES_PER_BYTE)
                keep_sample(guesser, blocks.data, at, blocks.size);
            at++;
        }
        if (end)
            break;
        at = at < until ? until : at;
        kept = until - SAMPLE_BEFORE;
        blocks_keep_from(&blocks, kept);
        at -= kept;
    }
    return OK;
}

/* --- code pages --------------------------------------------------------------------------- */

static bool load_page(const char *name, struct page *page)
{
    page->name = name;
    if (!page_load(name, page->characters))
        return false;
    for (int i = 0; i < PAGE_HIGH; i++)
        page->glyphs[i] = glyph_of(page->characters[i]);
    return true;
}

/* Check whether both code pages decode the whole file identically. */
static bool reads_alike(const struct guesser *guesser, const struct page *a,
                        const struct page *b)
{
    for (int i = 0; i < HIGH; i++)
        if (guesser->seen[i] > 0 && a->characters[i] != b->characters[i])
            return false;
    return true;
}

/* --- scoring ------------------------------------------------------------------------------ */

static struct glyph glyph_at(const struct page *page, const struct sample *sample, size_t at)
{
    static const struct glyph nothing = { .kind = GLYPH_MARK };

    if (at >= sample->size) /* also true for the position before the first */
        return nothing;
    if (sample->bytes[at] >= HIGH)
        return page->glyphs[sample->bytes[at] - HIGH];
    return glyph_of(sample->bytes[at]);
}

/* Capitals belong at the start of a word, or in words that are all capitals. */
static double judge_case(struct glyph before, struct glyph letter, struct glyph after)
{
    if (letter.lower == 0 || letter.script == 'H' || letter.script == 'A')
        return 0;
    if (before.kind != GLYPH_LETTER)
        return letter.is_upper ? 0 : -1;
    if (letter.is_upper)
        return before.is_upper ? 0 : -5;
    return before.is_upper && after.kind == GLYPH_LETTER && after.is_upper ? -4 : 0;
}

/* Between two consonants a vowel is likely, and the other way round. */
static double judge_turns(struct glyph before, struct glyph letter, struct glyph after)
{
    const int consonants = (before.kind == GLYPH_LETTER && !before.is_vowel) +
                           (after.kind == GLYPH_LETTER && !after.is_vowel);
    const int vowels = (before.kind == GLYPH_LETTER && before.is_vowel) +
                       (after.kind == GLYPH_LETTER && after.is_vowel);
    const double vowel = consonants - vowels > 1    ? 0.93
                         : consonants - vowels == 1 ? 0.75
                         : consonants == vowels     ? 0.45
                         : vowels - consonants == 1 ? 0.2
                                                    : 0.1;

    return letter.script != 'L' ? 0 : log(letter.is_vowel ? vowel : 1 - vowel);
}

static double judge_letter(struct glyph before, struct glyph letter, struct glyph after)
{
    const bool mixed = (before.kind == GLYPH_LETTER && before.script != letter.script) ||
                       (after.kind == GLYPH_LETTER && after.script != letter.script);

    return (mixed ? -6 : 0) + judge_case(before, letter, after) +
           judge_turns(before, letter, after);
}

/* Score a character by the rules that hold in every language. */
static double judge_glyph(struct glyph before, struct glyph glyph, struct glyph after)
{
    const bool within = before.kind == GLYPH_LETTER && after.kind == GLYPH_LETTER;

    switch (glyph.kind) {
    case GLYPH_LETTER:
        return judge_letter(before, glyph, after);
    case GLYPH_MARK:
        return within && glyph.lower != 0x2019 ? -9 : -5;
    case GLYPH_OTHER:
        return -9;
    case GLYPH_NONE:
        break;
    }
    return -12;
}

/* Recognize the marker for lost text in a rejects file.  A cell with a single non-ASCII letter
 * is so rare that it favors a code page in which that byte is the marker. */
static bool is_lost_mark(const struct page *page, const struct sample *sample)
{
    return sample->size == 1 && page->glyphs[sample->bytes[0] - HIGH].kind == GLYPH_NONE;
}

static double judge_page(struct guesser *guesser, const struct page *page)
{
    static const size_t languages_max = LETTERS_LANGUAGES_MAX;
    double sums[LETTERS_LANGUAGES_MAX] = { 0 };
    double best = -HUGE_VAL;

    ASSERT(letters_language_count <= languages_max);
    for (size_t l = 0; l < letters_language_count; l++)
        for (int i = 0; i < HIGH; i++)
            if (guesser->seen[i] > 0 && page->glyphs[i].kind == GLYPH_LETTER)
                guesser->weights[l][i] =
                    letters_weight(l, page->glyphs[i].lower, page->glyphs[i].script);
            else
                guesser->weights[l][i] = 0;
    for (size_t s = 0; s < guesser->sample_count; s++) {
        const struct sample *sample = &guesser->samples[s];
        double own[LETTERS_LANGUAGES_MAX] = { 0 };
        double common = 0;
        double top = -HUGE_VAL;

        if (sample->size == 1 && !is_lost_mark(page, sample))
            common += LONE_LETTER;
        for (size_t i = 0; i < sample->size; i++) {
            if (sample->bytes[i] < HIGH || is_lost_mark(page, sample))
                continue;
            common += judge_glyph(glyph_at(page, sample, i - 1), glyph_at(page, sample, i),
                                  glyph_at(page, sample, i + 1));
            for (size_t l = 0; l < letters_language_count; l++)
                own[l] += guesser->weights[l][sample->bytes[i] - HIGH];
        }
        for (size_t l = 0; l < letters_language_count; l++)
            top = fmax(top, own[l]);
        for (size_t l = 0; l < letters_language_count; l++)
            sums[l] += common + fmax(own[l], top + OTHER_LANGUAGE);
    }
    for (size_t l = 0; l < letters_language_count; l++)
        best = fmax(best, sums[l]);
    return best;
}

/* --- answering ---------------------------------------------------------------------------- */

static void read_sample(const struct page *page, const struct sample *sample, char *out)
{
    size_t size = 0;

    for (size_t i = 0; i < sample->size; i++) {
        const uint8_t byte = sample->bytes[i];
        const ucs4_t character = byte < HIGH ? byte : page->characters[byte - HIGH];
        const int step = u8_uctomb((uint8_t *)out + size, character, 4);

        size += step > 0 ? (size_t)step : 0;
    }
    out[size] = '\0';
}

/* Find the first sample that the two code pages decode differently. */
static size_t telling_sample(const struct guesser *guesser, const struct page *a,
                             const struct page *b)
{
    for (size_t s = 0; s < guesser->sample_count; s++)
        for (size_t i = 0; i < guesser->samples[s].size; i++) {
            const uint8_t byte = guesser->samples[s].bytes[i];

            if (byte >= HIGH && a->characters[byte - HIGH] != b->characters[byte - HIGH])
                return s;
        }
    return 0;
}

static int compare_pages(const void *a, const void *b)
{
    const struct page *left = a;
    const struct page *right = b;

    return (left->score < right->score) - (left->score > right->score);
}

static void answer(struct guesser *guesser, struct csv_guess *guess)
{
    const struct page *chosen[CSV_READINGS_MAX] = { NULL };
    size_t count = 0;
    size_t telling;

    qsort(guesser->pages, guesser->page_count, sizeof guesser->pages[0], compare_pages);
    for (size_t p = 0; p < guesser->page_count && count < CSV_READINGS_MAX; p++) {
        bool is_new = true;

        for (size_t i = 0; i < count; i++)
            is_new &= !reads_alike(guesser, &guesser->pages[p], chosen[i]);
        if (is_new)
            chosen[count++] = &guesser->pages[p];
    }
    guess->certain = count < 2 || chosen[0]->score - chosen[1]->score >= CLOSE;
    telling = count < 2 ? 0 : telling_sample(guesser, chosen[0], chosen[1]);
    guess->count = count;
    for (size_t i = 0; i < count; i++) {
        guess->readings[i].encoding = chosen[i]->name;
        read_sample(chosen[i], &guesser->samples[telling], guess->readings[i].example);
    }
}

enum status csv_guess(const struct csv_source *source, struct csv_guess *out_guess)
{
    struct guesser *guesser = calloc(1, sizeof *guesser);
    enum status status;

    if (guesser == NULL)
        return NO_MEMORY;
    if ((status = take_samples(guesser, source)) == OK) {
        for (size_t p = 0; p < PAGE_COUNT; p++) {
            struct page *page = &guesser->pages[guesser->page_count];

            if (!load_page(pages[p].name, page))
                continue;
            page->score = pages[p].weight + judge_page(guesser, page);
            guesser->page_count++;
        }
        if (guesser->page_count == 0)
            status = UNSUPPORTED;
        else
            answer(guesser, out_guess);
    }
    free(guesser);
    return status;
}
