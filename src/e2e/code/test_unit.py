"""All Java tests, Error Prone and the format."""

import pytest
from harness import CHECKOUT, maven

# A Java test skips itself if it lacks one of these.
NEEDS = [getattr(pytest.mark, need)(optional=True) for need in "root faketime cargo patchelf bzip2 zstd postgresql".split()]
pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400), *NEEDS]
SLOWEST = """BuildBackendSimulatorPropertyTest TamperedBuildInputsPropertyTest VerifyAgreesWithPipAndUvTest
    X86ProverAgainstEmulatorTest VerifyFreshVenvTest StressCommandTest VerifyWheelsPropertyTest""".split()


def test_maven(shared, subtests):
    tests = ["**/*Test", *(f"!**/{name}" for name in SLOWEST)]
    maven.run_tests(shared.place.at(CHECKOUT), subtests, "target", "verify", f"-Dtest={','.join(tests)}")


@pytest.mark.heavy
def test_the_slowest_java_tests(shared, subtests):
    maven.run_tests(shared.place.at(CHECKOUT), subtests, "target", "test", f"-Dtest={','.join(SLOWEST)}")
