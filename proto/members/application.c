/* SPDX-License-Identifier: MPL-2.0 */
/* application.c - Parse and format the fields of an application, and derive a member's id. */
#include "proto/members/application.h"
#include "proto/base/text_add.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

/* Cut the next word off a list.  It is empty at the end. */
static struct slice take_word(struct slice *text)
{
    static const char separators[] = " ,;";
    size_t size = 0;

    while (text->size != 0 && strchr(separators, text->data[0]) != NULL)
        *text = slice_of(text->data + 1, text->size - 1);
    if (text->size == 0)
        return SLICE_NONE;
    while (size < text->size && strchr(separators, text->data[size]) == NULL)
        size++;
    *text = slice_of(text->data + size, text->size - size);
    return slice_of(text->data - size, size);
}

bool applies_to_has(const struct applies_to *list, const char *code)
{
    for (size_t i = 0; i < list->count; i++)
        if (strcmp(list->codes[i], code) == 0)
            return true;
    return false;
}

bool applies_to_add(struct applies_to *list, const char *code)
{
    if (applies_to_has(list, code))
        return true;
    return list->count < APPLIES_TO_MAX &&
           slice_copy_text(slice_of_text(code), list->codes[list->count++], CODE_SIZE);
}

enum status applies_to_parse(struct slice text, struct applies_to *out)
{
    struct applies_to list = { .count = 0 };
    char code[CODE_SIZE];

    for (struct slice word = take_word(&text); word.size != 0; word = take_word(&text)) {
        (void)slice_copy_text(word, code, sizeof code);
        for (char *letter = code; *letter != '\0'; letter++)
            if (*letter >= 'A' && *letter <= 'Z')
                *letter |= 0x20;
        if (!code_valid(slice_of_text(code)))
            return INVALID;
        if (!applies_to_add(&list, code))
            return TOO_LARGE;
    }
    const bool is_none = applies_to_has(&list, APPLIES_TO_NONE);

    if (list.count == 0 || (is_none && list.count > 1))
        return INVALID;
    list.count -= is_none;
    *out = list;
    return OK;
}

bool applies_to_includes(struct slice text, struct slice other)
{
    struct applies_to list;
    struct applies_to wanted;

    if (applies_to_parse(other, &wanted) != OK)
        return true;
    if (applies_to_parse(text, &list) != OK)
        return wanted.count == 0;
    for (size_t i = 0; i < wanted.count; i++)
        if (!applies_to_has(&list, wanted.codes[i]))
            return false;
    return true;
}

const char *applies_to_format(const struct applies_to *list, char out[APPLIES_TO_TEXT_SIZE])
{
    (void)snprintf(out, APPLIES_TO_TEXT_SIZE, "%s", list->count == 0 ? APPLIES_TO_NONE : "");
    for (size_t i = 0; i < list->count; i++)
        text_add_item(out, APPLIES_TO_TEXT_SIZE, " ", list->codes[i]);
    return out;
}

struct slice application_answer(struct slice answers, const char *code)
{
    const size_t size = strlen(code);

    for (struct slice word = take_word(&answers); word.size != 0; word = take_word(&answers))
        if (word.size > size && word.data[size] == ':' && memcmp(word.data, code, size) == 0)
            return slice_of(word.data + size + 1, word.size - size - 1);
    return SLICE_NONE;
}

bool application_takes_part(const struct slice values[TIERS_PUBLISHED])
{
    return mp_map_get(values[TIER_HQ], HQ_VERSION_FIELD).size != 0 ||
           mp_map_get(values[TIER_FEDERATION], HQ_LINK_FIELD).size != 0;
}

bool application_sets_field(struct slice name)
{
    return slice_is_text(name, ANSWERS_FIELD) || slice_is_text(name, HOME_FIELD) ||
           slice_is_text(name, HQ_ID_FIELD) || slice_is_text(name, HQ_LINK_FIELD) ||
           slice_is_text(name, HQ_VERSION_FIELD);
}

bool application_has_field(struct slice name)
{
    return slice_is_text(name, APPLIES_TO_FIELD) || application_sets_field(name);
}

uint64_t application_number(struct slice text)
{
    char digits[24] = "";

    (void)slice_copy_text(text, digits, sizeof digits);
    const uint64_t number = strtoull(digits, NULL, 10);

    return number <= SEQ_MAX ? number : 0;
}

bool application_next_time(struct slice *applied, char out_code[CODE_SIZE],
                           uint64_t *out_time_s)
{
    const struct slice word = take_word(applied);
    const uint8_t *colon = word.size == 0 ? NULL : memchr(word.data, ':', word.size);

    if (colon == NULL ||
        !slice_copy_text(slice_of(word.data, (size_t)(colon - word.data)), out_code, CODE_SIZE))
        return false;
    *out_time_s = application_number(application_answer(word, out_code));
    return true;
}

uint64_t application_version(struct slice value)
{
    return application_number(mp_map_text(value, HQ_VERSION_FIELD));
}

void application_member_id(const uint8_t hq_id[ID_SIZE], const char *code,
                           uint8_t out_id[ID_SIZE])
{
    uint8_t input[16 + ID_SIZE + CODE_SIZE] = "chapterd link 1";

    memcpy(input + 16, hq_id, ID_SIZE);
    (void)slice_copy_text(slice_of_text(code), (char *)input + 16 + ID_SIZE, CODE_SIZE);
    crypto_generichash(out_id, ID_SIZE, input, sizeof input, NULL, 0);
    out_id[0] |= 0x80; /* stay clear of the prefixes in typed_records.h */
    uuid_mark_v8(out_id);
}

bool application_has_derived_id(const char *code, const uint8_t id[ID_SIZE], struct slice hq_id)
{
    uint8_t person[ID_SIZE];
    uint8_t made[ID_SIZE];

    if (!uuid_parse(hq_id, person))
        return false;
    application_member_id(person, code, made);
    return memcmp(made, id, ID_SIZE) == 0;
}

bool application_is_unanswered(struct slice answers, const char *code)
{
    const struct slice word = application_answer(answers, code);

    return word.size == 0 || member_status_of(word) == MEMBER_PENDING;
}

bool application_is_approved(struct slice answers, const char *code)
{
    const enum member_status answer = member_status_of(application_answer(answers, code));

    return answer == MEMBER_ACTIVE || answer == MEMBER_LAPSED || answer == MEMBER_SUSPENDED;
}
