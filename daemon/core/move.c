/* SPDX-License-Identifier: MPL-2.0 */
/* move.c - the next step of a move (R24.6 to R24.8). */
#include "daemon/core/move.h"
#include "proto/bug.h"

bool move_is_twice(const struct move_sight *sight)
{
    return sight->old.state == MOVE_WITHDRAWN && sight->is_at_old && sight->is_at_new;
}

bool move_waits(const struct move_sight *sight)
{
    return sight->new.state == MOVE_NONE && !sight->is_at_new && !sight->other_revoked &&
           (sight->old.state == MOVE_OFFERED || sight->old.state == MOVE_RELEASED);
}

/* A feed is still current 90 s after its node went; an answer to a question is not. */
static bool is_answer_fresh(const struct move_sight *sight)
{
    const uint64_t asked_ms = sight->old.asked_ms;

    return asked_ms != 0 && sight->now_ms >= asked_ms &&
           sight->now_ms - asked_ms <= MOVE_HEARD_MS;
}

static enum move_step after_offer(const struct move_sight *sight)
{
    if (!sight->is_at_old)
        return STEP_END;
    if (sight->new.state == MOVE_ARRIVED) /* a restored chapter forgot that it had let go */
        return STEP_RELEASE;
    if (sight->new.state == MOVE_REFUSED || sight->other_revoked)
        return STEP_NOTE_REFUSAL;
    if (!sight->key_fits)
        return STEP_SEAL_ANEW;
    if (sight->new.state == MOVE_TAKEN && BUG(MOVER_LET_GO_UNHEARD))
        return STEP_RELEASE;
    if (sight->new.state != MOVE_TAKEN || sight->new.answers != sight->old.seq ||
        !sight->other_current || sight->day_is_near)
        return STEP_WAIT;
    return is_answer_fresh(sight) ? STEP_RELEASE : STEP_ASK;
}

static enum move_step after_release(const struct move_sight *sight)
{
    if (sight->is_at_old)
        return STEP_NOTE_RETURN;
    if (sight->new.state == MOVE_ARRIVED || sight->is_at_new || BUG(MOVER_FORGOTTEN))
        return STEP_END;
    if (sight->new.state == MOVE_REFUSED || sight->other_revoked)
        return STEP_NOTE_REFUSAL;
    return sight->key_fits ? STEP_WAIT : STEP_SEAL_ANEW;
}

enum move_step move_next_at_old(const struct move_sight *sight)
{
    if (sight->damaged)
        return STEP_WAIT;
    switch (sight->old.state) {
    case MOVE_OFFERED:
        return after_offer(sight);
    case MOVE_RELEASED:
        return after_release(sight);
    case MOVE_WITHDRAWN: /* stays until it is known whether the member arrived all the same */
        return (sight->new.state == MOVE_TAKEN || move_is_twice(sight)) && !sight->other_revoked
                   ? STEP_WAIT
                   : STEP_END;
    default:
        return sight->is_at_old &&
                       sight->now_ms / 1000 < sight->old.since + MOVE_REFUSAL_SHOWN_S
                   ? STEP_WAIT
                   : STEP_END;
    }
}

enum move_step move_next_at_new(const struct move_sight *sight)
{
    const enum move_state old = sight->old.state;
    const bool taken = sight->new.state == MOVE_TAKEN;

    if (sight->damaged)
        return STEP_WAIT;
    if (taken && sight->key_fits &&
        (old == MOVE_RELEASED || (old == MOVE_OFFERED && BUG(MOVER_ACTIVE_EARLY))))
        return STEP_TAKE_IN;
    if (sight->other_revoked)
        return STEP_END;
    if (sight->other_seq < sight->new.answers) /* a restored node has not caught up yet */
        return STEP_WAIT;
    if (old == MOVE_OFFERED)
        return taken && sight->new.answers != sight->old.seq ? STEP_ANSWER : STEP_WAIT;
    return old == MOVE_RELEASED || move_is_twice(sight) ? STEP_WAIT : STEP_END;
}
