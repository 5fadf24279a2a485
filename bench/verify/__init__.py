"""These scripts measure the speed of `asaman verify`, and survey its results on real packages."""
