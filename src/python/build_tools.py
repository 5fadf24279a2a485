"""Finds or downloads the JDK and Maven that compile asaman, and runs Maven.

The hatchling build hook (run_time.py), ./asaman and tools/mvn all use this module.
"""

from __future__ import annotations

import contextlib
import hashlib
import importlib
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import IO, Callable, Iterator, cast

import downloads
from asaman import java, launcher
from asaman.launcher import CannotStart
from asaman.messages import Hint

CHECKOUT = Path(__file__).resolve().parents[2]
# This Java program lists the classes that belong in the class data sharing (CDS) archive. That archive makes the JVM start faster.
CLASS_LIST = "org.asaman.cli.ClassDataSharingListGenerator"
QUIET_MAVEN_OPTIONS = ["-q", "-B", "-Dstyle.color=never", "-Dquick"]
SERVER_LIBRARY_PREFIXES = ("HikariCP", "checker-qual", "flyway", "geantyref", "helidon", "jdbi3", "jte", "postgresql", "sqlite")
PIP_FAILURE_HINT = Hint("check your network connection and pip's index settings")
MAVEN_FAILURE_HINT = Hint("if a download failed, check your network, `HTTPS_PROXY` and `ASAMAN_MAVEN_MIRROR`")
JDK_INSTALL_COMMANDS = {
    "apt": f"apt install openjdk-{java.OLDEST}-jdk-headless",
    "dnf": f"dnf install java-{java.OLDEST}-openjdk-devel",
    "apk": f"apk add openjdk{java.OLDEST}-jdk",
}


def copy_asaman_java_sources_and_maven_config(checkout: Path, destination: Path) -> None:
    """Copies asaman's Java sources and Maven configuration to `destination`, so that Maven does not write into the checkout."""
    for name in ("src/main", ".mvn"):
        shutil.copytree(checkout / name, destination / name, ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(checkout / "pom.xml", destination)


def verify_java_library_hashes(checkout: Path, directory: Path) -> None:
    """Checks the jars in the directory against tools/pins/libraries.sha256. Raises an error if a jar is missing, unexpected or modified."""
    expected = {tuple(line.split()) for line in (checkout / "tools/pins/libraries.sha256").read_text().splitlines()}
    actual = {(hashlib.sha256(path.read_bytes()).hexdigest(), path.name) for path in directory.iterdir()}
    if actual != expected:
        names = ", ".join(sorted({name for _, name in actual ^ expected}))
        raise CannotStart(
            "the Java libraries that Maven downloaded differ from tools/pins/libraries.sha256",
            Hint("remove these files from ~/.m2 and try again"),
            detail=names,
        )


def copy_asaman_jar_and_libraries(jar: Path, libraries: Path, app_directory: Path) -> None:
    """Copies asaman's jar and its libraries into the layout that the launcher expects: asaman.jar, lib/ and server/."""
    for name in ("lib", "server"):
        (app_directory / name).mkdir(parents=True)
    shutil.copy(jar, app_directory / "asaman.jar")
    for library in libraries.iterdir():
        shutil.copy(library, app_directory / ("server" if library.name.startswith(SERVER_LIBRARY_PREFIXES) else "lib"))


def install_pinned_requirements(requirements_name: str, directory: Path) -> subprocess.CompletedProcess[bytes]:
    """Installs a requirements file from tools/pins into `directory`.

    pip runs in the parent of `directory`, because `python -m pip` could otherwise import modules from the user's current directory.
    """
    command = ["sh", str(CHECKOUT / "tools/install-pinned.sh"), str(CHECKOUT / "tools/pins" / requirements_name), str(directory)]
    return subprocess.run(command, cwd=directory.parent, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def import_or_install_zstd_decompressor(work_directory: Path) -> Callable[[IO[bytes]], IO[bytes]]:
    """Returns a function that opens a zstd-compressed stream.

    Python includes zstd since 3.14. Older Pythons need the zstandard package, which this function installs into `work_directory` if it is missing.
    When pip builds asaman's wheel, zstandard is already installed as a build requirement.
    """
    for name in ("compression.zstd", "zstandard"):
        with contextlib.suppress(ImportError):
            return cast("Callable[[IO[bytes]], IO[bytes]]", importlib.import_module(name).open)
    result = install_pinned_requirements("zstd.txt", work_directory / "zstd")
    if result.returncode != 0:
        cause = result.stdout.decode(errors="replace").strip().rpartition("\n")[2]
        raise CannotStart("failed to install zstandard, which is needed to unpack the JDK", PIP_FAILURE_HINT, cause=cause)
    sys.path.append(str(work_directory / "zstd"))
    return cast("Callable[[IO[bytes]], IO[bytes]]", importlib.import_module("zstandard").open)


def select_jdk_and_maven_cache_dir() -> Path:
    for directory in java.list_jdk_and_maven_cache_dirs():
        return Path(directory)
    raise CannotStart(
        "cannot safely download the tools that build asaman",
        Hint("remove asaman-tools, or set `XDG_CACHE_HOME` to a directory that you own"),
        cause="other users can write to asaman-tools in your cache directory",
    )


@contextlib.contextmanager
def add_directory_to_download_cache_atomically(name: str) -> Iterator[Path]:
    """Adds the directory `name` to the download cache atomically.

    This context manager yields a temporary directory, and the caller creates `name` inside it. On exit, `name` moves into the cache.
    If a concurrent process has already added `name`, the existing directory stays.
    """
    cache = select_jdk_and_maven_cache_dir()
    try:
        cache.mkdir(mode=0o755, parents=True, exist_ok=True)
        staging = tempfile.TemporaryDirectory(prefix=".new-", dir=cache)
    except OSError as error:
        raise CannotStart(
            f"cannot download {name} into {cache}",
            Hint("set `XDG_CACHE_HOME` to a writable directory"),
            cause=error.strerror or str(error),
        ) from None
    with staging:
        yield Path(staging.name)
        try:
            Path(staging.name, name).rename(cache / name)
        except OSError:
            if not (cache / name).is_dir():
                raise


class JavaBuildTools:
    """Provides a JDK and Maven, and downloads them if they are not installed."""

    def __init__(self, report_progress: Callable[[str], None]) -> None:
        self.report_progress = report_progress

    def jdk(self) -> str:
        """Returns the home directory of a supported JDK. Downloads a JDK if none is installed."""
        return java.find_java_home("javac") or self.pinned_jdk(f"found no JDK {java.OLDEST} or later, downloading one")

    def pinned_jdk(self, announcement: str) -> str:
        """Returns the home directory of the JDK that asaman pins. If it is not in the cache, prints `announcement` and downloads it."""
        pins = downloads.JDK_ARCHIVES_BY_PLATFORM.get(downloads.detect_os_and_cpu_architecture())
        if not pins:
            hints = (Hint("to install one, run as root", command) for manager, command in JDK_INSTALL_COMMANDS.items() if shutil.which(manager))
            raise CannotStart(
                f"building asaman from source needs a JDK {java.OLDEST} or later",
                next(hints, Hint(f"install a JDK {java.OLDEST}")),
                Hint("or set `JAVA_HOME` to an existing JDK"),
                cause="none was found, and asaman has no download for this system",
            )
        is_zip = pins[0].source == downloads.AZUL_CDN
        name = ("openjdk-" if is_zip else "") + Path(pins[0].path).stem
        directory = select_jdk_and_maven_cache_dir() / name
        if not directory.exists():
            self.report_progress(f"{announcement} into {directory.parent} (over 100 MB)")
            with add_directory_to_download_cache_atomically(name) as staging:
                for file in [downloads.download_file_and_verify_sha256(pin, staging, self.report_progress) for pin in pins]:
                    if is_zip:
                        downloads.unpack_zipped_jdk(file, staging / name / "lib/jvm")
                    else:
                        downloads.unpack_conda_package(file, staging / name, import_or_install_zstd_decompressor(staging))
        java_home = str(directory / "lib/jvm")
        if not java.is_supported_java(java_home, "javac"):
            raise CannotStart(f"the JDK in {directory} is damaged", Hint("remove that directory and try again"))
        return java_home

    def find_or_download_maven(self) -> str:
        """Returns the path of the `mvn` script."""
        installed_mvn = shutil.which("mvn")
        if installed_mvn and os.path.isabs(installed_mvn):
            return installed_mvn
        name = Path(downloads.MAVEN_ARCHIVE.path).name.partition("-bin")[0]
        scripts = [Path(directory, name, "bin", "mvn.cmd" if os.name == "nt" else "mvn") for directory in java.list_jdk_and_maven_cache_dirs()]
        if not any(map(os.path.isfile, scripts)):
            self.report_progress(f"found no Maven, downloading it into {select_jdk_and_maven_cache_dir()} (9 MB)")
            with add_directory_to_download_cache_atomically(name) as staging:
                with downloads.download_file_and_verify_sha256(downloads.MAVEN_ARCHIVE, staging, self.report_progress).open("rb") as archive:
                    downloads.unpack_tar(archive, staging)
        return str(next(filter(os.path.isfile, scripts), scripts[0]))

    def run_maven(self, java_home: str, directory: Path, arguments: list[str], output: IO[bytes] | int | None = None) -> int:
        command = [self.find_or_download_maven()]
        with tempfile.TemporaryDirectory(prefix="asaman-maven-") as config_directory:
            # Give Maven the system's and the user's CA certificates in two cases, because its JDK might not trust them otherwise:
            # - asaman downloaded the JDK, so the JDK has only its own built-in certificates.
            # - The user set a variable such as SSL_CERT_FILE, which Java ignores.
            is_downloaded_jdk = java_home.startswith(tuple(java.list_jdk_and_maven_cache_dirs()))
            if (is_downloaded_jdk or downloads.list_ca_bundles_from_environment_variables()) and "trustStore" not in os.environ.get("MAVEN_OPTS", ""):
                store = Path(config_directory, "trust.jks")
                store.write_bytes(downloads.create_java_trust_store())
                command += [f"-Djavax.net.ssl.trustStore={store}", f"-Djavax.net.ssl.trustStorePassword={downloads.TRUST_STORE_PASSWORD}"]
            settings = downloads.create_maven_settings_xml()
            if settings:
                Path(config_directory, "settings.xml").write_text(settings, encoding="utf-8")
                # The option -s would replace the user's own settings.xml. If the user has one, pass the generated file with -gs (global settings).
                # Maven then merges both files, and the user's settings take precedence.
                command += ["-gs" if os.path.exists(os.path.expanduser("~/.m2/settings.xml")) else "-s", str(Path(config_directory, "settings.xml"))]
            environment = dict(launcher.create_jvm_environment(), JAVA_HOME=java_home)
            return subprocess.call(command + arguments, cwd=directory, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
