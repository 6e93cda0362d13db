/* SPDX-License-Identifier: MPL-2.0 */
/* classes.h - Encode the member classes that headquarters (HQ) declares, such as "student".
 *
 * A member has at most one class, in the field member_class.  A class can have its own rate of
 * dues, and may lack the right to vote (PROTOCOL.md, section 23). */
#ifndef CHAPTERD_PROTO_CLASSES_H
#define CHAPTERD_PROTO_CLASSES_H

#include "proto/record.h"

#define CLASSES_MAX 16
#define CLASS_NAME_SIZE CODE_SIZE
#define CLASS_LABEL_SIZE 81
#define CLASS_FIELD "member_class"

struct classes {
    bool applications; /* HQ has named chapters for a person (application.h) */
    size_t count;
    struct member_class {
        char name[CLASS_NAME_SIZE];
        bool votes;
        char label[CLASS_LABEL_SIZE]; /* the name as it was typed, or "" */
    } list[CLASSES_MAX];              /* sorted by name */
};

/* A name has the form of a chapter's code, and is not "none", "chapter" or a kind. */
bool class_name_is_valid(struct slice name);
/* Derive a name from a typed text: "etudiant" from "Étudiant".  A text that gives no code is
 * shortened and gets a hash.  Members keep the result, so it must never change. */
struct slice class_name_of(struct slice text, char out_name[CLASS_NAME_SIZE]);
/* Return what people call a class. */
const char *class_label(const struct member_class *entry);
/* Return the class with this name, or NULL. */
const struct member_class *classes_find(const struct classes *classes, struct slice name);
/* Return the class of a member with this value in tier hq, or NULL.  A member whose class is
 * not declared has none. */
const struct member_class *classes_of_member(const struct classes *classes,
                                             struct slice hq_value);

/* Add a class with a valid name, or change its vote.  Returns false if the list is full. */
bool classes_set(struct classes *classes, struct slice name, bool votes) MUST_CHECK;
/* Label a class of the list.  Returns false if the text is too long or not one line. */
bool classes_set_label(struct classes *classes, struct slice name, struct slice label);
void classes_drop(struct classes *classes, struct slice name);

/* HQ's feed has one record of type classes, with this id and this value in tier federation. */
void classes_record_id(uint8_t out_id[ID_SIZE]);
void classes_write(struct mp_writer *writer, const struct classes *classes);
/* A value that is missing, removed or malformed declares no classes. */
void classes_read(struct slice value, struct classes *out_classes);

#endif
