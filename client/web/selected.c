/* SPDX-License-Identifier: MPL-2.0 */
/* selected.c - Export the members that are selected in the web UI, or list their addresses.
 *
 * Each answer accounts for every selected member, so that the page can say who was left out. */
#include "client/web/endpoints.h"

#include <sodium.h>
#include <stdlib.h>

#include "client/export/export.h"
#include "client/export/stable_scan.h"
#include "client/output/json.h"

static bool read_selection(struct reply *reply, const json_t *args, struct selection *selection,
                           struct http_answer *out)
{
    const json_t *ids = json_object_get(args, "ids");
    enum exit_code exit_code;

    if (json_array_size(ids) == 0) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return false;
    }
    if ((exit_code = selection_read(reply->session, ids, selection)) != EXIT_OK)
        reply_failed(reply, exit_code, NULL, out);
    return exit_code == EXIT_OK;
}

/* Count the members who were left out, by reason. */
static json_t *left_out(const struct selection *selection, const struct mailbox_counts *counts,
                        uint64_t other_type)
{
    return json_pack("{s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "missing",
                     (json_int_t)selection->missing, "no_address",
                     (json_int_t)counts->without_address, "sharing",
                     (json_int_t)counts->sharing, "unsubscribed", (json_int_t)counts->opted_out,
                     "resigned", (json_int_t)counts->resigned, "revoked",
                     (json_int_t)counts->revoked, "other_type", (json_int_t)other_type);
}

/* --- addresses ---------------------------------------------------------------------------- */

struct address_list {
    struct session *session;
    json_t *addresses;
    json_t *skipped;
    struct mailbox_counts counts;
};

static enum exit_code add_address(void *context, struct slice member)
{
    const struct address_list *list = context;
    const struct slice address = own_field(member, "email");

    return json_array_append_new(list->addresses,
                                 json_stringn((const char *)address.data, address.size)) == 0
               ? EXIT_OK
               : stable_scan_report(list->session, NO_MEMORY);
}

static void name_skipped(void *context, struct slice member, const uint64_t *reason)
{
    struct address_list *list = context;
    const struct slice id = own_field(member, "id");
    const struct slice name = own_field(member, "name");

    (void)json_array_append_new(
        list->skipped,
        json_pack("{s:s%, s:o?, s:s}", "id", (const char *)id.data, id.size, "name",
                  name.size == 0 ? NULL : json_stringn((const char *)name.data, name.size),
                  "reason",
                  reason == &list->counts.opted_out  ? "unsubscribed"
                  : reason == &list->counts.resigned ? "resigned"
                  : reason == &list->counts.revoked  ? "revoked"
                                                     : "no_address"));
}

/* Set `addresses`, `left_out` and `skipped` in the answer. */
static enum exit_code list_addresses(struct selection *selection, enum mailbox_choice choice,
                                     json_t *answer)
{
    json_auto_t *addresses = json_array();
    json_auto_t *skipped = json_array();
    struct address_list list = { .session = selection->session,
                                 .addresses = addresses,
                                 .skipped = skipped };
    const enum exit_code exit_code = mailboxes_scan_selection(
        selection, choice, add_address, name_skipped, &list, &list.counts);

    if (exit_code == EXIT_OK &&
        json_object_update_new(
            answer, json_pack("{s:O, s:o, s:O}", "addresses", addresses, "left_out",
                              left_out(selection, &list.counts, 0), "skipped", skipped)) != 0)
        return stable_scan_report(selection->session, NO_MEMORY);
    return exit_code;
}

/* {ids} -> {addresses, left_out, skipped: [{id, name, reason}], membership}.  `membership` has
 * the same three keys for a notice that also goes to those who have unsubscribed.  It comes
 * along, so that the page offers it only if it reaches more people. */
void endpoint_addresses(const struct visitor *visitor, struct reply *reply, json_t *args,
                        struct http_answer *out)
{
    CLEANUP(selection_done) struct selection selection = { .count = 0 };
    json_auto_t *answer = json_pack("{s:{}}", "membership");
    enum exit_code exit_code;

    (void)visitor;
    if (!read_selection(reply, args, &selection, out))
        return;
    if ((exit_code = list_addresses(&selection, MAILBOXES_SUBSCRIBED, answer)) == EXIT_OK)
        exit_code = list_addresses(&selection, MAILBOXES_MEMBERSHIP,
                                   json_object_get(answer, "membership"));
    if (exit_code != EXIT_OK)
        reply_failed(reply, exit_code, NULL, out);
    else
        reply_json(out, 200, json_incref(answer));
}

/* --- files -------------------------------------------------------------------------------- */

static json_t *base64_of(const char *bytes, size_t size)
{
    const size_t text_size = sodium_base64_encoded_len(size, sodium_base64_VARIANT_ORIGINAL);
    char *text = malloc(text_size);
    json_t *value;

    if (text == NULL)
        return NULL;
    value = json_string_nocheck(sodium_bin2base64(text, text_size, (const uint8_t *)bytes, size,
                                                  sodium_base64_VARIANT_ORIGINAL));
    free(text);
    return value;
}

static json_t *describe_file(const struct selection *selection, const struct form *form,
                             const struct export_summary *summary, json_t *file)
{
    const uint64_t other_type = form->takes == NULL ? 0 : selection->count - summary->rows;

    return json_pack("{s:o, s:I, s:o, s:I, s:b, s:I, s:I}", "file", file, "rows",
                     (json_int_t)summary->rows, "left_out",
                     left_out(selection, &summary->mailboxes, other_type), "foreign",
                     (json_int_t)selection->foreign, "mixed",
                     summary->apart > 0 && summary->apart < summary->rows, "substituted",
                     (json_int_t)summary->substituted, "marked", (json_int_t)summary->marked);
}

/* {ids, format, columns?} -> {file, rows, left_out, foreign, mixed, substituted, marked}.  The
 * file is in base64, so that it arrives together with the account of what it holds. */
void endpoint_export(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    CLEANUP(selection_done) struct selection selection = { .count = 0 };
    const struct form *form = form_of(json_text(args, "format"));
    struct export_summary summary;
    enum exit_code exit_code;
    char *bytes = NULL;
    size_t size = 0;
    FILE *stream;

    (void)visitor;
    if (form == NULL) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return;
    }
    if (!read_selection(reply, args, &selection, out) ||
        (stream = open_memstream(&bytes, &size)) == NULL)
        return;
    exit_code =
        export_selection(&selection, form, json_object_get(args, "columns"), stream, &summary);
    if (fclose(stream) != 0 || exit_code != EXIT_OK)
        reply_failed(reply, exit_code, NULL, out);
    else
        reply_json(out, 200, describe_file(&selection, form, &summary, base64_of(bytes, size)));
    free(bytes);
}
