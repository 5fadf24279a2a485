"""A project that a release synced for two platforms, with its wheels outside git, keeps its lock and its wheels.

`plain` is pure and in the group dev. `fast` has C. `mixed` has its own pure wheel on x86-64, and its published one on Arm.
A later version may rewrite the verified file, or warn about it. It may not refuse that file, or lose one of its hashes.
"""

import re
import shutil

import pytest
from harness.index import Index
from harness.packages import hashes
from resilience.releases import SAMPLES, UNCHANGED, index_of

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# An empty cache has no wheel that could stand in for one of the wheelhouse.
FETCH = "sync --locked --no-build --cache-dir ../empty"
PROOF = "4 of 4 wheels match", "as published: 1 of 1"


@pytest.fixture
def wheelhouse():
    """The index that `wheels-from` names. It is empty until a test uploads the wheels."""
    with Index() as server:
        yield server


@pytest.fixture(autouse=True, params=sorted(SAMPLES.glob("*/platforms")), ids=lambda folder: folder.parent.name)
def sample(project, wheelhouse, request):
    """The project is a fresh clone, with the addresses of this run's index and wheelhouse."""
    with index_of(request.param / "index") as index:
        address = "http://127.0.0.1:[0-9]+"
        project.run(f"cp -r '{request.param}'/project/. .; sed -Ei 's|{address}|{index.root}|' *.toml uv.lock")
        project.run(f"sed -Ei '/^wheels-from/s|{address}|{wheelhouse.root}|' pyproject.toml")
        project.commit()
        yield request.param


@pytest.fixture
def upload(sample, wheelhouse):
    wheelhouse.publish({file.name: file.read_bytes() for file in sample.glob("wheels/*.whl")})


@pytest.fixture
def wheels_folder(project, sample):
    """The project has the wheels and the build records that the release left on the machine that built them."""
    shutil.copytree(sample / "wheels", project / "wheels")


def listed(text):
    return set(re.findall(r"\b[0-9a-f]{64}\b", text))


def test_its_wheels_are_fetched_from_the_wheelhouse(project, asaman, sample, upload):
    asaman(FETCH, "5 wheels for Python 3.11 on linux-x86_64 and linux-aarch64: 5 fetched")
    assert hashes(project / "wheels") == hashes(sample / "wheels")
    project.run(f".venv/bin/python -c 'import fast, mixed, plain'; {UNCHANGED}")
    assert "Tag: py3-none-any" in project.read(".venv/lib/*/site-packages/mixed-1.0.dist-info/WHEEL")


@pytest.mark.heavy
def test_its_notes_name_the_wheels_for_a_place_that_lists_none(asaman, sample):
    """088a57c9 wrote no note for the own wheel of `mixed`, so a run may fail for lack of that one."""
    with Index(folder=sample) as place:
        output = asaman(f"{FETCH} --no-install --wheels-from {place.root}/wheels", code=(0, 1))
    assert {f"/wheels/{name}" for name in hashes(sample / "wheels") if not name.startswith("mixed")} <= set(place.asked)
    assert not re.search("(fast|plain)==", output)


def test_a_plain_sync_keeps_the_lock_and_every_hash(project, asaman, sample, wheels_folder):
    asaman("sync --no-install", "5 kept")
    project.run("git diff --exit-code -- . ':!verified-uv.txt'")
    assert hashes(project / "wheels") == hashes(sample / "wheels")
    assert listed(project.read("verified-uv.txt")) == set(hashes(sample / "wheels").values())
    asaman("sync --locked --no-install", "5 kept")


@pytest.mark.heavy
def test_its_list_of_installed_packages_lets_sync_remove_one(project, sample, wheels_folder):
    """Outside the project's folder, sync removes only what that list names."""
    team = project.at(UV_PROJECT_ENVIRONMENT=project.path.with_name("environment"))
    team.run(f"uv venv --python 3.11 ../environment; tar --no-same-owner -xf '{sample}/site-packages.tar.gz' -C ../environment/lib/python3.11")
    shutil.copy(sample / "asaman-installed.json", project / "../environment")
    team.run("asaman sync --locked --no-dev", "- plain==1.0")
    team.run("../environment/bin/python -c 'import fast, mixed, plain'", "No module named 'plain'", code=1)


@pytest.mark.heavy
def test_its_lock_gives_the_same_wheels_without_a_wheelhouse(project, asaman, sample):
    """While the settings name a place, even an empty one, sync takes from the cache whatever has a listed hash."""
    project.run("sed -i /^wheels-from/d pyproject.toml")
    project.commit()
    assert "fetched" not in asaman("sync --locked --no-install")
    assert hashes(project / "wheels") == hashes(sample / "wheels")
    project.run(UNCHANGED)


def test_its_hashes_are_proved_without_the_wheels_folder(project, asaman):
    asaman("verify wheels", *PROOF)
    project.run(UNCHANGED)


@pytest.mark.heavy
def test_its_wheels_folder_is_proved(project, asaman, wheels_folder):
    asaman("verify wheels", *PROOF)
    project.run(UNCHANGED)


@pytest.mark.heavy
def test_its_pylock_file_keeps_every_hash_when_it_is_written_again(project, sample, wheels_folder):
    """That of 088a57c9 lacks the published wheel for Arm, so a later version may add a hash."""
    shutil.copy(sample / "pylock.verified.toml", project)
    project.run("asaman-generate --format pylock")
    old, new = (listed((folder / "pylock.verified.toml").read_text()) for folder in (sample, project))
    assert old <= new <= set(hashes(sample / "wheels").values())
