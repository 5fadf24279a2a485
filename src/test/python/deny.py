"""Runs a command under a seccomp filter that disables namespaces or Landlock, without changing any system setting.

Usage: deny.py namespaces|landlock COMMAND...

The filter blocks namespaces as Docker's default seccomp profile does. The system call numbers are for x86-64.
"""

import ctypes
import errno
import os
import struct
import sys


def step(operation, value, if_true=0, if_false=0):
    return struct.pack("HBBI", operation, if_true, if_false, value)


def refuse(number, error):
    return step(0x15, number, 0, 1) + step(6, 0x50000 | error)


# These rules block clone3, unshare, mount, setns and pivot_root, and also clone if any namespace flag is set.
NAMESPACES = refuse(435, errno.ENOSYS) + b"".join(refuse(number, errno.EPERM) for number in (272, 165, 308, 155))
NAMESPACES += step(0x15, 56, 0, 3) + step(0x20, 16) + step(0x45, 0x7E020000, 0, 1) + step(6, 0x50000 | errno.EPERM)
program = step(0x20, 0) + {"namespaces": NAMESPACES, "landlock": refuse(444, errno.ENOSYS)}[sys.argv[1]] + step(6, 0x7FFF0000)
held = ctypes.create_string_buffer(program)
libc = ctypes.CDLL(None)
zero = ctypes.c_long(0)
assert libc.prctl(38, ctypes.c_long(1), zero, zero, zero) == 0
assert libc.prctl(22, ctypes.c_long(2), struct.pack("HP", len(program) // 8, ctypes.addressof(held)), zero, zero) == 0
os.execvp(sys.argv[2], sys.argv[2:])
