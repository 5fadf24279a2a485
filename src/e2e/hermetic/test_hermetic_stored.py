"""Tests that hermetic locks from earlier asaman releases still build identical wheels, and that unused pins are rejected."""

import re

import pytest
from hermetic.frozen_samples import BUILD_LOCK, FROZEN_DIR, RELEASED_DIR, assert_matches_frozen_sample
from hermetic.hermetic_projects import HERMETIC_OPTIONS, create_demo_release

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]


@pytest.fixture
def released_lock(project):
    """Copies the project that asaman 58ef1363 locked and released, and returns the path of its build lock.

    The wheel that bundles libyaml is stored only as a hash and a build record.
    """
    project.run(f"cp -r '{RELEASED_DIR}'/58ef1363/hermetic/. .; mv wheels records")
    return project / BUILD_LOCK


def test_hermetic_lock_records_and_action_digests_match_frozen_sample(project):
    assert_matches_frozen_sample(project, "hermetic", HERMETIC_OPTIONS)


def test_released_lock_reproduces_wheel_and_changed_openssl_pin_makes_it_stale(released_lock, project, asaman):
    asaman("build --locked", re.compile("older build defaults.*\nhint: .*\n  asaman .*--upgrade"))
    project.run("sha256sum -c wheels.sha256; cp records/* wheels")
    asaman("verify wheels --strict")
    released_lock.write_text(released_lock.read_text().replace("/openssl-3", "/openssl-4"))
    project.run("asaman-generate", "conda package openssl", code=1)


@pytest.mark.parametrize("key", ["packages", "toolchain"])
def test_build_rejects_pinned_package_that_nothing_requires(released_lock, asaman, shared, key):
    perl_pin = re.search(".*/perl-.*\n", (create_demo_release(shared) / "demo/pyproject.build.toml").read_text())[0]
    released_lock.write_text(released_lock.read_text().replace(f"\n{key} = [\n", f"\n{key} = [\n{perl_pin}"))
    asaman("build", "no requirement or setting needs conda-forge's perl", code=1)


def test_build_rejects_locked_build_switch_missing_from_source(released_lock, asaman):
    released_lock.write_text(released_lock.read_text().replace("\ntoolchain = ", '\nswitches = ["USE_EXTENSIONS"]\ntoolchain = '))
    asaman("build", "USE_EXTENSIONS, but the source has no such build option", code=1)


def test_verify_matches_hermetic_release_made_by_older_asaman(released_lock, asaman):
    asaman("verify release/*.whl --find-links release --require match --strict")


@pytest.mark.parametrize("rules", [2, 3])
def test_lock_with_build_rules_2_or_3_reproduces_recorded_wheel(released_lock, project, asaman, rules):
    """The sample module is so small that versions 2 and 3 of the build rules produce identical bytes."""
    released_lock.write_text((FROZEN_DIR / "second-rules.toml").read_text().replace("build-rules = 2", f"build-rules = {rules}"))
    asaman("build --locked")
    project.run(["sha256sum", "-c", FROZEN_DIR / "second-rules.sha256"])
