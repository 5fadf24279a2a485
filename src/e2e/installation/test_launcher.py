"""Tests the ./asaman launcher of a checkout: the first start, later starts and startup failures."""

import os
import re
import subprocess

import pytest
from harness.checkouts import copy_checkout
from harness.project import ONE_ERROR, as_user, wait_for
from installation.installations import hide_java_prefix

HEAVY = {"started_checkout"}
MAIN_JAVA = "src/main/java/org/asaman/apps/cli/Main.java"


@pytest.fixture(scope="module")
def untrusted_directory(workspace):
    """Returns a working directory with planted Python modules that record being imported. $COPY is the path of a copy of the checkout."""
    directory = workspace.at("caller", COPY=copy_checkout(workspace.at("a ✓ chéckout")))
    modules = ("pip", "zipfile", "venv", "socket", "subprocess", "asaman")
    return directory.write({f"{module}/__init__.py": f"open('{directory}/imported', 'w')" for module in modules})


@pytest.fixture(scope="module")
def started_checkout(untrusted_directory):
    """Returns the copy of the checkout after one killed first start, followed by two concurrent first starts."""
    checkout = untrusted_directory.at(untrusted_directory.env["COPY"])
    with untrusted_directory.start('"$COPY/asaman" --version'):
        wait_for((checkout / ".tools/new/source/src").is_dir)
    with untrusted_directory.start('"$COPY/asaman" --version > one.out 2> one.err') as first_process:
        untrusted_directory.write({"other.err": untrusted_directory.run('"$COPY/asaman" --version > other.out')})
        assert first_process.wait() == 0, untrusted_directory.read("one.err")
    return checkout


@pytest.fixture
def quiet_start_checker(started_checkout, untrusted_directory, project):
    """Returns a function that asserts that a launcher command prints the same version as the first start, and nothing on stderr."""

    def assert_starts_quietly(command):
        assert project.at(COPY=started_checkout).run(f"{command} --version > out") == ""
        assert project.read("out") == untrusted_directory.read("one.out")

    return assert_starts_quietly


def test_concurrent_first_starts_print_only_version_on_stdout(started_checkout, untrusted_directory):
    assert re.fullmatch(r".*\d.*\n", untrusted_directory.read("one.out"))
    assert untrusted_directory.read("one.out") == untrusted_directory.read("other.out")


@pytest.mark.parametrize("message", ["building the program for its first run", "downloading uv for the first run"])
def test_concurrent_first_starts_build_asaman_and_download_uv_only_once(started_checkout, untrusted_directory, message):
    assert len(re.findall(f"(?m)^asaman: {message}", untrusted_directory.read("one.err") + untrusted_directory.read("other.err"))) == 1


def test_launcher_lock_file_is_accessible_only_to_owner(started_checkout):
    """Another user who could open the lock file could hold the lock and block the launcher."""
    assert (started_checkout / ".tools/lock").stat().st_mode & 0o777 == 0o600


def test_launcher_installs_pinned_uv_version(started_checkout):
    started_checkout.run(".tools/uv-*/uv --version", re.search(r"(?m)^uv==(\S+)", started_checkout.read("tools/requirements.in"))[1])


def test_launcher_ignores_python_modules_in_working_directory(started_checkout, untrusted_directory):
    untrusted_directory.run(["sh", "-c", '. "$COPY/tools/buildbox.sh" && free_port'])
    untrusted_directory.run('PYTHONPATH=. "$COPY/asaman" --version')
    assert not (untrusted_directory / "imported").exists()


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
def test_launcher_prints_no_messages_after_first_start(quiet_start_checker, scenario):
    quiet_start_checker(LATER_STARTS[scenario])


def test_launcher_needs_no_home_cache_index_or_java_home_after_first_start(quiet_start_checker, index):
    quiet_start_checker('HOME=/nonexistent XDG_CACHE_HOME=/nonexistent JAVA_HOME=/nonexistent PATH=/usr/bin:/bin "$COPY/asaman"')
    assert not index.request_counts


def test_asaman_generate_help_shows_own_command_name(started_checkout):
    started_checkout.run("./asaman-generate --help 2> /dev/null", "asaman-generate")


def test_launcher_propagates_exit_code(started_checkout):
    started_checkout.run("./asaman --no-such-option", code=2)


def test_error_shows_non_ascii_path_unchanged_in_c_locale(started_checkout):
    started_checkout.run("LC_ALL=C LANG=C ./asaman -r fehlt-ü-✓.txt > /dev/null", "fehlt-ü-✓.txt", code=2)


def test_launcher_replaces_own_process_with_jvm(project):
    with project.start(["asaman", "verify", "-"], stdin=subprocess.PIPE) as process:
        wait_for(lambda: os.readlink(f"/proc/{process.pid}/exe").endswith("/bin/java"))


def test_launcher_reports_low_address_space_limit_as_single_error(project):
    project.run("ulimit -v 1000000; asaman --version > out", "Could not reserve enough space", ONE_ERROR, code=2)
    assert project.read("out") == ""


@pytest.mark.root
def test_launcher_reports_low_thread_limit(started_checkout):
    # This user ID has no other processes, so the limit is high enough for the launcher but too low for the JVM.
    started_checkout.run(f"{as_user(54321)} prlimit --nproc=4 env PATH=/usr/bin:/bin ./asaman --version > /dev/null", "Failed to start", code=2)


def test_launcher_reports_corrupted_jar_as_single_error(project):
    os.truncate(copy_checkout(project, built=True).find_one(".tools/app-*/asaman.jar"), 1000)
    project.run("./asaman --version > /dev/null", "Could not find or load main class", ONE_ERROR, code=2)


@pytest.mark.heavy
def test_launcher_rebuilds_after_source_change_and_shows_log_on_failure(project):
    # Replace asaman's sources with a single class, which compiles much faster.
    copy_checkout(project, built=True).run("rm -r src/main/{java,jte,proto}/*")
    source = 'package org.asaman.apps.cli; class Main { void main() { IO.println("the changed program"); } }\n'
    project.write({MAIN_JAVA: source, "src/main/proto/empty.proto": 'syntax = "proto3";\n'})
    project.run("./asaman --version > out", "building the program")
    assert project.read("out") == "the changed program\n"

    project.write({MAIN_JAVA: source + "no Java\n"})
    project.run("./asaman --version > out", "Main.java", re.compile(r"\n  log: .*/build\.log"), code=2)


@pytest.mark.root
def test_launcher_output_ends_with_error_when_jdk_download_fails(project):
    offline = copy_checkout(project).at(HOME=project, XDG_CACHE_HOME="", ASAMAN_CONDA_MIRROR=f"file://{project}/no-mirror")
    output = offline.run(f"{hide_java_prefix()} JAVA_HOME= ./asaman --version > /dev/null", code=2)
    assert re.search(r"(?m)^error: cannot download openjdk-.*\n  cause: .*\nhint: .*\n\Z", output)
