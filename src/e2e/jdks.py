"""Gets the JDKs of other systems from a folder, with stand-ins for Azul's archives. It needs a machine without a JDK."""

import hashlib
import os
import platform
import sys
import sysconfig
import tempfile
import zipfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "python"))

import build_tools
import downloads
from asaman.launcher import CannotStart


def jdk():
    try:
        return build_tools.BuildTools(print).jdk()
    except CannotStart as error:
        return str(error)


def pretend(system, machine):
    sysconfig.get_platform = lambda: system
    platform.machine = lambda: machine


def add(archive, name, content, mode=0):
    member = zipfile.ZipInfo("zulu/" + name)
    member.external_attr = mode << 16
    archive.writestr(member, content)


for system, machine, ending, inner in (
    ("macosx-10.9-universal2", "arm64", "macosx_aarch64.zip", "zulu-25.jdk/Contents/Home/"),
    ("macosx-10.9-universal2", "x86_64", "macosx_x64.zip", "Contents/Home/"),
    ("win-amd64", "AMD64", "win_x64.zip", ""),
):
    with tempfile.TemporaryDirectory() as folder:
        os.environ.update(HOME=folder, XDG_CACHE_HOME=folder, ASAMAN_AZUL_MIRROR=Path(folder).as_uri())
        pretend("linux-riscv64", "riscv64")
        assert "has no download for this system" in jdk()
        pretend(system, machine)
        file = Path(folder, f"{downloads.ZULU}-{ending}")
        with zipfile.ZipFile(file, "w") as archive:
            if inner:
                add(archive, "bin", inner + "bin", 0o120755)
            for name in ("release", "bin/javac", "lib/jspawnhelper"):
                add(archive, inner + name, 'JAVA_VERSION="25.0.2"')
            add(archive, inner + "legal/link", "../release", 0o120755)
        assert "has the SHA-256" in jdk()
        pins = downloads.JDKS[downloads.system()]
        pins[0] = pins[0]._replace(sha256=hashlib.sha256(file.read_bytes()).hexdigest())
        home = Path(jdk())
        assert os.access(home / "lib/jspawnhelper", os.X_OK), home
        assert (home / "legal/link").samefile(home / "release")
