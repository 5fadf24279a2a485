"""Runs the pip of a folder once for each line of input, in a fork, so that it is imported only once.

A line holds a log file and pip's arguments, separated by tabs. The answer is pip's exit code.
"""

import gc
import importlib
import os
import sys

sys.path.insert(0, sys.argv[1])
main = importlib.import_module("pip._internal.cli.main").main
for module in ("commands.install", "network.session", "resolution.resolvelib.resolver"):
    importlib.import_module("pip._internal." + module)
gc.disable()

for line in sys.stdin:
    log, *arguments = line.rstrip("\n").split("\t")
    if os.fork() == 0:
        output = os.open(log, os.O_WRONLY | os.O_CREAT)
        os.dup2(output, 1)
        os.dup2(output, 2)
        os._exit(main(arguments))
    print(os.waitstatus_to_exitcode(os.wait()[1]), flush=True)
