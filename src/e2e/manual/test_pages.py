"""The commands of the README and the guide.

An ordinary user types them, in an empty folder and with an empty cache. So this is the test that downloads conda's compilers.
In a `console` block, a line with `$` is a command, and the lines below it are its output. Their order does not count, as packages
are built in parallel. Nor do times and the version of Python.
An ellipsis stands for other lines, but never for a result. An `sh` block is one command, whose output is an ellipsis.
A command must exit with 0, unless `$ echo $?` follows and shows its exit code.
"""

import os
import re
import subprocess
import sys
from dataclasses import dataclass

import pytest
from harness import CHECKOUT
from harness.project import as_user

pytestmark = [pytest.mark.faketime, pytest.mark.micromamba, pytest.mark.slow]
OWN_WHEELS = [f"docs/guides/{name}.md" for name in ("first-sync", "ci", "deploy")]
PUBLISHED = [f"docs/guides/{name}.md" for name in ("check-published-wheels", "check-in-ci", "release")]
ELLIPSIS = "…"
RESULT = re.compile(
    r"\b(match|matches|matched|repacked|equivalent|compiled|differs?|unknown|traced|unexplained|verified|equal|reproducible|different|unbuildable|failed)"
    r"(?![\w-])|^(error|warning): | built(,|$)"
)
VARYING = {
    r"commit [0-9a-f]{40}": "commit HASH",
    r"^for Python [\w.+]+": "for Python VERSION",
    r"\b(\d+m)?\d+(\.\d+)?s\b": "TIME",
    r"-> [\d.]+ in ": "-> NEWEST in ",
    # A table shortens the file name by what the other columns need.
    r"\S+(whl|gz)(?= +[0-9a-f]{12} )": "FILE",
    # The README builds some of the guide's packages, and the two share a cache.
    r"^(\d+ packages?: )(.*)": lambda plan: plan[1] + ", ".join(count for count in plan[2].split(", ") if not re.search("cached|to build", count)),
    r"\b(\d+) built, (\d+) cached\b": lambda counts: f"{int(counts[1]) + int(counts[2])} built",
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
    rest = [plain(line) for line in output.splitlines() if line and not line.startswith("running ")]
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


@pytest.mark.parametrize(("page", "good"), [
    ("…\ndiffers demo 1.0 a.py is new\n$ echo $?\n1", True),
    ("…\ndiffers demo 1.0 a.py is new", False),
    ("…\ndiffers demo 1.0 a.py is new\n$ echo $?\n2", False),
    ("…\nunexplained demo 1.0 a.py is new\n$ echo $?\n1", False),
    ("note: reading\n…\n$ echo $?\n1", False),
    ("differs demo 1.0 a.py is new\n$ echo $?\n1", False),
], ids=["true", "hidden-code", "wrong-code", "wrong-result", "hidden-result", "hidden-line"])
def test_a_page_may_hide_no_result_or_exit_code(page, good):
    (step,) = steps(f"```console\n$ run\n{page}\n```")
    assert (faults(step, "note: reading\ndiffers demo 1.0\ndiffers  demo 1.0  a.py is new\n", 1) == []) == good


def walk(pages, project, home, subtests):
    """Runs each command in the folder where the last one ended. Stops at a wrong exit code, as later steps build on earlier ones."""
    place = project.at("start", HOME=home, XDG_CACHE_HOME=None, PIP_FIND_LINKS=None, PIP_DISABLE_PIP_VERSION_CHECK=1)
    for role in ("AUTHOR", "COMMITTER"):
        # The date of the guide's commit decides the hashes of its release.
        place.env |= {f"GIT_{role}_NAME": "Test", f"GIT_{role}_EMAIL": "test@example.org", f"GIT_{role}_DATE": "2026-12-01T12:00:00Z"}
    if os.geteuid() == 0:
        project.run(["chown", "65534:65534", home, project, place])
    for page in pages:
        for step in steps((CHECKOUT / page).read_text(encoding="utf-8")):
            script = f"trap 'pwd > ~/folder' EXIT\n{step.command}"
            output = place.run([*as_user().split(), "sh", "-ec", script], code=step.code, stdin=subprocess.DEVNULL)
            with subtests.test(f"{page}: {step.command.splitlines()[0]}"):
                wrong = faults(step, output, output.code)
                assert not wrong, "\n".join([output, *wrong])
            place = place.at(home.read("folder").rstrip("\n"))


@pytest.mark.parametrize("pages", [["README.md"], OWN_WHEELS[:2], PUBLISHED], ids=["readme", "own", "published"])
def test_the_commands_print_what_the_pages_show(shared, workspace, project, subtests, pages):
    walk(pages, project.at(PATH=f"{shared.install_python('3.14')}:{project.env['PATH']}"), workspace.at("home"), subtests)


@pytest.mark.heavy
@pytest.mark.parametrize("pages", [["README.md"], OWN_WHEELS + PUBLISHED], ids=["readme", "guide"])
def test_the_installed_wheel_prints_the_same(shared, workspace, project, subtests, pages):
    tool = project.at("../tool")
    tool.run(f"/usr/bin/python3 -m venv .; bin/pip install -q {shared.wheel_with_java()}; mkdir path; ln -s ../bin/{{asaman,uv,uvx}} path")
    walk(pages, project.at(PATH=f"{tool}/path:{shared.install_python('3.14')}:{project.env['PATH']}"), workspace.at("other-home"), subtests)


@pytest.mark.skipif(sys.version_info[:2] != (3, 11), reason="the page shows what Python 3.11 locks")
@pytest.mark.heavy
def test_the_offline_build_prints_what_its_page_shows(project, subtests):
    """What the page locks is older than its Python, and so as of that Python's release."""
    walk(["docs/guides/offline.md"], project, project.at("home"), subtests)
