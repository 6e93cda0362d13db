/* SPDX-License-Identifier: MPL-2.0 */
/* roll.h - who was eligible on a day: a Merkle tree (RFC 6962, 2.1) over random tokens, and the
 * line with which a member proves a place in it (PROTOCOL.md, "Days"). */
#ifndef CHAPTERD_ROLL_H
#define CHAPTERD_ROLL_H

#include "proto/tally.h"

#define ROLL_TOKEN_SIZE 32
#define ROLL_PATH_MAX 32
#define ROLL_LINE_SIZE 1600

struct roll_line {
    int32_t date;
    char code[CODE_SIZE];
    uint32_t number; /* from 1 */
    enum member_kind kind;
    uint8_t token[ROLL_TOKEN_SIZE];
    size_t steps;
    uint8_t path[ROLL_PATH_MAX][HASH_SIZE];
};

void roll_leaf(enum member_kind kind, const uint8_t token[ROLL_TOKEN_SIZE],
               uint8_t out_leaf[HASH_SIZE]);
/* Folds count hashes into their root, in hashes[0], which is there even if count is 0.  Unless
 * line is NULL, the path of the one at index is appended to its path. */
void roll_fold(uint8_t (*hashes)[HASH_SIZE], size_t count, size_t index,
               struct roll_line *line);
/* Does the line lead to the root of a roll of so many members? */
bool roll_line_proves(const struct roll_line *line, uint64_t size,
                      const uint8_t root[HASH_SIZE]);

void roll_line_format(const struct roll_line *line, char out[ROLL_LINE_SIZE]);
/* NULL, or what is wrong with it, for people.  White space is ignored. */
const char *roll_line_parse(struct slice text, struct roll_line *out);

#endif
