/* SPDX-License-Identifier: MPL-2.0 */
/* values.c - Look at all rows, and decide how to read the file. */
#include "client/import/interpret/values.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "client/base/language.h"
#include "client/import/interpret/chapter_column.h"
#include "client/import/interpret/class_column.h"
#include "client/import/interpret/countries.h"
#include "client/import/interpret/deceased.h"
#include "client/import/interpret/look.h"
#include "client/import/interpret/secrets.h"
#include "client/import/interpret/values_state.h"
#include "client/import/languages/vocabulary.h"
#include "proto/base/date.h"

enum status values_new(const struct csv_row *header, const struct column_map *map,
                       enum date_order dates, struct notices *notices,
                       struct questions *questions, struct values **out_values)
{
    struct values *values = calloc(1, sizeof *values);

    if (values == NULL)
        return NO_MEMORY;
    vocabulary_prefer(header_languages(header->cells, header->count));
    values->header = header;
    values->map = map;
    values->notices = notices;
    values->questions = questions;
    layout_begin(header, map, &values->survey);
    values->reading = (struct reading){ .header = header,
                                        .map = map,
                                        .survey = &values->survey,
                                        .values = values->distinct,
                                        .notices = notices,
                                        .questions = questions,
                                        .class_at = COLUMN_NONE,
                                        .chapters_at = COLUMN_NONE,
                                        .today = (int32_t)(time(NULL) / DATE_SECONDS) };
    if ((values->dates = date_counts_new(&values->reading, dates)) == NULL) {
        free(values);
        return NO_MEMORY;
    }
    remarks_begin(&values->remarks, &values->reading);
    *out_values = values;
    return OK;
}

void values_free(struct values **values)
{
    if (*values != NULL)
        date_counts_free((*values)->dates);
    vocabulary_prefer(0);
    free(*values);
    *values = NULL;
}

void values_set_path(struct values *values, const char *path)
{
    values->reading.path = path;
}

void values_set_federation(struct values *values, const struct classes *classes,
                           const struct chapter_list *chapters)
{
    values->reading.classes = classes;
    values->reading.chapters = chapters;
}

void values_set_scheduled(struct values *values)
{
    values->reading.scheduled = true;
}

void values_set_marks_left(struct values *values)
{
    values->survey.marks_left = true;
}

void values_want_status(struct values *values)
{
    values->wants_status = true;
}

/* Count the row's values.  A total or a repeated header must not add any. */
static void count_values(struct values *values, const struct csv_row *row)
{
    for (size_t i = 0; i < values->survey.count && i < row->count; i++) {
        struct distinct *set = &values->distinct[i];
        struct slice text;
        size_t index;

        if (distinct_overflowed(set) || (text = columns_cell(row, i)).size == 0)
            continue;
        if ((index = distinct_find(set, text)) < DISTINCT_MAX)
            set->rows[index]++;
        else if (text.size > DISTINCT_TEXT_MAX ||
                 stray_row(&values->rows, &values->survey, values->header, row) == STRAY_NONE)
            distinct_add(set, text);
    }
}

const struct csv_row *values_hide_secrets(struct values *values, const struct csv_row *row)
{
    return secrets_hide(&values->survey, row, &values->without_secrets);
}

void values_look(struct values *values, const struct csv_row *row)
{
    if (row->broken[0] != '\0')
        return;
    values->row_count++;
    stray_look(&values->rows, &values->survey, row);
    if (!look_at_row(&values->survey, row))
        return;
    count_values(values, row);
    remarks_look(&values->remarks, row);
    date_counts_look(values->dates, row);
}

/* --- what all rows decide ----------------------------------------------------------------- */

/* Add a column for a field that other columns imply, unless the file has one. */
static bool derive(struct layout *layout, bool wanted, enum column_holds holds)
{
    struct layout_column *column = &layout->column[layout->count];

    for (size_t i = 0; i < layout->count; i++)
        wanted &= layout->column[i].holds != holds;
    if (!wanted || layout->count == CSV_COLUMNS_MAX)
        return !wanted;
    *column = (struct layout_column){ .holds = holds, .from = COLUMN_NONE };
    (void)snprintf(column->name, sizeof column->name, "%s", header_holds_name(holds));
    layout->count++;
    return true;
}

/* Return the column with exactly this name, and add it if the file has none.  Return NULL if
 * there is no room. */
static struct layout_column *column_named(struct layout *layout, const char *name)
{
    struct layout_column *column = &layout->column[layout->count];

    for (size_t i = 0; i < layout->count; i++)
        if (strcmp(layout->column[i].name, name) == 0)
            return &layout->column[i];
    if (layout->count == CSV_COLUMNS_MAX)
        return NULL;
    *column = (struct layout_column){ .holds = HOLDS_OWN, .from = COLUMN_NONE };
    (void)snprintf(column->name, sizeof column->name, "%s", name);
    layout->count++;
    return column;
}

/* Add the fields that repeat another column.  Return false if there is no room. */
static bool derive_copies(struct values *values)
{
    struct layout_column *column;

    if (deceased_needs_field(&values->reading)) {
        if ((column = column_named(&values->layout, DECEASED_FIELD)) == NULL)
            return false;
        column->of_deceased = true;
    }
    if (values->reading.chapters_at != COLUMN_NONE) {
        if ((column = column_named(&values->layout, APPLIES_TO_FIELD)) == NULL)
            return false;
        column->of_chapters = true;
    }
    if (values->reading.class_at == COLUMN_NONE)
        return true;
    if ((column = column_named(&values->layout, CLASS_FIELD)) != NULL)
        column->of_class = true;
    return column != NULL;
}

enum status values_decide(struct values *values, struct values_question *out_question)
{
    const struct survey *survey = &values->survey;
    struct csv_row *header = &values->canonical_header;
    enum status status;

    values->rules.exported = survey_has_ids(survey);
    out_question->remedy = N_("remove the columns that you do not need");
    status = layout_finish(values->header, &values->survey, values->notices, values->questions,
                           &values->layout, out_question->text);
    if (status != OK)
        return status;
    values->reading.exported = values->rules.exported;
    values->reading.class_at = class_column_find(&values->reading, &values->layout);
    values->reading.chapters_at = chapter_column_find(&values->reading, &values->layout);
    row_status_settle_on_hold(&values->survey);
    date_columns_decide(values->dates);
    row_status_decide(&values->status_columns, &values->reading, values->dates);
    values->status_columns.sets_mail |= values->remarks.sets_mail;
    values->status_columns.sets_status |= values->remarks.sets_status;
    values->status_columns.status_for_new &= !values->remarks.sets_status;
    countries_check_states(&values->reading);
    /* A list of unsubscribed addresses needs no names. */
    if (!derive(&values->layout,
                values->status_columns.sets_mail &&
                    survey_find(survey, HOLDS_EMAIL) != COLUMN_NONE,
                HOLDS_NAME) ||
        !derive(&values->layout, values->status_columns.sets_mail, HOLDS_MAIL) ||
        !derive(&values->layout,
                values->status_columns.sets_status || survey->sections.set_status ||
                    values->wants_status,
                HOLDS_STATUS) ||
        !derive(&values->layout,
                values->status_columns.sets_expires ||
                    (values->wants_status && survey_find(survey, HOLDS_LEFT_ON) != COLUMN_NONE),
                HOLDS_EXPIRES) ||
        !derive_copies(values)) {
        (void)snprintf(out_question->text, sizeof out_question->text,
                       _("the file has too many columns"));
        return INVALID;
    }
    header->line = values->header->line;
    header->count = values->layout.count;
    for (size_t i = 0; i < header->count; i++)
        header->cells[i] = slice_of_text(values->layout.column[i].name);
    return OK;
}

const struct csv_row *values_header(const struct values *values)
{
    return &values->canonical_header;
}

void values_set_silent(struct values *values, bool silent)
{
    values->told = silent ? UINT64_MAX : 0;
}

uint64_t values_row_count(const struct values *values)
{
    return values->row_count;
}

enum stray values_stray(const struct values *values)
{
    return values->stray;
}

bool values_exported(const struct values *values)
{
    return values->rules.exported;
}

const struct status_columns *values_status_columns(const struct values *values)
{
    return &values->status_columns;
}

const struct reading *values_reading(const struct values *values)
{
    return &values->reading;
}

const struct layout *values_layout(const struct values *values)
{
    return &values->layout;
}

size_t values_source(const struct values *values, size_t place)
{
    return values->layout.column[place].from;
}

enum column_holds values_holds(const struct values *values, size_t column)
{
    return column < values->survey.count ? values->survey.column[column].holds : HOLDS_OWN;
}

size_t values_find(const struct values *values, enum column_holds holds)
{
    return survey_find(&values->survey, holds);
}

size_t values_place(const struct values *values, size_t column)
{
    for (size_t i = 0; i < values->layout.count; i++)
        if (values->layout.column[i].from == column)
            return i;
    return COLUMN_NONE;
}

bool values_for_new(const struct values *values, size_t place)
{
    return values->status_columns.status_for_new &&
           values->layout.column[place].holds == HOLDS_STATUS;
}
