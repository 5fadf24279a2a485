"""Tests that the current asaman accepts every command-line option of every earlier release."""

import json
import re

import pytest
from released.releases import SAMPLES

RELEASED_OPTIONS = [json.loads(file.read_text()) for file in sorted(SAMPLES.glob("*/options.json"))]
# These options reject the value "1", which the test passes to all other options.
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
def test_command_accepts_options_of_earlier_releases(project, command):
    """An unknown option at the end stops the command from running. The error must name only that option."""
    program = "asaman-generate" if command == "generate" else f"asaman {command}"
    values = OPTION_VALUES | {"--format": "json"} if command in ("verify", "evidence") else OPTION_VALUES
    # Some options may be given only once, so short and long names are tested in separate commands.
    patterns = (r"(?<!\S)(-\w)(=?)", r"(--[a-z-]+)(=?)")
    option_lists = {frozenset(re.findall(pattern, release.get(command, ""))) for release in RELEASED_OPTIONS for pattern in patterns}
    for options in option_lists:
        if not any(options < longer for longer in option_lists):  # A subset of another list needs no run of its own.
            arguments = " ".join(f"{name}={values.get(name, 1)}" if takes_value else name for name, takes_value in sorted(options))
            project.run(f"{program} {POSITIONAL_ARGUMENTS.get(command, '')} {arguments} --the-last", "unknown option '--the-last'", code=2)
