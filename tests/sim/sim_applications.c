/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applications.c - Act as HQ's operator and the secretaries, who handle applications.
 *
 * They do not read the replies.  Any command may be refused or lost, and the checks go by what
 * the stores hold. */
#include "tests/sim/sim_applications.h"

#include <string.h>

#include "daemon/applications/endings.h"
#include "daemon/members/reviews.h"
#include "daemon/records/classes.h"
#include "daemon/trust/signing.h"
#include "tests/sim/sim_applicants.h"

bool sim_has_applications(void)
{
    return world.plan.faults >> FAULT_APPLY & 1;
}

void sim_applicant_id(size_t k, int index, uint8_t out_id[ID_SIZE])
{
    uint64_t dice = sim_mix(world.plan.seed, 6300 + 10 * k + (uint64_t)index);

    sim_draw_id(&dice, out_id);
}

void sim_applications_forget(void)
{
    sim_applicants_forget();
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
        sim_applicant_id(k, 0, applicants[k].id);
}

/* --- requests ----------------------------------------------------------------------------- */

static void ask(int index, const struct mp_writer *writer)
{
    struct sim_request *request = sim_open_request(index);

    if (request == NULL)
        return;
    request->asked = ASKED_OTHER;
    sim_deliver_control(index, request->link, mp_writer_bytes(writer));
}

static void write_id(struct mp_writer *writer, const uint8_t id[ID_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    mp_write_key_text(writer, "id", text);
}

static void ask_about(int index, const char *command, const uint8_t id[ID_SIZE])
{
    struct mp_writer writer;

    sim_begin_request(&writer, command, 1);
    write_id(&writer, id);
    ask(index, &writer);
}

/* Begin a request with one operation, whose first keys are to follow. */
static void begin_op(struct mp_writer *writer, size_t keys)
{
    sim_begin_request(writer, "members.apply", 2);
    mp_write_key_bool(writer, "confirm", true);
    mp_write_text(writer, "ops");
    mp_write_array(writer, 1);
    mp_write_map(writer, keys + 2);
}

static void end_op(struct mp_writer *writer, int index, const uint8_t id[ID_SIZE],
                   const char *op)
{
    write_id(writer, id);
    mp_write_key_text(writer, "op", op);
    ask(index, writer);
}

/* --- the operators' commands -------------------------------------------------------------- */

static void declare_classes(void)
{
    struct mp_writer writer;

    sim_begin_request(&writer, "classes.set", 1);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, SIM_APPLICANTS_MAX);
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
        mp_write_key_text(&writer, sim_applicant_classes[k], "vote");
    ask(0, &writer);
}

static bool has_classes(void)
{
    struct node *hq = world.nodes[0].node;
    struct classes classes;
    const bool has = classes_get(hq, &classes) == OK && classes.count != 0;

    store_abort(&hq->turn->txn);
    return has;
}

/* A chapter may have an even person already, whom it recognizes by a constant address. */
static void write_person(struct mp_writer *writer, size_t k, const char *member_class)
{
    char text[SIM_APPLICANT_TEXT_SIZE];

    (void)snprintf(text, sizeof text, SIM_APPLICANT_EMAIL "%u.example.org", SIM_EMAILS + k,
                   k % 2 == 0 ? 0 : applicants[k].edits);
    mp_write_key_text(writer, "email", text);
    mp_write_key_text(writer, "kind", "individual");
    if (member_class != NULL)
        mp_write_key_text(writer, CLASS_FIELD, member_class);
    /* Names that differ only in digits count as the same. */
    (void)snprintf(text, sizeof text, SIM_APPLICANT_NAME " a%co%c", k, "bdfglmnprt"[k],
                   "bdfglmnprt"[applicants[k].edits % 10]);
    mp_write_key_text(writer, "name", text);
}

/* Write HQ's whole record, as a row of its list does. */
static void sign_up(size_t k, uint32_t list)
{
    struct sim_applicant *applicant = &applicants[k];
    struct applies_to chapters = { 0 };
    char text[APPLIES_TO_TEXT_SIZE];
    struct mp_writer writer;
    const bool has_class = has_classes();
    unsigned named = 0;

    if (applicant->erasure_asked)
        return;
    (void)snprintf(text, sizeof text, "%u", list);
    for (const char *digit = text; *digit != '\0'; digit++) {
        const int chapter = *digit - '0';

        if (chapter > 0 && chapter < world.plan.nodes &&
            applies_to_add(&chapters, world.nodes[chapter].code))
            named |= 1u << chapter;
    }
    applicant->reapplied |=
        named &
        (world.restored[0] || (applicant->removed & 1) ? applicant->named : applicant->dropped);
    applicant->dropped |= applicant->named & ~named;
    applicant->named |= named;
    applicant->signed_up = true;
    applicant->list = list;
    begin_op(&writer, 1);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 4 + (size_t)has_class);
    mp_write_key_text(&writer, APPLIES_TO_FIELD, applies_to_format(&chapters, text));
    write_person(&writer, k, has_class ? sim_applicant_classes[k] : NULL);
    end_op(&writer, 0, applicant->id, "put");
}

static void enter(int chapter, size_t k)
{
    struct mp_writer writer;
    uint8_t id[ID_SIZE];

    if (chapter == 0 || k % 2 != 0 || applicants[k].erasure_asked)
        return;
    applicants[k].asked[chapter][MEMBER_ACTIVE]++;
    applicants[k].entered |= 1u << chapter;
    sim_applicant_id(k, chapter, id);
    begin_op(&writer, 1);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 3);
    write_person(&writer, k, NULL);
    end_op(&writer, chapter, id, "put");
}

/* A secretary who reactivates a member whose link has ended gets a member of their own, so the
 * request expects the link. */
static void set_status(int index, struct sim_applicant *applicant, uint32_t status)
{
    const struct sim_member *member = &applicant->at[index];
    struct mp_writer writer;

    if (!member->present || (index != 0 && !hq_link_is_linked(member->link)) ||
        status == MEMBER_NONE || status >= MEMBER_STATUS_COUNT)
        return;
    applicant->asked[index][status]++;
    begin_op(&writer, 2);
    mp_write_text(&writer, "expect");
    mp_write_map(&writer, 1);
    if (index == 0)
        mp_write_key_text(&writer, "kind", "individual");
    else
        mp_write_key_text(&writer, HQ_LINK_FIELD, hq_link_name(member->link));
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "status", member_status_name((enum member_status)status));
    end_op(&writer, index, member->id, "put");
}

/* A chapter's term ends at the first midnight.  HQ's outlasts the run, and makes HQ charge. */
static void set_term(int index, struct sim_applicant *applicant)
{
    struct mp_writer writer;

    if (!applicant->at[index].present)
        return;
    begin_op(&writer, 1);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, index == 0 ? 1 : 2);
    mp_write_key_text(&writer, "expires", index == 0 ? "2027-06-30" : "2026-09-30");
    if (index != 0)
        mp_write_key_text(&writer, "mail", "no");
    end_op(&writer, index, applicant->at[index].id, "put");
}

/* Say that each row in review is the member whom it resembles. */
static void answer_reviews(int index)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct mp_writer writer;
    struct review review;
    uint8_t after[ID_SIZE] = { 0 };

    if (store_begin_read(world.nodes[index].node->turn->store, &txn) != OK)
        return;
    while (reviews_next(&txn, after, &review) == OK) {
        memcpy(after, review.id, ID_SIZE);
        sim_trace("%s answers a review", world.nodes[index].code);
        sim_begin_request(&writer, "review.answer", 2);
        mp_write_key_text(&writer, "answer", "same");
        write_id(&writer, review.id);
        ask(index, &writer);
    }
}

static void confirm_endings(int index)
{
    struct mp_writer writer;
    const struct endings *endings = world.nodes[index].node->endings;

    if (!endings->held && endings->found.changes == 0)
        return;
    world.hits[FAULT_HELD]++;
    sim_trace("%s confirms its endings", world.nodes[index].code);
    sim_begin_request(&writer, "members.lapse", 1);
    mp_write_key_bool(&writer, "confirm", true);
    ask(index, &writer);
}

static void make_group(int chapter)
{
    struct mp_writer writer;

    sim_begin_request(&writer, "chapters.edit", 2);
    mp_write_key_text(&writer, "chapter", world.nodes[chapter].code);
    mp_write_key_text(&writer, "type", "group");
    ask(0, &writer);
}

static void act_on_member(enum sim_action_kind kind, int index, struct sim_applicant *applicant)
{
    const uint8_t *id = applicant->at[index].id;
    struct mp_writer writer;

    if (!(applicant->had >> index & 1))
        return;
    if (kind == ACTION_RETURN) {
        ask_about(index, "members.restore", id);
        return;
    }
    applicant->removed |= 1u << index;
    if (kind == ACTION_EXPUNGE) {
        applicant->erasure_asked |= index == 0;
        ask_about(index, "members.erase", id);
    } else {
        begin_op(&writer, 0);
        end_op(&writer, index, id, "remove");
    }
}

void sim_applications_act(const struct sim_action *action)
{
    const size_t k = action->value % SIM_APPLICANTS_MAX;
    const uint32_t argument = action->value / SIM_APPLICANTS_MAX;
    struct sim_applicant *applicant = &applicants[k];

    if (!sim_has_applications() ||
        world.nodes[action->kind == ACTION_GROUP ? 0 : action->a].node == NULL)
        return;
    if (action->a == 0) /* HQ may crash before the simulator sees the result */
        applicant->decision = (struct sim_decision){ .seq = 0 };
    if (action->kind == ACTION_GROUP) {
        make_group(action->a);
    } else if (action->kind == ACTION_CLASSES && action->a == 0) {
        declare_classes();
    } else if (action->kind == ACTION_APPLY && action->a == 0) {
        sign_up(k, argument);
    } else if (action->kind == ACTION_EDIT && action->a == 0) {
        applicant->edits++;
        sign_up(k, applicant->list);
    } else if (action->kind == ACTION_ENTER) {
        enter(action->a, k);
    } else if (action->kind == ACTION_STATUS) {
        set_status(action->a, applicant, argument);
    } else if (action->kind == ACTION_TERM) {
        set_term(action->a, applicant);
    } else if (action->kind == ACTION_REVIEW) {
        answer_reviews(action->a);
    } else if (action->kind == ACTION_CONFIRM) {
        confirm_endings(action->a);
    } else if (action->kind != ACTION_APPLY && action->kind != ACTION_EDIT) {
        act_on_member(action->kind, action->a, applicant);
    }
}

/* --- once the faults are over ------------------------------------------------------------- */

static bool is_signing(int index)
{
    const struct node *node = world.nodes[index].node;

    return node != NULL && !node->signing->recovering && !sim_is_shut_out(index);
}

void sim_applications_help(void)
{
    if (!sim_has_applications() || !world.healing)
        return;
    for (int i = 1; i < world.plan.nodes; i++)
        if (is_signing(i)) {
            answer_reviews(i);
            confirm_endings(i);
        }
    for (size_t k = 0; k < SIM_APPLICANTS_MAX && is_signing(0); k++)
        if (applicants[k].erasure_asked && applicants[k].at[0].present &&
            !sim_knows_erasure(0, 0, applicants[k].id))
            ask_about(0, "members.erase", applicants[k].id);
}
