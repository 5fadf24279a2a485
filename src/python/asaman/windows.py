"""Runs the JVM, and the command of `asaman run`, on Windows, where a process cannot replace itself with exec()."""

from __future__ import annotations

import ctypes
import glob
import os
import shutil
import signal
import subprocess
import sys

UTF_8_CODE_PAGE = 65001
ENABLE_VIRTUAL_TERMINAL_PROCESSING = 4
JOB_OBJECT_EXTENDED_LIMIT_INFORMATION, JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE = 9, 0x2000
STDOUT_AND_STDERR_HANDLE_IDS = (-11, -12)

JVM_OPTIONS = [
    "-Dasaman.escaped=true",  # This option tells asaman's Java code that the command-line arguments are percent-encoded.
    "-Dline.separator=\n",
    # Tell the JVM the processor count. If the JVM detects the count itself, it prints warnings under Wine.
    f"-XX:ActiveProcessorCount={os.cpu_count() or 1}",
]


def expand_globs_and_percent_encode_cli_arguments(arguments: list[str]) -> list[str]:
    """Expands wildcards as a Unix shell would, and then percent-encodes each argument as ASCII.

    Without the encoding, Java would lose every character that is missing from the Windows code page.
    """
    # The command of `asaman run` gets its arguments as they are, and the JVM must count the same ones.
    wildcards = set() if arguments[:1] == ["run"] else set("*?")
    expanded = [match for argument in arguments for match in (set(argument) & wildcards and sorted(glob.glob(argument))) or [argument]]
    return ["".join(chr(byte) if 32 < byte < 127 and byte not in b'%+*?"' else f"%{byte:02x}" for byte in os.fsencode(text)) for text in expanded]


def run_jvm(
    command_line: list[str], environment: dict[str, str], stdin: int | None = None, stdout: int | None = None
) -> subprocess.CompletedProcess[bytes]:
    """Runs the JVM as a child process, with UTF-8 and colours enabled in the console.

    This process ignores Ctrl-C, because the JVM also receives it and then exits.
    """
    kernel32 = vars(ctypes)["windll"].kernel32
    kernel32.GetStdHandle.restype = ctypes.c_void_p
    for handle_id in STDOUT_AND_STDERR_HANDLE_IDS:
        handle, mode = ctypes.c_void_p(kernel32.GetStdHandle(handle_id)), ctypes.c_uint32()
        if kernel32.GetConsoleMode(handle, ctypes.byref(mode)):
            if not kernel32.SetConsoleMode(handle, mode.value | ENABLE_VIRTUAL_TERMINAL_PROCESSING):
                environment["TERM"] = "dumb"
    # Stop Windows from searching the current directory for executables, because that directory might contain an untrusted project.
    environment["NoDefaultCurrentDirectoryInExePath"] = "1"
    # Put this process and its children into a Windows job object, so that Windows kills the JVM if this process is killed.
    kernel32.CreateJobObjectW.restype = ctypes.c_void_p
    job = ctypes.c_void_p(kernel32.CreateJobObjectW(None, None))
    limits = (ctypes.c_uint32 * 36)(0, 0, 0, 0, JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE)
    if kernel32.SetInformationJobObject(job, JOB_OBJECT_EXTENDED_LIMIT_INFORMATION, limits, ctypes.sizeof(limits)):
        kernel32.AssignProcessToJobObject(job, ctypes.c_void_p(-1))
    # asaman looks for a Python on PATH, but many Windows users have none there. Append this Python's directory as a fallback.
    environment["PATH"] = environment.get("PATH", "") + os.pathsep + sys.base_prefix
    original_code_page = kernel32.GetConsoleOutputCP()
    kernel32.SetConsoleOutputCP(UTF_8_CODE_PAGE)
    signal.signal(signal.SIGINT, lambda *_: None)
    try:
        return subprocess.run(command_line, env=environment, stdin=stdin, stdout=stdout)
    finally:
        kernel32.SetConsoleOutputCP(original_code_page)


def run_command(command: list[str], environment: dict[str, str]) -> int:
    """Runs the command of `asaman run`, and returns its exit code. It inherits the job object and the handling of Ctrl-C from run_jvm()."""
    # Windows would search the PATH of this process, and the current directory before that.
    os.environ["NoDefaultCurrentDirectoryInExePath"] = "1"
    program = shutil.which(command[0], path=environment["PATH"])
    if not program:
        raise FileNotFoundError(command[0])
    return subprocess.call([program, *command[1:]], env=environment)
