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
#define SUBSTITUTE 0x1a /* ASCII's marker for a lost character; invalid in every field */
#define TEXT_SIZE (4 * BLOCK_SIZE)

/* --- finding ------------------------------------------------------------------------------ */

struct tally {
    uint64_t characters; /* valid multibyte characters */
    uint64_t faults;     /* runs of invalid bytes */
    bool in_fault;
};

/* Count the complete characters in this block.  Return the offset where they end. */
static size_t count(struct tally *tally, const uint8_t *data, size_t size, bool end)
{
    size_t at = 0;

    for (;;) {
        const size_t next = blocks_skip_ascii(data, at, size);
        ucs4_t character;
        int step;

        tally->in_fault &= next == at;
        at = next;
        if (at == size || (!end && size - at < CHARACTER_MAX))
            return at;
        step = u8_mbtoucr(&character, data + at, size - at);
        tally->characters += step > 0;
        tally->faults += step <= 0 && !tally->in_fault;
        tally->in_fault = step <= 0;
        at += step > 0 ? (size_t)step : 1;
    }
}

/* Detect UTF-16.  Column names start in ASCII, so every second byte is 0 there. */
static const char *utf16_of(const uint8_t *data, size_t size, bool *out_marked)
{
    const unsigned mark = size < 2 ? 0 : (unsigned)(data[0] << 8 | data[1]);

    *out_marked = mark == 0xfffe || mark == 0xfeff;
    if (*out_marked)
        return mark == 0xfffe ? "UTF-16LE" : "UTF-16BE";
    if (size < 4)
        return NULL;
    if (data[0] != 0 && data[1] == 0 && data[2] != 0 && data[3] == 0)
        return "UTF-16LE";
    return data[0] == 0 && data[1] != 0 && data[2] == 0 && data[3] != 0 ? "UTF-16BE" : NULL;
}

enum status csv_encoding_find(const struct csv_source *source, const char **out_name,
                              bool *out_marked)
{
    static const uint8_t mark[] = { 0xef, 0xbb, 0xbf };
    struct blocks blocks = { .source = source };
    struct tally tally = { 0 };
    bool first = true;
    bool end = false;
    enum status status;

    while (!end) {
        if ((status = blocks_fill(&blocks, &end)) != OK)
            return status;
        if (first && (*out_name = utf16_of(blocks.data, blocks.size, out_marked)) != NULL)
            return OK;
        if (first)
            *out_marked =
                blocks.size >= sizeof mark && memcmp(blocks.data, mark, sizeof mark) == 0;
        first = false;
        blocks_keep_from(&blocks, count(&tally, blocks.data, blocks.size, end));
    }
    /* More faults than characters mean another encoding.  Otherwise the faults are errors in
     * single rows. */
    *out_name = *out_marked || tally.faults <= tally.characters ? "UTF-8" : NULL;
    return OK;
}

/* --- opening ------------------------------------------------------------------------------ */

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
        encoding.decoder = iconv_open("UTF-8", name);
        if (encoding.decoder == (iconv_t)-1)
            return UNSUPPORTED;
        encoding.encoder = iconv_open(name, "UTF-8");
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
static size_t decode(const struct csv_encoding *encoding, uint8_t *data, size_t size, bool end,
                     char out[TEXT_SIZE], size_t *out_size)
{
    const size_t unit = is_utf16(encoding) ? 2 : 1;
    char *in = (char *)data;
    char *text = out;
    size_t left = size;
    size_t room = TEXT_SIZE;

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
    *out_size = TEXT_SIZE - room;
    return size - left;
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
            blocks_keep_from(&blocks,
                             decode(encoding, blocks.data, blocks.size, end, text, &size));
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
        size_t room = sizeof out;
        const size_t done = iconv(encoding->encoder, &in, &left, &at, &room);
        ucs4_t character;
        int step;

        (void)fwrite(out, 1, sizeof out - room, stream);
        if (done != (size_t)-1 || errno == E2BIG)
            continue;
        step = u8_mbtouc(&character, (const uint8_t *)in, left);
        (void)putc(character == 0xfffd ? encoding->lost : '?', stream);
        in += step;
        left -= (size_t)step;
    }
}
