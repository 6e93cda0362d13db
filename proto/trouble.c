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

#define HTTPS_PORT 443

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

bool trouble_is_of_proxy(enum trouble trouble)
{
    return trouble >= TROUBLE_PROXY_FILE && trouble <= TROUBLE_PROXY_CUT;
}

bool trouble_is_at_proxy(enum trouble trouble)
{
    return trouble >= TROUBLE_PROXY_FILE && trouble <= TROUBLE_PROXY_FORBIDS;
}

bool trouble_second_is_expected(enum trouble trouble, const char *address)
{
    const char *colon = strrchr(address, ':');

    return trouble == TROUBLE_PROXY_FORBIDS ||
           (colon != NULL && strtoul(colon + 1, NULL, 10) == HTTPS_PORT);
}

struct parts {
    const char *peer;
    char host[ADDRESS_SIZE];
    const char *at;    /* the IP address, or the host name if there is none */
    unsigned port;     /* the port that has the problem */
    const char *moved; /* a sentence on what to do if the peer has a new address */
};

static void take_apart(enum trouble trouble, const struct trouble_place *place,
                       struct parts *out)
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
    out->at = place->at[0] != '\0' && !trouble_is_of_proxy(trouble) ? place->at : out->host;
    out->port = colon != NULL ? (unsigned)strtoul(colon + 1, NULL, 10) + place->second : 0;
    if (place->joining)
        out->moved = trouble == TROUBLE_OTHER_KEY
                         ? "If HQ has a new address or new keys, ask for a new token"
                         : "If HQ has a new address, ask for a new token";
    else if (strcmp(place->peer, "hq") == 0 && trouble == TROUBLE_OTHER_KEY)
        out->moved = "If HQ has a new address, run chapterctl hq HOST:PORT here. If it has new "
                     "keys, ask for its key line and run chapterctl hq LINE";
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

/* --- proxies ------------------------------------------------------------------------------ */

/* Explain a problem with logging in.  `proxy` is "the proxy", followed by its address. */
static void explain_login(enum trouble trouble, bool joining, const char *proxy, char *text,
                          char *remedy)
{
    const char *advice;

    switch (trouble) {
    case TROUBLE_PROXY_FILE:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "the file with the user name and password for %s cannot be read or is "
                       "not in the format USER:PASSWORD",
                       proxy);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "chapterd check-config --dir DIR   (Run it as the daemon's user to see "
                       "the cause. The daemon reads a corrected file by itself.)");
        return;
    case TROUBLE_PROXY_METHOD:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "%s requires a way to log in that chapterd does not support, such as "
                       "NTLM, Kerberos or Digest",
                       proxy);
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "man chapterd   (See PROXIES. Ask the proxy's administrator to allow "
                       "Basic authentication or to exempt this machine, or use a local relay "
                       "such as cntlm.)");
        return;
    case TROUBLE_PROXY_LOGIN:
        (void)snprintf(text, TROUBLE_TEXT_SIZE, "%s requires a user name and password", proxy);
        advice = joining ? "Put USER:PASSWORD in FILE, and keep the other options"
                         : "Put USER:PASSWORD in a file, set proxy_credentials = FILE in "
                           "chapterd.conf and restart the daemon";
        break;
    default: /* TROUBLE_PROXY_PASSWORD */
        (void)snprintf(text, TROUBLE_TEXT_SIZE, "%s rejects the user name or password", proxy);
        advice = joining ? "Put the correct USER:PASSWORD in FILE, and keep the other options. "
                           "Repeated failures may lock the account"
                         : "Correct USER:PASSWORD in the file that proxy_credentials names. "
                           "The daemon tries a changed file by itself";
        break;
    }
    (void)snprintf(remedy, TROUBLE_TEXT_SIZE, "%s   (%s.)",
                   joining ? "chapterd join TOKEN --proxy-credentials FILE"
                           : "chapterctl config show",
                   advice);
}

/* Explain why no proxy answers at the configured address. */
static void explain_no_proxy(enum trouble trouble, bool joining, const char *proxy, char *text,
                             char *remedy)
{
    (void)snprintf(text, TROUBLE_TEXT_SIZE, "%s %s", proxy,
                   trouble == TROUBLE_PROXY_NO_NAME
                       ? "cannot be reached, because this machine cannot resolve its name"
                   : trouble == TROUBLE_PROXY_DOWN
                       ? "cannot be reached. It is down, or its address or port is wrong"
                       : "does not answer like a proxy. Another program uses that port, or "
                         "the proxy is of another kind (http://, socks5:// or the unsupported "
                         "https://)");
    (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                   "%s   (Ask the network's administrator for the proxy's address. %s.)",
                   joining ? "chapterd join TOKEN --proxy URL" : "chapterctl config show",
                   joining ? "Keep the other options"
                           : "Correct the line proxy in chapterd.conf, or delete it if this "
                             "network needs no proxy. Then restart the daemon");
}

/* Explain why a working proxy provides no connection to the peer. */
static void explain_tunnel(enum trouble trouble, const struct parts *parts, const char *proxy,
                           char *text, char *remedy)
{
    const char *advice = "If the daemon runs, check that its port is open and that the proxy "
                         "can resolve its name";

    switch (trouble) {
    case TROUBLE_PROXY_FORBIDS:
        (void)snprintf(text, TROUBLE_TEXT_SIZE, "%s forbids connections to %s, port %u%s",
                       proxy, parts->host, parts->port,
                       parts->port != HTTPS_PORT ? ". Most proxies allow only port 443" : "");
        (void)snprintf(remedy, TROUBLE_TEXT_SIZE,
                       "man chapterd   (See PROXIES. Ask the proxy's administrator to allow "
                       "this machine to connect to %s, port %u%s.)",
                       parts->host, parts->port,
                       parts->port != HTTPS_PORT ? ", or ask HQ to listen on port 443" : "");
        return;
    case TROUBLE_PROXY_SILENT:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "%s does not answer the request for %s, port %u. Nothing answers there, "
                       "or the proxy is overloaded or is not a proxy",
                       proxy, parts->host, parts->port);
        break;
    case TROUBLE_PROXY_TARGET:
        (void)snprintf(text, TROUBLE_TEXT_SIZE,
                       "%s reports that it cannot connect to %s, port %u", proxy, parts->host,
                       parts->port);
        break;
    default: /* TROUBLE_PROXY_CUT */
        (void)snprintf(
            text, TROUBLE_TEXT_SIZE,
            "%s opens a tunnel to %s, port %u, but %s does not answer in it. Another "
            "program uses that port, or the proxy passes only TLS",
            proxy, parts->host, parts->port, parts->peer);
        advice = "If the daemon runs at that address, ask the proxy's administrator to exempt "
                 "the address from TLS inspection";
        break;
    }
    (void)snprintf(remedy, TROUBLE_TEXT_SIZE, "at %s: chapterctl status   (%s. %s.)",
                   parts->peer, advice, parts->moved);
}

static void explain_proxy(enum trouble trouble, const struct trouble_place *place,
                          const struct parts *parts, char *text, char *remedy)
{
    char proxy[96];

    (void)snprintf(proxy, sizeof proxy, "the proxy%s%s", place->at[0] != '\0' ? " " : "",
                   place->at);
    if (trouble == TROUBLE_PROXY_NO_NAME || trouble == TROUBLE_PROXY_DOWN ||
        trouble == TROUBLE_PROXY_INVALID)
        explain_no_proxy(trouble, place->joining, proxy, text, remedy);
    else if (trouble >= TROUBLE_PROXY_FORBIDS)
        explain_tunnel(trouble, parts, proxy, text, remedy);
    else
        explain_login(trouble, place->joining, proxy, text, remedy);
}

/* --- the second port ---------------------------------------------------------------------- */

static const char *brief(enum trouble trouble)
{
    if (trouble_is_of_proxy(trouble))
        return trouble_is_at_proxy(trouble) ? "the proxy provides no second connection"
                                            : "the proxy gets no answer there";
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
    take_apart(trouble, place, &parts);
    if (trouble == TROUBLE_NONE)
        return;
    if (place->second && trouble_is_at_proxy(trouble)) {
        char unused[TROUBLE_TEXT_SIZE];

        explain_second(trouble, &parts, out_text, unused);
        explain_proxy(trouble, place, &parts, unused, out_remedy);
        return;
    }
    if (trouble == TROUBLE_ONE_PORT)
        explain_visitor(&parts, out_text, out_remedy);
    else if (place->second)
        explain_second(trouble, &parts, out_text, out_remedy);
    else if (trouble_is_of_proxy(trouble))
        explain_proxy(trouble, place, &parts, out_text, out_remedy);
    else if (trouble == TROUBLE_NO_NAME || trouble == TROUBLE_NAME_SILENT)
        explain_name(trouble, &parts, out_text, out_remedy);
    else if (trouble == TROUBLE_HERE || trouble == TROUBLE_NO_ROUTE ||
             trouble == TROUBLE_SILENT)
        explain_way(trouble, &parts, out_text, out_remedy);
    else
        explain_peer(trouble, &parts, out_text, out_remedy);
}
