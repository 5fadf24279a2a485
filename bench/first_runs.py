#!/usr/bin/env python3
"""Runs `asaman sync` in the applications of first-runs.toml, and prints a table for docs/survey.md.

    first_runs.py FOLDER [--only PATTERN] [--sample first-runs-newer.toml]

FOLDER has a checkout of each, under its name in lower case. The first sync is the command that `--dry-run` suggests, if any.
After a failure, the command that asaman prints runs too. Then the application must start.
"""

import argparse
import re
import subprocess
from pathlib import Path

import tomllib
from packages import sync

HERE = Path(__file__).resolve().parent


def first_command(asaman: Path, project: Path, words: list[str]) -> list[str]:
    """Returns the arguments that `--dry-run` suggests, which take the long compilations as published wheels."""
    return sync(asaman, project, [*words, "--dry-run"], 5).way_on() or words


def row(asaman: Path, project: Path, start: str) -> str:
    lock = next(name for name in ("uv.lock", "poetry.lock", "pdm.lock", "requirements.txt") if (project / name).exists())
    words = ["sync", *(["--no-hash"] if "hash" not in (project / lock).read_text() else [])]
    runs = [sync(asaman, project, first_command(asaman, project, words), 20)]
    if added := runs[0].way_on():
        runs.append(sync(asaman, project, added, 20))
    with (project / "log").open("a") as log:
        started = subprocess.run(["bash", "-ec", f". .venv/bin/activate; {start}"], cwd=project, stdout=log, stderr=log, check=False)
    end = "fails" if runs[-1].code != 0 else "DOES NOT START" if started.returncode else "runs"
    count = re.search(r"(?m)^(\d+) packages?:", runs[0].text)
    published = re.search(r"(?m)^  not built from source: (.*(?:\n    .*)*)", runs[-1].text)  # A long list is wrapped.
    return f"{lock} | {count[1] if count else ''} | {len(runs)} | {end} | {' '.join(published[1].split()) if published else ''}"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    parser.add_argument("--sample", default="first-runs.toml")
    parser.add_argument("--only", default="", help="a pattern for the applications")
    options = parser.parse_args()
    print("| application | lock | packages | commands | result | as published |\n| --- | --- | --- | --- | --- | --- |")
    for name, entry in tomllib.loads((HERE / options.sample).read_text()).items():
        if re.search(options.only, name):
            checkout = options.folder.resolve() / name.partition("/")[2].lower()
            print(f"| {name} at {entry['commit']} | {row(options.asaman.resolve(), checkout, entry['start'])} |", flush=True)
