#!/usr/bin/env python3
"""What pages of docs/ show is what happens: runs their commands in order, as an ordinary user in an empty folder.

Blocks of `sh` are run. In blocks of `console` a line with `$` is a command, and what follows is what it says: the same lines,
but for times; lines of packages that are built at once may come in another order. An ellipsis stands for any lines.

Usage: pages.py [guide | offline]
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
# The pages of each share one folder.
PARTS = {"guide": ("quick-start", "results", "accept", "ci", "build", "release"), "offline": ("offline",)}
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
    """Returns the lines that each command printed."""
    printed = {}
    for command, shown in commands((CHECKOUT / "docs" / f"{page}.md").read_text()):
        done = subprocess.run(["sh", "-c", command], cwd=folder, env=environment, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **user)
        printed[command] = done.stdout.splitlines()
        name = f"pages: {page}: {command.splitlines()[0]}"
        if agree(shown, printed[command]) and (done.returncode == 0 or shown != ["…"] or "--html" in command):
            print(f"ok {name}", flush=True)
        else:
            print("".join(f"  | {line}\n" for line in done.stdout.splitlines()) + f"not ok {name}", flush=True)
            break
    return printed


def check_readme(guide):
    """Its example is a shorter form of what the guide's commands print."""
    for command, shown in commands((CHECKOUT / "README.md").read_text()):
        print(f"{'ok' if agree(shown, guide.get(command, [])) else 'not ok'} pages: README: {command}", flush=True)


def main(*parts):
    user = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
    for part in parts or PARTS:
        if part == "offline" and sys.version_info[:2] != PYTHON_OF_OFFLINE:
            print(f"skip pages: {part} (it shows what Python %d.%d locks)" % PYTHON_OF_OFFLINE)
            continue
        with tempfile.TemporaryDirectory(prefix="asaman-pages.") as folder:
            if user:
                os.chown(folder, 65534, 65534)
            environment = {name: value for name, value in os.environ.items() if name not in ("PIP_FIND_LINKS", "XDG_CACHE_HOME")}
            environment.update(PATH=f"{CHECKOUT}:{os.environ['PATH']}", HOME=folder, PIP_DISABLE_PIP_VERSION_CHECK="1")
            for role in ("AUTHOR", "COMMITTER"):
                environment.update({f"GIT_{role}_NAME": "Test", f"GIT_{role}_EMAIL": "test@example.org"})
            printed = {command: lines for page in PARTS[part] for command, lines in run(page, folder, environment, **user).items()}
            if part == "guide":
                check_readme(printed)


if __name__ == "__main__":
    main(*sys.argv[1:])
