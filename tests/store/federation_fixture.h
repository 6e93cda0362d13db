/* SPDX-License-Identifier: MPL-2.0 */
/* federation_fixture.h - Run HQ and two chapters inside a test, with real stores.
 *
 * The network loses nothing, the test controls the clocks, and a node that stops is started
 * again. Include this header first, and only once per program. */
#ifndef CHAPTERD_FEDERATION_FIXTURE_H
#define CHAPTERD_FEDERATION_FIXTURE_H

#include "tests/store/store_fixture.h"

#include "daemon/erasure/purge.h"
#include "daemon/io/clock.h"
#include "daemon/io/identity.h"
#include "daemon/node.h"
#include "daemon/program/membership.h"
#include "daemon/turn/config.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/token.h"
#include "proto/wire.h"

#include <sodium.h>

enum site { HQ, FR, LU, SITES };
enum {
    CLIENT_LINK = 7,
    TO_HQ_LINK = 8,
    FIRST_LINK = 100,
    OWNER = 1000,
    REPLIES_MAX = 8,
    TICK_MS = 1000,
    CALM_MS = 12000,
    TICKS_MAX = 20000,
    TURNS_PER_TICK = 50,
    TEXT_MAX = 16384
};
#define HQ_ADDRESS "127.0.0.1:7440"

struct letter {
    struct letter *next;
    struct transport_message message;
    uint8_t bytes[];
};

/* One node, with its end of the network. */
struct transport {
    struct node *node;
    char dir[160];
    struct identity identity;
    struct letter *inbox, *last_taken;
    bool has_dialled;
    transport_link link_at_hq; /* 0: not connected */
};

static struct {
    struct place *place;
    struct transport sites[SITES];
    struct transport *running; /* whose code runs now, or NULL */
    int64_t elapsed_ms;
    transport_link links;
    uint64_t requests;
    struct letter *replies[REPLIES_MAX]; /* by the request's number; 0 is for enrollment */
    unsigned turns, stops;
    void (*after_turn)(struct node *node);
} world;

/* --- clocks and disks --------------------------------------------------------------------- */

int64_t clock_monotonic_ms(void)
{
    return 1000000 + world.elapsed_ms;
}

int64_t clock_boot_ms(void)
{
    return clock_monotonic_ms();
}

int64_t clock_wall_ms(void)
{
    return 1704844800000 + world.elapsed_ms; /* from 2024-01-10 */
}

/* No power is lost here, and syncing would take most of the time. */
int fsync(int fd)
{
    (void)fd;
    return 0;
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int fdatasync(int fd)
{
    return fsync(fd);
}

/* --- the network -------------------------------------------------------------------------- */

#define FAKE_HAS_PEERS
#include "tests/store/fake_transport.h"

static inline struct letter *letter_of(struct transport_message message)
{
    struct letter *letter = calloc(1, sizeof *letter + message.data.size);

    assert_non_null(letter);
    if (message.data.size != 0)
        memcpy(letter->bytes, message.data.data, message.data.size);
    letter->message = message;
    letter->message.data.data = letter->bytes;
    return letter;
}

static inline void post(struct transport *to, const struct transport *from,
                        enum transport_kind kind, transport_link link, struct slice data)
{
    struct transport_message message = {
        .kind = kind, .link = link, .dialled = link == TO_HQ_LINK, .uid = OWNER, .data = data
    };
    struct letter **end = &to->inbox;

    memcpy(message.key, from->identity.curve_public, KEY_SIZE);
    while (*end != NULL)
        end = &(*end)->next;
    *end = letter_of(message);
}

static inline void connect_to_hq(struct transport *chapter)
{
    chapter->link_at_hq = FIRST_LINK + world.links++;
    post(chapter, &world.sites[HQ], TRANSPORT_UP, TO_HQ_LINK, SLICE_NONE);
}

enum status transport_open(const struct transport_config *config, struct transport **out)
{
    (void)config;
    *out = world.running;
    for (enum site site = FR; site < SITES && *out == &world.sites[HQ]; site++)
        if (world.sites[site].has_dialled)
            connect_to_hq(&world.sites[site]);
    return OK;
}

void transport_close(struct transport **transport)
{
    struct transport_message message;

    if (*transport == NULL)
        return;
    while (transport_receive(*transport, &message) == OK)
        continue;
    for (enum site site = FR; site < SITES && *transport == &world.sites[HQ]; site++)
        if (world.sites[site].has_dialled)
            post(&world.sites[site], *transport, TRANSPORT_DOWN, TO_HQ_LINK, SLICE_NONE);
    (*transport)->has_dialled = false;
    (*transport)->link_at_hq = 0;
    *transport = NULL;
}

enum status transport_dial(struct transport *transport, const uint8_t key[KEY_SIZE],
                           const char *host, uint16_t port, transport_link *out_link)
{
    (void)host;
    (void)port;
    assert_memory_equal(key, world.sites[HQ].identity.curve_public, KEY_SIZE);
    transport->has_dialled = true;
    connect_to_hq(transport);
    *out_link = TO_HQ_LINK;
    return OK;
}

void transport_hang_up(struct transport *transport, transport_link link)
{
    (void)transport;
    (void)link;
}

static inline struct transport *chapter_on(transport_link link)
{
    for (enum site site = FR; site < SITES; site++)
        if (world.sites[site].link_at_hq == link)
            return &world.sites[site];
    return NULL;
}

bool transport_is_gone(struct transport *transport, transport_link link)
{
    (void)transport;
    return link >= FIRST_LINK && chapter_on(link) == NULL;
}

enum status transport_receive(struct transport *transport, struct transport_message *out)
{
    free(transport->last_taken);
    if ((transport->last_taken = transport->inbox) == NULL)
        return AGAIN;
    transport->inbox = transport->inbox->next;
    *out = transport->last_taken->message;
    return OK;
}

static inline void keep_reply(uint64_t number, struct slice data)
{
    free(world.replies[number]);
    world.replies[number] = letter_of((struct transport_message){ .data = data });
}

static inline uint64_t slot_of(uint64_t request)
{
    return 1 + request % (REPLIES_MAX - 1);
}

enum status transport_send(struct transport *transport, transport_link link, struct slice data)
{
    struct mp_reader reader;

    if (link == CLIENT_LINK) {
        mp_reader_init(&reader, data);
        mp_read_array_exact(&reader, 4);
        (void)mp_read_uint(&reader, UINT64_MAX);
        const uint64_t slot = slot_of(mp_read_uint(&reader, UINT64_MAX));

        assert_null(world.replies[slot]); /* a request gets only one reply */
        keep_reply(slot, data);
    } else if (link == TO_HQ_LINK) {
        post(&world.sites[HQ], transport, TRANSPORT_PEER, transport->link_at_hq, data);
    } else if (chapter_on(link) != NULL) {
        post(chapter_on(link), transport, TRANSPORT_PEER, TO_HQ_LINK, data);
    } else if (wire_type_of(data) == WIRE_ENROLLED) {
        keep_reply(0, data);
    }
    return OK;
}

enum status transport_publish(struct transport *transport, const char *topic, struct slice data)
{
    (void)topic;
    for (enum site site = FR; site < SITES; site++)
        if (world.sites[site].has_dialled)
            post(&world.sites[site], transport, TRANSPORT_PUBLISHED, TO_HQ_LINK, data);
    return OK;
}

bool transport_has_subscriber(struct transport *transport, const char *topic)
{
    (void)transport;
    (void)topic;
    return true;
}

/* --- running ------------------------------------------------------------------------------ */

static inline void start(struct transport *site)
{
    const struct node_config config = { .dir = site->dir,
                                        .control_path = "",
                                        .store_size = MAP_SIZE_TEST,
                                        .log_size = STORE_REDO_SIZE / 8 };
    enum status status;

    world.running = site;
    while ((status = node_open(&config, &site->node)) == STORE_DAMAGED)
        assert_true(++world.stops < TICKS_MAX);
    world.running = NULL;
    assert_ok(status);
    site->node->self->owner = OWNER;
}

static inline void take_turn(struct transport *site)
{
    world.running = site;
    const enum status status = node_turn(site->node, 0);

    world.running = NULL;
    world.turns++;
    if (world.after_turn != NULL)
        world.after_turn(site->node);
    if (status == OK)
        return;
    assert_true(status == STORE_DAMAGED || status == IO);
    world.stops++;
    node_close(&site->node);
    start(site);
}

/* Run all nodes until they wait, and then let a moment pass. */
static inline void tick(void)
{
    bool is_busy = true;

    for (int round = 0; is_busy && round < TURNS_PER_TICK; round++) {
        is_busy = false;
        for (struct transport *site = world.sites; site < world.sites + SITES; site++) {
            if (site->node == NULL)
                continue;
            if (round != 0 && site->inbox == NULL && !site->node->turn->more &&
                site->node->turn->out_count == 0)
                continue;
            take_turn(site);
            is_busy = true;
        }
    }
    world.elapsed_ms += TICK_MS;
}

/* Return a number that changes while anything is going on. */
static inline uint64_t activity(void)
{
    uint64_t sum = world.stops;

    for (enum site site = HQ; site < SITES && world.sites[site].node != NULL; site++) {
        struct node *node = world.sites[site].node;

        sum += node->turn->counters.commits_failed;
        if (node->jobs->first != NULL || damage_holds(node, NULL) || damage_of_copies(node) ||
            purge_is_pending(node))
            sum += (uint64_t)world.elapsed_ms;
        for (enum site origin = HQ; origin < SITES && world.sites[origin].node != NULL;
             origin++) {
            struct node *writer = world.sites[origin].node;
            const uint32_t feed = feeds_find(node, writer->self->code);
            const uint64_t seq = feeds_own_mark(writer)->seq;

            sum += seq;
            if (feed == NO_PEER ||
                feeds_mark(node, feed, site == HQ ? TIER_HQ : TIER_FEDERATION)->seq != seq)
                sum += (uint64_t)world.elapsed_ms;
        }
    }
    return sum;
}

/* Run until all nodes are in sync and have nothing left to do. */
static inline void settle(void)
{
    for (int calm_ms = 0, ticks = 0; calm_ms < CALM_MS; ticks++) {
        const uint64_t before = activity();

        assert_true(ticks < TICKS_MAX);
        tick();
        calm_ms = activity() == before ? calm_ms + TICK_MS : 0;
    }
}

/* --- requests ----------------------------------------------------------------------------- */

/* Convert one value such as {a:'text',b:[1,true]}, and return the text after it. */
static inline const char *write_value(struct mp_writer *writer, const char *text)
{
    CLEANUP(mp_writer_done) struct mp_writer items = { 0 };
    const bool is_map = *text == '{';
    size_t count = 0;
    char *end;

    if (*text == '\'') {
        mp_write_str(writer, slice_of(text + 1, strcspn(text + 1, "'")));
        return strchr(text + 1, '\'') + 1;
    }
    if (*text == 't') {
        mp_write_bool(writer, true);
        return text + strlen("true");
    }
    if (!is_map && *text != '[') {
        mp_write_uint(writer, strtoull(text, &end, 10));
        return end;
    }
    mp_writer_init_heap(&items, CONTROL_SIZE_MAX);
    for (text++; *text != '}' && *text != ']'; text += *text == ',', count++) {
        if (is_map) {
            mp_write_str(&items, slice_of(text, strcspn(text, ":")));
            text = strchr(text, ':') + 1;
        }
        text = write_value(&items, text);
    }
    (is_map ? mp_write_map : mp_write_array)(writer, count);
    mp_write_part(writer, &items);
    return text + 1;
}

/* Hand a request in, and return its number. */
static inline uint64_t submit(enum site site, const char *command, const char *arguments)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    const uint64_t slot = slot_of(++world.requests);

    free(world.replies[slot]);
    world.replies[slot] = NULL;
    mp_writer_init_heap(&writer, CONTROL_SIZE_MAX);
    mp_write_array(&writer, 4);
    mp_write_uint(&writer, CONTROL_VERSION);
    mp_write_uint(&writer, world.requests);
    mp_write_text(&writer, command);
    (void)write_value(&writer, arguments);
    post(&world.sites[site], &world.sites[site], TRANSPORT_CONTROL, CLIENT_LINK,
         mp_writer_bytes(&writer));
    return world.requests;
}

struct reply {
    enum status code; /* INTERRUPTED if the node stopped first */
    struct slice result;
};

static inline struct reply reply_to(enum site site, uint64_t request)
{
    const uint64_t boot = world.sites[site].node->self->boot;
    struct letter *const *letter = &world.replies[slot_of(request)];
    struct mp_reader reader;

    for (int i = 0; i < TICKS_MAX && *letter == NULL; i++) {
        if (world.sites[site].node->self->boot != boot)
            return (struct reply){ .code = INTERRUPTED };
        if (i < 3)
            take_turn(&world.sites[site]);
        else
            tick();
    }
    assert_non_null(*letter);
    mp_reader_init(&reader, (*letter)->message.data);
    mp_read_array_exact(&reader, 4);
    (void)mp_read_uint(&reader, UINT64_MAX);
    (void)mp_read_uint(&reader, UINT64_MAX);
    const enum status code = (enum status)mp_read_uint(&reader, STATUS_COUNT);

    return (struct reply){ code, mp_read_raw(&reader, CONTROL_SIZE_MAX) };
}

static inline struct reply ask(enum site site, const char *command, const char *arguments)
{
    return reply_to(site, submit(site, command, arguments));
}

/* Repeat a request for as long as it fails because of damage. */
static inline struct slice insist(enum site site, const char *command, const char *arguments)
{
    struct reply reply = ask(site, command, arguments);

    for (int i = 0; i < TICKS_MAX && (reply.code == STORE_DAMAGED || reply.code == INTERRUPTED);
         i++)
        reply = ask(site, command, arguments);
    if (reply.code != OK) {
        const struct slice error = mp_map_text(reply.result, "error");

        fail_msg("%s: %s: %.*s", command, status_name(reply.code), (int)error.size, error.data);
    }
    return reply.result;
}

/* --- founding ----------------------------------------------------------------------------- */

static inline void enroll(enum site site, const char *code, struct membership *membership)
{
    struct transport *chapter = &world.sites[site];
    struct wire_enrol message = { .version = PROTOCOL_VERSION };
    static struct token token;
    struct wire_enrolled answer;
    struct mp_writer writer;
    char text[1024];
    const char *reason;

    (void)snprintf(text, sizeof text, "{chapter:'%s'}", code);
    assert_ok(token_parse(mp_map_text(insist(HQ, "invite", text), "token"), &token, &reason));
    memcpy(message.secret, token.secret, sizeof message.secret);
    memcpy(message.code, token.code, CODE_SIZE);
    memcpy(message.sign_key, chapter->identity.sign.public_key, KEY_SIZE);
    memcpy(message.curve_key, chapter->identity.curve_public, KEY_SIZE);
    mp_writer_init(&writer, text, sizeof text);
    wire_write_enrol(&writer, &message, &chapter->identity.sign);
    post(&world.sites[HQ], chapter, TRANSPORT_PEER, FIRST_LINK + world.links++,
         mp_writer_bytes(&writer));
    tick();
    assert_non_null(world.replies[0]);
    assert_ok(wire_read_enrolled(world.replies[0]->message.data, &answer));
    assert_int_equal(answer.result, ENROL_OK);
    memcpy(membership->code, token.code, CODE_SIZE);
    membership->listen[0] = membership->advertise[0] = '\0';
    membership->floor_epoch = answer.roster_epoch;
    membership->floor_seq = answer.roster_seq;
    assert_ok(membership_store(chapter->dir, membership));
    start(chapter);
}

static inline int found(void **state)
{
    static struct membership membership;
    struct genesis genesis = { .name = "Testing Society", .created = 1 };
    struct mp_writer writer;

    (void)state;
    memset(&world, 0, sizeof world);
    world.place = place_new();
    log_set_level(getenv("CHAPTERD_TRACE") != NULL ? LOG_NOTICE : LOG_ERROR);
    for (enum site site = HQ; site < SITES; site++) {
        struct transport *each = &world.sites[site];

        (void)snprintf(each->dir, sizeof each->dir, "%s/%d", world.place->dir, (int)site);
        assert_int_equal(mkdir(each->dir, 0700), 0);
        assert_ok(identity_create(each->dir, &each->identity));
    }
    membership = (struct membership){
        .code = "hq", .hq_address = HQ_ADDRESS, .listen = HQ_ADDRESS, .advertise = HQ_ADDRESS
    };
    memcpy(genesis.sign_key, world.sites[HQ].identity.sign.public_key, KEY_SIZE);
    mp_writer_init(&writer, membership.genesis, sizeof membership.genesis);
    genesis_write(&writer, &genesis);
    membership.genesis_size = writer.size;
    memcpy(membership.hq_curve, world.sites[HQ].identity.curve_public, KEY_SIZE);
    assert_ok(membership_store(world.sites[HQ].dir, &membership));
    start(&world.sites[HQ]);
    settle();
    enroll(FR, "fr", &membership);
    enroll(LU, "lu", &membership);
    (void)insist(HQ, "members.year_set", "{fields:{grace_days:0}}");
    settle();
    return 0;
}

static inline int disband(void **state)
{
    (void)state;
    for (enum site site = HQ; site < SITES; site++)
        node_close(&world.sites[site].node);
    for (size_t i = 0; i < REPLIES_MAX; i++)
        free(world.replies[i]);
    return place_free(&(void *){ world.place });
}

#endif
