/* SPDX-License-Identifier: MPL-2.0 */
/* sandbox_calls.c - system calls, by seccomp: those that no node makes fail with EPERM.
 * This is a list of what is denied, not of what is allowed.  Libraries differ in the calls that
 * they make for the same thing, and a node that dies of one is worse than one without a
 * sandbox. */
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

static const char *const denied[] = {
    /* other programs, and what others do */
    "execve",
    "execveat",
    "process_vm_readv",
    "process_vm_writev",
    "process_madvise",
    "kcmp",
    "pidfd_getfd",
    /* the kernel itself */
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
    /* what the file system looks like */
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
    /* keys of the kernel, the clock, the machine's name */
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
    /* who this is */
    "setuid",
    "setgid",
    "setreuid",
    "setregid",
    "setresuid",
    "setresgid",
    "setgroups",
    "setfsuid",
    "setfsgid",
    "setuid32", /* where those above take 16 bits */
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

    return number == __NR_SCMP_ERROR || /* no kernel of this architecture has it */
           seccomp_rule_add(filter, SCMP_ACT_ERRNO((uint16_t)error), number, 0) == 0;
}

/* New threads are allowed, new processes are not.  No filter sees what clone3() is asked for;
 * when it is missing, the C library calls clone(). */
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

/* Families after AF_NETLINK: raw packets, virtual machines, the kernel's ciphers.  Where the C
 * library calls socketcall(), no filter sees the family: all sockets would be denied.  There
 * a daemon of root's at least gives up its right to raw packets. */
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
    for (size_t i = 0; i < sizeof denied / sizeof denied[0]; i++)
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
