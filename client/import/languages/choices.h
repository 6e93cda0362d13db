/* SPDX-License-Identifier: MPL-2.0 */
/* choices.h - Recognize the words that other programs and languages use for fixed choices.
 *
 * The choices are a member's status and kind, a mailing status, and yes or no.  The
 * modules of interpret/ call this one while a file is imported.  The words are in the language
 * files.  A word with two meanings counts as unknown, unless vocabulary_prefer() decides. */
#ifndef CHAPTERCTL_CHOICES_H
#define CHAPTERCTL_CHOICES_H

#include "proto/record.h"

/* Parse a status.  Return MEMBER_NONE if the word is unknown. */
enum member_status choice_status(struct slice text);
/* Parse a kind.  Return KIND_NONE if the word is unknown. */
enum member_kind choice_kind(struct slice text);

/* The status of an address in a newsletter program.  It is not a membership status. */
enum choice_mail {
    MAIL_UNKNOWN, /* the word is none of these */
    MAIL_SUBSCRIBED,
    MAIL_UNSUBSCRIBED,
    MAIL_CLEANED /* mail to the address bounces */
};
enum choice_mail choice_mail(struct slice text);

enum choice_answer { ANSWER_UNKNOWN, ANSWER_YES, ANSWER_NO };
enum choice_answer choice_answer(struct slice text);

/* Check whether a cell stands for "no value", as "-", "n/a" and "sin correo" do. */
bool choice_is_nothing(struct slice text);

/* Check for a membership for life, as in "Lifetime" or "Honorary member".  "Never" and "waived"
 * do not say that, since a later list may well end those. */
bool choice_is_for_life(struct slice text);
/* Check for any of these, which all say that the member need not pay.  "Fee waived" does,
 * but not "Life Sciences", which has another word. */
bool choice_is_exempt(struct slice text);
/* Check for a title such as "Honorary Treasurer", which only sounds like that. */
bool choice_is_honorary_office(struct slice text);

#endif
