"""These benchmarks measure how fast `asaman sync` is, and how often it succeeds on real packages and applications."""
