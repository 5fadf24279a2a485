#!/usr/bin/env python3
"""Builds large packages with no setting, and compares them with their published wheels.

Each package is a project of its own in FOLDER, whose dependencies are taken as published. The steps, in their order:
  build     `asaman sync`, after `asaman lock` has filled the cache with the toolchain and the build tools
  jobs      the jobs of large_jobs.py with the built and the published wheel, in turn
  uv        uv builds the package with this machine's compilers. Its cache keeps only the build tools of an earlier run
  rebuild   one `asaman sync` of all the packages together, at another path and with an empty cache
It needs python3.14 and uv on PATH. Each step prints a row for each package, and its output goes to FOLDER/NAME.log.
"""

import argparse
import contextlib
import hashlib
import json
import os
import re
import shutil
import subprocess
import threading
import zipfile
from collections.abc import Callable
from pathlib import Path

from measure import Figures

BENCH = Path(__file__).resolve().parent
ASAMAN = BENCH.parent / "asaman"
COMPILERS = {"cc1", "cc1plus", "f951", "lto1", "rustc", "rustc.real"}
ROUNDS = 5


class CompilerWatch(threading.Thread):
    """The most compilers that ran at once on this machine, and the most memory that they had together."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.count = self.megabytes = 0
        self.done = threading.Event()

    def run(self) -> None:
        while not self.done.wait(0.5):
            pages = []
            for process in Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):
                    if (process / "comm").read_text().strip() in COMPILERS:
                        pages.append(int((process / "statm").read_text().split()[1]))
            self.count = max(self.count, len(pages))
            self.megabytes = max(self.megabytes, sum(pages) * os.sysconf("SC_PAGE_SIZE") // 10**6)


def name_of(pin: str) -> str:
    return pin.partition("==")[0]


def shell(project: Path, script: str) -> Figures:
    project.mkdir(parents=True, exist_ok=True)
    return Figures([(project, ["sh", "-ec", f"exec >>../{project.name}.log 2>&1; set -x; {script}"])])


def timed(project: Path, script: str) -> str:
    watch = CompilerWatch()
    watch.start()
    figures = shell(project, script)
    watch.done.set()
    result = "failed" if figures.failed else "passed"
    return f"{result} | {figures.wall / 60:.2f} min | {figures.cpu / 60:.1f} min of CPU | {watch.count} compilers | {watch.megabytes} MB"


def new_project(project: Path, pins: list[str]) -> str:
    """Returns the options that take all other packages as published."""
    shutil.rmtree(project, ignore_errors=True)
    shell(project, f"printf '%s\\n' {' '.join(pins)} | uv pip compile -q --generate-hashes --python python3.14 - -o requirements.txt")
    locked = re.findall(r"(?m)^([\w.-]+)==", (project / "requirements.txt").read_text())
    return " ".join(f"--only-binary {name}" for name in locked if name not in map(name_of, pins))


def build(project: Path, pin: str) -> str:
    options = new_project(project, [pin])
    shell(project, f"{ASAMAN} lock requirements.txt --hermetic --python 3.14 {options}; rm requirements.build.toml")
    return timed(project, f"{ASAMAN} sync --python 3.14 --no-install {options}")


def wheel_in(folder: Path, pin: str) -> Path:
    (wheel,) = folder.glob(name_of(pin).replace("-", "_") + "-*.whl")
    return wheel


def unpacked_size(wheel: Path) -> int:
    with zipfile.ZipFile(wheel) as archive:
        return sum(member.file_size for member in archive.infolist())


def jobs(project: Path, pin: str) -> str:
    """The ratio of the best CPU times for each job, and the features that only the published wheel has."""
    trial = project.with_name(project.name + "-jobs")
    shell(trial, f"""uv venv -q --clear --seed --python python3.14 published; uv venv -q --clear --python python3.14 built
        published/bin/pip download -q --no-deps --only-binary :all: -d download {pin}
        uv pip install -q --python published --only-binary :all: -r {project}/requirements.txt
        uv pip install -q --python built --no-index -f {project}/wheels --require-hashes -r {project}/verified-requirements.txt""")
    runs = [
        [json.loads(subprocess.check_output([trial / side / "bin/python", BENCH / "large_jobs.py", name_of(pin)])) for side in ("built", "published")]
        for _ in range(ROUNDS)
    ]
    built, published = zip(*runs, strict=True)
    ratios = {job: min(run["seconds"][job] for run in built) / min(run["seconds"][job] for run in published) for job in built[0]["seconds"]}
    ours, theirs = wheel_in(project / "wheels", pin), wheel_in(trial / "download", pin)
    return " | ".join([
        f"{ours.stat().st_size / 1e6:.1f} / {theirs.stat().st_size / 1e6:.1f} MB = {ours.stat().st_size / theirs.stat().st_size:.2f}",
        f"unpacked {unpacked_size(ours) / unpacked_size(theirs):.2f}",
        ", ".join(f"{job} {ratio:.2f}" for job, ratio in ratios.items()),
        "lacks " + (", ".join(sorted(set(published[0]["features"]) - set(built[0]["features"]))) or "nothing"),
    ])


def rebuild(folder: Path, pins: list[str]) -> None:
    project = folder / "rebuild"
    options = new_project(project, pins)
    print(f"| all | rebuild | {timed(project, f'{ASAMAN} sync --python 3.14 --no-install --cache-dir cache --jobs 8 {options}')} |")
    for pin in pins:
        first, second = (hashlib.sha256(wheel_in(path / "wheels", pin).read_bytes()).hexdigest() for path in (folder / name_of(pin), project))
        print(f"| {pin} | rebuild | {'same' if first == second else 'differs'} | {second[:12]} |")


def uv(project: Path, pin: str) -> str:
    trial = project.with_name(project.name + "-uv")
    shell(trial, f"uv venv -q --clear --python python3.14 venv; uv cache clean {name_of(pin)}")
    return timed(trial, f"uv pip install --python venv --no-deps --no-binary {name_of(pin)} {pin}")


STEPS: dict[str, Callable[[Path, str], str]] = {step.__name__: step for step in (build, jobs, uv)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("step", choices=[*STEPS, "rebuild"])
    parser.add_argument("packages", nargs="*", help="names in large.txt, or NAME==VERSION; default: all of large.txt")
    options = parser.parse_args()
    folder = options.folder.resolve()
    listed = {name_of(pin): pin for pin in (BENCH / "large.txt").read_text().splitlines() if not pin.startswith("#")}
    pins = [listed.get(package, package) for package in options.packages or listed]
    os.environ |= {"XDG_CACHE_HOME": str(folder / "cache"), "UV_PYTHON_DOWNLOADS": "never"}
    if options.step == "rebuild":
        rebuild(folder, pins)
        return
    for pin in pins:
        print(f"| {pin} | {options.step} | {STEPS[options.step](folder / name_of(pin), pin)} |", flush=True)


if __name__ == "__main__":
    main()
