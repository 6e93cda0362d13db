/* SPDX-License-Identifier: MPL-2.0 */
/* objection.h - Fail an operator's action with a status and a message. */
#ifndef CHAPTERD_TURN_OBJECTION_H
#define CHAPTERD_TURN_OBJECTION_H

#include "chapterd/status.h"

static inline enum status objection(enum status status, const char *error,
                                    const char **out_error)
{
    *out_error = error;
    return status;
}

#endif
