/* SPDX-License-Identifier: MPL-2.0 */
/* kind.h - Recognize the type of a file by its first bytes, whatever its name says.
 *
 * open.c calls this module before it reads the rest of the file. */
#ifndef CHAPTERCTL_KIND_H
#define CHAPTERCTL_KIND_H

#include "proto/base/mp.h"

#define KIND_BEGIN_SIZE 4096

enum file_format { FORMAT_CSV, FORMAT_ZIP, FORMAT_VCARD, FORMAT_OTHER };

struct file_kind {
    enum file_format format;
    /* Untranslated texts, for FORMAT_OTHER. */
    const char *name; /* such as "a PDF document" */
    const char *remedy;
};

/* begin holds the first KIND_BEGIN_SIZE bytes, or the whole file if that is shorter. */
struct file_kind kind_of_file(struct slice begin);

#endif
