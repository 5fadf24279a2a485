"""What the end-to-end tests share. conftest.py makes fixtures of it."""

import os
import subprocess
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]


def seed():
    """What every random choice starts from, so that one commit always gets the same tests. E2E_SEED names another."""
    return os.environ.get("E2E_SEED") or subprocess.run(["git", "-C", CHECKOUT, "rev-parse", "HEAD"], capture_output=True, text=True).stdout[:8]
