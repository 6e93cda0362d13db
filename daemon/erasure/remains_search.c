/* SPDX-License-Identifier: MPL-2.0 */
/* remains_search.c - Format the findings of a search, and look up facts about the erasure. */
#include "daemon/erasure/remains_search.h"
#include "daemon/erasure/files.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define TEXT_SIZE (BACKUP_PATH_SIZE + 256)

void remains_add(const struct remains_search *search, struct remain remain, const char *format,
                 ...)
{
    char text[TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    remain.text = text;
    search->visit(search->context, &remain);
}

void remains_add_rest(const struct remains_search *search, const char *kind, size_t count,
                      const char *one, const char *many)
{
    if (count > REMAINS_NAMED_MAX)
        remains_add(
            search,
            (struct remain){
                .kind = kind,
                .in_nodes = true,
                .remedy = "Deal with those that are listed, and run this command again." },
            "%zu more %s this person's name.", count - REMAINS_NAMED_MAX,
            words_plural(count - REMAINS_NAMED_MAX, one, many));
}

/* Begin a remedy with the chapter at which it must run, unless that is this node. */
static void begin_command(const struct remains_search *search, const char *chapter,
                          char out[REMAINS_COMMAND_SIZE])
{
    if (strcmp(chapter, search->node->self->code) == 0)
        (void)snprintf(out, REMAINS_COMMAND_SIZE, "chapterctl ");
    else
        (void)snprintf(out, REMAINS_COMMAND_SIZE, "at %s: chapterctl ", chapter);
}

const char *remains_command(const struct remains_search *search, const char *words,
                            const uint8_t id[ID_SIZE], const char *chapter, const char *more,
                            char out[REMAINS_COMMAND_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    begin_command(search, chapter, out);
    text_add(out, REMAINS_COMMAND_SIZE, "%s %s", words, text);
    if (more[0] != '\0')
        text_add(out, REMAINS_COMMAND_SIZE, "   (run this%s)", more);
    return out;
}

bool remains_is_revoked(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.state == CHAPTER_REVOKED;
}

enum status remains_get_fact(struct node *node, const uint8_t record[ID_SIZE], const char *fact,
                             bool *out_holds)
{
    char key[META_NAME_SIZE];
    uint64_t value = 0;
    const enum status status =
        store_get_meta_uint(&node->turn->txn, erased_fact(record, fact, key), &value);

    *out_holds = value != 0;
    return status;
}

enum status remains_knows_name(struct node *node, const uint8_t record[ID_SIZE],
                               bool *out_knows)
{
    char key[META_NAME_SIZE];
    char prefix[META_NAME_SIZE];
    struct slice value;
    const enum status status = store_next_meta(
        &node->turn->txn, erased_fact(record, FACT_NAME, prefix), "", key, &value);

    *out_knows = status == OK;
    return status == NOT_FOUND ? OK : status;
}

void remains_add_nameless(const struct remains_search *search, const char *chapter)
{
    char remedy[REMAINS_COMMAND_SIZE];

    begin_command(search, chapter, remedy);
    text_add(remedy, sizeof remedy, "offices list --all   (look for the name)");
    remains_add(
        search,
        (struct remain){ .kind = "unchecked_offices",
                         .chapter = chapter,
                         .in_nodes = true,
                         .remedy = remedy },
        "%s no longer knew this person's name, so it could not check whether they held an "
        "office.",
        chapter);
}

struct remain remains_at_chapter(const struct remains_search *search, const char *kind,
                                 const struct trail_stop *stop, const char *more,
                                 char remedy[REMAINS_COMMAND_SIZE])
{
    return (struct remain){ .kind = kind,
                            .chapter = stop->chapter,
                            .id = stop->member,
                            .in_nodes = true,
                            .remedy = remains_command(search, "members erase", stop->member,
                                                      stop->chapter, more, remedy) };
}
