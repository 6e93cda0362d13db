/* SPDX-License-Identifier: MPL-2.0 */
/* cards.c - Check a vCard file, settle its encoding, and convert it in a temporary file. */
#include "client/import/read/cards.h"

#include <errno.h>
#include <unistd.h>

#include "client/base/temporary.h"
#include "client/csv/blocks.h"
#include "client/csv/vcard.h"
#include "client/import/read/decode.h"
#include "client/import/read/input.h"
#include "client/output/report.h"

static enum exit_code report(const struct import *import, const struct vcard_file *file,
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

enum exit_code cards_read(struct import *import, bool is_utf16)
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
                            : report(import, &file, status);
    if (file.undeclared_size > 0) {
        struct slice text = slice_of(file.undeclared, file.undeclared_size);
        const struct csv_source source = { blocks_read_slice, &text };

        if ((exit_code = decode_choose(import, &source, &fallback)) != EXIT_OK)
            return exit_code;
    }
    if ((status = write_rows(import, &file, &fallback)) != OK)
        return report(import, &file, status);
    if (file.groups > 0)
        notices_add(&import->notices, 0, NULL, "groups-skipped",
                    "cards for groups, places or things are not imported. The file has %llu",
                    (unsigned long long)file.groups);
    csv_encoding_close(&import->input.encoding);
    return csv_encoding_open("UTF-8", true, &import->input.encoding) == OK
               ? EXIT_OK
               : state_no_memory(import);
}
