"""Finds a Java that is new enough, without starting one."""

from __future__ import annotations

import os
import sys

OLDEST = 25
USUAL_FOLDERS = (
    "/usr/lib/jvm/*",
    "/usr/lib64/jvm/*",
    "/usr/java/*",
    "/opt/java*",
    "/opt/java/*",
    "/opt/jdk*",
    "~/.sdkman/candidates/java/*",
    "~/.jdks/*",
    "~/.gradle/jdks/*",
    "~/.asdf/installs/java/*",
    "~/.local/share/mise/installs/java/*",
    "/Library/Java/JavaVirtualMachines/*/Contents/Home",
    "~/Library/Java/JavaVirtualMachines/*/Contents/Home",
    "/opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home",
    "/usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home",
)
WINDOWS_FOLDERS = ("%ProgramFiles%/*/jdk*", "%ProgramFiles%/*/jre*", "%ProgramFiles%/Zulu/*", "~/.jdks/*")


def tool(home: str, name: str = "java") -> str:
    return os.path.join(home, "bin", name + ".exe" if os.name == "nt" else name)


def fits(home: str, name: str = "java") -> bool:
    """Whether the Java in this folder is new enough, and has the named tool."""
    try:
        with open(os.path.join(home, "release"), "rb") as release:
            version = release.read().partition(b'JAVA_VERSION="')[2]
    except OSError:
        return False
    return os.path.isabs(home) and version[:2].isdigit() and int(version[:2]) >= OLDEST and os.access(tool(home, name), os.X_OK)


def download_folders() -> list[str]:
    """Where a build from source keeps the tools that it downloads. It writes to the first."""
    if sys.platform == "win32":
        usual = os.environ.get("LOCALAPPDATA") or os.path.expanduser("~/AppData/Local")
    else:
        usual = os.path.expanduser("~/Library/Caches" if sys.platform == "darwin" else "~/.cache")
    chosen = os.environ.get("XDG_CACHE_HOME", "")
    folders = [os.path.join(cache, "asaman-tools") for cache in ([chosen, usual] if os.path.isabs(chosen) else [usual])]
    return list(filter(is_trusted, folders))


def is_trusted(folder: str) -> bool:
    """Whether no other user can have put a program there."""
    if sys.platform == "win32" or not os.path.exists(folder):
        return True
    facts = os.stat(folder)
    return facts.st_uid in (0, os.getuid()) and not facts.st_mode & 0o002


def find(name: str = "java") -> str | None:
    """The first Java with the named tool: in JAVA_HOME, on PATH, in the usual folders, or among the downloads."""
    chosen = os.environ.get("JAVA_HOME")
    if chosen and fits(os.path.abspath(chosen), name):
        return os.path.abspath(chosen)
    for folder in filter(os.path.isabs, os.get_exec_path()):
        program = os.path.join(folder, os.path.basename(tool("", name)))
        home = os.path.dirname(os.path.dirname(os.path.realpath(program)))
        if os.path.exists(program) and fits(home, name):
            return home

    import glob

    patterns = [os.path.expanduser(os.path.expandvars(pattern)) for pattern in (WINDOWS_FOLDERS if os.name == "nt" else USUAL_FOLDERS)]
    patterns += [os.path.join(glob.escape(folder), "openjdk-*", "lib", "jvm") for folder in download_folders()]
    return next((home for pattern in patterns for home in sorted(glob.glob(pattern)) if fits(home, name)), None)
