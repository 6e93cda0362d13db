/* SPDX-License-Identifier: MPL-2.0 */
/* doctor.c - Handle "doctor": look for current and upcoming problems, and suggest fixes.
 *
 * The checks cover the machine, its network and the members.  "status" and "explain" cover
 * the feeds. */
#include "chapterd/version.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/audit_report.h"
#include "daemon/control/diagnosis/backups.h"
#include "daemon/control/diagnosis/cause_own.h"
#include "daemon/control/diagnosis/clock_doubt.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/diagnosis/too_old.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/io/place.h"
#include "daemon/sync/reach_probe.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/words.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MEBIBYTE (1024ull * 1024)
#define ROOM_LEAST (64 * MEBIBYTE)
#define STORE_FULL_PERCENT 80 /* lower than the threshold of the alarm */
#define TEXT_SIZE (PATH_MAX + FINDING_TEXT_SIZE)

struct diagnosis {
    struct node *node;
    char dir[PATH_MAX]; /* the node's directory, as an absolute path */
    struct mp_writer list;
    size_t count;
};

static void diagnosis_done(struct diagnosis *diagnosis)
{
    mp_writer_done(&diagnosis->list);
}

/* Add a finding.  An empty remedy means that the check passed. */
static void tell(struct diagnosis *diagnosis, const char *check, const char *remedy,
                 const char *format, ...) __attribute__((format(printf, 4, 5)));

static void tell(struct diagnosis *diagnosis, const char *check, const char *remedy,
                 const char *format, ...)
{
    char text[TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    const size_t map = mp_map_begin(&diagnosis->list);
    mp_write_key_text(&diagnosis->list, "check", check);
    mp_write_key_bool(&diagnosis->list, "ok", remedy[0] == '\0');
    mp_write_key_text(&diagnosis->list, "remedy", remedy);
    mp_write_key_text(&diagnosis->list, "text", text);
    mp_map_end(&diagnosis->list, map);
    diagnosis->count++;
}

/* --- this machine ------------------------------------------------------------------------- */

static void look_start(struct diagnosis *diagnosis)
{
    const struct node *node = diagnosis->node;
    const char *text;
    const char *remedy;

    if (node->self->config.would_start == NULL)
        return;
    if (node->self->config.would_start(node, true, &text, &remedy))
        tell(diagnosis, "start", "", "the daemon would start again with what is on the disk");
    else
        tell(diagnosis, "start", remedy, "the daemon would not start again: %s", text);
}

static void look_clock(struct diagnosis *diagnosis)
{
    struct finding finding = { .cause = CAUSE_NONE };

    if (cause_own_clock(diagnosis->node, &finding) ||
        clock_doubt_find(diagnosis->node, &finding))
        tell(diagnosis, "clock", finding.remedy, "%s", finding.text);
    else
        tell(diagnosis, "clock", "",
             "the timestamps from other nodes show no problem with this clock");
}

/* Check the owner and permissions of the keys and the member data. */
static void look_files(struct diagnosis *diagnosis)
{
    static const char *const names[] = { "keys", "db" };
    const char *dir = diagnosis->dir;
    char quoted[WORDS_QUOTED_SIZE(PATH_MAX)];
    char remedy[sizeof quoted + 64];
    char path[PATH_MAX];
    bool well = true;

    (void)words_quote(quoted, sizeof quoted, dir);
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        const enum place_fault fault = place_look(dir, names[i], path);

        if (fault == PLACE_OPEN) {
            (void)snprintf(remedy, sizeof remedy, "sudo chmod -R go= %s/%s", quoted, names[i]);
            tell(diagnosis, "files", remedy, "other users have access to %s", path);
        } else if (fault == PLACE_FOREIGN) {
            (void)snprintf(remedy, sizeof remedy, "sudo chown -R %u:%u %s/%s",
                           (unsigned)geteuid(), (unsigned)getegid(), quoted, names[i]);
            tell(diagnosis, "files", remedy,
                 "%s belongs to another user, so the daemon may be unable to open it at its "
                 "next start",
                 path);
        }
        well &= fault == PLACE_FINE;
    }
    if (place_others_write(dir)) {
        (void)snprintf(remedy, sizeof remedy, "sudo chmod go-w %s", quoted);
        tell(diagnosis, "files", remedy, "other users can create files in %s", dir);
        well = false;
    }
    if (well)
        tell(diagnosis, "files", "",
             "only the daemon's user can access the keys and member data");
}

/* Check the free disk space.  An erasure ends by copying the store, so the copy must fit. */
static void look_disk(struct diagnosis *diagnosis, uint64_t used)
{
    const struct node *node = diagnosis->node;
    const uint64_t left = place_free_bytes(diagnosis->dir);
    const uint64_t file = store_file_bytes(node->turn->store);
    char quoted[WORDS_QUOTED_SIZE(PATH_MAX)];
    char remedy[sizeof quoted + 128];

    if (left >= used + ROOM_LEAST) {
        tell(diagnosis, "room", "", "the disk has %llu MiB free, and the store uses %llu MiB",
             (unsigned long long)(left / MEBIBYTE), (unsigned long long)(used / MEBIBYTE));
        return;
    }
    (void)words_quote(quoted, sizeof quoted, diagnosis->dir);
    if (left > used && file > used + ROOM_LEAST)
        (void)snprintf(remedy, sizeof remedy, "chapterctl compact");
    else
        (void)snprintf(remedy, sizeof remedy, "df -h %s   (free another %llu MiB on that disk)",
                       quoted, (unsigned long long)((used + ROOM_LEAST - left) / MEBIBYTE + 1));
    tell(diagnosis, "room", remedy,
         "the disk has only %llu MiB free. Erasing a member needs %llu MiB for a temporary "
         "copy of the store.",
         (unsigned long long)(left / MEBIBYTE),
         (unsigned long long)((used + ROOM_LEAST) / MEBIBYTE));
}

static void look_room(struct diagnosis *diagnosis)
{
    const struct node *node = diagnosis->node;
    const uint64_t used = store_used_bytes(node->turn->store);
    const uint64_t size =
        node->self->config.store_size != 0 ? node->self->config.store_size : STORE_SIZE_DEFAULT;
    const uint64_t larger = size < STORE_SIZE_MAX / 2 ? 2 * size : STORE_SIZE_MAX;
    char remedy[PATH_MAX + 128];

    const enum full_cause cause = full_worst_cause(node);

    /* The other causes have findings of their own. */
    if (node->turn->damage.is_local)
        tell(diagnosis, "room", full_remedy(FULL_DAMAGED), "%s", full_text(FULL_DAMAGED));
    else if (full_effect(node) != NULL && cause != FULL_DISK && cause != FULL_STORE &&
             cause != FULL_DELETED)
        tell(diagnosis, "room", full_remedy(cause), "%s", full_text(cause));
    else
        look_disk(diagnosis, used);
    if (used < size / 100 * STORE_FULL_PERCENT)
        return;
    if (size < STORE_SIZE_MAX)
        (void)snprintf(remedy, sizeof remedy,
                       "in %s/chapterd.conf: store_size = %lluM   (then restart the daemon)",
                       diagnosis->dir, (unsigned long long)(larger / MEBIBYTE));
    else
        (void)snprintf(remedy, sizeof remedy, "%s", STORE_SIZE_MAX_REMEDY);
    tell(diagnosis, "room", remedy,
         "the store uses %llu MiB of its limit of %llu MiB (store_size)",
         (unsigned long long)(used / MEBIBYTE), (unsigned long long)(size / MEBIBYTE));
}

static void look_backup(struct diagnosis *diagnosis)
{
    char text[BACKUPS_TEXT_SIZE], remedy[BACKUPS_TEXT_SIZE];

    backups_describe(diagnosis->node, text, remedy);
    tell(diagnosis, "backup", remedy, "%s", text);
}

static void look_readers(struct diagnosis *diagnosis)
{
    struct store_reader reader;
    char remedy[64];

    if (!store_find_reader(diagnosis->node->turn->store, &reader)) {
        tell(diagnosis, "readers", "",
             "no other program is holding an old snapshot of the store open");
        return;
    }
    (void)snprintf(remedy, sizeof remedy, "sudo kill %d", reader.pid);
    tell(diagnosis, "readers", remedy,
         "process %d is holding open a snapshot of the store that is %llu %s old. The store's "
         "file keeps growing until the process releases it.",
         reader.pid, (unsigned long long)reader.commits_since,
         words_plural(reader.commits_since, "commit", "commits"));
}

/* Repeat the alarms of the last audit. */
static void look_members(struct diagnosis *diagnosis)
{
    CLEANUP(listing_done) struct listing alarms = { 0 };
    struct mp_reader reader;

    listing_init(&alarms);
    audit_report_add_alarms(diagnosis->node, AUDIT_SHOW_ALL, &alarms);
    if (alarms.items.status != OK) {
        diagnosis->list.status = alarms.items.status;
        return;
    }
    mp_reader_init(&reader, mp_writer_bytes(&alarms.items));
    for (size_t i = 0; i < alarms.count; i++) {
        const struct slice alarm = mp_read_raw(&reader, CONTROL_SIZE_MAX);
        char remedy[CONTROL_TEXT_SIZE];
        struct slice text;

        if (mp_map_get_text(alarm, "remedy", &text) &&
            slice_copy_text(text, remedy, sizeof remedy) &&
            mp_map_get_text(alarm, "text", &text))
            tell(diagnosis, "members", remedy, "%.*s", (int)text.size, (const char *)text.data);
    }
}

/* --- other nodes -------------------------------------------------------------------------- */

/* Report connection problems between this node and its peers, in either direction. */
static void look_links(struct diagnosis *diagnosis)
{
    const struct node *node = diagnosis->node;
    size_t dialled = 0;
    size_t names = 0;
    size_t one_port = 0;
    size_t forbidden = 0;
    struct finding shut_out = { .cause = CAUSE_NONE };
    size_t ports = cause_own_shut_out(node, &shut_out);

    if (ports != 0)
        tell(diagnosis, "ports", shut_out.remedy, "%s", shut_out.text);
    for (size_t i = 0; i < node->links->count; i++) {
        const struct path_trouble trouble = path_trouble_of(node, &node->links->list[i]);
        const bool name =
            trouble.kind == TROUBLE_NO_NAME || trouble.kind == TROUBLE_NAME_SILENT;
        char text[TROUBLE_TEXT_SIZE];
        char remedy[TROUBLE_TEXT_SIZE];

        dialled += node->links->list[i].dialled;
        one_port += trouble.expected && trouble.place.second;
        forbidden += trouble.expected && !trouble.place.second;
        if (trouble.kind == TROUBLE_NONE || node->links->list[i].probe ||
            (trouble.kind == TROUBLE_REFUSED && shut_out.cause != CAUSE_NONE))
            continue;
        trouble_explain(trouble.kind, &trouble.place, text, remedy);
        tell(diagnosis, name ? "names" : "ports", remedy, "%s", text);
        names += name;
        ports += !name;
    }
    if (names == 0)
        tell(diagnosis, "names", "", "no problem was found with host names (%zu %s checked)",
             dialled, words_plural(dialled, "address", "addresses"));
    if (one_port != 0)
        tell(diagnosis, "ports", "",
             "%zu %s only the first port, as is normal with port 443 or a proxy. Nothing is "
             "lost.",
             one_port, words_plural(one_port, "connection uses", "connections use"));
    if (forbidden != 0)
        tell(diagnosis, "ports", "",
             "the proxy forbids %zu direct %s. All data arrives through HQ.", forbidden,
             words_plural(forbidden, "connection", "connections"));
    if (ports + one_port + forbidden == 0)
        tell(diagnosis, "ports", "", "no peer has a blocked port");
}

/* --- this node from outside --------------------------------------------------------------- */

#define ADVERTISE_REMEDY                                                                       \
    "in %s/chapterd.conf: advertise = HOST   (use this machine's public name or address, "     \
    "then restart the daemon)"

static const char *reached_text(uint64_t reached)
{
    switch (reached) {
    case REACHED_NO_NAME:
        return "it cannot resolve the host name";
    case REACHED_NO_ROUTE:
        return "it has no route to that address";
    case REACHED_SILENT:
        return "nothing answers";
    case REACHED_CLOSED:
        return "nothing is listening there";
    default:
        return "the program that answers does not have this node's key";
    }
}

static void tell_unreached(struct diagnosis *diagnosis, const char *peer, uint64_t reached)
{
    const struct self *self = diagnosis->node->self;
    char remedy[PATH_MAX + 256];
    char host[ADDRESS_SIZE];
    char span[SPAN_SIZE];
    uint16_t port = 0;

    if (address_parse(self->listen, host, sizeof host, &port) != OK)
        port = 0;
    if (reached == REACHED_SILENT || reached == REACHED_CLOSED || reached == REACHED_NO_ROUTE)
        (void)snprintf(remedy, sizeof remedy,
                       "ss -ltn 'sport = :%u'   (if this shows LISTEN, open ports %u and %u in "
                       "this machine's firewall and forward them in the router)",
                       port, port, port + 1u);
    else
        (void)snprintf(remedy, sizeof remedy, ADVERTISE_REMEDY, diagnosis->dir);
    tell(
        diagnosis, "outside", remedy,
        "%s cannot reach this node at %s: %s (tested %s ago; you can test again after a "
        "minute)",
        peer, self->advertise, reached_text(reached),
        finding_span(turn_now(diagnosis->node) - diagnosis->node->reach_probe->asked_ms, span));
}

static void look_from_outside(struct diagnosis *diagnosis)
{
    const struct node *node = diagnosis->node;
    const struct reach_probe *probe = node->reach_probe;
    const struct wire_tried *outcome = &probe->outcome;
    char remedy[PATH_MAX + 256];
    const char *peer;

    if (node->self->listen[0] == '\0') {
        tell(diagnosis, "outside", "",
             "this node makes only outgoing connections and needs no open port");
        return;
    }
    if (node->self->advertise[0] == '\0' ||
        (probe->answered && outcome->port[0] == REACHED_NO_ADDRESS)) {
        (void)snprintf(remedy, sizeof remedy, ADVERTISE_REMEDY, diagnosis->dir);
        tell(diagnosis, "outside", remedy,
             "this node accepts connections, but its address is not in the list of chapters, "
             "so no other node connects to it");
        return;
    }
    if (probe->asked_ms == 0 || !probe->answered || outcome->port[0] == REACHED_NOT_TRIED) {
        tell(diagnosis, "outside", "",
             "no peer has tested this node's ports yet; run doctor again in a minute");
        return;
    }
    peer = node->feeds->peers[probe->asked]->code;
    if (outcome->port[0] != REACHED) {
        tell_unreached(diagnosis, peer, outcome->port[0]);
    } else if (outcome->port[1] == REACHED_NOT_TRIED ||
               (outcome->port[1] != REACHED &&
                trouble_second_is_expected(TROUBLE_ONE_PORT, node->self->advertise))) {
        tell(diagnosis, "outside", "", "%s can reach this node at %s, but %s the second port",
             peer, node->self->advertise,
             outcome->port[1] == REACHED_NOT_TRIED ? "could not test" : "does not need");
    } else if (outcome->port[1] != REACHED) {
        const struct trouble_place place = {
            .peer = peer, .address = node->self->advertise, .at = "", .second = true
        };
        char text[TROUBLE_TEXT_SIZE];
        char port_remedy[TROUBLE_TEXT_SIZE];

        trouble_explain(TROUBLE_ONE_PORT, &place, text, port_remedy);
        tell(diagnosis, "outside", port_remedy, "%s", text);
    } else {
        tell(diagnosis, "outside", "", "%s can reach both ports of this node at %s", peer,
             node->self->advertise);
    }
}

/* Find the newest version in use.  A peer can claim any version, so only HQ's version and a
 * version that two peers have reached are believed. */
static uint32_t find_newest(const struct node *node)
{
    uint32_t newest = CHAPTERD_VERSION_NUMBER;
    uint32_t highest = 0;

    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const uint32_t software = node->links->contacts[i].software;
        const bool is_hq = strcmp(node->feeds->peers[i]->code, "hq") == 0;
        const uint32_t sure = is_hq || software < highest ? software : highest;

        if (!node->feeds->peers[i]->up)
            continue;
        if (sure > newest)
            newest = sure;
        if (software > highest)
            highest = software;
    }
    return newest;
}

/* Suggest an upgrade, because a newer version may have more commands and fixes. */
static void look_versions(struct diagnosis *diagnosis)
{
    const struct node *node = diagnosis->node;
    const uint32_t newest = find_newest(node);
    size_t same = 0;
    size_t older = 0;
    char version[VERSION_TEXT_SIZE];
    char remedy[128];

    if (store_has_page_bug(node->turn->store))
        tell(diagnosis, "versions", STORE_PAGE_BUG_REMEDY,
             STORE_PAGE_BUG ", so an edit can stop this daemon");
    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const uint32_t software = node->links->contacts[i].software;

        if (!node->feeds->peers[i]->up && links_peer_lacks(node, i) == NULL)
            continue;
        same += software == CHAPTERD_VERSION_NUMBER;
        older += software < CHAPTERD_VERSION_NUMBER;
    }
    if (newest == CHAPTERD_VERSION_NUMBER) {
        tell(diagnosis, "versions", "",
             "this node runs version %s (connected peers: %zu with the same version, %zu with "
             "an older one)",
             CHAPTERD_VERSION, same, older);
        return;
    }
    (void)value_version(newest, version);
    (void)snprintf(remedy, sizeof remedy,
                   "install chapterd %s on this machine, then restart the daemon", version);
    tell(diagnosis, "versions", remedy,
         "other nodes run version %s, but this node still runs %s", version, CHAPTERD_VERSION);
}

static void look_old_peers(struct diagnosis *diagnosis)
{
    const struct node *node = diagnosis->node;

    for (size_t i = 0; i < node->roster->count; i++) {
        struct finding finding = { .cause = CAUSE_NONE };

        if (too_old_find(node, node->roster->list[i]->entry.code, &finding))
            tell(diagnosis, "versions", finding.remedy, "%s", finding.text);
    }
}

enum status control_doctor(struct request *request, struct mp_writer *writer)
{
    CLEANUP(diagnosis_done) struct diagnosis diagnosis = { .node = request->node };

    if (request->node->self->listen[0] != '\0' && reach_probe_ask(request->node) &&
        reach_probe_waits(request->node)) {
        request->due_ms = request->arrived_ms + REACH_PROBE_ANSWER_MS;
        return AGAIN;
    }
    if (realpath(request->node->self->dir, diagnosis.dir) == NULL)
        return request_error(request, IO, "ls -ld DIR   (DIR is the daemon's --dir option)",
                             "the node's directory is missing or cannot be accessed");
    mp_writer_init_heap(&diagnosis.list, CONTROL_SIZE_MAX);
    look_clock(&diagnosis);
    look_files(&diagnosis);
    look_room(&diagnosis);
    look_links(&diagnosis);
    look_from_outside(&diagnosis);
    look_readers(&diagnosis);
    look_versions(&diagnosis);
    look_old_peers(&diagnosis);
    look_backup(&diagnosis);
    look_members(&diagnosis);
    look_start(&diagnosis);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "findings");
    mp_write_array(writer, diagnosis.count);
    mp_write_part(writer, &diagnosis.list);
    mp_map_end(writer, map);
    return diagnosis.list.status;
}
