/* SPDX-License-Identifier: MPL-2.0 */
/* sandbox_calls.c - Make the system calls that a node never needs fail with EPERM.
 *
 * This is a deny list, not an allow list. Libraries differ in the calls that they use for the
 * same task, and a node that dies of a denied call is worse than one without a sandbox. */
#include "daemon/io/sandbox_calls.h"

#ifdef CHAPTERD_HAVE_SECCOMP

#include <errno.h>
#include <linux/capability.h>
#include <sched.h>
#include <seccomp.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "chapterd/status.h"

static const char *const denied[] = {
    /* running programs and inspecting other processes */
    "execve",
    "execveat",
    "process_vm_readv",
    "process_vm_writev",
    "process_madvise",
    "kcmp",
    "pidfd_getfd",
    /* the kernel and the hardware */
    "init_module",
    "finit_module",
    "delete_module",
    "create_module",
    "kexec_load",
    "kexec_file_load",
    "bpf",
    "perf_event_open",
    "userfaultfd",
    "io_uring_setup",
    "io_uring_enter",
    "io_uring_register",
    "syslog",
    "reboot",
    "acct",
    "swapon",
    "swapoff",
    "quotactl",
    "quotactl_fd",
    "nfsservctl",
    "lookup_dcookie",
    "iopl",
    "ioperm",
    "modify_ldt",
    "vm86",
    "vm86old",
    "personality",
    /* mounts, namespaces and special files */
    "mount",
    "umount",
    "umount2",
    "pivot_root",
    "chroot",
    "unshare",
    "setns",
    "open_tree",
    "move_mount",
    "fsopen",
    "fsconfig",
    "fsmount",
    "fspick",
    "mount_setattr",
    "open_by_handle_at",
    "fanotify_init",
    "mknod",
    "mknodat",
    /* kernel keyrings, the clock and the host name */
    "add_key",
    "request_key",
    "keyctl",
    "settimeofday",
    "clock_settime",
    "clock_settime64",
    "clock_adjtime",
    "clock_adjtime64",
    "adjtimex",
    "stime",
    "sethostname",
    "setdomainname",
    /* changing identity */
    "setuid",
    "setgid",
    "setreuid",
    "setregid",
    "setresuid",
    "setresgid",
    "setgroups",
    "setfsuid",
    "setfsgid",
    "setuid32", /* on systems where the calls above take 16-bit ids */
    "setgid32",
    "setreuid32",
    "setregid32",
    "setresuid32",
    "setresgid32",
    "setgroups32",
    "setfsuid32",
    "setfsgid32",
    "capset",
};

static bool deny(scmp_filter_ctx filter, const char *name, int error)
{
    const int number = seccomp_syscall_resolve_name(name);

    return number == __NR_SCMP_ERROR || /* this architecture lacks the call */
           seccomp_rule_add(filter, SCMP_ACT_ERRNO((uint16_t)error), number, 0) == 0;
}

/* Allow new threads but not new processes. A filter cannot see the flags of clone3(), so make
 * it fail with ENOSYS. The C library then falls back to clone(). */
static bool deny_processes(scmp_filter_ctx filter)
{
    return TRACED_BY_ITSELF ||
           (deny(filter, "ptrace", EPERM) && deny(filter, "fork", EPERM) &&
            deny(filter, "vfork", EPERM) && deny(filter, "clone3", ENOSYS) &&
            seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(clone), 1,
                             SCMP_A0(SCMP_CMP_MASKED_EQ, CLONE_THREAD, 0)) == 0);
}

static void give_up_raw_packets(void)
{
    struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
    struct __user_cap_data_struct rights[_LINUX_CAPABILITY_U32S_3] = { 0 };

    if (syscall(SYS_capget, &header, rights) != 0)
        return;
    rights[CAP_TO_INDEX(CAP_NET_RAW)].effective &= ~(uint32_t)CAP_TO_MASK(CAP_NET_RAW);
    rights[CAP_TO_INDEX(CAP_NET_RAW)].permitted &= ~(uint32_t)CAP_TO_MASK(CAP_NET_RAW);
    (void)syscall(SYS_capset, &header, rights);
}

/* Deny the socket families after AF_NETLINK, such as raw packets, virtual machines and kernel
 * ciphers. If the C library uses socketcall(), a filter cannot see the family and would deny
 * all sockets. In that case, at least make a daemon that runs as root drop CAP_NET_RAW. */
static bool deny_sockets(scmp_filter_ctx filter)
{
    if (seccomp_syscall_resolve_name("socketcall") >= 0) {
        give_up_raw_packets();
        return true;
    }
    return seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(socket), 1,
                            SCMP_A0(SCMP_CMP_GT, AF_NETLINK, 0)) == 0;
}

static bool fill(scmp_filter_ctx filter)
{
    for (size_t i = 0; i < COUNT_OF(denied); i++)
        if (!deny(filter, denied[i], EPERM))
            return false;
    return deny_processes(filter) && deny_sockets(filter);
}

bool sandbox_limit_calls(void)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    const bool limited = filter != NULL && fill(filter) && seccomp_load(filter) == 0;

    if (filter != NULL)
        seccomp_release(filter);
    return limited;
}

#else

bool sandbox_limit_calls(void)
{
    return false;
}

#endif
