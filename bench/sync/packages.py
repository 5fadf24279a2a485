#!/usr/bin/env python3
"""Tries `asaman sync` on single releases with machine code, and prints a table for docs/reference/survey.md.

    packages.py FOLDER [--only PATTERN] [--minutes 20]

Each release of packages.txt gets a project of its own, in which its dependencies are published wheels.
After a failure, the command that asaman prints runs too. FOLDER keeps the logs, so you can stop at any time.
"""

import argparse
import re
import shlex
import signal
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
NEXT_COMMAND = re.compile(r"(?m)^hint: to (?:use the published wheel|let asaman fix|try again).*, run:\n  (.*)")


@dataclass
class Run:
    """`code` is None if the run was stopped."""

    code: int | None
    seconds: float
    text: str

    def way_on(self) -> list[str]:
        """Returns the arguments of the sync that a failed run suggests last, if any."""
        commands = NEXT_COMMAND.findall(self.text)
        return shlex.split(commands[-1])[1:] if commands else []


def sync(asaman: Path, project: Path, words: list[str], minutes: float) -> Run:
    began = time.monotonic()
    with subprocess.Popen([asaman, *words], cwd=project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            text, code = process.communicate(timeout=minutes * 60)[0], process.returncode
        except subprocess.TimeoutExpired:
            process.send_signal(signal.SIGTERM)
            text, code = process.communicate()[0], None
    with (project / "log").open("a") as log:
        log.write(f"$ asaman {shlex.join(words)}\n{text}")
    return Run(code, time.monotonic() - began, text)


def row(asaman: Path, project: Path, release: str, module: str, minutes: float) -> str:
    uv = next(HERE.parent.glob(".tools/uv-*/uv"))
    project.mkdir(parents=True, exist_ok=True)
    compile_ = [str(uv), "pip", "compile", "-", "--native-tls", "--python-version", "3.11", "--generate-hashes", "-qo", "requirements.txt"]
    subprocess.run(compile_, cwd=project, input=release, text=True, check=True)
    others = set(re.findall(r"(?m)^([\w-]+)==", (project / "requirements.txt").read_text())) - {release.partition("==")[0]}
    runs = [sync(asaman, project, ["sync", "--python", "3.11", *(f"--only-binary={name}" for name in sorted(others))], minutes)]
    if added := runs[0].way_on():
        runs.append(sync(asaman, project, added, minutes))
    works = runs[-1].code == 0 and not subprocess.run([project / ".venv/bin/python", "-c", f"import {module}"], check=False).returncode
    ends = ["unfinished" if run.code is None else "fails" if run.code else "works" if works else "DOES NOT LOAD" for run in runs]
    second = f"`{' '.join(word for word in added if word in ('--fix', '--only-binary'))}`: {ends[1]}" if added else ""
    return f"| {release} | {'yes' if 'note: compiling ' in runs[0].text else ''} | {ends[0]} | {runs[0].seconds:.0f} | {second} |"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    parser.add_argument("--only", default="", help="a pattern for the releases")
    parser.add_argument("--minutes", type=float, default=20, help="stops a run after this time")
    options = parser.parse_args()
    print("| release | announced as long | first run | seconds | the way on |\n| --- | --- | --- | --- | --- |")
    for pin, name in re.findall(r"(?m)^([^#\s]+) +(\S+)", (HERE / "packages.txt").read_text()):
        kept = options.folder.resolve() / pin / "row"
        if re.search(options.only, pin):
            if not kept.exists():
                kept.write_text(row(options.asaman.resolve(), kept.parent, pin, name, options.minutes))
            print(kept.read_text(), flush=True)
