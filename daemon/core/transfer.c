/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.c - Decide the next step of a member's transfer (R24.6 to R24.8). */
#include "daemon/core/transfer.h"
#include "proto/bug.h"

#define LATE_ANSWERS_MIN 3 /* fewer may be due to a restart or a backlog, and not to the link */

bool transfer_has_arrived(const struct transfer_view *view)
{
    return view->has_arrival || view->is_at_new || view->new.state == TRANSFER_ARRIVED;
}

bool transfer_is_twice(const struct transfer_view *view)
{
    return view->old.state == TRANSFER_WITHDRAWN && view->is_at_old && view->is_at_new;
}

bool transfer_waits(const struct transfer_view *view)
{
    return view->new.state == TRANSFER_NONE && !transfer_has_arrived(view) &&
           !view->other_revoked &&
           (view->old.state == TRANSFER_OFFERED || view->old.state == TRANSFER_RELEASED);
}

uint64_t transfer_patience_ms(unsigned late)
{
    uint64_t patience_ms = TRANSFER_HEARD_MS;

    for (; late >= LATE_ANSWERS_MIN && patience_ms < TRANSFER_HEARD_MAX_MS; late--)
        patience_ms *= 2;
    return patience_ms;
}

/* A feed still counts as current for 90 s after its node goes offline. A recent answer is
 * better proof that the new chapter is online. */
static bool is_recent(const struct transfer_view *view, uint64_t asked_ms)
{
    return asked_ms != 0 && view->now_ms >= asked_ms &&
           view->now_ms - asked_ms <= transfer_patience_ms(view->late);
}

void transfer_contact_read(struct transfer_contact *contact, struct transfer_view *view)
{
    const bool is_unanswered = view->old.state == TRANSFER_OFFERED &&
                               view->new.state == TRANSFER_TAKEN &&
                               view->new.answers != view->old.seq;

    if ((memcmp(contact->question, view->old.id, ID_SIZE) == 0 && !is_unanswered) ||
        view->now_ms - contact->asked_ms >= TRANSFER_ASK_AGAIN_MS)
        contact->is_asking = false;
    view->heard_ms = contact->releases != 0 ? contact->heard_ms : 0;
    view->other_asks = contact->is_asking;
    view->late = contact->late;
}

bool transfer_contact_note(struct transfer_contact *contact, const struct transfer_view *view,
                           enum transfer_step step)
{
    if (step == STEP_ASK) {
        contact->late += view->old.asked_ms != 0 && view->old.asked_ms == contact->asked_ms;
        contact->is_asking = true;
        contact->asked_ms = view->now_ms;
        memcpy(contact->question, view->old.id, ID_SIZE);
    }
    if (step != STEP_RELEASE || view->new.state != TRANSFER_TAKEN)
        return false;
    if (!is_recent(view, view->old.asked_ms)) {
        contact->releases -= contact->releases != 0;
        return false;
    }
    contact->heard_ms = view->old.asked_ms;
    contact->releases = TRANSFER_RELEASES_MAX - 1;
    if (view->now_ms - view->old.asked_ms <= TRANSFER_HEARD_MS)
        contact->late = 0;
    return true;
}

static enum transfer_step after_offer(const struct transfer_view *view)
{
    if (!view->is_at_old)
        return STEP_END;
    /* A restore lost the record of the release. */
    if (transfer_has_arrived(view))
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
    if (is_recent(view, view->old.asked_ms) || is_recent(view, view->heard_ms) ||
        (view->heard_ms != 0 && BUG(OLD_ANSWER_RELEASES)))
        return STEP_RELEASE;
    return view->other_asks ? STEP_WAIT : STEP_ASK;
}

static enum transfer_step after_release(const struct transfer_view *view)
{
    /* Even after the arrival, if the new chapter has lost the member's fields (R24.16). */
    const bool needs_box = view->new.state == TRANSFER_TAKEN && !view->other_revoked;

    if (view->is_at_old)
        return STEP_NOTE_RETURN;
    if ((transfer_has_arrived(view) && !needs_box) || BUG(MOVER_FORGOTTEN))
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
    /* R25.10: HQ repeats its offer if a recovery may have cost the member's fields. */
    if (view->old.dissolved[0] != '\0' && old == TRANSFER_RELEASED && view->key_fits &&
        view->new.state == TRANSFER_ARRIVED && view->is_at_new &&
        view->new.answers < view->old.seq)
        return STEP_TAKE_IN;
    if (view->other_revoked)
        return STEP_END;
    if (view->other_seq < view->new.answers) /* a restored node has not caught up yet */
        return STEP_WAIT;
    if (old == TRANSFER_NONE && taken && view->lacks_fields) /* R24.16 */
        return STEP_WAIT;
    if (old == TRANSFER_OFFERED)
        return taken && view->new.answers != view->old.seq ? STEP_ANSWER : STEP_WAIT;
    return old == TRANSFER_RELEASED || transfer_is_twice(view) ? STEP_WAIT : STEP_END;
}
