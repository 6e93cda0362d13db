/* SPDX-License-Identifier: MPL-2.0 */
/* profile.c - Find the shapes of each value that a column has not had before. */
#include "client/import/interpret/profile.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/interpret/dates.h"
#include "client/import/languages/choices.h"
#include "client/import/languages/vocabulary.h"
#include "proto/base/fnv.h"

#define FEW 12
#define GENERATION 25 /* years */

struct characters {
    size_t letters;
    size_t capitals; /* A to Z */
    size_t digits;
    size_t spaces;
};

static struct characters count_characters(struct slice text)
{
    struct characters count = { 0, 0, 0, 0 };

    for (size_t at = 0; at < text.size;) {
        ucs4_t character;

        at += (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        count.letters += uc_is_general_category_withtable(character, UC_CATEGORY_MASK_L);
        count.capitals += character >= 'A' && character <= 'Z';
        count.digits += uc_decimal_value(character) >= 0;
        count.spaces += uc_is_property_white_space(character);
    }
    return count;
}

size_t profile_east_asian(struct slice text)
{
    size_t count = 0;

    for (size_t at = 0; at < text.size; count++) {
        ucs4_t letter;

        at += (size_t)u8_mbtouc(&letter, text.data + at, text.size - at);
        if (!(letter > 0x3000 && letter < 0xa000) && !(letter >= 0xac00 && letter < 0xd7b0) &&
            !(letter >= 0xf900 && letter < 0xfb00) && !(letter >= 0xff66 && letter < 0xffa0) &&
            !(letter >= 0x20000 && letter < 0x32400))
            return 0;
    }
    return count;
}

static void add_date_shapes(uint32_t shapes[SHAPE_COUNT], struct slice text)
{
    const time_t now = time(NULL);
    struct tm today = { 0 };
    char limit[DATE_SIZE];
    char date[DATE_SIZE];
    bool readable;

    (void)gmtime_r(&now, &today);
    readable = date_read(text, DATES_DAY_FIRST, today.tm_year + 1905, date) ||
               date_read(text, DATES_MONTH_FIRST, today.tm_year + 1905, date);
    if (!readable || strftime(limit, sizeof limit, "%Y-%m-%d", &today) == 0)
        return;
    shapes[SHAPE_FUTURE] += strcmp(date, limit) > 0;
    shapes[SHAPE_LONG_AGO] += strtol(date, NULL, 10) < today.tm_year + 1900 - GENERATION;
}

/* Recognize a password hash, such as $2y$10$... */
static bool is_hash(struct slice cell)
{
    static const char *const starts[] = { "{SSHA",   "{SHA",   "{CRYPT}", "{bcrypt}", "pbkdf2",
                                          "argon2$", "bcrypt", "scrypt:", "sha1$" };

    if (cell.size < 20 || memchr(cell.data, ' ', cell.size) != NULL)
        return false;
    for (size_t i = 0; i < COUNT_OF(starts); i++)
        if (memcmp(cell.data, starts[i], strlen(starts[i])) == 0)
            return true;
    return cell.data[0] == '$' && memchr(cell.data + 2, '$', 14) != NULL; /* as of crypt(3) */
}

static void add_shapes(uint32_t shapes[SHAPE_COUNT], struct slice text)
{
    const struct characters has = count_characters(text);
    const uint8_t *at = memchr(text.data, '@', text.size);
    const bool number = has.digits == text.size;
    const bool date = !number && has.digits > 0 && date_look(text) != DATE_NONE;
    const bool words = at == NULL && !date && has.letters > has.digits && has.spaces < 8;
    const struct date_year year = date_find_year(text);
    const enum member_status status = choice_status(text);

    shapes[SHAPE_ADDRESS] +=
        at != NULL && memchr(at, '.', (size_t)(text.data + text.size - at)) != NULL;
    shapes[SHAPE_PHONE] += !date && has.letters == 0 && has.digits >= 9 && has.digits <= 15 &&
                           (text.data[0] == '+' || has.spaces > 0);
    shapes[SHAPE_DATE] += date;
    if (date)
        add_date_shapes(shapes, text);
    shapes[SHAPE_YEAR] += number && text.size == 4 &&
                          (memcmp(text.data, "19", 2) == 0 || memcmp(text.data, "20", 2) == 0);
    /* 2000 is more likely an amount. */
    shapes[SHAPE_TERM] += year.is_season || (year.last > 2000 && year.last < 2050 &&
                                             (!number || text.data[1] == '0'));
    shapes[SHAPE_CODE] += !date && at == NULL && has.spaces == 0 && has.digits > 0 &&
                          has.digits < 9 && text.size <= 16;
    shapes[SHAPE_UUID] += uuid_parse(text, (uint8_t[ID_SIZE]){ 0 });
    shapes[SHAPE_HASH] += is_hash(text);
    shapes[SHAPE_NO_LETTERS] += has.letters == 0 && has.digits > 0;
    shapes[SHAPE_WORDS] += words;
    shapes[SHAPE_FULL_NAME] += words && (has.spaces > 0 || profile_east_asian(text) > 1);
    shapes[SHAPE_REGION] += (has.capitals == text.size && text.size >= 2 && text.size <= 4) ||
                            vocabulary_has("region", text);
    shapes[SHAPE_ANSWER] += choice_answer(text) != ANSWER_UNKNOWN;
    shapes[SHAPE_NO] += choice_answer(text) == ANSWER_NO;
    shapes[SHAPE_STATUS] += status != MEMBER_NONE;
    shapes[SHAPE_INACTIVE] += status != MEMBER_NONE && status != MEMBER_ACTIVE;
    shapes[SHAPE_GONE] += status == MEMBER_LEFT || status == MEMBER_SUSPENDED;
    shapes[SHAPE_MEMBERS] += words && has.spaces < 3 && vocabulary_within("about_member", text);
    shapes[SHAPE_ARREARS] += words && vocabulary_within("arrears", text);
    shapes[SHAPE_MAIL] += choice_mail(text) != MAIL_UNKNOWN;
    shapes[SHAPE_UNSUBSCRIBED] += choice_mail(text) == MAIL_UNSUBSCRIBED;
}

void profile_add(struct profile *profile, struct slice text)
{
    uint32_t hash;

    if (profile->values == PROFILE_VALUES)
        return;
    profile->cells++;
    hash = fnv_fold(fnv_add(FNV_START, text.data, text.size));
    for (size_t i = 0; i < profile->values; i++)
        if (profile->hashes[i] == hash) {
            if (++profile->repeats[i] >= profile->commonest)
                profile->commonest = (uint64_t)profile->repeats[i] + 1;
            return;
        }
    if (profile->values < QUESTION_SAMPLES_MAX) {
        size_t size = text.size < PROFILE_SAMPLE_SIZE ? text.size : PROFILE_SAMPLE_SIZE - 1;

        while (size > 0 && size < text.size && (text.data[size] & 0xc0) == 0x80)
            size--;
        memcpy(profile->samples[profile->values], text.data, size);
    }
    profile->hashes[profile->values++] = hash;
    add_shapes(profile->shapes, text);
}

bool profile_mostly(const struct profile *profile, enum shape shape)
{
    return profile->shapes[shape] * 2 > profile->values;
}

bool profile_only(const struct profile *profile, enum shape shape)
{
    return profile->values > 0 && profile->shapes[shape] == profile->values;
}

bool profile_has_few(const struct profile *profile)
{
    return profile->values > 0 && profile->values <= FEW;
}

bool profile_is_varied(const struct profile *profile)
{
    return profile->values > FEW || (uint64_t)profile->values * 2 > profile->cells;
}
