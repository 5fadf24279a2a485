"""These scripts measure `asaman build`: its sandboxes, its JVM options, and whether it builds the same files as `uv build`."""
