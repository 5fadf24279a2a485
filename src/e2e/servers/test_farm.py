"""Tests remote builds on a cluster with two workers. asaman uploads a root file system for the builds."""

import re
import time
from pathlib import Path

import pytest
from harness.packages import example_pins, file_hashes
from harness.project import free_port, wait_for
from harness.scripted import scripted_sdist
from harness.small_root import create_small_rootfs

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.slow, pytest.mark.heavy, pytest.mark.empty_cache]


@pytest.fixture
def build_cluster_cli(project):
    """Yields a function that runs tools/farm/farm, the script that manages a local build cluster. Stops the cluster after the test."""

    def run_build_cluster_command(arguments, *expected, **options):
        """Runs the script that manages the build cluster. Uses setsid, so that the servers it starts keep running after the script exits."""
        return project.run(f'setsid --wait "$CHECKOUT/tools/farm/farm" --dir farm ${{PORT:+--port $PORT}} {arguments}', *expected, **options)

    yield run_build_cluster_command
    run_build_cluster_command("stop")


def wait_until_second_worker_is_busy(build_cluster_cli, build_process):
    """Returns True as soon as the build cluster's second worker is busy, or False if `build_process` exits first."""
    while build_process.poll() is None:
        if re.search(r"(?m)^worker-2: .*, busy", build_cluster_cli("status")):
            return True
        time.sleep(1)  # Poll only once a second, because each status query starts about a hundred processes.
    return False


def test_cluster_builds_same_wheels_as_local_build_even_if_server_restarts_or_worker_dies(project, shared, build_cluster_cli):
    build_cluster_cli("install")
    root = create_small_rootfs(shared)
    project.env["PORT"] = free_port()
    build_cluster_cli("start 2")
    build_cluster_cli("start", "runs already", code=1)

    project.write({"requirements.txt": example_pins("six", "markupsafe") + example_pins("cffi", file="native/requirements.txt")})
    # Add five packages whose builds only sleep, to keep the cluster's workers busy without using CPU time.
    for number in range(5):
        project.write(scripted_sdist(f"slow{number}", "import time; time.sleep(4)"))
    build_command = f"asaman build requirements.txt *.tar.gz --root {root} --python /usr/bin/python3"
    local_build, remote_build = f"{build_command} -j 8", f"{build_command} --remote grpc://127.0.0.1:$PORT"

    project.run(f"{local_build} --source-date-epoch 1500000000 -o here")
    assert len(file_hashes(project / "here")) == 8
    with project.start(f"{remote_build} --source-date-epoch 1500000000 -o there --cache-dir second") as build_process:
        wait_for(lambda: build_process.poll() is not None or any(project.path.glob("there/*.whl")), seconds=900)
        assert wait_until_second_worker_is_busy(build_cluster_cli, build_process)
        build_cluster_cli("restart-server")
        if wait_until_second_worker_is_busy(build_cluster_cli, build_process):
            build_cluster_cli("restart-server")
        assert build_process.wait() == 0
    assert file_hashes(project / "there") == file_hashes(project / "here")
    build_cluster_cli("status", re.compile(r"worker-1: .* [1-9]\d* actions"), re.compile(r"worker-2: .* [1-9]\d* actions"))

    # Change SOURCE_DATE_EPOCH, so that no cached wheel matches and every wheel is built again.
    project.run(f"{local_build} --source-date-epoch 1400000000 -o earlier")
    with project.start(f"{remote_build} --source-date-epoch 1400000000 -o killed --cache-dir second") as build_process:
        wait_for(lambda: build_process.poll() is not None or any(project.path.glob("killed/*.whl")))
        assert wait_until_second_worker_is_busy(build_cluster_cli, build_process)
        build_cluster_cli("kill-worker 2")
        assert build_process.wait() == 0
    assert file_hashes(project / "killed") == file_hashes(project / "earlier")
    assert len(file_hashes(project / "killed")) == 8
    build_cluster_cli("start-worker 2")

    pids = re.findall(r": process (\d+),", build_cluster_cli("status"))
    assert len(pids) == 7
    build_cluster_cli("stop")
    assert not [pid for pid in pids if Path("/proc", pid).exists()]

    # After the cluster restarts, a client with an empty cache downloads all wheels and builds none.
    build_cluster_cli("start 1")
    project.run(f"{remote_build} --source-date-epoch 1500000000 -o last --cache-dir third --json last.json")
    assert project.read("last.json").count('"result" : "cached"') == 8
    assert file_hashes(project / "last") == file_hashes(project / "here")
