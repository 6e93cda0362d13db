/* SPDX-License-Identifier: MPL-2.0 */
/* hq.c - Handle "hq": connect to a new address, and save it if HQ authenticates there. */
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/request.h"
#include "daemon/sync/dial.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/token.h"

#include <string.h>

#define PROOF_MS 8000 /* shorter than the client's timeout */

static enum status refuse(struct request *request, struct link *link)
{
    const struct path_trouble trouble = path_trouble_of(request->node, link);
    char text[TROUBLE_TEXT_SIZE] = "HQ did not authenticate in time";
    char remedy[TROUBLE_TEXT_SIZE] = "at hq: chapterctl status   (then try again)";

    if (trouble.kind != TROUBLE_NONE)
        trouble_explain(trouble.kind, &trouble.place, text, remedy);
    dial_end_probe(request->node, link);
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

enum status control_hq(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    char address[ADDRESS_SIZE];
    char former[ADDRESS_SIZE];
    struct link *link;

    if (node->self->is_hq)
        return request_error(
            request, REFUSED,
            "to change HQ's address, set listen and advertise in chapterd.conf and restart the "
            "daemon. The chapters follow automatically.",
            "this command is for chapters, and this node is HQ");
    if (!slice_copy_text(ARGUMENT(request, address)->text, address, sizeof address) ||
        address[0] == '\0' || !address_announceable(address))
        return request_error(request, USAGE, "chapterctl hq hq.example.org:7440",
                             "HQ's address must be in the format HOST:PORT");
    if ((link = dial_probe(node, &roster_find(node, "hq")->entry, address)) == NULL)
        return request_error(request, INVALID, "chapterctl hq hq.example.org:7440",
                             "this node cannot connect to that address");
    if (link->up) {
        memcpy(former, node->self->hq_address, sizeof former);
        if (dial_keep(node, address) != OK)
            return node->turn->error;
        dial_end_probe(node, link);
        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "address", address);
        mp_write_key_text(writer, "former", former);
        mp_map_end(writer, map);
        return OK;
    }
    if (request->stage == REQUEST_PARKED && is_over(request, link))
        return refuse(request, link);
    request->due_ms = request->arrived_ms + PROOF_MS;
    return AGAIN;
}
