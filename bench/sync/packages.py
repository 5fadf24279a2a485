"""Runs `asaman sync` on popular packages with native code, one at a time, and prints a table for bench/surveys.md.

    python3 -m bench.sync.packages FOLDER [--only PATTERN] [--minutes 20]

The script creates a project in FOLDER for each release in packages.txt. asaman builds that release, and uses published wheels for its dependencies.
If the sync fails and asaman suggests another command, the script runs that command too.
The script saves logs and results in FOLDER, so an interrupted survey resumes where it stopped.
"""

import argparse
import re
import shlex
import signal
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

SCRIPT_DIR = Path(__file__).resolve().parent
CHECKOUT = Path(__file__).resolve().parents[2]
SUGGESTED_COMMAND_PATTERN = re.compile(r"(?m)^hint: to (?:use the published wheel|let asaman fix|try again).*, run:\n  (.*)")


@dataclass
class AsamanRun:
    """The result of one asaman command. `exit_code` is None if the command timed out."""

    exit_code: int | None
    seconds: float
    output: str

    def parse_command_suggested_in_asaman_output(self) -> list[str]:
        """Finds the last command that asaman suggested in its output, and returns that command's arguments. Returns [] if asaman suggested none."""
        commands = SUGGESTED_COMMAND_PATTERN.findall(self.output)
        return shlex.split(commands[-1])[1:] if commands else []


def run_asaman(asaman: Path, project: Path, arguments: list[str], timeout_minutes: float) -> AsamanRun:
    """Runs asaman in the project directory, and appends the command and its output to the file `log` there."""
    start_time = time.monotonic()
    with subprocess.Popen([asaman, *arguments], cwd=project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            output, exit_code = process.communicate(timeout=timeout_minutes * 60)[0], process.returncode
        except subprocess.TimeoutExpired:
            process.send_signal(signal.SIGTERM)
            output, exit_code = process.communicate()[0], None
    with (project / "log").open("a") as log:
        log.write(f"$ asaman {shlex.join(arguments)}\n{output}")
    return AsamanRun(exit_code, time.monotonic() - start_time, output)


def build_package_and_check_that_it_imports(asaman: Path, project: Path, release: str, module: str, minutes: float) -> str:
    """Builds one release with `asaman sync`, checks that `module` can be imported, and returns the result as a Markdown table row."""
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
    project.mkdir(parents=True, exist_ok=True)
    compile_command = [str(uv), "pip", "compile", "-", "--system-certs", "--python-version", "3.15", "--generate-hashes", "-qo", "requirements.txt"]
    subprocess.run(compile_command, cwd=project, input=release, text=True, check=True)
    dependencies = set(re.findall(r"(?m)^([\w-]+)==", (project / "requirements.txt").read_text())) - {release.partition("==")[0]}
    runs = [run_asaman(asaman, project, ["sync", "--python", "3.15", *(f"--only-binary={name}" for name in sorted(dependencies))], minutes)]
    if retry_arguments := runs[0].parse_command_suggested_in_asaman_output():
        runs.append(run_asaman(asaman, project, retry_arguments, minutes))
    works = runs[-1].exit_code == 0 and not subprocess.run([project / ".venv/bin/python", "-c", f"import {module}"], check=False).returncode
    outcomes = ["unfinished" if run.exit_code is None else "fails" if run.exit_code else "works" if works else "DOES NOT LOAD" for run in runs]
    retry_cell = f"`{' '.join(word for word in retry_arguments if word in ('--fix', '--only-binary'))}`: {outcomes[1]}" if retry_arguments else ""
    return f"| {release} | {'yes' if 'note: compiling ' in runs[0].output else ''} | {outcomes[0]} | {runs[0].seconds:.0f} | {retry_cell} |"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.packages", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--only", default="", help="a pattern for the releases")
    parser.add_argument("--minutes", type=float, default=20, help="stops a run after this time")
    options = parser.parse_args()
    print("| release | announced as long | first run | seconds | the way on |\n| --- | --- | --- | --- | --- |")
    for pin, module_name in re.findall(r"(?m)^([^#\s]+) +(\S+)", (SCRIPT_DIR / "packages.txt").read_text()):
        row_file = options.folder.resolve() / pin / "row"
        if re.search(options.only, pin):
            if not row_file.exists():
                row_file.write_text(
                    build_package_and_check_that_it_imports(options.asaman.resolve(), row_file.parent, pin, module_name, options.minutes)
                )
            print(row_file.read_text(), flush=True)
