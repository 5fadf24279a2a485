"""What the build hook (run_time.py) needs from Maven, and the program of the wheel for all systems."""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import build_tools
from asaman import java, launcher
from asaman.launcher import CannotStart
from asaman.messages import Hint

GOALS = [
    "generate-sources",
    "dependency:copy-dependencies@libraries",
    "dependency:unpack@picocli",
    "org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeBom",
    "-DoutputFormat=json",
    "-DincludeBomSerialNumber=false",
    "-DincludeTestScope=false",
]
# The wheel compiles picocli itself. This is the SHA-256 of the names and contents of its sources.
PICOCLI = "0a5d813ca1bc555356e41937759aa1fdb3a03e48d818fcf394b8eedf903deb96"


def say(message: str) -> None:
    """pip and uv hide what a build prints, so the terminal gets it too."""
    print("asaman: " + message, file=sys.stderr, flush=True)
    if not sys.stderr.isatty():
        with contextlib.suppress(OSError), open("CONOUT$" if os.name == "nt" else "/dev/tty", "w") as terminal:
            print("\rasaman: " + message, file=terminal)


TOOLS = build_tools.BuildTools(say)


def collect(root: Path, folder: Path) -> None:
    """Makes `folder/java` from a checkout: the libraries, their list (CycloneDX) and the generated sources."""
    made, parts = folder / "source/target", folder / "java"
    build_tools.copy_source(root, made.parent)
    if TOOLS.run_maven(TOOLS.jdk(), made.parent, build_tools.QUIETLY + GOALS, sys.stderr.fileno()) != 0:
        raise CannotStart("failed to build asaman from source", build_tools.MAVEN_HINT, cause="Maven failed (see its output above)")
    build_tools.check_libraries(root, made / "lib")
    picocli = sorted((made / "picocli/picocli").rglob("*.java"), key=Path.as_posix)
    if (found := hashlib.sha256(b"".join(path.name.encode() + path.read_bytes() for path in picocli)).hexdigest()) != PICOCLI:
        raise CannotStart(
            "hash mismatch for the sources of picocli, a Java library that asaman uses",
            Hint("remove ~/.m2/repository/info/picocli and try again"),
            cause=f"their SHA-256 is {found}",
            detail=f"expected: {PICOCLI}",
        )
    next(made.glob("lib/picocli-*.jar")).unlink()
    (parts / "sources").mkdir(parents=True)
    (made / "lib").rename(parts / "lib")
    (made / "bom.json").rename(parts / "asaman.cdx.json")
    for sources in (made / "picocli/picocli", *made.glob("generated-sources/protobuf/*"), made / "generated-sources/jte"):
        sources.rename(parts / "sources" / sources.name)


def can_link(home: str) -> bool:
    """jlink needs the JDK's modules as files, or a JDK that can link from itself (JEP 493)."""
    if not java.fits(home, "jlink"):
        return False
    if Path(home, "jmods/java.base.jmod").is_file():
        return True
    line = [java.tool(home, "jlink"), "-J-Duser.language=en", "--help"]
    return b"run-time image enabled" in subprocess.run(line, env=launcher.environment(), capture_output=True).stdout


def run(*command: object) -> None:
    """Runs a tool of the JDK. jlink reports its errors on standard output."""
    ended = subprocess.run(list(map(str, command)), env=launcher.environment(), stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if ended.returncode != 0:
        raise CannotStart(
            "failed to build asaman from source",
            Hint(f"to try another JDK {java.OLDEST}, set `JAVA_HOME`"),
            cause=f"{command[0]} failed with exit code {ended.returncode}",
            output=ended.stdout.decode(errors="replace"),
        )


def javac(home: str, classes: Path, *arguments: object) -> None:
    options = ["-J-XX:TieredStopAtLevel=1", "-nowarn", "-Xlint:none", "-XDstringConcat=inline", "-proc:none", "--release", java.OLDEST]
    run(java.tool(home, "javac"), *options, "-d", classes, *arguments)


def copy_resources(root: Path, classes: Path, version: str) -> None:
    shutil.copytree(root / "src/main/resources", classes)
    (classes / "org/asaman/apps/cli/terminal/version.properties").write_bytes(f"version={version}\n".encode())


def compile_program(home: str, root: Path, parts: Path, classes: Path, libraries: list[Path]) -> None:
    sources = sorted([*(parts / "sources").rglob("*.java"), *(root / "src/main/java").rglob("*.java")])
    words = ["-cp", os.pathsep.join(path.as_posix() for path in libraries), *(path.as_posix() for path in sources)]
    listed = classes.parent / "sources"
    listed.write_text("\n".join(f'"{word}"' for word in words), encoding="utf-8")
    javac(home, classes, f"@{listed}")


def portable_program(home: str, root: Path, parts: Path, work: Path, version: str) -> Path:
    """Compiles the program into a folder like .tools/app-* of a checkout."""
    classes = work / "classes"
    copy_resources(root, classes, version)
    compile_program(home, root, parts, classes, sorted((parts / "lib").iterdir()))
    with zipfile.ZipFile(work / "asaman.jar", "w") as jar:
        for path in sorted(filter(Path.is_file, classes.rglob("*"))):
            jar.writestr(zipfile.ZipInfo(path.relative_to(classes).as_posix()), path.read_bytes())
    build_tools.arrange(work / "asaman.jar", parts / "lib", work / "app")
    return work / "app"
