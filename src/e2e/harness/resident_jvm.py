"""Keeps one JVM running per pytest worker and reuses it for asaman commands, because a new JVM needs seconds for even a short command.

resident_client.py decides for each command whether it can use this "resident JVM". To start a new JVM for every command, pass --cold-jvm.
"""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from harness import CHECKOUT, resident_client
from harness.checkouts import compile_java_helper, find_built_program
from harness.project import wait_for

sys.path.append(str(CHECKOUT / "src/python"))

from asaman import launcher  # noqa: E402

SERVER_CLASS = "org.asaman.cli.ResidentJvmServer"
# These JVM options give ResidentJvmServer.java access to JDK internals, so it can set the working directory and PATH per command.
OPENED_PACKAGES = [f"--add-opens=java.base/{package}=ALL-UNNAMED" for package in ("java.io", "java.lang", "sun.nio.fs")]
# The launcher's small heap, and the full garbage collections that asaman asks for, suit a JVM that runs only one command.
HEAP_OPTIONS = ["-Xms512m", "-XX:+DisableExplicitGC"]


def pytest_addoption(parser):
    parser.addoption("--cold-jvm", action="store_true", help="start a new JVM for every asaman command, as users do")


class ResidentJvm:
    """Manages a long-running JVM (ResidentJvmServer.java) that executes the tests' asaman commands. The JVM starts on first use."""

    def __init__(self, shared, folder):
        self.shared, self.folder = shared, folder
        self.process = self.initial_state = None

    def prepare_command(self):
        """Makes sure that a usable JVM is running. Returns an environment variable that tells resident_client.py how to reach it."""
        if not self.is_jvm_reusable():
            self.stop()
            self.start()
        return {resident_client.SERVER_VARIABLE: self.folder}

    def is_jvm_reusable(self):
        """Returns true if the running JVM can safely execute another command.

        Returns false if the JVM has exited, if the previous command was killed (and left the file `busy` behind), or if the JVM's
        process settings have changed. For example, asaman can apply a seccomp filter to its own process during a build.
        """
        if not self.process or self.process.poll() is not None or (self.folder / "busy").exists():
            return False
        return resident_client.read_process_state(self.process.pid) == self.initial_state

    def start(self):
        program = find_built_program()
        options = [*OPENED_PACKAGES, *HEAP_OPTIONS, f"-Dasaman.uv={program.uv}"]
        *command, class_path, _ = launcher.jvm(program.jdk, str(program.folder), *options, arguments=("sync",))
        command += [f"{class_path}:{compile_java_helper(self.shared, SERVER_CLASS)}", SERVER_CLASS, self.folder / "socket"]
        self.process = subprocess.Popen(command, env=launcher.create_jvm_environment(),
                                        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, process_group=0)
        wait_for(lambda: self.process.poll() is not None or (self.folder / "socket").exists(), pause=0.02)
        assert self.process.poll() is None, "the resident JVM did not start"
        self.initial_state = resident_client.read_process_state(self.process.pid)
        state = {"pid": self.process.pid, "server": self.initial_state, "client": resident_client.read_startup_state()}
        (self.folder / "state.json").write_text(json.dumps(state))

    def stop(self):
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        for name in ("socket", "busy"):
            (self.folder / name).unlink(missing_ok=True)


@pytest.fixture(scope="session")
def resident_jvm(shared):
    # This directory will contain a Unix socket, whose path is limited to 107 bytes. The tests' own directory could be too deep for that.
    with tempfile.TemporaryDirectory(prefix="asaman-jvm-") as folder:
        server = ResidentJvm(shared, Path(folder))
        yield server
        server.stop()
