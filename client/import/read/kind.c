/* SPDX-License-Identifier: MPL-2.0 */
/* kind.c - Compare the first bytes with the signatures of binary and text formats. */
#include "client/import/read/kind.h"

#include <string.h>

#include "client/csv/encoding.h"

static const char convert[] = N_("open the file in a spreadsheet program, save it as .xlsx or "
                                 "\"CSV UTF-8\", and import that file");
static const char copy[] = N_("copy the list into a spreadsheet program, save it as .xlsx, and "
                              "import that file");
static const char unpack[] = N_("unpack the archive and import the list that it contains");
static const char export[] = N_("export the list as CSV, .xlsx or vCard from the program that "
                                "keeps it, and import that file");

static const char archive[] = N_("a compressed archive");
static const char image[] = N_("an image");
static const char database[] = N_("a database");
static const char web_archive[] = N_("a saved web page or e-mail (MHTML)");
static const char utf32[] = N_("text in the encoding UTF-32");

struct signature {
    const char *bytes;
    size_t size;
    const char *name;
    const char *remedy;
};
#define BYTES(text) text, sizeof(text) - 1

static const struct signature binaries[] = {
    { BYTES("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"),
      N_("an old Excel workbook (.xls), an old Word document or a password-protected file"),
      convert },
    { BYTES("%PDF-"), N_("a PDF document"), export },
    { BYTES("\x1f\x8b"), N_("a compressed archive (gzip)"), unpack },
    { BYTES("BZh91AY"), archive, unpack },
    { BYTES("\xfd\x37zXZ\0"), archive, unpack },
    { BYTES("\x28\xb5\x2f\xfd"), archive, unpack },
    { BYTES("7z\xbc\xaf\x27\x1c"), archive, unpack },
    { BYTES("Rar!\x1a\x07"), archive, unpack },
    { BYTES("\x89PNG\r\n"), image, export },
    { BYTES("\xff\xd8\xff"), image, export },
    { BYTES("GIF87a"), image, export },
    { BYTES("GIF89a"), image, export },
    { BYTES("II*\0"), image, export },
    { BYTES("MM\0*"), image, export },
    { BYTES("SQLite format 3\0"), database, export },
    { BYTES("\0\1\0\0Standard "), database, export },
    { BYTES("!BDN"), N_("an Outlook data file (.pst)"), export },
    { BYTES("\xff\xfe\0\0"), utf32, convert },
    { BYTES("\0\0\xfe\xff"), utf32, convert },
};

/* These are compared with the text that to_plain() returns. */
static const struct signature texts[] = {
    { BYTES("{\\rtf"), N_("a text document (RTF)"), copy },
    { BYTES("mime-version:"), web_archive, convert },
    { BYTES("from:<savedby"), web_archive, convert },
    { BYTES("begin:vcalendar"), N_("a calendar (iCalendar)"), export },
    { BYTES("id;pwxl"), N_("a spreadsheet in SYLK format"), convert },
    { BYTES("chapterdfeeds"), N_("a file of feeds"), N_("chapterctl feeds import FILE") },
};

static struct file_kind other(const char *name, const char *remedy)
{
    return (struct file_kind){ FORMAT_OTHER, name, remedy };
}

static const struct signature *find(const struct signature *rows, size_t count, struct slice in)
{
    for (size_t i = 0; i < count; i++)
        if (in.size >= rows[i].size && memcmp(in.data, rows[i].bytes, rows[i].size) == 0)
            return &rows[i];
    return NULL;
}

static bool begins(const char *text, const char *with)
{
    return strncmp(text, with, strlen(with)) == 0;
}

/* Check for the control characters that text does not have.  Zeros at the end are padding. */
static bool is_binary(struct slice begin)
{
    size_t size = begin.size;
    size_t controls = 0;

    while (size > 0 && begin.data[size - 1] == 0)
        size--;
    for (size_t i = 0; i < size; i++)
        controls += begin.data[i] < '\t' || (begin.data[i] > '\r' && begin.data[i] < 0x1a);
    return size == 0 ? begin.size > 0 : controls >= 4 && controls * 25 > size;
}

/* Reduce text to lowercase ASCII without spaces, byte order mark and leading empty lines.  Any
 * other character becomes "?". */
static void to_plain(struct slice begin, const char *utf16, bool marked,
                     char out[KIND_BEGIN_SIZE + 1])
{
    const size_t unit = utf16 != NULL ? 2 : 1;
    const size_t low = utf16 != NULL && strcmp(utf16, "UTF-16BE") == 0;
    size_t at = marked ? 2 : 0;
    size_t size = 0;

    while (begin.size - at >= 3 && memcmp(begin.data + at, "\xef\xbb\xbf", 3) == 0)
        at += 3;
    for (; at + unit <= begin.size && size < KIND_BEGIN_SIZE; at += unit) {
        uint8_t byte = begin.data[at + low];

        if (byte == 0 || byte >= 0x80 || (unit == 2 && begin.data[at + 1 - low] != 0))
            byte = '?';
        else if (byte == '\r')
            byte = '\n';
        if (byte != ' ' && (size > 0 || (byte != '\n' && byte != '\t')))
            out[size++] = (char)(byte >= 'A' && byte <= 'Z' ? byte - 'A' + 'a' : byte);
    }
    out[size] = '\0';
}

/* Check for HTML or XML.  A header such as "<name>,<email>" is neither, and a cell of a list
 * may contain HTML. */
static bool is_markup(const char *text)
{
    static const char *const tags[] = { "<!",      "<?",    "<html",  "<head>",
                                        "<body",   "<meta", "<table", "<style",
                                        "<script", "<div",  "<link" };
    const char *const table = strstr(text, "<table");
    const size_t plain_size = strcspn(text, ",;\t");

    for (size_t i = 0; i < COUNT_OF(tags); i++)
        if (begins(text, tags[i]))
            return true;
    if (table != NULL && (text[0] == '<' || table < text + plain_size))
        return true;
    return text[0] == '<' && strstr(text, "</") != NULL && plain_size >= strcspn(text, "\n");
}

static bool is_json(const char *text)
{
    const char next = text[0] == '\0' ? '\0' : text[1 + strspn(text + 1, "\n\t")];

    return (text[0] == '{' && next == '"') ||
           (text[0] == '[' && next != '\0' && strchr("{[\"", next) != NULL);
}

static bool is_ldif(const char *text)
{
    while (text[0] == '#' || begins(text, "version:1\n")) {
        text += strcspn(text, "\n");
        text += strspn(text, "\n");
    }
    return begins(text, "dn:");
}

static struct file_kind kind_of_text(const char *text)
{
    const struct signature *known = find(texts, COUNT_OF(texts), slice_of_text(text));

    if (known != NULL)
        return other(known->name, known->remedy);
    if (begins(text, "begin:vcard"))
        return (struct file_kind){ .format = FORMAT_VCARD };
    if (is_json(text))
        return other(N_("a JSON file"), export);
    if (is_ldif(text))
        return other(N_("an address book in LDIF format"), export);
    if (!is_markup(text))
        return (struct file_kind){ .format = FORMAT_CSV };
    if (strstr(text, "<html") == NULL &&
        (strstr(text, "<workbook") != NULL || strstr(text, "<office:document") != NULL))
        return other(N_("a spreadsheet in an XML file"), convert);
    return other(N_("a web page or an XML file"), convert);
}

struct file_kind kind_of_file(struct slice begin)
{
    static const struct signature zips[] = { { BYTES("PK\3\4"), NULL, NULL },
                                             { BYTES("PK\5\6"), NULL, NULL } };
    const struct signature *known = find(binaries, COUNT_OF(binaries), begin);
    char text[KIND_BEGIN_SIZE + 1];
    bool marked;
    const char *const utf16 = csv_encoding_utf16(begin, &marked);

    if (known != NULL)
        return other(known->name, known->remedy);
    if (find(zips, COUNT_OF(zips), begin) != NULL)
        return (struct file_kind){ .format = FORMAT_ZIP };
    if (begin.size > 262 && memcmp(begin.data + 257, "ustar", 5) == 0 && is_binary(begin))
        return other(N_("an archive (tar)"), unpack);
    to_plain(begin, utf16, marked, text);
    if (utf16 == NULL && is_binary(begin) && kind_of_text(text).format == FORMAT_CSV)
        return other(N_("binary data, not a list"), export);
    return kind_of_text(text);
}
