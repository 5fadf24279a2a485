"""Compiles the modules that standard input names, relative to the environment that the first argument names.

Names are parted by NUL. The bytecode of the first one becomes the file 0 of the folder that the second argument names, and so
on. Modules that cannot be compiled are passed over.
"""

import gc
import marshal
import sys
from _frozen_importlib_external import MAGIC_NUMBER  # already loaded, unlike importlib and py_compile

# Flag 1 means that Python does not compare the source with the hash that follows.
HEADER = MAGIC_NUMBER + b"\1" + bytes(11)

gc.disable()
root, made = sys.argv[1:]
for number, path in enumerate(sys.stdin.buffer.read().decode().split("\0")):
    try:
        with open(root + "/" + path, "rb", 0) as source:
            # Equal modules share bytecode. Python sets the real file name on import.
            code = marshal.dumps(compile(source.read(), "module.py", "exec", dont_inherit=True))
    except Exception:
        continue
    with open("%s/%d" % (made, number), "wb") as bytecode:
        bytecode.write(HEADER + code)
