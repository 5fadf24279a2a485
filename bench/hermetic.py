#!/usr/bin/env python3
"""Measures `--hermetic`. It needs root, and prints tables for docs/survey.md.

    hermetic.py systems FOLDER    builds hermetic.txt from one lock, here and on a bare Debian 13, and uses each wheel
    hermetic.py survey FOLDER     builds each release of hermetic-fresh.txt with no setting
    hermetic.py cost FOLDER       times a first and a second run for four small releases, beside uv

FOLDER keeps what was built, so you can stop at any time.
"""

import argparse
import hashlib
import os
import re
import socket
import subprocess
import tempfile
import time
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
SMALL = "cffi==2.1.1\nmarkupsafe==3.0.4\npsycopg2==2.9.13\npycparser==3.12\n"


def run(*words: str | Path, cwd: Path | None = None, check: bool = True) -> str:
    ended = subprocess.run(words, cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if check and ended.returncode:
        raise SystemExit(ended.stdout)
    return ended.stdout


def project(folder: Path, requirements: str) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "requirements.txt").write_text(requirements)
    return folder


def modules(wheel: Path) -> set[str]:
    """The extension modules, without the tags and hashes in their names."""
    with zipfile.ZipFile(wheel) as archive:
        names = [name for name in archive.namelist() if name.endswith(".so") and ".libs/" not in name]
    return {re.sub(r"[0-9a-f]{20}__mypyc", "mypyc", name.partition(".")[0]) for name in names}


def lacking(wheel: Path, folder: Path) -> str:
    """The modules that only the published wheel has."""
    name, version = wheel.name.split("-")[:2]
    run("python3", "-m", "pip", "download", "--no-deps", "--only-binary", ":all:", "-d", folder / name, f"{name}=={version}", check=False)
    published = list((folder / name).glob("*.whl"))
    return ", ".join(sorted(modules(published[0]) - modules(wheel))) or "none" if published else "no published wheel for Linux"


def use(wheels: Path, folder: Path) -> None:
    """Installs the wheels in Debian's Python, beside a PostgreSQL with TLS."""
    run("/usr/bin/python3", "-m", "venv", "--clear", folder / "env")
    run(folder / "env/bin/pip", "install", "--no-index", *wheels.glob("*.whl"))
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    nobody = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
    with tempfile.TemporaryDirectory() as name, socket.create_server(("127.0.0.1", 0)) as free:
        data, port = Path(name), str(free.getsockname()[1])
        free.close()
        os.chown(data, 65534, 65534)
        run(*nobody, programs / "initdb", "-U", "postgres", data, cwd=data)
        run(*nobody, *"openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=localhost -keyout server.key -out server.crt".split(), cwd=data)
        run(*nobody, programs / "pg_ctl", "-D", data, "-l", "log", "-w", "-o", f"-l -h 127.0.0.1 -p {port} -k {data}", "start", cwd=data)
        try:
            run(folder / "env/bin/python", HERE / "hermetic_uses.py", port, data / "server.crt")
        finally:
            run(*nobody, programs / "pg_ctl", "-D", data, "stop", cwd=data)


def systems(asaman: Path, folder: Path) -> None:
    here, there = (project(folder / name, (HERE / "hermetic.txt").read_text()) for name in ("here", "there"))
    run(asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", cwd=here)
    use(here / "wheels", folder)
    (there / "requirements.build.toml").write_bytes((here / "requirements.build.toml").read_bytes())
    run(asaman.parent / "tools/bare-debian.sh", folder / "debian", there, "build", "--no-hash")
    print("Every package does its work.\n\n| wheel | on both systems | modules that it lacks |\n| --- | --- | --- |")
    for wheel in sorted(here.glob("wheels/*.whl")):
        hashes = {hashlib.sha256((side / "wheels" / wheel.name).read_bytes()).hexdigest()[:12] for side in (here, there)}
        print(f"| {wheel.name} | {' and '.join(hashes)} | {lacking(wheel, folder / 'published')} |")


def survey(asaman: Path, folder: Path) -> None:
    print("| release | result | modules that it lacks |\n| --- | --- | --- |")
    for release in re.findall(r"(?m)^\w\S+", (HERE / "hermetic-fresh.txt").read_text()):
        own = project(folder / release, release)
        if not (own / "log").exists():
            (own / "log").write_text(run(asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", cwd=own, check=False))
        for wheel in own.glob("wheels/*.whl"):
            print(f"| {release} | {wheel.stem.split('-')[-1]} | {lacking(wheel, folder / 'published')} |", flush=True)
        for error in re.findall(r"(?m)^error: .*", (own / "log").read_text())[:1]:
            print(f"| {release} | {error} | |", flush=True)


def cost(asaman: Path, folder: Path) -> None:
    own = project(folder / "cost", SMALL)
    uv = next(asaman.parent.glob(".tools/uv-*/uv"))
    print("| run | seconds | MB from conda-forge |\n| --- | --- | --- |")
    with tempfile.TemporaryDirectory(dir=folder) as cache:
        ours = (asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", "--cache-dir", f"{cache}/asaman")
        places = ("--python", "/usr/bin/python3", "--target", f"{cache}/target", "--cache-dir", f"{cache}/uv")
        peer = (uv, "pip", "install", "--native-tls", "--no-binary", ":all:", "-r", "requirements.txt", *places)
        for name, words in (("first", ours), ("second", ours), ("uv, with this machine's compiler", peer)):
            began = time.monotonic()
            downloads = re.findall(r"conda-forge \((\d+) MB\)", run(*words, cwd=own))
            print(f"| {name} | {time.monotonic() - began:.1f} | {sum(map(int, downloads))} |", flush=True)


if __name__ == "__main__":
    parts = {"systems": systems, "survey": survey, "cost": cost}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=parts)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    options = parser.parse_args()
    parts[options.part](options.asaman.resolve(), options.folder.resolve())
