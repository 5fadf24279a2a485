"""Runs a command in the Landlock sandbox, and stays outside as its supervisor. When this program ends, all that the command started has ended.

The filter of all sandboxes is open as descriptor 9. This starts once for each build, so it imports only modules that load quickly.
"""

from __future__ import annotations

import _signal as signal  # type: ignore[import-not-found]
import _socket
import os
import resource
import select
import struct
import sys
import time
import warnings  # noqa: F401  # os.execvpe imports it, when this Python's own files may be out of reach

import keeper
import kernel
import restrictions
from supervisor import Supervisor
from view import View

COMMON_FILTER = 9
SET_SECURE_BITS, SET_NO_NEW_PRIVILEGES, AMBIENT, RAISE = 28, 38, 47, 2
NO_SETUID_FIXUP, DAC_OVERRIDE = 4, 1
LOOK_EVERY = 0.1


class Request:
    def __init__(self, path: str) -> None:
        with open(path, "rb") as file:
            entries = [os.fsdecode(entry).partition("=")[::2] for entry in file.read().split(b"\0")]
        lists = ("command", "readable", "passable", "variable")
        self.command, self.readable, self.passable, variables = ([value for key, value in entries if key == name] for name in lists)
        self.environment = dict(variable.partition("=")[::2] for variable in variables)
        one = dict(entries)
        self.folder, self.host_name, self.network = one["folder"], one["host_name"], one["network"] == "true"
        self.processors, self.processes, self.most_bytes = int(one["processors"]), int(one["processes"]), int(one["most_bytes"])
        self.user, self.newest = int(one["user"]), int(one["newest"])
        # Where the folder holds a root, the build starts in a folder of that.
        self.start_in_root, self.user_in_root = one.get("start_in_root", ""), int(one.get("user_in_root", 0))
        self.root = self.folder + "/root" if self.start_in_root else ""


def is_open_to_all(path: str) -> bool:
    above = os.path.dirname(path)
    return above == path or (os.stat(above).st_mode & 1 != 0 and is_open_to_all(above))


def give_up_rights(user: int, folder: str, readable: list[str]) -> None:
    """Root becomes a user that nobody else is. To reach a Python in root's home, it keeps passing file modes; Landlock still decides."""
    kept = 0
    if os.geteuid() == 0 and user:
        try:
            os.setgroups([])
            os.chown(folder, user, user)
            if not all(is_open_to_all(form(path)) for path in readable if os.path.exists(path) for form in (os.path.abspath, os.path.realpath)):
                kernel.prctl(SET_SECURE_BITS, NO_SETUID_FIXUP)
                kept = 1 << DAC_OVERRIDE
            os.setresgid(user, user, user)
            os.setresuid(user, user, user)
        except PermissionError:
            os.chown(folder, 0, -1)  # in a container without capabilities, root is an ordinary user
            kept = 0
    kernel.call("capset", struct.pack("Ii", 0x20080522, 0), struct.pack("6I", kept, kept, kept, 0, 0, 0))
    if kept:
        kernel.prctl(AMBIENT, RAISE, DAC_OVERRIDE)
    kernel.prctl(SET_NO_NEW_PRIVILEGES, 1)


def threads_of_user() -> int:
    """The kernel counts them all against a build's limit."""
    count = 0
    for process in kernel.processes():
        try:
            threads = os.stat(f"/proc/{process}/task")
            count += threads.st_nlink - 2 if threads.st_uid == os.getuid() else 0
        except OSError:
            pass  # it has ended
    return count


def become_build(request: Request, version: int, supervisor: _socket.socket) -> None:
    os.setsid()
    os.chdir(request.folder)
    kernel.prctl(keeper.SET_PARENT_DEATH_SIGNAL, signal.SIGKILL)
    for number in (signal.SIGPIPE, signal.SIGXFSZ, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    most, hard = threads_of_user() + request.processes, resource.getrlimit(resource.RLIMIT_NPROC)[1]
    resource.setrlimit(resource.RLIMIT_NPROC, (most if hard < 0 else min(most, hard),) * 2)
    common = os.read(COMMON_FILTER, 1 << 16)
    os.close(COMMON_FILTER)
    if request.root:
        import emulated_root  # Landlock will hide its file
    restrictions.restrict_files(version, request.folder, request.readable)
    decided = restrictions.DECIDED + (["sched_getaffinity"] if request.processors > 1 else [])
    listener = restrictions.restrict_calls(common, request.network, decided, traces=bool(request.root))
    supervisor.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, struct.pack("i", listener))])
    if request.root:
        os.close(listener)
        supervisor.close()
        emulated_root.enter(request.folder, request.user_in_root)
        # Rules of its own keep the build away from the tracer. The paths are those of the root by now.
        restrictions.restrict_files(version, "/tmp", ["/", "/usr", "/../programs", *(path for path in request.readable if path.startswith("/proc/"))])
        os.chdir(request.start_in_root)
    os.execvpe(request.command[0], request.command, request.environment)


def used_disk(folder: str) -> int:
    disk = os.statvfs(folder)
    return (disk.f_blocks - disk.f_bfree) * disk.f_frsize + (disk.f_files - disk.f_ffree) * 4096


def is_full(folder: str) -> bool:
    """A build might go on without the file that it could not write. A disk without a limit has no blocks."""
    disk = os.statvfs(folder)
    return disk.f_blocks > 0 and disk.f_bavail * disk.f_frsize < 1 << 20


def fail(error: OSError) -> None:
    if not isinstance(error, FileNotFoundError):
        raise error


def holds_more(folder: str, most: int) -> bool:
    """Counts the files that have a name, and deleted ones that are open. What the build hides from the count is too much."""
    try:
        files = [(os.path.join(top, name), False) for top, folders, names in os.walk(folder, onerror=fail) for name in folders + names]
        for process in filter(kernel.descends, kernel.processes()):
            files += [(os.path.join(top, name), True) for top, _, names in os.walk(f"/proc/{process}/fd") for name in names]
        sizes = {}
        for path, is_open in files:
            try:
                facts = os.stat(path, follow_symlinks=is_open)
                if not is_open or facts.st_nlink == 0:
                    sizes[facts.st_dev, facts.st_ino] = max(4096, facts.st_blocks * 512)
            except FileNotFoundError:
                pass
        return sum(sizes.values()) > most
    except (OSError, RecursionError):
        return True


def supervise(build: int, keeper_ends: int, supervisor: Supervisor, most_bytes: int, disk_before: int) -> int:
    events = select.poll()
    events.register(supervisor.listener, select.POLLIN)
    events.register(kernel.call("pidfd_open", build, 0), select.POLLIN)
    events.register(keeper_ends, select.POLLIN)
    next_look = 0.0
    while keeper_ends not in (ready := dict(events.poll(LOOK_EVERY * 1000))):
        if ready.get(supervisor.listener) == select.POLLIN:
            supervisor.answer_next()
        ended = -1
        while ended:
            ended, status = os.waitpid(-1, os.WNOHANG)
            if ended == build:
                return keeper.exit_code(status)
        if time.monotonic() > next_look:
            # Counting is slow, so it waits until the whole disk has grown by that much.
            if used_disk(supervisor.folder) - disk_before > most_bytes and holds_more(supervisor.folder, most_bytes):
                sys.exit(f"asaman: the build's files take more than {most_bytes >> 20} MiB")
            if is_full(supervisor.folder):
                sys.exit(f"asaman: No space left on device for {supervisor.folder}; free some space there")
            next_look = time.monotonic() + LOOK_EVERY
    return 1


def confine(request: Request) -> int:
    version = min(restrictions.landlock_version(), request.newest)
    if version < restrictions.OLDEST_LANDLOCK:
        sys.exit("landlock: " + ("version 1 cannot rename files; it takes Linux 5.19" if version else "this kernel or container has none"))
    keeper_ends, folder = keeper.start(request.user), request.folder
    give_up_rights(request.user, folder, request.readable)
    disk_before = used_disk(folder)
    ours, theirs = _socket.socketpair()
    build = os.fork()
    if build == 0:
        try:
            become_build(request, version, theirs)
        except BaseException as error:
            print(f"landlock: {error}", file=sys.stderr, flush=True)
        os._exit(127)
    try:
        theirs.close()
        view = View(folder, request.readable, request.passable)
        for _, _, sent in ours.recvmsg(1, _socket.CMSG_SPACE(4))[1]:
            supervisor = Supervisor(struct.unpack("i", sent)[0], folder, request.root, request.host_name, request.processors, view)
            return supervise(build, keeper_ends, supervisor, request.most_bytes, disk_before)
        return 1
    finally:
        keeper.end_all()


def run(request: str) -> None:
    os._exit(confine(Request(request)))
