"""The commands of an installed wheel. Importing this takes the caller's folders off Python's path, where a project may have put modules."""

import os
import sys

try:
    named = [os.curdir, *os.environ.get("PYTHONPATH", "").split(os.pathsep)]
    library = os.path.dirname(os.__file__)
    needed = {os.path.dirname(os.path.dirname(os.path.abspath(__file__))), library, os.path.join(library, "lib-dynload")}
    foreign = {os.path.abspath(folder) for folder in named} - needed
    sys.path[:] = [folder for folder in sys.path if os.path.abspath(folder) not in foreign]
except FileNotFoundError:
    # The import path is not safe yet, so asaman.messages cannot be used.
    print("error: the current directory does not exist\nhint: change to another directory", file=sys.stderr)
    sys.exit(2)

from asaman import launcher  # noqa: E402


def main() -> None:
    launcher.main("asaman")


def generate() -> None:
    launcher.main("asaman-generate")
