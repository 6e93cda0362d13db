/* SPDX-License-Identifier: MPL-2.0 */
/* key_file.c - Read a key file, and name the mistake if it holds no secret key. */
#include "daemon/program/key_file.h"

#include "daemon/io/file.h"
#include "daemon/program/command.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <unistd.h>

#define USE_SECRET                                                                             \
    "use the secret that chapterctl keys backup printed. It starts with AGE-SECRET-KEY-1."

static const struct {
    const char *error, *remedy;
} mistakes[] = {
    [AGE_KEY_NO_MISTAKE] = { "holds no secret key", USE_SECRET },
    [AGE_KEY_MISTYPED] = { "holds a key in which a character is wrong or missing",
                           "compare it with the paper. 58 characters follow "
                           "AGE-SECRET-KEY-1." },
    [AGE_KEY_OTHER_TYPE] = { "holds a type of key that chapterd does not read",
                             "decrypt the backup with age -d -i KEYFILE, and restore the "
                             "result" },
    [AGE_KEY_ENCRYPTED] = { "is itself an encrypted file",
                            "if it is a key file with a passphrase: age -d KEYFILE | chapterd "
                            "restore FILE --identity -" },
    [AGE_KEY_RECOVERY] = { "holds HQ's recovery key, which does not open backups", USE_SECRET },
    [AGE_KEY_PUBLIC] = { "holds only a public key, which does not open backups", USE_SECRET },
};

/* Return 0 or an errno.  On a terminal, an empty line ends the input. */
static int read_keys(int fd, struct age_identities *out_keys)
{
    const bool typed = isatty(fd) == 1;
    uint8_t text[AGE_KEY_FILE_SIZE_MAX];
    size_t size = 0;
    ssize_t got;

    if (typed)
        command_note("Type the secret backup key, and then an empty line:");
    while ((got = read(fd, text + size, sizeof text - size)) > 0 &&
           !(typed && size > 0 && text[size] == '\n'))
        size += (size_t)got;
    const int error = got < 0 ? errno : 0;

    age_identities_parse(slice_of(text, size), out_keys);
    sodium_memzero(text, sizeof text);
    return error;
}

bool key_file_read(const char *path, struct age_identities *out_keys)
{
    const bool is_input = strcmp(path, "-") == 0;
    const char *name = is_input ? "standard input" : path;
    CLEANUP(file_close)
    const int fd =
        is_input ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0) : open(path, O_RDONLY | O_CLOEXEC);
    const int error = fd < 0 ? errno : read_keys(fd, out_keys);

    if (error != 0) {
        /* Do not repeat a secret that was given in place of the name. */
        if (strcasestr(path, "AGE-SECRET-KEY-1") != NULL)
            command_error("--identity takes the name of a file, not the key itself");
        else
            command_error("cannot read the key from %s: %s", name, strerror(error));
        command_remedy("name a file that holds the key, or give --identity - to type it");
    } else if (out_keys->count == 0) {
        command_error("%s %s", name, mistakes[out_keys->mistake].error);
        command_remedy("%s", mistakes[out_keys->mistake].remedy);
    }
    return error == 0 && out_keys->count > 0;
}

void key_file_wipe(struct age_identities *keys)
{
    sodium_memzero(keys, sizeof *keys);
}
