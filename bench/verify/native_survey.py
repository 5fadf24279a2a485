#!/usr/bin/env python3
"""Runs `asaman verify --machine-code` on each release of a list, and prints a table for docs/reference/survey.md.

Each release gets a report in the results folder. A later run skips those, so you can stop at any time.
Unknown options go to asaman.
"""

import argparse
import json
import subprocess
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent


def reported(report: Path) -> list[str]:
    """The table cells for each wheel; none if the release must run (again)."""
    wheels = json.loads(report.read_text())["wheels"] if report.exists() else []
    if any("no-answer" in wheel["causes"] for wheel in wheels):
        return []
    cells = []
    for wheel in wheels:
        proof = wheel["detail"][:1] if wheel["result"] == "equivalent" or "not-proven" in wheel["causes"] else []
        if proof and wheel["result"] == "differs" and wheel["members"][0]["member"] not in proof[0]:
            proof.append(wheel["summary"].split(";")[0])
        why = "; ".join(proof or [wheel["summary"]]).replace("|", "\\|")
        cells.append(f"`{wheel['result']}`{', weaker' if 'other-instructions' in wheel['causes'] else ''} | {why}")
    return cells


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("results", type=Path, help="the folder for reports")
    parser.add_argument("--list", type=Path, default=HERE / "native.txt", help="lines of NAME==VERSION")
    parser.add_argument("--asaman", default=str(HERE.parent / "asaman"))
    parser.add_argument("--minutes", type=float, default=float("inf"), help="start no release after this time")
    options, rest = parser.parse_known_args()
    options.results.mkdir(parents=True, exist_ok=True)
    deadline = time.monotonic() + 60 * options.minutes
    print("| release | result | cause |\n| --- | --- | --- |")
    missing = []
    for release in options.list.read_text().splitlines():
        if not release or release.startswith("#"):
            continue
        report = options.results / f"{release}.json"
        if not reported(report) and time.monotonic() < deadline:
            command = [options.asaman, "verify", release, "--machine-code", "--wheels", "native", "--json", str(report)]
            subprocess.run([*command, *rest], stdout=sys.stderr, check=False)
        name = release.replace("==", " ")
        cells = reported(report)
        for cell in cells:
            print(f"| {name} | {cell} |", flush=True)
        if not cells:
            missing.append(name)
    if missing:
        print(f"\nNot run ({len(missing)}): {', '.join(missing)}.")


if __name__ == "__main__":
    main()
