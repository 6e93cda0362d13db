/* SPDX-License-Identifier: MPL-2.0 */
/* proof.c - Check a voter's proof against the roll that the voter's chapter signed. */
#include "client/days/proof.h"

#include "client/output/json.h"
#include "proto/base/date.h"
#include "proto/members/roll.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <string.h>

/* The signed roll for a proof's chapter and date. */
struct signed_roll {
    const char *problem; /* NULL if no problem has been found */
    bool found;
    bool closed;
    uint64_t size;
    uint8_t root[HASH_SIZE];
};

static void find_in_certificate(const struct certificate *certificate,
                                const struct roll_line *line, struct signed_roll *out)
{
    if (certificate->result.terms.date != line->date)
        out->problem = PROOF_OTHER_DAY;
    out->closed = true;
    for (size_t i = 0; i < certificate->result.count; i++) {
        const struct tally *tally = &certificate->tallies[i];

        if (strcmp(tally->code, line->code) != 0)
            continue;
        out->found = tally->has_roll;
        out->size = kinds_sum(tally->active);
        memcpy(out->root, tally->roll, HASH_SIZE);
    }
}

static enum exit_code find_at_node(struct session *session, const struct roll_line *line,
                                   struct signed_roll *out)
{
    char date[DATE_TEXT_SIZE];
    json_auto_t *day =
        session_look_up(session, "days.show", "date", date_format(line->date, date));
    const json_t *chapters = json_object_get(day, "chapters");
    json_auto_t *nothing = json_object();

    /* An unknown date makes the proof invalid, but an unreachable daemon is an error.  A second
     * request tells the two apart. */
    if (day == NULL)
        return session_request(session, "days.list", nothing, &day);
    out->closed = json_flag(day, "closed");
    JSON_FOR_EACH (chapter, chapters) {
        const char *root = json_text(chapter, "roll");

        if (strcmp(json_text(chapter, "chapter"), line->code) != 0)
            continue;
        out->found = root[0] != '\0' && sodium_hex2bin(out->root, HASH_SIZE, root, strlen(root),
                                                       NULL, NULL, NULL) == 0;
        out->size = (uint64_t)json_count(chapter, "memberships");
    }
    return EXIT_OK;
}

static json_t *verdict_of(const struct roll_line *line, const struct signed_roll *roll)
{
    char date[DATE_TEXT_SIZE];

    if (roll->problem != NULL)
        return json_pack("{sbss}", "valid", false, "problem", roll->problem);
    return json_pack("{sbsnsssssssIsIsb}", "valid", true, "problem", "date",
                     date_format(line->date, date), "chapter", line->code, "kind",
                     member_kind_name(line->kind), "number", (json_int_t)line->number, "of",
                     (json_int_t)roll->size, "closed", roll->closed);
}

enum exit_code proof_check(struct session *session, const char *proof,
                           const struct certificate *certificate, json_t **out_verdict)
{
    struct signed_roll roll = { .problem = NULL };
    struct roll_line line;
    enum exit_code code;

    roll.problem = roll_line_parse(slice_of_text(proof), &line);
    if (roll.problem == NULL && certificate != NULL)
        find_in_certificate(certificate, &line, &roll);
    else if (roll.problem == NULL && (code = find_at_node(session, &line, &roll)) != EXIT_OK)
        return code;
    if (roll.problem == NULL && !roll.found)
        roll.problem = "no signed voter roll was found for its chapter and date";
    if (roll.problem == NULL && !roll_line_proves(&line, roll.size, roll.root))
        roll.problem = "it is not on the voter roll that its chapter signed";
    *out_verdict = verdict_of(&line, &roll);
    return EXIT_OK;
}
