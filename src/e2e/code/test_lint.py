"""Runs linters on Python files, shell scripts, workflows and the manual, except for the files in tools/lint-exempt.txt."""

import re
from collections import Counter, defaultdict
from pathlib import Path

import pytest
from harness import CHECKOUT

pytestmark = pytest.mark.empty_cache
REQUIREMENT = r"""(^|[["' ])asaman *(\[[a-z,]*\])? *([<>=!~]=|[<>]) *[0-9]"""
INSTALLER = "(pip|pipx|tool) (install|download|run)|uv add|uvx|--(spec|from|with)|requires *=|dependencies *[:=]"
INSTALL_BY_NAME = rf"""{REQUIREMENT}|({INSTALLER})( +(-[a-zA-Z-]+|\[)| *\[?"[^"]*",)* *\[?["']?asaman($|["'`$]|@| [^@])"""
FORBIDDEN_EXAMPLES = """\
pip install --find-links dist "asaman>=1"
pip install -q asaman
pip install "asaman$VERSION"
uvx asaman verify
requires = ["hatchling", "asaman"]
additional_dependencies: [asaman==1.0.0]
"""
JOB = "jobs:\n  job:\n    runs-on: ubuntu-24.04\n    permissions: {}\n    steps:\n"


@pytest.fixture(scope="module")
def checkout(shared, workspace):
    linters = shared.install_pinned("tools/pins/lint.txt")
    return workspace.at(CHECKOUT, PYTHONPATH=linters, PATH=f"{linters}/bin:{workspace.env['PATH']}")


def has_suffix_or_shebang(file, suffix, interpreter):
    """Checks the file's suffix. If the file has no suffix, matches its shebang line against the regex `interpreter`."""
    return file.suffix == suffix if file.suffix else re.match(interpreter, file.read_bytes())


def list_scripts_to_lint(checkout, suffix, interpreter):
    names = checkout.run("git ls-files -z --cached --others --exclude-standard ':!src/test/fuzz'").split("\0")
    files = [CHECKOUT / name for name in sorted(set(names) - set(checkout.read("tools/lint-exempt.txt").split("\n")))]
    found = [file for file in files if file.is_file() and has_suffix_or_shebang(file, suffix, interpreter)]
    assert found
    return [str(file.relative_to(CHECKOUT)) for file in found]


@pytest.mark.fast
def test_python_files_pass_ruff(checkout):
    checkout.run(["ruff", "check", "--no-cache", *list_scripts_to_lint(checkout, ".py", b"#!.*python")])


@pytest.mark.fast
def test_python_sources_pass_mypy(checkout, project):
    """mypy checks one directory at a time, because it rejects two scripts with the same name in one run.

    A script without a suffix gets a run of its own, because mypy names each of them `__main__`.
    """
    batches = defaultdict(list)
    for file in list_scripts_to_lint(checkout, ".py", b"#!.*python"):
        if not file.startswith(("src/test/", "src/e2e/")):
            batches[Path(file).parent if file.endswith(".py") else file].append(file)
    for files in batches.values():
        checkout.run(["python3", "-m", "mypy", "--cache-dir", project, *files])


@pytest.mark.fast
@pytest.mark.shellcheck
def test_shell_scripts_pass_shellcheck(checkout):
    checkout.run(["shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *list_scripts_to_lint(checkout, ".sh", rb"#!.*sh\s")])


@pytest.mark.fast
def test_manual_links_each_target_once_on_a_page():
    links = Counter((page.name, target) for page in CHECKOUT.glob("docs/**/*.md") for target in re.findall(r"\]\((\S+?)\)", page.read_text()))
    assert links and [link for link, count in links.items() if count > 1] == []


@pytest.mark.fast
def test_no_file_installs_asaman_from_package_index(checkout):
    """On PyPI, the name asaman belongs to an unrelated program. Only the benchmarks in bench/ may install that program, pinned by hash."""
    assert checkout.run(["grep", "-E", INSTALL_BY_NAME], input=FORBIDDEN_EXAMPLES) == FORBIDDEN_EXAMPLES
    others = [":!bench/peers.in", ":!bench/peers.txt", ":!bench/run.py", f":!{Path(__file__).relative_to(CHECKOUT)}"]
    found = checkout.run(["git", "grep", "-nIE", "-e", "asaman", "--and", "-e", INSTALL_BY_NAME, "--", *others], code=(0, 1))
    assert [line for line in found.splitlines() if "--no-index" not in line] == []


@pytest.fixture
def workflows_directory(project):
    """Returns a .github/workflows directory with this repository's workflows and with each workflow example from docs/.

    An example that shows only steps is wrapped in a job, so that the linters see a complete workflow.
    """
    project.run('git init -q; cp -r "$CHECKOUT"/{action.yml,.github} .; mkdir -p src/ci; cp "$CHECKOUT"/src/ci/action.yml src/ci')
    folder = project.at(".github/workflows")
    for page in CHECKOUT.glob("docs/**/*.md"):
        for number, text in enumerate(re.findall(r"(?ms)^```yaml\n((?:on:|jobs:|      - ).*?)^```", page.read_text())):
            head = "on: push\n" + JOB if text.startswith(" ") else ""
            folder.write({f"{page.name}-{number}.yml": head + re.sub("@COMMIT.*", "@" + "0" * 40, text)})
    assert (folder / "ci.md-0.yml").exists()
    return folder


def test_workflows_pass_zizmor(shared, project, workflows_directory):
    project.run([shared.install_pinned("tools/pins/lint.txt") / "bin/zizmor", "--offline", "--strict-collection", "."])


def test_workflows_pass_actionlint(shared, project, workflows_directory):
    """actionlint does not check the scripts in action.yml, so this test also copies the action's steps into a workflow."""
    inputs, steps = re.search(r"(?ms)^inputs:(.*?)^outputs:.*?^  steps:\n(.*)", project.read("action.yml")).groups()
    declared = "".join(f"      {name}: {{type: string}}\n" for name in re.findall(r"(?m)^  ([a-z-]+):$", inputs))
    workflows_directory.write({"action-steps.yml": f"on:\n  workflow_call:\n    inputs:\n{declared}{JOB}{steps}"})
    # actionlint checks the inputs only of local actions and workflows, and does not know `$/` yet. So each reference to asaman becomes a path.
    workflows_directory.run(r"sed -i -E 's#uses: OWNER/asaman/?([^@]*)@.*#uses: ./\1#; s#uses: [$]/#uses: ./#' *")
    # actionlint does not know `cache-mode` yet either. zizmor checks that key.
    workflows_directory.run("sed -i -E '/^( {4})?cache-mode: (none|read)( |$)/d' *")
    project.run([shared.install_program("actionlint", "1.7.12", "github.com/rhysd/actionlint/cmd/actionlint")])
