"""Counts the work of a sync, and tests that cached facts change no result."""

import hashlib
import random
import re
from collections import Counter

import pytest
from harness import CHECKOUT, seed
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel
from sync.sample_projects import lock_dependencies, set_up_project_and_index
from sync.test_sync_reads import UV_THREAD

MODULES = [
    "VALUE = 1\n",
    "VALUE = 2\r\n",
    "import subprocess\nsubprocess.run(['true'])\n",
    "import subprocess\nsubprocess.run(['true', '\\ud800 \\xe9'])\n",
    "import socket\ndef later():\n    socket.create_connection(('example.org', 1))\n",
    "from . import test_a\n",
    "def test_it(): pass\nimport os\nos.system('true')\n",
    "def (:\n",
]


def trace(app, command):
    """Returns the system calls on files of asaman and of its children, apart from uv."""
    app.run(f"strace -f -qq -Y -s 300 --seccomp-bpf -e trace=%file -o ../calls {CHECKOUT}/asaman {command}")
    return [line for line in app.read("../calls").splitlines() if not UV_THREAD.match(line)]


def count_opens(calls, content):
    name = hashlib.sha256(content).hexdigest()
    return sum(1 for line in calls if "openat(" in line and re.search(f'/cas/../{name}"', line))


@pytest.mark.strace
def test_sync_does_no_work_twice(shared, project, index):
    app = set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(app, "uv", ["web==1", "large==1"])
    app.run("git init -qb main; asaman sync")
    app.commit("old")
    lock_dependencies(app, "uv", ["web==2", "large==1"])
    app = app.at(XDG_CACHE_HOME=str(app / "../empty-cache"))
    sdist = next(content for name, content in index.files.items() if name.endswith("web-2.tar.gz"))

    index.request_counts.clear()
    calls = trace(app, "sync")
    assert count_opens(calls, sdist) == 1, "the download hashes the sdist, and one pass unpacks it"
    assert {count for path, count in index.request_counts.items() if path.startswith("/simple/")} == {1}
    # These commands get their question on stdin.
    questions = Counter(re.findall(r'execve\(.*bareRepository=explicit", (?!"cat-file|"check-ignore)(.*?)\]', "\n".join(calls)))
    assert questions and {question for question, count in questions.items() if count > 1} == set()

    app.run("git checkout -q verified-uv.txt uv.lock.build.toml wheels; git clean -qf wheels")
    assert count_opens(trace(app, "sync"), sdist) <= 1, "the cached facts need no more than a check of the sdist's hash"

    app.commit()
    # A build of the project itself has no sandbox, so a sync looks at every file again after it.
    app.run("sleep 0.1; asaman sync --no-install-project; git checkout -q old")
    calls = [line for line in trace(app, "sync --no-install-project") if re.search(r'site-packages/large([^"]*\.py|-1.dist-info/\w+)"', line)]
    paths = Counter(re.search(r'site-packages/([^"]*)"', line)[1] for line in calls)
    assert len(paths) > 400 and max(paths.values()) == 1, paths.most_common(3)
    assert not [line for line in calls if "openat(" in line]


def publish_random_release(index, rng, name, version):
    """The sdist, its published wheel and its built wheel each have a few modules of their own."""
    source = {f"{name}/{module}.py": rng.choice(MODULES) for module in ("__init__", "a", "test_a", "b")}
    published, built = (make_wheel(name, version, source | {f"{name}/{rng.choice('abc')}.py": rng.choice(MODULES)}) for _ in range(2))
    ((file, content),) = (built if rng.random() < 0.5 else published).items()
    backend = f"import shutil\ndef build_wheel(folder, *_, **__):\n    shutil.copy('built', folder + '/{file}')\n    return '{file}'\n"
    files = {"PKG-INFO": format_metadata(name, version), "pyproject.toml": IN_TREE_BACKEND, "backend.py": backend, "built": content}
    index.publish(published | make_sdist(name, version, source | files))


def test_empty_and_full_cache_give_the_same_output(shared, project, index):
    app = set_up_project_and_index(shared, project, index, "uv")
    rng = random.Random(seed())
    names = [f"pkg{number}" for number in range(4)]
    app.write({"asaman.toml": app.read("asaman.toml") + "".join(f"[packages.{name}]\nimports = []\n" for name in names)})
    for version in "123":
        for name in names:
            publish_random_release(index, rng, name, version)
        lock_dependencies(app, "uv", [f"{name}=={version}" for name in names])
        app.commit(f"v{version}")

    def check(cache, since):
        output = app.at(XDG_CACHE_HOME=str(app / ".." / cache)).run(
            f"set +e; asaman review --since {since}; echo $?; asaman sync --no-install --check-all; echo $?; git reset -q --hard; git clean -qfdx"
        )
        # Parallel builds report in any order.
        return sorted(re.sub(r"\b(to build|built|cached)\b", "ready", output.replace(cache, "CACHE")).splitlines())

    # The first check fills the cache with facts about the same releases in other roles.
    app.run("git checkout -q v2")
    check("full-cache", "v1")
    app.run("git checkout -q v3")
    expected = check("empty-cache", "v2")
    assert any("pkg0" in line for line in expected)
    for _ in range(2):
        assert check("full-cache", "v2") == expected, f"seed {seed()}"
