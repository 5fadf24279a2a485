"""Finds an installed Java of a supported version, without starting a JVM."""

from __future__ import annotations

import os
import sys

OLDEST = 25  # This is the oldest major version of Java that can run asaman.
UNIX_JAVA_HOME_GLOBS = (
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
WINDOWS_JAVA_HOME_GLOBS = ("%ProgramFiles%/*/jdk*", "%ProgramFiles%/*/jre*", "%ProgramFiles%/Zulu/*", "~/.jdks/*")


def tool(java_home: str, tool_name: str = "java") -> str:
    """Returns the path of an executable, such as java or javac, in a Java installation."""
    return os.path.join(java_home, "bin", tool_name + ".exe" if os.name == "nt" else tool_name)


def is_supported_java(java_home: str, tool_name: str = "java") -> bool:
    """Returns true if `java_home` is the absolute path of a Java that is new enough for asaman and has the executable `tool_name`."""
    try:
        with open(os.path.join(java_home, "release"), "rb") as release_file:
            version = release_file.read().partition(b'JAVA_VERSION="')[2]
    except OSError:
        return False
    return os.path.isabs(java_home) and version[:2].isdigit() and int(version[:2]) >= OLDEST and os.access(tool(java_home, tool_name), os.X_OK)


def list_jdk_and_maven_cache_dirs() -> list[str]:
    """Returns the directories where asaman caches JDK and Maven downloads. New downloads go into the first directory.

    The list omits any directory that another user could tamper with.
    """
    if sys.platform == "win32":
        default_cache = os.environ.get("LOCALAPPDATA") or os.path.expanduser("~/AppData/Local")
    else:
        default_cache = os.path.expanduser("~/Library/Caches" if sys.platform == "darwin" else "~/.cache")
    xdg_cache = os.environ.get("XDG_CACHE_HOME", "")
    directories = [os.path.join(cache, "asaman-tools") for cache in ([xdg_cache, default_cache] if os.path.isabs(xdg_cache) else [default_cache])]
    return list(filter(is_directory_safe_from_other_users, directories))


def is_directory_safe_from_other_users(directory: str) -> bool:
    """Returns false if the directory is world-writable or belongs to another non-root user. Such a directory might contain malicious executables."""
    if sys.platform == "win32" or not os.path.exists(directory):
        return True
    status = os.stat(directory)
    return status.st_uid in (0, os.getuid()) and not status.st_mode & 0o002


def find_java_home(tool_name: str = "java") -> str | None:
    """Returns the home directory of the first supported Java that has the executable `tool_name`, or None.

    The search order is JAVA_HOME, PATH, the common installation directories, and the JDKs that asaman downloaded.
    """
    configured_home = os.environ.get("JAVA_HOME")
    if configured_home and is_supported_java(os.path.abspath(configured_home), tool_name):
        return os.path.abspath(configured_home)
    for directory in filter(os.path.isabs, os.get_exec_path()):
        executable = os.path.join(directory, os.path.basename(tool("", tool_name)))
        java_home = os.path.dirname(os.path.dirname(os.path.realpath(executable)))
        if os.path.exists(executable) and is_supported_java(java_home, tool_name):
            return java_home

    import glob

    patterns = [os.path.expanduser(os.path.expandvars(pattern)) for pattern in (WINDOWS_JAVA_HOME_GLOBS if os.name == "nt" else UNIX_JAVA_HOME_GLOBS)]
    patterns += [os.path.join(glob.escape(directory), "openjdk-*", "lib", "jvm") for directory in list_jdk_and_maven_cache_dirs()]
    return next((java_home for pattern in patterns for java_home in sorted(glob.glob(pattern)) if is_supported_java(java_home, tool_name)), None)
