"""Makes the Python of x86-64 describe Arm, if `disguise.sh` has started it. It still imports its own extension modules."""

import importlib.machinery
import os
import sys

if "aarch64" in os.environ.get("_PYTHON_SYSCONFIGDATA_NAME", ""):
    machine = os.uname_result((*os.uname()[:4], "aarch64"))
    vars(os).update(uname=lambda: machine)
    vars(sys.implementation).update(_multiarch="aarch64-linux-gnu")
    suffixes = [suffix.replace("x86_64", "aarch64") for suffix in importlib.machinery.EXTENSION_SUFFIXES]
    vars(importlib.machinery).update(EXTENSION_SUFFIXES=suffixes)
