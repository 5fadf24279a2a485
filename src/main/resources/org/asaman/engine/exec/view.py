"""Tells a build that a path is not there, if the other sandboxes do not mount it.

This is for the bytes of honest builds, and no protection: a build can change a path after it was read. Landlock still refuses the file.
"""

from __future__ import annotations

import os
import sys

from kernel import AT_FDCWD, AT_SYMLINK_NOFOLLOW, signed

# Which argument is the new name.
NAMING = {"mkdir": 0, "mkdirat": 1, "rename": 1, "link": 1, "symlink": 1, "symlinkat": 2, "linkat": 3, "renameat": 3, "renameat2": 3}
# For each call: which argument is the path, and which holds the flags. The argument before a path is most often the folder where it starts.
LOOKUPS: dict[str, tuple[int, int | None]] = {
    **dict.fromkeys(("stat", "lstat", "access", "readlink", "chdir", "statfs", "execve", "creat"), (0, None)),
    **dict.fromkeys(("faccessat", "readlinkat"), (1, None)),
    **{name: (at, None) for name, at in NAMING.items()},
    "open": (0, 1), "openat": (1, 2), "statx": (1, 2), "newfstatat": (1, 3), "faccessat2": (1, 3), "execveat": (1, 4),
}
ON_THE_LINK = {"lstat", "readlink", "readlinkat", *NAMING}
MAKING = {"creat", *NAMING}
# Their links depend on who reads them.
OF_THE_KERNEL = (b"/proc", b"/dev")
# Every JVM tries to make this folder, and works the same without.
JAVA_STATISTICS = b"/tmp/hsperfdata_"
MOST_LINKS, LONGEST_PATH, MOST_REMEMBERED = 40, 4096, 20_000


class View:
    """Shows the build's folder and the readable paths with all below them, and what lies on the way to those and to the passable ones."""

    def __init__(self, folder: str, readable: list[str], passable: list[str]) -> None:
        self.own = os.fsencode(folder) + b"/"
        self.links: dict[bytes, bytes] = {}
        self.trees = tuple(os.fsencode(os.path.realpath(path)) + b"/" for path in (folder, *readable))
        goals = [*OF_THE_KERNEL, *map(os.fsencode, (folder, "/tmp", *readable, *passable))]
        self.ways = {place for path in goals for place, _ in self.walk(path, True)}

    def target(self, place: bytes) -> bytes:
        """Empty if it is no link. Only the build's own links can change."""
        target = self.links.get(place)
        if target is None:
            try:
                target = os.readlink(place)
            except OSError:
                target = b""
            if not place.startswith(self.own) and len(self.links) < MOST_REMEMBERED:
                self.links[place] = target
        return target

    def walk(self, path: bytes, follow: bool) -> list[tuple[bytes, bool]]:
        """Each place that the kernel passes for an absolute path, and whether it is the last."""
        left, folder, links = path.rstrip(b"/").split(b"/")[::-1], b"", 0
        places = []
        while left and links <= MOST_LINKS and len(folder) < LONGEST_PATH and folder not in OF_THE_KERNEL:
            name = left.pop()
            if name == b"..":
                folder = folder.rpartition(b"/")[0]
            elif name and name != b".":
                place = folder + b"/" + name
                places.append((place, not left))
                if (left or follow) and (target := self.target(place)):
                    left += target.split(b"/")[::-1]
                    folder, links = b"" if target.startswith(b"/") else folder, links + 1
                else:
                    folder = place
        return places

    def hides(self, thread: int, name: str, arguments: list[int]) -> bool:
        """Ends a build that makes a file where only the other sandboxes allow it: it might go on without the file."""
        at, flags_at = LOOKUPS[name]
        flags, opens = arguments[flags_at] if flags_at else 0, name.startswith("open")
        follow = name not in ON_THE_LINK and not flags & (os.O_NOFOLLOW if opens else AT_SYMLINK_NOFOLLOW)
        start = signed(arguments[at - 1]) if at and name not in ("rename", "link", "symlink") else AT_FDCWD
        for place, is_last in self.walk(absolute_path(thread, start, arguments[at]), follow):
            if place not in self.ways and not place.startswith(self.trees):
                makes = is_last and (name in MAKING or (opens and flags & os.O_CREAT))
                if makes and place.startswith(b"/tmp/") and not place.startswith(JAVA_STATISTICS):
                    sys.exit(f"asaman: the build writes {os.fsdecode(place)!r}, but the Landlock sandbox has only $TMPDIR; allow user namespaces")
                return True
        return False


def absolute_path(thread: int, start: int, address: int) -> bytes:
    """Empty if the call names none that can be read. The kernel then answers it."""
    try:
        memory = os.open(b"/proc/%d/mem" % thread, os.O_RDONLY)
        try:
            path = os.pread(memory, LONGEST_PATH, address).partition(b"\0")[0]
        finally:
            os.close(memory)
        if not path or path.startswith(b"/"):
            return path
        return os.readlink(b"/proc/%d/%s" % (thread, b"cwd" if start == AT_FDCWD else b"fd/%d" % start)) + b"/" + path
    except (OSError, OverflowError):
        return b""
