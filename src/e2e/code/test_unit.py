"""Runs the Java tests, Error Prone and the format check.

These tests are in one file so that they run sequentially, as they share Maven's build directory.
"""

import pytest
from harness import CHECKOUT, java_tests, maven

pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400)]
OPTIONAL_PREREQUISITES = "root faketime cargo patchelf bzip2 zstd postgresql".split()
# pom.xml excludes the tests with the JUnit tag `heavy`. No test has the tag `unused`.
RUN_HEAVY_TESTS = "-DexcludedGroups=unused"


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
    """This build needs its own directory, target/quick, because it skips the Error Prone linter.

    The tests are so short that a second JVM would spend more time on warming up than on them.
    """
    options = ["-Dunchanged=.*", "-DforkCount=1", maven.format_test_filter_option(java_tests.list_quick_classes())]
    maven.run_tests(checkout, subtests, "target/quick", "test", *options)
    maven.report_processor_times(checkout / "target/quick", request.node)


@mark_optional_prerequisites
def test_all_java_tests_and_maven_checks_pass(checkout, subtests, request):
    maven.run_tests(checkout, subtests, "target", "verify")
    maven.report_processor_times(checkout / "target", request.node)


@pytest.mark.heavy
@mark_optional_prerequisites
def test_long_forms_of_java_tests_pass(checkout, subtests):
    maven.run_tests(checkout, subtests, "target", "test", "-Dgroups=heavy", RUN_HEAVY_TESTS)


@pytest.mark.heavy
def test_expensive_random_java_tests_pass_with_more_cases(checkout, subtests):
    classes = ["VerifyWheelsPropertyTest", "TamperedBuildInputsPropertyTest", "UploaderPropertyTest", "GreedyRequirementResolverTest"]
    maven.run_tests(checkout, subtests, "target", "test", "-Dcases=40", "-Dgames=8", RUN_HEAVY_TESTS, maven.format_test_filter_option(classes))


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
