"""These scripts measure the speed of asaman, and survey its results on real packages. bench/README.md lists them."""
