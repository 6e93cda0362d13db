/* SPDX-License-Identifier: MPL-2.0 */
/* day_fuzz.c - any bytes as a tally, a day, a certificate, shares and a roll's line. */
#include "proto/members/bill.h"
#include "proto/members/certificate.h"
#include "proto/members/roll.h"
#include "tests/fuzz/fuzz.h"

#include <sodium.h>

static void try_line(struct slice bytes)
{
    static const uint8_t no_root[HASH_SIZE];
    char text[ROLL_LINE_SIZE] = "chapterdroll1.";
    char again[ROLL_LINE_SIZE];
    const size_t lead = strlen(text);
    struct roll_line line;

    if (bytes.size > (sizeof text - lead - 1) / 4 * 3)
        return;
    sodium_bin2base64(text + lead, sizeof text - lead, bytes.data, bytes.size,
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
    if (roll_line_parse(slice_of_text(text), &line) != NULL)
        return;
    roll_line_format(&line, again);
    ASSERT(strcmp(text, again) == 0);
    ASSERT(!roll_line_proves(&line, (uint64_t)line.number + 1, no_root));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct certificate certificate;
    static struct tally_record record;
    static struct day day;
    struct breakdown members;
    struct bill bill;
    const struct slice bytes = slice_of(data, size);

    if (tally_record_read(bytes, &record) == OK) {
        ASSERT(record.tally.active[0] == record.figures.by_status[0][MEMBER_ACTIVE - 1]);
        ASSERT(bill_compute(&(struct day_terms){ .paid_up = true }, &record.claimed, &bill));
        ASSERT(kinds_sum(bill.billed) + bill.not_billed + bill.elsewhere ==
               kinds_sum(record.tally.active));
    }
    if (day_read(bytes, &day) == OK) {
        breakdown_by_kind(day.result.active, &members);
        ASSERT(!bill_compute(&day.result.terms, &members, &bill) ||
               bill.amount <= DAY_DUES_MAX);
    }
    if (certificate_check(bytes, &certificate) ==
        NULL) /* nobody but the example's keys signs */
        ASSERT(kinds_sum(certificate.result.active) == 9);
    members = (struct breakdown){ .known = true };
    if (share_apply(bytes, "fr", size % 2, &members))
        ASSERT(members.count <= 1 + CLASSES_MAX);
    try_line(bytes);
    return 0;
}
