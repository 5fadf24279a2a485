"""Times the daily commands in turn with another asaman, and prints a Markdown table of processor times.

    python3 -m bench.sync.daily REPOSITORY FOLDER --asaman ASAMAN --baseline OTHER_ASAMAN --update NAME NAME [--many BRANCH]

REPOSITORY is a uv project that the other asaman has synced, with committed wheels. Its branch `main` and its branch `update` differ in two wheels.
Each NAME is a pure package with a newer release. The first update is not timed, as it fetches the build tools.
BRANCH has a lock with many updates. FOLDER must be new.
Point git's `url.<base>.insteadOf` at copies of the updates' repositories.
"""

import argparse
import os
import statistics
import subprocess
from pathlib import Path
from typing import NamedTuple

from bench.measure import Figures
from bench.sync.sync import CHECKOUT

COMMIT = "git add -A && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a"
EMPTY_CACHE = "chmod -R u+w ../empty; rm -rf ../empty; XDG_CACHE_HOME=$PWD/../empty"


class Row(NamedTuple):
    """A shell command to time, and a step before it that is not timed. `baseline` replaces the command for the other asaman."""

    name: str
    command: str
    before: str = ""
    runs: int = 3
    baseline: str = ""


def list_rows(updates: list[str], many: str | None) -> list[Row]:
    review = f"{EMPTY_CACHE} $ASAMAN review --since main"
    first, second = (f"$UV lock -q --upgrade-package {name}" for name in updates)
    upgrade = f"git switch -q main && {first} && $ASAMAN sync && {COMMIT} && git switch -q -c one && {second}"
    rows = [
        Row("a fresh clone", f"{EMPTY_CACHE} $ASAMAN sync", "rm -rf .venv"),
        Row("a sync after a branch switch", "$ASAMAN sync", "git switch -q -"),
        Row("`status`, against the other's sync", "$ASAMAN status; [ $? -le 1 ]", "git switch -q -", baseline="$ASAMAN sync"),
        # A second run would find the wheel and its check in the cache.
        Row("a sync of one pure update", "$ASAMAN sync", upgrade, runs=1),
        Row("a review with one update", review),
        Row("a review with no update", review, "git stash -qu; git switch -q main"),
    ]
    if many:
        rows.append(Row("a review with many updates", f"{review}; [ $? -le 1 ]", f"git checkout origin/{many} -- uv.lock", runs=1))
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.daily", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("repository", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, required=True)
    parser.add_argument("--baseline", type=Path, required=True)
    parser.add_argument("--update", nargs=2, required=True)
    parser.add_argument("--many")
    options = parser.parse_args()
    sides = []
    for name in ("asaman", "baseline"):
        project = options.folder.resolve() / name / "app"
        variables = {"ASAMAN": getattr(options, name).absolute(), "UV": next(CHECKOUT.glob(".tools/uv-*/uv"))}
        variables["XDG_CACHE_HOME"] = project.with_name("cache")
        environment = os.environ | {key: str(path) for key, path in variables.items()} | {"UV_PYTHON_DOWNLOADS": "never"}
        subprocess.run(["git", "clone", "-q", options.repository, project], check=True)
        setup = f"set -e; for branch in update main; do git switch -q $branch; $ASAMAN sync -q; {COMMIT}; done"
        subprocess.run(setup, shell=True, cwd=project, env=environment, check=True)
        sides.append((project, environment))

    print("| work | asaman, s | the other, s | ratio |\n| --- | ---: | ---: | ---: |")
    for row in list_rows(options.update, options.many):
        times: tuple[list[float], list[float]] = ([], [])
        for _ in range(row.runs):
            for (project, environment), command, seconds in zip(sides, (row.command, row.baseline or row.command), times, strict=True):
                subprocess.run(row.before, shell=True, cwd=project, env=environment, check=True, capture_output=True)
                seconds.append(Figures([(project, ["sh", "-c", command])], env=environment).cpu)
        own, other = map(statistics.median, times)
        print(f"| {row.name} | {own:.1f} | {other:.1f} | {own / other:.2f} |", flush=True)


if __name__ == "__main__":
    main()
