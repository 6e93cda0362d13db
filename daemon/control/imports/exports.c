/* SPDX-License-Identifier: MPL-2.0 */
/* exports.c - Count the exports that are out, and remember when the first of them was made. */
#include "daemon/control/imports/exports.h"
#include "daemon/control/commands.h"
#include "daemon/io/clock.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status exports_since_ms(struct store_txn *txn, uint64_t *out_ms)
{
    return store_get_meta_uint(txn, META_EXPORTS_SINCE, out_ms);
}

static enum status count(struct node *node, bool made)
{
    struct store_txn *txn = turn_write(node);
    uint64_t out = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    status = store_get_meta_uint(txn, META_EXPORTS_OUT, &out);
    if (status == OK && made && out == 0)
        status = store_put_meta_uint(txn, META_EXPORTS_SINCE, (uint64_t)clock_wall_ms());
    if (status == OK && (made || out > 0))
        status = store_put_meta_uint(txn, META_EXPORTS_OUT, made ? out + 1 : out - 1);
    return turn_check(node, status);
}

enum status control_export_made(struct request *request, struct mp_writer *writer)
{
    mp_write_map(writer, 0);
    return count(request->node, true);
}

enum status control_export_imported(struct request *request, struct mp_writer *writer)
{
    mp_write_map(writer, 0);
    return count(request->node, false);
}
