/* SPDX-License-Identifier: MPL-2.0 */
/* wait_reason.c - Hold the code and the text of each reason. */
#include "proto/members/wait_reason.h"

static const struct {
    const char *code, *text;
} reasons[WAIT_REASONS] = {
    [WAIT_NONE] = { "", "" },
    [WAIT_UNKNOWN] = { "differs", "nothing shows which of the two values is newer" },
    [WAIT_FORMER] = { "earlier-value", "the list brings back an earlier value" },
    [WAIT_BOTH] = { "both-changed", "the value was changed both in the list and here" },
    [WAIT_EMPTIED] = { "emptied", "the cell was emptied" },
    [WAIT_RETURNS] = { "returns", "the list brings back someone who has left or is suspended" },
    [WAIT_SHORTENS] = { "shortens", "the list takes paid time away" },
    [WAIT_PAID] = { "still-paid", "the membership has ended, but the list has it as paid" },
    [WAIT_SUBSCRIBES] = { "subscribes", "the list subscribes someone who had unsubscribed" },
};

enum wait_reason wait_reason_of_rank(size_t rank)
{
    static const enum wait_reason order[] = { WAIT_SUBSCRIBES, WAIT_RETURNS, WAIT_SHORTENS,
                                              WAIT_PAID,       WAIT_EMPTIED, WAIT_BOTH,
                                              WAIT_FORMER,     WAIT_UNKNOWN };

    static_assert(sizeof order / sizeof *order == WAIT_RANKS);
    return order[rank];
}

const char *wait_reason_code(enum wait_reason reason)
{
    return reasons[reason].code;
}

const char *wait_reason_text(enum wait_reason reason)
{
    return reasons[reason].text;
}
