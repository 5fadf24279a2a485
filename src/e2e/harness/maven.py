"""Runs the Java tests with Maven, and reports each Java test as a pytest subtest."""

import contextlib
import io
import shlex
import shutil
from xml.etree import ElementTree

import pytest

from harness import processor_time, seed

MAX_ERROR_LINES = 60
# ProcessorTimeRecorder.java writes a file for each test class into this subdirectory of the build directory.
PROCESSOR_TIMES = "surefire-reports/processor-times"
# Enlarge the heap and the code cache of Maven's JVM. With the defaults, the Error Prone linter wastes much time on GC and JIT recompilation.
JVM_OPTIONS = "-Xms2g -XX:ReservedCodeCacheSize=256m"
# -Dconcat makes javac store concatenated strings in a form that SystemPathsTest can find in class files.
# All Maven runs need the option, because they share the compiled classes.
COMMON_OPTIONS = ["-B", "-ntp", "-Dstyle.color=never", "-Dconcat=indyWithConstants"]


def format_test_filter_option(patterns):
    """Returns the Maven option that runs only the test classes that match these patterns."""
    return f"-Dtest={','.join(patterns)}"


def run_maven_with_log_file(checkout, target, goals):
    """Runs Maven, and writes its full output to maven.log in the `target` directory.

    If Maven fails, the test fails with Maven's error and warning lines. Warnings are included because -Werror makes them fatal.
    """
    log = checkout.at(target) / "maven.log"
    command = shlex.join(["tools/mvn", *COMMON_OPTIONS, f"-Dseed={seed()}", f"-Dtarget={checkout / target}", *goals])
    print(f"$ {command}\nMaven's full output is in {log}")
    checkout = checkout.at(MAVEN_OPTS=f"{JVM_OPTIONS} {checkout.env.get('MAVEN_OPTS', '')}")
    with contextlib.redirect_stdout(io.StringIO()):
        output = checkout.run(f"{command} 2>&1 | tee {shlex.quote(str(log))}", code=(0, 1))
    if output.code:
        lines = output.splitlines()
        errors = list(dict.fromkeys(line for line in lines if line.startswith(("[ERROR]", "[WARNING]"))))
        pytest.fail("\n".join(["Maven failed:", *(errors or lines)[-MAX_ERROR_LINES:]]), pytrace=False)


def run_tests(checkout, subtests, target, *goals):
    """Runs Maven with the build directory `target`, and reports the result of each Java test as a subtest."""
    reports = checkout / target / "surefire-reports"
    shutil.rmtree(reports, ignore_errors=True)
    with subtests.test("the build"):
        run_maven_with_log_file(checkout, target, [f"-DprocessorTimes={checkout / target / PROCESSOR_TIMES}", *goals])
    cases = [case for report in sorted(reports.glob("TEST-*.xml")) for case in ElementTree.parse(report).iter("testcase")]
    assert cases, "Maven ran no tests"
    for case in cases:
        with subtests.test(f"{case.get('classname')}.{case.get('name')}"):
            for outcome in case:
                if outcome.tag == "skipped":
                    pytest.skip(outcome.get("message", ""))
                if outcome.tag in ("failure", "error"):
                    pytest.fail(outcome.text or "", pytrace=False)


def report_processor_times(target, test):
    """Adds the processor time of each Java test class to the table at the end of the run. The time of the pytest `test` includes them."""
    times = {file.name: float(file.read_text()) for file in (target / PROCESSOR_TIMES).iterdir()}
    test.user_properties.append((processor_time.PROPERTY, times))
