"""Commands and what they take."""

import contextlib
import ctypes
import os
import pathlib
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

PROCESSORS = len(os.sched_getaffinity(0))
PR_SET_CHILD_SUBREAPER = 36
EPOCH = 1309379017
RESULTS = pathlib.Path(__file__).resolve().with_name("results.md")


def used():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def own_seconds(pid: int) -> float:
    """Wait until a process ends, and return the CPU time of its threads without that of its children."""
    os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    with open("/proc/%d/stat" % pid) as file:
        user, system = file.read().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


class Figures:
    """Wall and CPU seconds, and the memory of the largest process, of commands that run side by side."""

    all_failed = 0

    def __init__(self, commands, wide=1, fine=0, **options):
        # A sandbox leaves its processes to whoever waits for them: so none of their time is lost.
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
        self.memory = self.failed = self.own_cpu = 0
        self.fine = fine if callable(fine) else lambda code: code == fine
        self.lock = threading.Lock()
        self.wait_for_rest()
        self.own = set()
        self.over = threading.Event()
        began, before = time.monotonic(), used()
        orphans = threading.Thread(target=self.wait_for_orphans)
        orphans.start()
        with ThreadPoolExecutor(wide) as pool:
            list(pool.map(lambda command: self.run(command, options), commands))
        self.wall = time.monotonic() - began
        self.over.set()
        orphans.join()
        self.wait_for_rest()
        self.cpu = used() - before

    def run(self, command, options):
        folder, words = command if isinstance(command, tuple) else (None, command)
        errors = tempfile.TemporaryFile()
        with self.lock:
            process = subprocess.Popen([str(word) for word in words], cwd=folder, stdin=subprocess.DEVNULL,
                                       stdout=subprocess.DEVNULL, stderr=errors, **options)
            self.own.add(process.pid)
        own_cpu = own_seconds(process.pid)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = status
        with self.lock, errors:
            self.own_cpu += own_cpu
            self.memory = max(self.memory, usage.ru_maxrss / 1024)
            code = os.waitstatus_to_exitcode(status)
            if not self.fine(code):
                self.failed += 1
                Figures.all_failed += 1
                errors.seek(0)
                print("FAILED with exit code %d in %s: %s\n%s" % (
                    code, folder or ".", " ".join(process.args), errors.read()[-2000:].decode(errors="replace")), file=sys.stderr, flush=True)

    def wait_for_orphans(self):
        """Without this thousands of ended processes would be in the way of whoever looks through all."""
        while not self.over.wait(0.2):
            with self.lock, contextlib.suppress(ChildProcessError):
                while (ended := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)) and ended.si_pid not in self.own:
                    os.waitpid(ended.si_pid, 0)

    @staticmethod
    def wait_for_rest():
        try:
            while True:
                os.wait()
        except ChildProcessError:
            pass


def write_section(page: pathlib.Path, section: str) -> None:
    """Replace the section of a page that has the same heading, or add it."""
    old = re.split(r"(?m)^(?=## )", page.read_text()) if page.exists() else []
    sections = {text.partition("\n")[0]: text.strip() for text in [*old, section] if text}
    page.write_text("\n\n".join(sections.values()) + "\n")


def spread(values, digits=2):
    return "%.*f (%.*f-%.*f)" % (digits, statistics.median(values), digits, min(values), digits, max(values))


def in_turn(runs, tools):
    """Each tool once, then each again: what slows the machine down slows all of them."""
    figures = {name: [] for name in tools}
    for run in range(runs):
        for name, measure in tools.items():
            figures[name].append(measure(run))
            print("%-45s wall %6.2f  cpu %6.2f  failed %d" % (name, figures[name][-1].wall, figures[name][-1].cpu,
                                                             figures[name][-1].failed), flush=True)
    return figures


def table(figures, floor=None):
    lines = ["| | wall, s | CPU, s | largest process, MB |" + (" wall to floor | CPU to floor |" if floor else ""),
             "| --- | --- | --- | --- |" + (" --- | --- |" if floor else "")]
    for name, rows in figures.items():
        line = "| %s | %s | %s | %.0f |" % (name, spread([r.wall for r in rows]), spread([r.cpu for r in rows]),
                                            max(r.memory for r in rows))
        if floor:
            ratios = [statistics.median(getattr(r, key) / getattr(f, key) for r, f in zip(rows, figures[floor])) for key in ("wall", "cpu")]
            line += " %.2f | %.2f |" % tuple(ratios)
        failed = sum(r.failed for r in rows)
        lines.append(line.replace("| ", "| (%d of its commands failed) " % failed, 1) if failed else line)
    return "\n".join(lines)
