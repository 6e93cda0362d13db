/* SPDX-License-Identifier: MPL-2.0 */
/* encoding.c - Detect Unicode encodings, and convert text block by block with iconv. */
#include "client/csv/encoding.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistr.h>

#include "client/base/temporary.h"
#include "client/csv/blocks.h"

#define CHARACTER_MAX 4
#define SUBSTITUTE 0x1a   /* ASCII's marker for a lost character; invalid in every field */
#define SURE_CHARACTERS 4 /* fewer can be valid UTF-8 by chance */
#define SETTLED_RUNS 10000
#define SHIFT_SIZE_MAX 16
#define TEXT_SIZE (4 * BLOCK_SIZE)

/* --- finding ------------------------------------------------------------------------------ */

/* A run is a series of non-ASCII bytes.  In East Asian and Thai encodings, parts of a run are
 * often valid UTF-8 by chance, so only the characters of runs that are wholly valid and keep to
 * one alphabet count. */
struct tally {
    uint64_t characters;
    uint64_t runs;   /* that have those characters */
    uint64_t faults; /* runs that have an invalid byte */
    uint64_t in_run; /* characters counted for the current run */
    ucs4_t last;     /* the character before, in this run */
    bool spoiled;    /* the current run does not count */
    bool in_fault;
};

static bool changes_alphabet(ucs4_t a, ucs4_t b)
{
    const ucs4_t greek = 0x370; /* the alphabets from here on have two bytes in UTF-8 */
    const ucs4_t end = 0x800;

    return a < end && b < end && (a >= greek || b >= greek) && a >> 8 != b >> 8;
}

/* Count the complete characters in this block.  Return the offset where they end. */
static size_t count(struct tally *tally, const uint8_t *data, size_t size, bool end)
{
    size_t at = 0;

    for (;;) {
        const size_t next = blocks_skip_ascii(data, at, size);
        ucs4_t character;
        int step;

        if (next != at) {
            tally->in_fault = false;
            tally->spoiled = false;
            tally->in_run = 0;
        }
        at = next;
        if (at == size || (!end && size - at < CHARACTER_MAX))
            return at;
        step = u8_mbtoucr(&character, data + at, size - at);
        at += step > 0 ? (size_t)step : 1;
        if (step > 0 && !tally->spoiled &&
            (tally->in_run == 0 || !changes_alphabet(tally->last, character))) {
            tally->last = character;
            tally->characters++;
            tally->runs += tally->in_run++ == 0;
            continue;
        }
        tally->characters -= tally->in_run;
        tally->runs -= tally->in_run > 0;
        tally->in_run = 0;
        tally->spoiled = true;
        tally->faults += step <= 0 && !tally->in_fault;
        tally->in_fault |= step <= 0;
    }
}

/* Check whether the evidence is so one-sided that the rest of the file need not be read. */
static bool is_settled(const struct tally *tally)
{
    return (tally->faults == 0 && tally->runs >= SETTLED_RUNS) ||
           (tally->faults >= SETTLED_RUNS && tally->faults > 8 * tally->runs);
}

const char *csv_encoding_utf16(struct slice begin, bool *out_marked)
{
    const uint8_t *const data = begin.data;
    const unsigned mark = begin.size < 2 ? 0 : (unsigned)(data[0] << 8 | data[1]);
    size_t ascii[2] = { 0, 0 }; /* characters that are ASCII in each byte order */
    size_t zeros = 0;

    *out_marked = mark == 0xfffe || mark == 0xfeff;
    if (*out_marked)
        return mark == 0xfffe ? "UTF-16LE" : "UTF-16BE";
    for (size_t at = 0; at + 1 < begin.size; at += 2) {
        zeros += data[at] == 0 || data[at + 1] == 0;
        for (size_t i = 0; i < 2; i++)
            ascii[i] += data[at + 1 - i] == 0 && data[at + i] >= '\t' && data[at + i] < 0x7f;
    }
    for (size_t i = 0; i < 2; i++)
        if (ascii[i] >= 2 && ascii[i] * 16 >= begin.size && ascii[i] * 3 > zeros * 2)
            return i == 0 ? "UTF-16LE" : "UTF-16BE";
    return NULL;
}

enum status csv_encoding_find(const struct csv_source *source, struct csv_found *out_found)
{
    struct blocks blocks = { .source = source };
    struct csv_found found = { 0 };
    struct tally tally = { 0 };
    enum status status;
    bool shifts;
    bool end;

    if ((status = blocks_fill(&blocks, &end)) != OK)
        return status;
    found.name = csv_encoding_utf16(slice_of(blocks.data, blocks.size), &found.marked);
    found.marked |= blocks.size >= 3 && memcmp(blocks.data, "\xef\xbb\xbf", 3) == 0;
    shifts = memmem(blocks.data, blocks.size, "\x1b$B", 3) != NULL;
    while (found.name == NULL) {
        blocks_keep_from(&blocks, count(&tally, blocks.data, blocks.size, end));
        if (end || is_settled(&tally))
            break;
        if ((status = blocks_fill(&blocks, &end)) != OK)
            return status;
    }
    found.sure = tally.faults == 0 && (found.marked || tally.characters >= SURE_CHARACTERS);
    /* More faults than valid runs mean another encoding.  Otherwise the faults are errors in
     * single rows. */
    if (found.name == NULL && shifts && tally.characters == 0)
        found.name = "ISO-2022-JP";
    else if (found.name == NULL && (found.marked || tally.faults <= tally.runs))
        found.name = "UTF-8";
    *out_found = found;
    return OK;
}

/* --- opening ------------------------------------------------------------------------------ */

const char *csv_encoding_superset(const char *name)
{
    /* The names are in lower case, without punctuation. */
    static const char *const supersets[][2] = {
        { "shiftjis", "CP932" },   { "sjis", "CP932" },       { "xsjis", "CP932" },
        { "windows932", "CP932" }, { "euckr", "CP949" },      { "ksc56011987", "CP949" },
        { "windows949", "CP949" }, { "gb2312", "GBK" },       { "euccn", "GBK" },
        { "big5", "CP950" },       { "windows950", "CP950" }, { "tis620", "CP874" },
        { "iso885911", "CP874" },  { "iso88591", "CP1252" },  { "latin1", "CP1252" },
        { "iso88599", "CP1254" },
    };
    char plain[CSV_ENCODING_NAME_SIZE];
    size_t size = 0;

    for (const char *at = name; *at != '\0' && size < sizeof plain - 1; at++)
        if (strchr("-_ ", *at) == NULL)
            plain[size++] = (char)(*at >= 'A' && *at <= 'Z' ? *at - 'A' + 'a' : *at);
    plain[size] = '\0';
    for (size_t i = 0; i < COUNT_OF(supersets); i++)
        if (strcmp(plain, supersets[i][0]) == 0)
            return supersets[i][1];
    return name;
}

static size_t convert_byte(iconv_t converter, uint8_t byte, char out[8])
{
    char *in = (char *)&byte;
    char *at = out;
    size_t in_size = 1;
    size_t out_size = 8;

    (void)iconv(converter, NULL, NULL, NULL, NULL);
    if (iconv(converter, &in, &in_size, &at, &out_size) == (size_t)-1)
        return 0;
    return (size_t)(at - out);
}

/* Find a byte that is invalid in this encoding, so that it is read back as a lost character. */
static uint8_t lost_byte(iconv_t decoder)
{
    char text[8];

    for (unsigned byte = 0x80; byte <= 0xff; byte++)
        if (convert_byte(decoder, (uint8_t)byte, text) == 0 && errno == EILSEQ)
            return (uint8_t)byte;
    return SUBSTITUTE;
}

bool csv_encoding_is_utf8(const struct csv_encoding *encoding)
{
    return strcasecmp(encoding->name, "UTF-8") == 0 || strcasecmp(encoding->name, "UTF8") == 0;
}

static bool is_utf16(const struct csv_encoding *encoding)
{
    return strncasecmp(encoding->name, "UTF-16", 6) == 0;
}

enum status csv_encoding_open(const char *name, bool marked, struct csv_encoding *out_encoding)
{
    struct csv_encoding encoding = { .marked = marked, .lost = 0 };
    char text[8];

    if (name[0] == '\0' || strlen(name) >= sizeof encoding.name)
        return UNSUPPORTED;
    (void)snprintf(encoding.name, sizeof encoding.name, "%s", name);
    if (!csv_encoding_is_utf8(&encoding)) {
        encoding.decoder = iconv_open("UTF-8", csv_encoding_superset(name));
        if (encoding.decoder == (iconv_t)-1)
            return UNSUPPORTED;
        encoding.encoder = iconv_open(csv_encoding_superset(name), "UTF-8");
        encoding.open = encoding.encoder != (iconv_t)-1;
        if (!encoding.open) {
            (void)iconv_close(encoding.decoder);
            return UNSUPPORTED;
        }
        if (!is_utf16(&encoding) &&
            (convert_byte(encoding.decoder, ',', text) != 1 || text[0] != ',')) {
            csv_encoding_close(&encoding);
            return UNSUPPORTED;
        }
        encoding.lost = is_utf16(&encoding) ? 0 : lost_byte(encoding.decoder);
        (void)iconv(encoding.decoder, NULL, NULL, NULL, NULL);
    }
    *out_encoding = encoding;
    return OK;
}

void csv_encoding_close(struct csv_encoding *encoding)
{
    if (encoding->open) {
        (void)iconv_close(encoding->decoder);
        (void)iconv_close(encoding->encoder);
    }
    memset(encoding, 0, sizeof *encoding);
}

/* --- reading ------------------------------------------------------------------------------ */

/* Decode the complete characters.  At the end of the source, also decode the remainder.  Return
 * the number of bytes consumed. */
static size_t decode(const struct csv_encoding *encoding, const uint8_t *data, size_t size,
                     bool end, char *out, size_t capacity, size_t *out_size)
{
    const size_t unit = is_utf16(encoding) ? 2 : 1;
    char *in = (char *)(uintptr_t)data;
    char *text = out;
    size_t left = size;
    size_t room = capacity;

    while (left > 0 && room >= 16) {
        size_t step;

        if (iconv(encoding->decoder, &in, &left, &text, &room) != (size_t)-1)
            continue;
        if (errno == E2BIG || (errno == EINVAL && !end))
            break;
        (void)iconv(encoding->decoder, NULL, NULL, &text, &room);
        memcpy(text, CSV_LOST, sizeof CSV_LOST - 1);
        text += sizeof CSV_LOST - 1;
        room -= sizeof CSV_LOST - 1;
        step = left < unit ? left : unit;
        in += step;
        left -= step;
    }
    /* Some decoders hold a letter back until they know what follows. */
    if (end && left == 0)
        (void)iconv(encoding->decoder, NULL, NULL, &text, &room);
    *out_size = capacity - room;
    return size - left;
}

size_t csv_encoding_read(const struct csv_encoding *encoding, struct slice text, uint8_t *out,
                         size_t out_size)
{
    size_t size;

    (void)decode(encoding, text.data, text.size, true, (char *)out, out_size, &size);
    return size;
}

enum status csv_encoding_decode(const struct csv_source *source,
                                const struct csv_encoding *encoding, int fd, uint64_t *out_size,
                                bool *out_reading)
{
    struct blocks blocks = { .source = source };
    char text[TEXT_SIZE];
    uint64_t written = 0;
    bool end = false;
    size_t size;

    while (!end || blocks.size > 0) {
        enum status status = blocks_fill(&blocks, &end);

        *out_reading = status != OK;
        if (status == OK) {
            blocks_keep_from(&blocks, decode(encoding, blocks.data, blocks.size, end, text,
                                             sizeof text, &size));
            status = temporary_write(fd, text, size, written);
        }
        if (status != OK)
            return status;
        written += size;
    }
    *out_size = written;
    return OK;
}

/* --- writing ------------------------------------------------------------------------------ */

void csv_encoding_begin(FILE *stream, const struct csv_encoding *encoding)
{
    if (csv_encoding_is_utf8(encoding) && encoding->marked)
        (void)fputs("\xef\xbb\xbf", stream);
    else if (is_utf16(encoding))
        csv_encoding_write(stream, encoding, slice_of_text("\xef\xbb\xbf"));
}

void csv_encoding_write(FILE *stream, const struct csv_encoding *encoding, struct slice text)
{
    char *in = (char *)(uintptr_t)text.data;
    size_t left = text.size;
    char out[1024];

    if (!encoding->open) {
        (void)fwrite(text.data, 1, text.size, stream);
        return;
    }
    (void)iconv(encoding->encoder, NULL, NULL, NULL, NULL);
    while (left > 0) {
        char *at = out;
        size_t room = sizeof out - SHIFT_SIZE_MAX;
        const bool lacking =
            iconv(encoding->encoder, &in, &left, &at, &room) == (size_t)-1 && errno != E2BIG;
        ucs4_t character;
        int step;

        /* An encoding with shift sequences must return to ASCII. */
        room += SHIFT_SIZE_MAX;
        (void)iconv(encoding->encoder, NULL, NULL, &at, &room);
        (void)fwrite(out, 1, sizeof out - room, stream);
        if (!lacking)
            continue;
        step = u8_mbtouc(&character, (const uint8_t *)in, left);
        (void)putc(character == 0xfffd ? encoding->lost : '?', stream);
        in += step;
        left -= (size_t)step;
    }
}
