"""The launcher of a checkout: the first start, those after it, and what can be in their way."""

import os
import re
import subprocess

import pytest
from harness.checkouts import copy_checkout
from harness.project import ONE_ERROR, as_user, wait_for
from installation.installations import without_java

HEAVY = {"checkout"}
MAIN = "src/main/java/org/asaman/apps/cli/Main.java"


@pytest.fixture(scope="module")
def caller(workspace):
    """A folder in which somebody has put Python modules. $COPY is a copy of the checkout."""
    caller = workspace.at("caller", COPY=copy_checkout(workspace.at("a ✓ chéckout")))
    modules = ("pip", "zipfile", "venv", "socket", "subprocess", "asaman")
    return caller.write({f"{module}/__init__.py": f"open('{caller}/imported', 'w')" for module in modules})


@pytest.fixture(scope="module")
def checkout(caller):
    """That copy after two first starts at once, which follow one that was killed."""
    checkout = caller.at(caller.env["COPY"])
    with caller.start('"$COPY/asaman" --version'):
        wait_for((checkout / ".tools/new/source/src").is_dir)
    with caller.start('"$COPY/asaman" --version > one.out 2> one.err') as one:
        caller.write({"other.err": caller.run('"$COPY/asaman" --version > other.out')})
        assert one.wait() == 0, caller.read("one.err")
    return checkout


@pytest.fixture
def starts_quietly(checkout, caller, project):
    """The command prints the version of the first start, and nothing on standard error."""

    def check(line):
        assert project.at(COPY=checkout).run(f"{line} --version > out") == ""
        assert project.read("out") == caller.read("one.out")

    return check


def test_two_first_starts_print_the_version_alone(checkout, caller):
    assert re.fullmatch(r".*\d.*\n", caller.read("one.out"))
    assert caller.read("one.out") == caller.read("other.out")


@pytest.mark.parametrize("work", ["building the program for its first run", "downloading uv for the first run"])
def test_only_one_of_two_first_starts_does_the_work(checkout, caller, work):
    assert len(re.findall(f"(?m)^asaman: {work}", caller.read("one.err") + caller.read("other.err"))) == 1


def test_nobody_else_can_hold_the_lock(checkout):
    assert (checkout / ".tools/lock").stat().st_mode & 0o777 == 0o600


def test_the_pinned_uv_is_there_and_runs(checkout):
    checkout.run(".tools/uv-*/uv --version", re.search(r"(?m)^uv==(\S+)", checkout.read("tools/requirements.in"))[1])


def test_no_python_module_of_the_current_folder_is_imported(checkout, caller):
    caller.run(["sh", "-c", '. "$COPY/tools/buildbox.sh" && free_port'])
    caller.run('PYTHONPATH=. "$COPY/asaman" --version')
    assert not (caller / "imported").exists()


LATER_STARTS = {
    "plain": '"$COPY/asaman"',
    "without a network": 'unshare -rn "$COPY/asaman"',
    "by another user": f'{as_user()} "$COPY/asaman"',
    "of a read-only copy with new file times": f'cp -R "$COPY" copied; chmod -R a-w copied; {as_user()} copied/asaman',
    "by a link to a link": 'mkdir elsewhere; ln -s "$COPY/asaman" link; ln -s ../link elsewhere/again; elsewhere/again',
    "by a link on PATH": 'mkdir bin; ln -s "$COPY/asaman" bin; PATH="$PWD/bin:$PATH" asaman',
    "with Java options": 'JAVA_TOOL_OPTIONS=-Dx=y JDK_JAVA_OPTIONS=-Dx=y _JAVA_OPTIONS=-Dx=y "$COPY/asaman"',
    "after a source was touched": f'touch "$COPY/{MAIN}"; "$COPY/asaman"',
}


@pytest.mark.parametrize("how", LATER_STARTS)
def test_a_later_start_says_nothing_of_its_own(starts_quietly, how):
    starts_quietly(LATER_STARTS[how])


def test_a_later_start_needs_no_home_cache_index_or_java_home(starts_quietly, index):
    starts_quietly('HOME=/nonexistent XDG_CACHE_HOME=/nonexistent JAVA_HOME=/nonexistent PATH=/usr/bin:/bin "$COPY/asaman"')
    assert not index.request_counts


def test_asaman_generate_names_itself(checkout):
    checkout.run("./asaman-generate --help 2> /dev/null", "asaman-generate")


def test_the_exit_code_is_that_of_the_program(checkout):
    checkout.run("./asaman --no-such-option", code=2)


def test_a_path_that_is_no_ascii_is_named_as_it_is_in_the_c_locale(checkout):
    checkout.run("LC_ALL=C LANG=C ./asaman -r fehlt-ü-✓.txt > /dev/null", "fehlt-ü-✓.txt", code=2)


def test_the_launcher_becomes_the_jvm(project):
    with project.start(["asaman", "verify", "-"], stdin=subprocess.PIPE) as waiting:
        wait_for(lambda: os.readlink(f"/proc/{waiting.pid}/exe").endswith("/bin/java"))


def test_one_error_says_that_the_address_space_is_too_small(project):
    project.run("ulimit -v 1000000; asaman --version > out", "Could not reserve enough space", ONE_ERROR, code=2)
    assert project.read("out") == ""


@pytest.mark.root
def test_it_says_that_there_are_too_few_threads(checkout):
    # A user without other processes, so that the launcher starts and the JVM does not.
    checkout.run(f"{as_user(54321)} prlimit --nproc=4 env PATH=/usr/bin:/bin ./asaman --version > /dev/null", "Failed to start", code=2)


def test_one_error_says_that_the_program_is_damaged(project):
    os.truncate(copy_checkout(project, built=True).find_one(".tools/app-*/asaman.jar"), 1000)
    project.run("./asaman --version > /dev/null", "Could not find or load main class", ONE_ERROR, code=2)


@pytest.mark.heavy
def test_a_changed_source_is_built_again_and_a_failure_shows_the_log(project):
    # A program of one class compiles much sooner.
    copy_checkout(project, built=True).run("rm -r src/main/{java,jte,proto}/*")
    source = 'package org.asaman.apps.cli; class Main { void main() { IO.println("the changed program"); } }\n'
    project.write({MAIN: source, "src/main/proto/empty.proto": 'syntax = "proto3";\n'})
    project.run("./asaman --version > out", "building the program")
    assert project.read("out") == "the changed program\n"

    project.write({MAIN: source + "no Java\n"})
    project.run("./asaman --version > out", "Main.java", re.compile(r"\n  log: .*/build\.log"), code=2)


@pytest.mark.root
def test_the_last_message_says_that_there_is_no_java_to_download(project):
    offline = copy_checkout(project).at(HOME=project, XDG_CACHE_HOME="", ASAMAN_CONDA_MIRROR=f"file://{project}/no-mirror")
    said = offline.run(f"{without_java()} JAVA_HOME= ./asaman --version > /dev/null", code=2)
    assert re.search(r"(?m)^error: cannot download openjdk-.*\n  cause: .*\nhint: .*\n\Z", said)
