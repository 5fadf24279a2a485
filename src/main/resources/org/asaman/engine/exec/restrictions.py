"""Restricts what a build can do. Landlock rules limit its file access, and a seccomp filter limits its other system calls."""

from __future__ import annotations

import ctypes
import errno
import os
import stat
import struct

from kernel import AT_EMPTY_PATH, SYSCALL_NUMBERS, syscall
from view import PATH_LOOKUP_SYSCALLS

# Builds need to move files between directories. Landlock allows that only since version 2.
MIN_LANDLOCK_VERSION = 2

# These bits are Landlock's file access rights. The kernel's names for them start with LANDLOCK_ACCESS_FS.
FS_EXECUTE, FS_WRITE_FILE, FS_READ_FILE, FS_READ_DIR, FS_MAKE_CHAR, FS_MAKE_BLOCK, FS_TRUNCATE = 1, 2, 4, 8, 1 << 6, 1 << 11, 1 << 14
ALLOWED_DEVICES = ("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom")

# A seccomp filter is a program in the kernel's BPF bytecode. These are the opcodes that the sandbox's filters use.
BPF_LOAD, BPF_AND, BPF_IF_EQUAL, BPF_IF_AT_LEAST, BPF_IF_ANY_BIT, BPF_RETURN = 0x20, 0x54, 0x15, 0x35, 0x45, 0x06
# A seccomp filter returns one of these actions for each system call.
ALLOW_SYSCALL, ASK_SUPERVISOR, RETURN_ERRNO = 0x7FFF0000, 0x7FC00000, 0x50000
# SECCOMP_FILTER_FLAG_SPEC_ALLOW stops the kernel from enabling a Spectre mitigation that would slow down the build.
SECCOMP_FILTER_FLAG_NEW_LISTENER, SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, SECCOMP_FILTER_FLAG_SPEC_ALLOW = 8, 32, 4
OPEN_WITHOUT_READ_OR_WRITE, SIGCHLD = 3, 17
AF_INET, AF_NETLINK, AF_INET6, SOCK_STREAM, SOCK_SEQPACKET = 2, 16, 10, 1, 5
F_SETOWN, F_SETOWN_EX, F_SETLEASE, TIOCSTI, TIOCLINUX = 8, 15, 1024, 0x5412, 0x541C

# The sandbox makes these system calls fail with ENOSYS, as if the kernel lacked them.
# Most of them could reach other processes or the user's files, because this sandbox has no Linux namespaces to isolate the build.
# The rest, such as `openat2`, have arguments that seccomp cannot inspect.
BLOCKED_SYSCALLS = """shmget shmat shmctl semget semop semctl semtimedop msgget msgsnd msgrcv msgctl mq_open mq_unlink
    inotify_add_watch fanotify_init openat2 quotactl quotactl_fd setns ptrace
    pidfd_send_signal process_madvise process_mrelease migrate_pages move_pages ioprio_set""".split()
# The sandbox makes these system calls fail with EOPNOTSUPP ("operation not supported").
# `fallocate` could fill the disk before asaman notices. The `xattr` calls access extended file attributes, which Landlock does not protect.
UNSUPPORTED_SYSCALLS = ["fallocate", *(name for name in SYSCALL_NUMBERS if name.endswith("xattr"))]
# These system calls change a file's owner, which Landlock cannot restrict. The sandbox therefore skips them.
# It reports success, so that programs such as `tar` do not fail.
IGNORED_SYSCALLS = ["chown", "fchown", "lchown", "fchownat"]
# The supervisor process (supervisor.py) checks these system calls, and performs them on the build's behalf.
EMULATED_SYSCALLS = ["chmod", "fchmod", "fchmodat", "utime", "utimes", "futimesat", "utimensat", "truncate", "uname"]
# The first argument of these system calls is a process ID, or 0 for the caller. supervisor.py rejects a call that targets a process
# outside the build.
PROCESS_TARGETING_SYSCALLS = """kill tkill tgkill rt_sigqueueinfo rt_tgsigqueueinfo prlimit64
    sched_setparam sched_setscheduler sched_setaffinity sched_setattr""".split()


def detect_landlock_version() -> int:
    """Returns the kernel's Landlock ABI version, or 0 if Landlock is unavailable."""
    try:
        return syscall("landlock_create_ruleset", 0, 0, 1)
    except OSError:
        return 0


def list_world_readable_files(path: str) -> list[str]:
    """Returns the files below `path` that every user is allowed to read.

    The sandbox uses this list to let a build read the certificates in /etc, but not the private keys next to them.
    File permissions alone would not protect the keys: if asaman runs as root, the build might be able to bypass permissions.
    """
    mode = os.lstat(path).st_mode
    if not mode & stat.S_IROTH or stat.S_ISLNK(mode):
        return []
    return [file for name in os.listdir(path) for file in list_world_readable_files(os.path.join(path, name))] if stat.S_ISDIR(mode) else [path]


def restrict_file_access_with_landlock(landlock_version: int, writable_dir: str, readable_paths: list[str]) -> None:
    """Uses Landlock to limit this process and its future children to the given paths and a few devices, such as /dev/null."""
    handled_rights = (1 << {2: 14, 3: 15, 4: 15}.get(landlock_version, 16)) - 1
    scopes = 3 if landlock_version >= 6 else 0  # Since version 6, Landlock can also confine signals and abstract Unix sockets to the sandbox.
    ruleset_fd = syscall("landlock_create_ruleset", struct.pack("QQQ", handled_rights, 0, scopes), 24, 0)

    def add_landlock_rule_allowing_path(path: str, rights: int) -> None:
        if os.path.exists(path):
            fd = os.open(path, os.O_PATH)
            syscall("landlock_add_rule", ruleset_fd, 1,
                    struct.pack("=Qi", handled_rights & rights & ~(0 if os.path.isdir(path) else FS_READ_DIR), fd), 0)
            os.close(fd)

    for path in readable_paths:
        if path.startswith("/etc/") and os.path.isdir(path):
            add_landlock_rule_allowing_path(path, FS_READ_DIR)
            for file in list_world_readable_files(path + "/"):
                add_landlock_rule_allowing_path(file, FS_READ_FILE)
        else:
            add_landlock_rule_allowing_path(path, FS_READ_FILE | FS_READ_DIR | FS_EXECUTE)
    for path in ALLOWED_DEVICES:
        add_landlock_rule_allowing_path(path, FS_READ_FILE | FS_WRITE_FILE | FS_TRUNCATE)
    add_landlock_rule_allowing_path(writable_dir, ~(FS_MAKE_CHAR | FS_MAKE_BLOCK))
    syscall("landlock_restrict_self", ruleset_fd, 0)


def encode_bpf_instruction(opcode: int, operand: int, skip_if_true: int = 0, skip_if_false: int = 0) -> bytes:
    return struct.pack("HBBI", opcode, skip_if_true, skip_if_false, operand)


def encode_bpf_to_compare_and_return(value: int, action: int, comparison: int = BPF_IF_EQUAL) -> bytes:
    """Returns seccomp filter code that returns `action` if the most recently loaded number matches `value`.

    That number is the system call's number or one of its arguments. `comparison` defines what counts as a match.
    """
    return encode_bpf_instruction(comparison, value, 0, 1) + encode_bpf_instruction(BPF_RETURN, action)


def encode_bpf_to_load_syscall_argument(index: int, mask: int = 0xFFFFFFFF) -> bytes:
    """Returns seccomp filter code that loads the low 32 bits of a system call's argument, and applies `mask` to them."""
    return encode_bpf_instruction(BPF_LOAD, 16 + 8 * index) + encode_bpf_instruction(BPF_AND, mask)


def encode_seccomp_rule_for_syscall(name: str, *checks: bytes, default: int) -> bytes:
    """Returns seccomp filter code for the system call `name`, or no code if this architecture lacks that call.

    The code runs `checks` in order. If none of them returns an action, the filter returns the action `default`.
    """
    body = b"".join(checks) + encode_bpf_instruction(BPF_RETURN, default)
    return encode_bpf_instruction(BPF_IF_EQUAL, SYSCALL_NUMBERS[name], 0, len(body) // 8) + body if name in SYSCALL_NUMBERS else b""


def compile_seccomp_filter(has_network: bool, emulated_syscalls: list[str], is_traced: bool) -> bytes:
    """Returns the seccomp filter that blocks or intercepts the system calls that Landlock cannot restrict.

    System call numbers differ between CPU architectures, so a seccomp filter must normally check the architecture of each call.
    This filter omits that check, because `restrict_syscalls_with_seccomp` installs another filter that performs it.
    """
    deny = RETURN_ERRNO | errno.EPERM
    # Deny two ways of opening a file that bypass Landlock:
    # - An `open` call can request neither read access nor write access. Landlock does not check such a call.
    # - An `open` call can combine read-only access with O_TRUNC, which empties the file. Landlock checks that only since version 3.
    open_mode_checks = [encode_bpf_to_compare_and_return(mode, deny)
                        for mode in (OPEN_WITHOUT_READ_OR_WRITE, OPEN_WITHOUT_READ_OR_WRITE | os.O_TRUNC, os.O_RDONLY | os.O_TRUNC)]
    open_mode_mask = OPEN_WITHOUT_READ_OR_WRITE | os.O_TRUNC
    # Send each path lookup to supervisor.py, which hides the host's files from the build.
    # Skip that check if the build has an emulated root file system (`is_traced`), because the emulation already hides those files.
    lookup_action = ALLOW_SYSCALL if is_traced else ASK_SUPERVISOR
    rules = [
        # Block fchmodat2 and all newer system calls, because nobody has reviewed whether they are safe in this sandbox.
        encode_bpf_to_compare_and_return(SYSCALL_NUMBERS["fchmodat2"], RETURN_ERRNO | errno.ENOSYS, BPF_IF_AT_LEAST),
        encode_seccomp_rule_for_syscall("openat", encode_bpf_to_load_syscall_argument(2, open_mode_mask), *open_mode_checks, default=lookup_action),
        encode_seccomp_rule_for_syscall("open", encode_bpf_to_load_syscall_argument(1, open_mode_mask), *open_mode_checks, default=lookup_action),
        # `newfstatat` normally looks up a path. But glibc also calls it with the flag AT_EMPTY_PATH to implement `fstat`.
        # Allow that form at once, because it has no path to check.
        encode_seccomp_rule_for_syscall(
            "newfstatat",
            encode_bpf_to_load_syscall_argument(3),
            encode_bpf_to_compare_and_return(AT_EMPTY_PATH, ALLOW_SYSCALL),
            default=lookup_action,
        ),
        *(encode_seccomp_rule_for_syscall(name, default=lookup_action) for name in PATH_LOOKUP_SYSCALLS),
        encode_seccomp_rule_for_syscall(
            "rt_sigaction", encode_bpf_to_load_syscall_argument(0), encode_bpf_to_compare_and_return(SIGCHLD, ASK_SUPERVISOR), default=ALLOW_SYSCALL
        ),
        *(
            encode_seccomp_rule_for_syscall(name, default=RETURN_ERRNO | errno.ENOSYS)
            for name in BLOCKED_SYSCALLS
            if not (is_traced and name == "ptrace")
        ),
        *(encode_seccomp_rule_for_syscall(name, default=RETURN_ERRNO | errno.EOPNOTSUPP) for name in UNSUPPORTED_SYSCALLS),
        *(encode_seccomp_rule_for_syscall(name, default=RETURN_ERRNO) for name in IGNORED_SYSCALLS),
        *(encode_seccomp_rule_for_syscall(name, default=ASK_SUPERVISOR) for name in emulated_syscalls),
        *(
            encode_seccomp_rule_for_syscall(
                name, encode_bpf_to_load_syscall_argument(0), encode_bpf_to_compare_and_return(0, ALLOW_SYSCALL), default=ASK_SUPERVISOR
            )
            for name in PROCESS_TARGETING_SYSCALLS
        ),
        encode_seccomp_rule_for_syscall(
            "setpriority",
            encode_bpf_to_load_syscall_argument(0),
            encode_bpf_to_compare_and_return(0xFFFFFFFF, deny, BPF_IF_ANY_BIT),
            encode_bpf_to_load_syscall_argument(1),
            encode_bpf_to_compare_and_return(0, ALLOW_SYSCALL),
            default=deny,
        ),
        encode_seccomp_rule_for_syscall(
            "socket",
            encode_bpf_to_load_syscall_argument(0),
            *(encode_bpf_to_compare_and_return(family, ALLOW_SYSCALL) for family in (AF_INET, AF_INET6, AF_NETLINK) if has_network),
            default=deny,
        ),
        encode_seccomp_rule_for_syscall("bind", default=ALLOW_SYSCALL if has_network else deny),
        # Deny datagram socket pairs, because a datagram socket can send to any named Unix socket on the host.
        encode_seccomp_rule_for_syscall(
            "socketpair",
            encode_bpf_to_load_syscall_argument(1, 15),
            encode_bpf_to_compare_and_return(SOCK_STREAM, ALLOW_SYSCALL),
            encode_bpf_to_compare_and_return(SOCK_SEQPACKET, ALLOW_SYSCALL),
            default=deny,
        ),
        encode_seccomp_rule_for_syscall(
            "fcntl",
            encode_bpf_to_load_syscall_argument(1),
            *(encode_bpf_to_compare_and_return(command, deny) for command in (F_SETOWN, F_SETOWN_EX, F_SETLEASE)),
            default=ALLOW_SYSCALL,
        ),
        # Allow only the ioctl requests for terminals and pipes. Other requests could change a file's flags, even if the file is open read-only.
        # Also deny TIOCSTI and TIOCLINUX, which could type commands into the user's terminal.
        encode_seccomp_rule_for_syscall(
            "ioctl",
            encode_bpf_to_load_syscall_argument(1),
            encode_bpf_to_compare_and_return(TIOCSTI, deny),
            encode_bpf_to_compare_and_return(TIOCLINUX, deny),
            encode_bpf_to_load_syscall_argument(1, 0xFF00),
            encode_bpf_to_compare_and_return(0x5400, ALLOW_SYSCALL),
            default=RETURN_ERRNO | errno.ENOTTY,
        ),
        # A seccomp listener receives intercepted system calls, and decides whether they run.
        # Stop the build from creating its own listener, because the build could then approve its own calls.
        encode_seccomp_rule_for_syscall(
            "seccomp",
            encode_bpf_to_load_syscall_argument(1),
            encode_bpf_to_compare_and_return(SECCOMP_FILTER_FLAG_NEW_LISTENER, deny, BPF_IF_ANY_BIT),
            default=ALLOW_SYSCALL,
        ),
    ]
    return encode_bpf_instruction(BPF_LOAD, 0) + b"".join(rules) + encode_bpf_instruction(BPF_RETURN, ALLOW_SYSCALL)


def install_seccomp_filter(program: bytes, flags: int = 0) -> int:
    buffer = ctypes.create_string_buffer(program)
    return syscall("seccomp", 1, flags | SECCOMP_FILTER_FLAG_SPEC_ALLOW, struct.pack("HP", len(program) // 8, ctypes.addressof(buffer)))


def restrict_syscalls_with_seccomp(shared_filter: bytes, has_network: bool, emulated_syscalls: list[str], is_traced: bool) -> int:
    """Installs the sandbox's seccomp filters. Returns the file descriptor from which supervisor.py reads the intercepted system calls."""
    install_seccomp_filter(shared_filter)
    return install_seccomp_filter(
        compile_seccomp_filter(has_network, emulated_syscalls, is_traced), SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
    )
