/* SPDX-License-Identifier: MPL-2.0 */
/* lanes.h - adds ChaCha20's keystream to the 1,024 lanes of a digest: most of a leaf's cost. */
#ifndef CHAPTERD_PROTO_LANES_H
#define CHAPTERD_PROTO_LANES_H

#include <stdint.h>

#define DIGEST_LANES 1024
#define LANES_KEY_SIZE 32

/* sign is 1 or -1.  With the widest instructions that this processor has. */
void lanes_add(uint16_t lanes[DIGEST_LANES], const uint8_t key[LANES_KEY_SIZE], int sign);
/* The same on any processor. */
void lanes_add_scalar(uint16_t lanes[DIGEST_LANES], const uint8_t key[LANES_KEY_SIZE],
                      int sign);

#endif
