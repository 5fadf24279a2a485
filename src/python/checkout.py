"""Runs the program of this checkout. Usage: checkout.py PROGRAM ARGUMENT...

The first start makes everything in .tools (first_start.py). Later ones only check that it still fits.
.tools/current names what belongs together: the folders of the program and of uv, and the Java.
"""

import os
import sys

HERE = os.path.dirname(os.path.realpath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
TOOLS = os.path.join(ROOT, ".tools")
CURRENT = os.path.join(TOOLS, "current")
INPUTS = ("src/main", "pom.xml", ".mvn", "tools")

if sys.version_info < (3, 8):  # so older ones must be able to read this file
    print(f"error: asaman needs Python 3.8 or later, but {sys.executable} is older", file=sys.stderr)
    print("hint: put a newer `python3` first on PATH", file=sys.stderr)
    sys.exit(2)
sys.path.insert(0, HERE)

from asaman import java, launcher  # noqa: E402
from asaman.messages import Hint  # noqa: E402


def installed() -> "tuple[str, str, str] | None":
    """The folder of the program, uv, and the home of Java."""
    try:
        with open(CURRENT, "rb") as file:
            app, uv, home = os.fsdecode(file.read()).splitlines()
    except (OSError, ValueError):
        return None
    app, uv = os.path.join(TOOLS, app), os.path.join(TOOLS, uv, "uv")
    return (app, uv, home) if os.access(os.path.join(app, "asaman.jar"), os.R_OK) and os.access(uv, os.X_OK) else None


def is_newer(path: str, moment: int) -> bool:
    if os.stat(path).st_mtime_ns > moment:
        return True
    folders = [path] if os.path.isdir(path) else []
    for folder in folders:
        for entry in os.scandir(folder):
            if entry.stat(follow_symlinks=False).st_mtime_ns > moment:
                return True
            if entry.is_dir(follow_symlinks=False):
                folders.append(entry.path)
    return False


def is_current(home: str) -> bool:
    moment = os.stat(CURRENT).st_mtime_ns
    paths = [os.path.join(home, "release"), *(os.path.join(ROOT, name) for name in INPUTS)]
    return java.fits(home) and not any(is_newer(path, moment) for path in paths)


def main(program: str, *arguments: str) -> None:
    with launcher.Start(program):
        parts = installed()
        if not parts or not is_current(parts[2]):
            import first_start

            first_start.set_up(ROOT, program)
            parts = installed()
        if not parts:
            raise launcher.CannotStart(f"the build of asaman in {TOOLS} is incomplete", Hint("remove that directory and try again"))
        app, uv, home = parts
        home = home if java.fits(home) else java.find() or ""
        if not home:
            raise launcher.CannotStart(launcher.NO_JAVA, launcher.INSTALL_JAVA_HINT)
        launcher.become(launcher.prepare(program, list(arguments), home, app, uv))


main(*sys.argv[1:])
