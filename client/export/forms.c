/* SPDX-License-Identifier: MPL-2.0 */
/* forms.c - Define the columns and values of each export format.
 *
 * CiviCRM matches columns by the titles of its fields and refuses rows with unknown values.  It
 * has its own list of languages, so the language is not exported.  It derives the status from
 * the dates and refuses a row that disagrees, unless "Status Override" is 1.  It imports one
 * type of contact at a time, and then the memberships, which need a type and a start date.
 *
 * Mailchimp is a third-party service.  It gets only the fields that a mailing needs, and only
 * for addresses that may receive mail.  Its import never removes anyone, so a second format
 * lists the addresses to unsubscribe. */
#include "client/export/forms.h"

#include <string.h>

#include "client/export/mailboxes.h"
#include "client/import/interpret/profile.h"
#include "client/import/text.h"
#include "proto/members/death.h"
#include "proto/record.h"

static bool is_person(struct slice member)
{
    const enum member_kind kind = member_kind_of(own_field(member, "kind"));

    return kind != KIND_ORGANIZATION && kind != KIND_AFFILIATE;
}

static enum member_status status_of(struct slice member)
{
    return member_status_of(own_field(member, "status"));
}

static bool is_organization(struct slice member)
{
    return !is_person(member);
}

/* --- names -------------------------------------------------------------------------------- */

/* Split a name at the first space.  This makes "Dear María" right, and keeps both family names
 * of "María García López" together. */
static size_t first_size(struct slice name)
{
    const uint8_t *space = name.size == 0 ? NULL : memchr(name.data, ' ', name.size);

    return space == NULL ? name.size : (size_t)(space - name.data);
}

/* Chinese, Japanese and Korean names begin with the family name. */
static struct slice name_part(struct slice member, bool given)
{
    const struct slice name = own_field(member, "name");
    struct slice first;
    struct slice rest;

    if (!is_person(member) || name.size == 0)
        return SLICE_NONE;
    first = slice_of(name.data, first_size(name));
    rest = text_trim(slice_of(name.data + first.size, name.size - first.size));
    if (profile_east_asian(first) > 0 && profile_east_asian(rest) > 0)
        return given ? rest : first;
    return given ? first : rest;
}

static struct slice first_name(struct slice member)
{
    return name_part(member, true);
}

static struct slice last_name(struct slice member)
{
    return name_part(member, false);
}

static struct slice organization_name(struct slice member)
{
    return is_person(member) ? SLICE_NONE : own_field(member, "name");
}

/* An organization is greeted with its whole name. */
static struct slice greeting_name(struct slice member)
{
    return is_person(member) ? first_name(member) : own_field(member, "name");
}

/* --- CiviCRM ------------------------------------------------------------------------------ */

static struct slice contact_type(struct slice member)
{
    return slice_of_text(is_person(member) ? "Individual" : "Organization");
}

static struct slice opt_out(struct slice member)
{
    return mailboxes_wants_no_mail(member) ? slice_of_text("1") : SLICE_NONE;
}

static struct slice membership_status(struct slice member)
{
    static const char *const words[MEMBER_STATUS_COUNT] = {
        [MEMBER_PENDING] = "Pending",
        [MEMBER_LAPSED] = "Expired",
        [MEMBER_SUSPENDED] = "Cancelled",
        [MEMBER_LEFT] = "Cancelled",
    };
    const bool has_died =
        death_stands(own_field(member, "status"), own_field(member, DEATH_FIELD));
    const char *word = has_died ? "Deceased" : words[status_of(member)];

    return word == NULL ? SLICE_NONE : slice_of_text(word);
}

static struct slice status_override(struct slice member)
{
    return membership_status(member).size == 0 ? SLICE_NONE : slice_of_text("1");
}

/* CiviCRM finds the contact of a membership by this value, so every member needs one. */
static struct slice external_identifier(struct slice member)
{
    const struct slice number = own_field(member, "external_id");

    return number.size > 0 ? number : own_field(member, "id");
}

static struct slice membership_type(struct slice member)
{
    return member_kind_of(own_field(member, "kind")) == KIND_AFFILIATE
               ? slice_of_text("Affiliate")
               : contact_type(member);
}

static bool lacks_join_date(struct slice member)
{
    return own_field(member, "joined").size == 0 &&
           own_field(member, "Membership Start Date").size == 0;
}

/* Without a join date, use the day of the member's last change or an earlier expiry date. */
static struct slice start_date(struct slice member)
{
    const struct slice expires = own_field(member, "expires");
    const struct slice updated = own_field(member, "updated");
    const size_t date_size = strlen("YYYY-MM-DD");

    if (!lacks_join_date(member) || updated.size < date_size)
        return own_field(member, "joined");
    if (expires.size == date_size && memcmp(expires.data, updated.data, date_size) < 0)
        return expires;
    return slice_of(updated.data, date_size);
}

static const struct form_column civicrm[] = {
    { "External Identifier", NULL, external_identifier, false },
    { "Contact Type", NULL, contact_type, false },
    { "Organization Name", NULL, organization_name, false },
    { "First Name", NULL, first_name, false },
    { "Last Name", NULL, last_name, false },
    { "Email", "email", NULL, true },
    { "Phone", "phone", NULL, false },
    { "City", "city", NULL, false },
    { "Country", "country", NULL, false },
    { "No Bulk Emails (User Opt Out)", NULL, opt_out, true },
    { "Member Since", "joined", NULL, false },
    { "Membership Expiration Date", "expires", NULL, false },
    { "Status", NULL, membership_status, true },
    { "Status Override", NULL, status_override, true },
    { "Notes", "notes", NULL, false },
    { "Membership Type", NULL, membership_type, false },
    { "Membership Start Date", NULL, start_date, false },
};

/* --- Mailchimp ---------------------------------------------------------------------------- */

/* A custom field that holds a status comes from an earlier export, and may be out of date. */
static struct slice tags(struct slice member)
{
    const struct slice own = own_field(member, "Tags");

    return own.size > 0 && member_status_of(own) == MEMBER_NONE ? own
                                                                : own_field(member, "status");
}

static const struct form_column mailchimp[] = {
    { "Email Address", "email", NULL, true }, { "First Name", NULL, greeting_name, false },
    { "Last Name", NULL, last_name, false },  { "Country", "country", NULL, false },
    { "Language", "language", NULL, false },  { "Tags", NULL, tags, true },
};

static const struct form_column address_only[] = { { "Email Address", "email", NULL, true } };

/* --- all of them -------------------------------------------------------------------------- */

#define COLUMNS(table) .column_count = COUNT_OF(table), .columns = (table)
#define CIVICRM COLUMNS(civicrm), .others = true, .substitutes_date = lacks_join_date
static const struct form forms[] = {
    { .name = "plain", .others = true },
    { .name = "excel", .workbook = true, .others = true },
    { .name = "civicrm", CIVICRM, .belongs_apart = is_organization },
    { .name = "civicrm-individuals", CIVICRM, .takes = is_person },
    { .name = "civicrm-organizations", CIVICRM, .takes = is_organization },
    { .name = "mailchimp", COLUMNS(mailchimp), .rows = FORM_SUBSCRIBED },
    { .name = "mailchimp-unsubscribed", COLUMNS(address_only), .rows = FORM_UNSUBSCRIBED },
};
#undef CIVICRM
#undef COLUMNS

const struct form *form_of(const char *name)
{
    for (size_t i = 0; i < COUNT_OF(forms); i++)
        if (strcmp(forms[i].name, name) == 0)
            return &forms[i];
    return NULL;
}

/* A custom field named like a column, such as "First Name", goes into that column, unless
 * the column is fixed. */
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

    return at->field != NULL ? own_field(member, at->field) : at->value(member);
}
