/* SPDX-License-Identifier: MPL-2.0 */
/* held_download.c - Download a backup that this node holds for another one.
 *
 * The file is first copied to a temporary one, because its owner may replace it during a slow
 * download. */
#include "client/web/endpoints.h"

#include <stdlib.h>
#include <unistd.h>

#include "client/base/temporary.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "client/session/held_file.h"
#include "client/web/calls.h"

struct download {
    int fd;
    uint64_t size;
    char name[128];
};

static ssize_t read_piece(void *context, uint64_t offset, char *out_bytes, size_t size)
{
    const struct download *download = context;

    if (size > download->size - offset)
        size = download->size - offset;
    return temporary_read(download->fd, out_bytes, size, offset) == OK ? (ssize_t)size
                                                                       : HTTP_READ_FAILED;
}

static void download_free(void *context)
{
    struct download *download = context;

    if (download->fd >= 0)
        (void)close(download->fd);
    free(download);
}

/* {chapter, earlier} -> the file.  A proxy may drop Content-Length, so Backup-Size repeats
 * it. */
void endpoint_held_download(const struct visitor *visitor, struct reply *reply, json_t *args,
                            struct http_answer *out)
{
    static const struct call get = { "held.get", "chapter earlier", false };
    json_auto_t *file = NULL;
    struct download *download;

    (void)visitor;
    if (!call_takes(&get, args)) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return;
    }
    if ((download = calloc(1, sizeof *download)) == NULL)
        return;
    download->fd = -1;
    enum exit_code code = report_temporary(&reply->options, temporary_open(&download->fd));

    if (code == EXIT_OK)
        code = held_file_copy(reply->session, args, download->fd, temporary_directory(), &file);
    if (code != EXIT_OK) {
        reply_failed(reply, code, NULL, out);
        download_free(download);
        return;
    }
    download->size = (uint64_t)json_count(file, "bytes");
    (void)snprintf(download->name, sizeof download->name, "%s", json_text(file, "file"));
    *out = (struct http_answer){ .code = 200,
                                 .type = "application/octet-stream",
                                 .body = (char *)download,
                                 .size = download->size,
                                 .read = read_piece,
                                 .release = download_free,
                                 .file = download->name };
    http_add_header(out, "Backup-Size", "%zu", out->size);
}
