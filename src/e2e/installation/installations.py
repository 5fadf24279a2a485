"""What the tests of installing share: a machine without Java, and the checks of every installation."""

import contextlib
import os
import pty
import re
import shlex
import shutil
import sys
from pathlib import Path

from harness import CHECKOUT
from harness.packages import example_pins, file_hashes, sha256

PYTHON = shlex.quote(sys.executable)
KNOWN_HASHES = {name: digest for digest, name in map(str.split, (CHECKOUT / "examples/wheels.sha256").read_text().splitlines())}
ALL_EXAMPLES = (CHECKOUT / "examples/requirements.txt").read_text()
COLOUR = re.compile(r"\x1b\[[0-9;]*3[1-6][0-9;]*m")
SPINNER = re.compile("[⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏]")


def without_java():
    """What stands before a command to hide every JDK and Maven from it. It needs root."""
    maven = shutil.which("mvn")
    folders = ["/usr/lib/jvm", os.environ.get("JAVA_HOME"), maven and str(Path(maven).resolve().parent)]
    mounts = "".join(f"[ ! -d {folder} ] || mount -t tmpfs none {folder}; " for folder in map(shlex.quote, filter(None, folders)))
    return shlex.join(["unshare", "-m", "sh", "-ec", mounts + 'exec "$@"', "sh", "env", "-u", "JAVA_HOME"])


def url_with_hash(wheel):
    return f"{wheel.as_uri()}#sha256={sha256(wheel)}"


def with_front_ends(shared, project):
    """The project, with an environment first on PATH that has the wheel with its own Java, and the usual tools."""
    packages = f"{shlex.quote(str(shared.wheel_with_java()))} pip build auditwheel patchelf pipx"
    folder = shared.create_once("front-ends", f"uv venv -q --python {PYTHON} venv; uv pip install -q --no-cache --python venv {packages}")
    return project.at(PATH=f"{folder}/venv/bin:{project.env['PATH']}", UV_CACHE_DIR=None)


def as_new_user(project):
    """With a colour terminal and an empty cache."""
    return project.at(TERM="xterm-256color", NO_COLOR=None, CI=None, XDG_CACHE_HOME=project.path.with_name("cache"))


def on_terminal(project, line, code=0):
    """Returns all that the terminal got."""
    screen, terminal = pty.openpty()
    shown = b""
    with open(screen, "rb", buffering=0) as reader, project.start(line, stdin=terminal, stdout=terminal, stderr=terminal) as process:
        os.close(terminal)
        with contextlib.suppress(OSError):  # Linux reports the end as an error
            while chunk := reader.read(65536):
                shown += chunk
        print(shown[-3000:])
        assert process.wait() == code, f"{line} ended with {process.returncode}, not {code}"
    return shown.decode(errors="replace")


def check_verify_on_a_terminal(project, asaman):
    """In the activated environment of a uv project, which has no pip."""
    project = as_new_user(project)
    project.write({"pyproject.toml": '[project]\nname = "demo"\nversion = "1.0"\nrequires-python = ">=3.8"\ndependencies = ["idna==3.10"]\n'})
    project.run(f"uv sync -q --python {PYTHON}")
    project.run(".venv/bin/python -m pip --version", "No module named pip", code=1)
    shown = on_terminal(project, f". .venv/bin/activate; {asaman} verify")
    assert "1 of 1 " in shown
    assert SPINNER.search(shown) and "elapsed" in shown
    assert COLOUR.search(shown)


def check_build_on_a_terminal(project, asaman, long):
    project = as_new_user(project).write({"requirements.txt": ALL_EXAMPLES if long else example_pins("six", "idna")})
    expected = {name: digest for name, digest in KNOWN_HASHES.items() if long or name.startswith(("six-", "idna-"))}
    build = f"{asaman} build requirements.txt"
    shown = on_terminal(project, f"NO_COLOR=1 {build}")
    assert expected and expected.items() <= file_hashes(project / "wheels").items()
    assert SPINNER.search(shown) and not COLOUR.search(shown)
    assert COLOUR.search(on_terminal(project, build))
    assert "\x1b" not in on_terminal(project, f"TERM=dumb {build}")
    assert "\x1b" not in project.run(f"{build} 2>&1 | cat")
    shown = on_terminal(project, asaman + r" build $'\e]0;title\a.txt'", code=2)
    assert "title" in shown and "\x1b]0;" not in shown, "control characters must be shown as text"
