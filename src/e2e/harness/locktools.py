"""Helpers for comparing how asaman and other package managers (pip, Poetry, PDM, Pipenv) read lock files.

The benchmark bench/sync/locks.py also imports this module.
"""

import json
import os
import re
import sys
from pathlib import Path

from harness import CHECKOUT
from harness.checkouts import compile_java_helper, find_built_program

PYTHON = Path(sys.executable).resolve()
PINS = re.findall(r"(?m)^\w+==.*", (CHECKOUT / "tools/pins/lock-tools.txt").read_text())


def install_programs(shared, name, packages):
    """Installs packages into a virtual environment that all tests share, and returns its `bin` directory."""

    def install(folder):
        folder.run(["uv", "venv", "--no-project", "--python", PYTHON, "."])
        folder.run(["uv", "pip", "install", "--python", "bin/python", *packages])

    return shared.create_once(name, install) / "bin"


def tool_environment(shared, project, index=None):
    """Returns environment variables that put Poetry, PDM and Pipenv on PATH, and make these tools ignore the user's own configuration.

    The variable TOOLS is set to the `bin` directory of the tools' virtual environment, which also contains `python` and `pip`.
    """
    tools = install_programs(shared, "lock-tools", PINS)
    links = shared.create_once("lock-tools-bin", f'ln -s "{tools}"/{{poetry,pdm,pipenv,virtualenv}} .')
    inherited = {name: value for name, value in project.env.items() if name.startswith(("GIT_", "JAVA_HOME", "XDG_CACHE_HOME"))}
    if index:
        inherited |= dict.fromkeys(["UV_DEFAULT_INDEX", "PIP_INDEX_URL", "PDM_PYPI_URL", "PIPENV_PYPI_MIRROR"], index.url)
    return inherited | {
        "PATH": f"{links}:{project.env['PATH']}", "TOOLS": tools, "HOME": project.path.parent, "LC_ALL": "C.UTF-8", "COLUMNS": "200",
        "PIP_CONFIG_FILE": os.devnull, "PIP_DISABLE_PIP_VERSION_CHECK": "1", "PDM_CHECK_UPDATE": "false",
        "UV_PYTHON": PYTHON, "UV_PYTHON_DOWNLOADS": "never", "PYTHON_KEYRING_BACKEND": "keyring.backends.null.Keyring",
        # Disable PDM's cache, because on a busy machine PDM's threads time out while they wait to lock the cache.
        "PDM_NO_CACHE": "1",
    }


def download_wheels(shared, folder, *requirements):
    """Downloads published wheels from the real package index into `folder`."""
    tools = install_programs(shared, "lock-tools", PINS)
    folder.run([tools / "pip", "--python", tools / "python", "download", "--no-deps", "--only-binary", ":all:", *requirements])


def normalize_pins(pairs):
    return {re.sub(r"[-_.]+", "-", name).lower() + "==" + version for name, version in pairs}


def run_python_with_packaging_markers(project, code, text=""):
    """Runs the Python snippet `code` with `text` on stdin, and returns its output. `json`, `sys` and `packaging.markers.*` are pre-imported."""
    return project.run([project.env["TOOLS"] / "python", "-c", "import json, sys\nfrom packaging.markers import *\n" + code], input=text)


def select_from_locks(shared, project, queries):
    """Returns the packages that asaman would install from a lock file. The result has one entry per query.

    A query is a pair of the lock file's path and a string of options, such as "--group dev" or "--all".
    """
    program, helper_class = find_built_program(), "org.asaman.formats.applock.LockSelection"
    class_path = f"{compile_java_helper(shared, helper_class)}:{program.class_path}"
    markers, lines = json.loads(run_python_with_packaging_markers(project, "print(json.dumps(default_environment()))")), []
    for lock, options in queries:
        groups, extras = re.findall(r"--group (\w+)", options), re.findall(r"--extra (\w+)", options)
        lines.append(json.dumps({"lock": str(lock), "markers": markers, "groups": groups, "extras": extras, "all": options == "--all"}))
    java = [f"{program.jdk}/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx512m", "-cp", class_path]
    output = project.run([*java, helper_class], input="\n".join(lines))
    return [json.loads(line) for line in output.splitlines() if line.startswith("{")]
