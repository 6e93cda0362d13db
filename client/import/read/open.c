/* SPDX-License-Identifier: MPL-2.0 */
/* open.c - Convert the file to UTF-8 CSV and find its header row.
 *
 * If the file cannot be read, the error names the cause and the next step. */
#include "client/import/read/open.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "client/base/language.h"
#include "client/base/temporary.h"
#include "client/csv/blocks.h"
#include "client/csv/reader.h"
#include "client/csv/vcard.h"
#include "client/import/questions/remember.h"
#include "client/import/read/decode.h"
#include "client/import/read/input.h"
#include "client/import/read/kind.h"
#include "client/import/read/rows.h"
#include "client/import/read/workbook.h"
#include "client/import/state.h"
#include "client/output/report.h"

/* --- opening ------------------------------------------------------------------------------ */

static enum exit_code report_header(const struct import *import, enum status status,
                                    const char *reason, int error)
{
    static const char *const as_utf8 = N_("open the file in a spreadsheet program, save it as "
                                          "\"CSV UTF-8\", and import that file");

    switch (status) {
    case IO:
        return input_report_unreadable(import, error);
    case NO_MEMORY:
        return state_no_memory(import);
    case NOT_FOUND:
        report_error(import->options,
                     "export the list again. Its first line must contain the column names, "
                     "including a name column",
                     "%s is empty", import->path);
        return EXIT_FAILED;
    default:
        report_error(import->options, as_utf8, "cannot read the header row of %s: %s",
                     import->path,
                     reason[0] == '\0' ? _("it is in a different encoding") : reason);
        return EXIT_FAILED;
    }
}

/* --- vCard files -------------------------------------------------------------------------- */

static enum exit_code report_cards(const struct import *import, const struct vcard_file *file,
                                   enum status status)
{
    if (status != INVALID)
        return state_spool_failed(import, status);
    report_error(import->options, "export the contacts again, and import the new file",
                 "cannot import the vCard file %s. Nothing was changed. The problem is in %s",
                 import->path, file->reason);
    return EXIT_FAILED;
}

static enum status write_rows(struct import *import, struct vcard_file *file,
                              const struct csv_encoding *fallback)
{
    enum status status;
    FILE *stream;
    off_t size;
    bool failed;
    int copy;
    int fd;

    if ((status = temporary_open(&fd)) != OK)
        return status;
    if ((copy = dup(fd)) < 0 || (stream = fdopen(copy, "w")) == NULL) {
        if (copy >= 0)
            (void)close(copy);
        (void)close(fd);
        return NO_MEMORY;
    }
    status = vcard_write(file, fallback, stream);
    size = ftello(stream);
    failed = fflush(stream) != 0 || ferror(stream) != 0;
    if ((fclose(stream) != 0 || failed) && status == OK)
        status = errno == ENOSPC || errno == EDQUOT ? NO_SPACE : IO;
    csv_input_replace(&import->input, fd, (uint64_t)size);
    return status;
}

/* Replace the import's input with one row for each card.  The rejects file is CSV with a byte
 * order mark, because the user will open that file in a spreadsheet program. */
static enum exit_code cards_read(struct import *import, bool is_utf16)
{
    struct vcard_file file = { .source = &import->input.source, .decoded = is_utf16 };
    CLEANUP(csv_encoding_close) struct csv_encoding fallback = { .open = false };
    enum exit_code exit_code;
    enum status status;

    import->input.cards = true;
    if (is_utf16 && (exit_code = decode_file(import)) != EXIT_OK)
        return exit_code;
    if ((status = vcard_survey(&file)) != OK)
        return status == IO ? input_report_unreadable(import, errno)
                            : report_cards(import, &file, status);
    if (file.undeclared_size > 0) {
        struct slice text = slice_of(file.undeclared, file.undeclared_size);
        const struct csv_source source = { blocks_read_slice, &text };

        if ((exit_code = decode_choose(import, &source, &fallback)) != EXIT_OK)
            return exit_code;
    }
    if ((status = write_rows(import, &file, &fallback)) != OK)
        return report_cards(import, &file, status);
    if (file.groups > 0)
        notices_add(&import->notices, 0, NULL, "groups-skipped",
                    "cards for groups, places or things are not imported. The file has %llu",
                    (unsigned long long)file.groups);
    csv_encoding_close(&import->input.encoding);
    return csv_encoding_open("UTF-8", true, &import->input.encoding) == OK
               ? EXIT_OK
               : state_no_memory(import);
}

/* --- what kind of file it is -------------------------------------------------------------- */

static enum exit_code read_kind(struct import *import)
{
    uint8_t bytes[KIND_BEGIN_SIZE];
    const ssize_t size =
        import->input.source.read_at(import->input.source.context, bytes, sizeof bytes, 0);
    const struct slice begin = slice_of(bytes, size > 0 ? (size_t)size : 0);
    const struct file_kind kind = kind_of_file(begin);
    bool marked;

    switch (kind.format) {
    case FORMAT_CSV:
        return decode_file(import);
    case FORMAT_ZIP:
        return workbook_read(import);
    case FORMAT_VCARD:
        return cards_read(import, csv_encoding_utf16(begin, &marked) != NULL);
    case FORMAT_OTHER:
        break;
    }
    report_error(import->options, kind.remedy, "cannot import %s because it is %s",
                 import->path, _(kind.name));
    return EXIT_FAILED;
}

/* --- all ---------------------------------------------------------------------------------- */

enum exit_code open_list(struct import *import)
{
    char reason[CSV_REASON_SIZE] = "";
    enum exit_code exit_code;
    enum status status;

    status = import->fd == 0 ? csv_input_open(import->path, &import->input)
                             : csv_input_take(dup(import->fd), &import->input);
    if (status == IO)
        return input_report_unreadable(import, errno);
    if (status != OK) {
        report_error(
            import->options,
            "give the name of a file. If the data comes from a pipe, save it to a file first",
            "cannot import %s because it is %s", import->path,
            S_ISDIR(import->input.state.st_mode) ? _("a directory") : _("not a regular file"));
        return EXIT_FAILED;
    }
    if ((exit_code = read_kind(import)) != EXIT_OK)
        return exit_code;
    status =
        csv_reader_open(&import->input.source, import->sheet.count > 0 || import->input.cards,
                        input_names_column, import, &import->reader, reason);
    if (status != OK)
        return report_header(import, status, reason, errno);
    if ((exit_code = rows_find_header(import)) != EXIT_OK ||
        (exit_code = remember_find(import)) != EXIT_OK)
        return exit_code;
    status = values_new(garbled_repair(&import->garbled_header,
                                       csv_reader_header(import->reader), &import->notices),
                        import->map, import->dates, &import->notices, &import->questions,
                        &import->row_values);
    return status == OK ? EXIT_OK : state_no_memory(import);
}
