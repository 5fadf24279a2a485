"""Measures what the guard adds to Python's start, in an environment with 200 packages.

Usage: python3 -m bench.sync.guard ASAMAN PYTHON
"""

import base64
import hashlib
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
import zipfile
from pathlib import Path

PACKAGES, PAIRS = 200, 200


def write_wheel(folder: Path, name: str) -> str:
    """Writes a wheel with one module, and returns its line for a requirements file."""
    info = f"{name}-1.dist-info"
    files = {
        f"{name}/__init__.py": b"",
        f"{info}/METADATA": f"Metadata-Version: 2.2\nName: {name}\nVersion: 1\n".encode(),
        f"{info}/WHEEL": b"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    digests = {path: base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=") for path, data in files.items()}
    record = "".join(f"{path},sha256={digests[path]},{len(data)}\n" for path, data in files.items()) + f"{info}/RECORD,,\n"
    wheel = folder / f"{name}-1-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w") as archive:
        for path, data in (files | {f"{info}/RECORD": record.encode()}).items():
            archive.writestr(path, data)
    return f"{name} @ {wheel.as_uri()} --hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}\n"


def measure(label: str, project: Path) -> None:
    """Starts Python with and without the guard's start-up file in turn, and prints the median difference."""
    (guard,) = project.glob(".venv/lib/*/site-packages/0-asaman-guard.pth")
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
    times: dict[str, list[float]] = {".off": [], ".pth": []}
    for _ in range(PAIRS):
        for suffix, samples in times.items():
            guard = guard.rename(guard.with_suffix(suffix))
            start = time.perf_counter()
            subprocess.run([project / ".venv/bin/python", "-c", "pass"], env=variables, check=True)
            samples.append(1000 * (time.perf_counter() - start))
    added = statistics.median(on - off for off, on in zip(*times.values(), strict=True))
    print(f"{label}: {added:.2f} ms more than {statistics.median(times['.off']):.1f} ms")


def main(asaman: str, python: str) -> None:
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder, "project")
        project.mkdir()
        # A uv.lock has about 5 kB for each package, and the guard reads it if a tool is installed.
        lines = [write_wheel(Path(folder), f"demo{number}") + "#" * 5000 + "\n" for number in range(PACKAGES)]
        (project / "requirements.txt").write_text("".join(lines))
        (project / "asaman.toml").write_text('[sync."requirements.txt"]\nhermetic = false\ncheck-updates = false\n')
        options = [f"--only-binary=demo{number}" for number in range(PACKAGES)]
        subprocess.run([*shlex.split(asaman), "sync", "--quiet", "--python", python, *options], cwd=project, check=True)
        measure("only own wheels", project)
        subprocess.run(["uv", "pip", "install", "-q", "--python", ".venv", "-r", "-"], input=write_wheel(Path(folder), "tool").encode(),
                       cwd=project, check=True)
        measure("after another installer has added a tool", project)


if __name__ == "__main__":
    main(*sys.argv[1:])
