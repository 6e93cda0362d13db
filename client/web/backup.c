/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Start or download a backup from the web UI.
 *
 * A backup holds the node's secret keys.  This process takes no path from the browser and opens
 * no file.  It passes on only an encrypted backup, piece by piece from the control socket. */
#include "client/web/endpoints.h"

#include <stdlib.h>
#include <string.h>

#include "client/output/json.h"

#define BACKUP_SECONDS 600
#define ENCRYPTED_START "age-encryption.org/v1\n"

struct download {
    struct reply reply; /* the daemon keeps the file for as long as this session lasts */
    char name[64];
};

/* Return the daemon's result, or NULL with the failure in out. */
static json_t *back_up(struct reply *reply, json_t *args, bool is_download,
                       struct http_answer *out)
{
    json_t *result = NULL;
    enum exit_code exit_code;

    if (json_object_size(args) != 0) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return NULL;
    }
    if (is_download && json_object_set_new(args, "download", json_true()) != 0)
        return NULL;
    session_extend_timeout(reply->session, BACKUP_SECONDS);
    if ((exit_code = session_request(reply->session, "backup", args, &result)) != EXIT_OK)
        reply_failed(reply, exit_code, NULL, out);
    session_extend_timeout(reply->session, 0);
    return result;
}

/* {} -> {file, bytes, encrypted} */
void endpoint_backup(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    json_t *result = back_up(reply, args, false, out);

    (void)visitor;
    if (result != NULL)
        reply_json(out, 200, result);
}

static ssize_t read_piece(void *context, uint64_t offset, char *out_bytes, size_t size)
{
    struct session *session = ((struct download *)context)->reply.session;
    struct mp_writer writer;
    struct mp_reader reader;
    struct slice piece;
    uint8_t args[48];

    mp_writer_init(&writer, args, sizeof args);
    const size_t map = mp_map_begin(&writer);
    mp_write_key_uint(&writer, "limit", size);
    mp_write_key_uint(&writer, "offset", offset);
    mp_map_end(&writer, map);
    if (session_send_raw(session, "backup.read", mp_writer_bytes(&writer)) != EXIT_OK ||
        session_receive_raw(session, &piece) != EXIT_OK)
        return HTTP_READ_FAILED;
    mp_reader_init(&reader, mp_map_get(piece, "data"));
    piece = mp_read_bin(&reader, size);
    if (piece.size == 0 ||
        (offset == 0 && (piece.size < strlen(ENCRYPTED_START) ||
                         memcmp(piece.data, ENCRYPTED_START, strlen(ENCRYPTED_START)) != 0)))
        return HTTP_READ_FAILED;
    memcpy(out_bytes, piece.data, piece.size);
    return (ssize_t)piece.size;
}

static void download_free(void *context)
{
    reply_done(&((struct download *)context)->reply);
    free(context);
}

/* {} -> the file.  A proxy may drop Content-Length, so Backup-Size repeats it. */
void endpoint_backup_download(const struct visitor *visitor, struct reply *reply, json_t *args,
                              struct http_answer *out)
{
    struct download *download = calloc(1, sizeof *download);
    json_auto_t *result = NULL;

    (void)visitor;
    if (download == NULL)
        return;
    if (!reply_begin(&download->reply, &reply->options) ||
        (result = back_up(&download->reply, args, true, out)) == NULL) {
        download_free(download);
        return;
    }
    (void)snprintf(download->name, sizeof download->name, "%s", json_text(result, "file"));
    *out = (struct http_answer){ .code = 200,
                                 .type = "application/octet-stream",
                                 .body = (char *)download,
                                 .size = (size_t)json_count(result, "bytes"),
                                 .read = read_piece,
                                 .release = download_free,
                                 .file = download->name };
    http_add_header(out, "Backup-Size", "%zu", out->size);
}
