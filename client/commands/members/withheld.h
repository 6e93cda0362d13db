/* SPDX-License-Identifier: MPL-2.0 */
/* withheld.h - Say which chapters withhold their members' countries and dates.
 *
 * The daemon names the chapters with the preset "minimal" under the key "withholding".  Each
 * command whose output lacks something for that reason passes its reply to this module. */
#ifndef CHAPTERCTL_WITHHELD_H
#define CHAPTERCTL_WITHHELD_H

#include <jansson.h>

#include "client/base/options.h"

struct session;

#define WITHHELD_IN_ESTIMATES                                                                  \
    "Estimates count those members under no country, as if they had always been members."
#define WITHHELD_IN_TALLIES                                                                    \
    "Tallies signed since that choice count those members under no country."

/* Name the chapters, if there are any, followed by the sentence `consequence`.  This is a line
 * of the output, or a warning if the output is for programs. */
void withheld_note(const struct options *options, const json_t *reply, const char *consequence);
/* Do the same, but always as a warning. */
void withheld_warn(const struct options *options, const json_t *reply, const char *consequence);
/* After today's counts by country or month, print the withheld figures that this node has: all
 * of them at HQ, and a chapter's own. */
enum exit_code withheld_print_counts(struct session *session, const json_t *counts);

#endif
