"""Runs the Java tests, Error Prone and the format check.

These tests are in one file so that they run sequentially, as they share Maven's build directory.
"""

import pytest
from harness import CHECKOUT, java_tests, maven

pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400)]
OPTIONAL_PREREQUISITES = "root faketime cargo patchelf bzip2 zstd postgresql".split()


def mark_optional_prerequisites(test):
    """Marks a test so that ./check tries to install the programs in OPTIONAL_PREREQUISITES before running it.

    If a program is still missing, only the Java tests that use that program are skipped.
    """
    for need in OPTIONAL_PREREQUISITES:
        test = getattr(pytest.mark, need)(optional=True)(test)
    return test


@pytest.fixture
def checkout(shared):
    return shared.directory.at(CHECKOUT)


@pytest.mark.main
@pytest.mark.included_in("test_all_java_tests_and_maven_checks_pass")
def test_quick_java_tests_pass(checkout, subtests, request):
    maven.run_tests(checkout, subtests, "target", "test", maven.format_test_filter_option(java_tests.list_quick_classes()))
    maven.report_processor_times(checkout / "target", request.node)


@mark_optional_prerequisites
def test_all_java_tests_and_maven_checks_pass(checkout, subtests, request):
    maven.run_tests(checkout, subtests, "target", "verify")
    maven.report_processor_times(checkout / "target", request.node)


@pytest.mark.heavy
def test_expensive_random_java_tests_pass_with_more_cases(checkout, subtests):
    classes = ["VerifyWheelsPropertyTest", "TamperedBuildInputsPropertyTest", "UploaderPropertyTest"]
    maven.run_tests(checkout, subtests, "target", "test", "-Dcases=40", "-Dgames=8", maven.format_test_filter_option(classes))


@pytest.mark.fast(only=True)
def test_java_packages_with_uncommitted_changes_pass_unit_tests(checkout, subtests):
    """This build needs its own directory, target/fast, because it skips the Error Prone linter for unchanged packages."""
    changed_files = checkout.run("git diff --name-only HEAD; git ls-files --others --exclude-standard").splitlines()
    changed_packages = java_tests.find_packages(changed_files)
    unchanged_packages = java_tests.list_main_packages() - changed_packages
    classes = {*java_tests.list_quick_classes(), *java_tests.list_test_classes_for_packages(changed_packages)}
    unchanged_pattern = f"-Dunchanged=.*/({'|'.join(sorted(unchanged_packages))})/[^/]*"
    maven.run_tests(checkout, subtests, "target/fast", "spotless:check", unchanged_pattern, "test", maven.format_test_filter_option(sorted(classes)))


@pytest.mark.fast
def test_every_java_package_is_covered_by_a_test_class():
    assert [package for package in sorted(java_tests.list_main_packages()) if not java_tests.list_test_classes_for_packages([package])] == []


@pytest.mark.fast
def test_java_package_to_test_mapping_has_no_stale_entries():
    for package, patterns in java_tests.read_package_to_test_mapping().items():
        assert package in java_tests.list_main_packages()
        assert [pattern for pattern in patterns if not java_tests.list_classes(pattern)] == [], package


@pytest.mark.fast
def test_java_test_selection_includes_tests_that_cover_a_changed_file():
    packages = java_tests.find_packages(["src/main/java/org/asaman/sync/verify/ProjectVerifier.java", "README.md"])
    assert "org/asaman/cli/VerifyWheelsPropertyTest" in java_tests.list_test_classes_for_packages(packages)
