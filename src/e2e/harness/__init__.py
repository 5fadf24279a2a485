"""Helpers for all end-to-end tests. src/e2e/conftest.py provides the most common helpers as pytest fixtures."""

import functools
import os
import subprocess
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]


@functools.cache
def seed():
    """Returns the seed for randomized tests: $E2E_SEED if set, or else a number derived from the hash of the current git commit.

    RandomSeed.java derives the same number for the Java tests.
    """
    commit = subprocess.run(["git", "-C", CHECKOUT, "rev-parse", "HEAD"], capture_output=True, text=True).stdout
    return os.environ.get("E2E_SEED") or str(int(commit[:7] or "1", 16))
