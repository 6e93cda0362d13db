/* SPDX-License-Identifier: MPL-2.0 */
/* duplicates.c - List the people behind the overview's number of extra memberships.
 *
 * "members.dupes" has every address that several members share.  Different names in one chapter
 * are different people (daemon/records/households.h), so such a household is left out. */
#include "client/web/endpoints.h"

#include "client/output/json.h"
#include "client/session/list.h"
#include "proto/members/person.h"

#define NAMES_COMPARED_MAX 100 /* with each name; an office's address can have thousands */

static bool is_same_person(const json_t *a, const json_t *b)
{
    const struct slice left = slice_of_text(json_text(a, "name"));
    const struct slice right = slice_of_text(json_text(b, "name"));

    return !json_has_text(a, "chapter", json_text(b, "chapter")) || left.size == 0 ||
           right.size == 0 || person_same_name(left, right);
}

/* Check whether a person has several of the memberships at one address. */
static bool has_repeat(const json_t *members)
{
    for (size_t at = 1; at < json_array_size(members); at++)
        for (size_t back = 1; back <= at && back <= NAMES_COMPARED_MAX; back++)
            if (is_same_person(json_array_get(members, at), json_array_get(members, at - back)))
                return true;
    return false;
}

/* Collect the memberships that have the address of *next.  Leave the first other one there. */
static json_t *take_address(struct list *sorted, json_t **next)
{
    json_auto_t *first = json_incref(*next);
    json_t *members = json_array();

    for (; *next != NULL && json_has_text(*next, "person", json_text(first, "person"));
         *next = list_next(sorted))
        (void)json_array_append(members, *next);
    return members;
}

/* {} -> {addresses: [[{id, chapter, name, email, joined, kept}]]} */
void endpoint_duplicates(const struct visitor *visitor, struct reply *reply, json_t *args,
                         struct http_answer *out)
{
    CLEANUP(list_done)
    struct list sorted = { .session = reply->session, .sort = { "person", "name" } };
    json_auto_t *request = json_object();
    json_auto_t *addresses = json_array();
    enum exit_code code = list_fetch(&sorted, "members.dupes", request, "members", NULL);

    (void)visitor;
    (void)args;
    for (json_t *next = code == EXIT_OK ? list_next(&sorted) : NULL; next != NULL;) {
        json_auto_t *members = take_address(&sorted, &next);

        if (has_repeat(members))
            (void)json_array_append(addresses, members);
    }
    if (code != EXIT_OK || (code = sorted.code) != EXIT_OK)
        reply_failed(reply, code, NULL, out);
    else
        reply_json(out, 200, json_pack("{s:O}", "addresses", addresses));
}
