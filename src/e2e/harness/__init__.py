"""Helpers for all end-to-end tests. src/e2e/conftest.py provides the most common helpers as pytest fixtures."""

import os
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]


def seed():
    """Returns the seed for randomized tests: $E2E_SEED if set, or else 1, so that every commit runs the same cases."""
    return os.environ.get("E2E_SEED") or "1"
