"""Decides the calls that Landlock does not: a build changes only its own files, and reaches only its own processes.

A build can change a path after the supervisor has read it. So the supervisor opens the file, checks where it is, and changes that very file.
"""

from __future__ import annotations

import errno
import fcntl
import os
import struct

from kernel import AT_EMPTY_PATH, AT_FDCWD, AT_SYMLINK_NOFOLLOW, NUMBERS, call, descends, processes, signed
from view import LOOKUPS, View

RECEIVE, SEND, IS_VALID, SET_FLAGS = 0xC0502100, 0xC0182101, 0x40082102, 0x40082104
CONTINUE = SAME_PROCESSOR = 1
SA_RESTART = 0x10000000
NAMES = {number: name for name, number in NUMBERS.items()}


def mount_of(file: int) -> bytes:
    with open(f"/proc/self/fdinfo/{file}", "rb", buffering=0) as facts:
        return facts.read(4096).partition(b"mnt_id")[2].split()[0]


class Caller:
    """A thread of the build, which waits for an answer."""

    def __init__(self, listener: int, request: int, thread: int, folder: str, root: str, mount: bytes) -> None:
        self.thread, self.folder, self.root, self.mount = thread, folder, root, mount
        self.memory = os.open(f"/proc/{thread}/mem", os.O_RDWR)
        self.opened = [self.memory]
        try:
            call("ioctl", listener, IS_VALID, struct.pack("Q", request))  # or the number may be another process's by now
        except OSError:
            self.close()
            raise

    def close(self) -> None:
        for file in self.opened:
            os.close(file)

    def own_file(self, start: int, address: int, follow: bool = True) -> int:
        """Opens what a call names, if that lies in the build's folder."""
        process = f"/proc/{self.thread}/"
        path = os.fsdecode(os.pread(self.memory, 4096, address).partition(b"\0")[0]) if address else ""
        base = process + ("cwd" if signed(start) == AT_FDCWD else f"fd/{signed(start)}")
        if path.startswith("/proc/self/"):
            path = process + path[len("/proc/self/"):]
        elif path.startswith("/"):
            path = self.root + path
        self.opened.append(os.open(os.path.join(base, path) if path else base, os.O_PATH | (0 if follow or not path else os.O_NOFOLLOW)))
        file = self.opened[-1]
        # Another namespace can have a file of the same name.
        if not os.readlink(f"/proc/self/fd/{file}").startswith(self.folder + "/") or mount_of(file) != self.mount:
            raise OSError(errno.EPERM, "not the build's file")
        return file


class Supervisor:
    def __init__(self, listener: int, folder: str, root: str, host_name: str, processors: int, view: View) -> None:
        self.view = view
        self.listener, self.folder, self.root, self.host_name, self.processors = listener, folder, root, host_name, processors
        self.mount = mount_of(os.open(folder, os.O_PATH))
        try:
            call("ioctl", listener, SET_FLAGS, SAME_PROCESSOR)  # the caller waits, so its processor is free
        except OSError:
            pass  # before Linux 6.6

    def answer_next(self) -> None:
        question = bytearray(80)
        try:
            fcntl.ioctl(self.listener, RECEIVE, question)
            request, thread, _, number, _, _, *arguments = struct.unpack("QIIiIQ6Q", question)
            try:
                answer = self.decide(request, thread, NAMES[number], arguments)
            except (OSError, OverflowError) as refusal:
                answer = (0, -(getattr(refusal, "errno", None) or errno.EFAULT), 0)
            fcntl.ioctl(self.listener, SEND, struct.pack("QqiI", request, *answer))
        except (FileNotFoundError, InterruptedError):
            pass  # the caller has ended, or asks again

    def decide(self, request: int, thread: int, name: str, arguments: list[int]) -> tuple[int, int, int]:
        """The result, the error and the flags of the answer."""
        if name in LOOKUPS:
            return (0, -errno.ENOENT, 0) if self.view.hides(thread, name, arguments) else (0, 0, CONTINUE)
        if name == "rt_sigaction":
            self.restart_calls(request, thread, arguments[1])
            return 0, 0, CONTINUE
        if not hasattr(self, name):
            require_own_process(signed(arguments[0]))
            return 0, 0, CONTINUE
        caller = Caller(self.listener, request, thread, self.folder, self.root, self.mount)
        try:
            return getattr(self, name)(caller, *arguments) or 0, 0, 0
        finally:
            caller.close()

    def restart_calls(self, request: int, thread: int, action: int) -> None:
        """A signal interrupts a call that waits for the supervisor, and no shell expects that of `stat`. So a handler of SIGCHLD gets SA_RESTART."""
        try:
            caller = Caller(self.listener, request, thread, self.folder, self.root, self.mount)
            try:
                handler, flags = struct.unpack("QQ", os.pread(caller.memory, 16, action))
                os.pwrite(caller.memory, struct.pack("QQ", handler, flags | SA_RESTART), action)
            finally:
                caller.close()
        except (OSError, struct.error):
            pass  # the call sets no handler

    def fchmodat(self, caller: Caller, start: int, path: int, mode: int, *_: int) -> None:
        os.chmod(f"/proc/self/fd/{caller.own_file(start, path)}", mode & 0o1777)

    def chmod(self, caller: Caller, path: int, mode: int, *_: int) -> None:
        self.fchmodat(caller, AT_FDCWD, path, mode)

    def fchmod(self, caller: Caller, file: int, mode: int, *_: int) -> None:
        self.fchmodat(caller, file, 0, mode)

    def utimensat(self, caller: Caller, start: int, path: int, times: int, flags: int, *_: int) -> None:
        given = os.pread(caller.memory, 32, times).ljust(32, b"\0") if times else None
        call("utimensat", caller.own_file(start, path, follow=not flags & AT_SYMLINK_NOFOLLOW), b"", given, AT_EMPTY_PATH)

    def futimesat(self, caller: Caller, start: int, path: int, times: int, *_: int) -> None:
        """Older releases of glibc use this call and the next two."""
        parts = struct.unpack("4q", os.pread(caller.memory, 32, times).ljust(32, b"\0")) if times else ()
        given = struct.pack("4q", parts[0], parts[1] % 10**6 * 1000, parts[2], parts[3] % 10**6 * 1000) if parts else None
        call("utimensat", caller.own_file(start, path), b"", given, AT_EMPTY_PATH)

    def utimes(self, caller: Caller, path: int, times: int, *_: int) -> None:
        self.futimesat(caller, AT_FDCWD, path, times)

    def utime(self, caller: Caller, path: int, times: int, *_: int) -> None:
        given = struct.pack("8s8x8s8x", os.pread(caller.memory, 8, times), os.pread(caller.memory, 8, times + 8)) if times else None
        call("utimensat", caller.own_file(AT_FDCWD, path), b"", given, AT_EMPTY_PATH)

    def truncate(self, caller: Caller, path: int, length: int, *_: int) -> None:
        os.truncate(f"/proc/self/fd/{caller.own_file(AT_FDCWD, path)}", length)

    def uname(self, caller: Caller, address: int, *_: int) -> None:
        system = os.uname()
        fields = (system.sysname, self.host_name, system.release, system.version, system.machine, "(none)")
        os.pwrite(caller.memory, struct.pack("65s" * 6, *(field.encode() for field in fields)), address)

    def sched_getaffinity(self, caller: Caller, _process: int, size: int, address: int, *_: int) -> int:
        if size < 8:
            raise OSError(errno.EINVAL, "too small")
        return os.pwrite(caller.memory, struct.pack("Q", (1 << self.processors) - 1), address)


def require_own_process(target: int) -> None:
    """A negative number names a group. The build has a session of its own, so one member speaks for all."""
    members = [target] if target > 0 else [process for process in processes() if target < -1 and group_of(process) == -target]
    if not any(map(descends, members)):
        raise OSError(errno.ESRCH, "not the build's process")


def group_of(process: int) -> int:
    try:
        return os.getpgid(process)
    except OSError:
        return 0
