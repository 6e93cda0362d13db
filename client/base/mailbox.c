/* SPDX-License-Identifier: MPL-2.0 */
/* mailbox.c - Convert an address's domain to ASCII with libidn2, and hash the address. */
#include "client/base/mailbox.h"
#include "proto/base/text_key.h"
#include "proto/members/person.h"

#include <idn2.h>
#include <stdio.h>
#include <string.h>

#define ADDRESS_SIZE 1024

bool mailbox_key(struct slice address, uint64_t *out_key)
{
    char text[ADDRESS_SIZE + IDN2_DOMAIN_MAX_LENGTH + 1];
    char *ascii = NULL;
    char *domain;
    size_t size;

    if (!slice_copy_text(text_trim(address), text, ADDRESS_SIZE) ||
        (domain = strrchr(text, '@')) == NULL)
        return person_address_key(address, out_key);
    domain++;
    /* A domain that is plain ASCII, or not a valid name, is compared as it is written. */
    if (domain[strspn(domain, "abcdefghijklmnopqrstuvwxyz0123456789.-")] != '\0' &&
        idn2_to_ascii_8z(domain, &ascii, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL) == IDN2_MALLOC)
        return false;
    if (ascii != NULL) {
        (void)snprintf(domain, sizeof text - (size_t)(domain - text), "%s", ascii);
        idn2_free(ascii);
    }
    size = strlen(text);
    return person_address_key(slice_of(text, size - (text[size - 1] == '.')), out_key);
}
