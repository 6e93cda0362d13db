/* SPDX-License-Identifier: MPL-2.0 */
/* sim_wrap.h - Declare the functions that the simulator intercepts with the linker's --wrap.
 *
 * sim_nodes.c wraps memory allocation to make it fail.  sim_crypto.c wraps signing and
 * verification to cache the results.  sim_inodes.c hides the real identity of files. */
#ifndef CHAPTERD_SIM_WRAP_H
#define CHAPTERD_SIM_WRAP_H

#include <stddef.h>

struct statfs;
struct statx;

int __wrap_crypto_sign_detached(unsigned char *signature, unsigned long long *signature_size,
                                const unsigned char *message, unsigned long long size,
                                const unsigned char *secret);
int __real_crypto_sign_detached(unsigned char *signature, unsigned long long *signature_size,
                                const unsigned char *message, unsigned long long size,
                                const unsigned char *secret);
int __wrap_crypto_sign_verify_detached(const unsigned char *signature,
                                       const unsigned char *message, unsigned long long size,
                                       const unsigned char *key);
int __real_crypto_sign_verify_detached(const unsigned char *signature,
                                       const unsigned char *message, unsigned long long size,
                                       const unsigned char *key);
void *__wrap_malloc(size_t size);
void *__real_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void *__real_calloc(size_t count, size_t size);
void *__wrap_realloc(void *memory, size_t size);
void *__real_realloc(void *memory, size_t size);
int __wrap_statx(int fd, const char *path, int flags, unsigned mask, struct statx *found);
int __real_statx(int fd, const char *path, int flags, unsigned mask, struct statx *found);
int __wrap_fstatfs(int fd, struct statfs *found);
int __wrap_ioctl(int fd, unsigned long request, ...);
void sim_inodes_forget(void); /* a new run */

#endif
