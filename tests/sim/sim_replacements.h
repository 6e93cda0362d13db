/* SPDX-License-Identifier: MPL-2.0 */
/* sim_replacements.h - Simulate the replacement of HQ's keys, and a thief who has the old ones.
 *
 * The option --replacements selects runs with a thief.  The operators and the checks of
 * sim_replacements.c work in every run in which HQ uses `keys rotate --recovery`.
 *
 * HQ's connection keys are numbered in the order in which HQ made them, from 0.  A node has
 * followed to the key that its roster names for HQ. */
#ifndef CHAPTERD_SIM_SIM_REPLACEMENTS_H
#define CHAPTERD_SIM_SIM_REPLACEMENTS_H

#include "tests/sim/sim.h"

enum sim_forgery {
    FORGERY_MEMBER,     /* a new member of HQ */
    FORGERY_NAME,       /* another name for a chapter */
    FORGERY_SUSPENSION, /* of a chapter */
    FORGERY_CURVE_KEY,  /* a connection key for HQ that only the thief has */
    FORGERY_EPOCH,      /* a much later epoch in HQ's roster entry */
    FORGERY_SUCCESSION, /* a signing key for HQ that only the thief has */
    FORGERY_OBSTACLES,  /* HQ is suspended, and has no address and room for one record */
    FORGERY_REVOCATION, /* of a chapter */
    FORGERY_NEW_EPOCH,  /* a start of the epoch that HQ's newest closure opens */
    FORGERY_COUNT
};

/* sim_replacements_plan.c */
/* Return the faults that the rest of such a plan may have, and choose its number of nodes. */
uint64_t sim_replacements_restrict(uint64_t seed, uint64_t allowed, int *nodes);
void sim_replacements_draw(struct sim_plan *plan);

/* sim_replacements.c */
void sim_replacements_forget(void);           /* a new run */
void sim_replacements_forget_node(int index); /* its directory is replaced */
void sim_replacements_act(const struct sim_action *action);
void sim_replacements_operate(void); /* after each instant */
int64_t sim_replacements_next_ms(void);
void sim_replacements_check(int index); /* after each turn, and each start */
/* Return what is not finished, or NULL.  All nodes must run. */
const char *sim_replacements_unsettled(void);
bool sim_replacements_come_first(void); /* before `chapterd recover` */
bool sim_backup_is_outdated(void);      /* HQ's, and its operator is about to make another */
bool sim_is_listed(int index);          /* by HQ, as not having followed */
int sim_followed(int index);            /* the number of HQ's key at the node's last check */
int sim_number_of_key(const uint8_t key[KEY_SIZE]); /* -1: it is not HQ's */

/* sim_impostor.c */
void sim_impostor_forget(void);
void sim_impostor_act(const struct sim_action *action);
bool sim_is_diverted(int index); /* HQ's address leads this node to the impostor */
bool sim_thief_has(const uint8_t key[KEY_SIZE]);
bool sim_is_forged(const struct feed_mark *mark); /* after the replacement */
void sim_impostor_check(int index);               /* before the node's other checks */
void sim_impostor_check_sent(int from, int to, struct slice message);
/* Return what is left of the thief's work, or NULL.  All nodes must run. */
const char *sim_impostor_unsettled(void);

#endif
