/* SPDX-License-Identifier: MPL-2.0 */
/* report_file.c - Implement `report`, which writes a troubleshooting report about this node.
 *
 * The report is sent to people outside the chapter.  It includes all numbers, but text only
 * under the keys listed here.  Ids, keys, e-mail addresses and paths are removed from that
 * text.  Text that a newer daemon adds stays out until it is added to the list. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>

#include "chapterd/version.h"
#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/commands/new_file.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"

#define ASK_SECONDS 60.0
#define UUID_SIZE 36
#define KEY_DIGITS 32 /* a word with this many hexadecimal digits may be a key */

/* X(part, description), in the order of the file */
#define PART_TABLE(X)                                                                          \
    X(versions, "versions of the programs and their libraries")                                \
    X(system, "kernel, distribution, processors, memory and free space")                       \
    X(settings, "the daemon's configured addresses and sizes")                                 \
    X(configuration,                                                                           \
      "errors in the configuration file, and settings in it that are not in effect")           \
    X(status, "the state of this node, each feed and each peer, with counters and alarms")     \
    X(causes, "the reason for each feed's state")                                              \
    X(proof, "whether this node's data matches what each chapter signed")                      \
    X(log, "the last lines of the daemon's log")

static const char without[] =
    "member data (names, e-mail addresses, ids or other fields), keys or file names";

/* The keys whose text may be included.  None holds member data.  The addresses are those of
 * nodes. */
static const char *const texts[] = {
    "address",      "advertise", "cause",       "chapter",      "digest",       "events",
    "federation",   "head_hash", "hold_reason", "kind",         "head_time",    "hq_address",
    "listen",       "libsodium", "libzmq",      "lmdb",         "remedy",       "msgpack-c",
    "libunistring", "role",      "sandbox",     "setting",      "since",        "state",
    "text",         "time",      "version",     "state_detail", "cause_detail", "left_out",
};

/* --- removing private data ------------------------------------------------------------- */

static bool is_uuid(const char *word, size_t size)
{
    size_t hyphens = 0;

    for (size_t i = 0; i < size; i++) {
        if (word[i] != '-' && !isxdigit((unsigned char)word[i]))
            return false;
        hyphens += word[i] == '-';
    }
    return size == UUID_SIZE && hyphens == 4;
}

/* Return the placeholder for a sensitive word, or NULL if the word may stay. */
static const char *hide(const char *word, size_t size)
{
    if (memchr(word, '@', size) != NULL)
        return "(e-mail)";
    if (is_uuid(word, size))
        return "(id)";
    if (strspn(word, "0123456789abcdefABCDEF") >= KEY_DIGITS)
        return "(key)";
    return word[0] == '/' ? "(path)" : NULL;
}

/* Replace the sensitive words in a text.  A path may contain spaces, so everything from a path
 * up to the next quote is removed. */
static json_t *clean_text(const char *text)
{
    static const char between[] = " \"'=,;()<>\\";
    char *clean = NULL;
    size_t clean_size = 0;
    FILE *stream = open_memstream(&clean, &clean_size);
    json_t *value;

    if (stream == NULL)
        return NULL;
    while (*text != '\0') {
        size_t size = strcspn(text, between);
        const char *instead = size > 0 ? hide(text, size) : NULL;

        if (size == 0)
            size = 1;
        if (instead != NULL && *text == '/')
            size = strcspn(text, "\"");
        if (instead != NULL)
            fputs(instead, stream);
        else
            (void)fwrite(text, 1, size, stream);
        text += size;
    }
    value = fclose(stream) == 0 ? json_string(clean) : NULL;
    free(clean);
    return value;
}

static bool may_hold_text(const char *key)
{
    for (size_t i = 0; i < COUNT_OF(texts); i++)
        if (strcmp(texts[i], key) == 0)
            return true;
    return false;
}

/* Return a copy of value with only the allowed parts.  Array elements use the array's key. */
static json_t *clean(const char *key, const json_t *value)
{
    const char *name;
    json_t *part;
    json_t *copy;
    size_t i;

    if (json_is_string(value)) /* a digest looks like a key, but is public */
        return !may_hold_text(key) ? NULL
               : strcmp(key, "digest") == 0 || strcmp(key, "head_hash") == 0 ||
                       strcmp(key, "federation") == 0
                   ? json_string(json_string_value(value))
                   : clean_text(json_string_value(value));
    if (json_is_array(value)) {
        copy = json_array();
        json_array_foreach(value, i, part)
        {
            json_t *element = clean(key, part);

            if (element != NULL)
                (void)json_array_append_new(copy, element);
        }
        return copy;
    }
    if (!json_is_object(value))
        return json_copy((json_t *)value);
    copy = json_object();
    json_object_foreach((json_t *)value, name, part)
    {
        json_t *member = clean(name, part);

        if (member != NULL)
            (void)json_object_set_new(copy, name, member);
    }
    return copy;
}

/* --- collecting the report ------------------------------------------------------------- */

/* Return the cleaned reply, or null if the request fails. */
static json_t *ask(struct session *session, const char *command, const char *chapter)
{
    json_t *args = json_object();
    json_t *result = NULL;
    json_t *part = json_null();

    if (chapter != NULL)
        json_set_text(args, "chapter", chapter);
    if (session_request(session, command, args, &result) == EXIT_OK)
        part = clean("", result);
    json_decref(result);
    json_decref(args);
    return part;
}

static json_t *distribution(void)
{
    static const char lead[] = "PRETTY_NAME=";
    FILE *file = fopen("/etc/os-release", "re");
    char line[256];
    json_t *name = NULL;

    while (file != NULL && name == NULL && fgets(line, sizeof line, file) != NULL)
        if (strncmp(line, lead, sizeof lead - 1) == 0) {
            char *text = line + sizeof lead - 1;

            text[strcspn(text, "\n")] = '\0';
            name = json_string(text);
        }
    if (file != NULL)
        (void)fclose(file);
    return name != NULL ? name : json_null();
}

/* Describe the system, without the host name. */
static json_t *system_part(const char *dir)
{
    struct utsname names;
    struct statvfs disk;
    json_t *part = json_object();

    if (uname(&names) == 0) {
        json_set_text(part, "kernel", names.release);
        json_set_text(part, "machine", names.machine);
    }
    (void)json_object_set_new(part, "distribution", distribution());
    (void)json_object_set_new(part, "processors", json_integer(sysconf(_SC_NPROCESSORS_ONLN)));
    json_set_count(part, "memory_bytes",
                   (uint64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGE_SIZE));
    if (dir[0] != '\0' && statvfs(dir, &disk) == 0)
        json_set_count(part, "free_bytes", (uint64_t)disk.f_bavail * disk.f_frsize);
    return part;
}

static json_t *causes_part(struct session *session, const json_t *status)
{
    const json_t *feeds = json_object_get(status, "feeds");
    json_t *part = json_array();

    JSON_FOR_EACH (feed, feeds)
        (void)json_array_append_new(part, ask(session, "explain", json_text(feed, "chapter")));
    return part;
}

/* Find the daemon's directory.  The path itself does not go into the report. */
static void find_directory(struct session *session, char *out, size_t size)
{
    json_t *args = json_object();
    json_t *result = NULL;

    out[0] = '\0';
    if (session_request(session, "config", args, &result) == EXIT_OK)
        (void)snprintf(out, size, "%s", json_text(json_object_get(result, "settings"), "dir"));
    json_decref(result);
    json_decref(args);
}

static json_t *collect(const struct options *options, bool reachable)
{
    CLEANUP(session_close) struct session *session = NULL;
    struct options silent = *options;
    json_t *report = json_object();
    json_t *contents = json_object();
    char now[TIME_TEXT_SIZE];
    char dir[4096] = "";
    json_t *versions;

    time_format((int64_t)time(NULL), now);
    json_set_text(report, "report", "chapterd troubleshooting report");
    json_set_text(report, "written", now);
#define PART_ROW(part, text) json_set_text(contents, #part, text);
    PART_TABLE(PART_ROW)
#undef PART_ROW
    (void)json_object_set_new(report, "contents", contents);
    json_set_text(report, "without", without);
    silent.silent = true;
    if (reachable && session_open(&silent, &session) == OK) {
        session_extend_timeout(session, ASK_SECONDS);
        find_directory(session, dir, sizeof dir);
    }
    versions = session != NULL ? ask(session, "version", NULL) : json_null();
    if (!json_is_object(versions))
        versions = json_object();
    json_set_text(versions, "chapterctl", CHAPTERD_VERSION);
    (void)json_object_set_new(report, "versions", versions);
    (void)json_object_set_new(report, "system", system_part(dir));
    if (session == NULL)
        return report;
    (void)json_object_set_new(report, "settings", ask(session, "config", NULL));
    (void)json_object_set_new(report, "configuration", ask(session, "config.check", NULL));
    (void)json_object_set_new(report, "status", ask(session, "status", NULL));
    (void)json_object_set_new(report, "causes",
                              causes_part(session, json_object_get(report, "status")));
    (void)json_object_set_new(report, "proof", ask(session, "verify", NULL));
    (void)json_object_set_new(report, "log", ask(session, "report", NULL));
    return report;
}

/* --- the file -------------------------------------------------------------------------- */

static bool write_report(const struct options *options, const char *path, const json_t *report,
                         size_t *out_size)
{
    FILE *file = new_file_open(options, path, 0644);
    char *text;
    bool ok;

    if (file == NULL)
        return false;
    text = json_dumps(report, JSON_INDENT(2) | JSON_ENSURE_ASCII);
    ok = text != NULL && fprintf(file, "%s\n", text) > 0;
    free(text);
    *out_size = (size_t)ftell(file);
    ok = fclose(file) == 0 && ok;
    if (ok)
        return true;
    report_error(options, "run df -h to check for free disk space", "%s cannot be written: %s",
                 path, strerror(errno));
    (void)unlink(path);
    return false;
}

static void print_written(const struct options *options, const char *path, size_t size,
                          const json_t *report)
{
    const json_t *contents = json_object_get(report, "contents");
    json_t *result;
    const char *part;
    json_t *text;

    if (options->form == OUTPUT_JSON) {
        result = json_pack("{ss,sI,sO,ss}", "file", path, "bytes", (json_int_t)size, "contents",
                           contents, "without", without);
        if (result != NULL)
            print_json(stdout, result);
        json_decref(result);
        return;
    }
    print_line("Wrote the report to %s (%zu bytes of text). It contains:", path, size);
    json_object_foreach((json_t *)contents, part,
                        text) if (json_object_get(report, part) != NULL)
        print_wrapped("  ", json_string_value(text));
    print_line("It contains no %s.", without);
}

COMMAND(report, "report", "", "FILE", "write a troubleshooting report without personal data",
        COMMAND_NAMES, WORDS(1, 1),
        "The report contains versions, settings, the status, the causes of any delays,\n"
        "and the last lines of the log. It contains no keys, and no names, e-mail\n"
        "addresses or ids of members. It is plain text, so you can read it before you\n"
        "send it.\n"
        "\n"
        "Example:\n"
        "  chapterctl report report.txt\n");

static enum exit_code run_report(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *result = NULL;
    json_t *report;
    size_t size = 0;
    enum exit_code code;

    /* If the daemon does not answer, report that and write the other parts. */
    code = session_request(session, "version", arguments.args, &result);
    json_decref(result);
    report = collect(options, code == EXIT_OK);
    if (write_report(options, arguments.words[0], report, &size))
        print_written(options, arguments.words[0], size, report);
    else
        code = EXIT_FAILED;
    json_decref(report);
    return code;
}
