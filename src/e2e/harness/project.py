"""A folder in which a test types commands."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

CRASH = re.compile(r"a bug in asaman \(|\n\tat org\.asaman\.")
# The whole output is one error, with its indented causes and its hints.
ONE_ERROR = re.compile(r"\Aerror: .*\n(  .*\n)*(hint: .*\n)+\Z")
AUTHOR = {f"GIT_{who}_{what}": text for who in ("AUTHOR", "COMMITTER") for what, text in {"NAME": "demo", "EMAIL": "demo@example.org"}.items()}
# These lie below the ports that the kernel picks for clients, and for mocks that ask for port 0.
PORTS = range(12_000, 16_000)


class Output(str):
    """What a command printed on both streams, with its exit code."""

    code = None


class Project:
    """A command is a line for the shell, or a list of words. In a line, any failing step ends it, also in a pipe."""

    def __init__(self, path, env):
        self.path, self.env = Path(path), dict(env)
        self.path.mkdir(parents=True, exist_ok=True)

    def __truediv__(self, name):
        return self.path / name

    def __fspath__(self):
        return str(self.path)

    __str__ = __fspath__

    def at(self, folder=".", **variables):
        """Another folder, or other variables. None removes a variable."""
        return Project(self / folder, self.env | variables)

    def write(self, files):
        for name, content in files.items():
            (self / name).parent.mkdir(parents=True, exist_ok=True)
            (self / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return self

    def find_one(self, pattern):
        found = list(self.path.glob(pattern))
        assert len(found) == 1, f"{pattern} in {self} matches {found}"
        return found[0]

    def read(self, pattern):
        return self.find_one(pattern).read_text()

    @contextlib.contextmanager
    def start(self, command, port=None, **options):
        """Runs a command in the background, waits for its port, and at last kills its process group. The options are Popen's."""
        print(f"{self.path.name}$ {command}", flush=True)
        words = ["bash", "-eo", "pipefail", "-c", command] if isinstance(command, str) else list(map(str, command))
        env = {name: str(value) for name, value in self.env.items() if value is not None}
        with subprocess.Popen(words, cwd=self.path, env=env, start_new_session=True, **{"stdin": subprocess.DEVNULL} | options) as process:
            try:
                if port:
                    wait_for(lambda: process.poll() is not None or is_listening(port))
                    assert process.poll() is None, f"it ended with {process.returncode}, before it opened port {port}"
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def run(self, command, *expected, code=0, input="", **options):
        """The command ends with this code (or one of a tuple), and prints each expected text or compiled pattern."""
        __tracebackhide__ = True
        with tempfile.TemporaryFile() as log:
            try:
                with self.start(command, **{"stdin": subprocess.PIPE, "stdout": log, "stderr": log} | options) as process:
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
        """Commits all files, in a new repository if there is none. Returns the commit."""
        self.run("git init -qb main; git add -A; git commit -qm change --allow-empty" + (f"; git tag {tag}" if tag else ""))
        return self.run("git rev-parse HEAD").strip()


def wrapped_text(text):
    """Returns a pattern for text in a verification report, which may break a line at any space."""
    return re.compile(r"\s+".join(map(re.escape, text.split())))


def as_user(number=65534):
    """What stands before a command to run it as this user. Only root can change the user."""
    return f"setpriv --reuid {number} --regid {number} --clear-groups" if os.geteuid() == 0 else "env"


def wait_for(condition, seconds=300, pause=0.1):
    end = time.monotonic() + seconds
    while not (found := condition()):
        assert time.monotonic() < end, f"waited for {seconds} seconds"
        time.sleep(pause)
    return found


def free_port():
    """A port that no other test gets, however long its server takes to start.

    This process holds the UDP port of the same number until it ends, which keeps the other workers away.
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
