"""Tests the JDK download for macOS and Windows, using fake JDK archives."""

import importlib
import os
import zipfile
from pathlib import Path

import pytest
from harness import CHECKOUT
from harness.packages import sha256


@pytest.fixture
def build_tools(monkeypatch, tmp_path):
    """Imports asaman's build_tools module, configured to find no installed JDK and to download from a local directory."""
    monkeypatch.syspath_prepend(CHECKOUT / "src/python")
    monkeypatch.setattr("asaman.java.UNIX_JAVA_HOME_GLOBS", ())
    for name in ("HOME", "XDG_CACHE_HOME", "JAVA_HOME", "PATH"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("ASAMAN_AZUL_MIRROR", tmp_path.as_uri())
    return importlib.import_module("build_tools")


def add_symlink_to_zip(archive, name, target):
    member = zipfile.ZipInfo(name)
    member.external_attr = 0o120755 << 16
    archive.writestr(member, target)


def test_reports_error_when_no_jdk_can_be_downloaded_for_platform(build_tools, monkeypatch):
    monkeypatch.setattr("sysconfig.get_platform", lambda: "linux-riscv64")
    with pytest.raises(build_tools.CannotStart, match="has no download for this system"):
        build_tools.JavaBuildTools(print).jdk()


@pytest.mark.parametrize(
    "system, machine, archive_suffix, home_prefix",
    [
        ("macosx-10.9-universal2", "arm64", "macosx_aarch64.zip", "zulu-25.jdk/Contents/Home/"),
        ("macosx-10.9-universal2", "x86_64", "macosx_x64.zip", "Contents/Home/"),
        ("win-amd64", "AMD64", "win_x64.zip", ""),
    ],
)
def test_downloaded_jdk_is_unpacked_only_if_its_hash_matches(build_tools, monkeypatch, tmp_path, system, machine, archive_suffix, home_prefix):
    monkeypatch.setattr("sysconfig.get_platform", lambda: system)
    monkeypatch.setattr("platform.machine", lambda: machine)
    downloads = build_tools.downloads
    archive_path = tmp_path / f"{downloads.ZULU_JDK}-{archive_suffix}"
    with zipfile.ZipFile(archive_path, "w") as archive:
        if home_prefix:
            add_symlink_to_zip(archive, "zulu/bin", f"{home_prefix}bin")
        for name in ("release", "bin/javac", "lib/jspawnhelper"):
            archive.writestr(f"zulu/{home_prefix}{name}", 'JAVA_VERSION="25.0.2"')
        add_symlink_to_zip(archive, f"zulu/{home_prefix}legal/link", "../release")
    with pytest.raises(build_tools.CannotStart, match="has the SHA-256"):
        build_tools.JavaBuildTools(print).jdk()

    (pin,) = downloads.JDK_ARCHIVES_BY_PLATFORM[downloads.detect_os_and_cpu_architecture()]
    monkeypatch.setitem(downloads.JDK_ARCHIVES_BY_PLATFORM, downloads.detect_os_and_cpu_architecture(), [pin._replace(sha256=sha256(archive_path))])
    java_home = Path(build_tools.JavaBuildTools(print).jdk())
    assert os.access(java_home / "lib/jspawnhelper", os.X_OK)
    assert (java_home / "legal/link").samefile(java_home / "release")
