/* SPDX-License-Identifier: MPL-2.0 */
/* checked.h - Verify a certificate and describe what it certifies.
 *
 * The certificate commands and the web UI share this module, so that both report only what the
 * signed bytes contain. */
#ifndef CHAPTERCTL_CHECKED_H
#define CHAPTERCTL_CHECKED_H

#include "client/session/session.h"
#include "proto/members/certificate.h"

struct checked {
    const char *problem; /* NULL if the certificate is valid and the fields below are set */
    bool compared;       /* the federation matches the given fingerprint or the local node's */
    char federation[2 * HASH_SIZE + 1];
    char sha256[2 * HASH_SIZE + 1];
    struct certificate certificate;
};

/* Verify a certificate's signatures and sums.  `bytes` must outlive the result. */
void checked_read(struct slice bytes, struct checked *out);
/* Set `compared` if the local node belongs to the certificate's federation. */
void checked_compare(const struct session *session, struct checked *checked);
/* Check whether a detailed certificate shows a class with one member in a chapter. */
bool checked_singles_out(const struct checked *checked);
/* Describe a certificate, as `certificate --json` prints it. */
json_t *checked_summary(const struct checked *checked);

/* A valid certificate from the local node. */
struct issued {
    json_t *reply; /* of "days.certificate" */
    uint8_t *bytes;
    size_t size;
    struct checked checked;
};

/* Get the certificate of a closed date, and report an error unless it is valid.  Call
 * issued_done() even after a failure. */
enum exit_code issued_get(struct session *session, const char *date, bool detailed,
                          struct issued *out) MUST_CHECK;
void issued_done(struct issued *issued);

#endif
