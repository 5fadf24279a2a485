"""Provides helpers for the installation tests: hiding Java from a command, and checking an installed asaman on a terminal."""

import contextlib
import os
import pty
import re
import shlex
import shutil
import sys
from pathlib import Path

from harness import CHECKOUT
from harness.packages import example_pins, file_hashes

PYTHON = shlex.quote(sys.executable)
EXAMPLE_WHEEL_HASHES = {name: digest for digest, name in map(str.split, (CHECKOUT / "examples/wheels.sha256").read_text().splitlines())}
EXAMPLE_REQUIREMENTS = (CHECKOUT / "examples/requirements.txt").read_text()
COLOUR_ESCAPE = re.compile(r"\x1b\[[0-9;]*3[1-6][0-9;]*m")
SPINNER_CHARACTER = re.compile("[⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏]")


def command_prefix_hiding_java():
    """Returns a shell command prefix that hides every JDK and Maven by mounting over their directories, which requires root."""
    mavens = filter(None, (shutil.which("mvn", path=folder) for folder in os.get_exec_path()))
    folders = ["/usr/lib/jvm", os.environ.get("JAVA_HOME"), *sorted({str(Path(maven).resolve().parent) for maven in mavens})]
    mounts = "".join(f"[ ! -d {folder} ] || mount -t tmpfs none {folder}; " for folder in map(shlex.quote, filter(None, folders)))
    return shlex.join(["unshare", "-m", "sh", "-ec", mounts + 'exec "$@"', "sh", "env", "-u", "JAVA_HOME"])


# This command runs asaman as a user would after `uv tool install`. It hides the machine's JDKs.
# It also hides the checkout's uv, whose directory is the first PATH entry.
INSTALLED_ASAMAN = command_prefix_hiding_java() + ' PATH="${PATH#*:}" "$UV_TOOL_BIN_DIR"/asaman'


def add_packaging_tools_to_path(shared, project):
    """Installs asaman, pip, build, auditwheel, patchelf and pipx. Returns `project` with these programs on its PATH."""
    packages = f"{shlex.quote(str(shared.wheel_with_java()))} pip build auditwheel patchelf pipx"
    folder = shared.create_once("front-ends", f"uv venv -q --python {PYTHON} venv; uv pip install -q --no-cache --python venv {packages}")
    return project.at(PATH=f"{folder}/venv/bin:{project.env['PATH']}", UV_CACHE_DIR=None)


def use_colour_terminal_and_empty_cache(project):
    """Returns `project` with the environment variables of a first-time user: a colour terminal and an empty cache."""
    return project.at(TERM="xterm-256color", NO_COLOR=None, CI=None, XDG_CACHE_HOME=project.path.with_name("cache"))


def run_on_terminal(project, command, code=0):
    """Runs the command on a pseudo-terminal, asserts its exit code, and returns its output including escape sequences."""
    controller, terminal = pty.openpty()
    output = b""
    with open(controller, "rb", buffering=0) as reader, project.start(command, stdin=terminal, stdout=terminal, stderr=terminal) as process:
        os.close(terminal)
        with contextlib.suppress(OSError):  # Linux raises EIO when the other end of the pseudo-terminal closes.
            while chunk := reader.read(65536):
                output += chunk
        print(output[-3000:])
        assert process.wait() == code, f"{command} ended with {process.returncode}, not {code}"
    return output.decode(errors="replace")


def assert_verify_works_on_terminal(project, asaman):
    """Asserts that `asaman verify` passes and shows a spinner and colours when run on a terminal.

    The command runs in the activated virtual environment of a uv project, where pip is not installed.
    """
    project = use_colour_terminal_and_empty_cache(project)
    project.write({"pyproject.toml": '[project]\nname = "demo"\nversion = "1.0"\nrequires-python = ">=3.8"\ndependencies = ["idna==3.10"]\n'})
    project.run(f"uv sync -q --python {PYTHON}")
    project.run(".venv/bin/python -m pip --version", "No module named pip", code=1)
    output = run_on_terminal(project, f". .venv/bin/activate; {asaman} verify")
    assert "1 of 1 " in output
    assert SPINNER_CHARACTER.search(output) and "elapsed" in output
    assert COLOUR_ESCAPE.search(output)


def assert_build_works_on_terminal(project, asaman, long):
    """Asserts that `asaman build` produces the hashes in examples/wheels.sha256, and prints colours only on a colour terminal."""
    project = use_colour_terminal_and_empty_cache(project).write({"requirements.txt": EXAMPLE_REQUIREMENTS if long else example_pins("six", "idna")})
    expected = {name: digest for name, digest in EXAMPLE_WHEEL_HASHES.items() if long or name.startswith(("six-", "idna-"))}
    build = f"{asaman} build requirements.txt"
    output = run_on_terminal(project, f"NO_COLOR=1 {build}")
    assert expected and expected.items() <= file_hashes(project / "wheels").items()
    assert SPINNER_CHARACTER.search(output) and not COLOUR_ESCAPE.search(output)
    assert COLOUR_ESCAPE.search(run_on_terminal(project, build))
    assert "\x1b" not in run_on_terminal(project, f"TERM=dumb {build}")
    assert "\x1b" not in project.run(f"{build} 2>&1 | cat")
    output = run_on_terminal(project, asaman + r" build $'\e]0;title\a.txt'", code=2)
    assert "title" in output and "\x1b]0;" not in output, "control characters must be shown as text"
