"""Builds the packages in examples/requirements.txt with the bubblewrap sandbox and with the Landlock sandbox.

The script compares the elapsed times of the builds and the hashes of the wheels.

Usage: python3 -m bench.building.sandboxes PAIRS

PAIRS is the number of builds in each sandbox. Run the script as a non-root user.
The script disables user namespaces for the Landlock builds, which makes asaman fall back from bubblewrap to Landlock.
Each build starts with a cache that contains only downloads and build tools.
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

CHECKOUT = Path(__file__).resolve().parents[2]
EXAMPLE_REQUIREMENTS = CHECKOUT / "examples/requirements.txt"


def time_build_and_hash_built_wheels(folder: Path, *command: object) -> tuple[float, dict[str, str]]:
    """Runs a build command with a fresh copy of the cache in `folder/filled`. Returns the elapsed seconds and each wheel's SHA-256 hash."""
    for name in ("cache", "wheels"):
        shutil.rmtree(folder / name, ignore_errors=True)
    shutil.copytree(folder / "filled", folder / "cache", symlinks=True)
    os.sync()  # Flush the copied cache to disk now, so that those writes do not slow down the timed build.
    start = time.monotonic()
    subprocess.run([*map(str, command), "-q", "--cache-dir", "cache"], cwd=folder, check=True)
    return time.monotonic() - start, {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in folder.glob("wheels/*.whl")}


def main(pairs: int) -> None:
    build_command = (CHECKOUT / "asaman", "build", EXAMPLE_REQUIREMENTS)
    without_user_namespaces = (sys.executable, CHECKOUT / "src/test/python/deny.py", "namespaces")
    with tempfile.TemporaryDirectory(prefix="asaman-bench-") as name:
        folder = Path(name)
        # Build once without a sandbox, to fill the cache with downloads and build tools.
        # The timed builds still build every wheel, because asaman does not reuse an unsandboxed build's wheels in a sandboxed build.
        subprocess.run([*map(str, build_command), "-q", "--sandbox", "none", "--cache-dir", "filled"], cwd=folder, check=True)
        ratios = []
        for _ in range(pairs):
            bwrap_seconds, bwrap_hashes = time_build_and_hash_built_wheels(folder, *build_command, "--sandbox", "bwrap")
            landlock_seconds, landlock_hashes = time_build_and_hash_built_wheels(folder, *without_user_namespaces, *build_command)
            ratios.append(landlock_seconds / bwrap_seconds)
            equal_count = len(landlock_hashes.items() & bwrap_hashes.items())
            print(f"bubblewrap {bwrap_seconds:.1f} s, Landlock {landlock_seconds:.1f} s; {equal_count} of {len(bwrap_hashes)} wheels equal")
        print(f"Landlock takes {statistics.median(ratios):.2f} times as long")


if __name__ == "__main__":
    main(int(sys.argv[1]))
