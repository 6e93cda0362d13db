/* SPDX-License-Identifier: MPL-2.0 */
/* fuzz.h - Declare the entry point that every fuzzer defines.
 *
 * libFuzzer or replay.c calls it once per input.  It aborts if it finds a bug. */
#ifndef CHAPTERD_FUZZ_H
#define CHAPTERD_FUZZ_H

#include <stddef.h>
#include <stdint.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#endif
