"""Gives the Pythons of a build in the Landlock sandbox what the other sandboxes have through their mounts."""

import _multiprocessing  # type: ignore[import-not-found]
import os
import pwd
import sys

plain_getpwuid = pwd.getpwuid


def getpwuid(number: int) -> pwd.struct_passwd:
    name = os.environ.get("USER", "build")
    return pwd.struct_passwd((name, "x", number, number, name, "/tmp", "/bin/sh")) if number == os.getuid() else plain_getpwuid(number)


class SemLock(_multiprocessing.SemLock):  # type: ignore[misc]
    """A semaphore in a temporary file instead of /dev/shm. Other processes get the file's name as its handle."""

    def __new__(cls, kind: int, value: int, maxvalue: int, *_: object) -> "SemLock":
        import tempfile

        file, path = tempfile.mkstemp()
        os.write(file, bytes(64))
        os.close(file)
        return cls._rebuild(path, kind, maxvalue, value)

    @classmethod
    def _rebuild(cls, path: str, kind: int, maxvalue: int, value: "int | None") -> "SemLock":
        import ctypes
        import mmap

        with open(path, "r+b") as file:
            memory = ctypes.c_char.from_buffer(mmap.mmap(file.fileno(), 0))
        if value is not None:
            ctypes.CDLL(None).sem_init(ctypes.byref(memory), 1, value)
        lock: SemLock = vars(SemLock.__mro__[1])["_rebuild"](cls, ctypes.addressof(memory), kind, maxvalue, None)
        lock.handle, lock.memory = path, memory
        return lock

    handle = ""
    memory: object


# A build may start Python with no variables. This file lies in env/lib/pythonX.Y/site-packages.
os.environ.setdefault("TMPDIR", __file__.rsplit("/", 5)[0] + "/tmp")
vars(pwd).update(getpwuid=getpwuid)
vars(_multiprocessing).update(SemLock=SemLock)
if sys.version_info >= (3, 14):
    import _socket

    del _socket.CMSG_LEN  # without it, multiprocessing starts no server, which would need a socket
