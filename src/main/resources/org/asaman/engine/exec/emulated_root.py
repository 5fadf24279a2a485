"""Makes a directory appear to a build as its root file system (rootfs), without mounting anything. Works only on x86-64.

A separate "tracer" process intercepts the build's system calls with ptrace, and prepends the directory to each absolute path.
This emulation is not a security measure, because a relative path can escape the directory. Landlock stops the build from opening
such a path, but the build can still call `stat` on it.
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

PTRACE_POKEDATA, PTRACE_CONT, PTRACE_GETREGS, PTRACE_SETREGS, PTRACE_SYSCALL, PTRACE_SEIZE = 5, 7, 12, 13, 24, 0x4206
# These bits configure how ptrace traces the build:
# - 0x1 lets the tracing process tell whether a system call or a signal has paused the build.
# - 0x2, 0x4, 0x8 and 0x10 make ptrace follow fork, vfork, clone and exec.
# - 0x80 lets the seccomp filter choose which system calls pause the build.
# - 0x100000 kills the build if the tracing process exits.
PTRACE_OPTIONS = 0x1 | 0x2 | 0x4 | 0x8 | 0x10 | 0x80 | 0x100000
PTRACE_EVENT_SECCOMP, SYSCALL_STOP_SIGNAL, SECCOMP_RET_TRACE, WAIT_FOR_ALL_CHILD_TYPES = 7, 0x85, 0x7FF00000, 0x40000000
PR_SET_DUMPABLE, PR_SET_PTRACER, AT_FDCWD = 4, 0x59616D61, -100
# These are indexes into the array of x86-64 registers that ptrace reads and writes.
RESULT_REGISTER, SYSCALL_NUMBER_REGISTER, STACK_POINTER_REGISTER, ARGUMENT_REGISTERS = 10, 15, 19, (14, 13, 12, 7, 9, 8)
PAGE_SIZE, STACK_RED_ZONE_SIZE, MAX_PATH_LENGTH = 4096, 128, 4096

SYS_OPEN, SYS_STAT, SYS_FSTAT, SYS_LSTAT, SYS_EXECVE, SYS_GETCWD, SYS_SYMLINK, SYS_READLINK, SYS_GETDENTS64 = 2, 4, 5, 6, 59, 79, 88, 89, 217
SYS_OPENAT, SYS_NEWFSTATAT, SYS_SYMLINKAT, SYS_READLINKAT, SYS_EXECVEAT, SYS_STATX = 257, 262, 266, 267, 322, 332
# This table maps a system call's number to the indexes of its path arguments. The target of a new symlink also counts as a path.
PATH_ARGUMENT_INDEXES = {
    **dict.fromkeys((SYS_OPEN, SYS_STAT, SYS_LSTAT, SYS_READLINK), (0,)),
    # These numbers are the system calls access, chdir, mkdir, rmdir, creat, unlink, mknod and statfs.
    **dict.fromkeys((21, 80, 83, 84, 85, 87, 133, 137), (0,)),
    # The numbers 82 and 86 are the system calls rename and link.
    **dict.fromkeys((82, 86, SYS_SYMLINK), (0, 1)),
    # The numbers 258, 259, 263, 269 and 439 are the system calls mkdirat, mknodat, unlinkat, faccessat and faccessat2.
    **dict.fromkeys((SYS_OPENAT, 258, 259, SYS_NEWFSTATAT, 263, SYS_READLINKAT, 269, SYS_STATX, 439), (1,)),
    # These numbers are the system calls renameat, linkat and renameat2.
    **dict.fromkeys((264, 265, 316), (1, 3)),
    SYS_SYMLINKAT: (0, 2),
}
# Each variant of `stat` writes the file's user ID and group ID into a struct.
# Each value here is (index of the argument that points to the struct, byte offset of the two IDs in the struct).
STAT_OWNER_LOCATIONS = {SYS_STAT: (1, 28), SYS_FSTAT: (1, 28), SYS_LSTAT: (1, 28), SYS_NEWFSTATAT: (2, 28), SYS_STATX: (4, 20)}
GET_UID_OR_GID_SYSCALLS = (102, 104, 107, 108)  # These numbers are the system calls getuid, getgid, geteuid and getegid.
ELF_PT_INTERP, MAX_SHEBANG_DEPTH = 3, 4
PROC_ROOT_LINK_PATTERN = re.compile(rb"^/proc/[^/]+/root(/|$)")

RegisterArray = ctypes.c_long * 27
ptrace = kernel.libc.ptrace
ptrace.argtypes = [ctypes.c_long] * 4


class TracedThreadMemory:
    """Reads and writes the memory of build threads that ptrace has stopped."""

    def __init__(self) -> None:
        self.buffer = ctypes.create_string_buffer(1 << 20)
        self.local_iovec, self.remote_iovec = (ctypes.c_long * 2)(ctypes.addressof(self.buffer), 0), (ctypes.c_long * 2)()

    def copy_to_or_from_traced_process_memory(self, copy_function: Callable[..., int], thread_id: int, address: int, size: int) -> None:
        """Copies bytes between `self.buffer` and the thread's memory. `copy_function` is process_vm_readv or process_vm_writev."""
        self.remote_iovec[0] = address
        self.local_iovec[1] = self.remote_iovec[1] = size
        if size > len(self.buffer) or copy_function(thread_id, self.local_iovec, 1, self.remote_iovec, 1, 0) != size:
            raise OSError(errno.EFAULT, "no such memory")

    def read_traced_process_memory(self, thread_id: int, address: int, size: int) -> bytes:
        self.copy_to_or_from_traced_process_memory(kernel.libc.process_vm_readv, thread_id, address, size)
        return ctypes.string_at(self.buffer, size)

    def write_traced_process_memory(self, thread_id: int, address: int, content: bytes) -> None:
        ctypes.memmove(self.buffer, content, min(len(content), len(self.buffer)))
        self.copy_to_or_from_traced_process_memory(kernel.libc.process_vm_writev, thread_id, address, len(content))

    def read_c_string_from_traced_process(self, thread_id: int, address: int) -> bytes:
        """Reads a NUL-terminated string one memory page at a time, because the page after the string might not be mapped."""
        string = b""
        while address and len(string) <= MAX_PATH_LENGTH:
            self.copy_to_or_from_traced_process_memory(kernel.libc.process_vm_readv, thread_id, address, size := PAGE_SIZE - address % PAGE_SIZE)
            self.buffer[size] = b"\0"
            string += (chunk := self.buffer.value)
            address = address + size if len(chunk) == size else 0
        return string

    def push_bytes_onto_stack_of_traced_process(self, thread_id: int, stack_top: int, content: bytes) -> int:
        """Writes `content` to the thread's stack just below the address `stack_top`, and returns the address of the content."""
        address = (stack_top - len(content)) & ~15
        try:
            self.write_traced_process_memory(thread_id, address, content)
        except OSError:
            # The address might be beyond the end of the stack. Unlike the write above, a ptrace write makes the kernel grow the stack.
            # So write one word with ptrace, and then retry.
            ptrace(PTRACE_POKEDATA, thread_id, address, 0)
            self.write_traced_process_memory(thread_id, address, content)
        return address


class RootfsPathTranslator:
    """Translates between the paths that the build sees and the real paths on the host.

    The build sees `build_dir/root` as `/`. The path `build_dir/root/usr` is a symlink to the directory that the build sees as `/usr`.
    This class also copies executables into `build_dir/programs`. It patches each copy to use the dynamic loader (ld.so) under `build_dir/root`.
    """

    def __init__(self, build_dir: bytes) -> None:
        self.rootfs, self.patched_copies_dir = build_dir + b"/root", build_dir + b"/programs"
        self.usr_parent_dir = os.path.dirname(os.readlink(self.rootfs + b"/usr"))
        self.patched_copies: dict[tuple[bytes, int, int, int], bytes] = {}
        self.original_by_copy: dict[bytes, bytes] = {}

    def sandbox_path_to_host_path(self, path: bytes) -> bytes:
        if path == b"/proc/self/maps":
            # Let the build read an empty file instead, so that the read does not fail.
            # Landlock allows only the build's first process to open its /proc/self/maps.
            return b"/dev/null"
        if path.startswith((b"/proc/", b"/dev/")):
            path = PROC_ROOT_LINK_PATTERN.sub(b"/", os.path.normpath(path) if b"/.." in path else path)
        if not path.startswith(b"/") or path.startswith((b"/proc/", b"/dev/")):
            return path
        return (self.usr_parent_dir if path == b"/usr" else self.rootfs) + path

    def host_path_to_sandbox_path(self, path: bytes) -> bytes:
        path = self.original_by_copy.get(path, path)
        for prefix in (self.rootfs, self.usr_parent_dir):
            if (path + b"/").startswith(prefix + b"/"):
                return path[len(prefix):] or b"/"
        return path

    def resolve_executable_following_shebangs(self, thread_id: int, path: bytes) -> tuple[bytes, list[bytes]]:
        """Returns the host file to execute for `path`, and the arguments that replace argv[0].

        For a script with a `#!` line, the file is the script's interpreter. For a binary, the argument list is empty.
        """
        argv_prefix: list[bytes] = []
        for _ in range(MAX_SHEBANG_DEPTH):
            if path.startswith(b"/proc/self/"):
                path = b"/proc/%d/%s" % (thread_id, path[len(b"/proc/self/"):])
            executable = os.path.realpath(os.path.join(b"/proc/%d/cwd" % thread_id, self.sandbox_path_to_host_path(path)))
            if not os.path.isfile(executable) or not os.access(executable, os.X_OK):
                # The file is missing or not executable. Pass its path to the kernel anyway, so that the build gets the usual error.
                return self.sandbox_path_to_host_path(path), argv_prefix
            with open(executable, "rb") as file:
                first_page = file.read(PAGE_SIZE)
            shebang = first_page[2:256].partition(b"\n")[0].strip().split(None, 1)
            if not first_page.startswith(b"#!") or not shebang:
                return self.get_executable_patched_for_sandbox(executable, first_page), argv_prefix
            argv_prefix, path = [*shebang, path, *argv_prefix[1:]], shebang[0]
        raise OSError(errno.ELOOP, "too many scripts")

    def get_executable_patched_for_sandbox(self, executable: bytes, first_page: bytes) -> bytes:
        """Returns a copy of `executable` that uses the dynamic loader (ld.so) of the build's emulated root file system.

        An executable contains the path of its loader. The kernel opens that path directly, so ptrace cannot redirect it.
        The copy therefore contains the loader's real path on the host.
        Copies are cached. A static executable has no loader, so the function returns it unchanged.
        """
        if not first_page.startswith(b"\x7fELF\2") or len(first_page) < 64 or executable in self.original_by_copy:
            return executable
        if b"\4\0\0\0Go\0\0" in first_page:
            os.write(2, b"asaman: Go programs have too small stacks for the Landlock sandbox; allow user namespaces\n")
            # Exit this tracing process, which makes the kernel kill the whole build.
            # Failing only the Go program would not be enough, because the build might ignore that failure.
            raise SystemExit
        file_stat = os.stat(executable)
        cache_key = (executable, file_stat.st_ino, file_stat.st_ctime_ns, file_stat.st_size)
        if cache_key not in self.patched_copies:
            self.patched_copies[cache_key] = self.copy_executable_and_patch_dynamic_linker_path(
                executable, *struct.unpack_from("Q16xH", first_page, 32)
            )
        return self.patched_copies[cache_key]

    def copy_executable_and_patch_dynamic_linker_path(self, executable: bytes, header_table_offset: int, header_count: int) -> bytes:
        with open(executable, "rb") as original_file:
            content = bytearray(original_file.read())
        for header_offset in range(header_table_offset, min(header_table_offset + 56 * header_count, len(content) - 55), 56):
            segment_type, offset, size = struct.unpack_from("I4xQ16xQ", content, header_offset)
            if segment_type == ELF_PT_INTERP:
                loader_path = self.sandbox_path_to_host_path(bytes(content[offset:offset + size]))
                struct.pack_into("Q", content, header_offset + 8, len(content))
                struct.pack_into("Q", content, header_offset + 32, len(loader_path))
                os.mkdir(copy_dir := b"%s/%d" % (self.patched_copies_dir, len(self.patched_copies)))
                copy_path = os.path.join(copy_dir, os.path.basename(executable))
                with open(os.open(copy_path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o755), "wb") as copy_file:
                    copy_file.write(content + loader_path)
                self.original_by_copy[copy_path] = executable
                return copy_path
        return executable


class SyscallTracer:
    """Rewrites the build's system calls with ptrace, so that the build sees the emulated root file system and user ID."""

    def __init__(self, translator: RootfsPathTranslator, emulated_uid: int) -> None:
        self.translator, self.emulated_uid, self.memory, self.registers = translator, emulated_uid, TracedThreadMemory(), RegisterArray()
        self.packed_real_uid = struct.pack("I", os.getuid())
        # This dictionary maps a thread ID to the number and the original arguments of the system call that the thread is currently making.
        self.pending_syscalls: dict[int, tuple[int, list[int]]] = {}

    def trace_syscalls_until_build_exits(self) -> None:
        registers_address = ctypes.addressof(self.registers)
        while True:
            thread_id, status = os.waitpid(-1, WAIT_FOR_ALL_CHILD_TYPES)
            event, signal, resume_request = status >> 16, status >> 8 & 0xFF, PTRACE_CONT
            if event == PTRACE_EVENT_SECCOMP or (signal == SYSCALL_STOP_SIGNAL and thread_id in self.pending_syscalls):
                ptrace(PTRACE_GETREGS, thread_id, 0, registers_address)
                try:
                    if event != PTRACE_EVENT_SECCOMP:
                        self.translate_paths_and_owners_in_syscall_result(thread_id, *self.pending_syscalls.pop(thread_id))
                    elif self.translate_syscall_arguments_to_host_paths(thread_id):
                        resume_request = PTRACE_SYSCALL
                except OSError as error:
                    self.force_current_syscall_to_return_value(-(error.errno or errno.EFAULT))
                except (ValueError, struct.error):
                    self.force_current_syscall_to_return_value(-errno.ENOEXEC)
                ptrace(PTRACE_SETREGS, thread_id, 0, registers_address)
            else:
                self.pending_syscalls.pop(thread_id, None)  # The thread has exited, or has replaced its program with `execve`.
            ptrace(resume_request, thread_id, 0, 0 if event or signal == SYSCALL_STOP_SIGNAL else signal)

    def force_current_syscall_to_return_value(self, result: int) -> None:
        """Makes the current system call return `result`. If the call has not run yet, the kernel skips it."""
        self.registers[SYSCALL_NUMBER_REGISTER], self.registers[RESULT_REGISTER] = -1, result

    def translate_syscall_arguments_to_host_paths(self, thread_id: int) -> bool:
        """Translates the path arguments of a system call that is about to run. Returns True if the call's result also needs rewriting."""
        registers, memory = self.registers, self.memory
        number, arguments = registers[SYSCALL_NUMBER_REGISTER], [registers[index] for index in ARGUMENT_REGISTERS]
        if number in GET_UID_OR_GID_SYSCALLS:
            self.force_current_syscall_to_return_value(self.emulated_uid)
            return False
        stack_top, new_arguments = registers[STACK_POINTER_REGISTER] - STACK_RED_ZONE_SIZE, {}
        for index in PATH_ARGUMENT_INDEXES.get(number, ()):
            path = memory.read_c_string_from_traced_process(thread_id, arguments[index])
            if (host_path := self.translator.sandbox_path_to_host_path(path)) != path:
                stack_top = new_arguments[index] = memory.push_bytes_onto_stack_of_traced_process(thread_id, stack_top, host_path + b"\0")
        if number == SYS_EXECVE:
            new_arguments = self.translate_execve_arguments_to_host_paths(thread_id, stack_top, *arguments[:2])
        for index, value in new_arguments.items():
            registers[ARGUMENT_REGISTERS[index]] = value
        if new_arguments or number not in PATH_ARGUMENT_INDEXES or number in STAT_OWNER_LOCATIONS or number in (SYS_READLINK, SYS_READLINKAT):
            self.pending_syscalls[thread_id] = (number, arguments)
            return True
        return False

    def translate_execve_arguments_to_host_paths(self, thread_id: int, stack_top: int, path_address: int, argv_address: int) -> dict[int, int]:
        """Writes the translated path and argv of an `execve` call to the thread's stack. Returns their addresses, keyed by argument index."""
        executable, argv_prefix = self.translator.resolve_executable_following_shebangs(
            thread_id, self.memory.read_c_string_from_traced_process(thread_id, path_address)
        )
        new_arguments = {0: (stack_top := self.memory.push_bytes_onto_stack_of_traced_process(thread_id, stack_top, executable + b"\0"))}
        if argv_prefix:
            pointers = [
                stack_top := self.memory.push_bytes_onto_stack_of_traced_process(thread_id, stack_top, argument + b"\0") for argument in argv_prefix
            ]
            while pointers[-1]:
                argv_address += 8
                pointers += struct.unpack("q", self.memory.read_traced_process_memory(thread_id, argv_address, 8))
            new_arguments[1] = self.memory.push_bytes_onto_stack_of_traced_process(thread_id, stack_top, struct.pack(f"{len(pointers)}q", *pointers))
        return new_arguments

    def translate_paths_and_owners_in_syscall_result(self, thread_id: int, number: int, arguments: list[int]) -> None:
        """Translates the paths and file owners that a finished system call returns, and sorts directory listings."""
        # Before the call ran, this class put translated paths into its argument registers. Restore the original values,
        # because programs expect a system call to preserve those registers.
        for index in range(4):
            self.registers[ARGUMENT_REGISTERS[index]] = arguments[index]
        result = self.registers[RESULT_REGISTER]
        if result < 0:
            return
        if number in STAT_OWNER_LOCATIONS:
            index, offset = STAT_OWNER_LOCATIONS[number]
            if self.memory.read_traced_process_memory(thread_id, arguments[index] + offset, 4) == self.packed_real_uid:
                self.memory.write_traced_process_memory(thread_id, arguments[index] + offset, struct.pack("II", self.emulated_uid, self.emulated_uid))
        elif number == SYS_GETDENTS64:
            self.memory.write_traced_process_memory(
                thread_id,
                arguments[1],
                sort_directory_entries_by_name_descending(self.memory.read_traced_process_memory(thread_id, arguments[1], result)),
            )
        elif number in (SYS_GETCWD, SYS_READLINK, SYS_READLINKAT):
            buffer_index = (SYS_GETCWD, SYS_READLINK, SYS_READLINKAT).index(number)
            path = self.memory.read_traced_process_memory(thread_id, arguments[buffer_index], result).rstrip(b"\0")
            if number != SYS_GETCWD and result == arguments[buffer_index + 1]:
                path = self.read_untruncated_symlink_target(
                    thread_id, arguments[0] if number == SYS_READLINKAT else AT_FDCWD, arguments[buffer_index - 1]
                )
            path = (self.translator.host_path_to_sandbox_path(path) + b"\0" * (number == SYS_GETCWD))[:arguments[buffer_index + 1]]
            self.memory.write_traced_process_memory(thread_id, arguments[buffer_index], path.ljust(result, b"\0"))
            self.registers[RESULT_REGISTER] = len(path)

    def read_untruncated_symlink_target(self, thread_id: int, dir_fd: int, path_address: int) -> bytes:
        """Returns a symlink's complete target. The build's own `readlink` call might have truncated it.

        The real target can be longer than the build expects, because it starts with the host directory that the build sees as `/`.
        So the target might not fit into the build's buffer.
        """
        dir_fd = ctypes.c_int32(dir_fd).value
        base_dir = b"/proc/%d/%s" % (thread_id, b"cwd" if dir_fd == AT_FDCWD else b"fd/%d" % dir_fd)
        path = self.translator.sandbox_path_to_host_path(self.memory.read_c_string_from_traced_process(thread_id, path_address)).replace(
            b"/proc/self/", b"/proc/%d/" % thread_id
        )
        return os.readlink(os.path.join(base_dir, path))


def sort_directory_entries_by_name_descending(listing: bytes) -> bytes:
    """Sorts a directory listing from the system call `getdents64` by name, in descending order.

    The order of files can affect a built wheel. asaman's other sandbox, bubblewrap, lists source files in descending order.
    This sandbox uses that order too, so that both sandboxes build identical wheels.
    """
    entries, offset = [], 0
    while offset < len(listing):
        size = max(24, *struct.unpack_from("H", listing, offset + 16))
        entries.append(listing[offset:offset + size])
        offset += size
    return b"".join(sorted(entries, key=lambda entry: entry[19:].partition(b"\0")[0], reverse=True))


def emulate_chroot_with_ptrace(build_dir: str, emulated_uid: int) -> None:
    """Starts a tracer process that makes `build_dir/root` appear as `/` to this process and its future children."""
    build_pid = os.getpid()
    kernel.prctl(PR_SET_DUMPABLE, 1)
    (from_tracer, to_build), (from_build, to_tracer) = os.pipe(), os.pipe()
    # Fork twice, so that the tracing process is not a child of the build. Otherwise, a build that waits for all its children would hang.
    if os.fork() == 0:
        try:
            if os.fork() == 0:
                tracer = SyscallTracer(RootfsPathTranslator(os.fsencode(build_dir)), emulated_uid)
                os.write(to_build, struct.pack("i", os.getpid()))
                os.read(from_build, 1)
                if ptrace(PTRACE_SEIZE, build_pid, 0, PTRACE_OPTIONS) == 0:
                    os.write(to_build, b".")
                    tracer.trace_syscalls_until_build_exits()
        except ChildProcessError:
            pass  # The build has exited.
        except Exception:
            traceback.print_exc()
            raise
        finally:
            os._exit(0)
    os.close(to_build)
    os.wait()
    try:
        kernel.prctl(PR_SET_PTRACER, *struct.unpack("i", os.read(from_tracer, 4)))
    except OSError:
        pass  # A kernel without PR_SET_PTRACER lets the tracing process attach without explicit permission.
    os.write(to_tracer, b".")
    if not os.read(from_tracer, 1):
        raise OSError("hermetic builds need ptrace, which this machine forbids")
    traced_syscalls = (*PATH_ARGUMENT_INDEXES, *GET_UID_OR_GID_SYSCALLS, SYS_FSTAT, SYS_EXECVE, SYS_GETCWD, SYS_GETDENTS64)
    blocked_syscalls = (SYS_EXECVEAT, kernel.SYSCALL_NUMBERS["ptrace"])
    rules = [restrictions.encode_bpf_to_compare_and_return(number, SECCOMP_RET_TRACE) for number in traced_syscalls]
    rules += [restrictions.encode_bpf_to_compare_and_return(number, restrictions.RETURN_ERRNO | errno.ENOSYS) for number in blocked_syscalls]
    restrictions.install_seccomp_filter(
        restrictions.encode_bpf_instruction(restrictions.BPF_LOAD, 0)
        + b"".join(rules)
        + restrictions.encode_bpf_instruction(restrictions.BPF_RETURN, restrictions.ALLOW_SYSCALL)
    )
