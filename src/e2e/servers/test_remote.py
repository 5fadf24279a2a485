"""Tests that asaman can build and cache wheels on a build server. The server uses this machine's Python and compiler."""

import contextlib
import json
import re
import time
from pathlib import Path

import pytest
from harness.buildbox import HOST_MOUNT_OPTIONS, run_build_server
from harness.packages import example_pins, file_hashes
from harness.project import free_port, wait_for
from harness.scripted import scripted_sdist

pytestmark = [pytest.mark.faketime, pytest.mark.heavy, pytest.mark.empty_cache]
FIVE_PACKAGES = "-r $INPUTS/four.txt -s $INPUTS/slow-1.0.tar.gz --python /usr/bin/python3"
TWO_PACKAGES = "-r $INPUTS/two.txt --python /usr/bin/python3"


@pytest.fixture(scope="module", autouse=True)
def packages_to_build(workspace):
    """Writes an sdist whose build sleeps for three seconds, and two requirements files that each mix pure Python and C packages.

    The sleeping process has the test's directory in its name, so that a test can find it in /proc and know that the build is running.
    """
    two_pins = example_pins("typing-extensions", "markupsafe")
    workspace.write({"two.txt": two_pins, "four.txt": two_pins + example_pins("six", "poetry-core")})
    workspace.write(scripted_sdist("slow", f"import subprocess; subprocess.run(['slow in {workspace}', '3'], executable='sleep', check=True)"))
    workspace.env["INPUTS"] = workspace


def build_wheels(machine, options):
    """Runs asaman with `options` in the directory `machine`, and returns that directory.

    The cache is inside the directory, so each directory simulates a separate machine.
    """
    machine.run(f"asaman {options} -o wheels --json result.json --cache-dir store")
    return machine


def read_status_of_each_package_build(machine):
    return re.findall(r'"result" : "(\w+)"', machine.read("result.json"))


@pytest.fixture(scope="module")
def build_server_url(shared, workspace):
    with run_build_server(shared, workspace.at("server"), *HOST_MOUNT_OPTIONS) as address:
        yield address


@pytest.fixture(scope="module")
def local_build_dir(workspace):
    return build_wheels(workspace.at("here"), FIVE_PACKAGES)


@pytest.fixture(scope="module")
def remote_build_dir(workspace, build_server_url):
    return build_wheels(workspace.at("there"), f"{FIVE_PACKAGES} --remote {build_server_url}")


def test_remote_build_produces_same_wheels_as_local_build(local_build_dir, remote_build_dir):
    assert file_hashes(remote_build_dir / "wheels") == file_hashes(local_build_dir / "wheels")
    for wheel in file_hashes(local_build_dir / "wheels", "*-none-any.whl"):
        local_record, remote_record = (machine.read(f"wheels/{wheel}.build.json") for machine in (local_build_dir, remote_build_dir))
        assert re.search(r'"action" : ".+"', local_record)[0] in remote_record
        assert json.loads(remote_record)["run"]["sandbox"] == "remote"


def test_second_client_gets_all_wheels_from_build_server_cache(project, build_server_url, local_build_dir, remote_build_dir):
    assert read_status_of_each_package_build(build_wheels(project, f"{FIVE_PACKAGES} --remote {build_server_url}")) == ["cached"] * 5
    assert file_hashes(project / "wheels") == file_hashes(local_build_dir / "wheels")


def test_local_build_gets_remotely_built_pure_python_wheels_from_remote_cache(project, build_server_url, local_build_dir, remote_build_dir):
    assert read_status_of_each_package_build(build_wheels(project, f"{FIVE_PACKAGES} --remote-cache {build_server_url}")).count("cached") >= 4
    assert file_hashes(project / "wheels") == file_hashes(local_build_dir / "wheels")


def test_second_machine_gets_locally_built_wheels_from_remote_cache(project, build_server_url):
    uploader, downloader = (
        build_wheels(project.at(name), f"{TWO_PACKAGES} --remote-cache {build_server_url} --source-date-epoch 1500000000")
        for name in ("giver", "taker")
    )
    assert read_status_of_each_package_build(downloader) == ["cached"] * 2
    assert file_hashes(downloader / "wheels") == file_hashes(uploader / "wheels")


def test_repeated_local_build_uses_local_cache(project, asaman, local_build_dir):
    asaman(f"{FIVE_PACKAGES} -o wheels --json result.json --cache-dir {local_build_dir}/store")
    assert read_status_of_each_package_build(project) == ["cached"] * 5


def test_local_build_does_not_reuse_remotely_built_wheels(project, asaman, remote_build_dir):
    asaman(f"{TWO_PACKAGES} -o wheels --json result.json --cache-dir {remote_build_dir}/store")
    assert read_status_of_each_package_build(project) == ["built"] * 2


def test_stress_command_rebuilds_each_package_on_remote_server(project, asaman, build_server_url, local_build_dir, remote_build_dir):
    asaman(f"stress {TWO_PACKAGES} --cache-dir {local_build_dir}/store --remote {build_server_url} --json verdict.json")
    assert project.read("verdict.json").count(f'"variation" : "on {build_server_url}"') == 2
    assert '"sha256" : ""' not in project.read("verdict.json")


def is_slow_build_running(workspace):
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "cmdline").read_bytes().startswith(f"slow in {workspace}".encode()):
                return True
    return False


def test_remote_build_succeeds_after_server_is_killed_or_loses_its_data(project, workspace, shared, local_build_dir):
    port = free_port()
    with contextlib.ExitStack() as stack:
        with run_build_server(shared, project.at("server"), *HOST_MOUNT_OPTIONS, port=port) as build_server_url:
            build_process = stack.enter_context(project.start(f"asaman {FIVE_PACKAGES} -o wheels --cache-dir store --remote {build_server_url}"))
            wait_for(lambda: build_process.poll() is not None or is_slow_build_running(workspace))
        for _ in range(2):
            with run_build_server(shared, project.at("server"), *HOST_MOUNT_OPTIONS, port=port):
                time.sleep(3)  # The server is killed after this short wait, before the build can finish.
                assert build_process.poll() is None
        with run_build_server(shared, project.at("server"), *HOST_MOUNT_OPTIONS, port=port):
            assert build_process.wait() == 0
    assert file_hashes(project / "wheels") == file_hashes(local_build_dir / "wheels")
    with run_build_server(shared, project.at("empty"), *HOST_MOUNT_OPTIONS, port=port):
        later_build = build_wheels(project.at("later"), f"-s $INPUTS/slow-1.0.tar.gz --python /usr/bin/python3 --remote {build_server_url}")
    assert file_hashes(later_build / "wheels") == file_hashes(local_build_dir / "wheels", "slow-*.whl")


def test_reports_clear_error_when_build_server_is_full_or_unreachable(project, asaman, shared):
    with run_build_server(shared, project.at("server"), *HOST_MOUNT_OPTIONS, "--quota-high=3M", "--reserved=0") as build_server_url:
        server_error = re.compile(f"(?m)^error: {build_server_url}: ")
        output = asaman(f"{FIVE_PACKAGES} -o full --cache-dir first --remote {build_server_url}", server_error, code=1)
    assert "Exception" not in output and "\tat " not in output
    output = asaman(f"{FIVE_PACKAGES} -o away --cache-dir second --remote {build_server_url}", code=1)
    assert len(re.findall(f"(?m)^error: {build_server_url}: the server does not answer", output)) == 1
    assert not (project / "away").exists()
