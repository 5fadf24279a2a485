"""Builds on a cluster of two workers, in a root that travels with each action."""

import re
import time
from pathlib import Path

import pytest
from harness.packages import example_pins, file_hashes
from harness.project import free_port, wait_for
from harness.scripted import scripted_sdist
from harness.small_root import small_root

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.slow, pytest.mark.heavy]


@pytest.fixture
def farm(project):
    def run(line, *expected, **options):
        """With setsid, what the command starts outlives it."""
        return project.run(f'setsid --wait "$CHECKOUT/tools/farm/farm" --dir farm ${{PORT:+--port $PORT}} {line}', *expected, **options)

    yield run
    run("stop")


def second_worker_gets_busy(farm, build):
    while build.poll() is None:
        if re.search(r"(?m)^worker-2: .*, busy", farm("status")):
            return True
        time.sleep(1)  # a status starts a hundred processes
    return False


def test_a_cluster_gives_the_same_wheels_through_kills_and_restarts(project, shared, farm):
    farm("install")
    root = small_root(shared)
    project.env["PORT"] = free_port()
    farm("start 2")
    farm("start", "runs already", code=1)

    project.write({"requirements.txt": example_pins("six", "markupsafe") + example_pins("cffi", file="native/requirements.txt")})
    for number in range(5):  # these keep the workers busy, and the processors free
        project.write(scripted_sdist(f"slow{number}", "import time; time.sleep(4)"))
    build = f"asaman build requirements.txt *.tar.gz --root {root} --python /usr/bin/python3"
    here, there = f"{build} -j 8", f"{build} --remote grpc://127.0.0.1:$PORT"

    project.run(f"{here} --sde 1500000000 -o here")
    assert len(file_hashes(project / "here")) == 8
    with project.start(f"{there} --sde 1500000000 -o there --cache-dir second") as run:
        wait_for(lambda: run.poll() is not None or any(project.path.glob("there/*.whl")), seconds=900)
        assert second_worker_gets_busy(farm, run)
        farm("restart-server")
        if second_worker_gets_busy(farm, run):
            farm("restart-server")
        assert run.wait() == 0
    assert file_hashes(project / "there") == file_hashes(project / "here")
    farm("status", re.compile(r"worker-1: .* [1-9]\d* actions"), re.compile(r"worker-2: .* [1-9]\d* actions"))

    # With another time, no cache has the wheels.
    project.run(f"{here} --sde 1400000000 -o earlier")
    with project.start(f"{there} --sde 1400000000 -o killed --cache-dir second") as run:
        wait_for(lambda: run.poll() is not None or any(project.path.glob("killed/*.whl")))
        assert second_worker_gets_busy(farm, run)
        farm("kill-worker 2")
        assert run.wait() == 0
    assert file_hashes(project / "killed") == file_hashes(project / "earlier")
    assert len(file_hashes(project / "killed")) == 8
    farm("start-worker 2")

    processes = re.findall(r": process (\d+),", farm("status"))
    assert len(processes) == 7
    farm("stop")
    assert not [process for process in processes if Path("/proc", process).exists()]

    # After another start, a third machine gets everything and builds nothing.
    farm("start 1")
    project.run(f"{there} --sde 1500000000 -o last --cache-dir third --json last.json")
    assert project.read("last.json").count('"result" : "cached"') == 8
    assert file_hashes(project / "last") == file_hashes(project / "here")
