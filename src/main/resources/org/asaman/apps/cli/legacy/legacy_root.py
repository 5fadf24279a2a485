"""`asaman root`: runs mmdebstrap, and keeps NAME.debs and NAME.packages.json beside NAME.tar."""

from __future__ import annotations

import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

EPOCH = 1309379017
USUAL = """build-essential libffi-dev libjpeg-dev libpq-dev libssl-dev libxml2-dev libxslt1-dev
libyaml-dev libzmq3-dev pkg-config python3 python3-dev python3-pip python3-venv zlib1g-dev"""


def ask(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True).strip()


def digest(file: Path) -> dict[str, Any]:
    sha256 = hashlib.sha256()
    with file.open("rb") as stream:
        while block := stream.read(1 << 20):
            sha256.update(block)
    return {"sha256": sha256.hexdigest(), "size": file.stat().st_size}


def describe(deb: Path) -> dict[str, Any]:
    name, version, machine = ask("dpkg-deb", "-W", "--showformat=${Package} ${Version} ${Architecture}", deb).split()
    return {"name": name, "version": version, "architecture": machine, "filename": deb.name, **digest(deb)}


def beside(path: Path, old: str, new: str) -> Path:
    return path.with_name((path.stem if path.suffix == old else path.name) + new)


def mirrors(suite: str) -> str:
    """The sources that this machine's apt has for the suite, if any."""
    form = "deb $(REPO_URI) $(RELEASE) $(COMPONENT)"
    lines = ask("apt-get", "indextargets", "--format", form, "Origin: Debian", "Created-By: Packages").splitlines()
    return "".join(f"{line}\n" for line in sorted(set(lines)) if line.split()[2].split("-")[0] == suite)


def repository(suite: str, debs: Path, packages: list[dict[str, Any]], pool: Path) -> str:
    """Copies the kept files into the pool, checks them, and returns the pool as a source for apt."""
    with (pool / "Packages").open("w") as index:
        for package in packages:
            name = Path(package["filename"]).name
            found = digest(shutil.copyfile(debs / name, pool / name))
            if found["sha256"] != package["sha256"]:
                sys.exit(f"error: {debs / name} does not match its recorded hash, so restore the original file")
            print(ask("dpkg-deb", "-f", pool / name), file=index)
            print(f"Filename: ./{name}\nSize: {found['size']}\nSHA256: {found['sha256']}\n", file=index)
    # mmdebstrap looks for the essential packages by the name of the suite.
    listed = "SHA256:\n {sha256} {size} Packages\n".format(**digest(pool / "Packages"))
    (pool / "Release").write_text(f"Suite: {suite}\nDate: Sat, 01 Jan 2000 00:00:00 UTC\n{listed}")
    return f"deb [trusted=yes] copy://{pool} ./\n"


def install(suite: str, names: list[str], sources: str, epoch: int, work: Path) -> None:
    """Leaves root.tar and the folder debs in the work folder."""
    (work / "debs").mkdir()
    # In a namespace of their own, its mounts end with it.
    command = ["unshare", "--mount", "--"] if os.getuid() == 0 else []
    command += ["mmdebstrap", "--variant=essential", "--dpkgopt=force-unsafe-io", "--skip=essential/unlink"]
    command += [f"--include={name}" for name in names]
    if "usr-is-merged" in names:  # it refuses to install otherwise
        command += ['--setup-hook=cd "$1" && for d in bin lib lib32 lib64 libx32 sbin; do mkdir -p usr/$d; ln -s usr/$d; done']
    command += [
        f"--customize-hook=sync-out /var/cache/apt/archives {shlex.quote(str(work / 'debs'))}",
        '--customize-hook=cd "$1" && rm -f etc/hostname etc/resolv.conf etc/apt/sources.list var/lib/apt/extended_states',
        suite,
        str(work / "root.tar"),
    ]
    environment = {**os.environ, "SOURCE_DATE_EPOCH": str(epoch)}
    subprocess.run(command + (["-"] if sources else []), input=sources, text=True, env=environment, check=True)
    for file in (work / "debs").iterdir():
        if file.is_dir():
            file.rmdir()
        elif file.suffix != ".deb":
            file.unlink()


def main(suite: str, output: str, include: str, minimal: str, debs: str, epoch: str) -> None:
    if not shutil.which("mmdebstrap"):
        sys.exit("error: mmdebstrap not found (install it with `apt-get install mmdebstrap`)")
    os.umask(0o022)
    tar = Path(output).absolute()
    kept = json.loads(beside(Path(debs).absolute(), ".debs", ".packages.json").read_text()) if debs else {}
    if debs and kept["suite"] != suite:
        raise ValueError(f"{debs} is for {kept['suite']}")
    time = int(epoch or kept.get("source-date-epoch", EPOCH))
    with tempfile.TemporaryDirectory(dir=tar.parent, prefix=".root-") as folder, tempfile.TemporaryDirectory() as pool:
        work = Path(folder)
        if debs:
            os.chmod(pool, 0o755)  # apt reads it as another user
            names = [package["name"] for package in kept["packages"]]
            install(suite, names, repository(suite, Path(debs), kept["packages"], Path(pool)), time, work)
        else:
            rust = "cargo-web rustc-web" if suite == "bookworm" else "cargo rustc"
            install(suite, (include if minimal else f"{include} {USUAL} {rust}").split(), mirrors(suite), time, work)
        made = {
            "schema": "asaman/root/1",
            "distribution": "debian",
            "suite": suite,
            "architecture": ask("dpkg", "--print-architecture"),
            "source-date-epoch": time,
            **digest(work / "root.tar"),
            "packages": [describe(deb) for deb in sorted((work / "debs").iterdir())],
        }
        (work / "root.tar").replace(tar)
        if not debs:
            place = beside(tar, ".tar", ".debs")
            if place.exists():
                place.rename(work / "earlier")
            (work / "debs").rename(place)
            (work / "list").write_text(json.dumps(made, indent=2) + "\n")
            (work / "list").replace(beside(tar, ".tar", ".packages.json"))
    print(f"{output}: {len(made['packages'])} packages, {made['size'] / 1e6:.1f} MB, sha256 {made['sha256']}")
    if debs and time == kept["source-date-epoch"] and made["sha256"] != kept["sha256"]:
        sys.exit(f"warning: these packages produced sha256 {kept['sha256']} before\n  cause: mmdebstrap, apt or asaman has changed")


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except subprocess.CalledProcessError:
        sys.exit("error: failed to create the root file system (see the output above)")
    except (OSError, ValueError, KeyError, TypeError) as error:
        print(f"error: failed to create the root file system with the given `--output` and `--debs`\n  cause: {error}", file=sys.stderr)
        sys.exit(2)
