"""Checks for the programs that tests need, and installs missing ones with apt. A test declares each need with a marker of that name."""

import functools
import os
import shutil
import subprocess

import pytest

# Each table maps a need to a shell command that succeeds if the machine meets it, and to the Debian packages that provide it.
ALWAYS = {
    "gcc": ("command -v gcc", "gcc"),
    "git": ("command -v git", "git"),
}
# All tests need these, except those of plain ./check and of ./check fast.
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


def declared_by(test):
    return {marker.name for marker in test.iter_markers()} & set(MARKERS)


@functools.cache
def is_missing(name):
    return subprocess.run(NEEDS[name][0], shell=True, capture_output=True).returncode != 0


def check_prerequisites(tests, install):
    """Reports each need of these tests that the machine does not meet. Ends the run if all tests would fail without it."""
    basic = set(ALWAYS if all(test.get_closest_marker("main") or test.get_closest_marker("fast") for test in tests) else ALWAYS | USUAL)
    names = sorted(basic.union(*map(declared_by, tests)))
    if install:
        apt_install(names)
    if missing := list(filter(is_missing, names)):
        packages = " ".join(NEEDS[name][1] for name in missing).split()
        line = f"this machine lacks {', '.join(missing)}" + (f" (on Debian: apt install {' '.join(packages)})" if packages else "")
        if basic.intersection(missing):
            pytest.exit(line, 2)
        print(f"check: {line}; the tests that need them cannot run")


def apt_install(names):
    """Installs the Debian packages for these needs. Does nothing unless the tests run as root on a system with apt."""
    packages = " ".join(NEEDS[name][1] for name in names if is_missing(name)).strip()
    if packages and os.geteuid() == 0 and shutil.which("apt-get"):
        apt = f"DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends {packages}"
        print(f"check: installing {packages}", flush=True)
        code, output = subprocess.getstatusoutput(f"exec < /dev/null; {apt} || (apt-get update -qq && {apt})", errors="replace")
        if code:
            pytest.exit(f"apt-get could not install {packages}:\n{output}", pytest.ExitCode.INTERNAL_ERROR)
        is_missing.cache_clear()
