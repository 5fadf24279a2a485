"""Tests interrupted runs and concurrent runs that share a cache.

By default, three builds are interrupted, each with a different signal. With the option --long, 200 larger builds are interrupted.
"""

import contextlib
import os
import random
import signal
import time
import zipfile
from pathlib import Path

import pytest
from harness import packages, seed
from harness.project import wait_for

# These tests measure a build's duration to choose when to interrupt the next build, so both builds must start the same way.
# The cold_jvm marker starts a new JVM for every asaman command.
pytestmark = [pytest.mark.cold_jvm, pytest.mark.empty_cache]
PACKAGE_NAMES = ("six", "idna", "zipp", "markupsafe")
# These two have different build backends, and markupsafe's build starts a compiler.
SHORT_RUN_PACKAGE_NAMES = ("idna", "markupsafe")
PINS = packages.example_pins(*PACKAGE_NAMES)
BUILD_ARGUMENTS = "-r requirements.txt -o wheels"
SIGNALS = ("SIGKILL", "SIGINT", "SIGTERM")


def pytest_generate_tests(metafunc):
    if "signal_name" in metafunc.fixturenames:
        names = [SIGNALS[number % 3] for number in range(200 if metafunc.config.option.long else 3)]
        # The JVM handles SIGTERM as it handles SIGINT.
        metafunc.parametrize("signal_name", [pytest.param(name, marks=[pytest.mark.heavy] * (name == "SIGTERM")) for name in names])


def start_asaman_in_background(directory, command):
    """Starts asaman in the background. Resets its signal handlers, because a shell script's background jobs otherwise ignore SIGINT."""
    return directory.start(f"exec env --default-signal asaman {command} --cache-dir {directory}/store")


def run_uninterrupted_build(directory):
    """Runs an uninterrupted build, and returns the hashes of the wheels."""
    directory.run(f"asaman {BUILD_ARGUMENTS} --cache-dir store")
    return packages.built_wheel_hashes(directory)


def find_leftover_mounts_and_processes(directory):
    """Returns the mounts under `directory`, and the processes whose command line, environment or working directory mentions it."""
    entries = Path("/proc/mounts").read_bytes().splitlines()
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # The process may have exited since /proc was listed.
            entries.append((process / "cmdline").read_bytes() + (process / "environ").read_bytes() + bytes((process / "cwd").readlink()))
    return [entry[:200] for entry in entries if os.fsencode(directory) in entry]


@pytest.fixture(scope="module")
def package_names(pytestconfig):
    return PACKAGE_NAMES if pytestconfig.option.long else SHORT_RUN_PACKAGE_NAMES


@pytest.fixture
def project(project, package_names):
    return project.write({"requirements.txt": packages.example_pins(*package_names)})


@pytest.fixture(scope="module")
def uninterrupted_build_result(workspace, package_names):
    """Returns the wheel hashes of an uninterrupted build, and its duration in seconds."""
    directory, start_time = workspace.at("undisturbed").write({"requirements.txt": packages.example_pins(*package_names)}), time.monotonic()
    wheel_hashes = run_uninterrupted_build(directory)
    assert len(wheel_hashes) == len(package_names)
    for name in wheel_hashes:
        with zipfile.ZipFile(directory / "wheels" / name) as archive:
            assert archive.testzip() is None
    return wheel_hashes, time.monotonic() - start_time


def test_interrupted_build_leaves_no_partial_wheel(project, uninterrupted_build_result, signal_name, request):
    """The test sends SIGKILL to the asaman process alone, but SIGINT and SIGTERM to its whole process group, as a terminal would."""
    expected, seconds = uninterrupted_build_result
    delay = random.Random(seed() + request.node.name).uniform(0.1, 1) * seconds
    print(f"interrupting after {delay:.1f} of {seconds:.1f} seconds")
    with start_asaman_in_background(project, BUILD_ARGUMENTS) as process:
        time.sleep(delay)
        (os.kill if signal_name == "SIGKILL" else os.killpg)(process.pid, signal.Signals[signal_name])
        process.wait()
        assert packages.built_wheel_hashes(project).items() <= expected.items()
        with contextlib.suppress(AssertionError):  # Ignore a timeout here, because the assertion below gives a better message.
            wait_for(lambda: not find_leftover_mounts_and_processes(project), 10)
        assert find_leftover_mounts_and_processes(project) == []
    assert run_uninterrupted_build(project) == expected
    assert list((project / "store/tmp").iterdir()) == []
    project.run("rm -rf store")


def test_concurrent_builds_can_share_cache_and_output_directory(project, uninterrupted_build_result):
    expected, _ = uninterrupted_build_result
    with start_asaman_in_background(project, BUILD_ARGUMENTS) as first, start_asaman_in_background(project, BUILD_ARGUMENTS) as second:
        assert (first.wait(), second.wait()) == (0, 0)
    assert packages.built_wheel_hashes(project) == expected


@pytest.mark.heavy
@pytest.mark.faketime
def test_different_commands_can_run_concurrently_on_one_cache(project):
    project.write({"requirements.txt": PINS, "1.in": PINS, "2.in": PINS})
    commands = ["verify six==1.16.0 zipp==3.21.0 --recipes recipes", "lock 1.in", "stress -r 1.in", BUILD_ARGUMENTS, "lock 2.in", "verify idna==3.10",
             "cache --unused 0", BUILD_ARGUMENTS, "cache --repair"]
    with contextlib.ExitStack() as stack:
        running = []
        for command in commands:
            running.append((command, stack.enter_context(start_asaman_in_background(project, command))))
            time.sleep(1)  # Stagger the starts, so that each command begins while the earlier ones are busy.
        assert [(command, process.returncode) for command, process in running if process.wait() != 0] == []
