/* SPDX-License-Identifier: MPL-2.0 */
/* fields.h - List the standard member fields.
 *
 * The rules in field.c and the client's lists of fields are derived from this table.
 * tests/golden/fields_test.sh compares it with the places that cannot include it, such as the
 * web UI.  daemon/ARCHITECTURE.md explains how to add a field. */
#ifndef CHAPTERD_PROTO_FIELDS_H
#define CHAPTERD_PROTO_FIELDS_H

/* One row for each field, in alphabetical order:
 *
 *   name
 *   exported    its position among the standard columns of an export or import
 *   shown       its position in `members show`, which prints the other fields afterwards
 *   inherited   if a file has several rows for a person, an earlier row fills an empty cell
 *   single      an import takes it from one column, so a new answer replaces the earlier one
 *   validated   it has a rule.  Any other field is stored like a custom one, because existing
 *               stores may hold any value in it.
 *   the rule    default tier, default tier for organizations, format, maximum size in bytes */
/* clang-format off */
#define FIELD_TABLE(X)                                                                         \
    X("city",        AT(6),  AT(7),  YES, YES, YES, CHAPTER,    CHAPTER,    TEXT,     128)     \
    X("country",     AT(5),  AT(6),  YES, YES, YES, FEDERATION, FEDERATION, COUNTRY,  2)       \
    X("email",       AT(4),  AT(5),  YES, YES, YES, HQ,         HQ,         EMAIL,    254)     \
    X("expires",     AT(10), AT(11), NO,  YES, YES, FEDERATION, FEDERATION, DATE,     10)      \
    X("external_id", AT(1),  NO,     YES, YES, YES, CHAPTER,    CHAPTER,    TEXT,     128)     \
    X("joined",      AT(9),  AT(10), NO,  YES, YES, FEDERATION, FEDERATION, DATE,     10)      \
    X("kind",        AT(2),  AT(2),  YES, YES, YES, FEDERATION, FEDERATION, KIND,     16)      \
    X("language",    AT(7),  AT(9),  YES, YES, YES, HQ,         HQ,         LANGUAGE, 35)      \
    X("mail",        NO,     NO,     NO,  NO,  NO,  -)                                         \
    X("member_class", NO,    NO,     NO,  YES, YES, HQ,         HQ,         CLASS,    4096)    \
    X("name",        AT(3),  AT(4),  NO,  YES, YES, HQ,         FEDERATION, TEXT,     256)     \
    X("notes",       AT(12), NO,     YES, NO,  YES, CHAPTER,    CHAPTER,    TEXT,     8192)    \
    X("phone",       AT(8),  AT(8),  YES, YES, YES, CHAPTER,    CHAPTER,    TEXT,     64)      \
    X("renewal_note_amount", NO, NO, NO,  NO,  NO,  -)                                         \
    X("renewal_note_date",   NO, NO, NO,  NO,  NO,  -)                                         \
    X("status",      AT(11), AT(3),  NO,  YES, YES, FEDERATION, FEDERATION, STATUS,   16)      \
    X("tags",        NO,     NO,     NO,  NO,  NO,  -)                                         \
    X("updated",     NO,     AT(12), NO,  NO,  YES, FEDERATION, FEDERATION, TIME,     20)

/* Initializers for arrays of names.  The daemon adds id, chapter and seq to every member. */
#define FIELDS_EXPORTED  [0] = "id", FIELD_TABLE(FIELD_EXPORTED)
#define FIELDS_SHOWN     [0] = "id", [1] = "chapter", FIELD_TABLE(FIELD_SHOWN) [13] = "seq"
#define FIELDS_INHERITED FIELD_TABLE(FIELD_INHERITED)
/* Texts for words_contain(), in which a space follows each name. */
#define FIELDS_ALL       FIELD_TABLE(FIELD_WORD)
#define FIELDS_SINGLE    FIELD_TABLE(FIELD_SINGLE)
/* clang-format on */

#define FIELD_EXPORTED(name, exported, ...) FIELD_IF_##exported(name, )
#define FIELD_SHOWN(name, exported, shown, ...) FIELD_IF_##shown(name, )
#define FIELD_INHERITED(name, exported, shown, inherited, ...) FIELD_IF_##inherited(name, )
#define FIELD_WORD(name, ...) name " "
#define FIELD_SINGLE(name, exported, shown, inherited, single, ...) FIELD_IF_##single(name " ")

/* Keep or drop the arguments, according to a cell of the table. */
#define FIELD_IF_NO(...)
#define FIELD_IF_YES(...) __VA_ARGS__
#define FIELD_IF_AT(position) [position] = FIELD_IF_YES

#endif
