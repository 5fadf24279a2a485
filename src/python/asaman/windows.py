"""Runs the JVM on Windows, where no process can replace itself."""

from __future__ import annotations

import ctypes
import glob
import os
import signal
import subprocess
import sys

UTF_8 = 65001
ESCAPE_SEQUENCES = 4  # ENABLE_VIRTUAL_TERMINAL_PROCESSING
EXTENDED_LIMITS, KILL_ON_JOB_CLOSE = 9, 0x2000
OUTPUT_HANDLES = (-11, -12)

# The program decodes its arguments, and writes the same files as on other systems. Told the processors, the JVM does not ask its job for them,
# which prints warnings under Wine.
OPTIONS = ["-Dasaman.escaped=true", "-Dline.separator=\n", f"-XX:ActiveProcessorCount={os.cpu_count() or 1}"]


def escape(arguments: list[str]) -> list[str]:
    """Expands wildcards, as the shells of other systems do. Java would lose what the code page lacks, so only ASCII remains."""
    words = [word for given in arguments for word in (set(given) & set("*?") and sorted(glob.glob(given))) or [given]]
    return ["".join(chr(byte) if 32 < byte < 127 and byte not in b'%+*?"' else f"%{byte:02x}" for byte in os.fsencode(word)) for word in words]


def run(line: list[str], environment: dict[str, str]) -> int:
    """Lets the console show UTF-8 and colours meanwhile. Ctrl-C reaches the JVM too, which then ends the run."""
    console = vars(ctypes)["windll"].kernel32
    console.GetStdHandle.restype = ctypes.c_void_p
    for number in OUTPUT_HANDLES:
        handle, mode = ctypes.c_void_p(console.GetStdHandle(number)), ctypes.c_uint32()
        if console.GetConsoleMode(handle, ctypes.byref(mode)) and not console.SetConsoleMode(handle, mode.value | ESCAPE_SEQUENCES):
            environment["TERM"] = "dumb"
    environment["NoDefaultCurrentDirectoryInExePath"] = "1"  # the current folder may be a stranger's project
    # The JVM is in this job too, and so ends if somebody ends this process.
    console.CreateJobObjectW.restype = ctypes.c_void_p
    job, limits = ctypes.c_void_p(console.CreateJobObjectW(None, None)), (ctypes.c_uint32 * 36)(0, 0, 0, 0, KILL_ON_JOB_CLOSE)
    if console.SetInformationJobObject(job, EXTENDED_LIMITS, limits, ctypes.sizeof(limits)):
        console.AssignProcessToJobObject(job, ctypes.c_void_p(-1))
    # Many users have no Python on PATH.
    environment["PATH"] = environment.get("PATH", "") + os.pathsep + sys.base_prefix
    page = console.GetConsoleOutputCP()
    console.SetConsoleOutputCP(UTF_8)
    signal.signal(signal.SIGINT, lambda *_: None)
    try:
        return subprocess.call(line, env=environment)
    finally:
        console.SetConsoleOutputCP(page)
