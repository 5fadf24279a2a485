"""Runs asaman from a git checkout. Usage: checkout.py asaman|asaman-generate ARGUMENT...

On the first run, first_start.py builds asaman and installs uv into .tools. That setup runs again if asaman's sources or the JDK change.
The file .tools/current describes the latest setup in three lines: the directory of asaman's jars, the directory of uv, and the Java home.
"""

import os
import sys

SCRIPT_DIRECTORY = os.path.dirname(os.path.realpath(__file__))
CHECKOUT = os.path.dirname(os.path.dirname(SCRIPT_DIRECTORY))
TOOLS_DIRECTORY = os.path.join(CHECKOUT, ".tools")
CURRENT_SETUP_FILE = os.path.join(TOOLS_DIRECTORY, "current")
BUILD_INPUT_PATHS = ("src/main", "pom.xml", ".mvn", "tools")

if sys.version_info < (3, 8):  # Keep this file's syntax valid for older Pythons, so that they can print this error.
    print(f"error: asaman needs Python 3.8 or later, but {sys.executable} is older", file=sys.stderr)
    print("hint: put a newer `python3` first on PATH", file=sys.stderr)
    sys.exit(2)
sys.path.insert(0, SCRIPT_DIRECTORY)

from asaman import java, launcher  # noqa: E402
from asaman.messages import Hint  # noqa: E402


def read_paths_of_asaman_jars_uv_and_java() -> "tuple[str, str, str] | None":
    """Reads .tools/current and returns three paths: asaman's jar directory, uv, and the Java home. Returns None if a required file is missing."""
    try:
        with open(CURRENT_SETUP_FILE, "rb") as file:
            app_directory, uv, java_home = os.fsdecode(file.read()).splitlines()
    except (OSError, ValueError):
        return None
    app_directory, uv = os.path.join(TOOLS_DIRECTORY, app_directory), os.path.join(TOOLS_DIRECTORY, uv, "uv")
    is_complete = os.access(os.path.join(app_directory, "asaman.jar"), os.R_OK) and os.access(uv, os.X_OK)
    return (app_directory, uv, java_home) if is_complete else None


def was_path_modified_after_timestamp(path: str, timestamp_ns: int) -> bool:
    """Returns true if the path, or anything below it, was modified after the timestamp."""
    if os.stat(path).st_mtime_ns > timestamp_ns:
        return True
    directories = [path] if os.path.isdir(path) else []
    for directory in directories:
        for entry in os.scandir(directory):
            if entry.stat(follow_symlinks=False).st_mtime_ns > timestamp_ns:
                return True
            if entry.is_dir(follow_symlinks=False):
                directories.append(entry.path)
    return False


def is_asaman_build_up_to_date(java_home: str) -> bool:
    setup_time_ns = os.stat(CURRENT_SETUP_FILE).st_mtime_ns
    paths = [os.path.join(java_home, "release"), *(os.path.join(CHECKOUT, name) for name in BUILD_INPUT_PATHS)]
    return java.is_supported_java(java_home) and not any(was_path_modified_after_timestamp(path, setup_time_ns) for path in paths)


def read_version() -> str:
    with open(os.path.join(CHECKOUT, "pom.xml"), encoding="utf-8") as pom:
        return pom.read().partition("<artifactId>asaman</artifactId>")[2].partition("<version>")[2].partition("<")[0]


def main(program: str, arguments: "list[str]") -> None:
    with launcher.StartupErrorHandler(program):
        setup = read_paths_of_asaman_jars_uv_and_java()
        if not setup or not is_asaman_build_up_to_date(setup[2]):
            import first_start

            first_start.build_asaman_in_git_checkout(CHECKOUT, program)
            setup = read_paths_of_asaman_jars_uv_and_java()
        if not setup:
            raise launcher.CannotStart(f"the build of asaman in {TOOLS_DIRECTORY} is incomplete", Hint("remove that directory and try again"))
        app_directory, uv, java_home = setup
        launcher.exit_if_version_is_requested(arguments, read_version)

        def build_command(words: "list[str]", jvm_options: "list[str]") -> "list[str]":
            home = java_home if java.is_supported_java(java_home) else java.find_java_home()
            if not home:
                raise launcher.CannotStart(launcher.NO_JAVA_MESSAGE, launcher.INSTALL_JAVA_HINT)
            return launcher.build_java_command_and_check_that_jvm_starts(program, words, home, app_directory, uv, *jvm_options)

        launcher.start(program, arguments, os.path.join(app_directory, "asaman.jar"), lambda: uv, build_command)


main(sys.argv[1], sys.argv[2:])
