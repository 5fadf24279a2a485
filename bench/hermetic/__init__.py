"""These benchmarks measure hermetic builds of packages with native code: whether the wheels work, and how long the builds take."""
