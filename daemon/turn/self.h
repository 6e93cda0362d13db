/* SPDX-License-Identifier: MPL-2.0 */
/* self.h - Hold this node's identity, keys, addresses and configuration.
 *
 * node_open() fills in the struct, and every layer reads it through node->self. A few fields
 * change while the daemon runs. own/keys.c replaces the keys, sync/dial.c updates
 * hq_address, and turn/boot.c and sync/beats.c update the count of starts. */
#ifndef CHAPTERD_TURN_SELF_H
#define CHAPTERD_TURN_SELF_H

#include "daemon/io/identity.h"
#include "daemon/turn/config.h"
#include "proto/token.h"

struct self {
    char dir[4096];
    struct node_config config;
    int lock_fd;
    struct identity identity;
    uint8_t genesis_bytes[GENESIS_SIZE_MAX];
    size_t genesis_size;
    struct genesis genesis;
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE];
    bool is_hq;
    uint64_t upgraded_s; /* when the node left the versions before 1.2.0; 0: it never ran one */
    bool has_old_marks;  /* see gate/mirror_mark.h */
    char listen[ADDRESS_SIZE];
    char advertise[ADDRESS_SIZE];
    char hq_address[ADDRESS_SIZE]; /* the address at which HQ last answered */
    uint8_t hq_curve[KEY_SIZE];    /* from the token; the roster has the present one */
    /* The position of HQ's roster when this chapter joined. An older roster is out of date
     * (R16.6). */
    uint64_t floor_epoch;
    uint64_t floor_seq;
    int64_t owner;         /* the uid that the daemon runs as */
    uint64_t boot;         /* the number of this start */
    bool boot_counted;     /* `boot` is stored; false while the disk is too full for that */
    bool keeps_restarting; /* this start is one of many in a short time */
    int64_t started_ms;
};

#endif
