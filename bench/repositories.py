#!/usr/bin/env python3
"""Surveys `asaman verify --repository` against local copies of repositories, and prints the figures for docs/survey.md."""

import argparse
import json
import os
import subprocess
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent


@dataclass(frozen=True)
class Outcome:
    result: str
    summary: str
    has_leftovers: bool
    sha256: str


def git_environment(copies: Path, work: Path) -> dict[str, str]:
    """Sends every address to the copies, so that git contacts no host."""
    config = work / "gitconfig"
    config.write_text(f'[url "{copies.resolve().as_uri()}/"]\ninsteadOf = https://\n[uploadpack]\nallowFilter = true\n')
    return {**os.environ, "GIT_CONFIG_GLOBAL": str(config.resolve()), "GIT_ALLOW_PROTOCOL": "file"}


def verify(options: argparse.Namespace, name: str, arguments: list[str]) -> dict[str, Outcome]:
    report = options.work / f"{name}.json"
    report.unlink(missing_ok=True)
    command = [options.asaman, "verify", "--repository", "--python", options.python, "--cache-dir", options.work / "cache", "--json", report]
    start = time.monotonic()
    with (options.work / f"{name}.log").open("w") as log:
        subprocess.run([*command, *arguments], env=git_environment(options.copies, options.work), stdout=log, stderr=log, check=False)
    if not report.exists():
        raise SystemExit(f"asaman wrote no report; see {log.name}")
    print(f"{name}: {time.monotonic() - start:.0f} s")
    outcomes: dict[str, Outcome] = {}
    for wheel in json.loads(report.read_text())["wheels"]:
        pin, found = f"{wheel['name']}=={wheel['version']}", wheel["repository"]
        sha256 = (found.get("compared") or {}).get("sha256", "")
        outcomes[pin] = Outcome(found["result"], found["summary"], bool(found["members"] or found["unchecked"]), sha256)
    return outcomes


def show(outcomes: dict[str, Outcome]) -> None:
    for result, count in Counter(outcome.result for outcome in outcomes.values()).most_common():
        print(f"{result}: {count} of {len(outcomes)} ({count / len(outcomes):.1%})")
    for pin, outcome in sorted(outcomes.items()):
        if outcome.result != "verified":
            print(f"| {pin} | {outcome.result} | {outcome.summary} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("copies", type=Path, help="a folder with each repository as HOST/OWNER/NAME, and a link for each former name")
    parser.add_argument("work", type=Path, help="a folder for the cache and the reports")
    parser.add_argument("--asaman", default=HERE.parent / "asaman")
    parser.add_argument("--python", default="python3.12")
    parser.add_argument("--quick", action="store_true", help="build nothing")
    parser.add_argument("--skip", nargs="*", default=["lxml", "numpy", "protobuf"], metavar="NAME", help="do not build these large packages")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    outcomes = verify(options, "quick", ["--quick", "-r", str(HERE / "repositories.txt")])
    show(outcomes)
    left = [pin for pin, outcome in outcomes.items() if outcome.has_leftovers and pin.split("==")[0] not in options.skip]
    if left and not options.quick:
        # With only the sdist's hash, asaman builds the commit and compiles no wheel.
        pins = options.work / "left.txt"
        pins.write_text("".join(f"{pin} --hash=sha256:{outcomes[pin].sha256}\n" for pin in left))
        show(outcomes | verify(options, "full", ["-r", str(pins)]))


if __name__ == "__main__":
    main()
