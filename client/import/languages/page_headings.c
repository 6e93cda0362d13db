/* SPDX-License-Identifier: MPL-2.0 */
/* page_headings.c - Look up the headings in the catalogs that the pages use too. */
#include "client/import/languages/page_headings.h"

#include <stdio.h>
#include <string.h>

#include "client/base/language.h"

#define ID_HEADING N_("ID assigned by chapterd")
#define CUSTOM_REMARK N_(" (custom field)")

/* The texts are those of client/web/page/fields.js.  Files that people have saved depend on
 * them and on their translations. */
static const struct {
    const char *field;
    const char *heading;
} headings[] = {
    { "id", ID_HEADING },
    { "applies_to", N_("Chapters applied to") },
    { "chapter", N_("Chapter") },
    { "city", N_("City") },
    { "country", N_("Country") },
    { "email", N_("E-mail") },
    { "expires", N_("Paid until") },
    { "external_id", N_("Member number") },
    { "hq_number", N_("Member number at headquarters") },
    { "joined", N_("Member since") },
    { "kind", N_("Type") },
    { "language", N_("Language") },
    { "mail", N_("Accepts mailings") },
    { "member_class", N_("Class") },
    { "name", N_("Name") },
    { "notes", N_("Notes") },
    { "phone", N_("Phone") },
    { "renewal_note_amount", N_("Amount paid") },
    { "renewal_note_date", N_("Payment date") },
    { "status", N_("Status") },
    { "tags", N_("Tags") },
};

/* Translate into a language other than the user's. */
static const char *text_in(const char *language, const char *english)
{
    const struct catalog *users = language_get();
    const char *text;

    language_use(language);
    text = language_text(english);
    language_set(users);
    return text;
}

static bool ends_with(struct slice text, const char *end)
{
    const size_t size = strlen(end);

    return text.size > size && memcmp(text.data + text.size - size, end, size) == 0;
}

struct slice page_heading_of(const char *field, char buffer[PAGE_HEADING_SIZE])
{
    bool ambiguous = ends_with(slice_of_text(field), _(CUSTOM_REMARK));

    for (size_t i = 0; i < COUNT_OF(headings); i++) {
        if (strcmp(headings[i].field, field) == 0)
            return slice_of_text(_(headings[i].heading));
        ambiguous |= strcmp(_(headings[i].heading), field) == 0;
    }
    (void)snprintf(buffer, PAGE_HEADING_SIZE, "%s%s", field, ambiguous ? _(CUSTOM_REMARK) : "");
    return slice_of_text(buffer);
}

struct slice page_value_of(const char *field, struct slice value, const struct classes *classes)
{
    static const char *const statuses[MEMBER_STATUS_COUNT] = {
        [MEMBER_ACTIVE] = N_("Active"), [MEMBER_PENDING] = N_("Pending"),
        [MEMBER_LAPSED] = N_("Lapsed"), [MEMBER_SUSPENDED] = N_("Suspended"),
        [MEMBER_LEFT] = N_("Left"),
    };
    static const char *const kinds[KIND_COUNT] = {
        [KIND_INDIVIDUAL] = N_("Individual"),
        [KIND_ORGANIZATION] = N_("Organization"),
        [KIND_AFFILIATE] = N_("Affiliate"),
    };
    const char *word = strcmp(field, "status") == 0 ? statuses[member_status_of(value)]
                       : strcmp(field, "kind") == 0 ? kinds[member_kind_of(value)]
                                                    : NULL;

    if (strcmp(field, CLASS_FIELD) == 0 && classes_find(classes, value) != NULL)
        return slice_of_text(class_label(classes_find(classes, value)));
    return word != NULL ? slice_of_text(_(word)) : value;
}

const char *page_headings_language(const struct csv_row *header)
{
    const char *language = "en";

    for (size_t next = 0; language != NULL; language = language_code(next++)) {
        const char *id = text_in(language, ID_HEADING);

        for (size_t i = 0; i < header->count; i++)
            if (slice_is_text(header->cells[i], id))
                return language;
    }
    return NULL;
}

struct slice page_heading_field(const char *language, struct slice heading)
{
    if (language == NULL)
        return heading;
    const char *remark = text_in(language, CUSTOM_REMARK);

    if (ends_with(heading, remark))
        return slice_of(heading.data, heading.size - strlen(remark));
    for (size_t i = 0; i < COUNT_OF(headings); i++)
        if (slice_is_text(heading, text_in(language, headings[i].heading)))
            return slice_of_text(headings[i].field);
    return heading;
}
