#!/usr/bin/env python3
"""Runs the commands of the README and of some pages in docs/, as an ordinary user in an empty folder, and compares their output.

In a `console` block, a line with `$` is a command, and the lines below it are its output. Their order does not count, as packages
are built in parallel. Nor do times and the version of Python.
An ellipsis stands for other lines, but never for a result. An `sh` block is one command, whose output is an ellipsis.
A command must exit with 0, unless `$ echo $?` follows and shows its exit code.

Usage: pages.py [guide | offline]
"""

import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
GUIDE = tuple(f"docs/{name}.md" for name in ("quick-start", "results", "accept", "ci", "release"))
# The walks of a part share one cache. The pages of a walk share one folder.
PARTS: dict[str, list[tuple[str, ...]]] = {"guide": [("README.md",), ("docs/build.md",), GUIDE], "offline": [("docs/offline.md",)]}
# What that page locks is older than its Python, and so as of that Python's release.
PYTHON_OF_OFFLINE = (3, 11)
NOBODY = 65534
ELLIPSIS = "…"
RESULT = re.compile(
    r"\b(match|matches|repacked|equivalent|compiled|differs?|unknown|traced|unexplained|verified|equal|reproducible|different|unbuildable|failed)"
    r"(?![\w-])|^(error|warning): | built(,|$)"
)
VARYING = {
    r"^for Python [\w.+]+": "for Python VERSION",
    r"\b(\d+m)?\d+(\.\d+)?s\b": "TIME",
    # A table shortens the file name by what the other columns need.
    r"\S+(whl|gz)(?= +[0-9a-f]{12} )": "FILE",
    # The README builds the same application as the guide.
    r"\bcached(?=$|[,;])": "built",
}


@dataclass
class Step:
    command: str
    shown: list[str]
    code: int = 0


def steps(text: str) -> list[Step]:
    found: list[Step] = []
    for language, block in re.findall(r"^```(sh|console)\n(.*?)^```$", text, re.MULTILINE | re.DOTALL):
        if language == "sh":
            found.append(Step(block, [ELLIPSIS]))
            continue
        for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, *shown = part.splitlines()
            if command == "echo $?":
                (found[-1].code,) = map(int, shown)
            else:
                found.append(Step(command, shown))
    return found


def plain(line: str) -> str:
    for pattern, replacement in VARYING.items():
        line = re.sub(pattern, replacement, line)
    return " ".join(line.split())


def repeats(line: str, shown: list[str]) -> bool:
    """Whether this starts with a result, a package and a version, and a line of the page has all three."""
    return bool(RESULT.match(line)) and any(set(line.split()[:3]) <= set(other.split()) for other in shown)


def faults(step: Step, output: str, code: int) -> list[str]:
    shown = [plain(line) for line in step.shown if line and line != ELLIPSIS]
    rest = [plain(line) for line in output.splitlines() if line]
    found = [] if code == step.code else [f"the exit code is {code}, not {step.code}"]
    for line in shown:
        if line in rest:
            rest.remove(line)
        else:
            found.append(f"not printed: {line}")
    if ELLIPSIS in step.shown:
        # What follows a bar is quoted code.
        rest = [line for line in rest if RESULT.search(line.partition("| ")[0]) and not repeats(line, shown)]
    return found + [f"not on the page: {line}" for line in rest]


def check_comparison() -> None:
    """A page that hides a result, or an exit code, must fail."""
    output = "note: reading\ndiffers demo 1.0\ndiffers  demo 1.0  a.py is new\n"
    pages = {
        "…\ndiffers demo 1.0 a.py is new\n$ echo $?\n1": True,
        "…\ndiffers demo 1.0 a.py is new": False,
        "…\ndiffers demo 1.0 a.py is new\n$ echo $?\n2": False,
        "…\nunexplained demo 1.0 a.py is new\n$ echo $?\n1": False,
        "note: reading\n…\n$ echo $?\n1": False,
        "differs demo 1.0 a.py is new\n$ echo $?\n1": False,
    }
    wrong = [page for page, good in pages.items() if good == bool(faults(steps(f"```console\n$ run\n{page}\n```")[0], output, 1))]
    report("a hidden result or exit code fails", [repr(page) for page in wrong])


def report(name: str, wrong: list[str]) -> None:
    print("".join(f"  | {line}\n" for line in wrong) + f"{'not ok' if wrong else 'ok'} pages: {name}", flush=True)


def walk(pages: tuple[str, ...], home: Path, environment: dict[str, str]) -> None:
    """Runs each command in the folder where the last one ended. Stops at a wrong exit code, as later steps build on earlier ones."""
    folder = home / Path(pages[0]).stem / "start"
    folder.mkdir(parents=True)
    user = NOBODY if os.getuid() == 0 else None
    if user:
        for path in (home, folder.parent, folder):
            os.chown(path, user, user)
    for page in pages:
        for step in steps((CHECKOUT / page).read_text(encoding="utf-8")):
            done = subprocess.run(["sh", "-ec", f"trap 'pwd > ~/folder' EXIT\n{step.command}"], cwd=folder, env=environment, text=True,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
                                  user=user, group=user, extra_groups=[] if user else None)
            wrong = faults(step, done.stdout, done.returncode)
            report(f"{Path(page).stem}: {step.command.splitlines()[0]}", wrong and [*done.stdout.splitlines(), "", *wrong])
            if done.returncode != step.code:
                return
            folder = Path((home / "folder").read_text().rstrip("\n"))


def main(*parts: str) -> None:
    check_comparison()
    # The first start builds asaman and fetches uv, which an ordinary user may not do in this checkout.
    subprocess.run([CHECKOUT / "asaman", "--version"], stdout=subprocess.DEVNULL, check=True)
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
    for part in parts or PARTS:
        if part == "offline" and sys.version_info[:2] != PYTHON_OF_OFFLINE:
            print(f"skip pages: {part} (it shows what Python {'.'.join(map(str, PYTHON_OF_OFFLINE))} locks)")
            continue
        with tempfile.TemporaryDirectory(prefix="asaman-pages.") as home:
            environment = {name: value for name, value in os.environ.items() if name not in ("PIP_FIND_LINKS", "XDG_CACHE_HOME", "VIRTUAL_ENV")}
            environment.update(PATH=f"{CHECKOUT}:{uv.parent}:{os.environ['PATH']}", HOME=home, PIP_DISABLE_PIP_VERSION_CHECK="1")
            for role in ("AUTHOR", "COMMITTER"):
                # The date of the guide's commit decides the hashes of its release.
                environment |= {f"GIT_{role}_NAME": "Test", f"GIT_{role}_EMAIL": "test@example.org", f"GIT_{role}_DATE": "2026-12-01T12:00:00Z"}
            for pages in PARTS[part]:
                walk(pages, Path(home), environment)


if __name__ == "__main__":
    main(*sys.argv[1:])
