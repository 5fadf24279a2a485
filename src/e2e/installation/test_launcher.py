"""Tests the ./asaman launcher of a checkout: the first start, later starts and startup failures."""

import os
import re
import subprocess

import pytest
from harness import CHECKOUT
from harness.checkouts import copy_checkout
from harness.project import ONE_ERROR, as_user, wait_for
from installation.installations import command_prefix_hiding_java

pytestmark = pytest.mark.empty_cache
HEAVY = {"checkout_after_first_run"}
MAIN_JAVA = "src/main/java/org/asaman/cli/Main.java"


@pytest.fixture(scope="module")
def cwd_with_fake_modules(workspace):
    """Returns a directory of fake Python modules, such as pip and socket. Importing any of them creates a marker file named `imported`.

    For commands that run in this directory, $COPY is the path of a fresh copy of the asaman checkout.
    """
    directory = workspace.at("caller", COPY=copy_checkout(workspace.at("a ✓ chéckout")))
    modules = ("pip", "zipfile", "venv", "socket", "subprocess", "asaman")
    return directory.write({f"{module}/__init__.py": f"open('{directory}/imported', 'w')" for module in modules})


@pytest.fixture(scope="module")
def checkout_after_first_run(cwd_with_fake_modules):
    """Returns a copy of the asaman checkout in which ./asaman has finished its first-run setup.

    The fixture kills the first attempt during the setup, and then runs two launchers concurrently.
    """
    checkout = cwd_with_fake_modules.at(cwd_with_fake_modules.env["COPY"])
    with cwd_with_fake_modules.start('"$COPY/asaman" --version'):
        wait_for((checkout / ".tools/new/source/src").is_dir)
    with cwd_with_fake_modules.start('"$COPY/asaman" --version > one.out 2> one.err') as first_process:
        cwd_with_fake_modules.write({"other.err": cwd_with_fake_modules.run('"$COPY/asaman" --version > other.out')})
        assert first_process.wait() == 0, cwd_with_fake_modules.read("one.err")
    return checkout


@pytest.fixture
def quiet_startup_checker(checkout_after_first_run, cwd_with_fake_modules, project):
    """Returns an assertion function. That function runs a command with --version, and expects asaman's version and an empty stderr."""

    def assert_prints_only_version(command):
        assert project.at(COPY=checkout_after_first_run).run(f"{command} --version > out") == ""
        assert project.read("out") == cwd_with_fake_modules.read("one.out")

    return assert_prints_only_version


def test_concurrent_first_runs_of_launcher_print_only_version_on_stdout(checkout_after_first_run, cwd_with_fake_modules):
    assert re.fullmatch(r".*\d.*\n", cwd_with_fake_modules.read("one.out"))
    assert cwd_with_fake_modules.read("one.out") == cwd_with_fake_modules.read("other.out")


@pytest.mark.parametrize("message", ["building the program for its first run", "downloading uv for the first run"])
def test_concurrent_first_runs_of_launcher_perform_each_setup_step_only_once(checkout_after_first_run, cwd_with_fake_modules, message):
    assert len(re.findall(f"(?m)^asaman: {message}", cwd_with_fake_modules.read("one.err") + cwd_with_fake_modules.read("other.err"))) == 1


def test_launcher_lock_file_is_accessible_only_to_owner():
    """Another user who could open the lock file could hold the lock and block the launcher."""
    assert (CHECKOUT / ".tools/lock").stat().st_mode & 0o777 == 0o600


def test_launcher_installs_pinned_uv_version(checkout_after_first_run):
    checkout_after_first_run.run(".tools/uv-*/uv --version", re.search(r"(?m)^uv==(\S+)", checkout_after_first_run.read("tools/pins/uv.in"))[1])


def test_later_start_of_launcher_ignores_python_modules_in_working_directory(cwd_with_fake_modules):
    cwd_with_fake_modules.run('PYTHONPATH=. "$CHECKOUT/asaman" --version')
    assert not (cwd_with_fake_modules / "imported").exists()


def test_first_start_of_launcher_ignores_python_modules_in_working_directory(checkout_after_first_run, cwd_with_fake_modules):
    cwd_with_fake_modules.run(["sh", "-c", '. "$COPY/tools/buildbox.sh" && free_port'])
    cwd_with_fake_modules.run('PYTHONPATH=. "$COPY/asaman" --version')
    assert not (cwd_with_fake_modules / "imported").exists()


LATER_STARTS = {
    "plain": '"$COPY/asaman"',
    "without a network": 'unshare -rn "$COPY/asaman"',
    "by another user": f'{as_user()} "$COPY/asaman"',
    "of a read-only copy with new file times": f'cp -R "$COPY" copied; chmod -R a-w copied; {as_user()} copied/asaman',
    "by a link to a link": 'mkdir elsewhere; ln -s "$COPY/asaman" link; ln -s ../link elsewhere/again; elsewhere/again',
    "by a link on PATH": 'mkdir bin; ln -s "$COPY/asaman" bin; PATH="$PWD/bin:$PATH" asaman',
    "with Java options": 'JAVA_TOOL_OPTIONS=-Dx=y JDK_JAVA_OPTIONS=-Dx=y _JAVA_OPTIONS=-Dx=y "$COPY/asaman"',
    "after a source was touched": f'touch "$COPY/{MAIN_JAVA}"; "$COPY/asaman"',
}


@pytest.mark.parametrize("scenario", LATER_STARTS)
def test_launcher_prints_nothing_on_stderr_after_first_run(quiet_startup_checker, scenario):
    quiet_startup_checker(LATER_STARTS[scenario])


def test_launcher_works_without_home_directory_or_package_index_after_first_run(quiet_startup_checker, index):
    quiet_startup_checker('HOME=/nonexistent XDG_CACHE_HOME=/nonexistent JAVA_HOME=/nonexistent PATH=/usr/bin:/bin "$COPY/asaman"')
    assert not index.request_counts


def test_asaman_generate_script_shows_own_name_in_help(checkout_after_first_run):
    checkout_after_first_run.run("./asaman-generate --help 2> /dev/null", "asaman-generate")


def test_launcher_propagates_exit_code(checkout_after_first_run):
    checkout_after_first_run.run("./asaman --no-such-option", code=2)


def test_error_shows_non_ascii_path_unchanged_in_c_locale(checkout_after_first_run):
    checkout_after_first_run.run("LC_ALL=C LANG=C ./asaman -r fehlt-ü-✓.txt > /dev/null", "fehlt-ü-✓.txt", code=2)


def test_launcher_replaces_own_process_with_jvm(project):
    with project.start(["asaman", "verify", "-"], stdin=subprocess.PIPE) as process:
        wait_for(lambda: os.readlink(f"/proc/{process.pid}/exe").endswith("/bin/java"))


def test_launcher_prints_same_version_as_java_without_starting_it(project):
    assert project.run("ulimit -v 1000000; asaman --version; asaman -V") == 2 * project.run("asaman-generate --version --quiet")


def test_launcher_reports_low_address_space_limit_as_single_error(project):
    project.run("ulimit -v 1000000; asaman --help > out", "Could not reserve enough space", ONE_ERROR, code=2)
    assert project.read("out") == ""


@pytest.mark.root
def test_launcher_reports_low_thread_limit(checkout_after_first_run):
    # The process limit counts per user, so use an otherwise unused user ID. Four processes suffice for the launcher, but not for the JVM.
    checkout_after_first_run.run(
        f"{as_user(54321)} prlimit --nproc=4 env PATH=/usr/bin:/bin ./asaman --help > /dev/null", "Failed to start", code=2
    )


def test_launcher_reports_corrupted_jar_as_single_error(project):
    os.truncate(copy_checkout(project, built=True).find_one(".tools/app-*/asaman.jar"), 1000)
    project.run("./asaman --help > /dev/null", "Could not find or load main class", ONE_ERROR, code=2)


@pytest.mark.heavy
def test_launcher_recompiles_asaman_after_java_source_changes(project):
    # Replace asaman's sources with a single class, which compiles much faster.
    copy_checkout(project, built=True).run("rm -r src/main/{java,jte,proto}/*")
    source = 'package org.asaman.cli; class Main { void main() { IO.println("the changed program"); } }\n'
    project.write({MAIN_JAVA: source, "src/main/proto/empty.proto": 'syntax = "proto3";\n'})
    project.run("./asaman --help > out", "building the program")
    assert project.read("out") == "the changed program\n"

    project.write({MAIN_JAVA: source + "no Java\n"})
    project.run("./asaman --help > out", "Main.java", re.compile(r"\n  log: .*/build\.log"), code=2)


@pytest.mark.root
def test_launcher_output_ends_with_error_when_jdk_download_fails(project):
    offline = copy_checkout(project).at(HOME=project, XDG_CACHE_HOME="", ASAMAN_CONDA_MIRROR=f"file://{project}/no-mirror")
    output = offline.run(f"{command_prefix_hiding_java()} JAVA_HOME= ./asaman --version > /dev/null", code=2)
    assert re.search(r"(?m)^error: cannot download openjdk-.*\n  cause: .*\nhint: .*\n\Z", output)
