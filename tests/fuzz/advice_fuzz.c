/* SPDX-License-Identifier: MPL-2.0 */
/* advice_fuzz.c - Add a socket to the commands in any message.
 *
 * A short buffer must get the beginning of the same text as a long one. */
#include <stdlib.h>
#include <string.h>

#include "chapterd/status.h"
#include "fuzz.h"
#include "proto/base/advice.h"

#define SHORT_SIZE 40

static bool is_hq;

static bool check_hq(void)
{
    return is_hq;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = calloc(size + 1, 1);
    char start[SHORT_SIZE];

    ASSERT(text != NULL);
    if (size != 0)
        memcpy(text, data, size);
    is_hq = size % 2 == 0;
    advice_set_socket("/srv/a chapter/control.sock");
    advice_set_hq_check(check_hq);
    char *whole = advice_copy(text);

    ASSERT(whole != NULL);
    ASSERT(advice_write(start, sizeof start, text) == strlen(whole));
    ASSERT(strncmp(start, whole, strlen(start)) == 0);
    ASSERT(strstr(text, "chapter") != NULL || strcmp(text, whole) == 0);
    ASSERT(advice_command_length(text) <= strlen(text));
    free(whole);
    free(text);
    return 0;
}
