"""Shows a folder as the root of a build, where no mounts can be made. For x86-64 only.

A second process traces the build, and puts the folder before each absolute path. This is no protection: Landlock refuses
whatever lies outside. So a relative path that climbs out of the folder opens nothing, but `stat` can still see it.
"""

from __future__ import annotations

import ctypes
import errno
import os
import re
import struct
import traceback
from collections.abc import Callable

import kernel
import restrictions

POKE, CONTINUE, GET_REGISTERS, SET_REGISTERS, UNTIL_RETURN, SEIZE = 5, 7, 12, 13, 24, 0x4206
# Mark returns from calls; follow fork, vfork, clone and exec; stop where the filter says; end the build with the tracer.
OPTIONS = 0x1 | 0x2 | 0x4 | 0x8 | 0x10 | 0x80 | 0x100000
FILTERED, RETURNED, TRACE, EVERY_KIND = 7, 0x85, 0x7FF00000, 0x40000000
SET_DUMPABLE, SET_TRACER, AT_FDCWD = 4, 0x59616D61, -100
RESULT, NUMBER, STACK, ARGUMENTS = 10, 15, 19, (14, 13, 12, 7, 9, 8)
PAGE, RED_ZONE, LONGEST_PATH = 4096, 128, 4096

OPEN, STAT, FSTAT, LSTAT, EXECVE, GETCWD, SYMLINK, READLINK, GETDENTS = 2, 4, 5, 6, 59, 79, 88, 89, 217
OPENAT, FSTATAT, SYMLINKAT, READLINKAT, EXECVEAT, STATX = 257, 262, 266, 267, 322, 332
# The arguments that are paths, by the number of the call. The target of a link counts as one.
PATHS = {
    **dict.fromkeys((OPEN, STAT, LSTAT, READLINK), (0,)),
    **dict.fromkeys((21, 80, 83, 84, 85, 87, 133, 137), (0,)),  # access, chdir, mkdir, rmdir, creat, unlink, mknod, statfs
    **dict.fromkeys((82, 86, SYMLINK), (0, 1)),  # rename, link
    **dict.fromkeys((OPENAT, 258, 259, FSTATAT, 263, READLINKAT, 269, STATX, 439), (1,)),  # mkdirat, mknodat, unlinkat, faccessat, faccessat2
    **dict.fromkeys((264, 265, 316), (1, 3)),  # renameat, linkat, renameat2
    SYMLINKAT: (0, 2),
}
# Which argument gets the facts of a file, and where its owner and group stand in them.
OWNERS = {STAT: (1, 28), FSTAT: (1, 28), LSTAT: (1, 28), FSTATAT: (2, 28), STATX: (4, 20)}
IDENTITIES = (102, 104, 107, 108)  # getuid, getgid, geteuid, getegid
LOADER_HEADER, MOST_SCRIPTS = 3, 4
OWN_ROOT = re.compile(rb"^/proc/[^/]+/root(/|$)")

Registers = ctypes.c_long * 27
ptrace = kernel.libc.ptrace
ptrace.argtypes = [ctypes.c_long] * 4


class Memory:
    """The memory of stopped threads."""

    def __init__(self) -> None:
        self.buffer = ctypes.create_string_buffer(1 << 20)
        self.here, self.there = (ctypes.c_long * 2)(ctypes.addressof(self.buffer), 0), (ctypes.c_long * 2)()

    def move(self, how: Callable[..., int], thread: int, address: int, size: int) -> None:
        self.there[0] = address
        self.here[1] = self.there[1] = size
        if size > len(self.buffer) or how(thread, self.here, 1, self.there, 1, 0) != size:
            raise OSError(errno.EFAULT, "no such memory")

    def read(self, thread: int, address: int, size: int) -> bytes:
        self.move(kernel.libc.process_vm_readv, thread, address, size)
        return ctypes.string_at(self.buffer, size)

    def write(self, thread: int, address: int, content: bytes) -> None:
        ctypes.memmove(self.buffer, content, min(len(content), len(self.buffer)))
        self.move(kernel.libc.process_vm_writev, thread, address, len(content))

    def text(self, thread: int, address: int) -> bytes:
        """Reads page by page, as the next one may not exist."""
        found = b""
        while address and len(found) <= LONGEST_PATH:
            self.move(kernel.libc.process_vm_readv, thread, address, size := PAGE - address % PAGE)
            self.buffer[size] = b"\0"
            found += (part := self.buffer.value)
            address = address + size if len(part) == size else 0
        return found

    def push(self, thread: int, top: int, content: bytes) -> int:
        """Writes below a stack, and returns the address."""
        address = (top - len(content)) & ~15
        try:
            self.write(thread, address, content)
        except OSError:
            ptrace(POKE, thread, address, 0)  # only this kind of writing lets a stack grow
            self.write(thread, address, content)
        return address


class Root:
    """Translates paths. `folder/root` is the root, with a link as its `usr`; `folder/programs` gets copies of programs."""

    def __init__(self, folder: bytes) -> None:
        self.top, self.programs = folder + b"/root", folder + b"/programs"
        self.system = os.path.dirname(os.readlink(self.top + b"/usr"))
        self.copies: dict[tuple[bytes, int, int, int], bytes] = {}
        self.originals: dict[bytes, bytes] = {}

    def outside(self, path: bytes) -> bytes:
        if path == b"/proc/self/maps":
            return b"/dev/null"  # Landlock can allow it to the first process only
        if path.startswith((b"/proc/", b"/dev/")):
            path = OWN_ROOT.sub(b"/", os.path.normpath(path) if b"/.." in path else path)
        if not path.startswith(b"/") or path.startswith((b"/proc/", b"/dev/")):
            return path
        return (self.system if path == b"/usr" else self.top) + path

    def inside(self, path: bytes) -> bytes:
        path = self.originals.get(path, path)
        for top in (self.top, self.system):
            if (path + b"/").startswith(top + b"/"):
                return path[len(top):] or b"/"
        return path

    def program(self, thread: int, path: bytes) -> tuple[bytes, list[bytes]]:
        """The file to start, and for a script the words that replace its first argument."""
        words: list[bytes] = []
        for _ in range(MOST_SCRIPTS):
            if path.startswith(b"/proc/self/"):
                path = b"/proc/%d/%s" % (thread, path[len(b"/proc/self/"):])
            file = os.path.realpath(os.path.join(b"/proc/%d/cwd" % thread, self.outside(path)))
            if not os.path.isfile(file) or not os.access(file, os.X_OK):
                return self.outside(path), words  # the kernel says what is wrong
            with open(file, "rb") as content:
                start = content.read(PAGE)
            line = start[2:256].partition(b"\n")[0].strip().split(None, 1)
            if not start.startswith(b"#!") or not line:
                return self.with_own_loader(file, start), words
            words, path = [*line, path, *words[1:]], line[0]
        raise OSError(errno.ELOOP, "too many scripts")

    def with_own_loader(self, file: bytes, start: bytes) -> bytes:
        """The kernel itself opens the loader that a program names. So a copy names the loader of the root."""
        if not start.startswith(b"\x7fELF\2") or len(start) < 64 or file in self.originals:
            return file
        if b"\4\0\0\0Go\0\0" in start:
            os.write(2, b"asaman: Go programs have too small stacks for the Landlock sandbox; allow user namespaces\n")
            raise SystemExit  # this ends the build, which might otherwise go on without the program
        facts = os.stat(file)
        key = (file, facts.st_ino, facts.st_ctime_ns, facts.st_size)
        if key not in self.copies:
            self.copies[key] = self.copy(file, *struct.unpack_from("Q16xH", start, 32))
        return self.copies[key]

    def copy(self, file: bytes, table: int, count: int) -> bytes:
        with open(file, "rb") as original:
            content = bytearray(original.read())
        for header in range(table, min(table + 56 * count, len(content) - 55), 56):
            kind, offset, size = struct.unpack_from("I4xQ16xQ", content, header)
            if kind == LOADER_HEADER:
                loader = self.outside(bytes(content[offset:offset + size]))
                struct.pack_into("Q", content, header + 8, len(content))
                struct.pack_into("Q", content, header + 32, len(loader))
                os.mkdir(folder := b"%s/%d" % (self.programs, len(self.copies)))
                copy = os.path.join(folder, os.path.basename(file))
                with open(os.open(copy, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o755), "wb") as written:
                    written.write(content + loader)
                self.originals[copy] = file
                return copy
        return file


class Tracer:
    def __init__(self, root: Root, user: int) -> None:
        self.root, self.user, self.memory, self.registers = root, user, Memory(), Registers()
        self.real_user = struct.pack("I", os.getuid())
        # The number and the arguments of each call that has yet to return, by thread.
        self.calls: dict[int, tuple[int, list[int]]] = {}

    def run(self) -> None:
        registers = ctypes.addressof(self.registers)
        while True:
            thread, status = os.waitpid(-1, EVERY_KIND)
            event, signal, resume = status >> 16, status >> 8 & 0xFF, CONTINUE
            if event == FILTERED or (signal == RETURNED and thread in self.calls):
                ptrace(GET_REGISTERS, thread, 0, registers)
                try:
                    if event != FILTERED:
                        self.leave(thread, *self.calls.pop(thread))
                    elif self.enter(thread):
                        resume = UNTIL_RETURN
                except OSError as error:
                    self.answer(-(error.errno or errno.EFAULT))
                except (ValueError, struct.error):
                    self.answer(-errno.ENOEXEC)
                ptrace(SET_REGISTERS, thread, 0, registers)
            else:
                self.calls.pop(thread, None)  # it has ended, or runs another program
            ptrace(resume, thread, 0, 0 if event or signal == RETURNED else signal)

    def answer(self, result: int) -> None:
        self.registers[NUMBER], self.registers[RESULT] = -1, result

    def enter(self, thread: int) -> bool:
        """Changes the arguments of a call. Returns whether its result needs a change too."""
        registers, memory = self.registers, self.memory
        number, arguments = registers[NUMBER], [registers[index] for index in ARGUMENTS]
        if number in IDENTITIES:
            self.answer(self.user)
            return False
        top, changes = registers[STACK] - RED_ZONE, {}
        for index in PATHS.get(number, ()):
            path = memory.text(thread, arguments[index])
            if (real := self.root.outside(path)) != path:
                top = changes[index] = memory.push(thread, top, real + b"\0")
        if number == EXECVE:
            changes = self.start(thread, top, *arguments[:2])
        for index, value in changes.items():
            registers[ARGUMENTS[index]] = value
        if changes or number not in PATHS or number in OWNERS or number in (READLINK, READLINKAT):
            self.calls[thread] = (number, arguments)
            return True
        return False

    def start(self, thread: int, top: int, path: int, words: int) -> dict[int, int]:
        file, first = self.root.program(thread, self.memory.text(thread, path))
        changes = {0: (top := self.memory.push(thread, top, file + b"\0"))}
        if first:
            pointers = [top := self.memory.push(thread, top, word + b"\0") for word in first]
            while pointers[-1]:
                words += 8
                pointers += struct.unpack("q", self.memory.read(thread, words, 8))
            changes[1] = self.memory.push(thread, top, struct.pack(f"{len(pointers)}q", *pointers))
        return changes

    def leave(self, thread: int, number: int, arguments: list[int]) -> None:
        """Programs rely on the kernel to keep the registers of the arguments."""
        for index in range(4):
            self.registers[ARGUMENTS[index]] = arguments[index]
        result = self.registers[RESULT]
        if result < 0:
            return
        if number in OWNERS:
            index, offset = OWNERS[number]
            if self.memory.read(thread, arguments[index] + offset, 4) == self.real_user:
                self.memory.write(thread, arguments[index] + offset, struct.pack("II", self.user, self.user))
        elif number == GETDENTS:
            self.memory.write(thread, arguments[1], last_name_first(self.memory.read(thread, arguments[1], result)))
        elif number in (GETCWD, READLINK, READLINKAT):
            at = (GETCWD, READLINK, READLINKAT).index(number)
            path = self.memory.read(thread, arguments[at], result).rstrip(b"\0")
            if number != GETCWD and result == arguments[at + 1]:
                path = self.whole_link(thread, arguments[0] if number == READLINKAT else AT_FDCWD, arguments[at - 1])
            path = (self.root.inside(path) + b"\0" * (number == GETCWD))[:arguments[at + 1]]
            self.memory.write(thread, arguments[at], path.ljust(result, b"\0"))
            self.registers[RESULT] = len(path)

    def whole_link(self, thread: int, folder: int, address: int) -> bytes:
        """The target did not fit while it had the root's folder before it."""
        folder = ctypes.c_int32(folder).value
        start = b"/proc/%d/%s" % (thread, b"cwd" if folder == AT_FDCWD else b"fd/%d" % folder)
        path = self.root.outside(self.memory.text(thread, address)).replace(b"/proc/self/", b"/proc/%d/" % thread)
        return os.readlink(os.path.join(start, path))


def last_name_first(listing: bytes) -> bytes:
    """Lists a folder as a file system in memory does for a source."""
    entries, at = [], 0
    while at < len(listing):
        size = max(24, *struct.unpack_from("H", listing, at + 16))
        entries.append(listing[at:at + size])
        at += size
    return b"".join(sorted(entries, key=lambda entry: entry[19:].partition(b"\0")[0], reverse=True))


def enter(folder: str, user: int) -> None:
    """From now on, this process and all that it starts see the root. The tracer is no child of it: a build may wait for those."""
    build = os.getpid()
    kernel.prctl(SET_DUMPABLE, 1)
    (from_tracer, to_build), (from_build, to_tracer) = os.pipe(), os.pipe()
    if os.fork() == 0:
        try:
            if os.fork() == 0:
                tracer = Tracer(Root(os.fsencode(folder)), user)
                os.write(to_build, struct.pack("i", os.getpid()))
                os.read(from_build, 1)
                if ptrace(SEIZE, build, 0, OPTIONS) == 0:
                    os.write(to_build, b".")
                    tracer.run()
        except ChildProcessError:
            pass  # the build has ended
        except Exception:
            traceback.print_exc()
            raise
        finally:
            os._exit(0)
    os.close(to_build)
    os.wait()
    try:
        kernel.prctl(SET_TRACER, *struct.unpack("i", os.read(from_tracer, 4)))
    except OSError:
        pass  # this kernel needs no such permission
    os.write(to_tracer, b".")
    if not os.read(from_tracer, 1):
        raise OSError("hermetic builds need ptrace, which this machine forbids")
    traced = (*PATHS, *IDENTITIES, FSTAT, EXECVE, GETCWD, GETDENTS)
    absent = (EXECVEAT, kernel.NUMBERS["ptrace"])
    cases = [restrictions.case(number, TRACE) for number in traced]
    cases += [restrictions.case(number, restrictions.FAIL | errno.ENOSYS) for number in absent]
    restrictions.install(restrictions.step(restrictions.LOAD, 0) + b"".join(cases) + restrictions.step(restrictions.RETURN, restrictions.ALLOW))
