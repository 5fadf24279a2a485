"""Removes the paths into the checkout from a job's variables. A pull request could put its own Python, Java, git hook or cache there.

Whether a file exists does not count, because the pull request could then remove any variable by committing a file that is named like its value.
"""

from __future__ import annotations

import os
import re
import shlex
import sys
from pathlib import Path
from typing import Mapping

from asaman.messages import Message

# The variables that are checked: those that configure a program which the jobs start. A requirements file may need any other.
TOOL_VARIABLES = (
    r"PATH|HOME|TMPDIR|ENV|BASH_ENV|CDPATH|CLASSPATH|GCONV_PATH|CC|CXX|WORKON_HOME|VIRTUAL_ENV|RUNNER_TOOL_CACHE|AGENT_TOOLSDIRECTORY"
    r"|(PYTHON|PYENV|_?JAVA|MAVEN|RUST).*|(ASAMAN|ASDF|CARGO|CONDA|DYLD|GIT|JDK|LD|M2|MISE|NODE|OPENSSL|PDM|PIP|PIPENV|POETRY|SSH|TAR|UV|XDG)_.*"
)
# Not checked: inputs, credentials and certificates cannot select a program. `remove_git_settings` checks GIT_CONFIG_* instead.
EXEMPT_VARIABLES = (
    r"ASAMAN_CI_.*|.*(TOKEN|PASSWORD|PASSPHRASE|USERNAME|HEADER|CERT|CAINFO|CAPATH|_KEY).*"
    r"|GIT_(AUTHOR_.*|COMMITTER_.*|CONFIG_(VALUE_\d+|PARAMETERS))"
)
# These locate the project and its packages, which a pull request controls anyway. They are removed only while asaman itself is installed.
PROJECT_VARIABLES = (
    r"(PIP|UV|PDM|PIPENV|POETRY)_.*(CONFIG_FILE|CONFIG_DIR|FIND_LINKS|INDEX|CONSTRAINT|OVERRIDE|PIPFILE).*|UV_(PROJECT|WORKING_DIR.*)"
)
# These name the environment that a sync installs into.
INSTALL_TARGET_VARIABLES = r"VIRTUAL_ENV|CONDA_PREFIX|UV_PROJECT_ENVIRONMENT|WORKON_HOME|POETRY_VIRTUALENVS_PATH"

# In these variables and git settings, even a single word is a path.
PATH_NAMES = r"(?i).*(PATH|HOME|DIR|DIRS|DIRECTORY|FILE|ROOT|PREFIX|BASE|ENV|ENVIRONMENT|CONF|CONFIG|GLOBAL|SYSTEM|CONSTRAINT|REQUIREMENT|FIND_LINKS)"
PROGRAM_GIT_SETTINGS = r"(?i).*(path|dir|file|fsmonitor|helper|command|askpass|proxy|program|uploadpack|clean|smudge|process|textconv|external)"

# The values that this process has removed or changed. The user's own test command gets them back.
ORIGINALS: dict[str, str] = {}


def is_in_checkout(path: str) -> bool:
    """Returns whether the path is relative or passes through the checkout, even if a committed symlink then leads out of it."""
    if not os.path.isabs(path := os.path.expanduser(path)):
        return True
    normalized = Path(os.path.normpath(path))
    targets = [Path(os.path.realpath(part)) for part in (Path(path), normalized, *normalized.parents)]
    return any(Path.cwd() in (target, *target.parents) for target in targets)


def points_into_checkout(name: str, value: str) -> bool:
    """Returns whether a variable refers to the checkout. Its value may be a path, a URL, or options such as `-javaagent:tools/agent.jar`."""
    value = re.sub(r"\b(?!file:)[a-z][a-z0-9+]*://\S*", "", value).replace("file://", "").strip()
    if re.fullmatch(PATH_NAMES, name):
        return value.lower() not in ("", "0", "1", "true", "false", "yes", "no") and is_in_checkout(value)
    words = re.split(r"""[\s=:,;@!'"]+""", value)
    return os.getcwd() + "/" in value or any(is_in_checkout(word) for word in words if "/" in word or word.startswith("."))


def filter_value(name: str, value: str) -> str | None:
    """Returns what is left of the value, or None if the variable must go."""
    if name == "HOME" and is_in_checkout(value):
        home = Path(os.environ["RUNNER_TEMP"], "asaman-home")
        home.mkdir(exist_ok=True)
        return str(home)
    if name.endswith(("PATH", "DIRS")) and value:
        # An empty entry means the current directory.
        return ":".join(entry for entry in value.split(":") if not is_in_checkout(entry)) or None
    if name.endswith(("FIND_LINKS", "CONSTRAINT", "REQUIREMENT")):
        return None if any(points_into_checkout(name, word) for word in value.replace(",", " ").split()) else value
    return None if points_into_checkout(name, value) else value


def remove_git_settings(environment: dict[str, str]) -> None:
    def is_unsafe(key: str, value: str) -> bool:
        return bool(re.fullmatch(PROGRAM_GIT_SETTINGS, key)) and not key.lower().startswith("http.") and points_into_checkout(key, value)

    for name, key in list(environment.items()):
        if name.startswith("GIT_CONFIG_KEY_") and is_unsafe(key, environment.get(name.replace("KEY", "VALUE"), "")):
            # Replace the key instead of removing it, because git fails on a gap in the numbers of GIT_CONFIG_KEY_*.
            environment[name] = "asaman.ignored"
    settings = re.findall(r"(?:'[^']*'|\\.|[^\s'])+", environment.get("GIT_CONFIG_PARAMETERS", ""))
    safe_settings = [setting for setting in settings if not is_unsafe(*shlex.split(setting)[0].partition("=")[::2])]
    if safe_settings != settings:
        environment["GIT_CONFIG_PARAMETERS"] = " ".join(safe_settings)


def without_checkout_paths(environment: Mapping[str, str], keep: str = "") -> dict[str, str]:
    """Returns the variables without their paths into the checkout, apart from those whose names match the pattern `keep`."""
    result = {}
    for name, value in environment.items():
        is_examined = re.fullmatch(TOOL_VARIABLES, name) and not re.fullmatch(f"{EXEMPT_VARIABLES}|{keep}", name)
        if (rest := filter_value(name, value) if is_examined else value) is not None:
            result[name] = rest
    remove_git_settings(result)
    return result


def ignore_checkout_paths(step: str) -> None:
    """Changes this process's variables, and names them in a note."""
    # asaman-ci has already shortened PATH, to find Python.
    job_path = os.environ.pop("ASAMAN_CI_JOB_PATH")
    if step == "test" or (step == "action-build" and os.environ["ASAMAN_CI_MODE"] == "sync"):
        keep = f"{PROJECT_VARIABLES}|{INSTALL_TARGET_VARIABLES}"
    else:
        keep = "" if step in ("action-install", "action-start", "package") else PROJECT_VARIABLES
    safe = without_checkout_paths(os.environ, keep)
    ORIGINALS.update({name: value for name, value in os.environ.items() if safe.get(name) != value})
    if set(job_path.split(":")) - set(safe.get("PATH", "").split(":")):
        ORIGINALS["PATH"] = job_path
    os.environ.clear()
    os.environ.update(safe)
    if ORIGINALS:
        summary = f"this step ignores the paths into the checkout in {', '.join(sorted(ORIGINALS))}"
        print(Message(summary, cause="a pull request could replace asaman or its tools there").format("note"), file=sys.stderr)
