"""Removes this user's stale build directories from /tmp. asaman leaves such directories behind when it is killed.

The Java class `HostBuildDirectory` chooses the directory names. That class locks the file NAME.lock while a build uses the directory NAME.
"""

import os

FORCE_REMOVE_SCRIPT = 'exec 2> /dev/null; PATH=/usr/bin:/bin; rm -rf "$0" || { chmod -R u+rwx "$0"; rm -rf "$0"; }'
BUILD_PARENT_DIR_MODE = 0o711


def remove_build_dir_unless_in_use(lock_name: str) -> None:
    try:
        with open(lock_name, "r+b") as lock_file:
            os.lockf(lock_file.fileno(), os.F_TLOCK, 0)
            is_same_file = os.path.samestat(os.fstat(lock_file.fileno()), os.stat(lock_name))
            if is_same_file and os.spawnl(os.P_WAIT, "/bin/sh", "sh", "-c", FORCE_REMOVE_SCRIPT, "./" + lock_name[:-len(".lock")]) == 0:
                os.unlink(lock_name)
    except OSError:
        pass  # Another asaman process is using the directory, or has just removed it.


def remove_unused_build_dirs_under_parent(parent_dir: str) -> None:
    try:
        parent_fd = os.open(parent_dir, os.O_DIRECTORY | os.O_NOFOLLOW)
        # Enter the directory through its open descriptor. Its path is unsafe to use, because another user could replace it in /tmp.
        os.fchdir(parent_fd)
        os.close(parent_fd)
        parent_stat = os.stat(".")
        if parent_stat.st_uid == os.getuid() and parent_stat.st_mode & 0o777 == BUILD_PARENT_DIR_MODE:
            for name in os.listdir():
                if name.endswith(".lock"):
                    remove_build_dir_unless_in_use(name)
            os.rmdir(parent_dir)
    except OSError:
        pass  # The directory is missing, is still in use, or belongs to another user.


def remove_abandoned_build_dirs_from_tmp() -> None:
    remove_unused_build_dirs_under_parent("/tmp/pip-wheel-build")
    for name in os.listdir("/tmp") if os.access("/tmp", os.R_OK) else []:
        if name.startswith("asaman-box-"):
            remove_unused_build_dirs_under_parent("/tmp/" + name)
