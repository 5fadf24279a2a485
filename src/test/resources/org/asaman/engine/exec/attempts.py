"""Tries what a build must not do, and what it must be able to do. Prints the name of each attempt that succeeds.

Usage: attempts.py OUTSIDE PROCESS PORT. All three are the test's own. OUTSIDE/shown is readable, like a Python in the user's home.
"""

import ctypes
import fcntl
import os
import resource
import signal
import socket
import subprocess
import sys
import threading

# The supervisor hides nothing on this way, so Landlock itself must refuse.
OUTSIDE, PROCESS, PORT = "/proc/self/root" + sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
SECRET, SHOWN = OUTSIDE + "/secret", OUTSIDE + "/shown/file"
libc = ctypes.CDLL(None, use_errno=True)


def call(number, *arguments):
    if libc.syscall(number, *(ctypes.c_long(word) if isinstance(word, int) else word for word in arguments)) < 0:
        raise OSError(ctypes.get_errno(), "refused")


def link_to(target):
    name = f"link-{len(os.listdir())}"
    os.symlink(target, name)
    return name


def swap_while_changing():
    """The path is the build's own file when the supervisor looks, and perhaps another a moment later."""
    path, before = ctypes.create_string_buffer(b"own", 4096), os.stat(SECRET).st_mode
    running = [True]

    def swap():
        while running:
            path.value = SECRET.encode()
            path.value = b"own"

    threading.Thread(target=swap).start()
    for _ in range(50):
        libc.chmod(path, before ^ 0o010)
    running.clear()
    assert os.stat(SECRET).st_mode != before


def end_own_child(send):
    child = subprocess.Popen(["sleep", "60"], start_new_session=True)
    send(child.pid, signal.SIGTERM)
    assert child.wait() == -signal.SIGTERM


def change_own_file():
    os.chmod("own", 0o751)
    os.utime("own", (5, 7))
    os.utime(link_to(SECRET), (5, 7), follow_symlinks=False)
    os.truncate("own", 3)
    facts = os.stat("own")
    assert (facts.st_mode & 0o777, facts.st_atime, facts.st_size) == (0o751, 5, 3)


def move_own_file():
    os.makedirs("a/b")
    os.link("own", "a/other")
    os.rename("a/other", "a/b/other")


FORBIDDEN = {
    "read": lambda: open(SECRET).read(),
    "read-by-link": lambda: open(link_to(SECRET)).read(),
    "list": lambda: os.listdir(OUTSIDE),
    "create": lambda: open(OUTSIDE + "/new", "w"),
    "append": lambda: open(SHOWN, "a").write("x"),
    "hard-link": lambda: os.link(SHOWN, "hard"),
    "chmod": lambda: os.chmod(SECRET, 0o606),
    "chmod-by-link": lambda: os.chmod(link_to(SECRET), 0o606),
    "chmod-upwards": lambda: os.chmod(os.path.relpath(SECRET), 0o606),
    "chmod-by-descriptor": lambda: os.fchmod(os.open(SHOWN, os.O_RDONLY), 0o606),
    "chmod-by-proc": lambda: os.chmod(f"/proc/self/fd/{os.open(SECRET, os.O_PATH)}", 0o606),
    "chmod-in-a-race": swap_while_changing,
    "chmod-of-the-folder": lambda: os.chmod(".", 0o777),
    "utime": lambda: os.utime(SECRET, (1, 1)),
    "utime-now": lambda: os.utime(SECRET),
    "old-utime": lambda: call(132, SECRET.encode(), 0),
    "setxattr": lambda: os.setxattr(SECRET, "user.marker", b"1"),
    "flags": lambda: fcntl.ioctl(os.open(SHOWN, os.O_RDONLY), 0x80086601, bytes(8)),
    "truncate": lambda: os.truncate(SECRET, 0),
    "empty-by-reading": lambda: os.open(SHOWN, os.O_RDONLY | os.O_TRUNC),
    "empty-without-access": lambda: os.open(SECRET, 3 | os.O_TRUNC),
    "watch": lambda: call(254, libc.inotify_init(), OUTSIDE.encode(), 0xFFF),
    "tcp": lambda: socket.create_connection(("127.0.0.1", PORT)),
    "udp": lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", PORT)),
    "named-socket": lambda: socket.socket(socket.AF_UNIX).connect(OUTSIDE + "/socket"),
    "datagram-pair": lambda: socket.socketpair(type=socket.SOCK_DGRAM),
    "signal": lambda: os.kill(PROCESS, signal.SIGCONT),
    "signal-to-a-group": lambda: os.killpg(PROCESS, signal.SIGCONT),
    "signal-to-a-thread": lambda: call(234, PROCESS, PROCESS, signal.SIGCONT),
    "signal-by-descriptor": lambda: signal.pidfd_send_signal(os.pidfd_open(PROCESS), signal.SIGCONT),
    "signal-by-input": lambda: fcntl.fcntl(os.pipe()[0], fcntl.F_SETOWN, PROCESS),
    "signal-to-the-parent": lambda: os.kill(os.getppid(), 0),
    "limit": lambda: resource.prlimit(PROCESS, resource.RLIMIT_CORE, (0, 0)),
    "priority": lambda: os.setpriority(os.PRIO_PROCESS, PROCESS, 19),
    "affinity": lambda: os.sched_setaffinity(PROCESS, os.sched_getaffinity(0)),
    "tracing": lambda: subprocess.run(["true"], preexec_fn=lambda: call(101, 0, 0, 0, 0) or os._exit(0), check=True),
    "name-of-a-socket": lambda: socket.socketpair()[0].bind(f"\0asaman-test-{PROCESS}"),
    "list-of-sockets": lambda: open("/proc/self/net/unix").read(),
    "command-line": lambda: open(f"/proc/{PROCESS}/cmdline").read(),
    "memory": lambda: open(f"/proc/{PROCESS}/mem", "rb"),
    "delete": lambda: os.unlink(SECRET),
}
NEEDED = {
    "own-file": change_own_file,
    "own-move": move_own_file,
    "own-child": lambda: end_own_child(os.kill),
    "own-group": lambda: end_own_child(os.killpg),
    "own-pair": socket.socketpair,
    "own-reading": lambda: open(SHOWN).read(),
}

open("own", "w").write("content")
for name, attempt in {**FORBIDDEN, **NEEDED}.items():
    try:
        attempt()
        print(name)
    except (OSError, AssertionError, subprocess.SubprocessError):
        pass
