"""The options of earlier releases are still accepted."""

import json
import re

import pytest
from released.releases import SAMPLES

OFFERED = [json.loads(file.read_text()) for file in sorted(SAMPLES.glob("*/options.json"))]
# A valid value for each option that does not take "1".
VALUES = {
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
ARGUMENTS = dict.fromkeys(["affected", "canonicalise", "canonicalize", "generate", "survey"], "a")
ARGUMENTS |= {"diff": "a b", "key": "show a", "root": "debian a"}


@pytest.mark.parametrize("command", sorted(set().union(*OFFERED)))
def test_only_the_last_option_is_unknown(project, command):
    program = "asaman-generate" if command == "generate" else f"asaman {command}"
    values = VALUES | {"--format": "json"} if command in ("verify", "evidence") else VALUES
    # Some options may be given only once, so short and long names go apart.
    forms = (r"(?<!\S)(-\w)(=?)", r"(--[a-z-]+)(=?)")
    lists = {frozenset(re.findall(form, release.get(command, ""))) for release in OFFERED for form in forms}
    for options in lists:
        if not any(options < longer for longer in lists):  # a longer list tests these too
            words = " ".join(f"{name}={values.get(name, 1)}" if takes else name for name, takes in sorted(options))
            project.run(f"{program} {ARGUMENTS.get(command, '')} {words} --the-last", "unknown option '--the-last'", code=2)
