"""Measures the speed of `asaman sync`, and prints Markdown tables.

    python3 -m bench.sync.sync first FOLDER
        Times `asaman sync` in a new project, and `asaman verify wheels`, with empty caches.
        For comparison, uv and pixi also build that project's requirements from source. pixi and python3.15 must be on PATH.
    python3 -m bench.sync.sync pair FOLDER --baseline OTHER_ASAMAN
        Times the first sync of four packages with native code, in turn with another asaman, each time with an empty cache.
    python3 -m bench.sync.sync speed PROJECT
        Times `asaman sync` and `uv sync` in a uv project whose wheels are already built. This replaces the project's .venv.
    python3 -m bench.sync.sync share PROJECT
        Times `asaman sync` as it downloads a uv project's wheels from a local server. The wheels must already be built.
        This replaces the project's .venv and wheels.
    python3 -m bench.sync.sync scale FOLDER
        Times `asaman sync` for 50 and for 500 generated packages.
    python3 -m bench.sync.sync replay CLONE --start CMD
        Checks out each of the last ten commits that changed the lock file, runs `asaman sync`, and runs CMD with .venv activated.
"""

import argparse
import hashlib
import http.server
import os
import re
import shutil
import statistics
import subprocess
import tarfile
import tempfile
import threading
import time
from functools import partial
from pathlib import Path

from bench.hermetic.hermetic import SMALL_NATIVE_REQUIREMENTS
from bench.measure import PROCESSORS, Figures, in_turn, spread, table

CHECKOUT = Path(__file__).resolve().parents[2]
RUNS_PER_COMMAND = 5
# These packages from bench/pure.txt have dependencies, so the speed comparison of asaman, uv and pixi skips them.
# Only pixi would install the dependencies too, which would make the comparison unfair.
PACKAGES_WITH_DEPENDENCIES = {"fastapi", "flask", "httpx", "jinja2", "requests", "rich", "typer"}


class QuietHttpServer(http.server.ThreadingHTTPServer):
    request_queue_size = 100

    def handle_error(self, *_: object) -> None:
        """Suppresses the server's error reports. They are noise, because a client can disconnect without reading a 404 response's body."""


class QuietFileHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def time_recreating_venv_with_empty_cache(project: Path, command: list[str | Path], _run: int) -> Figures:
    """Deletes the project's .venv, and measures how long `command` takes to recreate it with an empty cache."""
    shutil.rmtree(project / ".venv", ignore_errors=True)
    with tempfile.TemporaryDirectory(dir=project.parent) as cache:
        return Figures([(project, [*command, "--cache-dir", cache])])


def measure_command_duration(project: Path, command: list[str | Path], _run: int) -> Figures:
    return Figures([(project, command)])


def format_cpu_time_per_core_of_asaman_subprocesses(asaman_runs: list[Figures], peer_runs: list[Figures]) -> str:
    """Returns a report line that estimates how long asaman would take if its own Java process used no time.

    The estimate is the CPU time of asaman's subprocesses, divided by the number of cores.
    The line also shows the ratio of that estimate to the elapsed time of uv or pixi (`peer_runs`).
    """
    lower_bounds = [(run.cpu - run.own_cpu) / PROCESSORS for run in asaman_runs]
    ratio = statistics.median(lower_bound / run.wall for lower_bound, run in zip(lower_bounds, peer_runs, strict=True))
    return f"asaman's child processes alone: {spread(lower_bounds)} s, {ratio:.2f} x"


def benchmark_asaman_sync_with_empty_cache(asaman: Path, project: Path) -> None:
    """Times `asaman sync` with committed wheels and an empty cache. The baseline is `uv sync`, also with an empty cache."""
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
    cold = {
        "uv sync, empty cache": partial(time_recreating_venv_with_empty_cache, project, [uv, "sync", "--frozen", "--no-dev"]),
        "asaman sync --locked, committed wheels, empty cache": partial(time_recreating_venv_with_empty_cache, project, [asaman, "sync", "--locked"]),
    }
    print(table(in_turn(RUNS_PER_COMMAND, cold), next(iter(cold))))


def benchmark_installing_wheels_from_http_server(asaman: Path, project: Path) -> None:
    """Serves the project's built wheels on localhost, and compares `asaman sync --wheels-from` to `uv sync`."""
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))

    def delete_wheels_dir_then_time_install_command(command: list[str | Path], run: int) -> Figures:
        shutil.rmtree(project / "wheels", ignore_errors=True)
        os.sync()
        return time_recreating_venv_with_empty_cache(project, [*command, "--no-dev", "--no-install-project"], run)

    def time_asaman_startup_uv_install_and_hashing(urls: list[str], _run: int) -> Figures:
        """Times three steps: starting asaman, installing the wheels with uv, and hashing the installed files.

        The total is a lower bound for `asaman sync --wheels-from`, which must do all three to install the wheels at `urls`.
        """
        os.sync()
        with tempfile.TemporaryDirectory(dir=project.parent) as folder:
            steps = [[asaman, "sync", "--help"],
                     [uv, "pip", "install", "--no-cache", "--no-config", "--no-deps", "--python", project / ".venv", "--target", "site", *urls],
                     "find site -type f -exec openssl sha256 {} +".split()]
            return Figures([(folder, command) for command in steps])

    with tempfile.TemporaryDirectory() as served_dir:
        for wheel in project.glob("wheels/*.whl"):
            shutil.copy(wheel, served_dir)
        with QuietHttpServer(("127.0.0.1", 0), partial(QuietFileHandler, directory=served_dir)) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            server_url = f"http://127.0.0.1:{server.server_port}"
            sync_arguments = ["sync", "--locked", "--no-build", f"--wheels-from={server_url}"]
            tools = {"uv sync, empty cache": partial(delete_wheels_dir_then_time_install_command, [uv, "sync", "--frozen"]),
                     "asaman sync --wheels-from, empty cache": partial(delete_wheels_dir_then_time_install_command, [asaman, *sync_arguments]),
                     "the bare steps": partial(time_asaman_startup_uv_install_and_hashing,
                                               [f"{server_url}/{name}" for name in os.listdir(served_dir)])}
            print(table(in_turn(RUNS_PER_COMMAND, tools), next(iter(tools))))
            server.shutdown()


def generate_pixi_toml_for_pinned_packages(pins: dict[str, str], conda_packages: list[str]) -> str:
    """Returns a pixi.toml that makes pixi build the pinned packages from their sdists."""
    return "\n".join([
        '[workspace]\nchannels = ["conda-forge"]\nplatforms = ["linux-64"]\nconda-pypi-map = {}',
        f"[pypi-options]\nno-binary = {list(pins)}",
        '[dependencies]\npython = "3.15.*"',
        *(f'{name} = "*"' for name in conda_packages),
        "[pypi-dependencies]",
        *(f'{name} = "=={version}"' for name, version in pins.items()),
    ])


def measure_command_with_empty_cache(project: Path, command: list[str | Path], paths_to_delete: str, _run: int) -> Figures:
    subprocess.run(["rm", "-rf", "cache", *paths_to_delete.split()], cwd=project, check=True)
    os.sync()
    return Figures([(project, command)], env=os.environ | {"XDG_CACHE_HOME": str(project / "cache")})


def measure_first_sync(asaman: Path, project: Path, run: int) -> Figures:
    outputs = ".venv wheels asaman.toml requirements.build.toml verified-requirements.txt"
    return measure_command_with_empty_cache(project, [asaman, "sync", "--python", "3.15", "--no-hash"], outputs, run)


def compare_first_sync_with_baseline(asaman: Path, folder: Path, baseline: Path, runs: int) -> None:
    """Runs the first sync of two versions of asaman in turn. The table's ratios are the medians of the pairs."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "requirements.txt").write_text(SMALL_NATIVE_REQUIREMENTS)
    programs = {"baseline": baseline, "asaman": asaman}
    for program in programs.values():
        # A checkout builds itself on its first run, which must not count.
        subprocess.run([program, "sync", "--help"], stdout=subprocess.DEVNULL, check=True)
    print(table(in_turn(runs, {name: partial(measure_first_sync, program, folder) for name, program in programs.items()}), "baseline"))


def compare_first_install_time_of_asaman_uv_and_pixi(asaman: Path, folder: Path) -> None:
    """Measures how long asaman, uv and pixi take to build sdists when their caches are empty.

    Each tool builds two sets of sdists: pure Python packages, and packages with native code.
    """
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))

    samples = {
        "pure": ((CHECKOUT / "bench/pure.txt").read_text(), []),
        "small": (SMALL_NATIVE_REQUIREMENTS, ["c-compiler", "libffi", "libpq", "pkg-config"]),
    }
    for sample, (requirements, conda_packages) in samples.items():
        pins = {name: version for name, version in re.findall(r"(?m)^([\w.-]+)==(\S+)", requirements) if name not in PACKAGES_WITH_DEPENDENCIES}
        (project := folder / sample).mkdir(parents=True, exist_ok=True)
        (project / "requirements.txt").write_text("".join(f"{name}=={version}\n" for name, version in pins.items()))
        (project / "pixi").mkdir(exist_ok=True)
        (project / "pixi/pixi.toml").write_text(generate_pixi_toml_for_pinned_packages(pins, conda_packages))
        uv_args = f"pip install --system-certs --no-deps --no-binary {','.join(pins)} -r requirements.txt --python 3.15 --target target"
        figures = in_turn(3, {
            f"{sample}: uv": partial(measure_command_with_empty_cache, project, [uv, *uv_args.split()], "target"),
            f"{sample}: pixi": partial(measure_command_with_empty_cache, project / "pixi", ["pixi", "install"], ".pixi pixi.lock"),
            f"{sample}: asaman sync": partial(measure_first_sync, asaman, project),
            f"{sample}: asaman verify wheels": partial(measure_command_with_empty_cache, project, [asaman, "verify", "wheels"], ""),
        })
        for row in (f"{sample}: uv", f"{sample}: pixi"):
            print(table(figures, row), format_cpu_time_per_core_of_asaman_subprocesses(figures[f"{sample}: asaman sync"], figures[row]), "", sep="\n")


def write_synthetic_sdist(folder: Path, name: str) -> str:
    """Writes an sdist with 30 generated modules into `folder`, and returns a requirements.txt line that pins the sdist by hash."""
    source = folder / f"{name}-1"
    (source / name).mkdir(parents=True)
    for module in ["__init__", *(f"part{number}" for number in range(29))]:
        (source / name / f"{module}.py").write_text(f"NAME = '{name}.{module}'\n" * 100)
    backend = '[build-system]\nrequires = ["flit_core==3.12.0"]\nbuild-backend = "flit_core.buildapi"\n'
    (source / "pyproject.toml").write_text(f'{backend}[project]\nname = "{name}"\nversion = "1"\ndescription = "made up"\n')
    sdist = folder / f"{name}-1.tar.gz"
    with tarfile.open(sdist, "w:gz") as archive:
        archive.add(source, source.name)
    return f"{name}==1 --hash=sha256:{hashlib.sha256(sdist.read_bytes()).hexdigest()}\n"


def benchmark_asaman_sync_with_many_packages(asaman: Path, folder: Path) -> None:
    figures = {}
    for count in (50, 500):
        project = folder / str(count)
        if not project.exists():
            lines = [write_synthetic_sdist(project / "sdists", f"made_up_{count}_{number}") for number in range(count)]
            (project / "requirements.txt").write_text("--find-links sdists\n" + "".join(lines))
            figures[f"{count} packages, first run"] = [measure_command_duration(project, [asaman, "sync"], 0)]
        cold_sync = partial(time_recreating_venv_with_empty_cache, project, [asaman, "sync", "--locked"])
        figures |= in_turn(3, {f"{count} packages, committed wheels, empty cache": cold_sync})
    print(table(figures))


def run_asaman_sync_at_commits_that_change_lock_file(asaman: Path, clone: Path, start_command: str) -> None:
    """Checks out each of the last 11 commits that changed the lock file, and runs `asaman sync` and `start_command` there.

    The oldest commit gets the initial sync. The other ten commits simulate dependency updates.
    """
    def run_command_in_cloned_repository(*command: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=clone, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    lock = next(name for name in ("uv.lock", "poetry.lock", "pdm.lock", "Pipfile.lock", "requirements.txt") if (clone / name).exists())
    rows = ["| commit | new releases | built | seconds | exit code | starts |", "| --- | --- | --- | --- | --- | --- |"]
    for commit in run_command_in_cloned_repository("git", "log", "--first-parent", "--format=%h", "-11", "--", lock).stdout.split()[::-1]:
        run_command_in_cloned_repository("git", "checkout", "--force", commit).check_returncode()
        start_time = time.monotonic()
        sync_result = run_command_in_cloned_repository(asaman, "sync")
        seconds = time.monotonic() - start_time
        start_result = run_command_in_cloned_repository("sh", "-c", f". .venv/bin/activate; {start_command}")
        print(f"## {commit}\n{sync_result.stdout}{start_result.stdout[-500:]}", flush=True)
        new_releases = re.findall(r"(?m)^(?: \+ \S+==|passed  |unchecked  )", sync_result.stdout.partition("updated .venv")[0])
        # Read the wheel counts only from the summary at the end of asaman's output.
        # The output's first line also states the number of cached wheels, so searching all the output would count those twice.
        summary = "".join(re.findall(r"(?ms)^\d+ wheels? for Python .*", sync_result.stdout))
        built_count = sum(map(int, re.findall(r"[:,]\s+(\d+)\s+(?:built|cached)", summary)))
        starts = "no" if start_result.returncode else "yes"
        rows.append(f"| {commit} | {len(new_releases)} | {built_count} | {seconds:.0f} | {sync_result.returncode} | {starts} |")
    print(*rows, sep="\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.sync", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=("first", "pair", "speed", "share", "scale", "replay"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--baseline", type=Path, help="the other asaman, for `pair`")
    parser.add_argument("--runs", type=int, default=RUNS_PER_COMMAND, help="the number of pairs")
    parser.add_argument("--start", default="false", help="a command that starts the application")
    options = parser.parse_args()
    os.environ.pop("VIRTUAL_ENV", None)
    os.environ["UV_PYTHON_DOWNLOADS"] = "never"
    paths = options.asaman.resolve(), options.folder.resolve()
    if options.part == "replay":
        run_asaman_sync_at_commits_that_change_lock_file(*paths, options.start)
    elif options.part == "pair":
        if not options.baseline:
            parser.error("`pair` needs --baseline")
        compare_first_sync_with_baseline(*paths, options.baseline.resolve(), options.runs)
    else:
        {
            "first": compare_first_install_time_of_asaman_uv_and_pixi,
            "speed": benchmark_asaman_sync_with_empty_cache,
            "share": benchmark_installing_wheels_from_http_server,
            "scale": benchmark_asaman_sync_with_many_packages,
        }[options.part](*paths)
