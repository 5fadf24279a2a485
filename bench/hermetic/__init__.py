"""These benchmarks check whether wheels from `asaman build --hermetic` work, and measure how long the builds take.

A hermetic build compiles native code with pinned compilers and libraries instead of the machine's own.
"""
