"""What the end-to-end tests share. conftest.py makes fixtures of it."""

from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]
