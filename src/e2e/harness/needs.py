"""Checks that the prerequisites of the selected tests are installed, and installs missing ones with apt.

A test declares a prerequisite with a pytest marker of the same name, such as `pytest.mark.cargo`.
"""

import functools
import os
import shutil
import subprocess

import pytest

# The tables below map the name of a prerequisite to (a shell command that succeeds if it is present, the Debian packages that provide it).
REQUIRED_FOR_EVERY_RUN = {
    "gcc": ("command -v gcc", "gcc"),
    "git": ("command -v git", "git"),
    "patch": ("command -v patch", "patch"),
}
# Every run needs these prerequisites, except for the two quick runs, `./check` and `./check fast`.
REQUIRED_FOR_LONGER_RUNS = {
    "bubblewrap": ("command -v bwrap", "bubblewrap"),
    "venv": ("/usr/bin/python3 -c 'import ensurepip'", "python3-venv"),
    "headers": ("""/usr/bin/python3 -c 'import os, sysconfig; os.stat(sysconfig.get_path("include") + "/Python.h")'""", "python3-dev"),
}
MARKERS = {
    **{name: (f"command -v {name}", name) for name in "curl mmdebstrap npm openssl patchelf shellcheck strace zsh zstd".split()},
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
NEEDS = REQUIRED_FOR_EVERY_RUN | REQUIRED_FOR_LONGER_RUNS | MARKERS


def list_prerequisites_of_test(test):
    return {marker.name for marker in test.iter_markers()} & set(MARKERS)


@functools.cache
def is_prerequisite_missing(name):
    return subprocess.run(NEEDS[name][0], shell=True, capture_output=True).returncode != 0


def check_prerequisites(tests, install):
    """Reports the prerequisites of `tests` that this machine lacks. If `install` is true, first tries to install them with apt.

    Aborts the pytest run if a basic prerequisite, such as git, is missing.
    """
    basic = set(
        REQUIRED_FOR_EVERY_RUN
        if all(test.get_closest_marker("main") or test.get_closest_marker("fast") for test in tests)
        else REQUIRED_FOR_EVERY_RUN | REQUIRED_FOR_LONGER_RUNS
    )
    names = sorted(basic.union(*map(list_prerequisites_of_test, tests)))
    if install:
        install_missing_prerequisites_with_apt(names)
    if missing := list(filter(is_prerequisite_missing, names)):
        packages = " ".join(NEEDS[name][1] for name in missing).split()
        line = f"this machine lacks {', '.join(missing)}" + (f" (on Debian: apt install {' '.join(packages)})" if packages else "")
        if basic.intersection(missing):
            pytest.exit(line, 2)
        print(f"check: {line}; the tests that need them cannot run")


def install_missing_prerequisites_with_apt(names):
    """Installs the Debian packages for the missing prerequisites among `names`. Does nothing unless run as root on a system with apt."""
    packages = " ".join(NEEDS[name][1] for name in names if is_prerequisite_missing(name)).strip()
    if packages and os.geteuid() == 0 and shutil.which("apt-get"):
        apt = f"DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends {packages}"
        print(f"check: installing {packages}", flush=True)
        code, output = subprocess.getstatusoutput(f"exec < /dev/null; {apt} || (apt-get update -qq && {apt})", errors="replace")
        if code:
            pytest.exit(f"apt-get could not install {packages}:\n{output}", pytest.ExitCode.INTERNAL_ERROR)
        is_prerequisite_missing.cache_clear()
