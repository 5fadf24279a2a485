"""What a build may not do: Landlock decides about files, and a seccomp filter about the rest."""

from __future__ import annotations

import ctypes
import errno
import os
import stat
import struct

from kernel import AT_EMPTY_PATH, NUMBERS, call
from view import LOOKUPS

# Version 1 refuses to rename a file into another folder, which builds must do.
OLDEST_LANDLOCK = 2

EXECUTE, WRITE, READ, LIST, MAKE_CHARACTER_DEVICE, MAKE_BLOCK_DEVICE, TRUNCATE = 1, 2, 4, 8, 1 << 6, 1 << 11, 1 << 14
DEVICES = ("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom")

LOAD, AND, IF_EQUAL, IF_AT_LEAST, IF_ANY_BIT, RETURN = 0x20, 0x54, 0x15, 0x35, 0x45, 0x06
ALLOW, ASK, FAIL = 0x7FFF0000, 0x7FC00000, 0x50000
NEW_LISTENER, KILLABLE_WAIT, NO_SLOWER = 8, 32, 4
NO_ACCESS, SIGCHLD = 3, 17
INET, NETLINK, INET6, STREAM, SEQPACKET = 2, 16, 10, 1, 5
F_SETOWN, F_SETOWN_EX, F_SETLEASE, TIOCSTI, TIOCLINUX = 8, 15, 1024, 0x5412, 0x541C

# Without namespaces these reach other processes, the user's files, or files that no filter can name.
ABSENT = """shmget shmat shmctl semget semop semctl semtimedop msgget msgsnd msgrcv msgctl mq_open mq_unlink
    inotify_add_watch fanotify_init openat2 quotactl quotactl_fd setns ptrace
    pidfd_send_signal process_madvise process_mrelease migrate_pages move_pages ioprio_set""".split()
# fallocate would fill the disk between two looks at it.
UNSUPPORTED = ["fallocate", *(name for name in NUMBERS if name.endswith("xattr"))]
IGNORED = ["chown", "fchown", "lchown", "fchownat"]
# The supervisor decides these. The first argument of the second group names a process, and 0 means the caller.
DECIDED = ["chmod", "fchmod", "fchmodat", "utime", "utimes", "futimesat", "utimensat", "truncate", "uname"]
ON_PROCESSES = """kill tkill tgkill rt_sigqueueinfo rt_tgsigqueueinfo prlimit64
    sched_setparam sched_setscheduler sched_setaffinity sched_setattr""".split()


def landlock_version() -> int:
    try:
        return call("landlock_create_ruleset", 0, 0, 1)
    except OSError:
        return 0


def public_files(path: str) -> list[str]:
    """Private keys lie beside the certificates, and root's build may pass their modes."""
    mode = os.lstat(path).st_mode
    if not mode & stat.S_IROTH or stat.S_ISLNK(mode):
        return []
    return [file for name in os.listdir(path) for file in public_files(os.path.join(path, name))] if stat.S_ISDIR(mode) else [path]


def restrict_files(version: int, folder: str, readable: list[str]) -> None:
    handled = (1 << {2: 14, 3: 15, 4: 15}.get(version, 16)) - 1
    scopes = 3 if version >= 6 else 0  # signals and abstract sockets
    rules = call("landlock_create_ruleset", struct.pack("QQQ", handled, 0, scopes), 24, 0)

    def allow(path: str, rights: int) -> None:
        if os.path.exists(path):
            file = os.open(path, os.O_PATH)
            call("landlock_add_rule", rules, 1, struct.pack("=Qi", handled & rights & ~(0 if os.path.isdir(path) else LIST), file), 0)
            os.close(file)

    for path in readable:
        if path.startswith("/etc/") and os.path.isdir(path):
            allow(path, LIST)
            for file in public_files(path + "/"):
                allow(file, READ)
        else:
            allow(path, READ | LIST | EXECUTE)
    for path in DEVICES:
        allow(path, READ | WRITE | TRUNCATE)
    allow(folder, ~(MAKE_CHARACTER_DEVICE | MAKE_BLOCK_DEVICE))
    call("landlock_restrict_self", rules, 0)


def step(operation: int, value: int, if_true: int = 0, if_false: int = 0) -> bytes:
    return struct.pack("HBBI", operation, if_true, if_false, value)


def case(value: int, answer: int, test: int = IF_EQUAL) -> bytes:
    return step(test, value, 0, 1) + step(RETURN, answer)


def argument(index: int, mask: int = 0xFFFFFFFF) -> bytes:
    return step(LOAD, 16 + 8 * index) + step(AND, mask)


def rule(name: str, *steps: bytes, otherwise: int) -> bytes:
    body = b"".join(steps) + step(RETURN, otherwise)
    return step(IF_EQUAL, NUMBERS[name], 0, len(body) // 8) + body if name in NUMBERS else b""


def call_filter(network: bool, decided: list[str], traces: bool) -> bytes:
    """It comes on top of the filter of all sandboxes, which refuses the calls of other architectures."""
    denied = FAIL | errno.EPERM
    # Landlock does not check a file that is opened neither to read nor to write. Before version 3, opening to read may empty it.
    opening = [case(mode, denied) for mode in (NO_ACCESS, NO_ACCESS | os.O_TRUNC, os.O_RDONLY | os.O_TRUNC)]
    flags = NO_ACCESS | os.O_TRUNC
    lookup = ALLOW if traces else ASK  # the tracer shows a root of its own
    rules = [
        case(NUMBERS["fchmodat2"], FAIL | errno.ENOSYS, IF_AT_LEAST),  # and all newer calls, which nobody has judged
        rule("openat", argument(2, flags), *opening, otherwise=lookup),
        rule("open", argument(1, flags), *opening, otherwise=lookup),
        rule("newfstatat", argument(3), case(AT_EMPTY_PATH, ALLOW), otherwise=lookup),  # glibc's fstat names no path
        *(rule(name, otherwise=lookup) for name in LOOKUPS),
        rule("rt_sigaction", argument(0), case(SIGCHLD, ASK), otherwise=ALLOW),
        *(rule(name, otherwise=FAIL | errno.ENOSYS) for name in ABSENT if not (traces and name == "ptrace")),
        *(rule(name, otherwise=FAIL | errno.EOPNOTSUPP) for name in UNSUPPORTED),
        *(rule(name, otherwise=FAIL) for name in IGNORED),
        *(rule(name, otherwise=ASK) for name in decided),
        *(rule(name, argument(0), case(0, ALLOW), otherwise=ASK) for name in ON_PROCESSES),
        rule("setpriority", argument(0), case(0xFFFFFFFF, denied, IF_ANY_BIT), argument(1), case(0, ALLOW), otherwise=denied),
        rule("socket", argument(0), *(case(kind, ALLOW) for kind in (INET, INET6, NETLINK) if network), otherwise=denied),
        rule("bind", otherwise=ALLOW if network else denied),
        # A pair for datagrams can send to any named socket.
        rule("socketpair", argument(1, 15), case(STREAM, ALLOW), case(SEQPACKET, ALLOW), otherwise=denied),
        rule("fcntl", argument(1), *(case(command, denied) for command in (F_SETOWN, F_SETOWN_EX, F_SETLEASE)), otherwise=ALLOW),
        # Only those of terminals and pipes. Others change the flags of a file that is open to read.
        rule("ioctl", argument(1), case(TIOCSTI, denied), case(TIOCLINUX, denied), argument(1, 0xFF00), case(0x5400, ALLOW),
             otherwise=FAIL | errno.ENOTTY),
        rule("seccomp", argument(1), case(NEW_LISTENER, denied, IF_ANY_BIT), otherwise=ALLOW),  # a supervisor of the build's own
    ]
    return step(LOAD, 0) + b"".join(rules) + step(RETURN, ALLOW)


def install(program: bytes, flags: int = 0) -> int:
    held = ctypes.create_string_buffer(program)
    return call("seccomp", 1, flags | NO_SLOWER, struct.pack("HP", len(program) // 8, ctypes.addressof(held)))


def restrict_calls(common: bytes, network: bool, decided: list[str], traces: bool) -> int:
    """Returns the descriptor on which the kernel asks the supervisor."""
    install(common)
    return install(call_filter(network, decided, traces), NEW_LISTENER | KILLABLE_WAIT)
