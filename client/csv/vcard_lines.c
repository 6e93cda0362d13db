/* SPDX-License-Identifier: MPL-2.0 */
/* vcard_lines.c - Parse lines of the format "group.NAME;PARAMETER=x:value". */
#include "client/csv/vcard_lines.h"

#include <stdlib.h>
#include <string.h>

#define HEAD_SIZE_MAX 1024 /* of a name with its parameters */
#define UNIT_SEPARATOR 0x1f

/* --- names and parameters ----------------------------------------------------------------- */

/* Copy the text before the colon in capitals, without quotes and without spaces in parameters.
 * Return the offset of the value, or 0 if there is no colon. */
static size_t copy_head(struct slice line, char out[HEAD_SIZE_MAX])
{
    bool in_parameters = false;
    bool quoted = false;
    size_t size = 0;

    for (size_t at = 0; at < line.size && at < HEAD_SIZE_MAX; at++) {
        const uint8_t byte = line.data[at];

        if (byte == ':' && !quoted) {
            out[size] = '\0';
            return at + 1;
        }
        in_parameters |= byte == ';';
        if (byte == '"')
            quoted = !quoted;
        else if (!in_parameters || (byte != ' ' && byte != '\t'))
            out[size++] = (char)(byte >= 'a' && byte <= 'z' ? byte - 'a' + 'A' : byte);
    }
    return 0;
}

/* Version 2.1 writes a parameter's value without its name, so most values are taken alone. */
static void take_parameter(const char *text, struct vcard_property *property)
{
    const char *const equals = strchr(text, '=');
    const char *const value = equals == NULL ? text : equals + 1;

    if (strncmp(text, "CHARSET=", 8) == 0)
        (void)snprintf(property->charset, sizeof property->charset, "%s", value);
    else if (strncmp(text, "PREF=", 5) == 0)
        property->rank = (int)(strtoul(value, NULL, 10) % VCARD_RANK_NONE);
    else if (strcmp(value, "PREF") == 0)
        property->rank = 1;
    else if (strncmp(text, "X-APPLE-OMIT-YEAR=", 18) == 0)
        (void)snprintf(property->omitted_year, sizeof property->omitted_year, "%.4s", value);
    property->is_voice |= strcmp(value, "VOICE") == 0 || strcmp(value, "CELL") == 0;
    property->is_fax |= strcmp(value, "FAX") == 0;
    property->is_quoted |= strcmp(value, "QUOTED-PRINTABLE") == 0;
    property->is_base64 |= strcmp(value, "BASE64") == 0 || strcmp(text, "ENCODING=B") == 0;
}

/* Read the name and the parameters.  Return the offset of the value, or 0 if there is none. */
static size_t read_head(struct slice line, struct vcard_property *property)
{
    char head[HEAD_SIZE_MAX];
    const size_t value_at = copy_head(line, head);
    char *rest = head;
    const char *name;

    if (value_at == 0)
        return 0;
    name = strsep(&rest, ";");
    if (name[strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.")] != '\0')
        return 0;
    if (strchr(name, '.') != NULL)
        name = strrchr(name, '.') + 1;
    (void)snprintf(property->name, sizeof property->name, "%.31s", name);
    while (rest != NULL)
        take_parameter(strsep(&rest, ";,"), property);
    return value_at;
}

/* --- values ------------------------------------------------------------------------------- */

static int hex_digit(uint8_t byte)
{
    if (byte >= '0' && byte <= '9')
        return byte - '0';
    byte |= 0x20;
    return byte >= 'a' && byte <= 'f' ? byte - 'a' + 10 : -1;
}

/* Keep the semicolons between parts distinct from the encoded ones, which are text.  If all are
 * encoded, the writer has encoded the value as a whole, and they still separate its parts. */
static void mark_parts(uint8_t *text, size_t size, struct vcard_property *property)
{
    if ((strcmp(property->name, "N") != 0 && strcmp(property->name, "ADR") != 0 &&
         strcmp(property->name, "ORG") != 0) ||
        (memmem(text, size, "=3B", 3) == NULL && memmem(text, size, "=3b", 3) == NULL))
        return;
    for (size_t at = 0; at < size; at++)
        if (text[at] == ';' && (at == 0 || text[at - 1] != '\\'))
            text[at] = property->separator = UNIT_SEPARATOR;
}

/* Decode quoted-printable text in place, and return its new size. */
static size_t unquote(uint8_t *text, size_t size)
{
    size_t kept = 0;

    for (size_t at = 0; at < size; at++) {
        if (text[at] == '=' && size - at > 2 && hex_digit(text[at + 1]) >= 0 &&
            hex_digit(text[at + 2]) >= 0) {
            text[kept++] = (uint8_t)(hex_digit(text[at + 1]) * 16 + hex_digit(text[at + 2]));
            at += 2;
        } else {
            text[kept++] = text[at];
        }
    }
    return kept;
}

/* --- lines -------------------------------------------------------------------------------- */

static enum status peek(struct vcard_lines *lines)
{
    const enum status status =
        lines->has_piece ? OK : csv_lines_take(&lines->lines, &lines->piece);

    lines->has_piece = status == OK;
    return status;
}

static bool piece_begins(const struct vcard_lines *lines, const char *with)
{
    return lines->piece.text_size >= strlen(with) &&
           strncasecmp((const char *)lines->piece.data, with, strlen(with)) == 0;
}

/* Append the next line of the file, without its first skipped bytes. */
static enum status append(struct vcard_lines *lines, size_t skipped,
                          struct vcard_property *property)
{
    enum status status;

    while ((status = peek(lines)) == OK) {
        const size_t size = lines->piece.text_size - skipped;
        const size_t room = sizeof lines->text - lines->size;

        memcpy(lines->text + lines->size, lines->piece.data + skipped,
               size < room ? size : room);
        lines->size += size < room ? size : room;
        property->is_cut |= size > room;
        lines->has_piece = false;
        if (lines->piece.ends_line)
            break;
        skipped = 0;
    }
    return status;
}

/* Join a line with its continuations.  These begin with a space, or follow a quoted-printable
 * line that ends with "=".  In version 2.1, that space is part of the value. */
static enum status unfold(struct vcard_lines *lines, struct vcard_property *property,
                          size_t *out_value_at)
{
    /* Files that were joined have a byte order mark before each card. */
    size_t skipped = piece_begins(lines, "\xef\xbb\xbf") ? 3 : 0;
    enum status status;

    *out_value_at = 0;
    lines->size = 0;
    do {
        const size_t before = lines->size;

        status = append(lines, skipped, property);
        if (*out_value_at == 0 && before < HEAD_SIZE_MAX)
            *out_value_at = read_head(slice_of(lines->text, lines->size), property);
        if (status != OK || (status = peek(lines)) != OK)
            break;
        skipped = piece_begins(lines, " ") || piece_begins(lines, "\t");
        if (property->is_quoted && lines->size > before &&
            lines->text[lines->size - 1] == '=') {
            lines->size--;
            skipped = 0;
            if (piece_begins(lines, "END:VCARD"))
                break;
        } else if (skipped == 0) {
            break;
        } else if (lines->is_version_2 && *out_value_at != 0) {
            skipped = 0;
        }
    } while (true);
    return status == NOT_FOUND ? OK : status;
}

enum status vcard_lines_next(struct vcard_lines *lines, struct vcard_property *out_property)
{
    enum status status;
    size_t value_at;

    do {
        if ((status = peek(lines)) != OK)
            return status;
        *out_property = (struct vcard_property){ .line = lines->lines.piece_line,
                                                 .rank = VCARD_RANK_NONE,
                                                 .separator = ';' };
        if ((status = unfold(lines, out_property, &value_at)) != OK)
            return status;
        /* DOS programs end a file with Ctrl-Z. */
        while (lines->size > value_at &&
               memchr(" \t\x1a", lines->text[lines->size - 1], 4) != NULL)
            lines->size--;
    } while (lines->size == 0);
    if (out_property->is_quoted) {
        mark_parts(lines->text + value_at, lines->size - value_at, out_property);
        lines->size = value_at + unquote(lines->text + value_at, lines->size - value_at);
    }
    out_property->value = slice_of(lines->text + value_at, lines->size - value_at);
    return OK;
}
