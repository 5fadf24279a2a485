"""Checks that `asaman verify` works through two local mirrors of a package index: a devpi server and a static file server.

First create a baseline report without a mirror: `asaman verify FILE --cache-dir CACHE --json BASELINE`.
This script fills both mirrors with the wheels, sdists and build tools in CACHE. The mirrors therefore lack wheels for other platforms.
The static file server provides neither hashes nor upload times.

The script then runs `asaman verify` through each mirror. That command rebuilds each wheel and compares it with the published wheel.
The script fails if a mirror causes a difference that the baseline report does not have.
Run the script with a Python that has devpi-server and requests installed.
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

import requests  # type: ignore[import-untyped, unused-ignore]  # It comes with devpi, which the linters do not have.


def copy_cached_packages_into_mirror_directory(folder: Path, baseline: Path, cache: Path) -> dict[Path, str]:
    """Copies wheels, sdists and build tools from asaman's cache into `folder`, with one subdirectory per project.

    `baseline` is the JSON report that lists the files to copy. Returns a dictionary that maps each copied file to its package's version.
    """
    cached_files_by_hash = {path.name[:64]: path for path in (cache / "cas").rglob("*") if path.is_file()}
    versions = {}
    for wheel in json.loads(baseline.read_text())["wheels"]:
        recipe = wheel.get("recipe")
        sources = [wheel | recipe["sdist"], *recipe["tools"]] if recipe else []
        for file in [wheel, *sources]:
            if not recipe and file["sha256"] not in cached_files_by_hash:
                continue
            target = folder / re.sub(r"[-_.]+", "-", file["name"]).lower() / file["filename"]
            if target not in versions:
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(cached_files_by_hash[file["sha256"]], target)
                versions[target] = file["version"]
    return versions


@contextmanager
def start_server_on_free_port(command: list[str | Path], log: Path) -> Iterator[str]:
    """Starts a server on a free port, and yields its URL once it accepts connections. The port is appended to `command`."""
    with socket.create_server(("127.0.0.1", 0)) as port_finder:
        port = port_finder.getsockname()[1]
    command = [*command, str(port)]
    with log.open("w") as log_file, subprocess.Popen(command, stdout=log_file, stderr=log_file) as server:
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
def run_devpi_mirror(work: Path, versions: dict[Path, str]) -> Iterator[str]:
    """Starts a devpi server, uploads the files in `versions` to it, and yields the URL of its package index."""
    bin_directory = Path(sys.executable).parent
    serverdir_option = ["--serverdir", str(work / "devpi")]
    subprocess.run([bin_directory / "devpi-init", *serverdir_option, "--no-root-pypi"], check=True)
    server = bin_directory / "devpi-server"
    command: list[str | Path] = [server, *serverdir_option, "--offline-mode", "--host", "127.0.0.1", "--port"]
    with start_server_on_free_port(command, work / "devpi.log") as server_url:
        index_url = server_url + "root/mirror"
        settings = {"bases": [], "acl_upload": [":ANONYMOUS:"]}
        requests.put(index_url, json=settings, auth=("root", ""), timeout=60).raise_for_status()
        for file, version in versions.items():
            requests.post(
                index_url + "/",
                data={":action": "file_upload", "name": file.parent.name, "version": version},
                files={"content": (file.name, file.read_bytes())},
                timeout=60,
            ).raise_for_status()
        yield index_url + "/+simple/"


def summarize_report_and_list_unreproduced_wheels(report: Path) -> set[str]:
    """Prints the count of each result in a JSON report of `asaman verify`, and returns the names of the wheels whose result is `differs`."""
    wheels = json.loads(report.read_text())["wheels"]
    print(report.stem, dict(Counter(wheel["result"] for wheel in wheels)), flush=True)
    return {wheel["filename"] or wheel["name"] for wheel in wheels if wheel["result"] == "differs"}


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.mirrors", description=__doc__)
    for name in ("requirements", "baseline", "cache"):
        parser.add_argument(name, type=Path)
    parser.add_argument("work", type=Path, help="a new folder for the mirrors and the reports")
    parser.add_argument("--asaman", default="asaman")
    parser.add_argument("--only", choices=["folder", "devpi"])
    args = parser.parse_args()
    folder = args.work / "folder"
    versions = copy_cached_packages_into_mirror_directory(folder, args.baseline, args.cache)
    http_server_command = [sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", folder]
    mirrors = {
        "folder": start_server_on_free_port(http_server_command, args.work / "folder.log"),
        "devpi": run_devpi_mirror(args.work, versions),
    }
    differing_in_baseline = summarize_report_and_list_unreproduced_wheels(args.baseline)
    new_differences = []
    for name in [args.only] if args.only else mirrors:
        report = args.work / f"{name}.json"
        with mirrors[name] as index_url:
            options = ["-i", index_url, "--cache-dir", args.cache, "--json", report]
            subprocess.run([args.asaman, "verify", args.requirements, *options], check=False)
        differing_in_mirror = summarize_report_and_list_unreproduced_wheels(report)
        new_differences += [f"{file} differs through {name}" for file in sorted(differing_in_mirror - differing_in_baseline)]
    sys.exit("\n".join(new_differences) or 0)


if __name__ == "__main__":
    main()
