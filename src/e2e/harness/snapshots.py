"""Compares all that a command prints, and its exit code, with a text file. RECORD=1 writes the file instead."""

import difflib
import os
import re
import sys
import tempfile

import pytest

from harness import CHECKOUT

FOLDER = CHECKOUT / "src/e2e/output/snapshots"
UPDATE = "RECORD=1 ./check snapshots"
# Patterns for what differs between runs or machines, each with its replacement.
MASKS = {
    r"^running .*\n": "",  # printed each minute, so only on a busy machine
    r"(^fetched .*\n)+": lambda lines: "".join(sorted(lines[0].splitlines(keepends=True))),  # parallel downloads end in any order
    r"(127\.0\.0\.1:|--port )\d+": r"\1[PORT]",
    r"\b(\d+m\d\d|\d+\.\d)s\b": "[TIME]",
    r"(?<=  TIME  ) +": "",  # a longer time widens its column
    r"(?<= )/\S*/python[\d.]*$": "[PYTHON]",
    rf"\b3\.{sys.version_info.minor}\.\d[\w+]*": "3.[X].[Y]",
    rf"\b3\.{sys.version_info.minor}\b": "3.[X]",
}


class Snapshots:
    """The snapshots of one project. A mismatch fails a subtest, so the test goes on and shows every difference."""

    def __init__(self, project, subtests):
        self.project, self.subtests = project, subtests

    def __call__(self, name, command, code=0, masks=None):
        """Runs a command, and compares it with NAME.txt. The test states the exit code, so that RECORD=1 accepts no new failure."""
        with tempfile.TemporaryFile() as stdout:
            stderr = self.project.run(command, code=code, stdout=stdout)
            stdout.seek(0)
            self.compare(name, command, stderr.code, stdout.read().decode(), stderr, masks)

    def compare(self, name, command, code, stdout, stderr, masks=None):
        """Compares the result of a command that the test ran itself. `masks` adds to MASKS."""
        actual = f"$ {command}\nexit code: {code}\n----- stdout -----\n{stdout}----- stderr -----\n{stderr}"
        actual = actual.replace(str(self.project.path.parent), "[TEMP]")
        for pattern, replacement in (MASKS | (masks or {})).items():
            actual = re.sub(pattern, replacement, actual, flags=re.MULTILINE)
        file = FOLDER / f"{name}.txt"
        if os.environ.get("RECORD"):
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(actual.encode())
        with self.subtests.test(name):
            if not file.exists():
                pytest.fail(f"{file} is missing; to write it, run {UPDATE}\n{actual}", pytrace=False)
            expected = file.read_bytes().decode()
            if actual != expected:
                diff = difflib.unified_diff(expected.splitlines(keepends=True), actual.splitlines(keepends=True), str(file), "this run")
                pytest.fail(f"the output changed; to accept it, run {UPDATE}\n{''.join(diff)}", pytrace=False)
