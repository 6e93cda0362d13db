/* SPDX-License-Identifier: MPL-2.0 */
/* join.c - Implement `chapterd join`, which enrolls a chapter with an invitation token.
 *
 * The keys and the token are saved before anything is sent.  The membership is stored last, in
 * one transaction.  So the same command can be run again after a failure at any point. */
#include "daemon/program/join.h"

#include "daemon/io/clock.h"
#include "daemon/io/directory.h"
#include "daemon/io/identity.h"
#include "daemon/io/transport.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/program/addresses.h"
#include "daemon/program/command.h"
#include "daemon/program/enrol.h"
#include "daemon/program/explain.h"
#include "daemon/program/join_proxy.h"
#include "daemon/program/membership.h"
#include "daemon/program/pending.h"
#include "daemon/program/service.h"
#include "daemon/turn/config.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"
#include "proto/token.h"
#include "proto/trouble.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define QUOTED_SIZE (2 * COMMAND_PATH_SIZE)

struct join {
    const char *dir;
    bool service;                /* system service: suggested commands omit --dir */
    bool hosted;                 /* the command is `host add`; implies `service` */
    const char *argument;        /* the token or "-", if given */
    const char *preset;          /* the value of --preset, if given */
    char quoted[QUOTED_SIZE];    /* `dir`, quoted for a shell */
    char place[QUOTED_SIZE + 8]; /* --dir, for suggested commands */
    char where[QUOTED_SIZE];     /* the other options, for suggested commands */
    char text[TOKEN_SIZE_MAX];
    struct token token;
    struct membership membership; /* stored once HQ has agreed */
    struct join_proxy proxy;
    int lock;
};

/* --- the token ---------------------------------------------------------------------------- */

static bool is_blank(const char *text)
{
    return text[strspn(text, " \t\r\n")] == '\0';
}

/* Read all of stdin, because mail programs may wrap the token over several lines. */
static bool read_stdin(char out_text[TOKEN_SIZE_MAX])
{
    const size_t size = fread(out_text, 1, TOKEN_SIZE_MAX - 1, stdin);

    out_text[size] = '\0';
    return size < TOKEN_SIZE_MAX - 1 || getc(stdin) == EOF;
}

static bool no_token(const struct join *join)
{
    if (join->hosted) {
        (void)command_misused("host add", "needs an invitation token");
        return false;
    }
    command_error("join needs an invitation token");
    command_remedy(
        "pass the token that HQ created with \"chapterctl invite\": chapterd join TOKEN%s",
        join->place);
    command_remedy("or read it from a file: chapterd join -%s < FILE", join->place);
    return false;
}

/* Take the token from the argument, from stdin, or from an unfinished join. */
static bool get_token(struct join *join)
{
    const char *argument = join->argument;
    const bool from_stdin =
        argument != NULL ? strcmp(argument, "-") == 0 : isatty(STDIN_FILENO) == 0;
    const char *reason = "";

    join->text[0] = '\0';
    if (argument != NULL && !from_stdin &&
        !slice_copy_text(slice_of_text(argument), join->text, sizeof join->text)) {
        command_error("the argument is too long to be a token");
        return no_token(join);
    }
    if (from_stdin && !read_stdin(join->text)) {
        command_error("standard input is too long to be a token");
        return no_token(join);
    }
    if (argument == NULL && is_blank(join->text) && pending_load(join->dir, join->text) == OK)
        command_note("Continuing the unfinished join.");
    if (is_blank(join->text))
        return no_token(join);
    if (token_parse(slice_of_text(join->text), &join->token, &reason) == OK)
        return true;
    command_error("the token is not valid: %s", reason);
    command_remedy("copy the whole token again (it starts with \"chapterd1.\"), or ask HQ to "
                   "run chapterctl invite for a new one");
    return false;
}

static bool is_expired(const struct token *token)
{
    return token->expires <= clock_wall_s();
}

static void format_time(uint64_t seconds, char out_text[32])
{
    const time_t time = (time_t)seconds;
    struct tm utc;

    if (gmtime_r(&time, &utc) == NULL ||
        strftime(out_text, 32, "%Y-%m-%d %H:%M UTC", &utc) == 0)
        memcpy(out_text, "?", 2);
}

/* --- what can go wrong -------------------------------------------------------------------- */

static void remedy_repeat(const struct join *join)
{
    if (join->hosted)
        command_remedy("then run the same command again (the keys are saved in %s)", join->dir);
    else
        command_remedy(
            "then run chapterd join%s%s again (the keys and the token are saved in %s)",
            join->place, join->where, join->dir);
}

static void remedy_new_token(const struct join *join)
{
    if (join->hosted) {
        command_remedy("ask HQ to run chapterctl invite %s for a new token, then run the "
                       "same command with that token",
                       join->token.code);
        return;
    }
    command_remedy("ask HQ to run chapterctl invite %s for a new token, then run chapterd "
                   "join TOKEN%s%s",
                   join->token.code, join->place, join->where);
}

/* Explain a connection problem with the texts of trouble.h.  `joining` selects remedies that
 * work without chapterctl, which is not usable before the join. */
static void explain_trouble(const struct join *join, const struct enrol_report *report,
                            char out_text[TROUBLE_TEXT_SIZE],
                            char out_remedy[TROUBLE_TEXT_SIZE])
{
    const struct trouble_place place = { .peer = "hq",
                                         .address = join->token.address[report->address],
                                         .at = report->at,
                                         .joining = true,
                                         .second = report->outcome == OUTCOME_ANSWERED };

    trouble_explain(report->trouble, &place, out_text, out_remedy);
}

static void explain_unreachable(const struct join *join, const struct enrol_report *report)
{
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];
    char expired[32];

    explain_trouble(join, report, text, remedy);
    command_error("cannot reach HQ at %s: %s", join->token.address[report->address], text);
    if (is_expired(&join->token)) {
        format_time(join->token.expires, expired);
        command_remedy("in addition, the token expired on %s", expired);
        remedy_new_token(join);
        return;
    }
    command_remedy("%s", remedy);
    if (strstr(remedy, "chapterd join") != remedy)
        command_remedy("then run the same command again");
    if (!join->hosted)
        join_proxy_advise(&join->proxy, report->trouble);
}

/* Explain HQ's answer that it is full (R16.6). */
static void explain_full(const struct join *join, const struct wire_enrolled *answer)
{
    if (answer->roster_seq == ENROL_WHY_NO_PLACE) {
        command_error("HQ is full: its roster has reached the limit of %d chapters",
                      ORIGINS_MAX);
        command_remedy("to see them, run this at HQ: chapterctl chapters list. HQ itself and "
                       "suspended or revoked chapters count toward the limit, so this chapter "
                       "has to join another federation.");
        return;
    }
    command_error("HQ is full: its disk or database has no space for another chapter");
    command_remedy(
        "to see which directory is full, run this at HQ: chapterctl explain hq. Free some "
        "space there, or raise store_size and restart HQ's daemon.");
    remedy_repeat(join);
}

static void explain_answer(const struct join *join, const struct identity *identity,
                           enum wire_enrol_result result)
{
    char key[2 * KEY_SIZE + 1];

    hex_format(identity->curve_public, KEY_SIZE, key);
    switch (result) {
    case ENROL_UNKNOWN:
        command_error("HQ does not recognize this invitation for %s. Either it was revoked, or "
                      "HQ's data is older than the token.",
                      join->token.code);
        remedy_new_token(join);
        break;
    case ENROL_EXPIRED:
        command_error("the token has expired");
        remedy_new_token(join);
        break;
    case ENROL_USED:
        command_error("the token has already been used, with different keys from those in %s",
                      join->dir);
        command_remedy(
            "if you used it yourself, continue with the directory from that attempt. "
            "Otherwise, tell HQ immediately that someone else has the token.");
        command_remedy("this directory's key: %s", key);
        break;
    case ENROL_WAITING:
        command_error("HQ must approve this chapter before it can join");
        command_remedy(
            "ask HQ to approve the request after checking that it shows this key: %s", key);
        remedy_repeat(join);
        break;
    case ENROL_NOT_NOW:
        command_error("HQ is online but cannot enroll a chapter right now");
        command_remedy("to see why, run this at HQ: chapterctl status");
        remedy_repeat(join);
        break;
    default:
        command_error("HQ did not understand the request (answer %d)", (int)result);
        command_remedy("run chapterd version here and at HQ, and compare the versions");
        break;
    }
}

static void explain_outcome(const struct join *join, const struct identity *identity,
                            const struct enrol_report *report)
{
    const char *address = join->token.address[report->address];
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    switch (report->outcome) {
    case OUTCOME_UNREACHABLE:
        explain_unreachable(join, report);
        break;
    case OUTCOME_NOT_HQ:
        if (report->trouble == TROUBLE_MUTE || trouble_is_of_proxy(report->trouble)) {
            explain_trouble(join, report, text, remedy);
            command_error("%s", text);
            command_remedy("%s", remedy);
            remedy_repeat(join);
            break;
        }
        command_error("the server at %s did not prove that it is the HQ that issued this token",
                      address);
        command_remedy(
            "run the same command again, in case HQ was too busy to answer. If that fails too, "
            "HQ has new keys, another program is using its port, or someone is intercepting "
            "the connection. In that case, get a new token through a channel that you trust:");
        remedy_new_token(join);
        break;
    case OUTCOME_DENIED:
        command_error(
            "HQ at %s is not accepting new chapters because it has no open invitation%s",
            address, is_expired(&join->token) ? ", and the token has expired" : "");
        command_remedy("the token was probably used from another directory, or has expired");
        remedy_new_token(join);
        break;
    case OUTCOME_SILENT:
        command_error("HQ at %s accepted the connection but did not answer", address);
        command_remedy("wait a moment in case HQ is busy, and compare the output of chapterd "
                       "version here and at HQ");
        remedy_repeat(join);
        break;
    case OUTCOME_ANSWERED:
        if (enrol_is_full(&report->answer))
            explain_full(join, &report->answer);
        else
            explain_answer(join, identity, (enum wire_enrol_result)report->answer.result);
        break;
    case OUTCOME_FAILED:
        command_error("cannot connect to HQ at %s: %s", address, status_text(report->status));
        command_remedy("check this machine's network and memory");
        remedy_repeat(join);
        break;
    }
}

/* --- joining ------------------------------------------------------------------------------ */

static bool same_genesis(const struct join *join, const uint8_t *genesis, size_t size)
{
    return slice_equal(slice_of(genesis, size),
                       slice_of(join->token.genesis, join->token.genesis_size));
}

/* Handle a directory that already belongs to a federation. */
static int joined_already(const struct join *join, const struct membership *present)
{
    if (same_genesis(join, present->genesis, present->genesis_size) &&
        strcmp(present->code, join->token.code) == 0) {
        if (join->preset != NULL && join->membership.minimal != present->minimal) {
            command_error("%s has already joined as %s, so the preset was not changed",
                          join->dir, present->code);
            command_remedy("chapterctl tiers preset %s", join->preset);
            return COMMAND_FAILED;
        }
        command_print("%s has already joined as %s. Nothing was changed.", join->dir,
                      present->code);
        if (join->proxy.changes)
            command_print("To change the proxy, edit %s and restart the daemon.",
                          join->proxy.file);
        if (!join->service)
            command_print("Next: chapterd run --dir %s", join->quoted);
        pending_remove(join->dir);
        return command_flush() ? COMMAND_OK : COMMAND_FAILED;
    }
    command_error("%s already belongs to another chapter or federation, as %s", join->dir,
                  present->code);
    command_remedy("choose another directory: chapterd join TOKEN --dir DIR");
    return COMMAND_FAILED;
}

/* Check the token against that of an unfinished join.  Keys serve one chapter of one
 * federation, so only a token for the same chapter may replace it. */
static bool pending_agrees(const struct join *join)
{
    static struct token pending;
    char text[TOKEN_SIZE_MAX];
    const char *reason;
    bool agrees = true;

    if (pending_load(join->dir, text) == OK &&
        token_parse(slice_of_text(text), &pending, &reason) == OK)
        agrees = same_genesis(join, pending.genesis, pending.genesis_size) &&
                 strcmp(pending.code, join->token.code) == 0;
    if (!agrees) {
        command_error("%s holds the keys of a different unfinished join, as %s", join->dir,
                      pending.code);
        if (join->hosted)
            command_remedy("choose another name with --name NAME, or abandon the earlier join "
                           "with chapterd host remove");
        else
            command_remedy("choose another directory with chapterd join TOKEN --dir DIR, or "
                           "abandon the earlier join: rm -r %s",
                           join->quoted);
    }
    sodium_memzero(&pending, sizeof pending);
    sodium_memzero(text, sizeof text);
    return agrees;
}

/* Fill in the membership, including the oldest roster that may count as current (R16.6). */
static void fill_membership(struct join *join, const struct wire_enrolled *answer)
{
    const struct token *token = &join->token;
    struct membership *membership = &join->membership;
    const bool answer_newer =
        answer->roster_epoch > token->roster_epoch ||
        (answer->roster_epoch == token->roster_epoch && answer->roster_seq > token->roster_seq);

    memcpy(membership->genesis, token->genesis, token->genesis_size);
    membership->genesis_size = token->genesis_size;
    memcpy(membership->code, token->code, sizeof membership->code);
    memcpy(membership->hq_curve, token->hq_curve_key, KEY_SIZE);
    membership->floor_epoch = answer_newer ? answer->roster_epoch : token->roster_epoch;
    membership->floor_seq = answer_newer ? answer->roster_seq : token->roster_seq;
}

static int report_joined(const struct join *join)
{
    static struct genesis genesis;
    char fingerprint[FINGERPRINT_SIZE];

    membership_fingerprint(&join->membership, fingerprint);
    if (genesis_read(slice_of(join->token.genesis, join->token.genesis_size), &genesis) == OK)
        command_print("Joined \"%s\" as %s, \"%s\".", genesis.name, join->token.code,
                      join->token.name);
    command_print("  fingerprint  %s (check that it matches HQ's)", fingerprint);
    command_print("  directory    %s", join->dir);
    if (join->membership.listen[0] == '\0') {
        command_print("  dial-only    this chapter connects to other nodes and accepts no "
                      "incoming connections");
    } else {
        command_print("  listens on   %s and the next port", join->membership.listen);
        command_print("  reachable at %s", join->membership.advertise);
    }
    if (join->membership.minimal)
        command_print("  preset       minimal: other chapters see only each member's id, kind, "
                      "status and time of the last change. Countries, dates and names go to HQ "
                      "only. The federation's counts by country and by month of joining show "
                      "this chapter's members as unknown, also at HQ. To undo this: chapterctl "
                      "tiers preset default");
    if (!join->service) {
        command_print("Next: chapterd run --dir %s", join->quoted);
        command_print(
            "Then print the key that opens your backups: chapterctl -s %s%s keys backup",
            join->quoted, CONTROL_PATH_SUFFIX);
    }
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}

/* Warn if HQ's second port is unreachable.  The chapter has joined, but would receive HQ's
 * broadcasts late or not at all. */
static void warn_of_second_port(const struct join *join, const struct enrol_report *report)
{
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    if (report->trouble == TROUBLE_NONE ||
        trouble_second_is_expected(report->trouble, join->token.address[report->address]))
        return;
    explain_trouble(join, report, text, remedy);
    command_note("%s", text);
    command_remedy("%s", remedy);
}

/* Save the keys and the token, then ask HQ to enroll this chapter. */
static int ask(struct join *join)
{
    CLEANUP(identity_wipe) struct identity identity = { 0 };
    struct enrol_report report;
    enum status status;

    if ((status = membership_make_keys(join->dir, &join->lock, &identity)) != OK ||
        (status = pending_store_preset(join->dir, join->membership.minimal)) != OK ||
        (status = pending_store(join->dir, join->text)) != OK)
        return explain_failure(join->dir, status);
    if (join->service)
        enrol_ask_until_approved(&join->token, &identity, join->membership.advertise, &report);
    else
        enrol_ask(&join->token, &identity, join->membership.advertise, &report);
    if (report.outcome != OUTCOME_ANSWERED || report.answer.result != ENROL_OK) {
        explain_outcome(join, &identity, &report);
        return COMMAND_FAILED;
    }
    if (!join_proxy_save(&join->proxy))
        return COMMAND_FAILED;
    fill_membership(join, &report.answer);
    memcpy(join->membership.hq_address, join->token.address[report.address], ADDRESS_SIZE);
    if ((status = membership_store(join->dir, &join->membership)) != OK) {
        (void)explain_failure(join->dir, status);
        remedy_repeat(join);
        return COMMAND_FAILED;
    }
    pending_remove(join->dir);
    warn_of_second_port(join, &report);
    return report_joined(join);
}

static int run(void *context)
{
    struct join *join = context;
    static struct membership present;
    struct enrol_report report;
    char expired[32];
    enum status status = membership_look(join->dir, &join->lock, &present);

    if (status == OK)
        return joined_already(join, &present);
    if (status != NOT_FOUND)
        return explain_failure(join->dir, status);
    if (!pending_agrees(join))
        return COMMAND_FAILED;
    if (join->preset == NULL)
        join->membership.minimal = pending_is_minimal(join->dir);
    /* Check this before asking HQ, or an unusable address would end up in the roster. */
    if (!addresses_can_listen(&join->membership)) {
        command_remedy("or join with --dial-only instead (the token has not been used yet)");
        return COMMAND_FAILED;
    }
    if (!enrol_probe(&join->token, &report)) {
        explain_unreachable(join, &report);
        return COMMAND_FAILED;
    }
    if (is_expired(&join->token)) {
        format_time(join->token.expires, expired);
        command_note("The token expired on %s by this machine's clock. Trying anyway, because "
                     "HQ's clock decides.",
                     expired);
    }
    return ask(join);
}

static void remember_where(struct join *join, const char *listen, const char *advertise)
{
    char quoted[ADDRESS_SIZE + 4];

    join->where[0] = '\0';
    if (join->membership.minimal)
        text_add(join->where, sizeof join->where, " --preset minimal");
    if (listen != NULL)
        text_add(join->where, sizeof join->where, " --listen %s",
                 words_quote(quoted, sizeof quoted, listen));
    if (advertise != NULL)
        text_add(join->where, sizeof join->where, " --advertise %s",
                 words_quote(quoted, sizeof quoted, advertise));
}

static int put_in_service(struct join *join)
{
    int code;

    if ((code = service_work(join->dir, run, join)) != COMMAND_OK ||
        (code = service_start(join->dir)) != COMMAND_OK ||
        (code = service_catch_up(join->dir)) != COMMAND_OK)
        return code;
    command_print("This chapter is running as a system service and will start at boot. Next:");
    command_print(
        "  chapterctl import FILE        preview an import of members from a spreadsheet");
    command_print("  chapterctl keys backup        print the key that opens your backups");
    command_print("  chapterctl status             see which chapters are in sync");
    command_print("  usermod -aG chapterd USER     let USER see the status without being root");
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}

static int prepare_and_run(struct join *join)
{
    if (!get_token(join))
        return COMMAND_USAGE;
    join->proxy.dir = join->dir;
    if (!join_proxy_choose(&join->proxy, &join->token))
        return COMMAND_FAILED;
    join_proxy_repeat(&join->proxy, join->where, sizeof join->where);
    if (join->service)
        return put_in_service(join);
    return service_become_owner(join->dir) ? run(join) : COMMAND_FAILED;
}

static bool read_preset(struct join *join)
{
    if (join->preset == NULL || strcmp(join->preset, TIERS_PRESET_DEFAULT) == 0)
        return true;
    join->membership.minimal = strcmp(join->preset, TIERS_PRESET_MINIMAL) == 0;
    if (join->membership.minimal)
        return true;
    command_error("\"%s\" is not a preset", join->preset);
    command_remedy("use --preset minimal or --preset default");
    return false;
}

int command_join(int argc, char **argv)
{
    static struct join join = { .lock = -1, .proxy.system_fd = -1 };
    const char *dir = NULL;
    const char *listen = NULL;
    const char *advertise = NULL;
    bool dial_only = false;
    const struct command_option options[] = {
        { "--dir", &dir, NULL },
        { "--listen", &listen, NULL },
        { "--advertise", &advertise, NULL },
        { "--dial-only", NULL, &dial_only },
        { "--preset", &join.preset, NULL },
        { "--proxy", &join.proxy.option, NULL },
        { "--proxy-credentials", &join.proxy.credentials_option, NULL },
    };
    const struct command_line line = { options, COUNT_OF(options), &join.argument };
    char buffer[COMMAND_PATH_SIZE];
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if (dial_only && listen != NULL) {
        command_error("--dial-only and --listen cannot be used together");
        command_remedy("omit one of them");
        return COMMAND_USAGE;
    }
    if ((join.dir = command_directory(dir, buffer)) == NULL || !command_socket_fits(join.dir) ||
        !addresses_choose(listen, advertise, &join.membership) || !read_preset(&join))
        return COMMAND_USAGE;
    if (service_refuses_root(join.dir))
        return COMMAND_FAILED;
    command_harden(false);
    (void)words_quote(join.quoted, sizeof join.quoted, join.dir);
    remember_where(&join, listen, advertise);
    join.service = service_is_meant(dir);
    if (!join.service)
        (void)snprintf(join.place, sizeof join.place, " --dir %s", join.quoted);
    code = prepare_and_run(&join);
    join_proxy_done(&join.proxy);
    directory_unlock(&join.lock);
    sodium_memzero(join.text, sizeof join.text);
    sodium_memzero(&join.token, sizeof join.token);
    return code;
}

/* --- hosted chapters ---------------------------------------------------------------------- */

static struct join hosted_join;

const struct token *join_hosted_read(const char *argument, const char *preset)
{
    struct join *join = &hosted_join;

    join->service = join->hosted = true;
    join->lock = join->proxy.system_fd = -1;
    join->argument = argument;
    join->preset = preset;
    return read_preset(join) && get_token(join) ? &join->token : NULL;
}

int join_hosted(const char *dir)
{
    struct join *join = &hosted_join;

    join->dir = join->proxy.dir = dir;
    return join_proxy_choose(&join->proxy, &join->token) ? run(join) : COMMAND_FAILED;
}
