/* SPDX-License-Identifier: MPL-2.0 */
/* money.c - Parse and format amounts of money. */
#include "client/base/money.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "chapterd/status.h"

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

    for (size_t i = 0; i < COUNT_OF(codes) && strlen(currency) == 3; i++)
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

/* Return the size of the leading digits, including separators between thousands. */
static size_t grouped_size(const char *text, const char *separator)
{
    const size_t gap = strlen(separator);
    size_t size = strspn(text, DIGITS);

    if (size == 0 || size > 3 || text[0] == '0')
        return size;
    while (strncmp(text + size, separator, gap) == 0 && strspn(text + size + gap, DIGITS) == 3)
        size += gap + 3;
    return size;
}

bool money_is_ambiguous(const char *text)
{
    const char *whole = text + (text[0] == '-');
    const size_t size = strspn(whole, DIGITS) + 4;

    return strlen(whole) == size &&
           (grouped_size(whole, ".") == size || grouped_size(whole, ",") == size);
}

/* Return the size of the part before the decimal separator. */
static size_t whole_size_of(const char *text)
{
    /* Programs print the no-break spaces U+00A0 and U+202F in French amounts. */
    static const char *const separators[] = { ",", ".", " ", "\xc2\xa0", "\xe2\x80\xaf" };
    const size_t lead = strspn(text, DIGITS);

    if (money_is_ambiguous(text))
        return lead;
    for (size_t i = 0; i < COUNT_OF(separators); i++) {
        const size_t size = grouped_size(text, separators[i]);

        if (size > lead && text[size] != separators[i][0])
            return size;
    }
    return lead;
}

bool money_parse(const char *text, const char *currency, int64_t *out_amount)
{
    const size_t decimals = decimals_of(currency);
    const char *whole = text + (text[0] == '-');
    const size_t whole_size = whole_size_of(whole);
    const char point = whole[whole_size];
    const char *part = whole + whole_size + (point == '.' || point == ',');
    const size_t part_size = strspn(part, DIGITS);
    size_t digits = decimals;
    int64_t amount = 0;

    if (whole_size == 0 || part_size > decimals || part[part_size] != '\0' ||
        (point == ',' && money_is_ambiguous(text)))
        return false;
    /* "12." is a whole number, but "1,250." or "12," may have been cut short. */
    if (point != '\0' && part_size == 0 && (point == ',' || whole_size > strspn(whole, DIGITS)))
        return false;
    for (size_t i = 0; i < whole_size; i++) {
        if (whole[i] < '0' || whole[i] > '9')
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
