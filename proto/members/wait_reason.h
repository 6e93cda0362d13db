/* SPDX-License-Identifier: MPL-2.0 */
/* wait_reason.h - Name the reasons for which a cell waits for a person (three_way.h). */
#ifndef CHAPTERD_PROTO_WAIT_REASON_H
#define CHAPTERD_PROTO_WAIT_REASON_H

#include <stddef.h>
#include <stdint.h>

/* Notes store these numbers (base.h), so add new ones last. */
enum wait_reason : uint8_t {
    WAIT_NONE,
    WAIT_UNKNOWN,
    WAIT_FORMER,
    WAIT_BOTH,
    WAIT_EMPTIED,
    WAIT_RETURNS,
    WAIT_SHORTENS,
    WAIT_PAID,
    WAIT_SUBSCRIBES,
    WAIT_REASONS
};

#define WAIT_RANKS (WAIT_REASONS - 1)
/* Return the reasons, the most serious first. */
enum wait_reason wait_reason_of_rank(size_t rank);
/* Return the word that JSON and `import review` use. */
const char *wait_reason_code(enum wait_reason reason);
/* Return a clause in English, which the client may translate. */
const char *wait_reason_text(enum wait_reason reason);

#endif
