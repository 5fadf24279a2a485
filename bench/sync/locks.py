"""Checks how fast and how correctly asaman reads lock files, and prints a Markdown table.

    python3 -m bench.sync.locks
        Measures the time and memory that asaman needs to read generated lock files of up to 5,000 packages.
    python3 -m bench.sync.locks FOLDER...
        Checks that asaman selects the same packages from each project's lock file as uv, Poetry, PDM or Pipenv does.
        The comparison does not install the project's packages.
"""

import contextlib
import importlib
import io
import json
import os
import re
import shutil
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(CHECKOUT / "src/e2e"))
locktools = importlib.import_module("harness.locktools")
Project = importlib.import_module("harness.project").Project
Shared = importlib.import_module("harness.shared").Shared

LOCK_SIZES = (1250, 2500, 5000)
# This table describes how to ask each lock file's own installer what it would install. Each value is a tuple of:
# - a command that lists the packages to install
# - the command's options for selecting only the main dependencies
# - the command's options for selecting all groups and extras
# - a regex that matches a package's name and version in the output
DRY_RUN_BY_LOCK_FILE = {
    "uv.lock": ("uv sync --frozen --offline --dry-run --all-packages --no-install-local", "--no-default-groups", "--all-groups --all-extras",
                r"^ \+ ([\w.-]+)(?:==(\S+)| @ )"),
    "poetry.lock": ("poetry install --dry-run --no-root", "--only main", "--all-groups --all-extras", r"Installing (\S+) \(([^ )]+)[^)]*\)$"),
    "pdm.lock": ("pdm sync --dry-run --no-self", "--prod", "", r"^  - ([\w.-]+)\S* (\S+)"),
    "Pipfile.lock": ("pipenv requirements", "", "--dev", r"^([\w.-]+)(?:\[.*\])?(?:==([^\s;]+)| ?@ )"),
}
FILTER_BY_MARKERS_SCRIPT = """
for line in sys.stdin:
    if ";" not in line or Marker(line.split(";")[1].strip()).evaluate({"dependency_groups": {"dev"}}, "lock_file"):
        print(line)
"""


def print_bypassing_stdout_redirection(line: str) -> None:
    print(line, file=sys.__stdout__, flush=True)


def install_poetry_pdm_and_pipenv(scratch: Path) -> tuple[Any, Any]:
    """Builds asaman if necessary, and installs Poetry, PDM and Pipenv.

    Returns two objects from the test harness in src/e2e. The first is a `Shared`, which caches test files.
    The second is a `Project`, which runs commands and can find the three installers.
    """
    tools_dir = Project(scratch / "tools", os.environ)
    tools_dir.run([CHECKOUT / "asaman", "--version"])
    uv_dir_name = (CHECKOUT / ".tools/current").read_text().splitlines()[1]
    shared = Shared(tools_dir.at(PATH=f"{CHECKOUT}/.tools/{uv_dir_name}:{os.environ['PATH']}"))
    return shared, Project(scratch, locktools.tool_environment(shared, shared.directory))


def compare_lock_file_parsing_with_other_installers(scratch: Path, projects: list[Path]) -> None:
    """Prints a table that shows whether asaman selects the same packages from each lock file as uv, Poetry, PDM or Pipenv does."""
    shared, tools = install_poetry_pdm_and_pipenv(scratch)

    def ask_installer_which_packages_it_would_install(lock: Path, all_groups: bool) -> set[str] | str:
        """Asks uv, Poetry, PDM or Pipenv which packages it would install from `lock`. Returns their pins, or an error message on failure."""
        folder = shutil.copytree(lock.parent, Path(tempfile.mkdtemp(dir=scratch), lock.parent.name))
        command, main_options, all_options, pattern = DRY_RUN_BY_LOCK_FILE[lock.name]
        try:
            tools.at(folder).run("uv venv --no-project --no-config")
            output = tools.at(folder).run(f"{command} {all_options if all_groups else main_options}")
            if lock.name == "Pipfile.lock":
                output = locktools.run_python_with_packaging_markers(tools, FILTER_BY_MARKERS_SCRIPT, output)
        except AssertionError as error:
            return " ".join(str(error).split())[-160:]
        return set(locktools.normalize_pins(re.findall(pattern, output, re.M)))

    locks = [project / name for project in projects for name in DRY_RUN_BY_LOCK_FILE if (project / name).exists()]
    cases = [(lock, all_groups) for lock in locks for all_groups in (False, True)]
    print_bypassing_stdout_redirection("| project | lock | groups and extras | tool | asaman | difference |\n" + "| --- " * 6 + "|")
    with ThreadPoolExecutor(3) as pool:
        tool_selections = pool.map(lambda case: ask_installer_which_packages_it_would_install(*case), cases)
        selections = locktools.select_from_locks(shared, tools, [(lock, "--all" if all_groups else "") for lock, all_groups in cases])
        for (lock, all_groups), tool_pins, selection in zip(cases, tool_selections, selections, strict=True):
            asaman_pins = set(selection["packages"])
            if isinstance(tool_pins, str):
                count, difference = "refuses", tool_pins
            else:
                # uv and Pipenv print no version for a Git dependency, so compare such a package by name only.
                asaman_pins = {name_only if (name_only := pin.split("==")[0] + "==") in tool_pins else pin for pin in asaman_pins}
                count = str(len(tool_pins))
                difference = " ".join(("+" if pin in asaman_pins else "-") + pin for pin in sorted(asaman_pins ^ tool_pins))
            cells = [lock.parent.name, lock.name, "all" if all_groups else "none", count, str(len(asaman_pins)), difference or "none"]
            print_bypassing_stdout_redirection("| " + " | ".join(cells) + " |")


def generate_synthetic_lock_file_in_each_format(size: int) -> dict[str, str]:
    """Returns the text of a lock file with `size` packages in each supported format, keyed by file name.

    Each package lists one sdist. In uv.lock and poetry.lock, package N also depends on package N + 1.
    """
    digest = "ab" * 32

    def format_synthetic_packages_as_toml_tables(key: str, body: str) -> str:
        return "".join(f"[[{key}]]\nname='p{i}'\nversion='1'\n" + body.replace("NEXT", f"p{(i + 1) % size}") + "\n" for i in range(size))

    files = f"files=[{{file='p-1.tar.gz', hash='sha256:{digest}'}}]"
    pinned = {f"p{i}": {"version": "==1", "hashes": ["sha256:" + digest]} for i in range(size)}
    return {
        "uv.lock": "version=1\n[[package]]\nname='app'\nsource={virtual='.'}\ndependencies=[{name='p0'}]\n"
        + format_synthetic_packages_as_toml_tables(
            "package", f"source={{registry='x'}}\ndependencies=[{{name='NEXT'}}]\nsdist={{url='p-1.tar.gz', hash='sha256:{digest}'}}"
        ),
        "pylock.toml": "lock-version='1.0'\n"
        + format_synthetic_packages_as_toml_tables("packages", f"sdist={{name='p-1.tar.gz', hashes={{sha256='{digest}'}}}}"),
        "poetry.lock": "metadata.lock-version='2.0'\n" + format_synthetic_packages_as_toml_tables("package", files + "\ndependencies.NEXT='^1'"),
        "pdm.lock": "metadata={lock_version='4.5.0', strategy=['inherit_metadata']}\n"
        + format_synthetic_packages_as_toml_tables("package", files + "\ngroups=['default']"),
        "Pipfile.lock": json.dumps({"_meta": {"pipfile-spec": 6}, "default": pinned}, indent=4),
    }


def benchmark_reading_large_lock_files(scratch: Path) -> None:
    shared, tools = install_poetry_pdm_and_pipenv(scratch)
    for size in LOCK_SIZES:
        (scratch / str(size)).mkdir()
        for name, text in {**generate_synthetic_lock_file_in_each_format(size), "pyproject.toml": "[project]\ndependencies=['p0']"}.items():
            (scratch / str(size) / name).write_text(text)
    # Read the smallest lock file of each format twice. The first read only warms up the JVM, so the table omits its time.
    cases = [(name, size) for name in generate_synthetic_lock_file_in_each_format(1) for size in (LOCK_SIZES[0], *LOCK_SIZES)]
    queries = [(scratch / str(size) / name, "") for name, size in cases]
    selections = dict(zip(cases, locktools.select_from_locks(shared, tools, queries), strict=True))
    assert all(len(selection["packages"]) == size for (_, size), selection in selections.items())
    print_bypassing_stdout_redirection("| packages | " + " | ".join(f"{size:,}" for size in LOCK_SIZES) + " |\n" + "| --- " * 4 + "|")
    for name in generate_synthetic_lock_file_in_each_format(1):
        cells = [f"{selections[name, size]['seconds']:.2f} s, {selections[name, size]['bytes'] / 1e6:.0f} MB" for size in LOCK_SIZES]
        print_bypassing_stdout_redirection(f"| `{name}` | " + " | ".join(cells) + " |")


if __name__ == "__main__":
    # Discard stdout, because the helpers from src/e2e print every command that they run. The result table goes to the original stdout.
    with contextlib.redirect_stdout(io.StringIO()), tempfile.TemporaryDirectory(prefix="asaman-locks-") as temporary:
        if sys.argv[1:]:
            compare_lock_file_parsing_with_other_installers(Path(temporary), [Path(name).resolve() for name in sys.argv[1:]])
        else:
            benchmark_reading_large_lock_files(Path(temporary))
