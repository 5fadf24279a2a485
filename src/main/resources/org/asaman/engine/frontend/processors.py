"""Runs jobs in forked processes, on as many processors as asaman grants this build. `variant.py` runs this file.

asaman divides the processors among the builds of a run. Whenever this build's share changes, asaman writes it to the standard input
as one byte. A build that gets no byte, such as one on a build server or with `--keep-failed`, uses every processor
for which it has memory.

This file is an input of builds. A change must not alter the wheels of a released revision of the build rules.
"""

import mmap
import os
import select
import sys

TYPE_CHECKING = False  # Importing `typing` would slow down every build.
if TYPE_CHECKING:
    from typing import Callable

COMPILER_MEMORY_BYTES = 900 << 20


class ProcessorShare:
    def __init__(self) -> None:
        """Takes over the standard input, so that the package's build finds it empty."""
        empty = os.open(os.devnull, os.O_RDONLY)
        self.updates = [os.dup(0)]
        os.dup2(empty, 0)
        memory_bytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
        self.limit = max(1, min(len(os.sched_getaffinity(0)), memory_bytes // COMPILER_MEMORY_BYTES))
        # Each hook of the backend runs in its own process. They share this byte, as only one of them can read an update.
        self.granted = mmap.mmap(-1, 1)

    def run_all(self, jobs: "list[Callable[[], bool]]", stops_after_failure: bool = True) -> "list[bool | None]":
        """Starts the jobs in order, each in a fork of this process.

        Returns whether each job succeeded, or None for one that did not start.
        """
        sys.stdout.flush()
        sys.stderr.flush()
        results: list[bool | None] = [None] * len(jobs)
        running: dict[int, tuple[int, int]] = {}  # Maps a pipe that closes when a job ends to the job's index and process ID.
        started = 0

        def has_next() -> bool:
            return started < len(jobs) and not (stops_after_failure and False in results)

        while running or has_next():
            can_start = has_next() and len(running) < min(self.limit, self.granted[0] or self.limit)
            ready = select.select([*self.updates, *running], [], [], 0 if can_start else None)[0]
            for pipe in ready:
                if pipe in running:
                    index, process_id = running.pop(pipe)
                    results[index] = os.waitpid(process_id, 0)[1] == 0
                    os.close(pipe)
                else:
                    self.read_update(pipe)
            if can_start and not ready:
                pipe, process_id = start_in_fork(jobs[started])
                running[pipe] = (started, process_id)
                started += 1
        return results

    def read_update(self, pipe: int) -> None:
        shares = os.read(pipe, 1 << 16)
        if shares:
            self.granted[0] = shares[-1]
        else:
            self.updates.clear()


def start_in_fork(job: "Callable[[], bool]") -> "tuple[int, int]":
    """Returns a pipe that closes when the job ends, and the job's process ID."""
    reader, writer = os.pipe()
    process_id = os.fork()
    if process_id == 0:
        exit_code = 1
        try:
            exit_code = 0 if job() else 1
            sys.stdout.flush()
            sys.stderr.flush()
        finally:
            os._exit(exit_code)
    os.close(writer)
    return reader, process_id
