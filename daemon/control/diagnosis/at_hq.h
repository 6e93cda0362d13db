/* SPDX-License-Identifier: MPL-2.0 */
/* at_hq.h - which changes of this chapter HQ lacks, since when and why. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_AT_HQ_H
#define CHAPTERD_CONTROL_DIAGNOSIS_AT_HQ_H

#include <stdbool.h>

struct finding;
struct mp_writer;
struct node;

/* Does HQ lack changes for longer than news of them take?  If so, why. */
bool at_hq_find(const struct node *node, struct finding *out);
/* For `status`: a map, or nil at HQ. */
void at_hq_write(struct mp_writer *writer, const struct node *node);

#endif
