/* SPDX-License-Identifier: MPL-2.0 */
/* memo.c - Keep the texts in a direct-mapped cache. */
#include "client/import/memo.h"

#define MISSES_MAX 4096 /* such a column would only displace the values of the others */

static uint64_t load(const uint8_t *data, size_t size)
{
    uint64_t word = 0;

    memcpy(&word, data, size);
    return word;
}

/* Return the start, the middle or the end of a text, for a part of 0, 1 or 2. */
static inline uint64_t word_of(struct slice text, size_t part)
{
    return text.size >= 8   ? load(text.data + (text.size - 8) * part / 2, 8)
           : text.size >= 4 ? load(text.data + (text.size - 4) * part / 2, 4)
                            : text.data[(text.size - 1) * part / 2];
}

static uint8_t *find(struct memo *memo, size_t column, struct slice text)
{
    const uint64_t start = word_of(text, 0);
    const uint64_t middle = word_of(text, 1);
    const uint64_t end = word_of(text, 2);
    const uint32_t tag = (uint32_t)(column << 8 | text.size);
    const uint64_t hash =
        (((start * 257 + middle) * 257 + end) * 257 + tag) * 0x9e3779b97f4a7c15u;
    struct memo_entry *entry = &memo->entries[hash >> (64 - MEMO_BITS)];

    if (entry->column_and_size == tag && entry->words[0] == start &&
        entry->words[1] == middle && entry->words[2] == end) {
        memo->misses[column] -= memo->misses[column] > 0;
    } else {
        memo->misses[column]++;
        *entry = (struct memo_entry){ { start, middle, end }, tag, 0 };
    }
    return &entry->result;
}

uint8_t *memo_of(struct memo *memo, size_t column, struct slice text)
{
    if (memo->misses[column] < MISSES_MAX && text.size > 0 &&
        text.size <= sizeof memo->entries[0].words)
        return find(memo, column, text);
    memo->forgotten = 0;
    return &memo->forgotten;
}
