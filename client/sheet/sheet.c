/* SPDX-License-Identifier: MPL-2.0 */
/* sheet.c - Identify the type of a file, and explain why an unsupported one cannot be read. */
#include "client/sheet/sheet.h"

#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/sheet/forms.h"

static const char as_xlsx[] = N_("open the file in a spreadsheet program, save it as .xlsx or "
                                 "\"CSV UTF-8\", and import that file");

static bool begins(const uint8_t *data, size_t size, const char *with, size_t with_size)
{
    return size >= with_size && memcmp(data, with, with_size) == 0;
}

enum sheet_kind sheet_kind_of(const uint8_t *begin, size_t size)
{
    static const char *const pages[] = { "<html", "<!doctype", "<table", "<?xml", "<head" };

    if (begins(begin, size, "PK\x03\x04", 4) || begins(begin, size, "PK\x05\x06", 4))
        return SHEET_PACKED;
    if (begins(begin, size, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", 8))
        return SHEET_OLD;
    if (begins(begin, size, "%PDF-", 5))
        return SHEET_DOCUMENT;
    /* also skips a byte order mark */
    while (size > 0 && (strchr(" \t\r\n", *begin) != NULL || *begin >= 0x80)) {
        begin++;
        size--;
    }
    for (size_t i = 0; i < sizeof pages / sizeof pages[0]; i++)
        if (size >= strlen(pages[i]) &&
            strncasecmp((const char *)begin, pages[i], strlen(pages[i])) == 0)
            return SHEET_PAGE;
    return SHEET_NONE;
}

/* Describe an archive that is neither .xlsx nor .ods. */
static enum status refuse(const struct package *package, struct sheet *sheet)
{
    const char *list = package_find(package, ".csv");

    if (list == NULL && (list = package_find(package, ".xlsx")) == NULL)
        list = package_find(package, ".ods");
    sheet->remedy = as_xlsx;
    if (list != NULL) {
        (void)snprintf(sheet->reason, sizeof sheet->reason,
                       _("is an archive that contains other files, such as %.80s"), list);
        sheet->remedy = N_("unpack the archive and import the list that it contains");
    } else
        (void)snprintf(sheet->reason, sizeof sheet->reason,
                       _("cannot be imported because it is %s"),
                       package_has(package, "xl/workbook.bin") ? _("a binary workbook (.xlsb)")
                       : package_has(package, "Index/Document.iwa") ? _("an Apple Numbers file")
                       : package_has(package, "word/document.xml")  ? _("a Word document")
                                                                    : _("not a spreadsheet"));
    return INVALID;
}

static enum status read_package(struct package *package, FILE *stream,
                                struct progress *progress, struct sheet *sheet)
{
    struct grid *grid = calloc(1, sizeof *grid);
    enum status status;

    if (grid == NULL)
        return NO_MEMORY;
    grid->stream = stream;
    if (package_has(package, "xl/workbook.xml"))
        status = xlsx_read(package, grid, progress, sheet);
    else if (package_has(package, "content.xml"))
        status = ods_read(package, grid, progress, sheet);
    else
        status = refuse(package, sheet);
    if (status == OK && grid->rows == 0)
        status = NOT_FOUND;
    free(grid);
    return status;
}

enum status sheet_read(int fd, size_t from, FILE *stream, struct progress *progress,
                       struct sheet *out_sheet)
{
    struct package *package = NULL;
    enum status status = package_open(fd, &package);

    memset(out_sheet, 0, sizeof *out_sheet);
    out_sheet->number = from;
    if (status == OK)
        status = read_package(package, stream, progress, out_sheet);
    package_close(&package);
    if (out_sheet->reason[0] != '\0')
        return status;
    if (status == INVALID) {
        (void)snprintf(out_sheet->reason, sizeof out_sheet->reason,
                       _("is damaged or is not a spreadsheet"));
        out_sheet->remedy = as_xlsx;
    } else if (status == TOO_LARGE) {
        (void)snprintf(
            out_sheet->reason, sizeof out_sheet->reason,
            _("is larger than 4 GiB when unpacked, or has more than 200 million cells"));
        out_sheet->remedy =
            N_("save only the member list as \"CSV UTF-8\", and import that file");
    }
    return status;
}
