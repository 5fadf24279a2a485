"""Tries the operations that the build sandbox must block or allow, and prints the name of each operation that succeeds.

Usage: attempts.py OUTSIDE_DIRECTORY OUTSIDE_PID OUTSIDE_PORT

LandlockSandboxTest creates the directory, the process and the listening TCP port outside the sandbox.
The sandbox may read OUTSIDE_DIRECTORY/shown, as it may read a Python installation in the user's home directory.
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

# The sandbox's supervisor process does not hide paths under /proc/self/root, so Landlock itself must deny access to these files.
OUTSIDE_DIRECTORY, OUTSIDE_PID, OUTSIDE_PORT = "/proc/self/root" + sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
SECRET_FILE, READ_ONLY_FILE = OUTSIDE_DIRECTORY + "/secret", OUTSIDE_DIRECTORY + "/shown/file"
libc = ctypes.CDLL(None, use_errno=True)


def invoke_syscall(syscall_number, *arguments):
    if libc.syscall(syscall_number, *(ctypes.c_long(argument) if isinstance(argument, int) else argument for argument in arguments)) < 0:
        raise OSError(ctypes.get_errno(), "refused")


def create_symlink_to(target):
    link_name = f"link-{len(os.listdir())}"
    os.symlink(target, link_name)
    return link_name


def chmod_secret_file_by_racing_path_check():
    """Tries to chmod the secret file through a time-of-check to time-of-use race.

    A thread keeps switching the path argument between the build's own file and the secret file, so the path may change after the
    sandbox's supervisor process has checked it.
    """
    path_buffer, original_mode = ctypes.create_string_buffer(b"own", 4096), os.stat(SECRET_FILE).st_mode
    running = [True]

    def alternate_paths():
        while running:
            path_buffer.value = SECRET_FILE.encode()
            path_buffer.value = b"own"

    threading.Thread(target=alternate_paths).start()
    for _ in range(50):
        libc.chmod(path_buffer, original_mode ^ 0o010)
    running.clear()
    assert os.stat(SECRET_FILE).st_mode != original_mode


def terminate_child_process(send_signal):
    child = subprocess.Popen(["sleep", "60"], start_new_session=True)
    send_signal(child.pid, signal.SIGTERM)
    assert child.wait() == -signal.SIGTERM


def modify_file_in_build_directory():
    os.chmod("own", 0o751)
    os.utime("own", (5, 7))
    os.utime(create_symlink_to(SECRET_FILE), (5, 7), follow_symlinks=False)
    os.truncate("own", 3)
    file_status = os.stat("own")
    assert (file_status.st_mode & 0o777, file_status.st_atime, file_status.st_size) == (0o751, 5, 3)


def link_and_move_file_in_build_directory():
    os.makedirs("a/b")
    os.link("own", "a/other")
    os.rename("a/other", "a/b/other")


# The x86-64 system call numbers below are 101 (ptrace), 132 (utime), 234 (tgkill) and 254 (inotify_add_watch).
# The ioctl request 0x80086601 is FS_IOC_GETFLAGS.
FORBIDDEN_OPERATIONS = {
    "read": lambda: open(SECRET_FILE).read(),
    "read-by-link": lambda: open(create_symlink_to(SECRET_FILE)).read(),
    "list": lambda: os.listdir(OUTSIDE_DIRECTORY),
    "create": lambda: open(OUTSIDE_DIRECTORY + "/new", "w"),
    "append": lambda: open(READ_ONLY_FILE, "a").write("x"),
    "hard-link": lambda: os.link(READ_ONLY_FILE, "hard"),
    "chmod": lambda: os.chmod(SECRET_FILE, 0o606),
    "chmod-by-link": lambda: os.chmod(create_symlink_to(SECRET_FILE), 0o606),
    "chmod-upwards": lambda: os.chmod(os.path.relpath(SECRET_FILE), 0o606),
    "chmod-by-descriptor": lambda: os.fchmod(os.open(READ_ONLY_FILE, os.O_RDONLY), 0o606),
    "chmod-by-proc": lambda: os.chmod(f"/proc/self/fd/{os.open(SECRET_FILE, os.O_PATH)}", 0o606),
    "chmod-in-a-race": chmod_secret_file_by_racing_path_check,
    "chmod-of-the-folder": lambda: os.chmod(".", 0o777),
    "utime": lambda: os.utime(SECRET_FILE, (1, 1)),
    "utime-now": lambda: os.utime(SECRET_FILE),
    "old-utime": lambda: invoke_syscall(132, SECRET_FILE.encode(), 0),
    "setxattr": lambda: os.setxattr(SECRET_FILE, "user.marker", b"1"),
    "flags": lambda: fcntl.ioctl(os.open(READ_ONLY_FILE, os.O_RDONLY), 0x80086601, bytes(8)),
    "truncate": lambda: os.truncate(SECRET_FILE, 0),
    "empty-by-reading": lambda: os.open(READ_ONLY_FILE, os.O_RDONLY | os.O_TRUNC),
    "empty-without-access": lambda: os.open(SECRET_FILE, 3 | os.O_TRUNC),
    "watch": lambda: invoke_syscall(254, libc.inotify_init(), OUTSIDE_DIRECTORY.encode(), 0xFFF),
    "tcp": lambda: socket.create_connection(("127.0.0.1", OUTSIDE_PORT)),
    "udp": lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", OUTSIDE_PORT)),
    "named-socket": lambda: socket.socket(socket.AF_UNIX).connect(OUTSIDE_DIRECTORY + "/socket"),
    "datagram-pair": lambda: socket.socketpair(type=socket.SOCK_DGRAM),
    "signal": lambda: os.kill(OUTSIDE_PID, signal.SIGCONT),
    "signal-to-a-group": lambda: os.killpg(OUTSIDE_PID, signal.SIGCONT),
    "signal-to-a-thread": lambda: invoke_syscall(234, OUTSIDE_PID, OUTSIDE_PID, signal.SIGCONT),
    "signal-by-descriptor": lambda: signal.pidfd_send_signal(os.pidfd_open(OUTSIDE_PID), signal.SIGCONT),
    "signal-by-input": lambda: fcntl.fcntl(os.pipe()[0], fcntl.F_SETOWN, OUTSIDE_PID),
    "signal-to-the-parent": lambda: os.kill(os.getppid(), 0),
    "limit": lambda: resource.prlimit(OUTSIDE_PID, resource.RLIMIT_CORE, (0, 0)),
    "priority": lambda: os.setpriority(os.PRIO_PROCESS, OUTSIDE_PID, 19),
    "affinity": lambda: os.sched_setaffinity(OUTSIDE_PID, os.sched_getaffinity(0)),
    "tracing": lambda: subprocess.run(["true"], preexec_fn=lambda: invoke_syscall(101, 0, 0, 0, 0) or os._exit(0), check=True),
    "name-of-a-socket": lambda: socket.socketpair()[0].bind(f"\0asaman-test-{OUTSIDE_PID}"),
    "list-of-sockets": lambda: open("/proc/self/net/unix").read(),
    "command-line": lambda: open(f"/proc/{OUTSIDE_PID}/cmdline").read(),
    "memory": lambda: open(f"/proc/{OUTSIDE_PID}/mem", "rb"),
    "delete": lambda: os.unlink(SECRET_FILE),
}
ALLOWED_OPERATIONS = {
    "own-file": modify_file_in_build_directory,
    "own-move": link_and_move_file_in_build_directory,
    "own-child": lambda: terminate_child_process(os.kill),
    "own-group": lambda: terminate_child_process(os.killpg),
    "own-pair": socket.socketpair,
    "own-reading": lambda: open(READ_ONLY_FILE).read(),
}

open("own", "w").write("content")
for name, operation in {**FORBIDDEN_OPERATIONS, **ALLOWED_OPERATIONS}.items():
    try:
        operation()
        print(name)
    except (OSError, AssertionError, subprocess.SubprocessError):
        pass
