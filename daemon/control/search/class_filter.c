/* SPDX-License-Identifier: MPL-2.0 */
/* class_filter.c - Check the argument "class" against HQ's classes and what this node sees. */
#include "daemon/control/search/class_filter.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/request.h"
#include "daemon/records/classes.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

enum status class_filter_read(struct request *request, struct class_filter *filter,
                              uint32_t *only)
{
    const struct argument *name = ARGUMENT(request, class);
    struct node *node = request->node;
    char quote[CONTROL_QUOTE_SIZE];
    enum status status;

    if (!name->given)
        return OK;
    if ((status = classes_get(node, &filter->declared)) != OK)
        return request_store_error(request, status);
    filter->wanted = true;
    filter->chosen = classes_find(&filter->declared, name->text);
    if (filter->chosen == NULL && !slice_is_text(name->text, "none"))
        return request_error(request, USAGE, "chapterctl classes",
                             "\"%s\" is not a class that HQ has declared",
                             request_quote(name->text, quote));
    if (node->self->is_hq)
        return OK;
    if (*only != NO_PEER && *only != node->feeds->own)
        return request_error(request, USAGE, "ask HQ or that chapter",
                             "this node cannot see the classes of another chapter's members");
    *only = node->feeds->own;
    return OK;
}

bool class_filter_is_incomplete(const struct class_filter *filter, const struct node *node,
                                uint32_t only)
{
    for (uint32_t i = 0; filter->wanted && i < node->feeds->replica.feed_count; i++)
        if ((only == NO_PEER || only == i) && in_sync_lacks_members(node, i))
            return true;
    return false;
}
