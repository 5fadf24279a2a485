"""A project that a release synced for two platforms, with its wheels outside git, keeps its lock and its wheels.

`plain` is pure and in the group dev. `fast` has C. `mixed` has its own pure wheel on x86-64, and its published one on Arm.
088a57c9 listed the hashes of both platforms on one line. That file still passes, with a warning, and a sync rewrites it.
"""

import random
import re
import shutil

import pytest
from harness import seed
from harness.index import Index
from harness.packages import file_hashes
from harness.project import wrapped_text
from packaging.requirements import Requirement
from released.releases import ASSERT_CLEAN_TREE, SAMPLES, index_of

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# An empty cache has no wheel that could stand in for one of the wheelhouse.
FETCH = "sync --locked --no-build --cache-dir ../empty"
PROOF = "4 of 4 wheels match", "published wheels: 1 of 1"
WARNING = "an index could give pip the wheel of another platform or Python"
FIRST = SAMPLES / "088a57c9/platforms"
# For later releases, CI runs the project of test_released_tagged.py.
PROJECTS = [pytest.param(folder, marks=[] if folder == FIRST else pytest.mark.heavy) for folder in sorted(SAMPLES.glob("*/platforms"))]


@pytest.fixture
def wheelhouse():
    """The index that `wheels-from` names. It is empty until a test uploads the wheels."""
    with Index() as server:
        yield server


@pytest.fixture(autouse=True, params=PROJECTS, ids=lambda folder: folder.parent.name)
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


def permits_only_own_wheels(project, sample):
    """Whether the verified file gives pip, on each platform, exactly the hashes of that platform's wheels."""
    wheels = file_hashes(sample / "wheels")
    lines = [line for line in project.read("verified-uv.txt").replace("\\\n", "").splitlines() if line.strip()[:1] not in ("", "#")]
    own = {"x86_64": {name for name in wheels if "aarch64" not in name}, "aarch64": {name for name in wheels if re.search("aarch64|^plain", name)}}
    for machine, names in own.items():
        markers = {"platform_machine": machine, "python_version": "3.11"}
        applying = [line for line in lines if (marker := Requirement(line.split("--hash")[0]).marker) is None or marker.evaluate(markers)]
        if listed(" ".join(applying)) != {wheels[name] for name in names}:
            return False
    return True


def test_its_wheels_are_fetched_from_the_wheelhouse(project, asaman, sample, upload):
    asaman(FETCH, "5 wheels for Python 3.11 on linux-x86_64 and linux-aarch64: 5 fetched")
    assert file_hashes(project / "wheels") == file_hashes(sample / "wheels")
    project.run(f".venv/bin/python -c 'import fast, mixed, plain'; {ASSERT_CLEAN_TREE}")
    assert "Tag: py3-none-any" in project.read(".venv/lib/*/site-packages/mixed-1.0.dist-info/WHEEL")


@pytest.mark.heavy
def test_its_notes_name_the_wheels_for_a_wheelhouse_that_lists_none(asaman, sample):
    """088a57c9 wrote no note for the own wheel of `mixed`, so a run may fail for lack of that one."""
    with Index(folder=sample) as bucket:
        output = asaman(f"{FETCH} --no-install --wheels-from {bucket.root}/wheels", code=(0, 1))
    assert {f"/wheels/{name}" for name in file_hashes(sample / "wheels") if not name.startswith("mixed")} <= set(bucket.request_counts)
    assert not re.search("(fast|plain)==", output)


def test_a_plain_sync_keeps_the_lock_and_every_hash(project, asaman, sample, wheels_folder):
    asaman("sync --no-install", "5 kept")
    project.run("git diff --exit-code -- . ':!verified-uv.txt'")
    assert file_hashes(project / "wheels") == file_hashes(sample / "wheels")
    assert listed(project.read("verified-uv.txt")) == set(file_hashes(sample / "wheels").values())
    assert permits_only_own_wheels(project, sample)
    assert WARNING not in asaman("sync --locked --no-install", "5 kept")
    if sample == FIRST:
        project.commit()
        project.run("git checkout -q HEAD~ verified-uv.txt; asaman verify wheels --since HEAD", wrapped_text("is not up to date"), code=1)
        project.run("git checkout -q HEAD .")
    project.run(ASSERT_CLEAN_TREE)
    project.run("cp verified-uv.txt ../synced.txt; asaman-generate --check; asaman-generate; cmp verified-uv.txt ../synced.txt")
    project.run("mv wheels ../wheels; asaman-generate --check", "hashes not checked")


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
    """While the settings name a wheelhouse, even an empty one, sync takes from the cache whatever has a listed hash."""
    project.run("sed -i /^wheels-from/d pyproject.toml")
    project.commit()
    assert "fetched" not in asaman("sync --locked --no-install")
    assert file_hashes(project / "wheels") == file_hashes(sample / "wheels")
    project.run(ASSERT_CLEAN_TREE)


@pytest.mark.heavy
def test_its_hashes_are_proved_without_the_wheels_folder(project, asaman, sample):
    assert (WARNING in asaman("verify wheels", *PROOF)) == (sample == FIRST)
    project.run(ASSERT_CLEAN_TREE)


@pytest.mark.heavy
def test_its_wheels_folder_is_proved(project, asaman, wheels_folder):
    asaman("verify wheels", *PROOF)
    project.run(ASSERT_CLEAN_TREE)


@pytest.mark.heavy
def test_its_pylock_file_keeps_every_hash_when_it_is_written_again(project, sample, wheels_folder):
    """That of 088a57c9 lacks the published wheel for Arm, so a later version may add a hash."""
    shutil.copy(sample / "pylock.verified.toml", project)
    project.run("asaman-generate --format pylock")
    old, new = (listed((folder / "pylock.verified.toml").read_text()) for folder in (sample, project))
    assert old <= new <= set(file_hashes(sample / "wheels").values())


@pytest.mark.heavy
def test_after_any_change_verify_fails_or_each_platform_gets_its_own_wheels(project, asaman, sample, wheels_folder, pytestconfig):
    """This is the part of VerifyWheelsPropertyTest that needs two targets."""
    print(f"E2E_SEED={seed()}")
    chance = random.Random(seed())
    project.run("asaman sync --no-install; asaman-generate --format pylock; cp -r wheels ../honest")
    project.commit()
    digests = sorted(file_hashes(sample / "wheels").values())
    files = ["verified-uv.txt", "pylock.verified.toml"]
    changes = [
        "sed -i 's/{first}/{second}/' {file}",
        "sed -i 's/{first}/& --hash=sha256:{second}/' verified-uv.txt",
        "sed -i 's/{first}/FIRST/; s/{second}/{first}/; s/FIRST/{second}/' {file}",
        "sed -i -E '/^{name}|^marker/s/aarch64/x86_64/' {file}",
        "sed -i -E '/^{name}/s/ ; .* / /' verified-uv.txt",
        "sed -i -E '/^{name}/{{s/aarch64/ARM/; s/x86_64/aarch64/; s/ARM/x86_64/}}' verified-uv.txt",
        "sed -i -E '/# (wheel|inputs)/d' verified-uv.txt",
        "rm -f wheels/{name}*",
        "rm -rf wheels",
    ]
    for case in range(40 if pytestconfig.option.long else 6):
        # The first case changes nothing, and must pass.
        script = [
            change.format(first=first, second=second, name=chance.choice(["fast", "mixed"]), file=chance.choice(files))
            for change in chance.sample(changes, min(case, chance.randint(1, 2)))
            for first, second in [chance.sample(digests, 2)]
        ]
        since = chance.choice(["", "--since HEAD"])
        output = project.run("; ".join([*script, f"asaman verify wheels {since} && echo PASSED || test $? = 1"]))
        if "PASSED" in output:
            assert permits_only_own_wheels(project, sample), script
            project.run("git diff --exit-code pylock.verified.toml")
        else:
            assert script, output
        project.run("git checkout -q .; rm -rf wheels; cp -r ../honest wheels")
