/* SPDX-License-Identifier: MPL-2.0 */
/* link_write.c - Encode a few fields, and pass them to the gate as the daemon's own change. */
#include "daemon/applications/link_write.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/linked.h"
#include "daemon/members/lapse.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/records/day_start.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/applicants.h"

bool link_may_repair(struct node *node)
{
    const char *error;
    const char *remedy;

    return signing_ready(node, &error, &remedy) == OK && !node->day_start->counting &&
           !lapse_is_running(node);
}

bool link_may_write(struct node *node)
{
    const char *error;
    const char *remedy;

    /* HQ counts absent chapters when it opens a date, so no link may change until then. */
    return signing_ready(node, &error, &remedy) == OK && !day_start_holds(node) &&
           !day_start_is_due(node) && !lapse_is_running(node);
}

enum status link_fields(const struct link_field *fields, struct slice others,
                        struct mp_writer *writer)
{
    uint8_t bytes[1024];
    struct mp_writer first;

    mp_writer_init(&first, bytes, sizeof bytes);
    const size_t map = mp_map_begin(&first);
    for (; fields->name != NULL; fields++) {
        if (fields->text == NULL)
            continue;
        mp_write_text(&first, fields->name);
        if (fields->text[0] == '\0')
            mp_write_nil(&first);
        else
            mp_write_text(&first, fields->text);
    }
    mp_map_end(&first, map);
    ASSERT(first.status == OK);
    mp_writer_init_heap(writer, APPLICANT_SIZE_MAX + sizeof bytes);
    return history_fields((struct slice[TIERS_ALL]){ mp_writer_bytes(&first), others }, writer);
}

enum status link_write(struct node *node, const uint8_t id[ID_SIZE], struct write_op op,
                       const struct link_field *fields)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    struct write_result result;
    enum status status;

    if (op.source != FROM_REFILL && !link_may_write(node))
        return REFUSED;
    if ((status = link_fields(fields, op.fields, &writer)) != OK)
        return status;
    op.fields = mp_writer_bytes(&writer);
    op.has_id = true;
    memcpy(op.id, id, ID_SIZE);
    status = gate_apply(node, &op,
                        op.source == FROM_REFILL ? HISTORY_BY_RECOVERY
                        : node->self->is_hq      ? HISTORY_BY_ANSWER
                                                 : HISTORY_BY_HQ,
                        &result);
    if (status == OK && result.status == OK)
        return linked_yield_to_surplus(node, id, result.seq);
    if (status != OK)
        return status;
    node->linked->lacks_room |= result.status == TOO_LARGE;
    log_event(LOG_WARNING, "event=application_refused field=\"%s\" reason=\"%s\"", result.field,
              result.error);
    return OK;
}
