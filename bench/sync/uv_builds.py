"""Builds releases with both `uv build` and a first `asaman sync`, and compares the wheels' files, metadata and modules.

    python3 -m bench.sync.uv_builds uv FOLDER --index URL [--file-host HOST] [--python python3.15]
    python3 -m bench.sync.uv_builds asaman FOLDER NAME [--asaman PATH] [--only PACKAGE...]
    python3 -m bench.sync.uv_builds compare FOLDER NAME...

Run the steps in this order. Each saves its results in FOLDER, and resumes where it stopped. The first needs bubblewrap, and pip in its Python.
NAME labels the results of one version of asaman. If `compare` gets several names, it uses the last that has a result for a release.
The projects do not list the releases' dependencies, so asaman cannot finish the import test of a wheel that needs one.
"""

import argparse
import configparser
import difflib
import email
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from itertools import islice
from pathlib import Path
from textwrap import indent
from urllib.parse import urlsplit

import tomllib
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name, canonicalize_version

from bench.sync.packages import CHECKOUT, SCRIPT_DIR, run_asaman

UV_TIMEOUT_SECONDS = 900
SYNC_TIMEOUT_MINUTES = 90
RELEASES_PER_PROJECT = 30
MAX_DIFF_LINES = 10
PYPROJECT_PATTERN = re.compile(r"(\./)?[^/]+/pyproject\.toml")
UNRESOLVED_REQUIREMENTS_PATTERN = re.compile(r"No solution found when resolving: (.*)")


class Outcome(Enum):
    SAME = "same"
    DIFFERS_WITH_WARNING = "differs, and asaman warned"
    DIFFERS_SILENTLY = "differs SILENTLY"
    SAME_WITH_WARNING = "same, but asaman warned"
    UV_FAILED = "uv failed, and asaman built"
    ASAMAN_FAILED = "asaman failed, and uv built"
    BOTH_FAILED = "both failed"


@dataclass(frozen=True)
class UvBuilder:
    """Builds releases with uv. Their code runs in bubblewrap, where it can write only to `folder`."""

    folder: Path
    uv: str
    python: str
    index: str
    file_hosts: list[str]

    def run(self, command: list[str | Path], log: Path, *, online: bool) -> bool:
        """Runs a command, appends its output to `log`, and returns True if it succeeds.

        An online command gets a proxy that does not answer for all hosts but those of the index. Any other command has no network.
        """
        with tempfile.TemporaryDirectory(dir=self.folder) as home, log.open("a") as output:
            environment = {name: value for name, value in os.environ.items() if name in ("SSL_CERT_FILE", "PIP_CERT")}
            environment |= {"HOME": home, "TMPDIR": home, "PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", "GIT_ALLOW_PROTOCOL": "file"}
            environment |= {"UV_CACHE_DIR": str(self.folder / "cache"), "UV_PYTHON": self.python, "UV_PYTHON_DOWNLOADS": "never"}
            environment |= {"UV_DEFAULT_INDEX": self.index, "PIP_INDEX_URL": self.index, "UV_NO_WRAP": "1"}
            proxies = dict.fromkeys(("http_proxy", "https_proxy", "all_proxy"), "http://127.0.0.1:9")
            proxies["no_proxy"] = ",".join([urlsplit(self.index).hostname or "", *self.file_hosts])
            environment |= proxies | {name.upper(): value for name, value in proxies.items()}
            sandbox: list[str | Path] = ["bwrap", "--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc", "--bind", self.folder, self.folder]
            sandbox += ["--unshare-pid", "--as-pid-1", "--die-with-parent", *([] if online else ["--unshare-net"])]
            try:
                subprocess.run([*sandbox, *command], cwd=home, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                               timeout=UV_TIMEOUT_SECONDS, check=True)
            except subprocess.SubprocessError as error:
                output.write("timed out\n" if isinstance(error, subprocess.TimeoutExpired) else "")
                return False
            return True

    def build(self, pin: str) -> None:
        """Leaves the release's sdist, hashes, wheel and log in a directory of its own. The file `done` marks a finished attempt."""
        directory = self.folder / pin
        if (directory / "done").exists():
            return
        (directory / "sdist").mkdir(parents=True, exist_ok=True)
        log = directory / "log"
        log.write_text("")
        (directory / "requirements.in").write_text(pin)
        lock_options: list[str | Path] = ["--no-deps", "--generate-hashes", "--no-header", "--no-annotate", "-qo", directory / "requirements.txt"]
        if not self.run([self.uv, "pip", "compile", directory / "requirements.in", *lock_options], log, online=True):
            raise SystemExit(f"cannot lock {pin}: see {log}")
        if not any(directory.glob("sdist/*")):
            download = [self.python, "-m", "pip", "download", "--no-deps", "--no-binary", pin.partition("==")[0], pin]
            self.run([*download, "--dest", directory / "sdist"], log, online=True)
        for sdist in directory.glob("sdist/*"):
            self.build_offline(sdist, directory, log)
        (directory / "done").touch()

    def build_offline(self, sdist: Path, directory: Path, log: Path) -> None:
        """Puts the build requirements into uv's cache, and runs `uv build`. If the backend asks for more requirements, does both again."""
        requirements = read_build_requirements(sdist)
        for _ in range(2):
            if requirements and not self.run([self.uv, "pip", "install", "--quiet", "--target", "packages", "--", *requirements], log, online=True):
                return
            if self.run([self.uv, "build", "--offline", "--wheel", sdist, "--out-dir", directory], log, online=False):
                return
            if not (unresolved := UNRESOLVED_REQUIREMENTS_PATTERN.search(log.read_text(errors="replace"))):
                return
            requirements = re.findall(r"`([^`]+)`", unresolved[1])


def read_build_requirements(sdist: Path) -> list[str]:
    """Returns `build-system.requires` from the sdist's pyproject.toml, or uv's default."""
    if sdist.suffix == ".zip":
        with zipfile.ZipFile(sdist) as archive:
            texts = [archive.read(name) for name in archive.namelist() if PYPROJECT_PATTERN.fullmatch(name)]
    else:
        with tarfile.open(sdist) as tar:
            texts = [file.read() for member in tar if PYPROJECT_PATTERN.fullmatch(member.name) and (file := tar.extractfile(member))]
    requirements: list[str] = tomllib.loads(b"".join(texts[:1]).decode()).get("build-system", {}).get("requires", ["setuptools>=40.8.0"])
    return requirements


def parse_messages(log: str) -> list[str]:
    """Returns asaman's distinct errors, warnings and notes, with their causes and details but without their hints."""
    return list(dict.fromkeys(re.findall(r"(?m)^(?:error|warning|note): .*(?:\n  .*)*", log)))


def names_release(message: str, pin: str) -> bool:
    """Returns True if the message has the package's name before a version, or in a list of names at the start of a line."""
    name = "[-_.]+".join(re.split(r"[-_.]+", pin.partition("==")[0]))
    return bool(re.search(rf"(?im)(?<![\w.-]){name}( |==|-)\d|^(\w+:)? +([\w.-]+, )*{name}(, [\w.-]+)*( and \d+ more)?:", message))


def omits_releases(message: str, pins: list[str]) -> bool:
    """Returns True if a message about several releases does not name them all."""
    count = re.match(r"\w+: (\d+) (built )?(wheels|packages)", message)
    if count:
        return int(count[1]) > sum(names_release(message, pin) for pin in pins)
    return bool(re.search(r"(?m)^  and \d+ more$", message))


def sync_releases(asaman: Path, folder: Path, results: Path, pins: list[str], earlier_log: str = "") -> None:
    """Syncs the releases in one project, and saves each one's wheel and the output of all its runs in `results`.

    A failed sync keeps no wheel, so the next run leaves out the failed releases.
    If the output does not say which releases an error or a warning is about, each half of the releases gets a project of its own.
    """
    project = results / "projects" / f"{pins[0]}+{len(pins) - 1}"
    project.mkdir(parents=True, exist_ok=True)
    while pins:
        (project / "requirements.txt").write_text("".join((folder / "uv" / pin / "requirements.txt").read_text() for pin in pins))
        # A first sync implies `--hermetic` and `--fix`. They are given, so that the runs after a failure do the same.
        run = run_asaman(asaman, project, ["sync", "--no-install", "--hermetic", "--fix", "--python", "3.15"], SYNC_TIMEOUT_MINUTES)
        log = earlier_log + (project / "log").read_text()
        errors = "\n".join(re.findall(r"(?m)^error: .*", run.output))
        finished = [pin for pin in pins if run.exit_code == 0 or len(pins) == 1 or names_release(errors, pin)]
        if not finished or (run.exit_code == 0 and len(pins) > 1 and any(omits_releases(message, pins) for message in parse_messages(run.output))):
            for half in (pins[: len(pins) // 2], pins[len(pins) // 2 :]):
                sync_releases(asaman, folder, results, half, log)
            return
        for pin in finished:
            (results / pin).mkdir(exist_ok=True)
            for wheel in project.glob("wheels/**/*.whl"):
                if run.exit_code == 0 and canonicalize_name(wheel.name.partition("-")[0]) == canonicalize_name(pin.partition("==")[0]):
                    shutil.copy(wheel, results / pin)
            (results / pin / "log").write_text(log)
        print(f"{len(finished)} built" if run.exit_code == 0 else f"failed: {' '.join(finished)}", f"({run.seconds:.0f} s)", flush=True)
        pins = [pin for pin in pins if pin not in finished]


def describe_metadata(metadata: bytes, entry_points: bytes) -> Iterator[str]:
    """Yields the version, the requirements and the entry points, in a spelling that does not depend on the build backend."""
    headers = email.message_from_bytes(metadata)
    yield f"Version: {canonicalize_version(headers['Version'], strip_trailing_zero=False)}"
    for requirement in map(Requirement, headers.get_all("Requires-Dist", [])):
        extras = sorted(map(canonicalize_name, requirement.extras))
        versions = sorted(specifier.operator + canonicalize_version(specifier.version, strip_trailing_zero=specifier.operator != "~=")
                          for specifier in requirement.specifier)
        parts = [canonicalize_name(requirement.name), extras, ",".join(versions), requirement.url, requirement.marker]
        yield "Requires-Dist: " + " ".join(str(part) for part in parts if part)
    parser = configparser.RawConfigParser(delimiters="=", strict=False)
    parser.optionxform = str  # type: ignore[assignment, method-assign]
    parser.read_string(entry_points.decode())
    for group in parser.sections():
        yield from (f"entry point: [{group}] {name} = {''.join(target.split())}" for name, target in parser.items(group))


def read_wheel(wheel: Path) -> tuple[set[str], dict[str, bytes]]:
    """Returns one line for each fact that is compared, such as `file: six.py`, and the bytes of each Python module by its path."""
    facts, modules, dist_info = set[str](), dict[str, bytes](), dict[str, bytes]()
    with zipfile.ZipFile(wheel) as archive:
        for entry in archive.infolist():
            top, _, rest = entry.filename.partition("/")
            content = archive.read(entry)
            if top.endswith(".dist-info"):
                dist_info[rest] = content
            elif not entry.is_dir() and not (top.endswith(".libs") and rest):
                path = re.sub(r"^\.data/(purelib|platlib)/", "", re.sub(r"^[^/]+-[^/]+\.data/", ".data/", entry.filename))
                path = re.sub(r"\.(cpython-[^./]+|abi3)\.so$", ".so", path)
                facts.add(f"file: {path}")
                if entry.external_attr >> 16 & 0o111 and (path.startswith(".data/scripts/") or content.startswith(b"#!")):
                    facts.add(f"executable: {path}")
                if path.endswith(".py"):
                    modules[path] = content
    return facts | set(describe_metadata(dist_info["METADATA"], dist_info.get("entry_points.txt", b""))), modules


def compare_wheels(uv_wheel: Path, asaman_wheel: Path) -> list[str]:
    """Returns the differences, each as text to print."""
    (uv_facts, uv_modules), (asaman_facts, asaman_modules) = read_wheel(uv_wheel), read_wheel(asaman_wheel)
    differences = [f"only uv's has {fact}" for fact in sorted(uv_facts - asaman_facts)]
    differences += [f"only asaman's has {fact}" for fact in sorted(asaman_facts - uv_facts)]
    for path in sorted(uv_modules.keys() & asaman_modules.keys()):
        if uv_modules[path] != asaman_modules[path]:
            uv_lines, asaman_lines = (modules[path].decode(errors="replace").split("\n") for modules in (uv_modules, asaman_modules))
            diff = islice(difflib.unified_diff(uv_lines, asaman_lines, n=0, lineterm=""), 2, 2 + MAX_DIFF_LINES)
            differences.append("\n  ".join([f"{path} differs (- uv, + asaman)", *(line[:150].replace("\r", "\\r") for line in diff)]))
    return differences


def compare_release(uv_result: Path, asaman_result: Path, messages: list[str]) -> tuple[Outcome, list[str]]:
    """Returns the outcome and the differences of one release. Of asaman's `messages` about it, only warnings count."""
    uv_wheel, asaman_wheel = next(uv_result.glob("*.whl"), None), next(asaman_result.glob("*.whl"), None)
    if not uv_wheel or not asaman_wheel:
        return Outcome.ASAMAN_FAILED if uv_wheel else Outcome.UV_FAILED if asaman_wheel else Outcome.BOTH_FAILED, []
    has_warning = any(message.startswith("warning:") for message in messages)
    if differences := compare_wheels(uv_wheel, asaman_wheel):
        return Outcome.DIFFERS_WITH_WARNING if has_warning else Outcome.DIFFERS_SILENTLY, differences
    return Outcome.SAME_WITH_WARNING if has_warning else Outcome.SAME, []


def print_comparison(folder: Path, names: list[str], pins: list[str]) -> None:
    """Prints the table, then the differences and messages of each release, and then the messages that name no release."""
    details: dict[Outcome, dict[str, list[str]]] = {outcome: {} for outcome in Outcome}
    logs = {pin: log for name in names for pin in pins if (log := folder / "asaman" / name / pin / "log").exists()}
    messages = {pin: parse_messages(log.read_text()) for pin, log in logs.items()}
    for pin, log in logs.items():
        own_messages = [message for message in messages[pin] if names_release(message, pin)]
        outcome, differences = compare_release(folder / "uv" / pin, log.parent, own_messages)
        details[outcome][pin] = differences + own_messages
    print("| outcome | releases |\n| --- | ---: |")
    for outcome in Outcome:
        print(f"| {outcome.value} | {len(details[outcome])} |")
    if len(logs) < len(pins):
        print(f"| not tried yet | {len(pins) - len(logs)} |")
    for outcome in Outcome:
        for pin, lines in details[outcome].items():
            if lines or outcome != Outcome.SAME:
                print(f"\n{pin}: {outcome.value}", *(indent(line, "    ") for line in lines), sep="\n")
    print("\nMessages that name no release:")
    for message in sorted(set[str]().union(*messages.values())):
        if not any(names_release(message, pin) for pin in pins):
            print(indent(message, "    "))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.uv_builds", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    steps = parser.add_subparsers(dest="step", required=True)
    uv_step, asaman_step, compare_step = (steps.add_parser(name) for name in ("uv", "asaman", "compare"))
    for step in (uv_step, asaman_step, compare_step):
        step.add_argument("folder", type=Path)
        step.add_argument("--list", type=Path, default=SCRIPT_DIR / "uv-builds-fresh.txt", help="a file of `name==version` lines")
        step.add_argument("--only", nargs="+", metavar="PACKAGE", help="limits the step to these names or `name==version` lines of the list")
    uv_step.add_argument("--index", required=True, help="the address of the package index that asaman uses")
    uv_step.add_argument("--file-host", action="append", default=[], help="another host from which the index serves files; may be repeated")
    uv_step.add_argument("--uv", default="uv")
    uv_step.add_argument("--python", default="python3.15")
    asaman_step.add_argument("name")
    asaman_step.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    compare_step.add_argument("names", nargs="+")
    options = parser.parse_args()
    folder = options.folder.resolve()
    pins = re.findall(r"(?m)^[\w.-]+==\S+", options.list.read_text())
    if options.only:
        if unknown := set(options.only) - {*pins, *(pin.partition("==")[0] for pin in pins)}:
            parser.error(f"{options.list} does not list {', '.join(sorted(unknown))}")
        pins = [pin for pin in pins if pin in options.only or pin.partition("==")[0] in options.only]
    if options.step == "uv":
        uv, python = (os.path.abspath(shutil.which(program) or parser.error(f"cannot find {program}")) for program in (options.uv, options.python))
        for pin in pins:
            UvBuilder(folder / "uv", uv, python, options.index, options.file_host).build(pin)
            print("built" if any((folder / "uv" / pin).glob("*.whl")) else "failed", pin, flush=True)
    elif options.step == "asaman":
        os.environ.pop("PIP_FIND_LINKS", None)
        results = folder / "asaman" / options.name
        for start in range(0, len(pins), RELEASES_PER_PROJECT):
            if pending := [pin for pin in pins[start : start + RELEASES_PER_PROJECT] if not (results / pin / "log").exists()]:
                sync_releases(options.asaman.resolve(), folder, results, pending)
    else:
        print_comparison(folder, options.names, pins)


if __name__ == "__main__":
    main()
