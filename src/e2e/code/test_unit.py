"""Runs the Java tests, Error Prone and the format check.

These tests share one file so that they run one after another, and Maven compiles the code only for the first of them.
"""

import pytest
from harness import CHECKOUT, java_tests, maven

pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400)]
OPTIONAL_NEEDS = "root faketime cargo patchelf bzip2 zstd postgresql".split()


def with_optional_needs(test):
    """Adds the markers that make ./check install these programs. Without one of them, the Java tests that need it skip themselves."""
    for need in OPTIONAL_NEEDS:
        test = getattr(pytest.mark, need)(optional=True)(test)
    return test


@pytest.fixture
def checkout(shared):
    return shared.directory.at(CHECKOUT)


@pytest.mark.main
def test_quick_java_tests(checkout, subtests):
    maven.run_tests(checkout, subtests, "target", "test", maven.select_tests(java_tests.list_quick_classes()))


@with_optional_needs
def test_remaining_java_tests_and_format(checkout, subtests):
    quick_classes = [f"!{name}" for name in java_tests.list_quick_classes()]
    maven.run_tests(checkout, subtests, "target", "verify", maven.select_tests(["**/*Test", *quick_classes]))


@pytest.mark.fast(only=True)
def test_java_code_changed_since_last_commit(checkout, subtests):
    """This test compiles into its own directory, because it runs Error Prone on the changed packages only."""
    changed_files = checkout.run("git diff --name-only HEAD; git ls-files --others --exclude-standard").splitlines()
    changed_packages = java_tests.find_packages(changed_files)
    unchanged_packages = java_tests.list_main_packages() - changed_packages
    classes = {*java_tests.list_quick_classes(), *java_tests.list_classes_that_test(changed_packages)}
    unchanged_pattern = f"-Dunchanged=.*/({'|'.join(sorted(unchanged_packages))})/[^/]*"
    maven.run_tests(checkout, subtests, "target/fast", "spotless:check", unchanged_pattern, "test", maven.select_tests(sorted(classes)))


@pytest.mark.fast
def test_every_java_package_has_tests_for_check_fast():
    assert [package for package in sorted(java_tests.list_main_packages()) if not java_tests.list_classes_that_test([package])] == []


@pytest.mark.fast
def test_each_line_of_package_tests_names_an_existing_package_and_existing_tests():
    for package, patterns in java_tests.read_package_tests().items():
        assert package in java_tests.list_main_packages()
        assert [pattern for pattern in patterns if not java_tests.list_classes(pattern)] == [], package


@pytest.mark.fast
def test_check_fast_runs_the_verification_tests_after_an_edit_to_sync_verify():
    packages = java_tests.find_packages(["src/main/java/org/asaman/sync/verify/ProjectVerifier.java", "README.md"])
    assert "org/asaman/apps/cli/VerifyWheelsPropertyTest" in java_tests.list_classes_that_test(packages)
