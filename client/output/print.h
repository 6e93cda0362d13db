/* SPDX-License-Identifier: MPL-2.0 */
/* print.h - Print untrusted text safely to a terminal or a log.
 *
 * Member data and text from other nodes may contain terminal escape sequences, so commands
 * print it through this module.  Control, C1 and bidirectional characters appear as \uXXXX, as
 * in JSON. */
#ifndef CHAPTERCTL_PRINT_H
#define CHAPTERCTL_PRINT_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

void print_escaped(FILE *stream, const char *text);
/* Return an escaped copy of text, which the caller frees.  Return NULL if out of memory. */
char *print_escaped_copy(const char *text);

/* Print one JSON value on a line of its own. */
void print_json(FILE *stream, const json_t *value);
/* Print a value without ending the line.  Return false if out of memory. */
bool print_json_part(FILE *stream, const json_t *value);

/* Translate, format and escape a line, and print it to stdout, wrapped at the terminal's
 * width. */
void print_line(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Print the prefix `first` and then text, wrapped at the terminal's width.  Continuation lines
 * are indented by the width of the prefix.  If stdout is not a terminal, print a single
 * line. */
void print_wrapped(const char *first, const char *text);
/* Return the number of wrapped lines printed, which tells how much of the screen is left. */
size_t print_wrapped_lines(void);
/* Like print_line(), with a prefix, for a message that may suggest commands.  Each command
 * names the node (see advice.h), and is wrapped so that it can be pasted.  Do not use this for
 * the fields of members, which must be shown as they are. */
void print_advice(const char *first, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Print such a message to standard error. */
void print_wrapped_error(const char *first, const char *text);

#endif
