/* SPDX-License-Identifier: MPL-2.0 */
/* sim_crypto.c - Cache the verification of signatures, which every node of a run repeats.
 *
 * A signature that was made in this process is known to be valid.  The linker's --wrap directs
 * the daemon's calls here. */
#include <sodium.h>
#include <stdbool.h>
#include <string.h>

#include "tests/sim/sim_wrap.h"

#define CACHE_SIZE 16384

struct verification {
    uint8_t hash[32]; /* of the signature, the key and the message */
    int result;
};

/* Return the cache entry of a verification.  *out_known says whether it has the result. */
static struct verification *claim_entry(const unsigned char *signature,
                                        const unsigned char *message, unsigned long long size,
                                        const unsigned char *key, bool *out_known)
{
    static struct verification cache[CACHE_SIZE];
    crypto_generichash_state state;
    uint8_t hash[32];
    uint32_t at;

    crypto_generichash_init(&state, NULL, 0, sizeof hash);
    crypto_generichash_update(&state, signature, crypto_sign_BYTES);
    crypto_generichash_update(&state, key, crypto_sign_PUBLICKEYBYTES);
    crypto_generichash_update(&state, message, size);
    crypto_generichash_final(&state, hash, sizeof hash);
    memcpy(&at, hash, sizeof at);
    at %= CACHE_SIZE;
    *out_known = memcmp(cache[at].hash, hash, sizeof hash) == 0;
    memcpy(cache[at].hash, hash, sizeof hash);
    return &cache[at];
}

int __wrap_crypto_sign_detached(unsigned char *signature, unsigned long long *signature_size,
                                const unsigned char *message, unsigned long long size,
                                const unsigned char *secret)
{
    const int result =
        __real_crypto_sign_detached(signature, signature_size, message, size, secret);
    unsigned char key[crypto_sign_PUBLICKEYBYTES];
    bool known;

    crypto_sign_ed25519_sk_to_pk(key, secret);
    claim_entry(signature, message, size, key, &known)->result = result;
    return result;
}

int __wrap_crypto_sign_verify_detached(const unsigned char *signature,
                                       const unsigned char *message, unsigned long long size,
                                       const unsigned char *key)
{
    bool known;
    struct verification *entry = claim_entry(signature, message, size, key, &known);

    if (!known)
        entry->result = __real_crypto_sign_verify_detached(signature, message, size, key);
    return entry->result;
}
