/* SPDX-License-Identifier: MPL-2.0 */
/* metrics.h - Write the daemon's status in Prometheus text format (version 0.0.4).
 *
 * `chapterctl metrics` calls this once, or once per HTTP request with --listen. */
#ifndef CHAPTERCTL_METRICS_H
#define CHAPTERCTL_METRICS_H

#include <jansson.h>
#include <stdio.h>

#define METRICS_TYPE "text/plain; version=0.0.4; charset=utf-8"

/* Write all metrics.  status is the daemon's reply, or NULL if it did not answer.  Labels hold
 * chapter codes and fixed words, never personal data.  No metric has more series than there are
 * chapters or fixed words. */
void metrics_write(FILE *stream, const json_t *status);

#endif
