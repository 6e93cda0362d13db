/* SPDX-License-Identifier: MPL-2.0 */
/* sandbox_calls.h - Deny dangerous system calls with seccomp.
 *
 * sandbox_enter() calls this once at startup. */
#ifndef CHAPTERD_SANDBOX_CALLS_H
#define CHAPTERD_SANDBOX_CALLS_H

#include <stdbool.h>

/* The sanitizer's leak check traces this process from a child process, so that must stay
 * allowed. */
#if defined(__SANITIZE_ADDRESS__)
#define TRACED_BY_ITSELF 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define TRACED_BY_ITSELF 1
#endif
#endif
#ifndef TRACED_BY_ITSELF
#define TRACED_BY_ITSELF 0
#endif

/* Install the filter. Return false if this build or the kernel does not support it. */
bool sandbox_limit_calls(void);

#endif
