/* SPDX-License-Identifier: MPL-2.0 */
/* amounts.c - Parse amounts of money for the web UI, so that it agrees with the CLI. */
#include "client/web/endpoints.h"

#include <string.h>

#include "client/base/money.h"
#include "client/output/json.h"

/* {currency} -> {decimals} */
void endpoint_currency(const struct visitor *visitor, struct reply *reply, json_t *args,
                       struct http_answer *out)
{
    char zero[MONEY_TEXT_SIZE];
    const char *point = strchr(money_format(0, json_text(args, "currency"), zero), '.');

    (void)visitor;
    (void)reply;
    reply_json(out, 200,
               json_pack("{s:i}", "decimals", point == NULL ? 0 : (int)strlen(point + 1)));
}

/* {text, currency} -> {amount or null, ambiguous} */
void endpoint_amount(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    const char *text = json_text(args, "text");
    int64_t amount = 0;
    const bool valid = money_parse(text, json_text(args, "currency"), &amount);

    (void)visitor;
    (void)reply;
    reply_json(out, 200,
               json_pack("{s:o, s:b}", "amount", valid ? json_integer(amount) : json_null(),
                         "ambiguous", money_is_ambiguous(text)));
}
