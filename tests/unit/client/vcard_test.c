/* SPDX-License-Identifier: MPL-2.0 */
/* vcard_test.c - Convert cards in the styles of phones and mail programs to rows. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "client/csv/blocks.h"
#include "client/csv/vcard.h"

#define CARD(lines) "BEGIN:VCARD\r\n" lines "END:VCARD\r\n"

/* Check the rows, or the reason why the file is refused. */
static void expect(const char *cards, const char *wanted)
{
    struct slice bytes = slice_of_text(cards);
    const struct csv_source source = { blocks_read_slice, &bytes };
    struct vcard_file file = { .source = &source };
    struct csv_encoding fallback;
    char *text = NULL;
    size_t size;
    FILE *stream;

    if (vcard_survey(&file) != OK) {
        assert_string_equal(file.reason, wanted);
        return;
    }
    stream = open_memstream(&text, &size);
    assert_int_equal(csv_encoding_open("Windows-1250", false, &fallback), OK);
    assert_int_equal(vcard_write(&file, &fallback, stream), OK);
    assert_int_equal(fclose(stream), 0);
    assert_string_equal(text, wanted);
    csv_encoding_close(&fallback);
    free(text);
}

static void test_quoted_printable_and_charsets(void **state)
{
    (void)state;
    expect(
        CARD("VERSION:2.1\r\nN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:Roy;Zo=C3=\r\n=A9;;;\r\n"
             "NOTE;QUOTED-PRINTABLE:a=0D=0A=\r\n b=\r\n"),
        "0,name,notes\n1,Zoé Roy,\"a\n b\"\n");
    /* The second byte of the first character is a backslash. */
    expect(CARD("N;CHARSET=SHIFT_JIS:\x94\x5c;\x8c\x92\r\n"), "0,name\n1,能 健\n");
    expect(CARD("FN:Micha\xb3\r\n") CARD("FN:Zo\xc3\r\n \xa9\r\n"),
           "0,name\n1,Michał\n4,Zoé\n");
    expect(CARD("FN;CHARSET=Klingon:a\r\n"),
           "line 2: this system does not know the encoding in CHARSET");
}

static void test_encoded_semicolons(void **state)
{
    (void)state;
    expect(
        CARD("VERSION:2.1\r\nN;QUOTED-PRINTABLE:a=3bb;c;;;\r\nNOTE;QUOTED-PRINTABLE:d=3Be;f\r\n"
             "ADR;CHARSET=SHIFT_JIS;QUOTED-PRINTABLE:;;A=3B=203\\;4;Lyon;;;\r\n"),
        "0,name,city,notes,street\n1,\"c a;b\",Lyon,\"d;e;f\",\"A; 3;4\"\n");
    expect(CARD("N;QUOTED-PRINTABLE:Roy=3BLuc=3B=3B\r\nORG;QUOTED-PRINTABLE:Acme=3BSales\r\n"),
           "0,name,employer\n1,Luc Roy,Acme\n");
}

static void test_each_card_follows_its_version(void **state)
{
#define LINES "N:Roy,Li;Eva, Mar\r\n ie\r\nNOTE:D:\\new\r\n"
    (void)state;
    expect(CARD("VERSION:2.1\r\n" LINES) CARD(LINES) CARD("VERSION:4.0\r\n" LINES),
           "0,name,notes\n1,\"Eva, Mar ie Roy,Li\",D:\\new\n7,Eva Marie Roy Li,\"D:\new\"\n"
           "12,Eva Marie Roy Li,\"D:\new\"\n");
    expect(CARD("N:Roy\\, Jr.;Luc\r\n"), "0,name\n1,\"Luc Roy, Jr.\"\n");
}

static void test_parameters(void **state)
{
    (void)state;
    expect(CARD("FN; CHARSET = ISO-8859-1 :\xf1\r\nTEL; WORK;\tFAX :1\r\n"),
           "0,name,fax\n1,ñ,1\n");
    expect(CARD("FN:A\r\nTEL;TYPE=voice,fax:1\r\n")
               CARD("FN:B\r\nTEL;FAX:2\r\nTEL;PREF;CELL;FAX:3\r\n"),
           "0,name,phone,fax\n1,A,1,1\n5,B,3,2\n");
    expect(CARD("BDAY;X-APPLE-OMIT-YEAR=1604:1604-04-12\r\n")
               CARD("BDAY;X-APPLE-OMIT-YEAR=1604:16040413\r\n")
                   CARD("BDAY;X-APPLE-OMIT-YEAR=1604:1980-04-14\r\n"),
           "0,name,birthday\n1,,'--04-12\n4,,'--04-13\n7,,1980-04-14\n");
}

static void test_the_preferred_value_wins(void **state)
{
    (void)state;
    expect(
        CARD("FN:A\r\nEMAIL:a@x\r\nitem1.EMAIL;type=INTERNET;type=pref:b@x\r\nEMAIL:c@x\r\n"),
        "0,name,email,other_emails\n1,A,b@x,\"a@x, c@x\"\n");
    expect(CARD("FN:A\r\nTEL;TYPE=\"work,fax\":1\r\nTEL;PREF=2:tel:2\r\nTEL;VALUE=uri;PREF=1:"
                "tel:3\r\n"),
           "0,name,phone,other_phones,fax\n1,A,3,2,1\n");
    expect(CARD("FN:A\r\nADR:;;;Bern;;;Switzerland\r\nADR;LABEL=\"a:b\";PREF:;;1\\; "
                "Rue;Nice;;;\r\n"),
           "0,name,city,street\n1,A,Nice,\"1; Rue\"\n");
}

static void test_names_and_kinds(void **state)
{
    (void)state;
    expect(CARD("FN:Roy\\, Inc.\r\nORG:Roy\\, Inc.;Sales\r\n")
               CARD("N:Roy;Luc;;Dr.;\r\nORG:Acme\r\n")
                   CARD("N:;;;;\r\nORG:Acme\r\nX-ABShowAs:COMPANY\r\n")
                       CARD("FN:Board\r\nKIND:group\r\n"),
           "0,name,kind,employer\n1,\"Roy, Inc.\",organization,\n5,Luc "
           "Roy,,Acme\n9,Acme,organization,\n");
    expect(CARD("FN:Room 2\r\nKIND:location\r\n") CARD("FN:A\r\n"), "0,name\n5,A\n");
    expect(CARD("FN:a@x\r\nEMAIL:a@x\r\n"), "0,name,email\n1,,a@x\n");
    expect(CARD("AGENT:\r\n" CARD("FN:Agent\r\n") "FN:A\r\n"), "0,name\n1,A\n");
    expect("\xef\xbb\xbf"
           "begin:vcard\nfn:A\nend:vcard\n\n\xef\xbb\xbf" CARD("FN:B\r\n") "\x1a",
           "0,name\n1,A\n5,B\n");
}

static void test_joined_files(void **state)
{
    (void)state;
    expect("BEGIN:VCARD\r\nFN:A\r\nEND:VCARD" CARD("FN:B\r\nEMAIL:b@x\r\n"),
           "0,name,email\n1,A,\n3,B,b@x\n");
    expect("BEGIN:VCARD\r\nFN:A\r\nEND:VCARD\xef\xbb\xbf" CARD("FN:B\r\n"),
           "0,name\n1,A\n3,B\n");
}

static void test_damage_is_refused(void **state)
{
    (void)state;
    expect(CARD("FN:A\r\n") "BEGIN:VCARD\r\nFN:B",
           "line 4: the card that begins here has no end, so the file is incomplete");
    expect("BEGIN:VCARD\r\nFN:A\r\n" CARD("FN:B\r\n"),
           "line 1: the card that begins here has no end, so the file is incomplete");
    expect("BEGIN:VCARD\r\nFN:A\r\nEND:VC" CARD("FN:B\r\n"),
           "line 1: the card that begins here has no end, so the file is incomplete");
    expect(CARD("FN:A\r\n") "BEGIN:VC", "line 4: the line is not part of a vCard");
    expect(CARD("FN:Ann\r\ne Roy\r\n"), "line 3: the line is not part of a vCard");
}

static void test_only_photos_may_be_large(void **state)
{
    enum { SIZE = 200000 };
    char *cards = malloc(SIZE + 100);

    (void)state;
    assert_non_null(cards);
    (void)snprintf(cards, SIZE + 100,
                   CARD("PHOTO;ENCODING=b:%0*d\r\n 00\r\nFN:A\r\n") CARD("FN:B\r\n"), SIZE, 0);
    expect(cards, "0,name\n1,A\n6,B\n");
    (void)snprintf(cards, SIZE + 100, CARD("NOTE:%0*d\r\n"), SIZE, 0);
    expect(cards, "line 2: the value is larger than 64 KiB");
    free(cards);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_quoted_printable_and_charsets),
        cmocka_unit_test(test_encoded_semicolons),
        cmocka_unit_test(test_each_card_follows_its_version),
        cmocka_unit_test(test_parameters),
        cmocka_unit_test(test_the_preferred_value_wins),
        cmocka_unit_test(test_names_and_kinds),
        cmocka_unit_test(test_joined_files),
        cmocka_unit_test(test_damage_is_refused),
        cmocka_unit_test(test_only_photos_may_be_large),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
