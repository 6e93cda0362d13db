/* SPDX-License-Identifier: MPL-2.0 */
/* roll.h - Build an election's list of voters (the roll), and check that a member is on it.
 *
 * A roll is a Merkle tree (RFC 6962, 2.1) with one random token per eligible member.  The
 * chapter signs the root.  Each member gets a proof, one line of text ("line" in identifiers)
 * that shows that the member is on the roll but does not reveal a name.  daemon/days/rolls.c
 * builds rolls, and chapterctl checks proofs (PROTOCOL.md, section 23). */
#ifndef CHAPTERD_ROLL_H
#define CHAPTERD_ROLL_H

#include "proto/members/tally.h"

#define ROLL_TOKEN_SIZE 32
#define ROLL_PATH_MAX 32
#define ROLL_LINE_SIZE 1600

struct roll_line {
    int32_t date;
    char code[CODE_SIZE];
    uint32_t number; /* the position on the roll, from 1 */
    enum member_kind kind;
    uint8_t token[ROLL_TOKEN_SIZE];
    size_t steps;
    uint8_t path[ROLL_PATH_MAX][HASH_SIZE];
};

void roll_leaf(enum member_kind kind, const uint8_t token[ROLL_TOKEN_SIZE],
               uint8_t out_leaf[HASH_SIZE]);
/* Reduce count hashes to their root, in hashes[0].  That element must exist even if count is 0.
 * If line is not NULL, append the path of the hash at index to line->path. */
void roll_fold(uint8_t (*hashes)[HASH_SIZE], size_t count, size_t index,
               struct roll_line *line);
/* Return whether the proof leads to root, in a roll of `size` members. */
bool roll_line_proves(const struct roll_line *line, uint64_t size,
                      const uint8_t root[HASH_SIZE]);

void roll_line_format(const struct roll_line *line, char out[ROLL_LINE_SIZE]);
/* Parse a proof, ignoring white space.  Returns NULL, or a description of the problem. */
const char *roll_line_parse(struct slice text, struct roll_line *out);

#endif
