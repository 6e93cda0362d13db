/* SPDX-License-Identifier: MPL-2.0 */
/* package.h - Parse the XML files in a spreadsheet's zip archive, in constant memory.
 *
 * sheet.c opens the archive, and xlsx.c and ods.c read its files through callbacks.  The total
 * unpacked size is limited.  No file is ever extracted to disk under its name in the
 * archive. */
#ifndef CHAPTERCTL_PACKAGE_H
#define CHAPTERCTL_PACKAGE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"
#include "client/output/progress.h"

#define PACKAGE_UNPACKED_MAX ((uint64_t)4 * 1024 * 1024 * 1024)
#define PACKAGE_DEPTH_MAX 64 /* nested elements */

struct package;

/* Open an archive.  The caller keeps fd.  Return INVALID if it is not a complete zip archive,
 * or NO_MEMORY. */
enum status package_open(int fd, struct package **out_package) MUST_CHECK;
void package_close(struct package **package);
bool package_has(const struct package *package, const char *name);
/* Return the name of the first file that ends with end, or NULL. */
const char *package_find(const struct package *package, const char *end);

/* Parser callbacks.  Names have no prefix, so "x:row" is "row".  attributes has pairs of name
 * and value, followed by NULL. */
struct package_reader {
    void (*begin)(void *context, const char *name, const char **attributes);
    void (*end)(void *context, const char *name);
    void (*text)(void *context, const char *text, size_t size);
};
/* Return the value of an attribute, given its name without a prefix, or NULL. */
const char *package_attribute(const char **attributes, const char *name);

/* Parse one XML file.  progress may be NULL.  Return NOT_FOUND, INVALID if the file is damaged,
 * TOO_LARGE beyond a limit above, INTERRUPTED, NO_MEMORY, or the status given to
 * package_stop(). */
enum status package_read(struct package *package, const char *name,
                         const struct package_reader *reader, void *context,
                         struct progress *progress) MUST_CHECK;
/* Stop parsing, from within a callback.  Only the first call has an effect. */
void package_stop(struct package *package, enum status status);

#endif
