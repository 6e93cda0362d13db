/* SPDX-License-Identifier: MPL-2.0 */
/* feeds.c - Implement `feeds export` and `feeds import`, which sync nodes through a file.
 *
 * The file's format is checked here before anything is sent.  The daemon verifies the
 * contents. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/commands/new_file.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/progress.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/words.h"
#include "proto/feeds_file.h"

static const struct table_column columns[] = { { "CHAPTER", "chapter", NULL, 0, 0 },
                                               { "TIER", "tier", NULL, 0, 0 },
                                               { "OUTCOME", "outcome", NULL, 0, 0 },
                                               { "MEANS", "text", NULL, 0, 0 } };

static bool read_federation(const json_t *node, uint8_t out[HASH_SIZE])
{
    const char *hex = json_text(node, "federation");
    size_t size = 0;

    return sodium_hex2bin(out, HASH_SIZE, hex, strlen(hex), NULL, &size, NULL) == 0 &&
           size == HASH_SIZE;
}

/* --- export ---------------------------------------------------------------------------- */

struct output {
    const struct options *options;
    const char *path;
    FILE *file;
    crypto_generichash_state hash;
    uint64_t size;
};

static void put(struct output *output, struct slice bytes)
{
    (void)fwrite(bytes.data, 1, bytes.size, output->file);
    (void)crypto_generichash_update(&output->hash, bytes.data, bytes.size);
    output->size += bytes.size;
}

static void put_message(struct output *output, struct slice message)
{
    struct mp_writer writer;

    mp_writer_init_heap(&writer, 2 * MESSAGE_SIZE_MAX);
    mp_write_bin(&writer, message.data, message.size);
    put(output, mp_writer_bytes(&writer));
    mp_writer_done(&writer);
}

static enum exit_code export_feed(struct session *session, struct output *output,
                                  const char *chapter, bool private)
{
    struct slice cursor = SLICE_NONE;
    struct slice result;
    struct mp_writer args;
    enum exit_code code;

    do {
        mp_writer_init_heap(&args, 1024);
        mp_write_map(&args, 2 + (cursor.size != 0));
        mp_write_key_text(&args, "chapter", chapter);
        if (cursor.size != 0) {
            mp_write_text(&args, "cursor");
            mp_write_str(&args, cursor);
        }
        mp_write_key_bool(&args, "private", private);
        code = session_send_raw(session, "feeds.export", mp_writer_bytes(&args));
        mp_writer_done(&args);
        if (code != EXIT_OK || (code = session_receive_raw(session, &result)) != EXIT_OK)
            return code;
        put_message(output, mp_map_get(result, "message"));
    } while (mp_map_get_text(result, "cursor", &cursor) && cursor.size != 0);
    return EXIT_OK;
}

/* A feed that HQ has rewritten is passed on, because it purges people from the other node. */
static bool is_passed_on(const json_t *feed)
{
    if (json_flag(feed, "custody"))
        return strcmp(json_text(feed, "state"), "revoked") == 0;
    return json_count(feed, "seq") != 0 &&
           !json_is_string(json_object_get(feed, "hold_reason"));
}

static enum exit_code export_all(struct session *session, struct output *output,
                                 const json_t *status, size_t *out_feeds)
{
    const json_t *node = json_object_get(status, "node");
    const json_t *feeds = json_object_get(status, "feeds");
    struct feeds_file header = { .written = (uint64_t)time(NULL) };
    struct mp_writer writer;
    enum exit_code code = EXIT_OK;
    uint8_t end;

    (void)snprintf(header.code, sizeof header.code, "%s", json_text(node, "chapter"));
    if (!read_federation(node, header.federation))
        return EXIT_FAILED;
    mp_writer_init_heap(&writer, 1024);
    feeds_file_write_header(&writer, &header);
    put(output, mp_writer_bytes(&writer));
    mp_writer_done(&writer);
    /* Export HQ's feed first, because it lists the chapters and their keys. */
    for (int others = 0; others < 2; others++)
        for (size_t i = 0; i < json_array_size(feeds) && code == EXIT_OK; i++) {
            const json_t *feed = json_array_get(feeds, i);
            const char *chapter = json_text(feed, "chapter");

            if ((strcmp(chapter, "hq") != 0) != others || !is_passed_on(feed))
                continue;
            code = export_feed(session, output, chapter, false);
            ++*out_feeds;
        }
    if (code == EXIT_OK && strcmp(json_text(node, "role"), "chapter") == 0)
        code = export_feed(session, output, header.code, true);
    mp_writer_init(&writer, &end, 1);
    mp_write_nil(&writer);
    put(output, mp_writer_bytes(&writer));
    return code;
}

static bool finish_file(struct output *output)
{
    uint8_t hash[HASH_SIZE];
    bool ok;

    (void)crypto_generichash_final(&output->hash, hash, sizeof hash);
    ok = fseek(output->file, 0, SEEK_SET) == 0 &&
         fwrite(FEEDS_FILE_MAGIC, 1, FEEDS_FILE_MAGIC_SIZE, output->file) ==
             FEEDS_FILE_MAGIC_SIZE &&
         fwrite(hash, 1, sizeof hash, output->file) == sizeof hash &&
         fflush(output->file) == 0 && fsync(fileno(output->file)) == 0 &&
         ferror(output->file) == 0;
    if (!ok)
        report_error(output->options, "run df -h to check for free disk space",
                     "%s cannot be written: %s", output->path, strerror(errno));
    return ok;
}

/* Open the file, leaving space for the magic number and checksum.  They are written last, so a
 * file on a USB stick that is removed too early is not mistaken for a valid one. */
static bool open_output(struct output *output)
{
    if ((output->file = new_file_open(output->options, output->path, 0600)) == NULL)
        return false;
    (void)crypto_generichash_init(&output->hash, NULL, 0, HASH_SIZE);
    (void)fseek(output->file, FEEDS_FILE_LEAD_SIZE, SEEK_SET);
    return true;
}

COMMAND(feeds_export, "feeds", "export", "FILE",
        "save chapters' data to a file, to sync without a network", COMMAND_NAMES, WORDS(1, 1),
        "Writes a file to carry on a USB stick or send by e-mail when a chapter is\n"
        "offline. The other node reads it with feeds import.\n"
        "\n"
        "The file contains the data that every node may see. It also contains the names\n"
        "and e-mail addresses of this chapter's members, encrypted so that only HQ can\n"
        "read them.\n"
        "\n"
        "Example:\n"
        "  chapterctl feeds export fr.feeds\n");

static enum exit_code run_feeds_export(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct output output = { .options = options, .path = arguments.words[0] };
    json_auto_t *status = NULL;
    json_auto_t *result = NULL;
    size_t feeds = 0;
    enum exit_code code;

    if ((code = session_request(session, "status", arguments.args, &status)) != EXIT_OK)
        return code;
    if (!open_output(&output))
        return EXIT_FAILED;
    code = export_all(session, &output, status, &feeds);
    if (code == EXIT_OK && !finish_file(&output))
        code = EXIT_FAILED;
    (void)fclose(output.file);
    if (code != EXIT_OK) {
        (void)unlink(output.path);
        return code;
    }
    output.size += FEEDS_FILE_LEAD_SIZE;
    result = json_pack("{ss,sI,sI}", "file", output.path, "bytes", (json_int_t)output.size,
                       "feeds", (json_int_t)feeds);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_advice("",
                     "Wrote %s (%zu %s, %" PRIu64
                     " bytes). On the other node, run: chapterctl feeds import FILE",
                     output.path, feeds, words_plural(feeds, "feed", "feeds"), output.size);
    return EXIT_OK;
}

/* --- import ---------------------------------------------------------------------------- */

static const char *meaning(const char *outcome)
{
    static const struct {
        const char *outcome;
        const char *text;
    } rows[] = {
        { "applied", "verified and applied" },
        { "known", "this node already has this data or newer" },
        { "own", "skipped, because this is this node's own data" },
        { "strange", "not in HQ's list of chapters" },
        { "busy", "skipped, because it is being fetched over the network" },
        { "refused", "does not match what the chapter signed, or is signed with a key that "
                     "this node does not know. If HQ has new keys, ask for its key line" },
        { "sealed", "sealed for HQ's former keys. Send the chapter the line from keys show, "
                    "and ask for a new file" },
    };

    for (size_t i = 0; i < COUNT_OF(rows); i++)
        if (strcmp(rows[i].outcome, outcome) == 0)
            return rows[i].text;
    return "";
}

/* Read a file of feeds.  Of any other file, read only enough for check_file() to refuse it. */
static bool read_feeds(const struct options *options, const char *path, uint8_t **out_bytes,
                       size_t *out_size)
{
    /* Without O_NONBLOCK, opening a pipe that has no writer would block forever. */
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    FILE *file = fd >= 0 ? fdopen(fd, "r") : NULL;
    uint8_t lead[FEEDS_FILE_LEAD_SIZE];
    struct stat found;
    uint8_t *bytes = NULL;
    bool ok = file != NULL && fstat(fileno(file), &found) == 0;

    if (ok && !S_ISREG(found.st_mode)) {
        errno = EINVAL;
        ok = false;
    }
    if (ok && pread(fd, lead, sizeof lead, 0) == (ssize_t)sizeof lead &&
        feeds_file_check_lead(slice_of(lead, sizeof lead)) != FEEDS_FILE_GOOD)
        found.st_size = sizeof lead;
    const bool too_large =
        ok && (found.st_size / sysconf(_SC_PAGE_SIZE) > sysconf(_SC_PHYS_PAGES) / 2 ||
               (bytes = malloc((size_t)found.st_size + 1)) == NULL);

    if (bytes != NULL)
        *out_size = fread(bytes, 1, (size_t)found.st_size, file);
    ok = bytes != NULL && ferror(file) == 0;
    if (too_large)
        report_error(options, "export the file again, or sync over the network",
                     "%s is too large for this computer's memory. Nothing was changed.", path);
    else if (!ok)
        report_error(options, "check the file's name and permissions with ls -l",
                     "%s cannot be read: %s", path, strerror(errno));
    if (file != NULL)
        (void)fclose(file);
    else if (fd >= 0)
        (void)close(fd);
    *out_bytes = bytes; /* the caller frees it, also after a failure */
    return ok;
}

/* Check that the file is complete, undamaged and from this federation. */
static bool check_file(const struct options *options, const char *path, struct slice bytes,
                       const json_t *node, struct feeds_file *out_file)
{
    uint8_t mine[HASH_SIZE];

    switch (feeds_file_open(bytes, out_file)) {
    case FEEDS_FILE_GOOD:
        break;
    case FEEDS_FILE_STRANGE:
        report_error(options, "ask the other node to run chapterctl feeds export FILE",
                     "%s was not written by feeds export", path);
        return false;
    case FEEDS_FILE_NEWER:
        report_error(options, "install the same version of chapterd as the other node",
                     "%s was written by a newer chapterctl", path);
        return false;
    case FEEDS_FILE_SHORT:
        report_error(options, "copy the file again, or export it again on the other node",
                     "%s is incomplete. Nothing was changed.", path);
        return false;
    case FEEDS_FILE_DAMAGED:
        report_error(options, "copy the file again, or export it again on the other node",
                     "%s is damaged. Nothing was changed.", path);
        return false;
    }
    if (read_federation(node, mine) && memcmp(mine, out_file->federation, HASH_SIZE) == 0)
        return true;
    report_error(options, "chapterctl status   to see this node's federation",
                 "%s comes from another federation. Nothing was changed.", path);
    return false;
}

static enum exit_code import_message(struct session *session, struct slice message,
                                     json_t *rows)
{
    struct mp_writer args;
    struct slice result;
    struct slice chapter;
    struct slice outcome;
    struct slice tier;
    enum exit_code code;
    char word[32];

    mp_writer_init_heap(&args, 2 * MESSAGE_SIZE_MAX);
    mp_write_map(&args, 1);
    mp_write_text(&args, "message");
    mp_write_raw(&args, message);
    code = session_send_raw(session, "feeds.import", mp_writer_bytes(&args));
    mp_writer_done(&args);
    if (code != EXIT_OK || (code = session_receive_raw(session, &result)) != EXIT_OK)
        return code;
    if (!mp_map_get_text(result, "chapter", &chapter) ||
        !mp_map_get_text(result, "tier", &tier) ||
        !mp_map_get_text(result, "outcome", &outcome) ||
        !slice_copy_text(outcome, word, sizeof word))
        return EXIT_FAILED;
    if (strcmp(word, "more") != 0 && strcmp(word, "unused") != 0) {
        const size_t count = json_array_size(rows);
        json_auto_t *row =
            json_pack("{ss%,ss%,ss,ss}", "chapter", chapter.data, chapter.size, "tier",
                      tier.data, tier.size, "outcome", word, "text", meaning(word));

        /* Every chunk of a skipped feed has the same outcome, so list it only once. */
        if (count == 0 || !json_equal(json_array_get(rows, count - 1), row))
            (void)json_array_append(rows, row);
    }
    return EXIT_OK;
}

static enum exit_code print_imported(const struct options *options, const char *path,
                                     const struct feeds_file *file, json_t *rows)
{
    char written[TIME_TEXT_SIZE];
    enum exit_code code = EXIT_OK;
    size_t applied = 0;
    json_auto_t *result = NULL;

    time_format((int64_t)file->written, written);
    JSON_FOR_EACH (row, rows) {
        const char *outcome = json_text(row, "outcome");

        applied += strcmp(outcome, "applied") == 0;
        if (strcmp(outcome, "refused") == 0 || strcmp(outcome, "busy") == 0 ||
            strcmp(outcome, "strange") == 0 || strcmp(outcome, "sealed") == 0)
            code = EXIT_DIFFERENCES;
    }
    result = json_pack("{ss,ss,ss,sO}", "file", path, "from", file->code, "written", written,
                       "feeds", rows);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else {
        (void)table_print_objects(options, columns, COUNT_OF(columns), rows);
        if (applied == 0 && code == EXIT_OK)
            report_notice(
                options,
                "this node already has everything in the file, which was written at %s",
                written);
    }
    return code;
}

COMMAND(feeds_import, "feeds", "import", "FILE",
        "load a file that another node made with feeds export", WORDS(1, 1),
        "The data is verified in the same way as data from the network. Only data that\n"
        "is newer than this node's copy is used. The exit code is 4 if part of the file\n"
        "was not accepted.\n");

static enum exit_code run_feeds_import(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct feeds_file file = { .written = 0 };
    struct slice message;
    json_auto_t *status = NULL;
    json_auto_t *rows = json_array();
    uint8_t *bytes = NULL;
    size_t size = 0;
    enum exit_code code = session_request(session, "status", arguments.args, &status);

    if (code != EXIT_OK)
        return code;
    if (!read_feeds(options, arguments.words[0], &bytes, &size) ||
        !check_file(options, arguments.words[0], slice_of(bytes, size),
                    json_object_get(status, "node"), &file))
        code = EXIT_FAILED;
    while (code == EXIT_OK && feeds_file_next(&file, &message))
        code = import_message(session, message, rows);
    if (code == EXIT_OK)
        code = print_imported(options, arguments.words[0], &file, rows);
    free(bytes);
    return code;
}
