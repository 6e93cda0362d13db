/* SPDX-License-Identifier: MPL-2.0 */
/* enrol.h - Ask headquarters (HQ) to enroll this chapter.
 *
 * `chapterd join` calls this module to connect to the addresses in an invitation token, send
 * the chapter's public keys and wait for HQ's answer.  The calls block.  HQ's side of the
 * exchange is in hq/enrol.h. */
#ifndef CHAPTERD_PROGRAM_ENROL_H
#define CHAPTERD_PROGRAM_ENROL_H

#include "daemon/io/transport/reach.h"
#include "proto/wire.h"

struct identity;
struct token;

enum enrol_outcome {
    OUTCOME_UNREACHABLE, /* the outcomes are ordered by how far the attempt got */
    OUTCOME_NOT_HQ,      /* the server did not prove that it has HQ's key */
    OUTCOME_DENIED,      /* HQ currently admits no unknown keys */
    OUTCOME_SILENT,      /* HQ accepted the connection but did not answer */
    OUTCOME_ANSWERED,
    OUTCOME_FAILED /* a local error occurred */
};
struct enrol_report {
    enum enrol_outcome outcome;
    enum status status; /* for OUTCOME_FAILED */
    size_t address;     /* index of the token address that this report is about */
    /* Why HQ cannot be reached or did not prove its key.  For OUTCOME_ANSWERED, why HQ's second
     * port cannot be reached. */
    enum trouble trouble;
    char at[NUMERIC_SIZE]; /* the IP address that was tried */
    struct wire_enrolled answer;
};
/* Return true if HQ's roster or disk is full, so that retrying soon is pointless. */
bool enrol_is_full(const struct wire_enrolled *answer);
/* Return true if any address in the token accepts a connection.  This needs no keys. */
bool enrol_probe(const struct token *token, struct enrol_report *out_report);
/* Send the request to each of HQ's addresses until one answers. */
void enrol_ask(const struct token *token, const struct identity *identity,
               const char *advertise, struct enrol_report *out_report);
/* Do the same as enrol_ask().  If HQ must approve the chapter first, tell the operator and keep
 * asking until HQ decides.  HQ may go offline in the meantime. */
void enrol_ask_until_approved(const struct token *token, const struct identity *identity,
                              const char *advertise, struct enrol_report *out_report);

#endif
