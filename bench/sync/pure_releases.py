"""Counts the pure Python releases that a first `asaman sync` can build, and prints a table for bench/surveys.md.

    python3 -m bench.sync.pure_releases FOLDER LIST... --index URL [--python 3.15]

Each LIST is a file of `name==version` lines, such as bench/sync/pure-fresh.txt.
The survey includes only releases that meet three conditions. The release has an sdist. All its wheels are pure Python.
Its `Requires-Python` accepts the Python version under test.
The script creates a project in FOLDER for each list and Python version, and saves asaman's output in that project's file `log`.
If a sync fails, the script removes the failed packages and syncs again.
"""

import argparse
import json
import re
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import tomllib
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name

from bench.sync.packages import run_asaman

CHECKOUT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Release:
    name: str
    version: str
    hash_options: str
    requires_python: SpecifierSet


def fetch_package_metadata_if_pure_python(index_url: str, pin: tuple[str, str]) -> Release | None:
    """Fetches a release's hashes and `Requires-Python` from the index. Returns None if it has no sdist, no wheel, or a platform-specific wheel."""
    name, version = canonicalize_name(pin[0]), pin[1]
    request = urllib.request.Request(f"{index_url.rstrip('/')}/{name}/", headers={"Accept": "application/vnd.pypi.simple.v1+json"})
    with urllib.request.urlopen(request) as response:
        files = json.load(response)["files"]
    sdists = [file for file in files if file["filename"].endswith((f"-{version}.tar.gz", f"-{version}.zip"))]
    wheels = [file for file in files if f"-{version}-" in file["filename"]]
    if not sdists or not wheels or not all(wheel["filename"].endswith("-none-any.whl") for wheel in wheels):
        return None
    hashes = " ".join(f"--hash=sha256:{file['hashes']['sha256']}" for file in sdists + wheels)
    return Release(name, version, hashes, SpecifierSet(sdists[0].get("requires-python") or ""))


def run_asaman_sync_dropping_packages_that_fail(
    asaman: Path, project: Path, releases: set[Release], python: str
) -> tuple[set[Release], set[Release]]:
    """Runs `asaman sync` on the releases, and retries without the failed ones until the sync succeeds.

    Returns two sets. The first contains the releases that built only after asaman added a setting to asaman.toml.
    The second contains the releases that failed.
    """
    project.mkdir(parents=True, exist_ok=True)
    failed: set[Release] = set()
    while True:
        lines = sorted(f"{release.name}=={release.version} {release.hash_options}\n" for release in releases - failed)
        (project / "requirements.txt").write_text("".join(lines))
        run = run_asaman(asaman, project, ["sync", "--no-install", "--python", python], 60)
        if run.exit_code == 0:
            break
        failed_names = re.findall(r"(?m)^error: (?:cannot|failed to) \w+ (\S+)", run.output)
        if not (new_failures := {release for release in releases - failed if release.name in failed_names}):
            raise SystemExit(f"the sync failed for no package: see {project / 'log'}")
        failed |= new_failures
    package_settings = tomllib.loads((project / "asaman.toml").read_text()).get("packages", {})
    return {release for release in releases - failed if {release.name, f"{release.name}=={release.version}"} & set(package_settings)}, failed


def format_package_names_and_versions(releases: set[Release]) -> str:
    return ", ".join(sorted(f"{release.name} {release.version}" for release in releases))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.pure_releases", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("lists", type=Path, nargs="+")
    parser.add_argument("--index", required=True, help="the address of the package index that asaman uses")
    parser.add_argument("--python", action="append", help="may be repeated (default: 3.15)")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    options = parser.parse_args()
    samples = {}
    with ThreadPoolExecutor(8) as pool:
        for file in options.lists:
            pins = re.findall(r"(?m)^([\w.-]+)==([\w.!+]+)", file.read_text())
            samples[file.stem] = set(filter(None, pool.map(partial(fetch_package_metadata_if_pure_python, options.index), pins)))
    print("| Python | releases | built | with a setting that the sync found | failed |\n| --- | ---: | ---: | --- | --- |")
    for version in options.python or ["3.15"]:
        tried, fixed, failing = set[Release](), set[Release](), set[Release]()
        for sample, candidates in samples.items():
            supported = {release for release in candidates if f"{version}.0" in release.requires_python}
            outcome = run_asaman_sync_dropping_packages_that_fail(
                options.asaman.resolve(), options.folder.resolve() / version / sample, supported, version
            )
            tried, fixed, failing = tried | supported, fixed | outcome[0], failing | outcome[1]
        print(f"| {version} | {len(tried)} | {len(tried - failing)} | {format_package_names_and_versions(fixed - failing)} | "
              f"{format_package_names_and_versions(failing)} |", flush=True)
