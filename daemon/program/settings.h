/* SPDX-License-Identifier: MPL-2.0 */
/* settings.h - Define the daemon's settings, and validate their values and the file's syntax.
 *
 * config.c and run.c call this module whenever the configuration is read.  To add a setting,
 * add a row to SETTING_TABLE.  Parsing, defaults, `chapterd check-config` and the test of the
 * manual page all follow from that table. */
#ifndef CHAPTERD_SETTINGS_H
#define CHAPTERD_SETTINGS_H

#include <stdio.h>

#include "chapterd/limits.h"
#include "daemon/io/proxy/address.h"
#include "daemon/turn/config.h"
#include "daemon/turn/log.h"
#include "proto/base/mp.h"

#define SETTINGS_FILE_NAME "chapterd.conf" /* in DIR; optional */
#define SETTINGS_SIZE_MAX (64 * 1024)
#define SETTINGS_LINE_MAX 1023 /* zconfig silently truncates lines at 1,024 bytes */
#define SETTINGS_DIAL_ONLY "dial-only"

/* X(name, format, default, effect, help).  Each format has a parse_FORMAT function in
 * settings.c.  A change takes effect either NOW, when the file is reloaded, or after a
 * RESTART. */
#define SETTING_TABLE(X)                                                                       \
    X(listen, address, "", RESTART,                                                            \
      "Listen on HOST:PORT, or dial-only for no port. Empty means as given to init or join.")  \
    X(advertise, public, "", RESTART,                                                          \
      "Tell peers to connect to HOST or HOST:PORT. Empty means as given to init or join.")     \
    X(store_size, size, STORE_SIZE_DEFAULT_TEXT, RESTART,                                      \
      "Limit the size of the database. Give a number followed by K, M, G or T.")               \
    X(history_days, history_days, HISTORY_DAYS_TEXT, RESTART,                                  \
      "Keep the members' former values for this many days, at most " HISTORY_DAYS_TEXT ".")    \
    X(redo_log, redo_log, "yes", RESTART,                                                      \
      "Use a write-ahead log. With no, each change is committed to the database at once.")     \
    X(log_format, format, "text", NOW, "Log as text, or as json with one object per line.")    \
    X(log_level, level, "notice", NOW, "Log at the level error, warning, notice or debug.")    \
    X(core_dumps, core_dumps, "no", RESTART,                                                   \
      "Let a crash write the daemon's memory to disk, including its secret keys.")             \
    X(sandbox, sandbox, "yes", RESTART,                                                        \
      "Drop unneeded privileges. With no, the daemon keeps all the rights of its user.")       \
    X(backup_dir, path, "", RESTART,                                                           \
      "Allow backups only in this directory. Empty means anywhere but system directories.")    \
    X(backups_copied, copied, "no", NOW,                                                       \
      "Say yes if your own job copies the backups away, so that no holder is needed.")         \
    X(proxy, proxy, "", RESTART,                                                               \
      "Connect through http://HOST:PORT or socks5://HOST:PORT. Empty means directly.")         \
    X(proxy_credentials, credentials, "", RESTART,                                             \
      "Log in to the proxy with the line USER:PASSWORD from this file.")                       \
    X(no_proxy, bypass, "", RESTART,                                                           \
      "Connect directly to these hosts, domains and networks, separated by commas.")

/* Holds the text of every setting as written, and the parsed values of those that are not
 * text. */
#define SETTING_TEXT_SIZE ADDRESS_SIZE
#define SETTING_FIELD(name, form, initial, effect, help) char name##_text[SETTING_TEXT_SIZE];
struct settings {
    SETTING_TABLE(SETTING_FIELD)
    uint64_t store_size;
    unsigned history_days;
    unsigned file_grace; /* as in struct node_config */
    size_t file_grace_line;
    size_t advertise_line;
    enum log_form log_format;
    enum log_level log_level;
    struct proxy_address proxy;
    bool redo_log;
    bool core_dumps;
    bool sandbox;
    bool backups_copied;
};
#undef SETTING_FIELD

void settings_init(struct settings *out_settings);
/* State of the line-by-line syntax check.  The check runs before zconfig sees the file, because
 * zconfig silently accepts too much. */
struct settings_check {
    struct slice file;
    size_t at;
    size_t line;
    uint64_t seen;  /* one bit per setting, in table order */
    bool utf8_told; /* a wrong encoding affects the whole file, and is reported once */
};
/* Return the size of the byte order mark that editors on Windows put first, or 0. */
size_t settings_mark_size(struct slice file);
void settings_check_begin(struct settings_check *out_check, struct slice file);
/* Find the next bad line and put its bytes in `out_text`.  Returns false if none is left. */
bool settings_check_next(struct settings_check *check, struct slice *out_text,
                         struct settings_error *out_error);
/* Check the syntax of a whole file.  Returns INVALID and describes the first error. */
enum status settings_check_form(struct slice file, struct settings_error *out_error) MUST_CHECK;
/* Set one setting.  On failure, returns INVALID with the reason and leaves `settings`
 * unchanged. */
enum status settings_set(struct settings *settings, const char *name, const char *value,
                         struct settings_error *out_error) MUST_CHECK;
/* List the settings that differ, with both values and whether the change needs a restart. */
void settings_compare(const struct settings *from, const struct settings *to,
                      struct settings_report *out_report);
/* Copy the settings that can change without a restart. */
void settings_take_live(struct settings *settings, const struct settings *from);
/* Return a setting's text as written, or "" if there is no such setting. */
const char *settings_text(const struct settings *settings, const char *name);
/* Print the settings in the format of the configuration file. */
void settings_print(FILE *stream, const struct settings *settings);

/* Return true if `host` is a valid host name or IP address.  IPv6 addresses have no
 * brackets. */
bool settings_is_host(const char *host);

#endif
