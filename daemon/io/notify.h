/* SPDX-License-Identifier: MPL-2.0 */
/* notify.h - Report readiness and liveness to systemd.
 *
 * This implements the datagram protocol of sd_notify(3). program/run.c reports startup and
 * shutdown and feeds the watchdog. The functions do nothing unless NOTIFY_SOCKET is set. */
#ifndef CHAPTERD_NOTIFY_H
#define CHAPTERD_NOTIFY_H

#include <stdint.h>

/* Open the socket. Call this once, before starting any threads. */
void notify_open(void);
void notify_ready(void);
void notify_stopping(void);
/* Feed the watchdog. Call this only where a stuck process would not get to, such as the event
 * loop and the steps of long operations. It is cheap, because it sends only when a notification
 * is due. */
void notify_alive(void);
/* Return the milliseconds until notify_alive() must be called, or -1 if there is no
 * watchdog. */
int64_t notify_next_ms(void);

#endif
