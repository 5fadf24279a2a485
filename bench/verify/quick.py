#!/usr/bin/env python3
"""Measures the time and memory of `asaman verify --quick`, and writes its section of bench/results.md."""

import argparse
import base64
import hashlib
import html
import io
import json
import random
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.parse
import urllib.request
import zipfile
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from measure import PROCESSORS, RESULTS, Figures, spread, write_section

HERE = Path(__file__).resolve().parent
APP = HERE / "web-app.txt"
BUMPED = "requests"
MEGABYTE = 1_000_000
COLD, WARM, BUMP = "`--quick`, empty cache", "`--quick`, nothing changed", "`--quick`, one package updated"


def publish(index: Path, name: str, sources: dict[str, bytes], weights: Iterable[bytes] = ()) -> str:
    """Writes a release into a folder index, and returns its requirement."""
    folder = index / name
    folder.mkdir(parents=True)
    metadata = f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n".encode()
    with tarfile.open(folder / f"{name}-1.0.tar.gz", "w:gz", compresslevel=1) as sdist:
        for path, content in {**sources, "PKG-INFO": metadata, "setup.py": b"import setuptools\nsetuptools.setup()\n"}.items():
            entry = tarfile.TarInfo(f"{name}-1.0/{path}")
            entry.size = len(content)
            sdist.addfile(entry, io.BytesIO(content))
    info = f"{name}-1.0.dist-info"
    files: dict[str, Iterable[bytes]] = {path: [content] for path, content in sources.items()}
    files[f"{info}/METADATA"] = [metadata]
    files[f"{info}/WHEEL"] = [b"Wheel-Version: 1.0\nGenerator: bench\nRoot-Is-Purelib: true\nTag: py3-none-any\n"]
    if weights:
        files[f"{name}/weights.bin"] = weights
    record = ""
    with zipfile.ZipFile(folder / f"{name}-1.0-py3-none-any.whl", "w") as wheel:
        for path, chunks in files.items():
            digest, size = hashlib.sha256(), 0
            with wheel.open(path, "w") as member:
                for chunk in chunks:
                    digest.update(chunk)
                    size += member.write(chunk)
            record += f"{path},sha256={base64.urlsafe_b64encode(digest.digest()).decode().rstrip('=')},{size}\n"
        wheel.writestr(f"{info}/RECORD", f"{record}{info}/RECORD,,\n")
    hashes = {}
    for file in sorted(folder.iterdir()):
        with file.open("rb") as stream:
            hashes[file.name] = hashlib.file_digest(stream, "sha256").hexdigest()
    (folder / "index.html").write_text("".join(f'<a href="{file}#sha256={digest}">{file}</a>\n' for file, digest in hashes.items()))
    return f"{name}==1.0" + "".join(f" --hash=sha256:{digest}" for digest in hashes.values()) + "\n"


def compared(command: list[str | Path]) -> list[dict[str, Any]]:
    """The wheels of a run. A run that compared too little must not give a figure."""
    output = subprocess.run([*command, "-q", "--format", "json"], stdout=subprocess.PIPE, check=False).stdout
    wheels: list[dict[str, Any]] = json.loads(output)["wheels"]
    if missed := [wheel["name"] for wheel in wheels if "contents" not in wheel]:
        sys.exit(f"not compared: {missed}")
    return wheels


def addresses(index: str, wheels: list[dict[str, Any]], requirements: str) -> set[str]:
    """Those of the wheels and of their source distributions."""
    names, found = {wheel["filename"] for wheel in wheels}, set()
    for project in {wheel["name"] for wheel in wheels}:
        with urllib.request.urlopen(f"{index.rstrip('/')}/{project}/") as page:
            for link, digest in re.findall(r'href="([^"#]+)#sha256=(\w+)"', page.read().decode()):
                if link.rpartition("/")[2] in names or (not link.endswith(".whl") and digest in requirements):
                    found.add(urllib.parse.urljoin(page.url, html.unescape(link)))
    return found


def download(urls: set[str]) -> float:
    """With curl, which keeps its connections open as asaman does."""
    with tempfile.TemporaryDirectory() as folder:
        began = time.monotonic()
        subprocess.run(["curl", "--parallel", "--parallel-max", "16", "--no-progress-meter", "--fail", "--location", "--remote-name-all", *urls],
                       cwd=folder, check=True)
        return time.monotonic() - began


def application(options: argparse.Namespace, work: Path, rows: dict[str, list[Figures]]) -> list[float]:
    """Adds the rows of web-app.txt, and returns the times of the bare download."""
    app, before = Path(shutil.copy(APP, work)), work / "before.txt"
    before.write_text(re.sub(rf"(?m)^{BUMPED}==.*\n(?: .*\n)*", "", APP.read_text()))
    index = ["--index-url", options.index_url] if options.index_url else []
    quick = [options.asaman, "verify", "--quick", *index, "--cache-dir"]
    downloads = []
    for run in range(options.runs):
        cache, older = work / f"cache{run}", work / f"older{run}"
        # Exit code 1: two of its wheels hold files that are not in their source.
        rows[COLD].append(Figures([[*quick, cache, app]], fine=1))
        rows[WARM].append(Figures([[*quick, cache, app]], fine=1))
        compared([*quick, older, before])
        rows[BUMP].append(Figures([[*quick, older, app]], fine=1))
        wheels = compared([*quick, cache, app])
        if options.index_url:
            downloads.append(download(addresses(options.index_url, wheels, APP.read_text())))
    return downloads


def large_inputs(asaman: Path, work: Path, rows: dict[str, list[Figures]]) -> None:
    index, many, huge = work / "index", work / "many.txt", work / "huge.txt"
    modules = {"__init__.py": b""} | {f"module_{number}.py": b"value = %d\n" % number * 100 for number in range(199)}
    many.write_text("".join(publish(index, f"p{n}", {f"p{n}/{path}": code for path, code in modules.items()}) for n in range(500)))
    huge.write_text(publish(index, "huge", {"huge/__init__.py": b""}, [random.Random(1).randbytes(MEGABYTE)] * 1000))
    quick: list[str | Path] = [asaman, "verify", "--quick", "--index-url", index.as_uri(), "--cache-dir", work / "large"]
    rows["500 generated packages of 200 files, empty cache"].append(Figures([[*quick, many]]))
    rows["the same, nothing changed"].append(Figures([[*quick, many]]))
    rows["the same, as JSON"].append(Figures([[*quick, many, "--format", "json"]]))
    rows["a generated wheel with an unexplained file of 1 GB"].append(Figures([[*quick, huge]], fine=1))
    compared([*quick, huge])


def report(rows: dict[str, list[Figures]], downloads: list[float]) -> str:
    lines = [
        "## Verification without a build\n",
        f"Written by `bench/quick.py` on {PROCESSORS} processors, for the 48 packages of `web-app.txt`. Times are medians, with their range.",
        f"For the update, the cache holds every package but {BUMPED}.\n",
        "| | wall, s | CPU, s | memory, MB |\n| --- | --- | --- | --- |",
        *(f"| {name} | {spread([run.wall for run in runs])} | {spread([run.cpu for run in runs])} | {max(run.memory for run in runs):.0f} |"
          for name, runs in rows.items()),
        f"| curl, only downloading the files of `web-app.txt` | {spread(downloads) if downloads else 'not measured'} | | |",
    ]
    return "\n".join(lines) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    parser.add_argument("--index-url", help="use this index, and also time the bare download from it")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--output", type=Path, default=RESULTS)
    options = parser.parse_args()
    subprocess.run([options.asaman, "--version"], check=True)  # the first start builds the program
    rows: dict[str, list[Figures]] = defaultdict(list)
    with tempfile.TemporaryDirectory() as work:
        downloads = application(options, Path(work), rows)
        large_inputs(options.asaman, Path(work), rows)
    text = report(rows, downloads)
    print(text)
    if failed := [name for name, runs in rows.items() if any(run.failed for run in runs)]:
        sys.exit(f"unexpected exit code: {failed}")
    write_section(options.output, text)


if __name__ == "__main__":
    main()
