"""Runs `asaman verify --quick` on the requirements files or lock files of applications, and counts the releases that fail.

With --runs, the script instead measures that command's speed on the first input file, and compares it with an uncached `uv pip install`.
The first input file must then pin the package `requests`, because the script changes this pin to simulate an update.
"""

import argparse
import json
import re
import shutil
import subprocess
import tempfile
from collections import defaultdict
from pathlib import Path

from bench.measure import Figures, table

CHECKOUT = Path(__file__).resolve().parents[2]

Release = tuple[str, str]


def run_verify_on_lock_files_and_print_failures(verify_command: list[str | Path], inputs: list[Path], work: Path) -> None:
    """Verifies each requirements file or lock file in `inputs`, and prints a table of failure counts and the reason for each failure."""
    print("| application | releases | fail | with notes | lines of the report | memory, MB |\n| --- | --- | --- | --- | --- | --- |")
    all_releases: set[Release] = set()
    all_failures: dict[Release, str] = {}
    for path in inputs:
        command = [*verify_command, path, *([] if path.suffix == ".txt" else ["--all-groups"])]
        run = Figures([command], fine=lambda code: code in (0, 1))
        process = subprocess.run([*command, "--json", work / "report.json"], capture_output=True, text=True, check=False)
        wheels = [wheel for wheel in json.loads((work / "report.json").read_text())["wheels"] if wheel["decision"] != "not-counted"]
        releases = {(wheel["name"], wheel["version"]) for wheel in wheels}
        packages_with_notes = {wheel["name"] for wheel in wheels if wheel["notes"]}
        failures = {(wheel["name"], wheel["version"]): wheel.get("contents", wheel)["summary"] for wheel in wheels if wheel["decision"] == "fails"}
        all_releases |= releases
        all_failures |= failures
        name = path.stem if path.suffix == ".txt" else path.parent.name
        print(f"| {name} | {len(releases)} | {len(failures)} | {len(packages_with_notes)} | {len(process.stdout.splitlines())} | {run.memory:.0f} |",
              flush=True)
    print(f"| all, each release once | {len(all_releases)} | {len(all_failures)} | | | |\n")
    for (name, version), summary in sorted(all_failures.items()):
        print(f"{name}=={version}: {summary}")


def compare_speed_of_asaman_verify_and_uv_install(asaman: Path, python: str, pins: Path, runs: int, work: Path) -> None:
    """Times `asaman verify --quick` and an uncached `uv pip install`, and prints a table that compares them."""
    cache, hashed_pins = work / "cache", work / "hashed.txt"
    subprocess.run(["uv", "pip", "compile", "-q", "--no-deps", "--generate-hashes", "--no-cache", "--python", python, pins, "-o", hashed_pins],
                   check=True)

    def time_asaman_verify_with_quick_option(*arguments: str | Path) -> Figures:
        return Figures([[asaman, "verify", "--quick", *arguments, "--python", python, "--cache-dir", cache]],
                       fine=lambda code: code in (0, 1))

    def time_asaman_verify_after_one_package_update(requirements: Path) -> Figures:
        shutil.rmtree(cache)
        (work / "before.txt").write_text(re.sub(r"(?m)^requests==.*\n( .*\n)*", "requests==2.31.0\n", requirements.read_text()))
        return time_asaman_verify_with_quick_option(requirements, "--since", work / "before.txt")

    uv_install = ["uv", "pip", "install", "--no-deps", "-r", pins, "--python", python, "--target", cache / "target", "--cache-dir", cache / "uv"]
    rows: dict[str, list[Figures]] = defaultdict(list)
    for _ in range(runs):
        rows["uv's first install"].append(Figures([uv_install]))
        shutil.rmtree(cache)
        rows["empty cache"].append(time_asaman_verify_with_quick_option(pins))
        rows["again"].append(time_asaman_verify_with_quick_option(pins))
        time_asaman_verify_with_quick_option(hashed_pins)
        rows["again, with hashes"].append(time_asaman_verify_with_quick_option(hashed_pins))
        rows["`--since` with one changed pin, empty cache"].append(time_asaman_verify_after_one_package_update(pins))
        rows["the same with hashes"].append(time_asaman_verify_after_one_package_update(hashed_pins))
        shutil.rmtree(cache)
    print(table(rows, floor="uv's first install"))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.applications", description=__doc__)
    parser.add_argument("inputs", type=Path, nargs="+")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--python", default="python3")
    parser.add_argument("--cache-dir", type=Path, help="keep the downloads here; by default the cache starts empty")
    parser.add_argument("--runs", type=int, help="only compare the time with uv's, so often")
    options = parser.parse_args()
    # Run asaman once before measuring, because a git checkout compiles asaman on the first run.
    subprocess.run([options.asaman, "--version"], check=True)
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        if options.runs:
            compare_speed_of_asaman_verify_and_uv_install(options.asaman, options.python, options.inputs[0], options.runs, work)
        else:
            cache = options.cache_dir or work / "cache"
            verify_command = [options.asaman, "verify", "--quick", "--python", options.python, "--cache-dir", cache]
            run_verify_on_lock_files_and_print_failures(verify_command, options.inputs, work)


if __name__ == "__main__":
    main()
