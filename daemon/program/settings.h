/* SPDX-License-Identifier: MPL-2.0 */
/* settings.h - the configuration file: which settings there are, what they take, what is
 * wrong.
 *
 * One row of SETTING_TABLE adds a setting: parsing, defaults, `chapterd check-config` and
 * the test of the manual page follow from it. */
#ifndef CHAPTERD_SETTINGS_H
#define CHAPTERD_SETTINGS_H

#include <stdio.h>

#include "chapterd/limits.h"
#include "daemon/turn/config.h"
#include "daemon/turn/log.h"
#include "proto/mp.h"

#define SETTINGS_FILE_NAME "chapterd.conf" /* in DIR, read if it is there */
#define SETTINGS_SIZE_MAX (64 * 1024)
#define SETTINGS_LINE_MAX 1023 /* zconfig cuts a line at 1,024 without a word */
#define SETTINGS_DIAL_ONLY "dial-only"

/* X(name, form, default, effect, what it is for): the forms are the parse_FORM of settings.c; a
 * change takes effect NOW, when the file is read again, or after a RESTART */
#define SETTING_TABLE(X)                                                                       \
    X(listen, address, "", RESTART,                                                            \
      "HOST:PORT, or dial-only; empty: as given to init or join")                              \
    X(advertise, public, "", RESTART,                                                          \
      "HOST, or HOST:PORT, that others dial; empty: as given to init")                         \
    X(store_size, size, STORE_SIZE_DEFAULT_TEXT, RESTART,                                      \
      "the most that the database may grow to; K, M, G, T")                                    \
    X(redo_log, redo_log, "yes", RESTART, "no: each change goes into the database at once")    \
    X(log_format, format, "text", NOW, "text, or json: one object a line")                     \
    X(log_level, level, "notice", NOW, "error, warning, notice or debug")                      \
    X(core_dumps, core_dumps, "no", RESTART,                                                   \
      "yes lets a crash write memory, keys included, to disk")                                 \
    X(sandbox, sandbox, "yes", RESTART, "no: the daemon may do whatever its user may")         \
    X(backup_dir, path, "", RESTART,                                                           \
      "all backups go there; empty: anywhere but the system's places")

/* Each setting as it was written, and what was made of those that are not texts. */
#define SETTING_TEXT_SIZE ADDRESS_SIZE
#define SETTING_FIELD(name, form, initial, effect, help) char name##_text[SETTING_TEXT_SIZE];
struct settings {
    SETTING_TABLE(SETTING_FIELD)
    uint64_t store_size;
    enum log_form log_format;
    enum log_level log_level;
    bool redo_log;
    bool core_dumps;
    bool sandbox;
};
#undef SETTING_FIELD

void settings_init(struct settings *out_settings);
/* Form of the file, line by line, before zconfig sees it: it forgives too much in silence. */
struct settings_check {
    struct slice file;
    size_t at;
    size_t line;
    uint64_t seen;     /* settings, by their places in the table */
    bool windows_told; /* what is wrong with each line is said once */
    bool utf8_told;
};
void settings_check_begin(struct settings_check *out_check, struct slice file);
/* The next wrong line, and in out_text its bytes; false if there is none any more. */
bool settings_check_next(struct settings_check *check, struct slice *out_text,
                         struct settings_error *out_error);
/* The first wrong line. */
enum status settings_check_form(struct slice file, struct settings_error *out_error) MUST_CHECK;
/* INVALID with the reason; the settings are as before then. */
enum status settings_set(struct settings *settings, const char *name, const char *value,
                         struct settings_error *out_error) MUST_CHECK;
/* Where the two differ, from and to, with what a change of it takes. */
void settings_compare(const struct settings *from, const struct settings *to,
                      struct settings_report *out_report);
/* Takes over those that need no restart. */
void settings_take_live(struct settings *settings, const struct settings *from);
/* As it was written; "" if there is no such setting. */
const char *settings_text(const struct settings *settings, const char *name);
/* As lines of such a file. */
void settings_print(FILE *stream, const struct settings *settings);

/* A host that others could dial: a name or an address, IPv6 without brackets. */
bool settings_is_host(const char *host);

#endif
