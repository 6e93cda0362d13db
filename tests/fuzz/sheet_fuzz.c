/* SPDX-License-Identifier: MPL-2.0 */
/* sheet_fuzz.c - Read any bytes as a spreadsheet, as one of its XML parts, or as a number
 * format.  The first byte chooses.  What comes out is CSV whose rows have ascending numbers. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include <zip.h>

#include "client/csv/reader.h"
#include "client/import/read/sheet_rows.h"
#include "client/sheet/book.h"
#include "client/sheet/format.h"
#include "tests/fuzz/fuzz.h"
#include "tests/unit/client/bytes_source.h"

struct part {
    const char *name;
    const char *text;
};

/* The parts of an .xlsx file and of an .ods file.  The input takes the place of one. */
static const struct part parts[] = {
    { "xl/workbook.xml", "<workbook><sheets><sheet name='A' id='a'/></sheets></workbook>" },
    { "xl/_rels/workbook.xml.rels", "<r><Relationship Id='a' Target='a.xml'/></r>" },
    { "xl/styles.xml",
      "<s><numFmts><numFmt numFmtId='170' formatCode='\"+\"0;0;0;\"A-\"@'/></numFmts>"
      "<fonts><font/><font><strike/></font></fonts><cellXfs><xf numFmtId='0'/>"
      "<xf numFmtId='14'/><xf numFmtId='170'/><xf fontId='1'/></cellXfs></s>" },
    { "xl/sharedStrings.xml", "<sst><si><t>name</t></si><si><t>Ann</t></si></sst>" },
    { "xl/a.xml",
      "<w><row r='1'><c r='A1' t='s'><v>0</v></c></row>"
      "<row r='2'><c r='A2' t='s'><v>1</v></c><c r='B2' s='1'><v>45365</v></c></row>"
      "</w>" },
    { "content.xml",
      "<d><table name='A' style-name='a'><table-row style-name='a'>"
      "<table-cell style-name='a'><p>name</p></table-cell></table-row></table></d>" },
    { "styles.xml", "<s/>" },
    { "META-INF/manifest.xml", "<m/>" },
};
#define PART_COUNT (sizeof parts / sizeof parts[0])
#define FIRST_ODS_PART 5
enum { WHOLE_FILE = PART_COUNT, FORMAT_CODE, CHOICE_COUNT };

static void add(zip_t *archive, const char *name, const void *data, size_t size)
{
    zip_source_t *source = zip_source_buffer(archive, data, size, 0);
    zip_int64_t index;

    ASSERT(source != NULL && (index = zip_file_add(archive, name, source, 0)) >= 0);
    /* Compressing would take longer than the test. */
    ASSERT(zip_set_file_compression(archive, (zip_uint64_t)index, ZIP_CM_STORE, 0) == 0);
}

/* The archive in a file of memory. */
static int pack(size_t replaced, const uint8_t *data, size_t size)
{
    zip_source_t *packed = zip_source_buffer_create(NULL, 0, 0, NULL);
    zip_t *archive = zip_open_from_source(packed, ZIP_TRUNCATE, NULL);
    const int fd = memfd_create("sheet", MFD_CLOEXEC);
    char block[4096];
    zip_int64_t got;

    ASSERT(archive != NULL && fd >= 0);
    zip_source_keep(packed);
    for (size_t i = 0; i < PART_COUNT; i++)
        if ((i < FIRST_ODS_PART) == (replaced < FIRST_ODS_PART))
            add(archive, parts[i].name, i == replaced ? data : (const uint8_t *)parts[i].text,
                i == replaced ? size : strlen(parts[i].text));
    ASSERT(zip_close(archive) == 0 && zip_source_open(packed) == 0);
    while ((got = zip_source_read(packed, block, sizeof block)) > 0)
        ASSERT(write(fd, block, (size_t)got) == got);
    (void)zip_source_close(packed);
    zip_source_free(packed);
    return fd;
}

static enum csv_name is_name(const void *context, struct slice cell)
{
    (void)context;
    return slice_is_text(cell, "name") ? CSV_NAME : CSV_UNKNOWN;
}

static void check(struct slice csv)
{
    const struct csv_source source = { read_bytes, &csv };
    char reason[CSV_REASON_SIZE] = "";
    struct csv_reader *reader = NULL;
    const struct csv_row *row;
    uint64_t line = 0;

    if (csv_reader_open(&source, true, is_name, NULL, &reader, reason) != OK)
        return;
    while (csv_reader_next(reader, &row) == OK) {
        ASSERT(row->line > line);
        line = row->line;
    }
    csv_reader_close(&reader);
}

static void convert(struct book *book, const struct grid_sheet *sheet, enum sheet_answer answer)
{
    static struct import import;
    static struct sheet_head head;
    struct sheet_findings findings = { .hidden_rows_answer = answer,
                                       .struck_rows_answer = answer,
                                       .hidden_columns_answer = answer };
    char *text = NULL;
    size_t size = 0;
    enum status status;
    FILE *stream;

    if (sheet_head_read(&import, &book->grid, sheet, &head) != OK)
        return;
    ASSERT((stream = open_memstream(&text, &size)) != NULL);
    status = sheet_rows_write(&import, &book->grid, sheet, &head, stream, &findings);
    ASSERT(fclose(stream) == 0);
    if (status == OK)
        check(slice_of(text, size));
    notices_done(&import.notices);
    import.notices = (struct notices){ 0 };
    free(text);
}

static void read_book(int fd)
{
    struct book *book = calloc(1, sizeof *book);
    enum status status;

    ASSERT(book != NULL);
    status = book_open(book, fd, NULL);
    for (size_t i = 0; i < book->count && i < 4 && status == OK; i++) {
        struct book_sheet *sheet = &book->sheets[i];

        if (sheet->hidden || (status = book_load(book, sheet, 2, NULL)) != OK ||
            (status = book_load(book, sheet, BOOK_ALL_ROWS, NULL)) != OK)
            continue;
        for (enum sheet_answer answer = SHEET_SKIP; answer <= SHEET_LEFT; answer++)
            convert(book, &sheet->cells, answer);
    }
    ASSERT(status != TOO_LARGE || package_reason(book->package)[0] != '\0');
    book_close(book);
    free(book);
    ASSERT(close(fd) == 0);
}

/* A rendered number never loses a digit. */
static void render(const uint8_t *data, size_t size)
{
    static const char *const numbers[] = { "7", "639980001", "999999999999999" };
    char *code = calloc(size + 1, 1);
    char text[NUMBER_TEXT_SIZE];

    ASSERT(code != NULL);
    memcpy(code, data, size);
    ASSERT(format_of_code(code).zeros <= NUMBER_DIGITS_MAX);
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
        if (format_digits(code, numbers[i], text)) {
            ASSERT(strlen(text) >= strlen(numbers[i]));
            (void)number_shown_adds(text, numbers[i]);
        }
    if (format_text(code, slice_of_text("abc"), text))
        ASSERT(strstr(text, "abc") != NULL);
    free(code);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    size_t choice;
    int fd;

    if (size == 0)
        return 0;
    choice = data[0] % CHOICE_COUNT;
    if (choice == FORMAT_CODE)
        render(data + 1, size - 1);
    else if (choice == WHOLE_FILE) {
        fd = memfd_create("sheet", MFD_CLOEXEC);
        ASSERT(fd >= 0 && write(fd, data + 1, size - 1) == (ssize_t)size - 1);
        read_book(fd);
    } else
        read_book(pack(choice, data + 1, size - 1));
    return 0;
}
