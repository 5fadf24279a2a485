#!/usr/bin/env python3
"""Measures `--platform linux-aarch64`. It needs mmdebstrap, and prints tables for docs/reference/survey.md and results.md.

    arm.py sandboxes FOLDER   builds hermetic.txt in bubblewrap and in Landlock, and uses each wheel in Debian's Python for Arm
    arm.py suites FOLDER      after that, runs the tests of three projects with these wheels and with the published ones
    arm.py fresh FOLDER       builds each entry of arm-fresh.toml with no setting, and runs its job in that Python
    arm.py speed FOLDER       times the same builds for x86-64 and for Arm, with the tools in the cache

Programs for Arm run in Debian's qemu. FOLDER keeps what was built, so you can stop at any time.
"""

import argparse
import hashlib
import json
import re
import shutil
import tarfile
from collections import Counter
from functools import partial
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import tomllib
from hermetic import HERE, project, run
from measure import Figures, in_turn, table

ARM = "--platform linux-aarch64 --python 3.11 --no-hash".split()
FOR_ARM = "--python /usr/bin/python3 --python-version 3.11 --python-platform aarch64-manylinux_2_36 --native-tls".split()
# Most other tests of cffi need a compiler on Arm. Those of numpy are in its wheel.
SUITES = {
    "cffi": ["src/c/test_c.py", *(f"testing/cffi0/test_{name}.py" for name in ("function", "ffi_backend", "parsing", "model"))],
    "markupsafe": ["tests"],
    "numpy": ["--pyargs", "-m", "not slow", "numpy.fft", "numpy.linalg.tests.test_regression",
              *(f"numpy._core.tests.test_{name}" for name in ("half", "longdouble", "umath_complex"))],
}
TIMED = ["markupsafe==3.0.4", "cffi==2.1.1", "pyyaml==6.0.5"]


def lacking(wheel: Any) -> str:
    return ", ".join(wheel.get("lacks", ["not compared"])) or "none"


def results(report: Path) -> dict[tuple[str, str], str]:
    """The outcome of each test in a JUnit file, without the folder of its installation."""
    cases = ElementTree.parse(report).iter("testcase")
    return {(case.attrib["classname"].removeprefix(report.stem), case.attrib["name"]): next((end.tag for end in case), "passed") for case in cases}


class ArmBench:
    def __init__(self, asaman: Path, folder: Path) -> None:
        self.asaman, self.folder = asaman, folder
        self.uv = next(HERE.parent.glob(".tools/uv-*/uv"))

    def debian(self, architecture: str, packages: str) -> Path:
        root = self.folder / f"debian-{architecture}"
        if not root.exists():
            run("mmdebstrap", "--variant=extract", f"--architectures={architecture}", f"--include={packages}", "bookworm", root)
        return root

    def python(self, site: Path, *words: str | Path, cwd: Path | None = None) -> str:
        """Runs Debian's Python for Arm, with these packages."""
        qemu, root = self.debian("amd64", "qemu-user-static") / "usr/bin/qemu-aarch64-static", self.debian("arm64", "python3,libstdc++6")
        variables = ["-E", f"PYTHONPATH={site}", "-E", f"TMPDIR={site}"]  # qemu would list the root's /tmp, and write to the machine's.
        return run(qemu, "-cpu", "neoverse-n1", "-L", root, *variables, root / "usr/bin/python3", *words, cwd=cwd, check=False)

    def install(self, site: Path, *words: str | Path) -> Path:
        run(self.uv, "pip", "install", *FOR_ARM, "--reinstall", "--target", site, *words)
        return site

    def build(self, own: Path, *options: str | Path) -> list[Any]:
        if not (own / "result.json").exists():
            (own / "log").write_text(run(self.asaman, "build", *ARM, "--json", "result.json", *options, cwd=own, check=False))
        return list(json.loads((own / "result.json").read_text())["wheels"])

    def sandboxes(self) -> None:
        print("| release | bubblewrap | Landlock | files that it lacks | job |\n| --- | --- | --- | --- | --- |")
        releases = re.findall(r"(?m)^\w.*", (HERE / "hermetic.txt").read_text())
        for release in releases:
            name = release.partition("=")[0]
            needed = [other for other in releases if name in ("cryptography", "pynacl") and re.match("cffi|pycparser", other)]
            first, second = (project(self.folder / kind / name, "\n".join([release, *needed])) for kind in ("bwrap", "landlock"))
            wheel = self.build(first, "--sandbox", "bwrap")[0]
            if wheel["result"] == "failed":
                print(f"| {release} | {wheel['problem'][0]} | | | |", flush=True)
                continue
            shutil.copy(first / "requirements.build.toml", second)
            self.build(second, "--sandbox", "landlock", "--cache-dir", self.folder / "landlock-cache")
            hashes = (hashlib.sha256((side / "wheels" / wheel["filename"]).read_bytes()).hexdigest()[:12] for side in (first, second))
            site = self.install(first / "site", *first.glob("wheels/*.whl"), *(["pycparser"] if name == "cffi" else []))
            job = self.python(site, HERE / "hermetic_uses.py", "", "", name.replace("-", "_")).strip() or "works"
            print(f"| {release} | {' | '.join(hashes)} | {lacking(wheel)} | {job} |", flush=True)

    def suites(self) -> None:
        print("| release | own wheel | published wheel | tests with another result |\n| --- | --- | --- | --- |")
        for name, words in SUITES.items():
            (wheel,) = (self.folder / "bwrap" / name).glob("wheels/*.whl")
            release, work = "==".join(wheel.name.split("-")[:2]), project(self.folder / "suites" / name, "")
            source = work if name == "numpy" else self.source(wheel, work)
            for side, wanted in ("own", str(wheel)), ("published", release):
                site = self.install(work / side, "--only-binary", ":all:", wanted, "pytest", "hypothesis", "setuptools")
                self.python(site, "-m", "pytest", "-q", "-p", "no:cacheprovider", f"--junitxml={work / side}.xml", *words, cwd=source)
            own, published = results(work / "own.xml"), results(work / "published.xml")
            counts = (", ".join(f"{count} {kind}" for kind, count in sorted(Counter(side.values()).items())) for side in (own, published))
            others = sorted(test[1] for test in own | published if own.get(test) != published.get(test))
            print(f"| {release} | {' | '.join(counts)} | {', '.join(others) or 'none'} |", flush=True)

    def source(self, wheel: Path, work: Path) -> Path:
        """Unpacks the sdist that a wheel was built from."""
        url = json.loads(Path(f"{wheel}.build.json").read_text())["run"]["sdist-url"]
        run("curl", "-fsSL", "-o", work / "sdist.tar.gz", url)
        with tarfile.open(work / "sdist.tar.gz") as archive:
            archive.extractall(work / "source", filter="data")
        return next((work / "source").iterdir())

    def fresh(self) -> None:
        print("| release | load test | files that it lacks | job |\n| --- | --- | --- | --- |")
        for release, entry in tomllib.loads((HERE / "arm-fresh.toml").read_text()).items():
            others = entry.get("published", [])
            own = project(self.folder / "fresh" / release, "\n".join([release, *others]))
            wheel = self.build(own, *(f"--only-binary={other.partition('=')[0]}" for other in others))[0]
            if wheel["result"] == "failed":
                print(f"| {release} | {wheel['problem'][0]} | | |", flush=True)
                continue
            printed = self.python(self.install(own / "site", "--no-deps", *own.glob("wheels/*.whl")), "-c", entry["job"] + "\nprint('works')")
            load = " ".join(wheel.get("load", {}).get(key, "") for key in ("status", "reason")).strip()
            print(f"| {release} | {load} | {lacking(wheel)} | {(printed.splitlines() or ['crashes'])[-1]} |", flush=True)

    def speed(self) -> None:
        """Another SOURCE_DATE_EPOCH makes each run build, repair and load again."""

        def measure(own: Path, platform: str, turn: int) -> Figures:
            epoch = 1_400_000_000 + 2 * len(list(own.glob("wheels-*"))) + 2 * turn
            words = [self.asaman, "build", "--no-hash", "--platform", platform, "--source-date-epoch", epoch, "-o", f"wheels-{platform}-{epoch}"]
            return Figures([(own, words)])

        for release in TIMED:
            own = project(self.folder / "speed" / release, release + ("\npycparser==3.12" if release.startswith("cffi") else ""))
            run(self.asaman, "build", *ARM, "--platform", "linux-x86_64", cwd=own)
            rows = {f"{release}, {platform}": partial(measure, own, platform) for platform in ("linux-x86_64", "linux-aarch64")}
            print(table(in_turn(3, rows), next(iter(rows))))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=("sandboxes", "suites", "fresh", "speed"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    options = parser.parse_args()
    options.folder.mkdir(parents=True, exist_ok=True)
    getattr(ArmBench(options.asaman.resolve(), options.folder.resolve()), options.part)()
