#!/usr/bin/env python3
"""Measures asaman beside its peers, and beside the build backends alone.

The default part, goals, writes its section of bench/results.md after each row. The other parts print their tables, unless you pass -o.
Let nothing else run. The exit code is 1 if a measured command failed.

The peers are installed by the hashes in bench/peers.txt; strip-nondeterminism is taken from the system if it is there. asaman is the
installed wheel of dist/ (./package), unless you pass --asaman.
"""

import argparse
import base64
import datetime
import hashlib
import os
import pathlib
import platform
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import zipfile

import projects
from builds import Builds
from goals import Goals
from measure import EPOCH, PROCESSORS, RESULTS, Figures, in_turn, table, write_section

HOME = pathlib.Path(__file__).resolve().parent.parent


class Starts:
    def __init__(self, bench, _):
        self.bench = bench

    def text(self, runs):
        commands = {
            "`python3 -c pass`": [self.bench.tool("python"), "-c", "pass"],
            "`asaman --version`": [self.bench.asaman, "--version"],
            "`asaman --help`": [self.bench.asaman, "--help"],
            "`uv --version`": [self.bench.tool("uv"), "--version"],
            "`pip --version`": [self.bench.tool("pip"), "--version"],
            "`python3 -m build --version`": [self.bench.tool("python"), "-m", "build", "--version"],
        }
        figures = in_turn(max(10, runs), {name: lambda run, c=command: Figures([c]) for name, command in commands.items()})
        return "### Starting\n\n" + table(figures)


class Generate:
    """Verified files of many small wheels."""

    def __init__(self, bench, _):
        self.bench = bench
        self.work = bench.work / "generate"

    def text(self, runs):
        tools = {}
        for number in (10, 1000, 10000):
            folder = self.work / str(number)
            (folder / "wheels").mkdir(parents=True)
            lines = []
            for i in range(number):
                members = {"METADATA": "Metadata-Version: 2.1\nName: p%d\nVersion: 1.0\n" % i,
                           "WHEEL": "Wheel-Version: 1.0\nGenerator: bench\nRoot-Is-Purelib: true\nTag: py3-none-any\n"}
                record = "p%d-1.0.dist-info/RECORD,,\n" % i
                with zipfile.ZipFile(folder / "wheels" / ("p%d-1.0-py3-none-any.whl" % i), "w") as wheel:
                    for name, content in members.items():
                        name = "p%d-1.0.dist-info/%s" % (i, name)
                        digest = base64.urlsafe_b64encode(hashlib.sha256(content.encode()).digest()).decode().rstrip("=")
                        record += "%s,sha256=%s,%d\n" % (name, digest, len(content))
                        wheel.writestr(name, content)
                    wheel.writestr("p%d-1.0.dist-info/RECORD" % i, record)
                lines.append("p%d==1.0 --hash=sha256:%064d\n" % (i, i))
            (folder / "requirements.txt").write_text("".join(lines))
            command = (folder, [str(self.bench.asaman) + "-generate", "requirements.txt"])
            tools["%d requirements" % number] = lambda run, c=command: Figures([c])
        return "### asaman-generate\n\n" + table(in_turn(runs, tools))


class Archives:
    """Large wheels rewritten, and compared."""

    WHEEL = "botocore==1.40.0"

    def __init__(self, bench, _):
        self.bench = bench
        self.work = bench.work / "archives"

    def text(self, runs):
        subprocess.run([self.bench.tool("pip"), "download", "-q", "--no-deps", "--only-binary", ":all:", "-d", self.work, self.WHEEL], check=True)
        wheel = next(self.work.glob("*.whl"))
        with zipfile.ZipFile(wheel) as archive:
            size = sum(member.file_size for member in archive.infolist()) / 1e6
        other = self.work / "other" / wheel.name
        subprocess.run([self.bench.asaman, "canonicalize", "-q", wheel, "-o", other.parent], check=True)

        def strip(run):
            copy = shutil.copy(wheel, self.work / "copy.zip")
            return Figures([["strip-nondeterminism", "-t", "zip", "-T", EPOCH, copy]])

        tools = {"asaman canonicalize": lambda run: Figures([[self.bench.asaman, "canonicalize", "-q", "--source-date-epoch", EPOCH + run, wheel, "-o", self.work / "out"]])}
        if shutil.which("strip-nondeterminism"):
            tools["strip-nondeterminism"] = strip
        tools["asaman diff"] = lambda run: Figures([[self.bench.asaman, "diff", wheel, other]], fine=1)
        tools["diffoscope"] = lambda run: Figures([[self.bench.tool("diffoscope"), wheel, other]], fine=1)
        figures = in_turn(runs, tools)
        speeds = ", ".join("%s %.0f MB/s" % (name, size / statistics.median(r.wall for r in rows)) for name, rows in figures.items())
        return "### Archives\n\n%s, %.1f MB of content; deflate at level 6. Of its content: %s.\n\n%s" % (
            wheel.name, size, speeds, table(figures))


class Chain:
    """One package with all of its build requirements from source."""

    PACKAGE = "attrs==24.3.0"

    def __init__(self, bench, _):
        self.bench = bench

    def text(self, runs):
        figures = in_turn(runs, {
            "asaman": self.asaman,
            "asaman, newest build requirements": lambda run: self.asaman(run, "--exclude-newer", datetime.date.today().isoformat()),
            "fromager bootstrap": lambda run: self.measure([["fromager", "bootstrap", self.PACKAGE]]),
        })
        return "### A chain from source\n\n%s, with every build requirement built from its sdist; nothing is at hand.\n\n%s" % (
            self.PACKAGE, table(figures))

    def asaman(self, run, *options):
        lock = [self.bench.asaman, "lock", "-q", "--seed", "wheel", "--no-hash", "--build-deps=source", "--cache-dir", "store", *options]
        build = [self.bench.asaman, "-q", "--no-hash", "--build-deps=source", "--cache-dir", "store", "-r", "r.txt"]
        return self.measure([[*lock, "r.txt"], build])

    def measure(self, commands):
        with tempfile.TemporaryDirectory(dir=self.bench.work) as folder:
            (pathlib.Path(folder) / "r.txt").write_text(self.PACKAGE + "\n")
            environment = dict(self.bench.environment, UV_CACHE_DIR=folder + "/uv")
            return Figures([(folder, command) for command in commands], env=environment)


class Many:
    """Packages that take next to no time to build, from an index on this machine."""

    def __init__(self, bench, _):
        self.bench = bench

    def text(self, _):
        figures = {}
        for number in (100, 1000, 10000):
            work = self.bench.work / ("many-%d" % number)
            work.mkdir()
            (work / "r.txt").write_text("".join(projects.write_index(work / "index", number)))
            with projects.served(work / "index") as url:
                environment = dict(os.environ, PIP_INDEX_URL=url)
                command = [self.bench.asaman, "-q", "--exclude-newer", "2025-01-01", "--cache-dir", "store", "-r", "r.txt"]
                figures.update(in_turn(1, {
                    "%d packages: %s" % (number, what): lambda run: Figures([(work, command)], env=environment)
                    for what in ("built", "nothing changed")}))
            shutil.rmtree(work)
        return "### Many packages\n\nEach is fetched from an index on this machine and builds in no time.\n\n" + table(figures)


PARTS = {"builds": Builds, "start": Starts, "generate": Generate, "archives": Archives, "chain": Chain, "many": Many}


class Bench:
    def __init__(self, work, asaman, peers):
        self.work = work
        self.tools = work / "tools"
        (work / "peers.txt").write_text("\n".join(peers))
        self.install("--require-hashes", "-r", work / "peers.txt", into=self.tools)
        if not asaman:
            self.install(*HOME.glob("dist/asaman-*linux*.whl"), into=work / "asaman")
        self.asaman = asaman or work / "asaman/bin/asaman"
        self.environment = dict(os.environ, PATH="%s:%s" % (self.tools / "bin", os.environ["PATH"]))

    @staticmethod
    def install(*what, into):
        subprocess.run([sys.executable, "-m", "venv", into], check=True)
        subprocess.run([into / "bin/pip", "install", "-q", "--disable-pip-version-check", *what], check=True)

    def tool(self, name):
        return self.tools / "bin" / name


def machine():
    with open("/proc/cpuinfo") as file:
        model = next((line.partition(":")[2].strip() for line in file if line.startswith("model name")), platform.machine())
    return "%d processors (%s), Python %s, %s" % (PROCESSORS, model, platform.python_version(), platform.system())


def existing(text: str) -> pathlib.Path:
    if not os.path.isfile(text):
        raise argparse.ArgumentTypeError("%s is not a file" % text)
    return pathlib.Path(text).absolute()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-n", type=int, default=3, help="counted runs of each tool")
    parser.add_argument("--asaman", type=existing, metavar="PATH", help="the program to measure")
    parser.add_argument("--released", type=existing, metavar="PATH", help="the released program, to compare verify with")
    parser.add_argument("--requirements", type=existing, metavar="FILE", help="what to build (default: the example for goals, else pure.txt)")
    parser.add_argument("--verify", type=existing, metavar="FILE", default=HOME / "bench/web-app.txt", help="what goals verifies")
    parser.add_argument("--packages", type=int, metavar="N", default=100, help="goals compares N packages with ten times as many")
    parser.add_argument("-o", "--output", type=pathlib.Path)
    parser.add_argument("parts", nargs="*", choices=[[], "goals", *PARTS], default=[])
    arguments = parser.parse_args()
    if not arguments.asaman and not any(HOME.glob("dist/asaman-*linux*.whl")):
        parser.error("dist/ has no wheel; run ./package, or pass --asaman")
    parts, output = arguments.parts or ["goals"], arguments.output
    peers = re.split(r"\n(?=\w)", (HOME / "bench/peers.txt").read_text())
    if parts == ["goals"]:
        peers = [peer for peer in peers if peer.startswith("uv==")]
        output = output or RESULTS
    with tempfile.TemporaryDirectory(prefix="asaman-bench-") as folder:
        bench = Bench(pathlib.Path(folder), arguments.asaman, peers)
        versions = [line.split(" ")[0] for line in peers
                    if line.startswith(("asaman==", "build==", "uv==", "pip==", "diffoscope==", "fromager=="))]
        texts = [
            "## Building",
            "Made by `bench/run.py` on %s: %s; %s. Medians of runs in turn, with the least and the most. What lies behind these figures:"
            " [performance.md](performance.md)." % (
                datetime.date.today().strftime("%d %B %Y").lstrip("0"), machine(), ", ".join(versions))]
        for name in parts:
            if name == "goals":
                requirements = arguments.requirements or HOME / "examples/requirements.txt"
                goals = Goals(bench.work / "goals", bench.asaman, bench.tool, requirements, arguments.n)
                drafts = goals.pages(arguments.released, arguments.verify, arguments.packages)
            else:
                drafts = [PARTS[name](bench, arguments.requirements or HOME / "bench/pure.txt").text(arguments.n)]
            for text in drafts:
                if output:
                    write_section(output, "\n\n".join([*texts, text]) + "\n")
            texts.append(text)
            print(text, flush=True)
    if Figures.all_failed:
        sys.exit("%d of the measured commands failed; see FAILED above" % Figures.all_failed)


if __name__ == "__main__":
    main()
