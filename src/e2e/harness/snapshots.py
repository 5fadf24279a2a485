"""Compares the output and exit code of a command with a snapshot file. If the environment has RECORD=1, rewrites the file instead."""

import difflib
import os
import re
import sys
import tempfile

import pytest

from harness import CHECKOUT

FOLDER = CHECKOUT / "src/e2e/output/snapshots"
UPDATE_COMMAND = "RECORD=1 ./check snapshots"
# Some output, such as ports and durations, varies between runs. These {regex: replacement} rules normalize it before the comparison.
MASKS = {
    # Drop the `running ...` progress lines. asaman prints one per minute, so they appear only when the machine is slow.
    r"^running .*\n": "",
    # Sort the `fetched ...` lines, because downloads finish in any order.
    r"(^fetched .*\n)+": lambda lines: "".join(sorted(lines[0].splitlines(keepends=True))),
    r"(127\.0\.0\.1:|--port )\d+": r"\1[PORT]",
    r"\b(\d+m\d\d|\d+\.\d)s\b": "[TIME]",
    # Drop the padding after a table's TIME heading, because the column's width depends on the measured durations.
    r"(?<=  TIME  ) +": "",
    r"(?<= )/\S*/python[\d.]*$": "[PYTHON]",
    rf"\b3\.{sys.version_info.minor}\.\d[\w+]*": "3.[X].[Y]",
    rf"\b3\.{sys.version_info.minor}\b": "3.[X]",
}


class Snapshots:
    """Checks commands against their snapshots. A mismatch fails only a subtest, so that one run shows all differences."""

    def __init__(self, project, subtests):
        self.project, self.subtests = project, subtests

    def __call__(self, name, command, code=0, masks=None):
        """Runs a command, and compares its output with the snapshot file `name`.txt.

        Checks the exit code even when RECORD=1 rewrites the snapshots, so that an unexpected failure never becomes a snapshot.
        """
        with tempfile.TemporaryFile() as stdout:
            stderr = self.project.run(command, code=code, stdout=stdout)
            stdout.seek(0)
            self.compare(name, command, stderr.code, stdout.read().decode(), stderr, masks)

    def compare(self, name, command, code, stdout, stderr, masks=None):
        """Compares the output and exit code of a finished command with the snapshot file `name`.txt.

        `masks` maps additional regexes to placeholders, for text that varies between runs.
        """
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
                pytest.fail(f"{file} is missing; to write it, run {UPDATE_COMMAND}\n{actual}", pytrace=False)
            expected = file.read_bytes().decode()
            if actual != expected:
                diff = difflib.unified_diff(expected.splitlines(keepends=True), actual.splitlines(keepends=True), str(file), "this run")
                pytest.fail(f"the output changed; to accept it, run {UPDATE_COMMAND}\n{''.join(diff)}", pytrace=False)
