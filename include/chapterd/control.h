/* SPDX-License-Identifier: MPL-2.0 */
/* control.h - what a program says to its local daemon, over ipc://DIR/control.sock (DEALER to
 * ROUTER).
 *
 * Request: MessagePack [1, id, command, {arguments}]; one reply each, in any order, with the
 * same id: [1, id, code, {result}].  code is 0, or an enum status with {"error": text,
 * "remedy": text}.
 * All of it in the strict form of PROTOCOL.md (sorted keys, shortest integers).  Result fields
 * carry the names of the JSON contract (the manual page chapterctl(1)); a program prints them
 * as they are.
 * A client keeps at most CONTROL_REQUESTS_MAX requests under way: replies to more may be lost.
 * Arguments that a command does not know are an error.  Long lists come in pages: a request
 * without "cursor" gets the first page, a reply with "cursor" has more; reads never hold the
 * store.
 * Every command takes "who", a name of up to 31 bytes: `log` has it with the changes made. */
#ifndef CHAPTERD_CONTROL_H
#define CHAPTERD_CONTROL_H

#include "chapterd/limits.h"
#include "chapterd/status.h"

#define CONTROL_VERSION 1
#define CONTROL_SOCKET_NAME "control.sock"
#define CONTROL_LIKE_MAX 1000     /* texts in each list of "like" */
#define CONTROL_LIKE_SIZE_MAX 512 /* bytes of each */

/* X(name, arguments and result)
 * "?" marks an optional argument; UUIDs and digests are text in results and arguments alike. */
#define CONTROL_TABLE(X)                                                                       \
    X("status",                                                                                \
      "{chapter?} -> the contract's status; feeds also carry hold_reason, head_hash,"          \
      "epoch_records, hq_seq, fetched_bytes, refused; peers also carry address,"               \
      "dialled, link, version; node also carries at_hq: {seq, behind_changes, "                \
      "behind_seconds, since,"                                                                 \
      " cause, text}, what HQ has of this chapter; plus counters {name: number} and alarms"    \
      " [{text, remedy, level: warning|critical|passing}]; passing: may end by itself;"        \
      " notices [{text, remedy}]: terms that end, transfers that wait")                        \
    X("explain",                                                                               \
      "{chapter} -> {chapter, name, state, head: {epoch, seq, time}, behind_changes,"          \
      " behind_seconds, heard_seconds, fresh_seconds, own, cause, text, remedy,"               \
      " path: [{chapter, direct, dialled, address, state, since_seconds, last_seen_seconds, "  \
      "seq, newest}], trouble: {address, at, chapter, kind, second, seconds} or nil}:"         \
      " why a feed is as it is here; cause is one of CAUSE_TABLE, kind of TROUBLE_TABLE")      \
    X("doctor", "{} -> {findings: [{check: "                                                   \
                "clock|files|room|names|ports|outside|readers|versions, ok, text,"             \
                " remedy}]}: what may stand in this node's way; each check has one or more")   \
    X("counts",                                                                                \
      "{by?, date?} -> the contract's counts, by chapter|country|kind|status|month; after "    \
      "very many changes persons is nil at HQ, too, until they are counted;"                   \
      " source: now, or for a date tallies or joined, as of trend; revoked: memberships "      \
      "among them of revoked chapters")                                                        \
    X("trend", "{by?: chapter|country|kind} -> {by, doubling_months, doubling_since, points: " \
               "[{date, memberships, individuals, organizations, affiliates, source: "         \
               "tallies|joined, closed, missing}], series: [{key, name, memberships: [one "    \
               "for each point], doubling_months}]}; joined: today's members by the month of " \
               "joining, without those who left")                                              \
    X("days.list", "{} -> {days: [{date, for, opened: time or nil, closed, closed_twice, "     \
                   "currency, rates: {kind: amount}, missing: [code], memberships, "           \
                   "individuals, organizations, affiliates}]}: ascending, with those to come") \
    X("days.show",                                                                             \
      "{date, deep?} -> one of those, and chapters: [{chapter, name, seq, memberships, "       \
      "individuals, organizations, affiliates, countries, compared, changed_since, "           \
      "removed_since (deep), counted_by: chapter|hq|nil, at, came, lapses_waiting, "           \
      "signed_two, roll, problem}], why_missing: [{chapter, heard, problem: "                  \
      "silent|older|forked|shut-out|late|different|malformed|wrong-key|too-large|replaced|"    \
      "not-here}]")                                                                            \
    X("days.declare", "{date, purpose?: dues|election|report, currency?, rates?: {kind: "      \
                      "amount in the smallest unit}} -> as days.show; what is not named "      \
                      "stays as it was declared (HQ)")                                         \
    X("days.open", "{date} -> as days.show: where HQ doubts its clock (HQ)")                   \
    X("days.close", "{date, without?: [code]} -> as days.show: for good; without names "       \
                    "exactly the missing (HQ)")                                                \
    X("days.certificate", "{date} -> {certificate: the file in base64, sha256}")               \
    X("dues", "{date, chapter?} -> {date, currency, total, rows: [{chapter, name, amount, "    \
              "counted_by, items: [{kind, count, rate, amount}]}]}: of a closed day")          \
    X("roll.list",                                                                             \
      "{date, cursor?} -> {members: [{number, id?, kind?, name?, email?}], cursor?}")          \
    X("roll.prove", "{date, id} -> {chapter, date, number, line}")                             \
    X("members.list",                                                                          \
      "{chapter?, country?, kind?, status?, search?, like?, limit?, cursor?, private?}"        \
      " -> {members: [...], cursor?, others_active?, reached?}; like: {email?, external_id?,"  \
      " id?, name?}, each a list of texts: only who has one of them, as an import compares,"   \
      " and the page's first with each field of the chapter's own naming; then others_active"  \
      " counts the active ones that the page left out, and reached is the last seq it saw")    \
    X("members.find",                                                                          \
      "{search?, chapter?, status?, days?, limit?, wait_ms?} -> {found, active, complete,"     \
      " members: [...]}: the first 50, by name, who have each word in name, email, city,"      \
      " external_id or phone, whatever the accents; days: active and ending within so many,"   \
      " the next first; not complete: the index was still being made after wait_ms")           \
    X("members.get", "{id} -> {member: {...}}")                                                \
    X("members.apply",                                                                         \
      "{ops: [{op: put|remove, id?, fields?, again?}, ...], brief?, confirm?, import?} -> "    \
      "{results:"                                                                              \
      " [{id, ok, seq} or {id, ok: false, error}, ...]}, in order, once"                       \
      " durable; brief: {done: number, failed: [{at, error}, ...]}, at the"                    \
      " place in ops from 0; without confirm the removals of a request fail that would take"   \
      " more than 10 % of the members within a day; import: the changes are marked with that"  \
      " number of import.begin, and can be undone")                                            \
    X("members.erase",                                                                         \
      "{id} -> {id, seq, done, waits_for, confirmed: [code], missing: [code], shut_out: "      \
      "[code], databases: [{name, node}]}; asked again it only tells how far it is")           \
    X("members.restore", "{id} -> {id, seq}: a member who was removed within 30 days")         \
    X("members.who_sees",                                                                      \
      "{id} -> {id, chapter, complete, fields: [{field, tier, receivers: [code]}],"            \
      " sealed_for?}: the chapter to which the member is offered")                             \
    X("members.lapse", "{confirm?} -> {due, lapsed, confirmed}: what the daily job asks")      \
    X("members.transfer", "{id, to} -> {transfer: {...}}: offers the member to that chapter")  \
    X("members.dupes",                                                                         \
      "{cursor?} -> {members: [{id, chapter, name, email, joined, person, kept}], cursor?}:"   \
      " active individuals whose e-mail another one has, too; these have one person (HQ)")     \
    X("members.dupes_keep", "{chapter, id} -> {}: from now on that one is kept (HQ)")          \
    X("transfers.list",                                                                        \
      "{} -> {transfers: [{id, from, to, incoming, waits, state: offered|taken|released|"      \
      "arrived|refused|withdrawn|twice, why, since, member, name, fields}], more}: waits: for" \
      " this chapter's answer; member: the id here, now or to come; fields: of incoming ones") \
    X("transfers.answer",                                                                      \
      "{id, answer: accept|refuse|withdraw, confirm?} -> {transfer: {...}, warning?}: the new" \
      " chapter accepts (confirm: somebody erased here, or with a member's e-mail) or"         \
      " refuses, the old one withdraws (confirm: somebody whom it has let go)")                \
    X("offices.list",                                                                          \
      "{all?, body?, chapter?, expiring?, cursor?} -> {offices: [{id, chapter, body, seat,"    \
      " holder, appointed_by, begins, ends, state: coming|serving|ended}], cursor?}: by"       \
      " chapter, who leaves next first; ended ones with all, or expiring: a year")             \
    X("offices.add",                                                                           \
      "{fields: {seat, holder, body?, appointed_by?, begins?, ends?}} -> {office: {...}}")     \
    X("offices.end", "{id, ends?} -> {office: {...}}: at once, or after that day")             \
    X("offices.remove", "{id} -> {id}: as if it had never been")                               \
    X("funding",                                                                               \
      "{by?: source|year} -> {by, rows: [{key, currency, amount, entries}]}: in the"           \
      " currency's smallest unit; amount and currency are nil but at HQ")                      \
    X("funding.list", "{} -> {income: [{id, source, year, amount, currency}]}")                \
    X("funding.add", "{fields: {source, year, amount, currency}} -> {income: {...}} (HQ)")     \
    X("funding.remove", "{id} -> {id} (HQ)")                                                   \
    X("health",                                                                                \
      "{chapter?} -> {health: [{chapter, name, state: good|at-risk|failing, since, rules:"     \
      " [{rule: members_min|offices|days_missed_max, kept, wanted, found, since, remedy}]}]}:" \
      " wanted and found are numbers, of offices lists of seats")                              \
    X("health.rules", "{} -> {rules: {members_min, offices: [seat], days_missed_max, "         \
                      "grace_days}}: nil: unset")                                              \
    X("health.set", "{fields: {rule: as in health.rules}} -> as health.rules (HQ)")            \
    X("import.begin", "{file} -> {import}: the number of an import; file is the list's name")  \
    X("import.list",                                                                           \
      "{} -> {imports: [{import, time, who, file, added, changed, removed, undoes, undone_by}" \
      "]}: of the last 30 days, the newest first")                                             \
    X("import.undo",                                                                           \
      "{import, cursor?} -> {import, done, left: [{id, name, field, now, before, reason}],"    \
      " cursor?}: puts back what nobody has changed since; import: the number of the undo,"    \
      " done: the members of this page, field nil: the whole member")                          \
    X("log",                                                                                   \
      "{after?: {chapter: seq}, chapter?, member?, since?, limit?, newest?, wait_ms?} -> "     \
      "{changes: [{chapter,"                                                                   \
      " epoch, seq, op, type, id, fields, time}], after: {chapter: seq}}; waits for news up "  \
      "to"                                                                                     \
      " wait_ms when there is nothing; newest: only the last limit changes of each feed")      \
    X("follow",                                                                                \
      "{chapter, position?, tier?, wait_ms?} -> {changes, position}: the feed as it was"       \
      " published, from where the client stands, as PROTOCOL.md has it in section 19")         \
    X("heads",                                                                                 \
      "{position?, wait_ms?} -> {chapter, federation, heads: [[chapter, tier, head]],"         \
      " position}: the signed head of all that can be followed, tier as a number; waits while" \
      " they are those of that position")                                                      \
    X("databases.confirm",                                                                     \
      "{name, address?, after: {chapter: seq}} -> {}: a database follows this node, and holds" \
      " nothing that was removed up to these horizons; erasures wait for it from now on")      \
    X("databases.leave", "{name} -> {}: they wait for it no more")                             \
    X("databases.list", "{} -> {databases: [{name, address, awaited}]}")                       \
    X("verify",                                                                                \
      "{deep?, against?} -> {origins, ok, differences: [{chapter, expected, actual}],"         \
      " deep, members}")                                                                       \
    X("wait", "{lag?, chapter?, timeout_ms} -> {in_step, seconds, away: [code]}: away are"     \
              " those that were silent for 35 s, who are not waited for")                      \
    X("web.invite", "{name, secret, read_only?} -> {address}: a personal link to the page")    \
    X("web.list", "{secret?} -> {links: [{name, read_only, created}]}: all, or the secret's")  \
    X("web.revoke", "{name} -> {name, read_only, created}")                                    \
    X("web.serve", "{address, confirm?} -> {}: where browsers find the page, for web.invite;"  \
                   " a confirmed address gives way only to another")                           \
    X("invite", "{chapter, name?, country?, ttl_s?, records_max?, bytes_max?, approve?}"       \
                " -> {token, chapter, expires}")                                               \
    X("invite.list", "{} -> {invitations: [{id, chapter, name, state: open|waiting|used|"      \
                     "expired, expires, address, key}]} (HQ)")                                 \
    X("invite.approve", "{invitation: id} -> {invitation: {...}} (HQ)")                        \
    X("invite.revoke", "{invitation: id} -> {invitation: {...}} (HQ)")                         \
    X("chapters.list",                                                                         \
      "{} -> {chapters: [{chapter, name, country, state, address, epoch,"                      \
      " sign_key, former_key, former_seq, curve_key, records_max, bytes_max, until_epoch, "    \
      "until_seq}]}")                                                                          \
    X("chapters.show", "{chapter} -> {chapter: {...}}")                                        \
    X("chapters.edit", "{chapter, name?, country?, records_max?, bytes_max?} -> {chapter: "    \
                       "{...}} (HQ)")                                                          \
    X("chapters.resume", "{chapter} -> {chapter: {...}}: after a suspension (HQ)")             \
    X("chapters.revoke", "{chapter} -> {chapter: {...}}: for good (HQ)")                       \
    X("chapters.suspend", "{chapter} -> {chapter: {...}} (HQ)")                                \
    X("chapters.rekey", "{chapter, ttl_s?, approve?} -> {token, chapter, expires}")            \
    X("backup", "{file} -> {bytes, file}: an absolute path that is not there yet")             \
    X("compact", "{} -> {after, before}: bytes of the data file")                              \
    X("config", "{} -> {settings: {name: value}}")                                             \
    X("config.check",                                                                          \
      "{lines?: [text]} -> {file, wrong_count, wrong: [{line, error, remedy}], changes:"       \
      " [{setting, from, to, restart}]}: what these lines would do in place of the"            \
      " configuration file, or without them the file itself; nothing changes")                 \
    X("config.reload", "{} -> as config.check: the file is in force, but for changes that"     \
                       " need a restart; if anything is wrong with it, nothing changes")       \
    X("feeds.export", "{chapter, cursor?, private?} -> {message: [...], cursor?}: the whole "  \
                      "feed, a chunk each"                                                     \
                      " time, as PROTOCOL.md has it for a file; private: the own feed's tier " \
                      "hq, sealed for HQ")                                                     \
    X("feeds.import",                                                                          \
      "{message: [...]} -> {chapter, tier, outcome: more|applied|known|own|strange|busy|"      \
      "unused|refused}: a chunk of a file, in their order")                                    \
    X("hq",                                                                                    \
      "{address} -> {address, former}: HQ's new address; kept only if HQ's key answers there") \
    X("keys.rotate", "{recovery?} -> as keys.show: another signing key is made")               \
    X("keys.show", "{} -> {sign_key, next_key, curve_key, changes_of_hq}")                     \
    X("map.get",                                                                               \
      "{header} -> {map: [line, ...] or nil}: which column is which field in lists "           \
      "of this kind;"                                                                          \
      " header: a fingerprint of its names, in hexadecimal digits")                            \
    X("map.put",                                                                               \
      "{header, map?} -> {}: keeps it for the next list; without map it is forgotten")         \
    X("report", "{} -> {events: [text]}: the last lines of the daemon's log")                  \
    X("review.add",                                                                            \
      "{ops: [{fields, member?, reason}, ...], import?} -> {done}: rows of an import that may" \
      " mean a member")                                                                        \
    X("review.answer",                                                                         \
      "{id, answer: same|new|skip} -> {member, import}: nil where nothing changed")            \
    X("review.list",                                                                           \
      "{cursor?} -> {reviews: [{id, fields, member, reason, import, time}], cursor?}: rows"    \
      " that wait for an answer, and the members whom they may mean, as they are now")         \
    X("surplus.adopt", "{id?} -> {done, left}: written again as a former state had it; all of" \
                       " them without id")                                                     \
    X("surplus.discard", "{id?} -> {done, left}: it stays as it is here")                      \
    X("surplus.list",                                                                          \
      "{} -> {surplus: [{id, epoch, seq, op: put|remove, here: gone|removed|other, name,"      \
      " kind, country}], more}: what a former state of this chapter has otherwise, after a"    \
      " recovery, and the daemon cannot decide")                                               \
    X("tiers.list",                                                                            \
      "{} -> {fields: [{field, tier, organizations, default, fixed}], changed, refused,"       \
      " pending: {done, total} or nil}")                                                       \
    X("tiers.set", "{fields: {field: tier or nil}} -> as tiers.list; records are put anew in"  \
                   " the background")                                                          \
    X("version", "{} -> {version, protocol, store_format, libraries: {name: version}}")

/* X(name, what it counts): `status` shows them, since the daemon's start. */
#define COUNTER_TABLE(X)                                                                       \
    X(turns, "turns that committed")                                                           \
    X(commits_failed, "turns that could not be committed")                                     \
    X(events_applied, "events applied")                                                        \
    X(events_known, "events that were known already")                                          \
    X(events_parked, "events that arrived ahead of a gap")                                     \
    X(events_refused, "events refused: form, signature, digest or epoch")                      \
    X(heads_signed, "heads signed")                                                            \
    X(changes_written, "changes written here")                                                 \
    X(changes_applied, "changes applied from others")                                          \
    X(wants_sent, "requests for missing changes")                                              \
    X(wants_served, "requests answered")                                                       \
    X(chunks_received, "chunks of answers received")                                           \
    X(changes_received, "changes in them")                                                     \
    X(snapshots_applied, "whole feeds taken over")                                             \
    X(mismatches, "lists that did not lead to their head")                                     \
    X(forks, "proofs of fork")                                                                 \
    X(cuts, "times that all connections were ended, to end some")                              \
    X(peers_refused, "messages of peers without a place in the roster")                        \
    X(messages_malformed, "messages whose form was wrong")                                     \
    X(messages_too_many, "messages of peers that sent too many of a kind")                     \
    X(messages_unknown, "messages of types that this version does not know")                   \
    X(rows_recounted, "rows recounted by verify")                                              \
    X(hellos, "hellos received")                                                               \
    X(reissued, "records written again after a recovery")                                      \
    X(signatures_checked, "signatures checked")

/* The same, of its sockets and its disk. */
#define TRAFFIC_TABLE(X)                                                                       \
    X(cut_connections, "connections ended: strangers, keys with too many, or that misbehave")  \
    X(dropped_messages, "messages dropped: a queue was full, or the link had gone")            \
    X(received_bytes, "bytes received, of links and local programs")                           \
    X(received_messages, "messages received")                                                  \
    X(refused_handshakes, "connections refused: their key has no place in the roster")         \
    X(sent_bytes, "bytes sent")                                                                \
    X(sent_messages, "messages sent")

/* What `explain` may find.  X(name, word, meaning): the words are stable, later versions may
 * add some.  The first that applies is told. */
#define CAUSE_TABLE(X)                                                                         \
    X(NONE, "none", "all is well")                                                             \
    X(RECOVERING, "recovering",                                                                \
      "a restored or copied directory: nothing is signed before a"                             \
      " new epoch")                                                                            \
    X(FORKED, "forked", "two daemons signed with one key: the feed is frozen")                 \
    X(DIVERGED, "diverged", "it contradicts itself: the feed is frozen")                       \
    X(REVOKED, "revoked", "HQ has revoked the chapter")                                        \
    X(QUARANTINED, "quarantined", "HQ has suspended it, or named another daemon of it")        \
    X(SURPLUS, "surplus", "a former state has what the feed lacks: the operator decides")      \
    X(FULL_DISK, "full-disk", "this node's store or disk is full")                             \
    X(OVER_LIMIT, "over-limit", "the feed is larger than the roster allows: it is paused")     \
    X(DAMAGED, "damaged", "this node's copy is damaged and fetched again")                     \
    X(REFUSED, "refused", "the other side does not know this node's key")                      \
    X(ALONE, "alone", "this node has no connection to anybody")                                \
    X(NEVER_MET, "never-met", "it has joined, and nothing of it was ever here")                \
    X(STARTING, "starting", "this daemon has just started")                                    \
    X(BEHIND, "behind", "changes are known to exist and are not here yet")                     \
    X(UNREACHABLE, "unreachable", "nobody that this node hears has heard it")                  \
    X(NOT_SIGNING, "not-signing", "it is connected, and signs nothing")                        \
    X(DELAYED, "delayed", "it is heard, but what it says is old")                              \
    X(HQ_AWAY, "hq-away", "HQ is not heard: nothing proves that this is the newest")           \
    X(CLOCK, "clock", "its clock and this node's differ")                                      \
    X(NOT_TAKEN, "not-taken", "HQ is connected, and does not take this chapter's changes")     \
    X(ONE_PORT, "one-port", "it is connected over the first of its two ports alone")

/* Why a node cannot be reached at an address.  X(name, word, meaning): the words are stable,
 * later versions may add some.  proto/trouble.h words them for people. */
#define TROUBLE_TABLE(X)                                                                       \
    X(NONE, "none", "it can be reached")                                                       \
    X(HERE, "here", "this machine lacks descriptors or memory")                                \
    X(NO_ROUTE, "no-route", "this machine knows no way there")                                 \
    X(NO_NAME, "no-name", "the name has no address")                                           \
    X(NAME_SILENT, "name-silent", "this machine's name server gives no answer")                \
    X(SILENT, "silent", "nothing answers at the address")                                      \
    X(CLOSED, "closed", "the machine answers, and nothing listens on the port")                \
    X(MUTE, "mute", "it takes the connection, and says nothing")                               \
    X(OTHER_KEY, "other-key", "what listens there does not have the node's key")               \
    X(REFUSED, "refused", "the node is there, and refuses this node's key")                    \
    X(ONE_PORT, "one-port", "the node reaches this one's first port alone")

#define TROUBLE_ENUM(name, word, meaning) TROUBLE_##name,
enum trouble { TROUBLE_TABLE(TROUBLE_ENUM) TROUBLE_COUNT };
#undef TROUBLE_ENUM

#endif
