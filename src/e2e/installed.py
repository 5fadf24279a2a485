#!/usr/bin/env python3
"""Uses an installed asaman outside the checkout: on a terminal, in a fresh uv project, and with an empty cache.

Usage: installed.py NAME ASAMAN UV [--all]. With --all it builds all of examples/requirements.txt, not only two packages.
"""

import contextlib
import hashlib
import os
import pty
import re
import subprocess
import sys
import tempfile
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
PROJECT = '[project]\nname = "demo"\nversion = "1.0"\nrequires-python = ">=3.8"\ndependencies = ["idna==3.10"]\n'
COLOUR = re.compile(r"\x1b\[[0-9;]*3[1-6][0-9;]*m")
SPINNER = re.compile("[⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏]")
NAME, ASAMAN, UV, *OPTIONS = sys.argv[1:]


def report(good, name, output):
    print(f"{'ok' if good else 'not ok'} installed: {NAME}: {name}", flush=True)
    if not good:
        for line in output.splitlines()[-30:]:
            print(f"  | {line[-300:]!r}", flush=True)


def on_terminal(*command, **variables):
    """Returns the exit code, and all that the terminal got."""
    screen, terminal = pty.openpty()
    with subprocess.Popen(command, stdin=terminal, stdout=terminal, stderr=terminal, env={**os.environ, **variables}) as process:
        os.close(terminal)
        shown = b""
        with contextlib.suppress(OSError):  # Linux reports the end as an error
            while chunk := os.read(screen, 65536):
                shown += chunk
    os.close(screen)
    return process.returncode, shown.decode(errors="replace")


def verify_uv_project():
    Path("pyproject.toml").write_text(PROJECT)
    subprocess.run([UV, "sync", "-q", "--python", sys.executable], check=True)
    code, shown = on_terminal("sh", "-c", '. .venv/bin/activate && ! python -m pip --version 2> /dev/null && "$0" verify', ASAMAN)
    report(code == 0 and "1 of 1 " in shown, "it verifies a uv project from its activated environment, which has no pip", shown)
    report(SPINNER.search(shown) and "elapsed" in shown, "verify shows live progress", shown)
    report(COLOUR.search(shown), "verify shows colours", shown)


def build_examples():
    text = (EXAMPLES / "requirements.txt").read_text()
    expected = {name: digest for digest, name in map(str.split, (EXAMPLES / "wheels.sha256").read_text().splitlines())}
    if "--all" not in OPTIONS:
        text = "".join(re.findall(r"^(?:six|idna)==.*\n.*\n", text, re.MULTILINE))
        expected = {name: digest for name, digest in expected.items() if name.startswith(("six-", "idna-"))}
    Path("requirements.txt").write_text(text)
    build = (ASAMAN, "build", "requirements.txt")

    code, shown = on_terminal(*build, NO_COLOR="1")
    built = {path.name: hashlib.sha256(path.read_bytes()).hexdigest() for path in Path("wheels").glob("*.whl")}
    report(code == 0 and expected and expected.items() <= built.items(), f"{len(expected)} examples have their known hashes", shown)
    report(SPINNER.search(shown) and not COLOUR.search(shown), "NO_COLOR keeps the progress and drops the colours", shown)
    code, shown = on_terminal(*build)
    report(code == 0 and COLOUR.search(shown), "build shows colours", shown)
    code, shown = on_terminal(*build, TERM="dumb")
    report(code == 0 and "\x1b" not in shown, "a dumb terminal gets plain text", shown)
    piped = subprocess.run(build, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    report(piped.returncode == 0 and "\x1b" not in piped.stdout, "a pipe gets plain text", piped.stdout)
    code, shown = on_terminal(ASAMAN, "build", "\x1b]0;title\x07.txt")
    report(code == 2 and "title" in shown and "\x1b]0;" not in shown, "control characters are shown as text", shown)


with tempfile.TemporaryDirectory(prefix="asaman-installed-") as scratch:
    for variable in ("NO_COLOR", "CI", "VIRTUAL_ENV"):
        os.environ.pop(variable, None)
    os.environ.update(TERM="xterm-256color", XDG_CACHE_HOME=f"{scratch}/cache")
    for test in (verify_uv_project, build_examples):
        os.chdir(tempfile.mkdtemp(dir=scratch))
        test()
