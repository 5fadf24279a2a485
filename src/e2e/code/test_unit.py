"""All Java tests, Error Prone and the format."""

import pytest
from harness import CHECKOUT, maven

# A Java test skips itself if it lacks one of these.
NEEDS = [getattr(pytest.mark, need)(optional=True) for need in "root faketime cargo patchelf bzip2 zstd postgresql".split()]
pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400), *NEEDS]


def test_maven(shared, subtests):
    maven.run_tests(shared.place.at(CHECKOUT), subtests, "target", "verify")
