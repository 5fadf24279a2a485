#!/usr/bin/env python3
"""Runs `asaman verify --quick` on the pins or locks of applications, and counts what fails.

With --runs, it times the first input, which must pin requests, beside uv's first install of the same pins.
"""

import argparse
import json
import re
import shutil
import subprocess
import tempfile
from collections import defaultdict
from pathlib import Path

from measure import Figures, table

Release = tuple[str, str]


def survey(verify: list[str | Path], inputs: list[Path], work: Path) -> None:
    print("| application | releases | fail | with notes | lines of the report | memory, MB |\n| --- | --- | --- | --- | --- | --- |")
    everything: set[Release] = set()
    failing: dict[Release, str] = {}
    for path in inputs:
        command = [*verify, path, *([] if path.suffix == ".txt" else ["--all-groups"])]
        run = Figures([command], fine=lambda code: code in (0, 1))
        done = subprocess.run([*command, "--json", work / "report.json"], capture_output=True, text=True, check=False)
        wheels = [wheel for wheel in json.loads((work / "report.json").read_text())["wheels"] if wheel["decision"] != "not-counted"]
        releases = {(wheel["name"], wheel["version"]) for wheel in wheels}
        noted = {wheel["name"] for wheel in wheels if wheel["notes"]}
        failed = {(wheel["name"], wheel["version"]): wheel.get("contents", wheel)["summary"] for wheel in wheels if wheel["decision"] == "fails"}
        everything |= releases
        failing |= failed
        name = path.stem if path.suffix == ".txt" else path.parent.name
        print(f"| {name} | {len(releases)} | {len(failed)} | {len(noted)} | {len(done.stdout.splitlines())} | {run.memory:.0f} |", flush=True)
    print(f"| all, each release once | {len(everything)} | {len(failing)} | | | |\n")
    for (name, version), why in sorted(failing.items()):
        print(f"{name}=={version}: {why}")


def race(asaman: Path, python: str, pins: Path, runs: int, work: Path) -> None:
    cache, hashed = work / "cache", work / "hashed.txt"
    subprocess.run(["uv", "pip", "compile", "-q", "--no-deps", "--generate-hashes", "--no-cache", "--python", python, pins, "-o", hashed], check=True)

    def quick(*words: str | Path) -> Figures:
        return Figures([[asaman, "verify", "--quick", *words, "--python", python, "--cache-dir", cache]], fine=lambda code: code in (0, 1))

    def update(listed: Path) -> Figures:
        shutil.rmtree(cache)
        (work / "before.txt").write_text(re.sub(r"(?m)^requests==.*\n( .*\n)*", "requests==2.31.0\n", listed.read_text()))
        return quick(listed, "--since", work / "before.txt")

    install = ["uv", "pip", "install", "--no-deps", "-r", pins, "--python", python, "--target", cache / "target", "--cache-dir", cache / "uv"]
    rows: dict[str, list[Figures]] = defaultdict(list)
    for _ in range(runs):
        rows["uv's first install"].append(Figures([install]))
        shutil.rmtree(cache)
        rows["empty cache"].append(quick(pins))
        rows["again"].append(quick(pins))
        quick(hashed)
        rows["again, with hashes"].append(quick(hashed))
        rows["`--since` with one changed pin, empty cache"].append(update(pins))
        rows["the same with hashes"].append(update(hashed))
        shutil.rmtree(cache)
    print(table(rows, floor="uv's first install"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("inputs", type=Path, nargs="+")
    parser.add_argument("--asaman", type=Path, default=Path(__file__).resolve().parents[1] / "asaman")
    parser.add_argument("--python", default="python3")
    parser.add_argument("--cache-dir", type=Path, help="keep the downloads here; by default the cache starts empty")
    parser.add_argument("--runs", type=int, help="only compare the time with uv's, so often")
    options = parser.parse_args()
    subprocess.run([options.asaman, "--version"], check=True)  # the first start builds the program
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        if options.runs:
            race(options.asaman, options.python, options.inputs[0], options.runs, work)
        else:
            cache = options.cache_dir or work / "cache"
            survey([options.asaman, "verify", "--quick", "--python", options.python, "--cache-dir", cache], options.inputs, work)


if __name__ == "__main__":
    main()
