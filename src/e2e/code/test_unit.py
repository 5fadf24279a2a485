"""All Java tests, Error Prone and the format."""

import pytest
from harness import CHECKOUT, maven

# A Java test skips itself if it lacks one of these.
NEEDS = [getattr(pytest.mark, need)(optional=True) for need in "root faketime cargo patchelf bzip2 zstd postgresql".split()]
pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400), *NEEDS]


def test_maven(shared, pytestconfig, subtests):
    """Only ./check unit runs the quick tests here. In the larger sets, test_quick.py runs them."""
    excluded = [] if "unit" in pytestconfig.option.part else maven.quick_tests()
    tests = ["**/*Test", *(f"!{name}" for name in excluded)]
    maven.run_tests(shared.directory.at(CHECKOUT), subtests, "target", "verify", maven.WITHOUT_HEAVY, f"-Dtest={','.join(tests)}")


@pytest.mark.heavy
@pytest.mark.timeout(10800)
def test_the_slowest_java_tests(shared, subtests):
    maven.run_tests(shared.directory.at(CHECKOUT), subtests, "target", "test", maven.ONLY_HEAVY)
