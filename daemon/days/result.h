/* SPDX-License-Identifier: MPL-2.0 */
/* result.h - Let headquarters schedule a count of all chapters' members and sign its result.
 *
 * Headquarters declares a date on which every chapter counts its members (a count date).  It
 * later closes the date by signing the sum of the chapters' counts.  Any node can then write a
 * certificate that lets an outsider verify the sum.  The control commands behind `chapterctl
 * days` call this module. */
#ifndef CHAPTERD_DAYS_RESULT_H
#define CHAPTERD_DAYS_RESULT_H

#include "proto/members/day.h"

struct node;

/* Publish a count date that is not closed, or its withdrawal.  This function and result_close()
 * return TOO_LARGE, without doing anything, if HQ's feed is full.  Any other error fails the
 * turn. */
enum status result_declare(struct node *node, struct day *day) MUST_CHECK;
/* Sign the sum of the chapters' first tallies.  For each chapter that is marked
 * `without`, HQ's own count is used instead (R23.15). */
enum status result_close(struct node *node, struct day *day) MUST_CHECK;

/* Write the certificate of a closed count date.  If this node lacks a tally, returns NOT_FOUND
 * and names the chapter in `*out_lacking`.  A detailed one needs a supplement. */
enum status result_write_certificate(struct node *node, const struct day *day, bool detailed,
                                     struct mp_writer *writer,
                                     const char **out_lacking) MUST_CHECK;

#endif
