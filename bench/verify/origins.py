"""Compares the results of `asaman verify --quick` with a saved report of a full `asaman verify`, which rebuilds each wheel from source.

The script needs access to the package index. It exits with 1 in two cases:
- `--quick` raises more than 5 false alarms. A false alarm is a wheel that passed the full check, but that `--quick` cannot match to its sdist.
- `--quick` misses a file that the full check reported as added or changed.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
PASSING_REBUILD_RESULTS = {"match", "repacked", "compiled"}
ADDED_OR_CHANGED_FILE_CONCERNS = {"not-in-sdist", "other-code", "more-files", "entry-points", "requirements"}
MAX_UNTRACED_WHEELS = 5

WheelsByHash = dict[str, Any]


def read_wheel_entries_from_verify_report(report: Path) -> WheelsByHash:
    """Returns the wheels in a JSON or HTML report of `asaman verify`, keyed by SHA-256 hash."""
    text = report.read_text(encoding="utf-8")
    if report.suffix == ".html":
        text = text.split('id="data">', 1)[1].split("</script>", 1)[0]
    return {wheel.get("sha256", ""): wheel for wheel in json.loads(text)["wheels"]}


def run_asaman_verify_with_quick_option(asaman: str, wheels: WheelsByHash, options: list[str]) -> WheelsByHash:
    """Runs `asaman verify --quick` on `wheels`, pinned by hash, and returns the wheels in the new report."""
    pins: dict[str, str] = {}
    for digest, wheel in wheels.items():
        pin = f"{wheel['name']}=={wheel['version']}"
        pins[pin] = f"{pins.get(pin, pin)} --hash=sha256:{digest}"
    with tempfile.TemporaryDirectory() as folder:
        lock, report = Path(folder, "requirements.txt"), Path(folder, "quick.json")
        lock.write_text("\n".join(pins.values()) + "\n", encoding="utf-8")
        command = [asaman, "verify", "--quick", "--all-platforms", str(lock), "--json", str(report)]
        process = subprocess.run([*command, *options], capture_output=True, text=True, check=False)
        if not report.exists():
            sys.exit(process.stderr)
        return read_wheel_entries_from_verify_report(report)


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.origins", description=__doc__, epilog="Other options go to asaman verify.")
    parser.add_argument("--asaman", default=str(CHECKOUT / "asaman"))
    parser.add_argument("report", type=Path, help="the JSON or HTML report of a full asaman verify")
    args, options = parser.parse_known_args()
    rebuild_results = read_wheel_entries_from_verify_report(args.report)
    quick_results = run_asaman_verify_with_quick_option(args.asaman, rebuild_results, options)
    accepted = untraced = changed = missed = 0
    for digest, wheel in rebuild_results.items():
        contents = quick_results.get(digest, {}).get("contents") or {"result": "unknown"}
        reported_files = {member["member"] for member in contents.get("members", [])}
        expected_files = {member["member"] for member in wheel["members"] if member["concern"] in ADDED_OR_CHANGED_FILE_CONCERNS}
        changed += len(expected_files)
        missed += len(expected_files - reported_files)
        if wheel["result"] in PASSING_REBUILD_RESULTS:
            accepted += 1
            untraced += contents["result"] != "traced"
        if contents["result"] != "traced" or wheel["result"] not in PASSING_REBUILD_RESULTS:
            print(f"{wheel['filename']}: rebuild {wheel['result']}, quick {contents['result']}", *sorted(reported_files))
    print(f"A rebuild accepts {accepted} of {len(rebuild_results)} wheels. Not traced: {untraced}.")
    print(f"Files that a rebuild finds added or changed: {changed}. Missed: {missed}.")
    return int(untraced > MAX_UNTRACED_WHEELS or missed > 0)


if __name__ == "__main__":
    sys.exit(main())
