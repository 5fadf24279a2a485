"""The Java tests in tools/fast-tests.txt."""

import re

import pytest
from harness import CHECKOUT, maven

pytestmark = [pytest.mark.main, pytest.mark.fast, pytest.mark.slow]


def packages(listing):
    return set(re.findall(r"(?m)^src/[a-z]+/[a-z]+/(org/asaman/.*)/[^/\n]*$", listing))


def test_quick_java_tests(shared, pytestconfig, subtests):
    """./check fast adds the format, and Error Prone and the other tests for the packages that differ from the last commit."""
    checkout = shared.directory.at(CHECKOUT)
    tests = maven.quick_tests()
    target, gates = "target/quick", ["-P!gates", "-Dconcat=indyWithConstants"]
    if "fast" in pytestconfig.option.part:
        changed = packages(checkout.run("git diff --name-only HEAD; git ls-files --others --exclude-standard"))
        unchanged = packages(checkout.run("git ls-files src/main/java")) - changed
        tests += [f"{package}/*Test" for package in changed]
        target, gates = "target/fast", ["spotless:check", f"-Dunchanged=.*/({'|'.join(unchanged)})/[^/]*"]
    maven.run_tests(checkout, subtests, target, *gates, "test", maven.WITHOUT_HEAVY, f"-Dtest={','.join(tests)}")
