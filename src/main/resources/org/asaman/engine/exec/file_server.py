"""Lets asaman read the files of a failed build, which exist only in the sandbox's memory. The Java class `SandboxFileClient` sends the requests.

This script runs with the build's Python and permissions, in the build's working directory. asaman trusts none of its answers.
A request is a line `list PATH MAX_ENTRIES` or `read PATH MAX_BYTES`, with the path in hexadecimal.
The answer is a series of chunks, each preceded by its length.
"""

import os
import stat
import struct
import sys
from typing import Iterator

GREETING = b"\x01"
END_OF_ANSWER, UNREADABLE = 0, -1
MAX_CHUNK_BYTES = 1 << 16


def list_directory(path: bytes, max_entries: int) -> Iterator[bytes]:
    """Yields the mode, size and name of each entry."""
    grant_permission(path, stat.S_IRUSR | stat.S_IXUSR)
    for _, entry in zip(range(max_entries), os.scandir(path)):
        try:
            status = entry.stat(follow_symlinks=False)
        except FileNotFoundError:  # A build that timed out is still running, and may delete files.
            continue
        yield struct.pack(">iq", status.st_mode, status.st_size) + entry.name


def read_file(path: bytes, max_bytes: int) -> Iterator[bytes]:
    grant_permission(path, stat.S_IRUSR)
    # With O_NONBLOCK, the call returns even if the build has replaced the file with a FIFO.
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb", buffering=0) as file:
        while max_bytes > 0:
            chunk = file.read(min(max_bytes, MAX_CHUNK_BYTES))
            if not chunk:
                break
            max_bytes -= len(chunk)
            yield chunk


def grant_permission(path: bytes, permission: int) -> None:
    mode = os.lstat(path).st_mode
    if mode & permission != permission:
        os.chmod(path, stat.S_IMODE(mode) | permission)


def main() -> None:
    output = sys.stdout.buffer
    output.write(GREETING)
    output.flush()
    # An empty line is a late request to start this script.
    for operation, path, limit in filter(None, map(str.split, sys.stdin)):
        try:
            for chunk in (list_directory if operation == "list" else read_file)(bytes.fromhex(path), int(limit)):
                output.write(struct.pack(">i", len(chunk)) + chunk)
            output.write(struct.pack(">i", END_OF_ANSWER))
        except OSError:
            output.write(struct.pack(">i", UNREADABLE))
        output.flush()


if __name__ == "__main__":
    main()
