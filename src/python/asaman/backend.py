"""A PEP 517 backend that gives what another one builds, in canonical form.

pyproject.toml names the other one:

    [build-system]
    requires = ["asaman @ WHEEL_URL#sha256=HASH", "hatchling"]
    build-backend = "asaman.backend"

    [tool.asaman]
    backend = "hatchling.build"

Every hook is the other backend's own, called in this process. Wheels and sdists are then written by the program that
`asaman -s` writes them with; while they are built, what commonly gets into them is fixed as it is there: times, umask,
paths, names of temporary files. The build runs in a copy of the project that lacks the files which git ignores.
"""

import contextlib
import email.parser
import importlib
import itertools
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Iterator

from asaman.launcher import CannotStart, NoJava, command, unexpected_error
from asaman.messages import Hint, Message

try:
    import tomllib
except ImportError:  # before Python 3.11
    import tomli as tomllib

EPOCH = "1309379017"

BACKEND_HINT = Hint("set your project's build backend in pyproject.toml, for example", "[tool.asaman]", 'backend = "hatchling.build"')

FIXED = {
    "TZ": "UTC",
    "LC_ALL": "C.UTF-8",
    "PYTHONHASHSEED": "0",
    "PYTHONDONTWRITEBYTECODE": "1",
    "CARGO_PROFILE_RELEASE_CODEGEN_UNITS": "1",
    "CARGO_INCREMENTAL": "0",
    "CONST_RANDOM_SEED": "0",
}


def _error(summary, *hints, cause=""):
    return SystemExit(Message(summary, *hints, cause=cause).format())


def _pyproject():
    with open("pyproject.toml", "rb") as file:
        return tomllib.load(file)


def _backend():
    """The backend that does the work; front ends call every hook in the folder of the source."""
    settings = _pyproject().get("tool", {}).get("asaman", {})
    name = settings.get("backend")
    if not isinstance(name, str) or name.partition(":")[0] == __name__:
        raise _error("pyproject.toml: `asaman.backend` needs another build backend to wrap", BACKEND_HINT)
    for path in reversed(settings.get("backend-path", [])):
        if os.path.abspath(path) not in sys.path:
            sys.path.insert(0, os.path.abspath(path))
    module, _, attributes = name.partition(":")
    try:
        backend = importlib.import_module(module)
        for attribute in filter(None, attributes.split(".")):
            backend = getattr(backend, attribute)
        backend.build_wheel
    except ModuleNotFoundError as missing:
        if not missing.name or not (module + ".").startswith(missing.name + "."):
            raise
        raise _error(
            f"the build backend '{name}' is not installed",
            Hint("add the package that provides it to `build-system.requires` in pyproject.toml"),
        )
    except AttributeError:
        raise _error(f"pyproject.toml: '{name}' in `tool.asaman.backend` is not a build backend", BACKEND_HINT)
    return backend


def __getattr__(name):
    """All other hooks, those that are optional only where the real backend has them."""
    if name.startswith("_"):
        raise AttributeError(name)
    hook = getattr(_backend(), name)
    return _prepare_metadata if name == "prepare_metadata_for_build_wheel" else hook


def _prepare_metadata(metadata_directory: str, config_settings: "dict | None" = None) -> str:
    metadata_directory = os.path.abspath(metadata_directory)
    with _in_copy("wheel"):
        return _backend().prepare_metadata_for_build_wheel(metadata_directory, config_settings)


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    wheel_directory = os.path.abspath(wheel_directory)
    metadata_directory = metadata_directory and os.path.abspath(metadata_directory)
    with _in_copy("wheel"), _circumstances(_project(metadata_directory)):
        name = _backend().build_wheel(wheel_directory, config_settings, metadata_directory)
    return _canonical(wheel_directory, name)


def build_sdist(sdist_directory, config_settings=None):
    sdist_directory = os.path.abspath(sdist_directory)
    with _in_copy("sdist"), _circumstances("source"):
        name = _backend().build_sdist(sdist_directory, config_settings)
    return _canonical(sdist_directory, name)


@contextlib.contextmanager
def _in_copy(purpose: str) -> "Iterator[None]":
    """Changes into a copy of the project that lacks its ignored files. An unpacked sdist has none, and is built in place."""
    project = os.getcwd()
    with tempfile.TemporaryDirectory(prefix="asaman-") as folder:
        try:
            url = _run_asaman("copy the project", f"--copy-project-for={purpose}", folder)
        except NoJava as missing:
            if not os.path.isfile("PKG-INFO") or os.path.exists(".git"):
                summary = "cannot keep the files that git ignores out of the build"
                raise _error(summary, *missing.message.hints, cause=missing.message.summary)
        else:
            os.chdir(urllib.request.url2pathname(urllib.parse.urlsplit(url).path))
        try:
            yield
        finally:
            os.chdir(project)


def _canonical(folder: str, name: str) -> str:
    """Normalizes and checks the archive. If that fails, the archive is deleted, so that nobody uploads it."""
    try:
        _run_asaman(f"normalize or check {name}", "--built-here", os.path.join(folder, name))
    except NoJava as missing:
        warning = Message(f"asaman did not normalize {name}, so it may not be reproducible", *missing.message.hints, cause=missing.message.summary)
        print(warning.format("warning"), file=sys.stderr)
    except BaseException:
        with contextlib.suppress(FileNotFoundError):
            os.remove(os.path.join(folder, name))
        raise
    return name


def _run_asaman(task: str, *arguments: str) -> str:
    try:
        line, environment = command("canonicalize", "--quiet", *arguments)
    except NoJava:
        raise
    except CannotStart as error:
        raise SystemExit(str(error))
    except OSError as error:
        raise SystemExit(str(unexpected_error("asaman", error)))
    process = subprocess.run(line, env=environment, stdout=subprocess.PIPE, text=True)
    if process.returncode != 0:
        raise _error(f"asaman failed to {task}", Hint("fix the error above, then build again"))
    return process.stdout.strip()


@contextlib.contextmanager
def _circumstances(project):
    """What a build sees is the same each time; afterwards all is as it was."""
    before, umask, names = dict(os.environ), os.umask(0o022), tempfile._name_sequence
    with tempfile.TemporaryDirectory(prefix="asaman-") as temporary:
        tempfile.tempdir, tempfile._name_sequence = temporary, map("{:08d}".format, itertools.count(1))
        os.environ.update(FIXED, TMPDIR=temporary)
        os.environ["SOURCE_DATE_EPOCH"] = os.environ.get("SOURCE_DATE_EPOCH") or EPOCH
        maps = " ".join(shlex.quote("-ffile-prefix-map=%s=%s" % pair) for pair in _shown_paths("/" + project, temporary))
        os.environ["CPPFLAGS"] = (os.environ.get("CPPFLAGS", "") + " " + maps).strip()
        _set_time_zone()
        try:
            yield
        finally:
            tempfile.tempdir, tempfile._name_sequence = None, names
            os.umask(umask)
            os.environ.clear()
            os.environ.update(before)
            _set_time_zone()


def _set_time_zone():
    if hasattr(time, "tzset"):
        time.tzset()


def _shown_paths(shown, temporary):
    """The folders that compilers see, and what is to stand for them in debug information: what `asaman -s` has there."""
    yield os.getcwd(), shown + "/src"
    yield temporary, shown + "/tmp"
    python = "python%d.%d" % sys.version_info[:2]
    for folder in sys.path:
        if os.path.basename(folder) == "site-packages":
            yield folder, "%s/env/lib/%s/site-packages" % (shown, python)


def _project(metadata_directory):
    """Name and version, as the paths of `asaman -s` have them: told by an sdist, the front end, pyproject.toml or the backend."""
    metadata = metadata_directory and os.path.join(metadata_directory, "METADATA")
    for path in ("PKG-INFO", metadata):
        if path and os.path.isfile(path):
            return _release(path)
    project = _pyproject().get("project", {})
    if "name" in project and "version" in project:
        return _shown_release(project["name"], project["version"])
    prepare = getattr(_backend(), "prepare_metadata_for_build_wheel", None)
    if prepare is None:
        return "source"
    with tempfile.TemporaryDirectory(prefix="asaman-") as folder:
        return _release(os.path.join(folder, prepare(folder), "METADATA"))


def _release(metadata):
    with open(metadata, encoding="utf-8") as file:
        headers = email.parser.HeaderParser().parse(file)
    return _shown_release(headers["Name"], headers["Version"])


def _shown_release(name, version):
    return "%s-%s" % (re.sub(r"[-_.]+", "-", name).lower(), version)
