"""Checks whether `asaman build` meets its speed goals. bench/run.py runs these benchmarks by default.

The benchmarks cover four cases: the cache is empty, the build environments are cached, nothing has changed, and there are many packages.
With `bench/run.py --released`, this module also compares `asaman verify` with a released version of asaman.
"""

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

# These packages from examples/requirements.txt and bench/web-app.txt contain machine code.
# The benchmarks skip them, and measure only pure Python packages.
NATIVE_PACKAGES = {
    "charset-normalizer", "greenlet", "markupsafe", "msgpack", "propcache", "pydantic-core", "pyyaml", "rpds-py", "sqlalchemy", "wrapt",
}
# A wheel passes `asaman verify` with any of these results. They are ordered from best to worst.
PASSING_RESULTS = ["match", "repacked", "equivalent", "compiled"]

RunsByCommand = dict[str, list[Figures]]


@dataclass
class GoalResult:
    description: str
    goal: str
    measured: str
    met: bool
    runs: RunsByCommand
    note: str = ""

    def format_as_markdown_table_row(self) -> str:
        failed = sum(run.failed for runs in self.runs.values() for run in runs)
        verdict = f"**invalid: {failed} of its commands failed**" if failed else "yes" if self.met else "no"
        return f"| {self.description} | {self.goal} | {self.measured} | {verdict if self.runs else ''} |"


def copy_pure_python_requirements(requirements: Path, destination: Path) -> Path:
    """Copies a file of pinned requirements to `destination`, omitting the packages that contain machine code. Returns `destination`."""
    lines = requirements.read_text().replace("\\\n", " ").splitlines(keepends=True)
    destination.write_text("".join(line for line in lines if re.match(r"\w", line) and line.partition("==")[0] not in NATIVE_PACKAGES))
    return destination


def get_median_wall_times(runs: RunsByCommand) -> list[float]:
    return [statistics.median(run.wall for run in command_runs) for command_runs in runs.values()]


def count_files_in_directory_tree(folder: Path) -> int:
    return sum(len(files) for _, _, files in os.walk(folder))


def read_results_from_verify_report(report: Path) -> dict[str, str]:
    return {wheel["name"]: wheel["result"] for wheel in json.loads(report.read_text())["wheels"]} if report.exists() else {}


def list_packages_whose_verify_result_got_worse(before: dict[str, str], now: dict[str, str]) -> list[str]:
    """Returns a message for each package whose `asaman verify` result got worse, or changed from one kind of failure to another."""
    changes = []
    for name, old in before.items():
        new = now.get(name, "missing")
        better = PASSING_RESULTS[: PASSING_RESULTS.index(old)] if old in PASSING_RESULTS else PASSING_RESULTS
        if new != old and new not in better:
            changes.append(f"{name} went from `{old}` to `{new}`")
    return changes


def format_package_count_per_verify_result(results: dict[str, str]) -> str:
    return ", ".join(f"{count} `{result}`" for result, count in Counter(results.values()).most_common()) or "no results"


def format_benchmark_results_as_markdown(rows: list[GoalResult]) -> str:
    lines = ["| | goal | measured | met |", "| --- | --- | --- | --- |", *(row.format_as_markdown_table_row() for row in rows)]
    lines += ["", "| | runs | wall, s | CPU, s | asaman's own share of the CPU | largest process, MB |", "| --- " * 6 + "|"]
    for row in rows:
        for name, runs in row.runs.items():
            share = f"{statistics.median(run.own_cpu / run.cpu for run in runs):.1%}" if "asaman" in name else ""
            wall, cpu = spread([run.wall for run in runs]), spread([run.cpu for run in runs])
            lines.append(f"| {name} | {len(runs)} | {wall} | {cpu} | {share} | {max(run.memory for run in runs):.0f} |")
    lines += ["", "- asaman's own share is the CPU time of its Java process, against that of all processes."]
    return "\n".join(lines + [f"- {row.note}" for row in rows if row.note])


class Goals:
    """Runs the benchmark for each of asaman's speed goals, and compares the result with the goal."""

    def __init__(self, work: Path, asaman: Path, tool: Callable[[str], Path], requirements: Path, runs: int) -> None:
        self.work, self.asaman, self.uv, self.runs = work, asaman, tool("uv"), runs
        self.sdists = work / "sdists"
        self.sdists.mkdir(parents=True)
        self.requirements = copy_pure_python_requirements(requirements, work / "build.txt")
        self.builds = Builds(SimpleNamespace(work=work, asaman=asaman, tool=tool), self.requirements)
        for sdist in self.builds.sdists:
            shutil.copy(sdist, self.sdists)

    def pages(self, released: Path | None, to_verify: Path, package_count: int) -> Iterator[str]:
        """Measures the speed goals one by one. After each goal, yields a Markdown report of all results so far."""
        rows = []
        verify_goal: list[Callable[[], GoalResult]] = (
            [partial(self.compare_verify_speed_with_released_asaman, released, to_verify)] if released else []
        )
        measures: list[Callable[[], GoalResult]] = [
            self.compare_cold_cache_build_time_with_uv, self.compare_build_time_with_direct_backend_calls,
            self.measure_build_when_wheels_are_up_to_date, *verify_goal,
            partial(self.measure_build_time_by_package_count, package_count),
        ]
        for measure in measures:
            rows.append(measure())
            yield format_benchmark_results_as_markdown(rows)

    def measure_asaman_build(self, *options: object, cache: int = 0) -> Figures:
        return Figures([(self.work, [self.asaman, "-q", "--python", sys.executable, "--cache-dir", f"cache-{cache}", *options])])

    def measure_uv_build(self, run: int) -> Figures:
        command = [self.uv, "build", "--wheel", "-q", "--no-config", "--python", sys.executable, "--cache-dir", f"uv-{run}", "-o", f"uv-wheels-{run}"]
        return Figures([(self.work, [*command, sdist]) for sdist in self.builds.sdists], PROCESSORS)

    def compare_cold_cache_build_time_with_uv(self) -> GoalResult:
        """Compares asaman's build time with that of `uv build`, when both start with an empty cache."""
        runs = in_turn(self.runs, {
            "empty cache: asaman": lambda run: self.measure_asaman_build("-d", self.sdists, "-o", f"wheels-{run}", cache=run),
            "empty cache: `uv build`": self.measure_uv_build,
        })
        asaman_seconds, uv_seconds = get_median_wall_times(runs)
        speedup = uv_seconds / asaman_seconds
        note = (f"The first three goals build {len(self.builds.sdists)} pure sdists from disk. After the first run, asaman's cache holds "
                f"{count_files_in_directory_tree(self.work / 'cache-0'):,} files, "
                f"and uv's holds {count_files_in_directory_tree(self.work / 'uv-0'):,}.")
        description = f"empty cache, speed against `uv build`, {PROCESSORS} at a time"
        return GoalResult(description, "at least 1.3 x", f"{speedup:.2f} x", speedup >= 1.3, runs, note)

    def compare_build_time_with_direct_backend_calls(self) -> GoalResult:
        """Measures how long asaman takes to build with cached build environments, compared with calling the build backends directly."""
        self.builds.prepare(compiled=False)
        # Build once before measuring, so that Python writes .pyc files for the modules that the build backends import.
        # The alternative, precompiling all their modules, would take longer.
        self.builds.floor(0, env=dict(os.environ, PYTHONDONTWRITEBYTECODE=""))
        runs = in_turn(self.runs, {
            "environments at hand: asaman": lambda run: self.measure_asaman_build("-d", self.sdists, "--source-date-epoch", EPOCH + 1 + run),
            "environments at hand: the bare backends": self.builds.floor,
        })
        asaman_seconds, backend_seconds = get_median_wall_times(runs)
        ratio = asaman_seconds / backend_seconds
        note = (f"The bare backends run `build_wheel` on unpacked sources, with the same build tools and no sandbox, {PROCESSORS} at a time. "
                "Their sources keep bytecode and `.egg-info` between runs. asaman starts each build from the sdist.")
        return GoalResult("environments at hand, time against the bare backends", "at most 1.4 x", f"{ratio:.2f} x", ratio <= 1.4, runs, note)

    def measure_build_when_wheels_are_up_to_date(self) -> GoalResult:
        """Times a build that has nothing to do, because all its wheels are up to date.

        The baseline is `asaman --help`, which measures only asaman's start-up time.
        """
        commands: dict[str, Callable[[int], Figures]] = {
            "nothing changed: `asaman -d`": lambda _: self.measure_asaman_build("-d", self.sdists, "-o", "of-folder"),
            "nothing changed: `asaman -r`": lambda _: self.measure_asaman_build("-r", self.requirements, "-o", "of-file"),
            "`asaman --help`": lambda _: Figures([[self.asaman, "--help"]]),
        }
        for command in commands.values():
            command(0)
        # Wait until the new files are two seconds old. asaman rereads any newer file, which would slow down the timed runs.
        time.sleep(2)
        runs = in_turn(self.runs, commands)
        directory_seconds, requirements_seconds, help_seconds = get_median_wall_times(runs)
        measured = f"{directory_seconds / help_seconds:.2f} x with `-d`, {requirements_seconds / help_seconds:.2f} x with `-r`"
        met = max(directory_seconds, requirements_seconds) <= 2 * help_seconds
        return GoalResult("nothing changed, time against `asaman --help`", "at most 2 x", measured, met, runs)

    def compare_verify_speed_with_released_asaman(self, released: Path, requirements: Path) -> GoalResult:
        """Runs `asaman verify` with the current asaman and with the older version `released`, and compares their speed and results."""
        file = copy_pure_python_requirements(requirements, self.work / "verify.txt")
        pure_count = len(file.read_text().splitlines())
        description = f"`verify` of the {pure_count} pure packages of `{requirements.name}`, empty cache, speed against the release"
        goal = "at least 2 x, no worse result"
        # Run the older asaman once before measuring. If it is a git checkout, its first run compiles the Java sources.
        subprocess.run([released, "--version"], check=True)

        def time_asaman_verify_command(program: Path, name: str) -> Figures:
            command = [program, "verify", "-q", file, "--cache-dir", name, "--json", f"{name}.json"]
            # Exit code 1 with a report means that a wheel failed verification. asaman still did all its work, so the measurement is valid.
            return Figures([(self.work, command)], fine=lambda code: code in (0, 1) and (self.work / f"{name}.json").exists())

        runs = in_turn(1, {
            "`verify`: the released asaman": lambda _: time_asaman_verify_command(released, "before"),
            "`verify`: asaman": lambda _: time_asaman_verify_command(self.asaman, "now"),
        })
        released_seconds, current_seconds = get_median_wall_times(runs)
        before, now = read_results_from_verify_report(self.work / "before.json"), read_results_from_verify_report(self.work / "now.json")
        regressions = list_packages_whose_verify_result_got_worse(before, now)
        measured = f"{released_seconds / current_seconds:.2f} x, {', '.join(regressions) or 'no worse result'}"
        note = f"`verify` gives {format_package_count_per_verify_result(now)}. The release gives {format_package_count_per_verify_result(before)}."
        return GoalResult(description, goal, measured, released_seconds / current_seconds >= 2 and not regressions, runs, note)

    def measure_build_time_by_package_count(self, package_count: int) -> GoalResult:
        """Compares the time to build `package_count` generated packages with the time to build ten times as many."""
        lines = projects.write_index(self.work / "index", 10 * package_count)
        with projects.served(self.work / "index") as url:

            def measure_build_of_generated_packages(count: int) -> Figures:
                folder = self.work / f"many-{count}"
                folder.mkdir()
                (folder / "r.txt").write_text("".join(lines[:count]))
                return Figures([(folder, [self.asaman, "-q", "-i", url, "--exclude-newer", "2025-01-01", "--cache-dir", "cache", "-r", "r.txt"])])

            runs = in_turn(1, {
                f"{package_count:,} packages: asaman": lambda _: measure_build_of_generated_packages(package_count),
                f"{10 * package_count:,} packages: asaman": lambda _: measure_build_of_generated_packages(10 * package_count),
            })
        small_seconds, large_seconds = get_median_wall_times(runs)
        memory = max(command_runs[0].memory for command_runs in runs.values())
        description = f"{10 * package_count:,} packages, time against {package_count:,}"
        met = large_seconds <= 10 * small_seconds and memory <= 300
        return GoalResult(description, "at most 10 x, 300 MB", f"{large_seconds / small_seconds:.2f} x, {memory:.0f} MB", met, runs,
                          "The last goal builds tiny generated packages from a local index.")
