"""Runs that are killed, and runs that share a cache.

With --long, 200 runs are interrupted.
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

pytestmark = pytest.mark.heavy

PROJECTS = ("six", "idna", "zipp", "markupsafe")
PINS = packages.example_pins(*PROJECTS)
BUILD = "-r requirements.txt -o wheels"
SIGNALS = ("SIGKILL", "SIGINT", "SIGTERM")


def pytest_generate_tests(metafunc):
    if "how" in metafunc.fixturenames:
        metafunc.parametrize("how", [SIGNALS[number % 3] for number in range(200 if metafunc.config.option.long else 3)])


def start(place, line):
    """A job in the background of a script would ignore SIGINT."""
    return place.start(f"exec env --default-signal asaman {line} --store {place}/store")


def finish(place):
    place.run(f"asaman {BUILD} --store store")
    return packages.built_wheel_hashes(place)


def living(place):
    """The mounts of a folder, and the processes that work in it or were started for it."""
    found = Path("/proc/mounts").read_bytes().splitlines()
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            found.append((process / "cmdline").read_bytes() + (process / "environ").read_bytes() + bytes((process / "cwd").readlink()))
    return [words[:200] for words in found if os.fsencode(place) in words]


@pytest.fixture
def project(project):
    return project.write({"requirements.txt": PINS})


@pytest.fixture(scope="module")
def undisturbed(workspace):
    """The wheels of a run, and its seconds."""
    place, begun = workspace.at("undisturbed").write({"requirements.txt": PINS}), time.monotonic()
    made = finish(place)
    assert len(made) == len(PROJECTS)
    for name in made:
        with zipfile.ZipFile(place / "wheels" / name) as archive:
            assert archive.testzip() is None
    return made, time.monotonic() - begun


def test_an_interrupted_run_leaves_only_whole_wheels_and_the_next_one_completes(project, undisturbed, how, request):
    """kill -9 hits the program alone. The other signals go to its whole group, as from a terminal."""
    expected, seconds = undisturbed
    moment = random.Random(seed() + request.node.name).uniform(0.1, 1) * seconds
    print(f"E2E_SEED={seed()}: after {moment:.1f} of {seconds:.1f} seconds")
    with start(project, BUILD) as process:
        time.sleep(moment)
        (os.kill if how == "SIGKILL" else os.killpg)(process.pid, signal.Signals[how])
        process.wait()
        assert packages.built_wheel_hashes(project).items() <= expected.items()
        with contextlib.suppress(AssertionError):  # the next assertion names them
            wait_for(lambda: not living(project), 10)
        assert living(project) == []
    assert finish(project) == expected
    assert list((project / "store/tmp").iterdir()) == []
    project.run("rm -rf store")


def test_two_runs_at_once_share_a_cache_and_an_output_folder(project, undisturbed):
    expected, _ = undisturbed
    with start(project, BUILD) as first, start(project, BUILD) as second:
        assert (first.wait(), second.wait()) == (0, 0)
    assert packages.built_wheel_hashes(project) == expected


@pytest.mark.faketime
def test_commands_of_every_kind_run_at_once_on_one_cache(project):
    project.write({"1.in": PINS, "2.in": PINS})
    lines = ["verify six==1.16.0 zipp==3.21.0 --recipes recipes", "lock 1.in", "stress -r 1.in", BUILD, "lock 2.in", "verify idna==3.10",
             "cache --unused 0", BUILD, "cache --repair"]
    with contextlib.ExitStack() as stack:
        running = []
        for line in lines:
            running.append((line, stack.enter_context(start(project, line))))
            time.sleep(1)  # so that each meets the earlier ones at their work
        assert [(line, process.returncode) for line, process in running if process.wait() != 0] == []
