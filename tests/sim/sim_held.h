/* SPDX-License-Identifier: MPL-2.0 */
/* sim_held.h - Lose disks, restore them from held backups, and check what the holders keep.
 *
 * The checks open the held files with the owners' paper keys, and judge them by their contents
 * instead of their labels. */
#ifndef CHAPTERD_SIM_SIM_HELD_H
#define CHAPTERD_SIM_SIM_HELD_H

#include "daemon/held/state.h"
#include "daemon/io/backup.h"
#include "tests/sim/sim.h"

/* sim_held_plan.c */
extern bool sim_held_always; /* --held */
void sim_held_draw(struct sim_plan *plan, uint64_t allowed);

/* sim_held_files.c */
struct sim_held_file {
    struct sim_held_file *next;
    uint8_t hash[HASH_SIZE]; /* of the label */
    size_t size;
    uint8_t entries[]; /* in clear text, as io/store/entries.c describes them */
};
void sim_held_files_forget(void);
/* Keep the paper key that waits in the node's directory.  Return NULL if none does. */
const char *sim_held_keep_paper(int index);
/* Open a file with the owner's papers, or fail the run and return false. */
bool sim_held_open(int owner, int fd, struct backup *backup);
/* Return the shelf of a running node, or NULL. */
const struct shelf *sim_held_shelf(int holder, int owner);
/* Return the contents of a slot's file, or NULL.  They last until the run ends. */
const struct sim_held_file *sim_held_file(int holder, int owner, enum shelf_slot slot);
/* Return the member's private fields in a file, which may be NULL. */
struct slice sim_held_private(const struct sim_held_file *file, const uint8_t id[ID_SIZE]);

/* sim_held_loss.c */
void sim_held_loss_forget(void);
void sim_held_note_state(int index); /* after each turn */
void sim_held_note_receipt(int holder, struct slice message);
void sim_held_forget_node(int index); /* its directory is replaced */
void sim_held_lose(const struct sim_action *action);

/* sim_held.c */
void sim_held_forget(void); /* a new run */
bool sim_is_held_message(struct slice message);
void sim_held_note_sent(int from, struct slice message);
void sim_held_note_loss(int index); /* its directory has been replaced */
void sim_held_check(int index);     /* after each turn, and each start */
/* Check that no held file has a text of an erased person, unless an enrolled node has it. */
void sim_held_check_gone(const char *text);
void sim_held_help(void);
/* Describe what is unfinished, or return NULL. */
const char *sim_held_unsettled(void);
/* Check that nothing is sent between these two calls, except after a change. */
void sim_held_begin_rest(void);
void sim_held_check_rest(void);
void sim_held_check_final(void);

#endif
