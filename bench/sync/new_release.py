"""Times `asaman sync` for a new release of one package with several C files, beside `uv pip install --no-binary`.

    python3 -m bench.sync.new_release FOLDER [NAME...]

Both tools first install the package's previous release for Python 3.15, so that their caches have the build tools.
uv needs that Python on PATH, a C compiler and pg_config. FOLDER must be new, because a cached build would cost nothing.
"""

import argparse
import re
import statistics
import subprocess
from pathlib import Path

from bench.measure import Figures
from bench.sync.packages import CHECKOUT

# Only the first two were used to improve asaman.
PACKAGES = ["pycryptodome", "psycopg2", "psutil", "lz4", "brotli", "ephem", "ruamel-yaml-clib", "pyppmd"]


def pin(uv: Path, project: Path, requirement: str) -> str:
    """Writes the newest release that fits into requirements.txt, and returns its version."""
    command = [str(uv), "pip", "compile", "-", "-q", "--system-certs", "--no-deps", "--python", "3.15", "--generate-hashes", "--no-header"]
    text = subprocess.run(command, cwd=project, input=requirement, text=True, stdout=subprocess.PIPE, check=True).stdout
    (project / "requirements.txt").write_text(text)
    return str(re.findall(r"==(\S+)", text)[0])


def compare(asaman: Path, folder: Path, name: str) -> float:
    """Prints a table row for one package, and returns asaman's time divided by that of uv."""
    uv, project = next(CHECKOUT.glob(".tools/uv-*/uv")), folder / name
    project.mkdir(parents=True)
    subprocess.run([uv, "venv", "-q", "--no-python-downloads", "--python", "3.15", "peer"], cwd=project, check=True)
    commands = [
        [asaman, "sync", "--python", "3.15", "--cache-dir", folder / "cache"],
        [uv, "pip", "install", "--system-certs", "--python", "peer", "--no-deps", "--no-binary", name, "-r", "requirements.txt"],
    ]
    commands[1] += ["--cache-dir", folder / "uv"]
    newest = pin(uv, project, name)
    for requirement in (f"{name}<{newest}", name):
        pin(uv, project, requirement)
        own, peer = (Figures([(project, command)]) for command in commands)
    print(f"| {name} {newest} | {own.wall:.1f} | {peer.wall:.1f} | {own.wall / peer.wall:.2f} | {own.cpu:.1f} | {peer.cpu:.1f} |", flush=True)
    return float(own.wall / peer.wall)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.new_release", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("names", nargs="*", default=PACKAGES)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    options = parser.parse_args()
    print("| release | asaman, s | uv, s | ratio | processor time of asaman, s | of uv, s |\n| --- | ---: | ---: | ---: | ---: | ---: |")
    ratios = [compare(options.asaman.resolve(), options.folder.resolve(), name) for name in options.names]
    print(f"\nThe median ratio is {statistics.median(ratios):.2f}.")
    raise SystemExit(Figures.all_failed > 0)
