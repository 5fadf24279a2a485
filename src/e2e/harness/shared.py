"""Lets tests share files that take long to create, such as root file systems and installed tools.

The first test that needs a file creates it, and concurrent tests wait for it.
"""

import contextlib
import fcntl
import hashlib
import shutil
import sys

import pytest

from harness import CHECKOUT
from harness.packages import example_pins, tiny

DEBIAN_PACKAGES_BY_KIND = {
    "c": "gcc libc6-dev libffi-dev pkg-config python3-dev python3-pip",
    "rust": "build-essential cargo-web libffi-dev libssl-dev pkg-config python3-dev python3-pip rustc-web",
}


class Shared:
    """Creates shared test files on first use. Tests must not modify these files, except for the cache directory `conda_cache`."""

    def __init__(self, directory):
        self.directory = directory
        # Tests with the marker `conda` share this directory as their XDG_CACHE_HOME, so that conda's compilers are downloaded only once.
        self.conda_cache = directory / "conda-cache"

    @contextlib.contextmanager
    def lock(self, name):
        with open(self.directory / f"{name}.lock", "w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    def create_once(self, name, make, cache_key=None):
        """Returns the shared directory `name`. The first call in a pytest run uses `make` to fill the directory.

        `make` is a command to run in the directory, or a function that receives the directory as a Project.
        With `cache_key`, the directory is stored in the checkout's .tools directory, and later runs reuse it until the key changes.
        """
        folder = self.directory / name
        if cache_key:
            folder = CHECKOUT / ".tools" / f"{name}-{hashlib.sha256(cache_key.encode()).hexdigest()[:12]}"
        done = folder.with_name(folder.name + ".done")
        with self.lock(name):
            if not (done.exists() and folder.exists()):
                shutil.rmtree(folder, ignore_errors=True)
                make(self.directory.at(folder)) if callable(make) else self.directory.at(folder).run(make)
                done.touch()
        return folder

    def prepared_cache(self):
        """Returns an asaman cache for tests to copy. It has no wheel of a package that a test builds.

        It describes this machine's Pythons and compilers, and has the sdists and build environments of the packages that most tests use.
        """

        def populate(folder):
            folder.env["XDG_CACHE_HOME"] = folder
            folder.write(tiny("unused") | {"requirements.txt": example_pins("six", "idna", "markupsafe")})
            folder.run("asaman lock requirements.txt; asaman build -s unused-1.0.tar.gz")
            folder.run("asaman verify wheels --find-links .")  # This probes every Python.

        return self.create_once("prepared-cache", populate) / "asaman"

    def debian_root(self, kind):
        """Returns the path of a tar archive of a Debian 12 root file system. `kind` selects its compilers, and is "c" or "rust"."""
        script = CHECKOUT / "tools/make-root.sh"
        return self.create_once(
            f"root-{kind}", [script, "root.tar", *DEBIAN_PACKAGES_BY_KIND[kind].split()], DEBIAN_PACKAGES_BY_KIND[kind] + script.read_text()
        ) / "root.tar"

    def portable_wheel(self):
        return next(self.create_once("portable", [CHECKOUT / "package", "--portable", "."]).glob("*.whl"))

    def build_asaman_distributions(self):
        """Builds asaman's own sdist and wheels with the script ./package, and returns the directory that contains them."""
        return self.create_once("dist", '"$CHECKOUT/package"; cp "$CHECKOUT"/dist/* .')

    def wheel_with_java(self):
        return next(self.build_asaman_distributions().glob("asaman-*linux*.whl"), None) or pytest.skip("needs a JDK whose jlink works")

    def install_pinned(self, requirements):
        """Installs the packages of a requirements file, and returns the directory to put on PYTHONPATH."""
        file = CHECKOUT / requirements
        return self.create_once(f"pinned-{file.stem}", [CHECKOUT / "tools/install-pinned.sh", file, "."], sys.version + file.read_text())

    def install_python(self, version):
        """Installs a Python version from conda-forge, and returns a directory that contains only its executable, such as python3.14t."""
        package = f"python-freethreading={version[:-1]}" if version.endswith("t") else f"python={version}"
        make = f'micromamba create -q -y -p "$PWD/env" -c conda-forge {package}; mkdir bin; ln -s "$PWD/env/bin/python{version}" bin'
        return self.create_once(f"python{version}", make) / "bin"

    def install_program(self, name, version, go_package):
        """Installs a program from conda-forge, and returns its path. Without micromamba, it builds the program with Go."""
        conda = f'micromamba create -q -y -p "$PWD/env" -c conda-forge {name}={version}'
        go = f"GOBIN=$PWD/env/bin go install {go_package}@v{version}"
        return self.create_once(name, conda if shutil.which("micromamba") else go) / "env/bin" / name
