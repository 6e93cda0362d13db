/* SPDX-License-Identifier: MPL-2.0 */
/* calls.h - List the daemon commands and arguments that the web UI may use.
 *
 * web.c checks each API request against this allowlist before it forwards the request to the
 * daemon. */
#ifndef CHAPTERCTL_CALLS_H
#define CHAPTERCTL_CALLS_H

#include <jansson.h>
#include <stdbool.h>

/* X(command, allowed arguments, whether it changes anything) */
#define CALL_TABLE(X)                                                                          \
    X("bulk.begin", "kind name", true)                                                         \
    X("bulk.limits", "count", false)                                                           \
    X("bulk.list", "bulk time cursor limit", false)                                            \
    X("bulk.undo", "bulk time", true)                                                          \
    X("backup.place", "", false)                                                               \
    X("chapters.dissolve", "chapter to remaining confirm", true)                               \
    X("chapters.edit", "chapter name country region type records_max bytes_max", true)         \
    X("chapters.list", "", false)                                                              \
    X("chapters.resume", "chapter", true)                                                      \
    X("chapters.suspend", "chapter", true)                                                     \
    X("classes.set", "fields", true)                                                           \
    X("counts", "by", false)                                                                   \
    X("days.close", "date dry_run without", true)                                              \
    X("days.declare", "date purpose currency rates paid_up due payment", true)                 \
    X("days.list", "", false)                                                                  \
    X("days.show", "date deep", false)                                                         \
    X("days.withdraw", "date", true)                                                           \
    X("dues", "date chapter", false)                                                           \
    X("dues.estimate", "date chapter without", false)                                          \
    X("explain", "chapter", false)                                                             \
    X("funding", "by", false)                                                                  \
    X("funding.add", "fields", true)                                                           \
    X("funding.list", "", false)                                                               \
    X("funding.remove", "id", true)                                                            \
    X("health", "chapter", false)                                                              \
    X("held.decline", "decline", true)                                                         \
    X("held.drop", "chapter", true)                                                            \
    X("held.list", "", false)                                                                  \
    X("import.check", "ops", true)                                                             \
    X("import.list", "", false)                                                                \
    X("import.undo", "import cursor time dry_run", true)                                       \
    X("invite", "chapter name country region type approve", true)                              \
    X("invite.approve", "invitation", true)                                                    \
    X("invite.list", "", false)                                                                \
    X("invite.revoke", "invitation", true)                                                     \
    X("keys.confirm", "secret", true)                                                          \
    X("keys.waiting", "", true) /* changes nothing, but a read-only visitor must not see it */ \
    X("log", "after", false)                                                                   \
    X("members.apply", "ops undoable bulk", true)                                              \
    X("members.dupes_keep", "chapter id", true)                                                \
    X("members.find",                                                                          \
      "search chapter region status kind country tag days expires_from expires_to "            \
      "class fields sort by order offset limit brief renews_here once overdue undated "        \
      "by_home",                                                                               \
      false)                                                                                   \
    X("members.erase", "id", true)                                                             \
    X("members.get", "id", false)                                                              \
    X("members.history", "id cursor", false)                                                   \
    X("members.removed", "search cursor limit", false)                                         \
    X("members.lapse", "confirm count dry_run", true)                                          \
    X("members.merge", "id member", true)                                                      \
    X("members.merge_preview", "id member", false)                                             \
    X("members.remove", "ids confirm bulk dry_run", true)                                      \
    X("members.renew", "ids date years confirm amount paid bulk dry_run renews_here undated",  \
      true)                                                                                    \
    X("members.restore", "id", true)                                                           \
    X("members.similar", "id fields", false)                                                   \
    X("members.tag", "ids name bulk", true)                                                    \
    X("members.untag", "ids name bulk", true)                                                  \
    X("members.who_sees", "id", false)                                                         \
    X("members.year", "", false)                                                               \
    X("members.year_set", "fields", true)                                                      \
    X("mirror.get", "ids", false)                                                              \
    X("offices.add", "fields", true)                                                           \
    X("offices.edit", "id fields", true)                                                       \
    X("offices.end", "id ends", true)                                                          \
    X("offices.list", "chapter all cursor deep", false)                                        \
    X("offices.remove", "id", true)                                                            \
    X("review.answer", "id answer field cells", true)                                          \
    X("review.list", "member cursor", false)                                                   \
    X("roll.list", "date doubts all id chapter cursor", false)                                 \
    X("source.answer", "fields", true)                                                         \
    X("source.report", "", true) /* only for those who may answer it */                        \
    X("status", "chapter", false)                                                              \
    X("transfers.answer", "id answer confirm", true)                                           \
    X("transfers.answer_all", "answer chapter cursor", true)                                   \
    X("transfers.count", "", false)                                                            \
    X("transfers.finished", "cursor limit", false)                                             \
    X("transfers.list", "chapter to limit cursor", false)                                      \
    X("transfers.offer", "ids to without bulk", true)                                          \
    X("transfers.preview", "id ids to", false)                                                 \
    X("web.list", "", false)                                                                   \
    X("web.revoke", "name", true)                                                              \
    X("trend", "", false)

struct call {
    const char *command;
    const char *arguments; /* separated by spaces */
    bool writes;
};

/* Find a command.  Return NULL if the web UI may not use it. */
const struct call *call_find(const char *command);
/* Check whether all of these arguments are allowed for the call. */
bool call_takes(const struct call *call, const json_t *args);

#endif
