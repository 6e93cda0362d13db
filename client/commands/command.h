/* SPDX-License-Identifier: MPL-2.0 */
/* command.h - every command of chapterctl: one row gives dispatch, help and "did you mean".
 * The manual page's test reads the same rows through `chapterctl help`. */
#ifndef CHAPTERCTL_COMMAND_H
#define CHAPTERCTL_COMMAND_H

#include "client/base/language.h"
#include "client/base/options.h"
#include "client/session/session.h"

#define COMMAND_READS 1u    /* may be repeated with -w */
#define COMMAND_MONITORS 2u /* its exit codes are those of monitoring systems */

/* X(function, noun, verb or "", arguments, summary, flags, details) */
#define COMMAND_TABLE(X)                                                                       \
    X(command_status, "status", "", "[CHAPTER] [-v]",                                          \
      "in step or not; every feed and every peer", COMMAND_READS,                              \
      "  -v           explains the columns, and prints more of them and the counters\n")       \
    X(command_explain, "explain", "", "CHAPTER",                                               \
      "why a chapter is stale or behind here, and what to do", COMMAND_READS,                  \
      "  -v           explains the columns and every cause that there is\n"                    \
      "For any chapter, hq and this node's own among them.\n")                                 \
    X(command_counts, "counts", "",                                                            \
      "[--by chapter|country|kind|status|month] [--at DATE] [--trend]",                        \
      "how many members there are", COMMAND_READS,                                             \
      "  --by WHAT    a row for each chapter, country, kind, status or month of joining\n"     \
      "  --at DATE    when that day began, by the chapters' tallies\n"                         \
      "  --trend      growth by month and year; with --by chapter, country or kind\n"          \
      "Figures are of members with status active; --by status counts the others too.\n")       \
    X(command_counts_certificate, "counts", "certificate", "DATE -o FILE",                     \
      "the figures of a closed day in one file", 0,                                            \
      "It names no person and no country.  Anybody checks it: chapterctl certificate FILE\n")  \
    X(command_certificate, "certificate", "", "FILE [--federation FINGERPRINT]",               \
      "checks such a file, without a daemon", 0,                                               \
      "  --federation  the fingerprint that it must have, as status prints it\n"               \
      "  -v            each chapter's figures\n"                                               \
      "Exit 1 with the reason if it is not valid.\n")                                          \
    X(command_days_list, "days", "list", "", "the days that count, past and to come",          \
      COMMAND_READS,                                                                           \
      "A day begins at 00:00 UTC.  The first of each month counts, and what HQ declares.\n")   \
    X(command_days_show, "days", "show", "DATE",                                               \
      "each chapter's figures of a day, and who is missing", COMMAND_READS,                    \
      "  -v           explains the columns, and prints more of them\n")                        \
    X(command_days_declare, "days", "declare",                                                 \
      "DATE [--for dues|election|report] [--currency CODE] [--rate KIND=AMOUNT...]",           \
      "makes a day count, at least 7 days before (HQ)", 0,                                     \
      "  --for        election: each chapter freezes its roll\n"                               \
      "  --rate       what a chapter owes for each active member; below 0: is owed\n"          \
      "  e.g. chapterctl days declare 2027-07-01 --currency EUR --rate individual=12.50\n"     \
      "Declared again, what is not named stays as it was.\n")                                  \
    X(command_days_open, "days", "open", "DATE",                                               \
      "says that a day has begun, where HQ doubts its clock (HQ)", 0,                          \
      "Days open by themselves; status says when this is needed.\n")                           \
    X(command_days_close, "days", "close", "DATE [--without CODES]",                           \
      "signs the federation's sum of a day, for good (HQ)", 0,                                 \
      "  --without    those that are missing, such as fr,lu: HQ's own count stands for "       \
      "them\n")                                                                                \
    X(command_dues, "dues", "", "DATE [CHAPTER]",                                              \
      "what each chapter owes or is owed for a closed day", COMMAND_READS,                     \
      "With CHAPTER: its statement, which every node prints alike.\n")                         \
    X(command_roll_export, "roll", "export", "DATE [--for plain|belenios]",                    \
      "who of this chapter was eligible on an election's day", 0,                              \
      "  --for        plain: CSV, with today's names; belenios: an e-mail address a line\n")   \
    X(command_roll_quorum, "roll", "quorum", "DATE PERCENT",                                   \
      "so many of a closed day's individuals, rounded up", COMMAND_READS, "")                  \
    X(command_roll_prove, "roll", "prove", "DATE ID",                                          \
      "a line with which a member proves a place on the roll", 0,                              \
      "It is a ticket: who shows it has it.  Give it to that member alone.\n")                 \
    X(command_roll_check, "roll", "check",                                                     \
      "LINE [--certificate FILE] [--federation FINGERPRINT]",                                  \
      "is such a line on the roll that was signed?", 0,                                        \
      "  --certificate  by the day's certificate, without a daemon\n"                          \
      "Exit 1 with the reason if not.  Cross its number off: each is good once.\n")            \
    X(command_members_list, "members", "list",                                                 \
      "[--chapter C] [--country CC] [--kind K] [--status S] [--search TEXT] [--limit N]",      \
      "members, of all chapters or chosen ones", COMMAND_READS,                                \
      "  --chapter C  of that chapter          --country CC  of that country\n"                \
      "  --kind K     individual, organization or affiliate\n"                                 \
      "  --status S   active, pending, lapsed, suspended or left\n"                            \
      "  --search T   with that text in a field that this node may see\n"                      \
      "  --limit N    at most so many; else 100, or all with --json\n")                        \
    X(command_members_show, "members", "show", "ID",                                           \
      "one member, as far as this node may see", COMMAND_READS, "")                            \
    X(command_members_add, "members", "add", "[--again] FIELD=VALUE...",                       \
      "a new member of this chapter", 0,                                                       \
      "  --again      even if it is somebody who was erased here\n"                            \
      "  e.g. chapterctl members add name='Zoé Durand' country=FR email=zoe@example.fr\n")     \
    X(command_members_edit, "members", "edit", "ID FIELD=VALUE...",                            \
      "changes fields; FIELD= deletes one", 0,                                                 \
      "  e.g. chapterctl members edit ID country=LU phone=\n")                                 \
    X(command_members_remove, "members", "remove", "ID [--confirm]",                           \
      "removes a member of this chapter", 0,                                                   \
      "  --confirm    even if more than 10 % of the members went within a day\n")              \
    X(command_members_erase, "members", "erase", "ID [--wait S]",                              \
      "takes a person out of every node's files, for good", 0,                                 \
      "  --wait S     so long until every node has confirmed; asked again it only tells\n"     \
      "Exit 4 as long as a node has not.  The id is not used again; the same e-mail or\n"      \
      "external id comes back only with members add --again.\n")                               \
    X(command_members_restore, "members", "restore", "ID",                                     \
      "puts a removed member back, within 30 days", 0,                                         \
      "All fields come back, also those that never left this chapter; not of whoever was\n"    \
      "erased.\n")                                                                             \
    X(command_members_apply, "members", "apply", "- [--confirm]",                              \
      "changes as JSON lines from stdin, a result line each", 0,                               \
      "  {\"op\":\"put\",\"id\":ID,\"fields\":{NAME:VALUE}}   without id a new member; null "  \
      "deletes\n"                                                                              \
      "  {\"op\":\"remove\",\"id\":ID}\n"                                                      \
      "  --confirm    removals, even of more than 10 % of the members within a day\n"          \
      "Results come in order, each once it is durable; exit 4 if any failed.\n")               \
    X(command_members_lapse, "members", "lapse", "[--confirm]",                                \
      "members past their date of expiry", 0,                                                  \
      "  --confirm    sets them to lapsed, however many they are\n")                           \
    X(command_members_transfer, "members", "transfer", "ID --to CHAPTER",                      \
      "offers a member to another chapter", 0,                                                 \
      "All fields but external_id go there, notes too, sealed for that chapter alone.\n"       \
      "The member is counted here until it has accepted and both nodes are heard.\n")          \
    X(command_members_transfers, "members", "transfers",                                       \
      "[accept|refuse|withdraw ID] [--again] [--confirm]",                                     \
      "members on their way, and the answer", 0,                                               \
      "The new chapter accepts or refuses; the old one may withdraw.\n"                        \
      "  --again      accepts even somebody erased here, or with a member's e-mail\n"          \
      "  --confirm    withdraws even somebody who was let go, and has not arrived\n")          \
    X(command_members_dupes, "members", "dupes", "[keep ID] [--all]",                          \
      "one e-mail in several chapters (HQ)", 0,                                                \
      "  keep ID      that person stays in all of them, and is not listed again\n"             \
      "  --all        lists these, too\n")                                                     \
    X(command_import, "import", "",                                                            \
      "FILE [--apply] [--map FILE] [--dates dmy|mdy] [--encoding NAME]"                        \
      " [--mode update|fill|skip] [--absent keep|lapse] [--force]",                            \
      N_("members from a list: .xlsx, .ods or CSV; a dry run unless --apply"), 0,              \
      N_("  --apply      does it; without it nothing changes, and all that would is shown\n"   \
         "  --map FILE   which column is which field, where the names do not say it: a line\n" \
         "               for each, such as: first_name = Given names\n"                        \
         "  --dates      03/04/2024 has the day first (dmy) or the month (mdy)\n"              \
         "  --encoding   of the file, such as Windows-1250 or IBM850, if it is not found\n"    \
         "  --mode       of known members: update fields that the file gives, fill empty\n"    \
         "               ones only, or skip them\n"                                            \
         "  --absent     what to do with members that are not in the file\n"                   \
         "  --force      even if they are more than one in ten\n"                              \
         "Columns: id, external_id, kind, name, email, country, city, language, phone,\n"      \
         "joined, expires, status, notes, or as CiviCRM, Mailchimp, Salesforce, Fonteva and\n" \
         "Wild Apricot call them; only a name is required, others are kept.\n"                 \
         "Rejected rows go to NAME.rejects.csv: mend them there and import that file.\n"       \
         "Ctrl-C ends it between changes; the same import again makes the rest.\n"))           \
    X(command_import_list, "import", "list", "", N_("imports of the last 30 days"),            \
      COMMAND_READS, N_("Also what an undo did is an import, and can be undone.\n"))           \
    X(command_import_undo, "import", "undo", "N", N_("puts back what an import changed"), 0,   \
      N_("Whatever somebody has changed since stays, and is listed: exit 4 then.\n"            \
         "Of members that the import added, those nobody has changed are removed.\n"))         \
    X(command_import_review, "import", "review", "[ID|all same|new|skip]",                     \
      N_("rows that may mean a member, and the answer"), 0,                                    \
      N_("Without an answer: each row that waits, beside the member.\n"                        \
         "  same   it is that member: the row's fields are theirs\n"                           \
         "  new    it is somebody else: a new member\n"                                        \
         "  skip   nothing is done, and the row is not asked about again\n"))                  \
    X(command_export, "export", "",                                                            \
      "[--for plain|excel|civicrm|mailchimp] [-o FILE] | --diff FILE",                         \
      N_("members as a file; or what differs from one"), 0,                                    \
      N_("  --for WHAT   excel: an .xlsx of text; civicrm, mailchimp: CSV as they read it\n"   \
         "  -o FILE      where to; else standard output\n"                                     \
         "  --diff FILE  compares that list with this chapter's members, in both "             \
         "directions;\n"                                                                       \
         "               exit 4 if anything differs\n"))                                       \
    X(command_log, "log", "", "[--member ID] [--chapter C] [--since T] [-n N] [-f]",           \
      "changes as they were applied", 0,                                                       \
      "  --member ID  of that member           --chapter C  of that chapter\n"                 \
      "  --since T    from 2026-01-31, 2026-01-31T12:00:00Z or 24h (ago)\n"                    \
      "  -n N         the newest N of each chapter, at most 1000\n"                            \
      "  -f           follows: waits for more; begins with the newest 10\n")                   \
    X(command_wait, "wait", "", "[--lag N] [--chapter C] [--timeout S]",                       \
      "until this node is in step; exit 1 on time-out", 0,                                     \
      "  --lag N      so many changes behind are in step, too\n"                               \
      "  --chapter C  looks at that chapter's feed alone\n"                                    \
      "  --timeout S  60 seconds unless told\n"                                                \
      "In step: every chapter is current.  Who is silent for 35 s is named, not waited "       \
      "for.\n")                                                                                \
    X(command_verify, "verify", "", "[--deep] [--against hq|CHAPTER]",                         \
      "proof that this copy is each origin's state", COMMAND_READS,                            \
      "  --deep       recounts from the rows   --against X  compares heads with that node, "   \
      "too\n"                                                                                  \
      "Exit 4 and the origins if it is not.\n")                                                \
    X(command_check, "check", "", "[-w TIME] [-c TIME]",                                       \
      "one line for monitoring systems, and their exit codes", COMMAND_MONITORS,               \
      "  -w TIME      a warning when changes, or HQ, are missing for longer: 60s unless "      \
      "told\n"                                                                                 \
      "  -c TIME      the same as a critical state: 10m unless told\n"                         \
      "Exit 0 ok, 1 warning, 2 critical (also when no daemon answers), 3 unknown.\n")          \
    X(command_doctor, "doctor", "", "",                                                        \
      "what stands in this node's way, and the mend for each", COMMAND_READS,                  \
      "Clock, rights of files, room, names, ports (also from outside), readers of the "        \
      "store,\n"                                                                               \
      "versions.  Exit 4 if anything is to be mended.\n")                                      \
    X(command_metrics, "metrics", "", "[--listen HOST:PORT]", "figures for Prometheus", 0,     \
      "  --listen     serves them at http://HOST:PORT/metrics, to this machine alone, until\n" \
      "               it is ended; e.g. 127.0.0.1:7449\n")                                     \
    X(command_web, "web", "", "[--listen HOST:PORT] [--origin URL] [--read-only]",             \
      "the page in the browser, for members and lists", 0,                                     \
      "  --listen     where it is served; 127.0.0.1:7450 unless told, this machine alone\n"    \
      "  --origin     where browsers find it, if a proxy with TLS stands before it, such as\n" \
      "               https://members.example.org\n"                                           \
      "  --read-only  nothing can be changed there\n"                                          \
      "The address that it prints lets in whoever opens it, until it is ended.\n")             \
    X(command_web_invite, "web", "invite", "NAME [--read-only] [--origin URL]",                \
      "a personal link to the page", 0,                                                        \
      "  --read-only  nothing can be changed with it\n"                                        \
      "  --origin     where it leads; where the page was served last unless told\n"            \
      "log shows NAME with each change that is made with it.\n")                               \
    X(command_web_list, "web", "list", "", "who has a personal link", COMMAND_READS, "")       \
    X(command_web_revoke, "web", "revoke", "NAME", "ends a personal link at once", 0, "")      \
    X(command_invite, "invite", "",                                                            \
      "CHAPTER [--name N] [--country CC] [--ttl 72h]"                                          \
      " [--records-max N] [--bytes-max SIZE] [--approve]",                                     \
      "a token with which a chapter joins (HQ)", 0,                                            \
      "  --name N     the chapter's full name  --country CC  where it is\n"                    \
      "  --ttl T      how long the token is good for; 72h unless told\n"                       \
      "  --records-max N     records that its feed may hold; 200000 unless told\n"             \
      "  --bytes-max SIZE    bytes that it may take at each node; 256M unless told\n"          \
      "  --approve    whoever comes with it waits until you have compared the keys\n")         \
    X(command_invite_list, "invite", "list", "", "invitations and who waits (HQ)",             \
      COMMAND_READS, "KEY is what chapterd join prints at the chapter: compare both.\n")       \
    X(command_invite_approve, "invite", "approve", "ID",                                       \
      "takes in the chapter that waits (HQ)", 0,                                               \
      "Compare the KEY of invite list with the chapter's first, by telephone for example.\n")  \
    X(command_invite_revoke, "invite", "revoke", "ID", "makes a token worthless (HQ)", 0, "")  \
    X(command_chapters_list, "chapters", "list", "", "the roster", COMMAND_READS, "")          \
    X(command_chapters_show, "chapters", "show", "CHAPTER",                                    \
      "one chapter's entry in the roster", COMMAND_READS, "")                                  \
    X(command_chapters_edit, "chapters", "edit",                                               \
      "CHAPTER [--name N] [--country CC] [--records-max N] [--bytes-max N]",                   \
      "changes what the roster says of a chapter (HQ)", 0,                                     \
      "  --name N     its full name            --country CC  where it is\n"                    \
      "  --records-max N, --bytes-max N   the most that its feed may hold; 0: any number\n")   \
    X(command_chapters_suspend, "chapters", "suspend", "CHAPTER",                              \
      "takes nothing more of a chapter, for now (HQ)", 0,                                      \
      "Its links are cut; what all hold of its members stays, and is counted.\n")              \
    X(command_chapters_rekey, "chapters", "rekey", "CHAPTER [--ttl 72h] [--approve]",          \
      "a token for new keys of a chapter that lost its own (HQ)", 0,                           \
      "  --ttl T      how long the token is good for; 72h unless told\n"                       \
      "  --approve    whoever comes with it waits until you have compared the keys\n"          \
      "There, in a new directory: chapterd join TOKEN --dir DIR.  The old keys end with "      \
      "that.\n")                                                                               \
    X(command_chapters_resume, "chapters", "resume", "CHAPTER", "ends a suspension (HQ)", 0,   \
      "")                                                                                      \
    X(command_chapters_revoke, "chapters", "revoke", "CHAPTER",                                \
      "takes nothing more of a chapter, for good (HQ)", 0,                                     \
      "Its links are cut; its feed ends with the change that HQ holds now, everywhere.  "      \
      "What\n"                                                                                 \
      "is held of its members stays; the chapter counts no more among the chapters.\n")        \
    X(command_offices_list, "offices", "list",                                                 \
      "[--body B] [--chapter C] [--expiring YEAR] [--all]",                                    \
      "trustees and officers, who leaves next first", COMMAND_READS,                           \
      "  --body B     of that body             --chapter C  of that chapter, or hq\n"          \
      "  --expiring   terms that end in that year, and who appoints to those seats\n"          \
      "  --all        terms that are over, too\n")                                             \
    X(command_offices_add, "offices", "add", "FIELD=VALUE...", "a term in a seat", 0,          \
      "Fields: seat, holder; body (board at HQ, else officers), appointed_by, begins\n"        \
      "(today), ends (the last day).\n"                                                        \
      "  e.g. chapterctl offices add seat=chair holder='Ana Lima' ends=2029-06-30\n")          \
    X(command_offices_end, "offices", "end", "ID [--on DATE]", "ends a term now", 0,           \
      "  --on DATE    makes that day its last instead, be it earlier or later\n")              \
    X(command_offices_remove, "offices", "remove", "ID",                                       \
      "takes a term and its holder's name out, for good", 0, "")                               \
    X(command_funding, "funding", "", "[--by source|year]",                                    \
      "the federation's income; amounts at HQ alone", COMMAND_READS, "")                       \
    X(command_funding_list, "funding", "list", "", "each entry of income", COMMAND_READS, "")  \
    X(command_funding_add, "funding", "add", "FIELD=VALUE...", "enters income (HQ)", 0,        \
      "  e.g. chapterctl funding add source=meetings year=2026 amount=950.50 currency=EUR\n")  \
    X(command_funding_remove, "funding", "remove", "ID", "takes an entry out (HQ)", 0, "")     \
    X(command_health, "health", "", "[CHAPTER]", "which chapters keep the federation's rules", \
      COMMAND_READS,                                                                           \
      "good: all are kept; at-risk: one is not; failing: for grace_days or more.\n")           \
    X(command_health_rules, "health", "rules", "[set RULE=VALUE...]",                          \
      "those rules; HQ sets them", 0,                                                          \
      "  members_min=25           active members\n"                                            \
      "  offices=chair,treasurer  seats that must be filled\n"                                 \
      "  days_missed_max=2        of the last days that count, not signed in a row\n"          \
      "  grace_days=90            from at-risk to failing          RULE= drops a rule\n")      \
    X(command_keys_show, "keys", "show", "", "the keys of this node", COMMAND_READS, "")       \
    X(command_keys_rotate, "keys", "rotate", "[--recovery]",                                   \
      "another signing key in the place of this one", 0,                                       \
      "  --recovery   at HQ: signed by the recovery key, read from standard input,\n"          \
      "               when somebody else has HQ's key\n"                                       \
      "Exit 4 if it is not in force yet: a chapter's needs HQ.\n")                             \
    X(command_hq, "hq", "", "HOST:PORT", "HQ's new address; kept only if HQ answers there", 0, \
      "For a chapter that was away while HQ moved, and finds it through no other chapter.\n"   \
      "HQ proves its key first; what it says of its address later counts for more.")           \
    X(command_surplus_list, "surplus", "list", "",                                             \
      "what a state from before a recovery has, for you to decide", COMMAND_READS,             \
      "THERE: put, a member as it was; remove, it was removed.  HERE: gone, nobody has the\n"  \
      "member any more (erased since, or never told to anybody); removed; other, changed.\n")  \
    X(command_surplus_adopt, "surplus", "adopt", "ID|all", "writes it again, as it was there", \
      0, "")                                                                                   \
    X(command_surplus_discard, "surplus", "discard", "ID|all", "leaves it as it is here", 0,   \
      "Of members that are gone, what this node still has of them is deleted.\n")              \
    X(command_tiers_list, "tiers", "list", "", "which field of a member goes how far",         \
      COMMAND_READS,                                                                           \
      "federation: every node; hq: HQ and this chapter; chapter: this chapter alone.\n")       \
    X(command_tiers_set, "tiers", "set", "FIELD=TIER...",                                      \
      "how far fields of this chapter's members go", 0,                                        \
      "  e.g. chapterctl tiers set country=hq joined=chapter      FIELD= is the default\n"     \
      "The records that it concerns are put anew; id, kind and status go to every node.\n")    \
    X(command_who_sees, "who-sees", "", "ID", "each field of a member and who receives it",    \
      COMMAND_READS, "")                                                                       \
    X(command_backup, "backup", "", "FILE", "this node's store and keys in one file", 0,       \
      "The file must not be there yet; the daemon writes it.  It holds the secret keys.\n"     \
      "Back: chapterd restore FILE --dir DIR\n")                                               \
    X(command_compact, "compact", "", "", "the store without the room of what was deleted", 0, \
      "Deleted bytes are gone from the disk then.  Nothing is written or read meanwhile.\n")   \
    X(command_feeds_export, "feeds", "export", "FILE",                                         \
      "all that this node may hand on, in a file for a USB stick or an e-mail", 0,             \
      "For a chapter without a line.  It holds what every node sees; names and e-mail\n"       \
      "addresses of this chapter's members go in, too, sealed for HQ alone.\n")                \
    X(command_feeds_import, "feeds", "import", "FILE",                                         \
      "takes over such a file, proven like what comes over the network", 0,                    \
      "Only what is newer than what this node has.  Exit 4 if something was not taken.\n")     \
    X(command_report, "report", "", "FILE",                                                    \
      "one file for whoever helps, without personal data", 0,                                  \
      "Versions, settings, status, causes and the last lines of the log; no names, e-mail\n"   \
      "addresses or ids of members, and no keys.  It is text: read it before it leaves.\n")    \
    X(command_config_show, "config", "show", "", "the daemon's settings", COMMAND_READS, "")   \
    X(command_config_check, "config", "check", "[FILE]",                                       \
      "what a configuration file would do, before it is in force", COMMAND_READS,              \
      "Each wrong line with its remedy, exit 1 then; else what would change, and what of it\n" \
      "needs a restart.  Without FILE: the file that the daemon reads.\n")                     \
    X(command_config_reload, "config", "reload", "",                                           \
      "reads the configuration file again, as SIGHUP does", 0,                                 \
      "What can change without a restart changes; the rest is named.  If a line is wrong,\n"   \
      "nothing changes.\n")                                                                    \
    X(command_completion, "completion", "", "bash|zsh|fish",                                   \
      "a script with which that shell completes commands", 0,                                  \
      "Installed packages bring it.  By hand, for this shell: source <(chapterctl completion " \
      "bash)\n"                                                                                \
      "It offers commands, options and the codes of chapters that the daemon knows.\n")        \
    X(command_help, "help", "", "[COMMAND]", "this list, or one command", 0, "")               \
    X(command_version, "version", "", "", "of chapterctl and of the daemon", COMMAND_READS, "")

/* The options before a command.  X(option with its value, text) */
#define COMMAND_OPTION_TABLE(X)                                                                \
    X("-s SOCKET", "of the daemon; else $CHAPTERD_SOCKET, the state directory's of this "      \
                   "user,\n              or /run/chapterd/control.sock")                       \
    X("--json", "one JSON value (log: one a line)")                                            \
    X("--csv", "tables as CSV")                                                                \
    X("-w[SECONDS]", "again and again")                                                        \
    X("-q", "fewer messages")                                                                  \
    X("-t SECONDS", "how long to wait for an answer")                                          \
    X("-v", "more detail")                                                                     \
    X("--color=auto|always|never", "auto: on a terminal")

typedef enum exit_code command_function(struct session *session, int argc, char **argv);

struct command {
    command_function *function;
    const char *noun;
    const char *verb; /* "" if it has none */
    const char *arguments;
    const char *summary;
    unsigned flags;
    const char *details;
};

struct command_option {
    const char *usage; /* "-s SOCKET" */
    const char *summary;
};

/* Both tables, for whoever completes what is typed. */
const struct command *command_list(size_t *out_count);
const struct command_option *command_options(size_t *out_count);

/* The command that argv[0] names, with argv[1] if the noun has verbs.  *out_words is the number
 * of words in its name.  NULL if there is none, which has been reported. */
const struct command *command_find(const struct options *options, int argc, char **argv,
                                   int *out_words);
/* Runs it in a session of its own.  argv[0] is the command's whole name, for messages.  The
 * words after it may be reordered. */
enum exit_code command_run(const struct options *options, const struct command *command,
                           int argc, char **argv);
void command_print_help(const struct command *command);
/* How chapterctl exits when it was used wrongly; noun may be NULL, or none. */
enum exit_code command_usage_code(const char *noun);

#define COMMAND_DECLARE(function, noun, verb, arguments, summary, flags, details)              \
    command_function function;
COMMAND_TABLE(COMMAND_DECLARE)
#undef COMMAND_DECLARE

#endif
