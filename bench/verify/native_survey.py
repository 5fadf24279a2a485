"""Runs `asaman verify --machine-code` on each release in a list, and prints a table for bench/surveys.md.

The script saves a JSON report for each release in the results directory. It skips releases that already have a report,
so you can interrupt it and resume later. Unknown options are passed to asaman.
"""

import argparse
import json
import subprocess
import sys
import time
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]


def format_verify_report_as_markdown_cells(report: Path) -> list[str]:
    """Returns the Markdown table cells "result | cause" for each wheel in a JSON report.

    Returns an empty list if the report is missing, or if it says that an index or a tool did not respond.
    The caller then verifies the release again.
    """
    wheels = json.loads(report.read_text())["wheels"] if report.exists() else []
    if any("no-answer" in wheel["causes"] for wheel in wheels):
        return []
    cells = []
    for wheel in wheels:
        proof = wheel["detail"][:1] if wheel["result"] == "equivalent" or "not-proven" in wheel["causes"] else []
        if proof and wheel["result"] == "differs" and wheel["members"][0]["member"] not in proof[0]:
            proof.append(wheel["summary"].split(";")[0])
        cause = "; ".join(proof or [wheel["summary"]]).replace("|", "\\|")
        cells.append(f"`{wheel['result']}`{', weaker' if 'other-instructions' in wheel['causes'] else ''} | {cause}")
    return cells


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.native_survey", description=__doc__, allow_abbrev=False)
    parser.add_argument("results", type=Path, help="the folder for reports")
    parser.add_argument("--list", type=Path, default=CHECKOUT / "bench/verify/native.txt", help="lines of NAME==VERSION")
    parser.add_argument("--asaman", default=str(CHECKOUT / "asaman"))
    parser.add_argument("--minutes", type=float, default=float("inf"), help="start no release after this time")
    options, asaman_options = parser.parse_known_args()
    options.results.mkdir(parents=True, exist_ok=True)
    deadline = time.monotonic() + 60 * options.minutes
    print("| release | result | cause |\n| --- | --- | --- |")
    not_run = []
    for release in options.list.read_text().splitlines():
        if not release or release.startswith("#"):
            continue
        report = options.results / f"{release}.json"
        if not format_verify_report_as_markdown_cells(report) and time.monotonic() < deadline:
            command = [options.asaman, "verify", release, "--machine-code", "--wheels", "native", "--json", str(report)]
            subprocess.run([*command, *asaman_options], stdout=sys.stderr, check=False)
        name = release.replace("==", " ")
        cells = format_verify_report_as_markdown_cells(report)
        for cell in cells:
            print(f"| {name} | {cell} |", flush=True)
        if not cells:
            not_run.append(name)
    if not_run:
        print(f"\nNot run ({len(not_run)}): {', '.join(not_run)}.")


if __name__ == "__main__":
    main()
