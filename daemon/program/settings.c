/* SPDX-License-Identifier: MPL-2.0 */
/* settings.c - Parse the values of settings, and check the syntax of the configuration file.
 *
 * Only config.c uses zconfig, so this file can be tested on its own. */
#include "daemon/program/settings.h"
#include "daemon/own/year.h"
#include "daemon/turn/log.h"
#include "daemon/upgrade/file_grace.h"
#include "proto/base/proxy_bypass.h"
#include "proto/base/size.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"
#include "proto/token.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

#define SETTING_NAME(name, form, initial, effect, help) #name,
static const char *const setting_names[] = { SETTING_TABLE(SETTING_NAME) };
#undef SETTING_NAME
#define SETTING_COUNT COUNT_OF(setting_names)
_Static_assert(SETTING_COUNT <= SETTINGS_CHANGES_MAX, "a report can hold every setting");

enum effect { NOW, RESTART };

/* --- values ------------------------------------------------------------------------------- */

bool settings_is_host(const char *host)
{
    struct in6_addr address;

    if (strchr(host, ':') != NULL)
        return inet_pton(AF_INET6, host, &address) == 1;
    for (const char *at = host; *at != '\0'; at++)
        if (!isalnum((unsigned char)*at) && strchr(".-_", *at) == NULL)
            return false;
    return host[0] != '\0' && host[0] != '-' && strlen(host) <= 253;
}

/* Each parser returns NULL on success, or else a description of the values that it accepts. */
static const char *parse_address(struct settings *settings, const char *value)
{
    char host[ADDRESS_SIZE];
    uint16_t port;

    (void)settings;
    if (value[0] == '\0' || strcmp(value, SETTINGS_DIAL_ONLY) == 0)
        return NULL;
    if (address_parse(value, host, sizeof host, &port) != OK ||
        (strcmp(host, "*") != 0 && !settings_is_host(host)))
        return "HOST:PORT with a port from 1 to 65534 (such as *:7440 or [::1]:7440), or "
               "dial-only";
    return NULL;
}

static const char *parse_public(struct settings *settings, const char *value)
{
    char host[ADDRESS_SIZE];
    uint16_t port;

    (void)settings;
    return value[0] == '\0' || settings_is_host(value) ||
                   (address_parse(value, host, sizeof host, &port) == OK &&
                    settings_is_host(host))
               ? NULL
               : "a host name or an IP address, followed by :PORT if the port differs from "
                 "that of listen";
}

static const char *parse_size(struct settings *settings, const char *value)
{
    static const char error[] = "a number followed by K, M, G or T, " STORE_SIZE_RANGE;
    uint64_t size = 0;

    if (!size_parse(value, &size) || size < STORE_SIZE_MIN || size > STORE_SIZE_MAX)
        return error;
    settings->store_size = size;
    return NULL;
}

static const char *parse_history_days(struct settings *settings, const char *value)
{
    const unsigned long days = strtoul(value, NULL, 10);

    if (value[0] == '\0' || value[strspn(value, "0123456789")] != '\0' || days > HISTORY_DAYS)
        return "a number of days from 0 to " HISTORY_DAYS_TEXT;
    settings->history_days = (unsigned)days;
    return NULL;
}

static const char *parse_format(struct settings *settings, const char *value)
{
    if (strcmp(value, "text") != 0 && strcmp(value, "json") != 0)
        return "text or json";
    settings->log_format = value[0] == 't' ? LOG_AS_TEXT : LOG_AS_JSON;
    return NULL;
}

static const char *parse_level(struct settings *settings, const char *value)
{
    static const char *const names[] = { "error", "warning", "notice", "debug" };

    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (strcmp(value, names[i]) == 0) {
            settings->log_level = (enum log_level)i;
            return NULL;
        }
    return "error, warning, notice or debug";
}

static const char *parse_flag(bool *out_flag, const char *value)
{
    if (strcmp(value, "yes") != 0 && strcmp(value, "no") != 0)
        return "yes or no";
    *out_flag = value[0] == 'y';
    return NULL;
}

static const char *parse_core_dumps(struct settings *settings, const char *value)
{
    return parse_flag(&settings->core_dumps, value);
}

static const char *parse_redo_log(struct settings *settings, const char *value)
{
    return parse_flag(&settings->redo_log, value);
}

static const char *parse_sandbox(struct settings *settings, const char *value)
{
    return parse_flag(&settings->sandbox, value);
}

static const char *parse_copied(struct settings *settings, const char *value)
{
    return parse_flag(&settings->backups_copied, value);
}

static const char *parse_path(struct settings *settings, const char *value)
{
    (void)settings;
    return value[0] == '\0' || (value[0] == '/' && strchr(value, '"') == NULL)
               ? NULL
               : "an absolute path that contains no double quote";
}

static const char *parse_proxy(struct settings *settings, const char *value)
{
    struct proxy_credentials none;

    if (strchr(value, '@') != NULL)
        return "the address alone, and put USER:PASSWORD in a file that proxy_credentials "
               "names";
    if (value[0] == '\0' || (strcmp(value, "none") != 0 &&
                             proxy_address_parse(value, &settings->proxy, &none) == NULL))
        return NULL;
    return "http://HOST:PORT or socks5://HOST:PORT (https:// is not supported), or leave it "
           "empty";
}

static const char *parse_credentials(struct settings *settings, const char *value)
{
    (void)settings;
    return strpbrk(value, ":\"") == NULL ? NULL
                                         : "the path of a file that contains USER:PASSWORD "
                                           "(the path must contain no colon "
                                           "or double quote)";
}

static const char *parse_bypass(struct settings *settings, const char *value)
{
    (void)settings;
    return strcmp(value, "*") == 0 ||
                   value[strspn(value, PROXY_BYPASS_CHARACTERS PROXY_BYPASS_SEPARATORS)] == '\0'
               ? NULL
               : "hosts, domains and networks without wildcards, such as "
                 "example.org,10.0.0.0/8";
}

/* --- settings ----------------------------------------------------------------------------- */

static enum status wrong(struct settings_error *out_error, size_t line, const char *text,
                         const char *remedy)
{
    out_error->line = line;
    (void)snprintf(out_error->text, sizeof out_error->text, "%s", text);
    (void)snprintf(out_error->remedy, sizeof out_error->remedy, "%s", remedy);
    return INVALID;
}

static enum status unknown(struct settings_error *out_error, size_t line, const char *name)
{
    const char *nearest = words_nearest(name, setting_names, SETTING_COUNT);

    out_error->line = line;
    (void)snprintf(out_error->text, sizeof out_error->text, "unknown setting \"%.64s\"", name);
    if (nearest != NULL) {
        (void)snprintf(out_error->remedy, sizeof out_error->remedy, "did you mean %s?",
                       nearest);
        return INVALID;
    }
    (void)snprintf(out_error->remedy, sizeof out_error->remedy, "use one of these settings:");
    for (size_t i = 0; i < SETTING_COUNT; i++)
        text_add(out_error->remedy, sizeof out_error->remedy, "%s %s", i == 0 ? "" : ",",
                 setting_names[i]);
    return INVALID;
}

struct setting {
    const char *name;
    const char *(*parse)(struct settings *settings, const char *value);
    size_t text_offset;
    const char *initial;
    enum effect effect;
};
#define SETTING_ROW(name, form, initial, effect, help)                                         \
    { #name, parse_##form, offsetof(struct settings, name##_text), initial, effect },
static const struct setting table[] = { SETTING_TABLE(SETTING_ROW) };
#undef SETTING_ROW

static char *setting_text(struct settings *settings, const struct setting *setting)
{
    return (char *)settings + setting->text_offset;
}

static const char *apply(struct settings *settings, const struct setting *setting,
                         const char *value)
{
    const char *expected = strlen(value) >= SETTING_TEXT_SIZE ? "a shorter value"
                                                              : setting->parse(settings, value);

    if (expected == NULL)
        memcpy(setting_text(settings, setting), value, strlen(value) + 1);
    return expected;
}

void settings_init(struct settings *out_settings)
{
    memset(out_settings, 0, sizeof *out_settings);
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const char *expected = apply(out_settings, &table[i], table[i].initial);

        ASSERT(expected == NULL);
    }
}

static enum status set_file_grace(struct settings *settings, const char *value,
                                  struct settings_error *out_error)
{
    const unsigned long days = strtoul(value, NULL, 10);

    if (value[strspn(value, "0123456789")] != '\0' || days > YEAR_GRACE_MAX)
        return wrong(out_error, 0, FILE_GRACE_ERROR, FILE_GRACE_REMEDY);
    settings->file_grace = value[0] == '\0' ? 0 : 1 + (unsigned)days;
    return OK;
}

enum status settings_set(struct settings *settings, const char *name, const char *value,
                         struct settings_error *out_error)
{
    if (strcmp(name, FILE_GRACE_SETTING) == 0)
        return set_file_grace(settings, value, out_error);
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const char *expected;

        if (strcmp(table[i].name, name) != 0)
            continue;
        if ((expected = apply(settings, &table[i], value)) == NULL)
            return OK;
        out_error->line = 0;
        /* Do not repeat a value that may contain a password. */
        if (table[i].parse == parse_proxy || table[i].parse == parse_credentials)
            (void)snprintf(out_error->text, sizeof out_error->text, "%s has an invalid value",
                           name);
        else
            (void)snprintf(out_error->text, sizeof out_error->text, "%s cannot be \"%.64s\"",
                           name, value);
        (void)snprintf(out_error->remedy, sizeof out_error->remedy, "set %s to %s", name,
                       expected);
        return INVALID;
    }
    return unknown(out_error, 0, name);
}

void settings_compare(const struct settings *from, const struct settings *to,
                      struct settings_report *out_report)
{
    out_report->change_count = 0;
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const char *old = (const char *)from + table[i].text_offset;
        const char *new = (const char *)to + table[i].text_offset;
        const size_t at = out_report->change_count;

        if (strcmp(old, new) == 0)
            continue;
        out_report->changes[at].name = table[i].name;
        (void)snprintf(out_report->changes[at].from, SETTING_TEXT_SIZE, "%s", old);
        (void)snprintf(out_report->changes[at].to, SETTING_TEXT_SIZE, "%s", new);
        out_report->changes[at].restart = table[i].effect == RESTART;
        out_report->change_count++;
    }
}

void settings_take_live(struct settings *settings, const struct settings *from)
{
    for (size_t i = 0; i < SETTING_COUNT; i++)
        if (table[i].effect == NOW) {
            const char *expected =
                apply(settings, &table[i], (const char *)from + table[i].text_offset);

            ASSERT(expected == NULL);
        }
}

const char *settings_text(const struct settings *settings, const char *name)
{
    for (size_t i = 0; i < SETTING_COUNT; i++)
        if (strcmp(table[i].name, name) == 0)
            return (const char *)settings + table[i].text_offset;
    return "";
}

void settings_print(FILE *stream, const struct settings *settings)
{
#define SETTING_PRINT(name, form, initial, effect, help)                                       \
    fprintf(stream, "# %s\n%s = \"%s\"\n", help, #name, settings->name##_text);
    SETTING_TABLE(SETTING_PRINT)
#undef SETTING_PRINT
}

/* --- syntax of the file ------------------------------------------------------------------- */

static enum status check_bytes(struct settings_check *check, struct slice text,
                               struct settings_error *out_error)
{
    const size_t line = check->line;

    if (text.size > SETTINGS_LINE_MAX)
        return wrong(out_error, line, "the line is longer than 1,023 bytes",
                     "shorten the line");
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];

        if (byte == '\t')
            return wrong(out_error, line, "the line contains a tab", "use spaces instead");
        if (byte < ' ' || byte == 0x7f)
            return wrong(out_error, line, "the line contains a control character",
                         "remove the character, or save the file as plain text in UTF-8");
    }
    if (u8_check(text.data, text.size) == NULL)
        return OK;
    check->utf8_told = true;
    return wrong(out_error, line, "the line is not valid UTF-8", "save the file as UTF-8");
}

/* Check what follows the '=': a word or a quoted string, optionally followed by a comment. */
static enum status check_value(const char *value, size_t line, struct settings_error *out_error)
{
    const char *end;

    value += strspn(value, " ");
    if (*value != '"' && *value != '\'')
        return OK;
    if ((end = strchr(value + 1, *value)) == NULL)
        return wrong(out_error, line, "the closing quote is missing",
                     "close the quote on the same line");
    end += 1 + strspn(end + 1, " ");
    if (*end != '\0' && *end != '#')
        return wrong(out_error, line, "there is text after the closing quote",
                     "remove the text, or put # before it if it is a comment");
    return OK;
}

static enum status check_line(char *text, size_t line, uint64_t *seen,
                              struct settings_error *out_error)
{
    const size_t indent = strspn(text, " ");
    char *name = text + indent;
    const size_t name_size = strspn(name, NAME_CHARACTERS);
    char *equals = name + name_size + strspn(name + name_size, " ");
    enum status status;

    if (*name == '\0' || *name == '#')
        return OK;
    if (indent % 4 != 0)
        return wrong(out_error, line, "the line is indented",
                     "start the line with the name of the setting");
    if (indent != 0)
        return wrong(out_error, line,
                     "the setting is indented, which would nest it under the one above",
                     "start the line with the name of the setting");
    if (name_size == 0 || *equals != '=')
        return wrong(out_error, line, "the line is not in the format NAME = VALUE",
                     "correct the line, or put # before it if it is a comment");
    if ((status = check_value(equals + 1, line, out_error)) != OK)
        return status;
    name[name_size] = '\0';
    if (strcmp(name, FILE_GRACE_SETTING) == 0)
        return OK;
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        if (strcmp(name, setting_names[i]) != 0)
            continue;
        if (*seen & 1ull << i)
            return wrong(out_error, line, "this setting already appears on an earlier line",
                         "remove one of the two lines");
        *seen |= 1ull << i;
        return OK;
    }
    return unknown(out_error, line, name);
}

size_t settings_mark_size(struct slice file)
{
    return file.size >= 3 && memcmp(file.data, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

void settings_check_begin(struct settings_check *out_check, struct slice file)
{
    *out_check = (struct settings_check){ .file = file, .at = settings_mark_size(file) };
}

bool settings_check_next(struct settings_check *check, struct slice *out_text,
                         struct settings_error *out_error)
{
    const struct slice file = check->file;
    char copy[SETTINGS_LINE_MAX + 1];

    while (check->at < file.size) {
        const uint8_t *const begin = file.data + check->at;
        const uint8_t *end = memchr(begin, '\n', file.size - check->at);
        struct slice text =
            slice_of(begin, end != NULL ? (size_t)(end - begin) : file.size - check->at);

        *out_text = text;
        check->line++;
        check->at += text.size + 1;
        if (text.size > 0 && text.data[text.size - 1] == '\r')
            text.size--;
        if (check->utf8_told && u8_check(text.data, text.size) != NULL)
            continue;
        if (check_bytes(check, text, out_error) != OK)
            return true;
        if (text.size > 0)
            memcpy(copy, text.data, text.size);
        copy[text.size] = '\0';
        if (check_line(copy, check->line, &check->seen, out_error) != OK)
            return true;
    }
    return false;
}

enum status settings_check_form(struct slice file, struct settings_error *out_error)
{
    struct settings_check check;
    struct slice text;

    if (file.size > SETTINGS_SIZE_MAX)
        return wrong(out_error, 0, "the file is larger than 64 KiB",
                     "check that this is the right file");
    settings_check_begin(&check, file);
    return settings_check_next(&check, &text, out_error) ? INVALID : OK;
}
