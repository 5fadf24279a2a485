"""Removes the folders that killed runs of this user have left in /tmp. `HostBuildDirectory` names them, and holds NAME.lock while it uses NAME."""

import os

REMOVE = 'exec 2> /dev/null; PATH=/usr/bin:/bin; rm -rf "$0" || { chmod -R u+rwx "$0"; rm -rf "$0"; }'
PASSABLE = 0o711


def remove_unless_locked(lock: str) -> None:
    try:
        with open(lock, "r+b") as file:
            os.lockf(file.fileno(), os.F_TLOCK, 0)
            is_current = os.path.samestat(os.fstat(file.fileno()), os.stat(lock))
            if is_current and os.spawnl(os.P_WAIT, "/bin/sh", "sh", "-c", REMOVE, "./" + lock[:-len(".lock")]) == 0:
                os.unlink(lock)
    except OSError:
        pass  # a run uses it, or has just removed it


def remove_builds(parent: str) -> None:
    try:
        folder = os.open(parent, os.O_DIRECTORY | os.O_NOFOLLOW)
        os.fchdir(folder)  # another user may take its name at any time
        os.close(folder)
        facts = os.stat(".")
        if facts.st_uid == os.getuid() and facts.st_mode & 0o777 == PASSABLE:
            for name in os.listdir():
                if name.endswith(".lock"):
                    remove_unless_locked(name)
            os.rmdir(parent)
    except OSError:
        pass  # it is gone, in use, or another user's


def remove() -> None:
    remove_builds("/tmp/pip-wheel-build")
    for name in os.listdir("/tmp") if os.access("/tmp", os.R_OK) else []:
        if name.startswith("asaman-box-"):
            remove_builds("/tmp/" + name)
