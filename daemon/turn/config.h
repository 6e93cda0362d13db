/* SPDX-License-Identifier: MPL-2.0 */
/* config.h - Define the options for opening a node.
 *
 * program/run.c fills in a node_config from the command line and the configuration file, and
 * passes it to node_open(). Tests and the simulator make their own. The settings types let
 * control commands check and reload the configuration file through a callback. */
#ifndef CHAPTERD_TURN_CONFIG_H
#define CHAPTERD_TURN_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/control.h"
#include "proto/base/mp.h"

struct node;

#define CONTROL_PATH_SUFFIX "/" CONTROL_SOCKET_NAME

#define SETTINGS_WRONG_MAX 32 /* further errors are only counted */
#define SETTINGS_CHANGES_MAX 16

struct settings_error {
    size_t line; /* counted from 1; 0 for an error in the file as a whole */
    char text[256];
    char remedy[256];
};

struct settings_wrong {
    size_t count;
    struct settings_error list[SETTINGS_WRONG_MAX]; /* sorted by line */
};

/* The errors in a configuration file, and how it differs from the settings that were in
 * force. */
struct settings_report {
    char file[4096];
    struct settings_wrong wrong;
    size_t change_count;
    struct {
        const char *name;
        char from[ADDRESS_SIZE], to[ADDRESS_SIZE];
        bool restart; /* the change takes effect only after a restart */
    } changes[SETTINGS_CHANGES_MAX];
};

/* Check the configuration file on behalf of a control command. The program that embeds the node
 * implements this. If `reload` is true, also apply the settings that can change at run time.
 * Check `text` instead of the file, unless it is SLICE_NONE. Return INVALID with the errors in
 * the report, or the status of reading the file. */
typedef enum status settings_function(bool reload, struct slice text,
                                      struct settings_report *out_report);

struct node_config {
    const char *dir;
    const char *listen;    /* "HOST:PORT"; NULL: as stored by init or join; "": do not listen */
    const char *advertise; /* HOST or HOST:PORT announced to peers; NULL or "": as stored */
    const char *control_path; /* NULL: DIR/control.sock; "": none */
    const char *backup_dir;   /* for backups without a file name; NULL: DIR/backups */
    uint64_t store_size;      /* bytes; 0: STORE_SIZE_DEFAULT */
    bool sets_history_days;   /* false: HISTORY_DAYS */
    unsigned history_days;
    unsigned file_grace; /* 1 + the days of upgrade/file_grace.h; 0: the file has none */
    uint32_t log_size;   /* size of the redo log in bytes; 0: no log */
    bool packs;          /* compress changes for peers that support it */
    bool live_copy;      /* the directory was copied while its daemon ran */
    const char *backups_only_in; /* the setting backup_dir in a sandbox; NULL: anywhere */
    const char *machine; /* the same text for all nodes on this machine; NULL: unknown */
    const char *sandbox; /* description of the active sandbox; NULL: none */
    settings_function *settings; /* NULL if there is no configuration file */
    const bool *backups_copied;  /* the setting, which a reload can change; NULL: no */
    /* Return false, with the cause and the remedy, if a restart would fail. Only a thorough
     * check reads the database and tries the ports. May be NULL. */
    bool (*would_start)(const struct node *node, bool thorough, const char **out_text,
                        const char **out_remedy);
    /* Return a setting's current value as text, or the file's path for "config_file". May be
     * NULL. */
    const char *(*setting)(const char *name);
    /* Lower limits, so that tests can make long fetches with few records. 0 selects the
     * default. */
    size_t chunk_changes_max;  /* EVENT_CHANGES_MAX */
    size_t delta_one_turn_max; /* DELTA_ONE_TURN_MAX */
    size_t rows_per_slice;     /* ROWS_PER_SLICE */
    size_t rows_per_copy;      /* ROWS_PER_COPY */
    /* Slow compactions down, so that much happens while a small store is copied. */
    size_t compact_slice_bytes; /* 0: COMPACT_SLICE_BYTES */
    int64_t compact_pause_ms;   /* the longest time between two slices */
    bool held_inline;           /* write held backups without a thread */
    unsigned held_quiet_s;      /* 0: HELD_QUIET_S */
};

#endif
