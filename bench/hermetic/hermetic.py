"""Tests and benchmarks `asaman build --hermetic`, and prints tables for bench/surveys.md. The script must run as root.

    python3 -m bench.hermetic.hermetic systems FOLDER
        Builds the releases in hermetic.txt on this machine and on a minimal Debian 13, with identical pinned build tools.
        Tests the wheels and compares their hashes.
    python3 -m bench.hermetic.hermetic python FOLDER
        Builds the releases in hermetic.txt for the Python version given by --python. Smoke-tests the wheels with conda-forge's Python.
    python3 -m bench.hermetic.hermetic survey FOLDER
        Builds each entry of hermetic-fresh.toml with default settings, and runs the entry's smoke test on a minimal Debian 12.
    python3 -m bench.hermetic.hermetic known FOLDER
        Works like `survey`, but reads hermetic-known.toml. This takes more than an hour.
    python3 -m bench.hermetic.hermetic cost FOLDER
        Times asaman and uv as they build four small packages for the first time, and again after one package changes its version.

The script saves the built wheels in FOLDER, so an interrupted run resumes where it stopped.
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

from bench.measure import Figures, in_turn, table

SCRIPT_DIR = Path(__file__).resolve().parent
CHECKOUT = Path(__file__).resolve().parents[2]
SMALL_NATIVE_REQUIREMENTS = "cffi==2.1.1\nmarkupsafe==3.0.4\npsycopg2==2.9.13\npycparser==3.12\n"


def run_command(*command: str | Path, cwd: Path | None = None, check: bool = True) -> str:
    """Runs a command, and returns its combined stdout and stderr. If `check` is true and the command fails, prints the output and exits."""
    process = subprocess.run(command, cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if check and process.returncode:
        raise SystemExit(process.stdout)
    return process.stdout


def create_dir_with_requirements_txt(folder: Path, requirements: str) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "requirements.txt").write_text(requirements)
    return folder


def list_extension_modules_in_wheel(wheel: Path) -> set[str]:
    """Returns the names of the wheel's extension modules, in a form that is comparable between builds.

    The names omit ABI tags. They also omit the hash that the mypyc compiler puts into a module's name.
    """
    with zipfile.ZipFile(wheel) as archive:
        names = [name for name in archive.namelist() if name.endswith(".so") and ".libs/" not in name]
    return {re.sub(r"[0-9a-f]{20}__mypyc", "mypyc", name.partition(".")[0]) for name in names}


def format_modules_found_only_in_published_wheel(wheel: Path, folder: Path) -> str:
    """Downloads the published wheel of the same release as `wheel`. Returns a table cell that lists the extension modules that `wheel` lacks."""
    name, version = wheel.name.split("-")[:2]
    run_command("python3", "-m", "pip", "download", "--no-deps", "--only-binary", ":all:", "-d", folder / name, f"{name}=={version}", check=False)
    published_wheels = list((folder / name).glob("*.whl"))
    if not published_wheels:
        return "no published wheel for Linux"
    return ", ".join(sorted(list_extension_modules_in_wheel(published_wheels[0]) - list_extension_modules_in_wheel(wheel))) or "none"


def smoke_test_wheels(wheels: Path, folder: Path, python: str | Path = "/usr/bin/python3") -> None:
    """Installs the wheels in a new virtual environment, and runs their smoke tests.

    The function also starts a PostgreSQL server with TLS, because the psycopg2 test connects to one.
    """
    run_command(python, "-m", "venv", "--clear", folder / "env")
    run_command(folder / "env/bin/pip", "install", "--no-index", *wheels.glob("*.whl"))
    postgres_bin = max(Path("/usr/lib/postgresql").glob("*/bin"))
    as_nobody = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
    with tempfile.TemporaryDirectory() as temporary, socket.create_server(("127.0.0.1", 0)) as port_probe:
        data_dir, port = Path(temporary), str(port_probe.getsockname()[1])
        port_probe.close()
        os.chown(data_dir, 65534, 65534)
        run_command(*as_nobody, postgres_bin / "initdb", "-U", "postgres", data_dir, cwd=data_dir)
        certificate_command = "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=localhost -keyout server.key -out server.crt".split()
        run_command(*as_nobody, *certificate_command, cwd=data_dir)
        server_options = f"-l -h 127.0.0.1 -p {port} -k {data_dir}"
        run_command(*as_nobody, postgres_bin / "pg_ctl", "-D", data_dir, "-l", "log", "-w", "-o", server_options, "start", cwd=data_dir)
        try:
            print(run_command(folder / "env/bin/python", SCRIPT_DIR / "hermetic_uses.py", port, data_dir / "server.crt"), end="")
        finally:
            run_command(*as_nobody, postgres_bin / "pg_ctl", "-D", data_dir, "stop", cwd=data_dir)


def compare_wheels_built_on_host_and_minimal_debian(asaman: Path, folder: Path) -> None:
    """Builds the releases in hermetic.txt on this machine and on a minimal Debian 13, and prints the hashes of the wheels from both."""
    local_project, debian_project = (
        create_dir_with_requirements_txt(folder / name, (SCRIPT_DIR / "hermetic.txt").read_text()) for name in ("here", "there")
    )
    run_command(asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", cwd=local_project)
    smoke_test_wheels(local_project / "wheels", folder)
    (debian_project / "requirements.build.toml").write_bytes((local_project / "requirements.build.toml").read_bytes())
    run_command(asaman.parent / "tools/tests/bare-debian.sh", folder / "debian", debian_project, "build", "--no-hash")
    print("Every package does its work.\n\n| wheel | on both systems | modules that it lacks |\n| --- | --- | --- |")
    for wheel in sorted(local_project.glob("wheels/*.whl")):
        hashes = {hashlib.sha256((directory / "wheels" / wheel.name).read_bytes()).hexdigest()[:12] for directory in (local_project, debian_project)}
        print(f"| {wheel.name} | {' and '.join(hashes)} | {format_modules_found_only_in_published_wheel(wheel, folder / 'published')} |")


def build_and_test_wheels_for_python_version(asaman: Path, folder: Path, version: str) -> None:
    project_dir, prefix = create_dir_with_requirements_txt(folder / version, (SCRIPT_DIR / "hermetic.txt").read_text()), folder / f"python{version}"
    if not prefix.exists():
        name = "python-freethreading" if version.endswith("t") else "python"
        run_command("micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", f"{name}={version.rstrip('t')}")
    print(run_command(asaman, "sync", "--no-install", "--python", version, "--no-hash", cwd=project_dir), end="")
    smoke_test_wheels(project_dir / "wheels", project_dir, prefix / "bin/python")
    print("Every package does its work.")


def create_minimal_debian_root_filesystem(folder: Path, packages: list[str]) -> Path:
    """Returns a Debian root file system that has Python and the given Debian packages. Reuses the directory if it already exists."""
    root = folder / "-".join(["debian", *packages])
    if not root.exists():
        run_command(CHECKOUT / "tools/make-root.sh", folder / "root.tar", "python3", "libstdc++6", "ca-certificates", *packages)
        root.mkdir()
        run_command("tar", "-xf", folder / "root.tar", "-C", root)
    return root


def build_and_smoke_test_packages_listed_in_toml(asaman: Path, folder: Path, sample: str, name_pattern: str) -> None:
    """Builds and smoke-tests the packages in the file hermetic-<sample>.toml, and prints a table of the results.

    Each entry of that file lists some pinned packages to build, and a smoke test. Their dependencies come from published wheels.
    The smoke test runs on a minimal Debian.
    """
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
    print("| releases | build | load test | job |\n| --- | --- | --- | --- |")
    for releases, entry in tomllib.loads((SCRIPT_DIR / f"hermetic-{sample}.toml").read_text()).items():
        if not re.search(name_pattern, releases):
            continue
        dependencies = entry.get("published", [])
        project_dir = create_dir_with_requirements_txt(folder / releases, "\n".join([*releases.split(), *dependencies]))
        if not (project_dir / "result.json").exists():
            options = [f"--only-binary={release.partition('=')[0]}" for release in dependencies]
            log = run_command(
                asaman, "build", "--hermetic", "--python", "3.11", "--no-hash", "--json", "result.json", *options, cwd=project_dir, check=False
            )
            (project_dir / "log").write_text(log)
        wheel = json.loads((project_dir / "result.json").read_text())["wheels"][0]
        load_test = " ".join(wheel.get("load", {}).get(key, "") for key in ("status", "reason")).strip()
        if wheel["result"] == "failed":
            print(f"| {releases} | {wheel['problem'][0]} | {load_test} | |", flush=True)
            continue
        built_wheels = project_dir.glob("wheels/*.whl")
        run_command(uv, "pip", "install", "--python", "/usr/bin/python3", "--reinstall", "--no-deps", "--target", project_dir / "site", *built_wheels)
        root_mounts = (
            "--ro-bind",
            create_minimal_debian_root_filesystem(folder, entry.get("debian", [])),
            "/",
            "--ro-bind",
            project_dir / "site",
            "/opt",
        )
        sandbox_options = "--unshare-all --as-pid-1 --clearenv --dev /dev --proc /proc --tmpfs /tmp --chdir /tmp".split()
        sandbox_options += "--setenv HOME /tmp --setenv PYTHONPATH /opt".split()
        smoke_test = entry["job"] + "\nprint('works')"
        output = run_command("bwrap", *root_mounts, *sandbox_options, *entry.get("mounts", []), "/usr/bin/python3", "-c", smoke_test, check=False)
        print(f"| {releases} | built | {load_test} | {(output.splitlines() or ['crashes'])[-1]} |", flush=True)


def compare_asaman_and_uv_build_speed(asaman: Path, folder: Path) -> None:
    """Times asaman and uv as they build four small packages for the first time."""
    project_dir = folder / "cost"
    asaman_build = [asaman, "build", "--hermetic", "--python", "3.15", "--no-hash", "--cache-dir", "cache"]
    uv_install = [next(asaman.parent.glob(".tools/uv-*/uv")), "pip", "install", "--system-certs", "--no-binary", ":all:", "-r", "requirements.txt",
                  "--python", "3.15", "--target", "target", "--cache-dir", "uv"]

    def delete_paths_then_time_command(command: Sequence[object], requirements: str, paths_to_delete: str, _run: int) -> Figures:
        run_command("rm", "-rf", *paths_to_delete.split(), cwd=create_dir_with_requirements_txt(project_dir, requirements))
        os.sync()
        figures = Figures([(project_dir, command)])
        if "cache" in paths_to_delete:
            size_by_inode = {(stat := path.lstat()).st_ino: stat.st_size for path in (project_dir / "cache").rglob("*") if path.is_file()}
            print(f"the cache has {sum(size_by_inode.values()) / 1e6:.0f} MB in {len(size_by_inode)} files")
        return figures

    cache_and_outputs = "cache wheels requirements.build.toml verified-requirements.txt"
    first_builds = {
        "uv, empty cache": partial(delete_paths_then_time_command, uv_install, SMALL_NATIVE_REQUIREMENTS, "uv target"),
        "no lock, empty cache": partial(delete_paths_then_time_command, asaman_build, SMALL_NATIVE_REQUIREMENTS, cache_and_outputs),
        "a lock, empty cache": partial(delete_paths_then_time_command, asaman_build, SMALL_NATIVE_REQUIREMENTS, "cache wheels"),
    }
    print(table(in_turn(3, first_builds), "uv, empty cache"))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.hermetic.hermetic", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("part", choices=("systems", "python", "survey", "known", "cost"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--python", default="3.15")
    parser.add_argument("--only", default="", help="a pattern for the entries of a survey")
    options = parser.parse_args()
    paths = options.asaman.resolve(), options.folder.resolve()
    if options.part in ("survey", "known"):
        build_and_smoke_test_packages_listed_in_toml(*paths, options.part.replace("survey", "fresh"), options.only)
    elif options.part == "python":
        build_and_test_wheels_for_python_version(*paths, options.python)
    else:
        (compare_wheels_built_on_host_and_minimal_debian if options.part == "systems" else compare_asaman_and_uv_build_speed)(*paths)
