"""Tests the question that a sync asks on a terminal before it compiles for more than ten minutes."""

import os
import platform
import pty

import pytest
from harness.packages import make_wheel, tiny

QUESTION = "Compile now? [Y/n]"


@pytest.fixture
def slow_project(project, index):
    """The packages are tiny, but asaman knows their names as those of very long builds."""
    names = ["grpcio", "scipy"]
    files = tiny(*names)
    for name in names:
        files |= make_wheel(name, "1.0", {f"{name}.py": "value = 1\n"}, tag=f"py3-none-manylinux2014_{platform.machine()}")
    settings = f'index-url = "{index.url}"\n[sync."requirements.txt"]\nhermetic = false\ncheck-updates = false\n'
    return project.write({"requirements.txt": index.publish(files), "asaman.toml": settings}).at(CI=None, XDG_CACHE_HOME=project / "cache")


def sync_on_terminal(project, answers, *options, command=("sync", "--no-install"), code=0):
    keyboard, terminal = pty.openpty()
    os.write(keyboard, answers.encode())
    with project.at(TERM="dumb").start(["asaman", *command, *options], stdin=terminal, stdout=terminal, stderr=terminal) as process:
        exit_code = process.wait(300)
    output = os.read(keyboard, 1 << 16).decode()
    os.close(keyboard)
    os.close(terminal)
    assert exit_code == code, output
    return output


def test_declining_uses_published_wheels_until_the_hint_builds_them(slow_project):
    output = sync_on_terminal(slow_project, "perhaps\nn\n")
    assert output.count(QUESTION) == 2
    assert all(text in output for text in ("grpcio: about ", "scipy: about ", "2 downloaded", "asaman sync --no-binary grpcio,scipy"))

    output = sync_on_terminal(slow_project, "", "--no-binary", "grpcio,scipy")
    assert "2 built" in output and QUESTION not in output


def test_empty_answer_builds(slow_project):
    output = sync_on_terminal(slow_project, "\n")
    assert "2 built" in output and output.count("note: compiling") == 1


def test_end_of_input_builds_nothing(slow_project):
    sync_on_terminal(slow_project, "\x04", code=130)
    assert not (slow_project / "wheels").exists()


def test_run_asks_too_and_leaves_later_input_to_the_command(slow_project):
    output = sync_on_terminal(slow_project, "n\nlater\n", "python", "-c", "print(input().upper())", command=["run"])
    assert all(text in output for text in (QUESTION, "2 downloaded", "LATER"))


def test_sync_without_terminal_goes_on(slow_project):
    assert QUESTION not in slow_project.run("asaman sync --no-install", "--only-binary grpcio,scipy", "2 built")
