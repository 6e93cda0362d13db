/* SPDX-License-Identifier: MPL-2.0 */
/* package.c - Unpack with libzip and parse with expat, one block at a time.
 *
 * Prefixes are resolved here.  expat's own namespace mode copies the namespace into every name,
 * and refuses the undeclared prefixes that some programs write. */
#include "client/sheet/package.h"

#include <expat.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zip.h>

#include "client/base/interrupt.h"
#include "client/base/language.h"

#define BLOCK_SIZE (64 * 1024)
#define BINDINGS_MAX 256
#define PREFIX_SIZE 32
#define ATTRIBUTES_MAX 64 /* further ones are ignored */

enum space { SPACE_OWN, SPACE_COMPATIBILITY, SPACE_FOREIGN };

/* A namespace declaration that is in scope. */
struct binding {
    char prefix[PREFIX_SIZE];
    size_t size;
    int depth;
    enum space space;
};

struct package {
    zip_t *archive;
    uint64_t room;
    uint64_t unpacked; /* total bytes of all parts read */
    char reason[PACKAGE_REASON_SIZE];
    /* the part being parsed */
    const struct package_reader *reader;
    void *context;
    XML_Parser parser;
    size_t pending; /* bytes parsed since the last callback */
    int depth;
    int skipped_depth;                    /* of the element being skipped; 0: none */
    bool reported[PACKAGE_DEPTH_MAX + 1]; /* the reader has seen the element begin */
    size_t binding_count;
    struct binding bindings[BINDINGS_MAX];
    bool stopped;
    enum status status;
};

enum status package_open(int fd, struct package **out_package)
{
    struct package *package = calloc(1, sizeof *package);
    const int copy = package == NULL ? -1 : dup(fd);
    off_t size;
    int error = 0;

    if (copy < 0) {
        free(package);
        return NO_MEMORY;
    }
    /* The copy shares its offset with fd, and an archive is read from its own beginning. */
    if ((size = lseek(copy, 0, SEEK_END)) < 0 || lseek(copy, 0, SEEK_SET) != 0 ||
        (package->archive = zip_fdopen(copy, 0, &error)) == NULL) {
        (void)close(copy);
        free(package);
        return error == ZIP_ER_MEMORY ? NO_MEMORY : INVALID;
    }
    package->room = (uint64_t)size * PACKAGE_RATIO_MAX;
    if (package->room < PACKAGE_UNPACKED_MIN)
        package->room = PACKAGE_UNPACKED_MIN;
    if (package->room > PACKAGE_UNPACKED_MAX)
        package->room = PACKAGE_UNPACKED_MAX;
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

uint64_t package_room(const struct package *package)
{
    return package->room;
}

enum status package_refuse(struct package *package, enum status status, const char *reason, ...)
{
    va_list arguments;

    va_start(arguments, reason);
    if (package->reason[0] == '\0')
        (void)vsnprintf(package->reason, sizeof package->reason, reason, arguments);
    va_end(arguments);
    return status;
}

const char *package_reason(const struct package *package)
{
    return package->reason;
}

/* --- names of parts ----------------------------------------------------------------------- */

/* Take the next byte of a name, in the form in which names are compared. */
static int take_byte(const char **name)
{
    static const char digits[] = "0123456789abcdefABCDEF";
    const char *at = (*name)++;
    int byte = (unsigned char)*at;

    if (byte == '%' && strspn(at + 1, digits) >= 2 && strncmp(at, "%00", 3) != 0) {
        byte = (int)strtol((const char[]){ at[1], at[2], '\0' }, NULL, 16);
        *name += 2;
    }
    return byte == '\\' ? '/' : byte >= 'A' && byte <= 'Z' ? byte - 'A' + 'a' : byte;
}

static bool same_name(const char *one, const char *other)
{
    int byte;

    one += strspn(one, "/\\");
    do
        if ((byte = take_byte(&one)) != take_byte(&other))
            return false;
    while (byte != '\0');
    return true;
}

static zip_int64_t locate(const struct package *package, const char *name)
{
    const zip_int64_t count = zip_get_num_entries(package->archive, 0);
    const zip_int64_t exact = zip_name_locate(package->archive, name, 0);

    for (zip_int64_t i = 0; i < count && exact < 0; i++) {
        const char *stored = zip_get_name(package->archive, (zip_uint64_t)i, 0);

        if (stored != NULL && same_name(stored, name))
            return i;
    }
    return exact;
}

bool package_has(const struct package *package, const char *name)
{
    return locate(package, name) >= 0;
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

/* --- attributes --------------------------------------------------------------------------- */

const char *package_attribute(const char **attributes, const char *name)
{
    for (size_t i = 0; attributes[i] != NULL; i += 2)
        if (attributes[i][0] == name[0] && strcmp(attributes[i], name) == 0)
            return attributes[i + 1];
    return NULL;
}

bool package_attribute_is(const char **attributes, const char *name, const char *value)
{
    const char *text = package_attribute(attributes, name);

    return text != NULL && strcmp(text, value) == 0;
}

bool package_flag(const char **attributes, const char *name, bool missing)
{
    const char *text = package_attribute(attributes, name);

    return text == NULL ? missing : strcmp(text, "1") == 0 || strcasecmp(text, "true") == 0;
}

uint64_t package_number(const char **attributes, const char *name, uint64_t missing)
{
    const char *text = package_attribute(attributes, name);

    return text == NULL ? missing : strtoull(text, NULL, 10);
}

/* --- namespaces --------------------------------------------------------------------------- */

static enum space space_named(const char *uri)
{
    /* The beginnings of the namespaces: transitional and strict OOXML, then OpenDocument. */
    static const char *const own[] = {
        "http://schemas.openxmlformats.org/spreadsheetml/",
        "http://schemas.openxmlformats.org/officeDocument/2006/relationships",
        "http://schemas.openxmlformats.org/package/",
        "http://purl.oclc.org/ooxml/spreadsheetml/",
        "http://purl.oclc.org/ooxml/officeDocument/relationships",
        "urn:oasis:names:tc:opendocument:xmlns:office:",
        "urn:oasis:names:tc:opendocument:xmlns:table:",
        "urn:oasis:names:tc:opendocument:xmlns:text:",
        "urn:oasis:names:tc:opendocument:xmlns:style:",
        "urn:oasis:names:tc:opendocument:xmlns:manifest:",
    };

    if (strcmp(uri, "http://schemas.openxmlformats.org/markup-compatibility/2006") == 0)
        return SPACE_COMPATIBILITY;
    for (size_t i = 0; i < COUNT_OF(own); i++)
        if (strncmp(uri, own[i], strlen(own[i])) == 0)
            return SPACE_OWN;
    /* Every extension has an absolute URI. */
    return strchr(uri, ':') == NULL ? SPACE_OWN : SPACE_FOREIGN;
}

static bool is_declaration(const char *name)
{
    return name[0] == 'x' && strncmp(name, "xmlns", 5) == 0 &&
           (name[5] == '\0' || name[5] == ':');
}

static void bind_prefix(struct package *package, const char *name, const char *uri)
{
    const char *prefix = name[5] == ':' ? name + 6 : "";
    const size_t size = strlen(prefix);
    struct binding *binding = &package->bindings[package->binding_count];

    if (package->binding_count == BINDINGS_MAX) {
        package_stop(package,
                     package_refuse(package, TOO_LARGE,
                                    _("declares more than %d XML namespaces"), BINDINGS_MAX));
        return;
    }
    *binding = (struct binding){ "", size, package->depth, space_named(uri) };
    memcpy(binding->prefix, prefix, size < PREFIX_SIZE ? size : PREFIX_SIZE);
    package->binding_count++;
}

static const char *local(const char *name)
{
    for (const char *at = name; *at != '\0'; at++)
        if (*at == ':')
            return at + 1;
    return name;
}

static enum space space_of(const struct package *package, const char *name, const char *rest)
{
    const size_t size = rest == name ? 0 : (size_t)(rest - name) - 1;

    for (size_t i = package->binding_count; i-- > 0;) {
        const struct binding *binding = &package->bindings[i];

        if (binding->size == size &&
            (size == 0 ||
             (binding->prefix[0] == name[0] &&
              memcmp(binding->prefix, name, size < PREFIX_SIZE ? size : PREFIX_SIZE) == 0)))
            return binding->space;
    }
    return SPACE_OWN;
}

/* --- XML ---------------------------------------------------------------------------------- */

void package_stop(struct package *package, enum status status)
{
    if (package->stopped)
        return;
    package->stopped = true;
    package->status = status;
    (void)XML_StopParser(package->parser, XML_FALSE);
}

void package_check(struct package *package, enum status status)
{
    if (status != OK)
        package_stop(package, status);
}

void package_skip(struct package *package)
{
    package->skipped_depth = package->depth;
    package->reported[package->depth] = false;
}

static void report_begin(struct package *package, const char *name, const char **attributes)
{
    const char *own[2 * ATTRIBUTES_MAX + 1];
    size_t count = 0;

    for (size_t i = 0; attributes[i] != NULL && count < 2 * ATTRIBUTES_MAX; i += 2) {
        const char *rest = local(attributes[i]);

        if (rest != attributes[i] && (is_declaration(attributes[i]) ||
                                      space_of(package, attributes[i], rest) != SPACE_OWN))
            continue;
        own[count++] = rest;
        own[count++] = attributes[i + 1];
    }
    own[count] = NULL;
    package->reported[package->depth] = true;
    package->reader->begin(package->context, name, own);
}

static void XMLCALL on_begin(void *data, const char *name, const char **attributes)
{
    struct package *package = data;
    const char *rest = local(name);
    enum space space;

    if (package->stopped)
        return;
    package->pending = 0;
    if (++package->depth > PACKAGE_DEPTH_MAX) {
        package_stop(package, package_refuse(package, TOO_LARGE,
                                             _("has XML elements that are nested more than %d "
                                               "levels deep"),
                                             PACKAGE_DEPTH_MAX));
        return;
    }
    package->reported[package->depth] = false;
    if (package->skipped_depth != 0) {
        if (package->reader->skipped != NULL)
            package->reader->skipped(package->context, rest);
        return;
    }
    for (size_t i = 0; attributes[i] != NULL; i += 2)
        if (is_declaration(attributes[i]))
            bind_prefix(package, attributes[i], attributes[i + 1]);
    space = space_of(package, name, rest);
    if (space == SPACE_OWN && (rest[0] != 'e' || strcmp(rest, "extLst") != 0))
        report_begin(package, rest, attributes);
    else if (space != SPACE_COMPATIBILITY || strcmp(rest, "Choice") == 0)
        package_skip(package);
}

static void XMLCALL on_end(void *data, const char *name)
{
    struct package *package = data;

    if (package->stopped)
        return;
    if (package->reported[package->depth] && package->reader->end != NULL)
        package->reader->end(package->context, local(name));
    if (package->skipped_depth == package->depth)
        package->skipped_depth = 0;
    while (package->binding_count > 0 &&
           package->bindings[package->binding_count - 1].depth == package->depth)
        package->binding_count--;
    package->depth--;
}

static void XMLCALL on_text(void *data, const char *text, int size)
{
    struct package *package = data;

    package->pending = 0;
    if (!package->stopped && package->skipped_depth == 0 && package->reader->text != NULL)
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
    package_stop(data, package_refuse(data, INVALID,
                                      _("is damaged: it declares XML entities, which no "
                                        "spreadsheet program does")));
}

static enum status refuse_size(struct package *package)
{
    return package->room == PACKAGE_UNPACKED_MAX
               ? package_refuse(package, TOO_LARGE, _("is larger than 4 GiB when unpacked"))
               : package_refuse(package, TOO_LARGE, _("unpacks to more than %d times its size"),
                                PACKAGE_RATIO_MAX);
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
        package->pending += (size_t)got;
        done += (uint64_t)got;
        if (package->unpacked > package->room)
            return refuse_size(package);
        if (XML_ParseBuffer(package->parser, (int)got, got == 0) != XML_STATUS_OK)
            return package->stopped ? package->status : INVALID;
        if (package->pending > PACKAGE_TAG_SIZE_MAX)
            return package_refuse(package, TOO_LARGE,
                                  _("has an XML tag or comment that is larger than 1 MiB"));
        if (progress != NULL)
            progress_update(progress, done);
    } while (got > 0);
    return OK;
}

enum status package_read(struct package *package, const char *name,
                         const struct package_reader *reader, void *context,
                         struct progress *progress)
{
    const zip_int64_t index = locate(package, name);
    struct zip_stat about;
    enum status status;
    zip_file_t *file;

    if (index < 0)
        return package_refuse(package, INVALID, _("is damaged: its part %s is missing"), name);
    if (zip_stat_index(package->archive, (zip_uint64_t)index, 0, &about) != 0)
        return INVALID;
    if (about.size > package->room)
        return refuse_size(package);
    if (about.encryption_method != ZIP_EM_NONE)
        return package_refuse(package, INVALID, _("is protected by a password"));
    if ((file = zip_fopen_index(package->archive, (zip_uint64_t)index, 0)) == NULL)
        return INVALID;
    if (progress != NULL)
        progress->total = about.size;
    package->reader = reader;
    package->context = context;
    package->pending = 0;
    package->depth = 0;
    package->skipped_depth = 0;
    package->binding_count = 0;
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
