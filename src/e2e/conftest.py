"""The fixtures of all tests. In a command, `asaman` and `uv` are those of this checkout, and $CHECKOUT is its folder."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from harness import CHECKOUT, needs
from harness.index import Index
from harness.project import AUTHOR, Project
from harness.shared import Shared

pytest_plugins = ["harness.parts", "harness.progress", "harness.browser"]
pytest.register_assert_rewrite("installation.installations", "installation.emulation", "hermetic.frozen_samples")
RUN = "E2E_FOLDER"  # set it to keep all folders, and to use the shared things of an earlier run


def new_folder(name, parent=None):
    """Tests also run commands as other users, who cannot enter pytest's own temporary folders."""
    folder = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=parent))
    folder.chmod(0o755)
    return folder


def pytest_configure(config):
    for name in needs.MARKERS:
        config.addinivalue_line("markers", f"{name}(optional=False): needs {name}")
    if RUN not in os.environ:
        os.environ.update({RUN: str(new_folder("asaman")), "E2E_CLEAN": "1"})
        config.add_cleanup(lambda: remove(os.environ[RUN]))


def remove(folder):
    if "E2E_CLEAN" in os.environ:
        subprocess.run(["sh", "-c", 'chmod -Rf u+w "$0"; rm -rf --one-file-system "$0"', folder])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    report = yield
    if report.skipped and os.environ.get("CI") == "true":
        report.outcome, report.longrepr = "failed", f"{report.longrepr[2]} (with CI=true, every test must run)"
    return report


def pytest_runtest_setup(item):
    for name in filter(needs.lacks, needs.of(item)):
        if not item.get_closest_marker(name).kwargs.get("optional"):
            pytest.skip(f"needs {name}")


def share_jdk(shared):
    """tools/mvn downloads a JDK into your cache if you have none. Other users cannot read it there."""
    version = shared.create_once("maven", '"$CHECKOUT/tools/mvn" -B --version > version') / "version"
    if downloaded := re.search(r"runtime: (.*/asaman-tools/.*)/lib/jvm", version.read_text()):
        shared.directory.env["JAVA_HOME"] = str(shared.create_once("jdk", f'cp -R "{downloaded[1]}/." .; chmod -R a+rX .') / "lib/jvm")


@pytest.fixture(scope="session")
def shared():
    """What is made once in a run, beginning with the program."""
    for name in ("PYTHONPATH", "VIRTUAL_ENV", "COLUMNS", "LINES"):  # these are for pytest, and no command may see them
        os.environ.pop(name, None)
    env = os.environ | AUTHOR | {"CHECKOUT": str(CHECKOUT), "UV_PYTHON_DOWNLOADS": "never"}
    if "/shims/" in shutil.which("python3"):  # pyenv's shim takes longer than most commands
        env["PATH"] = f"{sys.prefix}/bin:{env['PATH']}"
    made = Shared(Project(Path(os.environ[RUN], "shared"), env))
    share_jdk(made)
    made.directory.run([CHECKOUT / "asaman", "--version"])
    links = made.create_once("bin", 'ln -s "$CHECKOUT"/{asaman,asaman-generate,".tools/$(sed -n 2p "$CHECKOUT/.tools/current")"/uv{,x}} .')
    made.directory.env["PATH"] = f"{links}:{env['PATH']}"
    return made


@pytest.fixture(scope="module")
def workspace(shared, request):
    """A folder for the tests of one file, with their cache."""
    folder = new_folder(request.path.stem.removeprefix("test_"), os.environ[RUN])
    yield shared.directory.at(folder, XDG_CACHE_HOME=str(shared.conda_cache if request.node.get_closest_marker("conda") else folder / "cache"))
    remove(folder)


@pytest.fixture
def project(workspace):
    """An empty folder in the workspace. Its parent belongs to this test too."""
    return workspace.at(new_folder("test", workspace) / "project")


@pytest.fixture
def asaman(project):
    """Runs asaman in the project: asaman("build --raw", "an expected text", code=2)."""
    return lambda line, *expected, **options: project.run(f"asaman {line}", *expected, **options)


@pytest.fixture
def index(project):
    """An empty index, which the commands of the project use."""
    with Index() as server:
        project.env |= dict.fromkeys(["PIP_INDEX_URL", "UV_DEFAULT_INDEX"], server.url) | {"PIP_FIND_LINKS": None}
        yield server


@pytest.fixture
def repository(project):
    """repository(NAME) is a folder to commit in. The commands of the project find it at https://code.example/team/NAME."""
    host = project.at(project.path.with_name("host"))
    host.write({"gitconfig": f'[protocol "file"]\nallow = always\n[url "file://{host}/"]\ninsteadOf = https://code.example/team/\n'})
    project.env["GIT_CONFIG_GLOBAL"] = str(host / "gitconfig")
    return lambda name: project.at(host / name)
