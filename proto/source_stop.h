/* SPDX-License-Identifier: MPL-2.0 */
/* source_stop.h - Name and explain the reasons why a scheduled import stops.
 *
 * `chapterctl source run` reports a reason to the daemon, which raises an alarm.  Both use
 * these texts.  The texts are fixed, so that an alarm can reveal neither the link nor a
 * member. */
#ifndef CHAPTERD_PROTO_SOURCE_STOP_H
#define CHAPTERD_PROTO_SOURCE_STOP_H

#include "proto/base/mp.h"

/* The author of a scheduled import, and the name of its file. */
#define SOURCE_AUTHOR "source"

/* The largest report or reply about a stop, as MessagePack. */
#define SOURCE_REPORT_SIZE_MAX (64 * 1024)

/* X(constant, name, text, remedy).  The names are stored. */
#define SOURCE_STOPS(X)                                                                        \
    X(STOP_NONE, "ok", "", "")                                                                 \
    X(STOP_UNREADABLE, "unreadable", "the list could not be fetched",                          \
      "chapterctl source run   (after you have checked the link or the file)")                 \
    X(STOP_NOT_A_LIST, "not-a-list",                                                           \
      "the source returned a login page or something else that is not a list",                 \
      "chapterctl source run   (after you have shared the file itself at that link. For a "    \
      "new "                                                                                   \
      "link, use source set with all the options that source show lists.)")                    \
    X(STOP_EMPTY, "empty", "the list has no usable row",                                       \
      "chapterctl source run   (after you have restored the list)")                            \
    X(STOP_OLDER, "older", "the list is dated earlier than the last one",                      \
      "chapterctl source run --dry-run   (if all is right, use --accept older instead)")       \
    X(STOP_HEADER, "header", "the list's columns have changed",                                \
      "chapterctl source run --dry-run   (if all is right, use --accept header instead)")      \
    X(STOP_QUESTION, "question", "a question about the list needs an answer",                  \
      "chapterctl source run   (shows the question)")                                          \
    X(STOP_MISSING, "missing", "more than 10% of the members are not in the list",             \
      "chapterctl source run --dry-run   (if all is right, use --accept missing instead)")     \
    X(STOP_REJECTS, "rejects", "rejected rows may belong to members who would lapse",          \
      "chapterctl source run --dry-run   (fix the rows, or use --accept rejects instead)")     \
    X(STOP_UNDONE, "undone", "an import from the source was undone",                           \
      "chapterctl source run --accept undone   (after you have corrected the list)")           \
    X(STOP_RESTORED, "restored",                                                               \
      "this node was restored, and the list may be outdated or have erased people",            \
      "chapterctl source run --dry-run   (if all is right, use --accept restored instead)")    \
    X(STOP_FAILED, "failed", "the list could not be imported",                                 \
      "chapterctl source run   (shows the reason)")                                            \
    X(STOP_UNFINISHED, "unfinished",                                                           \
      "the last run did not finish, and may have made only some of its changes",               \
      "chapterctl source run   (makes the remaining changes)")

#define STOP_CONSTANT(constant, name, text, remedy) constant,
enum source_stop { SOURCE_STOPS(STOP_CONSTANT) STOP_COUNT };
#undef STOP_CONSTANT

struct source_stop_words {
    const char *name;
    const char *text;
    const char *remedy;
};

const struct source_stop_words *source_stop_words(enum source_stop stop);
/* Check whether a person may let a run go on despite this reason. */
bool source_stop_is_acceptable(enum source_stop stop);
/* Find a reason by its name.  Return false if there is none. */
bool source_stop_find(struct slice name, enum source_stop *out_stop);

#endif
