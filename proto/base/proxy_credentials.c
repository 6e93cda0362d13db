/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_credentials.c - Read and parse the file with a proxy's user name and password. */
#include "proto/base/proxy_credentials.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>
#include <unistr.h>

#define FILE_SIZE_MAX 4096
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static bool has_outer_space(const char *text)
{
    /* the space, the no-break space and the zero-width space */
    static const char *const spaces[] = { " ", "\xc2\xa0", "\xe2\x80\x8b" };
    const size_t size = strlen(text);

    for (size_t i = 0; i < COUNT_OF(spaces); i++)
        if (starts_with(text, spaces[i]) ||
            (size >= strlen(spaces[i]) &&
             starts_with(text + size - strlen(spaces[i]), spaces[i])))
            return true;
    return false;
}

static const char *check_part(const char *text)
{
    for (const char *at = text; *at != '\0'; at++)
        if ((unsigned char)*at < ' ' || *at == 0x7f)
            return "the user name or the password contains a tab or another control character";
    if (u8_check((const uint8_t *)text, strlen(text)) != NULL)
        return "the user name or the password is not encoded in UTF-8";
    return has_outer_space(text) ? "the user name or the password begins or ends with a space"
                                 : NULL;
}

const char *proxy_credentials_check(const struct proxy_credentials *credentials)
{
    const char *user = credentials->user;
    const char *wrong = check_part(user);

    if (user[0] == '\0')
        return "the user name is missing";
    if (strchr(user, ':') != NULL)
        return "the user name contains a colon";
    if (user[0] == '"' || user[0] == '\'')
        return "the user name begins with a quotation mark";
    if (starts_with(credentials->password, "//") &&
        (starts_with(user, "http") || starts_with(user, "socks")))
        return "an address is in the place of the user name and password";
    return wrong != NULL ? wrong : check_part(credentials->password);
}

/* Find the lines that are not blank. Return their number, and the last of them. */
static size_t find_lines(struct slice file, struct slice *out_line)
{
    size_t at = file.size >= 3 && memcmp(file.data, BYTE_ORDER_MARK, 3) == 0 ? 3 : 0;
    size_t count = 0;

    for (; at < file.size; at++) {
        const size_t start = at;
        bool blank = true;

        for (; at < file.size && file.data[at] != '\r' && file.data[at] != '\n'; at++)
            blank = blank && (file.data[at] == ' ' || file.data[at] == '\t');
        if (!blank) {
            *out_line = slice_of(file.data + start, at - start);
            count++;
        }
    }
    return count;
}

const char *proxy_credentials_parse(struct slice file, struct proxy_credentials *out)
{
    CLEANUP(proxy_credentials_wipe) struct proxy_credentials credentials = { 0 };
    struct slice line = SLICE_NONE;
    const size_t lines = find_lines(file, &line);
    const uint8_t *colon;
    const char *wrong;
    size_t user_size;

    if (lines == 0)
        return "the file is empty";
    if (memchr(file.data, '\0', file.size) != NULL)
        return "the file is saved as UTF-16 (Unicode) or is not a text file";
    if (lines > 1)
        return "the file has more than one line";
    if ((colon = memchr(line.data, ':', line.size)) == NULL)
        return "the file has no colon between the user name and the password";
    user_size = (size_t)(colon - line.data);
    if (!slice_copy_text(slice_of(line.data, user_size), credentials.user, PROXY_SECRET_SIZE) ||
        !slice_copy_text(slice_of(colon + 1, line.size - user_size - 1), credentials.password,
                         PROXY_SECRET_SIZE))
        return "the user name or the password is longer than 255 bytes";
    if ((wrong = proxy_credentials_check(&credentials)) == NULL)
        *out = credentials;
    return wrong;
}

static const char *unreadable(int error)
{
    return error == ENOENT   ? "the file does not exist"
           : error == EACCES ? "this user has no permission to read the file"
           : error == EISDIR ? "the path names a directory"
                             : "the file cannot be read";
}

static void close_file(const int *fd)
{
    if (*fd >= 0)
        (void)close(*fd);
}

const char *proxy_credentials_read(const char *path, struct proxy_credentials *out)
{
    CLEANUP(close_file) const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    uint8_t bytes[FILE_SIZE_MAX + 1];
    const char *wrong;
    size_t size = 0;
    ssize_t got;

    /* Opening must not wait for the writer of a pipe, but reading does. */
    if (fd < 0 || fcntl(fd, F_SETFL, 0) != 0)
        return unreadable(errno);
    while ((got = read(fd, bytes + size, sizeof bytes - size)) > 0)
        size += (size_t)got;
    wrong = got < 0                ? unreadable(errno)
            : size > FILE_SIZE_MAX ? "the file is larger than 4 KiB"
                                   : proxy_credentials_parse(slice_of(bytes, size), out);
    sodium_memzero(bytes, sizeof bytes);
    return wrong;
}

void proxy_credentials_wipe(struct proxy_credentials *credentials)
{
    sodium_memzero(credentials, sizeof *credentials);
}
