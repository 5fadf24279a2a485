"""Helpers for all end-to-end tests. conftest.py offers the most common ones as fixtures."""

import functools
import os
import subprocess
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]


@functools.cache
def seed():
    """Returns the seed of all random tests: $E2E_SEED, or else the first seven digits of the commit's hash, as in RandomSeed.java."""
    commit = subprocess.run(["git", "-C", CHECKOUT, "rev-parse", "HEAD"], capture_output=True, text=True).stdout
    return os.environ.get("E2E_SEED") or str(int(commit[:7] or "1", 16))
