/* SPDX-License-Identifier: MPL-2.0 */
/* lanes.c - Add a ChaCha20 keystream to the lanes of a digest.
 *
 * The portable path gets the keystream from libsodium, which uses AVX2 at most.  The AVX-512
 * path computes it here (RFC 8439, 2.3) and adds it directly from the registers. */
#include "proto/lanes.h"

#include <sodium.h>
#include <string.h>

static const uint8_t nonce[crypto_stream_chacha20_NONCEBYTES] = { 0 };

void lanes_add_scalar(uint16_t lanes[DIGEST_LANES], const uint8_t key[LANES_KEY_SIZE], int sign)
{
    uint8_t stream[2 * DIGEST_LANES];

    crypto_stream_chacha20(stream, sizeof stream, nonce, key);
    for (size_t i = 0; i < DIGEST_LANES; i++)
        lanes[i] = (uint16_t)(lanes[i] + sign * (stream[2 * i] | stream[2 * i + 1] << 8));
}

#ifdef __x86_64__
#include <immintrin.h>

#define AVX512 __attribute__((target("avx512f,avx512bw")))
#define INLINED __attribute__((always_inline)) static inline
#define UNROLLED _Pragma("GCC unroll 16") /* so that arrays stay in registers */
#define WORDS 16 /* words per block, and also blocks computed at once */
#define BLOCK_LANES ((size_t)32)

AVX512 INLINED void quarter_round(__m512i x[WORDS], int a, int b, int c, int d)
{
    x[a] = _mm512_add_epi32(x[a], x[b]);
    x[d] = _mm512_rol_epi32(_mm512_xor_si512(x[d], x[a]), 16);
    x[c] = _mm512_add_epi32(x[c], x[d]);
    x[b] = _mm512_rol_epi32(_mm512_xor_si512(x[b], x[c]), 12);
    x[a] = _mm512_add_epi32(x[a], x[b]);
    x[d] = _mm512_rol_epi32(_mm512_xor_si512(x[d], x[a]), 8);
    x[c] = _mm512_add_epi32(x[c], x[d]);
    x[b] = _mm512_rol_epi32(_mm512_xor_si512(x[b], x[c]), 7);
}

/* Each register holds one word of every block.  Four perfect shuffles turn that into one whole
 * block per register. */
AVX512 INLINED void transpose(__m512i x[WORDS])
{
    const __m512i low =
        _mm512_setr_epi32(0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
    const __m512i high = _mm512_add_epi32(low, _mm512_set1_epi32(WORDS / 2));

    UNROLLED
    for (int pass = 0; pass < 4; pass++) {
        __m512i y[WORDS];

        UNROLLED
        for (int i = 0; i < WORDS; i++)
            y[i] = _mm512_permutex2var_epi32(x[i / 2], i % 2 == 0 ? low : high,
                                             x[(i + WORDS) / 2]);
        UNROLLED
        for (int i = 0; i < WORDS; i++)
            x[i] = y[i];
    }
}

AVX512 static void add_blocks(uint16_t *lanes, const uint8_t key[LANES_KEY_SIZE], int first,
                              int sign)
{
    const __m512i counters =
        _mm512_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
    int32_t state[WORDS] = { 0x61707865, 0x3320646e, 0x79622d32, 0x6b206574, [12] = first };
    __m512i x[WORDS];

    memcpy(state + 4, key, LANES_KEY_SIZE);
    UNROLLED
    for (int i = 0; i < WORDS; i++)
        x[i] = _mm512_set1_epi32(state[i]);
    x[12] = _mm512_add_epi32(x[12], counters);
    for (int round = 0; round < 20; round += 2) {
        quarter_round(x, 0, 4, 8, 12);
        quarter_round(x, 1, 5, 9, 13);
        quarter_round(x, 2, 6, 10, 14);
        quarter_round(x, 3, 7, 11, 15);
        quarter_round(x, 0, 5, 10, 15);
        quarter_round(x, 1, 6, 11, 12);
        quarter_round(x, 2, 7, 8, 13);
        quarter_round(x, 3, 4, 9, 14);
    }
    x[12] = _mm512_add_epi32(x[12], counters);
    transpose(x);
    UNROLLED
    for (size_t i = 0; i < WORDS; i++) {
        uint16_t *at = lanes + i * BLOCK_LANES;
        const __m512i block = _mm512_add_epi32(x[i], _mm512_loadu_si512(state));
        const __m512i term = _mm512_mullo_epi16(block, _mm512_set1_epi16((int16_t)sign));

        _mm512_storeu_si512(at, _mm512_add_epi16(_mm512_loadu_si512(at), term));
    }
}
#endif

void lanes_add(uint16_t lanes[DIGEST_LANES], const uint8_t key[LANES_KEY_SIZE], int sign)
{
#ifdef __x86_64__
    if (__builtin_cpu_supports("avx512bw")) {
        add_blocks(lanes, key, 0, sign);
        add_blocks(lanes + WORDS * BLOCK_LANES, key, WORDS, sign);
        return;
    }
#endif
    lanes_add_scalar(lanes, key, sign);
}
