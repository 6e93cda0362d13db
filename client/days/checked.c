/* SPDX-License-Identifier: MPL-2.0 */
/* checked.c - Verify a certificate and describe what it certifies. */
#include "client/days/checked.h"

#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/date.h"
#include "proto/members/bill.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

void checked_read(struct slice bytes, struct checked *out)
{
    uint8_t hash[HASH_SIZE];

    memset(out, 0, sizeof *out);
    out->problem = certificate_check(bytes, &out->certificate);
    crypto_hash_sha256(hash, bytes.data, bytes.size);
    hex_format(hash, HASH_SIZE, out->sha256);
    hex_format(out->certificate.result.federation, HASH_SIZE, out->federation);
}

void checked_compare(const struct session *session, struct checked *checked)
{
    json_auto_t *status = session_look_up(session, "status", "chapter", "hq");

    checked->compared = strcmp(json_text(json_object_get(status, "node"), "federation"),
                               checked->federation) == 0;
}

static json_t *figures_of(const uint32_t active[KINDS])
{
    return json_pack("{sIsIsIsI}", "memberships", (json_int_t)kinds_sum(active), "individuals",
                     (json_int_t)active[KIND_INDIVIDUAL - 1], "organizations",
                     (json_int_t)active[KIND_ORGANIZATION - 1], "affiliates",
                     (json_int_t)active[KIND_AFFILIATE - 1]);
}

static json_t *classes_of(const struct breakdown *breakdown)
{
    json_t *rows = breakdown->known ? json_array() : json_null();

    for (size_t i = 0; i < breakdown->count && breakdown->known; i++) {
        const struct breakdown_line *line = &breakdown->lines[i];
        const json_int_t extra = (json_int_t)breakdown_line_count(line, HQ_LINK_EXTRA);
        json_t *row = json_pack(
            "{ss?sIsIsIsIsI}", "class", line->name[0] != '\0' ? line->name : NULL, "expired",
            (json_int_t)kinds_sum(line->expired), "linked",
            (json_int_t)breakdown_line_count(line, HQ_LINK_HOME) + extra, "billed_elsewhere",
            extra, "members", (json_int_t)breakdown_line_count(line, HQ_LINK_NONE),
            "members_expired", (json_int_t)breakdown_line_expired(line));

        (void)json_object_update_new(row, figures_of(line->active));
        (void)json_array_append_new(rows, row);
    }
    return rows;
}

static json_t *terms_of(const struct day_terms *terms)
{
    const bool has_dues = terms->currency[0] != '\0';
    struct named_rate list[RATES_MAX];
    json_t *rates = has_dues ? json_object() : json_null();
    json_t *no_vote = json_array();
    const size_t count = has_dues ? terms_list_rates(terms, list) : 0;

    for (size_t i = 0; i < count; i++)
        (void)json_object_set_new(rates, list[i].name, json_integer(list[i].rate));
    for (size_t i = 0; i < terms->no_vote.count; i++)
        (void)json_array_append_new(no_vote, json_string(terms->no_vote.list[i].name));
    return json_pack("{ss?sososb}", "currency", has_dues ? terms->currency : NULL, "rates",
                     rates, "no_vote", no_vote, "paid_up", terms->paid_up);
}

/* R23.39: a chapter pays for the members who are on their way to it. */
static bool add_incoming(const struct certificate *certificate, const char *code,
                         struct breakdown *billed)
{
    struct breakdown incoming;
    bool fits = true;

    for (size_t i = 0; i < certificate->result.count; i++) {
        if (strcmp(certificate->tallies[i].into, code) != 0)
            continue;
        (void)certificate_breakdown(certificate, i, &incoming);
        tally_take_paid(&certificate->tallies[i], &certificate->result.terms, &incoming);
        fits &= breakdown_add(billed, &incoming);
    }
    return fits;
}

/* Add the terms, the figures by class and the dues that follow from them. */
static void add_details(const struct certificate *certificate, json_t *summary)
{
    const struct day_terms *terms = &certificate->result.terms;
    struct breakdown sum = { .known = true };

    for (size_t i = 0; i < certificate->result.count; i++) {
        json_t *row = json_array_get(json_object_get(summary, "rows"), i);
        struct breakdown breakdown;
        struct bill bill;

        (void)certificate_breakdown(certificate, i, &breakdown);
        sum.known &= breakdown_add(&sum, &breakdown);
        struct breakdown billed = breakdown;
        const bool is_billed =
            terms->currency[0] != '\0' && bill_applies_to(certificate->tallies[i].code) &&
            certificate->tallies[i].into[0] == '\0' &&
            share_apply(certificate->shares, certificate->tallies[i].code, terms->paid_up,
                        &billed) &&
            add_incoming(certificate, certificate->tallies[i].code, &billed) &&
            bill_compute(terms, &billed, &bill);

        (void)json_object_update_new(
            row, json_pack("{sosIso}", "classes", classes_of(&breakdown), "linked",
                           (json_int_t)breakdown_linked(&breakdown, NULL), "amount",
                           is_billed ? json_integer(bill.amount) : json_null()));
    }
    (void)json_object_update_new(summary, terms_of(terms));
    (void)json_object_set_new(summary, "classes", classes_of(&sum));
    (void)json_object_set_new(summary, "linked", json_integer(certificate->result.linked));
}

bool checked_singles_out(const struct checked *checked)
{
    const struct certificate *certificate = &checked->certificate;
    struct breakdown breakdown;

    for (size_t i = 0; i < certificate->result.count && certificate->result.has_supplement;
         i++) {
        (void)certificate_breakdown(certificate, i, &breakdown);
        for (size_t at = 0; at < breakdown.count; at++)
            if (breakdown.lines[at].name[0] != '\0' &&
                kinds_sum(breakdown.lines[at].active) == 1)
                return true;
    }
    return false;
}

json_t *checked_summary(const struct checked *checked)
{
    const struct certificate *certificate = &checked->certificate;
    const struct day_result *result = &certificate->result;
    json_auto_t *signers = json_array();
    json_auto_t *by_hq = json_array();
    json_auto_t *rows = json_array();
    char date[DATE_TEXT_SIZE];
    json_t *summary;

    if (checked->problem != NULL)
        return json_pack("{sbsssnsnsnsnsns[]}", "valid", false, "problem", checked->problem,
                         "date", "federation", "memberships", "individuals", "chapters",
                         "signed_by");
    for (size_t i = 0; i < result->count; i++) {
        const struct tally *tally = &certificate->tallies[i];
        json_t *row = json_pack("{ssss}", "chapter", tally->code, "counted_by",
                                certificate->by_hq[i] ? "hq" : "chapter");

        (void)json_object_update_new(row, figures_of(tally->active));
        (void)json_array_append_new(rows, row);
        if (tally->into[0] != '\0')
            json_set_text(row, "into", tally->into);
        else if (strcmp(tally->code, "hq") != 0)
            (void)json_array_append_new(certificate->by_hq[i] ? by_hq : signers,
                                        json_string(tally->code));
    }
    summary =
        json_pack("{sbsnsssssssbsssIsOsOsO}", "valid", true, "problem", "date",
                  date_format(result->terms.date, date), "name", certificate->genesis.name,
                  "federation", checked->federation, "federation_compared", checked->compared,
                  "sha256", checked->sha256, "chapters",
                  (json_int_t)json_array_size(signers) + (json_int_t)json_array_size(by_hq),
                  "signed_by", signers, "counted_by_hq", by_hq, "rows", rows);
    (void)json_object_update_new(summary, figures_of(result->active));
    (void)json_object_set_new(summary, "members",
                              certificate->knows_members
                                  ? json_integer((json_int_t)day_result_members(result))
                                  : json_null());
    if (result->has_supplement)
        add_details(certificate, summary);
    return summary;
}

enum exit_code issued_get(struct session *session, const char *date, bool detailed,
                          struct issued *out)
{
    const struct options *options = session_options(session);
    json_auto_t *args = json_pack("{ss}", "date", date);
    const char *text;
    enum exit_code code;

    if (detailed)
        (void)json_object_set_new(args, "detailed", json_true());
    *out = (struct issued){ .bytes = malloc(CERTIFICATE_SIZE_MAX) };
    if (out->bytes == NULL) {
        report_error(options, "run the command again", "out of memory");
        return EXIT_FAILED;
    }
    if ((code = session_request(session, "days.certificate", args, &out->reply)) != EXIT_OK)
        return code;
    text = json_text(out->reply, "certificate");
    if (sodium_base642bin(out->bytes, CERTIFICATE_SIZE_MAX, text, strlen(text), NULL,
                          &out->size, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
        out->size = 0;
    checked_read(slice_of(out->bytes, out->size), &out->checked);
    if (out->checked.problem == NULL)
        return EXIT_OK;
    report_error(
        options,
        "chapterctl days show DATE   to see the figures, then report the problem to HQ",
        "this node's data does not produce a valid certificate: %s", out->checked.problem);
    return EXIT_FAILED;
}

void issued_done(struct issued *issued)
{
    json_decref(issued->reply);
    free(issued->bytes);
}
