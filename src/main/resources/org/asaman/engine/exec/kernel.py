"""Provides the Linux system calls, constants and process information that Python's standard library lacks."""

from __future__ import annotations

import ctypes
import os

libc = ctypes.CDLL(None, use_errno=True)
libc.syscall.restype = ctypes.c_long

# Each entry lists a system call's name, its number on x86-64, and its number on Arm and RISC-V.
# A dash marks an old system call that Arm and RISC-V lack. System calls added after Linux 5.0 have the same number on all three.
SYSCALL_TABLE = """
    open 2 -, ioctl 16 29, shmget 29 194, shmat 30 196, shmctl 31 195, socket 41 198, bind 49 200, socketpair 53 199, kill 62 129, uname 63 160,
    semget 64 190, semop 65 193, semctl 66 191, msgget 68 186, msgsnd 69 189, msgrcv 70 188, msgctl 71 187, fcntl 72 25, truncate 76 45,
    chmod 90 -, fchmod 91 52, chown 92 -, fchown 93 55, lchown 94 -, ptrace 101 117, capset 126 91, rt_sigqueueinfo 129 138, utime 132 -,
    setpriority 141 140, sched_setparam 142 118, sched_setscheduler 144 119, prctl 157 167, quotactl 179 60,
    setxattr 188 5, lsetxattr 189 6, fsetxattr 190 7, getxattr 191 8, lgetxattr 192 9, fgetxattr 193 10,
    listxattr 194 11, llistxattr 195 12, flistxattr 196 13, removexattr 197 14, lremovexattr 198 15, fremovexattr 199 16,
    tkill 200 130, sched_setaffinity 203 122, sched_getaffinity 204 123, semtimedop 220 192, tgkill 234 131, utimes 235 -,
    mq_open 240 180, mq_unlink 241 181, ioprio_set 251 30, inotify_add_watch 254 27, migrate_pages 256 238, openat 257 56,
    fchownat 260 54, futimesat 261 -, fchmodat 268 53, move_pages 279 239, utimensat 280 88, fallocate 285 47,
    rt_tgsigqueueinfo 297 240, fanotify_init 300 262, prlimit64 302 261, setns 308 268, sched_setattr 314 274, seccomp 317 277,
    stat 4 -, lstat 6 -, rt_sigaction 13 134, access 21 -, execve 59 221, chdir 80 49, mkdir 83 -, creat 85 -, readlink 89 -, statfs 137 43,
    mkdirat 258 34, newfstatat 262 79, readlinkat 267 78, faccessat 269 48, execveat 322 281, statx 332 291, faccessat2 439 439,
    rename 82 -, link 86 -, symlink 88 -, renameat 264 38, linkat 265 37, symlinkat 266 36, renameat2 316 276,
    pidfd_send_signal 424 424, pidfd_open 434 434, openat2 437 437, process_madvise 440 440, quotactl_fd 443 443,
    landlock_create_ruleset 444 444, landlock_add_rule 445 445, landlock_restrict_self 446 446, process_mrelease 448 448, fchmodat2 452 452
"""
ARCHITECTURE_COLUMN = 1 if os.uname().machine == "x86_64" else 2
SYSCALL_NUMBERS = {row[0]: int(row[ARCHITECTURE_COLUMN]) for row in map(str.split, SYSCALL_TABLE.split(",")) if row[ARCHITECTURE_COLUMN] != "-"}
AT_FDCWD, AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH = -100, 0x100, 0x1000


def to_signed_int32(value: int) -> int:
    return ctypes.c_int32(value).value


def syscall(name: str, *arguments: object) -> int:
    """Makes the Linux system call `name`, and returns its result. Raises OSError if the call fails."""
    c_arguments = [ctypes.c_long(value) if isinstance(value, int) else value for value in (SYSCALL_NUMBERS[name], *arguments)]
    result: int = libc.syscall(*c_arguments)
    if result < 0:
        raise OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")
    return result


def prctl(option: int, first_argument: int, second_argument: int = 0) -> None:
    """Sets an attribute of this process with the Linux system call `prctl`."""
    syscall("prctl", option, first_argument, second_argument, 0, 0)


def list_pids_of_all_processes() -> list[int]:
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def read_parent_pid(pid: int) -> int:
    """Returns the ID of the process's parent, or 0 if the process no longer exists."""
    try:
        with open(f"/proc/{pid}/stat", "rb") as stat_file:
            return int(stat_file.read().rpartition(b")")[2].split()[1])
    except (OSError, IndexError):
        return 0


def is_descendant_of_current_process(pid: int) -> bool:
    """Returns True if the process `pid` is a direct or indirect child of the current process."""
    while pid > 1:
        pid = read_parent_pid(pid)
        if pid == os.getpid():
            return True
    return False
