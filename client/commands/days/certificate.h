/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.h - Read and verify a certificate file.
 *
 * A certificate holds the member counts that the chapters and headquarters signed for one date.
 * The commands `certificate` and `roll check --certificate` use this module, which works
 * without a daemon. */
#ifndef CHAPTERCTL_CERTIFICATE_H
#define CHAPTERCTL_CERTIFICATE_H

#include "client/days/checked.h"

/* Check the certificate in a file.  fingerprint may be NULL.  If the file cannot be read or the
 * fingerprint is malformed, report an error and return its exit code.  Otherwise return
 * EXIT_OK, with the verdict in out->problem. */
enum exit_code certificate_check_file(const struct session *session, const char *path,
                                      const char *fingerprint, struct checked *out) MUST_CHECK;
/* Print a caution if the federation's identity has not been confirmed. */
void certificate_print_doubt(const struct checked *checked);

#endif
