/* SPDX-License-Identifier: MPL-2.0 */
/* trouble.c - Build the explanation and the remedy for each kind of connection problem.
 *
 * Keep the texts short.  With a host name filled in, they must fit into the 255 bytes that a
 * control reply allows for an error or a remedy. */
#include "proto/trouble.h"

#include "chapterd/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TROUBLE_WORD(name, word, meaning) word,
static const char *const words[] = { TROUBLE_TABLE(TROUBLE_WORD) };
#undef TROUBLE_WORD

enum trouble trouble_of_word(const char *word)
{
    for (int i = 0; i < TROUBLE_COUNT; i++)
        if (strcmp(words[i], word) == 0)
            return (enum trouble)i;
    return TROUBLE_NONE;
}

const char *trouble_word(enum trouble trouble)
{
    return words[trouble];
}

struct parts {
    const char *peer;
    char host[ADDRESS_SIZE];
    const char *at;    /* the IP address, or the host name if there is none */
    unsigned port;     /* the port that has the problem */
    const char *moved; /* a sentence on what to do if the peer has a new address */
};

static void take_apart(const struct trouble_place *place, struct parts *out)
{
    const char *colon = strrchr(place->address, ':');
    const char *host = place->address;
    size_t size = colon != NULL ? (size_t)(colon - host) : strlen(host);

    if (size > 2 && host[0] == '[') {
        host++;
        size -= 2;
    }
    out->peer = place->peer;
    (void)snprintf(out->host, sizeof out->host, "%.*s", (int)size, host);
    out->at = place->at[0] != '\0' ? place->at : out->host;
    out->port = colon != NULL ? (unsigned)strtoul(colon + 1, NULL, 10) + place->second : 0;
    if (place->joining)
        out->moved = "If HQ has a new address, ask for a new token";
    else if (strcmp(place->peer, "hq") == 0)
        out->moved = "If HQ has a new address, run chapterctl hq HOST:PORT here";
    else
        out->moved = "If that node has a new address, update its chapterd.conf";
}

static void explain_name(enum trouble trouble, const struct parts *parts, char *text,
                         char *remedy)
{
    if (trouble == TROUBLE_NAME_SILENT) {
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "the name %s cannot be resolved, because this machine's name server "
                       "does not answer",
                       parts->host);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "getent hosts %s   (If it prints nothing, correct the name server in "
                       "this machine's /etc/resolv.conf. The problem is not at %s.)",
                       parts->host, parts->peer);
        return;
    }
    (void)snprintf(text, TROUBLE_TEXT_SIZE,
                   "the name %s cannot be resolved, because this machine's name server knows "
                   "no address for it",
                   parts->host);
    (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                   "getent hosts %s   (If it prints nothing, the name is wrong or was deleted, "
                   "so contact %s. %s.)",
                   parts->host, parts->peer, parts->moved);
}

static void explain_way(enum trouble trouble, const struct parts *parts, char *text,
                        char *remedy)
{
    switch (trouble) {
    case TROUBLE_HERE:
        (void)snprintf(
            text, TROUBLE_TEXT_SIZE,
            "this machine has too few file descriptors or too little memory to connect to %s",
            parts->peer);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "free -m   (If there is free memory, raise the service's LimitNOFILE "
                       "and restart it.)");
        return;
    case TROUBLE_NO_ROUTE:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "this machine has no route to %s, the address of %s", parts->at,
                       parts->peer);
        (void)snprintf(
            remedy, TROUBLE_TEXT_SIZE,
            "ip route get %s   (If it prints an error, fix this machine's network. If it "
            "prints a route, the other machine is off or a firewall rejects the connection.)",
            parts->at);
        return;
    default: /* TROUBLE_SILENT */
        (void)snprintf(text, TROUBLE_TEXT_SIZE, "nothing answers at %s, port %u", parts->at,
                       parts->port);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "ping -c 3 %s   (If it gets replies, a firewall is blocking port %u. If "
                       "not, that machine or the network is down. %s.)",
                       parts->at, parts->port, parts->moved);
        return;
    }
}

static void explain_peer(enum trouble trouble, const struct parts *parts, char *text,
                         char *remedy)
{
    switch (trouble) {
    case TROUBLE_CLOSED:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "the machine at %s answers, but nothing listens on its port %u. The "
                       "daemon of %s has stopped or has moved",
                       parts->at, parts->port, parts->peer);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "at %s: chapterctl status   (If the daemon does not answer, start it "
                       "with chapterd run --dir DIR. %s.)",
                       parts->peer, parts->moved);
        return;
    case TROUBLE_MUTE:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "the program at %s, port %u accepts the connection but sends nothing. "
                       "It is overloaded or has too many connections",
                       parts->at, parts->port);
        (void)snprintf(
            remedy, TROUBLE_TEXT_SIZE,
            "at %s: chapterctl status   (Also read the log there with journalctl -u chapterd.)",
            parts->peer);
        return;
    case TROUBLE_OTHER_KEY:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "the program at %s, port %u hangs up without proving that it has the "
                       "key of %s. Another node or program uses that port, or a router "
                       "forwards it to a machine that is off",
                       parts->at, parts->port, parts->peer);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "at %s: chapterctl config show   (Check the address. %s.)", parts->peer,
                       parts->moved);
        return;
    default: /* TROUBLE_REFUSED */
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "the node of %s at %s answers but refuses this node's key", parts->peer,
                       parts->at);
        (void)snprintf(
            remedy, TROUBLE_TEXT_SIZE,
            "at %s: chapterctl chapters list   (Check that this chapter is enrolled.)",
            parts->peer);
        return;
    }
}

static const char *brief(enum trouble trouble)
{
    switch (trouble) {
    case TROUBLE_CLOSED:
        return "nothing listens there";
    case TROUBLE_OTHER_KEY:
        return "another program listens there";
    case TROUBLE_MUTE:
        return "the program there sends nothing";
    case TROUBLE_REFUSED:
        return "this node's key is refused there";
    case TROUBLE_NO_ROUTE:
        return "the route to it is blocked";
    default:
        return "nothing answers there";
    }
}

static void explain_visitor(const struct parts *parts, char *text, char *remedy)
{
    (void)snprintf(text, TROUBLE_TEXT_SIZE,
                   "%s can reach port %u of this node but not port %u, which publishes "
                   "updates. It receives them through the first port instead",
                   parts->peer, parts->port - 1, parts->port);
    (void)snprintf(
        remedy, TROUBLE_TEXT_SIZE,
        "ss -ltn 'sport = :%u'   (If it shows LISTEN, open port %u in the same way as port %u, "
        "in this machine's firewall and in the router that forwards the ports.)",
        parts->port, parts->port, parts->port - 1);
}

static void explain_second(enum trouble trouble, const struct parts *parts, char *text,
                           char *remedy)
{
    (void)snprintf(
        text, TROUBLE_TEXT_SIZE,
        "%s is connected at %s, port %u, but port %u cannot be reached (%s). Its updates "
        "arrive through the first port instead, if its version supports that",
        parts->peer, parts->at, parts->port - 1, parts->port, brief(trouble));
    (void)snprintf(
        remedy, TROUBLE_TEXT_SIZE,
        "at %s: ss -ltn 'sport = :%u'   (If it shows LISTEN, open port %u in the same way as "
        "port %u, in that machine's firewall and in the router that forwards the ports.)",
        parts->peer, parts->port, parts->port, parts->port - 1);
}

void trouble_explain(enum trouble trouble, const struct trouble_place *place,
                     char out_text[TROUBLE_TEXT_SIZE], char out_remedy[TROUBLE_TEXT_SIZE])
{
    struct parts parts;

    out_text[0] = out_remedy[0] = '\0';
    take_apart(place, &parts);
    if (trouble == TROUBLE_NONE)
        return;
    if (trouble == TROUBLE_ONE_PORT)
        explain_visitor(&parts, out_text, out_remedy);
    else if (place->second)
        explain_second(trouble, &parts, out_text, out_remedy);
    else if (trouble == TROUBLE_NO_NAME || trouble == TROUBLE_NAME_SILENT)
        explain_name(trouble, &parts, out_text, out_remedy);
    else if (trouble == TROUBLE_HERE || trouble == TROUBLE_NO_ROUTE ||
             trouble == TROUBLE_SILENT)
        explain_way(trouble, &parts, out_text, out_remedy);
    else
        explain_peer(trouble, &parts, out_text, out_remedy);
}
