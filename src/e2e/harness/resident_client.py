"""Stands in for `asaman` and `asaman-generate` on the PATH of the tests. Usage: resident_client.py PROGRAM ARGUMENT...

It sends the command to the resident JVM of resident_jvm.py. If a new process could behave differently, it runs the real launcher instead.
Tests also run this file with old versions of Python.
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
# The JVM or its launcher reads these variables at startup.
STARTUP_VARIABLES = ("JAVA_HOME", "LD_LIBRARY_PATH", "LD_PRELOAD", "TZ")
INHERITED_STATUS = re.compile(r"(?m)^(?:Umask|Uid|Gid|Groups|Cap...|NoNewPrivs|Seccomp.*|Cpus_allowed):.*")


def read_process_state(pid):
    """Returns what a process passes on to its children: user, privileges, umask, processors, resource limits and namespaces."""
    with open(f"/proc/{pid}/status") as status, open(f"/proc/{pid}/limits") as limits:
        namespaces = [os.readlink(f"/proc/{pid}/ns/{name}") for name in ("mnt", "net", "pid", "user")]
        return [*INHERITED_STATUS.findall(status.read()), limits.read(), *namespaces, os.readlink(f"/proc/{pid}/root")]


def read_startup_state():
    """Returns all properties of this process that the resident JVM cannot take over from a client."""
    return [*read_process_state("self"), *map(os.environ.get, STARTUP_VARIABLES)]


def can_reopen(descriptor):
    """Returns true if the server can open this file descriptor through /proc, and it is not a terminal."""
    status = os.fstat(descriptor)
    return stat.S_ISREG(status.st_mode) or stat.S_ISFIFO(status.st_mode) or os.path.samestat(status, os.stat(os.devnull))


def connect(server_folder, arguments):
    """Returns a socket to the resident JVM, or None if the command needs a new process."""
    # `serve` never exits. An argument such as /dev/stdout would refer to a file of the server.
    if "serve" in arguments or any("/dev/" in argument or not argument.isascii() for argument in arguments):
        return None
    try:
        with open(f"{server_folder}/state.json") as file:
            initial = json.load(file)
        if initial["client"] != read_startup_state() or initial["server"] != read_process_state(initial["pid"]):
            return None
        if not all(map(can_reopen, range(3))) or "PATH" not in os.environ:
            return None
        # This process holds the lock until it exits, so that a concurrent command gets its own JVM.
        fcntl.flock(os.open(server_folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
        server = socket.socket(socket.AF_UNIX)
        server.connect(f"{server_folder}/socket")
        return server
    except OSError:
        return None


def run_on_server(server, server_folder, program, arguments):
    """Runs the command in the resident JVM, and returns its exit code."""
    sys.path.insert(0, f"{CHECKOUT}/src/python")
    from asaman import launcher

    request = {"pid": os.getpid(), "program": program, "arguments": arguments, "environment": launcher.environment()}
    # If this client is killed, the file remains, and the harness replaces the server.
    open(f"{server_folder}/busy", "w").close()
    try:
        server.sendall(json.dumps({**request, "directory": os.getcwd(), "python": sys.executable}).encode() + b"\n")
        (exit_code,) = server.recv(1)
    except (OSError, ValueError):
        # Python would exit with 1, which a test could mistake for a refusal. Project.run treats this text as a crash.
        print("error: this is a bug in asaman (the resident JVM died)", file=sys.stderr)
        return CRASH_EXIT_CODE
    os.remove(f"{server_folder}/busy")
    # The server has appended to redirected files through its own descriptors. The shell's next command must not overwrite that output.
    for descriptor in (1, 2):
        if stat.S_ISREG(os.fstat(descriptor).st_mode):
            os.lseek(descriptor, 0, os.SEEK_END)
    return exit_code


def main(program, *arguments):
    server_folder = os.environ.pop(SERVER_VARIABLE, None)
    server = server_folder and connect(server_folder, arguments)
    if server:
        sys.exit(run_on_server(server, server_folder, program, arguments))
    # Python ignores these signals, and a program that it executes would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(f"{CHECKOUT}/{program}", [program, *arguments])


if __name__ == "__main__":
    main(*sys.argv[1:])
