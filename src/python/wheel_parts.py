"""Provides steps for the hatchling build hook (run_time.py), such as fetching Java libraries with Maven and compiling asaman with javac."""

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

MAVEN_GOALS_AND_OPTIONS = [
    "generate-sources",
    "dependency:copy-dependencies@libraries",
    "dependency:unpack@picocli",
    "org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeBom",
    "-DoutputFormat=json",
    "-DincludeBomSerialNumber=false",
    "-DincludeTestScope=false",
]
# The wheel build compiles the Java library picocli from source. It checks the downloaded sources against this hash,
# which covers the names and contents of the source files.
PICOCLI_SOURCES_SHA256 = "0a5d813ca1bc555356e41937759aa1fdb3a03e48d818fcf394b8eedf903deb96"


def report_progress(message: str) -> None:
    """Prints a progress message to stderr. Also writes it directly to the terminal, because pip and uv hide a build's output."""
    print("asaman: " + message, file=sys.stderr, flush=True)
    if not sys.stderr.isatty():
        with contextlib.suppress(OSError), open("CONOUT$" if os.name == "nt" else "/dev/tty", "w") as terminal:
            print("\rasaman: " + message, file=terminal)


TOOLS = build_tools.JavaBuildTools(report_progress)


def collect(checkout: Path, directory: Path) -> None:
    """Runs Maven to download the library jars and to generate Java sources and a CycloneDX SBOM. Puts the results into `directory/java`."""
    maven_target, java_inputs = directory / "source/target", directory / "java"
    build_tools.copy_asaman_java_sources_and_maven_config(checkout, maven_target.parent)
    if TOOLS.run_maven(TOOLS.jdk(), maven_target.parent, build_tools.QUIET_MAVEN_OPTIONS + MAVEN_GOALS_AND_OPTIONS, sys.stderr.fileno()) != 0:
        raise CannotStart("failed to build asaman from source", build_tools.MAVEN_FAILURE_HINT, cause="Maven failed (see its output above)")
    build_tools.verify_java_library_hashes(checkout, maven_target / "lib")
    picocli_sources = sorted((maven_target / "picocli/picocli").rglob("*.java"), key=Path.as_posix)
    actual_hash = hashlib.sha256(b"".join(path.name.encode() + path.read_bytes() for path in picocli_sources)).hexdigest()
    if actual_hash != PICOCLI_SOURCES_SHA256:
        raise CannotStart(
            "hash mismatch for the sources of picocli, a Java library that asaman uses",
            Hint("remove ~/.m2/repository/info/picocli and try again"),
            cause=f"their SHA-256 is {actual_hash}",
            detail=f"expected: {PICOCLI_SOURCES_SHA256}",
        )
    next(maven_target.glob("lib/picocli-*.jar")).unlink()
    (java_inputs / "sources").mkdir(parents=True)
    (maven_target / "lib").rename(java_inputs / "lib")
    (maven_target / "bom.json").rename(java_inputs / "asaman.cdx.json")
    for source_tree in (maven_target / "picocli/picocli", *maven_target.glob("generated-sources/protobuf/*"), maven_target / "generated-sources/jte"):
        source_tree.rename(java_inputs / "sources" / source_tree.name)


def can_link(java_home: str) -> bool:
    """Returns true if this JDK's jlink tool can create a Java runtime to bundle in asaman's wheel.

    jlink normally needs the module files in the JDK's jmods directory. Some JDKs are built to work without those files (JEP 493).
    """
    if not java.is_supported_java(java_home, "jlink"):
        return False
    if Path(java_home, "jmods/java.base.jmod").is_file():
        return True
    command = [java.tool(java_home, "jlink"), "-J-Duser.language=en", "--help"]
    return b"run-time image enabled" in subprocess.run(command, env=launcher.create_jvm_environment(), capture_output=True).stdout


def run(*command: object) -> None:
    """Runs a JDK tool, and raises an error if it fails. The error quotes both stderr and stdout, because jlink reports errors on stdout."""
    result = subprocess.run(list(map(str, command)), env=launcher.create_jvm_environment(), stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if result.returncode != 0:
        raise CannotStart(
            "failed to build asaman from source",
            Hint(f"to try another JDK {java.OLDEST}, set `JAVA_HOME`"),
            cause=f"{command[0]} failed with exit code {result.returncode}",
            output=result.stdout.decode(errors="replace"),
        )


def javac(java_home: str, classes: Path, *arguments: object) -> None:
    """Runs the Java compiler, and writes the class files into the directory `classes`."""
    options = ["-J-XX:TieredStopAtLevel=1", "-nowarn", "-Xlint:none", "-XDstringConcat=inline", "-proc:none", "--release", java.OLDEST]
    run(java.tool(java_home, "javac"), *options, "-d", classes, *arguments)


def copy_resources(checkout: Path, classes: Path, version: str) -> None:
    """Copies asaman's Java resources into the directory `classes`, and writes the version into version.properties."""
    shutil.copytree(checkout / "src/main/resources", classes)
    (classes / "org/asaman/cli/terminal/version.properties").write_bytes(f"version={version}\n".encode())


def compile_program(java_home: str, checkout: Path, java_inputs: Path, classes: Path, libraries: list[Path]) -> None:
    """Compiles asaman's Java sources and the generated sources into the directory `classes`."""
    sources = sorted([*(java_inputs / "sources").rglob("*.java"), *(checkout / "src/main/java").rglob("*.java")])
    arguments = ["-cp", os.pathsep.join(path.as_posix() for path in libraries), *(path.as_posix() for path in sources)]
    argument_file = classes.parent / "sources"
    argument_file.write_text("\n".join(f'"{argument}"' for argument in arguments), encoding="utf-8")
    javac(java_home, classes, f"@{argument_file}")


def portable_program(java_home: str, checkout: Path, java_inputs: Path, work_directory: Path, version: str) -> Path:
    """Compiles asaman for the py3-none-any wheel, and returns a directory that contains asaman.jar and its libraries."""
    classes = work_directory / "classes"
    copy_resources(checkout, classes, version)
    compile_program(java_home, checkout, java_inputs, classes, sorted((java_inputs / "lib").iterdir()))
    with zipfile.ZipFile(work_directory / "asaman.jar", "w") as jar:
        for path in sorted(filter(Path.is_file, classes.rglob("*"))):
            jar.writestr(zipfile.ZipInfo(path.relative_to(classes).as_posix()), path.read_bytes())
    build_tools.copy_asaman_jar_and_libraries(work_directory / "asaman.jar", java_inputs / "lib", work_directory / "app")
    return work_directory / "app"
