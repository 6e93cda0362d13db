/* SPDX-License-Identifier: MPL-2.0 */
/* package.c - Unpack with libzip and parse with expat, one block at a time. */
#include "client/sheet/package.h"

#include <errno.h>
#include <expat.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zip.h>

#include "client/base/interrupt.h"

#define BLOCK_SIZE (64 * 1024)

struct package {
    zip_t *archive;
    uint64_t unpacked; /* total bytes of all files read */
    /* the file being parsed */
    const struct package_reader *reader;
    void *context;
    XML_Parser parser;
    int depth;
    bool stopped;
    enum status status;
};

enum status package_open(int fd, struct package **out_package)
{
    struct package *package = calloc(1, sizeof *package);
    const int copy = package == NULL ? -1 : dup(fd);
    int error = 0;

    if (copy < 0) {
        free(package);
        return NO_MEMORY;
    }
    /* The copy shares its offset with fd, and an archive is read from its own beginning. */
    if (lseek(copy, 0, SEEK_SET) != 0 ||
        (package->archive = zip_fdopen(copy, 0, &error)) == NULL) {
        (void)close(copy);
        free(package);
        return error == ZIP_ER_MEMORY ? NO_MEMORY : INVALID;
    }
    *out_package = package;
    return OK;
}

void package_close(struct package **package)
{
    if (*package == NULL)
        return;
    zip_discard((*package)->archive);
    free(*package);
    *package = NULL;
}

bool package_has(const struct package *package, const char *name)
{
    return zip_name_locate(package->archive, name, ZIP_FL_NOCASE) >= 0;
}

const char *package_find(const struct package *package, const char *end)
{
    const zip_int64_t count = zip_get_num_entries(package->archive, 0);
    const size_t end_size = strlen(end);

    for (zip_int64_t i = 0; i < count; i++) {
        const char *name = zip_get_name(package->archive, (zip_uint64_t)i, 0);
        const size_t size = name == NULL ? 0 : strlen(name);

        if (size > end_size && strcasecmp(name + size - end_size, end) == 0)
            return name;
    }
    return NULL;
}

/* --- XML ---------------------------------------------------------------------------------- */

static const char *local(const char *name)
{
    const char *colon = strrchr(name, ':');

    return colon == NULL ? name : colon + 1;
}

const char *package_attribute(const char **attributes, const char *name)
{
    for (size_t i = 0; attributes[i] != NULL; i += 2)
        if (strcmp(local(attributes[i]), name) == 0)
            return attributes[i + 1];
    return NULL;
}

void package_stop(struct package *package, enum status status)
{
    if (package->stopped)
        return;
    package->stopped = true;
    package->status = status;
    (void)XML_StopParser(package->parser, XML_FALSE);
}

static void XMLCALL on_begin(void *data, const char *name, const char **attributes)
{
    struct package *package = data;

    if (package->stopped)
        return;
    if (++package->depth > PACKAGE_DEPTH_MAX)
        package_stop(package, TOO_LARGE);
    else
        package->reader->begin(package->context, local(name), attributes);
}

static void XMLCALL on_end(void *data, const char *name)
{
    struct package *package = data;

    if (package->stopped)
        return;
    package->depth--;
    package->reader->end(package->context, local(name));
}

static void XMLCALL on_text(void *data, const char *text, int size)
{
    struct package *package = data;

    if (!package->stopped)
        package->reader->text(package->context, text, (size_t)size);
}

/* Refuse entity declarations.  Spreadsheets have none, and they enable entity expansion
 * attacks. */
static void XMLCALL on_entity(void *data, const char *name, int is_parameter, const char *value,
                              int value_size, const char *base, const char *system,
                              const char *public, const char *notation)
{
    (void)name, (void)is_parameter, (void)value, (void)value_size, (void)base, (void)system;
    (void)public, (void)notation;
    package_stop(data, INVALID);
}

static enum status parse(struct package *package, zip_file_t *file, struct progress *progress)
{
    uint64_t done = 0;
    zip_int64_t got;

    do {
        void *block = XML_GetBuffer(package->parser, BLOCK_SIZE);

        if (block == NULL)
            return NO_MEMORY;
        if (interrupted())
            return INTERRUPTED;
        if ((got = zip_fread(file, block, BLOCK_SIZE)) < 0)
            return INVALID;
        package->unpacked += (uint64_t)got;
        done += (uint64_t)got;
        if (package->unpacked > PACKAGE_UNPACKED_MAX)
            return TOO_LARGE;
        if (XML_ParseBuffer(package->parser, (int)got, got == 0) != XML_STATUS_OK)
            return package->stopped ? package->status : INVALID;
        if (progress != NULL)
            progress_update(progress, done);
    } while (got > 0);
    return OK;
}

enum status package_read(struct package *package, const char *name,
                         const struct package_reader *reader, void *context,
                         struct progress *progress)
{
    zip_file_t *file = zip_fopen(package->archive, name, ZIP_FL_NOCASE);
    struct zip_stat about;
    enum status status;

    if (file == NULL)
        return package_has(package, name) ? INVALID : NOT_FOUND;
    if (progress != NULL && zip_stat(package->archive, name, ZIP_FL_NOCASE, &about) == 0 &&
        (about.valid & ZIP_STAT_SIZE) != 0)
        progress->total = about.size;
    package->reader = reader;
    package->context = context;
    package->depth = 0;
    package->stopped = false;
    package->status = OK;
    package->parser = XML_ParserCreate(NULL);
    if (package->parser == NULL) {
        (void)zip_fclose(file);
        return NO_MEMORY;
    }
    XML_SetUserData(package->parser, package);
    XML_SetElementHandler(package->parser, on_begin, on_end);
    XML_SetCharacterDataHandler(package->parser, on_text);
    XML_SetEntityDeclHandler(package->parser, on_entity);
    status = parse(package, file, progress);
    XML_ParserFree(package->parser);
    (void)zip_fclose(file);
    return status;
}
