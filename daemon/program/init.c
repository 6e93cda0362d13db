/* SPDX-License-Identifier: MPL-2.0 */
/* init.c - Implement `chapterd init --hq`, which creates a federation and HQ's directory.
 *
 * The command generates HQ's keys and the genesis (the federation's founding record).  The
 * daemon adds HQ's own roster entry at its first start, as an ordinary change. */
#include "daemon/io/clock.h"
#include "daemon/io/directory.h"
#include "daemon/io/identity.h"
#include "daemon/program/addresses.h"
#include "daemon/program/command.h"
#include "daemon/program/explain.h"
#include "daemon/program/membership.h"
#include "daemon/program/pending.h"
#include "daemon/program/service.h"
#include "daemon/turn/config.h"
#include "proto/base/words.h"
#include "proto/token.h"

#include <sodium.h>
#include <string.h>

#define NAME_DEFAULT "Federation"
#define LISTEN_DEFAULT "*:7440"
#define QUOTED_SIZE (2 * COMMAND_PATH_SIZE)

struct init_options {
    bool hq;
    const char *dir;
    const char *name;
    const char *listen;
    const char *advertise;
    bool service; /* the node will run as the system service */
    struct membership *membership;
};

static bool check_options(const struct init_options *options, struct membership *membership)
{
    if (!options->hq) {
        command_error("init creates a new federation, so it needs --hq as confirmation");
        command_remedy("to create a federation: chapterd init --hq --dir DIR");
        command_remedy(
            "to join an existing federation as a chapter: chapterd join TOKEN --dir DIR");
        return false;
    }
    if (!words_name_valid(options->name, NAME_SIZE_MAX)) {
        command_error("--name must be 1 to 255 bytes of UTF-8, without control characters or "
                      "spaces at either end");
        command_remedy("give a name such as --name \"Example Society\"");
        return false;
    }
    return command_socket_fits(options->dir) &&
           addresses_choose(options->listen, options->advertise, membership);
}

static void make_genesis(const struct init_options *options, const struct identity *identity,
                         const struct sign_key *recovery, struct membership *membership)
{
    struct genesis genesis;
    struct mp_writer writer;

    memset(&genesis, 0, sizeof genesis);
    memcpy(genesis.name, options->name, strlen(options->name));
    memcpy(genesis.sign_key, identity->sign.public_key, KEY_SIZE);
    memcpy(genesis.recovery_key, recovery->public_key, KEY_SIZE);
    genesis.created = clock_wall_s();
    randombytes_buf(genesis.random, sizeof genesis.random);
    mp_writer_init(&writer, membership->genesis, sizeof membership->genesis);
    genesis_write(&writer, &genesis);
    ASSERT(writer.status == OK); /* every part has a size limit */
    membership->genesis_size = writer.size;
    memcpy(membership->code, "hq", 3);
    memcpy(membership->hq_curve, identity->curve_public, KEY_SIZE);
    memcpy(membership->hq_address, membership->advertise, sizeof membership->hq_address);
}

static int report(const struct init_options *options, const struct membership *membership,
                  const struct sign_key *recovery)
{
    char fingerprint[FINGERPRINT_SIZE];
    char quoted[QUOTED_SIZE];
    char text[128];
    bool printed;

    (void)words_quote(quoted, sizeof quoted, options->dir);
    membership_fingerprint(membership, fingerprint);
    identity_format_recovery(recovery, text);
    command_print("Created the federation \"%s\".", options->name);
    command_print("  fingerprint  %s", fingerprint);
    command_print(
        "  directory    %s (holds keys/ and db/, and control.sock while the daemon runs)",
        options->dir);
    command_print("  listens on   %s and the next port", membership->listen);
    command_print("  reachable at %s", membership->advertise);
    command_print("%s", "");
    command_print("Store the recovery key below offline. It is shown only once and is not "
                  "saved anywhere.");
    command_print("It opens HQ's backups. HQ also needs it after a restore, and to replace a "
                  "signing key.");
    command_print("%s", "");
    command_print("  %s", text);
    command_print("%s", "");
    if (!options->service) {
        command_print("Next:");
        command_print("  chapterd run --dir %s", quoted);
        command_print("  chapterctl -s %s%s invite fr", quoted, CONTROL_PATH_SUFFIX);
    }
    printed = command_flush();
    sodium_memzero(text, sizeof text);
    if (printed)
        return COMMAND_OK;
    command_error("the recovery key could not be printed and is lost");
    command_remedy("remove %s and run chapterd init again (this is safe, because no chapter "
                   "has joined yet)",
                   quoted);
    return COMMAND_FAILED;
}

static int found(void *context)
{
    const struct init_options *options = context;
    struct membership *membership = options->membership;
    CLEANUP(directory_unlock) int lock = -1;
    CLEANUP(identity_wipe) struct identity identity = { 0 };
    static struct membership present;
    struct sign_key recovery;
    char token[TOKEN_SIZE_MAX];
    enum status status;
    int code;

    status = membership_look(options->dir, &lock, &present);
    if (status == OK) {
        command_error("%s already belongs to a federation, as %s", options->dir, present.code);
        command_remedy(
            "choose another directory with --dir DIR. If an earlier init was interrupted "
            "before it showed the recovery key, remove %s and run init again.",
            options->dir);
        return COMMAND_FAILED;
    }
    if (status != NOT_FOUND)
        return explain_failure(options->dir, status);
    if (pending_load(options->dir, token) == OK) {
        sodium_memzero(token, sizeof token);
        command_error("%s holds the keys of a chapter that has not finished joining",
                      options->dir);
        command_remedy("choose another directory with --dir DIR");
        return COMMAND_FAILED;
    }
    if (!addresses_can_listen(membership))
        return COMMAND_FAILED;
    if ((status = membership_make_keys(options->dir, &lock, &identity)) != OK)
        return explain_failure(options->dir, status);
    identity_make_sign_key(&recovery);
    make_genesis(options, &identity, &recovery, membership);
    status = membership_store(options->dir, membership);
    code = status == OK ? report(options, membership, &recovery)
                        : explain_failure(options->dir, status);
    sodium_memzero(&recovery, sizeof recovery);
    return code;
}

static int found_in_service(struct init_options *options)
{
    int code;

    if ((code = service_work(options->dir, found, options)) != COMMAND_OK ||
        (code = service_start(options->dir)) != COMMAND_OK)
        return code;
    command_print("HQ is running as a system service and will start at boot. Next:");
    command_print("  chapterctl invite fr   create a token for a chapter, such as fr");
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}

int command_init(int argc, char **argv)
{
    static struct membership membership;
    struct init_options given = { 0 };
    const struct command_option options[] = {
        { "--hq", NULL, &given.hq },
        { "--dir", &given.dir, NULL },
        { "--name", &given.name, NULL },
        { "--listen", &given.listen, NULL },
        { "--advertise", &given.advertise, NULL },
    };
    const struct command_line line = { options, COUNT_OF(options), NULL };
    char buffer[COMMAND_PATH_SIZE];
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if (given.name == NULL)
        given.name = NAME_DEFAULT;
    if (given.listen == NULL)
        given.listen = LISTEN_DEFAULT;
    given.service = given.hq && service_is_meant(given.dir);
    given.dir = command_directory(given.dir, buffer);
    if (given.dir == NULL || !check_options(&given, &membership))
        return COMMAND_USAGE;
    if (!given.service && !service_become_owner(given.dir))
        return COMMAND_FAILED;
    command_harden(false);
    given.membership = &membership;
    return given.service ? found_in_service(&given) : found(&given);
}
