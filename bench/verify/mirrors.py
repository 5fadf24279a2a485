"""Verify a requirements file through devpi and through a plain folder, both on loopback.

First run: asaman verify FILE --cache-dir CACHE --json BASELINE
Both mirrors get the wheels, sdists and build tools of that run, from its cache. So they lack
the wheels of other platforms. The folder states neither hashes nor upload times.
Run this with a Python that has devpi-server and requests. It fails if more wheels differ.
"""

import argparse
import json
import re
import shutil
import socket
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import requests


def fill(folder: Path, baseline: Path, cache: Path) -> dict[Path, str]:
    """Copy the baseline's files into one folder per project, and return their versions."""
    stored = {path.name[:64]: path for path in (cache / "cas").rglob("*") if path.is_file()}
    versions = {}
    for wheel in json.loads(baseline.read_text())["wheels"]:
        recipe = wheel.get("recipe")
        sources = [wheel | recipe["sdist"], *recipe["tools"]] if recipe else []
        for file in [wheel, *sources]:
            if not recipe and file["sha256"] not in stored:
                continue
            target = folder / re.sub(r"[-_.]+", "-", file["name"]).lower() / file["filename"]
            if target not in versions:
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(stored[file["sha256"]], target)
                versions[target] = file["version"]
    return versions


@contextmanager
def serving(command: list[str | Path], log: Path) -> Iterator[str]:
    """Run a server whose last argument is its port, and yield its address."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    command = [*command, str(port)]
    with log.open("w") as out, subprocess.Popen(command, stdout=out, stderr=out) as server:
        try:
            while server.poll() is None:
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                time.sleep(0.2)
            else:
                sys.exit(f"the server did not start; see {log}")
            yield f"http://127.0.0.1:{port}/"
        finally:
            server.terminate()


@contextmanager
def devpi(work: Path, versions: dict[Path, str]) -> Iterator[str]:
    programs = Path(sys.executable).parent
    state = ["--serverdir", str(work / "devpi")]
    subprocess.run([programs / "devpi-init", *state, "--no-root-pypi"], check=True)
    server = programs / "devpi-server"
    command: list[str | Path] = [server, *state, "--offline-mode", "--host", "127.0.0.1", "--port"]
    with serving(command, work / "devpi.log") as address:
        index = address + "root/mirror"
        settings = {"bases": [], "acl_upload": [":ANONYMOUS:"]}
        requests.put(index, json=settings, auth=("root", ""), timeout=60).raise_for_status()
        for file, version in versions.items():
            requests.post(
                index + "/",
                data={":action": "file_upload", "name": file.parent.name, "version": version},
                files={"content": (file.name, file.read_bytes())},
                timeout=60,
            ).raise_for_status()
        yield index + "/+simple/"


def differing(report: Path) -> set[str]:
    """Print a report's totals, and return what differs."""
    wheels = json.loads(report.read_text())["wheels"]
    print(report.stem, dict(Counter(wheel["result"] for wheel in wheels)), flush=True)
    return {one["filename"] or one["name"] for one in wheels if one["result"] == "differs"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("requirements", "baseline", "cache"):
        parser.add_argument(name, type=Path)
    parser.add_argument("work", type=Path, help="a new folder for the mirrors and the reports")
    parser.add_argument("--asaman", default="asaman")
    parser.add_argument("--only", choices=["folder", "devpi"])
    args = parser.parse_args()
    folder = args.work / "folder"
    versions = fill(folder, args.baseline, args.cache)
    web = [sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", folder]
    mirrors = {
        "folder": serving(web, args.work / "folder.log"),
        "devpi": devpi(args.work, versions),
    }
    known = differing(args.baseline)
    more = []
    for name in [args.only] if args.only else mirrors:
        report = args.work / f"{name}.json"
        with mirrors[name] as index:
            options = ["-i", index, "--cache-dir", args.cache, "--json", report]
            subprocess.run([args.asaman, "verify", args.requirements, *options], check=False)
        more += [f"{file} differs through {name}" for file in sorted(differing(report) - known)]
    sys.exit("\n".join(more) or 0)


if __name__ == "__main__":
    main()
