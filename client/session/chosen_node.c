/* SPDX-License-Identifier: MPL-2.0 */
/* chosen_node.c - Tell advice.h the chosen node's socket and role. */
#include "client/session/chosen_node.h"

#include <pthread.h>

#include "client/output/json.h"
#include "client/session/session.h"
#include "proto/base/advice.h"

static const struct options *chosen;
static bool has_role_hq;

static void ask_for_role(void)
{
    struct options options = *chosen;
    CLEANUP(session_close) struct session *session = NULL;

    options.silent = options.quiet = true;
    if (session_open(&options, &session) != OK)
        return;
    json_auto_t *status = session_look_up(session, "status", "chapter", "hq");

    has_role_hq = json_has_text(json_object_get(status, "node"), "role", "hq");
}

/* Ask the daemon only once, and only if a message suggests a command for HQ. */
static bool is_hq(void)
{
    static pthread_once_t asked = PTHREAD_ONCE_INIT;

    (void)pthread_once(&asked, ask_for_role);
    return has_role_hq;
}

void chosen_node_advise_for(const struct options *options)
{
    if (options->socket_path == NULL)
        return;
    chosen = options;
    advice_set_socket(options->socket_path);
    advice_set_hq_check(is_hq);
}
