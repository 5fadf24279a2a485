"""Builds on a server whose workers have the Python and the compiler of this machine."""

import contextlib
import json
import re
import time
from pathlib import Path

import pytest
from harness.buildbox import HOST, build_server
from harness.packages import example_pins, file_hashes
from harness.project import free_port, wait_for
from harness.scripted import scripted_sdist

pytestmark = [pytest.mark.faketime, pytest.mark.heavy]
FIVE = "-r $INPUTS/four.txt -s $INPUTS/slow-1.0.tar.gz --python /usr/bin/python3"
TWO = "-r $INPUTS/two.txt --python /usr/bin/python3"


@pytest.fixture(scope="module", autouse=True)
def inputs(workspace):
    """Both lists have pure Python and C. The slow build shows the workspace in the list of processes."""
    two = example_pins("typing-extensions", "markupsafe")
    workspace.write({"two.txt": two, "four.txt": two + example_pins("six", "poetry-core")})
    workspace.write(scripted_sdist("slow", f"import subprocess; subprocess.run(['slow in {workspace}', '3'], executable='sleep', check=True)"))
    workspace.env["INPUTS"] = workspace


def build(machine, options):
    """A machine is a folder with a cache of its own."""
    machine.run(f"asaman {options} -o wheels --json result.json --store store")
    return machine


def results(machine):
    return re.findall(r'"result" : "(\w+)"', machine.read("result.json"))


@pytest.fixture(scope="module")
def server(shared, workspace):
    with build_server(shared, workspace.at("server"), *HOST) as address:
        yield address


@pytest.fixture(scope="module")
def here(workspace):
    return build(workspace.at("here"), FIVE)


@pytest.fixture(scope="module")
def there(workspace, server):
    return build(workspace.at("there"), f"{FIVE} --remote {server}")


def test_the_server_builds_the_same_wheels_and_pure_ones_by_the_same_actions(here, there):
    assert file_hashes(there / "wheels") == file_hashes(here / "wheels")
    for wheel in file_hashes(here / "wheels", "*-none-any.whl"):
        ours, theirs = (machine.read(f"wheels/{wheel}.build.json") for machine in (here, there))
        assert re.search(r'"action" : ".+"', ours)[0] in theirs
        assert json.loads(theirs)["run"]["sandbox"] == "remote"


def test_another_machine_gets_everything_and_builds_nothing(project, server, here, there):
    assert results(build(project, f"{FIVE} --remote {server}")) == ["cached"] * 5
    assert file_hashes(project / "wheels") == file_hashes(here / "wheels")


def test_a_remote_cache_gives_what_depends_on_no_toolchain(project, server, here, there):
    assert results(build(project, f"{FIVE} --remote-cache {server}")).count("cached") >= 4
    assert file_hashes(project / "wheels") == file_hashes(here / "wheels")


def test_what_is_built_here_is_shared_with_another_machine(project, server):
    giver, taker = (build(project.at(name), f"{TWO} --remote-cache {server} --sde 1500000000") for name in ("giver", "taker"))
    assert results(taker) == ["cached"] * 2
    assert file_hashes(taker / "wheels") == file_hashes(giver / "wheels")


def test_what_was_built_here_is_remembered(project, asaman, here):
    asaman(f"{FIVE} -o wheels --json result.json --store {here}/store")
    assert results(project) == ["cached"] * 5


def test_what_came_from_a_server_is_built_again_without_it(project, asaman, there):
    asaman(f"{TWO} -o wheels --json result.json --store {there}/store")
    assert results(project) == ["built"] * 2


def test_stress_makes_every_rebuild_on_the_server(project, asaman, server, here, there):
    asaman(f"stress {TWO} --store {here}/store --remote {server} --json verdict.json")
    assert project.read("verdict.json").count(f'"variation" : "on {server}"') == 2
    assert '"sha256" : ""' not in project.read("verdict.json")


def slow_build_runs(workspace):
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "cmdline").read_bytes().startswith(f"slow in {workspace}".encode()):
                return True
    return False


def test_a_server_may_be_killed_three_times_in_a_run_and_lose_everything_before_the_next(project, workspace, shared, here):
    port = free_port()
    with contextlib.ExitStack() as stack:
        with build_server(shared, project.at("server"), *HOST, port=port) as server:
            run = stack.enter_context(project.start(f"asaman {FIVE} -o wheels --store store --remote {server}"))
            wait_for(lambda: run.poll() is not None or slow_build_runs(workspace))
        for _ in range(2):
            with build_server(shared, project.at("server"), *HOST, port=port):
                time.sleep(3)  # too short for the slow build
                assert run.poll() is None
        with build_server(shared, project.at("server"), *HOST, port=port):
            assert run.wait() == 0
    assert file_hashes(project / "wheels") == file_hashes(here / "wheels")
    with build_server(shared, project.at("empty"), *HOST, port=port):
        later = build(project.at("later"), f"-s $INPUTS/slow-1.0.tar.gz --python /usr/bin/python3 --remote {server}")
    assert file_hashes(later / "wheels") == file_hashes(here / "wheels", "slow-*.whl")


def test_a_server_that_is_full_or_away_is_told_in_one_error(project, asaman, shared):
    with build_server(shared, project.at("server"), *HOST, "--quota-high=3M", "--reserved=0") as server:
        output = asaman(f"{FIVE} -o full --store first --remote {server}", re.compile(f"(?m)^error: {server}: "), code=1)
    assert "Exception" not in output and "\tat " not in output
    output = asaman(f"{FIVE} -o away --store second --remote {server}", code=1)
    assert len(re.findall(f"(?m)^error: {server}: the server does not answer", output)) == 1
    assert not (project / "away").exists()
