"""Implements the command `asaman root`, which creates a Debian root file system with mmdebstrap.

The script writes the file system to NAME.tar. It also saves the downloaded packages in the directory NAME.debs, and lists them in NAME.packages.json.
"""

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

DEFAULT_SOURCE_DATE_EPOCH = 1309379017
DEFAULT_PACKAGES = """build-essential libffi-dev libjpeg-dev libpq-dev libssl-dev libxml2-dev libxslt1-dev
libyaml-dev libzmq3-dev pkg-config python3 python3-dev python3-pip python3-venv zlib1g-dev"""


def read_command_output(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True).strip()


def compute_file_hash_and_size(file: Path) -> dict[str, Any]:
    sha256 = hashlib.sha256()
    with file.open("rb") as stream:
        while block := stream.read(1 << 20):
            sha256.update(block)
    return {"sha256": sha256.hexdigest(), "size": file.stat().st_size}


def read_deb_metadata(deb: Path) -> dict[str, Any]:
    name, version, architecture = read_command_output("dpkg-deb", "-W", "--showformat=${Package} ${Version} ${Architecture}", deb).split()
    return {"name": name, "version": version, "architecture": architecture, "filename": deb.name, **compute_file_hash_and_size(deb)}


def replace_or_append_file_extension(path: Path, old_suffix: str, new_suffix: str) -> Path:
    return path.with_name((path.stem if path.suffix == old_suffix else path.name) + new_suffix)


def read_host_apt_sources(suite: str) -> str:
    """Returns this machine's apt source lines for a Debian release (`suite`), such as bookworm. Returns "" if there are none."""
    line_format = "deb $(REPO_URI) $(RELEASE) $(COMPONENT)"
    lines = read_command_output("apt-get", "indextargets", "--format", line_format, "Origin: Debian", "Created-By: Packages").splitlines()
    return "".join(f"{line}\n" for line in sorted(set(lines)) if line.split()[2].split("-")[0] == suite)


def create_local_apt_repository(suite: str, debs_dir: Path, packages: list[dict[str, Any]], repository_dir: Path) -> str:
    """Copies previously saved .deb files into `repository_dir`, and verifies their hashes. Returns the apt source line for that directory."""
    with (repository_dir / "Packages").open("w") as index:
        for package in packages:
            name = Path(package["filename"]).name
            actual_digest = compute_file_hash_and_size(shutil.copyfile(debs_dir / name, repository_dir / name))
            if actual_digest["sha256"] != package["sha256"]:
                sys.exit(f"error: {debs_dir / name} does not match its recorded hash, so restore the original file")
            print(read_command_output("dpkg-deb", "-f", repository_dir / name), file=index)
            print(f"Filename: ./{name}\nSize: {actual_digest['size']}\nSHA256: {actual_digest['sha256']}\n", file=index)
    checksums = "SHA256:\n {sha256} {size} Packages\n".format(**compute_file_hash_and_size(repository_dir / "Packages"))
    # The Release file must state the Debian suite, such as bookworm, because mmdebstrap uses it to find the essential packages.
    (repository_dir / "Release").write_text(f"Suite: {suite}\nDate: Sat, 01 Jan 2000 00:00:00 UTC\n{checksums}")
    return f"deb [trusted=yes] copy://{repository_dir} ./\n"


def create_debian_rootfs_with_mmdebstrap(suite: str, package_names: list[str], apt_sources: str, source_date_epoch: int, work_dir: Path) -> None:
    """Creates the root file system as `work_dir/root.tar`, and saves the installed .deb files in `work_dir/debs`."""
    (work_dir / "debs").mkdir()
    # As root, run mmdebstrap in its own mount namespace, so that its mounts disappear when it exits.
    command = ["unshare", "--mount", "--"] if os.getuid() == 0 else []
    command += ["mmdebstrap", "--variant=essential", "--dpkgopt=force-unsafe-io", "--skip=essential/unlink"]
    command += [f"--include={name}" for name in package_names]
    if "usr-is-merged" in package_names:  # This package refuses to install unless /bin, /lib and /sbin are symlinks into /usr.
        command += ['--setup-hook=cd "$1" && for d in bin lib lib32 lib64 libx32 sbin; do mkdir -p usr/$d; ln -s usr/$d; done']
    command += [
        f"--customize-hook=sync-out /var/cache/apt/archives {shlex.quote(str(work_dir / 'debs'))}",
        '--customize-hook=cd "$1" && rm -f etc/hostname etc/resolv.conf etc/apt/sources.list var/lib/apt/extended_states',
        suite,
        str(work_dir / "root.tar"),
    ]
    environment = {**os.environ, "SOURCE_DATE_EPOCH": str(source_date_epoch)}
    subprocess.run(command + (["-"] if apt_sources else []), input=apt_sources, text=True, env=environment, check=True)
    for file in (work_dir / "debs").iterdir():
        if file.is_dir():
            file.rmdir()
        elif file.suffix != ".deb":
            file.unlink()


def main(suite: str, output: str, extra_packages: str, minimal: str, debs_dir: str, epoch_option: str) -> None:
    if not shutil.which("mmdebstrap"):
        sys.exit("error: mmdebstrap not found (install it with `apt-get install mmdebstrap`)")
    os.umask(0o022)
    tar_path = Path(output).absolute()
    saved_manifest = (
        json.loads(replace_or_append_file_extension(Path(debs_dir).absolute(), ".debs", ".packages.json").read_text()) if debs_dir else {}
    )
    if debs_dir and saved_manifest["suite"] != suite:
        raise ValueError(f"{debs_dir} is for {saved_manifest['suite']}")
    source_date_epoch = int(epoch_option or saved_manifest.get("source-date-epoch", DEFAULT_SOURCE_DATE_EPOCH))
    with tempfile.TemporaryDirectory(dir=tar_path.parent, prefix=".root-") as temp_dir, tempfile.TemporaryDirectory() as repository_dir:
        work_dir = Path(temp_dir)
        if debs_dir:
            os.chmod(repository_dir, 0o755)  # Make the directory readable by all users, because apt reads it as an unprivileged user.
            package_names = [package["name"] for package in saved_manifest["packages"]]
            create_debian_rootfs_with_mmdebstrap(
                suite,
                package_names,
                create_local_apt_repository(suite, Path(debs_dir), saved_manifest["packages"], Path(repository_dir)),
                source_date_epoch,
                work_dir,
            )
        else:
            rust_packages = "cargo-web rustc-web" if suite == "bookworm" else "cargo rustc"
            create_debian_rootfs_with_mmdebstrap(
                suite,
                (extra_packages if minimal else f"{extra_packages} {DEFAULT_PACKAGES} {rust_packages}").split(),
                read_host_apt_sources(suite),
                source_date_epoch,
                work_dir,
            )
        manifest = {
            "schema": "asaman/root/1",
            "distribution": "debian",
            "suite": suite,
            "architecture": read_command_output("dpkg", "--print-architecture"),
            "source-date-epoch": source_date_epoch,
            **compute_file_hash_and_size(work_dir / "root.tar"),
            "packages": [read_deb_metadata(deb) for deb in sorted((work_dir / "debs").iterdir())],
        }
        (work_dir / "root.tar").replace(tar_path)
        if not debs_dir:
            output_debs_dir = replace_or_append_file_extension(tar_path, ".tar", ".debs")
            if output_debs_dir.exists():
                output_debs_dir.rename(work_dir / "earlier")
            (work_dir / "debs").rename(output_debs_dir)
            (work_dir / "list").write_text(json.dumps(manifest, indent=2) + "\n")
            (work_dir / "list").replace(replace_or_append_file_extension(tar_path, ".tar", ".packages.json"))
    print(f"{output}: {len(manifest['packages'])} packages, {manifest['size'] / 1e6:.1f} MB, sha256 {manifest['sha256']}")
    if debs_dir and source_date_epoch == saved_manifest["source-date-epoch"] and manifest["sha256"] != saved_manifest["sha256"]:
        sys.exit(f"warning: these packages produced sha256 {saved_manifest['sha256']} before\n  cause: mmdebstrap, apt or asaman has changed")


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except subprocess.CalledProcessError:
        sys.exit("error: failed to create the root file system (see the output above)")
    except (OSError, ValueError, KeyError, TypeError) as error:
        print(f"error: failed to create the root file system with the given `--output` and `--debs`\n  cause: {error}", file=sys.stderr)
        sys.exit(2)
