"""Defines the fixtures that all end-to-end tests can use.

The fixtures put this git checkout's `asaman` and `uv` on PATH, and set $CHECKOUT to the checkout's root directory.
"""

import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from harness import CHECKOUT, needs, resident_client
from harness.checkouts import find_built_program
from harness.code_hosts import block_code_hosts
from harness.index import Index
from harness.project import AUTHOR, Project
from harness.shared import Shared

pytest_plugins = ["harness.parts", "harness.processor_time", "harness.progress", "harness.browser", "harness.resident_jvm"]
pytest.register_assert_rewrite("installation.installations", "installation.emulation", "hermetic.frozen_samples")
# Set E2E_FOLDER to choose the tests' working directory. The tests then delete nothing, so the next run can reuse their files.
RUN_FOLDER_VARIABLE = "E2E_FOLDER"


def create_world_readable_temp_folder(name, parent=None):
    """Creates a temporary directory that all users can enter. Tests run commands as other users, who cannot enter pytest's tmp_path."""
    folder = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=parent))
    folder.chmod(0o755)
    return folder


def pytest_configure(config):
    # This covers the processes that do not start through a Project, such as the resident JVM.
    os.environ.update(block_code_hosts(dict(os.environ)))
    for name in needs.MARKERS:
        config.addinivalue_line("markers", f"{name}(optional=False): needs {name}")
    if RUN_FOLDER_VARIABLE not in os.environ:
        os.environ.update({RUN_FOLDER_VARIABLE: str(create_world_readable_temp_folder("asaman")), "E2E_CLEAN": "1"})
        config.add_cleanup(lambda: remove_folder_if_cleanup_is_enabled(os.environ[RUN_FOLDER_VARIABLE]))


def remove_folder_if_cleanup_is_enabled(folder):
    if "E2E_CLEAN" in os.environ:
        subprocess.run(["sh", "-c", 'rm -rf --one-file-system "$0" 2> /dev/null || { chmod -Rf u+w "$0"; rm -rf --one-file-system "$0"; }', folder])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    report = yield
    if report.skipped and os.environ.get("CI") == "true":
        report.outcome, report.longrepr = "failed", f"{report.longrepr[2]} (with CI=true, every test must run)"
    return report


def pytest_runtest_setup(item):
    for name in filter(needs.is_prerequisite_missing, needs.list_prerequisites_of_test(item)):
        if not item.get_closest_marker(name).kwargs.get("optional"):
            pytest.skip(f"needs {name}")


def copy_downloaded_jdk_for_other_users(shared):
    """Copies the JDK to a world-readable directory and updates JAVA_HOME, if tools/mvn had to download the JDK.

    Some tests run asaman as other users, who cannot read the download in the current user's cache directory.
    """
    version = shared.create_once("maven", '"$CHECKOUT/tools/mvn" -B --version > version') / "version"
    if downloaded := re.search(r"runtime: (.*/asaman-tools/.*)/lib/jvm", version.read_text()):
        shared.directory.env["JAVA_HOME"] = str(shared.create_once("jdk", f'cp -R "{downloaded[1]}/." .; chmod -R a+rX .') / "lib/jvm")


def install_asaman_and_uv_commands(folder):
    """Writes wrapper scripts for asaman and symlinks to uv into `folder`, which the tests put first on their PATH."""
    for program in ("asaman", "asaman-generate"):
        folder.write({program: f'#!/bin/sh\nexec python3 -I -S {shlex.quote(resident_client.__file__)} {program} "$@"\n'})
        (folder / program).chmod(0o755)
    for program in ("uv", "uvx"):
        (folder / program).symlink_to(find_built_program().uv.with_name(program))


@pytest.fixture(scope="session")
def shared():
    """Builds asaman if necessary, and returns a `Shared` object. Tests use it to share files that take long to create."""
    # These variables are meant for pytest only. Unset them so that subprocesses do not inherit them.
    for name in ("PYTHONPATH", "COLUMNS", "LINES"):
        os.environ.pop(name, None)
    # With one of these, a sync would install into the contributor's own environment.
    for name in ("VIRTUAL_ENV", "CONDA_PREFIX", "UV_PROJECT_ENVIRONMENT"):
        os.environ.pop(name, None)
    env = os.environ | AUTHOR | {"CHECKOUT": str(CHECKOUT), "UV_PYTHON_DOWNLOADS": "never"}
    # Put the real Python ahead of pyenv's shim on PATH, because the shim takes longer to start than most commands take to run.
    if "/shims/" in shutil.which("python3"):
        env["PATH"] = f"{sys.prefix}/bin:{env['PATH']}"
    shared_files = Shared(Project(Path(os.environ[RUN_FOLDER_VARIABLE], "shared"), env))
    copy_downloaded_jdk_for_other_users(shared_files)
    shared_files.directory.run([CHECKOUT / "asaman", "--version"])
    shared_files.directory.env["PATH"] = f"{shared_files.create_once('bin', install_asaman_and_uv_commands)}:{env['PATH']}"
    return shared_files


@pytest.fixture(scope="module")
def workspace(shared, resident_jvm, request):
    """Provides a temporary directory for all tests of one test file. These tests also share one asaman cache.

    That cache starts as a copy of `shared.prepared_cache()`, unless the file has the marker `conda` or `empty_cache`.
    """
    folder = create_world_readable_temp_folder(request.path.stem.removeprefix("test_"), os.environ[RUN_FOLDER_VARIABLE])
    cache = folder / "cache"
    if request.node.get_closest_marker("conda"):
        cache = shared.conda_cache
    elif not request.node.get_closest_marker("empty_cache"):
        cache.mkdir()
        subprocess.run(["cp", "-a", shared.prepared_cache(), cache], check=True)
    needs_cold_jvm = request.config.option.cold_jvm or request.node.get_closest_marker("cold_jvm")
    yield Project(folder, shared.directory.env | {"XDG_CACHE_HOME": str(cache)}, None if needs_cold_jvm else resident_jvm)
    remove_folder_if_cleanup_is_enabled(folder)


@pytest.fixture
def project(workspace, request):
    """Provides an empty project directory. Each test also gets a private parent directory, where it can put other files."""
    resident_jvm = None if request.node.get_closest_marker("cold_jvm") else workspace.resident_jvm
    return Project(create_world_readable_temp_folder("test", workspace) / "project", workspace.env, resident_jvm)


@pytest.fixture
def asaman(project):
    """Provides a function that runs asaman in the test's project directory, and checks the output and the exit code.

    For example, asaman("build --raw", "no such file", code=2) asserts that the command prints "no such file" and exits with 2.
    """
    return lambda line, *expected, **options: project.run(f"asaman {line}", *expected, **options)


@pytest.fixture
def python311(shared, project):
    """Makes Python 3.11 the project's `python3`, for tests of old releases that do not support the latest Python."""
    directory = project.at("../python311")
    (directory / "python3").symlink_to(shared.install_python("3.11") / "python3.11")
    project.env["PATH"] = f"{directory}:{project.env['PATH']}"


@pytest.fixture
def index(project):
    """Starts an empty package index, and makes it the default index of pip, uv and asaman in the project."""
    with Index() as server:
        project.env |= dict.fromkeys(["PIP_INDEX_URL", "UV_DEFAULT_INDEX"], server.url) | {"PIP_FIND_LINKS": None}
        yield server


@pytest.fixture
def repository(project):
    """Provides a function `repository(NAME)`, which returns a directory in which the test can create a git repository.

    git is configured to redirect the URL https://code.example/team/NAME to that directory, so tests can clone it without a network.
    """
    host = project.at(project.path.with_name("host"))
    host.write({"gitconfig": f'[protocol "file"]\nallow = always\n[url "file://{host}/"]\ninsteadOf = https://code.example/team/\n'})
    project.env["GIT_CONFIG_GLOBAL"] = str(host / "gitconfig")
    return lambda name: project.at(host / name)
