#!/usr/bin/env python3
"""Runs a first `asaman sync` on the pure releases in lists of pins, and prints a table for docs/reference/survey.md.

    pure_releases.py FOLDER LIST... --index URL [--python 3.14]

A release counts if it has an sdist and only pure wheels, and if its `Requires-Python` allows the Python.
Each list gets a project for each Python. After a failure, the sync runs again without the failed packages. FOLDER keeps the logs.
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
from packages import sync
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name

HERE = Path(__file__).resolve().parent


@dataclass(frozen=True)
class Release:
    name: str
    version: str
    hash_options: str
    requires_python: SpecifierSet


def pure_release(index: str, pin: tuple[str, str]) -> Release | None:
    """Returns None unless the release has an sdist and only pure wheels."""
    name, version = canonicalize_name(pin[0]), pin[1]
    request = urllib.request.Request(f"{index.rstrip('/')}/{name}/", headers={"Accept": "application/vnd.pypi.simple.v1+json"})
    with urllib.request.urlopen(request) as response:
        files = json.load(response)["files"]
    sdists = [file for file in files if file["filename"].endswith((f"-{version}.tar.gz", f"-{version}.zip"))]
    wheels = [file for file in files if f"-{version}-" in file["filename"]]
    if not sdists or not wheels or not all(wheel["filename"].endswith("-none-any.whl") for wheel in wheels):
        return None
    hashes = " ".join(f"--hash=sha256:{file['hashes']['sha256']}" for file in sdists + wheels)
    return Release(name, version, hashes, SpecifierSet(sdists[0].get("requires-python") or ""))


def sync_all(asaman: Path, project: Path, releases: set[Release], python: str) -> tuple[set[Release], set[Release]]:
    """Returns the releases that needed a setting, and those that failed."""
    project.mkdir(parents=True, exist_ok=True)
    failed: set[Release] = set()
    while True:
        lines = sorted(f"{release.name}=={release.version} {release.hash_options}\n" for release in releases - failed)
        (project / "requirements.txt").write_text("".join(lines))
        run = sync(asaman, project, ["sync", "--no-install", "--python", python], 60)
        if run.code == 0:
            break
        names = re.findall(r"(?m)^error: (?:cannot|failed to) \w+ (\S+)", run.text)
        if not (failures := {release for release in releases - failed if release.name in names}):
            raise SystemExit(f"the sync failed for no package: see {project / 'log'}")
        failed |= failures
    tables = tomllib.loads((project / "asaman.toml").read_text()).get("packages", {})
    return {release for release in releases - failed if {release.name, f"{release.name}=={release.version}"} & set(tables)}, failed


def names_of(releases: set[Release]) -> str:
    return ", ".join(sorted(f"{release.name} {release.version}" for release in releases))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("lists", type=Path, nargs="+")
    parser.add_argument("--index", required=True, help="the address of the package index that asaman uses")
    parser.add_argument("--python", action="append", help="may be repeated (default: 3.14 and 3.15)")
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    options = parser.parse_args()
    samples = {}
    with ThreadPoolExecutor(8) as pool:
        for file in options.lists:
            pins = re.findall(r"(?m)^([\w.-]+)==([\w.!+]+)", file.read_text())
            samples[file.stem] = set(filter(None, pool.map(partial(pure_release, options.index), pins)))
    print("| Python | releases | built | with a setting that the sync found | failed |\n| --- | ---: | ---: | --- | --- |")
    for version in options.python or ["3.14", "3.15"]:
        tried, fixed, failing = set[Release](), set[Release](), set[Release]()
        for sample, candidates in samples.items():
            supported = {release for release in candidates if f"{version}.0" in release.requires_python}
            outcome = sync_all(options.asaman.resolve(), options.folder.resolve() / version / sample, supported, version)
            tried, fixed, failing = tried | supported, fixed | outcome[0], failing | outcome[1]
        print(f"| {version} | {len(tried)} | {len(tried - failing)} | {names_of(fixed - failing)} | {names_of(failing)} |", flush=True)
