"""Runs Java tests, and reports each as a subtest."""

import contextlib
import io
import re
import shlex
import shutil
from xml.etree import ElementTree

import pytest

from harness import CHECKOUT

MAX_ERROR_LINES = 60
WITHOUT_HEAVY, ONLY_HEAVY = "-DexcludedGroups=heavy", "-Dgroups=heavy"  # the tests with @Heavy


def quick_tests():
    """The paths of the test classes that tools/fast-tests.txt selects, such as org/asaman/ArchitectureTest."""
    sources = CHECKOUT / "src/test/java"
    patterns = re.findall(r"(?m)^[^#\n].*", (CHECKOUT / "tools/fast-tests.txt").read_text())
    files = {file for pattern in patterns if not pattern.startswith("!") for file in sources.glob(f"{pattern}.java")}
    classes = {str(file.relative_to(sources).with_suffix("")) for file in files}
    return sorted(name for name in classes if f"!{name}" not in patterns)


def run_maven(checkout, target, goals):
    """Writes Maven's output to a log file. A failure shows only the errors, and the warnings because of -Werror."""
    log = checkout.at(target) / "maven.log"
    command = shlex.join(["tools/mvn", "-B", "-ntp", "-Dstyle.color=never", f"-Dtarget={checkout / target}", *goals])
    print(f"$ {command}\nMaven's full output is in {log}")
    with contextlib.redirect_stdout(io.StringIO()):
        output = checkout.run(f"{command} 2>&1 | tee {shlex.quote(str(log))}", code=(0, 1))
    if output.code:
        lines = output.splitlines()
        errors = list(dict.fromkeys(line for line in lines if line.startswith(("[ERROR]", "[WARNING]"))))
        pytest.fail("\n".join(["Maven failed:", *(errors or lines)[-MAX_ERROR_LINES:]]), pytrace=False)


def run_tests(checkout, subtests, target, *goals):
    reports = checkout / target / "surefire-reports"
    shutil.rmtree(reports, ignore_errors=True)
    with subtests.test("the build"):
        run_maven(checkout, target, goals)
    cases = [case for report in sorted(reports.glob("TEST-*.xml")) for case in ElementTree.parse(report).iter("testcase")]
    assert cases, "Maven ran no tests"
    for case in cases:
        with subtests.test(f"{case.get('classname')}.{case.get('name')}"):
            for outcome in case:
                if outcome.tag == "skipped":
                    pytest.skip(outcome.get("message", ""))
                if outcome.tag in ("failure", "error"):
                    pytest.fail(outcome.text or "", pytrace=False)
