/* SPDX-License-Identifier: MPL-2.0 */
/* meaning.c - Read marks, words and phrases, and apply them to the kind of column.
 *
 * A phrase is understood only if none of its words could reverse it. */
#include "client/import/interpret/meaning.h"

#include <stdio.h>
#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/interpret/amounts.h"
#include "client/import/interpret/cell.h"
#include "client/import/interpret/deceased.h"
#include "client/import/interpret/plain.h"
#include "client/import/interpret/reading.h"
#include "client/import/languages/vocabulary.h"
#include "proto/members/death.h"

static const struct meaning unknown = { .understood = false };
static const struct meaning nothing = { .understood = true };

bool meaning_is_choice(enum column_holds holds)
{
    return holds == HOLDS_OPT_IN || holds == HOLDS_OPT_OUT;
}

bool meaning_is_consent(enum column_holds holds)
{
    return holds == HOLDS_MAIL || meaning_is_choice(holds) || holds == HOLDS_UNSUBSCRIBED ||
           holds == HOLDS_CLEANED;
}

bool meaning_expects_yes(enum column_holds holds)
{
    return holds == HOLDS_MAIL || holds == HOLDS_OPT_IN || holds == HOLDS_ENROLLED ||
           holds == HOLDS_PAID;
}

/* --- marks -------------------------------------------------------------------------------- */

enum mark { MARK_NONE, MARK_TICK, MARK_CROSS, MARK_X, MARK_O, MARK_BOX, MARK_DASH };

static enum mark mark_of(struct slice text)
{
    static const char *const marks[] = { [MARK_TICK] = "✓✔☑✅√🗸🗹○◯〇⭕",
                                         [MARK_CROSS] = "✗✘✕✖❌❎×",
                                         [MARK_X] = "xXхХ☒",
                                         [MARK_O] = "oO",
                                         [MARK_BOX] = "☐□",
                                         [MARK_DASH] = "-–—" };
    ucs4_t character;

    if (text.size == 0 || (size_t)u8_mbtouc(&character, text.data, text.size) != text.size ||
        character == 0)
        return MARK_NONE;
    for (enum mark mark = MARK_TICK; mark <= MARK_DASH; mark++)
        if (u8_strchr((const uint8_t *)marks[mark], character) != NULL)
            return mark;
    return MARK_NONE;
}

/* A cross may tick a box or refuse.  Beside ticks it refuses, but the letter x may be what
 * another person uses as a tick. */
static enum choice_answer answer_of_mark(const struct meaning_column *column, enum mark mark)
{
    if (mark == MARK_TICK || mark == MARK_O)
        return ANSWER_YES;
    if (mark == MARK_X)
        return column->has_ticks || column->has_letter_o ? ANSWER_UNKNOWN : ANSWER_YES;
    return mark == MARK_BOX || column->has_ticks ? ANSWER_NO : ANSWER_UNKNOWN;
}

/* --- phrases ------------------------------------------------------------------------------ */

/* Take the letters and digits up to the next space or punctuation mark. */
static struct slice take_word(struct slice *rest, bool *out_pause)
{
    struct slice word = slice_of(rest->data, 0);
    size_t at = 0;

    *out_pause = false;
    for (bool ended = false; at < rest->size;) {
        ucs4_t character;
        const size_t step = (size_t)u8_mbtouc(&character, rest->data + at, rest->size - at);

        if (character == ' ' ||
            (character != '?' && uc_is_general_category(character, UC_PUNCTUATION))) {
            ended = true;
            *out_pause |= character != ' ' && character != '/';
        } else if (ended)
            break;
        else
            word.size += step;
        at += step;
    }
    *rest = slice_of(rest->data + at, rest->size - at);
    return word;
}

/* Read "Yes please" or "No, I do not want it", but not "No problem" or "Yes, but by post". */
static enum choice_answer answer_of_phrase(struct slice text)
{
    bool pause;
    const struct slice first = take_word(&text, &pause);
    const enum choice_answer answer = first.size < 2 ? ANSWER_UNKNOWN : choice_answer(first);

    if (answer == ANSWER_UNKNOWN || vocabulary_has("courtesy", text) ||
        choice_answer(text) == answer)
        return answer;
    if (!pause || memchr(text.data, ' ', text.size) == NULL)
        return ANSWER_UNKNOWN;
    if (answer == ANSWER_NO)
        return vocabulary_within("mail.subscribed", text) || vocabulary_within("proviso", text)
                   ? ANSWER_UNKNOWN
                   : answer;
    if (vocabulary_within("reservation", text) || vocabulary_within("mail.unsubscribed", text))
        return ANSWER_UNKNOWN;
    while (text.size > 0) {
        const struct slice word = take_word(&text, &pause);

        if (word.size > 1 && choice_answer(word) == ANSWER_NO)
            return ANSWER_UNKNOWN;
    }
    return answer;
}

/* Read a phrase such as "renewed, paid" whose words all stand for the same status. */
static enum member_status status_of_phrase(struct slice text)
{
    enum member_status status = choice_status(text);
    bool pause;

    if (status != MEMBER_NONE)
        return status;
    while (text.size > 0) {
        const enum member_status next = choice_status(take_word(&text, &pause));

        if (next == MEMBER_NONE || (status != MEMBER_NONE && next != status))
            return MEMBER_NONE;
        status = next;
    }
    return status;
}

/* "Active?" is in doubt, but the word lists ignore punctuation. */
static bool is_doubted(struct slice text)
{
    return memchr(text.data, '?', text.size) != NULL ||
           memmem(text.data, text.size, "؟", 2) != NULL;
}

/* --- columns ------------------------------------------------------------------------------ */

static struct meaning of_status(enum member_status status)
{
    return (struct meaning){ .understood = true, .status = status };
}

static struct meaning of_answer(const struct meaning_column *column, enum choice_answer answer)
{
    const bool unusual = (answer == ANSWER_YES) != meaning_expects_yes(column->holds);
    struct meaning meaning = { .understood = answer != ANSWER_UNKNOWN, .answer = answer };

    if (!meaning.understood || !unusual)
        return meaning;
    if (meaning_is_consent(column->holds))
        meaning.no_mail = true;
    else if (column->holds == HOLDS_PAID)
        meaning.understood = false; /* the chapter decides whether a debtor is counted */
    else
        meaning.status = column->holds == HOLDS_PAUSED ? MEMBER_SUSPENDED : MEMBER_LEFT;
    meaning.died =
        meaning.status == MEMBER_LEFT && answer == ANSWER_YES && deceased_is_word(column->name);
    return meaning;
}

static struct meaning of_mail_state(enum choice_mail state)
{
    return (struct meaning){ .understood = true,
                             .answer = state == MAIL_SUBSCRIBED ? ANSWER_YES : ANSWER_NO,
                             .no_mail = state != MAIL_SUBSCRIBED,
                             .removed = state == MAIL_CLEANED };
}

static struct meaning in_status_column(const struct meaning_column *column, struct slice text)
{
    const enum member_status status = status_of_phrase(text);
    const enum choice_mail state = choice_mail(text);

    /* A word such as "désinscrit" may be about the association or about its newsletter. */
    if (state != MAIL_UNKNOWN && status != MEMBER_ACTIVE && !column->has_mail_state &&
        vocabulary_has("registration", text))
        return unknown;
    if (state != MAIL_UNKNOWN && (status == MEMBER_NONE || column->has_subscribed))
        return of_mail_state(state);
    if (state != MAIL_UNKNOWN && (state != MAIL_SUBSCRIBED || status != MEMBER_ACTIVE))
        return unknown;
    if (column->of_newsletter && status == MEMBER_PENDING) /* sign-up is not confirmed */
        return column->has_subscribed ? of_mail_state(MAIL_UNSUBSCRIBED) : unknown;
    if (column->of_newsletter && status == MEMBER_ACTIVE)
        return nothing;
    return status == MEMBER_NONE ? unknown : of_status(status);
}

/* Recognize an amount other than zero, such as "25.00" or "€ 30". */
static enum choice_answer answer_of_amount(const struct meaning_column *column,
                                           struct slice text)
{
    const enum amount amount = amounts_read(text);

    if (amount == AMOUNT_NONE || amounts_has_remark(text, column->unit))
        return ANSWER_UNKNOWN;
    if (amount == AMOUNT_POSITIVE)
        return ANSWER_YES;
    /* A negative amount may be a refund, or the way in which a bank shows a payment. */
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= '1' && text.data[i] <= '9')
            return ANSWER_UNKNOWN;
    return ANSWER_NO;
}

static struct meaning in_flag_column(const struct meaning_column *column, struct slice text)
{
    const enum column_holds holds = column->holds;
    const bool opts_out = holds == HOLDS_OPT_OUT || holds == HOLDS_UNSUBSCRIBED;
    const enum mark mark = mark_of(text);
    enum choice_answer answer;
    enum member_status status;

    if (mark == MARK_DASH || (text.size > 1 && date_is_null(text)))
        return meaning_expects_yes(holds) ? unknown : nothing;
    if (mark != MARK_NONE)
        return of_answer(column, answer_of_mark(column, mark));
    if (date_look(text) != DATE_NONE) {
        struct meaning meaning = of_answer(column, ANSWER_YES);

        meaning.removed = holds == HOLDS_CLEANED;
        return meaning;
    }
    if (is_doubted(text) && (!column->any_text || text.size == 1))
        return unknown;
    if ((!meaning_expects_yes(holds) && vocabulary_has("never", text)) ||
        (holds == HOLDS_LEFT_ON && vocabulary_has("no_end", text)))
        return nothing;
    /* Under "Do not email", "OK" may answer the column's name or the offer of mail. */
    if ((answer = choice_answer(text)) != ANSWER_UNKNOWN &&
        (!opts_out || vocabulary_has("plain_answer", text)))
        return of_answer(column, answer);
    if (meaning_is_consent(holds) && choice_mail(text) != MAIL_UNKNOWN)
        return of_mail_state(choice_mail(text));
    if (column->any_text)
        return of_answer(column, ANSWER_YES);
    status = status_of_phrase(text);
    if (status == MEMBER_ACTIVE && (meaning_expects_yes(holds) || !meaning_is_consent(holds)))
        return of_answer(column, meaning_expects_yes(holds) ? ANSWER_YES : ANSWER_NO);
    if (status != MEMBER_NONE && !meaning_is_consent(holds) && holds != HOLDS_PAID)
        return of_status(status);
    if (holds == HOLDS_PAID && (answer = answer_of_amount(column, text)) != ANSWER_UNKNOWN)
        return of_answer(column, answer);
    return of_answer(column, opts_out ? ANSWER_UNKNOWN : answer_of_phrase(text));
}

/* A category is plainly one of members if none of its words could say otherwise.  It renews a
 * membership only once the user has said that the column is about that. */
static struct meaning in_category_column(const struct meaning_column *column, struct slice text)
{
    bool known = meaning_kind(column, text) != KIND_NONE ||
                 choice_status(text) == MEMBER_ACTIVE || vocabulary_has("member_class", text);
    bool pause;

    while (!known && text.size > 0) {
        const struct slice word = take_word(&text, &pause);

        if (word.size > 0 && !vocabulary_has("member_class", word) &&
            !vocabulary_has("about_member", word) && choice_status(word) != MEMBER_ACTIVE)
            return unknown;
    }
    return column->answered ? of_status(MEMBER_ACTIVE) : nothing;
}

struct slice meaning_phrase(const struct meaning_column *column, struct slice value,
                            char buffer[MEANING_PHRASE_SIZE])
{
    if (value.size > DISTINCT_TEXT_MAX)
        return value;
    if (value.size == 0)
        value = slice_of_text("empty cells");
    (void)snprintf(buffer, MEANING_PHRASE_SIZE, "%.*s in %.*s", (int)value.size,
                   (const char *)value.data, READING_TEXT(column->name));
    return slice_of_text(buffer);
}

enum member_kind meaning_kind(const struct meaning_column *column, struct slice text)
{
    char phrase[MEANING_PHRASE_SIZE];
    const char *word =
        map_meaning_in(column->map, meaning_phrase(column, text, phrase), MAP_KIND);

    return word == NULL ? KIND_NONE : member_kind_of(slice_of_text(word));
}

static const char *find_line(const struct meaning_column *column, struct slice text,
                             bool statuses)
{
    const char *word = statuses ? map_meaning_in(column->map, text, MAP_STATUS) : NULL;

    return word != NULL || column->holds == HOLDS_STATUS || column->holds == HOLDS_CATEGORY
               ? word
               : map_meaning_in(column->map, text, MAP_YES_NO);
}

struct meaning meaning_in_map(const struct meaning_column *column, struct slice text)
{
    const bool statuses = !meaning_is_consent(column->holds);
    char phrase[MEANING_PHRASE_SIZE];
    const char *word;

    if (column->map == NULL)
        return unknown;
    word = find_line(column, meaning_phrase(column, text, phrase), statuses);
    /* "active = yes" is about the status column, and not about a yes under "Deceased". */
    if (word == NULL && text.size > 0 && (word = find_line(column, text, statuses)) != NULL &&
        column->holds != HOLDS_STATUS && column->holds != HOLDS_PAID &&
        choice_answer(text) != ANSWER_UNKNOWN)
        word = strcmp(word, "yes") == 0 || strcmp(word, "no") == 0 ? word : NULL;
    if (word == NULL)
        return unknown;
    if (strcmp(word, "yes") == 0 || strcmp(word, "no") == 0)
        return of_answer(column, word[0] == 'y' ? ANSWER_YES : ANSWER_NO);
    if (strcmp(word, "no_mail") == 0)
        return of_mail_state(MAIL_UNSUBSCRIBED);
    if (strcmp(word, DEATH_STATUS) == 0)
        return (struct meaning){ .understood = true, .status = MEMBER_LEFT, .died = true };
    return of_status(member_status_of(slice_of_text(word)));
}

static struct meaning in_words(const struct meaning_column *column, struct slice text)
{
    uint8_t buffer[PLAIN_SIZE];

    if (text.size > sizeof buffer)
        return unknown;
    text = plain_code(text, PLAIN_DIGITS, buffer);
    if (text.size == 0 || cell_loss(text) == CELL_NOTHING)
        return nothing;
    if (cell_loss(text) != CELL_WHOLE)
        return unknown;
    if (column->holds == HOLDS_CATEGORY)
        return in_category_column(column, text);
    if (column->holds != HOLDS_STATUS)
        return in_flag_column(column, text);
    return is_doubted(text) ? unknown : in_status_column(column, text);
}

struct meaning meaning_of(const struct meaning_column *column, struct slice text)
{
    const struct meaning given = meaning_in_map(column, text);
    struct meaning meaning = given.understood ? given : in_words(column, text);

    /* The answer "left" about a longer text may say that the death is someone else's. */
    if (meaning.status == MEMBER_LEFT)
        meaning.died |= given.understood ? deceased_is_word(text) : deceased_is_mentioned(text);
    return meaning;
}

struct meaning_column meaning_column_of(enum column_holds holds, struct slice name,
                                        const struct column_map *map,
                                        const struct distinct *values)
{
    struct meaning_column column = {
        .holds = holds, .name = name, .map = map, .any_text = holds == HOLDS_UNSUBSCRIBED
    };
    bool of_membership = false;

    column.unit = holds == HOLDS_PAID ? amounts_unit(values) : 0;
    column.answered = holds == HOLDS_CATEGORY && map_explains(map, name, MAP_STATUS);
    for (size_t i = 0; i < values->count; i++) {
        uint8_t buffer[DISTINCT_TEXT_MAX];
        const struct slice text = plain_code(distinct_text(values, i), PLAIN_DIGITS, buffer);
        const struct meaning given = meaning_in_map(&column, distinct_text(values, i));
        const enum member_status status =
            given.understood ? given.status : status_of_phrase(text);
        const enum choice_mail state = given.understood ? MAIL_UNKNOWN : choice_mail(text);
        const bool of_mail = state != MAIL_UNKNOWN && status == MEMBER_NONE &&
                             !vocabulary_has("registration", text);

        column.any_text &= date_look(text) == DATE_NONE; /* it holds dates, not reasons */
        column.has_mail_state |= of_mail;
        column.has_ticks |= mark_of(text) == MARK_TICK;
        column.has_letter_o |= mark_of(text) == MARK_O;
        column.has_subscribed |= of_mail && state == MAIL_SUBSCRIBED;
        column.of_newsletter |= given.no_mail || of_mail;
        of_membership |= state == MAIL_UNKNOWN && status > MEMBER_PENDING;
    }
    column.of_newsletter &= holds == HOLDS_STATUS && !of_membership;
    return column;
}
