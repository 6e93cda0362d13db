/* SPDX-License-Identifier: MPL-2.0 */
/* import_long_list_test.c - Check that the end of a long list is read like its beginning.
 *
 * What is found there holds its rows, whoever runs the import. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "client/import/interpret/row_status.h"
#include "client/import/interpret/sections.h"
#include "client/import/interpret/values.h"
#include "import_fixture.h"

#define LINES_MAX 2100
#define TEXT_SIZE 4096

static char lines[LINES_MAX][80];
static size_t line_count;

/* The result of read_list(). */
static char asked[TEXT_SIZE];     /* "?code" for a question that stops, "~code" if it waits */
static char cells[LINES_MAX][32]; /* or "skipped" or "held" */

__attribute__((format(printf, 1, 2))) static void add(const char *format, ...)
{
    va_list arguments;

    assert_true(line_count < LINES_MAX);
    va_start(arguments, format);
    (void)vsnprintf(lines[line_count++], sizeof lines[0], format, arguments);
    va_end(arguments);
}

static void begin(const char *header)
{
    line_count = 0;
    add("%s", header);
}

/* Return another word for each number.  The word is valid until the next call. */
static const char *word(int number)
{
    static char text[8];

    (void)snprintf(text, sizeof text, "Z%c%cu", 'a' + number / 26 % 26, 'a' + number % 26);
    return text;
}

static void add_member(const char *rest)
{
    char copy[sizeof lines[0]]; /* rest may be a word() */

    (void)snprintf(copy, sizeof copy, "%s", rest);
    add("Ana %s|a%zu@x.org|%s", word((int)line_count), line_count, copy);
}

static void note_cell(struct values *values, const struct csv_row *row, const char *field)
{
    const struct csv_row *header = values_header(values);
    const struct sections *sections = &values_reading(values)->survey->sections;
    char *cell = cells[row->line - 1];

    row = values_row(values, row);
    for (size_t i = 0; i < header->count; i++)
        if (slice_is_text(header->cells[i], field))
            assert_true(slice_copy_text(row->cells[i], cell, sizeof cells[0]));
    if (values_stray(values) != STRAY_NONE)
        (void)snprintf(cell, sizeof cells[0], "skipped");
    else if (values_row_status(values)->in_doubt || sections_doubt_row(sections, row->line) ||
             sections_doubt_heading(sections, row->line))
        (void)snprintf(cell, sizeof cells[0], "held");
}

static void note_questions(const json_t *list)
{
    asked[0] = '\0';
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *question = json_array_get(list, i);
        char text[64];

        (void)snprintf(text, sizeof text, "%c%s",
                       json_is_true(json_object_get(question, "waits")) &&
                               json_is_false(json_object_get(question, "blocking"))
                           ? '~'
                           : '?',
                       json_string_value(json_object_get(question, "code")));
        if (strstr(asked, text) == NULL)
            (void)snprintf(asked + strlen(asked), sizeof asked - strlen(asked), "%s", text);
    }
}

static void read_list(const char *answers, const char *field)
{
    static struct column_map map;
    struct questions questions = { .unattended = true };
    struct notices notices = { 0 };
    struct values_question question;
    char reason[MAP_REASON_SIZE];
    struct values *values = NULL;
    struct csv_row header;
    struct csv_row row;

    memset(cells, 0, sizeof cells);
    make_row(lines[0], 1, &header);
    assert_int_equal(map_read(slice_of_text(answers), &map, reason), OK);
    assert_int_equal(values_new(&header, &map, DATES_UNDECIDED, &notices, &questions, &values),
                     OK);
    for (size_t i = 1; i < line_count; i++) {
        make_row(lines[i], i + 1, &row);
        values_look(values, &row);
    }
    assert_int_equal(values_decide(values, &question), OK);
    for (size_t i = 1; i < line_count && !questions_block(&questions); i++) {
        make_row(lines[i], i + 1, &row);
        note_cell(values, &row, field);
    }
    note_questions(questions.list);
    questions_done(&questions);
    notices_done(&notices);
    values_free(&values);
}

static const char *from_end(size_t rows)
{
    return cells[line_count - 1 - rows];
}

/* Make a list of towns with current and former members, and answer for the first towns. */
static const char *make_towns(int count, int answered)
{
    static char answers[TEXT_SIZE];

    begin("name|email|country");
    (void)snprintf(answers, sizeof answers, "left = Former members\n");
    for (int town = 0; town < count; town++) {
        add("%s||", word(town));
        for (int i = 0; i < 3; i++)
            add_member("FR");
        add("Former members||");
        add_member("FR");
        if (town < answered)
            (void)snprintf(answers + strlen(answers), sizeof answers - strlen(answers),
                           "empty = %s\n", word(town));
    }
    return answers;
}

static void test_headings(void **state)
{
    (void)state;
    read_list(make_towns(85, 85), "status");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(2), "");
    assert_string_equal(from_end(0), "left");
    read_list(make_towns(200, 32), "status");
    assert_string_equal(asked, "~section-heading");
    assert_string_equal(cells[2], "");
    assert_string_equal(from_end(2), "held");
    assert_string_equal(from_end(0), "left");
}

static void test_towns_below_former_members(void **state)
{
    (void)state;
    begin("name|email|country");
    for (int i = 0; i < 80; i++) {
        if (i == 75)
            add("Former members||");
        add("%s||", word(i));
        for (int member = 0; member < 4; member++)
            add_member("FR");
    }
    read_list("left = Former members", "status");
    assert_string_equal(asked, "~section-heading");
    assert_string_equal(cells[2], "");
    assert_string_equal(from_end(0), "held");
}

static void test_heading_after_bare_names(void **state)
{
    (void)state;
    begin("name|email|country");
    for (int i = 0; i < 300; i++) {
        add_member("FR");
        add_member("FR");
        add("Bo %s||", word(i));
    }
    add("Zorkit||");
    add_member("FR");
    read_list("left = Zorkit", "status");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(0), "left");

    /* Only bare names follow this heading. */
    add("Former members||");
    add("Bo Roy||");
    read_list("empty = Zorkit", "status");
    assert_string_equal(asked, "~section-heading");
    assert_string_equal(from_end(0), "held");

    /* Nearly every row has only a name. */
    begin("name|email|country");
    add_member("FR");
    for (int i = 0; i < 300; i++)
        add("Bo %s||", word(i));
    add("Former members||");
    add_member("FR");
    read_list("", "name");
    assert_string_equal(from_end(0), "held");
}

static void test_many_headings(void **state)
{
    (void)state;
    begin("name|email|country");
    for (int i = 0; i < 300; i++) {
        add("Active members||");
        for (int member = 0; member < 3; member++)
            add_member("FR");
    }
    read_list("", "name");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(3), "skipped");
    add("Zorkit members||");
    add_member("FR");
    read_list("", "status");
    assert_string_equal(asked, "~section-heading");
    assert_string_equal(from_end(2), "");
    assert_string_equal(from_end(0), "held");
    read_list("left = Zorkit members", "status");
    assert_string_equal(from_end(0), "left");
}

static void test_many_headings_set_the_status(void **state)
{
    static const char answers[] = "left = Former members\n"
                                  "empty = Active members";

    (void)state;
    begin("name|email|country");
    for (int i = 0; i < 300; i++) {
        add("Active members||");
        for (int member = 0; member < 3; member++)
            add_member("FR");
        add("Former members||");
        add_member("FR");
    }
    read_list(answers, "status");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(2), "");
    assert_string_equal(from_end(1), "skipped");
    assert_string_equal(from_end(0), "left");
}

static void test_total_of_billions(void **state)
{
    (void)state;
    begin("name|email|Fee");
    for (int i = 0; i < 1200; i++)
        add_member("Rp 2.500.000,00");
    add("Sakabehe||Rp 3.000.000.000,00");
    read_list("no_payments = Fee", "name");
    assert_string_equal(asked, "~total-row");
    assert_string_equal(from_end(0), "held");

    begin("name|email|Fee");
    for (int i = 0; i < 4; i++)
        add_member("Rp 2.500.000,00");
    add("Sakabehe||Rp 10.000.000,00");
    read_list("no_payments = Fee", "name");
    assert_string_equal(asked, "~total-row");
    assert_string_equal(from_end(0), "held");

    /* A long number that is no sum does not make a total of someone with a single name. */
    begin("name|email|Account");
    for (int i = 0; i < 20; i++)
        add_member("4400123456");
    add("Sukarno||4400123457");
    read_list("", "name");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(0), "Sukarno");

    /* Two members share an account, and the others have none. */
    begin("name|email|Account");
    for (int i = 0; i < 20; i++)
        add_member(i == 3 ? "4400123456" : "0");
    add("Sukarno||4400123456");
    read_list("", "name");
    assert_string_equal(from_end(0), "held");
}

static void make_total(int members)
{
    begin("name|email|Fee");
    for (int i = 0; i < members; i++)
        add_member("10");
    add("Yhteensa||%d", members * 10);
}

static void test_total(void **state)
{
    (void)state;
    make_total(2000);
    read_list("no_payments = Fee", "name");
    assert_string_equal(asked, "~total-row");
    assert_string_not_equal(from_end(1), "held");
    assert_string_equal(from_end(0), "held");
    read_list("no_payments = Fee\nempty = Yhteensa", "name");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(0), "skipped");

    /* A firm without an address may be a total too. */
    begin("name|email|Fee");
    for (int i = 0; i < 2000; i++)
        add_member("10");
    add("Siemens||250");
    read_list("no_payments = Fee", "name");
    assert_string_equal(from_end(0), "held");
}

static void test_unpaid_after_many_amounts(void **state)
{
    char amount[16];

    (void)state;
    begin("name|email|Paid");
    for (int i = 0; i < 40; i++) {
        (void)snprintf(amount, sizeof amount, "%d.50", 20 + i);
        add_member(amount);
    }
    add_member("0");
    read_list("paid = Paid\nlapsed = 0 in Paid", "status");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(1), "");
    assert_string_equal(from_end(0), "lapsed");
}

static void test_kind_after_many_categories(void **state)
{
    (void)state;
    begin("name|email|Category");
    for (int i = 0; i < 32; i++)
        add_member(word(i));
    add_member("Corporate");
    read_list("", "kind");
    assert_string_equal(asked, "~which-kind");
    assert_string_equal(from_end(1), "");
    assert_string_equal(from_end(0), "held");
    read_list("organization = Corporate in Category", "kind");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(0), "organization");
}

static void test_deceased_after_many_statuses(void **state)
{
    char answers[TEXT_SIZE] = "status = Status\n";

    (void)state;
    begin("name|email|Status");
    for (int i = 0; i < 32; i++) {
        add_member(word(i));
        (void)snprintf(answers + strlen(answers), sizeof answers - strlen(answers),
                       "active = %s\n", word(i));
    }
    add_member("Deceased");
    read_list(answers, "deceased");
    assert_string_equal(asked, "");
    assert_string_equal(from_end(0), "yes");
}

static void test_unknown_consent_after_many_dates(void **state)
{
    char date[32];

    (void)state;
    begin("name|email|Opted out");
    for (int i = 0; i < 40; i++) {
        (void)snprintf(date, sizeof date, "20%02d-%02d-14", 10 + i / 12, 1 + i % 12);
        add_member(date);
    }
    add_member("zork");
    read_list("", "mail");
    assert_string_equal(asked, "~unknown-value");
    assert_string_equal(from_end(1), "no");
    assert_string_equal(from_end(0), "held");
}

static void make_remark(const char *header, int others)
{
    char cell[32];

    begin(header);
    for (int i = 0; i < others; i++) {
        if (strstr(header, "phone") != NULL)
            (void)snprintf(cell, sizeof cell, "06 39 98 %04d", i);
        else
            (void)snprintf(cell, sizeof cell, "%d %s Road", i, word(i));
        add_member(cell);
    }
    add_member("died in May");
}

static void test_remark_after_many_values(void **state)
{
    static const char *const headers[] = { "name|email|phone", "name|email|city",
                                           "name|email|Street" };
    char answer[64];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(headers); i++) {
        make_remark(headers[i], 100);
        read_list("", "status");
        assert_string_equal(asked, "~remark");
        assert_string_equal(from_end(1), "");
        assert_string_equal(from_end(0), "held");
        (void)snprintf(answer, sizeof answer, "left = died in May in %s",
                       strrchr(headers[i], '|') + 1);
        read_list(answer, "status");
        assert_string_equal(asked, "");
        assert_string_equal(from_end(0), "left");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_headings),
        cmocka_unit_test(test_towns_below_former_members),
        cmocka_unit_test(test_heading_after_bare_names),
        cmocka_unit_test(test_many_headings),
        cmocka_unit_test(test_many_headings_set_the_status),
        cmocka_unit_test(test_total_of_billions),
        cmocka_unit_test(test_total),
        cmocka_unit_test(test_unpaid_after_many_amounts),
        cmocka_unit_test(test_kind_after_many_categories),
        cmocka_unit_test(test_deceased_after_many_statuses),
        cmocka_unit_test(test_unknown_consent_after_many_dates),
        cmocka_unit_test(test_remark_after_many_values),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
