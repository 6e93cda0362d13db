/* SPDX-License-Identifier: MPL-2.0 */
/* import_meaning_test.c - Check that statuses, consent and dates are understood or asked about.
 *
 * A case is a list without its name column, with "|" between cells and ";" between lines.  The
 * result is one field of each row, or the codes of the questions.  Every choice of every
 * question is also tried, and must settle that question. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

#include "client/csv/write.h"
#include "client/import/interpret/plain.h"
#include "client/import/interpret/row_status.h"
#include "client/import/interpret/values.h"
#include "import_fixture.h"

#define LINES_MAX 48
#define RESULT_SIZE 1024

/* Today is 2026-06-15. */
time_t time(time_t *timer)
{
    if (timer != NULL)
        *timer = 1781524800;
    return 1781524800;
}

struct list_case {
    const char *list;
    /* "a,b" for two rows.  "!" is a rejected row and "~" a held one.  "?code" is a question
     * that stops the import, and " ~code" one that does not. */
    const char *expected;
    const char *map;
    const char *path;
};

static void append(char result[RESULT_SIZE], const char *before, struct slice text)
{
    const size_t size = strlen(result);

    (void)snprintf(result + size, RESULT_SIZE - size, "%s%.*s", before, (int)text.size,
                   text.size == 0 ? "" : (const char *)text.data);
}

static size_t make_rows(const char *list, struct csv_row *rows)
{
    static char lines[LINES_MAX][512];
    size_t count = 0;

    for (; *list != '\0'; count++) {
        const size_t size = strcspn(list, ";");

        assert_true(count < LINES_MAX);
        (void)snprintf(lines[count], sizeof lines[count], "%s|%.*s",
                       count == 0 ? "name|email" : "Ana Roy|a@x.org", (int)size, list);
        make_row(lines[count], count + 1, &rows[count]);
        list += size + (list[size] == ';');
    }
    return count;
}

static struct slice field_of(struct values *values, const struct csv_row *row,
                             const char *field)
{
    const struct csv_row *header = values_header(values);

    row = values_row(values, row);
    if (values_row_status(values)->in_doubt)
        return slice_of_text("~");
    if (strcmp(field, "never") == 0)
        return slice_of_text(values_never_expires(values) ? "yes" : "no");
    for (size_t i = 0; i < header->count && row->broken[0] == '\0'; i++)
        if (slice_is_text(header->cells[i], field))
            return csv_restore(row->cells[i]);
    return slice_of_text(row->broken[0] == '\0' ? "" : "!");
}

/* Return the questions, which the caller releases. */
static json_t *read_list(const struct list_case *list, const char *answer, const char *field,
                         char result[RESULT_SIZE])
{
    static struct csv_row rows[LINES_MAX];
    static struct column_map map;
    const size_t count = make_rows(list->list, rows);
    struct questions questions = { 0 };
    struct notices notices = { 0 };
    struct values_question question;
    char reason[MAP_REASON_SIZE];
    struct values *values = NULL;
    char text[RESULT_SIZE];
    json_t *asked;

    (void)snprintf(text, sizeof text, "%s\n%s", list->map == NULL ? "" : list->map, answer);
    assert_int_equal(map_read(slice_of_text(text), &map, reason), OK);
    assert_int_equal(values_new(&rows[0], &map, DATES_UNDECIDED, &notices, &questions, &values),
                     OK);
    values_set_path(values, list->path);
    for (size_t i = 1; i < count; i++)
        values_look(values, &rows[i]);
    assert_int_equal(values_decide(values, &question), OK);
    result[0] = '\0';
    for (size_t i = 1; i < count && !questions_block(&questions); i++)
        append(result, i == 1 ? "" : ",", field_of(values, &rows[i], field));
    if (questions_block(&questions))
        result[0] = '\0';
    for (size_t i = 0; i < json_array_size(questions.list); i++)
        append(result, questions_block(&questions) ? "?" : " ~",
               slice_of_text(json_string_value(
                   json_object_get(json_array_get(questions.list, i), "code"))));
    asked = json_incref(questions.list);
    questions_done(&questions);
    notices_done(&notices);
    values_free(&values);
    return asked;
}

static size_t count_unsettled(const struct list_case *list, const json_t *question)
{
    const json_t *choices = json_object_get(question, "choices");
    char result[RESULT_SIZE];
    size_t unsettled = 0;

    assert_true(json_array_size(choices) > 0);
    for (size_t i = 0; i < json_array_size(choices); i++) {
        const char *answer =
            json_string_value(json_object_get(json_array_get(choices, i), "answer"));
        json_auto_t *again = read_list(list, answer, "", result);

        for (size_t k = 0; k < json_array_size(again); k++)
            if (json_equal(json_object_get(json_array_get(again, k), "text"),
                           json_object_get(question, "text"))) {
                print_error("%s: %s does not settle the question\n", list->list, answer);
                unsettled++;
            }
    }
    return unsettled;
}

static void check(const char *field, const struct list_case *cases, size_t count)
{
    char result[RESULT_SIZE];
    size_t wrong = 0;

    for (size_t i = 0; i < count; i++) {
        json_auto_t *asked = read_list(&cases[i], "", field, result);

        if (strcmp(result, cases[i].expected) != 0) {
            print_error("%s: %s instead of %s\n", cases[i].list, result, cases[i].expected);
            wrong++;
        }
        for (size_t k = 0; k < json_array_size(asked); k++)
            wrong += count_unsettled(&cases[i], json_array_get(asked, k));
    }
    assert_int_equal(wrong, 0);
}
#define CHECK(field, ...)                                                                      \
    do {                                                                                       \
        static const struct list_case cases[] = { __VA_ARGS__ };                               \
        (void)state;                                                                           \
        check(field, cases, sizeof cases / sizeof cases[0]);                                   \
    } while (0)
#define CASE(text, result, ...) { .list = text, .expected = result, __VA_ARGS__ }
#define PLAIN(text, result) { .list = (text), .expected = (result) }
#define EXPORT_ID "0190b5f0-0000-7000-8000-000000000001"

static void test_consent(void **state)
{
    CHECK("mail", PLAIN("Newsletter;Yes, please;No, thanks;Yes please;Non merci", ",no,,no"),
          PLAIN("Newsletter;Yes, send it to me;No, I get too much mail", ",no"),
          PLAIN("Newsletter;yes;No, I already get it", ",~ ~unknown-value"),
          PLAIN("Newsletter;ja;Nein, nur per E-Mail", ",~ ~unknown-value"),
          PLAIN("Newsletter;✓;x", ",~ ~unknown-value"),
          PLAIN("Do Not Email;OK;refused;yes;nein", "~,~,no, ~unknown-value ~unknown-value"),
          PLAIN("Do Not Email;거부;예", "~,no ~unknown-value"),
          PLAIN("Unsubscribe date;2024-01-01;n/a;never;not yet", "no,,,"),
          PLAIN("Unsubscribe date;2024-01-01;still subscribed", "no,~ ~unknown-value"),
          PLAIN("UNSUB_REASON;not interested", "no"),
          PLAIN("Status;Confirmed;Confirmed;Pending", "?unknown-value"),
          PLAIN("Status;Active;Active;Unconfirmed", ",,~ ~unknown-value"),
          PLAIN("Status;active;unconfirmed;unsubscribed", ",no,no"),
          PLAIN("Newsletter;yes;No problem", ",~ ~unknown-value"),
          PLAIN("Newsletter;no;Yes, but only by post", "no,~ ~unknown-value"),
          PLAIN("Newsletter;no;Yes, unsubscribe me", "no,~ ~unknown-value"),
          PLAIN("Newsletter;yes;no;yes?", ",no,~ ~unknown-value"),
          PLAIN("Newsletter;Kyllä;Ei kiitos", "?unknown-value?unknown-value"),
          CASE("Newsletter;Kyllä;Ei kiitos;?", ",no,",
               .map = "yes = Kyllä\nno = Ei kiitos\nempty = ?"),
          PLAIN("Newsletter;✔\xef\xb8\x8f;✗;☐", ",no,no"), PLAIN("Newsletter;○;×", ",no"),
          PLAIN("Newsletter;O;X", ",~ ~unknown-value"),
          PLAIN("Newsletter;x;;x", "?empty-cells"),
          CASE("Newsletter;x;;x", ",no,", .map = "no = empty cells in Newsletter"),
          PLAIN("Newsletter;yes;;no", ",,no"), PLAIN("Newsletter;yes;-", ",~ ~unknown-value"),
          PLAIN("Do Not Email;x;;0;-;n/a", "no,,,,"),
          PLAIN("Do Not Email;No, I want none", "~ ~unknown-value"),
          PLAIN("Do Not Mail;1;0", "?unknown-column"),
          PLAIN("Unsubscribed;;2025-11-02 08:15:00;0000-00-00", ",no,"),
          PLAIN("UNSUB_REASON;No longer interested;;false", "no,,"),
          PLAIN("mail;yes;never ever;no", "yes,~,no ~unknown-value"),
          PLAIN("mail;yes;unsubscribed;No, thanks", "yes,no,no"),
          PLAIN("Status;active;active;unsubscribed;bounced", ",,no,no"),
          PLAIN("Status;subscribed;pending", ",no"),
          PLAIN("Status;active;pending;unsubscribed", ",~,no ~unknown-value"),
          PLAIN("Status|Email Marketing Status;active|subscribed;left|unsubscribed", ",no"),
          PLAIN("CLEAN_TIME;2026-06-01 10:00:00", "no"),
          PLAIN("No Bulk Emails|On Hold;0|1;0|0", "no,"),
          CASE("Paid|Newsletter;no|no", "no", .map = "empty = no"),
          PLAIN("Bounced;Ei", "~ ~unknown-value"), PLAIN("On Hold;1;0", "?on-hold"),
          CASE("city;Lyon", "no", .path = "/a/nonsubscribed_email_audience_export_1.csv"),
          CASE("city;Lyon", "", .path = "/unsubscribed/subscribed_email_audience_export_1.csv"),
          CASE("city;Lyon", "?file-of-unsubscribed", .path = "unsubscribed.csv"),
          PLAIN("id|Newsletter|mail;" EXPORT_ID "|Kyllä|weekly", "weekly"));
}

static void test_status(void **state)
{
    CHECK("status", PLAIN("status;Current;not active;renewed, paid", "active,lapsed,active"),
          PLAIN("status;active;left;hardly active", "active,left,~ ~unknown-value"),
          PLAIN("status;active;left;active?", "active,left,~ ~unknown-value"),
          PLAIN("status|Active;active|yes;lapsed|no;pending|no", "active,lapsed,pending"),
          PLAIN("status|Active;active|yes;active|no", "active,~ ~columns-disagree"),
          PLAIN("status|Membership enabled;active|yes;lapsed|no", "active,left"),
          PLAIN("expires|Active;2001-12-31|no;2150-12-31|no", "lapsed,left"),
          PLAIN("status;jäsen;jäsen;eronnut", "?unknown-value?unknown-value"),
          CASE("status;jäsen;eronnut", "active,left", .map = "active = jäsen\nleft = eronnut"),
          PLAIN("Status;active;;active", "?empty-cells"), PLAIN("Status;;left;", ",left"),
          PLAIN("status;active;;active", "active,,active"),
          PLAIN("Status;active;unsubscribed", ","), /* must not reactivate anyone */
          PLAIN("Status;active;unsubscribed;left", "active,,left"),
          PLAIN("No Bulk Emails|On Hold;0|1", ""),
          PLAIN("Date left;;2023-05-31;2026-12-31;2019;-;yes", ",left,,left,,left"),
          PLAIN("Date left;2023-02-28;n/a;unknown", "left,,~ ~unknown-value"),
          PLAIN("Cancelled;2023-02-28;2026-12-31", "left,"),
          PLAIN("Date left;2023-02-30;2023-02-28", "!,left"),
          PLAIN("Date left;moved away;2023-02-28", "~,left ~unknown-value"),
          PLAIN("joined|Date left;2024-01-01|2019-01-01;2018-01-01|2019-01-01", ",left"),
          PLAIN("status|Date left;active|2019-01-01", "~ ~columns-disagree"),
          PLAIN("status|Date left;lapsed|2019-01-01;active|", "left,active"),
          PLAIN("status|Membership Status;active|resigned", "?which-status"),
          PLAIN("status|Suspended;left|yes;active|yes", "left,suspended"),
          PLAIN("Deceased;2020-01-01;;no", "left,,"), PLAIN("Paid;yes;no", ",~ ~unknown-value"),
          CASE("Paid|Newsletter;25.00|no;no|yes", ",lapsed", .map = "lapsed = no"),
          CASE("Paid|Newsletter;no|no", "lapsed", .map = "lapsed = no in Paid"),
          CASE("status|Deceased;yes|yes;yes|no", "left,active", .map = "active = yes"),
          PLAIN("Paid;x;;x", "?empty-cells"), PLAIN("Paid|expires;no|2030-01-01", ""),
          PLAIN("id|status|Date left;" EXPORT_ID "|active|2019-01-01", "active"));
    CHECK("expires", PLAIN("Date left;2026-12-31;9999-12-31;2019-01-01", "2026-12-31,,"));
    CHECK(
        "never",
        PLAIN("End date;Lifetime;à vie;31.12.9999;;unknown;2030-01-01", "yes,yes,yes,no,no,no"),
        PLAIN("Date left;never;unbefristet;9999-12-31;;2026-12-31", "yes,yes,yes,no,no"),
        PLAIN("End date|Date left;2030-01-01|never;life|2026-12-31;life|", "no,no,yes"));
}

/* A value beyond the set of distinct values is judged too. */
static void test_many_values(void **state)
{
    char list[RESULT_SIZE] = "Unsubscribed";
    char result[RESULT_SIZE];

    (void)state;
    for (int year = 1980; year < 2020; year++)
        (void)snprintf(list + strlen(list), sizeof list - strlen(list), ";%d-02-03", year);
    (void)snprintf(list + strlen(list), sizeof list - strlen(list), ";ehkä");
    json_decref(read_list(&(struct list_case){ .list = list }, "opt_out = Unsubscribed", "mail",
                          result));
    assert_string_equal(strrchr(result, ','), ",~ ~unknown-value");
}

static void test_date_forms(void **state)
{
    static const char *const forms[] = {
        "Thursday, March 14, 2024",
        "jeudi 14 mars 2024",
        "2024년 3월 14일",
        "2024. 3. 14.",
        "2024年3月14日(木)",
        "2024年3月14日木曜日",
        "２０２４／０３／１４",
        "١٤/٠٣/٢٠٢٤",
        "१४/०३/२०२४",
        "14th of March 2024",
        "14 марта 2024 г.",
        "20240314",
        "45365.5",
        "1710417600",
        "1710417600000",
        "14/03/2024 à 10h30",
        "2024/03/14 午後3:20",
        "Thu Mar 14 10:00:00 +0100 2024",
        "14 มี.ค. 2567",
        "14/03/2567",
        "2567-03-14",
        "令和6年3月14日",
        "R6/3/14",
        "民國113年3月14日",
        "14\xe2\x80\x8f/3\xe2\x80\x8f/2024",
        "2024-03-14 10:00:00.1 +0000 UTC",
    };

    (void)state;
    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
        char list[128];

        (void)snprintf(list, sizeof list, "joined;%s", forms[i]);
        check("joined", &(struct list_case){ .list = list, .expected = "2024-03-14" }, 1);
    }
}

static void test_join_dates(void **state)
{
    CHECK(
        "joined",
        PLAIN("joined;mar. 14 mai 2024;mar 14/05/2024;Mar 14 2024",
              "2024-05-14,2024-05-14,2024-03-14"),
        PLAIN("joined;令和元年5月1日;H31.4.30;昭和64年1月7日",
              "2019-05-01,2019-04-30,1989-01-07"),
        PLAIN("joined;29/02/2567;29/02/2568;2563;2020-01-25",
              "2024-02-29,29/02/2568,2020-01-01,2020-01-25"),
        PLAIN("joined;2520-01-01;2020-01-25;2021-01-25", "?unlikely-year"),
        PLAIN("joined;14/03/67;25/01/63", "?unlikely-year"),
        CASE("joined;14/03/67;25/01/63", "2024-03-14,2020-01-25", .map = "calendar = buddhist"),
        PLAIN("joined;2080-12-01;2076-10-32", "?unlikely-year"),
        PLAIN("joined;2080-12-01;2020-01-25;2021-01-25", "?unlikely-year"),
        PLAIN("joined;2015-13-02;2016-01-05", "?which-calendar"),
        PLAIN("joined;5784-06-04", "?unlikely-year"),
        PLAIN("joined;1445/09/04", "?unlikely-year"),
        PLAIN("joined;113/03/14", "?unlikely-year"),
        CASE("joined;113/03/14", "2024-03-14", .map = "calendar = minguo"),
        CASE("joined;۱۴۰۲/۱۲/۲۴;1403/12/30;1402/12/30;1398/07/01",
             "2024-03-14,2025-03-20,1402/12/30,2019-09-23", .map = "calendar = persian"),
        PLAIN("joined|country;2016-07-05|ET", "?which-calendar"),
        PLAIN("joined|country;2016-07-05|ET;2024-07-05|ET", "2016-07-05,2024-07-05"),
        CASE("joined;2016-07-05;2015-13-06;2016-13-06", "2024-03-14,2023-09-11,2016-13-06",
             .map = "calendar = ethiopian"),
        CASE("joined;2024-03-14", "?which-calendar", .map = "calendar = nepali"),
        PLAIN("joined;4 Ramadan 1445;1 Chaitra 2080", "?unreadable-dates"),
        PLAIN("joined;0000-00-00;1899-12-30;1/1/1970", ",,"),
        PLAIN("joined;1970;1970-01-02", "1970-01-01,1970-01-02"),
        PLAIN("joined;2027-01-01;2027-01-01", "2027-01-01,2027-01-01"),
        PLAIN("joined;1970-01-01;1972-05-06;1900-01-01", "1970-01-01,1972-05-06,"),
        PLAIN("joined;01/01/70;25/03/98;25/03/20", ",1998-03-25,2020-03-25"),
        PLAIN("joined;21/03/14;19/11/05;22/01/20;15/06/01", "?date-order"),
        PLAIN("joined;14/03/2567;25/01/2563;25/01/20", "?unlikely-year"),
        PLAIN("joined;25/03/05;17/06/09;03/04/11", "2005-03-25,2009-06-17,2011-04-03"),
        PLAIN("joined|country;15/03/21|IR", "2021-03-15"),
        PLAIN("joined;15/03/2015 E.C.", "?which-calendar"),
        PLAIN("joined|city;15/03/2015|Addis Ababa", "?which-calendar"),
        CASE("joined;15/03/2015;05/13/2012", "?which-calendar", .map = "dates = dmy"),
        PLAIN("joined;۰۲/۱۲/۲۴;۰۱/۰۵/۱۳", "?date-order"),
        CASE("joined;۰۲/۱۲/۲۴;۰۱/۰۵/۱۳", "?which-calendar", .map = "dates = ymd"),
        CASE("joined;۰۲/۱۲/۲۴", "2024-03-14", .map = "dates = ymd\ncalendar = persian"),
        PLAIN("joined;03/04/2024", "?date-order"),
        PLAIN("joined;25/12/2020;12/25/2020", "?date-order"),
        PLAIN("joined;03.04.2024;03.14.2024", "?date-order"),
        PLAIN("joined;24/03/30;21/11/05", "?date-order"),
        PLAIN("joined;24/03/02;25/11/15;23/01/22", "?date-order"),
        CASE("joined;24/03/30;98.11.05", "2024-03-30,1998-11-05", .map = "dates = ymd"),
        PLAIN("joined;14/03/24;25/12/20;01/02/98", "2024-03-14,2020-12-25,1998-02-01"),
        PLAIN("Created Date|expires;2024-12-31|2018-01-01", "2024-12-31"),
        PLAIN("joined|expires;2024-12-31|2024-01-01", "?ends-before-joining"));
}

static void test_end_dates(void **state)
{
    CHECK("expires", PLAIN("expires;31/12/2564;31/12/9999", "2021-12-31,9999-12-31"),
          PLAIN("expires;2999-12-31;2500-01-01;2099-12-31", "2999-12-31,2500-01-01,2099-12-31"),
          PLAIN("expires;2564-12-31;2027-12-31;2028-12-31", "?unlikely-year"),
          PLAIN("expires;2083-03-31", "?unlikely-year"),
          PLAIN("expires;31/12/27;31/12/99", "?year-99"),
          PLAIN("expires;31/12/68", "?unlikely-year"),
          PLAIN("expires;31/12/26;31/12/27;30/06/25", "2026-12-31,2027-12-31,2025-06-30"),
          PLAIN("id|expires;" EXPORT_ID "|2564-12-31;" EXPORT_ID "|1970-01-01",
                "2564-12-31,1970-01-01"));
}

static void test_countries(void **state)
{
    CHECK("country", PLAIN("country;CA;NY;PA", "?states-as-countries"),
          PLAIN("country;SP;MG;RS", "?states-as-countries"),
          PLAIN("country;Congo;CG;Congo-Brazzaville", "Congo,CG,CG ~which-country"),
          PLAIN("country;CA;DE;IN", "CA,DE,IN"),
          PLAIN("country;Korea;Korea;FR", "Korea,Korea,FR ~which-country"));
}

static void test_characters(void **state)
{
    static const char *const names[][2] = {
        { "\xe2\x80\x8f"
          "أحمد\xe2\x80\x8e",
          "أحمد" },
        { "No\xc2\xadra\xe2\x80\x8d Roy", "Nora Roy" },
        { "علی\xe2\x80\x8cرضا\xe2\x80\x8c", "علی\xe2\x80\x8cرضا" },
        { "രാജന്\xe2\x80\x8d", "രാജന്\xe2\x80\x8d" },
    };
    static const char *const lost[] = { "???? ?????", "M?ller", "?ukasz", "Jos? Ruiz", "王??" };
    uint8_t buffer[PLAIN_SIZE];

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        assert_true(slice_is_text(plain_name(slice_of_text(names[i][0]), buffer), names[i][1]));
    for (size_t i = 0; i < sizeof lost / sizeof lost[0]; i++)
        assert_true(plain_lost_letters(slice_of_text(lost[i])));
    assert_false(plain_lost_letters(slice_of_text("Nora Petit (?)")));
    assert_true(slice_is_text(
        plain_code(slice_of_text("\xe2\x80\x8fａ＠ｘ。ｊｐ"), PLAIN_LETTERS, buffer),
        "a@x.jp"));
    CHECK("phone", PLAIN("phone;\xe2\x80\x8e+٢٠ ١٠٠;０３ー１２３４", "+20 100,03-1234"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_consent),     cmocka_unit_test(test_status),
        cmocka_unit_test(test_many_values), cmocka_unit_test(test_date_forms),
        cmocka_unit_test(test_join_dates),  cmocka_unit_test(test_end_dates),
        cmocka_unit_test(test_countries),   cmocka_unit_test(test_characters),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
