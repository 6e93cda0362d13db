/* SPDX-License-Identifier: MPL-2.0 */
/* fault.c - Provide the default fault_at(), which injects no faults.
 *
 * Keep this file free of other code, so that a test can link its own version. */
#include "daemon/io/fault.h"

bool fault_at(const char *point)
{
    (void)point;
    return false;
}
