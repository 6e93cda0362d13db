/* SPDX-License-Identifier: MPL-2.0 */
/* alarm_code.h - Write one alarm or notice, with a code from which a program can word its own.
 *
 * A code never changes its meaning.  Each one needs a row in alarm_codes.txt, which gives its
 * level, and a text in the web UI (client/web/page/alarm_texts.js). */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_ALARM_CODE_H
#define CHAPTERD_CONTROL_DIAGNOSIS_ALARM_CODE_H

#include "daemon/control/listing.h"

/* A member that does not apply is NULL or 0. */
struct alarm_code {
    const char *code;
    const char *cause; /* a stable word */
    const char *chapter;
    const char *name;   /* of that chapter, or of a database or a seat */
    const char *date;   /* YYYY-MM-DD */
    const char *member; /* the id of the first member concerned */
    uint64_t count;
    bool mild; /* use the lower level of a code that has two */
};

/* Example: ALARM("endings-waiting", .count = 40).  A test finds the codes by looking for this
 * macro. */
#define ALARM(...) ((struct alarm_code){ .code = __VA_ARGS__ })

/* Add {code, level, remedy, text, values} to a list.  A notice has no level. */
__attribute__((format(printf, 4, 5))) void alarm_add(struct listing *list,
                                                     struct alarm_code code, const char *remedy,
                                                     const char *format, ...);

#endif
