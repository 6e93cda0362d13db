/* SPDX-License-Identifier: MPL-2.0 */
/* chosen_node.h - Make suggested commands act on the node that the user chose with -s or --dir.
 *
 * main() calls this once, before it runs the command. */
#ifndef CHAPTERCTL_CHOSEN_NODE_H
#define CHAPTERCTL_CHOSEN_NODE_H

#include "client/base/options.h"

/* The options must stay valid until the program ends. */
void chosen_node_advise_for(const struct options *options);

#endif
