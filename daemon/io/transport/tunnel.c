/* SPDX-License-Identifier: MPL-2.0 */
/* tunnel.c - Define connect(), which takes precedence over the C library's, to hand over
 * tunnels.
 *
 * A placeholder is a multicast address. The kernel refuses TCP connections to those, so a
 * placeholder without an offer sends no packet. */
#include "daemon/io/transport/tunnel.h"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PLACEHOLDER_NETWORK 0xef000000u /* 239.0.0.0/8 */
#define PLACEHOLDER_HOSTS 0x00ffffffu

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct tunnel *offers;
static uint32_t serial;

void tunnel_offer(struct tunnel *tunnel, int fd, char out_address[NUMERIC_SIZE])
{
    ASSERT(tunnel->placeholder == 0);
    (void)pthread_mutex_lock(&lock);
    tunnel->placeholder = htonl(PLACEHOLDER_NETWORK | (++serial & PLACEHOLDER_HOSTS));
    tunnel->fd = fd;
    tunnel->next = offers;
    offers = tunnel;
    (void)pthread_mutex_unlock(&lock);
    (void)inet_ntop(AF_INET, &tunnel->placeholder, out_address, NUMERIC_SIZE);
}

void tunnel_withdraw(struct tunnel *tunnel)
{
    struct tunnel **place = &offers;

    if (tunnel->placeholder == 0)
        return;
    (void)pthread_mutex_lock(&lock);
    while (*place != tunnel)
        place = &(*place)->next;
    *place = tunnel->next;
    (void)pthread_mutex_unlock(&lock);
    if (tunnel->fd >= 0)
        close(tunnel->fd);
    tunnel->placeholder = 0;
}

/* Return the IPv4 address, which libzmq may have mapped into IPv6, or 0 if there is none. */
static uint32_t ipv4_of(const struct sockaddr *address, socklen_t size)
{
    struct sockaddr_in6 v6;
    struct sockaddr_in v4 = { 0 };

    if (size >= sizeof v4 && address->sa_family == AF_INET) {
        memcpy(&v4, address, sizeof v4);
    } else if (size >= sizeof v6 && address->sa_family == AF_INET6) {
        memcpy(&v6, address, sizeof v6);
        if (IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr))
            memcpy(&v4.sin_addr, v6.sin6_addr.s6_addr + 12, sizeof v4.sin_addr);
    }
    return v4.sin_addr.s_addr;
}

/* Put the tunnel that is offered under the placeholder in the place of fd. */
static bool hand_over(uint32_t placeholder, int fd)
{
    struct tunnel *tunnel;
    bool done;

    (void)pthread_mutex_lock(&lock);
    for (tunnel = offers; tunnel != NULL && tunnel->placeholder != placeholder;)
        tunnel = tunnel->next;
    done = tunnel != NULL && tunnel->fd >= 0 && dup3(tunnel->fd, fd, O_CLOEXEC) == fd;
    if (done) {
        close(tunnel->fd);
        tunnel->fd = -1;
    }
    (void)pthread_mutex_unlock(&lock);
    return done;
}

static int (*next_connect)(int fd, const struct sockaddr *address, socklen_t size);

/* A direct system call would bypass a preloaded library, such as proxychains or torsocks. */
static void find_next_connect(void)
{
    *(void **)&next_connect = dlsym(RTLD_NEXT, "connect");
    ASSERT(next_connect != NULL);
}

int tunnel_connect(int fd, const struct sockaddr *address, socklen_t size) __asm__("connect");

int tunnel_connect(int fd, const struct sockaddr *address, socklen_t size)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    const uint32_t ipv4 = ipv4_of(address, size);

    if ((ntohl(ipv4) & ~PLACEHOLDER_HOSTS) != PLACEHOLDER_NETWORK) {
        (void)pthread_once(&once, find_next_connect);
        return next_connect(fd, address, size);
    }
    if (hand_over(ipv4, fd))
        return 0;
    errno = ENETUNREACH;
    return -1;
}
