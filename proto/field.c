/* SPDX-License-Identifier: MPL-2.0 */
/* field.c - Look up and validate the standard member fields (fields.h).
 *
 * A validation message follows the field's name in a sentence.  client/po/update finds these
 * messages by their first word, which must be "is", "must" or "contains". */
#include <string.h>

#include "proto/base/country.h"
#include "proto/fields.h"
#include "proto/record.h"

#define RULE(name, tier, organization_tier, form, size_max)                                    \
    { name, sizeof(name) - 1, TIER_##tier, TIER_##organization_tier, FIELD_##form, size_max }
#define X(name, exported, shown, inherited, single, validated, ...)                            \
    FIELD_IF_##validated(RULE(name, __VA_ARGS__), )
static const struct field_rule rules[] = { FIELD_TABLE(X) };
#undef X
#undef RULE

/* The rule for fields that this version does not know.  They are not shared with other
 * nodes. */
static const struct field_rule unknown_rule = { "",           0,          TIER_CHAPTER,
                                                TIER_CHAPTER, FIELD_TEXT, 4096 };

const struct field_rule *field_rules(size_t *out_count)
{
    *out_count = COUNT_OF(rules);
    return rules;
}

const struct field_rule *field_rule_of(struct slice name)
{
#pragma GCC unroll 32 /* the names then become constants in the code */
    for (size_t i = 0; i < COUNT_OF(rules); i++)
        if (rules[i].name_size == name.size &&
            memcmp(rules[i].name, name.data, rules[i].name_size) == 0)
            return &rules[i];
    return NULL;
}

bool field_is_internal(struct slice name)
{
    const size_t size = sizeof FIELD_INTERNAL_PREFIX - 1;

    return name.size >= size && memcmp(name.data, FIELD_INTERNAL_PREFIX, size) == 0;
}

/* Only the notes may have several lines. */
static bool has_control(const struct field_rule *rule, struct slice text)
{
    size_t i = 0;

    /* Skip eight bytes at a time while none is below 0x20.  The last eight may overlap. */
    for (uint64_t word; text.size >= 8 && i < text.size; i += 8) {
        memcpy(&word, text.data + (i + 8 < text.size ? i : text.size - 8), 8);
        if (((word - 0x2020202020202020u) & ~word & 0x8080808080808080u) != 0)
            break;
    }
    for (; i < text.size; i++) {
        const uint8_t byte = text.data[i];

        if (byte < 0x20 &&
            !((byte == '\n' || byte == '\t') && strcmp(rule->name, "notes") == 0))
            return true;
    }
    return false;
}

static bool email_plausible(struct slice text)
{
    const uint8_t *at = text.size == 0 ? NULL : memchr(text.data, '@', text.size);

    if (at == NULL || at == text.data || at == text.data + text.size - 1)
        return false;
    return memchr(at + 1, '@', (size_t)(text.data + text.size - at - 1)) == NULL &&
           memchr(text.data, ' ', text.size) == NULL &&
           memchr(text.data, 0x7f, text.size) == NULL;
}

/* Check the syntax of BCP 47: subtags of 1 to 8 letters and digits.  The first subtag has only
 * letters.  It may be a single letter ("i", "x") only if another subtag follows. */
static bool language_plausible(struct slice text)
{
    size_t subtag = 0;
    size_t subtags = 0;

    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        const bool digit = byte >= '0' && byte <= '9';

        if (byte == '-') {
            if (subtag == 0)
                return false;
            subtags++;
            subtag = 0;
        } else if ((digit && subtags > 0) || (byte >= 'a' && byte <= 'z') ||
                   (byte >= 'A' && byte <= 'Z')) {
            if (++subtag > 8)
                return false;
        } else
            return false;
    }
    return subtag > 0 && (subtags > 0 || subtag > 1);
}

static const char *form_objection(const struct field_rule *rule, struct slice text)
{
    int32_t days;

    switch (rule->form) {
    case FIELD_COUNTRY:
        return country_valid(text) ? NULL : "is not a two-letter country code (ISO 3166)";
    case FIELD_DATE:
        return date_parse(text, &days) ? NULL : "is not a valid date in the format YYYY-MM-DD";
    case FIELD_KIND:
        return member_kind_of(text) != KIND_NONE
                   ? NULL
                   : "must be individual, organization or affiliate";
    case FIELD_STATUS:
        return member_status_of(text) != MEMBER_NONE
                   ? NULL
                   : "must be active, pending, lapsed, suspended or left";
    case FIELD_LANGUAGE:
        return language_plausible(text) ? NULL : "is not a language code such as fr or pt-BR";
    case FIELD_EMAIL:
        return email_plausible(text) ? NULL : "is not an e-mail address";
    case FIELD_TIME:
        return "is set automatically and cannot be changed";
    case FIELD_CLASS:
    case FIELD_TEXT:
        break;
    }
    return NULL;
}

enum status field_check(const struct field_rule *rule, struct slice text,
                        const char **out_reason)
{
    const char *objection;

    if (rule == NULL)
        rule = &unknown_rule;
    if (has_control(rule, text))
        objection = "contains a control character";
    else
        objection = form_objection(rule, text);
    if (objection == NULL && text.size > rule->size_max)
        objection = "is too long";
    if (objection == NULL)
        return OK;
    *out_reason = objection;
    return INVALID;
}

struct refusal field_refusal(const struct field_rule *rule, struct slice text)
{
    if (has_control(rule, text))
        return REFUSAL("control-character");
    if (form_objection(rule, text) == NULL)
        return REFUSAL("too-long", .limit = rule->size_max);
    switch (rule->form) {
    case FIELD_COUNTRY:
        return REFUSAL("not-a-country");
    case FIELD_DATE:
        return REFUSAL("not-a-date");
    case FIELD_LANGUAGE:
        return REFUSAL("not-a-language");
    case FIELD_EMAIL:
        return REFUSAL("not-an-email");
    default:
        return REFUSAL("invalid");
    }
}
