"""Builds the newest release of each popular project for Python 3.15 without settings, and builds it again in a second set-up.

    sudo python3 -m bench.sync.top FOLDER --index URL [--list FILE] [--minutes 45] [--skip NAME...]

The first set-up runs `asaman sync` in a new project for each release. It then installs the wheel with the published wheels of its
dependencies, and imports each of its top-level packages without a network. An import may fail only as it does with the published wheel.

The second set-up rebuilds a copy of the project as another user, in another directory, with another sandbox and on one processor.
The script hands that user the same cache, so no file is downloaded twice. The rebuilds do not reuse the cached build.
Builds of under five seconds of processor time share one project, which `asaman stress` rebuilds with two fake clocks.
Those clocks slow down longer builds, so `asaman verify wheels` rebuilds each of them once, with the real clock.

Every user must be able to read FOLDER and asaman's checkout. The script saves each result in FOLDER, and resumes where it stopped.
It prints the tables for docs/reference/popular-packages.md, and the lines for `build-times.txt`.
"""

import argparse
import hashlib
import json
import os
import queue
import re
import shutil
import signal
import subprocess
import threading
import urllib.request
import zipfile
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import tomllib
from packaging.specifiers import SpecifierSet
from packaging.utils import parse_sdist_filename, parse_wheel_filename
from packaging.version import Version

from bench.measure import own_seconds
from bench.sync.packages import CHECKOUT, SCRIPT_DIR

PYTHON = "3.15"
SECOND_USER = 4242
MAX_SECONDS_FOR_FAKE_CLOCKS = 5
MIN_LISTED_SECONDS = 10
IMPORT_EACH = """
import sys
report, sys.stdout = sys.stdout, sys.stderr  # A package may log to stdout, with the time.
for module in sys.argv[1:]:
    try:
        __import__(module)
    except Exception as error:
        print(module, repr(error), file=report)
"""


@dataclass
class Result:
    name: str
    version: str
    hashes: list[str]
    has_machine_code: bool
    outcome: str = ""  # One of: no sdist, not for Linux, too long, failed, built. Is empty before the first build.
    minutes: float = 0  # The time limit of the first build.
    seconds: float = 0  # The processor time of the sync's child processes.
    settings: list[str] = field(default_factory=list)  # The settings that the sync added by itself.
    loads: bool = False
    is_same: bool | None = None

    def save(self, folder: Path) -> None:
        (folder / "results" / f"{self.name}.json").write_text(json.dumps(asdict(self)))


def find_newest_release(index_url: str, name: str) -> Result:
    """Returns the newest final release that allows the Python under test, and is too old to wait.

    Takes a pre-release if the project has no other.
    """
    cutoff = (datetime.now(UTC) - timedelta(days=3)).isoformat()
    request = urllib.request.Request(f"{index_url.rstrip('/')}/{name}/", headers={"Accept": "application/vnd.pypi.simple.v1+json"})
    with urllib.request.urlopen(request) as response:
        files = json.load(response)["files"]
    hashes_by_version: dict[Version, dict[str, str]] = {}
    for file in files:
        try:
            parse = parse_wheel_filename if file["filename"].endswith(".whl") else parse_sdist_filename
            is_fit = not file.get("yanked") and (file.get("upload-time") or "") < cutoff
            if is_fit and f"{PYTHON}.0" in SpecifierSet(file.get("requires-python") or ""):
                hashes_by_version.setdefault(parse(file["filename"])[1], {})[file["filename"]] = file["hashes"]["sha256"]
        except ValueError:  # Old releases have eggs and invalid versions.
            continue
    version = max(hashes_by_version, key=lambda each: (not each.is_prerelease, each))
    hashes = hashes_by_version[version]
    wheels = [file for file in hashes if file.endswith(".whl")]
    result = Result(name, str(version), list(hashes.values()), any(not wheel.endswith("-any.whl") for wheel in wheels))
    if len(wheels) == len(hashes):
        result.outcome = "no sdist"
    elif wheels and not any("linux" in wheel or wheel.endswith("-any.whl") for wheel in wheels):
        result.outcome = "not for Linux"
    return result


def run_logged(command: list[str | Path], project: Path, minutes: float) -> tuple[int | None, float]:
    """Returns the exit code, or None after a timeout, and the processor time of the command's child processes."""
    with (project / "log").open("ab") as log:
        process = subprocess.Popen(command, cwd=project, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    timer = threading.Timer(minutes * 60, os.kill, [process.pid, signal.SIGTERM])
    timer.start()
    own = own_seconds(process.pid)
    timed_out = timer.finished.is_set()
    timer.cancel()
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    return None if timed_out else process.returncode, usage.ru_utime + usage.ru_stime - own


def list_top_level_modules(wheel: Path) -> list[str]:
    """Lists the public modules and packages that are inside no other package. A namespace such as `google` does not count as one."""
    with zipfile.ZipFile(wheel) as archive:
        modules = {match[1] for name in archive.namelist() if (match := re.fullmatch(r"([\w/]+?)(/__init__)?(\.[\w-]+)?\.(py|so)", name))}
    outermost = [module for module in modules if not any(str(parent) in modules for parent in Path(module).parents)]
    depth = min((module.count("/") for module in outermost), default=0)
    names = sorted(module.replace("/", ".") for module in outermost if module.count("/") == depth)
    return [name for name in names if not name.startswith(("_", "test"))] or names


def list_import_errors(requirement: str | Path, modules: list[str], project: Path) -> str | None:
    """Installs a wheel with its dependencies, and returns a line for each import that fails. Returns None after a crash."""
    uv, environment = next(CHECKOUT.glob(".tools/uv-*/uv")), project / "load"
    subprocess.run([uv, "venv", "--quiet", "--clear", "--no-python-downloads", "--python", PYTHON, environment], check=True)
    if run_logged([uv, "pip", "install", "--quiet", "--system-certs", "--no-build", "--python", environment, requirement], project, 10)[0] != 0:
        return None
    offline: list[str | Path] = ["bwrap", "--ro-bind", "/", "/", "--dev", "/dev", "--tmpfs", "/tmp", "--ro-bind", environment, environment]
    command = [*offline, "--unshare-all", environment / "bin/python", "-IB", "-c", IMPORT_EACH, *modules]
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    shutil.rmtree(environment)
    return process.stdout if process.returncode == 0 else None


def check_that_wheel_loads(wheel: Path, result: Result, project: Path) -> bool:
    """An import may fail only as it does with the published wheel, such as for lack of an optional dependency."""
    modules = list_top_level_modules(wheel)
    errors = list_import_errors(wheel, modules, project)
    return errors is not None and (not errors or errors == list_import_errors(f"{result.name}=={result.version}", modules, project))


def sync_new_project(project: Path, results: list[Result], options: argparse.Namespace) -> tuple[int | None, float]:
    shutil.rmtree(project, ignore_errors=True)
    project.mkdir()
    pins = [" ".join([f"{result.name}=={result.version}", *(f"--hash=sha256:{each}" for each in result.hashes)]) for result in results]
    (project / "requirements.txt").write_text("\n".join([*pins, ""]))
    command = [options.asaman, "sync", "--no-install", "--python", PYTHON, "--cache-dir", project.parent / ".cache"]
    return run_logged(command, project, options.minutes)


def build(result: Result, options: argparse.Namespace) -> None:
    project = options.folder / "first" / result.name
    exit_code, result.seconds = sync_new_project(project, [result], options)
    result.outcome, result.minutes = "too long" if exit_code is None else "failed" if exit_code else "built", options.minutes
    if exit_code == 0:
        (wheel,) = project.glob("wheels/*.whl")
        result.settings = [key for table in tomllib.loads((project / "asaman.toml").read_text()).get("packages", {}).values() for key in table]
        result.loads = check_that_wheel_loads(wheel, result, project)


def run_in_second_setup(arguments: list[str], original: Path, processor: int, options: argparse.Namespace) -> list[dict[str, Any]]:
    """Runs asaman on a copy of a project, and returns the entry of each wheel in its JSON report."""
    home = options.folder / "second"
    project = home / f"copy of {original.name}"
    shutil.rmtree(project, ignore_errors=True)
    shutil.copytree(original, project, ignore=shutil.ignore_patterns("log"))
    change_owner(project, SECOND_USER)
    as_second_user = ["setpriv", f"--reuid={SECOND_USER}", f"--regid={SECOND_USER}", "--clear-groups", "env", f"HOME={home}", "PATH=/usr/bin:/bin"]
    command = ["taskset", "--cpu-list", str(processor), *as_second_user, options.asaman, *arguments]
    run_logged([*command, "--sandbox", "unshare", "--json", "report.json", "--cache-dir", home / ".cache"], project, 600)
    report = project / "report.json"
    return json.loads(report.read_text())["wheels"] if report.exists() else []


def rebuild_once(result: Result, processor: int, options: argparse.Namespace) -> None:
    wheels = run_in_second_setup(["verify", "wheels"], options.folder / "first" / result.name, processor, options)
    result.is_same = [wheel["result"] for wheel in wheels] == ["match"]


def rebuild_with_fake_clocks(results: list[Result], project: Path, options: argparse.Namespace) -> None:
    arguments = ["stress", "requirements.txt", "--locked", "--vary", "clock"]
    wheels = run_in_second_setup(arguments, project, min(os.sched_getaffinity(0)), options)
    rebuilt = {wheel["name"]: {each.get("sha256") for each in wheel.get("rebuilds", [])} for wheel in wheels}
    original = {str(parse_wheel_filename(file.name)[0]): hashlib.sha256(file.read_bytes()).hexdigest() for file in project.glob("wheels/*.whl")}
    for result in results:
        result.is_same = result.name in original and rebuilt.get(result.name) == {original[result.name]}
        result.save(options.folder)


def change_owner(path: Path, user: int) -> None:
    subprocess.run(["chown", "-R", f"{user}:{user}", path], check=True)


def hand_over_cache(old_home: Path, new_home: Path, user: int) -> None:
    if (old_home / ".cache").exists():
        change_owner((old_home / ".cache").rename(new_home / ".cache"), user)


def run_on_each_processor(results: list[Result], step: Callable[[Result, int], None], options: argparse.Namespace) -> None:
    free_processors: queue.Queue[int] = queue.Queue()
    for number in os.sched_getaffinity(0):
        free_processors.put(number)

    def run_step(result: Result) -> None:
        processor = free_processors.get()
        try:
            step(result, processor)
        finally:
            free_processors.put(processor)
        result.save(options.folder)
        print(f"{result.name}: {result.outcome}, {result.seconds:.0f} s, loads: {result.loads}, same bytes: {result.is_same}", flush=True)

    with ThreadPoolExecutor(options.jobs) as pool:
        list(pool.map(run_step, results))


def print_tables(results: list[Result]) -> None:
    print("\n| releases | all | tried | build | load | same bytes |\n| --- | ---: | ---: | ---: | ---: | ---: |")
    for label, has_machine_code in (("pure Python", False), ("with machine code", True)):
        group = [result for result in results if result.has_machine_code == has_machine_code]
        outcomes = Counter(result.outcome for result in group)
        loading, same = sum(result.loads for result in group), sum(result.is_same is True for result in group)
        print(f"| {label} | {len(group)} | {outcomes['built'] + outcomes['failed']} | {outcomes['built']} | {loading} | {same} |")
    print("\n| release | result |\n| --- | --- |")
    for result in results:
        remarks = [result.outcome or "skipped"] if result.outcome != "built" else []
        remarks += ["does not load"] * (result.outcome == "built" and not result.loads) + ["differs"] * (result.is_same is False)
        if remarks or result.settings:
            print(f"| {result.name} {result.version} | {', '.join([*remarks, *result.settings])} |")
    print()
    for result in sorted(results, key=lambda each: each.name):
        if result.outcome == "built" and result.has_machine_code and result.seconds >= MIN_LISTED_SECONDS:
            print(result.name, round(result.seconds))


def main(options: argparse.Namespace) -> None:
    first, second = options.folder / "first", options.folder / "second"
    for directory in (first, second, options.folder / "results"):
        directory.mkdir(parents=True, exist_ok=True)
    os.chown(second, SECOND_USER, SECOND_USER)

    def load_or_find(name: str) -> Result:
        file = options.folder / "results" / f"{name}.json"
        result = Result(**json.loads(file.read_text())) if file.exists() else find_newest_release(options.index, name)
        result.save(options.folder)
        return result

    with ThreadPoolExecutor(8) as pool:
        results = list(pool.map(load_or_find, re.findall(r"(?m)^[\w.-]+", options.list.read_text())))
    selected = [result for result in results if result.name not in options.skip]
    unbuilt = [each for each in selected if not each.outcome or (each.outcome == "too long" and each.minutes < options.minutes)]
    hand_over_cache(second, first, os.getuid())
    run_on_each_processor(unbuilt, lambda result, _: build(result, options), options)
    untested = sorted((each for each in selected if each.outcome == "built" and each.is_same is None), key=lambda each: -each.seconds)
    quick, shared_project = [each for each in untested if each.seconds < MAX_SECONDS_FOR_FAKE_CLOCKS], first / "quick builds"
    if quick:
        sync_new_project(shared_project, quick, options)
    hand_over_cache(first, second, SECOND_USER)
    slow = [each for each in untested if each not in quick]
    run_on_each_processor(slow, lambda result, processor: rebuild_once(result, processor, options), options)
    if quick:
        rebuild_with_fake_clocks(quick, shared_project, options)
    print_tables(results)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.top", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=lambda text: Path(text).resolve())
    parser.add_argument("--index", required=True, help="the address of the package index that asaman uses")
    parser.add_argument("--list", type=Path, default=SCRIPT_DIR / "top.txt")
    parser.add_argument("--minutes", type=float, default=45, help="gives up a first build after this time")
    parser.add_argument("--skip", nargs="*", default=[], metavar="NAME", help="leaves these projects for a later run")
    parser.add_argument("--jobs", type=int, default=1, help="how many releases to build at once")
    parser.add_argument("--asaman", type=lambda text: Path(text).resolve(), default=CHECKOUT / "asaman")
    main(parser.parse_args())
