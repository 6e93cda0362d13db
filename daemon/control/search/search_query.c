/* SPDX-License-Identifier: MPL-2.0 */
/* search_query.c - Split a search into words, and match them against a member's fields. */
#include "daemon/control/search/search_query.h"

#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/members/tags.h"
#include "proto/members/classes.h"

#include <ctype.h>
#include <string.h>

/* Shorter texts, such as "Ada", occur in ids by chance. */
#define ID_PART_SIZE_MIN 8
#define SEARCH_FIELDS 5        /* the standard fields, each of which is folded as one word */
#define SEARCH_FIELD_SIZE 1024 /* of one of them, when it is folded */

static const char *const searched_fields[SEARCH_FIELDS] = { "name", "email", "city",
                                                            "external_id", "phone" };

/* Returns false if the words do not fit. */
static bool split_words(struct search_query *query)
{
    const struct slice text = query->typed;
    size_t used = 0;

    for (size_t at = 0; at < text.size; at++) {
        const size_t from = at;
        size_t size;

        while (at < text.size && text.data[at] > ' ')
            at++;
        size = fold_for_search(slice_of(text.data + from, at - from), query->words + used,
                               sizeof query->words - used);
        if (size == 0)
            continue;
        used += size + 1;
        query->word_count++;
        if (used + FOLD_SIZE >= sizeof query->words)
            return false;
    }
    return true;
}

enum status search_query_read(struct request *request, struct search_query *out_query)
{
    out_query->typed = ARGUMENT(request, search)->text;
    out_query->word_count = 0;
    if (out_query->typed.size < ID_PART_SIZE_MIN ||
        !slice_copy_text(out_query->typed, out_query->id_part, sizeof out_query->id_part) ||
        strspn(out_query->id_part, "0123456789abcdefABCDEF-") != out_query->typed.size)
        out_query->id_part[0] = '\0';
    if (out_query->typed.size > SEARCH_QUERY_SIZE_MAX || !split_words(out_query))
        return request_error(request, USAGE, "search for fewer or shorter words",
                             "the search text is too long");
    return OK;
}

/* Get the text of the notes or of a custom field. */
static bool read_free_text(const struct field_view *field, struct slice *out_text)
{
    return field->name.size != 0 &&
           (field_rule_of(field->name) == NULL || slice_is_text(field->name, "notes") ||
            slice_is_text(field->name, CLASS_FIELD)) &&
           field_view_text(field, out_text);
}

/* A space between digits, as in a phone number, does not end a word. */
static bool ends_word(struct slice text, size_t at)
{
    return text.data[at] <= ' ' && !(text.data[at] == ' ' && at != 0 && at + 1 < text.size &&
                                     isdigit(text.data[at - 1]) && isdigit(text.data[at + 1]));
}

/* Append each word with a space after it, so that "Ann" is not found in "plan next".  Returns
 * the new length. */
static size_t append_words(struct slice text, char out[SEARCH_TEXT_SIZE], size_t size)
{
    for (size_t at = 0; at < text.size && size + 1 < SEARCH_TEXT_SIZE; at++) {
        const size_t from = at;

        while (at < text.size && !ends_word(text, at))
            at++;
        size += fold_for_search(slice_of(text.data + from, at - from), out + size,
                                SEARCH_TEXT_SIZE - size);
        out[size++] = ' ';
    }
    return size;
}

size_t search_text_of(struct record_view *member, char out_text[SEARCH_TEXT_SIZE])
{
    struct slice field;
    struct slice tag;
    size_t size = 0;

    for (size_t i = 0; i < SEARCH_FIELDS; i++) {
        if (record_view_text(member, searched_fields[i], &field))
            size += fold_for_search(field, out_text + size, SEARCH_FIELD_SIZE);
        out_text[size++] = ' ';
    }
    record_view_gather(member);
    for (size_t i = 0; i < member->field_count; i++) {
        if (!read_free_text(&member->fields[i], &field))
            continue;
        if (tags_is_field(member->fields[i].name))
            while (tags_next(&field, &tag))
                size = append_words(tag, out_text, size);
        else
            size = append_words(field, out_text, size);
    }
    out_text[size] = '\0';
    return size;
}

bool search_query_matches_text(const struct search_query *query, const char *text)
{
    const char *word = query->words;

    for (size_t i = 0; i < query->word_count; i++, word += strlen(word) + 1)
        if (strstr(text, word) == NULL)
            return false;
    return true;
}

bool search_query_matches_id(const struct search_query *query, const uint8_t id[ID_SIZE])
{
    char text[UUID_TEXT_SIZE];

    if (query->id_part[0] == '\0')
        return false;
    uuid_format(id, text);
    return strcasestr(text, query->id_part) != NULL;
}

static bool occurs_as_typed(struct slice typed, struct record_view *member)
{
    struct slice field;

    for (size_t i = 0; i < SEARCH_FIELDS; i++)
        if (record_view_text(member, searched_fields[i], &field) &&
            memmem(field.data, field.size, typed.data, typed.size) != NULL)
            return true;
    record_view_gather(member);
    for (size_t i = 0; i < member->field_count; i++)
        if (read_free_text(&member->fields[i], &field) &&
            memmem(field.data, field.size, typed.data, typed.size) != NULL)
            return true;
    return false;
}

bool search_query_matches_member(const struct search_query *query, struct record_view *member)
{
    char text[SEARCH_TEXT_SIZE];

    if (query->typed.size == 0 || search_query_matches_id(query, member->change->id))
        return true;
    if (query->word_count == 0)
        return occurs_as_typed(query->typed, member);
    (void)search_text_of(member, text);
    return search_query_matches_text(query, text);
}
