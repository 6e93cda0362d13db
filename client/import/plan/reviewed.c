/* SPDX-License-Identifier: MPL-2.0 */
/* reviewed.c - Send "review.find" the fields that "review.add" would get. */
#include "client/import/plan/reviewed.h"

#include "client/import/match/pairing.h"

enum exit_code reviewed_find(struct import *import, enum reviewed *out)
{
    CLEANUP(mp_writer_done) struct mp_writer args = {};
    struct slice reply = SLICE_NONE;
    enum exit_code exit_code;

    *out = REVIEWED_NEVER;
    if (import->read_only)
        return EXIT_OK;
    mp_writer_init_heap(&args, CONTROL_SIZE_MAX);
    mp_write_map(&args, 1);
    requests_write_review(&args, &import->columns, &import->plan);
    if (args.status != OK)
        return state_no_memory(import);
    exit_code = session_send_raw(import->session, "review.find", mp_writer_bytes(&args));
    if (exit_code != EXIT_OK ||
        (exit_code = session_receive_raw(import->session, &reply)) != EXIT_OK)
        return exit_code;
    const struct slice state = mp_map_text(reply, "state");

    if (state.size > 0)
        *out = slice_is_text(state, "skipped") ? REVIEWED_SKIPPED : REVIEWED_WAITS;
    return EXIT_OK;
}

enum exit_code reviewed_hold(struct import *import, uint64_t line,
                             struct match_verdict *verdict)
{
    const struct pairing pairing = pairing_of(import, line);
    enum reviewed reviewed;

    if (pairing.kind != PAIRING_NEW || import->plan.action != PLAN_ADD)
        return EXIT_OK;
    const enum exit_code exit_code = reviewed_find(import, &reviewed);

    if (exit_code != EXIT_OK || reviewed == REVIEWED_NEVER)
        return exit_code;
    match_doubt_newcomer(verdict, pairing.member);
    plan_reject(&import->plan, verdict->reason);
    return EXIT_OK;
}
