#!/usr/bin/env python3
"""What pages of docs/ show is what happens: runs their commands in order, as an ordinary user in an empty folder.

Blocks of `sh` are run. In blocks of `console` a line with `$` is a command, and what follows is what it says: the same lines,
but for times; lines of packages that are built at once may come in another order. An ellipsis stands for any lines.

Usage: pages.py [PAGE...]
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
PAGES = ("quick-start", "offline")
# What that page locks is older than its Python, and so as of that Python's release.
PYTHON_OF_OFFLINE = (3, 11)


def commands(text):
    """Each command of a page with the lines that it says; what a block of `sh` says is not compared."""
    for language, block in re.findall(r"^```(sh|console)\n(.*?)^```$", text, re.MULTILINE | re.DOTALL):
        if language == "sh":
            yield block, ["…"]
            continue
        for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, *shown = part.splitlines()
            yield command, shown


def plain(line):
    """A line without times, and without the width of columns that comes from them."""
    line = re.sub(r"^for Python [\w.+]+", "for Python VERSION", line)
    return " ".join(re.sub(r"\b(\d+m)?\d+(\.\d+)?s\b", "TIME", line).split())


def agree(shown, said):
    shown, said = [sorted(map(plain, lines)) for lines in (shown, said)]
    if "…" in shown:
        return all(line in said for line in shown if line != "…")
    return shown == said


def run(page, folder, environment, **user):
    for command, shown in commands((CHECKOUT / "docs" / f"{page}.md").read_text()):
        done = subprocess.run(["sh", "-c", command], cwd=folder, env=environment, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **user)
        name = f"pages: {page}: {command.splitlines()[0]}"
        if agree(shown, done.stdout.splitlines()):
            print(f"ok {name}", flush=True)
        else:
            print("".join(f"  | {line}\n" for line in done.stdout.splitlines()) + f"not ok {name}", flush=True)
            return


def main(*pages):
    user = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
    for page in pages or PAGES:
        if page == "offline" and sys.version_info[:2] != PYTHON_OF_OFFLINE:
            print(f"skip pages: {page} (it shows what Python %d.%d locks)" % PYTHON_OF_OFFLINE)
            continue
        with tempfile.TemporaryDirectory(prefix="asaman-pages.") as folder:
            if user:
                os.chown(folder, 65534, 65534)
            environment = {name: value for name, value in os.environ.items() if name not in ("PIP_FIND_LINKS", "XDG_CACHE_HOME")}
            environment.update(PATH=f"{CHECKOUT}:{os.environ['PATH']}", HOME=folder, PIP_DISABLE_PIP_VERSION_CHECK="1")
            run(page, folder, environment, **user)


if __name__ == "__main__":
    main(*sys.argv[1:])
