/* SPDX-License-Identifier: MPL-2.0 */
/* enrol.c - Connect to HQ for `chapterd join`, ask to be enrolled and wait for the answer.
 *
 * The request may be sent more than once, because HQ gives the same answer to the same keys
 * (R16.8). */
#include "daemon/program/enrol.h"

#include "daemon/io/clock.h"
#include "daemon/io/identity.h"
#include "daemon/io/proxy/handshake.h"
#include "daemon/io/transport.h"
#include "daemon/io/transport/proxy.h"
#include "daemon/io/transport/reach.h"
#include "daemon/program/command.h"
#include "proto/token.h"
#include "proto/trouble.h"

#include <sodium.h>
#include <string.h>
#include <unistd.h>

#define LOOK_MS 15000        /* to resolve a name and try its addresses */
#define CONNECT_MS 10000     /* for each address; TCP tries four times meanwhile */
#define PHASE_MS 15000       /* to connect, and again to get HQ's answer */
#define PHASE_ROUND_TRIPS 20 /* added to each phase */
#define ROUND_TRIP_MS_MAX 2000
#define TALK_MS_MAX 180000   /* for both phases, on a line that keeps failing */
#define ASK_AGAIN_MS 1000    /* HQ may ignore requests that come too fast (R16.5) */
#define NOT_NOW_PAUSE_MS 700 /* HQ enrolls one chapter per turn */
#define APPROVAL_PAUSE_S 3   /* between requests while HQ's operator decides */

/* --- reachable at all? -------------------------------------------------------------------- */

/* Probe an address, or the port after it if `second` is set, and return what is wrong. */
static enum trouble look(const char *text, bool second, char out_at[NUMERIC_SIZE])
{
    struct reach_answer answer = { .trouble = TROUBLE_HERE };
    struct reach *reach;
    char host[ADDRESS_SIZE];
    uint16_t port;

    if (address_parse(text, host, sizeof host, &port) == OK &&
        (reach = reach_ask_within(host, (uint16_t)(port + second), 0, CONNECT_MS)) != NULL) {
        const bool proxied = proxy_for(host) != NULL;

        (void)reach_wait(reach, LOOK_MS + (proxied ? PROXY_ANSWER_MS : 0), &answer);
        reach_forget(&reach);
        if (proxied) {
            answer.trouble = proxy_trouble(answer.trouble);
            proxy_name(answer.address, sizeof answer.address);
        }
    }
    memcpy(out_at, answer.address, sizeof answer.address);
    return answer.trouble;
}

/* Return true if a connection to the address succeeds. */
static bool probe(const char *text, struct enrol_report *report)
{
    report->outcome = OUTCOME_UNREACHABLE;
    report->trouble = look(text, false, report->at);
    return report->trouble == TROUBLE_NONE;
}

bool enrol_probe(const struct token *token, struct enrol_report *out_report)
{
    struct enrol_report best = { .outcome = OUTCOME_UNREACHABLE };

    for (size_t i = 0; i < token->address_count; i++) {
        struct enrol_report report = { .address = i };

        if (probe(token->address[i], &report))
            return true;
        if (i == 0 || report.trouble > best.trouble)
            best = report;
    }
    *out_report = best;
    return false;
}

/* --- ask ---------------------------------------------------------------------------------- */

static bool admit_nobody(void *context, enum transport_port port, const uint8_t key[KEY_SIZE])
{
    (void)context;
    (void)port;
    (void)key;
    return false;
}

struct talk {
    struct transport *transport;
    transport_link link;
    struct slice message;
    bool up;
    bool asked; /* the connection to HQ was up at least once */
    int64_t ask_at_ms;
    int64_t phase_ms;
    int64_t deadline_ms; /* of the current phase */
    int64_t end_ms;
    struct enrol_report *report;
};

bool enrol_is_full(const struct wire_enrolled *answer)
{
    return answer->result == ENROL_NOT_NOW && answer->roster_epoch == 0 &&
           answer->roster_seq != ENROL_WHY_UNSAID;
}

/* Handle one transport message.  Returns true when the exchange is over. */
static bool on_message(struct talk *talk, const struct transport_message *message, int64_t now)
{
    struct wire_enrolled answer;

    switch (message->kind) {
    case TRANSPORT_UP:
        if (!talk->asked || talk->report->outcome != OUTCOME_ANSWERED)
            talk->deadline_ms = now + talk->phase_ms;
        talk->report->trouble = TROUBLE_NONE;
        talk->up = talk->asked = true;
        talk->ask_at_ms = now;
        return false;
    case TRANSPORT_DOWN:
        talk->up = false;
        return false;
    case TRANSPORT_DENIED:
        talk->report->outcome = OUTCOME_DENIED;
        return true;
    case TRANSPORT_TROUBLE:
        if (message->port != PORT_ROUTER)
            return false;
        talk->report->trouble = message->trouble;
        if (message->from != NULL)
            (void)slice_copy_text(slice_of_text(message->from), talk->report->at, NUMERIC_SIZE);
        return false;
    case TRANSPORT_PEER:
        if (wire_read_enrolled(message->data, &answer) != OK)
            return false;
        talk->report->outcome = OUTCOME_ANSWERED;
        talk->report->answer = answer;
        talk->ask_at_ms = now + NOT_NOW_PAUSE_MS + randombytes_uniform(NOT_NOW_PAUSE_MS);
        return answer.result != ENROL_NOT_NOW || enrol_is_full(&answer);
    default:
        return false;
    }
}

/* Check whether the last request has yet to reach HQ's machine. */
static bool is_sending(const struct talk *talk)
{
    struct transport_traffic traffic;

    return transport_traffic(talk->transport, talk->link, false, &traffic) &&
           traffic.unsent > 0;
}

/* Check whether the delay is the line's and not HQ's. The address has just accepted a
 * connection, so silence means that packets are being lost. */
static bool is_line_slow(const struct talk *talk)
{
    const enum trouble trouble = talk->report->trouble;

    return talk->up ? is_sending(talk) : trouble == TROUBLE_NONE || trouble == TROUBLE_SILENT;
}

static enum status talk_until_over(struct talk *talk)
{
    for (;;) {
        struct transport_message message;
        int64_t now = clock_monotonic_ms();
        int64_t due;
        enum status status;

        while ((status = transport_receive(talk->transport, &message)) == OK)
            if (on_message(talk, &message, now))
                return OK;
        if (status != AGAIN)
            return status;
        if (now >= talk->deadline_ms && is_line_slow(talk))
            talk->deadline_ms = now + talk->phase_ms;
        if (talk->up && now >= talk->ask_at_ms) {
            if (!is_sending(talk))
                (void)transport_send(talk->transport, talk->link, talk->message);
            /* A random delay keeps chapters that join together from colliding repeatedly. */
            talk->ask_at_ms = now + ASK_AGAIN_MS + randombytes_uniform(2 * ASK_AGAIN_MS);
        }
        if (now >= talk->deadline_ms || now >= talk->end_ms)
            return OK;
        due = talk->up && talk->ask_at_ms < talk->deadline_ms ? talk->ask_at_ms
                                                              : talk->deadline_ms;
        status = transport_wait(talk->transport, due - now);
        if (status != OK && status != TIMEOUT && status != AGAIN)
            return status;
    }
}

static void close_transport(struct transport **transport)
{
    if (*transport != NULL)
        transport_close(transport);
}

static enum status ask_at(const struct token *token, size_t index,
                          const struct identity *identity, struct slice message,
                          int64_t round_trip_ms, struct enrol_report *report)
{
    CLEANUP(close_transport) struct transport *transport = NULL;
    struct transport_config config = { .admit = admit_nobody };
    struct talk talk = { .message = message, .report = report };
    char host[ADDRESS_SIZE];
    uint16_t port;
    enum status status;

    memcpy(config.curve_public, identity->curve_public, KEY_SIZE);
    memcpy(config.curve_secret, identity->curve_secret, KEY_SIZE);
    status = transport_open(&config, &transport);
    sodium_memzero(config.curve_secret, sizeof config.curve_secret);
    if (status != OK ||
        (status = address_parse(token->address[index], host, sizeof host, &port)) != OK ||
        (status = transport_dial(transport, token->hq_curve_key, host, port, &talk.link)) != OK)
        return status;
    talk.transport = transport;
    talk.phase_ms =
        PHASE_MS + PHASE_ROUND_TRIPS *
                       (round_trip_ms < ROUND_TRIP_MS_MAX ? round_trip_ms : ROUND_TRIP_MS_MAX);
    talk.deadline_ms = clock_monotonic_ms() + talk.phase_ms;
    talk.end_ms = clock_monotonic_ms() + TALK_MS_MAX;
    report->outcome = OUTCOME_NOT_HQ;
    status = talk_until_over(&talk);
    if (report->outcome != OUTCOME_NOT_HQ)
        return status;
    if (talk.asked) {
        report->outcome = OUTCOME_SILENT;
    } else if (is_line_slow(&talk)) {
        report->outcome = OUTCOME_UNREACHABLE;
        report->trouble = proxy_for(host) != NULL ? TROUBLE_PROXY_DOWN : TROUBLE_SILENT;
    }
    return status;
}

static void ask(const struct token *token, const struct identity *identity,
                const char *advertise, bool silently, struct enrol_report *out_report)
{
    uint8_t bytes[ENROL_SIZE_MAX];
    struct wire_enrol enrol = { .version = PROTOCOL_VERSION };
    struct enrol_report best = { .outcome = OUTCOME_UNREACHABLE };
    struct mp_writer writer;

    memcpy(enrol.secret, token->secret, sizeof enrol.secret);
    memcpy(enrol.code, token->code, sizeof enrol.code);
    memcpy(enrol.sign_key, identity->sign.public_key, KEY_SIZE);
    memcpy(enrol.curve_key, identity->curve_public, KEY_SIZE);
    memcpy(enrol.address, advertise, strlen(advertise) + 1);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_enrol(&writer, &enrol, &identity->sign);
    sodium_memzero(enrol.secret, sizeof enrol.secret);
    ASSERT(writer.status == OK); /* every part has a size limit */
    for (size_t i = 0; i < token->address_count && best.outcome != OUTCOME_ANSWERED; i++) {
        struct enrol_report report = { .address = i };
        const int64_t began_ms = clock_monotonic_ms();

        if (probe(token->address[i], &report)) {
            if (!silently)
                command_note("Contacting HQ at %s...", token->address[i]);
            report.status = ask_at(token, i, identity, mp_writer_bytes(&writer),
                                   clock_monotonic_ms() - began_ms, &report);
            if (report.status != OK)
                report.outcome = OUTCOME_FAILED;
        }
        if (i == 0 || report.outcome > best.outcome ||
            (report.outcome == best.outcome && report.trouble > best.trouble))
            best = report;
    }
    if (best.outcome == OUTCOME_ANSWERED)
        best.trouble = trouble_second_is_expected(TROUBLE_SILENT, token->address[best.address])
                           ? TROUBLE_NONE /* do not wait for a port that need not answer */
                           : look(token->address[best.address], true, best.at);
    sodium_memzero(bytes, sizeof bytes);
    *out_report = best;
}

void enrol_ask(const struct token *token, const struct identity *identity,
               const char *advertise, struct enrol_report *out_report)
{
    ask(token, identity, advertise, false, out_report);
}

/* Decide whether to keep waiting.  If HQ has revoked the invitation, it gives a different
 * answer or stops admitting unknown keys. */
static bool may_be_approved(const struct token *token, const struct enrol_report *report)
{
    switch (report->outcome) {
    case OUTCOME_ANSWERED:
        return report->answer.result == ENROL_WAITING ||
               (report->answer.result == ENROL_NOT_NOW && !enrol_is_full(&report->answer));
    case OUTCOME_DENIED:
    case OUTCOME_FAILED:
        return false;
    default: /* HQ is offline or starting */
        return clock_wall_s() < token->expires;
    }
}

void enrol_ask_until_approved(const struct token *token, const struct identity *identity,
                              const char *advertise, struct enrol_report *out_report)
{
    char key[2 * KEY_SIZE + 1];

    ask(token, identity, advertise, false, out_report);
    if (out_report->outcome != OUTCOME_ANSWERED || out_report->answer.result != ENROL_WAITING)
        return;
    hex_format(identity->curve_public, KEY_SIZE, key);
    command_note("Waiting for HQ to approve this chapter.");
    command_remedy("ask HQ to run chapterctl invite list, to check that it shows the key "
                   "below, and then to run chapterctl invite approve ID");
    command_remedy("this chapter's key: %s", key);
    do {
        (void)sleep(APPROVAL_PAUSE_S);
        ask(token, identity, advertise, true, out_report);
    } while (may_be_approved(token, out_report));
}
