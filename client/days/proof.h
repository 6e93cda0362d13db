/* SPDX-License-Identifier: MPL-2.0 */
/* proof.h - Check a voter's proof against the roll that the voter's chapter signed.
 *
 * `roll check` and the web UI share this module. */
#ifndef CHAPTERCTL_PROOF_H
#define CHAPTERCTL_PROOF_H

#include "client/session/session.h"
#include "proto/members/certificate.h"

#define PROOF_OTHER_DAY "the proof and the certificate are for different dates"

/* Check a proof against a certificate or, if that is NULL, against the local node.  An invalid
 * proof is no failure.  *out_verdict is what `roll check --json` prints. */
enum exit_code proof_check(struct session *session, const char *proof,
                           const struct certificate *certificate,
                           json_t **out_verdict) MUST_CHECK;

#endif
