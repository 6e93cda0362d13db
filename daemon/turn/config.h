/* SPDX-License-Identifier: MPL-2.0 */
/* config.h - how a node is opened. */
#ifndef CHAPTERD_TURN_CONFIG_H
#define CHAPTERD_TURN_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/control.h"
#include "proto/mp.h"

#define CONTROL_PATH_SUFFIX "/" CONTROL_SOCKET_NAME

#define SETTINGS_WRONG_MAX 32 /* more are counted alone */
#define SETTINGS_CHANGES_MAX 16

struct settings_error {
    size_t line; /* from 1; 0: of the whole file */
    char text[256];
    char remedy[256];
};

struct settings_wrong {
    size_t count;
    struct settings_error list[SETTINGS_WRONG_MAX]; /* by their lines */
};

/* What a configuration file says that is not in force, or was not before it was read. */
struct settings_report {
    char file[4096];
    struct settings_wrong wrong;
    size_t change_count;
    struct {
        const char *name;
        char from[ADDRESS_SIZE], to[ADDRESS_SIZE];
        bool restart; /* only a new start puts it in force */
    } changes[SETTINGS_CHANGES_MAX];
};

/* The settings of the program around the node, which has the file; the control socket asks for
 * them.  reload puts them in force as far as that goes; text: lines to be looked at in place of
 * the file, SLICE_NONE: the file.  INVALID with what is wrong, or a status of reading it. */
typedef enum status settings_function(bool reload, struct slice text,
                                      struct settings_report *out_report);

struct node_config {
    const char *dir;
    const char *listen;       /* "HOST:PORT", NULL: as stored at init or join; "" dial-only */
    const char *advertise;    /* HOST or HOST:PORT that others are told; NULL, "": as stored */
    const char *control_path; /* NULL: DIR/control.sock; "": none */
    uint64_t store_size;      /* bytes; 0: STORE_SIZE_DEFAULT */
    uint32_t log_size;        /* bytes of the redo log; 0: none is used */
    bool packs;               /* lists of changes travel compressed where the peer can, too */
    const char *sandbox;      /* what this process is limited by, for people; NULL: nothing */
    settings_function *settings; /* NULL: there are none */
    /* The text of a setting as it is in force; "config_file": where they are read.  Or NULL. */
    const char *(*setting)(const char *name);
    /* Below the protocol's limits, for tests of long transfers with few records; 0: those. */
    size_t chunk_changes_max;  /* EVENT_CHANGES_MAX */
    size_t delta_one_turn_max; /* DELTA_ONE_TURN_MAX */
    size_t rows_per_slice;     /* ROWS_PER_SLICE, of a merge */
};

#endif
