/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.h - a certificate as a file, checked without a daemon. */
#ifndef CHAPTERCTL_CERTIFICATE_H
#define CHAPTERCTL_CERTIFICATE_H

#include "client/session/session.h"
#include "proto/certificate.h"

struct checked {
    const char *problem; /* NULL: it is valid, and all below is there */
    bool compared; /* its federation is the one that was named, or that of the node at hand */
    char federation[2 * HASH_SIZE + 1];
    char sha256[2 * HASH_SIZE + 1];
    struct certificate certificate;
};

/* fingerprint may be NULL.  Not EXIT_OK, after a report, if there was nothing to check. */
enum exit_code certificate_check_file(const struct session *session, const char *path,
                                      const char *fingerprint, struct checked *out) MUST_CHECK;
/* Says so, if nothing tells that the federation is the one that is meant. */
void certificate_print_doubt(const struct checked *checked);

#endif
