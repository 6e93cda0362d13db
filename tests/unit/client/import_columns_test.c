/* SPDX-License-Identifier: MPL-2.0 */
/* import_columns_test.c - Check which row is the header, which column holds what, and which
 * rows are members.  Each case is a CSV file, and either its members or its questions. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "client/csv/reader.h"
#include "client/import/interpret/values.h"
#include "client/import/read/input.h"
#include "client/import/state.h"

#define TEXT_SIZE 2048

/* `expected` has the members as "name,field=value/...", with the standard fields except notes.
 * A weak field has a ~ for the =, and a number that may count the rows has a #.  If there are
 * questions, it has "code(column)" for each instead. */
struct list_case {
    const char *csv;
    const char *expected;
    const char *map;
};

static ssize_t read_at(void *context, void *buffer, size_t size, uint64_t offset)
{
    const size_t length = strlen(context);
    const size_t left = offset < length ? length - (size_t)offset : 0;

    size = size < left ? size : left;
    if (size > 0)
        memcpy(buffer, (const char *)context + offset, size);
    return (ssize_t)size;
}

__attribute__((format(printf, 2, 3))) static void append(char *text, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text + strlen(text), TEXT_SIZE - strlen(text), format, arguments);
    va_end(arguments);
}

static void append_member(char *text, const struct layout *layout, const struct csv_row *row)
{
    for (size_t i = 0; i < layout->count; i++)
        if (layout->column[i].holds == HOLDS_NAME)
            append(text, "%.*s", (int)row->cells[i].size, (const char *)row->cells[i].data);
    for (size_t i = 0; i < layout->count; i++) {
        const struct layout_column *column = &layout->column[i];

        if (column->holds != HOLDS_NAME && column->holds != HOLDS_OWN &&
            column->holds != HOLDS_NOTES && row->cells[i].size > 0)
            append(text, ",%s%s%.*s", column->name,
                   column->fill_only     ? "~"
                   : column->counts_rows ? "#"
                                         : "=",
                   (int)row->cells[i].size, (const char *)row->cells[i].data);
    }
    append(text, "/");
}

/* Read a list into out_text, and return its questions. */
static json_t *read_list(const char *csv, const char *map, char out_text[TEXT_SIZE])
{
    const struct csv_source source = { read_at, (void *)(uintptr_t)csv };
    struct import *import = calloc(1, sizeof *import);
    char reason[MAP_REASON_SIZE];
    struct values_question question;
    struct values *values = NULL;
    const struct csv_row *row;
    json_t *asked;
    bool blocked;
    size_t at;

    assert_non_null(import);
    assert_int_equal(map_read(slice_of_text(map), &import->own_map, reason), OK);
    import->map = &import->own_map;
    assert_int_equal(
        csv_reader_open(&source, false, input_names_column, import, &import->reader, reason),
        OK);
    if (map_has(import->map, "header_row", slice_of_text("none")))
        assert_int_equal(csv_reader_set_header(import->reader, 0), OK);
    assert_int_equal(values_new(csv_reader_header(import->reader), import->map, DATES_DAY_FIRST,
                                &import->notices, &import->questions, &values),
                     OK);
    while (csv_reader_next(import->reader, &row) == OK)
        values_look(values, row);
    assert_int_equal(values_decide(values, &question), OK);
    out_text[0] = '\0';
    assert_int_equal(csv_reader_rewind(import->reader), OK);
    blocked = questions_block(&import->questions);
    while (!blocked && csv_reader_next(import->reader, &row) == OK) {
        row = values_row(values, row);
        if (values_stray(values) == STRAY_NONE)
            append_member(out_text, values_layout(values), row);
    }
    if (import->questions.list != NULL)
        out_text[0] = '\0';
    json_array_foreach(import->questions.list, at, asked)
    {
        const char *column = json_string_value(json_object_get(asked, "column"));

        append(out_text, "%s(%s)", json_string_value(json_object_get(asked, "code")),
               column == NULL ? "" : column);
    }
    asked = json_incref(import->questions.list);
    values_free(&values);
    csv_reader_close(&import->reader);
    questions_done(&import->questions);
    notices_done(&import->notices);
    free(import);
    return asked;
}

/* Check that no choice leads to the same question again. */
static bool choices_settle(const char *csv, const char *map, const json_t *question)
{
    const json_t *choices = json_object_get(question, "choices");
    bool settled = json_array_size(choices) > 0;

    for (size_t i = 0; i < json_array_size(choices); i++) {
        char text[TEXT_SIZE];
        char lines[TEXT_SIZE] = "";
        json_auto_t *again = NULL;

        append(lines, "%s\n%s", map,
               json_string_value(json_object_get(json_array_get(choices, i), "answer")));
        again = read_list(csv, lines, text);
        for (size_t k = 0; k < json_array_size(again); k++)
            if (json_equal(json_array_get(again, k), question)) {
                print_error("asked again after: %s\n", lines);
                settled = false;
            }
    }
    return settled;
}

static void check_lists(const struct list_case *cases, size_t count)
{
    size_t wrong = 0;

    for (size_t i = 0; i < count; i++) {
        const char *map = cases[i].map == NULL ? "" : cases[i].map;
        char text[TEXT_SIZE];
        json_auto_t *questions = read_list(cases[i].csv, map, text);
        bool right = strcmp(text, cases[i].expected) == 0;

        for (size_t k = 0; k < json_array_size(questions); k++)
            right &= choices_settle(cases[i].csv, map, json_array_get(questions, k));
        if (!right)
            print_error("%s\n  is  %s\n  not %s\n", cases[i].csv, text, cases[i].expected);
        wrong += !right;
    }
    assert_int_equal(wrong, 0);
}
#define CHECK_LISTS(cases) check_lists(cases, sizeof(cases) / sizeof((cases)[0]))

static void test_header_row(void **state)
{
    static const struct list_case cases[] = {
        { "Who,Sort,Whence\nEva Berg,Student,Oslo\nIan Cole,Member,York", "which-name()",
          NULL },
        { "Who,Sort,Whence\nEva Berg,Student,Oslo\nIan Cole,Member,York", "Eva Berg/Ian Cole/",
          "name = Who\nown = Sort\nown = Whence" },
        { "Nimi,Yhteys,Posti\nEva Berg,Mobile,e@x.org\nIan Cole,Email,i@x.org", "which-name()",
          NULL },
        { "Chess club,2024\nName,Board\nEva Berg,1", "Eva Berg/", NULL },
        { "Contact:,s@x.org\nName,Email\nEva Berg,e@x.org", "Eva Berg,email=e@x.org/", NULL },
        { "Name,2024-01-08,2024-01-15\nEva Berg,x,\nIan Cole,,x", "Eva Berg/Ian Cole/", NULL },
        /* no header */
        { "Eva Berg,e@x.org\nIan Cole,i@x.org", "which-name()", NULL },
        { "Eva Berg,e@x.org\nIan Cole,i@x.org",
          "Eva Berg,email=e@x.org/Ian Cole,email=i@x.org/", "name = Column 1" },
        { "Eva Berg;0171 555 01\nIan Cole;0171 555 02",
          "Eva Berg,phone=0171 555 01/Ian Cole,phone=0171 555 02/",
          "name = Column 1\nphone = Column 2" },
        { "Eva Berg\nIan Cole", "Eva Berg/Ian Cole/", "header_row = none\nname = Column 1" },
        { "Eva Berg,e@x.org,Oslo\nName,Email,City\nIan Cole,i@x.org,York",
          "which-name()second-header()", NULL },
        /* two rows */
        { "Name,,Email\nFirst,Last,\nEva,Berg,e@x.org", "Eva Berg,email=e@x.org/", NULL },
        { "Name,Name,Reach,Reach\nFirst,Last,Email,City\nEva,Berg,e@x.org,Oslo",
          "Eva Berg,email=e@x.org,city=Oslo/", NULL },
        { "Name,City\nNom,Ville\nEva Berg,Oslo", "Eva Berg,city=Oslo/", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_headers_against_cells(void **state)
{
    static const struct list_case cases[] = {
        { "Name,CreatedDate,OrderApi__Term_Start_Date__c\nEva Berg,2024-01-13,2019-05-13",
          "Eva Berg,joined~2019-05-13/", NULL },
        { "Name,WhatsApp\nEva Berg,yes\nIan Cole,no", "Eva Berg/Ian Cole/", NULL },
        { "Name,Phone,Mobile\nEva Berg,,0171 555 01", "Eva Berg,phone=0171 555 01/", NULL },
        { "Name,Subscription\nEva Berg,20\nIan Cole,20", "Eva Berg/Ian Cole/", NULL },
        { "Nombre,Ingreso\nEva Berg,900\nIan Cole,750", "Eva Berg/Ian Cole/", NULL },
        { "Nombre,Ingreso\nEva Berg,2019-05-13", "Eva Berg,joined=2019-05-13/", NULL },
        { "Nom,Date de renouvellement\nEva Berg,2019-05-13",
          "column-mismatch(Date de renouvellement)", NULL },
        { "First Name,Last Name,Member\nEva,Berg,Yes\nIan,Cole,No",
          "Eva Berg/Ian Cole,status=left/", NULL },
        { "Name,Who\nYes,Eva Berg\nYes,Ian Cole", "implausible-name(Name)", NULL },
        { "Name,Who\n1042,Eva Berg\n1043,Ian Cole", "implausible-name(Name)", NULL },
        { "Name,Who\nGold,Eva Berg\nGold,Ian Cole\nGold,Ann Dahl", "implausible-name(Name)",
          NULL },
        { "Name,Full Name\n1042,Eva Berg\n1043,Ian Cole", "Eva Berg/Ian Cole/", NULL },
        { "Who,Company\nEva Berg,Nord AS\nIan Cole,Cole Ltd", "which-name()", NULL },
        { "Company,City\nNord AS,Oslo", "Nord AS,city=Oslo/", NULL },
        /* addresses */
        { "Name,Entered by,Posti\nEva Berg,c@x.org,e@x.org", "Eva Berg,email=e@x.org/", NULL },
        { "Name,Kirjaaja,Posti\nEva Berg,c@x.org,e@x.org", "which-email()", NULL },
        { "Name,Entered by\nEva Berg,c@x.org", "unknown-column(Entered by)", NULL },
        { "Name,Email,Posti\nEva Berg,c@x.org,e@x.org\nIan Cole,c@x.org,i@x.org",
          "which-email()", NULL },
        { "Name,Email\nEva Berg,yes\nIan Cole,no", "column-mismatch(Email)", NULL },
        { "Name,Email,Email\nEva Berg,c@x.org,e@x.org", "same-header(Email)", NULL },
        { "Name,Email,Email\nEva Berg,c@x.org,e@x.org", "Eva Berg,email=e@x.org/",
          "email = Column 3" },
        /* numbers */
        { "ID,Name\n1,Eva Berg\n2,Ian Cole", "Eva Berg,external_id#1/Ian Cole,external_id#2/",
          NULL },
        { "ID,Name\n7,Eva Berg\n3,Ian Cole", "Eva Berg,external_id=7/Ian Cole,external_id=3/",
          NULL },
        { "Member No,Name\n1,Eva Berg", "Eva Berg,external_id=1/", NULL },
        { "No.,Name\n1,Eva Berg\n2,Ian Cole", "Eva Berg/Ian Cole/", NULL },
        { "Nombre,Calle,Número\nEva Paz,Sol,8\nIan Gil,Mar,8", "Eva Paz/Ian Gil/", NULL },
        { "Nombre,Calle,Número\nEva Paz,Sol,8\nIan Gil,Mar,31", "column-mismatch(Número)",
          NULL },
        { "Nom,Numéro\nEva Roux,06 39 98 00 01", "column-mismatch(Numéro)", NULL },
        /* statuses and dates */
        { "Nombre,Estado\nEva Paz,Becada\nIan Gil,Fundador", "column-mismatch(Estado)", NULL },
        { "Nombre,Estado\nEva Paz,JAL\nIan Gil,Puebla", "Eva Paz/Ian Gil/", NULL },
        { "Name,Status,Member Status\nEva Berg,Student,Resigned", "Eva Berg,status=left/",
          NULL },
        { "Name,Status,Member Status\nEva Berg,Active,Resigned", "which-status()", NULL },
        { "Nombre,Desde\nEva Paz,Lima\nIan Gil,Quito", "column-mismatch(Desde)", NULL },
        /* weak and alternative columns */
        { "Name,OPTIN_TIME,CC\nEva Berg,2020-01-02,NO",
          "Eva Berg,joined~2020-01-02,country~NO/", NULL },
        { "Name,Start Date,Joined\nEva Berg,2020-01-02,2010-01-02",
          "Eva Berg,joined=2010-01-02/", NULL },
        { "Name,E-mail 1 - Label,E-mail 1 - Value,Phone 1 - Value,Phone 2 - Value\n"
          "Eva Berg,* Home,e@x.org ::: f@x.org,,555 01 ::: 555 02",
          "Eva Berg,email=e@x.org,phone=555 01/", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_unknown_columns(void **state)
{
    static const struct list_case cases[] = {
        { "Name,Born,T-shirt,Gender,Fee,Vegetarian,Instrument,Last visit,Home State,Board "
          "member,Locker\n"
          "Eva Berg,1970-05-06,M,F,20,yes,Oboe,2020-01-02,Ohio,no,17\n"
          "Ian Cole,1980-05-06,L,M,20,no,Oboe,2020-03-04,Utah,yes,42",
          "Eva Berg/Ian Cole/", NULL },
        { "Nom;Prénom;Pupitre;Covoiturage;Tonalité\nRoux;Eva;Alto;oui;Ré", "Eva Roux/", NULL },
        { "Name,Where\nEva Berg,current\nIan Cole,resigned", "which-members(Where)", NULL },
        { "Name,List\nEva Berg,\nIan Cole,unsubscribed", "unknown-column(List)", NULL },
        { "Name,Club standing\nEva Berg,Green\nIan Cole,Red", "unknown-column(Club standing)",
          NULL },
        { "Name,Send the bulletin\nEva Berg,no", "unknown-column(Send the bulletin)", NULL },
        { "Name,With us until\nEva Berg,2020-01-02", "unknown-column(With us until)", NULL },
        { "Name,Due\nEva Berg,2199-01-02", "unknown-column(Due)", NULL },
        { "Name,Club member key\nEva Berg,A17\nIan Cole,A42", "unknown-column(Club member key)",
          NULL },
        { "Name,სტატუსი\nEva Berg,აქტიური", "unknown-column(სტატუსი)", NULL },
        { "Name,Tila\nEva Berg,jäsen", "unknown-column(Tila)", NULL },
        /* headers that are not known to be harmless */
        { "Nome;Caloteiro\nEva Reis;Não\nIan Melo;Sim", "unknown-column(Caloteiro)", NULL },
        { "Name,Eronnut\nEva Berg,\nIan Cole,x", "unknown-column(Eronnut)", NULL },
        { "Name,Joined,Ude\nEva Berg,2010-01-02,\nIan Cole,2010-01-02,2020-05-31",
          "unknown-column(Ude)", NULL },
        { "Name,Tila\nEva Berg,eronnut", "unknown-column(Tila)", NULL },
        { "Name,Stav\nEva Berg,Platny\nIan Cole,Ukonceny\nAnn Dahl,Platny",
          "unknown-column(Stav)", NULL },
        { "Vorname;Nachname;Kz\nEva;Berg;aktiv\nIan;Cole;pausiert gerade", "which-members(Kz)",
          NULL },
        { "Name,Event emails,Fee overdue\nEva Berg,no,yes",
          "unknown-column(Event emails)unknown-column(Fee overdue)", NULL },
        { "Name,Gift Aid,Photo consent,May,Kids,DBS expiry\nEva Berg,y,n,x,0,2199-01-02\nIan "
          "Cole,n,y,,1,\nAnn Dahl,n,y,,2,",
          "Eva Berg/Ian Cole/Ann Dahl/", NULL },
        { "Name,Blurb read\nEva Berg,yes\nIan Cole,yes\nAnn Dahl,yes",
          "Eva Berg/Ian Cole/Ann Dahl/", NULL },
        { "Name,Dt,Post\nEva Reis,1970-01-13,Member\nIan Melo,1980-01-14,Chair",
          "Eva Reis/Ian Melo/", NULL },
        /* languages without a file */
        { "Nimi;Tila;Uutiskirje;Eronnut\nEva Aho;jäsen;kyllä;\nIan Oja;eronnut;ei;31.5.2020",
          "unknown-column(Tila)unknown-column(Uutiskirje)unknown-column(Eronnut)",
          "name = Nimi" },
        { "Nom;Estat;Butlletí\nEva Puig;Actiu;Sí\nIan Mas;Baixa;No",
          "unknown-column(Estat)unknown-column(Butlletí)", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_exports_of_programs(void **state)
{
    static const struct list_case cases[] = {
        { "Name,AccountId,DoNotCall,Inactive (resigned)\nEva Berg,a,0,FALSE\nIan Cole,b,0,TRUE",
          "unknown-column(Inactive (resigned))", NULL },
        { "Name,AccountId,DoNotCall,Send the bulletin\nEva Berg,a,0,yes\nIan Cole,b,0,no",
          "unknown-column(Send the bulletin)", NULL },
        { "Name,AccountId,DoNotCall,With us until\nEva Berg,a,0,2020-01-02\nIan "
          "Cole,b,0,2021-01-02",
          "unknown-column(With us until)", NULL },
        { "Name,AccountId,DoNotCall,Eronnut\nEva Berg,a,0,\nIan Cole,b,0,x",
          "unknown-column(Eronnut)", NULL },
        { "Name,AccountId,DoNotCall,Fax Opt Out,LastCURequestDate\nEva "
          "Berg,a,0,1,2020-01-02\nIan Cole,b,1,0,",
          "Eva Berg/Ian Cole/", NULL },
        { "Name,Do Not Mail\nEva Berg,\nIan Cole,x", "unknown-column(Do Not Mail)", NULL },
        { "Name,Do Not Mail\nEva Berg,\nIan Cole,x", "Eva Berg/Ian Cole,mail=no/",
          "opt_out = Do Not Mail" },
        { "Name,AccountId,DoNotCall,Do Not Mail\nEva Berg,a,0,0\nIan Cole,b,0,1",
          "unknown-column(Do Not Mail)", NULL },
        { "Name,Do Not Mail\nEva Berg,no\nIan Cole,no", "Eva Berg/Ian Cole/", NULL },
        { "Name,Do Not Mail,Do Not Email\nEva Berg,1,0\nIan Cole,0,1",
          "Eva Berg/Ian Cole,mail=no/", NULL },
        { "Name,Do Not Mail,Contact ID\nEva Berg,1,71\nIan Cole,0,93",
          "Eva Berg,external_id=71/Ian Cole,external_id=93/", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_harmless_headers(void **state)
{
    static const struct list_case cases[] = {
        { "Name,Fee\nEva Berg,paid\nIan Cole,unpaid", "which-paid(Fee)", NULL },
        { "Name,Fee\nEva Berg,20\nIan Cole,unpaid", "which-paid(Fee)", NULL },
        { "Name,Fee\nEva Berg,20\nIan Cole,owes 20", "which-paid(Fee)", NULL },
        { "Name,Fee\nEva Berg,yes\nIan Cole,no", "which-paid(Fee)", NULL },
        { "नाम,शुल्क\nEva Berg,जमा\nIan Cole,बकाया", "which-paid(शुल्क)", NULL },
        { "Nom,Montant\nEva Berg,20\nIan Cole,impayé", "which-members(Montant)", NULL },
        { "Nom,Cotisation\nEva Berg,oui\nIan Cole,non", "which-paid(Cotisation)", NULL },
        { "Nom,Catégorie\nEva Berg,Adulte\nIan Cole,Ancien membre", "which-members(Catégorie)",
          NULL },
        { "Nombre,Tipo\nEva Berg,Juvenil\nIan Cole,Baja", "which-members(Tipo)", NULL },
        { "Nombre,Cuota\nEva Berg,20\nIan Cole,impagada", "which-paid(Cuota)", NULL },
        { "Name,Category\nEva Berg,member\nIan Cole,former member", "which-members(Category)",
          NULL },
        { "Name,Type\nEva Berg,Student\nIan Cole,Resigned", "which-members(Type)", NULL },
        { "Name,State\nEva Berg,active\nIan Cole,suspended", "which-members(State)", NULL },
        { "Name,Expires,Club\nEva Berg,2199-01-02,North\nIan Cole,2199-01-02,Left",
          "which-members(Club)", NULL },
        { "Name,Tags\nEva Berg,donor\nIan Cole,unsubscribed", "column-mismatch(Tags)", NULL },
        { "Name,Tags\nEva Berg,active\nIan Cole,lapsed", "Eva Berg/Ian Cole/", NULL },
        { "Name,Fee\nEva Berg,\nIan Cole,no", "which-paid(Fee)", NULL },
        { "Name,Fee\nEva Berg,0", "Eva Berg/", NULL },
        { "Name,Fee\nEva Berg,Full\nIan Cole,Reduced", "Eva Berg/Ian Cole/", NULL },
        { "Name,Fee\nEva Berg,0\nIan Cole,20", "Eva Berg/Ian Cole/", NULL },
        { "Name,Handed\nEva Berg,right\nIan Cole,left", "Eva Berg/Ian Cole/", NULL },
        { "Nom,Profession\nEva Berg,Juriste\nIan Cole,Inactif", "Eva Berg/Ian Cole/", NULL },
        { "Name,Expires,Fee\nEva Berg,2199-01-02,unpaid", "Eva Berg,expires=2199-01-02/",
          NULL },
        { "姓名,是否订阅邮件\nEva Berg,是\nIan Cole,否", "Eva Berg/Ian Cole,mail=no/", NULL },
        { "이름,뉴스레터 수신 여부\nEva Berg,Y\nIan Cole,N", "Eva Berg/Ian Cole,mail=no/",
          NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

#define SORTED(header, one, other) "Name," header "\nEva Berg," one "\nIan Cole," other

static void test_categories(void **state)
{
    static const struct list_case cases[] = {
        { SORTED("Catégorie", "Membres actifs", "Sortis du club"), "which-members(Catégorie)",
          NULL },
        { SORTED("Gruppe", "Mitglieder", "Karteileichen"), "which-members(Gruppe)", NULL },
        { SORTED("Role", "Treasurer", "Former treasurer"), "which-members(Role)", NULL },
        { SORTED("Tipo de socio", "Adulto", "Amigo"), "which-members(Tipo de socio)", NULL },
        { SORTED("会員区分", "正会員", "非会員"), "which-members(会員区分)", NULL },
        { SORTED("List", "Members", "Friends"), "which-members(List)", NULL },
        { SORTED("Group", "Non-members", "Non-members"), "which-members(Group)", NULL },
        { SORTED("Group,Status", "Red,active", "Past members,active"), "which-members(Group)",
          NULL },
        /* no question */
        { SORTED("Catégorie", "Membres actifs", "Administrateurs"), "Eva Berg/Ian Cole/",
          NULL },
        { SORTED("Membership type", "Gold", "Student member"), "Eva Berg/Ian Cole/", NULL },
        { SORTED("Group", "Red", "Red"), "Eva Berg/Ian Cole/", NULL },
        { SORTED("Group", "1", "2"), "Eva Berg/Ian Cole/", NULL },
        { SORTED("Blood group", "A", "B"), "Eva Berg/Ian Cole/", NULL },
        { SORTED("Group,Status", "Red,active", "Past members,left"),
          "Eva Berg,status=active/Ian Cole,status=left/", NULL },
        { SORTED("Level,Expires", "Oak,2199-01-02", "Elm,2199-01-02"),
          "Eva Berg,expires=2199-01-02/Ian Cole,expires=2199-01-02/", NULL },
        /* answers */
        { SORTED("Group", "Red", "Blue"), "Eva Berg/Ian Cole/", "own = Group" },
        { SORTED("Group", "Red", "Blue"), "Eva Berg,status=active/Ian Cole,status=left/",
          "active = Red in Group\nleft = Blue in Group" },
        { SORTED("Group", "Adults", ""), "Eva Berg,status=active/Ian Cole,status=left/",
          "left = empty cells in Group" },
        { SORTED("Group", "Adults", "Adults"), "Eva Berg,status=active/Ian Cole,status=active/",
          "left = Blue in Group" },
        { SORTED("Group", "Green", "Green"), "which-members(Group)", "left = Blue in Group" },
        { SORTED("Group", "Red", "Blue"), "Eva Berg,status=active/Ian Cole,status=left/",
          "status = Group\nactive = Red\nleft = Blue" },
    };

    (void)state;
    CHECK_LISTS(cases);
}

#define UUID_1 "5a3c91e7-b211-4205-b9a1-9f1682388c19"
#define UUID_2 "b47923ce-b211-4205-b9a1-9f1682386d2a"

static void test_membership_programs(void **state)
{
    static const struct list_case cases[] = {
        { SORTED("Beginn,Ende,Eindeutige Admidio-ID", "13.03.2015,31.12.9999," UUID_1,
                 "14.03.2015,31.05.2020," UUID_2),
          "Eva Berg,joined~2015-03-13,expires=9999-12-31,external_id=" UUID_1
          "/Ian Cole,joined~2015-03-14,expires=2020-05-31,external_id=" UUID_2 "/",
          NULL },
        { SORTED("Member No,GUID", "7," UUID_1, "3," UUID_2),
          "Eva Berg,external_id=7/Ian Cole,external_id=3/", NULL },
        { SORTED("Person ID", "7", "3"), "Eva Berg,external_id=7/Ian Cole,external_id=3/",
          NULL },
        { SORTED("Order UUID", UUID_1, UUID_2), "Eva Berg/Ian Cole/", NULL },
        { SORTED("uuid,attributes", UUID_1 ",{}", UUID_2 ",{}"), "Eva Berg/Ian Cole/", NULL },
        { SORTED("Tunniste", UUID_1, UUID_2), "unknown-column(Tunniste)", NULL },
        { "Name,Email,membership_id\nEva Berg,e@x.org,1\nIan Cole,i@x.org,1",
          "Eva Berg,email=e@x.org/Ian Cole,email=i@x.org/", NULL },
        { SORTED("Inscription à la lettre d'information", "Oui", ""),
          "Eva Berg/Ian Cole,mail=no/", NULL },
        { "Nom,Date d'inscription,Date d'inscription\nEva Berg,2025-01-02,2013-01-02",
          "same-header(Date d'inscription)", NULL },
        { "Name,paymentMethod\nEva Berg,cash\nIan Cole,cash\nAnn Dahl,card",
          "Eva Berg/Ian Cole/Ann Dahl/", NULL },
        { SORTED("Telefonnummer Privat,Emergency phone", "01715550101,", ",01715550102"),
          "Eva Berg,phone=01715550101/Ian Cole/", NULL },
        { SORTED("Phone,Member No", "33639980001.0,7.0", "555.0100,7.01"),
          "Eva Berg,phone=33639980001,external_id=7/Ian Cole,phone=555.0100,external_id=7.01/",
          NULL },
        { "Name,City\nRen&eacute; O&amp;#039;Neil,L\\'Aquila\nA&B; &x; &#0;,K&#xF6;ln",
          "René O'Neil,city=L'Aquila/A&B; &x; &#0;,city=Köln/", NULL },
        { "Prénom,Nom complet\nBabette,Elisabeth Roux", "Elisabeth Roux/", NULL },
        { SORTED("Ort", "Ulm", "Jena") "\n\nNur für den internen Gebrauch\nSeite 1 von 1",
          "Eva Berg,city=Ulm/Ian Cole,city=Jena/", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_vertical_bars(void **state)
{
    static const struct list_case cases[] = {
        { "Name|City\nEva Berg|Oslo", "Eva Berg,city=Oslo/", NULL },
        { "\"Name\"|\"City\"\n\"Eva Berg\"|\"Oslo\"", "Eva Berg,city=Oslo/", NULL },
        { "Members, spring\nName|City\nEva Berg|Oslo, West", "Eva Berg,city=Oslo, West/",
          NULL },
        { "row|reason|Name\n2|no, no|Eva Berg", "Eva Berg/", NULL },
        { "\"sep=;\nold\"\nName,City\nEva Berg,Oslo", "Eva Berg,city=Oslo/", NULL },
        { "sep=|\nName|City\nEva Berg|Oslo", "Eva Berg,city=Oslo/", NULL },
        { "Eva Berg|e@x.org\nIan Cole|i@x.org",
          "Eva Berg,email=e@x.org/Ian Cole,email=i@x.org/", "name = Column 1" },
        { "Name | Nom\nEva Berg\nIan Cole", "Eva Berg/Ian Cole/", NULL },
        { "Name\nEva|Berg\nIan|Cole", "Eva|Berg/Ian|Cole/", NULL },
        { "Name|Nom|Nombre,Tags\nEva Berg,a|b|c", "Eva Berg/", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

#define NOTES "Name,Notes\nEva Berg,left a message\nIan Cole,"
#define CHAT "She has brought cake to every meeting for more years than anyone can remember. "

static void test_remarks(void **state)
{
    static const struct list_case cases[] = {
        { NOTES "treasurer since 2019", "Eva Berg/Ian Cole/", NULL },
        { NOTES "died in May", "remark(Notes)", NULL },
        { NOTES "does not want any emails", "remark(Notes)", NULL },
        { "Name,Email,Notes\nEva Berg,,has no email", "Eva Berg/", NULL },
        { NOTES "left 2020", "remark(Notes)", NULL },
        { NOTES "2020年に退会", "remark(Notes)", NULL },
        { NOTES CHAT CHAT CHAT CHAT CHAT "Do not contact her.", "remark(Notes)", NULL },
        { NOTES "died in May", "Eva Berg/Ian Cole,status=left/",
          "left = died in May in Notes" },
        { NOTES "post only", "Eva Berg/Ian Cole,mail=no/", "no_mail = post only in Notes" },
        { NOTES "his wife died", "Eva Berg/Ian Cole/", "accept = remark" },
        { NOTES "resigned\nAnn Dahl,resigned", "remark(Notes)", NULL },
        { "Name,Tags\nEva Berg,donor; deceased", "remark(Tags)", NULL },
        { "Name,City\nEva Berg †,Oslo\nIan Cole (resigned),York", "remark(Name)remark(Name)",
          NULL },
        { "Name,City,Birthday\nEva Berg,deceased,\nIan Cole,York,died 2020",
          "remark(City)remark(Birthday)", NULL },
        { "Name,Phone\nEva Berg,do not contact", "remark(Phone)", NULL },
        { "Name,Inactive user\nEva Berg,no\nIan Cole,yes", "unknown-column(Inactive user)",
          NULL },
        { "Name,Last day of membership\nEva Berg,2020-01-13",
          "unknown-column(Last day of membership)", NULL },
        { "Name,Spouse\nEva Berg,Ian (deceased)", "Eva Berg/", NULL },
        /* A lapsed member still gets mail. */
        { "Name,Status,Notes\nEva Berg,lapsed,resigned in May", "remark(Notes)", NULL },
        { "Name,Expires,Notes\nEva Berg,2001-01-02,died", "remark(Notes)", NULL },
        /* The other columns already say it. */
        { "Name,Status,Notes\nEva Berg,left,resigned in May", "Eva Berg,status=left/", NULL },
        { "Name,Status,Notes\nEva Berg,active,resigned in May", "remark(Notes)", NULL },
        { "Name,Newsletter,Notes\nEva Berg,no,post only", "Eva Berg,mail=no/", NULL },
        { "Name,Expires,Notes\nEva Berg,2001-01-02,lapsed", "Eva Berg,expires=2001-01-02/",
          NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

static void test_names(void **state)
{
    static const struct list_case cases[] = {
        { "Nom,Prénom,Nom de naissance\nRoux,Eva,Blanc\n,Ian,Noir", "Eva Roux/Ian Noir/",
          NULL },
        { "Prénom,Nom de naissance\nEva,Blanc", "Eva Blanc/", NULL },
        { "Nom,Prénom,Nom d'usage\nRoux,Eva,Roux\nNoir,Ian,", "Eva Roux/Ian Noir/", NULL },
        { "Nome completo,Apelido\nEva Maria Reis,Vivi", "Eva Maria Reis/", NULL },
        { "Nome,Apelido\nEva Maria Reis,Vivi\nIan Melo,Nino", "name-part(Apelido)", NULL },
        { "Nome,Apelido\nEva Maria,Reis\nIan,Melo", "Eva Maria Reis/Ian Melo/", NULL },
        { "Surname,Etunimi\nAho,Eva\nOja,Ian", "name-part(Etunimi)", NULL },
        { "Etunimi,Sukunimi\nEva,Aho\nIan,Oja", "name-part(Sukunimi)", "name = Etunimi" },
        { "Etunimi,Sukunimi\nEva,Aho\nIan,Oja", "Eva Aho/Ian Oja/",
          "name = Etunimi\nlast_name = Sukunimi" },
        { "Фамилия,Имя,Отчество\nОрлов,Ян,Ильич", "Ян Ильич Орлов/", NULL },
        { "First Name,Last Name\n明,陈\n민준,김\nMing,Chen", "陈明/김민준/Ming Chen/", NULL },
        { "First Name,Last Name\n太郎,鈴木\n健,林", "鈴木 太郎/林 健/", NULL },
        { "Họ,Tên\nLê Văn,An", "Lê Văn An/", NULL },
        { "Name,First Name,Last Name\nSpring Gala,Eva,Berg", "implausible-name(Name)", NULL },
        { "Name\n\"Berg, Eva\"\n\"Cole, I.J.\"\n\"van Dam, J.P.\"",
          "Eva Berg/I.J. Cole/J.P. van Dam/", NULL },
        { "Name\n\"Dewi Sari, S.Pd\"\n\"Eko Putra, S.H.\"\n\"Ann Dahl, CFA\"",
          "Dewi Sari, S.Pd/Eko Putra, S.H./Ann Dahl, CFA/", NULL },
        { "Name\n\"Eva Aho, sihteeri\"\n\"Ian Oja, rahuri\"\nAnn Dahl", "name-order(Name)",
          NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

#define TWO "Name,City,Fee\nEva Berg,Oslo,20\nIan Cole,York,25\n"
#define BOTH "Eva Berg,city=Oslo/Ian Cole,city=York/"

static void test_other_rows(void **state)
{
    static const struct list_case cases[] = {
        { TWO "Total,,\"45,00 €\"", BOTH, NULL },
        { TWO "Total due,2 members,EUR 45", BOTH, NULL },
        { TWO "Yhteensä,,45", "total-row()", NULL },
        { TWO "Yhteensä,,45", BOTH, "empty = Yhteensä" },
        { TWO "Average,,22.5", "total-row()", NULL },
        { TWO "Ann Dahl,Bonn,45", BOTH "Ann Dahl,city=Bonn/", NULL },
        { TWO "\nCity,Name,Fee\nBonn,Ann Dahl,5", "second-header()", NULL },
        { TWO "\nCity,Name,Fee\nBonn,Ann Dahl,5", BOTH, "accept = second-header" },
        { TWO "\nNAME,Town,Fee\nAnn Dahl,Bonn,5", BOTH "Ann Dahl,city=Bonn/", NULL },
        { "Name,Email\nEva Berg,e@x.org\n\nNimi,Posti\nIan Cole,i@x.org", "second-header()",
          NULL },
        { "Name,Email,Hat\nEva Berg,e@x.org,\"a\nb\"\nIan Cole,lost,c",
          "Eva Berg,email=e@x.org/Ian Cole,email=lost/", NULL },
        { TWO "Junior members,,\nAnn Dahl,Bonn,5", BOTH "Ann Dahl,city=Bonn/", NULL },
        { TWO "Former members,,\nAnn Dahl,Bonn,5", "section-heading()", NULL },
        { TWO "Eronneet,,\nAnn Dahl,Bonn,5", "section-heading()", NULL },
        { TWO "Udmeldte medlemmer,,\nAnn Dahl,Bonn,5", "section-heading()", NULL },
        { TWO "Dormant Members,,\nAnn Dahl,Bonn,5", "section-heading()", NULL },
        { TWO "Ann de Vries,,\nBo Ek,Lund,5", BOTH "Ann de Vries/Bo Ek,city=Lund/", NULL },
        { "Name,Fee\nOslo,\nEva Berg,5\nBo Ek,5\nYork,\nIan Cole,5", "Eva Berg/Bo Ek/Ian Cole/",
          NULL },
        { TWO "Deceased:,,\nAnn Dahl,Bonn,5", "section-heading()", NULL },
        { TWO "\nEntiset jäsenet,,\nAnn Dahl,Bonn,5", "section-heading()", NULL },
        { TWO "Former members,,\nAnn Dahl,Bonn,5\nJuniors,,\nBo Ek,Lund,5", "section-heading()",
          "left = Former members" },
        { TWO "Former members,,\nAnn Dahl,Bonn,5\nJuniors,,\nBo Ek,Lund,5",
          BOTH "Ann Dahl,city=Bonn,status=left/Bo Ek,city=Lund/",
          "left = Former members\nempty = Juniors" },
        { "Name,Status\nEva Berg,active\nFormer members,\nIan Cole,left",
          "Eva Berg,status=active/Ian Cole,status=left/", NULL },
    };

    (void)state;
    CHECK_LISTS(cases);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_header_row),
        cmocka_unit_test(test_headers_against_cells),
        cmocka_unit_test(test_unknown_columns),
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_other_rows),
        cmocka_unit_test(test_remarks),
        cmocka_unit_test(test_exports_of_programs),
        cmocka_unit_test(test_harmless_headers),
        cmocka_unit_test(test_categories),
        cmocka_unit_test(test_membership_programs),
        cmocka_unit_test(test_vertical_bars),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
