"""Checks that Python wheels come from their source. The program is in Java; `asaman.launcher` starts it."""
