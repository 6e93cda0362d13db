/* SPDX-License-Identifier: MPL-2.0 */
/* import_match_test.c - which member a row means, and which rows are left to the operator.
 * Each check is a small file against the same members; the sorters have little memory. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "client/import/match/match.h"
#include "client/session/json_mp.h"
#include "import_fixture.h"

#define ID_A "01890a5d-ac96-774b-bcce-b302099a8057"
#define ID_B "01890a5d-ac96-774b-bcce-b302099a8058"
#define ID_C "01890a5d-ac96-774b-bcce-b302099a8059"

#define MATCH_HEADER "id|external_id|name|email|phone|joined|city"

/* So little that a few hundred keys go through temporary files. */
#define SORT_MEMORY (2 * SORTER_RUNS_MAX * sizeof(struct sort_record))

/* The members that there are, of which each check makes its own list. */
struct known {
    const char *id;
    const char *external_id;
    const char *name; /* cut at "|" like a row: phone, joined and city may follow */
    const char *email;
};

static void write_cell(struct mp_writer *writer, const char *field, struct slice cell)
{
    mp_write_text(writer, field);
    mp_write_str(writer, cell);
}

static struct slice pack_member(struct mp_writer *writer, const struct known *known)
{
    struct csv_row row;

    make_row(known->name, 0, &row);
    mp_writer_reset(writer);
    mp_write_map(writer, 9);
    write_cell(writer, "city", row.cells[3]);
    mp_write_key_text(writer, "email", known->email);
    mp_write_key_text(writer, "external_id", known->external_id);
    mp_write_key_text(writer, "id", known->id);
    write_cell(writer, "joined", row.cells[2]);
    write_cell(writer, "name", row.cells[0]);
    write_cell(writer, "phone", row.cells[1]);
    mp_write_key_uint(writer, "seq", 7);
    mp_write_key_text(writer, "status", "active");
    assert_int_equal(writer->status, OK);
    return mp_writer_bytes(writer);
}

static void add_member(struct import_members *members, struct import_join *join,
                       const struct known *known)
{
    struct member_texts texts;
    struct mp_writer writer;
    uint8_t buffer[1024];
    uint64_t number;

    mp_writer_init(&writer, buffer, sizeof buffer);
    assert_int_equal(existing_add(members, pack_member(&writer, known), &texts, &number), OK);
    assert_int_equal(join_add_member(join, &texts, number), OK);
}

static void read_keys(const struct import_columns *columns, const struct csv_row *row,
                      struct row_keys *out_keys)
{
    assert_int_equal(match_keys_of(columns, row, out_keys), OK);
    assert_true(match_traits_of(columns, row, out_keys));
}

static void add_row(struct import_join *join, const struct import_columns *columns,
                    const char *text, uint64_t line)
{
    struct row_keys keys;
    struct csv_row row;

    make_row(text, line, &row);
    read_keys(columns, &row, &keys);
    assert_int_equal(join_add_row(join, &keys, line), OK);
}

static void match_text(struct import_join *join, struct import_members *members,
                       const struct import_columns *columns, const char *text, uint64_t line,
                       struct match_verdict *out_verdict)
{
    struct findings findings;
    struct row_keys keys;
    struct csv_row row;

    make_row(text, line, &row);
    read_keys(columns, &row, &keys);
    assert_int_equal(join_take_findings(join, line, &findings), OK);
    assert_int_equal(match_row(members, &keys, &findings, out_verdict), OK);
}

/* Each row's outcome, a line each: the member's id's last digit, "new", or the reason. */
static void check_rows(const struct known *known, const char *const *rows,
                       const char *const *expected)
{
    struct import_columns *columns = make_columns(MATCH_HEADER);
    struct import_members members = { 0 };
    struct import_join join = { 0 };

    assert_int_equal(join_init(&join, SORT_MEMORY), OK);
    for (; known->id != NULL; known++)
        add_member(&members, &join, known);
    for (size_t i = 0; rows[i] != NULL; i++)
        add_row(&join, columns, rows[i], i + 2);
    assert_int_equal(join_all(&join, &members, NULL), OK);
    for (size_t i = 0; rows[i] != NULL; i++) {
        struct match_verdict verdict;
        struct import_member member;
        char id[UUID_TEXT_SIZE];

        match_text(&join, &members, columns, rows[i], i + 2, &verdict);
        if (verdict.result == MATCH_MEMBER) {
            assert_int_equal(existing_get(&members, verdict.number, &member), OK);
            assert_int_equal(member.line, i + 2);
            uuid_format(member.id, id);
            assert_string_equal(id + 35, expected[i]);
        } else {
            assert_int_equal(verdict.number, 0);
            assert_memory_equal(verdict.result == MATCH_NONE ? "new" : verdict.reason,
                                expected[i], strlen(expected[i]));
        }
    }
    join_done(&join);
    existing_done(&members);
    free(columns);
}

static void test_matching(void **state)
{
    static const struct known members[] = {
        { ID_A, "a-1", "Zoé Durand", "Zoe@Example.org" },
        { ID_B, "", "Jean Martin", "" },
        { ID_C, "c-3", "Office", "info@example.org" },
        { NULL, NULL, NULL, NULL },
    };

    (void)state;
    /* by id in any case, external id, e-mail and name in any case and normal form, name
     * alone */
    check_rows(members, (const char *[]){ "01890A5D-AC96-774B-BCCE-B302099A8057||X|", NULL },
               (const char *[]){ "7" });
    check_rows(members, (const char *[]){ "|a-1|Zoé Durand|", NULL }, (const char *[]){ "7" });
    check_rows(
        members, (const char *[]){ "|a-1|X|", NULL },
        (const char *[]){
            "possible duplicate: the member with this member number has a different name" });
    check_rows(members, (const char *[]){ "|A-1|X|", NULL }, (const char *[]){ "new" });
    /* a list that was numbered anew: whoever has the e-mail and the name, or a question */
    check_rows(members, (const char *[]){ "|c-3|Zoé Durand|zoe@example.org", NULL },
               (const char *[]){ "7" });
    check_rows(
        members, (const char *[]){ "|c-3|Luc Roy|luc@example.org", NULL },
        (const char *[]){
            "possible duplicate: the member with this member number has a different name" });
    check_rows(members, (const char *[]){ "|c-3|Office|new@example.org", NULL },
               (const char *[]){ "9" });
    check_rows(members, (const char *[]){ "||ZOE\xcc\x81 durand | zoe@example.ORG", NULL },
               (const char *[]){ "7" });
    check_rows(members, (const char *[]){ "||Jean Martin|", NULL }, (const char *[]){ "8" });
    check_rows(
        members, (const char *[]){ "||Office|", NULL },
        (const char *[]){
            "possible duplicate: a member has the same name, and no other detail shows" });
    check_rows(members, (const char *[]){ "||Jean Martin|jean@example.org", NULL },
               (const char *[]){ "new" });
    check_rows(members, (const char *[]){ "|x-9|Jean Martin|", NULL },
               (const char *[]){ "new" });
    /* keys that contradict each other */
    check_rows(members, (const char *[]){ ID_A "|c-3|X|", NULL },
               (const char *[]){
                   "possible duplicate: this member number belongs to a different member" });
    check_rows(
        members, (const char *[]){ "01890a5d-ac96-774b-bcce-b302099a8050|c-3|X|", NULL },
        (const char *[]){
            "possible duplicate: the member with this member number has a different ID" });
    check_rows(members,
               (const char *[]){ "01890a5d-ac96-774b-bcce-b302099a8050||Zoé Durand|"
                                 "zoe@example.org",
                                 NULL },
               (const char *[]){ "possible duplicate: the member with this e-mail address and "
                                 "name has a different ID" });
}

static void test_shared_mailboxes_are_never_merged(void **state)
{
    static const struct known members[] = {
        { ID_A, "", "Zoé Durand", "zoe@example.org" },
        { NULL, NULL, NULL, NULL },
    };

    (void)state;
    check_rows(members, (const char *[]){ "||Léa Durand|ZOE@example.org", NULL },
               (const char *[]){
                   "possible duplicate: a member with a different name has this e-mail" });
    check_rows(members, (const char *[]){ "|x-1|Léa Durand|zoe@example.org", NULL },
               (const char *[]){
                   "possible duplicate: a member with a different name has this e-mail" });
    /* a fresh id says that it is another person */
    check_rows(members, (const char *[]){ ID_B "||Léa Durand|zoe@example.org", NULL },
               (const char *[]){ "new" });
    /* both rows of a file, and those of a known member are not touched by it */
    check_rows(
        members,
        (const char *[]){ "||A|info@example.org", "||B|Info@example.org", "||C|c@x", NULL },
        (const char *[]){
            "possible duplicate: the file has this e-mail address under different names",
            "possible duplicate: the file has this e-mail address under different names",
            "new" });
    check_rows(members,
               (const char *[]){ "||Zoé Durand|zoe@example.org", "||B|zoe@example.org", NULL },
               (const char *[]){
                   "7", "possible duplicate: a member with a different name has this e-mail" });
}

/* A couple or a club: who has a number of their own is nobody else. */
static void test_one_mailbox_and_own_numbers(void **state)
{
    static const struct known members[] = {
        { ID_A, "1", "Zoé Durand", "d@x" },
        { NULL, NULL, NULL, NULL },
    };

    (void)state;
    check_rows(members, (const char *[]){ "|2|Léa Durand|d@x", "|3|Luc Durand|D@x", NULL },
               (const char *[]){ "new", "new" });
    check_rows(members, (const char *[]){ "|1|Zoé Durand|d@x", "|2|Léa Durand|d@x", NULL },
               (const char *[]){ "7", "new" });
    check_rows(members, (const char *[]){ "|2|A|a@x", "||B|a@x", NULL },
               (const char *[]){ "new", "possible duplicate: the file has this e-mail" });
    check_rows(members, (const char *[]){ "||Léa Durand|d@x", NULL },
               (const char *[]){
                   "possible duplicate: a member with a different name has this e-mail" });
}

/* However a name is written; but the mailbox must be the same. */
static void test_spellings_of_a_name(void **state)
{
    static const struct known members[] = {
        { ID_A, "", "Zoé Petit-Durand", "z@x" },
        { NULL, NULL, NULL, NULL },
    };
    static const char *const names[] = { "||zoé  petit durand|z@x", "||PETIT-DURAND Zoe|z@x",
                                         "||Petit Durand, Zoé|z@x",
                                         ("||Zoe\xcc\x81\xc2\xa0Petit\xe2\x80\x90"
                                          "Durand|z@x") };

    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        check_rows(members, (const char *[]){ names[i], NULL }, (const char *[]){ "7" });
    check_rows(members, (const char *[]){ "||Zoé Petit|z@x", NULL },
               (const char *[]){
                   "possible duplicate: a member with a different name has this e-mail" });
}

/* A list without e-mail addresses, or with new ones: by name and what else agrees. */
static void test_names_with_what_else_agrees(void **state)
{
    static const struct known members[] = {
        { ID_A, "", "Zoé Petit|+33 6 39 98 00 12|2001-02-03|Lyon", "z@x" },
        { ID_B, "", "Marie Martin|0199000001|2001-02-03|Lyon", "" },
        { ID_C, "", "Marie Martin|0199000002|2015-06-07|Paris", "" },
        { NULL, NULL, NULL, NULL },
    };

    (void)state;
    check_rows(members, (const char *[]){ "||Zoé Petit||||Lyon", NULL },
               (const char *[]){ "7" });
    check_rows(members, (const char *[]){ "||Zoé Petit||||Nice", NULL },
               (const char *[]){ "possible duplicate: a member has the same name but a "
                                 "different value for the city" });
    check_rows(members, (const char *[]){ "||Zoé Petit|||2015-01-01|Nice", NULL },
               (const char *[]){ "new" });
    /* a new address: a town is too little, a phone number is enough */
    check_rows(members, (const char *[]){ "||Zoé Petit|new@x|||Lyon", NULL },
               (const char *[]){ "possible duplicate: a member has the same name but a "
                                 "different value for the e-mail" });
    check_rows(members, (const char *[]){ "||Zoé Petit|new@x|06 39 98 00 12||", NULL },
               (const char *[]){ "7" });
    check_rows(members, (const char *[]){ "||Zoé Petit|new@x|||Nice", NULL },
               (const char *[]){ "new" });
    /* whoever has a row of their own is not asked about */
    check_rows(members, (const char *[]){ "||Zoé Petit|new@x", "||Zoé Petit|z@x", NULL },
               (const char *[]){ "new", "7" });
    /* two of one name */
    check_rows(members,
               (const char *[]){ "||Marie Martin||0199000002|2015-06-07|Paris",
                                 "||Marie Martin||0199000001|2001-02-03|Lyon", NULL },
               (const char *[]){ "9", "8" });
    check_rows(members, (const char *[]){ "||Marie Martin|", NULL },
               (const char *[]){ "possible duplicate: two members have this name" });
    /* two of one name in one file */
    check_rows(members, (const char *[]){ "||A||1|2001-01-01|", "||A||2|2002-02-02|", NULL },
               (const char *[]){ "new", "new" });
    check_rows(members, (const char *[]){ "||A||1|2001-01-01|", "||A||1|2002-02-02|", NULL },
               (const char *[]){ "new", "possible duplicate: row 2 has the same name but a "
                                        "different value for the join date" });
}

/* A rejected row stands for a member only if another row certainly took that member. */
static void test_what_duplicates_prove(void **state)
{
    static const struct {
        const char *first;
        const char *second;
        bool known;
    } cases[] = {
        { "||Zoé Durand|zoe@example.org", "||Zoé Durand|zoe@example.org", true },
        { "||A|a@x", "||A|a@x", false },
        { ID_A "||Bob|b@x", "||Bob|b@x", false },
        { ID_A "||Zoé Durand|a@x", "|a-1|Zoé Durand|a@x", true },
        { "|x|A|a@x", "|x|B|b@x", false },
        { ID_B "||A|a@x", ID_B "||B|b@x", false },
        { "||A|a@x", "||B|a@x", false },
    };
    struct import_columns *columns = make_columns(MATCH_HEADER);

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        static const struct known a = { ID_A, "a-1", "Zoé Durand", "zoe@example.org" };
        static const struct known c = { ID_C, "", "Bob", "b@x" };
        struct import_members members = { 0 };
        struct import_join join = { 0 };
        struct match_verdict verdict;

        assert_int_equal(join_init(&join, SORT_MEMORY), OK);
        add_member(&members, &join, &a);
        add_member(&members, &join, &c);
        add_row(&join, columns, cases[i].first, 2);
        add_row(&join, columns, cases[i].second, 3);
        assert_int_equal(join_all(&join, &members, NULL), OK);
        match_text(&join, &members, columns, cases[i].first, 2, &verdict);
        match_text(&join, &members, columns, cases[i].second, 3, &verdict);
        assert_int_equal(verdict.result, MATCH_REJECT);
        assert_int_equal(verdict.known, cases[i].known);
        join_done(&join);
        existing_done(&members);
    }
    free(columns);
}

static void test_duplicates_in_a_file(void **state)
{
    static const struct known members[] = {
        { ID_A, "a-1", "Zoé Durand", "zoe@example.org" },
        { NULL, NULL, NULL, NULL },
    };

    (void)state;
    check_rows(members, (const char *[]){ ID_B "||A|", ID_B "||B|", NULL },
               (const char *[]){ "new", "duplicate: same ID as row 2" });
    check_rows(members, (const char *[]){ "|x|A|", "|y|A|", "|x|B|", NULL },
               (const char *[]){ "new", "new", "duplicate: same member number as row 2" });
    check_rows(members, (const char *[]){ "||A|a@x", "||a|A@X", NULL },
               (const char *[]){ "new", "duplicate: same e-mail address and name as row 2" });
    check_rows(
        members, (const char *[]){ "||A|", "||B|", "||A|", NULL },
        (const char *[]){ "new", "new",
                          "duplicate: no detail distinguishes this row from the same name" });
    /* one member by two keys */
    check_rows(members, (const char *[]){ ID_A "||X|", "|a-1|Zoé Durand|", NULL },
               (const char *[]){ "7", "duplicate: same member as row 2" });
}

#define NAMESAKES 12

/* The phone number and the city tell any number of namesakes apart. */
static void test_many_namesakes(void **state)
{
    static const struct known nobody[] = { { NULL, NULL, NULL, NULL } };
    struct known members[NAMESAKES + 1] = { 0 };
    const char *expected[NAMESAKES + 2];
    const char *rows[NAMESAKES + 3] = { 0 };
    char texts[NAMESAKES][3][64];

    (void)state;
    for (unsigned i = 0; i < NAMESAKES; i++) {
        (void)snprintf(texts[i][0], 64, "01890a5d-ac96-774b-bcce-b302099a805%x", i);
        (void)snprintf(texts[i][1], 64, "Kim Min|010 5550 %04u||%ckton", i, 'A' + i);
        (void)snprintf(texts[i][2], 64, "||Kim Min||010 5550 %04u||%ckton", i, 'A' + i);
        members[i] = (struct known){ texts[i][0], "", texts[i][1], "" };
        rows[i] = texts[i][2];
        expected[i] = "new";
    }
    rows[NAMESAKES] = rows[NAMESAKES - 1];
    expected[NAMESAKES] =
        "duplicate: no detail distinguishes this row from the same name in row 13";
    rows[NAMESAKES + 1] = "||Kim Min||010 5550 0010|2020-03-15|Paris";
    expected[NAMESAKES + 1] = "possible duplicate: row 12 has the same name";
    check_rows(nobody, rows, expected);

    rows[NAMESAKES] = NULL;
    for (unsigned i = 0; i < NAMESAKES; i++)
        expected[i] = texts[i][0] + 35;
    check_rows(members, rows, expected);
    check_rows(members, (const char *[]){ "||Kim Min||||Lkton", NULL },
               (const char *[]){ "b" });
    check_rows(members, (const char *[]){ "||Kim Min||010 5550 0011||Paris", NULL },
               (const char *[]){ "b" });
    check_rows(members, (const char *[]){ "||Kim Min|", NULL },
               (const char *[]){ "possible duplicate: many members have this name" });
}

/* Two members that rows cannot tell apart; ids still can. */
static void test_ambiguous_members(void **state)
{
    static const struct known members[] = {
        { ID_A, "e", "Zoé", "z@x" },
        { ID_B, "e", "Zoé", "z@x" },
        { NULL, NULL, NULL, NULL },
    };

    (void)state;
    check_rows(members, (const char *[]){ "|e|Zoé|z@x", NULL },
               (const char *[]){ "possible duplicate: two members have this member number" });
    check_rows(members, (const char *[]){ "||Zoé|z@x", NULL },
               (const char *[]){
                   "possible duplicate: two members have this e-mail address and name" });
    check_rows(members, (const char *[]){ ID_A "|e|Zoé|z@x", ID_B "|e|Zoé|z@x", NULL },
               (const char *[]){ "7", "8" });
}

/* A member that is changed while the list is read comes again: the last version counts, and
 * nothing is found by what the others said. */
static void test_a_member_that_comes_twice(void **state)
{
    static const struct known members[] = {
        { ID_A, "a-1", "Zoé", "old@x" },
        { ID_B, "b-1", "Bob", "b@x" },
        { ID_A, "a-2", "Zoé", "new@x" },
        { NULL, NULL, NULL, NULL },
    };
    static const struct known other = { ID_C, "a-1", "Zoé", "old@x" };
    struct import_columns *columns = make_columns(MATCH_HEADER);
    struct import_members list = { 0 };
    struct import_join join = { 0 };
    struct import_member member;
    uint64_t number = 0;
    int outdated = 0;

    (void)state;
    check_rows(members, (const char *[]){ ID_A "||X|", "|b-1|Bob|", NULL },
               (const char *[]){ "7", "8" });
    check_rows(members, (const char *[]){ "|a-2|Zoé|", "|a-1|X|", NULL },
               (const char *[]){ "7", "new" });
    check_rows(members, (const char *[]){ "||Zoé|new@x", "||Zoé|old@x", NULL },
               (const char *[]){ "7", "new" });
    check_rows(members, (const char *[]){ "||Bob|old@x", "||Bob|new@x", NULL },
               (const char *[]){
                   "possible duplicate: a member has the same name but a different value for "
                   "the e-mail",
                   "possible duplicate: a member with a different name has this e-mail" });
    /* what it was before may be another's by now, and is not ambiguous */
    assert_int_equal(join_init(&join, SORT_MEMORY), OK);
    for (size_t i = 0; members[i].id != NULL; i++)
        add_member(&list, &join, &members[i]);
    add_member(&list, &join, &other);
    assert_int_equal(list.active_count, 4);
    add_row(&join, columns, "|a-1|X|", 2);
    assert_int_equal(join_all(&join, &list, NULL), OK);
    assert_int_equal(list.active_count, 3);
    while (existing_next(&list, &number, &member) == OK)
        outdated += member.outdated;
    assert_int_equal(outdated, 1);
    join_done(&join);
    existing_done(&list);
    free(columns);
    check_rows((const struct known[]){ members[0], members[2], other, { 0 } },
               (const char *[]){ "|a-1|Zoé|", "||Zoé|old@x", NULL },
               (const char *[]){ "9", "duplicate: same member as row 2" });
}

static void test_values_of_members(void **state)
{
    struct import_columns *columns = make_columns("Name|Foo Bar|notes|other|id");
    json_t *object =
        json_pack("{s:s, s:s, s:s, s:s, s:s, s:i, s:s}", "id", ID_A, "name", "A", "Foo Bar",
                  "x", "notes", "n", "chapter", "fr", "seq", 3, "extra", "y");
    json_t *bad = json_pack("{s:s}", "id", "7");
    struct slice values[CSV_COLUMNS_MAX];
    struct import_members members = { 0 };
    char reason[COLUMNS_REASON_SIZE];
    struct import_member member;
    struct member_texts texts;
    struct mp_writer writer;
    uint64_t number;

    (void)state;
    mp_writer_init_heap(&writer, CONTROL_SIZE_MAX);
    assert_true(json_mp_write(&writer, bad));
    assert_int_equal(existing_add(&members, mp_writer_bytes(&writer), &texts, &number),
                     INVALID);
    mp_writer_reset(&writer);
    assert_true(json_mp_write(&writer, object));
    assert_int_equal(existing_add(&members, mp_writer_bytes(&writer), &texts, &number), OK);
    assert_int_equal(members.active_count, 0);
    assert_true(slice_is_text(texts.name, "A"));
    /* a field that exists under the header's own spelling keeps it: an export comes back */
    columns_keep(columns, mp_writer_bytes(&writer));
    assert_int_equal(columns_finish(columns, reason), OK);
    assert_string_equal(columns->column[1].name, "Foo Bar");
    assert_string_equal(columns->column[0].name, "name");
    assert_int_equal(existing_get(&members, number, &member), OK);
    existing_values(&member, columns, values);
    assert_true(slice_is_text(values[0], "A"));
    assert_true(slice_is_text(values[1], "x"));
    assert_true(slice_is_text(values[2], "n"));
    assert_int_equal(values[3].size, 0);
    assert_int_equal(values[4].size, 0);
    json_decref(object);
    json_decref(bad);
    mp_writer_done(&writer);
    existing_done(&members);
    free(columns);
}

/* How fields that this version does not know are spelled: as members have them; where several
 * do, as the header, if it is among them. */
static void test_spelling_of_unknown_fields(void **state)
{
    static const struct {
        const char *header;
        const char *fields[3];
        const char *name;
    } cases[] = {
        { "T Shirt", { NULL }, "T Shirt" },
        { "T Shirt", { "t_shirt", NULL }, "t_shirt" },
        { "t_shirt", { "T Shirt", NULL }, "T Shirt" },
        { "T Shirt", { "t_shirt", "T Shirt", NULL }, "T Shirt" },
        { "T Shirt", { "T Shirt", "t_shirt", NULL }, "T Shirt" },
        { "t shirt", { "T_SHIRT", "t_shirt", NULL }, "T_SHIRT" },
        { "City", { "CITY", NULL }, "city" },
        { "\xc3\x89tat", { "e\xcc\x81tat", NULL }, "e\xcc\x81tat" },
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct import_columns *columns = calloc(1, sizeof *columns);
        char reason[COLUMNS_REASON_SIZE];
        char header[128];
        struct csv_row row;

        assert_non_null(columns);
        (void)snprintf(header, sizeof header, "name|%s", cases[i].header);
        make_row(header, 1, &row);
        assert_int_equal(columns_read(&row, columns, reason), OK);
        for (size_t k = 0; cases[i].fields[k] != NULL; k++) {
            uint8_t buffer[128];
            struct mp_writer writer;

            mp_writer_init(&writer, buffer, sizeof buffer);
            mp_write_map(&writer, 1);
            mp_write_key_text(&writer, cases[i].fields[k], "x");
            columns_keep(columns, mp_writer_bytes(&writer));
        }
        assert_int_equal(columns_finish(columns, reason), OK);
        assert_string_equal(columns->column[1].name, cases[i].name);
        free(columns);
    }
}

/* Two spellings in one file are two fields only where members have both. */
static void test_two_spellings(void **state)
{
    struct import_columns *columns = calloc(1, sizeof *columns);
    char reason[COLUMNS_REASON_SIZE];
    struct mp_writer writer;
    uint8_t buffer[128];
    struct csv_row row;

    (void)state;
    assert_non_null(columns);
    make_row("name|Foo|foo", 1, &row);
    assert_int_equal(columns_read(&row, columns, reason), OK);
    assert_int_equal(columns_finish(columns, reason), INVALID);
    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 2);
    mp_write_key_text(&writer, "Foo", "x");
    mp_write_key_text(&writer, "foo", "y");
    columns_keep(columns, mp_writer_bytes(&writer));
    assert_int_equal(columns_finish(columns, reason), OK);
    assert_string_equal(columns->column[1].name, "Foo");
    assert_string_equal(columns->column[2].name, "foo");
    free(columns);
}

/* Many members and rows, in opposite orders: each finds its own and no other. */
static void test_many(void **state)
{
    enum { COUNT = 5000 };
    struct import_columns *columns = make_columns(MATCH_HEADER);
    struct import_members members = { 0 };
    struct import_join join = { 0 };
    char text[64];

    (void)state;
    assert_int_equal(join_init(&join, SORT_MEMORY), OK);
    for (int i = 1; i <= COUNT; i++) {
        char id[UUID_TEXT_SIZE];
        char mail[32];

        (void)snprintf(id, sizeof id, "01890a5d-ac96-774b-bcce-%012d", i);
        (void)snprintf(mail, sizeof mail, "m%d@x", i);
        add_member(&members, &join, &(struct known){ id, "", "N", mail });
    }
    for (int i = 1; i <= COUNT; i++) {
        (void)snprintf(text, sizeof text, "||n|M%d@X", COUNT + 1 - i);
        add_row(&join, columns, text, (uint64_t)i);
    }
    assert_int_equal(join_all(&join, &members, NULL), OK);
    for (int i = 1; i <= COUNT; i++) {
        struct match_verdict verdict;
        struct import_member member;

        (void)snprintf(text, sizeof text, "||n|M%d@X", COUNT + 1 - i);
        match_text(&join, &members, columns, text, (uint64_t)i, &verdict);
        assert_int_equal(verdict.result, MATCH_MEMBER);
        assert_int_equal(existing_get(&members, verdict.number, &member), OK);
        uuid_format(member.id, text);
        assert_int_equal(strtol(text + 24, NULL, 10), COUNT + 1 - i);
    }
    join_done(&join);
    existing_done(&members);
    free(columns);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_matching),
        cmocka_unit_test(test_shared_mailboxes_are_never_merged),
        cmocka_unit_test(test_one_mailbox_and_own_numbers),
        cmocka_unit_test(test_spellings_of_a_name),
        cmocka_unit_test(test_names_with_what_else_agrees),
        cmocka_unit_test(test_what_duplicates_prove),
        cmocka_unit_test(test_duplicates_in_a_file),
        cmocka_unit_test(test_ambiguous_members),
        cmocka_unit_test(test_a_member_that_comes_twice),
        cmocka_unit_test(test_values_of_members),
        cmocka_unit_test(test_spelling_of_unknown_fields),
        cmocka_unit_test(test_two_spellings),
        cmocka_unit_test(test_many_namesakes),
        cmocka_unit_test(test_many),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
