"""Tests that asaman still accepts every command-line option of its latest release."""

import json
import re

import pytest
from released.releases import LATEST_RELEASE_DIR

RELEASED_OPTIONS = json.loads((LATEST_RELEASE_DIR / "options.json").read_text())
# Valid values for the options that need a specific format. The test passes "1" to every other option that takes a value.
OPTION_VALUES = {
    "--exclude-newer": "2024-01-01",
    "--build-deps": "source",
    "--format": "pylock",
    "--graph": "json",
    "--max-size": "1GB",
    "--platform": "linux-x86_64",
    "--policy": "strict",
    "--remote-header": "a=b",
    "--remote-property": "a=b",
    "--require": "match",
    "--sandbox": "auto",
    "--toolchain": "gcc=14.2",
    "--wheels": "pure",
}
POSITIONAL_ARGUMENTS = {"affected": "a", "canonicalize": "a", "diff": "a b", "generate": "a", "key": "show a"}


@pytest.mark.parametrize("command", RELEASED_OPTIONS)
def test_command_accepts_options_of_latest_release(project, command):
    """Appends the unknown option `--the-last` so that the command only parses its arguments.

    If the error is about `--the-last`, the parser accepted all the options before it.
    """
    program = "asaman-generate" if command == "generate" else f"asaman {command}"
    values = OPTION_VALUES | {"--format": "json"} if command in ("verify", "evidence", "review") else OPTION_VALUES
    # Some options may be given only once, so short and long names are tested in separate commands.
    for pattern in (r"(?<!\S)(-\w)(=?)", r"(--[a-z-]+)(=?)"):
        options = sorted(set(re.findall(pattern, RELEASED_OPTIONS[command])))
        arguments = " ".join(f"{name}={values.get(name, 1)}" if takes_value else name for name, takes_value in options)
        # The options of `asaman run` come before the command that it runs.
        arguments += " --the-last" + " a" * (command == "run")
        project.run(f"{program} {POSITIONAL_ARGUMENTS.get(command, '')} {arguments}", "unknown option '--the-last'", code=2)
