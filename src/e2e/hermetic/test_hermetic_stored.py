"""Tests `--hermetic` lock files from earlier asaman versions: they must reproduce their wheels, and fail if edited."""

import re

import pytest
from hermetic.frozen_samples import BUILD_LOCK, FROZEN_DIR, RELEASED_DIR, assert_build_output_matches_snapshots
from hermetic.hermetic_projects import HERMETIC_OPTIONS, build_demo_package_for_publishing

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]


@pytest.fixture
def lock_from_earlier_asaman(project):
    """Copies a project that an earlier asaman version (commit 58ef1363) locked and built, and returns the path of its build lock.

    The copy omits the project's native wheel, but has that wheel's hash in wheels.sha256 and its .build.json file in `records/`.
    """
    project.run(f"cp -r '{RELEASED_DIR}'/58ef1363/hermetic/. .; mv wheels records")
    return project / BUILD_LOCK


def test_hermetic_lock_and_build_metadata_match_frozen_snapshots(project):
    assert_build_output_matches_snapshots(project, "hermetic", HERMETIC_OPTIONS)


def test_lock_from_earlier_asaman_version_reproduces_identical_wheel(lock_from_earlier_asaman, project, asaman):
    asaman("build --locked", re.compile("older build defaults.*\nhint: .*\n  asaman .*--upgrade"))
    project.run("sha256sum -c wheels.sha256; cp records/* wheels")
    asaman("verify wheels --strict")
    lock_from_earlier_asaman.write_text(lock_from_earlier_asaman.read_text().replace("/openssl-3", "/openssl-4"))
    project.run("asaman-generate", "conda package openssl", code=1)


@pytest.mark.parametrize("key", ["packages", "toolchain"])
def test_build_rejects_pinned_package_that_nothing_requires(lock_from_earlier_asaman, asaman, shared, key):
    perl_pin = re.search(".*/perl-.*\n", (build_demo_package_for_publishing(shared) / "demo/pyproject.build.toml").read_text())[0]
    lock_from_earlier_asaman.write_text(lock_from_earlier_asaman.read_text().replace(f"\n{key} = [\n", f"\n{key} = [\n{perl_pin}"))
    asaman("build", "no requirement or setting needs conda-forge's perl", code=1)


def test_build_rejects_unknown_build_option_in_lock(lock_from_earlier_asaman, asaman):
    lock_from_earlier_asaman.write_text(
        lock_from_earlier_asaman.read_text().replace("\ntoolchain = ", '\nswitches = ["USE_EXTENSIONS"]\ntoolchain = ')
    )
    asaman("build", "USE_EXTENSIONS, but the source has no such build option", code=1)


def test_verify_reproduces_wheel_published_with_earlier_asaman_version(lock_from_earlier_asaman, asaman):
    asaman("verify release/*.whl --find-links release --require match --strict")


@pytest.mark.parametrize("rules", [2, 3])
def test_lock_with_build_rules_version_2_or_3_builds_wheel_with_expected_hash(lock_from_earlier_asaman, project, asaman, rules):
    """The lock's `build-rules` field selects a version of asaman's build defaults.

    Both versions compile this small package to identical bytes, so one file of expected hashes serves both cases.
    """
    lock_from_earlier_asaman.write_text((FROZEN_DIR / "second-rules.toml").read_text().replace("build-rules = 2", f"build-rules = {rules}"))
    asaman("build --locked")
    project.run(["sha256sum", "-c", FROZEN_DIR / "second-rules.sha256"])
