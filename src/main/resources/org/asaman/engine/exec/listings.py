"""Makes Python list folders in one order, whatever the disk does."""

import os

plain_listdir, plain_scandir = os.listdir, os.scandir


class Listdir:
    """Lists as a file system in memory does for a source: the last name first. Unlike a function, it never becomes a method."""

    def __call__(self, path: "str | None" = None) -> "list[str]":
        return sorted(plain_listdir(path), reverse=True)


class Scandir:
    def __init__(self, path: "str | None" = None) -> None:
        with plain_scandir(path) as entries:
            self.entries = iter(sorted(entries, key=lambda entry: entry.name, reverse=True))

    def __iter__(self) -> "Scandir":
        return self

    def __next__(self) -> "os.DirEntry[str]":
        return next(self.entries)

    def close(self, *_: object) -> None:
        pass

    __enter__, __exit__ = __iter__, close


vars(os).update(listdir=Listdir(), scandir=Scandir)
os.supports_fd.update((os.listdir, os.scandir))
