/* SPDX-License-Identifier: MPL-2.0 */
/* money.c - Parse and format amounts of money. */
#include "client/base/money.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DIGITS "0123456789"
#define DIGITS_MAX 18 /* fits into 63 bits */
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

/* Return a currency's number of decimals.  ISO 4217 gives two to every currency not listed. */
static size_t decimals_of(const char *currency)
{
    static const char *const codes[] = {
        [0] = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF",
        [3] = "BHD IQD JOD KWD LYD OMR TND",
        [4] = "CLF UYW",
    };

    for (size_t i = 0; i < sizeof codes / sizeof codes[0] && strlen(currency) == 3; i++)
        if (codes[i] != NULL && strstr(codes[i], currency) != NULL)
            return i;
    return 2;
}

bool money_currency(const char *text, char out[MONEY_CURRENCY_SIZE])
{
    if (strlen(text) != 3 || strspn(text, LETTERS) != 3)
        return false;
    for (size_t i = 0; i < MONEY_CURRENCY_SIZE; i++)
        out[i] = (char)(text[i] >= 'a' ? text[i] - 'a' + 'A' : text[i]);
    return true;
}

/* Return the size of the part before the decimal point.  Include commas between thousands only
 * if they cannot be a decimal comma: there are several, or a decimal point follows. */
static size_t whole_size_of(const char *text)
{
    const size_t lead = strspn(text, DIGITS);
    size_t size = lead;

    if (lead == 0 || lead > 3 || text[0] == '0')
        return lead;
    while (text[size] == ',' && strspn(text + size + 1, DIGITS) == 3)
        size += 4;
    return size > lead + 4 || (text[size] == '.' && strspn(text + size + 1, DIGITS) != 0)
               ? size
               : lead;
}

bool money_parse(const char *text, const char *currency, int64_t *out_amount)
{
    const size_t decimals = decimals_of(currency);
    const char *whole = text + (text[0] == '-');
    const size_t whole_size = whole_size_of(whole);
    const char *part = whole + whole_size + (whole[whole_size] == '.');
    const size_t part_size = strspn(part, DIGITS);
    size_t digits = decimals;
    int64_t amount = 0;

    if (whole_size == 0 || part_size > decimals || part[part_size] != '\0')
        return false;
    for (size_t i = 0; i < whole_size; i++) {
        if (whole[i] == ',')
            continue;
        if (++digits > DIGITS_MAX)
            return false;
        amount = amount * 10 + (whole[i] - '0');
    }
    for (size_t i = 0; i < decimals; i++)
        amount = amount * 10 + (i < part_size ? part[i] - '0' : 0);
    *out_amount = whole == text ? amount : -amount;
    return true;
}

bool money_is_ambiguous(const char *text)
{
    const char *whole = text + (text[0] == '-');
    const size_t lead = strspn(whole, DIGITS);

    return lead >= 1 && lead <= 3 && whole[0] != '0' && whole[lead] == '.' &&
           strlen(whole + lead + 1) == 3;
}

const char *money_format(int64_t amount, const char *currency, char out[MONEY_TEXT_SIZE])
{
    const size_t decimals = decimals_of(currency);
    const uint64_t size = amount < 0 ? -(uint64_t)amount : (uint64_t)amount;
    uint64_t unit = 1;

    for (size_t i = 0; i < decimals; i++)
        unit *= 10;
    (void)snprintf(out, MONEY_TEXT_SIZE, "%s%" PRIu64 "%s%.*" PRIu64, amount < 0 ? "-" : "",
                   size / unit, decimals == 0 ? "" : ".", (int)decimals, size % unit);
    return out;
}
