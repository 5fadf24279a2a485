"""Times each command of `asaman --help` in a small and a ten times larger project, and prints a Markdown table.

    python3 -m bench.sync.commands FOLDER --asaman INSTALLED_ASAMAN [--packages 5] [--only NAME...]

FOLDER must be new. It receives two uv projects of generated packages, and their index, which is served on loopback.
Each command runs with a full cache, after one run that is not counted. The peer is uv's nearest command. The floor is `asaman --version`.
"""

import argparse
import http.server
import importlib
import os
import re
import socket
import statistics
import subprocess
import sys
import threading
from functools import partial
from pathlib import Path
from typing import NamedTuple

from bench.measure import Figures
from bench.sync.daily import COMMIT
from bench.sync.sync import CHECKOUT

sys.path.insert(0, str(CHECKOUT / "src/e2e"))
packages = importlib.import_module("harness.packages")

MODULES_PER_PACKAGE = 30
SWITCH = "git switch -q -"
BACKEND = """import glob, zipfile
def build_wheel(folder, *_, **__):
    with zipfile.ZipFile(f"{folder}/NAME", "w") as wheel:
        for path in glob.glob("made_up_*/*"):
            wheel.write(path)
    return "NAME"
"""


class Row(NamedTuple):
    """A shell command to time, uv's nearest one, and a step that runs before each of them and is not timed."""

    command: str
    peer: str = ""
    before: str = ""


ROWS = {
    "sync, nothing changed": Row("asaman sync", "uv sync"),
    "sync after a branch switch": Row("asaman sync", "uv sync", before=SWITCH),
    "run": Row("asaman run python -c pass", "uv run python -c pass"),
    "status": Row("asaman status", "uv sync --check"),
    "review, no update": Row("asaman review --since HEAD"),
    "review, a fifth updated": Row("asaman review --since main", before="git switch -q update"),
    "verify --quick": Row("asaman verify --quick"),
    "verify .venv": Row("asaman verify .venv --wheels wheels", before="asaman sync"),
    "build": Row("asaman build -o ../built"),
    "stress": Row("asaman stress pins.txt"),
    "diff": Row("asaman diff ../large-1-py3-none-any.whl ../large-2-py3-none-any.whl || [ $? = 1 ]"),
    "lock": Row("asaman lock pins.txt", "uv lock"),
    "bundle": Row("asaman bundle -o ../sources.bundle"),
    "serve, until its first answer": Row(
        "asaman serve -r pins.txt --port $PORT & until curl -so /dev/null 127.0.0.1:$PORT/simple/; do sleep 0.1; done; kill $!; wait"
    ),
    "key": Row("asaman key new ../key.pem", before="rm -f ../key.pem"),
    "evidence": Row("asaman evidence wheels --sign ../key.pem -o ../evidence.zip"),
    "sbom": Row("asaman sbom -o ../sbom.json", "uv export --format cyclonedx1.5"),
    "affected": Row("asaman affected setuptools || [ $? = 1 ]"),
    "cache": Row("asaman cache", "uv cache size"),
    "canonicalize": Row("asaman canonicalize wheels/*.whl -o ../canonical"),
    "completion": Row("asaman completion bash", "uv generate-shell-completion bash"),
    "--version": Row("asaman --version", "uv --version"),
}


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def list_modules(name: str, version: str, count: int) -> dict[str, str]:
    code = "".join(f"def function_{line}(value):\n    return value + {line}\n" for line in range(50))
    return {f"{name}/part{number}.py": f"VERSION = {version}\n{code}" for number in range(count)}


def publish(index: Path, name: str, version: str) -> None:
    """Writes a wheel, and an sdist whose own backend packs the same files."""
    ((file_name, wheel),) = packages.make_wheel(name, version, list_modules(name, version, MODULES_PER_PACKAGE)).items()
    (folder := index / name.replace("_", "-")).mkdir(parents=True, exist_ok=True)
    (folder / file_name).write_bytes(wheel)
    pyproject = f'[project]\nname = "{name}"\nversion = "{version}"\n{packages.IN_TREE_BACKEND}'
    sources = packages.read_archive(folder / file_name) | {"pyproject.toml": pyproject, "backend.py": BACKEND.replace("NAME", file_name)}
    ((sdist_name, sdist),) = packages.make_sdist(name, version, sources).items()
    (folder / sdist_name).write_bytes(sdist)
    links = (f'<a href="{file.name}#sha256={packages.sha256(file)}">{file.name}</a>' for file in sorted(folder.glob("made_up_*")))
    (folder / "index.html").write_text("\n".join(links))


def create_project(folder: Path, count: int, environment: dict[str, str]) -> Path:
    """Creates a synced project with the branches `main` and `update`, which differ in a fifth of the packages."""
    (project := folder / "app").mkdir(parents=True)
    run = partial(subprocess.run, shell=True, cwd=project, env=environment, check=True)
    names = [f"made_up_{number}" for number in range(count)]
    for version in "12":
        ((file_name, wheel),) = packages.make_wheel("large", version, list_modules("large", version, count * 10)).items()
        (folder / file_name).write_bytes(wheel)
        for name in names:
            publish(folder.parent / "simple", name, version)
    (project / ".gitignore").write_text(".venv*\npins.*\n")
    run("git init -q -b main")
    for branch, updates in (("main", 0), ("update", count // 5)):
        pins = [f"{name}=={2 if number < updates else 1}" for number, name in enumerate(names)]
        settings = (project / "pyproject.toml").read_text().partition("\n\n")[2] if updates else ""
        table = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {pins}'
        (project / "pyproject.toml").write_text(f"{table}\n\n{settings}")
        run(f"git checkout -q -B {branch} && uv lock -q && asaman sync -q && {COMMIT}")
    run('{ echo "--index-url $UV_INDEX"; uv export --no-emit-project; } > pins.txt')
    return project


def measure(project: Path, environment: dict[str, str], command: str, before: str, runs: int) -> float:
    """Returns the median of the processor time."""
    times = []
    for _ in range(runs + 1):
        subprocess.run(before, shell=True, cwd=project, env=environment, check=True, capture_output=True)
        times.append(Figures([(project, ["sh", "-c", command])], env=environment).cpu)
    return float(statistics.median(times[1:]))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.commands", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, required=True)
    parser.add_argument("--packages", type=int, default=5, help="the size of the small project")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--only", nargs="+", default=[""], help="time only the rows that begin with these words")
    options = parser.parse_args()
    help_text = subprocess.run([options.asaman, "--help"], capture_output=True, text=True, check=True).stdout
    commands = set(re.findall(r"(?m)^  (\w+)  ", help_text.partition("Commands:")[2].partition("\n\n")[0]))
    if missing := commands - {re.split("[ ,]", name)[0] for name in ROWS}:
        sys.exit(f"add a row for {', '.join(sorted(missing))}")

    folder = options.folder.resolve()
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), partial(QuietHandler, directory=str(folder)))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    index = f"http://127.0.0.1:{server.server_port}/simple/"
    path = [str(options.asaman.absolute().parent), str(next(CHECKOUT.glob(".tools/uv-*/uv")).parent), os.environ["PATH"]]
    shared = os.environ | {"PATH": os.pathsep.join(path), "PORT": str(port), "UV_PYTHON_DOWNLOADS": "never"}
    shared |= {"UV_INDEX": index, "ASAMAN_KEY_PASSPHRASE": "only for this benchmark"}
    shared.pop("VIRTUAL_ENV", None)
    counts = (options.packages, 10 * options.packages)
    environments = [shared | {"XDG_CACHE_HOME": str(folder / f"{count}/cache")} for count in counts]
    projects = [create_project(folder / str(count), count, environment) for count, environment in zip(counts, environments, strict=True)]

    print(f"| command | {counts[0]} packages, s | {counts[1]} packages, s | growth | uv, {counts[1]} packages, s |")
    print("| --- | ---: | ---: | ---: | ---: |")
    for name, row in ROWS.items():
        if name.startswith(tuple(options.only)):
            small, large = (measure(*pair, row.command, row.before, options.runs) for pair in zip(projects, environments, strict=True))
            # uv would replace asaman's wheels, so it gets an environment of its own.
            own_venv = environments[1] | {"UV_PROJECT_ENVIRONMENT": ".venv-of-uv"}
            peer = f"{measure(projects[1], own_venv, row.peer, row.before, options.runs):.2f}" if row.peer else ""
            print(f"| {name} | {small:.2f} | {large:.2f} | {large / small:.1f} | {peer} |", flush=True)
    sys.exit(Figures.all_failed > 0)


if __name__ == "__main__":
    main()
