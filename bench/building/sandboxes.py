#!/usr/bin/env python3
"""Builds examples/requirements.txt with bubblewrap and, without user namespaces, with Landlock. Prints times and compares all hashes.

Usage: sandboxes.py PAIRS. Run it as an ordinary user. Each run starts from a cache that has only the downloads and the build tools.
"""

import hashlib
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HOME = Path(__file__).resolve().parent.parent
EXAMPLE = HOME / "examples/requirements.txt"


def build(folder: Path, *line: object) -> tuple[float, dict[str, str]]:
    for name in ("cache", "wheels"):
        shutil.rmtree(folder / name, ignore_errors=True)
    shutil.copytree(folder / "filled", folder / "cache", symlinks=True)
    os.sync()  # or the run would pay for writing that copy
    began = time.monotonic()
    subprocess.run([*map(str, line), "-q", "--cache-dir", "cache"], cwd=folder, check=True)
    return time.monotonic() - began, {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in folder.glob("wheels/*.whl")}


def main(pairs: int) -> None:
    asaman = (HOME / "asaman", "build", EXAMPLE)
    with tempfile.TemporaryDirectory(prefix="asaman-bench-") as name:
        folder = Path(name)
        # No build in a sandbox takes the results of one without.
        subprocess.run([*map(str, asaman), "-q", "--sandbox", "none", "--cache-dir", "filled"], cwd=folder, check=True)
        ratios = []
        for _ in range(pairs):
            usual, expected = build(folder, *asaman, "--sandbox", "bwrap")
            confined, built = build(folder, sys.executable, HOME / "src/test/python/deny.py", "namespaces", *asaman)
            ratios.append(confined / usual)
            print(f"bubblewrap {usual:.1f} s, Landlock {confined:.1f} s; {len(built.items() & expected.items())} of {len(expected)} wheels equal")
        print(f"Landlock takes {statistics.median(ratios):.2f} times as long")


if __name__ == "__main__":
    main(int(sys.argv[1]))
