/* SPDX-License-Identifier: MPL-2.0 */
/* page.c - Build a code page's table by converting each byte with iconv. */
#include "client/csv/page.h"

#include <iconv.h>
#include <unistr.h>

bool page_load(const char *name, ucs4_t out_characters[PAGE_HIGH])
{
    iconv_t converter = iconv_open("UTF-8", name);

    if (converter == (iconv_t)-1)
        return false;
    for (int i = 0; i < PAGE_HIGH; i++) {
        char byte = (char)(i + PAGE_HIGH);
        char text[8];
        char *in = &byte;
        char *out = text;
        size_t in_size = 1;
        size_t out_size = sizeof text;

        out_characters[i] = 0xfffd;
        (void)iconv(converter, NULL, NULL, NULL, NULL);
        /* Some decoders hold a letter back until they know what follows. */
        if (iconv(converter, &in, &in_size, &out, &out_size) != (size_t)-1 &&
            iconv(converter, NULL, NULL, &out, &out_size) != (size_t)-1)
            (void)u8_mbtouc(&out_characters[i], (uint8_t *)text, (size_t)(out - text));
    }
    (void)iconv_close(converter);
    return true;
}
