/* SPDX-License-Identifier: MPL-2.0 */
/* three_way_test.c - Play short stories of one member against the rule and its note. */
#include "proto/members/list_row.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

enum { STATUS, END, CITY, MAIL, FIELDS };
enum { SHEET = 1, OTHER_LIST };
#define THIS "2031-12-31"
#define NEXT "2032-12-31"

static const char *const names[FIELDS] = { "status", "expires", "city", "mail" };
static const uint8_t id[ID_SIZE] = { 1 };
static const char *member[FIELDS];
static struct base note;
static struct three_way row;
static uint64_t now_ms;

static void reread(struct mp_writer *writer, struct base *base)
{
    base_write(base, writer);
    base_read(id, mp_writer_bytes(writer), base);
}

static void set(size_t at, const char *value)
{
    struct base_former former =
        base_former_of(&note, slice_of_text(names[at]), slice_of_text(member[at]));

    former.until_ms = now_ms;
    base_add_former(&note, former);
    member[at] = value;
}

static void edit(size_t at, const char *value)
{
    now_ms += 1000;
    set(at, value);
}

static void store_row(void)
{
    static uint8_t bytes[2 * BASE_SIZE_MAX];
    static struct base cells;
    struct mp_writer writer;
    struct mp_reader reader;

    mp_writer_init(&writer, bytes, sizeof bytes);
    if (!list_row_write(&note, &row, &writer))
        return;
    mp_reader_init(&reader, mp_writer_bytes(&writer));
    (void)mp_read_array(&reader, 5);
    const uint32_t list = (uint32_t)mp_read_uint(&reader, UINT32_MAX);

    base_read(id, mp_read_raw(&reader, SIZE_MAX), &cells);
    base_set_list(&note, list, &cells);
    mp_writer_reset(&writer);
    reread(&writer, &note);
}

/* Import a row, and return a word for each cell that does not simply apply. */
static const char *load(const char *status, const char *end, const char *city, const char *mail)
{
    const char *const cells[FIELDS] = { status, end, city, mail };
    static char outcome[128];
    size_t size = 0;

    now_ms += 1000;
    row.count = FIELDS;
    for (size_t i = 0; i < FIELDS; i++)
        row.fields[i] = (struct three_way_field){
            .name = slice_of_text(names[i]),
            .value = slice_of_text(cells[i]),
            .stored = slice_of_text(member[i]),
            .changes = cells[i][0] != '\0' && strcmp(cells[i], member[i]) != 0,
            .emptied = i == CITY && cells[i][0] == '\0' && member[i][0] != '\0'
        };
    three_way_judge(&note, &row);
    outcome[0] = '\0';
    for (size_t i = 0; i < FIELDS; i++) {
        struct three_way_field *field = &row.fields[i];

        if (field->verdict == CELL_APPLIES)
            set(i, cells[i]);
        else if (field->verdict != CELL_IDLE)
            size += (size_t)snprintf(
                outcome + size, sizeof outcome - size, "%s%s:%s", size > 0 ? " " : "", names[i],
                field->verdict == CELL_KEPT ? "kept" : wait_reason_code(field->reason));
        field->after = slice_of_text(member[i]);
    }
    store_row();
    return outcome;
}

#define LOADS(status, end, city, mail, outcome)                                                \
    assert_string_equal(load(status, end, city, mail), outcome)

static int begin(void **)
{
    memcpy(member, (const char *[FIELDS]){ "active", THIS, "Nantes", "" }, sizeof member);
    base_read(id, SLICE_NONE, &note);
    memset(&row, 0, sizeof row);
    row.list = SHEET;
    row.salt = 7;
    row.saved_s = 100;
    now_ms = 1000;
    assert_true(date_parse(slice_of_text("2031-06-30"), &row.today));
    LOADS("active", THIS, "Nantes", "", "");
    return 0;
}

static void test_only_changed_cells_apply(void **)
{
    edit(END, NEXT);
    LOADS("active", THIS, "Brest", "", "expires:kept");
    assert_string_equal(member[CITY], "Brest");
    edit(CITY, "Laval");
    LOADS("active", NEXT, "Dinan", "", "city:both-changed");
    LOADS("active", NEXT, "Dinan", "", "city:both-changed");
    LOADS("active", NEXT, "Laval", "", "");
    LOADS("active", NEXT, "", "", "city:emptied");
}

static void test_a_new_list_gives_only_events_and_fills_gaps(void **)
{
    row.list = OTHER_LIST;
    LOADS("active", NEXT, "Brest", "", "city:differs");
    LOADS("left", NEXT, "Nantes", "", "");
    row.list = OTHER_LIST + 1;
    LOADS("", "2033-12-31", "Nantes", "", "status:returns expires:returns");
}

static void test_a_programs_old_copy_waits(void **)
{
    row.saved_s = 0;
    LOADS("left", THIS, "Brest", "", "");
    LOADS("active", THIS, "Nantes", "", "status:earlier-value city:earlier-value");
}

static void test_a_second_resignation_is_no_old_copy(void **)
{
    LOADS("left", THIS, "Nantes", "", "");
    LOADS("active", NEXT, "Nantes", "", "");
    LOADS("left", THIS, "Nantes", "", "status:earlier-value expires:earlier-value");
    LOADS("left", NEXT, "Nantes", "", "");
}

static void test_an_old_copy_does_not_take_back_a_lapsed_members_resignation(void **)
{
    member[STATUS] = "lapsed";
    LOADS("left", THIS, "Nantes", "", "");
    LOADS("active", THIS, "Nantes", "", "status:earlier-value");
    LOADS("lapsed", THIS, "Nantes", "", "status:earlier-value");
}

static void test_a_cell_that_is_emptied_after_an_edit_waits(void **)
{
    edit(CITY, "Brest");
    LOADS("active", THIS, "", "", "city:emptied");
}

static void test_repeating_a_cell_does_not_answer_it(void **)
{
    row.is_put = true;
    LOADS("active", THIS, "Brest", "", "");
    LOADS("active", THIS, "Nantes", "", "city:earlier-value");
    note.former_count = 0; /* as after a merge */
    LOADS("active", THIS, "Nantes", "", "city:earlier-value");
}

static void test_a_refusal_that_is_deleted_from_an_export_waits(void **)
{
    row.list = OTHER_LIST;
    row.is_export = true;
    row.exports_since_ms = now_ms + 1;
    edit(MAIL, "no");
    LOADS("active", THIS, "Nantes", "", "");
    row.exports_since_ms = now_ms + 1;
    LOADS("active", THIS, "Nantes", "", "mail:subscribes");
}

static void test_consent(void **)
{
    LOADS("active", THIS, "Nantes", "no", "");
    edit(MAIL, "");
    LOADS("active", THIS, "Nantes", "No", "mail:kept");
    LOADS("active", THIS, "Nantes", "", "");
    LOADS("active", THIS, "Nantes", "no", "");
    assert_string_equal(member[MAIL], "no");
    row.accepts_waiting = row.accepts_kept = true;
    LOADS("active", THIS, "Nantes", "", "mail:subscribes");
}

static void test_a_list_that_never_said_no_asks_nothing(void **)
{
    edit(MAIL, "no");
    LOADS("active", THIS, "Nantes", "", "");
    assert_string_equal(member[MAIL], "no");
}

static void test_only_its_own_list_ends_a_life_membership(void **)
{
    LOADS("active", "life", "Nantes", "", "");
    row.list = OTHER_LIST;
    LOADS("lapsed", "2030-12-31", "Nantes", "", "status:kept expires:kept");
    row.list = SHEET;
    LOADS("active", "2030-12-31", "Nantes", "", "expires:shortens");
    LOADS("active", NEXT, "Nantes", "", "");
    assert_string_equal(member[END], NEXT);
}

static void test_an_old_export_does_not_undo_a_subscription(void **)
{
    edit(MAIL, "no");
    row.list = OTHER_LIST;
    row.is_export = true;
    row.read_ms = now_ms + 1;
    edit(MAIL, "");
    LOADS("active", THIS, "Nantes", "no", "mail:kept");
    row.list++;
    row.read_ms = 0;
    LOADS("active", THIS, "Nantes", "no", "mail:earlier-value");
}

static void test_an_export_with_its_time(void **)
{
    edit(CITY, "Brest");
    row.list = OTHER_LIST;
    row.is_export = true;
    row.read_ms = now_ms + 1;
    edit(END, NEXT);
    LOADS("active", THIS, "Nantes", "", "expires:kept");
    edit(CITY, "Laval");
    LOADS("active", THIS, "Dinan", "", "expires:kept city:both-changed");
}

static void test_an_export_without_its_time(void **)
{
    row.list = OTHER_LIST;
    row.is_export = true;
    row.exports_since_ms = now_ms + 1;
    edit(CITY, "Brest");
    LOADS("active", THIS, "Nantes", "", "city:earlier-value");
    LOADS("active", THIS, "Laval", "", "city:differs");
    row.exports_since_ms = now_ms + 1;
    LOADS("active", THIS, "Laval", "", "");
    row.exports_since_ms = now_ms + 1;
    LOADS("active", THIS, "", "", "city:emptied");
}

static void test_an_answer_covers_only_what_the_preview_showed(void **)
{
    edit(CITY, "Brest");
    row.seen_ms = now_ms + 1;
    row.accepts_waiting = row.accepts_kept = true;
    edit(CITY, "Laval");
    edit(END, "2032-06-30");
    LOADS("active", NEXT, "Dinan", "", "expires:both-changed city:both-changed");
    row.seen_ms = now_ms + 1;
    LOADS("active", NEXT, "Dinan", "", "");
}

static void test_an_answer_does_not_cover_a_member_added_since(void **)
{
    row.list = OTHER_LIST;
    row.seen_ms = now_ms;
    row.is_unseen = row.accepts_waiting = true;
    LOADS("active", THIS, "Brest", "", "city:differs");
}

static void test_replacing_edits_asks_about_the_membership(void **)
{
    edit(CITY, "Brest");
    edit(END, NEXT);
    edit(STATUS, "suspended");
    row.replaces_edits = true;
    LOADS("active", THIS, "Nantes", "", "status:earlier-value expires:earlier-value");
    assert_string_equal(member[CITY], "Nantes");
}

static void test_equal_values_have_other_hashes_under_another_salt(void **)
{
    row.list = OTHER_LIST;
    row.salt++;
    LOADS("active", THIS, "Nantes", "", "");
    assert_int_not_equal(base_find(&note, SHEET, slice_of_text("city"))->said,
                         base_find(&note, OTHER_LIST, slice_of_text("city"))->said);
}

static void test_a_note_forgets_its_oldest_list(void **)
{
    for (row.list = SHEET + 1; row.list < SHEET + 8; row.list++)
        LOADS("active", THIS, "Nantes", "", "");
    assert_true(base_has_list(&note, SHEET));
    LOADS("active", THIS, "Nantes", "", "");
    assert_false(base_has_list(&note, SHEET));
    assert_true(base_has_list(&note, SHEET + 1));
}

/* Whatever a note holds, it can be read and written again. */
static void test_any_bytes_are_a_note(void **)
{
    static uint8_t noise[BASE_SIZE_MAX], bytes[2 * BASE_SIZE_MAX];
    uint32_t state = 1;
    struct mp_writer writer;

    for (size_t size = 0; size <= sizeof noise; size += 1 + size / 8) {
        for (size_t i = 0; i < size; i++) {
            state = state * 1664525 + 1013904223;
            noise[i] = (uint8_t)(state >> 24) | (size % 3 == 0 ? 0x80 : 0);
            noise[i] &= size % 3 == 1 ? 0x41 : 0xff;
        }
        mp_writer_init(&writer, bytes, sizeof bytes);
        mp_write_bin(&writer, noise, size);
        base_read(id, mp_writer_bytes(&writer), &note);
        const size_t count = note.count + note.former_count;

        mp_writer_reset(&writer);
        reread(&writer, &note);
        assert_int_equal(note.count + note.former_count, count);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_only_changed_cells_apply, begin),
        cmocka_unit_test_setup(test_a_new_list_gives_only_events_and_fills_gaps, begin),
        cmocka_unit_test_setup(test_a_programs_old_copy_waits, begin),
        cmocka_unit_test_setup(test_a_second_resignation_is_no_old_copy, begin),
        cmocka_unit_test_setup(test_an_old_copy_does_not_take_back_a_lapsed_members_resignation,
                               begin),
        cmocka_unit_test_setup(test_a_cell_that_is_emptied_after_an_edit_waits, begin),
        cmocka_unit_test_setup(test_repeating_a_cell_does_not_answer_it, begin),
        cmocka_unit_test_setup(test_a_refusal_that_is_deleted_from_an_export_waits, begin),
        cmocka_unit_test_setup(test_consent, begin),
        cmocka_unit_test_setup(test_a_list_that_never_said_no_asks_nothing, begin),
        cmocka_unit_test_setup(test_only_its_own_list_ends_a_life_membership, begin),
        cmocka_unit_test_setup(test_an_old_export_does_not_undo_a_subscription, begin),
        cmocka_unit_test_setup(test_an_export_with_its_time, begin),
        cmocka_unit_test_setup(test_an_export_without_its_time, begin),
        cmocka_unit_test_setup(test_an_answer_covers_only_what_the_preview_showed, begin),
        cmocka_unit_test_setup(test_an_answer_does_not_cover_a_member_added_since, begin),
        cmocka_unit_test_setup(test_replacing_edits_asks_about_the_membership, begin),
        cmocka_unit_test_setup(test_equal_values_have_other_hashes_under_another_salt, begin),
        cmocka_unit_test_setup(test_a_note_forgets_its_oldest_list, begin),
        cmocka_unit_test(test_any_bytes_are_a_note),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
