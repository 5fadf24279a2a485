"""Hermetic locks from earlier releases give the same bytes, and hold no pin without a reason."""

import re

import pytest
from hermetic.frozen_samples import FROZEN, LOCK, RELEASED, assert_frozen
from hermetic.hermetic_projects import HERMETIC, demo_release

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]


@pytest.fixture
def lock(project):
    """The project has what 58ef1363 locked and released. Its wheel with libyaml is stored as a hash and a record."""
    project.run(f"cp -r '{RELEASED}'/58ef1363/hermetic/. .; mv wheels records")
    return project / LOCK


def test_locks_records_and_actions_are_frozen(project):
    assert_frozen(project, "hermetic", HERMETIC)


def test_a_released_lock_gives_the_released_wheel_until_a_new_openssl_outdates_it(lock, project, asaman):
    asaman("build --locked", re.compile("older build defaults.*\nhint: .*\n  asaman .*--upgrade"))
    project.run("sha256sum -c wheels.sha256; cp records/* wheels")
    asaman("verify wheels --strict")
    lock.write_text(lock.read_text().replace("/openssl-3", "/openssl-4"))
    project.run("asaman-generate", "conda package openssl", code=1)


@pytest.mark.heavy
@pytest.mark.parametrize("key", ["packages", "toolchain"])
def test_a_pinned_package_that_nothing_needs_is_refused(lock, asaman, shared, key):
    perl = re.search(".*/perl-.*\n", (demo_release(shared) / "demo/pyproject.build.toml").read_text())[0]
    lock.write_text(lock.read_text().replace(f"\n{key} = [\n", f"\n{key} = [\n{perl}"))
    asaman("build", "no requirement or setting needs conda-forge's perl", code=1)


def test_a_switch_that_the_source_lacks_is_refused(lock, asaman):
    lock.write_text(lock.read_text().replace("\ntoolchain = ", '\nswitches = ["USE_EXTENSIONS"]\ntoolchain = '))
    asaman("build", "USE_EXTENSIONS, but the source has no such build option", code=1)


def test_a_released_hermetic_release_still_matches(lock, asaman):
    asaman("verify release/*.whl --find-links release --require match --strict")


@pytest.mark.parametrize("rules", [2, 3])
def test_a_lock_gives_the_bytes_of_its_build_rules(lock, project, asaman, rules):
    """This module is so small that the third rules give it the bytes of the second."""
    lock.write_text((FROZEN / "second-rules.toml").read_text().replace("build-rules = 2", f"build-rules = {rules}"))
    asaman("build --locked")
    project.run(["sha256sum", "-c", FROZEN / "second-rules.sha256"])
