/* SPDX-License-Identifier: MPL-2.0 */
/* probe.c - a local program's view of running daemons, over their control sockets: how long
 * until a change is acknowledged and shows elsewhere, how many changes a second, how fast
 * counts come.
 *
 *   probe write SOCKET CHAPTER WRITES WATCHED...   one change at a time at SOCKET, of that
 *       chapter; `log` waits at each WATCHED.  From before the request to after the reply: both
 *       hops of the control protocol are in it.
 *   probe update SOCKET CHAPTER SECONDS CLIENTS WINDOW OPS WATCHED IDS   change members that
 *       are drawn evenly from the file IDS, in which a NUL follows each id.
 *       Each client keeps WINDOW requests of OPS changes in flight.
 *       Ten times a second, note how far WATCHED is behind the acknowledged changes.
 *   probe counts SOCKET REQUESTS WINDOW [BY]       `counts`, with WINDOW requests under way
 *
 * Prints one JSON object.  The connections use the same code as the client library's. */
#include <inttypes.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "chapterd/control.h"
#include "proto/record.h"
#include "proto/zmtp.h"
#include "tests/bench/bench.h"

#define CLIENTS_MAX 64
#define WINDOW_MAX CONTROL_REQUESTS_MAX
#define OPS_MAX 256
#define WATCHED_MAX 8
#define WRITES_MAX 100000
#define SAMPLE_MS 100
#define SAMPLES_MAX 36000
#define SAMPLES_MIN 3 /* a first, a last third */

/* --- requests and replies ----------------------------------------------------------------- */

static struct pollfd item_of(const struct zmtp *socket)
{
    return (struct pollfd){ socket->fd, zmtp_wants_write(socket) ? POLLIN | POLLOUT : POLLIN,
                            0 };
}

static void wait_for(const struct zmtp *socket)
{
    struct pollfd item = item_of(socket);

    MUST(poll(&item, 1, WAIT_MS + 10000) == 1);
}

static bool has_reply(struct zmtp *socket)
{
    struct slice message;
    const enum status status = zmtp_peek(socket, &message);

    MUST(status == OK || status == AGAIN);
    zmtp_flush(socket);
    return status == OK;
}

static struct zmtp *dial(const char *path)
{
    static struct zmtp sockets[CLIENTS_MAX + 1];
    static size_t count;
    struct zmtp *zmtp = &sockets[count++];
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);

    MUST(slice_copy_text(slice_of_text(path), address.sun_path, sizeof address.sun_path));
    MUST(connect(fd, (const struct sockaddr *)&address, sizeof address) == 0);
    zmtp_open(zmtp, fd, false);
    while (!has_reply(zmtp) && zmtp->stage != ZMTP_OPEN)
        wait_for(zmtp);
    return zmtp;
}

static struct mp_writer *begin_request(const char *command)
{
    static uint8_t buffer[64 * 1024];
    static struct mp_writer writer;
    static uint64_t id;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_array(&writer, 4);
    mp_write_uint(&writer, CONTROL_VERSION);
    mp_write_uint(&writer, ++id);
    mp_write_text(&writer, command);
    return &writer;
}

static void send_request(struct zmtp *socket, const struct mp_writer *writer)
{
    MUST(writer->status == OK);
    MUST(zmtp_send(socket, mp_writer_bytes(writer)) == OK);
}

/* The next reply's result; valid until the next call.  What is no success ends the probe. */
static struct slice receive_result(struct zmtp *socket)
{
    struct slice message;
    struct mp_reader reader;
    struct slice result;
    uint64_t code;

    while (!has_reply(socket))
        wait_for(socket);
    MUST(zmtp_peek(socket, &message) == OK);
    zmtp_consume(socket, message);
    mp_reader_init(&reader, message);
    mp_read_array_exact(&reader, 4);
    MUST(mp_read_uint(&reader, UINT64_MAX) == CONTROL_VERSION);
    (void)mp_read_uint(&reader, UINT64_MAX);
    code = mp_read_uint(&reader, UINT64_MAX);
    result = mp_read_raw(&reader, CONTROL_SIZE_MAX);
    MUST(mp_reader_finish(&reader) == OK);
    if (code != OK) {
        struct slice error = SLICE_NONE;

        (void)mp_map_get_text(result, "error", &error);
        (void)fprintf(stderr, "probe: %.*s\n", (int)error.size, (const char *)error.data);
        exit(1);
    }
    return result;
}

static struct slice first_of(struct slice list)
{
    struct mp_reader reader;

    mp_reader_init(&reader, list);
    return mp_read_array(&reader, SIZE_MAX) == 0 ? SLICE_NONE
                                                 : mp_read_raw(&reader, CONTROL_SIZE_MAX);
}

/* The seq that a feed has at that daemon. */
static void ask_seq(struct zmtp *socket, const char *chapter)
{
    struct mp_writer *writer = begin_request("status");

    mp_write_map(writer, 1);
    mp_write_key_text(writer, "chapter", chapter);
    send_request(socket, writer);
}

static uint64_t told_seq(struct slice result)
{
    uint64_t seq = 0;

    MUST(mp_map_get_uint(first_of(mp_map_get(result, "feeds")), "seq", &seq));
    return seq;
}

static void ask_log(struct zmtp *socket, const char *chapter, uint64_t after, uint64_t limit,
                    uint64_t wait_ms)
{
    struct mp_writer *writer = begin_request("log");

    mp_write_map(writer, wait_ms != 0 ? 4 : 3);
    mp_write_text(writer, "after");
    mp_write_map(writer, 1);
    mp_write_key_uint(writer, chapter, after);
    mp_write_key_text(writer, "chapter", chapter);
    mp_write_key_uint(writer, "limit", limit);
    if (wait_ms != 0)
        mp_write_key_uint(writer, "wait_ms", wait_ms);
    send_request(socket, writer);
}

/* A new member if id is "". */
static void write_put(struct mp_writer *writer, const char *id, const char *name)
{
    mp_write_map(writer, id[0] != '\0' ? 3 : 2);
    mp_write_text(writer, "fields");
    mp_write_map(writer, id[0] != '\0' ? 1 : 4);
    if (id[0] == '\0') {
        mp_write_key_text(writer, "country", "FR");
        mp_write_key_text(writer, "email", "probe@example.org");
        mp_write_key_text(writer, "joined", "2001-02-03");
    }
    mp_write_key_text(writer, "name", name);
    if (id[0] != '\0')
        mp_write_key_text(writer, "id", id);
    mp_write_key_text(writer, "op", "put");
}

static struct mp_writer *begin_apply(size_t ops)
{
    struct mp_writer *writer = begin_request("members.apply");

    mp_write_map(writer, 1);
    mp_write_text(writer, "ops");
    mp_write_array(writer, ops);
    return writer;
}

/* Of the last change; all must have been made. */
static uint64_t put_seq(struct slice result, size_t ops)
{
    struct mp_reader reader;
    uint64_t seq = 0;

    mp_reader_init(&reader, mp_map_get(result, "results"));
    MUST(mp_read_array(&reader, SIZE_MAX) == ops);
    for (size_t i = 0; i < ops; i++)
        MUST(mp_map_get_uint(mp_read_raw(&reader, CONTROL_SIZE_MAX), "seq", &seq));
    return seq;
}

static void print_list(const char *name, const int64_t *numbers, uint64_t count)
{
    printf("%s[", name);
    for (uint64_t i = 0; i < count; i++)
        printf("%s%" PRId64, i == 0 ? "" : ", ", numbers[i]);
    printf("]");
}

/* --- one change at a time ----------------------------------------------------------------- */

static int64_t acknowledged_ns[WRITES_MAX];
static int64_t visible_ns[WATCHED_MAX][WRITES_MAX];

/* Reads what is there of the writer (item 0) and the watched ones. */
static void take_arrivals(struct zmtp **sockets, struct pollfd *items, int count, uint64_t seq,
                          uint64_t i, int64_t begun)
{
    for (int s = 0; s < count; s++) {
        if ((items[s].revents & POLLIN) == 0)
            continue;
        if (s == 0) {
            const struct slice result = receive_result(sockets[s]);

            acknowledged_ns[i] = now_ns() - begun;
            MUST(put_seq(result, 1) == seq);
        } else {
            struct slice result = receive_result(sockets[s]);
            uint64_t seen = 0;

            visible_ns[s - 1][i] = now_ns() - begun;
            result = first_of(mp_map_get(result, "changes"));
            MUST(result.size != 0 && mp_map_get_uint(result, "seq", &seen) && seen == seq);
        }
        items[s].events = 0; /* all that this one had to say */
    }
}

static void write_once(struct zmtp **sockets, int count, const char *chapter, uint64_t seq,
                       uint64_t i)
{
    struct pollfd items[1 + WATCHED_MAX] = { 0 };
    struct mp_writer *writer;
    char name[32];
    int64_t begun;
    int open = count;

    for (int s = 0; s < count; s++) {
        items[s] = item_of(sockets[s]);
        if (s > 0)
            ask_log(sockets[s], chapter, seq - 1, 1, WAIT_MS);
    }
    (void)usleep(WRITE_PAUSE_US); /* they wait by then */
    (void)snprintf(name, sizeof name, "Probe %" PRIu64, i);
    begun = now_ns();
    writer = begin_apply(1);
    write_put(writer, "", name);
    send_request(sockets[0], writer);
    while (open > 0) {
        MUST(poll(items, (nfds_t)count, WAIT_MS) > 0);
        take_arrivals(sockets, items, count, seq, i, begun);
        open = 0;
        for (int s = 0; s < count; s++)
            open += items[s].events != 0;
    }
}

static void probe_writes(int argc, char **argv)
{
    const uint64_t writes = number_of(argv[4], WRITES_MAX);
    const int count = 1 + argc - 5;
    struct zmtp *sockets[1 + WATCHED_MAX];
    uint64_t seq;

    sockets[0] = dial(argv[2]);
    for (int s = 1; s < count; s++)
        sockets[s] = dial(argv[4 + s]);
    ask_seq(sockets[0], argv[3]);
    seq = told_seq(receive_result(sockets[0]));
    for (uint64_t i = 0; i < writes; i++)
        write_once(sockets, count, argv[3], seq + 1 + i, i);
    print_list("{\"acknowledged_ns\": ", acknowledged_ns, writes);
    for (int s = 1; s < count; s++)
        print_list(s == 1 ? ", \"visible_ns\": [" : ", ", visible_ns[s - 1], writes);
    printf("]}\n");
}

/* --- as many changes as can be ------------------------------------------------------------ */

struct update {
    const char *chapter;
    struct zmtp *clients[CLIENTS_MAX];
    uint64_t client_count;
    uint64_t window, ops;
    struct zmtp *watched;
    char (*ids)[UUID_TEXT_SIZE];
    uint64_t id_count;
    uint64_t first_seq, random;
    uint64_t asked, done, acknowledged_seq;
    int64_t begun;
    int64_t lag[SAMPLES_MAX];
    uint64_t samples;
    bool sampling;
    int64_t next_sample;
};

static void read_ids(struct update *update, const char *path)
{
    FILE *file = fopen(path, "rb");

    MUST(file != NULL && fseek(file, 0, SEEK_END) == 0 && ftell(file) > 0);
    update->id_count = (uint64_t)ftell(file) / UUID_TEXT_SIZE;
    rewind(file);
    MUST((update->ids = calloc((size_t)update->id_count, UUID_TEXT_SIZE)) != NULL);
    MUST(fread(update->ids, UUID_TEXT_SIZE, (size_t)update->id_count, file) ==
         update->id_count);
    MUST(fclose(file) == 0);
}

/* Every name is new, because the daemon does not store an update that changes nothing. */
static void ask_update(struct update *update, struct zmtp *client)
{
    struct mp_writer *writer = begin_apply(update->ops);
    char name[40];

    for (uint64_t i = 0; i < update->ops; i++) {
        update->random ^= update->random << 13; /* xorshift64 */
        update->random ^= update->random >> 7;
        update->random ^= update->random << 17;
        (void)snprintf(name, sizeof name, "Updated %" PRIu64,
                       update->first_seq + update->asked++);
        write_put(writer, update->ids[update->random % update->id_count], name);
    }
    send_request(client, writer);
}

static void sample(struct update *update)
{
    if (!update->sampling && now_ns() >= update->next_sample) {
        ask_seq(update->watched, update->chapter);
        update->sampling = true;
        update->next_sample += SAMPLE_MS * INT64_C(1000000);
    }
    if (update->sampling && has_reply(update->watched)) {
        const uint64_t seq = told_seq(receive_result(update->watched));

        MUST(update->samples < SAMPLES_MAX);
        update->lag[update->samples++] =
            seq < update->acknowledged_seq ? (int64_t)(update->acknowledged_seq - seq) : 0;
        update->sampling = false;
    }
}

/* Every reply that is there makes room for another request, until the time is over. */
static void take_replies(struct update *update, struct zmtp *client, int64_t until)
{
    while (has_reply(client)) {
        update->acknowledged_seq = put_seq(receive_result(client), update->ops);
        update->done += update->ops;
        if (now_ns() < until || update->samples < SAMPLES_MIN)
            ask_update(update, client);
    }
}

static void run_updates(struct update *update, int64_t until)
{
    struct pollfd items[CLIENTS_MAX + 1] = { 0 };
    const int count = (int)update->client_count;

    for (uint64_t w = 0; w < update->window; w++)
        for (int i = 0; i < count; i++)
            ask_update(update, update->clients[i]);
    for (;;) {
        for (int i = 0; i < count; i++)
            if (items[i].revents != 0)
                take_replies(update, update->clients[i], until);
        sample(update);
        if (update->done == update->asked)
            return;
        for (int i = 0; i <= count; i++)
            items[i] = item_of(i < count ? update->clients[i] : update->watched);
        MUST(poll(items, (nfds_t)count + 1, SAMPLE_MS) >= 0);
    }
}

static void probe_updates(char **argv)
{
    static struct update update;
    const int64_t seconds = (int64_t)number_of(argv[4], SAMPLES_MAX / 20);

    update.chapter = argv[3];
    update.client_count = number_of(argv[5], CLIENTS_MAX);
    update.window = number_of(argv[6], WINDOW_MAX);
    update.ops = number_of(argv[7], OPS_MAX);
    for (uint64_t i = 0; i < update.client_count; i++)
        update.clients[i] = dial(argv[2]);
    update.watched = dial(argv[8]);
    read_ids(&update, argv[9]);
    ask_seq(update.clients[0], update.chapter);
    update.first_seq = told_seq(receive_result(update.clients[0]));
    update.random = UINT64_C(88172645463325252) + update.first_seq;
    update.begun = now_ns();
    update.next_sample = update.begun;
    run_updates(&update, update.begun + seconds * INT64_C(1000000000));
    printf("{\"updates\": %" PRIu64 ", \"seconds\": %.6f, \"sample_ms\": %d", update.done,
           1e-9 * (double)(now_ns() - update.begun), SAMPLE_MS);
    print_list(", \"lag\": ", update.lag, update.samples);
    printf("}\n");
}

/* --- counts ------------------------------------------------------------------------------- */

static void ask_counts(struct zmtp *socket, const char *by)
{
    struct mp_writer *writer = begin_request("counts");

    mp_write_map(writer, by != NULL);
    if (by != NULL)
        mp_write_key_text(writer, "by", by);
    send_request(socket, writer);
}

static void probe_counts(int argc, char **argv)
{
    const uint64_t requests = number_of(argv[3], 100000000);
    const uint64_t window = number_of(argv[4], WINDOW_MAX);
    const char *by = argc > 5 ? argv[5] : NULL;
    struct zmtp *socket = dial(argv[2]);
    uint64_t asked = 0;
    uint64_t members = 0;
    int64_t begun;

    ask_counts(socket, by);
    MUST(mp_map_get_uint(receive_result(socket), "memberships", &members));
    begun = now_ns();
    for (; asked < requests && asked < window; asked++)
        ask_counts(socket, by);
    for (uint64_t done = 0; done < requests; done++) {
        (void)receive_result(socket);
        if (asked++ < requests)
            ask_counts(socket, by);
    }
    printf("{\"requests\": %" PRIu64 ", \"seconds\": %.6f, \"members\": %" PRIu64 "}\n",
           requests, 1e-9 * (double)(now_ns() - begun), members);
}

int main(int argc, char **argv)
{
    if (argc >= 6 && argc <= 5 + WATCHED_MAX && strcmp(argv[1], "write") == 0)
        probe_writes(argc, argv);
    else if (argc == 10 && strcmp(argv[1], "update") == 0)
        probe_updates(argv);
    else if (argc >= 5 && argc <= 6 && strcmp(argv[1], "counts") == 0)
        probe_counts(argc, argv);
    else {
        (void)fprintf(stderr, "usage: probe write SOCKET CHAPTER WRITES WATCHED...\n"
                              "       probe update SOCKET CHAPTER SECONDS CLIENTS WINDOW OPS"
                              " WATCHED IDS\n"
                              "       probe counts SOCKET REQUESTS WINDOW [BY]\n");
        return 2;
    }
    return 0; /* the sockets go with the process */
}
