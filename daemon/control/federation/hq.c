/* SPDX-License-Identifier: MPL-2.0 */
/* hq.c - Handle "hq": take HQ's new keys from a key line, or save its new address.
 *
 * An address is saved only if HQ authenticates there. */
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/request.h"
#include "daemon/own/keys.h"
#include "daemon/sync/dial.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/token.h"

#include <string.h>

#define PROOF_MS 8000 /* shorter than the client's timeout */

#define LINE_REMEDY "at hq: chapterctl keys show   (then copy the whole line)"

/* R4.20: Store the line's statements, and get its address. */
static enum status take_line(struct request *request, char out_address[ADDRESS_SIZE])
{
    struct node *node = request->node;
    struct key_line line;
    const char *reason = key_line_parse(ARGUMENT(request, key_line)->text, &line);
    enum status status;

    if (reason != NULL)
        return request_error(request, INVALID, LINE_REMEDY, "that is not a valid key line: %s",
                             reason);
    if ((status = hq_connection_check(node, line.notice)) != OK)
        return request_error(request, REFUSED, LINE_REMEDY, "nothing was changed, because %s",
                             status == EXISTS
                                 ? "this chapter already has newer keys of HQ"
                                 : "this federation's recovery key did not sign that line");
    for (size_t i = 0; i < line.chain_count; i++)
        keys_take_of_hq(node, line.chain[i]);
    if (line.closure.size != 0)
        closure_take(node, line.closure);
    if ((status = hq_connection_take(node, line.notice)) != OK)
        return request_store_error(request, status);
    memcpy(out_address, line.address, ADDRESS_SIZE);
    return OK;
}

static enum status answer(struct mp_writer *writer, const char *address, const char *former,
                          const char *trouble)
{
    const size_t map = mp_map_begin(writer);

    mp_write_key_text(writer, "address", address);
    mp_write_key_text(writer, "former", former);
    if (trouble != NULL)
        mp_write_key_text(writer, "trouble", trouble);
    mp_map_end(writer, map);
    return OK;
}

/* The keys of a line count even if HQ does not answer. This node may also reach HQ at another
 * address than the one that HQ advertises. */
static enum status answer_keys_only(const struct node *node, struct mp_writer *writer,
                                    const char *trouble)
{
    return answer(writer, node->self->hq_address, node->self->hq_address,
                  links_to_hq(node) != NULL ? NULL : trouble);
}

static enum status give_up(struct request *request, struct link *link, struct mp_writer *writer)
{
    const struct path_trouble trouble = path_trouble_of(request->node, link);
    char text[TROUBLE_TEXT_SIZE] = "HQ did not authenticate in time";
    char remedy[TROUBLE_TEXT_SIZE] = "at hq: chapterctl status   (then try again)";

    if (trouble.kind != TROUBLE_NONE)
        trouble_explain(trouble.kind, &trouble.place, text, remedy);
    dial_end_probe(request->node, link);
    if (ARGUMENT(request, key_line)->given)
        return answer_keys_only(request->node, writer, text);
    return request_error(request, UNREACHABLE, remedy, "HQ's address was not changed: %s",
                         text);
}

/* Keep trying after one failed handshake.  It may be a fluke, or the host name may have other
 * addresses. */
static bool is_over(const struct request *request, const struct link *link)
{
    return link->denied || link->trouble[PORT_ROUTER].kind != TROUBLE_NONE ||
           turn_now(request->node) >= request->arrived_ms + PROOF_MS;
}

static enum status try_address(struct request *request, const char *address,
                               struct mp_writer *writer)
{
    struct node *node = request->node;
    char former[ADDRESS_SIZE];
    struct link *link;

    if ((link = dial_probe(node, &roster_find(node, "hq")->entry, address)) == NULL)
        return ARGUMENT(request, key_line)->given
                   ? answer_keys_only(node, writer, "the line has no usable address")
                   : request_error(request, INVALID, "chapterctl hq hq.example.org:7440",
                                   "this node cannot connect to that address");
    if (link->up) {
        memcpy(former, node->self->hq_address, sizeof former);
        if (dial_keep(node, address) != OK)
            return node->turn->error;
        dial_end_probe(node, link);
        return answer(writer, address, former, NULL);
    }
    if (request->stage == REQUEST_PARKED && is_over(request, link))
        return give_up(request, link, writer);
    request->due_ms = request->arrived_ms + PROOF_MS;
    return AGAIN;
}

enum status control_hq(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct argument *given = ARGUMENT(request, address);
    char address[ADDRESS_SIZE];
    enum status status;

    if (node->self->is_hq)
        return request_error(
            request, REFUSED,
            "to change HQ's address, set listen and advertise in chapterd.conf and restart the "
            "daemon. The chapters follow automatically.",
            "this command is for chapters, and this node is HQ");
    if (ARGUMENT(request, key_line)->given && !given->given) {
        if ((status = take_line(request, address)) != OK)
            return status;
        request->due_ms = turn_now(node);
        if (node->pending_work->roster_changed)
            return AGAIN; /* the new key takes effect after the commit */
    } else if (ARGUMENT(request, key_line)->given ||
               !slice_copy_text(given->text, address, sizeof address) || address[0] == '\0' ||
               !address_announceable(address)) {
        return request_error(request, USAGE, "chapterctl hq hq.example.org:7440",
                             "HQ's address must be in the format HOST:PORT");
    }
    return try_address(request, address, writer);
}
