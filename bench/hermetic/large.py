"""Builds large packages with default settings, and compares the built wheels with the published wheels.

    python3 -m bench.hermetic.large FOLDER STEP [PACKAGE...]

The script creates a project in FOLDER for each package, and uses published wheels for the package's dependencies. Run the steps in this order:
  build     Times `asaman sync`, after `asaman lock` has downloaded the compilers and the build dependencies into the cache.
  jobs      Runs the benchmarks of large_jobs.py alternately with the built wheel and with the published wheel.
  uv        Times uv as it builds the package with this machine's compilers. uv reuses cached build dependencies, but no cached wheel.
  rebuild   Builds all the packages again in one `asaman sync`, in another directory and with an empty cache, and compares the hashes.
The script needs python3.15 and uv on PATH. Each step prints a table row for each package, and appends its commands' output to FOLDER/NAME.log.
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

from bench.measure import Figures

SCRIPT_DIR = Path(__file__).resolve().parent
ASAMAN = Path(__file__).resolve().parents[2] / "asaman"
COMPILER_PROCESS_NAMES = {"cc1", "cc1plus", "f951", "lto1", "rustc", "rustc.real"}
RUNS_PER_WHEEL = 5


class CompilerMonitor(threading.Thread):
    """A thread that records the peak number of compiler processes on this machine, and the peak of their total resident memory."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.peak_count = self.peak_megabytes = 0
        self.done = threading.Event()

    def run(self) -> None:
        while not self.done.wait(0.5):
            pages = []
            for process in Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):
                    if (process / "comm").read_text().strip() in COMPILER_PROCESS_NAMES:
                        pages.append(int((process / "statm").read_text().split()[1]))
            self.peak_count = max(self.peak_count, len(pages))
            self.peak_megabytes = max(self.peak_megabytes, sum(pages) * os.sysconf("SC_PAGE_SIZE") // 10**6)


def get_requirement_name(pin: str) -> str:
    return pin.partition("==")[0]


def run_shell_script(project: Path, script: str) -> Figures:
    """Runs a shell script in the directory `project`, and returns its resource usage. Appends the output to a log file next to `project`."""
    project.mkdir(parents=True, exist_ok=True)
    return Figures([(project, ["sh", "-ec", f"exec >>../{project.name}.log 2>&1; set -x; {script}"])])


def measure_build_time_and_compiler_memory(project: Path, script: str) -> str:
    """Runs a shell script, and returns table cells with its result, wall time, CPU time, peak compiler count and peak compiler memory."""
    monitor = CompilerMonitor()
    monitor.start()
    figures = run_shell_script(project, script)
    monitor.done.set()
    result = "failed" if figures.failed else "passed"
    time_cells = f"{figures.wall / 60:.2f} min | {figures.cpu / 60:.1f} min of CPU"
    return f"{result} | {time_cells} | {monitor.peak_count} compilers | {monitor.peak_megabytes} MB"


def create_project_with_pinned_requirements(project: Path, pins: list[str]) -> str:
    """Creates a new project directory, and runs `uv pip compile` on the pins to write its requirements.txt.

    Returns an `--only-binary` option for each dependency, so that asaman builds only the packages in `pins`.
    """
    shutil.rmtree(project, ignore_errors=True)
    run_shell_script(project, f"printf '%s\\n' {' '.join(pins)} | uv pip compile -q --generate-hashes --python python3.15 - -o requirements.txt")
    locked_names = re.findall(r"(?m)^([\w.-]+)==", (project / "requirements.txt").read_text())
    return " ".join(f"--only-binary {name}" for name in locked_names if name not in map(get_requirement_name, pins))


def measure_asaman_build(project: Path, pin: str) -> str:
    options = create_project_with_pinned_requirements(project, [pin])
    run_shell_script(project, f"{ASAMAN} lock requirements.txt --hermetic --python 3.15 {options}; rm requirements.build.toml")
    return measure_build_time_and_compiler_memory(project, f"{ASAMAN} sync --python 3.15 --no-install {options}")


def find_wheel_file_for_requirement(folder: Path, pin: str) -> Path:
    (wheel,) = folder.glob(get_requirement_name(pin).replace("-", "_") + "-*.whl")
    return wheel


def read_unpacked_wheel_size(wheel: Path) -> int:
    with zipfile.ZipFile(wheel) as archive:
        return sum(member.file_size for member in archive.infolist())


def compare_built_wheel_with_published_wheel(project: Path, pin: str) -> str:
    """Returns table cells that compare the built wheel with the published wheel.

    The cells compare the wheels' sizes. For each benchmark in large_jobs.py, they also compare the CPU time of each wheel's fastest run.
    The last cell lists the optional features that only the published wheel has.
    """
    work_dir = project.with_name(project.name + "-jobs")
    run_shell_script(work_dir, f"""uv venv -q --clear --seed --python python3.15 published; uv venv -q --clear --python python3.15 built
        published/bin/pip download -q --no-deps --only-binary :all: -d download {pin}
        uv pip install -q --python published --only-binary :all: -r {project}/requirements.txt
        uv pip install -q --python built --no-index -f {project}/wheels --require-hashes -r {project}/verified-requirements.txt""")
    pythons = [work_dir / variant / "bin/python" for variant in ("built", "published")]
    runs = [
        [json.loads(subprocess.check_output([python, SCRIPT_DIR / "large_jobs.py", get_requirement_name(pin)])) for python in pythons]
        for _ in range(RUNS_PER_WHEEL)
    ]
    built, published = zip(*runs, strict=True)
    ratios = {job: min(run["seconds"][job] for run in built) / min(run["seconds"][job] for run in published) for job in built[0]["seconds"]}
    built_wheel, published_wheel = (
        find_wheel_file_for_requirement(project / "wheels", pin),
        find_wheel_file_for_requirement(work_dir / "download", pin),
    )
    built_size, published_size = built_wheel.stat().st_size, published_wheel.stat().st_size
    return " | ".join([
        f"{built_size / 1e6:.1f} / {published_size / 1e6:.1f} MB = {built_size / published_size:.2f}",
        f"unpacked {read_unpacked_wheel_size(built_wheel) / read_unpacked_wheel_size(published_wheel):.2f}",
        ", ".join(f"{job} {ratio:.2f}" for job, ratio in ratios.items()),
        "lacks " + (", ".join(sorted(set(published[0]["features"]) - set(built[0]["features"]))) or "nothing"),
    ])


def rebuild_wheels_and_compare_hashes(folder: Path, pins: list[str]) -> None:
    """Rebuilds `pins` in one new project with an empty cache. Prints whether each wheel is identical to the one already built in `folder`."""
    project = folder / "rebuild"
    options = create_project_with_pinned_requirements(project, pins)
    cells = measure_build_time_and_compiler_memory(project, f"{ASAMAN} sync --python 3.15 --no-install --cache-dir cache --jobs 8 {options}")
    print(f"| all | rebuild | {cells} |")
    for pin in pins:
        wheels = (find_wheel_file_for_requirement(path / "wheels", pin) for path in (folder / get_requirement_name(pin), project))
        first_hash, rebuild_hash = (hashlib.sha256(wheel.read_bytes()).hexdigest() for wheel in wheels)
        print(f"| {pin} | rebuild | {'same' if first_hash == rebuild_hash else 'differs'} | {rebuild_hash[:12]} |")


def measure_uv_build(project: Path, pin: str) -> str:
    work_dir = project.with_name(project.name + "-uv")
    run_shell_script(work_dir, f"uv venv -q --clear --python python3.15 venv; uv cache clean {get_requirement_name(pin)}")
    return measure_build_time_and_compiler_memory(work_dir, f"uv pip install --python venv --no-deps --no-binary {get_requirement_name(pin)} {pin}")


PER_PACKAGE_STEPS: dict[str, Callable[[Path, str], str]] = {
    "build": measure_asaman_build,
    "jobs": compare_built_wheel_with_published_wheel,
    "uv": measure_uv_build,
}


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.hermetic.large", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("step", choices=[*PER_PACKAGE_STEPS, "rebuild"])
    parser.add_argument("packages", nargs="*", help="names in large.txt, or NAME==VERSION; default: all of large.txt")
    options = parser.parse_args()
    folder = options.folder.resolve()
    pin_by_name = {get_requirement_name(pin): pin for pin in (SCRIPT_DIR / "large.txt").read_text().splitlines() if not pin.startswith("#")}
    pins = [pin_by_name.get(package, package) for package in options.packages or pin_by_name]
    os.environ |= {"XDG_CACHE_HOME": str(folder / "cache"), "UV_PYTHON_DOWNLOADS": "never"}
    if options.step == "rebuild":
        rebuild_wheels_and_compare_hashes(folder, pins)
        return
    for pin in pins:
        print(f"| {pin} | {options.step} | {PER_PACKAGE_STEPS[options.step](folder / get_requirement_name(pin), pin)} |", flush=True)


if __name__ == "__main__":
    main()
