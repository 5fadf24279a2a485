"""Compares the output and exit code of a command with a stored snapshot. With RECORD=1, it rewrites the snapshot instead."""

import difflib
import os
import re
import sys
import tempfile

import pytest

from harness import CHECKOUT

FOLDER = CHECKOUT / "src/e2e/output/snapshots"
UPDATE = "RECORD=1 ./check snapshots"
# Maps each regex for text that varies between runs or machines to its replacement.
MASKS = {
    r"^running .*\n": "",  # asaman prints this line once a minute, so it appears only on a busy machine.
    r"(^fetched .*\n)+": lambda lines: "".join(sorted(lines[0].splitlines(keepends=True))),  # Downloads finish in any order.
    r"(127\.0\.0\.1:|--port )\d+": r"\1[PORT]",
    r"\b(\d+m\d\d|\d+\.\d)s\b": "[TIME]",
    r"(?<=  TIME  ) +": "",  # The width of the TIME column depends on the durations.
    r"(?<= )/\S*/python[\d.]*$": "[PYTHON]",
    rf"\b3\.{sys.version_info.minor}\.\d[\w+]*": "3.[X].[Y]",
    rf"\b3\.{sys.version_info.minor}\b": "3.[X]",
}


class Snapshots:
    """Checks commands against their snapshots. A mismatch fails only a subtest, so that one run shows all differences."""

    def __init__(self, project, subtests):
        self.project, self.subtests = project, subtests

    def __call__(self, name, command, code=0, masks=None):
        """Runs a command, and compares it with NAME.txt. The test states the exit code, so that RECORD=1 accepts no new failure."""
        with tempfile.TemporaryFile() as stdout:
            stderr = self.project.run(command, code=code, stdout=stdout)
            stdout.seek(0)
            self.compare(name, command, stderr.code, stdout.read().decode(), stderr, masks)

    def compare(self, name, command, code, stdout, stderr, masks=None):
        """Compares the result of a command that has already run with NAME.txt. `masks` has replacements to apply in addition to MASKS."""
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
