/* SPDX-License-Identifier: MPL-2.0 */
/* forms.c - Define the columns and values of each export format.
 *
 * CiviCRM matches columns by the titles of its fields and refuses rows with unknown values.  It
 * has its own list of languages, so the language is not exported.  It derives the status from
 * the dates and refuses a row that disagrees, unless "Status Override" is 1.
 *
 * Mailchimp is a third-party service.  It gets only the fields that a mailing needs, and only
 * for members who may receive mail. */
#include "client/export/forms.h"

#include <string.h>
#include <strings.h>

#include "client/import/text.h"
#include "proto/record.h"

static struct slice field_of(struct slice member, const char *name)
{
    struct slice text = SLICE_NONE;

    return mp_map_get_text(member, name, &text) ? text_trim(text) : SLICE_NONE;
}

static bool is_person(struct slice member)
{
    const enum member_kind kind = member_kind_of(field_of(member, "kind"));

    return kind != KIND_ORGANIZATION && kind != KIND_AFFILIATE;
}

static enum member_status status_of(struct slice member)
{
    return member_status_of(field_of(member, "status"));
}

static bool wants_no_mail(struct slice member)
{
    const struct slice mail = field_of(member, "mail");

    return mail.size == 2 && strncasecmp((const char *)mail.data, "no", 2) == 0;
}

/* --- names -------------------------------------------------------------------------------- */

/* Split a name at the first space.  This makes "Dear María" right, and keeps both family names
 * of "María García López" together. */
static size_t first_size(struct slice name)
{
    const uint8_t *space = name.size == 0 ? NULL : memchr(name.data, ' ', name.size);

    return space == NULL ? name.size : (size_t)(space - name.data);
}

static struct slice first_name(struct slice member)
{
    const struct slice name = field_of(member, "name");

    return is_person(member) ? slice_of(name.data, first_size(name)) : SLICE_NONE;
}

static struct slice last_name(struct slice member)
{
    const struct slice name = field_of(member, "name");
    const size_t first = first_size(name);

    return is_person(member) ? text_trim(slice_of(name.data + first, name.size - first))
                             : SLICE_NONE;
}

static struct slice organization_name(struct slice member)
{
    return is_person(member) ? SLICE_NONE : field_of(member, "name");
}

/* An organization is greeted with its whole name. */
static struct slice greeting_name(struct slice member)
{
    return is_person(member) ? first_name(member) : field_of(member, "name");
}

/* --- CiviCRM ------------------------------------------------------------------------------ */

static struct slice contact_type(struct slice member)
{
    return slice_of_text(is_person(member) ? "Individual" : "Organization");
}

static struct slice opt_out(struct slice member)
{
    return wants_no_mail(member) ? slice_of_text("1") : SLICE_NONE;
}

static struct slice membership_status(struct slice member)
{
    static const char *const words[MEMBER_STATUS_COUNT] = {
        [MEMBER_PENDING] = "Pending",
        [MEMBER_LAPSED] = "Expired",
        [MEMBER_SUSPENDED] = "Cancelled",
        [MEMBER_LEFT] = "Cancelled",
    };
    const char *word = words[status_of(member)];

    return word == NULL ? SLICE_NONE : slice_of_text(word);
}

static struct slice status_override(struct slice member)
{
    return membership_status(member).size == 0 ? SLICE_NONE : slice_of_text("1");
}

static const struct form_column civicrm[] = {
    { "External Identifier", "external_id", NULL },
    { "Contact Type", NULL, contact_type },
    { "Organization Name", NULL, organization_name },
    { "First Name", NULL, first_name },
    { "Last Name", NULL, last_name },
    { "Email", "email", NULL },
    { "Phone", "phone", NULL },
    { "City", "city", NULL },
    { "Country", "country", NULL },
    { "No Bulk Emails (User Opt Out)", NULL, opt_out },
    { "Member Since", "joined", NULL },
    { "Membership Expiration Date", "expires", NULL },
    { "Status", NULL, membership_status },
    { "Status Override", NULL, status_override },
    { "Notes", "notes", NULL },
};

/* --- Mailchimp ---------------------------------------------------------------------------- */

static const struct form_column mailchimp[] = {
    { "Email Address", "email", NULL }, { "First Name", NULL, greeting_name },
    { "Last Name", NULL, last_name },   { "Country", "country", NULL },
    { "Language", "language", NULL },   { "Tags", "status", NULL },
};

static bool may_be_written_to(struct slice member)
{
    return field_of(member, "email").size > 0 && !wants_no_mail(member) &&
           status_of(member) != MEMBER_LEFT;
}

/* --- all of them -------------------------------------------------------------------------- */

#define COLUMNS(table) sizeof(table) / sizeof(table)[0], table
static const struct form forms[] = {
    { "plain", false, true, 0, NULL, NULL },
    { "excel", true, true, 0, NULL, NULL },
    { "civicrm", false, true, COLUMNS(civicrm), NULL },
    { "mailchimp", false, false, COLUMNS(mailchimp), may_be_written_to },
};
#undef COLUMNS

const struct form *form_of(const char *name)
{
    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++)
        if (strcmp(forms[i].name, name) == 0)
            return &forms[i];
    return NULL;
}

/* An extra field named like a column, such as "First Name", goes into that column. */
bool form_adds(const struct form *form, const char *field)
{
    if (form->columns == NULL)
        return true;
    for (size_t i = 0; i < form->column_count; i++)
        if (strcmp(form->columns[i].title, field) == 0)
            return false;
    return form->others && strcmp(field, "mail") != 0;
}

struct slice form_value(const struct form *form, size_t column, struct slice member)
{
    const struct form_column *const at = &form->columns[column];

    return at->field != NULL ? field_of(member, at->field) : at->value(member);
}

bool form_is_phone(struct slice text)
{
    if (text.size < 2 || text.data[0] != '+')
        return false;
    for (size_t i = 1; i < text.size; i++)
        if ((text.data[i] < '0' || text.data[i] > '9') &&
            (text.data[i] == '\0' || strchr(" ().-/", text.data[i]) == NULL))
            return false;
    return true;
}
