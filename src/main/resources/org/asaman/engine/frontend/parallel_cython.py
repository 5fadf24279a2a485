"""Makes Cython translate the modules of a build in parallel. `variant.py` runs this file.

Cython keeps state from one module to the next, which can change the C code. So if a script asks for several modules at once,
each gets a fresh fork of the script, even on one processor. Cython's own pool would reuse its processes, and from Python 3.14 on it
loses the options that the script has set.

This file is an input of builds. A change must not alter the wheels of a released revision of the build rules.
"""

import functools
import importlib.machinery
import sys
import threading

TYPE_CHECKING = False  # Importing `typing` would slow down every build.
if TYPE_CHECKING:
    from typing import Any, Callable

    RunAll = Callable[..., list[bool | None]]

BUILD_TOOL_MODULES = ("setuptools.", "distutils.", "Cython.")


class ParallelCython:
    """An import hook that adapts two modules of Cython when the build first imports them."""

    def __init__(self, run_all: "RunAll", is_enabled: bool) -> None:
        """If it is not enabled, the hook only keeps Cython out of the rehearsals of `lookahead.py`."""
        self.run_all, self.is_enabled = run_all, is_enabled
        self.postponed: dict[str, Callable[[], object]] | None = None  # While translations are being collected, has one for each C file.
        self.adapters = {"Cython.Build.Dependencies": self.adapt_cythonize, "Cython.Distutils.build_ext": self.adapt_build_ext}

    def install(self) -> None:
        sys.meta_path.insert(0, self)

    def find_spec(self, name: str, path: "Any" = None, target: "Any" = None) -> "Any":
        spec: Any = importlib.machinery.PathFinder.find_spec(name, path, target) if name in self.adapters else None
        if spec is not None:
            execute = spec.loader.exec_module

            def execute_and_adapt(module: "Any") -> None:
                execute(module)
                self.adapters[name](module)

            spec.loader.exec_module = execute_and_adapt
        return spec

    def collect_and_translate(self, collect: "Callable[[], Any]") -> "Any":
        """Calls `collect`, postpones the translations that it asks for, and then runs those in parallel."""
        outer = self.postponed
        translations: dict[str, Callable[[], object]] = {}
        self.postponed = translations
        try:
            result = collect()
        finally:
            self.postponed = outer
        if outer is not None:
            outer.update({**translations, **outer})  # Cython would not translate a C file that an earlier call has just written.
            return result
        jobs = [functools.partial(succeeds, each) for each in translations.values()]
        outcomes = self.run_all(jobs, stops_after_failure=False) if len(jobs) > 1 else [None]
        for index, translate in enumerate(translations.values()):
            if not outcomes[index]:
                translate()  # After a failure, this gives the script Cython's own exception.
        return result

    def adapt_cythonize(self, module: "Any") -> None:
        cythonize, cythonize_one = module.cythonize, module.cythonize_one

        @functools.wraps(cythonize_one)
        def postpone(*arguments: "Any", **options: "Any") -> "Any":
            sys.audit("asaman.cythonize")  # This ends a rehearsal of `lookahead.py`, which would do the work twice.
            if self.postponed is None:
                return cythonize_one(*arguments, **options)
            self.postponed[arguments[1]] = functools.partial(cythonize_one, *arguments, **options)
            return None

        @functools.wraps(cythonize)
        def cythonize_in_parallel(*arguments: "Any", **options: "Any") -> "Any":
            # With `exclude_failures`, Cython looks at its output before it returns. `nthreads` is the third parameter.
            if len(arguments) > 2 or options.get("exclude_failures") or threading.current_thread() is not threading.main_thread():
                return cythonize(*arguments, **options)
            return self.collect_and_translate(lambda: cythonize(*arguments, **{**options, "nthreads": 0}))

        module.cythonize_one = postpone
        if self.is_enabled:
            module.cythonize = cythonize_in_parallel

    def adapt_build_ext(self, module: "Any") -> None:
        """Cython 3's command translates each extension just before it compiles it. This has it translate all of them first."""
        command_class = module.build_ext
        if not self.is_enabled or "build_extension" not in vars(command_class) or "build_extensions" in vars(command_class):
            return

        def translate_only(command: "Any") -> None:
            base = next(each for each in command_class.__mro__[1:] if "build_extension" in vars(each))
            compile_extension, base.build_extension = base.build_extension, lambda *_: None
            try:
                for extension in command.extensions:
                    command_class.build_extension(command, extension)
            finally:
                base.build_extension = compile_extension

        def build_extensions(command: "Any") -> "Any":
            # A package's own `build_extension` may change an extension before Cython reads it.
            owners = [each.__module__ for each in type(command).__mro__ if "build_extension" in vars(each)]
            if all(owner.startswith(BUILD_TOOL_MODULES) for owner in owners) and "build_extension" not in vars(command) and not command.force:
                command.check_extensions_list(command.extensions)
                self.collect_and_translate(lambda: translate_only(command))
            inherited: Any = super(command_class, command)
            return inherited.build_extensions()

        command_class.build_extensions = build_extensions


def succeeds(translate: "Callable[[], object]") -> bool:
    """Returns true, as a translation that fails raises an exception."""
    translate()
    return True
