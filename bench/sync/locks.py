#!/usr/bin/env python3
"""Measures how asaman reads locks, and prints a table.

locks.py            time and memory for locks of up to 5,000 packages
locks.py FOLDER...  compares the selection for each project with a dry run of its own tool; installs none of its packages
"""

import contextlib
import importlib
import io
import json
import os
import re
import shutil
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(CHECKOUT / "src/e2e"))
locktools = importlib.import_module("harness.locktools")
Project = importlib.import_module("harness.project").Project
Shared = importlib.import_module("harness.shared").Shared

SIZES = (1250, 2500, 5000)
# The command, its options for the default and for everything, and the pattern of a package in its output.
DRY_RUNS = {
    "uv.lock": ("uv sync --frozen --offline --dry-run --all-packages --no-install-local", "--no-default-groups", "--all-groups --all-extras",
                r"^ \+ ([\w.-]+)(?:==(\S+)| @ )"),
    "poetry.lock": ("poetry install --dry-run --no-root", "--only main", "--all-groups --all-extras", r"Installing (\S+) \(([^ )]+)[^)]*\)$"),
    "pdm.lock": ("pdm sync --dry-run --no-self", "--prod", "", r"^  - ([\w.-]+)\S* (\S+)"),
    "Pipfile.lock": ("pipenv requirements", "", "--dev", r"^([\w.-]+)(?:\[.*\])?(?:==([^\s;]+)| ?@ )"),
}
APPLY_MARKERS = """
for line in sys.stdin:
    if ";" not in line or Marker(line.split(";")[1].strip()).evaluate({"dependency_groups": {"dev"}}, "lock_file"):
        print(line)
"""


def show(line: str) -> None:
    print(line, file=sys.__stdout__, flush=True)


def install_tools(scratch: Path) -> tuple[Any, Any]:
    """Returns the shared things, and a folder whose commands find the tools."""
    place = Project(scratch / "tools", os.environ)
    place.run([CHECKOUT / "asaman", "--version"])
    uv = (CHECKOUT / ".tools/current").read_text().splitlines()[1]
    shared = Shared(place.at(PATH=f"{CHECKOUT}/.tools/{uv}:{os.environ['PATH']}"))
    return shared, Project(scratch, locktools.tool_environment(shared, shared.directory))


def compare(scratch: Path, projects: list[Path]) -> None:
    shared, tools = install_tools(scratch)

    def dry_run(lock: Path, everything: bool) -> set[str] | str:
        folder = shutil.copytree(lock.parent, Path(tempfile.mkdtemp(dir=scratch), lock.parent.name))
        command, default, full, pattern = DRY_RUNS[lock.name]
        try:
            tools.at(folder).run("uv venv --no-project --no-config")
            output = tools.at(folder).run(f"{command} {full if everything else default}")
            if lock.name == "Pipfile.lock":
                output = locktools.run_python_with_packaging_markers(tools, APPLY_MARKERS, output)
        except AssertionError as error:
            return " ".join(str(error).split())[-160:]
        return set(locktools.normalize_pins(re.findall(pattern, output, re.M)))

    cases = [(one / name, everything) for one in projects for name in DRY_RUNS if (one / name).exists() for everything in (False, True)]
    show("| project | lock | groups and extras | tool | asaman | difference |\n" + "| --- " * 6 + "|")
    with ThreadPoolExecutor(3) as pool:
        expected = pool.map(lambda case: dry_run(*case), cases)
        answers = locktools.select_from_locks(shared, tools, [(lock, "--all" if everything else "") for lock, everything in cases])
        for (lock, everything), theirs, answer in zip(cases, expected, answers, strict=True):
            ours = set(answer["packages"])
            if isinstance(theirs, str):
                count, difference = "refuses", theirs
            else:
                # The tools print no version for a repository.
                ours = {bare if (bare := pin.split("==")[0] + "==") in theirs else pin for pin in ours}
                count, difference = str(len(theirs)), " ".join(("+" if pin in ours else "-") + pin for pin in sorted(ours ^ theirs))
            cells = [lock.parent.name, lock.name, "all" if everything else "none", count, str(len(ours)), difference or "none"]
            show("| " + " | ".join(cells) + " |")


def large_locks(size: int) -> dict[str, str]:
    """Each package has one file and needs the next package."""
    digest = "ab" * 32

    def entries(key: str, body: str) -> str:
        return "".join(f"[[{key}]]\nname='p{i}'\nversion='1'\n" + body.replace("NEXT", f"p{(i + 1) % size}") + "\n" for i in range(size))

    files = f"files=[{{file='p-1.tar.gz', hash='sha256:{digest}'}}]"
    pinned = {f"p{i}": {"version": "==1", "hashes": ["sha256:" + digest]} for i in range(size)}
    return {
        "uv.lock": "version=1\n[[package]]\nname='app'\nsource={virtual='.'}\ndependencies=[{name='p0'}]\n"
        + entries("package", f"source={{registry='x'}}\ndependencies=[{{name='NEXT'}}]\nsdist={{url='p-1.tar.gz', hash='sha256:{digest}'}}"),
        "pylock.toml": "lock-version='1.0'\n" + entries("packages", f"sdist={{name='p-1.tar.gz', hashes={{sha256='{digest}'}}}}"),
        "poetry.lock": "metadata.lock-version='2.0'\n" + entries("package", files + "\ndependencies.NEXT='^1'"),
        "pdm.lock": "metadata={lock_version='4.5.0', strategy=['inherit_metadata']}\n" + entries("package", files + "\ngroups=['default']"),
        "Pipfile.lock": json.dumps({"_meta": {"pipfile-spec": 6}, "default": pinned}, indent=4),
    }


def scale(scratch: Path) -> None:
    shared, tools = install_tools(scratch)
    for size in SIZES:
        (scratch / str(size)).mkdir()
        for name, text in {**large_locks(size), "pyproject.toml": "[project]\ndependencies=['p0']"}.items():
            (scratch / str(size) / name).write_text(text)
    cases = [(name, size) for name in large_locks(1) for size in (SIZES[0], *SIZES)]  # the first run warms up
    answers = dict(zip(cases, locktools.select_from_locks(shared, tools, [(scratch / str(size) / name, "") for name, size in cases]), strict=True))
    assert all(len(answer["packages"]) == size for (_, size), answer in answers.items())
    show("| packages | " + " | ".join(f"{size:,}" for size in SIZES) + " |\n" + "| --- " * 4 + "|")
    for name in large_locks(1):
        cells = [f"{answers[name, size]['seconds']:.2f} s, {answers[name, size]['bytes'] / 1e6:.0f} MB" for size in SIZES]
        show(f"| `{name}` | " + " | ".join(cells) + " |")


# The harness prints each command, which does not belong in the table.
with contextlib.redirect_stdout(io.StringIO()), tempfile.TemporaryDirectory(prefix="asaman-locks-") as temporary:
    if sys.argv[1:]:
        compare(Path(temporary), [Path(name).resolve() for name in sys.argv[1:]])
    else:
        scale(Path(temporary))
