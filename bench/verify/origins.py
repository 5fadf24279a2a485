#!/usr/bin/env python3
"""Compare `asaman verify --quick` with the rebuilds of an earlier report.

Needs the package index. Exits 1 if more than 5 accepted wheels are not traced,
or if a file that a rebuild found added or changed is missed.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
ACCEPTED = {"match", "repacked", "compiled"}
ADDED_OR_CHANGED = {"not-in-sdist", "other-code", "more-files", "entry-points", "requirements"}
MOST_UNEXPLAINED = 5

Wheels = dict[str, Any]


def read(report: Path) -> Wheels:
    """Return the wheels of a JSON or HTML report, by hash."""
    text = report.read_text(encoding="utf-8")
    if report.suffix == ".html":
        text = text.split('id="data">', 1)[1].split("</script>", 1)[0]
    return {wheel.get("sha256", ""): wheel for wheel in json.loads(text)["wheels"]}


def check(asaman: str, wheels: Wheels, options: list[str]) -> Wheels:
    """Run the quick check on exactly these wheels."""
    pins: dict[str, str] = {}
    for digest, wheel in wheels.items():
        pin = f"{wheel['name']}=={wheel['version']}"
        pins[pin] = f"{pins.get(pin, pin)} --hash=sha256:{digest}"
    with tempfile.TemporaryDirectory() as folder:
        lock, report = Path(folder, "requirements.txt"), Path(folder, "quick.json")
        lock.write_text("\n".join(pins.values()) + "\n", encoding="utf-8")
        command = [asaman, "verify", "--quick", "--all-platforms", "-r", str(lock), "--json", str(report)]
        run = subprocess.run([*command, *options], capture_output=True, text=True, check=False)
        if not report.exists():
            sys.exit(run.stderr)
        return read(report)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to asaman verify.")
    parser.add_argument("--asaman", default=str(ROOT / "asaman"))
    parser.add_argument("--report", type=Path, default=ROOT / "docs/reports/survey.json")
    args, options = parser.parse_known_args()
    rebuilt = read(args.report)
    quick = check(args.asaman, rebuilt, options)
    accepted = unexplained = changed = missed = 0
    for digest, wheel in rebuilt.items():
        contents = quick.get(digest, {}).get("contents") or {"result": "unknown"}
        found = {member["member"] for member in contents.get("members", [])}
        expected = {member["member"] for member in wheel["members"] if member["concern"] in ADDED_OR_CHANGED}
        changed += len(expected)
        missed += len(expected - found)
        if wheel["result"] in ACCEPTED:
            accepted += 1
            unexplained += contents["result"] != "traced"
        if contents["result"] != "traced" or wheel["result"] not in ACCEPTED:
            print(f"{wheel['filename']}: rebuild {wheel['result']}, quick {contents['result']}", *sorted(found))
    print(f"A rebuild accepts {accepted} of {len(rebuilt)} wheels. Not traced: {unexplained}.")
    print(f"Files that a rebuild finds added or changed: {changed}. Missed: {missed}.")
    return int(unexplained > MOST_UNEXPLAINED or missed > 0)


if __name__ == "__main__":
    sys.exit(main())
