/* SPDX-License-Identifier: MPL-2.0 */
/* vcard.c - Collect the properties of each card in cells, and write them as a row. */
#include "client/csv/vcard.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/base/interrupt.h"
#include "client/csv/vcard_lines.h"
#include "client/csv/write.h"
#include "proto/base/text_add.h"

#define CELL_SIZE (VCARD_LINE_SIZE_MAX * 3 + 16) /* a byte can become three in UTF-8 */

/* The cells before COLUMN_COUNT are the columns. */
enum cell {
    NAME,
    KIND,
    EMAIL,
    PHONE,
    CITY,
    COUNTRY,
    LANGUAGE,
    NOTES,
    STREET,
    REGION,
    POSTAL_CODE,
    COMPANY,
    TITLE,
    BIRTHDAY,
    WEBSITE,
    CATEGORIES,
    OTHER_EMAILS,
    OTHER_PHONES,
    FAX,
    COLUMN_COUNT,
    FAMILY = COLUMN_COUNT,
    GIVEN,
    MIDDLE,
    CARD_KIND,
    CELL_COUNT
};

static const char *const column_names[COLUMN_COUNT] = {
    "name",        "kind",         "email",        "phone",    "city",
    "country",     "language",     "notes",        "street",   "region",
    "postal_code", "employer",     "job_title",    "birthday", "website",
    "categories",  "other_emails", "other_phones", "fax",
};

/* The properties that are imported, and the cell that each one fills. */
static const struct {
    const char *name;
    enum cell cell;
} properties[] = {
    { "FN", NAME },
    { "N", FAMILY },
    { "EMAIL", EMAIL },
    { "TEL", PHONE },
    { "ADR", STREET },
    { "LANG", LANGUAGE },
    { "NOTE", NOTES },
    { "ORG", COMPANY },
    { "TITLE", TITLE },
    { "BDAY", BIRTHDAY },
    { "URL", WEBSITE },
    { "CATEGORIES", CATEGORIES },
    { "KIND", CARD_KIND },
    { "X-ADDRESSBOOKSERVER-KIND", CARD_KIND },
    { "X-ABSHOWAS", CARD_KIND },
};

struct text {
    size_t size;
    int rank; /* of the property that it came from */
    uint8_t data[CELL_SIZE];
};

struct parser {
    struct vcard_file *file;
    const struct csv_encoding *fallback; /* NULL during the survey */
    FILE *stream;                        /* NULL during the survey */
    struct csv_encoding declared;        /* the last CHARSET */
    struct vcard_lines lines;
    uint64_t card_line; /* where the current card begins */
    size_t depth;       /* 0 between cards, 2 or more in the card of an AGENT */
    bool after_agent;
    enum cell last; /* the cell of the last property; CELL_COUNT if that was skipped */
    bool overflow;
    struct text value; /* of the current property, in UTF-8 */
    struct text part;  /* of that value, without escapes */
    struct text cells[CELL_COUNT];
};

static enum status refuse(struct parser *parser, const char *problem, uint64_t line)
{
    char *const reason = parser->file->reason;

    (void)snprintf(reason, VCARD_REASON_SIZE, _("line %llu: "), (unsigned long long)line);
    text_add(reason, VCARD_REASON_SIZE, "%s", problem);
    return INVALID;
}

/* --- values ------------------------------------------------------------------------------- */

static struct slice slice_in(const struct text *text)
{
    return slice_of(text->data, text->size);
}

static bool is_word(struct slice text, const char *word)
{
    return text.size == strlen(word) &&
           strncasecmp((const char *)text.data, word, text.size) == 0;
}

static void add(struct parser *parser, struct text *text, const char *separator,
                struct slice more)
{
    const size_t gap = text->size > 0 ? strlen(separator) : 0;

    if (more.size == 0)
        return;
    if (gap + more.size > sizeof text->data - text->size) {
        parser->overflow = true;
        return;
    }
    memcpy(text->data + text->size, separator, gap);
    memcpy(text->data + text->size + gap, more.data, more.size);
    text->size += gap + more.size;
}

static void keep_undeclared(struct vcard_file *file, struct slice value)
{
    const size_t room = sizeof file->undeclared - file->undeclared_size;
    const size_t size = value.size < 256 ? value.size : 256;

    if (size >= room)
        return;
    memcpy(file->undeclared + file->undeclared_size, value.data, size);
    file->undeclared_size += size;
    file->undeclared[file->undeclared_size++] = '\n';
}

/* Convert the value to UTF-8.  This comes before the escapes, because a byte of an East Asian
 * character can look like a backslash. */
static enum status decode(struct parser *parser, const struct vcard_property *property)
{
    const struct csv_encoding *encoding = NULL;

    if (property->charset[0] != '\0' && (property->is_quoted || !parser->file->decoded)) {
        if (strcmp(property->charset, parser->declared.name) != 0) {
            csv_encoding_close(&parser->declared);
            if (csv_encoding_open(property->charset, false, &parser->declared) != OK)
                return refuse(parser, _("this system does not know the encoding in CHARSET"),
                              property->line);
        }
        encoding = &parser->declared;
    } else if (u8_check(property->value.data, property->value.size) != NULL) {
        encoding = parser->fallback;
        if (parser->stream == NULL)
            keep_undeclared(parser->file, property->value);
    }
    parser->value.size = 0;
    if (encoding != NULL && encoding->open)
        parser->value.size = csv_encoding_read(encoding, property->value, parser->value.data,
                                               sizeof parser->value.data);
    else
        add(parser, &parser->value, "", property->value);
    return OK;
}

/* Take the text up to an unescaped separator, without escapes and surrounding spaces.  The
 * result is valid until the next call.  Since version 3.0, a part of N is a list of names. */
static struct slice take_part(struct parser *parser, struct slice *rest, int separator)
{
    const char *const escaped = parser->lines.is_version_2 ? ";" : "nN\\,;:\"";
    const bool is_list = parser->last == FAMILY && !parser->lines.is_version_2;
    uint8_t *const out = parser->part.data;
    size_t size = 0;
    size_t at = 0;

    while (at < rest->size) {
        uint8_t byte = rest->data[at++];

        if (byte == separator)
            break;
        if (byte == '\\' && at < rest->size &&
            memchr(escaped, rest->data[at], strlen(escaped)) != NULL) {
            byte = rest->data[at++];
            byte = byte == 'n' || byte == 'N' ? '\n' : byte;
        } else if (byte == ',' && is_list) {
            if (at < rest->size && rest->data[at] == ' ')
                continue;
            byte = ' ';
        }
        if (byte != '\r' && (size > 0 || (byte != ' ' && byte != '\n')))
            out[size++] = byte;
    }
    while (size > 0 && (out[size - 1] == ' ' || out[size - 1] == '\n'))
        size--;
    *rest = slice_of(rest->data + at, rest->size - at);
    return slice_of(out, size);
}

static struct slice without_scheme(struct slice text, const char *scheme)
{
    const size_t size = strlen(scheme);

    return text.size >= size && is_word(slice_of(text.data, size), scheme)
               ? slice_of(text.data + size, text.size - size)
               : text;
}

/* --- properties --------------------------------------------------------------------------- */

/* Keep the preferred value, or else the first.  Add the other value to others, unless that is
 * NULL. */
static void prefer(struct parser *parser, struct text *cell, struct text *others, int rank,
                   struct slice value)
{
    const bool better = cell->size == 0 || rank < cell->rank;

    if (value.size == 0)
        return;
    if (others != NULL && !slice_equal(value, slice_in(cell)))
        add(parser, others, ", ", better ? slice_in(cell) : value);
    if (better) {
        cell->size = 0;
        cell->rank = rank;
        add(parser, cell, "", value);
    }
}

/* Spread the parts of N or ADR over cells.  All parts come from the same property, so that a
 * city is never paired with the country of another address. */
static void take_parts(struct parser *parser, const enum cell *cells, size_t count,
                       const struct vcard_property *property)
{
    const int rank = property->rank;
    struct slice rest = slice_in(&parser->value);
    bool any = false;
    bool known = false;

    for (size_t i = 0; i < count; i++) {
        any |= take_part(parser, &rest, property->separator).size > 0;
        known |= parser->cells[cells[i]].size > 0;
    }
    if (!any || (known && rank >= parser->cells[cells[0]].rank))
        return;
    for (size_t i = 0; i < count; i++)
        parser->cells[cells[i]].size = 0;
    parser->cells[cells[0]].rank = rank;
    rest = slice_in(&parser->value);
    for (size_t i = 0; i < count; i++)
        add(parser, &parser->cells[cells[i]], ", ",
            take_part(parser, &rest, property->separator));
}

static void take_phone(struct parser *parser, const struct vcard_property *property,
                       struct slice number)
{
    struct text *const cells = parser->cells;
    const bool is_both = property->is_fax && property->is_voice;

    prefer(parser, &cells[property->is_fax && !is_both ? FAX : PHONE], &cells[OTHER_PHONES],
           property->rank, number);
    if (is_both)
        prefer(parser, &cells[FAX], NULL, VCARD_RANK_NONE, number);
}

/* Write a date whose year is only a placeholder as version 4.0 does: --MM-DD. */
static void take_birthday(struct parser *parser, const struct vcard_property *property,
                          struct slice date)
{
    char text[sizeof "--MM-DD"];

    if (property->omitted_year[0] != '\0' && date.size >= 8 &&
        memcmp(date.data, property->omitted_year, 4) == 0) {
        const size_t dash = date.data[4] == '-' && date.size >= 10;

        (void)snprintf(text, sizeof text, "--%.2s-%.2s", (const char *)date.data + 4 + dash,
                       (const char *)date.data + 6 + 2 * dash);
        date = slice_of_text(text);
    }
    prefer(parser, &parser->cells[BIRTHDAY], NULL, property->rank, date);
}

static void take_value(struct parser *parser, enum cell cell,
                       const struct vcard_property *property)
{
    static const enum cell name[] = { FAMILY, GIVEN, MIDDLE };
    static const enum cell address[] = { STREET, STREET,      STREET, CITY,
                                         REGION, POSTAL_CODE, COUNTRY };
    struct text *const cells = parser->cells;
    struct slice rest = slice_in(&parser->value);

    if (cell == FAMILY)
        take_parts(parser, name, COUNT_OF(name), property);
    else if (cell == STREET)
        take_parts(parser, address, COUNT_OF(address), property);
    else if (cell == NOTES || cell == CATEGORIES)
        add(parser, &cells[cell], cell == NOTES ? "\n" : ",", take_part(parser, &rest, EOF));
    else if (cell == EMAIL)
        prefer(parser, &cells[EMAIL], &cells[OTHER_EMAILS], property->rank,
               without_scheme(take_part(parser, &rest, EOF), "mailto:"));
    else if (cell == PHONE)
        take_phone(parser, property, without_scheme(take_part(parser, &rest, EOF), "tel:"));
    else if (cell == BIRTHDAY)
        take_birthday(parser, property, take_part(parser, &rest, EOF));
    else
        prefer(parser, &cells[cell], NULL, property->rank,
               take_part(parser, &rest, cell == COMPANY ? property->separator : EOF));
}

static enum status take_property(struct parser *parser, const struct vcard_property *property)
{
    enum status status;

    if (strcmp(property->name, "VERSION") == 0)
        parser->lines.is_version_2 =
            memmem(property->value.data, property->value.size, "2.1", 3) != NULL;
    /* A line without a name is the rest of a value that its writer did not fold. */
    if (property->name[0] != '\0') {
        parser->last = CELL_COUNT;
        for (size_t i = 0; i < COUNT_OF(properties); i++)
            if (strcmp(property->name, properties[i].name) == 0)
                parser->last = properties[i].cell;
    } else if (parser->last != CELL_COUNT && parser->last != NOTES) {
        return refuse(parser, _("the line is not part of a vCard"), property->line);
    }
    if (parser->last == CELL_COUNT)
        return OK;
    if (property->is_base64)
        return refuse(parser, _("the text is in base64, which is meant for pictures"),
                      property->line);
    if ((status = decode(parser, property)) != OK)
        return status;
    take_value(parser, parser->last, property);
    return property->is_cut || parser->overflow
               ? refuse(parser, _("the value is larger than 64 KiB"), property->line)
               : OK;
}

/* --- cards -------------------------------------------------------------------------------- */

/* Check for Chinese, Japanese or Korean script, in which the family name comes first. */
static bool is_east_asian(const struct text *text)
{
    ucs4_t first = 0;

    if (text->size > 0)
        (void)u8_mbtouc(&first, text->data, text->size);
    return first >= 0x3040;
}

/* Check whether FN has the format "Family, Given", in which address books sort. */
static bool is_inverted(const struct text *cells)
{
    const struct text *const name = &cells[NAME];
    const size_t size = cells[FAMILY].size;

    return size > 0 && cells[GIVEN].size > 0 && name->size > size &&
           memcmp(name->data, cells[FAMILY].data, size) == 0 && name->data[size] == ',';
}

/* Fill in the name and the kind.  Programs put the address or the number in FN if a contact has
 * no name. */
static void name_card(struct parser *parser)
{
    static const enum cell orders[2][3] = { { GIVEN, MIDDLE, FAMILY },
                                            { FAMILY, MIDDLE, GIVEN } };
    struct text *const cells = parser->cells;
    struct text *const name = &cells[NAME];
    const struct slice kind = slice_in(&cells[CARD_KIND]);
    const bool has_parts = cells[FAMILY].size + cells[GIVEN].size > 0;
    bool is_organization = is_word(kind, "org") || is_word(kind, "company");

    if (slice_equal(slice_in(name), slice_in(&cells[EMAIL])) ||
        slice_equal(slice_in(name), slice_in(&cells[PHONE])) || is_inverted(cells))
        name->size = 0;
    if (kind.size == 0 && !has_parts && cells[COMPANY].size > 0)
        is_organization =
            name->size == 0 || slice_equal(slice_in(name), slice_in(&cells[COMPANY]));
    if (is_organization) {
        add(parser, &cells[KIND], "", slice_of_text("organization"));
        if (name->size == 0)
            add(parser, name, "", slice_in(&cells[COMPANY]));
        cells[COMPANY].size = 0;
    }
    if (name->size == 0)
        for (size_t i = 0; i < 3; i++)
            add(parser, name, " ", slice_in(&cells[orders[is_east_asian(&cells[FAMILY])][i]]));
}

static void write_row(const struct parser *parser, uint64_t line)
{
    (void)fprintf(parser->stream, "%" PRIu64, line);
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        if ((parser->file->columns >> i & 1) == 0)
            continue;
        (void)putc(',', parser->stream);
        csv_write_cell(parser->stream, ',',
                       line == 0 ? slice_of_text(column_names[i])
                                 : slice_in(&parser->cells[i]));
    }
    (void)putc('\n', parser->stream);
}

static void end_card(struct parser *parser)
{
    struct vcard_file *const file = parser->file;
    const struct slice kind = slice_in(&parser->cells[CARD_KIND]);
    const bool is_skipped = is_word(kind, "group") || is_word(kind, "location") ||
                            is_word(kind, "device") || is_word(kind, "application");

    name_card(parser);
    if (parser->stream == NULL) {
        file->groups += is_skipped;
        file->contacts += !is_skipped;
        for (size_t i = 0; i < COLUMN_COUNT && !is_skipped; i++)
            file->columns |= (uint32_t)(parser->cells[i].size > 0) << i;
    } else if (!is_skipped) {
        write_row(parser, parser->card_line);
    }
    for (size_t i = 0; i < CELL_COUNT; i++)
        parser->cells[i].size = 0;
    parser->lines.is_version_2 = false;
}

static enum status refuse_unfinished(struct parser *parser)
{
    return refuse(parser, _("the card that begins here has no end, so the file is incomplete"),
                  parser->card_line);
}

/* Check for an END that runs into the next BEGIN, where files without a last line break were
 * joined. */
static bool is_seam(const struct vcard_property *property)
{
    return strcmp(property->name, "END") == 0 &&
           (is_word(property->value, "VCARDBEGIN:VCARD") ||
            is_word(property->value, "VCARD\xef\xbb\xbf"
                                     "BEGIN:VCARD"));
}

static enum status take_line(struct parser *parser, const struct vcard_property *property)
{
    const bool is_border = is_word(property->value, "VCARD");
    const bool after_agent = parser->after_agent;

    parser->after_agent = strcmp(property->name, "AGENT") == 0;
    if (is_border && strcmp(property->name, "BEGIN") == 0) {
        if (parser->depth > 0 && !after_agent)
            return refuse_unfinished(parser);
        if (parser->depth++ == 0)
            parser->card_line = property->line;
        parser->last = CELL_COUNT;
    } else if (parser->depth == 0) {
        return refuse(parser, _("the line is not part of a vCard"), property->line);
    } else if (is_border && strcmp(property->name, "END") == 0) {
        if (--parser->depth == 0)
            end_card(parser);
    } else if (parser->depth == 1 && is_seam(property)) {
        end_card(parser);
        parser->card_line = property->line;
        parser->last = CELL_COUNT;
    } else if (parser->depth == 1 && strcmp(property->name, "END") == 0) {
        return refuse_unfinished(parser);
    } else if (parser->depth == 1) {
        return take_property(parser, property);
    }
    return OK;
}

static enum status read_cards(struct vcard_file *file, const struct csv_encoding *fallback,
                              FILE *stream)
{
    struct parser *parser = calloc(1, sizeof *parser);
    struct vcard_property property;
    enum status status;

    if (parser == NULL)
        return NO_MEMORY;
    parser->file = file;
    parser->fallback = fallback;
    parser->stream = stream;
    parser->lines.lines.source = *file->source;
    parser->lines.lines.line = 1;
    if (stream != NULL)
        write_row(parser, 0);
    do {
        status = interrupted() ? INTERRUPTED : vcard_lines_next(&parser->lines, &property);
    } while (status == OK && (status = take_line(parser, &property)) == OK);
    if (status == NOT_FOUND)
        status = parser->depth > 0 ? refuse_unfinished(parser) : OK;
    csv_encoding_close(&parser->declared);
    free(parser);
    return status;
}

enum status vcard_survey(struct vcard_file *file)
{
    file->columns = 1 << NAME;
    file->contacts = 0;
    file->groups = 0;
    file->undeclared_size = 0;
    return read_cards(file, NULL, NULL);
}

enum status vcard_write(struct vcard_file *file, const struct csv_encoding *fallback,
                        FILE *stream)
{
    return read_cards(file, fallback, stream);
}
