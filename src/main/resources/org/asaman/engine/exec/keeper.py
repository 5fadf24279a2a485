"""Sees to it that no process of a build is left, whoever is killed. The keeper is the supervisor's parent, and each outlives the other."""

from __future__ import annotations

import _signal as signal  # type: ignore[import-not-found]
import os
import select

import kernel
import leftovers

SET_PARENT_DEATH_SIGNAL, SET_SUBREAPER = 1, 36
EVERY_KIND = 0x40000000
ASAMAN_ENDS = signal.SIGHUP
AWAITED = {signal.SIGCHLD, signal.SIGTERM, ASAMAN_ENDS}


def exit_code(status: int) -> int:
    return os.WEXITSTATUS(status) if os.WIFEXITED(status) else 128 + os.WTERMSIG(status)


def children() -> list[int]:
    try:
        with open(f"/proc/self/task/{os.getpid()}/children") as listed:
            return [int(word) for word in listed.read().split()]
    except FileNotFoundError:  # not every kernel has the list
        return [process for process in kernel.processes() if kernel.parent_of(process) == os.getpid()]


def end_all() -> None:
    """Orphans become children of this process, so it ends those until it has none."""
    while True:
        left = children()
        for child in left:
            os.kill(child, signal.SIGKILL)
        try:
            for child in left or [-1]:
                os.waitpid(child, EVERY_KIND | (0 if left else os.WNOHANG))
        except ChildProcessError:
            return


def keep(supervisor: int, asaman: int, user: int) -> int:
    ended = status = 0
    while not ended and (number := signal.sigwait(AWAITED)) == signal.SIGCHLD:
        ended, status = os.waitpid(supervisor, os.WNOHANG)
    try:
        end_all()
    except PermissionError:  # root lacks CAP_KILL
        os.seteuid(user)
        end_all()
        os.seteuid(0)
    if ASAMAN_ENDS in (number, *signal.sigpending()):
        select.select([asaman], [], [], 2)  # it holds its locks until its last thread has ended
    leftovers.remove()
    return exit_code(status) if ended else 128 + int(number)


def start(user: int) -> int:
    """Forks, and returns in the supervisor only: a descriptor that shows the keeper's end. The keeper stays asaman's user, to get its signals."""
    asaman, keeper = (kernel.call("pidfd_open", process, 0) for process in (os.getppid(), os.getpid()))
    before = signal.pthread_sigmask(signal.SIG_BLOCK, AWAITED)
    kernel.prctl(SET_PARENT_DEATH_SIGNAL, ASAMAN_ENDS)
    kernel.prctl(SET_SUBREAPER, 1)
    if supervisor := os.fork():
        os._exit(keep(supervisor, asaman, user))
    os.close(asaman)
    signal.pthread_sigmask(signal.SIG_SETMASK, before)
    kernel.prctl(SET_SUBREAPER, 1)
    return keeper
