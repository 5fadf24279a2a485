"""What is expensive to make. The first test that asks for a thing makes it, and tests in other workers wait for it."""

import contextlib
import fcntl
import hashlib
import shutil
import sys

import pytest

from harness import CHECKOUT

ROOTS = {
    "c": "gcc libc6-dev libffi-dev pkg-config python3-dev python3-pip",
    "rust": "build-essential cargo-web libffi-dev libssl-dev pkg-config python3-dev python3-pip rustc-web",
}


class Shared:
    """Tests only read these things, apart from the cache."""

    def __init__(self, directory):
        self.directory = directory
        self.conda_cache = directory / "conda-cache"  # XDG_CACHE_HOME for tests that need conda's compilers

    @contextlib.contextmanager
    def lock(self, name):
        with open(self.directory / f"{name}.lock", "w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    def create_once(self, name, make, kept_for=None):
        """The folder that `make` fills, which is a command or a function of a Project. Later runs keep it for the same `kept_for`."""
        folder = self.directory / name
        if kept_for:
            folder = CHECKOUT / ".tools" / f"{name}-{hashlib.sha256(kept_for.encode()).hexdigest()[:12]}"
        done = folder.with_name(folder.name + ".done")
        with self.lock(name):
            if not (done.exists() and folder.exists()):
                shutil.rmtree(folder, ignore_errors=True)
                make(self.directory.at(folder)) if callable(make) else self.directory.at(folder).run(make)
                done.touch()
        return folder

    def debian_root(self, kind):
        """The tar of a Debian 12 with the compilers for "c" or "rust"."""
        script = CHECKOUT / "tools/make-root.sh"
        return self.create_once(f"root-{kind}", [script, "root.tar", *ROOTS[kind].split()], ROOTS[kind] + script.read_text()) / "root.tar"

    def portable_wheel(self):
        return next(self.create_once("portable", [CHECKOUT / "package", "--portable", "."]).glob("*.whl"))

    def dist(self):
        """All that ./package makes."""
        return self.create_once("dist", '"$CHECKOUT/package"; cp "$CHECKOUT"/dist/* .')

    def wheel_with_java(self):
        return next(self.dist().glob("asaman-*linux*.whl"), None) or pytest.skip("needs a JDK whose jlink works")

    def install_pinned(self, requirements):
        """A folder for PYTHONPATH with the packages of this file."""
        file = CHECKOUT / requirements
        return self.create_once(f"pinned-{file.stem}", [CHECKOUT / "tools/install-pinned.sh", file, "."], sys.version + file.read_text())

    def install_python(self, version):
        """A folder for PATH with one program, such as python3.14 or python3.14t, from conda-forge."""
        package = f"python-freethreading={version[:-1]}" if version.endswith("t") else f"python={version}"
        make = f'micromamba create -q -y -p "$PWD/env" -c conda-forge {package}; mkdir bin; ln -s "$PWD/env/bin/python{version}" bin'
        return self.create_once(f"python{version}", make) / "bin"

    def install_program(self, name, version, go_package):
        """A program from conda-forge. Where there is no micromamba, Go builds it."""
        conda = f'micromamba create -q -y -p "$PWD/env" -c conda-forge {name}={version}'
        return self.create_once(name, conda if shutil.which("micromamba") else f"GOBIN=$PWD/env/bin go install {go_package}@v{version}") / "env/bin" / name
