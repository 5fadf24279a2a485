"""Defines the entry points of the `asaman` and `asaman-generate` commands in an installed wheel.

Importing this module removes the current directory and PYTHONPATH from sys.path, so that a project's modules cannot shadow asaman's imports.
"""

import os
import sys

try:
    user_directories = [os.curdir, *os.environ.get("PYTHONPATH", "").split(os.pathsep)]
    stdlib_directory = os.path.dirname(os.__file__)
    site_packages = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    required_directories = {site_packages, stdlib_directory, os.path.join(stdlib_directory, "lib-dynload")}
    untrusted_directories = {os.path.abspath(directory) for directory in user_directories} - required_directories
    sys.path[:] = [directory for directory in sys.path if os.path.abspath(directory) not in untrusted_directories]
except FileNotFoundError:
    # Print the error directly, because importing asaman.messages is unsafe while sys.path still contains the user's directories.
    print("error: the current directory does not exist\nhint: change to another directory", file=sys.stderr)
    sys.exit(2)

from asaman import launcher  # noqa: E402


def main() -> None:
    launcher.main("asaman")


def run_asaman_generate() -> None:
    launcher.main("asaman-generate")
