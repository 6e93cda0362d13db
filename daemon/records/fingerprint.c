/* SPDX-License-Identifier: MPL-2.0 */
/* fingerprint.c - Hash and compare a record's member number, e-mail address and name. */
#include "daemon/records/fingerprint.h"
#include "daemon/records/erased.h"
#include "daemon/records/persons.h"
#include "daemon/turn/state.h"
#include "proto/base/spelling.h"
#include "proto/base/text_key.h"

#include <endian.h>
#include <sodium.h>

#define PART_MASK 0xfffff /* keep few bits of a part of a name, which is easy to guess */

static struct slice text_of(const struct slice values[TIERS_ALL], const char *field)
{
    struct slice text;

    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (values[tier].size != 0 && mp_map_get_text(values[tier], field, &text))
            return text_trim(text);
    return SLICE_NONE;
}

static uint64_t hash_of(const struct node *node, const void *data, size_t size)
{
    uint64_t hash;

    crypto_shorthash((uint8_t *)&hash, data, size, node->erased->key);
    return le64toh(hash) | 1;
}

/* Sums make the keys independent of the order of the words. */
static void hash_name(const struct node *node, struct slice name,
                      uint64_t keys[FINGERPRINT_KEYS])
{
    struct spelling spelling;
    uint32_t *const letters = spelling.letters;

    keys[FINGERPRINT_NAME] = keys[FINGERPRINT_INITIALS] = 0;
    spelling_of(name, UMLAUTS_DROPPED, &spelling);
    for (size_t start = 0, end = 0; start < spelling.count; start = ++end) {
        for (; end < spelling.count && letters[end] != ' '; end++)
            letters[end] = htole32(letters[end]);
        keys[FINGERPRINT_NAME] +=
            hash_of(node, letters + start, (end - start) * sizeof *letters);
        keys[FINGERPRINT_INITIALS] +=
            hash_of(node, letters + start, sizeof *letters) & PART_MASK;
        if (start == 0)
            keys[FINGERPRINT_FIRST_WORD] = keys[FINGERPRINT_NAME] & PART_MASK;
    }
}

struct fingerprint fingerprint_of(const struct node *node, const struct slice values[TIERS_ALL])
{
    const struct slice number = text_of(values, "external_id");
    const struct slice email = text_of(values, "email");
    const struct slice name = text_of(values, "name");
    struct fingerprint fingerprint = { { 0 } };
    uint8_t address[PERSON_HASH_SIZE];

    if (number.size != 0)
        fingerprint.keys[FINGERPRINT_NUMBER] = hash_of(node, number.data, number.size);
    if (email.size != 0 && persons_email_hash(email, address))
        fingerprint.keys[FINGERPRINT_EMAIL] = hash_of(node, address, sizeof address);
    if (name.size != 0)
        hash_name(node, name, fingerprint.keys);
    return fingerprint;
}

bool fingerprint_respell(const struct node *node, const struct slice values[TIERS_ALL],
                         unsigned index, struct fingerprint *fingerprint)
{
    uint8_t buffer[SPELLING_TEXT_SIZE];
    struct slice name;

    if (!spelling_variant(text_of(values, "name"), index, buffer, &name))
        return false;
    hash_name(node, name, fingerprint->keys);
    return true;
}

static bool agree(const struct fingerprint *a, const struct fingerprint *b,
                  enum fingerprint_key key)
{
    return a->keys[key] != 0 && a->keys[key] == b->keys[key];
}

static bool differ(const struct fingerprint *a, const struct fingerprint *b,
                   enum fingerprint_key key)
{
    return a->keys[key] != 0 && b->keys[key] != 0 && a->keys[key] != b->keys[key];
}

enum fingerprint_match fingerprint_compare(const struct fingerprint *a,
                                           const struct fingerprint *b)
{
    const bool email = agree(a, b, FINGERPRINT_EMAIL);
    const bool other_email = differ(a, b, FINGERPRINT_EMAIL);
    /* The first word outlasts a marriage, and the initials a short form or a typing error. */
    const bool similar_name = agree(a, b, FINGERPRINT_NAME) ||
                              agree(a, b, FINGERPRINT_FIRST_WORD) ||
                              (!other_email && agree(a, b, FINGERPRINT_INITIALS));

    if (agree(a, b, FINGERPRINT_NUMBER) + email + similar_name >= 2)
        return FINGERPRINT_SAME;
    return agree(a, b, FINGERPRINT_NAME) && !other_email && !differ(a, b, FINGERPRINT_NUMBER)
               ? FINGERPRINT_NAMESAKE
               : FINGERPRINT_OTHER;
}
