"""Tests that the test runner ./check prints progress and a summary, and prints details only for failures."""

import os
import re
import sys
from pathlib import Path

import pytest
from harness import CHECKOUT
from harness.project import Project

PASSING = """
import pathlib, pytest, subprocess, sys
from harness.project import wait_for

def test_slow(subtests):
    print("noise")
    subprocess.run([sys.executable, "-c", "import time\\nwhile time.process_time() < 1.1: pass"])
    wait_for(lambda: "still running: test_good.py::test_slow" in pathlib.Path("log").read_text(), seconds=60)
    with subtests.test("noise"):
        pass
    with subtests.test("noise"):
        pytest.skip("needs wine")
"""
FAILING = """
import os
from harness import maven
from harness.project import Project

def test_setup(missing_fixture):
    pass

def test_java(subtests):
    maven.run_tests(Project(os.getcwd(), os.environ), subtests, "target")
"""
MAVEN = "#!/bin/sh\necho '[INFO] noise'; echo '[ERROR] Demo.java:1: cannot find symbol'; exit 1\n"


def test_check_script_prints_details_only_for_failed_tests(tmp_path):
    project = Project(tmp_path, os.environ).at(PYTHONPATH=f"{Path(pytest.__file__).parents[1]}:{CHECKOUT}/src/e2e", PYTEST_ADDOPTS=None)
    settings = (CHECKOUT / "src/e2e/pytest.ini").read_text()
    project.write({"pytest.ini": settings, "test_good.py": PASSING, "test_bad.py": FAILING, "tools/mvn": MAVEN})
    (project / "tools/mvn").chmod(0o755)
    output = project.run(
        f'"{sys.executable}" -m pytest -p harness.processor_time -p harness.progress -n 1 --color=no -o progress_interval=0.2 | tee log',
        "%] ERROR test_bad.py::test_setup\n",
        "%] FAILED test_bad.py::test_java [the build]\n",
        "\n[ 66%] test_bad.py  1 error, 2 failed in ",
        "\n[100%] test_good.py  1 passed, 1 skipped, 1 subtests passed in ",
        "Demo.java:1: cannot find symbol",
        re.compile(r"SKIPPED \[1\] .*needs wine"),
        code=1,
    )
    assert re.search(r"test_good.py .*, [1-9]\d*s of processor time", output)
    assert re.fullmatch(r" +[1-9]\d*\.\ds  test_good.py\n +\d\.\ds  test_bad.py\n", project.read("target/processor-times.txt"))
    assert "noise" not in output
    assert "noise" in project.read("target/maven.log")
    assert "1 subtests passed" in output.splitlines()[-1]
