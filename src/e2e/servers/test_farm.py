"""Tests remote builds on a two-worker cluster, where each build action includes its own root file system."""

import re
import time
from pathlib import Path

import pytest
from harness.packages import example_pins, file_hashes
from harness.project import free_port, wait_for
from harness.scripted import scripted_sdist
from harness.small_root import create_small_rootfs

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.slow, pytest.mark.heavy]


@pytest.fixture
def farm_cli(project):
    """Yields a function that runs tools/farm/farm with the given arguments, and stops the cluster after the test."""

    def run_farm_command(arguments, *expected, **options):
        """Runs the farm script under setsid, so that the servers it starts keep running after the script exits."""
        return project.run(f'setsid --wait "$CHECKOUT/tools/farm/farm" --dir farm ${{PORT:+--port $PORT}} {arguments}', *expected, **options)

    yield run_farm_command
    run_farm_command("stop")


def wait_until_second_worker_is_busy(farm_cli, build_process):
    """Returns True as soon as worker 2 is busy, or False if the build ends first."""
    while build_process.poll() is None:
        if re.search(r"(?m)^worker-2: .*, busy", farm_cli("status")):
            return True
        time.sleep(1)  # Poll slowly, because each `farm status` starts about a hundred processes.
    return False


def test_cluster_builds_identical_wheels_despite_restarts_and_killed_worker(project, shared, farm_cli):
    farm_cli("install")
    root = create_small_rootfs(shared)
    project.env["PORT"] = free_port()
    farm_cli("start 2")
    farm_cli("start", "runs already", code=1)

    project.write({"requirements.txt": example_pins("six", "markupsafe") + example_pins("cffi", file="native/requirements.txt")})
    for number in range(5):  # These sleeping builds occupy the workers without using CPU time.
        project.write(scripted_sdist(f"slow{number}", "import time; time.sleep(4)"))
    build_command = f"asaman build requirements.txt *.tar.gz --root {root} --python /usr/bin/python3"
    local_build, remote_build = f"{build_command} -j 8", f"{build_command} --remote grpc://127.0.0.1:$PORT"

    project.run(f"{local_build} --sde 1500000000 -o here")
    assert len(file_hashes(project / "here")) == 8
    with project.start(f"{remote_build} --sde 1500000000 -o there --cache-dir second") as build_process:
        wait_for(lambda: build_process.poll() is not None or any(project.path.glob("there/*.whl")), seconds=900)
        assert wait_until_second_worker_is_busy(farm_cli, build_process)
        farm_cli("restart-server")
        if wait_until_second_worker_is_busy(farm_cli, build_process):
            farm_cli("restart-server")
        assert build_process.wait() == 0
    assert file_hashes(project / "there") == file_hashes(project / "here")
    farm_cli("status", re.compile(r"worker-1: .* [1-9]\d* actions"), re.compile(r"worker-2: .* [1-9]\d* actions"))

    # A different SOURCE_DATE_EPOCH (--sde) misses every cache, so the wheels are built again.
    project.run(f"{local_build} --sde 1400000000 -o earlier")
    with project.start(f"{remote_build} --sde 1400000000 -o killed --cache-dir second") as build_process:
        wait_for(lambda: build_process.poll() is not None or any(project.path.glob("killed/*.whl")))
        assert wait_until_second_worker_is_busy(farm_cli, build_process)
        farm_cli("kill-worker 2")
        assert build_process.wait() == 0
    assert file_hashes(project / "killed") == file_hashes(project / "earlier")
    assert len(file_hashes(project / "killed")) == 8
    farm_cli("start-worker 2")

    pids = re.findall(r": process (\d+),", farm_cli("status"))
    assert len(pids) == 7
    farm_cli("stop")
    assert not [pid for pid in pids if Path("/proc", pid).exists()]

    # After the cluster restarts, a client with an empty cache downloads all wheels and builds none.
    farm_cli("start 1")
    project.run(f"{remote_build} --sde 1500000000 -o last --cache-dir third --json last.json")
    assert project.read("last.json").count('"result" : "cached"') == 8
    assert file_hashes(project / "last") == file_hashes(project / "here")
