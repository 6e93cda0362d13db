/* SPDX-License-Identifier: MPL-2.0 */
/* session.c - Wrap the client library for chapterctl, adding JSON conversion and error
 * messages. */
#include "client/session/session.h"

#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "chapterd/client.h"
#include "client/base/interrupt.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "client/session/json_mp.h"
#include "client/session/offline.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#define SOCKET_PATH_SIZE sizeof(((struct sockaddr_un *)NULL)->sun_path)

struct session {
    struct options options;
    struct chapterd_client *client;
    struct mp_writer args;
    const char *who;        /* the person that changes are attributed to, or NULL */
    struct mp_writer named; /* the arguments with "who" added */
    bool finishes;          /* waits for answers even if interrupted */
    void (*tick)(void *context);
    void *tick_context;
    bool denied; /* the last failure was "permission denied" on the socket */
};

/* --- opening, closing -------------------------------------------------------------------- */

static bool go_on(void *context)
{
    const struct session *session = context;

    if (interrupted() && !session->finishes)
        return false;
    if (session->tick != NULL)
        session->tick(session->tick_context);
    return true;
}

enum status session_open(const struct options *options, struct session **out)
{
    struct session *session = calloc(1, sizeof *session);
    struct chapterd_client *client = chapterd_open(options->socket_path);
    const char *path;

    if (session == NULL || client == NULL) {
        report_error(options, NULL, "out of memory");
        free(session);
        chapterd_close(client);
        return NO_MEMORY;
    }
    path = chapterd_socket(client);
    if (strlen(path) >= SOCKET_PATH_SIZE) {
        report_error(
            options,
            "use a shorter directory with chapterd run --dir DIR, or a symbolic link to it",
            "the socket path %s is too long (%zu bytes, and this system allows %zu)", path,
            strlen(path), SOCKET_PATH_SIZE - 1);
        free(session);
        chapterd_close(client);
        return USAGE;
    }
    session->options = *options;
    session->client = client;
    mp_writer_init_heap(&session->args, CONTROL_SIZE_MAX);
    mp_writer_init_heap(&session->named, CONTROL_SIZE_MAX);
    chapterd_set_timeout(client, (unsigned)(options->timeout_seconds * 1000));
    chapterd_while_waiting(client, go_on, session);
    *out = session;
    return OK;
}

void session_close(struct session **session)
{
    if (*session == NULL)
        return;
    chapterd_close((*session)->client);
    mp_writer_done(&(*session)->args);
    mp_writer_done(&(*session)->named);
    free(*session);
    *session = NULL;
}

const struct options *session_options(const struct session *session)
{
    return &session->options;
}

const char *session_socket(const struct session *session)
{
    return chapterd_socket(session->client);
}

void session_while_waiting(struct session *session, void (*tick)(void *context), void *context)
{
    session->tick = tick;
    session->tick_context = context;
}

void session_act_for(struct session *session, const char *who)
{
    session->who = who;
}

void session_finish_when_interrupted(struct session *session)
{
    session->finishes = true;
}

void session_extend_timeout(struct session *session, double seconds)
{
    chapterd_extend_timeout(session->client, (unsigned)(seconds * 1000));
}

const char *session_last_error(const struct session *session)
{
    return chapterd_error(session->client);
}

bool session_was_denied(const struct session *session)
{
    return session->denied;
}

/* --- access to the socket ----------------------------------------------------------------- */

static void directory_of(const char *path, char out[PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    const size_t size = slash == NULL ? 0 : slash == path ? 1 : (size_t)(slash - path);

    (void)snprintf(out, PATH_MAX, "%.*s", size == 0 ? 1 : (int)size, size == 0 ? "." : path);
}

/* Find the directory that holds the socket.  For the system service, the path in /run is a
 * symbolic link to it. */
static void find_directory(const char *socket_path, char out[PATH_MAX])
{
    char target[PATH_MAX];
    const ssize_t size = readlink(socket_path, target, sizeof target - 1);

    if (size > 0 && target[0] == '/') {
        target[size] = '\0';
        directory_of(target, out);
    } else {
        directory_of(socket_path, out);
    }
}

static void name_group(gid_t id, char *out, size_t out_size)
{
    const struct group *group = getgrgid(id);

    if (group != NULL)
        (void)snprintf(out, out_size, "%s", group->gr_name);
    else
        (void)snprintf(out, out_size, "%lu", (unsigned long)id);
}

/* Write a remedy that suggests sudo or joining the socket's group.  If the group cannot enter
 * the socket's directory, the remedy includes the chmod command for that. */
static void denied_remedy(const char *socket_path, char *out, size_t out_size)
{
    const struct passwd *user = getpwuid(geteuid());
    char directory[PATH_MAX];
    char quoted[WORDS_QUOTED_SIZE(SOCKET_PATH_SIZE)];
    char quoted_directory[WORDS_QUOTED_SIZE(SOCKET_PATH_SIZE)];
    char group[64];
    struct stat found;

    (void)words_quote(quoted, sizeof quoted, socket_path);
    (void)snprintf(out, out_size, "sudo chapterctl -s %s ...", quoted);
    find_directory(socket_path, directory);
    if (strlen(directory) >= SOCKET_PATH_SIZE || stat(directory, &found) != 0)
        return;
    name_group(found.st_gid, group, sizeof group);
    (void)words_quote(quoted_directory, sizeof quoted_directory, directory);
    text_add(out, out_size,
             "   (or join the socket's group, which may run commands such as status, "
             "counts and explain: run %s%s%ssudo usermod -aG %s %s, then log in again)",
             (found.st_mode & S_IXGRP) != 0 ? "" : "sudo chmod g+x ",
             (found.st_mode & S_IXGRP) != 0 ? "" : quoted_directory,
             (found.st_mode & S_IXGRP) != 0 ? "" : " and ", group,
             user != NULL ? user->pw_name : "USER");
}

/* --- failures -------------------------------------------------------------------------- */

/* Report that no daemon answered.  `after` is appended to the client library's message.  A
 * server or a monitor, which has a listener, asks too often to look for the cause each time. */
static enum exit_code report_unreachable(const struct session *session, const char *after)
{
    const struct options *options = &session->options;
    const char *path = chapterd_socket(session->client);
    /* A service's sandbox would make the directory look read-only. */
    const char *journal = getenv("JOURNAL_STREAM");
    const bool is_service = journal != NULL && journal[0] != '\0' && isatty(STDERR_FILENO) != 1;
    json_auto_t *found = options->silent || is_service || options->listener != NULL
                             ? NULL
                             : offline_examine(path, NULL);

    if (found != NULL && strcmp(json_text(found, "state"), "unknown") != 0)
        report_error(options, json_text(found, "remedy"),
                     "no answer from a daemon at %s: %s%s. Cause: %s", path,
                     chapterd_error(session->client), after, json_text(found, "text"));
    else
        report_error(options,
                     "run chapterctl doctor as root or the daemon's user, or choose another "
                     "node with --dir DIR",
                     "no answer from a daemon at %s: %s%s", path,
                     chapterd_error(session->client), after);
    return EXIT_UNREACHABLE;
}

static enum exit_code report_denied(const struct session *session)
{
    const char *path = chapterd_socket(session->client);
    char remedy[2048];

    denied_remedy(path, remedy, sizeof remedy);
    report_error(&session->options, remedy, "permission denied at %s", path);
    return EXIT_UNREACHABLE;
}

enum exit_code session_report_malformed(const struct session *session)
{
    report_error(&session->options,
                 "use the version of chapterctl that was installed with this chapterd",
                 "the daemon's answer is malformed");
    return EXIT_UNREACHABLE;
}

static enum exit_code report_no_form(const struct session *session)
{
    report_error(
        &session->options, "send fewer or smaller values, and use only whole numbers",
        "the request is too large, or contains a value that cannot be sent to the daemon");
    return EXIT_FAILED;
}

static enum exit_code report_in_words(struct session *session, enum chapterd_code code)
{
    session->denied = code == CHAPTERD_DENIED && !chapterd_answered(session->client);
    if (chapterd_answered(session->client)) {
        report_error(&session->options, chapterd_remedy(session->client), "%s",
                     chapterd_error(session->client));
        return code == CHAPTERD_USAGE ? EXIT_USAGE : EXIT_FAILED;
    }
    switch (code) {
    case CHAPTERD_DENIED:
        return report_denied(session);
    case CHAPTERD_INVALID:
        return session_report_malformed(session);
    case CHAPTERD_TOO_LARGE:
        return report_no_form(session);
    case CHAPTERD_INTERRUPTED:
        return EXIT_FAILED;
    case CHAPTERD_NO_MEMORY:
        report_error(&session->options, NULL, "out of memory");
        return EXIT_UNREACHABLE;
    default:
        return report_unreachable(session,
                                  code == CHAPTERD_TIMEOUT ? " (use -t to wait longer)" : "");
    }
}

static enum exit_code report(struct session *session, enum chapterd_code code)
{
    const struct listener *listener = session->options.listener;
    const enum exit_code exit_code = report_in_words(session, code);
    size_t size = 0;
    const void *refusal = chapterd_refusal(session->client, &size);

    if (listener != NULL && listener->failure != NULL && !session->options.silent)
        listener->failure(listener->context, status_name((enum status)code), refusal, size);
    return exit_code;
}

/* --- requests and replies -------------------------------------------------------------- */

static bool pack(struct session *session, json_t *args)
{
    mp_writer_reset(&session->args);
    return json_mp_write(&session->args, args);
}

/* If session_act_for() was called, insert "who" at its place among the sorted keys. */
static bool add_name(struct session *session, struct slice *args)
{
    struct mp_writer *writer = &session->named;
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    const uint8_t *first;
    const uint8_t *place;
    size_t count;

    if (session->who == NULL)
        return true;
    mp_reader_init_validated(&reader, *args);
    count = mp_read_map(&reader, SIZE_MAX);
    first = place = reader.at;
    for (size_t i = 0; i < count; i++) {
        char key[FIELD_NAME_MAX + 1];

        if (!slice_copy_text(mp_read_key(&reader, &last), key, sizeof key) ||
            strcmp(key, "who") > 0)
            break;
        (void)mp_read_raw(&reader, CONTROL_SIZE_MAX);
        place = reader.at;
    }
    mp_writer_reset(writer);
    mp_write_map(writer, count + 1);
    mp_write_raw(writer, slice_of(first, (size_t)(place - first)));
    mp_write_key_text(writer, "who", session->who);
    mp_write_raw(writer, slice_of(place, (size_t)(reader.end - place)));
    *args = mp_writer_bytes(writer);
    return reader.status == OK && writer->status == OK;
}

enum exit_code session_send(struct session *session, const char *command, json_t *args)
{
    return pack(session, args)
               ? session_send_raw(session, command, mp_writer_bytes(&session->args))
               : report_no_form(session);
}

enum exit_code session_send_raw(struct session *session, const char *command, struct slice args)
{
    enum chapterd_code code;

    if (!add_name(session, &args))
        return report_no_form(session);
    code = chapterd_send(session->client, command, args.data, args.size);
    return code == CHAPTERD_OK ? EXIT_OK : report(session, code);
}

enum exit_code session_receive_raw(struct session *session, struct slice *out_result)
{
    const void *result = NULL;
    size_t size = 0;
    const enum chapterd_code code = chapterd_receive(session->client, &result, &size);

    if (code != CHAPTERD_OK)
        return report(session, code);
    *out_result = slice_of(result, size);
    return EXIT_OK;
}

/* Refuse a reply that would be misread, because the daemon is too old to send one of its keys.
 * Other requests keep working, so that such a daemon can be backed up before its upgrade. */
static enum exit_code check_age(const struct session *session, const char *command,
                                struct slice result)
{
    static const struct {
        const char *command, *key;
    } needs[] = { { "counts", "revoked_rows" },
                  { "keys.show", "backup_key" },
                  { "members.status_rule", "edit_base" },
                  { "status", "members" } };

    for (size_t i = 0; i < COUNT_OF(needs); i++) {
        if (strcmp(command, needs[i].command) != 0 ||
            mp_map_get(result, needs[i].key).size != 0)
            continue;
        report_error(&session->options, "restart or upgrade chapterd",
                     "the running chapterd is too old for this command");
        return EXIT_FAILED;
    }
    return EXIT_OK;
}

enum exit_code session_ask_raw(struct session *session, const char *command,
                               struct slice *out_result)
{
    enum exit_code code;

    if ((code = session_send_raw(session, command, slice_of_text("\x80"))) != EXIT_OK ||
        (code = session_receive_raw(session, out_result)) != EXIT_OK)
        return code;
    return check_age(session, command, *out_result);
}

static enum exit_code unpack(const struct session *session, struct slice result,
                             json_t **out_result)
{
    json_t *object = json_mp_read(result);

    if (object == NULL)
        return session_report_malformed(session);
    *out_result = object;
    return EXIT_OK;
}

enum exit_code session_receive(struct session *session, json_t **out_result)
{
    struct slice result = SLICE_NONE;
    const enum exit_code code = session_receive_raw(session, &result);

    return code == EXIT_OK ? unpack(session, result, out_result) : code;
}

static enum exit_code request_packed(struct session *session, const char *command, json_t *args,
                                     struct slice *out_result)
{
    const void *result = NULL;
    size_t size = 0;
    struct slice packed;
    enum chapterd_code code;

    if (!pack(session, args))
        return report_no_form(session);
    packed = mp_writer_bytes(&session->args);
    if (!add_name(session, &packed))
        return report_no_form(session);
    code = chapterd_request(session->client, command, packed.data, packed.size, &result, &size);
    if (code != CHAPTERD_OK)
        return report(session, code);
    *out_result = slice_of(result, size);
    return EXIT_OK;
}

enum exit_code session_request(struct session *session, const char *command, json_t *args,
                               json_t **out_result)
{
    struct slice result = SLICE_NONE;
    enum exit_code code = request_packed(session, command, args, &result);

    if (code == EXIT_OK)
        code = check_age(session, command, result);
    return code == EXIT_OK ? unpack(session, result, out_result) : code;
}

struct pages pages_of(struct session *session, const char *command, json_t *args)
{
    return (struct pages){ .session = session, .command = command, .args = args };
}

static enum exit_code request_page(struct pages *pages)
{
    struct slice result = SLICE_NONE;
    const enum exit_code code =
        request_packed(pages->session, pages->command, pages->args, &result);
    json_t *cursor;

    if (code != EXIT_OK)
        return code;
    json_decref(pages->reply);
    if ((pages->reply = json_mp_read_without(result, pages->rows_key)) == NULL)
        return session_report_malformed(pages->session);
    if (pages->rows_key != NULL)
        pages->rows = mp_map_get(result, pages->rows_key);
    /* Most last pages have no cursor.  Those of transfers have one that is nil. */
    cursor = json_object_get(pages->reply, "cursor");
    pages->ended = json_string_length(cursor) == 0;
    if (!pages->ended && json_object_set(pages->args, "cursor", cursor) != 0)
        return report_temporary(session_options(pages->session), NO_MEMORY);
    return EXIT_OK;
}

bool pages_next(struct pages *pages)
{
    return !pages->ended && pages->code == EXIT_OK &&
           (pages->code = request_page(pages)) == EXIT_OK;
}

void pages_done(struct pages *pages)
{
    json_decref(pages->reply);
}

json_t *session_look_up(const struct session *session, const char *command, const char *key,
                        const char *value)
{
    return session_try(session, command,
                       key == NULL ? json_object()
                                   : json_pack("{s:o*}", key, json_string(value)));
}

json_t *session_examine_if_down(const struct session *session, const char *file)
{
    json_auto_t *version = session_look_up(session, "version", NULL, NULL);

    return version != NULL ? NULL : offline_examine(session_socket(session), file);
}

json_t *session_try(const struct session *session, const char *command, json_t *args)
{
    struct options options = *session_options(session);
    CLEANUP(session_close) struct session *own = NULL;
    struct slice reply = SLICE_NONE;
    json_t *result = NULL;

    /* check_age() does not apply, because it would drop a warning without a word. */
    options.silent = true;
    if (session_open(&options, &own) == OK &&
        request_packed(own, command, args, &reply) == EXIT_OK)
        result = json_mp_read(reply);
    json_decref(args);
    return result;
}
