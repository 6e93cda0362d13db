/* SPDX-License-Identifier: MPL-2.0 */
/* guess.c - Score each code page on a few sample cells for every non-ASCII byte.
 *
 * A code page scores well if its letters belong to one language, if capitals appear in
 * plausible positions, and if vowels and consonants alternate.  An East Asian encoding scores
 * well if it gives frequent characters.  Known column names count for both.  The weights are
 * natural logarithms of rough odds.  Tests measure them on lists of names in many languages. */
#include "client/csv/guess.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/csv/blocks.h"
#include "client/csv/encoding.h"
#include "client/csv/letters.h"
#include "client/csv/page.h"
#include "client/csv/wide.h"

#define SAMPLE_SIZE 48
#define SAMPLE_BEFORE 24   /* bytes of the cell kept before the sampled byte */
#define SAMPLES_PER_BYTE 8 /* more add little */
#define HIGH PAGE_HIGH

#define CLOSE 2.3             /* odds of 10 to 1 are needed */
#define LONE_LETTER (-5.0)    /* a cell that has nothing else */
#define OTHER_LANGUAGE (-3.0) /* a cell in another language than most */
#define MIXED (-6.0)          /* a letter next to one of another script */
#define ASCII_BYTE 3.0   /* as part of a wide character; other pages get that byte for free */
#define KNOWN_NAME 7.0   /* a cell that is a column name */
#define NAMED_SAMPLES 16 /* the header is among the first samples */
/* Scores for each non-ASCII byte.  Right readings score about -3, and less if they have many
 * signs or East Asian characters. */
#define IMPLAUSIBLE (-6.5)
#define IMPLAUSIBLE_WORDS (-4.8)
#define IMPLAUSIBLE_BYTES_MIN 8

/* The code pages, most common first.  The weight reflects how common each one is. */
static const struct {
    const char *name;
    double weight;
    enum wide_set set;
} pages[] = {
    { "Windows-1252", 0, WIDE_NONE },  { "Windows-1250", -2.5, WIDE_NONE },
    { "Windows-1251", -2, WIDE_NONE }, { "Windows-1253", -2, WIDE_NONE },
    { "Windows-1254", -2, WIDE_NONE }, { "Windows-1256", -2, WIDE_NONE },
    { "Windows-1255", -2, WIDE_NONE }, { "Windows-1257", -3, WIDE_NONE },
    { "IBM850", -2, WIDE_NONE },       { "IBM437", -3, WIDE_NONE },
    { "IBM852", -3, WIDE_NONE },       { "IBM866", -3, WIDE_NONE },
    { "IBM857", -3, WIDE_NONE },       { "CP737", -3, WIDE_NONE },
    { "IBM775", -4, WIDE_NONE },       { "IBM862", -4, WIDE_NONE },
    { "Macintosh", -2, WIDE_NONE },    { "Mac-CentralEurope", -3, WIDE_NONE },
    { "Mac-Cyrillic", -3, WIDE_NONE }, { "KOI8-U", -3, WIDE_NONE },
    { "ISO-8859-2", -3, WIDE_NONE },   { "ISO-8859-5", -4, WIDE_NONE },
    { "ISO-8859-7", -4, WIDE_NONE },   { "ISO-8859-15", -4, WIDE_NONE },
    { "Windows-874", -2, WIDE_NONE },  { "Windows-1258", -4, WIDE_NONE },
    { "ISO-8859-6", -5, WIDE_NONE },   { "Shift_JIS", -2, WIDE_SHIFT_JIS },
    { "GB18030", -2, WIDE_GB },        { "GBK", -3, WIDE_GB },
    { "Big5", -2, WIDE_BIG5 },         { "EUC-KR", -2, WIDE_KOREAN },
    { "EUC-JP", -4, WIDE_EUC_JP },
};
#define PAGE_COUNT COUNT_OF(pages)

struct sample {
    uint8_t size;
    uint8_t bytes[SAMPLE_SIZE];
};

struct page {
    const char *name;
    enum wide_set set;
    iconv_t decoder; /* only for a wide set, which does not use the two tables */
    ucs4_t characters[HIGH];
    struct glyph glyphs[HIGH];
    double score;
};

/* A sample as one code page reads it. */
struct text {
    size_t count;
    ucs4_t characters[SAMPLE_SIZE];
    uint32_t codes[SAMPLE_SIZE]; /* the bytes of each character */
};

struct guesser {
    csv_is_name *is_name;
    const void *context;
    size_t high_count;   /* non-ASCII bytes in the samples */
    size_t pair_count;   /* those that follow another, as in scripts other than Latin */
    uint32_t seen[HIGH]; /* number of samples for each byte */
    size_t sample_count;
    size_t named_count; /* the first samples, which may be column names */
    struct sample samples[HIGH * SAMPLES_PER_BYTE];
    size_t page_count;
    struct page pages[PAGE_COUNT];
    double weights[LETTERS_LANGUAGES_MAX][HIGH]; /* for the page being scored */
};

/* --- samples ------------------------------------------------------------------------------ */

static bool ends_cell(uint8_t byte)
{
    return byte < 0x20 || byte == ',' || byte == ';' || byte == '"';
}

static void keep_sample(struct guesser *guesser, const uint8_t *data, size_t at, size_t size)
{
    struct sample *sample = &guesser->samples[guesser->sample_count];
    size_t begin = at;
    size_t end = at;

    while (begin > 0 && at - begin < SAMPLE_BEFORE && !ends_cell(data[begin - 1]))
        begin--;
    /* Start after an ASCII byte.  Any other place may be inside a wide character. */
    while (begin > 0 && begin <= at && data[begin - 1] >= HIGH)
        begin++;
    if (begin > at) {
        guesser->seen[data[at] - HIGH]++;
        return;
    }
    while (end < size && end - begin < SAMPLE_SIZE && !ends_cell(data[end]))
        end++;
    sample->size = (uint8_t)(end - begin);
    memcpy(sample->bytes, data + begin, sample->size);
    for (size_t i = 0; i < guesser->sample_count; i++)
        if (guesser->samples[i].size == sample->size &&
            memcmp(guesser->samples[i].bytes, sample->bytes, sample->size) == 0)
            return;
    if (guesser->named_count == guesser->sample_count && guesser->named_count < NAMED_SAMPLES &&
        memchr(data, '@', at) == NULL)
        guesser->named_count++; /* the header comes before the first e-mail address */
    guesser->sample_count++;
    for (size_t i = 0; i < sample->size; i++)
        if (sample->bytes[i] >= HIGH) {
            guesser->seen[sample->bytes[i] - HIGH]++;
            guesser->high_count++;
            guesser->pair_count += i > 0 && sample->bytes[i - 1] >= HIGH;
        }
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
        kept = until - SAMPLE_BEFORE - 1;
        blocks_keep_from(&blocks, kept);
        at -= kept;
    }
    return OK;
}

/* --- code pages --------------------------------------------------------------------------- */

static bool load_page(const uint32_t seen[HIGH], const char *name, enum wide_set set,
                      struct page *page)
{
    page->name = name;
    page->set = set;
    if (set != WIDE_NONE) {
        page->decoder = iconv_open("WCHAR_T", csv_encoding_superset(name));
        return page->decoder != (iconv_t)-1;
    }
    if (!page_load(name, page->characters))
        return false;
    for (int i = 0; i < PAGE_HIGH; i++)
        if (seen[i] > 0)
            page->glyphs[i] = glyph_of(page->characters[i]);
    return true;
}

/* Decode one character, and return the number of its bytes.  Return 0 if it is cut off. */
static size_t read_wide(const struct page *page, struct slice bytes, ucs4_t *out_character)
{
    for (size_t size = 1; size <= bytes.size; size++) {
        char *in = (char *)(uintptr_t)bytes.data;
        char *out = (char *)out_character;
        size_t left = size;
        size_t room = sizeof *out_character;

        if (iconv(page->decoder, &in, &left, &out, &room) != (size_t)-1)
            return size;
        if (errno != EINVAL)
            return 1;
    }
    return 0;
}

static void read_sample(const struct page *page, const struct sample *sample, struct text *out)
{
    out->count = 0;
    for (size_t at = 0; at < sample->size; out->count++) {
        const uint8_t byte = sample->bytes[at];
        ucs4_t character = byte < HIGH ? byte : 0xfffd;
        uint32_t code = 0;
        size_t size = 1;

        if (byte >= HIGH && page->set == WIDE_NONE)
            character = page->characters[byte - HIGH];
        else if (byte >= HIGH)
            size = read_wide(page, slice_of(sample->bytes + at, sample->size - at), &character);
        if (size == 0 && sample->size == SAMPLE_SIZE)
            return;
        for (const size_t end = at + (size > 0 ? size : 1); at < end; at++)
            code = code << 8 | sample->bytes[at];
        out->characters[out->count] = character;
        out->codes[out->count] = code;
    }
}

static void spell(const struct text *text, char out[CSV_EXAMPLE_SIZE])
{
    size_t size = 0;

    for (size_t i = 0; i < text->count; i++) {
        const int step = u8_uctomb((uint8_t *)out + size, text->characters[i],
                                   (int)(CSV_EXAMPLE_SIZE - 1 - size));

        size += step > 0 ? (size_t)step : 0;
    }
    out[size] = '\0';
}

static bool sample_reads_alike(const struct sample *sample, const struct page *a,
                               const struct page *b)
{
    struct text left;
    struct text right;

    read_sample(a, sample, &left);
    read_sample(b, sample, &right);
    return left.count == right.count &&
           memcmp(left.characters, right.characters, left.count * sizeof(ucs4_t)) == 0;
}

/* Check whether both code pages decode the whole file identically.  For wide sets, only the
 * samples are compared. */
static bool reads_alike(const struct guesser *guesser, const struct page *a,
                        const struct page *b)
{
    if (a->set != WIDE_NONE || b->set != WIDE_NONE) {
        for (size_t s = 0; s < guesser->sample_count; s++)
            if (!sample_reads_alike(&guesser->samples[s], a, b))
                return false;
        return true;
    }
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
    if (letter.lower == 0 || letter.script == 'H' || letter.script == 'A' ||
        letter.script == 'T')
        return 0;
    if (before.kind != GLYPH_LETTER && before.kind != GLYPH_TONE)
        return letter.is_upper ? 0 : -1;
    if (letter.is_upper)
        return before.is_upper && (after.kind != GLYPH_LETTER || after.is_upper) ? 0 : -5;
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

/* Some letters of the scripts without capitals have a fixed place in a word. */
static double judge_place(struct glyph before, struct glyph letter, struct glyph after)
{
    static const uint8_t last[] = "ךםןףץةى";
    static const uint8_t never_first[] = "ะัาำิีึืุู็่้๊๋์";
    static const uint8_t never_last[] = "เแโใไั";
    bool wrong = false;

    if (letter.script == 'H' || letter.script == 'A')
        wrong = after.kind == GLYPH_LETTER && u8_strchr(last, letter.lower) != NULL;
    else if (letter.script == 'T')
        wrong = (before.kind != GLYPH_LETTER && u8_strchr(never_first, letter.lower) != NULL) ||
                (after.kind != GLYPH_LETTER && u8_strchr(never_last, letter.lower) != NULL);
    return wrong ? -5 : 0;
}

static double judge_letter(struct glyph before, struct glyph letter, struct glyph after)
{
    const bool mixed = (before.kind == GLYPH_LETTER && before.script != letter.script) ||
                       (after.kind == GLYPH_LETTER && after.script != letter.script);

    return (mixed ? MIXED : 0) + judge_place(before, letter, after) +
           judge_case(before, letter, after) + judge_turns(before, letter, after);
}

/* Score a character by the rules that hold in every language. */
static double judge_glyph(struct glyph before, struct glyph glyph, struct glyph after)
{
    const bool within = before.kind == GLYPH_LETTER && after.kind == GLYPH_LETTER;
    const bool by_number = before.kind != GLYPH_LETTER && after.kind != GLYPH_LETTER &&
                           (uc_is_digit(before.lower) || uc_is_digit(after.lower));

    if (glyph.lower == before.lower && glyph.lower == after.lower)
        return glyph.kind == GLYPH_MARK ? -1 : -9; /* a line of dashes */
    switch (glyph.kind) {
    case GLYPH_LETTER:
        return judge_letter(before, glyph, after) + (by_number ? -4 : 0);
    case GLYPH_MARK:
        if (glyph.lower == 0x2019 && within && before.is_upper && after.is_upper)
            return -0.5; /* as in "O’Brien" */
        if (by_number)
            return -2.5;
        return within && glyph.lower != 0x2019 ? -9 : -5;
    case GLYPH_TONE:
        return before.is_vowel ? -2.5 : -12;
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
    for (int i = 0; i < HIGH; i++)
        for (size_t l = 0; guesser->seen[i] > 0 && l < letters_language_count; l++)
            guesser->weights[l][i] =
                page->glyphs[i].kind == GLYPH_LETTER
                    ? letters_weight(l, page->glyphs[i].lower, page->glyphs[i].script)
                    : 0;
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

static bool is_ascii_letter(const struct text *text, size_t at)
{
    return at < text->count && text->characters[at] < HIGH && uc_is_alpha(text->characters[at]);
}

static double judge_wide_page(const struct guesser *guesser, const struct page *page)
{
    double sum = 0;
    struct text text;

    for (size_t s = 0; s < guesser->sample_count; s++) {
        read_sample(page, &guesser->samples[s], &text);
        if (guesser->samples[s].size == 1 && text.codes[0] == HIGH &&
            text.characters[0] == 0xfffd)
            continue; /* the marker for lost text */
        sum += guesser->samples[s].size == 1 ? LONE_LETTER : 0;
        for (size_t i = 0; i < text.count; i++) {
            if (text.codes[i] < HIGH)
                continue;
            sum += wide_weight(page->set, text.characters[i], text.codes[i]);
            if (is_ascii_letter(&text, i - 1) || is_ascii_letter(&text, i + 1))
                sum += MIXED;
            else if ((text.codes[i] & 0xff) < HIGH)
                sum += ASCII_BYTE;
        }
    }
    return sum;
}

/* Score the column names.  A name with symbols does not count, since is_name ignores them. */
static double judge_names(const struct guesser *guesser, const struct page *page)
{
    char cell[CSV_EXAMPLE_SIZE];
    struct text text;
    double sum = 0;

    for (size_t s = 0; s < guesser->named_count; s++) {
        bool letters = true;

        read_sample(page, &guesser->samples[s], &text);
        for (size_t i = 0; i < text.count; i++)
            letters &= text.characters[i] < HIGH || uc_is_alpha(text.characters[i]);
        spell(&text, cell);
        if (letters && guesser->is_name(guesser->context, slice_of_text(cell)) != CSV_UNKNOWN)
            sum += KNOWN_NAME;
    }
    return sum;
}

/* --- answering ---------------------------------------------------------------------------- */

/* Find the first sample that tells the most readings apart, above all the first two. */
static size_t telling_sample(const struct guesser *guesser, const struct page *const *chosen,
                             size_t count)
{
    size_t best = 0;
    size_t most = 0;

    for (size_t s = 0; s < guesser->sample_count; s++) {
        size_t points = 0;

        for (size_t b = 1; b < count; b++)
            for (size_t a = 0; a < b; a++)
                if (!sample_reads_alike(&guesser->samples[s], chosen[a], chosen[b]))
                    points += b == 1 ? count * count : 1;
        if (points > most) {
            most = points;
            best = s;
        }
    }
    return best;
}

static int compare_pages(const void *a, const void *b)
{
    const struct page *left = a;
    const struct page *right = b;

    return (left->score < right->score) - (left->score > right->score);
}

/* Check the best reading, because the file may be in an encoding that is not in the table. */
static bool is_plausible(const struct guesser *guesser, const struct page *page)
{
    const bool words = page->set == WIDE_NONE && guesser->pair_count * 2 > guesser->high_count;

    return guesser->high_count < IMPLAUSIBLE_BYTES_MIN ||
           page->score >=
               (words ? IMPLAUSIBLE_WORDS : IMPLAUSIBLE) * (double)guesser->high_count;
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
    guess->certain &= count == 0 || is_plausible(guesser, chosen[0]);
    telling = telling_sample(guesser, chosen, count);
    guess->count = count;
    for (size_t i = 0; i < count; i++) {
        struct text text;

        guess->readings[i].encoding = chosen[i]->name;
        read_sample(chosen[i], &guesser->samples[telling], &text);
        spell(&text, guess->readings[i].example);
    }
}

enum status csv_guess(const struct csv_source *source, csv_is_name *is_name,
                      const void *context, struct csv_guess *out_guess)
{
    struct guesser *guesser = calloc(1, sizeof *guesser);
    enum status status;

    if (guesser == NULL)
        return NO_MEMORY;
    guesser->is_name = is_name;
    guesser->context = context;
    if ((status = take_samples(guesser, source)) == OK) {
        for (size_t p = 0; p < PAGE_COUNT; p++) {
            struct page *page = &guesser->pages[guesser->page_count];

            if (!load_page(guesser->seen, pages[p].name, pages[p].set, page))
                continue;
            page->score =
                pages[p].weight + (page->set == WIDE_NONE ? judge_page(guesser, page)
                                                          : judge_wide_page(guesser, page));
            if (is_name != NULL)
                page->score += judge_names(guesser, page);
            guesser->page_count++;
        }
        if (guesser->page_count == 0)
            status = UNSUPPORTED;
        else
            answer(guesser, out_guess);
    }
    for (size_t p = 0; p < guesser->page_count; p++)
        if (guesser->pages[p].set != WIDE_NONE)
            (void)iconv_close(guesser->pages[p].decoder);
    free(guesser);
    return status;
}
