"""What a test may need of the machine. Each name is a marker. All tests need Python, GCC and git."""

import functools
import os
import shutil
import subprocess

import pytest

# Each has the command that finds it, and the Debian packages that bring it.
ALWAYS = {
    "gcc": ("command -v gcc", "gcc"),
    "git": ("command -v git", "git"),
    }
# Only the tests of plain ./check do without these.
USUAL = {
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
NEEDS = ALWAYS | USUAL | MARKERS


def of(test):
    return {marker.name for marker in test.iter_markers()} & set(MARKERS)


@functools.cache
def lacks(name):
    return subprocess.run(NEEDS[name][0], shell=True, capture_output=True).returncode != 0


def provide(tests, install):
    """Names all that these tests lack, and ends the run if they would only fail."""
    basic = set(ALWAYS if all(test.get_closest_marker("main") or test.get_closest_marker("fast") for test in tests) else ALWAYS | USUAL)
    names = sorted(basic.union(*map(of, tests)))
    if install:
        apt_install(names)
    if missing := list(filter(lacks, names)):
        packages = " ".join(NEEDS[name][1] for name in missing).split()
        line = f"this machine lacks {', '.join(missing)}" + (f" (on Debian: apt install {' '.join(packages)})" if packages else "")
        if basic.intersection(missing):
            pytest.exit(line, 2)
        print(f"check: {line}; the tests that need them cannot run")


def apt_install(names):
    """Only root can, on a system with apt."""
    packages = " ".join(NEEDS[name][1] for name in names if lacks(name)).strip()
    if packages and os.geteuid() == 0 and shutil.which("apt-get"):
        apt = f"DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends {packages}"
        print(f"check: installing {packages}", flush=True)
        code, output = subprocess.getstatusoutput(f"exec < /dev/null; {apt} || (apt-get update -qq && {apt})", errors="replace")
        if code:
            pytest.exit(f"apt-get could not install {packages}:\n{output}", pytest.ExitCode.INTERNAL_ERROR)
        lacks.cache_clear()
