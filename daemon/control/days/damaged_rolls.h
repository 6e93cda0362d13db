/* SPDX-License-Identifier: MPL-2.0 */
/* damaged_rolls.h - Report a damaged voter roll, or a damaged counted list at HQ.
 *
 * The commands that read these lists refuse through this module.  "verify" checks them all. */
#ifndef CHAPTERD_CONTROL_DAYS_DAMAGED_ROLLS_H
#define CHAPTERD_CONTROL_DAYS_DAMAGED_ROLLS_H

#include "proto/members/day.h"

struct mp_writer;
struct request;

/* Refuse the request because this node's own roll is damaged. */
enum status damaged_rolls_refuse(struct request *request, int32_t date) MUST_CHECK;
/* Refuse the request if one of HQ's counted lists for the date is damaged. */
enum status damaged_rolls_check_lists(struct request *request,
                                      const struct day *day) MUST_CHECK;
/* Check the rolls and lists of all dates, and write the key "damaged_rolls". */
enum status damaged_rolls_write(struct request *request, struct mp_writer *writer) MUST_CHECK;

#endif
