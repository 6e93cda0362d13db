/* SPDX-License-Identifier: MPL-2.0 */
/* reply_fuzz.c - any bytes as what a daemon answers chapterctl: each command takes them, ends,
 * and shows nothing that could move a cursor.
 *
 * The first byte is the command, the second the form of the output; then the replies, one after
 * the other.  When there are no more, the daemon hangs up.  The sockets alone are not real. */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "client/commands/command.h"
#include "client/session/session.h"
#include "tests/fuzz/fuzz.h"

#define ID "00112233-4455-6677-8899-aabbccddeeff"
#define FILE_NAME "members.csv"

/* Words are separated by blanks. */
static const char *const lines[] = {
    "status",
    "explain fr",
    "counts --by country",
    "members list",
    "members show " ID,
    "members add name=Somebody",
    "members edit " ID " country=LU",
    "members remove " ID,
    "members erase " ID,
    "members apply -",
    "members lapse",
    "import " FILE_NAME,
    "import " FILE_NAME " --apply --absent lapse --force",
    "export",
    "log",
    "wait",
    "verify --deep",
    "invite fr",
    "invite list",
    "invite approve 00",
    "invite revoke 00",
    "chapters list",
    "chapters show fr",
    "chapters edit fr --name F",
    "chapters suspend fr",
    "chapters rekey fr",
    "keys show",
    "keys rotate",
    "surplus list",
    "surplus adopt all",
    "tiers list",
    "tiers set country=hq",
    "who-sees " ID,
    "backup /b",
    "compact",
    "config show",
    "version",
};

static struct slice replies; /* those that were not read yet */

/* --- the sockets that the library would use ----------------------------------------------- */

/* What the library reads next: a handshake or a frame's header, and then the frame's body. */
static struct slice header, body;
static bool has_paused; /* the socket is empty once between two frames */

int __wrap_connect(int fd, const struct sockaddr *address, socklen_t size);
int __wrap_nanosleep(const struct timespec *pause, struct timespec *left);
ssize_t __wrap_send(int fd, const uint8_t *bytes, size_t size, int flags);
ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags);

int __wrap_connect(int fd, const struct sockaddr *address, socklen_t size)
{
    static uint8_t handshake[64 + 8] = "\377\0\0\0\0\0\0\0\1\177\3\1NULL";

    (void)fd;
    (void)address;
    (void)size;
    memcpy(handshake + 64, "\4\6\5READY", 8);
    header = slice_of(handshake, sizeof handshake);
    body = SLICE_NONE;
    has_paused = false;
    return 0;
}

int __wrap_nanosleep(const struct timespec *pause, struct timespec *left)
{
    (void)pause;
    (void)left;
    return 0;
}

/* Each request must be valid for the daemon.  Its frame has the flags 0 (short) or 2 (long). */
ssize_t __wrap_send(int fd, const uint8_t *bytes, size_t size, int flags)
{
    const size_t start = bytes[0] == 0 ? 2 : 9;

    (void)fd;
    (void)flags;
    if (bytes[0] == 0 || bytes[0] == 2)
        ASSERT(mp_valid(slice_of(bytes + start, size - start)) &&
               size - start <= CONTROL_SIZE_MAX);
    return (ssize_t)size;
}

/* Frame the next value, or else all the remaining bytes. */
static void next_reply(void)
{
    static uint8_t long_frame[9] = { 2 };
    struct mp_reader reader;

    mp_reader_init(&reader, replies);
    if ((body = mp_read_raw(&reader, SIZE_MAX)).size == 0)
        body = replies;
    replies = slice_of(replies.data + body.size, replies.size - body.size);
    memcpy(long_frame + 1, &(uint64_t){ htobe64(body.size) }, 8);
    header = slice_of(long_frame, sizeof long_frame);
}

ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags)
{
    struct slice *part;

    (void)fd;
    (void)flags;
    if (header.size + body.size == 0) {
        has_paused = !has_paused;
        errno = EAGAIN;
        if (has_paused || replies.size == 0)
            return has_paused ? -1 : 0;
        next_reply();
    }
    part = header.size > 0 ? &header : &body;
    if (size > part->size)
        size = part->size;
    memcpy(bytes, part->data, size);
    *part = slice_of(part->data + size, part->size - size);
    return (ssize_t)size;
}

/* --- what it reads besides ---------------------------------------------------------------- */

/* By their whole names: libFuzzer's own files are where it was started. */
static char dir[] = "/dev/shm/chapterd-fuzz-XXXXXX";
static char csv_file[sizeof dir + sizeof "/" FILE_NAME];
static char rejects_file[sizeof dir + sizeof "/members.rejects.csv"];

static void remove_all(void)
{
    (void)remove(csv_file);
    (void)remove(rejects_file);
    (void)rmdir(dir);
}

static void begin(void)
{
    static const char csv[] = "id,name,email,country,notes\r\n"
                              ",Zoé Durand,zoe@example.fr,FR,x\r\n"
                              "" ID ",Somebody,,LU,\r\n"
                              ",,nobody,ZZ,\r\n";
    static const char operations[] = "{\"op\":\"put\",\"fields\":{\"name\":\"A\"}}\n"
                                     "{\"op\":\"remove\",\"id\":\"" ID "\"}\n"
                                     "{\"op\":1}\n";
    static bool begun;
    FILE *file;
    int input;

    if (begun)
        return;
    begun = true;
    (void)setlocale(LC_CTYPE, "C.UTF-8");
    ASSERT(mkdtemp(dir) != NULL);
    (void)snprintf(csv_file, sizeof csv_file, "%s/" FILE_NAME, dir);
    (void)snprintf(rejects_file, sizeof rejects_file, "%s/members.rejects.csv", dir);
    (void)atexit(remove_all);
    file = fopen(csv_file, "w");
    ASSERT(file != NULL && fputs(csv, file) >= 0 && fclose(file) == 0);
    input = memfd_create("input", MFD_CLOEXEC);
    ASSERT(input >= 0 && write(input, operations, strlen(operations)) > 0 &&
           dup2(input, STDIN_FILENO) == STDIN_FILENO);
}

/* --- what it shows ------------------------------------------------------------------------ */

struct shown {
    FILE *real;
    char *text;
    size_t size;
};

static FILE *catch_output(struct shown *shown, FILE *real)
{
    FILE *stream = open_memstream(&shown->text, &shown->size);

    ASSERT(stream != NULL);
    shown->real = real;
    return stream;
}

/* For people and as JSON nothing is raw but the ends of lines. */
static void check_output(struct shown *shown, bool people)
{
    for (size_t i = 0; people && i < shown->size; i++)
        ASSERT((uint8_t)shown->text[i] >= 0x20 || shown->text[i] == '\n');
    free(shown->text);
}

static void run(struct options *options, const char *line)
{
    char words[128];
    char *argv[16];
    int argc = 0;
    int used = 1;
    char *rest = words;
    const struct command *command;

    ASSERT(slice_copy_text(slice_of_text(line), words, sizeof words));
    while ((argv[argc] = strsep(&rest, " ")) != NULL) {
        if (strcmp(argv[argc], FILE_NAME) == 0)
            argv[argc] = csv_file;
        argc++;
    }
    command = command_find(options, argc, argv, &used);
    ASSERT(command != NULL);
    (void)command_run(options, command, argc - used + 1, argv + used - 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct options options = { .socket_path = "/s",
                               .program = "chapterctl",
                               .timeout_seconds = 1 };
    struct shown out = { NULL, NULL, 0 };
    struct shown err = { NULL, NULL, 0 };

    begin();
    if (size < 2)
        return 0;
    options.form = (enum output_form)(data[1] % 3);
    options.verbose = (data[1] & 0x40) != 0;
    replies = slice_of(data + 2, size - 2);
    ASSERT(lseek(STDIN_FILENO, 0, SEEK_SET) == 0);
    stdout = catch_output(&out, stdout);
    stderr = catch_output(&err, stderr);
    run(&options, lines[data[0] % (sizeof lines / sizeof lines[0])]);
    ASSERT(fclose(stdout) == 0 && fclose(stderr) == 0);
    stdout = out.real;
    stderr = err.real;
    check_output(&out, options.form != OUTPUT_CSV);
    check_output(&err, true);
    return 0;
}
