"""Tests projects that earlier asaman versions synced for x86-64 and Arm. These projects do not commit their wheels.

The package `plain` is pure Python and in the dependency group `dev`. The package `fast` has a C extension.
The package `mixed` is built from source for x86-64, but uses its published wheel on Arm.
asaman version 088a57c9 put both platforms' hashes on one line of verified-uv.txt. Later versions warn about that, and sync rewrites the file.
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
from released.releases import ASSERT_CLEAN_TREE, EARLIER_VERSIONS_DIR, serve_directory_as_index
from released.sample_groups import for_each_distinct_stored_project

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# With an empty cache and `--no-build`, this command must download every wheel from the index in the `wheels-from` setting.
SYNC_BY_DOWNLOAD = "sync --locked --no-build --cache-dir ../empty"
ALL_WHEELS_MATCH = "4 of 4 wheels match", "published wheels: 1 of 1"
MIXED_HASHES_WARNING = "an index could give pip the wheel of another platform or Python"
OLDEST_PROJECT = EARLIER_VERSIONS_DIR / "088a57c9/platforms"
LATEST_PROJECT = EARLIER_VERSIONS_DIR / "8c2f6fd9/platforms"


def for_each_stored_project(*patterns):
    """Returns a decorator that runs a test once for each distinct two-platform project that an earlier asaman version wrote.

    Projects are compared by their files, package index and wheels. Pass glob `patterns` for any other stored files that the test reads.
    """
    return for_each_distinct_stored_project("platforms", "project", "index", "wheels/*.whl", *patterns)


@pytest.fixture
def built_wheels_index():
    """Provides an empty mock index for the `wheels-from` setting, which tells sync where to download already built wheels."""
    with Index() as server:
        yield server


@pytest.fixture(autouse=True)
def stored_project_dir(project, built_wheels_index, request):
    """Sets up a project that an earlier asaman version synced, with mock indexes. Yields the original directory in src/test/released."""
    with serve_directory_as_index(request.param / "index") as index:
        url_pattern = "http://127.0.0.1:[0-9]+"
        project.run(f"cp -r '{request.param}'/project/. .; sed -Ei 's|{url_pattern}|{index.root}|' *.toml uv.lock")
        project.run(f"sed -Ei '/^wheels-from/s|{url_pattern}|{built_wheels_index.root}|' pyproject.toml")
        project.commit()
        yield request.param


@pytest.fixture
def wheels_uploaded_to_index(stored_project_dir, built_wheels_index):
    built_wheels_index.publish({file.name: file.read_bytes() for file in stored_project_dir.glob("wheels/*.whl")})


@pytest.fixture
def wheels_from_earlier_asaman(project, stored_project_dir):
    """Copies the wheels and .build.json files that an earlier asaman version built into the project's `wheels` directory."""
    shutil.copytree(stored_project_dir / "wheels", project / "wheels")


def find_sha256_hashes(text):
    return set(re.findall(r"\b[0-9a-f]{64}\b", text))


def each_platform_allows_only_its_own_hashes(project, stored_project_dir):
    """Returns whether verified-uv.txt allows, on each platform, exactly the hashes of that platform's wheels."""
    wheels = file_hashes(stored_project_dir / "wheels")
    lines = [line for line in project.read("verified-uv.txt").replace("\\\n", "").splitlines() if line.strip()[:1] not in ("", "#")]
    wheels_by_machine = {
        "x86_64": {name for name in wheels if "aarch64" not in name},
        "aarch64": {name for name in wheels if re.search("aarch64|^plain", name)},
    }
    for machine, names in wheels_by_machine.items():
        markers = {"platform_machine": machine, "python_version": "3.11"}
        active_lines = [line for line in lines if (marker := Requirement(line.split("--hash")[0]).marker) is None or marker.evaluate(markers)]
        if find_sha256_hashes(" ".join(active_lines)) != {wheels[name] for name in names}:
            return False
    return True


@for_each_stored_project()
def test_sync_downloads_wheels_that_earlier_asaman_version_built(project, asaman, stored_project_dir, wheels_uploaded_to_index):
    asaman(SYNC_BY_DOWNLOAD, "5 wheels for Python 3.11 on linux-x86_64 and linux-aarch64: 5 fetched")
    assert file_hashes(project / "wheels") == file_hashes(stored_project_dir / "wheels")
    project.run(f".venv/bin/python -c 'import fast, mixed, plain'; {ASSERT_CLEAN_TREE}")
    assert "Tag: py3-none-any" in project.read(".venv/lib/*/site-packages/mixed-1.0.dist-info/WHEEL")


@for_each_stored_project()
def test_sync_requests_wheels_by_file_name_if_server_has_no_directory_listing(asaman, stored_project_dir):
    """Without a listing, sync takes each wheel's file name from a `# wheel:` comment in verified-uv.txt.

    asaman version 088a57c9 wrote no such comment for the package `mixed`, so the test allows sync to fail for that package only.
    """
    with Index(folder=stored_project_dir) as bucket:
        output = asaman(f"{SYNC_BY_DOWNLOAD} --no-install --wheels-from {bucket.root}/wheels", code=(0, 1))
    assert {f"/wheels/{name}" for name in file_hashes(stored_project_dir / "wheels") if not name.startswith("mixed")} <= set(bucket.request_counts)
    assert not re.search("(fast|plain)==", output)


@for_each_stored_project("wheels")
def test_sync_preserves_wheel_hashes_recorded_by_earlier_asaman_version(project, asaman, stored_project_dir, wheels_from_earlier_asaman):
    asaman("sync --no-install", "5 kept")
    project.run("git diff --exit-code -- . ':!verified-uv.txt'")
    assert file_hashes(project / "wheels") == file_hashes(stored_project_dir / "wheels")
    assert find_sha256_hashes(project.read("verified-uv.txt")) == set(file_hashes(stored_project_dir / "wheels").values())
    assert each_platform_allows_only_its_own_hashes(project, stored_project_dir)
    assert MIXED_HASHES_WARNING not in asaman("sync --locked --no-install", "5 kept")
    assert set(re.findall(r"(?m)^\w+", project.read("verified-uv.prod.txt"))) == {"fast", "mixed"}
    project.run("rm verified-uv.prod.txt")
    if stored_project_dir == OLDEST_PROJECT:
        project.commit()
        project.run("git checkout -q HEAD~ verified-uv.txt; asaman verify wheels --since HEAD", wrapped_text("is not up to date"), code=1)
        project.run("git checkout -q HEAD .")
    project.run(ASSERT_CLEAN_TREE)
    project.run("cp verified-uv.txt ../synced.txt; asaman-generate --check; asaman-generate; cmp verified-uv.txt ../synced.txt")
    project.run("mv wheels ../wheels; asaman-generate --check", "hashes not checked")


@for_each_stored_project("wheels", "asaman-installed.json", "site-packages.tar.gz")
def test_sync_uninstalls_package_that_earlier_asaman_version_installed(project, stored_project_dir, wheels_from_earlier_asaman):
    """In a virtual environment outside the project, sync uninstalls only packages that asaman-installed.json lists.

    Sync must therefore still understand the asaman-installed.json of earlier asaman versions.
    """
    external = project.at(UV_PROJECT_ENVIRONMENT=project.path.with_name("environment"))
    external.run("uv venv --python 3.11 ../environment")
    external.run(f"tar --no-same-owner -xf '{stored_project_dir}/site-packages.tar.gz' -C ../environment/lib/python3.11")
    shutil.copy(stored_project_dir / "asaman-installed.json", project / "../environment")
    external.run("asaman sync --locked --no-dev", "- plain==1.0")
    external.run("../environment/bin/python -c 'import fast, mixed, plain'", "No module named 'plain'", code=1)


@for_each_stored_project()
def test_sync_reproduces_x86_and_arm_wheels_from_lock_of_earlier_asaman_version(project, asaman, stored_project_dir):
    """Removes the `wheels-from` setting to force a rebuild. With that setting, sync would reuse cached wheels whose hashes match."""
    project.run("sed -i /^wheels-from/d pyproject.toml")
    project.commit()
    assert "fetched" not in asaman("sync --locked --no-install")
    assert file_hashes(project / "wheels") == file_hashes(stored_project_dir / "wheels")
    project.run(ASSERT_CLEAN_TREE)


@for_each_stored_project()
def test_verify_accepts_earlier_asaman_project_when_wheels_directory_is_missing(project, asaman, stored_project_dir):
    assert (MIXED_HASHES_WARNING in asaman("verify wheels", *ALL_WHEELS_MATCH)) == (stored_project_dir == OLDEST_PROJECT)
    project.run(ASSERT_CLEAN_TREE)


@for_each_stored_project("wheels")
def test_verify_accepts_x86_and_arm_wheels_built_by_earlier_asaman_version(project, asaman, wheels_from_earlier_asaman):
    asaman("verify wheels", *ALL_WHEELS_MATCH)
    project.run(ASSERT_CLEAN_TREE)


@for_each_stored_project("wheels", "pylock.verified.toml")
def test_regenerating_pylock_file_of_earlier_asaman_version_preserves_every_hash(project, stored_project_dir, wheels_from_earlier_asaman):
    """The new pylock.verified.toml can have an extra hash, because asaman version 088a57c9 omitted the published Arm wheel."""
    shutil.copy(stored_project_dir / "pylock.verified.toml", project)
    project.run("asaman-generate --format pylock")
    old, new = (find_sha256_hashes((folder / "pylock.verified.toml").read_text()) for folder in (stored_project_dir, project))
    assert old <= new <= set(file_hashes(stored_project_dir / "wheels").values())


@pytest.mark.parametrize("stored_project_dir", [OLDEST_PROJECT, LATEST_PROJECT], ids=lambda folder: folder.parent.name, indirect=True)
def test_verify_rejects_any_change_that_mixes_up_x86_and_arm_wheels(project, asaman, stored_project_dir, wheels_from_earlier_asaman, pytestconfig):
    """Randomly edits the generated files. `verify wheels` must fail unless each platform still has exactly the hashes of its own wheels.

    VerifyWheelsPropertyTest makes similar edits, but has no project with two platforms.
    The test regenerates the files before editing them, so it runs only on the oldest and the newest stored project.
    """
    rng = random.Random(seed())
    project.run("asaman sync --no-install; asaman-generate --format pylock; cp -r wheels ../honest")
    project.commit()
    digests = sorted(file_hashes(stored_project_dir / "wheels").values())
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
            assert each_platform_allows_only_its_own_hashes(project, stored_project_dir), script
            project.run("git diff --exit-code pylock.verified.toml")
        else:
            assert script, output
        project.run("git checkout -q .; rm -rf wheels; cp -r ../honest wheels")
