"""The four speed goals of builds, each beside its yardstick: the default part of run.py. Its --released adds a row for verify."""

import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import projects
from builds import Builds
from measure import EPOCH, PROCESSORS, Figures, in_turn, spread

# The packages of the two default lists whose wheels hold machine code.
NATIVE = {"charset-normalizer", "greenlet", "markupsafe", "msgpack", "propcache", "pydantic-core", "pyyaml", "rpds-py", "sqlalchemy", "wrapt"}
PASSING = ["match", "repacked", "equivalent", "compiled"]  # the best one first

Runs = dict[str, list[Figures]]


@dataclass
class Row:
    what: str
    goal: str
    measured: str
    met: bool
    runs: Runs
    note: str = ""

    def line(self) -> str:
        failed = sum(run.failed for runs in self.runs.values() for run in runs)
        verdict = f"**invalid: {failed} of its commands failed**" if failed else "yes" if self.met else "no"
        return f"| {self.what} | {self.goal} | {self.measured} | {verdict if self.runs else ''} |"


def pure(requirements: Path, copy: Path) -> Path:
    """Copy a file of pinned requirements without the packages that have machine code."""
    lines = requirements.read_text().replace("\\\n", " ").splitlines(keepends=True)
    copy.write_text("".join(line for line in lines if re.match(r"\w", line) and line.partition("==")[0] not in NATIVE))
    return copy


def walls(runs: Runs) -> list[float]:
    return [statistics.median(run.wall for run in each) for each in runs.values()]


def count_files(folder: Path) -> int:
    return sum(len(files) for _, _, files in os.walk(folder))


def results(report: Path) -> dict[str, str]:
    return {wheel["name"]: wheel["result"] for wheel in json.loads(report.read_text())["wheels"]} if report.exists() else {}


def worse(before: dict[str, str], now: dict[str, str]) -> list[str]:
    """List the results that changed for the worse. A change between two failing results counts too."""
    changes = []
    for name, old in before.items():
        new = now.get(name, "missing")
        better = PASSING[: PASSING.index(old)] if old in PASSING else PASSING
        if new != old and new not in better:
            changes.append(f"{name} went from `{old}` to `{new}`")
    return changes


def totals(found: dict[str, str]) -> str:
    return ", ".join(f"{count} `{result}`" for result, count in Counter(found.values()).most_common()) or "no results"


def page(rows: list[Row]) -> str:
    lines = ["| | goal | measured | met |", "| --- | --- | --- | --- |", *(row.line() for row in rows)]
    lines += ["", "| | runs | wall, s | CPU, s | asaman's own share of the CPU | largest process, MB |", "| --- " * 6 + "|"]
    for row in rows:
        for name, runs in row.runs.items():
            share = f"{statistics.median(run.own_cpu / run.cpu for run in runs):.1%}" if "asaman" in name else ""
            wall, cpu = spread([run.wall for run in runs]), spread([run.cpu for run in runs])
            lines.append(f"| {name} | {len(runs)} | {wall} | {cpu} | {share} | {max(run.memory for run in runs):.0f} |")
    lines += ["", "- asaman's own share is the CPU time of its Java process, against that of all processes."]
    return "\n".join(lines + [f"- {row.note}" for row in rows if row.note])


class Goals:
    def __init__(self, work: Path, asaman: Path, tool: Callable[[str], Path], requirements: Path, runs: int) -> None:
        self.work, self.asaman, self.uv, self.runs = work, asaman, tool("uv"), runs
        self.sdists = work / "sdists"
        self.sdists.mkdir(parents=True)
        self.requirements = pure(requirements, work / "build.txt")
        self.builds = Builds(SimpleNamespace(work=work, asaman=asaman, tool=tool), self.requirements)
        for sdist in self.builds.sdists:
            shutil.copy(sdist, self.sdists)

    def pages(self, released: Path | None, to_verify: Path, few: int) -> Iterator[str]:
        """Yield the page after each row."""
        rows = []
        compared: list[Callable[[], Row]] = [partial(self.verify, released, to_verify)] if released else []
        measures: list[Callable[[], Row]] = [self.cold, self.warm, self.unchanged, *compared, partial(self.many, few)]
        for measure in measures:
            rows.append(measure())
            yield page(rows)

    def build(self, *options: object, cache: int = 0) -> Figures:
        return Figures([(self.work, [self.asaman, "-q", "--python", sys.executable, "--cache-dir", f"cache-{cache}", *options])])

    def uv_build(self, run: int) -> Figures:
        command = [self.uv, "build", "--wheel", "-q", "--no-config", "--python", sys.executable, "--cache-dir", f"uv-{run}", "-o", f"uv-wheels-{run}"]
        return Figures([(self.work, [*command, sdist]) for sdist in self.builds.sdists], PROCESSORS)

    def cold(self) -> Row:
        runs = in_turn(self.runs, {
            "empty cache: asaman": lambda run: self.build("-d", self.sdists, "-o", f"wheels-{run}", cache=run),
            "empty cache: `uv build`": self.uv_build,
        })
        ours, theirs = walls(runs)
        note = (f"The first three goals build {len(self.builds.sdists)} pure sdists from disk. After the first run, asaman's cache holds "
                f"{count_files(self.work / 'cache-0'):,} files, and uv's holds {count_files(self.work / 'uv-0'):,}.")
        what = f"empty cache, speed against `uv build`, {PROCESSORS} at a time"
        return Row(what, "at least 1.3 x", f"{theirs / ours:.2f} x", theirs / ours >= 1.3, runs, note)

    def warm(self) -> Row:
        # One uncounted run compiles what the backends import. That is quicker than compiling all modules.
        self.builds.prepare(compiled=False)
        self.builds.floor(0, env=dict(os.environ, PYTHONDONTWRITEBYTECODE=""))
        runs = in_turn(self.runs, {
            "environments at hand: asaman": lambda run: self.build("-d", self.sdists, "--sde", EPOCH + 1 + run),
            "environments at hand: the bare backends": self.builds.floor,
        })
        ours, bare = walls(runs)
        note = (f"The bare backends run `build_wheel` on unpacked sources, with the same build tools and no sandbox, {PROCESSORS} at a time. "
                "Their sources keep bytecode and `.egg-info` between runs. asaman starts each build from the sdist.")
        return Row("environments at hand, time against the bare backends", "at most 1.4 x", f"{ours / bare:.2f} x", ours / bare <= 1.4, runs, note)

    def unchanged(self) -> Row:
        commands: dict[str, Callable[[int], Figures]] = {
            "nothing changed: `asaman -d`": lambda _: self.build("-d", self.sdists, "-o", "of-folder"),
            "nothing changed: `asaman -r`": lambda _: self.build("-r", self.requirements, "-o", "of-file"),
            "`asaman --help`": lambda _: Figures([[self.asaman, "--help"]]),
        }
        for command in commands.values():
            command(0)
        time.sleep(2)  # asaman reads a file again while it is younger than this
        runs = in_turn(self.runs, commands)
        folder, file, start = walls(runs)
        measured = f"{folder / start:.2f} x with `-d`, {file / start:.2f} x with `-r`"
        return Row("nothing changed, time against `asaman --help`", "at most 2 x", measured, max(folder, file) <= 2 * start, runs)

    def verify(self, released: Path, requirements: Path) -> Row:
        file = pure(requirements, self.work / "verify.txt")
        what = f"`verify` of the {len(file.read_text().splitlines())} pure packages of `{requirements.name}`, empty cache, speed against the release"
        goal = "at least 2 x, no worse result"
        subprocess.run([released, "--version"], check=True)  # a checkout compiles itself on its first start

        def run(program: Path, name: str) -> Figures:
            command = [program, "verify", "-q", file, "--cache-dir", name, "--json", f"{name}.json"]
            # Exit code 1 with a report means that a wheel did not pass. That is a result.
            return Figures([(self.work, command)], fine=lambda code: code in (0, 1) and (self.work / f"{name}.json").exists())

        runs = in_turn(1, {
            "`verify`: the released asaman": lambda _: run(released, "before"),
            "`verify`: asaman": lambda _: run(self.asaman, "now"),
        })
        old, new = walls(runs)
        before, now = results(self.work / "before.json"), results(self.work / "now.json")
        changes = worse(before, now)
        measured = f"{old / new:.2f} x, {', '.join(changes) or 'no worse result'}"
        return Row(what, goal, measured, old / new >= 2 and not changes, runs, f"`verify` gives {totals(now)}. The release gives {totals(before)}.")

    def many(self, few: int) -> Row:
        lines = projects.write_index(self.work / "index", 10 * few)
        with projects.served(self.work / "index") as url:

            def run(count: int) -> Figures:
                folder = self.work / f"many-{count}"
                folder.mkdir()
                (folder / "r.txt").write_text("".join(lines[:count]))
                return Figures([(folder, [self.asaman, "-q", "-i", url, "--exclude-newer", "2025-01-01", "--cache-dir", "cache", "-r", "r.txt"])])

            runs = in_turn(1, {f"{few:,} packages: asaman": lambda _: run(few), f"{10 * few:,} packages: asaman": lambda _: run(10 * few)})
        small, large = walls(runs)
        memory = max(each[0].memory for each in runs.values())
        return Row(f"{10 * few:,} packages, time against {few:,}", "at most 10 x, 300 MB", f"{large / small:.2f} x, {memory:.0f} MB",
                   large <= 10 * small and memory <= 300, runs, "The last goal builds tiny generated packages from a local index.")
