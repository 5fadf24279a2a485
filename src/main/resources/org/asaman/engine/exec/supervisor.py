"""Checks the system calls that Landlock cannot restrict, so that a build can modify only its own files and affect only its own processes.

This module runs in a "supervisor" process outside the sandbox. A malicious build could change a path argument after the supervisor has read it.
So the supervisor opens the file itself, checks where the opened file is, and then modifies the file through that descriptor.
"""

from __future__ import annotations

import errno
import fcntl
import os
import struct

from kernel import (
    AT_EMPTY_PATH,
    AT_FDCWD,
    AT_SYMLINK_NOFOLLOW,
    SYSCALL_NUMBERS,
    is_descendant_of_current_process,
    list_pids_of_all_processes,
    syscall,
    to_signed_int32,
)
from view import PATH_LOOKUP_SYSCALLS, FileSystemView

SECCOMP_IOCTL_NOTIF_RECV, SECCOMP_IOCTL_NOTIF_SEND = 0xC0502100, 0xC0182101
SECCOMP_IOCTL_NOTIF_ID_VALID, SECCOMP_IOCTL_NOTIF_SET_FLAGS = 0x40082102, 0x40082104
SECCOMP_USER_NOTIF_FLAG_CONTINUE = SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP = 1
SA_RESTART = 0x10000000
SYSCALL_NAMES = {number: name for name, number in SYSCALL_NUMBERS.items()}


def read_mount_id_of_file(fd: int) -> bytes:
    with open(f"/proc/self/fdinfo/{fd}", "rb", buffering=0) as fdinfo:
        return fdinfo.read(4096).partition(b"mnt_id")[2].split()[0]


class CallingThread:
    """A thread of the build whose system call the sandbox has intercepted. The thread stays paused until the sandbox answers the call."""

    def __init__(self, listener_fd: int, request_id: int, thread_id: int, build_dir: str, rootfs: str, mount_id: bytes) -> None:
        self.thread_id, self.build_dir, self.rootfs, self.mount_id = thread_id, build_dir, rootfs, mount_id
        self.memory_fd = os.open(f"/proc/{thread_id}/mem", os.O_RDWR)
        self.open_fds = [self.memory_fd]
        try:
            # Check that the thread is still waiting for an answer to its system call. If the thread has exited,
            # the kernel might have reused its ID. The memory file that was just opened would then belong to an unrelated process.
            syscall("ioctl", listener_fd, SECCOMP_IOCTL_NOTIF_ID_VALID, struct.pack("Q", request_id))
        except OSError:
            self.close_files_opened_for_syscall()
            raise

    def close_files_opened_for_syscall(self) -> None:
        for fd in self.open_fds:
            os.close(fd)

    def open_file_only_if_inside_build_dir(self, dir_fd: int, path_address: int, follow_symlinks: bool = True) -> int:
        """Opens the file that a system call's arguments refer to. Raises OSError if that file is outside the build directory."""
        proc_dir = f"/proc/{self.thread_id}/"
        path = os.fsdecode(os.pread(self.memory_fd, 4096, path_address).partition(b"\0")[0]) if path_address else ""
        base = proc_dir + ("cwd" if to_signed_int32(dir_fd) == AT_FDCWD else f"fd/{to_signed_int32(dir_fd)}")
        if path.startswith("/proc/self/"):
            path = proc_dir + path[len("/proc/self/"):]
        elif path.startswith("/"):
            path = self.rootfs + path
        self.open_fds.append(os.open(os.path.join(base, path) if path else base, os.O_PATH | (0 if follow_symlinks or not path else os.O_NOFOLLOW)))
        fd = self.open_fds[-1]
        # Compare the mount ID as well as the path, because another mount namespace can have a different file at the same path.
        if not os.readlink(f"/proc/self/fd/{fd}").startswith(self.build_dir + "/") or read_mount_id_of_file(fd) != self.mount_id:
            raise OSError(errno.EPERM, "not the build's file")
        return fd


class Supervisor:
    """Answers the build's system calls that the seccomp filter intercepts.

    A method that is named after a system call, such as `chmod`, performs that call on the build's behalf.
    Do not rename those methods, because `reject_allow_or_emulate_syscall` looks them up by name.
    """

    def __init__(self, listener_fd: int, build_dir: str, rootfs: str, host_name: str, cpu_count: int, view: FileSystemView) -> None:
        self.view = view
        self.listener_fd, self.build_dir, self.rootfs, self.host_name, self.cpu_count = listener_fd, build_dir, rootfs, host_name, cpu_count
        self.mount_id = read_mount_id_of_file(os.open(build_dir, os.O_PATH))
        try:
            # The build's thread sleeps while this process handles its intercepted system call, so that thread's CPU is idle.
            # Ask the kernel to run this process on that CPU, which is faster than waking another CPU.
            syscall("ioctl", listener_fd, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
        except OSError:
            pass  # Kernels before Linux 6.6 do not support this flag.

    def answer_next_intercepted_syscall(self) -> None:
        notification = bytearray(80)
        try:
            fcntl.ioctl(self.listener_fd, SECCOMP_IOCTL_NOTIF_RECV, notification)
            request_id, thread_id, _, syscall_number, _, _, *arguments = struct.unpack("QIIiIQ6Q", notification)
            try:
                response = self.reject_allow_or_emulate_syscall(request_id, thread_id, SYSCALL_NAMES[syscall_number], arguments)
            except (OSError, OverflowError) as error:
                response = (0, -(getattr(error, "errno", None) or errno.EFAULT), 0)
            fcntl.ioctl(self.listener_fd, SECCOMP_IOCTL_NOTIF_SEND, struct.pack("QqiI", request_id, *response))
        except (FileNotFoundError, InterruptedError):
            pass  # The calling thread has exited, or it was interrupted and will repeat the system call.

    def reject_allow_or_emulate_syscall(self, request_id: int, thread_id: int, name: str, arguments: list[int]) -> tuple[int, int, int]:
        """Rejects, allows or emulates a system call. Returns the seccomp response as (return value, negated errno, flags)."""
        if name in PATH_LOOKUP_SYSCALLS:
            return ((0, -errno.ENOENT, 0) if self.view.should_hide_path_from_build(thread_id, name, arguments)
                    else (0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE))
        if name == "rt_sigaction":
            self.set_sa_restart_flag_on_sigchld_handler(request_id, thread_id, arguments[1])
            return 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE
        if not hasattr(self, name):
            raise_unless_pid_belongs_to_build(to_signed_int32(arguments[0]))
            return 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE
        caller = CallingThread(self.listener_fd, request_id, thread_id, self.build_dir, self.rootfs, self.mount_id)
        try:
            return getattr(self, name)(caller, *arguments) or 0, 0, 0
        finally:
            caller.close_files_opened_for_syscall()

    def set_sa_restart_flag_on_sigchld_handler(self, request_id: int, thread_id: int, sigaction_address: int) -> None:
        """Adds the flag SA_RESTART to a SIGCHLD handler that the build is installing. The flag makes the kernel retry interrupted system calls.

        The sandbox intercepts the build's system calls, such as `stat`, and pauses each call to check it.
        A signal can interrupt that pause. Without the flag, `stat` would then fail with EINTR, which shells do not expect.
        """
        try:
            caller = CallingThread(self.listener_fd, request_id, thread_id, self.build_dir, self.rootfs, self.mount_id)
            try:
                handler, flags = struct.unpack("QQ", os.pread(caller.memory_fd, 16, sigaction_address))
                os.pwrite(caller.memory_fd, struct.pack("QQ", handler, flags | SA_RESTART), sigaction_address)
            finally:
                caller.close_files_opened_for_syscall()
        except (OSError, struct.error):
            pass  # This `rt_sigaction` call does not install a handler.

    def fchmodat(self, caller: CallingThread, dir_fd: int, path_address: int, mode: int, *_: int) -> None:
        os.chmod(f"/proc/self/fd/{caller.open_file_only_if_inside_build_dir(dir_fd, path_address)}", mode & 0o1777)

    def chmod(self, caller: CallingThread, path_address: int, mode: int, *_: int) -> None:
        self.fchmodat(caller, AT_FDCWD, path_address, mode)

    def fchmod(self, caller: CallingThread, fd: int, mode: int, *_: int) -> None:
        self.fchmodat(caller, fd, 0, mode)

    def utimensat(self, caller: CallingThread, dir_fd: int, path_address: int, times_address: int, flags: int, *_: int) -> None:
        timestamps = os.pread(caller.memory_fd, 32, times_address).ljust(32, b"\0") if times_address else None
        syscall("utimensat", caller.open_file_only_if_inside_build_dir(dir_fd, path_address, follow_symlinks=not flags & AT_SYMLINK_NOFOLLOW),
                b"", timestamps, AT_EMPTY_PATH)

    def futimesat(self, caller: CallingThread, dir_fd: int, path_address: int, times_address: int, *_: int) -> None:
        """Sets a file's timestamps on the build's behalf.

        Current glibc releases call `utimensat` for that. The sandbox also supports `futimesat`, because older releases use it.
        """
        fields = struct.unpack("4q", os.pread(caller.memory_fd, 32, times_address).ljust(32, b"\0")) if times_address else ()
        timestamps = struct.pack("4q", fields[0], fields[1] % 10**6 * 1000, fields[2], fields[3] % 10**6 * 1000) if fields else None
        syscall("utimensat", caller.open_file_only_if_inside_build_dir(dir_fd, path_address), b"", timestamps, AT_EMPTY_PATH)

    def utimes(self, caller: CallingThread, path_address: int, times_address: int, *_: int) -> None:
        self.futimesat(caller, AT_FDCWD, path_address, times_address)

    def utime(self, caller: CallingThread, path_address: int, times_address: int, *_: int) -> None:
        timestamps = (struct.pack("8s8x8s8x", os.pread(caller.memory_fd, 8, times_address), os.pread(caller.memory_fd, 8, times_address + 8))
                      if times_address else None)
        syscall("utimensat", caller.open_file_only_if_inside_build_dir(AT_FDCWD, path_address), b"", timestamps, AT_EMPTY_PATH)

    def truncate(self, caller: CallingThread, path_address: int, length: int, *_: int) -> None:
        os.truncate(f"/proc/self/fd/{caller.open_file_only_if_inside_build_dir(AT_FDCWD, path_address)}", length)

    def uname(self, caller: CallingThread, result_address: int, *_: int) -> None:
        """Answers the build's `uname` system call. The answer describes the real system, except that it has the sandbox's host name."""
        system = os.uname()
        fields = (system.sysname, self.host_name, system.release, system.version, system.machine, "(none)")
        os.pwrite(caller.memory_fd, struct.pack("65s" * 6, *(field.encode() for field in fields)), result_address)

    def sched_getaffinity(self, caller: CallingThread, _pid: int, mask_size: int, mask_address: int, *_: int) -> int:
        """Reports `cpu_count` available CPUs to the build, regardless of how many CPUs the machine has."""
        if mask_size < 8:
            raise OSError(errno.EINVAL, "too small")
        return os.pwrite(caller.memory_fd, struct.pack("Q", (1 << self.cpu_count) - 1), mask_address)


def raise_unless_pid_belongs_to_build(target_pid: int) -> None:
    """Raises OSError unless `target_pid` is one of the build's processes. As in `kill`, a negative ID means a process group.

    For a group, it is enough that one member belongs to the build. The build runs in its own Unix session,
    so its groups cannot contain outside processes.
    """
    member_pids = (
        [target_pid]
        if target_pid > 0
        else [pid for pid in list_pids_of_all_processes() if target_pid < -1 and get_process_group_id(pid) == -target_pid]
    )
    if not any(map(is_descendant_of_current_process, member_pids)):
        raise OSError(errno.ESRCH, "not the build's process")


def get_process_group_id(pid: int) -> int:
    try:
        return os.getpgid(pid)
    except OSError:
        return 0
