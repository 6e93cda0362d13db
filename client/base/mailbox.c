/* SPDX-License-Identifier: MPL-2.0 */
/* mailbox.c - Convert an address's domain to ASCII with libidn2, and hash the address. */
#include "client/base/mailbox.h"
#include "proto/base/text_key.h"
#include "proto/members/person.h"

#include <idn2.h>
#include <stdio.h>
#include <string.h>

#define ADDRESS_SIZE 1024

_Static_assert(MAILBOX_SIZE > ADDRESS_SIZE + IDN2_DOMAIN_MAX_LENGTH, "any domain fits");

enum status mailbox_in_ascii(struct slice address, char out[MAILBOX_SIZE])
{
    char *ascii = NULL;
    char *domain;

    if (!slice_copy_text(text_trim(address), out, ADDRESS_SIZE) ||
        (domain = strrchr(out, '@')) == NULL)
        return INVALID;
    domain++;
    if (!text_is_ascii(slice_of_text(domain)) &&
        idn2_to_ascii_8z(domain, &ascii, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL) == IDN2_MALLOC)
        return NO_MEMORY;
    if (ascii != NULL) {
        (void)snprintf(domain, MAILBOX_SIZE - (size_t)(domain - out), "%s", ascii);
        idn2_free(ascii);
    }
    char *last = strchr(out, '\0') - 1;

    if (*last == '.')
        *last = '\0';
    return OK;
}

bool mailbox_key(struct slice address, uint64_t *out_key)
{
    char text[MAILBOX_SIZE];
    const enum status status = mailbox_in_ascii(address, text);

    return status != NO_MEMORY &&
           person_address_key(status == OK ? slice_of_text(text) : address, out_key);
}
