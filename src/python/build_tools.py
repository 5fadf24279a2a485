"""Finds or downloads what builds the program: a JDK and Maven. The build hook, ./asaman and tools/mvn share it."""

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

ROOT = Path(__file__).resolve().parents[2]
CLASS_LIST = "org.asaman.apps.cli.ClassDataSharingListGenerator"
QUIETLY = ["-q", "-B", "-Dstyle.color=never", "-Dquick"]
SERVER_LIBRARIES = ("HikariCP", "checker-qual", "flyway", "geantyref", "helidon", "jdbi3", "jte", "postgresql", "sqlite")
INDEX_HINT = Hint("check your network connection and pip's index settings")
MAVEN_HINT = Hint("if a download failed, check your network, `HTTPS_PROXY` and `ASAMAN_MAVEN_MIRROR`")
JDK_INSTALLERS = {
    "apt": f"apt install openjdk-{java.OLDEST}-jdk-headless",
    "dnf": f"dnf install java-{java.OLDEST}-openjdk-devel",
    "apk": f"apk add openjdk{java.OLDEST}-jdk",
}


def copy_source(root: Path, folder: Path) -> None:
    """Maven works in a copy, so that it writes nothing into a checkout."""
    for name in ("src/main", ".mvn"):
        shutil.copytree(root / name, folder / name, ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(root / "pom.xml", folder)


def check_libraries(root: Path, folder: Path) -> None:
    """The folder must hold exactly what tools/pins/libraries.sha256 lists."""
    wanted = {tuple(line.split()) for line in (root / "tools/pins/libraries.sha256").read_text().splitlines()}
    got = {(hashlib.sha256(path.read_bytes()).hexdigest(), path.name) for path in folder.iterdir()}
    if got != wanted:
        names = ", ".join(sorted({name for _, name in got ^ wanted}))
        raise CannotStart(
            "the Java libraries that Maven downloaded differ from tools/pins/libraries.sha256",
            Hint("remove these files from ~/.m2 and try again"),
            detail=names,
        )


def arrange(jar: Path, libraries: Path, app: Path) -> None:
    """Copies the program and its libraries to where the launcher expects them."""
    for name in ("lib", "server"):
        (app / name).mkdir(parents=True)
    shutil.copy(jar, app / "asaman.jar")
    for library in libraries.iterdir():
        shutil.copy(library, app / ("server" if library.name.startswith(SERVER_LIBRARIES) else "lib"))


def install_pinned(requirements: str, folder: Path) -> subprocess.CompletedProcess[bytes]:
    """Installs a list in tools/pins. It runs beside the new folder, as Python imports from the current one."""
    line = ["sh", str(ROOT / "tools/install-pinned.sh"), str(ROOT / "tools/pins" / requirements), str(folder)]
    return subprocess.run(line, cwd=folder.parent, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def zstd_reader(work: Path) -> Callable[[IO[bytes]], IO[bytes]]:
    """Python has one from 3.14. Before that, pyproject.toml gives one to the build hook, and a checkout fetches it."""
    for name in ("compression.zstd", "zstandard"):
        with contextlib.suppress(ImportError):
            return cast("Callable[[IO[bytes]], IO[bytes]]", importlib.import_module(name).open)
    ended = install_pinned("zstd.txt", work / "zstd")
    if ended.returncode != 0:
        cause = ended.stdout.decode(errors="replace").strip().rpartition("\n")[2]
        raise CannotStart("failed to install zstandard, which is needed to unpack the JDK", INDEX_HINT, cause=cause)
    sys.path.append(str(work / "zstd"))
    return cast("Callable[[IO[bytes]], IO[bytes]]", importlib.import_module("zstandard").open)


def download_folder() -> Path:
    for folder in java.download_folders():
        return Path(folder)
    raise CannotStart(
        "cannot safely download the tools that build asaman",
        Hint("remove asaman-tools, or set `XDG_CACHE_HOME` to a directory that you own"),
        cause="other users can write to asaman-tools in your cache directory",
    )


@contextlib.contextmanager
def staging(name: str) -> Iterator[Path]:
    """Gives a folder to work in. Its subfolder `name` then enters the cache as a whole, unless another process was faster."""
    cache = download_folder()
    try:
        cache.mkdir(mode=0o755, parents=True, exist_ok=True)
        work = tempfile.TemporaryDirectory(prefix=".new-", dir=cache)
    except OSError as error:
        raise CannotStart(
            f"cannot download {name} into {cache}",
            Hint("set `XDG_CACHE_HOME` to a writable directory"),
            cause=error.strerror or str(error),
        ) from None
    with work:
        yield Path(work.name)
        try:
            Path(work.name, name).rename(cache / name)
        except OSError:
            if not (cache / name).is_dir():
                raise


class BuildTools:
    def __init__(self, say: Callable[[str], None]) -> None:
        self.say = say

    def jdk(self) -> str:
        """The home of a JDK."""
        home = java.find("javac")
        if home:
            return home
        pins = downloads.JDKS.get(downloads.system())
        if not pins:
            hints = (Hint("to install one, run as root", line) for tool, line in JDK_INSTALLERS.items() if shutil.which(tool))
            raise CannotStart(
                f"building asaman from source needs a JDK {java.OLDEST} or later",
                next(hints, Hint(f"install a JDK {java.OLDEST}")),
                Hint("or set `JAVA_HOME` to an existing JDK"),
                cause="none was found, and asaman has no download for this system",
            )
        zipped = pins[0].source == downloads.AZUL
        name = ("openjdk-" if zipped else "") + Path(pins[0].path).stem
        self.say(f"found no JDK {java.OLDEST} or later, downloading one into {download_folder()} (over 100 MB)")
        with staging(name) as work:
            for file in [downloads.download(pin, work, self.say) for pin in pins]:
                if zipped:
                    downloads.unpack_zipped_jdk(file, work / name / "lib/jvm")
                else:
                    downloads.unpack_conda(file, work / name, zstd_reader(work))
        home = java.find("javac")
        if not home:
            raise CannotStart(f"the JDK in {Path(download_folder(), name)} is damaged", Hint("remove that directory and try again"))
        return home

    def maven(self) -> str:
        """Maven's script."""
        found = shutil.which("mvn")
        if found and os.path.isabs(found):
            return found
        name = Path(downloads.MAVEN.path).name.partition("-bin")[0]
        scripts = [Path(folder, name, "bin", "mvn.cmd" if os.name == "nt" else "mvn") for folder in java.download_folders()]
        if not any(map(os.path.isfile, scripts)):
            self.say(f"found no Maven, downloading it into {download_folder()} (9 MB)")
            with staging(name) as work, downloads.download(downloads.MAVEN, work, self.say).open("rb") as packed:
                downloads.unpack_tar(packed, work)
        return str(next(filter(os.path.isfile, scripts), scripts[0]))

    def run_maven(self, home: str, folder: Path, arguments: list[str], output: IO[bytes] | int | None = None) -> int:
        line = [self.maven()]
        with tempfile.TemporaryDirectory(prefix="asaman-maven-") as work:
            # A JDK of the machine keeps its own certificates, unless the user names others.
            downloaded = home.startswith(tuple(java.download_folders()))
            if (downloaded or downloads.named_certificates()) and "trustStore" not in os.environ.get("MAVEN_OPTS", ""):
                store = Path(work, "trust.jks")
                store.write_bytes(downloads.trust_store())
                line += [f"-Djavax.net.ssl.trustStore={store}", f"-Djavax.net.ssl.trustStorePassword={downloads.TRUST_STORE_PASSWORD}"]
            settings = downloads.maven_settings()
            if settings:
                Path(work, "settings.xml").write_text(settings, encoding="utf-8")
                # The user's own settings come first.
                line += ["-gs" if os.path.exists(os.path.expanduser("~/.m2/settings.xml")) else "-s", str(Path(work, "settings.xml"))]
            environment = dict(launcher.environment(), JAVA_HOME=home)
            return subprocess.call(line + arguments, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
