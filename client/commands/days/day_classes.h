/* SPDX-License-Identifier: MPL-2.0 */
/* day_classes.h - Print the figures by class of a count date or a detailed certificate. */
#ifndef CHAPTERCTL_DAY_CLASSES_H
#define CHAPTERCTL_DAY_CLASSES_H

#include "client/session/session.h"

/* Add the typed names of the classes to a reply, if the output is for people. */
void day_fetch_labels(const struct session *session, json_t *day);
/* Return the name that was added for a class, or else its code. */
const char *day_class_label(const json_t *day, const char *code);
/* Check whether any counted member has a class. */
bool day_has_classes(const json_t *day);
/* Print a table of the key "classes", unless no member has a class. */
enum exit_code day_print_classes(const struct options *options, const json_t *day);
/* Print a chapter's figures by class next to HQ's own, if they differ on an open date. */
void day_print_class_difference(const json_t *day, const json_t *chapter);

#endif
