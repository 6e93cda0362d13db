/* SPDX-License-Identifier: MPL-2.0 */
/* layers.h - Read and write the two layers of a linked member (R29.4).
 *
 * One layer has the values from headquarters (HQ), and the other those that the chapter has
 * entered.  A row has the values that link_rule.h shows under their usual names, so most
 * readers need not know about layers.  Hidden fields have the other values:
 *
 *   chapterd:own:NAME   the chapter's value, or "", if NAME is not the chapter's to decide
 *   chapterd:hq:NAME    HQ's value, if NAME does not show it
 *
 * The *chapter's view* is the same encoding with every value of the chapter shown.  Edits,
 * undos and merges work on that view. */
#ifndef CHAPTERD_PROTO_LAYERS_H
#define CHAPTERD_PROTO_LAYERS_H

#include "proto/record.h"

#define LAYER_OWN FIELD_INTERNAL_PREFIX "own:"
#define LAYER_HQ FIELD_INTERNAL_PREFIX "hq:"
#define LAYERS_SIZE_MAX ((size_t)(TIERS_ALL + 1) * RECORD_SIZE_MAX)

/* The slices are texts.  A missing value is empty. */
struct layer_field {
    struct slice name;
    struct slice own, hq, shown;
    bool is_hqs; /* HQ decides what is shown */
};

struct layers {
    size_t count;
    struct layer_field fields[2 * RECORD_FIELDS_MAX];
};

/* Check whether a field is bookkeeping of a link, which replies and exports leave out. */
bool layers_is_hidden(struct slice name);
/* Check whether a field is hidden, or is one of the three that show a chapter's link. */
bool layers_is_link(struct slice name);
/* Return NAME for the two kinds of field above, and otherwise `name` itself. */
struct slice layers_base_name(struct slice name);

/* Read the text fields of a row in either form.  A row without layers is all the chapter's. */
void layers_read(const struct slice values[TIERS_ALL], struct layers *out_layers);
/* Find a field, or add an empty one. */
struct layer_field *layers_at(struct layers *layers, struct slice name);
struct layer_field *layers_edit(struct layers *layers, const char *name);
/* Return a copy of a field, which is empty if there is none. */
struct layer_field layers_get(const struct layers *layers, const char *name);
/* Turn the layers into the chapter's view. */
void layers_show_own(struct layers *layers);
/* Write one map with the shown and the hidden fields. */
void layers_write(const struct layers *layers, struct mp_writer *writer);

/* Return the chapter's view of a row as one map in `buffer`. */
struct slice layers_chapter_view(const struct slice values[TIERS_ALL],
                                 uint8_t buffer[LAYERS_SIZE_MAX]);

#endif
