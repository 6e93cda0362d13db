/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.c - Decide the next step of a member's transfer (R24.6 to R24.8). */
#include "daemon/core/transfer.h"
#include "proto/bug.h"

bool transfer_is_twice(const struct transfer_view *view)
{
    return view->old.state == TRANSFER_WITHDRAWN && view->is_at_old && view->is_at_new;
}

bool transfer_waits(const struct transfer_view *view)
{
    return view->new.state == TRANSFER_NONE && !view->is_at_new && !view->other_revoked &&
           (view->old.state == TRANSFER_OFFERED || view->old.state == TRANSFER_RELEASED);
}

/* A feed still counts as current for 90 s after its node goes offline. A recent answer is
 * better proof that the new chapter is online. */
static bool is_answer_fresh(const struct transfer_view *view)
{
    const uint64_t asked_ms = view->old.asked_ms;

    return asked_ms != 0 && view->now_ms >= asked_ms &&
           view->now_ms - asked_ms <= TRANSFER_HEARD_MS;
}

static enum transfer_step after_offer(const struct transfer_view *view)
{
    if (!view->is_at_old)
        return STEP_END;
    if (view->new.state == TRANSFER_ARRIVED) /* a restore lost the record of the release */
        return STEP_RELEASE;
    if (view->new.state == TRANSFER_REFUSED || view->other_revoked)
        return STEP_NOTE_REFUSAL;
    if (!view->key_fits)
        return STEP_SEAL_ANEW;
    if (view->new.state == TRANSFER_TAKEN && BUG(MOVER_LET_GO_UNHEARD))
        return STEP_RELEASE;
    if (view->new.state != TRANSFER_TAKEN || view->new.answers != view->old.seq ||
        !view->other_current || view->day_is_near)
        return STEP_WAIT;
    return is_answer_fresh(view) ? STEP_RELEASE : STEP_ASK;
}

static enum transfer_step after_release(const struct transfer_view *view)
{
    if (view->is_at_old)
        return STEP_NOTE_RETURN;
    if (view->new.state == TRANSFER_ARRIVED || view->is_at_new || BUG(MOVER_FORGOTTEN))
        return STEP_END;
    if (view->new.state == TRANSFER_REFUSED || view->other_revoked)
        return STEP_NOTE_REFUSAL;
    return view->key_fits ? STEP_WAIT : STEP_SEAL_ANEW;
}

enum transfer_step transfer_next_at_old(const struct transfer_view *view)
{
    if (view->damaged || view->old.dissolved[0] != '\0') /* dissolution/ takes those steps */
        return STEP_WAIT;
    switch (view->old.state) {
    case TRANSFER_OFFERED:
        return after_offer(view);
    case TRANSFER_RELEASED:
        return after_release(view);
    case TRANSFER_WITHDRAWN: /* keep it until it is known whether the member arrived anyway */
        return (view->new.state == TRANSFER_TAKEN || transfer_is_twice(view)) &&
                       !view->other_revoked
                   ? STEP_WAIT
                   : STEP_END;
    default:
        return view->is_at_old &&
                       view->now_ms / 1000 < view->old.since + TRANSFER_REFUSAL_SHOWN_S
                   ? STEP_WAIT
                   : STEP_END;
    }
}

enum transfer_step transfer_next_at_new(const struct transfer_view *view)
{
    const enum transfer_state old = view->old.state;
    const bool taken = view->new.state == TRANSFER_TAKEN;

    if (view->damaged)
        return STEP_WAIT;
    if (taken && view->key_fits &&
        (old == TRANSFER_RELEASED || (old == TRANSFER_OFFERED && BUG(MOVER_ACTIVE_EARLY))))
        return STEP_TAKE_IN;
    if (view->other_revoked)
        return STEP_END;
    if (view->other_seq < view->new.answers) /* a restored node has not caught up yet */
        return STEP_WAIT;
    if (old == TRANSFER_OFFERED)
        return taken && view->new.answers != view->old.seq ? STEP_ANSWER : STEP_WAIT;
    return old == TRANSFER_RELEASED || transfer_is_twice(view) ? STEP_WAIT : STEP_END;
}
