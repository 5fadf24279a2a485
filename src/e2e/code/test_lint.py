"""Linters for Python, shell scripts and workflows. They leave out the files in tools/lint-exempt.txt."""

import re
from pathlib import Path

import pytest
from harness import CHECKOUT

REQUIREMENT = r"""(^|[["' ])asaman *(\[[a-z,]*\])? *([<>=!~]=|[<>]) *[0-9]"""
INSTALLER = "(pip|pipx|tool) (install|download|run)|uv add|uvx|--(spec|from|with)|requires *=|dependencies *[:=]"
BY_NAME = rf"""{REQUIREMENT}|({INSTALLER})( +(-[a-zA-Z-]+|\[)| *\[?"[^"]*",)* *\[?["']?asaman($|["'`$]|@| [^@])"""
SAMPLES = """\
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
    linters = shared.install_pinned("tools/lint.txt")
    return workspace.at(CHECKOUT, PYTHONPATH=linters, PATH=f"{linters}/bin:{workspace.env['PATH']}")


def is_script(file, suffix, interpreter):
    """A script without a suffix is known by its first line."""
    return file.suffix == suffix if file.suffix else re.match(interpreter, file.read_bytes())


def scripts(checkout, suffix, interpreter):
    names = checkout.run("git ls-files -z --cached --others --exclude-standard ':!src/test/fuzz'").split("\0")
    files = [CHECKOUT / name for name in sorted(set(names) - set(checkout.read("tools/lint-exempt.txt").split("\n")))]
    found = [file for file in files if file.is_file() and is_script(file, suffix, interpreter)]
    assert found
    return [str(file.relative_to(CHECKOUT)) for file in found]


@pytest.mark.fast
def test_ruff(checkout):
    checkout.run(["ruff", "check", "--no-cache", *scripts(checkout, ".py", b"#!.*python")])


@pytest.mark.fast
def test_mypy(checkout, project):
    """One file at a time: scripts in different folders may have the same name."""
    for file in scripts(checkout, ".py", b"#!.*python"):
        if not file.startswith(("src/test/", "src/e2e/")):
            checkout.run(["python3", "-m", "mypy", "--cache-dir", project, file])


@pytest.mark.fast
@pytest.mark.shellcheck
def test_shellcheck(checkout):
    checkout.run(["shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *scripts(checkout, ".sh", rb"#!.*sh\s")])


@pytest.mark.fast
def test_nothing_installs_asaman_by_name(checkout):
    """On the package index the name is another program's. Only the benchmarks install that, by its hashes."""
    assert checkout.run(["grep", "-E", BY_NAME], input=SAMPLES) == SAMPLES
    others = [":!bench/peers.in", ":!bench/peers.txt", ":!bench/run.py", f":!{Path(__file__).relative_to(CHECKOUT)}"]
    found = checkout.run(["git", "grep", "-nIE", "-e", "asaman", "--and", "-e", BY_NAME, "--", *others], code=(0, 1))
    assert [line for line in found.splitlines() if "--no-index" not in line] == []


@pytest.fixture
def workflows(project):
    """Ours and those of the docs, beside the action. Loose steps get a job."""
    project.run('git init -q; cp -r "$CHECKOUT"/{action.yml,.github} .')
    folder = project.at(".github/workflows")
    for page in CHECKOUT.glob("docs/**/*.md"):
        for number, text in enumerate(re.findall(r"(?ms)^```yaml\n((?:on:|jobs:|      - ).*?)^```", page.read_text())):
            head = "on: push\n" + JOB if text.startswith(" ") else ""
            folder.write({f"{page.name}-{number}.yml": head + re.sub("@COMMIT  # the repo.*", "@" + "0" * 40, text)})
    assert (folder / "ci.md-0.yml").exists()
    return folder


def test_zizmor(shared, project, workflows):
    project.run([shared.install_pinned("tools/lint.txt") / "bin/zizmor", "--offline", "--strict-collection", "."])


def test_actionlint(shared, project, workflows):
    """It reads no script of an action, so the action's steps get a job too."""
    inputs, steps = re.search(r"(?ms)^inputs:(.*?)^outputs:.*?^  steps:\n(.*)", project.read("action.yml")).groups()
    declared = "".join(f"      {name}: {{type: string}}\n" for name in re.findall(r"(?m)^  ([a-z-]+):$", inputs))
    workflows.write({"action-steps.yml": f"on:\n  workflow_call:\n    inputs:\n{declared}{JOB}{steps}"})
    workflows.run("sed -i 's#uses: OWNER/asaman@.*#uses: ./#' *")  # so that their inputs are compared with the action's
    project.run([shared.install_program("actionlint", "1.7.12", "github.com/rhysd/actionlint/cmd/actionlint")])
