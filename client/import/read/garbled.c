/* SPDX-License-Identifier: MPL-2.0 */
/* garbled.c - Convert garbled text back to the bytes that it came from.
 *
 * Garbled text is UTF-8 that was decoded with a code page.  Encoding it with that code page
 * gives valid UTF-8 again, which almost never happens with intact text. */
#include "client/import/read/garbled.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/csv/blocks.h"
#include "client/csv/letters.h"
#include "client/csv/page.h"

#define HIGH PAGE_HIGH
#define GARBLED_MAX 3 /* one text may have gone through several programs */

#define CHARACTERS_MAX 0x10000 /* no code page has a higher character */

struct page {
    bool loaded;
    uint8_t bytes[CHARACTERS_MAX]; /* the byte for each character, or 0 */
};

/* The code pages that spreadsheet programs assume when they open a UTF-8 file. */
static const struct {
    const char *name;
    char script; /* of the page's own letters, if garbled sequences begin with those; or 0 */
} known_pages[] = {
    { "Windows-1252", 0 },   { "Macintosh", 0 },      { "IBM850", 0 },
    { "IBM437", 0 },         { "Windows-1250", 'L' }, { "Windows-1254", 'L' },
    { "Windows-1257", 'L' }, { "Windows-1251", 'C' }, { "Windows-1253", 'G' },
    { "Windows-1256", 'A' },
};
#define PAGE_COUNT COUNT_OF(known_pages)
static struct page pages[PAGE_COUNT];

/* Load a code page.  Programs decode the gaps of Windows code pages as control characters. */
static void load_page(struct page *page)
{
    ucs4_t characters[HIGH];
    const bool known = page_load(known_pages[page - pages].name, characters);

    for (int i = HIGH; i-- > 0;)
        if (known && characters[i] != 0xfffd && characters[i] < CHARACTERS_MAX)
            page->bytes[characters[i]] = (uint8_t)(i + HIGH);
        else if (page == pages || known_pages[page - pages].script != 0)
            page->bytes[i + HIGH] = (uint8_t)(i + HIGH);
    page->loaded = true;
}

/* Return the byte for a character, or 0.  U+FFFD, which stands for invalid UTF-8, also gives
 * 0. */
static uint8_t byte_of(const struct page *page, ucs4_t character)
{
    return character < CHARACTERS_MAX ? page->bytes[character] : 0;
}

/* Detect a lost A0 byte.  "à" is C3 A0, and A0 is a no-break space, which programs replace with
 * an ordinary space or trim. */
static bool lost_its_space(struct slice text, size_t at, const uint8_t *out, size_t size)
{
    return size > 0 && out[size - 1] == 0xc3 && (at == text.size || text.data[at] == ' ') &&
           (size == 1 || (out[size - 2] >= 'a' && out[size - 2] <= 'z') ||
            out[size - 2] == ' ');
}

/* Check whether a character may start a garbled sequence.  A letter may do so only in a Windows
 * code page.  In a DOS code page, the real name "Íñigo" would convert to valid UTF-8. */
static bool may_begin(const struct page *page, ucs4_t character)
{
    return page == pages || known_pages[page - pages].script != 0 ||
           !uc_is_general_category_withtable(character, UC_CATEGORY_MASK_L);
}

/* Check that a converted text is plausible.  CINÉ\u2019CLUB also converts to valid UTF-8.  Such
 * results contain a letter that no name has, or mix scripts within a word. */
static bool has_words(struct slice text)
{
    char script = 0; /* of the letter before this one */

    for (size_t at = 0; at < text.size;) {
        struct glyph glyph;
        ucs4_t character;

        at += (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        glyph = glyph_of(character);
        if (character >= HIGH && character != 0xa0 &&
            (glyph.kind == GLYPH_NONE || glyph.kind == GLYPH_OTHER))
            return false;
        if (glyph.kind == GLYPH_LETTER && script != 0 && glyph.script != script)
            return false;
        script = glyph.kind == GLYPH_LETTER ? glyph.script : 0;
    }
    return true;
}

/* Encode text with a code page.  Return false if the page lacks a character or the result is
 * not UTF-8. */
static bool turn_back(const struct page *page, struct slice text, uint8_t *out,
                      size_t *out_size)
{
    /* Elsewhere C3 is a letter that can be an initial, as in "Marko Ć". */
    const bool western = known_pages[page - pages].script == 0;
    size_t size = 0;
    size_t at = 0;

    while (at < text.size) {
        ucs4_t character;
        uint8_t byte;

        if (western && lost_its_space(text, at, out, size)) {
            out[size++] = 0xa0;
            at++;
            continue;
        }
        if (text.data[at] < HIGH) {
            out[size++] = text.data[at++];
            continue;
        }
        at += (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        if ((byte = byte_of(page, character)) == 0 ||
            (byte >= 0xc0 && !may_begin(page, character)))
            return false;
        out[size++] = byte;
    }
    if (western && lost_its_space(text, at, out, size))
        out[size++] = 0xa0;
    *out_size = size;
    return u8_check(out, size) == NULL;
}

/* Check that a conversion is no accident.  The Slovak "PÄŤ" and the Ukrainian "Сі" also convert
 * to valid UTF-8.  So a Latin result needs a lowercase ASCII letter, and any other result needs
 * several letters.  All letters must be in the page's script. */
static bool suits_script(char script, struct slice text)
{
    size_t letters = 0;
    bool lowercase = false;

    for (size_t at = 0; script != 0 && at < text.size;) {
        ucs4_t character;
        struct glyph glyph;

        at += (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        glyph = glyph_of(character);
        lowercase |= character >= 'a' && character <= 'z';
        if (character >= HIGH && glyph.kind == GLYPH_LETTER && glyph.script != script)
            return false;
        if (script == 'L' && character >= 0x180 && character < 0x250 &&
            (character < 0x218 || character > 0x21b))
            return false; /* of Latin Extended-B, these languages use only Ș and Ț */
        letters += character >= HIGH;
    }
    return script == 0 || (script == 'L' ? lowercase : letters >= 3);
}

/* Undo one round of garbling. */
static bool go_back(struct slice text, uint8_t *out, size_t *out_size)
{
    size_t at = blocks_skip_ascii(text.data, 0, text.size);
    ucs4_t second = ' ';
    ucs4_t first;

    if (at == text.size)
        return false;
    /* Most texts are ruled out here, because a non-ASCII byte never occurs alone in UTF-8. */
    at += (size_t)u8_mbtouc(&first, text.data + at, text.size - at);
    if (at < text.size && text.data[at] < HIGH && text.data[at] != ' ')
        return false;
    if (at < text.size)
        (void)u8_mbtouc(&second, text.data + at, text.size - at);
    if (!pages[0].loaded)
        for (size_t i = 0; i < PAGE_COUNT; i++)
            load_page(&pages[i]);
    for (size_t i = 0; i < PAGE_COUNT; i++)
        if (byte_of(&pages[i], first) >= 0xc0 &&
            (second == ' ' || (byte_of(&pages[i], second) & 0xc0) == 0x80) &&
            turn_back(&pages[i], text, out, out_size) &&
            suits_script(known_pages[i].script, slice_of(out, *out_size)))
            return true;
    return false;
}

bool garbled_text(struct slice text, uint8_t *out, size_t *out_size)
{
    return go_back(text, out, out_size) && has_words(slice_of(out, *out_size));
}

/* Undo garbling until the text is plausible.  Return the cell itself if it never is. */
static struct slice repair(struct garbled *garbled, struct slice cell, uint8_t *out)
{
    struct slice text = cell;
    size_t size;

    for (int i = 0; i < GARBLED_MAX && go_back(text, garbled->again, &size); i++) {
        memcpy(out, garbled->again, size);
        text = slice_of(out, size);
        if (has_words(text))
            return text;
    }
    return cell;
}

/* Detect garbled text that lost a byte and cannot be repaired, such as "MarÃa".  No real word
 * has a capital Ã after a lowercase letter. */
static bool seems_garbled(struct slice text)
{
    for (size_t at = 0; at + 1 < text.size; at++)
        if (text.data[at + 1] == 0x83 && text.data[at] == 0xc3)
            return at > 0 && text.data[at - 1] >= 'a' && text.data[at - 1] <= 'z';
    return false;
}

static void tell(const struct csv_row *row, struct slice was, struct slice is,
                 struct notices *notices)
{
    notices_add(notices, row->line, NULL, "text-repaired",
                "%.*s was garbled by another program and is read as %.*s",
                was.size > 80 ? 80 : (int)was.size, (const char *)was.data,
                is.size > 80 ? 80 : (int)is.size, (const char *)is.data);
}

const struct csv_row *garbled_repair(struct garbled *garbled, const struct csv_row *row,
                                     struct notices *notices)
{
    struct csv_row *out = &garbled->row;
    bool any = false;
    const bool telling = notices != NULL && row->line > garbled->told;
    size_t size = 0;

    if (garbled->off || row->broken[0] != '\0')
        return row;
    for (size_t i = 0; i < row->count; i++) {
        const struct slice cell = row->cells[i];
        struct slice text;
        uint8_t *intact;

        if (cell.size == 0 || blocks_skip_ascii(cell.data, 0, cell.size) == cell.size)
            continue;
        intact = memo_of(&garbled->intact, i, cell);
        text = *intact ? cell : repair(garbled, cell, garbled->texts + size);
        if (text.data == cell.data) {
            const bool suspect = !*intact && seems_garbled(cell);

            *intact = !suspect;
            garbled->whole++;
            garbled->any |= suspect;
            if (telling && suspect)
                notices_add(notices, row->line, NULL, "text-garbled",
                            "%.*s seems to have been garbled by another program. Type it again",
                            cell.size > 80 ? 80 : (int)cell.size, (const char *)cell.data);
            continue;
        }
        if (!any)
            *out = *row;
        any = garbled->any = true;
        out->cells[i] = text;
        size += text.size;
        if (telling)
            tell(row, cell, text, notices);
    }
    if (telling)
        garbled->told = row->line;
    return any ? out : row;
}
