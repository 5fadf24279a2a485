"""Hides host files from a build in the Landlock sandbox, so that the build sees only what it would see in asaman's bubblewrap sandbox.

As a result, a well-behaved build produces the same wheel in both. Hiding is not a security measure, because a malicious build
can change a path after this module has checked it. Landlock still denies access to the file.
"""

from __future__ import annotations

import os
import sys

from kernel import AT_FDCWD, AT_SYMLINK_NOFOLLOW, to_signed_int32

# Each of these system calls creates a directory entry. The value is the index of the argument that contains the new path.
NEW_PATH_ARGUMENT_INDEX = {
    "mkdir": 0, "mkdirat": 1, "rename": 1, "link": 1, "symlink": 1, "symlinkat": 2, "linkat": 3, "renameat": 3, "renameat2": 3,
}
# These system calls look up a path. Each value is (index of the path argument, index of the flags argument).
# The second index is None if the call has no relevant flags.
# Calls such as `openat` resolve a relative path against a directory descriptor, which is the argument just before the path.
PATH_LOOKUP_SYSCALLS: dict[str, tuple[int, int | None]] = {
    **dict.fromkeys(("stat", "lstat", "access", "readlink", "chdir", "statfs", "execve", "creat"), (0, None)),
    **dict.fromkeys(("faccessat", "readlinkat"), (1, None)),
    **{name: (index, None) for name, index in NEW_PATH_ARGUMENT_INDEX.items()},
    "open": (0, 1), "openat": (1, 2), "statx": (1, 2), "newfstatat": (1, 3), "faccessat2": (1, 3), "execveat": (1, 4),
}
SYSCALLS_NOT_FOLLOWING_SYMLINKS = {"lstat", "readlink", "readlinkat", *NEW_PATH_ARGUMENT_INDEX}
FILE_CREATING_SYSCALLS = {"creat", *NEW_PATH_ARGUMENT_INDEX}
# This module does not follow symlinks inside these directories. A symlink such as /proc/self has a different target in each process,
# so this process would not see the same target as the build.
KERNEL_PROVIDED_DIRS = (b"/proc", b"/dev")
# The sandbox normally aborts a build that tries to create a file in /tmp. Paths with this prefix are exempt.
# Every JVM tries to create such a directory for its statistics, and still works if the attempt fails.
JVM_STATISTICS_DIR_PREFIX = b"/tmp/hsperfdata_"
MAX_SYMLINKS_PER_PATH, MAX_PATH_LENGTH, MAX_CACHED_SYMLINKS = 40, 4096, 20_000


class FileSystemView:
    """Decides which host paths a build can see.

    The build sees everything inside `build_dir` and `readable_paths`. It sees that `traversable_paths` exist, but not what they contain.
    It also sees the parent directories and symlinks that lead to all these paths.
    """

    def __init__(self, build_dir: str, readable_paths: list[str], traversable_paths: list[str]) -> None:
        self.build_dir_prefix = os.fsencode(build_dir) + b"/"
        self.symlink_cache: dict[bytes, bytes] = {}
        self.visible_prefixes = tuple(os.fsencode(os.path.realpath(path)) + b"/" for path in (build_dir, *readable_paths))
        destinations = [*KERNEL_PROVIDED_DIRS, *map(os.fsencode, (build_dir, "/tmp", *readable_paths, *traversable_paths))]
        self.visible_paths = {visited_path for path in destinations for visited_path, _ in self.list_paths_visited_while_resolving_path(path, True)}

    def read_symlink_target(self, path: bytes) -> bytes:
        """Returns the symlink's target, or b"" if `path` is not a symlink.

        The method caches results for paths outside the build directory. It does not cache paths inside, because the build can change those.
        """
        target = self.symlink_cache.get(path)
        if target is None:
            try:
                target = os.readlink(path)
            except OSError:
                target = b""
            if not path.startswith(self.build_dir_prefix) and len(self.symlink_cache) < MAX_CACHED_SYMLINKS:
                self.symlink_cache[path] = target
        return target

    def list_paths_visited_while_resolving_path(self, path: bytes, follow_last_symlink: bool) -> list[tuple[bytes, bool]]:
        """Lists the paths that the kernel visits to resolve the absolute `path`. Each item is (visited path, whether it is the last component)."""
        pending_names, directory, symlink_count = path.rstrip(b"/").split(b"/")[::-1], b"", 0
        visited_paths = []
        while pending_names and symlink_count <= MAX_SYMLINKS_PER_PATH and len(directory) < MAX_PATH_LENGTH and directory not in KERNEL_PROVIDED_DIRS:
            name = pending_names.pop()
            if name == b"..":
                directory = directory.rpartition(b"/")[0]
            elif name and name != b".":
                current_path = directory + b"/" + name
                visited_paths.append((current_path, not pending_names))
                if (pending_names or follow_last_symlink) and (target := self.read_symlink_target(current_path)):
                    pending_names += target.split(b"/")[::-1]
                    directory, symlink_count = b"" if target.startswith(b"/") else directory, symlink_count + 1
                else:
                    directory = current_path
        return visited_paths

    def should_hide_path_from_build(self, thread_id: int, syscall_name: str, arguments: list[int]) -> bool:
        """Returns True if the path in a system call's arguments should appear missing to the build.

        This method aborts the build if the call would create a file at a hidden path in /tmp. The Landlock sandbox has no private /tmp,
        so it cannot allow that call. Returning an error would not be enough, because the build might ignore it and continue without the file.
        """
        path_index, flags_index = PATH_LOOKUP_SYSCALLS[syscall_name]
        flags, is_open_call = arguments[flags_index] if flags_index else 0, syscall_name.startswith("open")
        follow_symlink = syscall_name not in SYSCALLS_NOT_FOLLOWING_SYMLINKS and not flags & (os.O_NOFOLLOW if is_open_call else AT_SYMLINK_NOFOLLOW)
        dir_fd = to_signed_int32(arguments[path_index - 1]) if path_index and syscall_name not in ("rename", "link", "symlink") else AT_FDCWD
        for path, is_last in self.list_paths_visited_while_resolving_path(
            read_syscall_argument_as_absolute_path(thread_id, dir_fd, arguments[path_index]), follow_symlink
        ):
            if path not in self.visible_paths and not path.startswith(self.visible_prefixes):
                creates_file = is_last and (syscall_name in FILE_CREATING_SYSCALLS or (is_open_call and flags & os.O_CREAT))
                if creates_file and path.startswith(b"/tmp/") and not path.startswith(JVM_STATISTICS_DIR_PREFIX):
                    sys.exit(f"asaman: the build writes {os.fsdecode(path)!r}, but the Landlock sandbox has only $TMPDIR; allow user namespaces")
                return True
        return False


def read_syscall_argument_as_absolute_path(thread_id: int, dir_fd: int, path_address: int) -> bytes:
    """Reads a system call's path argument from the calling thread's memory, and makes the path absolute.

    Returns b"" if the path is empty or unreadable. The system call then goes to the kernel unchanged.
    """
    try:
        memory_fd = os.open(b"/proc/%d/mem" % thread_id, os.O_RDONLY)
        try:
            path = os.pread(memory_fd, MAX_PATH_LENGTH, path_address).partition(b"\0")[0]
        finally:
            os.close(memory_fd)
        if not path or path.startswith(b"/"):
            return path
        return os.readlink(b"/proc/%d/%s" % (thread_id, b"cwd" if dir_fd == AT_FDCWD else b"fd/%d" % dir_fd)) + b"/" + path
    except (OSError, OverflowError):
        return b""
