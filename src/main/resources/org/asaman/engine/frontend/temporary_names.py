"""Gives each Python that a build starts the same temporary names in every run, because such a name can end up in a wheel.

For example, Cython 3.2 writes one into the module that `--generate-shared` makes. A `.pth` file in the build's environment imports
this file. The names depend on the command line, so that parallel commands do not compete for one. A fork gets random names.

This file is an input of builds. A change must not alter the wheels of a released revision of the build rules.
"""

import os
import sys

TYPE_CHECKING = False  # Importing `typing` would slow down every Python of a build.
if TYPE_CHECKING:
    from typing import Any


class SeedOnImport:
    """Waits for the import of `tempfile`, which most processes never need."""

    def __init__(self) -> None:
        self.process = os.getpid()

    def find_spec(self, name: str, path: "Any" = None, target: "Any" = None) -> "Any":
        if name != "tempfile" or os.getpid() != self.process:
            return None
        import importlib.machinery

        spec: Any = importlib.machinery.PathFinder.find_spec(name, path, target)
        if spec is not None:
            execute = spec.loader.exec_module

            def execute_and_seed(module: "Any") -> None:
                execute(module)
                if hasattr(module, "_get_candidate_names"):  # A package may have a `tempfile` of its own.
                    module._get_candidate_names().rng.seed(ascii(getattr(sys, "orig_argv", sys.argv)))

            spec.loader.exec_module = execute_and_seed
        return spec


sys.meta_path.insert(0, SeedOnImport())
