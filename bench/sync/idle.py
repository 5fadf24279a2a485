"""Times `asaman sync` beside `uv sync` in projects that are up to date, and prints a Markdown table.

    python3 -m bench.sync.idle FOLDER [PROJECT ...]

FOLDER receives two uv projects, with 30 and with 500 generated packages of 30 modules each. Each PROJECT is a uv project that asaman has synced.
Pass an installed asaman with --asaman. A checkout also looks for changes in its own sources at each start.
"""

import argparse
import importlib
import os
import subprocess
import sys
from functools import partial
from pathlib import Path

from bench.measure import in_turn, spread
from bench.sync.sync import measure_command_duration

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(CHECKOUT / "src/e2e"))
make_wheel = importlib.import_module("harness.packages").make_wheel

PACKAGE_COUNTS = (30, 500)
MODULES_PER_PACKAGE = 30
RUNS_PER_COMMAND = 21


def create_project(project: Path, package_count: int, asaman: Path, uv: Path) -> Path:
    """Creates a synced project. It takes the published wheels, because an idle sync checks the same files for a wheel that it built."""
    if not project.exists():
        names = [f"made_up_{number}" for number in range(package_count)]
        (project / "published").mkdir(parents=True)
        for name in names:
            modules = {f"{name}/part{number}.py": f"NUMBER = {number}\n" for number in range(MODULES_PER_PACKAGE)}
            ((file_name, content),) = make_wheel(name, "1", modules).items()
            (project / "published" / file_name).write_bytes(content)
        (project / "pyproject.toml").write_text(
            f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {names}\n'
            '[tool.uv]\nno-index = true\nfind-links = ["published"]\n'
        )
        subprocess.run([uv, "lock", "--quiet"], cwd=project, check=True)
        options = ["--quiet", "--no-hash", "--find-links=published", *(f"--only-binary={name}" for name in names)]
        subprocess.run([asaman, "sync", *options], cwd=project, check=True)
    return project


def compare(project: Path, asaman: Path, uv: Path) -> None:
    commands: dict[str, list[str | Path]] = {
        # uv would replace asaman's wheels, so it gets an environment of its own.
        "uv sync": ["env", f"UV_PROJECT_ENVIRONMENT={project}/.venv-of-uv", uv, "sync", "--no-dev"],
        "asaman sync": [asaman, "sync"],
    }
    for command in [*commands.values()] * 2:
        subprocess.run(command, cwd=project, check=True, capture_output=True)
    figures = in_turn(RUNS_PER_COMMAND, {name: partial(measure_command_duration, project, command) for name, command in commands.items()})
    file_count = sum(1 for _ in (project / ".venv").rglob("*"))
    for name, runs in figures.items():
        print(f"| {project.name} | {file_count} | {name} | {spread([run.wall for run in runs], 3)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.idle", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("projects", type=Path, nargs="*")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    options = parser.parse_args()
    os.environ.pop("VIRTUAL_ENV", None)
    os.environ["UV_PYTHON_DOWNLOADS"] = "never"
    asaman, uv = options.asaman.absolute(), next(CHECKOUT.glob(".tools/uv-*/uv"))
    generated = [create_project(options.folder.resolve() / f"{count}-packages", count, asaman, uv) for count in PACKAGE_COUNTS]
    print("| project | files in .venv | command | seconds |\n| --- | --- | --- | --- |")
    for project in [*generated, *map(Path.resolve, options.projects)]:
        compare(project, asaman, uv)


if __name__ == "__main__":
    main()
