"""Records the sample files in src/test/released/NAME by running the released asaman in the directory CHECKOUT.

Usage, in src/e2e: python3 -m released.record CHECKOUT NAME
"""

import contextlib
import json
import os
import re
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path

from harness.crates import Registry
from harness.index import Index
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel, pack_wheel
from harness.project import Project, wait_for
from harness.scripted import scripted_sdist
from released.releases import (
    REGISTRY_PLACEHOLDER,
    SAMPLES,
    collect_build_and_verify_reports,
    collect_comparison_reports,
    prepare_inputs,
    run_server,
    serve_directory,
    serve_synced_packages,
    serve_tiny_package,
    use_crate_registry,
    verify_tampered_wheel,
)

SERVER_ROUTES = """/ /search?q=ti /project/tiny /wheel/SHA /badge/tiny /feed.atom /metrics /health /simple/ /simple/tiny/
/files/tiny/WHEEL /evidence/ /openapi.json /api/state /api/queue /api/wheels /api/wheels?result=match
/api/wheels/SHA /api/projects /api/projects/tiny /api/projects/nothing"""
STORED_FILES = """accepted.toml bundle.tar cache.tar.gz data.tar.gz evidence options.json public.pem recipes reports.json requirements.build.toml
routes.json sample-key.pem sample-token.txt verified-requirements.txt wheels"""
SYNCED_PYPROJECT = """[project]
name = "app"
version = "1"
requires-python = ">=3.11"
dependencies = ["web", "closed", "old; python_version < '3.12'"]
optional-dependencies = { db = ["driver"] }

[[tool.uv.index]]
url = "INDEX"
"""
PLATFORMS_PYPROJECT = """[project]
name = "app"
version = "1"
requires-python = ">=3.11"
dependencies = ["fast", "mixed"]

[dependency-groups]
dev = ["plain"]

[[tool.uv.index]]
url = "INDEX"

[tool.asaman]
wheels-from = ["WHEELHOUSE"]
"""
TAGGED_PYPROJECT = """[project]
name = "app"
version = "1"
requires-python = ">=3.11"
dependencies = ["fast", "plain"]

[tool.uv]
build-constraint-dependencies = ["wheel<1", "setuptools<100"]

[[tool.uv.index]]
url = "INDEX"

[tool.asaman]
build-tag = "auto"

[tool.asaman.packages.fast]
libraries = ["zlib", "yaml"]
system-libraries = ["libodbc", "libcups"]
"""
# This build backend has no build dependencies. It compiles NAME.c if that file exists, and otherwise packs NAME.py.
BUILD_BACKEND = r"""import base64, hashlib, os, pathlib, subprocess, sys, sysconfig, zipfile

def build_wheel(folder, *_, **__):
    module, tag = "NAME.py", "py3-none-any"
    if os.path.exists("NAME.c"):
        python = "cp" + sysconfig.get_config_var("py_version_nodot")
        abi = python + sys.abiflags
        module, tag = "NAME" + sysconfig.get_config_var("EXT_SUFFIX"), f"{python}-{abi}-{sysconfig.get_platform().replace('-', '_')}"
        subprocess.run(["cc", "-shared", "-fPIC", "-O2", "-I", sysconfig.get_path("include"), "NAME.c", "-o", module], check=True)
    info, name = "NAME-1.0.dist-info/", f"NAME-1.0-{tag}.whl"
    files = {module: pathlib.Path(module).read_bytes(), info + "METADATA": pathlib.Path("PKG-INFO").read_bytes()}
    files[info + "WHEEL"] = f"Wheel-Version: 1.0\nRoot-Is-Purelib: {str(module.endswith('.py')).lower()}\nTag: {tag}\n".encode()
    sums = {path: base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=") for path, content in files.items()}
    files[info + "RECORD"] = "".join(f"{path},sha256={sums[path]},{len(files[path])}\n" for path in sums) + info + "RECORD,,\n"
    with zipfile.ZipFile(os.path.join(folder, name), "w") as wheel:
        for path, content in files.items():
            wheel.writestr(zipfile.ZipInfo(path), content)
    return name
"""
C_EXTENSION = """#include <Python.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fast"};
PyMODINIT_FUNC PyInit_fast(void) { return PyModule_Create(&module); }
"""
PATCH_SETTINGS = """[packages.web]
patches = [{ path = "patches/fix.patch", fixes = ["CVE-2099-0001", "GHSA-2222-3333-4444"] }]
"""
SECURITY_PATCH = "--- a/web.py\n+++ b/web.py\n@@ -1 +1 @@\n-safe = False\n+safe = True\n"
# This build script writes the crates that Cargo would compile into the wheel, which is faster than compiling them.
LIST_CRATES = """import subprocess
MADE = sorted(" ".join(line.split()[:2]) for line in subprocess.check_output("cargo tree --prefix none".split(), text=True).splitlines()[1:])"""


def list_options(project):
    """Returns the options that each command's help lists. An option that takes a value ends with `=`."""
    options_by_command = {}
    for command in [*re.findall(r"(?m)^  ([a-z]+)  +[A-Z]", project.run("asaman --help")), "generate"]:
        help_text = project.run("asaman-generate --help-all" if command == "generate" else f"asaman {command} --help-all")
        options = re.findall(r"(?m)^ {2,6}(?:(-\w), )?(--[a-z-]+)(\[?[= ]\[?[A-Z<](?![a-z]+ ))?", help_text)
        if options := [option for option in options if option[1] not in ("--help", "--help-all", "--version")]:
            options_by_command[command] = " ".join(name + "=" * bool(value) for *names, value in options for name in names if name)
    return options_by_command


def pack_cache(project):
    """Packs asaman's cache into cache.tar.gz, without the entries that contain paths of the recording machine."""
    with tarfile.open(project / "cache.tar.gz", "w:gz") as archive:
        for file in sorted((project / "cache").rglob("*")):
            name = file.relative_to(project)
            portable = file.is_file() and not re.search(rb"(/|%2F)(tmp|usr|home|root|work|opt)\b", file.read_bytes())
            if len(name.parts) <= 3 or (name.parts[2] in ("ac", "cas") and portable):
                archive.add(file, name, recursive=False)


def hide_python_path(file):
    """Replaces the directory of the recording machine's Python in the `PATH` of a build record."""
    file.write_text(file.read_text().replace(f":{sys.base_prefix}/bin:", ":/opt/python/bin:", 1))


def record_tiny_package(project, target):
    """Records the lock, wheel, cache, reports, signing key and server data for the package `tiny`."""
    project.run("asaman lock requirements.txt; asaman bundle -r requirements.txt; asaman -r requirements.txt; asaman-generate requirements.txt")
    pack_cache(project)
    project.run("asaman key new sample-key.pem; asaman key show sample-key.pem --pem > public.pem")
    project.run("asaman serve --data data --new-token > sample-token.txt")
    with run_server(project, "-r", "requirements.txt") as send_request:
        wait_for(lambda: send_request("/api/wheels/SHA")["answer"].startswith("200"))
        routes = {route: send_request(route) for route in SERVER_ROUTES.split()}
    reports = collect_comparison_reports(project) | collect_build_and_verify_reports(project)
    for name, value in {"routes": routes, "reports": reports, "options": list_options(project)}.items():
        project.write({f"{name}.json": json.dumps(value, indent=1) + "\n"})
    verify_tampered_wheel(project, "--accept --reason 'a sample'")
    project.run("mv asaman-accepted.toml accepted.toml; tar -czf data.tar.gz data")
    for file in (project / "reports.json", project.find_one("wheels/*.json")):
        hide_python_path(file)
    target.mkdir()
    for name in STORED_FILES.split():
        shutil.move(project / name, target)


def record_synced_project(project, target):
    """Records a synced project with two Python versions, an extra and an `--only-binary` package."""
    with serve_synced_packages() as index:
        project.write({"pyproject.toml": SYNCED_PYPROJECT.replace("INDEX", index.url)})
        project.run("uv lock; asaman sync --no-install --python 3.11 --python 3.12 --extra db --only-binary closed")
        project.run("asaman-generate --format pylock")
    shutil.copytree(project, target)


def make_platform_packages():
    """Returns three packages: `plain` is pure Python, `fast` has a C extension, and `mixed` is pure but publishes an Arm wheel."""
    packages, module, tag = {}, "value = 1\n", "py3-none-manylinux_2_17_aarch64"
    for name, code in {"plain": {"plain.py": module}, "fast": {"fast.c": C_EXTENSION}, "mixed": {"mixed.py": module}}.items():
        settings = f'[project]\nname = "{name}"\nversion = "1.0"\n{IN_TREE_BACKEND}'
        packages |= make_sdist(name, "1.0", code | {"pyproject.toml": settings, "backend.py": BUILD_BACKEND.replace("NAME", name)})
    info = {"METADATA": format_metadata("mixed", "1.0"), "WHEEL": f"Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: {tag}\n"}
    return packages | {f"mixed-1.0-{tag}.whl": pack_wheel({"mixed.py": module} | {f"mixed-1.0.dist-info/{file}": info[file] for file in info})}


def record_platforms_project(folder, target):
    """Records a project synced for two platforms with git-ignored wheels, and its index, wheels and installed packages."""
    project = folder.at("project", UV_PROJECT_ENVIRONMENT=folder / "environment")
    with serve_directory(folder.at("index").write(make_platform_packages()).path) as index, Index() as wheelhouse:
        pyproject = PLATFORMS_PYPROJECT.replace("INDEX", index.url).replace("WHEELHOUSE", wheelhouse.url)
        project.write({"pyproject.toml": pyproject, ".gitignore": "/wheels/\n"})
        platforms = "--platform linux-x86_64 --platform linux-aarch64"
        project.run(f"uv lock; asaman sync --python 3.11 {platforms} --group dev --only-binary mixed:linux-aarch64")
        # The pylock file of 088a57c9 lacks the published wheel for Arm, so `verify wheels` fails if it stays in the project.
        project.run("asaman-generate --format pylock; mv pylock.verified.toml wheels ..")
    # Only the installed packages are stored, because the rest of the virtual environment contains paths of the recording machine.
    folder.run("mv environment/asaman-installed.json environment/lib/*/site-packages .; rm -r environment")
    folder.run("rm -rf site-packages/_*; tar --owner=0 --group=0 -czf site-packages.tar.gz site-packages; rm -r site-packages")
    shutil.copytree(folder, target)


def record_tagged_project(folder, target):
    """Records a project with automatic build tags, a free-threaded Python and unsorted settings, and its index and SBOM."""
    project = folder.at("project")
    with serve_directory(folder.at("index").write(make_platform_packages()).path) as index:
        project.write({"pyproject.toml": TAGGED_PYPROJECT.replace("INDEX", index.url)})
        # Sync appends a new Python to the saved list, so 3.14t stays first and builds the pure wheel that both Pythons share.
        project.run("uv lock; asaman sync --no-install --python 3.14t; asaman sync --no-install --python 3.14t --python 3.11")
        project.run("asaman-generate --format pylock; asaman sbom -o ../sbom.cdx.json")
    shutil.copytree(folder, target)


def make_rust_packages():
    """Returns two sdists: `rusty` depends on crates from a registry and has no Cargo.lock, and `copied` has a vendored crate."""

    def make_crate(name, dependencies="", directory=""):
        manifest = f'[package]\nname = "{name}"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\n{dependencies}\n'
        return {f"{directory}Cargo.toml": manifest, f"{directory}src/lib.rs": ""}

    copied = make_crate("copied", 'inner = "1"\n[patch.crates-io]\ninner = { path = "vendor/inner" }') | make_crate("inner", "", "vendor/inner/")
    copied["Cargo.lock"] = (
        'version = 3\n\n[[package]]\nname = "copied"\nversion = "1.0.0"\ndependencies = ["inner"]\n'
        '\n[[package]]\nname = "inner"\nversion = "1.0.0"\n'
    )
    rusty = make_crate("rusty", 'small-vec = "1"')
    return scripted_sdist("rusty", LIST_CRATES, rusty, ["maturin"]) | scripted_sdist("copied", LIST_CRATES, copied, ["maturin"])


@contextlib.contextmanager
def record_patched_project(folder, target, sdists, settings):
    """Yields a project with `sdists` and the patched package `web` to sync. Then records it with its index, SBOM, VEX and bundle."""
    sdists = sdists | scripted_sdist("web", 'FILES = {"web.py": open("web.py").read()}', {"web.py": "safe = False\n"})
    project = folder.at("project")
    with serve_directory(folder.at("index").write(sdists | make_wheel("maturin", "1.0", {"maturin.py": ""})).path) as index:
        requirements = index.publish(sdists, "2020-01-01T00:00:00Z")
        # The mock is an additional index, because a hermetic bundle also needs auditwheel from the default one.
        project.write({"requirements.txt": requirements, "uv.toml": f'[[index]]\nurl = "{index.url}"\n'})
        yield project.write({"asaman.toml": PATCH_SETTINGS + settings, "patches/fix.patch": SECURITY_PATCH})
        project.run("asaman sbom -o ../sbom.cdx.json --vex ../vex.json; asaman bundle -o ../full.tar")
    # Conda packages and other third-party files must stay out of the repository, so the bundle stores them as empty files.
    with tarfile.open(folder / "full.tar") as full, tarfile.open(folder / "bundle.tar", "w") as stored:
        for member in full:
            name = Path(member.name).name
            if name != "lock.build.toml" and not name.endswith(".crate") and not (folder / "index" / name).exists():
                member.size = 0
            stored.addfile(member, full.extractfile(member))
    shutil.copytree(folder, target, ignore=shutil.ignore_patterns("full.tar", "cargo"))


def record_older_python_project(folder, target):
    """Records a hermetic project for Python 3.12 whose package `old` is built by Python 3.11, which still has the module `imp`."""
    sdists = scripted_sdist("old", "import imp, sys\nMADE = sys.version_info[:2]")
    with record_patched_project(folder, target, sdists, '\n[packages.old]\nbuild-python = "3.11"\n') as project:
        project.run("asaman sync --no-install --python 3.12")


def record_crates_project(folder, target):
    """Records a project with two crate upgrades and a vendored crate. It is not hermetic, which saves the download of Rust."""
    settings = '\n[sync."requirements.txt"]\nhermetic = false\n'
    with Registry() as registry, record_patched_project(folder, target, make_rust_packages(), settings) as project:
        registry_source = use_crate_registry(project, registry)
        # The first upgrade writes a patch that creates Cargo.lock, and the second one a patch that edits it.
        for version, upgrades in {"1.0.0": [""], "1.1.0": ["--upgrade small-vec", "--upgrade leaf"]}.items():
            registry.add("leaf", version, "2020-01-01")
            registry.add("small-vec", version, "2020-01-01", {"leaf": "1"})
            for upgrade in upgrades:
                project.run(f"asaman sync --no-install {upgrade}")
        folder.at("registry").write({path: content for path, content in registry.files.items() if "leaf" in path or "small-vec" in path})
    for patch in target.glob("project/patches/*"):
        patch.write_text(patch.read_text().replace(registry_source, REGISTRY_PLACEHOLDER))
    for record in target.glob("project/wheels/*.json"):
        hide_python_path(record)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    checkout = Path(sys.argv[1]).resolve()
    os.umask(0o022)
    with tempfile.TemporaryDirectory(prefix="asaman-released.") as folder, serve_tiny_package() as index:
        project = Project(folder, os.environ)
        project.run([checkout / "asaman", "--version"])  # The first start downloads uv, so it must run before the mock index is set.
        project.env["PATH"] = f"{checkout}:{next(checkout.glob('.tools/uv-*'))}:{os.environ['PATH']}"
        synced = project.at("application", PIP_FIND_LINKS=None)
        platforms = project.at("team", PIP_FIND_LINKS=None)
        tagged = project.at("tagged", PIP_FIND_LINKS=None)
        older_python = project.at("older-python", PIP_FIND_LINKS=None)
        crates = project.at("crates", PIP_FIND_LINKS=None)
        prepare_inputs(project, index)
        record_tiny_package(project.at(XDG_CACHE_HOME=f"{folder}/cache"), SAMPLES / sys.argv[2])
        record_synced_project(synced, SAMPLES / sys.argv[2] / "synced")
        record_platforms_project(platforms, SAMPLES / sys.argv[2] / "platforms")
        record_tagged_project(tagged, SAMPLES / sys.argv[2] / "tagged")
        record_older_python_project(older_python, SAMPLES / sys.argv[2] / "older-python")
        record_crates_project(crates, SAMPLES / sys.argv[2] / "crates")
