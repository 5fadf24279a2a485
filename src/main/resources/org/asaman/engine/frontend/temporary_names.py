"""Gives each Python that a build starts the same temporary names in every run, because such a name can end up in a wheel.

For example, Cython 3.2 writes one into the module that `--generate-shared` makes. A build has this file on its PYTHONPATH, as
`tempfile.py`. The names depend on the command line, so that parallel commands do not compete for one.

This file is an input of builds. A change must not alter the wheels of a released revision of the build rules.
"""

import os
import sys
from importlib.machinery import PathFinder

TYPE_CHECKING = False  # Importing `typing` would slow down every Python of a build.
if TYPE_CHECKING:
    from typing import Any


def become_seeded_tempfile(module: "dict[str, Any]") -> None:
    """Runs the code of the real `tempfile` in this module, which other threads may already be waiting for."""
    spec: Any = PathFinder.find_spec("tempfile", [os.path.dirname(os.__file__)])
    module["__file__"] = spec.origin
    exec(spec.loader.get_code("tempfile"), module)
    module["_get_candidate_names"]().rng.seed(ascii(getattr(sys, "orig_argv", sys.argv)))


become_seeded_tempfile(globals())
