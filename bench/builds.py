"""Wheels out of the same sdists: asaman, its peers, and the backends alone."""

import json
import os
import shutil
import subprocess
import sys
import tarfile

import stages
from measure import EPOCH, PROCESSORS, Figures, in_turn, table

# Calls a backend as a front end does, and nothing else.
HOOK = """
import importlib, sys
sys.path[:0] = sys.argv[3:]
module, _, name = sys.argv[1].partition(":")
backend = importlib.import_module(module)
for part in filter(None, name.split(".")):
    backend = getattr(backend, part)
backend.build_wheel(sys.argv[2])
"""
# The index that pip is configured to use.
INDEX = """
from pip._internal.commands import create_command
print(create_command("download").parser.get_default_values().index_url)
"""


class Builds:
    """Wheels of the same sdists by everyone."""

    def __init__(self, bench, requirements):
        self.bench = bench
        self.work = bench.work / "builds"
        subprocess.run([bench.asaman, "-q", "-r", requirements, "--keep-sources", "-o", self.work / "all", "--cache-dir", self.work / "store"], check=True)
        self.records = [json.loads(path.read_text())["inputs"] for path in sorted((self.work / "all").glob("*.build.json"))]
        self.sdists = [self.work / "all" / record["sdist"]["filename"] for record in self.records]
        self.sources = [word for sdist in self.sdists for word in ("-s", sdist)]

    def prepare(self, compiled=True):
        """For each record the environment that it names, and the unpacked source."""
        self.hooks = []
        for record, sdist in zip(self.records, self.sdists):
            pins = sorted("%s==%s" % (p["name"], p["version"]) for p in record["build-requirements"])
            environment = self.work / "env" / str(abs(hash(tuple(pins))))
            if not environment.exists():
                subprocess.run([self.bench.tool("uv"), "venv", "-q", "--python", sys.executable, environment], check=True)
                if pins:
                    subprocess.run([self.bench.tool("uv"), "pip", "install", "-q", "--no-deps", *(["--compile-bytecode"] if compiled else []), "--python",
                                    environment / "bin/python", *pins], check=True)
            source = self.work / "source" / record["name"]
            with tarfile.open(sdist) as archive:
                archive.extractall(source, filter="data")
            folder = next(source.iterdir())
            system = record["build-system"]
            self.hooks.append((folder, [environment / "bin/python", "-c", HOOK, system["build-backend"], self.work / "out",
                                        *(folder / path for path in system["backend-path"])]))

    def floor(self, run, **options):
        (self.work / "out").mkdir(exist_ok=True)
        for folder, _ in self.hooks:
            for made in ("build", "dist"):
                shutil.rmtree(folder / made, ignore_errors=True)
        return Figures(self.hooks, PROCESSORS, **options)

    def ours(self, store, epoch):
        return Figures([[self.bench.asaman, "-q", "--cache-dir", store, "--source-date-epoch", epoch, "-o", self.work / "ours", *self.sources]])

    def cold(self, run):
        shutil.rmtree(self.work / "cold", ignore_errors=True)
        return self.ours(self.work / "cold", EPOCH)

    def front_end(self, words, cache, wide, cold):
        def measure(run):
            folder = self.work / cache
            if cold:
                shutil.rmtree(folder, ignore_errors=True)
            shutil.rmtree(folder / "pip" / "wheels", ignore_errors=True)
            environment = dict(self.bench.environment, UV_CACHE_DIR=str(folder / "uv"), PIP_CACHE_DIR=str(folder / "pip"), UV_NO_CONFIG="1")
            return Figures([[*words, sdist] for sdist in self.sdists] if wide else [[*words, *self.sdists]], wide or 1, env=environment)
        return measure

    def original(self, run):
        """Needs to be told the index, and takes a folder of sdists."""
        folder = self.work / "sdists"
        folder.mkdir()
        for sdist in self.sdists:
            shutil.copy(sdist, folder)
        index = subprocess.run([self.bench.tool("python"), "-c", INDEX], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
        environment = dict(self.bench.environment, PIP_CACHE_DIR=str(self.work / "original"))
        figures = Figures([[self.bench.tool("asaman"), "-d", folder, "--with-index", index, "-o", self.work / "theirs"]], env=environment)
        shutil.rmtree("/tmp/pip-wheel-build", ignore_errors=True)  # it stays there, and in the way of builds without a sandbox
        return figures

    def text(self, runs):
        self.prepare()
        python, out = self.bench.tool("python"), self.work / "theirs"
        peers = {
            "build --installer uv, %d wide" % PROCESSORS: ([python, "-m", "build", "--wheel", "--installer", "uv", "-o", out], "build", PROCESSORS),
            "uv build, %d wide" % PROCESSORS: ([self.bench.tool("uv"), "build", "--wheel", "-q", "--python", python, "-o", out], "uv", PROCESSORS),
            "pip wheel": ([python, "-m", "pip", "wheel", "-q", "--no-binary", ":all:", "--no-deps", "-w", out], "pip", 0),
        }
        cold = in_turn(runs, {"asaman": self.cold, **{name: self.front_end(*peer, True) for name, peer in peers.items()}})
        cold.update(in_turn(1, {"asaman 0.2.1, the original": self.original}))
        floor = "the backends alone, %d wide" % PROCESSORS
        warm = in_turn(runs, {
            floor: self.floor,
            "asaman": lambda run: self.ours(self.work / "store", EPOCH + 1 + run),
            **{name: self.front_end(*peer, False) for name, peer in list(peers.items())[:2]},
        })
        same = in_turn(max(runs, 5), {"asaman": lambda run: self.ours(self.work / "store", EPOCH + 1)})
        return "\n\n".join([
            "### Building %d wheels" % len(self.sdists),
            "asaman checks hashes, pins the build requirements, builds in the sandbox, writes canonical wheels and records; the others build.",
            "Cold: every cache is empty, the sdists are at hand.", table(cold),
            "Warm: whatever was downloaded or resolved is at hand, and nothing that was built. The floor is each backend's `build_wheel` in its"
            " own environment, called by nobody else.", table(warm, floor),
            "Nothing changed since the last run.", table(same), stages.text(self, runs)])
