"""Runs `asaman sync` in each application of first-runs.toml, and prints a table for bench/surveys.md.

    python3 -m bench.sync.first_runs FOLDER [--only PATTERN] [--step sync]

FOLDER must contain a checkout of each application, in a directory that has the repository's name in lower case.
The script saves the result of each step in FOLDER, so an interrupted survey resumes where it stopped. The steps are:

sync    Runs `asaman sync`. If a dry run suggests a different command, the step runs that command instead.
        After a failure, the step runs the command that asaman's error message suggests.
start   Checks that the application starts.
verify  Checks that `asaman verify wheels` passes.
test    Runs the application's tests with the wheels that asaman built, and then with the published wheels.

The applications run without network access. You need bubblewrap, uv, Poetry, Redis, and a PostgreSQL server whose socket is in $PGHOST.
"""

import argparse
import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

import tomllib

from bench.sync.packages import run_asaman

SCRIPT_DIR = Path(__file__).resolve().parent
CHECKOUT = Path(__file__).resolve().parents[2]
NO_NETWORK_COMMAND_PREFIX = ["bwrap", "--dev-bind", "/", "/", "--unshare-net", "--unshare-pid", "--proc", "/proc", "--die-with-parent"]
INSTALL_COMMAND_BY_LOCK_FILE = {"uv.lock": ["uv", "sync", "--frozen", "--inexact"], "poetry.lock": ["poetry", "install"]}
TEST_COUNT_PATTERN = re.compile(r"\d+ (?:passed|failed|errors?)\b|(?<=^Ran )\d+ tests?|(?:failures|errors)=\d+", re.MULTILINE)


@dataclass
class Application:
    asaman: Path
    project: Path
    commands: dict[str, str]

    def run_and_log_command(self, command: list[str]) -> subprocess.CompletedProcess[str]:
        process = subprocess.run(command, cwd=self.project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        with (self.project / "log").open("a") as log:
            log.write(f"$ {command[-1]}\n{process.stdout}")
        return process

    def start_or_test_application_without_network(self, step: str) -> subprocess.CompletedProcess[str]:
        """Runs the application's `start` or `test` command from first-runs.toml, with .venv activated and without network access."""
        script = f". .venv/bin/activate\n{self.commands.get('setup', '')}\n{self.commands[step]}"
        return self.run_and_log_command([*NO_NETWORK_COMMAND_PREFIX, "bash", "-ec", script])

    def run_asaman_sync_and_follow_its_error_hints(self) -> str:
        """Runs `asaman sync`, and after a failure retries up to three times with the command that asaman suggests.

        Returns three table cells: the package count, the packages that were not built from source, and the number of attempts.
        """
        first_command = run_asaman(self.asaman, self.project, ["sync", "--dry-run"], 10).parse_command_suggested_in_asaman_output() or ["sync"]
        runs = [run_asaman(self.asaman, self.project, first_command, 30)]
        while runs[-1].exit_code != 0 and runs[-1].parse_command_suggested_in_asaman_output() and len(runs) < 4:
            runs.append(run_asaman(self.asaman, self.project, runs[-1].parse_command_suggested_in_asaman_output(), 30))
        package_count = re.search(r"(?m)^(\d+) packages?:", runs[0].output)
        # Match the indented continuation lines too, because asaman wraps a long list of packages over several lines.
        published = re.search(r"(?m)^  not built from source: (.*(?:\n    .*)*)", runs[-1].output)
        command_count = str(len(runs)) if runs[-1].exit_code == 0 else "fails"
        return f"{package_count[1] if package_count else ''} | {' '.join(published[1].split()) if published else ''} | {command_count}"

    def check_that_installed_application_starts(self) -> str:
        return "no" if self.start_or_test_application_without_network("start").returncode else "yes"

    def run_asaman_verify_on_built_wheels(self) -> str:
        return "passes" if run_asaman(self.asaman, self.project, ["verify", "wheels"], 30).exit_code == 0 else "fails"

    def install_missing_packages_with_uv_or_poetry(self) -> None:
        """Runs uv or Poetry to install the locked packages that are missing from .venv, such as pytest."""
        installer = next(command for lock, command in INSTALL_COMMAND_BY_LOCK_FILE.items() if (self.project / lock).exists())
        self.run_and_log_command([*installer, *self.commands.get("install-options", "").split()]).check_returncode()

    def run_application_tests(self) -> str:
        """Runs the application's tests, and returns the counts from the test runner's summary, such as "3 failed, 78 passed"."""
        last_lines = self.start_or_test_application_without_network("test").stdout.splitlines()[-6:]
        return ", ".join(TEST_COUNT_PATTERN.findall("\n".join(last_lines))) or "no result"

    def run_tests_on_built_and_published_wheels(self) -> str:
        """Runs the tests with asaman's wheels and then with published wheels, and returns a table cell that compares the results."""
        self.install_missing_packages_with_uv_or_poetry()
        # Sync again, because uv or Poetry might have replaced one of asaman's wheels with the published wheel.
        self.run_and_log_command([str(self.asaman), "sync", "--locked"]).check_returncode()
        built_counts = self.run_application_tests()
        venv = self.project / ".venv"
        saved_venv = venv.rename(self.project.with_name(f"{self.project.name}.venv"))
        try:
            self.run_and_log_command([str((saved_venv / "bin/python").resolve()), "-m", "venv", "--without-pip", ".venv"]).check_returncode()
            self.install_missing_packages_with_uv_or_poetry()
            published_counts = self.run_application_tests()
        finally:
            subprocess.run(["rm", "-rf", venv], check=True)
            saved_venv.rename(venv)
        return f"the same: {built_counts}" if built_counts == published_counts else f"{built_counts}, but {published_counts} with published wheels"


STEPS = {
    "sync": Application.run_asaman_sync_and_follow_its_error_hints,
    "start": Application.check_that_installed_application_starts,
    "verify": Application.run_asaman_verify_on_built_wheels,
    "test": Application.run_tests_on_built_and_published_wheels,
}

if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.first_runs", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--only", default="", help="a pattern for the applications")
    parser.add_argument("--step", action="append", choices=STEPS, help="may be repeated (default: all)")
    options = parser.parse_args()
    os.environ.pop("VIRTUAL_ENV", None)
    os.environ |= {"UV_PYTHON_DOWNLOADS": "never", "POETRY_VIRTUALENVS_IN_PROJECT": "true"}
    print("| application | packages | taken as published | commands | starts | `verify wheels` | tests |\n" + "| --- " * 7 + "|")
    for name, entry in tomllib.loads((SCRIPT_DIR / "first-runs.toml").read_text()).items():
        if re.search(options.only, name):
            checkout = options.folder.resolve() / name.partition("/")[2].lower()
            result_files = [checkout.with_name(f"{checkout.name}.{step}") for step in STEPS]
            for step, result_file in zip(STEPS, result_files, strict=True):
                if step in (options.step or STEPS) and not result_file.exists():
                    result_file.write_text(STEPS[step](Application(options.asaman.resolve(), checkout, entry)))
            print(f"| {name} | {' | '.join(result_file.read_text() if result_file.exists() else '' for result_file in result_files)} |", flush=True)
