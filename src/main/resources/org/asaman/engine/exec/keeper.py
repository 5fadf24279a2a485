"""Ensures that no process of a build keeps running, even if asaman or one of the sandbox's own processes is killed.

The sandbox runs two processes outside the build. The "supervisor" starts and monitors the build. Its parent, the "keeper", only cleans up.
If either of them is killed, the other one kills the build's processes.
"""

from __future__ import annotations

import _signal as signal  # type: ignore[import-not-found]
import os
import select

import kernel
import leftovers

PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
WAIT_FOR_ALL_CHILD_TYPES = 0x40000000  # Linux calls this waitpid flag __WALL.
ASAMAN_DEATH_SIGNAL = signal.SIGHUP
AWAITED_SIGNALS = {signal.SIGCHLD, signal.SIGTERM, ASAMAN_DEATH_SIGNAL}


def wait_status_to_exit_code(status: int) -> int:
    return os.WEXITSTATUS(status) if os.WIFEXITED(status) else 128 + os.WTERMSIG(status)


def list_child_pids() -> list[int]:
    try:
        with open(f"/proc/self/task/{os.getpid()}/children") as children_file:
            return [int(field) for field in children_file.read().split()]
    except FileNotFoundError:  # Some kernels do not list a process's children in /proc.
        return [pid for pid in kernel.list_pids_of_all_processes() if kernel.read_parent_pid(pid) == os.getpid()]


def kill_all_descendant_processes() -> None:
    """Kills all descendants of this process.

    When a child dies, Linux makes this process the parent of that child's children. So the function kills children until none are left.
    """
    while True:
        child_pids = list_child_pids()
        for child_pid in child_pids:
            os.kill(child_pid, signal.SIGKILL)
        try:
            for child_pid in child_pids or [-1]:
                os.waitpid(child_pid, WAIT_FOR_ALL_CHILD_TYPES | (0 if child_pids else os.WNOHANG))
        except ChildProcessError:
            return


def wait_for_child_then_kill_leftover_build_processes(supervisor_pid: int, asaman_pidfd: int, build_uid: int) -> int:
    """Waits for the build to end, kills its remaining processes, and deletes stale build directories. Returns an exit code.

    The wait ends when the build's supervising process exits, when asaman dies, or when this process receives SIGTERM.
    """
    exited_pid = status = 0
    while not exited_pid and (signal_number := signal.sigwait(AWAITED_SIGNALS)) == signal.SIGCHLD:
        exited_pid, status = os.waitpid(supervisor_pid, os.WNOHANG)
    try:
        kill_all_descendant_processes()
    except PermissionError:  # Without the capability CAP_KILL, root must switch to the build's user to kill that user's processes.
        os.seteuid(build_uid)
        kill_all_descendant_processes()
        os.seteuid(0)
    if ASAMAN_DEATH_SIGNAL in (signal_number, *signal.sigpending()):
        # asaman is dying, but it keeps its build directories locked until its last thread exits.
        # Wait up to two seconds for that exit, because the cleanup below skips locked directories.
        select.select([asaman_pidfd], [], [], 2)
    leftovers.remove_abandoned_build_dirs_from_tmp()
    return wait_status_to_exit_code(status) if exited_pid else 128 + int(signal_number)


def fork_and_run_cleanup_in_parent(build_uid: int) -> int:
    """Forks this process. The child becomes the build's supervisor. The parent becomes the "keeper", which cleans up and never returns.

    In the child, returns a file descriptor that becomes readable when the keeper exits.
    The keeper continues to run as asaman's user, so that it can receive signals from asaman.
    """
    asaman_pidfd, keeper_pidfd = (kernel.syscall("pidfd_open", pid, 0) for pid in (os.getppid(), os.getpid()))
    original_signal_mask = signal.pthread_sigmask(signal.SIG_BLOCK, AWAITED_SIGNALS)
    kernel.prctl(PR_SET_PDEATHSIG, ASAMAN_DEATH_SIGNAL)
    kernel.prctl(PR_SET_CHILD_SUBREAPER, 1)
    if supervisor_pid := os.fork():
        os._exit(wait_for_child_then_kill_leftover_build_processes(supervisor_pid, asaman_pidfd, build_uid))
    os.close(asaman_pidfd)
    signal.pthread_sigmask(signal.SIG_SETMASK, original_signal_mask)
    kernel.prctl(PR_SET_CHILD_SUBREAPER, 1)
    return keeper_pidfd
