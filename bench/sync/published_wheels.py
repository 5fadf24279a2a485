"""Builds pure releases with a first `asaman sync`, and checks that its messages name each difference from the published wheel.

    python3 -m bench.sync.published_wheels sync FOLDER --index URL [--asaman PATH] [--list FILE]
    python3 -m bench.sync.published_wheels compare FOLDER

The first step saves each release's two wheels and asaman's output in FOLDER, and resumes where it stopped.
The second compares the wheels with Python's own ZIP reader, and prints a table for bench/surveys.md, followed by the details.
The projects do not list the releases' dependencies, so asaman cannot finish the import test of a wheel that needs one.
"""

import argparse
import configparser
import email
import hashlib
import json
import re
import shutil
import urllib.request
import zipfile
from collections import defaultdict
from pathlib import Path
from textwrap import indent
from urllib.parse import urljoin

from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name, canonicalize_version

from bench.sync.packages import CHECKOUT, SCRIPT_DIR, run_asaman
from bench.sync.uv_builds import names_release, parse_messages

RELEASES_PER_PROJECT = 20
SYNC_TIMEOUT_MINUTES = 60
SYNC_ARGUMENTS = ["sync", "--no-install", "--hermetic", "--fix", "--python", "3.15", "--verbose"]
VERSION_FILE_PATTERN = re.compile(r"(?i)(.*/)?_*version_*(\.py|\.txt)?")


def download_release(index: str, pin: str, directory: Path) -> str:
    """Saves the published wheel in `directory`, and returns the release's line for a requirements file."""
    name, _, version = pin.partition("==")
    page = f"{index.rstrip('/')}/{name}/"
    with urllib.request.urlopen(urllib.request.Request(page, headers={"Accept": "application/vnd.pypi.simple.v1+json"})) as response:
        files = [file for file in json.load(response)["files"] if re.search(rf"-{re.escape(version)}(-|\.tar\.gz$|\.zip$)", file["filename"])]
    wheel = [file for file in files if file["filename"].endswith(".whl")][-1]
    directory.mkdir(parents=True, exist_ok=True)
    with urllib.request.urlopen(urljoin(page, wheel["url"])) as response:
        (directory / "published.whl").write_bytes(response.read())
    return " ".join([pin, *(f"--hash=sha256:{file['hashes']['sha256']}" for file in files)]) + "\n"


def sync_releases(asaman: Path, folder: Path, lines: dict[str, str]) -> None:
    """Syncs the releases in one project. A failed sync keeps no wheel, so the next one leaves out the failed releases."""
    project = folder / "projects" / next(iter(lines))
    shutil.rmtree(project, ignore_errors=True)
    project.mkdir(parents=True)
    (project / "asaman.toml").write_text('[sync."requirements.txt"]\ncheck-updates = false\n')
    while lines:
        (project / "requirements.txt").write_text("".join(lines.values()))
        run = run_asaman(asaman, project, SYNC_ARGUMENTS, SYNC_TIMEOUT_MINUTES)
        errors = "\n".join(re.findall(r"(?m)^error: .*", run.output))
        finished = [pin for pin in lines if run.exit_code == 0 or names_release(errors, pin)]
        if not finished:
            raise SystemExit(f"the sync failed for no package: see {project / 'log'}")
        for pin in finished:
            for wheel in project.glob("wheels/**/*.whl"):
                if run.exit_code == 0 and canonicalize_name(wheel.name.partition("-")[0]) == pin.partition("==")[0]:
                    shutil.copy(wheel, folder / "releases" / pin / "built.whl")
            (folder / "releases" / pin / "log").write_text(run.output)
            del lines[pin]
        print(f"{len(finished)} built" if run.exit_code == 0 else f"failed: {' '.join(finished)}", f"({run.seconds:.0f} s)", flush=True)


def describe_requirement(text: str) -> str:
    requirement = Requirement(text)
    versions = sorted(specifier.operator + canonicalize_version(specifier.version) for specifier in requirement.specifier)
    marker = re.sub(r'(?<=extra == ")[^"]+', lambda extra: canonicalize_name(extra[0]), str(requirement.marker))
    return f"{canonicalize_name(requirement.name)} {sorted(map(canonicalize_name, requirement.extras))} {versions} {requirement.url} {marker}"


def read_wheel(wheel: Path) -> tuple[dict[str, tuple[str, bool]], set[tuple[str, str]]]:
    """Returns the hash and the executable bit of each file outside `.dist-info`, and the metadata that installers act on.

    The hashes ignore line endings. Each fact of the metadata comes with the word by which a message must name it.
    """
    files, dist_info = dict[str, tuple[str, bool]](), dict[str, bytes]()
    with zipfile.ZipFile(wheel) as archive:
        for entry in archive.infolist():
            top, _, rest = entry.filename.partition("/")
            content = archive.read(entry).replace(b"\r\n", b"\n")
            if top.endswith(".dist-info"):
                dist_info[rest] = content
            elif not entry.is_dir():
                path = re.sub(r"^(purelib|platlib)/", "", rest) if top.endswith(".data") else entry.filename
                files[path] = hashlib.sha256(content).hexdigest(), bool(entry.external_attr >> 16 & 0o111)
    headers = email.message_from_bytes(dist_info["METADATA"])
    requirements = {describe_requirement(text) for text in headers.get_all("Requires-Dist", [])}
    # An extra gains nothing by repeating what the package always requires.
    repeated = {text for text in requirements if (plain := re.sub(r'extra == "[^"]+"$', "None", text)) != text and plain in requirements}
    facts = {(text.split()[0], text) for text in requirements - repeated}
    facts |= {("Requires-Python", str(SpecifierSet(headers.get("Requires-Python", "")))), ("version", canonicalize_version(headers["Version"]))}
    entry_points = configparser.RawConfigParser(delimiters="=", strict=False)
    entry_points.optionxform = str  # type: ignore[assignment, method-assign]
    entry_points.read_string(re.sub(r"(?m)^[ \t]+", "", dist_info.get("entry_points.txt", b"").decode()))
    facts |= {(name, f"[{group}] {''.join(target.split())}") for group in entry_points.sections() for name, target in entry_points.items(group)}
    return files, facts


def find_differences(published_wheel: Path, built_wheel: Path) -> list[tuple[str, str]]:
    """Returns each difference as the word that names it, such as a path, and a description."""
    (published, published_facts), (built, built_facts) = read_wheel(published_wheel), read_wheel(built_wheel)
    differences = [(path, "is missing") for path in sorted(published.keys() - built.keys())]
    differences += [(path, "is added") for path in sorted(built.keys() - published.keys())]
    for path in sorted(published.keys() & built.keys()):
        if published[path][0] != built[path][0] and not VERSION_FILE_PATTERN.fullmatch(path):
            differences.append((path, "has other content"))
        elif published[path][1] != built[path][1]:
            differences.append((path, "has other permissions"))
    differences += [(word, f"is only in the published metadata: {fact}") for word, fact in sorted(published_facts - built_facts)]
    return differences + [(word, f"is only in the built metadata: {fact}") for word, fact in sorted(built_facts - published_facts)]


def find_messages(log: str, pin: str) -> list[str]:
    """Returns asaman's messages about one release. Of a message about several, it keeps the first line and those of this release."""
    messages = []
    for message in parse_messages(log):
        summary, *details = re.split(r"\n(?=  \S)", re.sub(r"(?<=\S) \| ", "\n  ", message))
        if names_release(summary, pin):
            messages.append(message)
        elif own_details := [detail for detail in details if names_release(detail, pin)]:
            messages.append("\n".join([summary, *own_details]))
    return messages


def print_comparison(folder: Path) -> None:
    details = defaultdict[str, dict[str, list[str]]](dict)
    for log in sorted(folder.glob("releases/*/log")):
        pin, messages = log.parent.name, find_messages(log.read_text(), log.parent.name)
        if not (log.parent / "built.whl").exists():
            details["The sync fails."][pin] = messages
            continue
        differences = find_differences(log.parent / "published.whl", log.parent / "built.whl")
        text = canonicalize_name(" ".join(messages))
        unnamed = [f"NOT NAMED: {word} {description}" for word, description in differences if canonicalize_name(word) not in text]
        level = next((f"gives a {label}" for label in ("warning", "note") if any(message.startswith(label) for message in messages)), "says nothing")
        finding = "A difference is not named" if unnamed else "Every difference is named" if differences else "The wheels are the same"
        details[f"{finding}, and asaman {level}."][pin] = unnamed + messages
    print("| result | releases |\n| --- | ---: |", *(f"| {result} | {len(details[result])} |" for result in sorted(details)), sep="\n")
    for result in sorted(details):
        for pin, lines in details[result].items():
            if lines:
                print(f"\n{pin}: {result}", *(indent(line, "    ") for line in lines), sep="\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        prog="python3 -m bench.sync.published_wheels", description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("step", choices=["sync", "compare"])
    parser.add_argument("folder", type=Path)
    parser.add_argument("--index", help="the address of the package index that asaman uses")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--list", type=Path, default=SCRIPT_DIR / "published-wheels-fresh.txt")
    options = parser.parse_args()
    if options.step == "compare":
        print_comparison(options.folder)
    elif not options.index:
        parser.error("the step sync needs --index")
    else:
        releases = options.folder.resolve() / "releases"
        pins = [pin for pin in re.findall(r"(?m)^[\w.-]+==\S+", options.list.read_text()) if not (releases / pin / "log").exists()]
        for start in range(0, len(pins), RELEASES_PER_PROJECT):
            group = {pin: download_release(options.index, pin, releases / pin) for pin in pins[start : start + RELEASES_PER_PROJECT]}
            sync_releases(options.asaman.resolve(), releases.parent, group)
