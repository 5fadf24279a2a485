#!/usr/bin/env python3
"""Runs `asaman sync` in the applications of first-runs.toml, and prints a table for docs/reference/survey.md.

    first_runs.py FOLDER [--only PATTERN] [--step sync]

FOLDER has a checkout of each, under its name in lower case. It keeps the result of each step, so you can stop at any time.

sync    The first command is the one that `--dry-run` suggests, if any. After a failure, the command that asaman prints runs too.
start   The application must start.
verify  `asaman verify wheels` must pass.
test    The application's tests run with asaman's wheels, and then with the published ones.

The application's own code runs without a network. You need bubblewrap, uv, Poetry and Redis, and a PostgreSQL whose socket is in $PGHOST.
"""

import argparse
import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

import tomllib
from packages import sync

HERE = Path(__file__).resolve().parent
STEPS = ("sync", "start", "verify", "test")
OFFLINE = ["bwrap", "--dev-bind", "/", "/", "--unshare-net", "--unshare-pid", "--proc", "/proc", "--die-with-parent"]
INSTALLERS = {"uv.lock": ["uv", "sync", "--frozen", "--inexact"], "poetry.lock": ["poetry", "install"]}
TEST_COUNTS = re.compile(r"\d+ (?:passed|failed|errors?)\b|(?<=^Ran )\d+ tests?|(?:failures|errors)=\d+", re.MULTILINE)


@dataclass
class Application:
    asaman: Path
    project: Path
    commands: dict[str, str]

    def run(self, words: list[str]) -> subprocess.CompletedProcess[str]:
        process = subprocess.run(words, cwd=self.project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        with (self.project / "log").open("a") as log:
            log.write(f"$ {words[-1]}\n{process.stdout}")
        return process

    def run_offline(self, step: str) -> subprocess.CompletedProcess[str]:
        return self.run([*OFFLINE, "bash", "-ec", f". .venv/bin/activate\n{self.commands.get('setup', '')}\n{self.commands[step]}"])

    def sync(self) -> str:
        first_command = sync(self.asaman, self.project, ["sync", "--dry-run"], 10).way_on() or ["sync"]
        runs = [sync(self.asaman, self.project, first_command, 30)]
        while runs[-1].code != 0 and runs[-1].way_on() and len(runs) < 4:
            runs.append(sync(self.asaman, self.project, runs[-1].way_on(), 30))
        count = re.search(r"(?m)^(\d+) packages?:", runs[0].text)
        published = re.search(r"(?m)^  not built from source: (.*(?:\n    .*)*)", runs[-1].text)  # A long list is wrapped.
        commands = str(len(runs)) if runs[-1].code == 0 else "fails"
        return f"{count[1] if count else ''} | {' '.join(published[1].split()) if published else ''} | {commands}"

    def start(self) -> str:
        return "no" if self.run_offline("start").returncode else "yes"

    def verify(self) -> str:
        return "passes" if sync(self.asaman, self.project, ["verify", "wheels"], 30).code == 0 else "fails"

    def install_published(self) -> None:
        """Lets the project's own tool add what the environment lacks, such as pytest."""
        installer = next(words for lock, words in INSTALLERS.items() if (self.project / lock).exists())
        self.run([*installer, *self.commands.get("install-options", "").split()]).check_returncode()

    def test_counts(self) -> str:
        last_lines = self.run_offline("test").stdout.splitlines()[-6:]
        return ", ".join(TEST_COUNTS.findall("\n".join(last_lines))) or "no result"

    def test(self) -> str:
        self.install_published()
        self.run([str(self.asaman), "sync", "--locked"]).check_returncode()  # This restores a wheel that the tool has replaced.
        built = self.test_counts()
        environment = self.project / ".venv"
        original = environment.rename(self.project.with_name(f"{self.project.name}.venv"))
        try:
            self.run([str((original / "bin/python").resolve()), "-m", "venv", "--without-pip", ".venv"]).check_returncode()
            self.install_published()
            published = self.test_counts()
        finally:
            subprocess.run(["rm", "-rf", environment], check=True)
            original.rename(environment)
        return f"the same: {built}" if built == published else f"{built}, but {published} with published wheels"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    parser.add_argument("--only", default="", help="a pattern for the applications")
    parser.add_argument("--step", action="append", choices=STEPS, help="may be repeated (default: all)")
    options = parser.parse_args()
    os.environ.pop("VIRTUAL_ENV", None)
    os.environ |= {"UV_PYTHON_DOWNLOADS": "never", "POETRY_VIRTUALENVS_IN_PROJECT": "true"}
    print("| application | packages | taken as published | commands | starts | `verify wheels` | tests |\n" + "| --- " * 7 + "|")
    for name, entry in tomllib.loads((HERE / "first-runs.toml").read_text()).items():
        if re.search(options.only, name):
            checkout = options.folder.resolve() / name.partition("/")[2].lower()
            results = [checkout.with_name(f"{checkout.name}.{step}") for step in STEPS]
            for step, result in zip(STEPS, results, strict=True):
                if step in (options.step or STEPS) and not result.exists():
                    result.write_text(getattr(Application(options.asaman.resolve(), checkout, entry), step)())
            print(f"| {name} | {' | '.join(result.read_text() if result.exists() else '' for result in results)} |", flush=True)
