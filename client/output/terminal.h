/* SPDX-License-Identifier: MPL-2.0 */
/* terminal.h - Measure the terminal, and shorten text to fit it.
 *
 * Tables, wrapped messages and progress bars use these sizes for their layout.  A file or pipe
 * has size 0, which means that nothing is shortened or wrapped. */
#ifndef CHAPTERCTL_TERMINAL_H
#define CHAPTERCTL_TERMINAL_H

#include <stddef.h>

/* Measure this descriptor instead of standard output.  -w needs this while it captures standard
 * output. */
void terminal_use(int descriptor);
/* Return the columns or lines of the terminal on standard output, or 0 if there is no
 * terminal. */
size_t terminal_width(void);
size_t terminal_height(void);
/* Return the columns of the terminal on standard error, or 0. */
size_t terminal_error_width(void);

/* Return the display width of text.  Wide characters take two columns, combining ones none. */
size_t terminal_text_width(const char *text);

/* Return a copy of text that fits in width columns (at least 1).  Longer text is cut between
 * characters and ends in an ellipsis.  The caller frees the result.  Return NULL if out of
 * memory. */
char *terminal_cut_text(const char *text, size_t width);

#endif
