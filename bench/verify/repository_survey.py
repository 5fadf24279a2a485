#!/usr/bin/env python3
"""Surveys `asaman verify --repository` against local copies of repositories, and prints the figures for docs/reference/survey.md."""

import argparse
import json
import os
import shutil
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
    filename: str
    sha256: str


def git_environment(copies: Path, work: Path) -> dict[str, str]:
    """Sends every address to the copies, so that git contacts no host."""
    config = work / "gitconfig"
    config.write_text(f'[url "{copies.resolve().as_uri()}/"]\ninsteadOf = https://\n[uploadpack]\nallowFilter = true\n')
    return {**os.environ, "GIT_CONFIG_GLOBAL": str(config.resolve()), "GIT_ALLOW_PROTOCOL": "file"}


def verify(options: argparse.Namespace, name: str, arguments: list[str]) -> dict[str, Outcome]:
    report = options.work / f"{name}.json"
    report.unlink(missing_ok=True)
    command = [options.asaman, "verify", "--repository", "--cache-dir", options.work / "cache", "--json", report]
    start = time.monotonic()
    with (options.work / f"{name}.log").open("w") as log:
        subprocess.run([*command, *arguments], env=git_environment(options.copies, options.work), stdout=log, stderr=log, check=False)
    if not report.exists():
        raise SystemExit(f"asaman wrote no report; see {log.name}")
    print(f"{name}: {time.monotonic() - start:.0f} s")
    outcomes: dict[str, Outcome] = {}
    for wheel in json.loads(report.read_text())["wheels"]:
        pin, found = f"{wheel['name']}=={wheel['version']}", wheel["repository"]
        file = found.get("compared") or {"filename": "", "sha256": ""}
        outcomes[pin] = Outcome(found["result"], found["summary"], bool(found["members"] or found["unchecked"]) and not found["causes"],
                                file["filename"], file["sha256"])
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
    parser.add_argument("--releases", type=Path, default=HERE / "repositories.txt")
    parser.add_argument("--build-index", metavar="URL", help="also build the commits, with tools from this index")
    parser.add_argument("--skip", nargs="*", default=["lxml"], metavar="NAME", help="do not build these large packages")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    outcomes = verify(options, "quick", ["--quick", "-r", str(options.releases)])
    show(outcomes)
    left = [pin for pin, outcome in outcomes.items() if outcome.has_leftovers and pin.split("==")[0] not in options.skip]
    if left and options.build_index:
        # With an index of sdists only, asaman builds the commit and compiles no wheel.
        index = options.work.resolve() / "sdists"
        for pin in left:
            file, folder = outcomes[pin], index / pin.split("==")[0]
            folder.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(options.work / "cache/cas" / file.sha256[:2] / file.sha256, folder / file.filename)
            (folder / "index.html").write_text(f'<a href="{file.filename}#sha256={file.sha256}">{file.filename}</a>')
        show(outcomes | verify(options, "full", ["--index-url", index.as_uri(), "--with-index", options.build_index, *left]))


if __name__ == "__main__":
    main()
