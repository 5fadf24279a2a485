"""The first start of a checkout, and the first after a change: builds the program and fetches uv into .tools.

Everything is made in .tools/new and then renamed, .tools/current last, so an interrupted setup leaves nothing that is used.
Folders carry a hash of what they are made from, so a running program keeps its own.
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


def digest(folder: Path, pattern: str) -> str:
    summed = hashlib.sha256()
    for path in sorted(filter(Path.is_file, folder.glob(pattern))):
        summed.update(os.fsencode(path.relative_to(folder)) + b"\0" + hashlib.sha256(path.read_bytes()).digest())
    return summed.hexdigest()[:16]


def failure(log: Path, summary: str, hint: Hint) -> CannotStart:
    """Returns an error that quotes the last lines of the log, without colours and Maven's general advice."""
    text = re.sub(r"\x1b\[[0-9;]*m", "", log.read_text(errors="replace")).partition("[ERROR] -> ")[0]
    return CannotStart(summary, hint, output="\n".join(text.splitlines()[-20:]), detail=f"log: {log}")


class Setup:
    def __init__(self, root: Path, program: str) -> None:
        self.root, self.program = root, program
        self.tools = root / ".tools"
        self.work = self.tools / "new"
        self.build_tools = build_tools.BuildTools(self.say)

    def say(self, message: str) -> None:
        print(f"{self.program}: {message}", file=sys.stderr, flush=True)

    def previous(self) -> tuple[str, str]:
        """The folder of the program and the home of Java, as the last setup left them."""
        try:
            app, _, home = os.fsdecode((self.tools / "current").read_bytes()).splitlines()
        except (OSError, ValueError):
            return "", ""
        return app, home

    def run(self) -> None:
        previous_app, previous_home = self.previous()
        home = previous_home
        (self.work / "current").touch()
        begun = (self.work / "current").stat().st_mtime_ns
        build_tools.copy_source(self.root, self.work / "source")
        app = self.tools / ("app-" + digest(self.work / "source", "**/*"))
        uv = self.tools / ("uv-" + digest(self.root / "tools/pins", "uv.txt"))
        if not app.is_dir():
            home = home if java.fits(home, "javac") else self.build_tools.jdk()
            self.build(home, app)
        if not uv.is_dir():
            self.fetch_uv(uv)
        if not java.fits(home):
            home = java.find() or self.build_tools.jdk()
        archive = Path(launcher.class_archive(str(app)))
        if home != previous_home or not archive.exists() or Path(home, "release").stat().st_mtime > archive.stat().st_mtime:
            self.archive_classes(home, app, uv / "uv")

        (self.work / "current").write_bytes(os.fsencode(f"{app.name}\n{uv.name}\n{home}\n"))
        os.utime(self.work / "current", ns=(begun, begun))
        os.replace(self.work / "current", self.tools / "current")
        for folder in [*self.tools.glob("app-*"), *self.tools.glob("uv-*")]:
            if folder.name not in (app.name, uv.name, previous_app):
                shutil.rmtree(folder)

    def build(self, home: str, app: Path) -> None:
        source, log = self.work / "source", self.tools / "build.log"
        self.build_tools.maven()
        self.say("building the program for its first run (about a minute)")
        with log.open("wb") as output:
            if self.build_tools.run_maven(home, source, [*build_tools.QUIETLY, "package"], output) != 0:
                raise failure(log, "failed to build asaman from source", build_tools.MAVEN_HINT)
        build_tools.check_libraries(self.root, source / "target/lib")
        build_tools.arrange(source / "target/asaman.jar", source / "target/lib", self.work / "app")
        (self.work / "app").rename(app)

    def fetch_uv(self, uv: Path) -> None:
        self.say("downloading uv for the first run")
        log = self.tools / "uv.log"
        ended = build_tools.install_pinned("uv.txt", self.work / "uv")
        log.write_bytes(ended.stdout)
        if ended.returncode != 0:
            raise failure(log, "failed to download uv, which asaman needs", build_tools.INDEX_HINT)
        (self.work / "uv/bin").rename(uv)

    def archive_classes(self, home: str, app: Path, uv: Path) -> None:
        """Saves classes as the JVM has them in memory: a short run then starts faster. The program also works without."""
        work = self.work
        for old in app.glob("*.jsa"):
            old.unlink()
        (work / "sample.txt").write_text(f"sample==1 --hash=sha256:{0:064}\n")
        with (self.tools / "archive.log").open("wb") as log:

            def run(options: list[str], *arguments: str, main: str = launcher.MAIN) -> int:
                line = [*launcher.jvm(home, str(app), f"-Dasaman.uv={uv}", *options, main=main), *arguments]
                return subprocess.call(line, cwd=work, env=launcher.environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)

            run(["-Xshare:off", "-XX:DumpLoadedClassList=1.list"], "--help")
            # A verification without an index fails, but loads much of what a short one needs.
            run(["-XX:DumpLoadedClassList=2.list"], "verify", "--quick", "--no-index", "--cache-dir", "cache", "--format", "json", "sample.txt")
            run([], "3.list", str(app / "asaman.jar"), *launcher.jars(str(app / "lib")), main=build_tools.CLASS_LIST)
            # The numbers of classes hold in one list only.
            lines = [line.partition(" id: ")[0] for listed in sorted(work.glob("*.list")) for line in listed.read_text().splitlines()]
            (work / "archived").write_text("\n".join(dict.fromkeys(lines)) + "\n")
            if run(["-Xshare:dump", "-XX:SharedClassListFile=archived", "-XX:SharedArchiveFile=classes.jsa"]) == 0:
                (work / "classes.jsa").rename(launcher.class_archive(str(app)))


def set_up(root: str, program: str) -> None:
    setup = Setup(Path(root), program)
    if not os.access(root, os.W_OK) or (setup.tools.is_dir() and not os.access(setup.tools, os.W_OK)):
        if not os.access(setup.tools / setup.previous()[0] / "asaman.jar", os.R_OK):
            raise CannotStart(
                "cannot build asaman for its first run",
                Hint(f"run `{program}` once as a user who can write to that directory"),
                cause=f"you cannot write to {root}",
            )
        return
    launcher.require_no_path_separator(root)
    umask = os.umask(0o022)
    stops = [number for number in (signal.SIGHUP, signal.SIGTERM) if signal.getsignal(number) == signal.SIG_DFL]
    for number in stops:
        signal.signal(number, lambda got, _: sys.exit(128 + got))
    setup.tools.mkdir(exist_ok=True)
    # Whoever may read the lock could hold it for ever.
    with open(os.open(setup.tools / "lock", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            setup.say("waiting for another process to finish building asaman")
            fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(setup.work, ignore_errors=True)
        setup.work.mkdir()
        try:
            setup.run()
        finally:
            shutil.rmtree(setup.work, ignore_errors=True)
    for number in stops:
        signal.signal(number, signal.SIG_DFL)
    os.umask(umask)
