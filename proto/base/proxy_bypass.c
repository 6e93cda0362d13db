/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_bypass.c - Match a host against the entries of a no_proxy list. */
#include "proto/base/proxy_bypass.h"

#include "chapterd/limits.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define V4_BITS 32
#define V6_BITS 128

/* Parse an IP address, and map an IPv4 address into IPv6. Return the number of bits that an
 * address of its family has, or 0 if the text is not an address. */
static unsigned parse_ip(const char *text, uint8_t out_bytes[16])
{
    if (inet_pton(AF_INET6, text, out_bytes) == 1)
        return V6_BITS;
    memset(out_bytes, 0, 10);
    memset(out_bytes + 10, 0xff, 2);
    return inet_pton(AF_INET, text, out_bytes + 12) == 1 ? V4_BITS : 0;
}

/* Parse ADDRESS[/BITS], and overwrite the entry. The bits count from the start of IPv6. */
static bool parse_network(char *entry, uint8_t out_network[16], unsigned long *out_bits)
{
    char *slash = strchr(entry, '/');
    unsigned long bits;
    unsigned width;
    char *end;

    if (slash != NULL)
        *slash = '\0';
    if (entry[0] == '[' && entry[strlen(entry) - 1] == ']') {
        entry[strlen(entry) - 1] = '\0';
        entry++;
    }
    if ((bits = width = parse_ip(entry, out_network)) == 0)
        return false;
    if (slash != NULL &&
        ((bits = strtoul(slash + 1, &end, 10)) > width || end == slash + 1 || *end != '\0'))
        return false;
    *out_bits = bits + V6_BITS - width;
    return true;
}

static bool network_matches(char *entry, const uint8_t host[16])
{
    uint8_t network[16];
    unsigned long bits;

    return parse_network(entry, network, &bits) && memcmp(network, host, bits / 8) == 0 &&
           (bits % 8 == 0 || (network[bits / 8] ^ host[bits / 8]) >> (8 - bits % 8) == 0);
}

static size_t size_without_dot(const char *name)
{
    const size_t size = strlen(name);

    return size > 0 && name[size - 1] == '.' ? size - 1 : size;
}

static bool name_matches(const char *entry, const char *host)
{
    const char *domain = entry + strspn(entry, "*.");
    const size_t size = size_without_dot(domain);
    const size_t host_size = size_without_dot(host);

    return size > 0 && size <= host_size &&
           strncasecmp(host + host_size - size, domain, size) == 0 &&
           (size == host_size || host[host_size - size - 1] == '.');
}

bool proxy_bypass_matches(const char *list, const char *host)
{
    uint8_t address[16];
    const bool numeric = parse_ip(host, address) != 0;

    if (strcmp(list, "*") == 0)
        return true;
    while (*(list += strspn(list, PROXY_BYPASS_SEPARATORS)) != '\0') {
        const size_t size = strcspn(list, PROXY_BYPASS_SEPARATORS);
        char entry[ADDRESS_SIZE];

        if (size < sizeof entry) {
            (void)snprintf(entry, sizeof entry, "%.*s", (int)size, list);
            if (numeric ? network_matches(entry, address) : name_matches(entry, host))
                return true;
        }
        list += size;
    }
    return false;
}

bool proxy_bypass_is_entry(const char *text, size_t size)
{
    char entry[ADDRESS_SIZE];
    uint8_t network[16];
    unsigned long bits;

    return snprintf(entry, sizeof entry, "%.*s", (int)size, text) < ADDRESS_SIZE &&
           strspn(entry, PROXY_BYPASS_CHARACTERS) == size &&
           (strpbrk(entry, ":/[]") == NULL || parse_network(entry, network, &bits));
}
