"""Tests that asaman still accepts every command-line option of its earlier versions."""

import json
import re

import pytest
from released.releases import EARLIER_VERSIONS_DIR

RELEASED_OPTIONS = [json.loads(file.read_text()) for file in sorted(EARLIER_VERSIONS_DIR.glob("*/options.json"))]
# Valid values for the options that need a specific format. The test passes "1" to every other option that takes a value.
OPTION_VALUES = {
    "--as-of": "2024-01-01",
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
POSITIONAL_ARGUMENTS = dict.fromkeys(["affected", "canonicalise", "canonicalize", "generate", "survey"], "a")
POSITIONAL_ARGUMENTS |= {"diff": "a b", "key": "show a", "root": "debian a"}


@pytest.mark.parametrize("command", sorted(set().union(*RELEASED_OPTIONS)))
def test_command_accepts_options_of_earlier_asaman_versions(project, command):
    """Appends the unknown option `--the-last` so that the command only parses its arguments.

    If the error is about `--the-last`, the parser accepted all the options before it.
    """
    program = "asaman-generate" if command == "generate" else f"asaman {command}"
    values = OPTION_VALUES | {"--format": "json"} if command in ("verify", "evidence", "review") else OPTION_VALUES
    # Some options may be given only once, so short and long names are tested in separate commands.
    patterns = (r"(?<!\S)(-\w)(=?)", r"(--[a-z-]+)(=?)")
    option_lists = {frozenset(re.findall(pattern, release.get(command, ""))) for release in RELEASED_OPTIONS for pattern in patterns}
    for options in option_lists:
        if not any(options < longer for longer in option_lists):  # Skip options that a larger set already covers.
            arguments = " ".join(f"{name}={values.get(name, 1)}" if takes_value else name for name, takes_value in sorted(options))
            project.run(f"{program} {POSITIONAL_ARGUMENTS.get(command, '')} {arguments} --the-last", "unknown option '--the-last'", code=2)
