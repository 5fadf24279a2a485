"""Runs `asaman verify --repository` on a list of releases, using local copies of their git repositories.

The script prints the figures for bench/surveys.md.
"""

import argparse
import json
import os
import shutil
import subprocess
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class RepositoryCheckOutcome:
    result: str
    summary: str
    # `needs_build` is True if the release has only one problem: its git commit lacks some of the published files.
    # Building that commit might generate those files.
    needs_build: bool
    filename: str
    sha256: str


def create_env_that_redirects_git_to_local_clones(copies: Path, work: Path) -> dict[str, str]:
    """Returns environment variables that redirect git's HTTPS URLs to the local directory `copies`, so that git contacts no remote host."""
    config = work / "gitconfig"
    config.write_text(f'[url "{copies.resolve().as_uri()}/"]\ninsteadOf = https://\n[uploadpack]\nallowFilter = true\n')
    return {**os.environ, "GIT_CONFIG_GLOBAL": str(config.resolve()), "GIT_ALLOW_PROTOCOL": "file"}


def verify_packages_against_their_git_repositories(
    options: argparse.Namespace, run_name: str, arguments: list[str]
) -> dict[str, RepositoryCheckOutcome]:
    """Runs `asaman verify --repository` with `arguments`, and returns the outcome for each release, keyed by NAME==VERSION."""
    report = options.work / f"{run_name}.json"
    report.unlink(missing_ok=True)
    command = [options.asaman, "verify", "--repository", "--cache-dir", options.work / "cache", "--json", report]
    start = time.monotonic()
    with (options.work / f"{run_name}.log").open("w") as log:
        subprocess.run(
            [*command, *arguments],
            env=create_env_that_redirects_git_to_local_clones(options.copies, options.work),
            stdout=log,
            stderr=log,
            check=False,
        )
    if not report.exists():
        raise SystemExit(f"asaman wrote no report; see {log.name}")
    print(f"{run_name}: {time.monotonic() - start:.0f} s")
    outcomes: dict[str, RepositoryCheckOutcome] = {}
    for wheel in json.loads(report.read_text())["wheels"]:
        pin, check = f"{wheel['name']}=={wheel['version']}", wheel["repository"]
        file = check.get("compared") or {"filename": "", "sha256": ""}
        needs_build = bool(check["members"] or check["unchecked"]) and not check["causes"]
        outcomes[pin] = RepositoryCheckOutcome(check["result"], check["summary"], needs_build, file["filename"], file["sha256"])
    return outcomes


def print_result_counts_and_unverified_packages(outcomes: dict[str, RepositoryCheckOutcome]) -> None:
    for result, count in Counter(outcome.result for outcome in outcomes.values()).most_common():
        print(f"{result}: {count} of {len(outcomes)} ({count / len(outcomes):.1%})")
    for pin, outcome in sorted(outcomes.items()):
        if outcome.result != "verified":
            print(f"| {pin} | {outcome.result} | {outcome.summary} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.repository_survey", description=__doc__)
    parser.add_argument("copies", type=Path, help="a folder with each repository as HOST/OWNER/NAME, and a link for each former name")
    parser.add_argument("work", type=Path, help="a folder for the cache and the reports")
    parser.add_argument("--asaman", default=CHECKOUT / "asaman")
    parser.add_argument("--releases", type=Path, default=CHECKOUT / "bench/verify/repositories.txt")
    parser.add_argument("--build-index", metavar="URL", help="also build the commits, with tools from this index")
    parser.add_argument("--skip", nargs="*", default=["lxml"], metavar="NAME", help="do not build these large packages")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    outcomes = verify_packages_against_their_git_repositories(options, "quick", ["--quick", "-r", str(options.releases)])
    print_result_counts_and_unverified_packages(outcomes)
    pins_to_build = [pin for pin, outcome in outcomes.items() if outcome.needs_build and pin.split("==")[0] not in options.skip]
    if pins_to_build and options.build_index:
        # Create a package index that contains only the sdists. asaman then rebuilds each sdist from its git commit.
        # If the index had wheels, asaman would also spend time on compiling them.
        index = options.work.resolve() / "sdists"
        for pin in pins_to_build:
            file, folder = outcomes[pin], index / pin.split("==")[0]
            folder.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(options.work / "cache/cas" / file.sha256[:2] / file.sha256, folder / file.filename)
            (folder / "index.html").write_text(f'<a href="{file.filename}#sha256={file.sha256}">{file.filename}</a>')
        arguments = ["--index-url", index.as_uri(), "--with-index", options.build_index, *pins_to_build]
        print_result_counts_and_unverified_packages(outcomes | verify_packages_against_their_git_repositories(options, "full", arguments))


if __name__ == "__main__":
    main()
