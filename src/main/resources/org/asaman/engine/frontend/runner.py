"""Builds one wheel with a PEP 517 backend, in one start of Python.

The working directory holds `input` (the source, read-only), `request.json` and this file; what is made goes to `out`:
`requires.json` with what the backend asks for, and `result.json` beside the wheel, unless the first was all that is wanted,
or the environment is not known to have what is asked for.

This file is an input of every build: a change of it builds everything anew. What only some builds do is in `variant.py`.
"""

import gc
import importlib
import itertools
import json
import os
import re
import sys

WRONG_INTERPRETER = 96
NO_BACKEND = 97
BAD_ANSWER = 98


def fail(code, message):
    print("asaman: " + message, flush=True)
    sys.exit(code)


def check_interpreter(expected):
    """The sandbox must hold the interpreter that was looked at outside."""
    actual = {"version": sys.version.split()[0], "base_prefix": sys.base_prefix}
    for key, value in sorted(actual.items()):
        if value != expected[key]:
            fail(WRONG_INTERPRETER, "the interpreter in the sandbox has %s %r, not %r" % (key, value, expected[key]))
    with open("/proc/self/maps", encoding="utf-8", errors="surrogateescape") as maps:
        loaded = maps.read()
    for library in expected["libraries"]:
        if " " + library + "\n" not in loaded:
            fail(WRONG_INTERPRETER, "the interpreter in the sandbox did not load " + library)


def copy_file(source, target, mode):
    """Copies content. File objects would take more time than most files do."""
    binary = getattr(os, "O_BINARY", 0)
    reader = os.open(source, os.O_RDONLY | binary)
    writer = os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL | binary, mode)
    while True:
        block = os.read(reader, 1 << 20)
        if not block:
            break
        while block:
            block = block[os.write(writer, block):]
    os.close(reader)
    os.close(writer)


class Build:
    """What every build does; a variant overrides some of it."""

    def __init__(self, request, source, out):
        self.request = request
        self.source = source
        self.out = out

    def order(self, names):
        return sorted(names)

    def mode(self, path):
        """The permission bits of a file of the source, if they are not the plain ones."""
        return None

    def mtime(self, path):
        return self.request["epoch"]

    def copy_source(self, source, target):
        os.mkdir(target, 0o777)
        with os.scandir(source) as found:
            entries = {entry.name: entry for entry in found}
        for name in self.order(entries):
            entry = entries[name]
            path = os.path.join(target, name)
            if entry.is_symlink():
                os.symlink(os.readlink(entry.path), path)
            elif entry.is_dir():
                self.copy_source(entry.path, path)
                continue
            else:
                copy_file(entry.path, path, 0o777 if entry.stat().st_mode & 0o100 else 0o666)
                mode = self.mode(path)
                if mode is not None:
                    os.chmod(path, mode)
            time = self.mtime(path)
            os.utime(path, (time, time), follow_symlinks=False)
        time = self.mtime(target)
        os.utime(target, (time, time))

    def prepare(self):
        """Numbers the names of temporary files: a random one may end up in debug information."""
        import tempfile

        tempfile._name_sequence = map("%08d".__mod__, itertools.count(1))

    def run(self):
        """Asks the backend for its requirements and, if they are met, for the wheel."""
        request = self.request
        backend = load_backend(request["backend"], request["backend_path"])
        settings = request["config_settings"] or None
        requires = []
        if hasattr(backend, "get_requires_for_build_wheel"):
            requires = sorted({str(r) for r in backend.get_requires_for_build_wheel(settings)})
        known = request["known"]
        missing = [] if known is None else [requirement for requirement in requires if not is_met(requirement, known)]
        self.write("requires.json", {"requires": requires, "missing": missing})
        if request["only_ask"] or missing:
            return
        wheel = backend.build_wheel(self.out, settings)
        if not isinstance(wheel, str) or os.path.basename(wheel) != wheel or not wheel.endswith(".whl"):
            fail(BAD_ANSWER, "the build backend answered %r, not the name of a wheel" % (wheel,))
        self.write("result.json", {"wheel": wheel})

    def write(self, name, value):
        with open(os.path.join(self.out, name), "w", encoding="utf-8") as file:
            json.dump(value, file)


def load_backend(name, paths):
    sys.path[:0] = [os.path.abspath(path) for path in paths]
    module_name, _, attribute = name.partition(":")
    try:
        backend = importlib.import_module(module_name)
    except ImportError:
        import traceback

        traceback.print_exc()
        fail(NO_BACKEND, "the build backend %s cannot be imported" % name)
    for part in filter(None, attribute.split(".")):
        backend = getattr(backend, part)
    return backend


def is_met(requirement, known):
    """Whether an environment has what is asked for, where that is plain: in the same words, by a name alone, or because no
    extra is asked for."""
    name, _, marker = requirement.partition(";")
    return (
        requirement in known
        or re.sub("[-_.]+", "-", name.strip()).lower() in known
        or re.fullmatch(r"""\s*extra\s*==\s*(['"])[^'"]*\1\s*""", marker) is not None
    )


def main():
    work = os.path.dirname(os.path.abspath(__file__))
    os.environ["PWD"] = work  # not every place where this may run sets it
    os.dup2(1, 2)  # one log, in the order of what happens
    sys.path[:] = [path for path in sys.path if os.path.abspath(path) != work]
    with open(os.path.join(work, "request.json"), encoding="utf-8") as file:
        request = json.load(file)
    os.environ.pop("FAKETIME_SHARED", None)  # of libfaketime itself: no build may see that its clock is another
    check_interpreter(request["interpreter"])
    os.umask(0o022)
    out = os.path.join(work, "out")
    for folder in (os.environ["HOME"], os.environ["TMPDIR"], out):
        os.makedirs(folder, exist_ok=True)
    kind = Build
    if "variant" in request:
        names = {"Build": Build, "fail": fail}
        with open(os.path.join(work, "variant.py"), encoding="utf-8") as file:
            exec(compile(file.read(), file.name, "exec"), names)
        kind = names["Variant"]
    build = kind(request, os.path.join(work, "src"), out)
    build.copy_source(os.path.join(work, "input"), build.source)
    os.chdir(os.path.join(build.source, *request["directory"].split("/")))
    build.prepare()
    build.run()


def end():
    """Ends without taking apart what was loaded: that would take as long as building a small wheel."""
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(0)


if __name__ == "__main__":
    gc.set_threshold(50_000)  # what a build loads stays; looking at it again and again finds nothing
    main()
    end()
