#!/usr/bin/env python3
"""Measures asaman where there is much of everything; writes its section of bench/results.md. Let nothing else run.

Usage: bench/load.py [-o FILE]

Archives that unpack to more than asaman allows; a first run of 2,000 requirements whose index takes 300 ms for each answer, and the same run again; 50 runs at once on one store; and
a run, `asaman cache` and a clean-up with a store of 200,000 files.
"""

import argparse
import datetime
import hashlib
import io
import pathlib
import random
import subprocess
import sys
import tarfile
import tempfile
import time
import zipfile

from measure import PROCESSORS, RESULTS, Figures, write_section

HOME = pathlib.Path(__file__).resolve().parent.parent
sys.path.insert(0, str(HOME / "src/e2e"))
from harness.index import Index  # noqa: E402
from harness.packages import tiny  # noqa: E402

PROGRAM = HOME / "asaman"
MANY = 2000
DELAY = 0.3
AT_ONCE = 50
FILES = 200_000


def build(requirements, folder, store):
    return [PROGRAM, "build", "-q", requirements, "-o", folder, "--cache-dir", store]


def wheels(folder):
    return {wheel.name: hashlib.sha256(wheel.read_bytes()).hexdigest() for wheel in folder.glob("*.whl")}


def fill(store, count):
    """Content of a few bytes each, as small results are."""
    chance = random.Random(1)
    for _ in range(count):
        content = chance.randbytes(40)
        name = hashlib.sha256(content).hexdigest()
        (store / "cas" / name[:2]).mkdir(exist_ok=True)
        (store / "cas" / name[:2] / name).write_bytes(content)


def bomb(file):
    """3 GB of zeros, packed into 14 MB."""
    zeros = bytes(1 << 20)
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        with archive.open("bomb-1.0/zeros", "w", force_zip64=True) as member:
            for _ in range(3000):
                member.write(zeros)


def many_files(file):
    """The same in 30 files, which no header adds up."""
    with tarfile.open(file, "w:gz", compresslevel=1) as archive:
        for number in range(30):
            member = tarfile.TarInfo(f"bomb-1.0/{number}")
            member.size = 100 << 20
            archive.addfile(member, io.BytesIO(bytes(member.size)))


def rows(work):
    for name, write in (("bomb-1.0.zip", bomb), ("bomb-1.0.tar.gz", many_files)):
        write(work / name)
        figures = Figures([[PROGRAM, "build", "-q", "--no-hash", work / name, "-o", work / "none", "--cache-dir", work / "bombs"]], fine=1)
        good = figures.failed == 0 and not wheels(work / "none")
        yield f"a 14 MB archive that unpacks to 3 GB, `{name}`: refused", figures, good

    names = [f"tiny{number}" for number in range(MANY)]
    slow = Index(lambda request: time.sleep(DELAY))
    requirements = work / "many.txt"
    requirements.write_text(f"--index-url {slow.url}\n" + slow.publish(tiny(*names)))
    store = work / "store"
    for what in ("first run", "nothing changed"):
        figures = Figures([build(requirements, work / "many", store)])
        good = figures.failed == 0 and len(wheels(work / "many")) == MANY
        yield f"{MANY:,} requirements, {DELAY * 1000:.0f} ms index latency: {what}", figures, good

    few = work / "few.txt"
    few.write_text(f"--index-url {slow.url}\n" + slow.publish(tiny(*names[:5])))
    shared = work / "shared"
    figures = Figures([build(few, work / f"at-once-{number}", shared) for number in range(AT_ONCE)], wide=AT_ONCE)
    made = [wheels(work / f"at-once-{number}") for number in range(AT_ONCE)]
    good = figures.failed == 0 and len(made[0]) == 5 and all(each == made[0] for each in made)
    yield f"{AT_ONCE} runs at once with one empty cache, 5 requirements each", figures, good

    fill(shared, FILES)
    for what, command in (
        ("a build with nothing changed", build(few, work / "at-once-0", shared)),
        ("`asaman cache`", [PROGRAM, "cache", "--cache-dir", shared]),
        ("`asaman cache --repair`", [PROGRAM, "cache", "--repair", "--cache-dir", shared]),
        ("`asaman cache --unused 0`", [PROGRAM, "cache", "--unused", "0", "--cache-dir", shared]),
    ):
        figures = Figures([command])
        yield f"a cache of {FILES:,} files: {what}", figures, figures.failed == 0


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("-o", "--output", type=pathlib.Path, default=RESULTS)
    output = parser.parse_args().output
    subprocess.run([PROGRAM, "--version"], check=True)
    lines = ["## Large inputs and parallel runs", "", f"Made by `bench/load.py` on {datetime.date.today():%-d %B %Y}: {PROCESSORS} processors, one run each. Each package is tiny, and builds in a tenth of a second.",
             "", "| | seconds | CPU seconds | memory, MB |", "| --- | --- | --- | --- |"]
    with tempfile.TemporaryDirectory(prefix="asaman-load.") as work:
        for what, figures, good in rows(pathlib.Path(work)):
            lines.append(f"| {what} | {figures.wall:.1f} | {figures.cpu:.1f} | {figures.memory:.0f} |")
            print(lines[-1], "" if good else "FAILED", flush=True)
            if not good:
                sys.exit("not measured: a run failed")
    write_section(output, "\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
