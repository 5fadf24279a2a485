"""Compiles batches of modules until standard input ends, and prints an empty line after each batch.

A batch is the folder of an environment, a folder for the bytecode, and the paths of modules in the environment. NUL ends each
field, and another NUL ends the batch. The bytecode of the first module becomes the file 0, and so on. Modules that cannot be
compiled are passed over.
"""

import gc
import marshal
import sys
from _frozen_importlib_external import MAGIC_NUMBER  # already loaded, unlike importlib and py_compile

# Flag 1 means that Python does not compare the source with the hash that follows.
HEADER = MAGIC_NUMBER + b"\1" + bytes(11)


def compile_batch(root: bytes, made: bytes, *paths: bytes) -> None:
    for number, path in enumerate(paths):
        try:
            with open(root + b"/" + path, "rb", 0) as source:
                # Equal modules share bytecode. Python sets the real file name on import.
                code = marshal.dumps(compile(source.read(), "module.py", "exec", dont_inherit=True))
        except Exception:
            continue
        with open(b"%s/%d" % (made, number), "wb") as bytecode:
            bytecode.write(HEADER + code)


gc.disable()
batch = b""
with open(0, "rb", 0) as requests:
    while piece := requests.read(1 << 16):
        batch += piece
        if batch.endswith(b"\0\0"):
            compile_batch(*batch[:-2].split(b"\0"))
            batch = b""
            sys.stdout.buffer.write(b"\n")
            sys.stdout.flush()
