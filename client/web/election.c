/* SPDX-License-Identifier: MPL-2.0 */
/* election.c - Serve the quorum, this chapter's voter roll and voters' proofs to the web UI.
 *
 * The argument "kinds" lists the kinds of members who vote, like --kind of the `roll`
 * commands. */
#include "client/web/endpoints.h"

#include <string.h>

#include "client/days/election.h"
#include "client/days/proof.h"
#include "client/output/json.h"
#include "client/session/json_mp.h"
#include "proto/members/roll.h"

#define CODE_COLUMN 5 /* in the list of all voters: the code of the chapter that has the roll */

static void answer(const struct reply *reply, enum exit_code code, json_t *result,
                   struct http_answer *out)
{
    if (code == EXIT_OK)
        reply_json(out, 200, json_incref(result));
    else
        reply_failed(reply, code, NULL, out);
}

/* {date, kinds?, share} -> the keys of `roll quorum --json`, or {quorum: null} if share is
 * neither a percentage nor a fraction */
void endpoint_quorum(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    json_auto_t *day = NULL;
    json_auto_t *result = NULL;
    struct electorate electorate;
    struct share share = { 0, 1 };
    enum exit_code code = EXIT_USAGE;

    (void)visitor;
    if (electorate_read(&reply->options, args, &electorate))
        code = election_get_day(reply->session, json_text(args, "date"), &day);
    if (code == EXIT_OK)
        result = share_read(&reply->options, json_text(args, "share"), &share)
                     ? election_quorum(&electorate, day, share)
                     : json_pack("{sn}", "quorum");
    answer(reply, code, result, out);
}

/* {date, kinds?, all?} -> {voters, gone, deceased, no_address, shared_mailbox, voter_list?} */
void endpoint_roll_summary(const struct visitor *visitor, struct reply *reply, json_t *args,
                           struct http_answer *out)
{
    CLEANUP(roll_done) struct roll roll = { .figures = NULL };
    const enum exit_code code = roll_read(reply->session, json_text(args, "date"), args, &roll);
    struct roll_row row;

    while (code == EXIT_OK && roll_next(&roll, &row))
        continue;
    json_auto_t *result = json_pack(
        "{sO*sIsIsIsIsI}", "voter_list", roll.summary, "voters", (json_int_t)roll.voters,
        "gone", (json_int_t)roll.gone, "deceased", (json_int_t)roll.ballots.count[DECEASED],
        "no_address", (json_int_t)roll.ballots.count[NO_ADDRESS], "shared_mailbox",
        (json_int_t)roll.ballots.count[SHARED_MAILBOX]);

    (void)visitor;
    answer(reply, code != EXIT_OK ? code : roll.code, result, out);
}

/* {date, kinds?, all?, titles: [texts], types: {kind: text}, names?: {code: text}} -> the rows
 * of `roll export` as a workbook, with titles, kinds and homes in the reader's words */
void endpoint_roll_export(const struct visitor *visitor, struct reply *reply, json_t *args,
                          struct http_answer *out)
{
    CLEANUP(roll_done) struct roll roll = { .figures = NULL };
    const enum exit_code code = roll_read(reply->session, json_text(args, "date"), args, &roll);
    const json_t *types = json_object_get(args, "types");
    const json_t *names = json_object_get(args, "names");
    json_auto_t *sheet =
        json_pack("{s[O?]si}", "rows", json_object_get(args, "titles"), "hidden", CODE_COLUMN);

    if (code != EXIT_OK) {
        reply_failed(reply, code, NULL, out);
        return;
    }
    for (struct roll_row voter; roll_next(&roll, &voter);) {
        json_auto_t *member = json_mp_read(voter.raw);
        json_auto_t *same = voter.same_mailbox_as != 0
                                ? json_integer((json_int_t)voter.same_mailbox_as)
                                : json_null();
        json_t *row = json_pack(
            "[IO?O?O?O?O*O*O*]", json_count(member, "number"), json_object_get(member, "id"),
            json_object_get(types, json_text(member, "kind")), json_object_get(member, "name"),
            json_object_get(member, "email"), json_object_get(member, "chapter"),
            roll.all ? same : NULL, json_object_get(names, json_text(member, "home")));

        if (json_array_append_new(json_object_get(sheet, "rows"), row) != 0) {
            reply_error(out, 500, "out of memory", "");
            return;
        }
    }
    if (roll.code != EXIT_OK)
        reply_failed(reply, roll.code, NULL, out);
    else
        endpoint_spreadsheet(visitor, reply, sheet, out);
}

/* {date, id} -> {number, kind, proof}, all null if the member is not on the roll.  Anyone who
 * holds a proof can use it, so a user with read-only access gets none. */
void endpoint_roll_look_up(const struct visitor *visitor, struct reply *reply, json_t *args,
                           struct http_answer *out)
{
    json_auto_t *wanted =
        json_pack("{ssss}", "date", json_text(args, "date"), "id", json_text(args, "id"));
    json_auto_t *proof = NULL;
    const enum exit_code code = session_request(reply->session, "roll.prove", wanted, &proof);
    const char *text = json_text(proof, "line");
    struct roll_line line;

    if (code != EXIT_OK && strcmp(json_text(reply->error, "cause"), "not-on-roll") == 0)
        reply_json(out, 200, json_pack("{snsnsn}", "number", "kind", "proof"));
    else if (code != EXIT_OK || roll_line_parse(slice_of_text(text), &line) != NULL)
        reply_failed(reply, code, NULL, out);
    else
        reply_json(out, 200,
                   json_pack("{sIssss?}", "number", (json_int_t)line.number, "kind",
                             member_kind_name(line.kind), "proof",
                             visitor->read_only ? NULL : text));
}

/* {proof} -> the keys of `roll check --json` */
void endpoint_roll_check(const struct visitor *visitor, struct reply *reply, json_t *args,
                         struct http_answer *out)
{
    json_auto_t *verdict = NULL;
    const enum exit_code code =
        proof_check(reply->session, json_text(args, "proof"), NULL, &verdict);

    (void)visitor;
    answer(reply, code, verdict, out);
}
