"""Tests that the commands in the README and the guides print the output that those pages show.

The commands run as an unprivileged user, in an empty directory and with an empty cache, so these tests download conda's compilers.

In a `console` block, a line that starts with `$` is a command, and the lines below it are the expected output. The comparison
ignores line order, because packages are built in parallel. It also ignores durations and the Python version.
An ellipsis matches any lines, except those that report an outcome, such as "differs" or "error:", which the page must show.
An `sh` block is one command whose expected output is an ellipsis.
A command must exit with 0, unless a following `$ echo $?` shows another exit code.
"""

import os
import re
import subprocess
from dataclasses import dataclass

import pytest
from harness import CHECKOUT
from harness.project import as_user

pytestmark = [pytest.mark.faketime, pytest.mark.micromamba, pytest.mark.slow, pytest.mark.empty_cache]
SYNC_GUIDES = [f"docs/guides/{name}.md" for name in ("first-sync", "ci", "deploy")]
PUBLISHED_WHEEL_GUIDES = [f"docs/guides/{name}.md" for name in ("check-published-wheels", "check-in-ci", "release")]
REVIEW_GUIDE = "docs/guides/first-review.md"
ELLIPSIS = "…"
OUTCOME_PATTERN = re.compile(
    r"\b(match|matches|matched|repacked|equivalent|compiled|differs?|unknown|traced|unexplained|verified|equal"
    r"|reproducible|different|unbuildable|failed)"
    r"(?![\w-])|^(error|warning): | built(,|$)"
)
OUTPUT_MASKS = {
    r"commit [0-9a-f]{40}": "commit HASH",
    r"^for Python [\w.+]+": "for Python VERSION",
    r"\b(\d+m)?\d+(\.\d+)?s\b": "TIME",
    r"-> [\d.]+ in ": "-> NEWEST in ",
    # Mask file names in asaman's tables, because asaman truncates them to fit beside the other columns.
    r"\S+(whl|gz)(?= +[0-9a-f]{12} )": "FILE",
    # The next three patterns hide the difference between "built" and "cached". The tests of the README and of the guides
    # share a cache, so whether a package is built or already cached depends on which test ran first.
    r"^(\d+ packages?: )(.*)": lambda plan: plan[1] + ", ".join(count for count in plan[2].split(", ") if not re.search("cached|to build", count)),
    r"\b(\d+) built, (\d+) cached\b": lambda counts: f"{int(counts[1]) + int(counts[2])} built",
    r"\bcached(?=$|[,;])": "built",
}


@dataclass
class DocumentedCommand:
    """A command from a documentation page, with the output and the exit code that the page shows."""
    command: str
    expected_lines: list[str]
    code: int = 0


def parse_documented_commands(markdown: str) -> list[DocumentedCommand]:
    commands: list[DocumentedCommand] = []
    for language, block in re.findall(r"^```(sh|console)\n(.*?)^```$", markdown, re.MULTILINE | re.DOTALL):
        if language == "sh":
            commands.append(DocumentedCommand(block, [ELLIPSIS]))
            continue
        for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, *expected_lines = part.splitlines()
            if command == "echo $?":
                (commands[-1].code,) = map(int, expected_lines)
            else:
                commands.append(DocumentedCommand(command, expected_lines))
    return commands


def normalize_output_line(line: str) -> str:
    for pattern, replacement in OUTPUT_MASKS.items():
        line = re.sub(pattern, replacement, line)
    return " ".join(line.split())


def is_result_already_documented(line: str, expected_lines: list[str]) -> bool:
    """Returns true if the documentation already shows the result that an output line reports.

    A result is three words, such as "differs demo 1.0": the outcome, the package and the version. One expected line must contain all three.
    """
    return bool(OUTCOME_PATTERN.match(line)) and any(set(line.split()[:3]) <= set(expected_line.split()) for expected_line in expected_lines)


def find_output_mismatches(step: DocumentedCommand, output: str, code: int) -> list[str]:
    """Compares a command's actual output and exit code with those on the documentation page. Returns one message per difference."""
    expected_lines = [normalize_output_line(line) for line in step.expected_lines if line and line != ELLIPSIS]
    unmatched_lines = [normalize_output_line(line) for line in output.splitlines() if line and not line.startswith("running ")]
    mismatches = [] if code == step.code else [f"the exit code is {code}, not {step.code}"]
    for line in expected_lines:
        if line in unmatched_lines:
            unmatched_lines.remove(line)
        else:
            mismatches.append(f"not printed: {line}")
    if ELLIPSIS in step.expected_lines:
        # An ellipsis in the documentation matches any output line, unless the line reports an outcome such as "differs" or "failed".
        # Ignore the text after "| ", because it is quoted source code.
        unmatched_lines = [
            line
            for line in unmatched_lines
            if OUTCOME_PATTERN.search(line.partition("| ")[0]) and not is_result_already_documented(line, expected_lines)
        ]
    return mismatches + [f"not on the page: {line}" for line in unmatched_lines]


@pytest.mark.parametrize(("page", "should_match"), [
    ("…\ndiffers demo 1.0 a.py is new\n$ echo $?\n1", True),
    ("…\ndiffers demo 1.0 a.py is new", False),
    ("…\ndiffers demo 1.0 a.py is new\n$ echo $?\n2", False),
    ("…\nunexplained demo 1.0 a.py is new\n$ echo $?\n1", False),
    ("note: reading\n…\n$ echo $?\n1", False),
    ("differs demo 1.0 a.py is new\n$ echo $?\n1", False),
], ids=["true", "hidden-code", "wrong-code", "wrong-result", "hidden-result", "hidden-line"])
def test_output_comparison_detects_documentation_that_differs_from_actual_output(page, should_match):
    (step,) = parse_documented_commands(f"```console\n$ run\n{page}\n```")
    assert (find_output_mismatches(step, "note: reading\ndiffers demo 1.0\ndiffers  demo 1.0  a.py is new\n", 1) == []) == should_match


def run_and_check_documented_commands(pages, project, home, subtests):
    """Runs the commands on documentation pages and checks their output. Each command starts in the directory where the previous one ended.

    A wrong exit code stops the test, because later commands depend on earlier ones.
    """
    directory = project.at("start", HOME=home, XDG_CACHE_HOME=None, PIP_FIND_LINKS=None, PIP_DISABLE_PIP_VERSION_CHECK=1)
    for role in ("AUTHOR", "COMMITTER"):
        # Use a constant Git commit date, because the hashes shown in docs/guides/release.md depend on that date.
        directory.env |= {f"GIT_{role}_NAME": "Test", f"GIT_{role}_EMAIL": "test@example.org", f"GIT_{role}_DATE": "2026-12-01T12:00:00Z"}
    if os.geteuid() == 0:
        project.run(["chown", "65534:65534", home, project, directory])
    for page in pages:
        for step in parse_documented_commands((CHECKOUT / page).read_text(encoding="utf-8")):
            script = f"trap 'pwd > ~/folder' EXIT\n{step.command}"
            output = directory.run([*as_user().split(), "sh", "-ec", script], code=step.code, stdin=subprocess.DEVNULL)
            with subtests.test(f"{page}: {step.command.splitlines()[0]}"):
                mismatches = find_output_mismatches(step, output, output.code)
                assert not mismatches, "\n".join([output, *mismatches])
            directory = directory.at(home.read("folder").rstrip("\n"))


@pytest.fixture
def github(shared, project):
    """Replaces GitHub with a directory. Its only repository is Jinja's, whose commits hold the files of two sdists."""
    host = project.at("hosted")
    for version, date in (("3.1.5", "2024-12-21T00:00:00Z"), ("3.1.6", "2025-03-05T00:00:00Z")):
        download = f"python3 -m pip download -q --no-deps --no-binary jinja2 jinja2=={version}"
        jinja = host.at("pallets/jinja", GIT_AUTHOR_DATE=date, GIT_COMMITTER_DATE=date)
        jinja.run(f"rm -rf ./*; tar -xf {shared.create_once('jinja', download, download)}/*.tar.gz --strip-components 1; rm PKG-INFO")
        jinja.commit(version)
    if os.geteuid() == 0:
        host.run("chown -R 65534:65534 .")
    project.env |= {"GIT_CONFIG_COUNT": 1, "GIT_CONFIG_KEY_0": f"url.file://{host}/.insteadOf", "GIT_CONFIG_VALUE_0": "https://github.com/"}


@pytest.mark.usefixtures("github")
@pytest.mark.parametrize("pages", [
    pytest.param(["README.md"], id="readme"),
    pytest.param(SYNC_GUIDES[:2], id="own", marks=pytest.mark.heavy),
    pytest.param([REVIEW_GUIDE], id="review"),
    pytest.param(PUBLISHED_WHEEL_GUIDES, id="published", marks=pytest.mark.heavy),
])
def test_documented_commands_print_documented_output(shared, workspace, project, subtests, pages):
    run_and_check_documented_commands(
        pages, project.at(PATH=f"{shared.install_python('3.15')}:{project.env['PATH']}"), workspace.at("home"), subtests
    )


@pytest.mark.heavy
@pytest.mark.usefixtures("github")
@pytest.mark.parametrize("pages", [["README.md"], SYNC_GUIDES + PUBLISHED_WHEEL_GUIDES], ids=["readme", "guide"])
def test_documented_commands_print_documented_output_with_pip_installed_asaman(shared, workspace, project, subtests, pages):
    tool_venv = project.at("../tool")
    tool_venv.run(f"/usr/bin/python3 -m venv .; bin/pip install -q {shared.wheel_with_java()}; mkdir path; ln -s ../bin/{{asaman,uv,uvx}} path")
    run_and_check_documented_commands(
        pages, project.at(PATH=f"{tool_venv}/path:{shared.install_python('3.15')}:{project.env['PATH']}"), workspace.at("other-home"), subtests
    )


@pytest.mark.heavy
def test_offline_guide_commands_print_documented_output(shared, project, subtests):
    """The offline guide shows the versions of build dependencies that asaman picks for Python 3.15.

    The guide's packages are older than Python 3.15, so asaman picks the versions by that Python's release date.
    """
    directory = project.at("../python315")
    (directory / "python3").symlink_to(shared.install_python("3.15") / "python3.15")
    project.env["PATH"] = f"{directory}:{project.env['PATH']}"
    run_and_check_documented_commands(["docs/guides/offline.md"], project, project.at("home"), subtests)
