/* SPDX-License-Identifier: MPL-2.0 */
/* home_facts.c - Decode the facts:
 *
 *   facts = [persons, [* class], [* [code, billed, seq, fee, grace, named, rows]]] */
#include "daemon/days/home_facts.h"

_Static_assert(sizeof(struct home_person) == 10, "a person is stored as it is");
_Static_assert(sizeof(struct home_fact) == 14, "a fact is stored as it is");

struct fact_list home_facts_list(struct slice encoded)
{
    return (struct fact_list){ (const void *)encoded.data,
                               encoded.size / sizeof(struct home_fact) };
}

enum status home_facts_read(struct slice encoded, struct home_facts *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, encoded);
    mp_read_array_exact(&reader, 3);
    const struct slice persons = mp_read_bin(&reader, UINT32_MAX);

    out->persons = (const void *)persons.data;
    out->person_count = persons.size / sizeof *out->persons;
    out->class_count = mp_read_array(&reader, CLASSES_MAX);
    for (size_t i = 0; i < out->class_count; i++)
        (void)slice_copy_text(mp_read_str(&reader, CLASS_NAME_SIZE - 1), out->classes[i],
                              CLASS_NAME_SIZE);
    out->chapter_count = mp_read_array(&reader, ORIGINS_MAX);
    for (size_t i = 0; i < out->chapter_count; i++) {
        struct home_chapter *chapter = &out->chapters[i];

        *chapter = (struct home_chapter){ .seq = 0 };
        mp_read_array_exact(&reader, 7);
        (void)slice_copy_text(mp_read_str(&reader, CODE_SIZE - 1), chapter->code, CODE_SIZE);
        (void)slice_copy_text(mp_read_str(&reader, CODE_SIZE - 1), chapter->billed, CODE_SIZE);
        chapter->seq = mp_read_uint(&reader, SEQ_MAX);
        chapter->year.fee = (enum fee)mp_read_uint(&reader, FEE_CHAPTER);
        chapter->year.grace_days = (int32_t)mp_read_uint(&reader, YEAR_GRACE_MAX);
        chapter->named = home_facts_list(mp_read_bin(&reader, UINT32_MAX));
        chapter->rows = home_facts_list(mp_read_bin(&reader, UINT32_MAX));
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}
