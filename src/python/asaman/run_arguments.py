"""Reads the command line of `asaman run`, and the variables of uv that stand for its options.

The launcher applies the options that concern only the command. The others are for the sync, and RunCommand.java checks them.
"""

from __future__ import annotations

import os
import re

from asaman.launcher import CannotStart
from asaman.messages import Hint

# The options of RunCommand.java that take no value. RunCommandTest compares the two lists.
FLAGS = """--all-extras --all-groups --allow-empty-requirements --fix --frozen --hermetic --keep-failed --locked --module --no-build
--no-dev --no-env-file --no-hash --no-index --no-install-project --no-sync --quiet --repair --script --strip --verbose -m -q -s -v""".split()
FLAGS += ["--no-hermetic", "--help", "--help-all", "--version", "-h", "-V"]  # The parser adds these itself.
# These options of uv change nothing, as asaman never writes the lock and downloads no Python of uv.
NEEDLESS = ["--frozen", "--no-progress", "--no-python-downloads"]
ALIASES = {"-p": "--python", "-m": "--module", "-s": "--script", "-r": "--requirement", "-o": "--output"}
PATH_OPTIONS = ["--requirement", "--output", "--cache-dir", "--bundle"]
# What to do instead of each option or variable of uv that would change what runs.
REFUSED = {
    "--with -w --with-editable --with-requirements": "add the package with `uv add --dev`, or run a tool with `uvx`",
    "--isolated --no-project UV_ISOLATED UV_NO_PROJECT": "use `uv run` for a command that needs none of your project's packages",
    "--only-group --only-dev": "pass `--group NAME`, which also installs your project's dependencies",
    "--no-group": "set UV_NO_GROUP to the group's name",
    "--no-default-groups": "set UV_NO_DEFAULT_GROUPS=1",
    "--no-editable --no-editable-package": "set UV_NO_EDITABLE=1",
    "--compile-bytecode": "set UV_COMPILE_BYTECODE=1",
    "--no-extra": "pass `--extra` for each extra that you want",
    "--all-packages": "remove it, and run in the root of the workspace, where asaman installs every member",
    "--exact": "pass `--locked`, which also removes what your lock file lacks",
    "--active": 'set UV_PROJECT_ENVIRONMENT="$VIRTUAL_ENV"',
    "--gui-script": "run `asaman run pythonw SCRIPT`",
    "-U --upgrade -P --upgrade-package --upgrade-group --resolution --prerelease": "pass it to `uv lock`, and then run without it",
    "--no-sources UV_NO_SOURCES": "use it for `uv lock`, and then run without it",
    "--reinstall --reinstall-package": "run `asaman sync`, which restores every changed file",
}
MAX_SCRIPT_BYTES = 1 << 20


def is_on(variable: str) -> bool:
    return os.environ.get(variable, "").lower() in ("1", "true", "yes", "on", "y", "t")


def refuse_if_unsupported(name: str) -> None:
    for names, advice in REFUSED.items():
        if name in names.split():
            raise CannotStart(f"`asaman run` does not support {f'`{name}`' if name.startswith('-') else name}", Hint(advice))


def split(arguments: list[str]) -> tuple[list[tuple[str, str | None]], list[str]]:
    """Returns each option with its value, and the command."""
    options: list[tuple[str, str | None]] = []
    rest = list(arguments)
    while rest and rest[0].startswith("-") and rest[0] != "-":
        word = rest.pop(0)
        if word == "--":
            break
        name, equals, value = word.partition("=") if word.startswith("--") else (word[:2], word[2:], re.sub("^=", "", word[2:]))
        if name in FLAGS and equals and not word.startswith("--"):  # As in `-qm`.
            rest.insert(0, "-" + value)
            equals = ""
        refuse_if_unsupported(name)
        if name in ALIASES:
            rest.insert(0, ALIASES[name] + (f"={value}" if equals else ""))
        elif name == "--dev":  # A sync takes that group by default.
            options = [option for option in options if option[0] != "--no-dev"]
        elif name not in NEEDLESS:
            options.append((name, value if equals else None if name in FLAGS or not rest else rest.pop(0)))
    return options, rest


def read_start(path: str, size: int) -> bytes:
    """Returns nothing for a path that is no readable file."""
    try:
        with open(path if os.path.isfile(path) else os.devnull, "rb") as file:
            return file.read(size)
    except OSError:
        return b""


def is_script(path: str) -> bool:
    """Whether Python must run this path. A file whose first line starts `asaman run` without a command would otherwise start itself forever."""
    if path.lower().endswith((".py", ".pyc", ".pyw", ".pyz")):
        return os.path.isfile(path)
    shebang = re.match(r"#!.*\basaman\s+run\b(.*)", os.fsdecode(read_start(path, 512))) if os.path.dirname(path) else None
    return not split(shebang[1].split())[1] if shebang else False


def has_inline_dependencies(script: str) -> bool:
    """Looks for a list of dependencies that is not empty, in the block of PEP 723."""
    block = re.search(rb"(?m)^# /// script\r?\n((?:#(?! ///).*\n)*)# ///", read_start(script, MAX_SCRIPT_BYTES))
    toml = b"\n".join(line[1:].partition(b"#")[0] for line in block[1].splitlines()) if block else b""
    return bool(re.search(rb"(?m)^[ \t]*dependencies\s*=\s*\[\s*['\"]", toml))


def is_in_project(directory: str) -> bool:
    parent = os.path.dirname(directory)
    return os.path.exists(os.path.join(directory, "pyproject.toml")) or (parent != directory and is_in_project(parent))


def change_directory(directory: str) -> None:
    try:
        os.chdir(directory)
    except OSError as error:
        hint = Hint("check the path of `--directory` or `--project`")
        raise CannotStart(f"cannot change to '{directory}'", hint, cause=str(error.strerror)) from None


class RunArguments:
    """Reading the arguments changes to the command's directory, as all paths start there."""

    def __init__(self, arguments: list[str]) -> None:
        options, self.command = split(arguments)

        def take(name: str) -> list[str]:
            found = [(option, value) for option, value in options if option == name and (value is not None or name in FLAGS)]
            options[:] = [option for option in options if option not in found]
            return [value or "" for _, value in found]

        for variable in filter(is_on, ("UV_ISOLATED", "UV_NO_PROJECT", "UV_NO_SOURCES")):
            refuse_if_unsupported(variable)
        change_directory([os.environ.pop("UV_WORKING_DIR", "") or os.curdir, *take("--directory")][-1])
        env_files = [path for value in take("--env-file") for path in value.split()] or os.environ.get("UV_ENV_FILE", "").split()
        self.env_files = [] if take("--no-env-file") or is_on("UV_NO_ENV_FILE") else env_files
        self.project = [os.environ.pop("UV_PROJECT", ""), *take("--project")][-1]
        if self.project.endswith("pyproject.toml"):
            self.project = os.path.dirname(self.project) or os.curdir
        is_module, has_script_option = bool(take("--module")), bool(take("--script"))
        if self.command and is_module:
            self.command = ["python", "-m", *self.command]
        elif self.command and (has_script_option or is_script(self.command[0])):
            if not any(name == "--requirement" for name, _ in options):
                self.use_project_of_script(self.command[0])
            self.command = ["python", *self.command]
        elif self.command and self.command[0] and (self.command[0] == "-" or os.path.isfile(os.path.join(self.command[0], "__main__.py"))):
            self.command = ["python", *self.command]
        if is_on("UV_NO_SYNC"):
            options.append(("--no-sync", None))
        self.is_quiet = any(name in ("-q", "--quiet") for name, _ in options)
        self.sync_options: list[str] = []
        for name, value in dict.fromkeys(options):
            is_moved_path = value and name in PATH_OPTIONS and self.project
            self.sync_options += [name] if value is None else [name, os.path.abspath(value) if is_moved_path else value]

    def use_project_of_script(self, script: str) -> None:
        if has_inline_dependencies(script):
            from shlex import quote

            hint = Hint("to lock them, and run the script on your own wheels, run", f"uv lock --script {quote(script)}",
                        f"asaman run -r {quote(script + '.lock')} {quote(script)}")
            raise CannotStart(f"{script} has dependencies of its own", hint, cause="`asaman run` installs only what a lock file pins")
        directory = os.path.dirname(os.path.abspath(script))
        if not self.project and directory != os.getcwd() and is_in_project(directory):
            self.project = directory
