"""Runs Java tests, and reports each as a subtest."""

import shutil
from xml.etree import ElementTree

import pytest


def run_tests(checkout, subtests, target, *goals):
    reports = checkout / target / "surefire-reports"
    shutil.rmtree(reports, ignore_errors=True)
    with subtests.test("the build"):
        checkout.run(["tools/mvn", "-B", "-ntp", "-Dstyle.color=never", f"-Dtarget={checkout / target}", *goals])
    cases = [case for report in sorted(reports.glob("TEST-*.xml")) for case in ElementTree.parse(report).iter("testcase")]
    assert cases
    for case in cases:
        with subtests.test(f"{case.get('classname')}.{case.get('name')}"):
            for outcome in case:
                if outcome.tag == "skipped":
                    pytest.skip(outcome.get("message", ""))
                if outcome.tag in ("failure", "error"):
                    pytest.fail(outcome.text or "", pytrace=False)
