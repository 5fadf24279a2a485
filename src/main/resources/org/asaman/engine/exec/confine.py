"""Runs a build command in the Landlock sandbox, and supervises the build from outside. No process of the build outlives this script.

The Java class `SandboxLauncher` passes a seccomp filter on file descriptor 9. asaman's bubblewrap sandbox uses that filter too.
This script starts once for each build, so it imports only modules that load quickly.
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
import warnings  # noqa: F401  # os.execvpe needs this module, but by then Landlock might block access to the standard library.

import keeper
import kernel
import restrictions
from supervisor import Supervisor
from view import FileSystemView

SHARED_SECCOMP_FILTER_FD = 9
PR_SET_SECUREBITS, PR_SET_NO_NEW_PRIVS, PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE = 28, 38, 47, 2
SECBIT_NO_SETUID_FIXUP, CAP_DAC_OVERRIDE = 4, 1
DISK_CHECK_INTERVAL_SECONDS = 0.1


class SandboxRequest:
    """A build command with its permissions and limits. The Java class `LandlockSandbox` writes this request to a file as `key=value` entries."""

    def __init__(self, path: str) -> None:
        with open(path, "rb") as file:
            entries = [os.fsdecode(entry).partition("=")[::2] for entry in file.read().split(b"\0")]
        list_keys = ("command", "readable", "passable", "variable")
        self.command, self.readable_paths, self.traversable_paths, variables = (
            [value for key, value in entries if key == list_key] for list_key in list_keys
        )
        self.environment = dict(variable.partition("=")[::2] for variable in variables)
        settings = dict(entries)
        self.build_dir, self.host_name, self.has_network = settings["folder"], settings["host_name"], settings["network"] == "true"
        self.cpu_count, self.max_processes, self.max_bytes = int(settings["processors"]), int(settings["processes"]), int(settings["most_bytes"])
        self.build_uid, self.max_landlock_version = int(settings["user"]), int(settings["newest"])
        # A hermetic build runs in its own root file system (rootfs). These two settings are its working directory and user ID there.
        # Other builds do not have these settings.
        self.cwd_in_rootfs, self.uid_in_rootfs = settings.get("start_in_root", ""), int(settings.get("user_in_root", 0))
        self.rootfs = self.build_dir + "/root" if self.cwd_in_rootfs else ""


def is_path_reachable_by_all_users(path: str) -> bool:
    parent = os.path.dirname(path)
    return parent == path or (os.stat(parent).st_mode & 1 != 0 and is_path_reachable_by_all_users(parent))


def drop_privileges(build_uid: int, build_dir: str, readable_paths: list[str]) -> None:
    """Drops this process's capabilities. If the process runs as root, it also switches to `build_uid`, an otherwise unused user ID.

    File permissions might block the new user from one of `readable_paths`, such as a Python in root's home directory. In that case,
    the process keeps the capability CAP_DAC_OVERRIDE, which bypasses file permissions. Landlock still restricts which files the build can open.
    """
    capabilities = 0
    if os.geteuid() == 0 and build_uid:
        try:
            os.setgroups([])
            os.chown(build_dir, build_uid, build_uid)
            if not all(is_path_reachable_by_all_users(resolve(path))
                       for path in readable_paths if os.path.exists(path) for resolve in (os.path.abspath, os.path.realpath)):
                kernel.prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP)
                capabilities = 1 << CAP_DAC_OVERRIDE
            os.setresgid(build_uid, build_uid, build_uid)
            os.setresuid(build_uid, build_uid, build_uid)
        except PermissionError:
            os.chown(build_dir, 0, -1)  # In a container without capabilities, root cannot switch users, so the build runs as root.
            capabilities = 0
    kernel.syscall("capset", struct.pack("Ii", 0x20080522, 0), struct.pack("6I", capabilities, capabilities, capabilities, 0, 0, 0))
    if capabilities:
        kernel.prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_DAC_OVERRIDE)
    kernel.prctl(PR_SET_NO_NEW_PRIVS, 1)


def count_threads_of_current_user() -> int:
    """Counts the threads that this user is already running.

    The caller adds this count to the build's process limit, because the kernel applies that limit to all of a user's threads.
    """
    count = 0
    for pid in kernel.list_pids_of_all_processes():
        try:
            task_dir_stat = os.stat(f"/proc/{pid}/task")
            count += task_dir_stat.st_nlink - 2 if task_dir_stat.st_uid == os.getuid() else 0
        except OSError:
            pass  # The process has exited.
    return count


def enter_sandbox_and_exec_build_command(request: SandboxRequest, landlock_version: int, socket_to_supervisor: _socket.socket) -> None:
    """Applies the sandbox's restrictions to this process, and then replaces the process with the build command."""
    os.setsid()
    os.chdir(request.build_dir)
    kernel.prctl(keeper.PR_SET_PDEATHSIG, signal.SIGKILL)
    for signal_number in (signal.SIGPIPE, signal.SIGXFSZ, signal.SIGTERM):
        signal.signal(signal_number, signal.SIG_DFL)
    thread_limit, hard_limit = count_threads_of_current_user() + request.max_processes, resource.getrlimit(resource.RLIMIT_NPROC)[1]
    resource.setrlimit(resource.RLIMIT_NPROC, (thread_limit if hard_limit < 0 else min(thread_limit, hard_limit),) * 2)
    shared_filter = os.read(SHARED_SECCOMP_FILTER_FD, 1 << 16)
    os.close(SHARED_SECCOMP_FILTER_FD)
    if request.rootfs:
        import emulated_root  # Import this module now, because Landlock is about to block access to its file.
    restrictions.restrict_file_access_with_landlock(landlock_version, request.build_dir, request.readable_paths)
    emulated_syscalls = restrictions.EMULATED_SYSCALLS + (["sched_getaffinity"] if request.cpu_count > 1 else [])
    listener_fd = restrictions.restrict_syscalls_with_seccomp(shared_filter, request.has_network, emulated_syscalls, is_traced=bool(request.rootfs))
    socket_to_supervisor.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, struct.pack("i", listener_fd))])
    if request.rootfs:
        os.close(listener_fd)
        socket_to_supervisor.close()
        emulated_root.emulate_chroot_with_ptrace(request.build_dir, request.uid_in_rootfs)
        # The line above started a helper process that emulates the build's root file system. Apply Landlock again, this time without
        # that helper. Landlock then stops the build from tampering with the helper. The paths below refer to the emulated file system.
        restrictions.restrict_file_access_with_landlock(
            landlock_version, "/tmp", ["/", "/usr", "/../programs", *(path for path in request.readable_paths if path.startswith("/proc/"))]
        )
        os.chdir(request.cwd_in_rootfs)
    os.execvpe(request.command[0], request.command, request.environment)


def measure_used_disk_space(directory: str) -> int:
    """Returns the bytes in use on the whole file system that contains `directory`.

    The result includes 4 KiB for each inode, so that empty files also count toward a build's disk quota.
    """
    disk = os.statvfs(directory)
    return (disk.f_blocks - disk.f_bfree) * disk.f_frsize + (disk.f_files - disk.f_ffree) * 4096


def is_disk_full(directory: str) -> bool:
    """Returns True if the file system that contains `directory` has less than 1 MiB free.

    A file system without a size limit reports a size of zero. This function never treats such a file system as full.
    """
    disk = os.statvfs(directory)
    return disk.f_blocks > 0 and disk.f_bavail * disk.f_frsize < 1 << 20


def raise_unless_file_not_found(error: OSError) -> None:
    if not isinstance(error, FileNotFoundError):
        raise error


def does_build_exceed_disk_quota(build_dir: str, max_bytes: int) -> bool:
    """Returns True if the build's files use more than `max_bytes`, including deleted files that the build still has open.

    Also returns True if a file cannot be measured, so that a build cannot evade the quota by hiding files.
    """
    try:
        files = [(os.path.join(parent, name), False)
                 for parent, subdirs, names in os.walk(build_dir, onerror=raise_unless_file_not_found) for name in subdirs + names]
        for pid in filter(kernel.is_descendant_of_current_process, kernel.list_pids_of_all_processes()):
            files += [(os.path.join(parent, name), True) for parent, _, names in os.walk(f"/proc/{pid}/fd") for name in names]
        size_by_inode = {}
        for path, is_open in files:
            try:
                file_stat = os.stat(path, follow_symlinks=is_open)
                if not is_open or file_stat.st_nlink == 0:
                    size_by_inode[file_stat.st_dev, file_stat.st_ino] = max(4096, file_stat.st_blocks * 512)
            except FileNotFoundError:
                pass
        return sum(size_by_inode.values()) > max_bytes
    except (OSError, RecursionError):
        return True


def handle_syscalls_and_watch_disk_until_build_exits(
    build_pid: int, keeper_pidfd: int, supervisor: Supervisor, max_bytes: int, initial_disk_usage: int
) -> int:
    """Answers the build's intercepted system calls and monitors its disk usage until the build exits. Returns the build's exit code.

    This process's parent (keeper.py) exists to clean up after the build. If that parent dies, the function returns 1 at once.
    """
    poller = select.poll()
    poller.register(supervisor.listener_fd, select.POLLIN)
    poller.register(kernel.syscall("pidfd_open", build_pid, 0), select.POLLIN)
    poller.register(keeper_pidfd, select.POLLIN)
    next_disk_check = 0.0
    while keeper_pidfd not in (events_by_fd := dict(poller.poll(DISK_CHECK_INTERVAL_SECONDS * 1000))):
        if events_by_fd.get(supervisor.listener_fd) == select.POLLIN:
            supervisor.answer_next_intercepted_syscall()
        exited_pid = -1
        while exited_pid:
            exited_pid, status = os.waitpid(-1, os.WNOHANG)
            if exited_pid == build_pid:
                return keeper.wait_status_to_exit_code(status)
        if time.monotonic() > next_disk_check:
            # Measuring the build's own files is slow, so first check the whole disk, which is fast.
            # Measure the files only if the disk's used space has grown by more than the build's quota.
            if (measure_used_disk_space(supervisor.build_dir) - initial_disk_usage > max_bytes
                    and does_build_exceed_disk_quota(supervisor.build_dir, max_bytes)):
                sys.exit(f"asaman: the build's files take more than {max_bytes >> 20} MiB")
            # Abort on a full disk, because the build might ignore a failed write and continue without that file.
            if is_disk_full(supervisor.build_dir):
                sys.exit(f"asaman: No space left on device for {supervisor.build_dir}; free some space there")
            next_disk_check = time.monotonic() + DISK_CHECK_INTERVAL_SECONDS
    return 1


def run_build_in_sandbox(request: SandboxRequest) -> int:
    """Starts the build in a sandboxed child process, supervises that process, and returns its exit code."""
    landlock_version = min(restrictions.detect_landlock_version(), request.max_landlock_version)
    if landlock_version < restrictions.MIN_LANDLOCK_VERSION:
        sys.exit("landlock: " + ("version 1 cannot rename files; it takes Linux 5.19" if landlock_version else "this kernel or container has none"))
    keeper_pidfd, build_dir = keeper.fork_and_run_cleanup_in_parent(request.build_uid), request.build_dir
    drop_privileges(request.build_uid, build_dir, request.readable_paths)
    initial_disk_usage = measure_used_disk_space(build_dir)
    socket_to_build, socket_to_supervisor = _socket.socketpair()
    build_pid = os.fork()
    if build_pid == 0:
        try:
            enter_sandbox_and_exec_build_command(request, landlock_version, socket_to_supervisor)
        except BaseException as error:
            print(f"landlock: {error}", file=sys.stderr, flush=True)
        os._exit(127)
    try:
        socket_to_supervisor.close()
        view = FileSystemView(build_dir, request.readable_paths, request.traversable_paths)
        for _, _, packed_fd in socket_to_build.recvmsg(1, _socket.CMSG_SPACE(4))[1]:
            supervisor = Supervisor(struct.unpack("i", packed_fd)[0], build_dir, request.rootfs, request.host_name, request.cpu_count, view)
            return handle_syscalls_and_watch_disk_until_build_exits(build_pid, keeper_pidfd, supervisor, request.max_bytes, initial_disk_usage)
        return 1
    finally:
        keeper.kill_all_descendant_processes()


def run(request_path: str) -> None:
    """Runs the build that the request file describes, and exits with its exit code. The Java class `LandlockSandbox` calls this function."""
    os._exit(run_build_in_sandbox(SandboxRequest(request_path)))
