/* SPDX-License-Identifier: MPL-2.0 */
/* lanes.h - Speed up the most expensive step of hashing a chapter's records (digest.h).
 *
 * That step adds a ChaCha20 keystream to an array of 1,024 16-bit sums (lanes).  digest.c calls
 * this module for every record that it hashes, so the module has an AVX-512 implementation. */
#ifndef CHAPTERD_PROTO_LANES_H
#define CHAPTERD_PROTO_LANES_H

#include <stdint.h>

#define DIGEST_LANES 1024
#define LANES_KEY_SIZE 32

/* Add the keystream (sign 1) or subtract it (sign -1).  Uses AVX-512 if it is available. */
void lanes_add(uint16_t lanes[DIGEST_LANES], const uint8_t key[LANES_KEY_SIZE], int sign);
/* Do the same with portable code. */
void lanes_add_scalar(uint16_t lanes[DIGEST_LANES], const uint8_t key[LANES_KEY_SIZE],
                      int sign);

#endif
