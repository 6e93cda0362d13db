/* SPDX-License-Identifier: MPL-2.0 */
/* sim_replacements.c - Replace HQ's keys as its operator would, and check that the chapters
 * follow, that HQ lists those that have not, and that the old invitations have ended. */
#include "tests/sim/sim_replacements.h"

#include <string.h>

#include "daemon/records/retained.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "proto/token.h"

#define KEYS_MAX 16
#define INVITATIONS_MAX 4
#define LOOK_EVERY_MS 1000
#define FOLLOW_MS 25000 /* over a working link */
#define FIRM_MS 5000
#define FETCH_MS 5000 /* the operator waits at least so long for a restored HQ */
#define NEW_CODE "zz"

static struct {
    uint8_t keys[KEYS_MAX][KEY_SIZE];
    int key_count;
    int owed;                  /* replacements that the operator has yet to make */
    bool is_careful, backs_up; /* the operator discards backups with old keys, and makes one */
    int64_t changed_ms, listed_ms, look_at_ms;
    /* The steps after HQ was restored from a backup with older keys. */
    enum { RESTORE_NONE, RESTORE_REPLACING, RESTORE_FETCHING, RESTORE_REPLACING_AGAIN } restore;
    struct chapter {
        int followed;
        int source;     /* a node that has followed further, and has a working link with it */
        bool listed;    /* at HQ's last answer */
        bool firm;      /* the link may end meanwhile */
        int64_t due_ms; /* by then it must follow; 0: there is no source */
    } chapters[SIM_NODES_MAX];
    struct invitation {
        struct token token;
        struct identity identity; /* of who has it */
        int key;
    } invitations[INVITATIONS_MAX];
    size_t invitation_count;
    struct sim_request *showing; /* keys.show */
    transport_link showing_link;
    int shown_key; /* HQ's, when that was asked */
    bool list_is_empty;
    char line[8192];
} state;

void sim_replacements_forget(void)
{
    memset(&state, 0, sizeof state);
    sim_impostor_forget();
}

void sim_replacements_forget_node(int index)
{
    state.chapters[index] = (struct chapter){ 0 };
    for (int i = 1; i < world.plan.nodes; i++)
        if (state.chapters[i].source == index)
            state.chapters[i].due_ms = 0;
}

int sim_followed(int index)
{
    return state.chapters[index].followed;
}

bool sim_is_listed(int index)
{
    return state.chapters[index].listed;
}

static bool is_enrolled(int index)
{
    const struct node *hq = world.nodes[0].node;
    const struct roster_node *place =
        hq != NULL ? roster_find(hq, world.nodes[index].code) : NULL;

    return hq == NULL || (place != NULL && place->entry.state == CHAPTER_ENROLLED);
}

/* --- the operators ------------------------------------------------------------------------ */

static struct sim_request *ask(int index, const struct mp_writer *writer)
{
    struct sim_request *request =
        world.nodes[index].node != NULL ? sim_open_request(index) : NULL;

    if (request == NULL)
        return NULL;
    request->asked = ASKED_OTHER;
    sim_deliver_control(index, request->link, mp_writer_bytes(writer));
    return request;
}

static void replace(void)
{
    struct mp_writer writer;
    char text[128];

    identity_format_recovery(&world.recovery, text);
    sim_begin_request(&writer, "keys.rotate", 2);
    mp_write_key_bool(&writer, "confirm",
                      !state.is_careful || !world.hq_behind || world.healing);
    mp_write_key_text(&writer, "recovery", text);
    (void)ask(0, &writer);
}

static void tell(int index)
{
    struct mp_writer writer;

    if (state.line[0] == '\0')
        return;
    sim_trace("the line for %s", world.nodes[index].code);
    sim_begin_request(&writer, "hq", 1);
    mp_write_key_text(&writer, "key_line", state.line);
    (void)ask(index, &writer);
}

static void invite(int chapter)
{
    struct invitation *invitation = &state.invitations[state.invitation_count];
    const char *code = chapter != 0 ? world.nodes[chapter].code : NEW_CODE;

    if (state.invitation_count == INVITATIONS_MAX || world.nodes[0].node == NULL ||
        !sim_get_token(code, chapter != 0 ? "chapters.rekey" : "invite", &invitation->token))
        return;
    world.active = SIM_NODES_MAX;
    identity_make_sign_key(&invitation->identity.sign);
    memcpy(invitation->identity.curve_public, invitation->identity.sign.public_key, KEY_SIZE);
    invitation->key = state.key_count - 1;
    state.invitation_count++;
}

void sim_replacements_act(const struct sim_action *action)
{
    if (action->kind == ACTION_INVITE) {
        invite(action->a);
    } else if (action->kind == ACTION_TELL) {
        tell(action->a);
    } else if (state.restore == RESTORE_NONE) {
        state.is_careful = action->value != 0;
        state.owed++;
        state.look_at_ms = world.now_ms + LOOK_EVERY_MS;
        replace();
    }
}

/* The thief has the old invitations, and knows HQ's new key from any chapter. */
static void present_invitations(void)
{
    for (size_t i = 0; i < state.invitation_count; i++) {
        const struct invitation *invitation = &state.invitations[i];

        if (invitation->key < sim_followed(0))
            sim_deliver_enrol(0, ++world.next_link * SIM_CONNECTIONS_MAX,
                              invitation->identity.curve_public,
                              sim_enrolment(&invitation->token, &invitation->identity, ""));
    }
}

/* Heads of an epoch that a replacement has closed are void (R4.22).  A forked feed is not
 * fetched. */
static bool has_fetched_all(const struct node *hq)
{
    const struct feed_mark *own = feeds_own_mark(hq);

    if (feeds_own(hq)->replica.feed.freeze != FREEZE_NONE)
        return true;
    for (int i = 1; i < world.plan.nodes; i++) {
        const struct feed_mark *held = &world.nodes[i].seen[0].mark[TIER_FEDERATION];

        if (is_enrolled(i) && held->epoch >= world.hq_epoch_opened &&
            feed_compare(held->epoch, held->seq, own->epoch, own->seq) > 0)
            return false;
    }
    return true;
}

/* Follow the recovery guide's procedure for a backup with the old keys. */
static void go_on_restoring(const struct node *hq)
{
    if (state.restore == RESTORE_NONE && hq->signing->recovering && !signing_waits(hq) &&
        !signing_own_key_in_force(hq)) /* a chapter that was offline has shown it a later key */
        state.restore = RESTORE_FETCHING;
    if (state.restore != RESTORE_FETCHING || !state.list_is_empty || !has_fetched_all(hq) ||
        world.now_ms < state.listed_ms + FETCH_MS)
        return;
    state.owed = !signing_own_key_in_force(hq);
    state.restore = state.owed ? RESTORE_REPLACING_AGAIN : RESTORE_NONE;
}

bool sim_replacements_come_first(void)
{
    return state.restore != RESTORE_NONE;
}

static void look(void)
{
    struct mp_writer writer;

    state.look_at_ms = world.now_ms + LOOK_EVERY_MS;
    if (state.owed > 0)
        replace();
    if (state.key_count < 2 || world.nodes[0].node == NULL)
        return;
    go_on_restoring(world.nodes[0].node);
    present_invitations();
    sim_begin_request(&writer, "keys.show", 0);
    if ((state.showing = ask(0, &writer)) != NULL)
        state.showing_link = state.showing->link;
    state.shown_key = sim_followed(0);
}

static bool names(struct slice list, const char *code)
{
    struct mp_reader reader;

    mp_reader_init(&reader, list);
    for (size_t count = mp_read_array(&reader, ORIGINS_MAX); count > 0; count--) {
        char name[CODE_SIZE];

        mp_read_text(&reader, name, sizeof name);
        if (strcmp(name, code) == 0)
            return true;
    }
    return false;
}

/* A chapter that is restored forgets what it knew, so its own operator asks for the line. */
static void take_list(struct slice result)
{
    const struct slice list = mp_map_get(result, "not_followed");
    struct slice line;

    if (!mp_map_get_text(result, "line", &line) ||
        !slice_copy_text(line, state.line, sizeof state.line))
        state.line[0] = '\0';
    state.list_is_empty = true;
    for (int i = 1; i < world.plan.nodes; i++) {
        const bool listed = names(list, world.nodes[i].code);
        const bool behind = sim_followed(i) < state.shown_key;

        if (!is_enrolled(i))
            continue;
        /* If HQ has stopped since its reply, its roster cannot tell whom it has revoked. */
        if (behind && !listed && !world.restored[i] && world.nodes[0].node != NULL)
            sim_fail("%s has not followed, and HQ does not list it", world.nodes[i].code);
        state.chapters[i].listed = listed;
        state.list_is_empty &= !listed;
        if (listed)
            state.listed_ms = world.now_ms;
        if (world.healing && (listed || behind) && state.chapters[i].due_ms == 0)
            tell(i);
    }
}

/* --- following without any action --------------------------------------------------------- */

static bool is_hindered(int index)
{
    const struct sim_node *sim = &world.nodes[index];

    return sim->paused_until_ms > world.now_ms || sim->full_until_ms > world.now_ms ||
           sim->store_size != SIM_STORE_SIZE || sim_lies(index) || !is_enrolled(index);
}

static bool is_apart(int index, int source)
{
    return world.nodes[index].node == NULL || sim_has(FAULT_DROP) || is_hindered(index) ||
           is_hindered(source) || sim_pair(index, source)->cut ||
           sim_pair(source, index)->cut ||
           (source == 0 ? sim_is_diverted(index) || world.hq_moved
                        : world.hits[FAULT_DROP] != 0);
}

static bool is_linked(int a, int b)
{
    for (int i = 0; i < world.connection_count; i++) {
        const struct sim_connection *link = &world.connections[i];

        if (link->up && ((link->dialler == a && link->listener == b) ||
                         (link->dialler == b && link->listener == a)))
            return true;
    }
    return false;
}

/* A chapter that has only HQ's new roster entry has no notice to pass on. */
static bool has_notice(int index)
{
    const struct node *node = world.nodes[index].node;

    return node != NULL && memcmp(node->hq_connection->stated.curve_key,
                                  state.keys[sim_followed(index)], KEY_SIZE) == 0;
}

/* A link that HQ has soon after the change, or after its next start, counts even if it ends.
 * HQ must keep its former key for long enough. */
static void await(int index)
{
    struct chapter *chapter = &state.chapters[index];

    if (chapter->due_ms != 0 && (is_apart(index, chapter->source) ||
                                 (!chapter->firm && !is_linked(index, chapter->source))))
        chapter->due_ms = 0;
    if (chapter->due_ms != 0 && world.nodes[chapter->source].node == NULL)
        chapter->due_ms = world.now_ms + FOLLOW_MS;
    for (int i = 0; i < world.plan.nodes && chapter->due_ms == 0; i++)
        if (sim_followed(i) > chapter->followed && has_notice(i) && !is_apart(index, i) &&
            is_linked(index, i)) {
            chapter->source = i;
            chapter->firm = i == 0 && (world.now_ms < state.changed_ms + FIRM_MS ||
                                       world.now_ms < world.nodes[0].started_ms + FIRM_MS);
            chapter->due_ms = world.now_ms + FOLLOW_MS;
        }
    if (chapter->due_ms != 0 && world.now_ms > chapter->due_ms)
        sim_fail("%s does not follow, although it had a working link with %s",
                 world.nodes[index].code, world.nodes[chapter->source].code);
}

static bool has_caught_up(void)
{
    const struct sim_node *hq = &world.nodes[0];

    if (hq->node == NULL || hq->node->signing->recovering || world.hq_moved)
        return false;
    for (int i = 0; i < world.plan.nodes; i++) {
        const struct sim_node *sim = &world.nodes[i];

        if (!sim_is_shut_out(i) &&
            (sim->node == NULL || sim->node->retained->any ||
             memcmp(sim->seen[0].mark[0].hash, hq->seen[0].mark[0].hash, HASH_SIZE) != 0))
            return false;
    }
    return true;
}

bool sim_backup_is_outdated(void)
{
    return state.is_careful && (state.owed > 0 || state.backs_up);
}

void sim_replacements_operate(void)
{
    const struct node *hq = world.nodes[0].node;
    struct slice result;

    world.hq_behind = world.hq_behind && !has_caught_up();
    if (state.backs_up && hq != NULL && !hq->signing->recovering &&
        signing_own_key_in_force(hq)) {
        state.backs_up = false;
        sim_back_up(0);
    }
    if (state.showing != NULL && state.showing->link == state.showing_link &&
        state.showing->answered) {
        const struct sim_request answer = *state.showing;

        state.showing = NULL;
        if (sim_read_reply(&answer, &result))
            take_list(result);
    }
    if (world.now_ms >= sim_replacements_next_ms())
        look();
    for (int i = 1; i < world.plan.nodes && state.key_count > 1; i++)
        await(i);
}

int64_t sim_replacements_next_ms(void)
{
    return state.owed > 0 || state.key_count > 1 ? state.look_at_ms : INT64_MAX;
}

/* --- after each turn ---------------------------------------------------------------------- */

int sim_number_of_key(const uint8_t key[KEY_SIZE])
{
    int number = state.key_count - 1;

    while (number >= 0 && memcmp(state.keys[number], key, KEY_SIZE) != 0)
        number--;
    return number;
}

static void note_key(const uint8_t key[KEY_SIZE])
{
    if (sim_number_of_key(key) >= 0 || sim_thief_has(key))
        return;
    ASSERT(state.key_count < KEYS_MAX);
    memcpy(state.keys[state.key_count++], key, KEY_SIZE);
    if (state.key_count == 1)
        return;
    sim_trace("HQ's key %d", state.key_count - 1);
    world.hits[FAULT_REPLACE]++;
    if (world.hq_behind) {
        world.hq_gave_up = true;
        world.hq_epoch_given_up = world.hq_epoch_opened;
        world.losses++;
    }
    state.backs_up = state.is_careful;
    if (world.nodes[0].node->hq_closure->stated.epoch > world.hq_epoch_opened)
        world.hq_epoch_opened = world.nodes[0].node->hq_closure->stated.epoch;
    state.owed -= state.owed > 0;
    state.list_is_empty = false;
    for (int i = 1; i < world.plan.nodes; i++)
        state.chapters[i].listed = true;
    state.look_at_ms = state.changed_ms = world.now_ms;
    if (state.restore != RESTORE_NONE && state.owed == 0)
        state.restore =
            state.restore == RESTORE_REPLACING_AGAIN ? RESTORE_NONE : RESTORE_FETCHING;
}

void sim_replacements_check(int index)
{
    const struct sim_node *sim = &world.nodes[index];
    const uint8_t *key = roster_find(sim->node, "hq")->entry.curve_key;
    struct chapter *chapter = &state.chapters[index];

    for (size_t i = 0; i < state.invitation_count && index == 0; i++)
        if (roster_find_key(sim->node, state.invitations[i].identity.curve_public) != NULL)
            sim_fail("an invitation from before the replacement has enrolled a chapter");
    if (index == 0)
        note_key(key);
    if (index == 0 && sim_number_of_key(key) >= 0 &&
        sim_number_of_key(key) < state.key_count - 1) {
        state.restore = RESTORE_REPLACING;
        state.owed = 1;
    }
    if (sim_number_of_key(key) < chapter->followed && chapter->followed > 0)
        sim_fail("%s has followed, and goes back to an older key of HQ", sim->code);
    if (sim_number_of_key(key) <= chapter->followed)
        return;
    chapter->followed = sim_number_of_key(key);
    chapter->due_ms = 0;
    sim_trace("%s follows to key %d", sim->code, chapter->followed);
}

const char *sim_replacements_unsettled(void)
{
    if (state.owed > 0 || state.restore != RESTORE_NONE)
        return "the replacement of HQ's keys";
    if (state.key_count > 1 && !state.list_is_empty)
        return "a chapter that HQ lists as not having followed";
    return sim_impostor_unsettled();
}
