"""Runs many pip commands quickly: imports pip once, and then forks a process for each line of standard input.

The script's argument is the directory that contains the pip package.
Each input line has the path of a log file and pip's arguments, separated by tabs. The script prints pip's exit code for each line.
"""

import gc
import importlib.metadata
import os
import sys

# pip 23 does not implement this method, which Python 3.15 requires. An installation never calls it.
importlib.metadata.Distribution.locate_file.__isabstractmethod__ = False
sys.path.insert(0, sys.argv[1])
pip_main = importlib.import_module("pip._internal.cli.main").main
for module_name in ("commands.install", "network.session", "resolution.resolvelib.resolver"):
    importlib.import_module("pip._internal." + module_name)
gc.disable()

for line in sys.stdin:
    log_path, *pip_arguments = line.rstrip("\n").split("\t")
    if os.fork() == 0:
        log_descriptor = os.open(log_path, os.O_WRONLY | os.O_CREAT)
        os.dup2(log_descriptor, 1)
        os.dup2(log_descriptor, 2)
        os._exit(pip_main(pip_arguments))
    print(os.waitstatus_to_exitcode(os.wait()[1]), flush=True)
