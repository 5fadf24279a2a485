"""Builds asaman and installs uv into a checkout's .tools directory. This happens on the first run of ./asaman, and after its sources change.

The jars and uv are prepared in .tools/new and then moved into .tools. The launcher reads their locations from the file .tools/current.
That file is updated last, so the launcher never uses a half-finished build.
The name of the jar directory contains a hash of the sources, so a rebuild does not overwrite the jars of a running asaman.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import build_tools
from asaman import java, launcher
from asaman.launcher import CannotStart
from asaman.messages import Hint


def hash_files_matching_glob(directory: Path, pattern: str) -> str:
    digest = hashlib.sha256()
    for path in sorted(filter(Path.is_file, directory.glob(pattern))):
        digest.update(os.fsencode(path.relative_to(directory)) + b"\0" + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()[:16]


def create_error_with_log_excerpt(log: Path, summary: str, hint: Hint) -> CannotStart:
    """Returns an error that quotes the last lines of the log. The quote omits colour codes and the generic help text that Maven appends."""
    text = re.sub(r"\x1b\[[0-9;]*m", "", log.read_text(errors="replace")).partition("[ERROR] -> ")[0]
    return CannotStart(summary, hint, output="\n".join(text.splitlines()[-20:]), detail=f"log: {log}")


class CheckoutSetup:
    """Prepares a checkout's .tools directory: builds asaman's jars, installs uv, and creates the JVM's class data sharing (CDS) archive."""

    def __init__(self, checkout: Path, program: str) -> None:
        self.checkout, self.program = checkout, program
        self.tools_directory = checkout / ".tools"
        self.staging = self.tools_directory / "new"
        self.build_tools = build_tools.JavaBuildTools(self.report_progress)

    def report_progress(self, message: str) -> None:
        print(f"{self.program}: {message}", file=sys.stderr, flush=True)

    def read_jar_dir_and_java_home_of_last_build(self) -> tuple[str, str]:
        """Reads .tools/current and returns the name of asaman's jar directory and the Java home. Returns empty strings before the first build."""
        try:
            app, _, java_home = os.fsdecode((self.tools_directory / "current").read_bytes()).splitlines()
        except (OSError, ValueError):
            return "", ""
        return app, java_home

    def update_asaman_and_uv_if_outdated(self) -> None:
        previous_app, previous_java_home = self.read_jar_dir_and_java_home_of_last_build()
        java_home = previous_java_home
        (self.staging / "current").touch()
        start_time_ns = (self.staging / "current").stat().st_mtime_ns
        build_tools.copy_asaman_java_sources_and_maven_config(self.checkout, self.staging / "source")
        app = self.tools_directory / ("app-" + hash_files_matching_glob(self.staging / "source", "**/*"))
        uv = self.tools_directory / ("uv-" + hash_files_matching_glob(self.checkout / "tools/pins", "uv.txt"))
        if not app.is_dir():
            java_home = java_home if java.is_supported_java(java_home, "javac") else self.build_tools.jdk()
            self.build_asaman_with_maven(java_home, app)
        if not uv.is_dir():
            self.install_pinned_version_of_uv(uv)
        if not java.is_supported_java(java_home):
            java_home = java.find_java_home() or self.build_tools.jdk()
        archive = Path(launcher.get_jvm_class_data_sharing_archive_path(str(app)))
        if java_home != previous_java_home or not archive.exists() or Path(java_home, "release").stat().st_mtime > archive.stat().st_mtime:
            self.create_jvm_class_data_sharing_archive(java_home, app, uv / "uv")

        (self.staging / "current").write_bytes(os.fsencode(f"{app.name}\n{uv.name}\n{java_home}\n"))
        os.utime(self.staging / "current", ns=(start_time_ns, start_time_ns))
        os.replace(self.staging / "current", self.tools_directory / "current")
        for directory in [*self.tools_directory.glob("app-*"), *self.tools_directory.glob("uv-[0-9a-f]*")]:
            if directory.name not in (app.name, uv.name, previous_app):
                shutil.rmtree(directory)

    def build_asaman_with_maven(self, java_home: str, app: Path) -> None:
        source, log = self.staging / "source", self.tools_directory / "build.log"
        self.build_tools.find_or_download_maven()
        self.report_progress("building the program for its first run (about a minute)")
        with log.open("wb") as output:
            if self.build_tools.run_maven(java_home, source, [*build_tools.QUIET_MAVEN_OPTIONS, "package"], output) != 0:
                raise create_error_with_log_excerpt(log, "failed to build asaman from source", build_tools.MAVEN_FAILURE_HINT)
        build_tools.verify_java_library_hashes(self.checkout, source / "target/lib")
        build_tools.copy_asaman_jar_and_libraries(source / "target/asaman.jar", source / "target/lib", self.staging / "app")
        (self.staging / "app").rename(app)

    def install_pinned_version_of_uv(self, uv: Path) -> None:
        self.report_progress("downloading uv for the first run")
        log = self.tools_directory / "uv.log"
        result = build_tools.install_pinned_requirements("uv.txt", self.staging / "uv")
        log.write_bytes(result.stdout)
        if result.returncode != 0:
            raise create_error_with_log_excerpt(log, "failed to download uv, which asaman needs", build_tools.PIP_FAILURE_HINT)
        (self.staging / "uv/bin").rename(uv)

    def create_jvm_class_data_sharing_archive(self, java_home: str, app: Path, uv: Path) -> None:
        """Creates a class data sharing (CDS) archive, which makes the JVM start faster. Ignores failures, because asaman also runs without one."""
        staging = self.staging
        for old_archive in app.glob("*.jsa"):
            old_archive.unlink()
        (staging / "sample.txt").write_text(f"sample==1 --hash=sha256:{0:064}\n")
        with (self.tools_directory / "archive.log").open("wb") as log:

            def run_java(options: list[str], *arguments: str, main: str = launcher.MAIN_CLASS) -> int:
                command = [*launcher.jvm(java_home, str(app), f"-Dasaman.uv={uv}", *options, main=main), *arguments]
                return subprocess.call(command, cwd=staging, env=launcher.create_jvm_environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)

            run_java(["-Xshare:off", "-XX:DumpLoadedClassList=1.list"], "--help")
            # Find out which Java classes `asaman verify` loads. --no-index keeps this sample run offline, and also makes it fail.
            # The failure is harmless, because the command has loaded many of its usual classes by then.
            run_java(["-XX:DumpLoadedClassList=2.list"], "verify", "--quick", "--no-index", "--cache-dir", "cache", "--format", "json", "sample.txt")
            run_java([], "3.list", str(app / "asaman.jar"), *launcher.list_jars_in_directory(str(app / "lib")), main=build_tools.CLASS_LIST)
            # Merge the lists of Java classes. Remove the numeric class IDs, because each ID is valid only within its own list.
            lines = [line.partition(" id: ")[0] for class_list in sorted(staging.glob("*.list")) for line in class_list.read_text().splitlines()]
            (staging / "archived").write_text("\n".join(dict.fromkeys(lines)) + "\n")
            if run_java(["-Xshare:dump", "-XX:SharedClassListFile=archived", "-XX:SharedArchiveFile=classes.jsa"]) == 0:
                (staging / "classes.jsa").rename(launcher.get_jvm_class_data_sharing_archive_path(str(app)))


def build_asaman_in_git_checkout(checkout: str, program: str) -> None:
    setup = CheckoutSetup(Path(checkout), program)
    if not os.access(checkout, os.W_OK) or (setup.tools_directory.is_dir() and not os.access(setup.tools_directory, os.W_OK)):
        if not os.access(setup.tools_directory / setup.read_jar_dir_and_java_home_of_last_build()[0] / "asaman.jar", os.R_OK):
            raise CannotStart(
                "cannot build asaman for its first run",
                Hint(f"run `{program}` once as a user who can write to that directory"),
                cause=f"you cannot write to {checkout}",
            )
        return
    launcher.reject_path_containing_classpath_separator(checkout)
    original_umask = os.umask(0o022)
    termination_signals = [signal_number for signal_number in (signal.SIGHUP, signal.SIGTERM) if signal.getsignal(signal_number) == signal.SIG_DFL]
    for signal_number in termination_signals:
        signal.signal(signal_number, lambda received_signal, _: sys.exit(128 + received_signal))
    setup.tools_directory.mkdir(exist_ok=True)
    # Make the lock file private, because any user who can open it could hold the lock forever.
    with open(os.open(setup.tools_directory / "lock", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            setup.report_progress("waiting for another process to finish building asaman")
            fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(setup.staging, ignore_errors=True)
        setup.staging.mkdir()
        try:
            setup.update_asaman_and_uv_if_outdated()
        finally:
            shutil.rmtree(setup.staging, ignore_errors=True)
    for signal_number in termination_signals:
        signal.signal(signal_number, signal.SIG_DFL)
    os.umask(original_umask)
