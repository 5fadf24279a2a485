"""Builds bit-for-bit reproducible Python wheels from source and proves it.

The program is in Java and brings its own run-time image; `command` says how it is started from Python.
"""

import os
import shutil
import sys


class NoProgram(Exception):
    """This is the wheel for other systems than those that the program runs on."""


def _home():
    """The image, which installers put beside the folders of packages and scripts, whatever they call these."""
    folder = os.path.dirname(os.path.abspath(__file__))
    while True:
        home = os.path.join(folder, "lib", "asaman")
        if os.path.exists(os.path.join(home, "lib", "modules")):
            return home
        folder, below = os.path.dirname(folder), folder
        if folder == below:
            raise NoProgram("asaman: there is no program for this system, only asaman.backend; it runs on Linux with glibc")


def _uv():
    beside = os.path.join(os.path.dirname(sys.executable), "uv")
    return shutil.which(beside) or shutil.which("uv") or "uv"


def _for_short_runs() -> "list[str]":
    """The JVM's options for a short run. Their file says why a limited address space rules them out."""
    import resource  # Windows has none, and must be able to import this package

    if resource.getrlimit(resource.RLIMIT_AS)[0] != resource.RLIM_INFINITY:
        return []
    short = os.path.join(_home(), "short-runs")
    return [f"@{short}.options", f"-XX:CompilerDirectivesFile={short}.directives"]


def command(*arguments, program="asaman"):
    """The command line and the environment with which `asaman ARGUMENT...` runs."""
    java = os.path.join(_home(), "bin", "java")
    # The caller's Java options are for the caller's programs. In one UTF-8 locale every path can be named.
    ignored = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
    environment = {name: value for name, value in os.environ.items() if name not in ignored}
    environment["LC_ALL"] = "C.UTF-8"
    options = ["-Dasaman.program=" + program, "-Dasaman.uv=" + _uv(), "-m", "org.asaman/org.asaman.apps.cli.Main"]
    short = [] if arguments[:1] == ("serve",) else _for_short_runs()
    return [java, *short, *options, *arguments], environment
