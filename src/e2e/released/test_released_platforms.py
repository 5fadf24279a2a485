"""Tests projects that earlier releases synced for two platforms, with their wheels outside git.

`plain` is pure Python and in the group dev. `fast` has a C extension. `mixed` is built on x86-64, and uses its published wheel on Arm.
Release 088a57c9 listed the hashes of both platforms on one line of verified-uv.txt. That passes with a warning, and a sync rewrites it.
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
from released.releases import ASSERT_CLEAN_TREE, SAMPLES, serve_directory
from released.sample_groups import for_distinct_samples

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# The cache is empty, so every wheel must be downloaded from the wheelhouse.
SYNC_BY_DOWNLOAD = "sync --locked --no-build --cache-dir ../empty"
ALL_WHEELS_MATCH = "4 of 4 wheels match", "published wheels: 1 of 1"
MIXED_HASHES_WARNING = "an index could give pip the wheel of another platform or Python"
OLDEST_SAMPLE = SAMPLES / "088a57c9/platforms"
LATEST_SAMPLE = SAMPLES / "8c2f6fd9/platforms"


def for_each_project(*patterns):
    """Runs a test once for each distinct sample project. `patterns` match the files that it reads besides the project, index and wheels."""
    return for_distinct_samples("platforms", "project", "index", "wheels/*.whl", *patterns)


@pytest.fixture
def wheelhouse():
    """Provides the index that the `wheels-from` setting points to. It is empty until a test uploads the wheels."""
    with Index() as server:
        yield server


@pytest.fixture(autouse=True)
def stored_sample(project, wheelhouse, request):
    """Commits a stored project with the URLs of this run's index and wheelhouse, and yields the sample's directory."""
    with serve_directory(request.param / "index") as index:
        url_pattern = "http://127.0.0.1:[0-9]+"
        project.run(f"cp -r '{request.param}'/project/. .; sed -Ei 's|{url_pattern}|{index.root}|' *.toml uv.lock")
        project.run(f"sed -Ei '/^wheels-from/s|{url_pattern}|{wheelhouse.root}|' pyproject.toml")
        project.commit()
        yield request.param


@pytest.fixture
def uploaded_wheels(stored_sample, wheelhouse):
    wheelhouse.publish({file.name: file.read_bytes() for file in stored_sample.glob("wheels/*.whl")})


@pytest.fixture
def stored_wheels(project, stored_sample):
    """Copies the wheels and build records that the release wrote into the project's `wheels` directory."""
    shutil.copytree(stored_sample / "wheels", project / "wheels")


def find_hashes(text):
    return set(re.findall(r"\b[0-9a-f]{64}\b", text))


def hashes_match_each_platform(project, stored_sample):
    """Returns whether verified-uv.txt allows, on each platform, exactly the hashes of that platform's wheels."""
    wheels = file_hashes(stored_sample / "wheels")
    lines = [line for line in project.read("verified-uv.txt").replace("\\\n", "").splitlines() if line.strip()[:1] not in ("", "#")]
    wheels_by_machine = {
        "x86_64": {name for name in wheels if "aarch64" not in name},
        "aarch64": {name for name in wheels if re.search("aarch64|^plain", name)},
    }
    for machine, names in wheels_by_machine.items():
        markers = {"platform_machine": machine, "python_version": "3.11"}
        active_lines = [line for line in lines if (marker := Requirement(line.split("--hash")[0]).marker) is None or marker.evaluate(markers)]
        if find_hashes(" ".join(active_lines)) != {wheels[name] for name in names}:
            return False
    return True


@for_each_project()
def test_sync_downloads_released_wheels_from_wheelhouse(project, asaman, stored_sample, uploaded_wheels):
    asaman(SYNC_BY_DOWNLOAD, "5 wheels for Python 3.11 on linux-x86_64 and linux-aarch64: 5 fetched")
    assert file_hashes(project / "wheels") == file_hashes(stored_sample / "wheels")
    project.run(f".venv/bin/python -c 'import fast, mixed, plain'; {ASSERT_CLEAN_TREE}")
    assert "Tag: py3-none-any" in project.read(".venv/lib/*/site-packages/mixed-1.0.dist-info/WHEEL")


@for_each_project()
def test_sync_requests_wheels_by_recorded_name_if_wheelhouse_has_no_listing(asaman, stored_sample):
    """Release 088a57c9 wrote no `# wheel:` comment for the built wheel of `mixed`, so sync may fail to find that wheel."""
    with Index(folder=stored_sample) as bucket:
        output = asaman(f"{SYNC_BY_DOWNLOAD} --no-install --wheels-from {bucket.root}/wheels", code=(0, 1))
    assert {f"/wheels/{name}" for name in file_hashes(stored_sample / "wheels") if not name.startswith("mixed")} <= set(bucket.request_counts)
    assert not re.search("(fast|plain)==", output)


@for_each_project("wheels")
def test_sync_preserves_released_lock_and_wheel_hashes(project, asaman, stored_sample, stored_wheels):
    asaman("sync --no-install", "5 kept")
    project.run("git diff --exit-code -- . ':!verified-uv.txt'")
    assert file_hashes(project / "wheels") == file_hashes(stored_sample / "wheels")
    assert find_hashes(project.read("verified-uv.txt")) == set(file_hashes(stored_sample / "wheels").values())
    assert hashes_match_each_platform(project, stored_sample)
    assert MIXED_HASHES_WARNING not in asaman("sync --locked --no-install", "5 kept")
    if stored_sample == OLDEST_SAMPLE:
        project.commit()
        project.run("git checkout -q HEAD~ verified-uv.txt; asaman verify wheels --since HEAD", wrapped_text("is not up to date"), code=1)
        project.run("git checkout -q HEAD .")
    project.run(ASSERT_CLEAN_TREE)
    project.run("cp verified-uv.txt ../synced.txt; asaman-generate --check; asaman-generate; cmp verified-uv.txt ../synced.txt")
    project.run("mv wheels ../wheels; asaman-generate --check", "hashes not checked")


@for_each_project("wheels", "asaman-installed.json", "site-packages.tar.gz")
def test_sync_uninstalls_package_that_earlier_release_installed(project, stored_sample, stored_wheels):
    """In an environment outside the project, sync removes only the packages that asaman-installed.json lists."""
    external = project.at(UV_PROJECT_ENVIRONMENT=project.path.with_name("environment"))
    external.run("uv venv --python 3.11 ../environment")
    external.run(f"tar --no-same-owner -xf '{stored_sample}/site-packages.tar.gz' -C ../environment/lib/python3.11")
    shutil.copy(stored_sample / "asaman-installed.json", project / "../environment")
    external.run("asaman sync --locked --no-dev", "- plain==1.0")
    external.run("../environment/bin/python -c 'import fast, mixed, plain'", "No module named 'plain'", code=1)


@for_each_project()
def test_sync_rebuilds_identical_wheels_for_both_platforms_from_released_lock(project, asaman, stored_sample):
    """The test removes `wheels-from`, because with that setting sync reuses any cached wheel with a listed hash instead of building."""
    project.run("sed -i /^wheels-from/d pyproject.toml")
    project.commit()
    assert "fetched" not in asaman("sync --locked --no-install")
    assert file_hashes(project / "wheels") == file_hashes(stored_sample / "wheels")
    project.run(ASSERT_CLEAN_TREE)


@for_each_project()
def test_verify_accepts_released_hashes_without_wheels_directory(project, asaman, stored_sample):
    assert (MIXED_HASHES_WARNING in asaman("verify wheels", *ALL_WHEELS_MATCH)) == (stored_sample == OLDEST_SAMPLE)
    project.run(ASSERT_CLEAN_TREE)


@for_each_project("wheels")
def test_verify_accepts_released_wheels_for_both_platforms(project, asaman, stored_wheels):
    asaman("verify wheels", *ALL_WHEELS_MATCH)
    project.run(ASSERT_CLEAN_TREE)


@for_each_project("wheels", "pylock.verified.toml")
def test_regenerating_released_pylock_file_preserves_every_hash(project, stored_sample, stored_wheels):
    """The pylock file of release 088a57c9 lacks the published wheel for Arm, so the current version may add a hash."""
    shutil.copy(stored_sample / "pylock.verified.toml", project)
    project.run("asaman-generate --format pylock")
    old, new = (find_hashes((folder / "pylock.verified.toml").read_text()) for folder in (stored_sample, project))
    assert old <= new <= set(file_hashes(stored_sample / "wheels").values())


@pytest.mark.parametrize("stored_sample", [OLDEST_SAMPLE, LATEST_SAMPLE], ids=lambda folder: folder.parent.name, indirect=True)
def test_verify_rejects_any_change_that_mixes_up_wheels_of_platforms(project, asaman, stored_sample, stored_wheels, pytestconfig):
    """Complements VerifyWheelsPropertyTest with the random edits that need a project with two platforms.

    The edits apply to files that the current version has rewritten, so the oldest and the latest sample are enough.
    """
    rng = random.Random(seed())
    project.run("asaman sync --no-install; asaman-generate --format pylock; cp -r wheels ../honest")
    project.commit()
    digests = sorted(file_hashes(stored_sample / "wheels").values())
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
            change.format(first=first, second=second, name=rng.choice(["fast", "mixed"]), file=rng.choice(files))
            for change in rng.sample(changes, min(case, rng.randint(1, 2)))
            for first, second in [rng.sample(digests, 2)]
        ]
        since = rng.choice(["", "--since HEAD"])
        output = project.run("; ".join([*script, f"asaman verify wheels {since} && echo PASSED || test $? = 1"]))
        if "PASSED" in output:
            assert hashes_match_each_platform(project, stored_sample), script
            project.run("git diff --exit-code pylock.verified.toml")
        else:
            assert script, output
        project.run("git checkout -q .; rm -rf wheels; cp -r ../honest wheels")
