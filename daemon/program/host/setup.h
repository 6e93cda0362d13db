/* SPDX-License-Identifier: MPL-2.0 */
/* setup.h - Store the domain under which the hosted chapters are served.
 *
 * `chapterd host setup` writes the domain to a file.  The other `host` commands and the web
 * UI's unit read that file. */
#ifndef CHAPTERD_PROGRAM_HOST_SETUP_H
#define CHAPTERD_PROGRAM_HOST_SETUP_H

#include <stdbool.h>

#define SETUP_DOMAIN_SIZE 100
#define SETUP_ADDRESS_SIZE 128
#define SETUP_SCHEME "https://"

/* Format the address of a chapter's web UI.  Prints an error and returns false if no valid
 * domain is stored. */
bool setup_address(const char *name, char out_address[SETUP_ADDRESS_SIZE]);

#endif
