/* SPDX-License-Identifier: MPL-2.0 */
/* link_rule_test.c - Test the function that derives a linked member, and its stored form. */
#include "proto/base/array.h"
#include "proto/members/application.h"
#include "proto/members/link_rule.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define TEXT slice_of_text
#define PAST "2001-12-31"
#define NEXT "2098-12-31"
#define LATER "2099-12-31"
#define TODAY 21000

static void set(struct layers *layers, const char *name, const char *own, const char *hq)
{
    *layers_at(layers, TEXT(name)) =
        (struct layer_field){ .name = TEXT(name), .own = TEXT(own), .hq = TEXT(hq) };
}

static void begin(struct layers *layers, const char *own_name, const char *answer)
{
    layers->count = 0;
    set(layers, "name", own_name, "Ida Graf");
    set(layers, "kind", "affiliate", "individual");
    set(layers, "status", answer, "");
    set(layers, HQ_LINK_FIELD, "home", "");
    set(layers, ANSWERED_FIELD, "100", "");
}

static bool shows(const struct layers *layers, const char *name, const char *text)
{
    return slice_is_text(layers_get(layers, name).shown, text);
}

/* Both layers must survive the stored form, and then the chapter's view. */
static void check_round_trip(const struct layers *layers)
{
    uint8_t stored[2048];
    uint8_t own[LAYERS_SIZE_MAX];
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct mp_writer writer;
    struct layers read;

    mp_writer_init(&writer, stored, sizeof stored);
    layers_write(layers, &writer);
    values[TIER_HQ] = mp_writer_bytes(&writer);
    values[TIER_HQ] = layers_chapter_view(values, own);
    layers_read(values, &read);
    for (size_t i = 0; i < layers->count; i++) {
        const struct layer_field *field = layers_at(&read, layers->fields[i].name);

        assert_true(slice_equal(field->shown, layers->fields[i].own));
        assert_true(slice_equal(field->hq, layers->fields[i].hq));
    }
}

static void test_the_status(void **state)
{
    static const struct {
        const char *own_name, *answer, *own_end, *hq_end;
        enum member_status at_hq;
        enum fee fee;
        struct link_state link;
        const char *status, *end;
    } rows[] = {
        { "Ida", "active", NEXT, LATER, MEMBER_NONE, FEE_HQ, { 0 }, "active", NEXT },
        { "Ida", "active", PAST, LATER, MEMBER_PENDING, FEE_HQ, { 0 }, "lapsed", PAST },
        { "", "active", "", NEXT, MEMBER_NONE, FEE_UNSET, { 0 }, "left", "" },
        { "Ida", "active", "", "", MEMBER_LEFT, FEE_UNSET, { 0 }, "left", "" },
        { "Ida", "active", "", "", MEMBER_ACTIVE, FEE_UNSET, { .dropped = true }, "left", "" },
        { "", "left", "", "", MEMBER_ACTIVE, FEE_UNSET, { .applied_s = 100 }, "pending", "" },
        { "", "left", "", "", MEMBER_ACTIVE, FEE_UNSET, { .applied_s = 99 }, "left", "" },
        { "", "suspended", "", "", MEMBER_LAPSED, FEE_UNSET, { 0 }, "suspended", "" },
        { "", "active", NEXT, "", MEMBER_SUSPENDED, FEE_CHAPTER, { 0 }, "lapsed", NEXT },
        { "", "active", PAST, NEXT, MEMBER_ACTIVE, FEE_CHAPTER, { 0 }, "lapsed", PAST },
        { "", "active", PAST, "", MEMBER_ACTIVE, FEE_UNSET, { 0 }, "lapsed", PAST },
        { "", "active", PAST, "", MEMBER_ACTIVE, FEE_HQ, { 0 }, "active", "" },
        { "Ida", "lapsed", PAST, NEXT, MEMBER_ACTIVE, FEE_UNSET, { 0 }, "active", NEXT },
        { "", "active", LATER, NEXT, MEMBER_ACTIVE, FEE_UNSET, { 0 }, "active", LATER },
        { "", "active", LATER, PAST, MEMBER_ACTIVE, FEE_HQ, { 0 }, "active", PAST },
        { "", "active", PAST, NEXT, MEMBER_LEFT, FEE_HQ, { .held = true }, "active", PAST },
    };
    struct layers layers;

    (void)state;
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        const struct link_terms terms = { rows[i].at_hq, rows[i].fee, TODAY, false };

        begin(&layers, rows[i].own_name, rows[i].answer);
        set(&layers, "expires", rows[i].own_end, rows[i].hq_end);
        (void)link_derive(&layers, rows[i].link, &terms);
        if (!shows(&layers, "status", rows[i].status) ||
            !shows(&layers, "expires", rows[i].end))
            fail_msg("row %zu", i);
        check_round_trip(&layers);
    }
}

static void test_the_other_fields(void **state)
{
    static const char *const rows[][4] = {
        { "city", "Lyon", "Bonn", "Bonn" },    { "city", "Lyon", "", "Lyon" },
        { "member_class", "student", "", "" }, { "mail", "No", "yes", "No" },
        { "mail", "yes", "no", "no" },         { "notes", "ours", "theirs", "ours" },
        { "tags", "", "theirs", "theirs" },
    };
    const struct link_terms terms = { MEMBER_ACTIVE, FEE_UNSET, TODAY, true };
    struct layers layers;

    (void)state;
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        begin(&layers, "Ida", "active");
        set(&layers, rows[i][0], rows[i][1], rows[i][2]);
        (void)link_derive(&layers, (struct link_state){ .known = true }, &terms);
        if (!shows(&layers, rows[i][0], rows[i][3]) || !shows(&layers, "kind", "individual"))
            fail_msg("row %zu", i);
        check_round_trip(&layers);
    }
}

static void test_a_held_row(void **state)
{
    const struct link_terms terms = { MEMBER_ACTIVE, FEE_UNSET, TODAY, true };
    const struct link_state held = { .known = true, .held = true };
    struct layers layers;
    char text[128];

    (void)state;
    begin(&layers, "", "active");
    set(&layers, "kind", "individual", "individual");
    set(&layers, "expires", NEXT, NEXT);
    assert_true(link_may_release(&layers, held, &terms));
    assert_false(link_describe_release(&layers, held, &terms, text, sizeof text));
    set(&layers, "status", "lapsed", "");
    set(&layers, "member_class", "student", "");
    assert_true(link_describe_release(&layers, held, &terms, text, sizeof text));
    assert_string_equal(text, "status: lapsed -> active, member_class: student -> none");
}

static void test_an_applicant_without_layers_is_listed_only_if_kept(void **state)
{
    static const struct {
        const char *link, *status;
        bool listed;
    } rows[] = {
        { "home", "active", false }, { "ended", "pending", false }, { "ended", "left", false },
        { "ended", "active", true }, { "ended", "lapsed", true },
    };
    const uint8_t person[ID_SIZE] = { 0x90, 1 };
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    char hq_id[UUID_TEXT_SIZE];
    uint8_t id[ID_SIZE];
    uint8_t stored[256];
    struct mp_writer writer;

    (void)state;
    uuid_format(person, hq_id);
    application_member_id(person, "fr", id);
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        mp_writer_init(&writer, stored, sizeof stored);
        mp_write_map(&writer, 3);
        mp_write_key_text(&writer, HQ_ID_FIELD, hq_id);
        mp_write_key_text(&writer, HQ_LINK_FIELD, rows[i].link);
        mp_write_key_text(&writer, "status", rows[i].status);
        values[TIER_HQ] = mp_writer_bytes(&writer);
        assert_int_equal(link_is_listed("fr", id, values), rows[i].listed);
        assert_true(link_is_listed("lu", id, values)); /* lu did not derive this id */
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_status),
        cmocka_unit_test(test_the_other_fields),
        cmocka_unit_test(test_a_held_row),
        cmocka_unit_test(test_an_applicant_without_layers_is_listed_only_if_kept),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
