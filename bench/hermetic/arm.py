"""Tests and benchmarks `asaman build --platform linux-aarch64`, and prints tables for bench/surveys.md.

    python3 -m bench.hermetic.arm sandboxes FOLDER
        Builds the releases in hermetic.txt in two sandboxes, bubblewrap and Landlock. Compares the wheels, and smoke-tests them on Arm.
    python3 -m bench.hermetic.arm suites FOLDER
        Runs the test suites of cffi, markupsafe and numpy with the built wheels and with the published wheels. Run `sandboxes` first.
    python3 -m bench.hermetic.arm fresh FOLDER
        Builds each entry of arm-fresh.toml with default settings, and runs the entry's smoke test on Arm.
    python3 -m bench.hermetic.arm speed FOLDER
        Measures the build duration of three releases for x86-64 and for Arm, with the build tools already in the cache.

The tests run Debian's Python for Arm in the qemu emulator. The script needs mmdebstrap to download Python and qemu.
The script saves the built wheels in FOLDER, so an interrupted run resumes where it stopped.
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

from bench.hermetic.hermetic import CHECKOUT, SCRIPT_DIR, create_dir_with_requirements_txt, run_command
from bench.measure import Figures, in_turn, table

ASAMAN_ARM_OPTIONS = "--platform linux-aarch64 --python 3.11 --no-hash".split()
UV_ARM_OPTIONS = "--python /usr/bin/python3 --python-version 3.11 --python-platform aarch64-manylinux_2_36 --system-certs".split()
# This table selects the tests to run for each package.
# It selects only a few of cffi's test files, because the others need a compiler that runs on Arm.
# numpy's tests are inside the installed package, so pytest needs --pyargs to find them.
PYTEST_ARGUMENTS_BY_PACKAGE = {
    "cffi": ["src/c/test_c.py", *(f"testing/cffi0/test_{name}.py" for name in ("function", "ffi_backend", "parsing", "model"))],
    "markupsafe": ["tests"],
    "numpy": ["--pyargs", "-m", "not slow", "numpy.fft", "numpy.linalg.tests.test_regression",
              *(f"numpy._core.tests.test_{name}" for name in ("half", "longdouble", "umath_complex"))],
}
RELEASES_TO_TIME = ["markupsafe==3.0.4", "cffi==2.1.1", "pyyaml==6.0.5"]


def format_files_found_only_in_published_wheel(wheel: Any) -> str:
    """Returns a table cell that lists the files that exist only in the published wheel. `wheel` is a built wheel's entry in a JSON report."""
    return ", ".join(wheel.get("lacks", ["not compared"])) or "none"


def read_test_outcomes_from_junit_xml(report: Path) -> dict[tuple[str, str], str]:
    """Returns the outcome of each test in a JUnit XML report, keyed by class name and test name.

    A class name can start with the name of the directory where the tested package is installed.
    This function removes that prefix, so that reports from different directories are comparable.
    The report's file name must be PREFIX.xml, because that is how the function learns the prefix.
    """
    cases = ElementTree.parse(report).iter("testcase")
    return {
        (case.attrib["classname"].removeprefix(report.stem), case.attrib["name"]): next((child.tag for child in case), "passed") for case in cases
    }


class ArmBenchmark:
    def __init__(self, asaman: Path, folder: Path) -> None:
        self.asaman, self.folder = asaman, folder
        self.uv = next(CHECKOUT.glob(".tools/uv-*/uv"))

    def extract_debian_packages(self, architecture: str, packages: str) -> Path:
        """Unpacks Debian packages into a directory, unless it already exists, and returns the directory. `packages` is a comma-separated list."""
        root = self.folder / f"debian-{architecture}"
        if not root.exists():
            run_command("mmdebstrap", "--variant=extract", f"--architectures={architecture}", f"--include={packages}", "bookworm", root)
        return root

    def run_arm_python_in_qemu(self, site: Path, *arguments: str | Path, cwd: Path | None = None) -> str:
        """Runs Debian's Python for Arm in qemu with `site` on PYTHONPATH, and returns the output, even if Python fails."""
        qemu = self.extract_debian_packages("amd64", "qemu-user-static") / "usr/bin/qemu-aarch64-static"
        root = self.extract_debian_packages("arm64", "python3,libstdc++6")
        # Move TMPDIR out of /tmp, because a program in qemu cannot list the files that it creates in /tmp.
        # qemu creates such files in the host's /tmp. But when the program lists /tmp, qemu shows the /tmp of the Arm file system (`root`).
        variables = ["-E", f"PYTHONPATH={site}", "-E", f"TMPDIR={site}"]
        return run_command(qemu, "-cpu", "neoverse-n1", "-L", root, *variables, root / "usr/bin/python3", *arguments, cwd=cwd, check=False)

    def install_python_packages_for_arm(self, site: Path, *arguments: str | Path) -> Path:
        run_command(self.uv, "pip", "install", *UV_ARM_OPTIONS, "--reinstall", "--target", site, *arguments)
        return site

    def build_arm_wheels(self, project_dir: Path, *options: str | Path) -> list[Any]:
        """Builds the requirements in `project_dir` for Arm, and returns the wheel entries of asaman's JSON report. Reuses an existing report."""
        if not (project_dir / "result.json").exists():
            log = run_command(self.asaman, "build", *ASAMAN_ARM_OPTIONS, "--json", "result.json", *options, cwd=project_dir, check=False)
            (project_dir / "log").write_text(log)
        return list(json.loads((project_dir / "result.json").read_text())["wheels"])

    def compare_bubblewrap_and_landlock_builds(self) -> None:
        print("| release | bubblewrap | Landlock | files that it lacks | job |\n| --- | --- | --- | --- | --- |")
        releases = re.findall(r"(?m)^\w.*", (SCRIPT_DIR / "hermetic.txt").read_text())
        for release in releases:
            name = release.partition("=")[0]
            dependencies = [other for other in releases if name in ("cryptography", "pynacl") and re.match("cffi|pycparser", other)]
            requirements = "\n".join([release, *dependencies])
            bwrap_project, landlock_project = (
                create_dir_with_requirements_txt(self.folder / sandbox / name, requirements) for sandbox in ("bwrap", "landlock")
            )
            wheel = self.build_arm_wheels(bwrap_project, "--sandbox", "bwrap")[0]
            if wheel["result"] == "failed":
                print(f"| {release} | {wheel['problem'][0]} | | | |", flush=True)
                continue
            shutil.copy(bwrap_project / "requirements.build.toml", landlock_project)
            self.build_arm_wheels(landlock_project, "--sandbox", "landlock", "--cache-dir", self.folder / "landlock-cache")
            wheel_files = (directory / "wheels" / wheel["filename"] for directory in (bwrap_project, landlock_project))
            hashes = (hashlib.sha256(file.read_bytes()).hexdigest()[:12] for file in wheel_files)
            site = self.install_python_packages_for_arm(
                bwrap_project / "site", *bwrap_project.glob("wheels/*.whl"), *(["pycparser"] if name == "cffi" else [])
            )
            test_result = self.run_arm_python_in_qemu(site, SCRIPT_DIR / "hermetic_uses.py", "", "", name.replace("-", "_")).strip() or "works"
            print(f"| {release} | {' | '.join(hashes)} | {format_files_found_only_in_published_wheel(wheel)} | {test_result} |", flush=True)

    def run_test_suites_on_built_and_published_wheels(self) -> None:
        print("| release | own wheel | published wheel | tests with another result |\n| --- | --- | --- | --- |")
        for name, pytest_arguments in PYTEST_ARGUMENTS_BY_PACKAGE.items():
            (wheel,) = (self.folder / "bwrap" / name).glob("wheels/*.whl")
            release, work_dir = "==".join(wheel.name.split("-")[:2]), create_dir_with_requirements_txt(self.folder / "suites" / name, "")
            source_dir = work_dir if name == "numpy" else self.download_and_unpack_sdist(wheel, work_dir)
            for variant, requirement in ("own", str(wheel)), ("published", release):
                site = self.install_python_packages_for_arm(
                    work_dir / variant, "--only-binary", ":all:", requirement, "pytest", "hypothesis", "setuptools"
                )
                report_option = f"--junitxml={work_dir / variant}.xml"
                self.run_arm_python_in_qemu(site, "-m", "pytest", "-q", "-p", "no:cacheprovider", report_option, *pytest_arguments, cwd=source_dir)
            built, published = read_test_outcomes_from_junit_xml(work_dir / "own.xml"), read_test_outcomes_from_junit_xml(work_dir / "published.xml")
            counts = (", ".join(f"{count} {kind}" for kind, count in sorted(Counter(variant.values()).items())) for variant in (built, published))
            differing_tests = sorted(test[1] for test in built | published if built.get(test) != published.get(test))
            print(f"| {release} | {' | '.join(counts)} | {', '.join(differing_tests) or 'none'} |", flush=True)

    def download_and_unpack_sdist(self, wheel: Path, work_dir: Path) -> Path:
        """Downloads and unpacks the sdist from which asaman built the wheel, and returns the source directory."""
        url = json.loads(Path(f"{wheel}.build.json").read_text())["run"]["sdist-url"]
        run_command("curl", "-fsSL", "-o", work_dir / "sdist.tar.gz", url)
        with tarfile.open(work_dir / "sdist.tar.gz") as archive:
            archive.extractall(work_dir / "source", filter="data")
        return next((work_dir / "source").iterdir())

    def smoke_test_arm_builds_of_packages_listed_in_toml(self) -> None:
        print("| release | load test | files that it lacks | job |\n| --- | --- | --- | --- |")
        for release, entry in tomllib.loads((SCRIPT_DIR / "arm-fresh.toml").read_text()).items():
            dependencies = entry.get("published", [])
            project_dir = create_dir_with_requirements_txt(self.folder / "fresh" / release, "\n".join([release, *dependencies]))
            wheel = self.build_arm_wheels(project_dir, *(f"--only-binary={dependency.partition('=')[0]}" for dependency in dependencies))[0]
            if wheel["result"] == "failed":
                print(f"| {release} | {wheel['problem'][0]} | | |", flush=True)
                continue
            site = self.install_python_packages_for_arm(project_dir / "site", "--no-deps", *project_dir.glob("wheels/*.whl"))
            output = self.run_arm_python_in_qemu(site, "-c", entry["job"] + "\nprint('works')")
            load_test = " ".join(wheel.get("load", {}).get(key, "") for key in ("status", "reason")).strip()
            print(
                f"| {release} | {load_test} | {format_files_found_only_in_published_wheel(wheel)} | {(output.splitlines() or ['crashes'])[-1]} |",
                flush=True,
            )

    def compare_x86_and_arm_build_durations(self) -> None:
        """Measures how long each release in RELEASES_TO_TIME takes to build for x86-64 and for Arm, with the build tools already in the cache."""

        def time_wheel_build_for_target_platform(project_dir: Path, platform: str, run_number: int) -> Figures:
            # Use a new SOURCE_DATE_EPOCH for every measured build, so that asaman cannot reuse a cached wheel.
            epoch = 1_400_000_000 + 2 * len(list(project_dir.glob("wheels-*"))) + 2 * run_number
            command = [self.asaman, "build", "--no-hash", "--platform", platform, "--source-date-epoch", epoch, "-o", f"wheels-{platform}-{epoch}"]
            return Figures([(project_dir, command)])

        for release in RELEASES_TO_TIME:
            project_dir = create_dir_with_requirements_txt(
                self.folder / "speed" / release, release + ("\npycparser==3.12" if release.startswith("cffi") else "")
            )
            run_command(self.asaman, "build", *ASAMAN_ARM_OPTIONS, "--platform", "linux-x86_64", cwd=project_dir)
            rows = {f"{release}, {platform}": partial(time_wheel_build_for_target_platform, project_dir, platform)
                    for platform in ("linux-x86_64", "linux-aarch64")}
            print(table(in_turn(3, rows), next(iter(rows))))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.hermetic.arm", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=("sandboxes", "suites", "fresh", "speed"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    options = parser.parse_args()
    options.folder.mkdir(parents=True, exist_ok=True)
    benchmark = ArmBenchmark(options.asaman.resolve(), options.folder.resolve())
    {
        "sandboxes": benchmark.compare_bubblewrap_and_landlock_builds,
        "suites": benchmark.run_test_suites_on_built_and_published_wheels,
        "fresh": benchmark.smoke_test_arm_builds_of_packages_listed_in_toml,
        "speed": benchmark.compare_x86_and_arm_build_durations,
    }[options.part]()
