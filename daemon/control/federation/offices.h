/* SPDX-License-Identifier: MPL-2.0 */
/* offices.h - Share the reply format of a term of office with "members.history". */
#ifndef CHAPTERD_CONTROL_FEDERATION_OFFICES_H
#define CHAPTERD_CONTROL_FEDERATION_OFFICES_H

#include "proto/members/governance.h"

void offices_write_term(struct mp_writer *writer, const char *chapter, bool revoked,
                        const struct office *office);

#endif
