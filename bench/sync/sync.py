#!/usr/bin/env python3
"""Measures `asaman sync`, and prints tables.

    sync.py first FOLDER             times a first run and its proof with empty caches, beside uv and pixi (on PATH) building the same sdists
    sync.py speed PROJECT            times it in a uv project that is in sync, beside `asaman --help` and `uv sync`; it replaces .venv
    sync.py share PROJECT            times a new checkout of such a project that fetches its wheels from loopback; it replaces wheels too
    sync.py scale FOLDER             times it for 50 and for 500 made-up packages
    sync.py replay CLONE --start CMD checks out the last ten changes of the lock, syncs each, and runs CMD in .venv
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

from hermetic import SMALL
from measure import PROCESSORS, Figures, in_turn, spread, table

CHECKOUT = Path(__file__).resolve().parents[1]
RUNS = 5
# pixi follows dependencies, and pure.txt does not list those of these packages.
NEED_OTHERS = {"fastapi", "flask", "httpx", "jinja2", "requests", "rich", "typer"}


class FileServer(http.server.ThreadingHTTPServer):
    request_queue_size = 100

    def handle_error(self, *_: object) -> None:
        """A client need not read the text of a 404."""


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def from_nothing(project: Path, words: list[str | Path], _run: int) -> Figures:
    """With an empty cache, and without an environment."""
    shutil.rmtree(project / ".venv", ignore_errors=True)
    with tempfile.TemporaryDirectory(dir=project.parent) as cache:
        return Figures([(project, [*words, "--cache-dir", cache])])


def again(project: Path, words: list[str | Path], _run: int) -> Figures:
    return Figures([(project, words)])


def without_java(runs: list[Figures], peer: list[Figures]) -> str:
    """The least time that asaman's child processes need, with all processors busy, and its ratio to the peer's time."""
    floors = [(run.cpu - run.own_cpu) / PROCESSORS for run in runs]
    ratio = statistics.median(floor / run.wall for floor, run in zip(floors, peer, strict=True))
    return f"asaman's child processes alone: {spread(floors)} s, {ratio:.2f} x"


def speed(asaman: Path, project: Path) -> None:
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
    cold = {
        "uv sync, empty cache": partial(from_nothing, project, [uv, "sync", "--frozen", "--no-dev"]),
        "asaman sync --locked, committed wheels, empty cache": partial(from_nothing, project, [asaman, "sync", "--locked"]),
    }
    print(table(in_turn(RUNS, cold), next(iter(cold))))
    again(project, [asaman, "sync"], 0)
    warm = {"asaman --help": partial(again, project, [asaman, "--help"]), "asaman sync, nothing changed": partial(again, project, [asaman, "sync"])}
    print(table(in_turn(RUNS, warm), next(iter(warm))))


def share(asaman: Path, project: Path) -> None:
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))

    def without_wheels(words: list[str | Path], run: int) -> Figures:
        shutil.rmtree(project / "wheels", ignore_errors=True)
        os.sync()
        return from_nothing(project, [*words, "--no-dev", "--no-install-project"], run)

    def bare_steps(urls: list[str], _run: int) -> Figures:
        """Starts asaman, lets uv install every wheel, and hashes the files. That is a floor if the project has no wheel that it skips."""
        os.sync()
        with tempfile.TemporaryDirectory(dir=project.parent) as folder:
            steps = [[asaman, "sync", "--help"],
                     [uv, "pip", "install", "--no-cache", "--no-config", "--no-deps", "--python", project / ".venv", "--target", "site", *urls],
                     "find site -type f -exec openssl sha256 {} +".split()]
            return Figures([(folder, words) for words in steps])

    with tempfile.TemporaryDirectory() as place:
        for wheel in project.glob("wheels/*.whl"):
            shutil.copy(wheel, place)
        with FileServer(("127.0.0.1", 0), partial(QuietFiles, directory=place)) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            address = f"http://127.0.0.1:{server.server_port}"
            fetch = ["sync", "--locked", "--no-build", f"--wheels-from={address}"]
            tools = {"uv sync, empty cache": partial(without_wheels, [uv, "sync", "--frozen"]),
                     "asaman sync --wheels-from, empty cache": partial(without_wheels, [asaman, *fetch]),
                     "the bare steps": partial(bare_steps, [f"{address}/{name}" for name in os.listdir(place)])}
            print(table(in_turn(RUNS, tools), next(iter(tools))))
            server.shutdown()


def pixi_manifest(pins: dict[str, str], conda: list[str]) -> str:
    return "\n".join([
        '[workspace]\nchannels = ["conda-forge"]\nplatforms = ["linux-64"]\nconda-pypi-map = {}',
        f"[pypi-options]\nno-binary = {list(pins)}",
        '[dependencies]\npython = "3.11.*"',
        *(f'{name} = "*"' for name in conda),
        "[pypi-dependencies]",
        *(f'{name} = "=={version}"' for name, version in pins.items()),
    ])


def first(asaman: Path, folder: Path) -> None:
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))

    def measure(project: Path, words: list[str | Path], removed: str, _run: int) -> Figures:
        subprocess.run(["rm", "-rf", "cache", *removed.split()], cwd=project, check=True)
        os.sync()
        return Figures([(project, words)], env=os.environ | {"XDG_CACHE_HOME": str(project / "cache")})

    samples = {"pure": ((CHECKOUT / "bench/pure.txt").read_text(), []), "small": (SMALL, ["c-compiler", "libffi", "libpq", "pkg-config"])}
    for sample, (requirements, conda) in samples.items():
        pins = {name: version for name, version in re.findall(r"(?m)^([\w.-]+)==(\S+)", requirements) if name not in NEED_OTHERS}
        (project := folder / sample).mkdir(parents=True, exist_ok=True)
        (project / "requirements.txt").write_text("".join(f"{name}=={version}\n" for name, version in pins.items()))
        (project / "pixi").mkdir(exist_ok=True)
        (project / "pixi/pixi.toml").write_text(pixi_manifest(pins, conda))
        peer = f"pip install --native-tls --no-deps --no-binary {','.join(pins)} -r requirements.txt --python /usr/bin/python3 --target target"
        made = ".venv wheels asaman.toml requirements.build.toml verified-requirements.txt"
        figures = in_turn(3, {
            f"{sample}: uv": partial(measure, project, [uv, *peer.split()], "target"),
            f"{sample}: pixi": partial(measure, project / "pixi", ["pixi", "install"], ".pixi pixi.lock"),
            f"{sample}: asaman sync": partial(measure, project, [asaman, "sync", "--python", "3.11", "--no-hash"], made),
            f"{sample}: asaman verify wheels": partial(measure, project, [asaman, "verify", "wheels"], ""),
        })
        for row in (f"{sample}: uv", f"{sample}: pixi"):
            print(table(figures, row), without_java(figures[f"{sample}: asaman sync"], figures[row]), "", sep="\n")


def made_up(folder: Path, name: str) -> str:
    """Writes an sdist with 30 modules, and returns its requirement."""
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


def scale(asaman: Path, folder: Path) -> None:
    figures = {}
    for count in (50, 500):
        project = folder / str(count)
        if not project.exists():
            lines = [made_up(project / "sdists", f"made_up_{count}_{number}") for number in range(count)]
            (project / "requirements.txt").write_text("--find-links sdists\n" + "".join(lines))
            figures[f"{count} packages, first run"] = [again(project, [asaman, "sync"], 0)]
        figures |= in_turn(3, {f"{count} packages, committed wheels, empty cache": partial(from_nothing, project, [asaman, "sync", "--locked"])})
        again(project, [asaman, "sync"], 0)
        figures |= in_turn(3, {f"{count} packages, nothing changed": partial(again, project, [asaman, "sync"])})
    print(table(figures))


def replay(asaman: Path, clone: Path, start: str) -> None:
    def run(*words: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(words, cwd=clone, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    lock = next(name for name in ("uv.lock", "poetry.lock", "pdm.lock", "Pipfile.lock", "requirements.txt") if (clone / name).exists())
    rows = ["| commit | new releases | built | seconds | exit code | starts |", "| --- | --- | --- | --- | --- | --- |"]
    for commit in run("git", "log", "--first-parent", "--format=%h", "-11", "--", lock).stdout.split()[::-1]:
        run("git", "checkout", "--force", commit).check_returncode()
        began = time.monotonic()
        synced = run(asaman, "sync")
        seconds = time.monotonic() - began
        started = run("sh", "-c", f". .venv/bin/activate; {start}")
        print(f"## {commit}\n{synced.stdout}{started.stdout[-500:]}", flush=True)
        new = re.findall(r"(?m)^ \+ \S+==", synced.stdout.partition("updated .venv")[0])
        summary = "".join(re.findall(r"(?ms)^\d+ wheels? for Python .*", synced.stdout))  # The opening line counts cached wheels too.
        built = sum(map(int, re.findall(r"[:,]\s+(\d+)\s+(?:built|cached)", summary)))
        rows.append(f"| {commit} | {len(new)} | {built} | {seconds:.0f} | {synced.returncode} | {'no' if started.returncode else 'yes'} |")
    print(*rows, sep="\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=("first", "speed", "share", "scale", "replay"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--start", default="false", help="a command that starts the application")
    options = parser.parse_args()
    os.environ.pop("VIRTUAL_ENV", None)
    os.environ["UV_PYTHON_DOWNLOADS"] = "never"
    places = options.asaman.resolve(), options.folder.resolve()
    if options.part == "replay":
        replay(*places, options.start)
    else:
        {"first": first, "speed": speed, "share": share, "scale": scale}[options.part](*places)
