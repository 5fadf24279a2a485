"""Measures the speed and memory use of `asaman verify --quick`, and writes the results to bench/results.md."""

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

from bench.measure import PROCESSORS, RESULTS, Figures, spread, write_section

CHECKOUT = Path(__file__).resolve().parents[2]
WEB_APP_REQUIREMENTS = CHECKOUT / "bench/web-app.txt"
UPDATED_PACKAGE = "requests"
MEGABYTE = 1_000_000
COLD_CACHE_ROW = "`--quick`, empty cache"
WARM_CACHE_ROW = "`--quick`, nothing changed"
ONE_UPDATE_ROW = "`--quick`, one package updated"


def write_sdist_and_wheel_to_local_package_index(
    index: Path, name: str, sources: dict[str, bytes], unexplained_file_chunks: Iterable[bytes] = ()
) -> str:
    """Writes an sdist and a wheel into the package index in the directory `index`, and returns a requirements line with their hashes.

    If `unexplained_file_chunks` is given, the wheel contains one extra file with those bytes. That file is not in the sdist.
    """
    folder = index / name
    folder.mkdir(parents=True)
    metadata = f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n".encode()
    with tarfile.open(folder / f"{name}-1.0.tar.gz", "w:gz", compresslevel=1) as sdist:
        for path, content in {**sources, "PKG-INFO": metadata, "setup.py": b"import setuptools\nsetuptools.setup()\n"}.items():
            entry = tarfile.TarInfo(f"{name}-1.0/{path}")
            entry.size = len(content)
            sdist.addfile(entry, io.BytesIO(content))
    dist_info = f"{name}-1.0.dist-info"
    files: dict[str, Iterable[bytes]] = {path: [content] for path, content in sources.items()}
    files[f"{dist_info}/METADATA"] = [metadata]
    files[f"{dist_info}/WHEEL"] = [b"Wheel-Version: 1.0\nGenerator: bench\nRoot-Is-Purelib: true\nTag: py3-none-any\n"]
    if unexplained_file_chunks:
        files[f"{name}/weights.bin"] = unexplained_file_chunks
    record = ""
    with zipfile.ZipFile(folder / f"{name}-1.0-py3-none-any.whl", "w") as wheel:
        for path, chunks in files.items():
            digest, size = hashlib.sha256(), 0
            with wheel.open(path, "w") as member:
                for chunk in chunks:
                    digest.update(chunk)
                    size += member.write(chunk)
            record += f"{path},sha256={base64.urlsafe_b64encode(digest.digest()).decode().rstrip('=')},{size}\n"
        wheel.writestr(f"{dist_info}/RECORD", f"{record}{dist_info}/RECORD,,\n")
    hashes = {}
    for file in sorted(folder.iterdir()):
        with file.open("rb") as stream:
            hashes[file.name] = hashlib.file_digest(stream, "sha256").hexdigest()
    (folder / "index.html").write_text("".join(f'<a href="{file}#sha256={digest}">{file}</a>\n' for file, digest in hashes.items()))
    return f"{name}==1.0" + "".join(f" --hash=sha256:{digest}" for digest in hashes.values()) + "\n"


def run_asaman_verify_and_list_checked_wheels(command: list[str | Path]) -> list[dict[str, Any]]:
    """Runs an `asaman verify --quick` command, and returns the wheels in its JSON report.

    Exits if asaman did not compare every wheel with its sdist, because the timing of an incomplete run would be misleading.
    """
    output = subprocess.run([*command, "-q", "--format", "json"], stdout=subprocess.PIPE, check=False).stdout
    wheels: list[dict[str, Any]] = json.loads(output)["wheels"]
    if not_compared := [wheel["name"] for wheel in wheels if "contents" not in wheel]:
        sys.exit(f"not compared: {not_compared}")
    return wheels


def find_download_urls_of_wheels_and_sdists(index_url: str, wheels: list[dict[str, Any]], requirements: str) -> set[str]:
    """Returns the download URLs of `wheels` and of their sdists. An sdist is included if its hash occurs in the text `requirements`."""
    wheel_filenames, urls = {wheel["filename"] for wheel in wheels}, set()
    for project in {wheel["name"] for wheel in wheels}:
        with urllib.request.urlopen(f"{index_url.rstrip('/')}/{project}/") as page:
            for link, digest in re.findall(r'href="([^"#]+)#sha256=(\w+)"', page.read().decode()):
                if link.rpartition("/")[2] in wheel_filenames or (not link.endswith(".whl") and digest in requirements):
                    urls.add(urllib.parse.urljoin(page.url, html.unescape(link)))
    return urls


def time_downloading_urls_with_curl(urls: set[str]) -> float:
    """Downloads `urls` with curl, and returns the elapsed seconds. curl reuses connections as asaman does, so the comparison is fair."""
    with tempfile.TemporaryDirectory() as folder:
        start = time.monotonic()
        subprocess.run(["curl", "--parallel", "--parallel-max", "16", "--no-progress-meter", "--fail", "--location", "--remote-name-all", *urls],
                       cwd=folder, check=True)
        return time.monotonic() - start


def time_asaman_verify_on_web_app_requirements(options: argparse.Namespace, work: Path, rows: dict[str, list[Figures]]) -> list[float]:
    """Times `asaman verify --quick` on web-app.txt, and appends the measurements to `rows`.

    The measurement is repeated `options.runs` times. If --index-url is set, each repetition also downloads the verified wheels and sdists
    with curl. Returns the elapsed seconds of each curl download.
    """
    requirements, requirements_before_update = Path(shutil.copy(WEB_APP_REQUIREMENTS, work)), work / "before.txt"
    requirements_before_update.write_text(re.sub(rf"(?m)^{UPDATED_PACKAGE}==.*\n(?: .*\n)*", "", WEB_APP_REQUIREMENTS.read_text()))
    index_options = ["--index-url", options.index_url] if options.index_url else []
    quick_command = [options.asaman, "verify", "--quick", *index_options, "--cache-dir"]
    download_seconds = []
    for run in range(options.runs):
        cache, cache_before_update = work / f"cache{run}", work / f"older{run}"
        # Exit code 1 is expected, because two wheels in web-app.txt contain files that are not in their sdists.
        rows[COLD_CACHE_ROW].append(Figures([[*quick_command, cache, requirements]], fine=1))
        rows[WARM_CACHE_ROW].append(Figures([[*quick_command, cache, requirements]], fine=1))
        run_asaman_verify_and_list_checked_wheels([*quick_command, cache_before_update, requirements_before_update])
        rows[ONE_UPDATE_ROW].append(Figures([[*quick_command, cache_before_update, requirements]], fine=1))
        wheels = run_asaman_verify_and_list_checked_wheels([*quick_command, cache, requirements])
        if options.index_url:
            download_seconds.append(
                time_downloading_urls_with_curl(find_download_urls_of_wheels_and_sdists(options.index_url, wheels, WEB_APP_REQUIREMENTS.read_text()))
            )
    return download_seconds


def time_verifying_many_packages_and_one_huge_wheel(asaman: Path, work: Path, rows: dict[str, list[Figures]]) -> None:
    """Times `asaman verify --quick` on 500 generated packages and on a wheel of 1 GB, and appends the measurements to `rows`."""
    index, many_packages, huge_package = work / "index", work / "many.txt", work / "huge.txt"
    modules = {"__init__.py": b""} | {f"module_{number}.py": b"value = %d\n" % number * 100 for number in range(199)}
    many_packages.write_text("".join(
        write_sdist_and_wheel_to_local_package_index(index, f"p{n}", {f"p{n}/{path}": code for path, code in modules.items()}) for n in range(500)
    ))
    huge_package.write_text(
        write_sdist_and_wheel_to_local_package_index(index, "huge", {"huge/__init__.py": b""}, [random.Random(1).randbytes(MEGABYTE)] * 1000)
    )
    quick_command: list[str | Path] = [asaman, "verify", "--quick", "--index-url", index.as_uri(), "--cache-dir", work / "large"]
    rows["500 generated packages of 200 files, empty cache"].append(Figures([[*quick_command, many_packages]]))
    rows["the same, nothing changed"].append(Figures([[*quick_command, many_packages]]))
    rows["the same, as JSON"].append(Figures([[*quick_command, many_packages, "--format", "json"]]))
    rows["a generated wheel with an unexplained file of 1 GB"].append(Figures([[*quick_command, huge_package]], fine=1))
    run_asaman_verify_and_list_checked_wheels([*quick_command, huge_package])


def format_benchmark_results_as_markdown(rows: dict[str, list[Figures]], download_seconds: list[float]) -> str:
    lines = [
        "## Verification without a build\n",
        f"Written by `bench/verify/quick.py` on {PROCESSORS} processors, for the 48 packages of `web-app.txt`. Times are medians, with their range.",
        f"For the update, the cache holds every package but {UPDATED_PACKAGE}.\n",
        "| | wall, s | CPU, s | memory, MB |\n| --- | --- | --- | --- |",
        *(f"| {name} | {spread([run.wall for run in runs])} | {spread([run.cpu for run in runs])} | {max(run.memory for run in runs):.0f} |"
          for name, runs in rows.items()),
        f"| curl, only downloading the files of `web-app.txt` | {spread(download_seconds) if download_seconds else 'not measured'} | | |",
    ]
    return "\n".join(lines) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.quick", description=__doc__)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--index-url", help="use this index, and also time the bare download from it")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--output", type=Path, default=RESULTS)
    options = parser.parse_args()
    # Run asaman once before measuring, because a git checkout compiles asaman on the first run.
    subprocess.run([options.asaman, "--version"], check=True)
    rows: dict[str, list[Figures]] = defaultdict(list)
    with tempfile.TemporaryDirectory() as work:
        download_seconds = time_asaman_verify_on_web_app_requirements(options, Path(work), rows)
        time_verifying_many_packages_and_one_huge_wheel(options.asaman, Path(work), rows)
    text = format_benchmark_results_as_markdown(rows, download_seconds)
    print(text)
    if failed := [name for name, runs in rows.items() if any(run.failed for run in runs)]:
        sys.exit(f"unexpected exit code: {failed}")
    write_section(options.output, text)


if __name__ == "__main__":
    main()
