/* SPDX-License-Identifier: MPL-2.0 */
/* proxy.c - Hold the proxy of the process, and limit the attempts to log in to it. */
#include "daemon/io/transport/proxy.h"

#include "daemon/io/proxy/handshake.h"
#include "proto/base/proxy_bypass.h"

#include <czmq.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>

#define MINUTE_MS INT64_C(60000)
/* A proxy rejects a password quickly. If it takes longer, it is waiting for the host. */
#define TRIAL_MS 5000
#define ACCEPTED_MS 10000 /* for this long after a trial, connections need not take turns */
#define TRIAL_LOOK_MS 20

static struct proxy_config config; /* without a host, there is no proxy */

static pthread_mutex_t login_lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    struct proxy_credentials credentials; /* the other fields are about these */
    int64_t trial_until_ms;               /* other connections wait until this time */
    int64_t accepted_until_ms;            /* after this time, a new trial is needed */
    enum trouble rejection;
    size_t rejections; /* in a row */
    int64_t retry_at_ms;
} login;

void proxy_use(const struct proxy_config *given)
{
    config = *given;
    memset(&login, 0, sizeof login);
}

const struct proxy_address *proxy_for(const char *host)
{
    return config.address.host[0] != '\0' && !proxy_bypass_matches(config.bypass, host)
               ? &config.address
               : NULL;
}

void proxy_name(char *out_text, size_t size)
{
    char text[ADDRESS_SIZE];

    proxy_address_format(&config.address, text);
    if (!slice_copy_text(slice_of_text(text), out_text, size))
        out_text[0] = '\0';
}

/* --- logging in --------------------------------------------------------------------------- */

/* The caller holds the lock. */
static bool is_current(const struct proxy_credentials *credentials)
{
    return strcmp(credentials->user, login.credentials.user) == 0 &&
           strcmp(credentials->password, login.credentials.password) == 0;
}

/* Read the credentials, and forget what is known about different ones. */
static bool load(struct proxy_credentials *out_credentials)
{
    *out_credentials = config.credentials;
    if (config.credentials_file[0] != '\0' &&
        proxy_credentials_read(config.credentials_file, out_credentials) != NULL)
        return false;
    (void)pthread_mutex_lock(&login_lock);
    if (!is_current(out_credentials)) {
        memset(&login, 0, sizeof login);
        login.credentials = *out_credentials;
    }
    (void)pthread_mutex_unlock(&login_lock);
    return true;
}

/* The caller holds the lock. */
static enum trouble standing_rejection(void)
{
    return zclock_mono() < login.retry_at_ms ? login.rejection : TROUBLE_NONE;
}

enum trouble proxy_check_credentials(void)
{
    CLEANUP(proxy_credentials_wipe) struct proxy_credentials credentials = { 0 };
    enum trouble trouble;

    if (!load(&credentials))
        return TROUBLE_PROXY_FILE;
    (void)pthread_mutex_lock(&login_lock);
    trouble = standing_rejection();
    (void)pthread_mutex_unlock(&login_lock);
    return trouble;
}

/* Wait for a running trial of the credentials, and start one if needed. *out_trial_ms
 * identifies a trial that this call has started. */
static enum trouble take_turn(int64_t *out_trial_ms)
{
    enum trouble trouble;

    (void)pthread_mutex_lock(&login_lock);
    while (zclock_mono() < login.trial_until_ms) {
        (void)pthread_mutex_unlock(&login_lock);
        (void)poll(NULL, 0, TRIAL_LOOK_MS);
        (void)pthread_mutex_lock(&login_lock);
    }
    trouble = standing_rejection();
    if (trouble == TROUBLE_NONE && zclock_mono() >= login.accepted_until_ms) {
        *out_trial_ms = login.trial_until_ms = zclock_mono() + TRIAL_MS;
        login.accepted_until_ms = login.trial_until_ms + ACCEPTED_MS;
    }
    (void)pthread_mutex_unlock(&login_lock);
    return trouble;
}

static bool is_rejection(enum trouble trouble)
{
    return trouble == TROUBLE_PROXY_LOGIN || trouble == TROUBLE_PROXY_PASSWORD ||
           trouble == TROUBLE_PROXY_METHOD;
}

/* The caller holds the lock. */
static void end_turn(enum trouble trouble, int64_t trial_ms)
{
    static const int64_t pauses_ms[] = { 5 * MINUTE_MS, 30 * MINUTE_MS, 60 * MINUTE_MS };

    if (trial_ms == login.trial_until_ms)
        login.trial_until_ms = 0;
    if (trouble == TROUBLE_NONE) {
        login.rejections = 0;
        return;
    }
    /* A proxy may refuse for another reason before it checks the password. */
    login.accepted_until_ms = 0;
    if (is_rejection(trouble) && standing_rejection() == TROUBLE_NONE) {
        login.rejection = trouble;
        login.retry_at_ms = zclock_mono() + pauses_ms[login.rejections];
        login.rejections += login.rejections + 1 < COUNT_OF(pauses_ms);
    }
}

enum trouble proxy_open_tunnel(int fd, const char *host, uint16_t port)
{
    CLEANUP(proxy_credentials_wipe) struct proxy_credentials credentials = { 0 };
    const struct proxy_request request = { config.address.kind, &credentials, host, port,
                                           PROXY_ANSWER_MS };
    enum trouble trouble;
    int64_t trial_ms = -1;

    if (!load(&credentials))
        return TROUBLE_PROXY_FILE;
    if (credentials.user[0] == '\0') /* there is no account to lock */
        return proxy_handshake(fd, &request);
    if ((trouble = take_turn(&trial_ms)) != TROUBLE_NONE)
        return trouble;
    trouble = proxy_handshake(fd, &request);
    (void)pthread_mutex_lock(&login_lock);
    if (is_current(&credentials))
        end_turn(trouble, trial_ms);
    (void)pthread_mutex_unlock(&login_lock);
    return trouble;
}

/* --- failures ----------------------------------------------------------------------------- */

enum trouble proxy_trouble(enum trouble trouble)
{
    switch (trouble) {
    case TROUBLE_NO_NAME:
    case TROUBLE_NAME_SILENT:
        return TROUBLE_PROXY_NO_NAME;
    case TROUBLE_NO_ROUTE:
    case TROUBLE_SILENT:
    case TROUBLE_CLOSED:
        return TROUBLE_PROXY_DOWN;
    case TROUBLE_MUTE:
    case TROUBLE_OTHER_KEY:
        return TROUBLE_PROXY_CUT;
    default:
        return trouble;
    }
}

enum backoff_cause proxy_backoff(enum trouble trouble)
{
    /* These attempts only read the file, until it changes or the rejection has expired. */
    if (trouble == TROUBLE_PROXY_FILE ||
        (is_rejection(trouble) && config.credentials_file[0] != '\0'))
        return BACKOFF_OFFLINE;
    return trouble == TROUBLE_PROXY_FORBIDS || is_rejection(trouble) ? BACKOFF_FORBIDDEN
                                                                     : BACKOFF_HANDSHAKE;
}
