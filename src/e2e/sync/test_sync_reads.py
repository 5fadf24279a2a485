"""Counts the system calls of everyday commands on each settings and lock file."""

import os
import re
from collections import Counter

import pytest
from harness import CHECKOUT
from sync.sample_projects import LOCK_FILES, lock_dependencies, set_up_project_and_index

pytestmark = pytest.mark.strace
MAX_CALLS = 10
# uv reads pyproject.toml again when it builds the project itself.
UV_THREAD = re.compile(r"\d+<(uv|main2|tokio|rayon)")
SETTINGS_OR_LOCK = re.compile(r'"([^"]*(?:\.toml|\.lock|requirements\.txt|verified-\w+\.txt|pip\.conf|Pipfile|\.python-version))"')


def count_calls(app, command, code=0):
    """Returns how often asaman, or any program but uv that it started, named each file outside the cache and the environment."""
    app.run(f"strace -f -qq -Y --seccomp-bpf -e trace=%file -o ../calls {CHECKOUT}/asaman {command}", code=code)
    calls = [line for line in app.read("../calls").splitlines() if "execve(" not in line and not UV_THREAD.match(line)]
    paths = [os.path.normpath(app / name) for line in calls for name in set(SETTINGS_OR_LOCK.findall(line))]
    return Counter(path for path in paths if not path.startswith((app.env["XDG_CACHE_HOME"], str(app / ".venv"))))


@pytest.mark.parametrize("tool", ["uv", *(pytest.param(tool, marks=pytest.mark.heavy) for tool in LOCK_FILES if tool != "uv")])
def test_each_settings_and_lock_file_costs_at_most_ten_system_calls(shared, project, index, tool):
    app = set_up_project_and_index(shared, project, index, tool)
    lock_dependencies(app, tool, ["web==1"])
    app.run("git init -qb main; asaman sync")
    app.commit("old")
    lock_dependencies(app, tool, ["web==2", "lint==2"])
    app.run("asaman sync")
    app.commit()
    counts = {"review": count_calls(app, "review --since old", code=(0, 1)), "status": count_calls(app, "status")}
    app.run("git checkout -q old")
    counts["sync"] = count_calls(app, "sync")
    for command, calls in counts.items():
        assert calls[str(app / LOCK_FILES[tool])] > 0, command
    assert {(command, path): count for command, calls in counts.items() for path, count in calls.items() if count > MAX_CALLS} == {}
