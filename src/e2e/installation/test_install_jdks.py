"""The JDKs for macOS and Windows, with stand-ins for their archives."""

import importlib
import os
import zipfile
from pathlib import Path

import pytest
from harness import CHECKOUT
from harness.packages import sha256


@pytest.fixture
def build_tools(monkeypatch, tmp_path):
    """The module of the product. It finds no JDK, and downloads from a folder."""
    monkeypatch.syspath_prepend(CHECKOUT / "src/python")
    monkeypatch.setattr("asaman.java.USUAL_FOLDERS", ())
    for name in ("HOME", "XDG_CACHE_HOME", "JAVA_HOME", "PATH"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("ASAMAN_AZUL_MIRROR", tmp_path.as_uri())
    return importlib.import_module("build_tools")


def add_link(archive, name, target):
    member = zipfile.ZipInfo(name)
    member.external_attr = 0o120755 << 16
    archive.writestr(member, target)


def test_it_says_when_a_system_has_no_jdk_to_download(build_tools, monkeypatch):
    monkeypatch.setattr("sysconfig.get_platform", lambda: "linux-riscv64")
    with pytest.raises(build_tools.CannotStart, match="has no download for this system"):
        build_tools.BuildTools(print).jdk()


@pytest.mark.parametrize(
    "system, machine, ending, inner",
    [
        ("macosx-10.9-universal2", "arm64", "macosx_aarch64.zip", "zulu-25.jdk/Contents/Home/"),
        ("macosx-10.9-universal2", "x86_64", "macosx_x64.zip", "Contents/Home/"),
        ("win-amd64", "AMD64", "win_x64.zip", ""),
    ],
)
def test_a_jdk_is_checked_and_unpacked(build_tools, monkeypatch, tmp_path, system, machine, ending, inner):
    monkeypatch.setattr("sysconfig.get_platform", lambda: system)
    monkeypatch.setattr("platform.machine", lambda: machine)
    downloads = build_tools.downloads
    file = tmp_path / f"{downloads.ZULU}-{ending}"
    with zipfile.ZipFile(file, "w") as archive:
        if inner:
            add_link(archive, "zulu/bin", f"{inner}bin")
        for name in ("release", "bin/javac", "lib/jspawnhelper"):
            archive.writestr(f"zulu/{inner}{name}", 'JAVA_VERSION="25.0.2"')
        add_link(archive, f"zulu/{inner}legal/link", "../release")
    with pytest.raises(build_tools.CannotStart, match="has the SHA-256"):
        build_tools.BuildTools(print).jdk()

    (pin,) = downloads.JDKS[downloads.system()]
    monkeypatch.setitem(downloads.JDKS, downloads.system(), [pin._replace(sha256=sha256(file))])
    home = Path(build_tools.BuildTools(print).jdk())
    assert os.access(home / "lib/jspawnhelper", os.X_OK)
    assert (home / "legal/link").samefile(home / "release")
