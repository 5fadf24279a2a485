#!/usr/bin/env python3
"""Measures `--hermetic`. It needs root, and prints tables for docs/reference/survey.md.

    hermetic.py systems FOLDER    builds hermetic.txt from one lock, here and on a bare Debian 13, and uses each wheel
    hermetic.py python FOLDER     syncs hermetic.txt for --python, and uses each wheel in that Python of conda-forge
    hermetic.py survey FOLDER     builds each entry of hermetic-fresh.toml with no setting, and runs its job in a bare Debian 12
    hermetic.py known FOLDER      the same for hermetic-known.toml; this takes more than an hour
    hermetic.py cost FOLDER       times a first build and an update of four small releases, beside uv

FOLDER keeps what was built, so you can stop at any time.
"""

import argparse
import hashlib
import json
import os
import re
import socket
import subprocess
import tempfile
import zipfile
from collections.abc import Sequence
from functools import partial
from pathlib import Path

import tomllib
from measure import Figures, in_turn, table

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


def use(wheels: Path, folder: Path, python: str | Path = "/usr/bin/python3") -> None:
    """Installs the wheels in a new environment, beside a PostgreSQL with TLS."""
    run(python, "-m", "venv", "--clear", folder / "env")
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
            print(run(folder / "env/bin/python", HERE / "hermetic_uses.py", port, data / "server.crt"), end="")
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


def other_python(asaman: Path, folder: Path, version: str) -> None:
    own, prefix = project(folder / version, (HERE / "hermetic.txt").read_text()), folder / f"python{version}"
    if not prefix.exists():
        name = "python-freethreading" if version.endswith("t") else "python"
        run("micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", f"{name}={version.rstrip('t')}")
    print(run(asaman, "sync", "--no-install", "--python", version, "--no-hash", cwd=own), end="")
    use(own / "wheels", own, prefix / "bin/python")
    print("Every package does its work.")


def bare_debian(folder: Path, packages: list[str]) -> Path:
    root = folder / "-".join(["debian", *packages])
    if not root.exists():
        run(HERE.parent / "tools/make-root.sh", folder / "root.tar", "python3", "libstdc++6", "ca-certificates", *packages)
        root.mkdir()
        run("tar", "-xf", folder / "root.tar", "-C", root)
    return root


def survey(asaman: Path, folder: Path, sample: str, only: str) -> None:
    """The dependencies of an entry are published wheels."""
    uv = next(HERE.parent.glob(".tools/uv-*/uv"))
    print("| releases | build | load test | job |\n| --- | --- | --- | --- |")
    for releases, entry in tomllib.loads((HERE / f"hermetic-{sample}.toml").read_text()).items():
        if not re.search(only, releases):
            continue
        others = entry.get("published", [])
        own = project(folder / releases, "\n".join([*releases.split(), *others]))
        if not (own / "result.json").exists():
            options = [f"--only-binary={release.partition('=')[0]}" for release in others]
            log = run(asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", "--json", "result.json", *options, cwd=own, check=False)
            (own / "log").write_text(log)
        wheel = json.loads((own / "result.json").read_text())["wheels"][0]
        load = " ".join(wheel.get("load", {}).get(key, "") for key in ("status", "reason")).strip()
        if wheel["result"] == "failed":
            print(f"| {releases} | {wheel['problem'][0]} | {load} | |", flush=True)
            continue
        run(uv, "pip", "install", "--python", "/usr/bin/python3", "--reinstall", "--no-deps", "--target", own / "site", *own.glob("wheels/*.whl"))
        root = ("--ro-bind", bare_debian(folder, entry.get("debian", [])), "/", "--ro-bind", own / "site", "/opt")
        box = "--unshare-all --as-pid-1 --clearenv --dev /dev --proc /proc --tmpfs /tmp --chdir /tmp".split()
        box += "--setenv HOME /tmp --setenv PYTHONPATH /opt".split()
        printed = run("bwrap", *root, *box, *entry.get("mounts", []), "/usr/bin/python3", "-c", entry["job"] + "\nprint('works')", check=False)
        print(f"| {releases} | built | {load} | {(printed.splitlines() or ['crashes'])[-1]} |", flush=True)


def cost(asaman: Path, folder: Path) -> None:
    own = folder / "cost"
    ours = [asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", "--cache-dir", "cache"]
    peer = [next(asaman.parent.glob(".tools/uv-*/uv")), "pip", "install", "--native-tls", "--no-binary", ":all:", "-r", "requirements.txt",
            "--python", "/usr/bin/python3", "--target", "target", "--cache-dir", "uv"]

    def measure(words: Sequence[object], requirements: str, removed: str, _run: int) -> Figures:
        run("rm", "-rf", *removed.split(), cwd=project(own, requirements))
        os.sync()
        figures = Figures([(own, words)])
        if "cache" in removed:
            files = {(facts := path.lstat()).st_ino: facts.st_size for path in (own / "cache").rglob("*") if path.is_file()}
            print(f"the cache has {sum(files.values()) / 1e6:.0f} MB in {len(files)} files")
        return figures

    updated = SMALL.replace("2.9.13", "2.9.11")
    first = {"uv, empty cache": partial(measure, peer, SMALL, "uv target"),
             "no lock, empty cache": partial(measure, ours, SMALL, "cache wheels requirements.build.toml verified-requirements.txt"),
             "a lock, empty cache": partial(measure, ours, SMALL, "cache wheels")}
    later = {"uv, another psycopg2": partial(measure, peer, updated, ""),
             "tools in the cache, another psycopg2": partial(measure, [asaman, "sync", "--no-install", *ours[2:]], updated, "")}
    measured = in_turn(3, first | later)
    for rows in (first, later):
        print(table({name: measured[name] for name in rows}, next(iter(rows))))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=("systems", "python", "survey", "known", "cost"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    parser.add_argument("--python", default="3.14")
    parser.add_argument("--only", default="", help="a pattern for the entries of a survey")
    options = parser.parse_args()
    places = options.asaman.resolve(), options.folder.resolve()
    if options.part in ("survey", "known"):
        survey(*places, options.part.replace("survey", "fresh"), options.only)
    elif options.part == "python":
        other_python(*places, options.python)
    else:
        (systems if options.part == "systems" else cost)(*places)
