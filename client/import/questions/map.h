/* SPDX-License-Identifier: MPL-2.0 */
/* map.h - Read the map, in which the user says how to read a list.
 *
 * The map comes from `import --map FILE`, from answers to questions, from the web UI or from an
 * earlier import.  A line explains a column, a value or a country, or is a setting:
 *
 *     first_name = Nom de baptême
 *     active = aktiv
 *     CD = Congo
 *     class student = Schüler
 *     dates = dmy
 *
 * If two lines are about the same thing, the later one wins.  spelling.h describes the right
 * side.  Looking up a cell takes constant time. */
#ifndef CHAPTERCTL_MAP_H
#define CHAPTERCTL_MAP_H

#include <jansson.h>

#include "client/import/interpret/dates.h"
#include "client/import/languages/headers.h"
#include "client/import/languages/names.h"
#include "client/import/questions/spelling.h"

#define MAP_SIZE_MAX (64 * 1024)
#define MAP_LINES_MAX 4096
#define MAP_BUCKETS 4096
#define MAP_REASON_SIZE 256
#define MAP_CLASS_PREFIX "class "
#define MAP_CHAPTER_PREFIX "chapter "
#define MAP_HAS_PAID "has_paid"     /* see interpret/paid_entries.h */
#define MAP_PAID_UNTIL "paid_until" /* see plan/undated.h */
#define MAP_NONE "none" /* in place of a class, a chapter, or the column that has the classes */

/* What a line is about. */
enum map_topic {
    MAP_COLUMN = 1 << 0,
    MAP_COUNTRY = 1 << 1,
    MAP_STATUS = 1 << 2, /* active, lapsed, ... */
    MAP_KIND = 1 << 3,   /* individual, ... */
    MAP_YES_NO = 1 << 4,
    MAP_ANY_COLUMN = 1 << 5, /* empty, no_mail */
    MAP_SETTING = 1 << 6,
    MAP_OPENING = 1 << 7, /* a setting that is needed before the header is known */
    MAP_ACCEPT = 1 << 8,
    MAP_CLASS = 1 << 9,
    MAP_CHAPTER = 1 << 10,
    MAP_NO_PAYMENTS = 1 << 11,
    MAP_EXEMPTION = 1 << 12 /* exempt, pays */
};
#define MAP_VALUES (MAP_STATUS | MAP_KIND | MAP_YES_NO | MAP_ANY_COLUMN | MAP_EXEMPTION)

struct map_line {
    char left[24];
    enum map_topic topic;
    struct spelling_keys keys; /* of the right side */
    uint16_t at;               /* offset in text and in cells */
    uint16_t size;
    uint16_t cell_size;
    uint16_t next_exact; /* 1 + the index of the previous line in the same bucket, or 0 */
    uint16_t next_loose;
    bool replaced;
    bool has_column; /* see map_bind() */
    bool only_exact; /* a column has exactly this name, so similar names are not meant */
};

/* A zeroed struct is empty. */
struct column_map {
    enum date_order dates;
    unsigned topics; /* of all lines */
    size_t count;
    size_t remembered; /* this many first lines were given for an earlier file */
    size_t size;
    struct map_line lines[MAP_LINES_MAX];
    uint16_t exact[MAP_BUCKETS]; /* 1 + the index of the last line with such a key, or 0 */
    uint16_t loose[MAP_BUCKETS];
    char text[MAP_SIZE_MAX];     /* the lines as written */
    uint8_t cells[MAP_SIZE_MAX]; /* the right sides, unescaped */
};

/* --- building.  These return INVALID, with a message in out_reason, for a malformed line. */

/* Parse a map file in UTF-8 or UTF-16. */
enum status map_read(struct slice text, struct column_map *out_map,
                     char out_reason[MAP_REASON_SIZE]) MUST_CHECK;
/* Add one line.  On failure, the map is unchanged. */
enum status map_add(struct column_map *map, struct slice line,
                    char out_reason[MAP_REASON_SIZE]) MUST_CHECK;
/* Check a line that is not part of a map yet. */
enum status map_check(struct slice line, char out_reason[MAP_REASON_SIZE]) MUST_CHECK;
/* Add a list of lines, which may be NULL.  An answer that names the column for a field, such as
 * "joined = Seit", also replaces the map's earlier column for that field. */
enum status map_add_answers(struct column_map *map, const json_t *answers,
                            char out_reason[MAP_REASON_SIZE]) MUST_CHECK;
/* Mark the lines that name this column.  Those that name it exactly then apply to no column
 * with a similar name. */
void map_bind(struct column_map *map, struct slice header);

/* --- looking up.  map may be NULL. */

/* Look up a column.  Return false if the map does not mention it. */
bool map_find(const struct column_map *map, struct slice header, enum column_holds *out_holds);
/* Check whether a line with this left side names the column.  A line about payments also names
 * the columns of the other years. */
bool map_names(const struct column_map *map, const char *left, struct slice header);
/* Look up a country name.  Return false if the map does not mention it. */
bool map_country(const struct column_map *map, struct slice cell,
                 char out_code[NAMES_CODE_SIZE]);
/* Return the left side of the line that explains a cell's value, such as "active" for the line
 * "active = aktiv".  Return NULL if there is none. */
const char *map_meaning(const struct column_map *map, struct slice cell);
/* Like map_meaning(), but consider only some topics, and MAP_ANY_COLUMN.  The same text can
 * then be a status in one column and a yes in another. */
const char *map_meaning_in(const struct column_map *map, struct slice cell, unsigned topics);
/* Return the class that a line such as "class student = Schüler" gives a cell, or NULL.  It may
 * be MAP_NONE. */
const char *map_class(const struct column_map *map, struct slice cell);
/* Do the same for a line such as "chapter de = Deutschland". */
const char *map_chapter(const struct column_map *map, struct slice text);
/* Check whether a line on this topic explains a value of this column, as "left = Old in Group"
 * does. */
bool map_explains(const struct column_map *map, struct slice column, enum map_topic topic);
/* Return the right side of a setting, such as "buddhist" for the key "calendar".  The result is
 * empty if there is none. */
struct slice map_setting(const struct column_map *map, const char *key);
/* Check whether a setting comes from an earlier import, and has not been given again. */
bool map_is_remembered(const struct column_map *map, const char *key);
/* Check whether the map has the line "key = value". */
bool map_has(const struct column_map *map, const char *key, struct slice value);

/* --- lines */

/* List the lines that are in force.  map may be NULL.  Return NULL if memory runs out. */
json_t *map_lines(const struct column_map *map);
/* Return the topic of a line, or 0 if its left side is unknown. */
unsigned map_topic_of(const char *line);
/* Return the index of the column that a line is about.  Return `count` if it names another
 * column, and MAP_NO_COLUMN if it names none. */
#define MAP_NO_COLUMN SIZE_MAX
size_t map_line_column(const char *line, const struct spelling_keys *columns, size_t count);
/* Check whether a line has this left side. */
bool map_line_is(const char *line, const char *left);
/* Check whether a list of lines contains a line. */
bool map_listed(const json_t *lines, const char *line);

#endif
