/* SPDX-License-Identifier: MPL-2.0 */
/* import_values_test.c - lists as programs and people write them become canonical ones.
 * Each case is a file and the same file in canonical form; cells are cut at "|", lines at
 * "/n". */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "client/csv/write.h"
#include "client/import/interpret/values.h"
#include "client/import/languages/names.h"
#include "client/import/read/garbled.h"
#include "import_fixture.h"
#include "proto/base/text_add.h"

#define LINES_MAX 8

/* What is read from a file, as "header/row/row", or the question that it raises. */
struct outcome {
    char text[4096];
    char row[2048];     /* the last one, as it would stand in a file */
    char notices[4096]; /* codes, each followed by a space */
};

static void append(char *text, size_t text_size, const struct csv_row *row, bool restored)
{
    for (size_t i = 0; i < row->count; i++) {
        const struct slice cell = restored ? csv_restore(row->cells[i]) : row->cells[i];

        text_add(text, text_size, "%s%.*s", i == 0 ? "" : "|", (int)cell.size,
                 (const char *)cell.data);
    }
    if (restored)
        text_add(text, text_size, "/");
}

static void list_notices(struct notices *notices, struct outcome *out)
{
    struct notice notice;
    uint64_t offset = 0;

    while (notices_next(notices, &offset, &notice) == OK) {
        const size_t size = strlen(out->notices);

        (void)snprintf(out->notices + size, sizeof out->notices - size, "%s ", notice.code);
    }
}

static void read_list(const char *const lines[LINES_MAX], const char *map_text,
                      enum date_order dates, struct outcome *out)
{
    struct column_map *map = calloc(1, sizeof *map);
    struct csv_row *rows = calloc(LINES_MAX, sizeof *rows);
    char reason[MAP_REASON_SIZE];
    struct notices notices = { 0 };
    struct questions questions = { 0 };
    struct values_question question;
    struct values *values = NULL;

    assert_non_null(map);
    assert_non_null(rows);
    memset(out, 0, sizeof *out);
    for (size_t i = 0; i < LINES_MAX && lines[i] != NULL; i++)
        make_row(lines[i], i + 1, &rows[i]);
    if (map_text != NULL)
        assert_int_equal(map_read(slice_of_text(map_text), map, reason), OK);
    assert_int_equal(values_new(&rows[0], map_text == NULL ? NULL : map, dates, &notices,
                                &questions, &values),
                     OK);
    for (size_t i = 1; i < LINES_MAX && lines[i] != NULL; i++)
        values_look(values, &rows[i]);
    if (values_decide(values, &question) != OK) {
        (void)snprintf(out->text, sizeof out->text, "%s", question.text);
    } else {
        append(out->text, sizeof out->text, values_header(values), true);
        /* What is said is said once, however often the rows are read. */
        for (int pass = 0; pass < 2; pass++)
            for (size_t i = 1; i < LINES_MAX && lines[i] != NULL; i++) {
                const struct csv_row *row = values_row(values, &rows[i]);

                out->row[0] = '\0';
                if (values_stray(values) == STRAY_OTHER && pass == 0)
                    stray_tell(&rows[i], &notices);
                if (values_stray(values) != STRAY_NONE)
                    continue;
                append(out->row, sizeof out->row, row, false);
                if (pass == 0)
                    append(out->text, sizeof out->text, row, true);
            }
    }
    list_notices(&notices, out);
    questions_done(&questions);
    notices_done(&notices);
    values_free(&values);
    free(rows);
    free(map);
}

struct list_case {
    const char *lines[LINES_MAX];
    const char *canonical;
    const char *notices; /* their codes */
    const char *map;
    enum date_order dates;
};

static void check_lists(const struct list_case *cases, size_t count)
{
    struct outcome reading;

    for (size_t i = 0; i < count; i++) {
        read_list(cases[i].lines, cases[i].map, cases[i].dates, &reading);
        assert_string_equal(reading.text, cases[i].canonical);
        assert_string_equal(reading.notices, cases[i].notices);
    }
}
#define CHECK_LISTS(cases) check_lists(cases, sizeof(cases) / sizeof((cases)[0]))

static void test_programs(void **state)
{
    static const struct list_case cases[] = {
        /* CiviCRM */
        { .lines = { "Internal Contact ID|External Identifier|First Name|Last Name|Membership"
                     " Type|Member Since|Membership Start Date|Membership Expiration "
                     "Date|Status"
                     "|No Bulk Emails (User Opt Out)",
                     "10|FR-7|Ana|Díaz|General|2018-04-02|2026-04-02|2099-04-01|Grace|Yes",
                     "11|FR-8|Eva|Roy|General|2018-04-02|2026-04-02|2099-04-01|Cancelled|No" },
          .canonical =
              "Internal Contact ID|external_id|name|Membership Type|joined|Membership"
              " Start Date|expires|status|No Bulk Emails (User Opt Out)|mail/"
              "10|FR-7|Ana Díaz|General|2018-04-02|2026-04-02|2099-04-01|active|Yes|no/"
              "11|FR-8|Eva Roy|General|2018-04-02|2026-04-02|2099-04-01|left|No|/",
          .notices = "names-joined columns-read " },
        /* Mailchimp: unsubscribed, then cleaned contacts */
        { .lines = { "Email Address|FNAME|LNAME|OPTIN_TIME|CC|UNSUB_TIME",
                     "ana@x.org|Ana|Díaz|2021-05-04 09:12:33|bo|2022-01-01 10:00:00" },
          .canonical = "email|name|joined|country|UNSUB_TIME|mail/"
                       "ana@x.org|Ana Díaz|2021-05-04|BO|2022-01-01 10:00:00|no/",
          .notices = "names-joined columns-read " },
        { .lines = { "Email Address|Name|CLEAN_TIME", "ana@x.org|Ana|2022-01-01 10:00:00" },
          .canonical = "email|name|CLEAN_TIME|mail|status/"
                       "ana@x.org|Ana|2022-01-01 10:00:00|no|lapsed/",
          .notices = "columns-read " },
        { .lines = { "Email|Name|Status", "a@x.org|Ana|Unsubscribed",
                     "b@x.org|Bob|Subscribed" },
          .canonical = "email|name|status|mail/a@x.org|Ana||no/b@x.org|Bob||/",
          .notices = "" },
        /* Salesforce, Fonteva */
        { .lines = { "Contact ID|Account Name|First Name|Last Name|Mailing Country|Created "
                     "Date",
                     "0035g|Díaz Household|Ana|Díaz|Bolivia|2/20/2020" },
          .canonical = "external_id|Account Name|name|country|joined/"
                       "0035g|Díaz Household|Ana Díaz|BO|2020-02-20/",
          .notices = "names-joined columns-read country-read " },
        { .lines = { "Name|OrderApi__Contact__c|OrderApi__Term_End_Date__c",
                     "Ana|0035g|2018-12-31" },
          .canonical = "name|external_id|expires|status/Ana|0035g|2018-12-31|/",
          .notices = "columns-read " },
        /* Wild Apricot */
        { .lines = { "User ID|First name|Last name|Organization|Member since|Renewal due|"
                     "Membership status",
                     "5|Ana|Díaz||1 Mar 2020|1 Mar 2030|Pending - New" },
          .canonical = "external_id|name|Organization|joined|expires|status/"
                       "5|Ana Díaz||2020-03-01|2030-03-01|pending/",
          .notices = "names-joined columns-read " },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_headers_of_people(void **state)
{
    static const struct list_case cases[] = {
        /* several columns say the same, and any of them counts */
        { .lines = { "Name|E-mail 1 - Value|E-mail|Do Not Email|No Bulk Emails|Is Deceased|"
                     "Suspended member",
                     "A||a@x.org|Yes||No|No", "B|b@x.org||No|No|Yes|No", "C||||||Yes" },
          .canonical = "name|E-mail 1 - Value|email|Do Not Email|No Bulk Emails|Is Deceased|"
                       "Suspended member|mail|status|deceased/A||a@x.org|Yes||No|No|no||/"
                       "B|b@x.org|b@x.org|No|No|Yes|No||left|yes/C||||||Yes||suspended|/",
          .notices = "columns-read deceased " },
        /* what a column is called does not matter if it is full of addresses */
        { .lines = { "Имя|Почта", "Иван|i@x.org", "Анна|" },
          .canonical = "name|email/Иван|i@x.org/Анна|/",
          .notices = "columns-read " },
        { .lines = { "Nom|Prénom|Courriel|Pays", "Diop|Awa|awa@x.org|Sénégal" },
          .canonical = "name|email|country/Awa Diop|awa@x.org|SN/",
          .notices = "names-joined columns-read country-read " },
        { .lines = { "Nombre|Apellidos|Correo|País", "Ana|Díaz Soto|a@x.org|Bolivia" },
          .canonical = "name|email|country/Ana Díaz Soto|a@x.org|BO/",
          .notices = "names-joined columns-read country-read " },
        /* a name beside a part of it */
        { .lines = { "Name|First Name", "Petit|Nora" },
          .canonical = "name/Nora Petit/",
          .notices = "names-joined " },
        { .lines = { "Name|First Name", "Nora Petit|Nora" },
          .canonical = "name|First Name/Nora Petit|Nora/",
          .notices = "" },
        { .lines = { "Organisation|Ville", "Club de Lyon|Lyon" },
          .canonical = "name|city/Club de Lyon|Lyon/",
          .notices = "columns-read " },
        /* own columns */
        { .lines = { "name|Tags|Tags|Tags", "A|x|y|z" },
          .canonical = "name|Tags|Tags 2|Tags 3/A|x|y|z/",
          .notices = "" },
        { .lines = { "name|Fee\npaid", "A|yes" },
          .canonical = "name|Fee paid/A|yes/",
          .notices = "" },
        { .lines = { "name|Would you like to receive the printed journal of the association, "
                     "too?",
                     "A|yes" },
          .canonical = "name|Would you like to receive the printed journal of the association/"
                       "A|yes/",
          .notices = "column-shortened " },
        { .lines = { "name|Chapter", "A|Lyon" },
          .canonical = "name|local_group/A|Lyon/",
          .notices = "" },
        { .lines = { "ID|Name", "17|A" },
          .canonical = "external_id|name/17|A/",
          .notices = "columns-read " },
        { .lines = { "ID|Member number|Name", "17|M-1|A" },
          .canonical = "list_id|external_id|name/17|M-1|A/",
          .notices = "columns-read " },
        { .lines = { "Name|Mail", "A|a@x.org" },
          .canonical = "name|email/A|a@x.org/",
          .notices = "columns-read " },
        { .lines = { "name|mail", "A|no" }, .canonical = "name|mail/A|no/", .notices = "" },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_maps(void **state)
{
    static const struct list_case cases[] = {
        { .lines = { "Wer|Wo|Land|Seit", "Ana|Köln|x|2020" },
          .map =
              "\xef\xbb\xbf# my list\r\nname = Wer\r\ncity=wo\r\nown = Land\r\nnothing = Seit",
          .canonical = "name|city|Land/Ana|Köln|x/",
          .notices = "columns-read " },
        { .lines = { "Name|Status", "Ana|married" },
          .map = "own = Status",
          .canonical = "name|Status 2/Ana|married/",
          .notices = "" },
    };
    static const char *const wrong[][2] = {
        { "name",
          "line 1 must have the format \"field = column\", for example \"name = Nom\"" },
        { "#\n\nname =",
          "line 3 must have the format \"field = column\", for example \"name = Nom\"" },
        { "nmae = Nom", "line 1: there is no field named nmae" },
        { "name = \xff", "it is not UTF-8" },
    };
    struct column_map *map = calloc(1, sizeof *map);
    char reason[MAP_REASON_SIZE];

    (void)state;
    assert_non_null(map);
    CHECK_LISTS(cases);
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        assert_int_equal(map_read(slice_of_text(wrong[i][0]), map, reason), INVALID);
        assert_string_equal(reason, wrong[i][1]);
    }
    free(map);
}

/* What stands in a list beside its members. */
static void test_strays(void **state)
{
    static const struct list_case cases[] = {
        { .lines = { "name|email", "PARIS|", "Nora Petit|n@x.org", "Luc Roy|l@x.org",
                     "Total: 2|" },
          .canonical = "name|email/Nora Petit|n@x.org/Luc Roy|l@x.org/",
          .notices = "row-is-no-member row-is-no-member " },
        { .lines = { "name|email|fee", "Nora Petit|n@x.org|10", "name|email|fee",
                     "Luc Roy|l@x.org|10", "Sous-total||20", "Exported on 3 March 2024||" },
          .canonical = "name|email|fee/Nora Petit|n@x.org|10/Luc Roy|l@x.org|10/",
          .notices = "row-is-header row-is-no-member row-is-no-member " },
        /* members of whom only the name is known */
        { .lines = { "name|email", "Nora Petit|n@x.org", "Luc Roy|", "Total Eva|e@x.org" },
          .canonical = "name|email/Nora Petit|n@x.org/Luc Roy|/Total Eva|e@x.org/",
          .notices = "" },
        { .lines = { "name|email", "Suharto|s@x.org", "Sukarno|", "Hatta|h@x.org" },
          .canonical = "name|email/Suharto|s@x.org/Sukarno|/Hatta|h@x.org/",
          .notices = "" },
        { .lines = { "name|email", "PARIS|", "Total|", "Page 1 of 3|", "Nora Petit|n@x.org" },
          .canonical = "name|email/PARIS|/Total|/Page 1 of 3|/Nora Petit|n@x.org/",
          .notices = "" },
        /* a remark, and a comma too many: that row is refused by the import */
        { .lines = { "name|country|", "Nora|FR|ask again!", "Petit|Luc|FR" },
          .canonical = "name|country|/Nora|FR|/Petit|Luc|FR/",
          .notices = "remark-left-out " },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_garbled(void **state)
{
    static const char *const cases[][2] = {
        { "ZoÃ© Durand", "Zoé Durand" },
        { "NÃ®mes â€“ cafÃ©", "Nîmes – café" },
        { "ZoÃƒÂ©", "Zoé" },
        { "VoilÃ  un", "Voilà un" },
        { "VoilÃ", "Voilà" },
        { "Ð˜Ð²Ð°Ð½", "Иван" },
        { "Zo√© Fran√ßois", "Zoé François" }, /* a Macintosh */
        { "Zo├® Durand", "Zoé Durand" },      /* DOS */
        { "Zoé Durand", "Zoé Durand" },
        { "Íñigo Ruiz", "Íñigo Ruiz" },
        { "ABBÉ\xc2\xa0PIERRE", "ABBÉ\xc2\xa0PIERRE" }, /* UTF-8 by chance */
        { "CINÉ\xe2\x80\x99"
          "CLUB",
          "CINÉ\xe2\x80\x99"
          "CLUB" },
        { "PEÑ\xe2\x80\xa6", "PEÑ\xe2\x80\xa6" },
        { "IRMÃ", "IRMÃ" },
        { "Łukasz Žižka", "Łukasz Žižka" },
        { "Иван", "Иван" },
        { "MarÃa", "MarÃa" }, /* í was lost: it is said, not guessed */
    };
    struct garbled *garbled = calloc(1, sizeof *garbled);
    struct notices notices = { 0 };
    struct notice notice;
    uint64_t offset = 0;

    (void)state;
    assert_non_null(garbled);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct csv_row row;
        struct slice cell;

        make_row(cases[i][0], i + 1, &row);
        cell = garbled_repair(garbled, &row, &notices)->cells[0];
        if (!slice_is_text(cell, cases[i][1]))
            print_error("%s: %.*s\n", cases[i][0], (int)cell.size, (const char *)cell.data);
        assert_true(slice_is_text(cell, cases[i][1]));
    }
    for (uint64_t line = 1; notices_next(&notices, &offset, &notice) == OK; line++) {
        assert_int_equal(notice.line, line <= 8 ? line : 17);
        assert_string_equal(notice.code, line <= 8 ? "text-repaired" : "text-garbled");
    }
    notices_done(&notices);
    free(garbled);
}

/* --- values ------------------------------------------------------------------------------- */

static void test_dates(void **state)
{
    static const struct list_case cases[] = {
        { .lines = { "name|joined", "A|03/04/2024", "B|25/12/2020" },
          .canonical = "name|joined/A|2024-04-03/B|2020-12-25/",
          .notices = "dates-decided " },
        { .lines = { "name|joined", "A|03/04/2024", "B|12/25/2020" },
          .canonical = "name|joined/A|2024-03-04/B|2020-12-25/",
          .notices = "dates-decided " },
        { .lines = { "name|joined", "A|03/04/2024" },
          .dates = DATES_MONTH_FIRST,
          .canonical = "name|joined/A|2024-03-04/",
          .notices = "" },
        /* the other column knows */
        { .lines = { "name|joined|expires|status", "A|03/04/2024|31/12/2030|" },
          .canonical = "name|joined|expires|status/A|2024-04-03|2030-12-31|/",
          .notices = "dates-decided " },
        { .lines = { "name|joined", "A|14/03/24", "A|14.3.98", "A|2024-3-4", "A|2024/03/04",
                     "A|2 January 2020", "A|Jan 2nd, 2020" },
          .canonical = "name|joined/A|2024-03-14/A|1998-03-14/A|2024-03-04/A|2024-03-04/"
                       "A|2020-01-02/A|2020-01-02/",
          .notices = "" },
        { .lines = { "name|joined", "A|1er août 2020", "A|14 de marzo de 2024", "A|14-Mar-24",
                     "A|2024年3月14日", "A|14 марта 2024 г.", "A|2020-01-02T10:20:30+01:00" },
          .canonical = "name|joined/A|2020-08-01/A|2024-03-14/A|2024-03-14/A|2024-03-14/"
                       "A|2024-03-14/A|2020-01-02/",
          .notices = "" },
        { .lines = { "name|joined", "A|43538", "A|2019-03-14" },
          .canonical = "name|joined/A|2019-03-14/A|2019-03-14/",
          .notices = "" },
        /* a year, a month */
        { .lines = { "name|joined|expires|status", "A|2018|2025|", "A|June 2018|02/2024|",
                     "A|-|life|" },
          .canonical = "name|joined|expires|status/A|2018-01-01|2025-12-31|/"
                       "A|2018-06-01|2024-02-29|/A|||/",
          .notices = "date-completed date-completed date-completed date-completed no-value " },
        /* none of these is a date, and the import will say so */
        { .lines = { "name|joined", "A|2023-02-29", "A|18", "A|soon", "A|31/31/2020",
                     "A|1/2/3/4", "A|3 March" },
          .canonical = "name|joined/A|2023-02-29/A|18/A|soon/A|31/31/2020/A|1/2/3/4/A|3 March/",
          .notices = "" },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_texts(void **state)
{
    static const struct list_case cases[] = {
        { .lines = { "name|phone", "A|'0639", "B|=\"0639\"", "C|'+33 6", "D|3.3E+10", "E|####",
                     "F|NULL" },
          .canonical = "name|phone/A|0639/B|0639/C|+33 6/D|/E|/F|/",
          .notices = "number-lost number-lost no-value " },
        { .lines = { "name|city|x", "A|#N/A|#REF!", "B|#DIV/0!|#NOM?", "C|#1 Street|#hash!" },
          .canonical = "name|city|x/A||/B||/C|#1 Street|#hash!/",
          .notices = "no-value no-value no-value no-value " },
        { .lines = { "name", "Nora\nPetit", "Nora  Petit\xe2\x80\x8b", "'t Hart Anna",
                     "Anna Null" },
          .canonical = "name/Nora Petit/Nora Petit/'t Hart Anna/Anna Null/",
          .notices = "" },
        { .lines = { "name", "Leo\xcc\x81n Di\xcc\x81"
                             "az" },
          .canonical = "name/León Díaz/",
          .notices = "" },
        { .lines = { "name", "Petit, Nora", "Roy, Luc", "Acme, Inc." },
          .canonical = "name/Nora Petit/Luc Roy/Acme, Inc./",
          .notices = "names-turned " },
        { .lines = { "name|email", "A|mailto:a@x.org?subject=x", "A|Ann B <a@x.org>",
                     "A|a@x.org; ", "A|\u200ba@x.org", "A|a@x.org, b@x.org" },
          .canonical = "name|email/A|a@x.org/A|a@x.org/A|a@x.org/A|a@x.org/A|a@x.org, b@x.org/",
          .notices = "" },
        { .lines = { "name|language", "A|French", "A|español", "A|pt_BR.UTF-8", "A|FR", "A|fra",
                     "A|Français (Canada)" },
          .canonical = "name|language/A|fr/A|es/A|pt-BR/A|fr/A|fr/A|fr/",
          .notices = "" },
        { .lines = { "name|kind|status", "A|Organisation|Expired", "A|Particulier|À jour",
                     "A|Persona física|De baja", "A|Robot|Married" },
          .canonical = "name|kind|status/A|organization|lapsed/A|individual|active/"
                       "A|individual|left/A|Robot|Married/",
          .notices = "" },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_countries(void **state)
{
    static const char *const cases[][2] = {
        { "de", "DE" },
        { "DEU", "DE" },
        { "Germany", "DE" },
        { "Allemagne", "DE" },
        { "Alemania", "DE" },
        { "Германия", "DE" },
        { "ألمانيا", "DE" },
        { "德国", "DE" },
        { "ETATS UNIS", "US" },
        { "U.S.A.", "US" },
        { "UK", "GB" },
        { "Scotland", "GB" },
        { "Angleterre", "GB" },
        { "Ivory Coast", "CI" },
        { "Côte d’Ivoire", "CI" },
        { "Cote d'Ivoire", "CI" },
        { "XK", "XK" },
        { "Kosovo", "XK" },
        { "RDC", "CD" },
        { "Viêt Nam", "VN" },
        { "Burma", "MM" },
        { "Türkiye", "TR" },
        { "Atlantis", "" },
        { "ZZ", "" },
        { "", "" },
        { "-", "" },
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char code[NAMES_CODE_SIZE] = "";

        assert_int_equal(names_country(slice_of_text(cases[i][0]), code),
                         cases[i][1][0] != '\0');
        assert_string_equal(code, cases[i][1]);
    }
}

/* --- any text ----------------------------------------------------------------------------- */

static uint64_t next_random(uint64_t *state)
{
    *state = *state * 6364136223846793005u + 1442695040888963407u;
    return *state >> 33;
}

/* Pieces that mean something to one of the rules, and some that mean nothing. */
static void random_text(uint64_t *random, bool one_line, char *out, size_t out_size)
{
    static const char *const pieces[] = {
        "\n",       "\t",   "#",  "=\"", "\"",      "'",    "@",    "<",
        ">",        ",",    ";",  ".",   "/",       "-",    ":",    " ",
        "  ",       "0",    "12", "31",  "2024",    "E+10", "NULL", "a",
        "Nora",     "mars", "fr", "_",   "mailto:", "(",    "é",    "\xe2\x80\x8b",
        "\xc2\xa0", "年",   "ß",  "+",   "T",       "#N/A", "yes",  "\xf0\x9f\x8c\x8d"
    };
    const size_t from = one_line ? 2 : 0;
    const size_t count = sizeof pieces / sizeof pieces[0] - from;

    out[0] = '\0';
    for (uint64_t left = next_random(random) % 8; left > 0; left--)
        text_add(out, out_size, "%s", pieces[from + next_random(random) % count]);
}

/* Whatever stands in a list, reading it ends well, and its values are read as themselves. */
static void test_any_text(void **state)
{
    static const char header[] = "external_id|kind|name|email|country|city|language|phone|"
                                 "joined|expires|status|notes|own";
    struct outcome first;
    uint64_t random = 7;

    (void)state;
    for (int round = 0; round < 300; round++) {
        char text[1024] = "";
        struct outcome second;

        for (int column = 0; column < 13; column++) {
            const size_t size = strlen(text);

            if (column > 0)
                (void)snprintf(text + size, sizeof text - size, "|");
            random_text(&random, false, text + strlen(text), 64);
        }
        read_list((const char *const[LINES_MAX]){ header, text }, NULL, DATES_DAY_FIRST,
                  &first);
        assert_true(strncmp(first.text, header, sizeof header - 1) == 0);
        if (first.row[0] == '\0')
            continue; /* one filled cell, which is taken for a remark */
        read_list((const char *const[LINES_MAX]){ header, first.row }, NULL, DATES_DAY_FIRST,
                  &second);
        if (strcmp(first.text, second.text) != 0)
            print_error("%s\n", text);
        assert_string_equal(first.text, second.text);
    }
}

/* A file that chapterctl has exported: ids, and texts as members have them. */
static void test_exports_stay(void **state)
{
    static const char header[] = "id|external_id|name|city|phone|notes|own";
    struct outcome reading;
    uint64_t random = 11;

    (void)state;
    for (int round = 0; round < 300; round++) {
        char text[1024] = "0190b5f0-0000-7000-8000-000000000001";
        char expected[2048];

        for (int column = 1; column < 7; column++) {
            (void)snprintf(text + strlen(text), sizeof text - strlen(text), "|x");
            random_text(&random, true, text + strlen(text), 64);
        }
        (void)snprintf(expected, sizeof expected, "%s/%s/", header, text);
        read_list((const char *const[LINES_MAX]){ header, text }, NULL, DATES_UNDECIDED,
                  &reading);
        assert_string_equal(reading.text, expected);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_programs), cmocka_unit_test(test_headers_of_people),
        cmocka_unit_test(test_maps),     cmocka_unit_test(test_strays),
        cmocka_unit_test(test_garbled),  cmocka_unit_test(test_dates),
        cmocka_unit_test(test_texts),    cmocka_unit_test(test_countries),
        cmocka_unit_test(test_any_text), cmocka_unit_test(test_exports_stay),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
