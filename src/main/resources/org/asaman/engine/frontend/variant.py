"""What some builds do differently: those that follow newer rules, those that see whether it matters, and those that imitate somebody else's.

`runner.py` runs this file and takes `Variant` for its own `Build`.
"""

import os
import sys
import zlib

BAD_ANSWER = 98

ORDERS = {
    "sorted": lambda names: sorted(names),
    "reversed": lambda names: sorted(names, reverse=True),
    "shuffled": lambda names: sorted(names, key=lambda name: zlib.crc32(os.fsencode(name))),
}


class Variant(Build):  # noqa: F821
    def __init__(self, request, source, out):
        super().__init__(request, source, out)
        self.variant = request["variant"]
        self.members = self.variant.get("members", {})
        os.umask(int(self.variant.get("umask", "022"), 8))

    def order(self, names):
        return ORDERS[self.variant.get("order", "sorted")](names)

    def inside(self, path):
        return os.path.relpath(path, self.source).replace(os.sep, "/")

    def mode(self, path):
        member = self.members.get(self.inside(path))
        return member and member[0]

    def mtime(self, path):
        inside = self.inside(path)
        if inside in self.members:
            return self.members[inside][1]
        if "file_times" in self.variant:
            times = self.variant["file_times"]
            return times["newest"] + self.variant.get("mtime_spread", 0) - times["ages"].get(inside, 0) / 1e6
        return self.request["epoch"] + zlib.crc32(os.fsencode(inside)) % (self.variant.get("mtime_spread", 0) + 1)

    def prepare(self):
        if not self.variant.get("random_temporary_names"):
            super().prepare()
            if self.variant.get("seeded_temporary_names"):
                paths = [os.environ.get("PYTHONPATH"), os.path.join(os.path.dirname(self.out), "temporary-names")]
                os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
        if self.variant.get("parallel") and sys.platform == "linux":
            self.compile_in_parallel()
        if self.variant.get("terminal"):
            use_terminal()
        if self.variant.get("zip_system") == 0:
            write_files_as_on_windows()
        if not self.variant.get("extensions", True):
            leave_extensions_out()
        if "compiler" in self.variant:
            import pathlib
            import runpy

            work = pathlib.Path(self.out).parent
            runpy.run_path(str(work / "compiler.py"))["imitate"](work, **self.variant["compiler"])
        if "cython" in self.variant:
            import runpy

            runpy.run_path(os.path.join(os.path.dirname(self.out), "run_cython.py"))["regenerate"](self.source, self.variant["cython"])
        if self.variant.get("fresh_processes") and "install_requirements" not in self.variant:
            self.isolate_hooks()

    def load_script(self, name: str) -> dict:
        script = {"__name__": name, "__file__": os.path.join(os.path.dirname(self.out), name + ".py")}
        with open(script["__file__"], encoding="utf-8") as file:
            exec(compile(file.read(), file.name, "exec"), script)
        return script

    def compile_in_parallel(self) -> None:
        share = self.load_script("processors")["ProcessorShare"]()
        if sys.version_info < (3, 9):  # Older Pythons do not report every side effect to an audit hook.
            return
        self.load_script("parallel_cython")["ParallelCython"](share.run_all, self.variant["parallel"] == "with_cython").install()
        if share.limit > 1:
            self.load_script("lookahead")["Lookahead"](os.path.join(os.path.dirname(self.out), "compiled-ahead"), share.run_all).install()

    def isolate_hooks(self):
        hooks = self.load_script("hooks")
        runner = Build.run.__globals__  # noqa: F821
        load_backend = runner["load_backend"]
        runner["load_backend"] = lambda name, paths: hooks["IsolatedBackend"](load_backend, name, paths)

    def run(self):
        if "sdist" in self.variant:
            self.sdist()
        elif "install_requirements" in self.variant:
            self.list_install_requirements()
        elif "bdist_wheel" in self.variant:
            self.bdist_wheel(self.variant["bdist_wheel"])
        else:
            super().run()
        if "with_mypyc" in self.variant:
            self.add_mypyc(self.variant["with_mypyc"])
        if "platform" in self.variant:
            self.repair(self.variant["platform"])

    def sdist(self):
        """Makes the project's source distribution, and no wheel."""
        runner = Build.run.__globals__  # noqa: F821
        backend = runner["load_backend"](self.request["backend"], self.request["backend_path"])
        settings = self.request["config_settings"] or None
        ask = getattr(backend, "get_requires_for_build_sdist", lambda settings: [])
        requires = sorted({str(requirement) for requirement in ask(settings)})
        known = self.request["known"]
        missing = [] if known is None else [each for each in requires if not runner["is_met"](each, known)]
        self.write("requires.json", {"requires": requires, "missing": missing})
        if not missing:
            self.write("result.json", {"sdist": backend.build_sdist(self.out, settings)})

    def list_install_requirements(self) -> None:
        """Asks the backend what it needs to build a wheel, editable or not."""
        backend = Build.run.__globals__["load_backend"](self.request["backend"], self.request["backend_path"])  # noqa: F821
        hooks = [getattr(backend, name) for name in ("get_requires_for_build_wheel", "get_requires_for_build_editable") if hasattr(backend, name)]
        requires = sorted({str(requirement) for hook in hooks for requirement in hook(self.request["config_settings"] or None)})
        self.write("requires.json", {"requires": requires, "missing": requires})

    def add_mypyc(self, modules):
        import pathlib
        import runpy

        out = pathlib.Path(self.out)
        add = runpy.run_path(str(out.parent / "with_mypyc.py"))["add"]
        for built in list(out.glob("*.whl")):
            self.write("result.json", {"wheel": add(built, modules, out.parent / "tmp" / "mypyc")})

    def repair(self, platform):
        """Has the system's auditwheel do with the wheel what publishers have it do."""
        import glob
        import shutil
        import subprocess

        folder = os.path.join(os.environ["TMPDIR"], "repaired")
        for built in glob.glob(os.path.join(glob.escape(self.out), "*.whl")):
            subprocess.check_call(["auditwheel", "repair", "--plat", platform, "--wheel-dir", folder, built])
            os.remove(built)
            (name,) = os.listdir(folder)
            shutil.move(os.path.join(folder, name), self.out)
            self.write("result.json", {"wheel": name})

    def bdist_wheel(self, options):
        """Builds as `python setup.py bdist_wheel` does."""
        import glob
        import runpy

        sys.path.insert(0, os.getcwd())
        sys.argv[:] = ["setup.py", "bdist_wheel", "--dist-dir", self.out] + options
        if os.path.exists("setup.py"):
            runpy.run_path("setup.py", run_name="__main__")
        else:
            import setuptools

            setuptools.setup()
        wheels = glob.glob(os.path.join(glob.escape(self.out), "*.whl"))
        if len(wheels) != 1:
            fail(BAD_ANSWER, "setup.py bdist_wheel left %d wheels" % len(wheels))  # noqa: F821
        self.write("result.json", {"wheel": os.path.basename(wheels[0])})


def use_terminal():
    """Puts a terminal in the place of the log, to which all that appears on it is handed on."""
    import pty
    import threading

    master, terminal = pty.openpty()
    log = os.dup(1)
    for descriptor in (0, 1, 2):
        os.dup2(terminal, descriptor)
    # Python's own were made for a file, which has places to go to.
    sys.stdin, sys.stdout, sys.stderr = (open(*stream, closefd=False) for stream in ((0, "r"), (1, "w"), (2, "w")))

    def hand_on():
        while True:
            os.write(log, os.read(master, 1 << 16))

    threading.Thread(target=hand_on, daemon=True).start()


class Windows:
    """The module sys, but for the name of the platform."""

    platform = "win32"

    def __getattr__(self, name):
        return getattr(sys, name)


def write_files_as_on_windows():
    """Zip entries name FAT as their system, lines of text files end as they do there, and files have no other modes."""
    import builtins
    import io
    import zipfile

    zipfile.sys = Windows()
    plain = io.open

    def windows_open(file, mode="r", buffering=-1, encoding=None, errors=None, newline=None, closefd=True, opener=None):
        if newline is None and "b" not in mode and set(mode) & set("wax+"):
            newline = "\r\n"
        return plain(file, mode, buffering, encoding, errors, newline, closefd, opener)

    builtins.open = io.open = windows_open
    plain_chmod = os.chmod

    def windows_chmod(path, mode, **options):
        if not os.path.isdir(path):
            plain_chmod(path, (0o666 if mode & 0o200 else 0o444) | (mode & os.stat(path).st_mode & 0o111), **options)

    os.chmod = windows_chmod


def leave_extensions_out():
    from setuptools.dist import Distribution

    Distribution.has_ext_modules = lambda self: False
