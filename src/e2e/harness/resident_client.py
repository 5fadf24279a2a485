"""Replaces the commands `asaman` and `asaman-generate` during tests. Usage: resident_client.py PROGRAM ARGUMENT...

To save JVM startup time, it sends the command to a JVM that is already running: the "resident JVM", started by resident_jvm.py.
If the command could behave differently there than in a new process, this script runs asaman's real launcher instead.
This file must stay compatible with old Python versions, because some tests put one on PATH.
"""

import fcntl
import json
import os
import re
import signal
import socket
import stat
import sys

CHECKOUT = os.path.realpath(os.path.join(__file__, "../../../.."))
SERVER_VARIABLE = "E2E_RESIDENT_JVM"
CRASH_EXIT_CODE = 70
# These environment variables take effect only when a JVM starts, so a command that changes one cannot reuse a running JVM.
JVM_STARTUP_VARIABLES = ("JAVA_HOME", "LD_LIBRARY_PATH", "LD_PRELOAD", "TZ")
INHERITED_STATUS = re.compile(r"(?m)^(?:Umask|Uid|Gid|Groups|Cap...|NoNewPrivs|Seccomp.*|Cpus_allowed):.*")


def read_process_state(pid):
    """Returns a process's inheritable settings: user, privileges, umask, CPU affinity, resource limits and namespaces."""
    with open(f"/proc/{pid}/status") as status, open(f"/proc/{pid}/limits") as limits:
        namespaces = [os.readlink(f"/proc/{pid}/ns/{name}") for name in ("mnt", "net", "pid", "user")]
        return [*INHERITED_STATUS.findall(status.read()), limits.read(), *namespaces, os.readlink(f"/proc/{pid}/root")]


def read_startup_state():
    """Returns this process's user, resource limits, JAVA_HOME and other settings that cannot change after a JVM has started.

    Tests reuse a running JVM only if it was started with the same settings.
    """
    return [*read_process_state("self"), *map(os.environ.get, JVM_STARTUP_VARIABLES)]


def can_reopen_descriptor_through_proc(descriptor):
    """Returns true if the file descriptor is a regular file, a pipe or /dev/null, which another process can reopen through /proc."""
    status = os.fstat(descriptor)
    return stat.S_ISREG(status.st_mode) or stat.S_ISFIFO(status.st_mode) or os.path.samestat(status, os.stat(os.devnull))


def try_connect_to_running_jvm(server_folder, arguments):
    """Connects to the JVM that the tests share, and returns the socket. Returns None if the command needs a new JVM."""
    # These commands need a new JVM. `asaman serve` never exits, so it would block the shared JVM.
    # A path such as /dev/stdout would refer to the shared JVM's output instead of this process's output.
    if "serve" in arguments or any("/dev/" in argument or not argument.isascii() for argument in arguments):
        return None
    try:
        with open(f"{server_folder}/state.json") as file:
            initial = json.load(file)
        if initial["client"] != read_startup_state() or initial["server"] != read_process_state(initial["pid"]):
            return None
        if not all(map(can_reopen_descriptor_through_proc, range(3))) or "PATH" not in os.environ:
            return None
        # Lock the shared JVM until this process exits. A concurrent command fails to get the lock, and starts a new JVM instead.
        fcntl.flock(os.open(server_folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
        server = socket.socket(socket.AF_UNIX)
        server.connect(f"{server_folder}/socket")
        return server
    except OSError:
        return None


def run_command_in_running_jvm(server, server_folder, program, arguments):
    """Runs the command in the JVM that the tests share, and returns the exit code. `server` is the socket to that JVM."""
    sys.path.insert(0, f"{CHECKOUT}/src/python")
    from asaman import launcher, run

    def sync(words, jvm_options):
        """Like the launcher, reads the JVM's stdout, and keeps the real one for the command."""
        from tempfile import TemporaryFile  # The other commands need not wait for this import.

        stdout = os.dup(1)
        with TemporaryFile() as captured:
            os.dup2(captured.fileno(), 1)
            exit_code = send_request(server, server_folder, program, words, jvm_options)
            os.dup2(stdout, 1)
            captured.seek(0)
            return exit_code, captured.read()

    setup = f"{CHECKOUT}/.tools/current"
    with launcher.StartupErrorHandler(program):
        if (program, *arguments[:1]) == ("asaman", "run"):
            run.main(list(arguments[1:]), setup, lambda: f"{CHECKOUT}/.tools/{open(setup).read().splitlines()[1]}/uv", sync)
        return send_request(server, server_folder, program, arguments, launcher.replay_sync_or_get_jvm_options(program, list(arguments), setup))


def send_request(server, server_folder, program, arguments, jvm_options):
    """Has the shared JVM run the command on this process's streams, and returns the exit code."""
    from asaman import launcher

    properties = dict(option[len("-D") :].split("=", 1) for option in [*jvm_options, f"-Dasaman.python={sys.executable}"])
    request = {"pid": os.getpid(), "program": program, "arguments": arguments, "environment": launcher.create_jvm_environment()}
    # Create the marker file `busy` for the duration of the command. If this process is killed, the marker stays behind,
    # and ResidentJvm.is_jvm_reusable() then knows that the shared JVM must be restarted.
    open(f"{server_folder}/busy", "w").close()
    try:
        server.sendall(json.dumps({**request, "directory": os.getcwd(), "properties": properties}).encode() + b"\n")
        (exit_code,) = server.recv(1)
    except (OSError, ValueError):
        # Report the JVM's death with asaman's own crash message and exit code, so that the test fails. An uncaught exception
        # would exit with 1, which a test could mistake for an expected error.
        print("error: this is a bug in asaman (the resident JVM died)", file=sys.stderr)
        return CRASH_EXIT_CODE
    os.remove(f"{server_folder}/busy")
    # If stdout or stderr is a file, seek to its end. The shared JVM wrote to the file through a separate descriptor,
    # so without the seek, the next command of the calling shell would overwrite that output.
    for descriptor in (1, 2):
        if stat.S_ISREG(os.fstat(descriptor).st_mode):
            os.lseek(descriptor, 0, os.SEEK_END)
    return exit_code


def main(program, *arguments):
    server_folder = os.environ.pop(SERVER_VARIABLE, None)
    server = server_folder and try_connect_to_running_jvm(server_folder, arguments)
    if server:
        sys.exit(run_command_in_running_jvm(server, server_folder, program, arguments))
    # Python ignores these signals, and asaman would inherit that setting through exec. Restore the default handlers first.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(f"{CHECKOUT}/{program}", [program, *arguments])


if __name__ == "__main__":
    main(*sys.argv[1:])
