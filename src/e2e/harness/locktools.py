"""Provides pip, Poetry, PDM and Pipenv, and asks asaman what it selects from their locks. bench/locks.py uses this too."""

import json
import os
import re
import sys
from pathlib import Path

from harness import CHECKOUT

PYTHON = Path(sys.executable).resolve()
# This PDM does not work with hishel 2.
PINS = ["poetry==2.5.3", "pdm==2.29.4", "hishel==1.4.0", "pipenv==2026.14.2", "pip==26.3.1"]


def install_programs(shared, name, packages):
    """The folder `bin` of an environment with these packages."""

    def make(folder):
        folder.run(["uv", "venv", "--no-project", "--python", PYTHON, "."])
        folder.run(["uv", "pip", "install", "--python", "bin/python", *packages])

    return shared.create_once(name, make) / "bin"


def tool_environment(shared, project, index=None):
    """The variables to run the tools with, without any setting of the user. Their own Python and pip are in $TOOLS."""
    tools = install_programs(shared, "lock-tools", PINS)
    links = shared.create_once("lock-tools-bin", f'ln -s "{tools}"/{{poetry,pdm,pipenv,virtualenv}} .')
    kept = {name: value for name, value in project.env.items() if name.startswith(("GIT_", "JAVA_HOME", "XDG_CACHE_HOME"))}
    if index:
        kept |= dict.fromkeys(["UV_DEFAULT_INDEX", "PIP_INDEX_URL", "PDM_PYPI_URL", "PIPENV_PYPI_MIRROR"], index.url)
    return kept | {
        "PATH": f"{links}:{project.env['PATH']}", "TOOLS": tools, "HOME": project.path.parent, "LC_ALL": "C.UTF-8", "COLUMNS": "200",
        "PIP_CONFIG_FILE": os.devnull, "PIP_DISABLE_PIP_VERSION_CHECK": "1", "PDM_CHECK_UPDATE": "false",
        "UV_PYTHON": PYTHON, "UV_PYTHON_DOWNLOADS": "never", "PYTHON_KEYRING_BACKEND": "keyring.backends.null.Keyring",
        "PDM_NO_CACHE": "1",  # on a busy machine, PDM's threads lock each other out of its cache
    }


def download_wheels(shared, folder, *requirements):
    """Fetches published wheels."""
    tools = install_programs(shared, "lock-tools", PINS)
    folder.run([tools / "pip", "--python", tools / "python", "download", "--no-deps", "--only-binary", ":all:", *requirements])


def normalize_pins(pairs):
    return {re.sub(r"[-_.]+", "-", name).lower() + "==" + version for name, version in pairs}


def run_with_markers(project, code, text=""):
    """Runs code that can use packaging.markers."""
    return project.run([project.env["TOOLS"] / "python", "-c", "import json, sys\nfrom packaging.markers import *\n" + code], input=text)


def select_from_locks(shared, project, queries):
    """An answer for each pair of a lock and options, such as "--group dev --extra fast" or "--all"."""
    app, _, jdk = (CHECKOUT / ".tools/current").read_text().splitlines()[:3]
    jars = f"{CHECKOUT}/.tools/{app}/asaman.jar:{CHECKOUT}/.tools/{app}/lib/*"
    source = CHECKOUT / "src/test/java/org/asaman/formats/applock/LockSelection.java"
    classes = shared.create_once("lock-selection", [f"{jdk}/bin/javac", "-J-XX:TieredStopAtLevel=1", "-cp", jars, "-d", ".", source])
    markers, lines = json.loads(run_with_markers(project, "print(json.dumps(default_environment()))")), []
    for lock, options in queries:
        groups, extras = re.findall(r"--group (\w+)", options), re.findall(r"--extra (\w+)", options)
        lines.append(json.dumps({"lock": str(lock), "markers": markers, "groups": groups, "extras": extras, "all": options == "--all"}))
    java = [f"{jdk}/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx512m", "-cp", f"{classes}:{jars}"]
    printed = project.run([*java, "org.asaman.formats.applock.LockSelection"], input="\n".join(lines))
    return [json.loads(line) for line in printed.splitlines() if line.startswith("{")]
