"""What a test may need of the machine. Each name is a marker. All tests need Python, GCC, git and bubblewrap."""

import functools
import os
import shutil
import subprocess

# Each has the command that finds it, and the Debian packages that bring it.
ALWAYS = {
    "gcc": ("command -v gcc", "gcc"),
    "git": ("command -v git", "git"),
    "bubblewrap": ("command -v bwrap", "bubblewrap"),
    "venv": ("/usr/bin/python3 -c 'import ensurepip'", "python3-venv"),
    "headers": ("""/usr/bin/python3 -c 'import os, sysconfig; os.stat(sysconfig.get_path("include") + "/Python.h")'""", "python3-dev"),
}
MARKERS = {
    **{name: (f"command -v {name}", name) for name in "curl mmdebstrap npm openssl patchelf shellcheck zsh zstd".split()},
    "bzip2": ("test -e /usr/include/bzlib.h", "libbz2-dev"),
    "cargo": ("command -v cargo", "rustc-web cargo-web"),
    "chromium": ("command -v chromium || command -v chromium-browser || command -v google-chrome", "chromium"),
    "faketime": ("ls /usr/lib/*/faketime/libfaketimeMT.so.1", "faketime"),
    "postgresql": ("ls /usr/lib/postgresql/*/bin/initdb", "postgresql"),
    "micromamba": ("command -v micromamba", ""),
    "pyenv": ("command -v pyenv", ""),
    "root": ('test "$(id -u)" = 0', ""),
    "x86_64": ('test "$(uname -m)" = x86_64', ""),
}
NEEDS = ALWAYS | MARKERS


def of(test):
    return {marker.name for marker in test.iter_markers()} & set(MARKERS)


@functools.cache
def lacks(name):
    return subprocess.run(NEEDS[name][0], shell=True, capture_output=True).returncode != 0


def install(names):
    """Only root can, on a system with apt."""
    packages = " ".join(NEEDS[name][1] for name in names if lacks(name)).strip()
    if packages and os.geteuid() == 0 and shutil.which("apt-get"):
        apt = f"DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends {packages}"
        subprocess.run(f"{apt} || (apt-get update -qq && {apt})", shell=True, check=True, stdin=subprocess.DEVNULL)
        lacks.cache_clear()
