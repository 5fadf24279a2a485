"""All Java tests, Error Prone and the format."""

import re
import shutil
from xml.etree import ElementTree

import pytest
from harness import CHECKOUT

# A Java test skips itself if it lacks one of these.
NEEDS = [getattr(pytest.mark, need)(optional=True) for need in "root faketime cargo patchelf bzip2 zstd postgresql".split()]
pytestmark = [pytest.mark.main, pytest.mark.fast, pytest.mark.slow, pytest.mark.timeout(3600), *NEEDS]


def packages(listing):
    return set(re.findall(r"(?m)^src/[a-z]+/[a-z]+/(org/asaman/.*)/[^/\n]*$", listing))


def fast_goals(checkout):
    """The quickest tests, and all tests of the packages that differ from the last commit."""
    changed = packages(checkout.run("git diff --name-only HEAD; git ls-files --others --exclude-standard"))
    unchanged = packages(checkout.run("git ls-files src/main/java")) - changed
    listed = re.findall(r"(?m)^[^#].*", checkout.read("tools/fast-tests.txt"))
    tests = [line for line in listed if line.lstrip("!").rpartition("/")[0] not in changed] + [f"{package}/*Test" for package in changed]
    return ["spotless:check", "test", f"-Dunchanged=.*/({'|'.join(unchanged)})/[^/]*", f"-Dtest={','.join(tests)}"]


def test_maven(shared, pytestconfig, subtests):
    """Each Java test is a subtest."""
    checkout, reports = shared.place.at(CHECKOUT), CHECKOUT / "target/surefire-reports"
    shutil.rmtree(reports, ignore_errors=True)
    goals = fast_goals(checkout) if "fast" in pytestconfig.option.part else ["verify"]
    with subtests.test("the build and its gates"):
        checkout.run(["tools/mvn", "-B", "-ntp", "-Dstyle.color=never", *goals])
    cases = [case for report in sorted(reports.glob("TEST-*.xml")) for case in ElementTree.parse(report).iter("testcase")]
    assert cases
    for case in cases:
        with subtests.test(f"{case.get('classname')}.{case.get('name')}"):
            for outcome in case:
                if outcome.tag == "skipped":
                    pytest.skip(outcome.get("message", ""))
                if outcome.tag in ("failure", "error"):
                    pytest.fail(outcome.text or "", pytrace=False)
