/* SPDX-License-Identifier: MPL-2.0 */
/* parse.h - Decode a control request and check its command and arguments.
 *
 * server.c calls the parser for every message on the control socket, before it runs the
 * command.  proto/CONTROL.md specifies the format. */
#ifndef CHAPTERD_CONTROL_PARSE_H
#define CHAPTERD_CONTROL_PARSE_H

#include "chapterd/status.h"

struct request;

/* Parse request->bytes.  On failure, the request holds the error message and the remedy. */
enum status parse_request(struct request *request) MUST_CHECK;

#endif
