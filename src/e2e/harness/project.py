"""Runs the commands of a test in a directory, and checks their exit codes and output."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

from harness.code_hosts import block_code_hosts

CRASH = re.compile(r"a bug in asaman \(|\n\tat org\.asaman\.")
# Matches output that consists of exactly one asaman error: an `error:` line, any indented cause lines, and at least one `hint:` line.
ONE_ERROR = re.compile(r"\Aerror: .*\n(  .*\n)*(hint: .*\n)+\Z")
AUTHOR = {f"GIT_{role}_{field}": text for role in ("AUTHOR", "COMMITTER") for field, text in {"NAME": "demo", "EMAIL": "demo@example.org"}.items()}
# free_port() picks from this range. It lies below the kernel's ephemeral ports, so the kernel never assigns one of them to another socket.
PORTS = range(12_000, 16_000)


class Output(str):
    """The combined stdout and stderr of a command. The attribute `code` holds the exit code."""

    code = None


class Project:
    """A working directory and a set of environment variables, with which a test runs commands.

    A command is either a list of arguments or a string of Bash code. Bash runs with `-eo pipefail`, so it stops at the first failure.
    """

    def __init__(self, path, env, resident_jvm=None):
        self.path, self.env, self.resident_jvm = Path(path), dict(env), resident_jvm
        self.path.mkdir(parents=True, exist_ok=True)

    def __truediv__(self, name):
        return self.path / name

    def __fspath__(self):
        return str(self.path)

    __str__ = __fspath__

    def at(self, folder=".", **variables):
        """Returns a Project for another directory, or with changed environment variables. The value None unsets a variable."""
        return Project(self / folder, self.env | variables, self.resident_jvm)

    def write(self, files):
        for name, content in files.items():
            (self / name).parent.mkdir(parents=True, exist_ok=True)
            (self / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return self

    def find_one(self, pattern):
        matches = list(self.path.glob(pattern))
        assert len(matches) == 1, f"{pattern} in {self} matches {matches}"
        return matches[0]

    def read(self, pattern):
        return self.find_one(pattern).read_text()

    @contextlib.contextmanager
    def start(self, command, port=None, **options):
        """Starts a command in the background, and waits until it listens on `port`, if given. `options` go to Popen.

        When the `with` block ends, the command's process group is killed. Git cannot reach a code host, whatever the test's variables are.
        """
        print(f"{self.path.name}$ {command}", flush=True)
        arguments = ["bash", "-eo", "pipefail", "-c", command] if isinstance(command, str) else list(map(str, command))
        env = block_code_hosts({name: str(value) for name, value in self.env.items() if value is not None})
        with subprocess.Popen(arguments, cwd=self.path, env=env, start_new_session=True, **{"stdin": subprocess.DEVNULL} | options) as process:
            try:
                if port:
                    wait_for(lambda: process.poll() is not None or is_listening(port))
                    assert process.poll() is None, f"the command ended with {process.returncode}, before it opened port {port}"
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def run(self, command, *expected, code=0, input="", **options):
        """Runs a command, and asserts that it exits with `code` (a number or a tuple) and prints each expected string or regex."""
        __tracebackhide__ = True
        variables = self.resident_jvm.prepare_command() if self.resident_jvm and "asaman" in str(command) else {}
        with tempfile.TemporaryFile("a+b") as log:
            try:
                with self.at(**variables).start(command, **{"stdin": subprocess.PIPE, "stdout": log, "stderr": log} | options) as process:
                    process.communicate(input.encode())
            finally:
                log.seek(0)
                output = Output(log.read().decode(errors="replace"))
                print(output[-50_000:], flush=True)
        output.code = process.returncode
        codes = code if isinstance(code, tuple) else (code,)
        missing = [text for text in expected if not (text in output if isinstance(text, str) else text.search(output))]
        assert output.code in codes, f"{command} ended with {output.code}, not {code}:\n{output[-1500:]}"
        assert 70 in codes or not CRASH.search(output), f"{command} crashed"
        assert not missing, f"{command} did not print {missing}:\n{output[-1500:]}"
        return output

    def commit(self, tag=None):
        """Commits all files, and returns the commit's hash. Creates the git repository first if necessary."""
        self.run("git init -qb main; git add -A; git commit -qm change --allow-empty" + (f"; git tag {tag}" if tag else ""))
        return self.run("git rev-parse HEAD").strip()


def wrapped_text(text):
    """Returns a regex that matches `text` even if asaman has wrapped it across lines."""
    return re.compile(r"\s+".join(map(re.escape, text.split())))


def offline_command(arguments):
    """Returns a command line that runs asaman with no network and an empty cache, so that all inputs must come from ../bundle.tar."""
    bundle_hash = " --bundle-hash sha256:$(sha256sum ../bundle.tar | cut -c-64)" if arguments.startswith("verify") else ""
    return f"unshare --map-current-user --net asaman {arguments} --bundle ../bundle.tar{bundle_hash} --cache-dir ../empty"


def as_user(number=65534):
    """Returns a shell prefix that runs a command as the user with this ID (default: nobody). If not run as root, the prefix has no effect."""
    return f"setpriv --reuid {number} --regid {number} --clear-groups" if os.geteuid() == 0 else "env"


def wait_for(condition, seconds=300, pause=0.1):
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, f"waited for {seconds} seconds"
        time.sleep(pause)
    return value


def free_port():
    """Returns an unused TCP port, and reserves it for as long as this process runs.

    The reservation is an open UDP socket with the same port number. Other pytest workers cannot bind that UDP port, so they pick
    another number. The TCP port stays free for the test's server.
    """
    for port in PORTS:
        with contextlib.suppress(OSError), socket.socket(type=socket.SOCK_DGRAM) as claim, socket.socket() as probe:
            claim.bind(("127.0.0.1", port))
            probe.bind(("127.0.0.1", port))
            claim.detach()
            return port
    raise AssertionError(f"no port in {PORTS} is free")


def is_listening(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0
