"""Runs a released asaman version and stores the files that it writes, so that tests can check that later versions still read them.

Usage, in src/e2e: python3 -m released.record CHECKOUT NAME [SAMPLE...]

CHECKOUT is a git checkout of that asaman version. The files are stored in src/test/released/NAME.
A SAMPLE is tiny, options, ci, synced, platforms, tagged, older-python, crates, updated, reviewed or guarded. The default is all of them.
"""

import contextlib
import json
import os
import pty
import re
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path

from harness.crates import Registry
from harness.index import Index
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel, pack_wheel, read_archive, sha256
from harness.project import AUTHOR, Project, wait_for
from harness.scripted import scripted_sdist
from harness.shared import Shared
from released.releases import (
    EARLIER_VERSIONS_DIR,
    REGISTRY_PLACEHOLDER,
    apply_only_these_updates,
    collect_build_and_verify_reports,
    collect_comparison_reports,
    commit_including_ignored_files,
    configure_cargo_for_mock_registry,
    pause_outage,
    prepare_project_for_tiny_package,
    read_ci_parameters,
    run_and_read_json_report,
    run_asaman_server,
    run_review_case,
    serve_directory_as_index,
    serve_index_and_code_hosts,
    serve_index_for_guarded_project,
    serve_index_for_synced_projects,
    serve_index_with_tiny_package,
    verify_tampered_wheel,
)
from released.sample_updates import create_index_and_repositories

SERVER_ROUTES = """/ /search?q=ti /project/tiny /wheel/SHA /badge/tiny /feed.atom /metrics /health /simple/ /simple/tiny/
/files/tiny/WHEEL /evidence/ /openapi.json /api/state /api/queue /api/wheels /api/wheels?result=match
/api/wheels/SHA /api/projects /api/projects/tiny /api/projects/nothing"""
STORED_FILES = """accepted.toml bundle.tar cache.tar.gz data.tar.gz evidence public.pem recipes reports.json requirements.build.toml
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
GUARDED_PYPROJECT = """[project]
name = "app"
version = "1"
requires-python = ">=3.15"
dependencies = ["fast", "web"]

[dependency-groups]
dev = ["plain"]

[[tool.uv.index]]
url = "INDEX"

[tool.asaman.packages.web]
patches = ["fix.patch"]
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
# This build script skips compiling Rust, to save time. It writes the crate list from `cargo tree` into the wheel instead.
LIST_CRATES = """import subprocess
MADE = sorted(" ".join(line.split()[:2]) for line in subprocess.check_output("cargo tree --prefix none".split(), text=True).splitlines()[1:])"""
UPDATED_SETTINGS = """[verify.repositories]
demo = "../repository"

[packages.web]
patches = [{ path = "fix.patch", fixes = ["CVE-2099-0001"], allow-unused = ["windows.py"] }]
"""
# The wheel of `web` has neither file, so only a second build can show that the change to web.in has an effect.
PATCH_OF_BUILD_INPUTS = SECURITY_PATCH.replace("web.py", "web.in") + SECURITY_PATCH.replace("web.py", "windows.py")
# This build script reports what build rules 4 changed: whether the patched file is the newest, and which hooks ran before in the process.
REPORT_BUILD_RULES = """import os
hooks = []
def get_requires_for_build_wheel(*_, **__):
    hooks.append("requires")
    return []
MADE = open("web.in").read(), os.path.getmtime("web.in") > os.path.getmtime("backend.py"), hooks"""
PACK_SRC_DIRECTORY = 'import pathlib\nFILES = {file.name: file.read_text() for file in sorted(pathlib.Path("src").iterdir())}'
REVIEWED_SETTINGS = """only-binary = ["native", "padded"]

[verify]
repository-hosts = ["code.example", "down.example"]
"""
# Each case has the updated packages, the command and its exit code. Only the case `accepted` runs with asaman-accepted.toml.
REVIEW_CASES = {
    "passed": (["honest"], "review --since HEAD", 0),
    "unchecked": (["homeless"], "review --since HEAD", 0),
    "stopped": (["edited", "hooked", "tripped"], "review --since HEAD --all-platforms", 1),
    "unreachable": (["unreachable"], "review --since HEAD", 1),
    "strict": (["unreachable"], "review --since HEAD --strict", 1),
    "diff": (["edited"], "diff edited==1.0 edited==1.1", 1),
    "accepted": (["edited", "hooked", "tripped"], "review --since HEAD", 0),
}


def list_command_line_options(project):
    """Returns a map from each asaman command to the options in its help text. `=` is appended to each option that takes a value."""
    options_by_command = {}
    for command in [*re.findall(r"(?m)^  ([a-z]+)  +[A-Z]", project.run("asaman --help")), "generate"]:
        help_text = project.run("asaman-generate --help-all" if command == "generate" else f"asaman {command} --help-all")
        options = re.findall(r"(?m)^ {2,6}(?:(-\w), )?(--[a-z-]+)(?:, --[a-z-]+)?(\[?[= ]\[?[A-Z<](?![a-z]+ ))?", help_text)
        if options := [option for option in options if option[1] not in ("--help", "--help-all", "--version")]:
            options_by_command[command] = " ".join(name + "=" * bool(value) for *names, value in options for name in names if name)
    return options_by_command


def archive_asaman_cache(project):
    """Packs asaman's cache into cache.tar.gz. Entries that contain local paths are left out, because tests unpack it on other machines."""
    with tarfile.open(project / "cache.tar.gz", "w:gz") as archive:
        for file in sorted((project / "cache").rglob("*")):
            name = file.relative_to(project)
            portable = file.is_file() and not re.search(rb"(/|%2F)(tmp|usr|home|root|work|opt)\b", file.read_bytes())
            if len(name.parts) <= 3 or (name.parts[2] in ("ac", "cas") and portable):
                archive.add(file, name, recursive=False)


def mask_local_python_path(file):
    """Replaces this machine's Python directory with /opt/python/bin in the `PATH` value that asaman wrote into the JSON file."""
    file.write_text(file.read_text().replace(f":{sys.base_prefix}/bin:", ":/opt/python/bin:", 1))


def store_asaman_output_for_tiny_package(project, target):
    """Runs asaman on the test package `tiny`, and stores the resulting lock, wheel, cache, reports, key and server data in `target`."""
    project.run("asaman lock requirements.txt; asaman bundle requirements.txt; asaman -r requirements.txt; asaman-generate requirements.txt")
    archive_asaman_cache(project)
    project.run("asaman key new sample-key.pem; asaman key show sample-key.pem --pem > public.pem")
    project.run("asaman serve --data data --new-token > sample-token.txt")
    with run_asaman_server(project, "-r", "requirements.txt") as send_request:
        wait_for(lambda: send_request("/api/wheels/SHA")["answer"].startswith("200"))
        routes = {route: send_request(route) for route in SERVER_ROUTES.split()}
    reports = collect_comparison_reports(project) | collect_build_and_verify_reports(project)
    for name, value in {"routes": routes, "reports": reports}.items():
        project.write({f"{name}.json": json.dumps(value, indent=1) + "\n"})
    verify_tampered_wheel(project, "--accept --reason 'a sample'")
    project.run("mv asaman-accepted.toml accepted.toml; tar -czf data.tar.gz data")
    for file in (project / "reports.json", project.find_one("wheels/*.json")):
        mask_local_python_path(file)
    for name in STORED_FILES.split():
        shutil.move(project / name, target)


def store_project_synced_for_two_pythons(project, target):
    """Runs `asaman sync` with two Python versions, an extra and an `--only-binary` package, and copies the project to `target`."""
    with serve_index_for_synced_projects() as index:
        project.write({"pyproject.toml": SYNCED_PYPROJECT.replace("INDEX", index.url)})
        project.run("uv lock; asaman sync --no-install --python 3.11 --python 3.12 --extra db --only-binary closed")
        project.run("asaman-generate --format pylock")
    shutil.copytree(project, target)


def make_pure_and_native_packages():
    """Returns the files of three packages. `plain` is pure Python. `fast` has a C extension. `mixed` has a pure sdist and an Arm wheel."""
    packages, module, tag = {}, "value = 1\n", "py3-none-manylinux_2_17_aarch64"
    for name, code in {"plain": {"plain.py": module}, "fast": {"fast.c": C_EXTENSION}, "mixed": {"mixed.py": module}}.items():
        settings = f'[project]\nname = "{name}"\nversion = "1.0"\n{IN_TREE_BACKEND}'
        packages |= make_sdist(name, "1.0", code | {"pyproject.toml": settings, "backend.py": BUILD_BACKEND.replace("NAME", name)})
    info = {"METADATA": format_metadata("mixed", "1.0"), "WHEEL": f"Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: {tag}\n"}
    return packages | {f"mixed-1.0-{tag}.whl": pack_wheel({"mixed.py": module} | {f"mixed-1.0.dist-info/{file}": info[file] for file in info})}


def store_project_synced_for_two_platforms(folder, target):
    """Syncs a project for x86-64 and Arm, and copies it to `target` with its package index, git-ignored wheels and installed packages."""
    project = folder.at("project", UV_PROJECT_ENVIRONMENT=folder / "environment")
    with serve_directory_as_index(folder.at("index").write(make_pure_and_native_packages()).path) as index, Index() as wheelhouse:
        pyproject = PLATFORMS_PYPROJECT.replace("INDEX", index.url).replace("WHEELHOUSE", wheelhouse.url)
        project.write({"pyproject.toml": pyproject, ".gitignore": "/wheels/\n"})
        platforms = "--platform linux-x86_64 --platform linux-aarch64"
        project.run(f"uv lock; asaman sync --python 3.11 {platforms} --group dev --only-binary mixed:linux-aarch64")
        # Move pylock.verified.toml out of the project: asaman version 088a57c9 omits the Arm wheel from it, which fails `verify wheels`.
        project.run("asaman-generate --format pylock; mv pylock.verified.toml wheels ..")
    # Keep only the installed packages and asaman's list of them. The rest of the virtual environment contains this machine's paths.
    folder.run("mv environment/asaman-installed.json environment/lib/*/site-packages .; rm -r environment")
    folder.run("rm -rf site-packages/_*; tar --owner=0 --group=0 -czf site-packages.tar.gz site-packages; rm -r site-packages")
    shutil.copytree(folder, target)


def store_project_with_wheel_build_tags(folder, target):
    """Syncs a project that uses `build-tag = "auto"` and a free-threaded Python. Copies the project, its index and its SBOM to `target`."""
    project = folder.at("project")
    with serve_directory_as_index(folder.at("index").write(make_pure_and_native_packages()).path) as index:
        project.write({"pyproject.toml": TAGGED_PYPROJECT.replace("INDEX", index.url)})
        # Sync Python 3.14t first. The saved settings then list 3.14t before 3.11, and 3.14t builds the shared pure wheel.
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
def store_project_with_security_patch(folder, target, sdists, settings):
    """Yields a project for the caller to sync. The project requires `sdists` and the package `web`, which has a security patch.

    On exit, copies the project to `target` with its package index, SBOM, VEX document and `asaman bundle` archive.
    """
    sdists = sdists | scripted_sdist("web", 'FILES = {"web.py": open("web.py").read()}', {"web.py": "safe = False\n"})
    project = folder.at("project")
    with serve_directory_as_index(folder.at("index").write(sdists | make_wheel("maturin", "1.0", {"maturin.py": ""})).path) as index:
        requirements = index.publish(sdists, "2020-01-01T00:00:00Z")
        # uv.toml adds the mock index instead of replacing the default one, because `asaman bundle` must also download auditwheel.
        project.write({"requirements.txt": requirements, "uv.toml": f'[[index]]\nurl = "{index.url}"\n'})
        yield project.write({"asaman.toml": PATCH_SETTINGS + settings, "patches/fix.patch": SECURITY_PATCH})
        project.run("asaman sbom -o ../sbom.cdx.json --vex ../vex.json; asaman bundle -o ../full.tar")
    # Copy full.tar to bundle.tar, but empty the third-party files (such as conda packages). They must not be committed to git.
    with tarfile.open(folder / "full.tar") as full, tarfile.open(folder / "bundle.tar", "w") as stored:
        for member in full:
            name = Path(member.name).name
            if name != "lock.build.toml" and not name.endswith(".crate") and not (folder / "index" / name).exists():
                member.size = 0
            stored.addfile(member, full.extractfile(member))
    shutil.copytree(folder, target, ignore=shutil.ignore_patterns("full.tar", "cargo"))


def store_project_with_build_python_setting(folder, target):
    """Syncs a Python 3.12 project and copies it to `target`. Its package `old` imports `imp`, so `build-python` selects Python 3.11."""
    sdists = scripted_sdist("old", "import imp, sys\nMADE = sys.version_info[:2]")
    with store_project_with_security_patch(folder, target, sdists, '\n[packages.old]\nbuild-python = "3.11"\n') as project:
        project.run("asaman sync --no-install --python 3.12")


def store_project_with_upgraded_rust_crates(folder, target):
    """Syncs a project with a vendored Rust crate, upgrades two other crates, and copies the project to `target`.

    The project sets `hermetic = false` to use the host's Cargo, which avoids downloading a Rust toolchain.
    """
    settings = '\n[sync."requirements.txt"]\nhermetic = false\n'
    with Registry() as registry, store_project_with_security_patch(folder, target, make_rust_packages(), settings) as project:
        registry_source = configure_cargo_for_mock_registry(project, registry)
        # Two upgrades produce both kinds of patch file: the first patch creates Cargo.lock, and the second edits it.
        for version, upgrades in {"1.0.0": [""], "1.1.0": ["--upgrade small-vec", "--upgrade leaf"]}.items():
            registry.add("leaf", version, "2020-01-01")
            registry.add("small-vec", version, "2020-01-01", {"leaf": "1"})
            for upgrade in upgrades:
                project.run(f"asaman sync --no-install {upgrade}")
        folder.at("registry").write({path: content for path, content in registry.files.items() if "leaf" in path or "small-vec" in path})
    for patch in target.glob("project/patches/*"):
        patch.write_text(patch.read_text().replace(registry_source, REGISTRY_PLACEHOLDER))
    for record in target.glob("project/wheels/*.json"):
        mask_local_python_path(record)


def commit_and_publish_demo_release(folder, index, version, committed, uploaded):
    """Tags a release of `demo` in the git repository, publishes its sdist, and returns the requirement line.

    The commit and the sdist both get the files `committed`. Only the sdist gets the files `uploaded`.
    """
    sdist = scripted_sdist("demo", PACK_SRC_DIRECTORY, committed | uploaded, version=version)
    files = read_archive(folder.at("index").write(sdist).find_one(f"demo-{version}.tar.gz"))
    files = {path.partition("/")[2]: content for path, content in files.items()}
    folder.at("repository").write({path: files[path] for path in files.keys() - {"PKG-INFO", *uploaded}}).commit(f"v{version}")
    return index.publish(sdist, "2020-01-01T00:00:00Z")


def store_project_with_accepted_update(folder, target):
    """Syncs a project with a C extension and a patch, updates its package `demo`, and accepts the findings that stop the update.

    Copies the project to `target` with its index, the git repository of `demo`, and the report of `verify wheels --since`.
    The directory `before` gets the files that the update changed, in their old state.
    """
    sdists = scripted_sdist("web", REPORT_BUILD_RULES, dict.fromkeys(["web.in", "windows.py"], "safe = False\n"))
    sdists["fast-1.0.tar.gz"] = make_pure_and_native_packages()["fast-1.0.tar.gz"]
    project, module = folder.at("project"), {"src/demo.py": "value = 1\n"}
    with serve_directory_as_index(folder.at("index").write(sdists).path) as index:
        other_pins = index.publish(sdists, "2020-01-01T00:00:00Z")
        project.write({"asaman.toml": UPDATED_SETTINGS, "uv.toml": f'[[index]]\nurl = "{index.url}"\n', "fix.patch": PATCH_OF_BUILD_INPUTS})
        project.write({"requirements.txt": commit_and_publish_demo_release(folder, index, "1.0", module, {}) + other_pins})
        project.run("asaman sync --no-install --python 3.11; mkdir ../before; cp *requirements* ../before")
        project.commit()
        # The two files need different kinds of decision. One hashes a reason code, and the other the content that the commit lacks.
        demo_pin = commit_and_publish_demo_release(folder, index, "1.1", module | {"src/demo.pth": "import demo\n"}, {"src/table.py": "rows = 1\n"})
        project.write({"requirements.txt": demo_pin + other_pins}).run("asaman sync --no-install", code=1)
        project.run("asaman sync --no-install --accept --reason 'a sample'")
        report = run_and_read_json_report(project, "verify wheels --since HEAD")
    folder.write({"report.json": json.dumps(report, indent=1) + "\n"})
    folder.run("git -C repository bundle create -q ../repository.bundle --all; rm -rf repository project/.git project/report.json")
    shutil.copytree(folder, target)


def format_pins(index_dir, version):
    """Returns a requirement line for each package of the sample `reviewed`, with its newest release up to `version`."""
    releases = dict(sdist.name.removesuffix(".tar.gz").split("-") for sdist in sorted(index_dir.glob(f"*-1.[0-{version[-1]}].tar.gz")))
    hashes = {name: [f" --hash=sha256:{sha256(file)}" for file in sorted(index_dir.glob(f"{name}-{releases[name]}*"))] for name in releases}
    return "".join(f"{name}=={releases[name]}{''.join(hashes[name])}\n" for name in releases)


def accept_all_updates(folder, project, command):
    """Lets `command --accept` write the decisions for every update of the sample `reviewed`, starting from the project's last commit."""
    apply_only_these_updates(project, folder.path, ["patterned", "generated"])
    # Only the prompt writes patterns, and it needs a terminal.
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb", buffering=0) as answers, open(terminal, "rb") as stdin:
        answers.write(b"p\npatterned/tables/*\na sample\nq\n")
        project.run(f"asaman {command} --accept", stdin=stdin)
    project.run("git restore .; git clean -qfx -e asaman-accepted.toml; cp ../project/requirements.txt .")
    project.run(f"asaman {command}", code=1)
    project.run(f"asaman {command} --accept --reason 'a sample'")


def store_project_with_reviewed_updates(folder, target):
    """Syncs a project, and then reviews, accepts and syncs an update of each package in sample_updates.py.

    Copies the project to `target` with its index and the packages' git repositories. The directory `before` gets its state before the updates.
    The directory `review` gets the exit codes, reports and decisions of `asaman review`.
    """
    create_index_and_repositories(folder)
    project = folder.at("work")
    folder.at("project").write({"requirements.txt": format_pins(folder / "index", "1.1")})
    with serve_index_and_code_hosts(project, folder.path) as index:
        project.write({"asaman.toml": REVIEWED_SETTINGS, "uv.toml": f'[[index]]\nurl = "{index.url}"\n'})
        project.write({"requirements.txt": format_pins(folder / "index", "1.0")}).run("asaman sync --no-install --python 3.11; cp -r . ../before")
        commit_including_ignored_files(project)
        with pause_outage(project):
            accept_all_updates(folder, project, "review --since HEAD")
        project.run("mkdir ../review; mv asaman-accepted.toml ../review")
        cases = {}
        for name, (updated, command, code) in REVIEW_CASES.items():
            case = {"updated": updated, "command": command, "code": code, "decisions": name == "accepted"}
            cases[name] = case | {"report": run_review_case(project, folder.path, case)}
        folder.write({"review/cases.json": json.dumps(cases, indent=1) + "\n"})
        accept_all_updates(folder, project, "sync --no-install")
        # The published wheel of `padded` also differs from its sdist, which takes a second decision.
        with pause_outage(project):
            project.run("asaman verify wheels --since HEAD --accept --reason 'a sample'")
    folder.run("rm -rf host work/.git; cp -r work/. project; rm -r work")
    shutil.copytree(folder, target)


def store_project_with_guarded_environment(folder, target):
    """Syncs a uv project for Python 3.15 that has a group and a patch. Copies it to `target` with its index and its installed packages.

    The wheel of `web` shows which release of its build tool `maker` built it.
    """
    files = {name: content for name, content in make_pure_and_native_packages().items() if not name.startswith("mixed")}
    script = 'import maker\nFILES = {"web.py": open("web.py").read() + maker.STAMP}'
    files |= scripted_sdist("web", script, {"web.py": "safe = False\n"}, ["maker"])
    files |= make_wheel("web", "1.0", {"web.py": "safe = False\nmaker = 1"})
    for version in (1, 2):
        files |= make_wheel("maker", f"{version}.0", {"maker.py": f"STAMP = 'maker = {version}'\n"})
    project = folder.at("project")
    with serve_index_for_guarded_project(folder.at("index").write(files).path) as index:
        project.write({"pyproject.toml": GUARDED_PYPROJECT.replace("INDEX", index.url), "fix.patch": SECURITY_PATCH})
        project.run("uv lock; asaman sync --python 3.15")
    # The rest of the virtual environment contains this machine's paths.
    members = "asaman-installed.json lib/*/site-packages"
    project.run(f"cd .venv; tar --owner=0 --group=0 --exclude='_virtualenv.*' --exclude=__pycache__ -czf ../../venv.tar.gz {members}")
    shutil.copytree(folder, target, ignore=shutil.ignore_patterns(".venv"))


PROJECT_RECORDERS = {
    "synced": store_project_synced_for_two_pythons,
    "platforms": store_project_synced_for_two_platforms,
    "tagged": store_project_with_wheel_build_tags,
    "older-python": store_project_with_build_python_setting,
    "crates": store_project_with_upgraded_rust_crates,
    "updated": store_project_with_accepted_update,
    "reviewed": store_project_with_reviewed_updates,
    "guarded": store_project_with_guarded_environment,
}
SAMPLES = ["tiny", "options", "ci", *PROJECT_RECORDERS]


def store_sample(sample, checkout, folder, release_dir):
    """Stores one of SAMPLES in `release_dir`. `folder` is an empty working directory."""
    if sample == "tiny":
        with serve_index_with_tiny_package() as index:
            prepare_project_for_tiny_package(folder, index)
            store_asaman_output_for_tiny_package(folder.at(XDG_CACHE_HOME=folder / "cache"), release_dir)
    elif sample == "options":
        (release_dir / "options.json").write_text(json.dumps(list_command_line_options(folder), indent=1) + "\n")
    elif sample == "ci":
        (release_dir / "ci.json").write_text(json.dumps(read_ci_parameters(Shared(folder), checkout), indent=1) + "\n")
    else:
        PROJECT_RECORDERS[sample](folder.at(PIP_FIND_LINKS=None), release_dir / sample)


if __name__ == "__main__":
    if len(sys.argv) < 3 or not set(sys.argv[3:]) <= set(SAMPLES):
        sys.exit(__doc__)
    checkout, release_dir = Path(sys.argv[1]).resolve(), EARLIER_VERSIONS_DIR / sys.argv[2]
    os.umask(0o022)
    release_dir.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="asaman-released.") as folder:
        workspace = Project(folder, os.environ | AUTHOR)
        workspace.run([checkout / "asaman", "--version"])  # The first run downloads uv, so it cannot use the mock index.
        workspace.env["PATH"] = f"{checkout}:{next(checkout.glob('.tools/uv-*'))}:{os.environ['PATH']}"
        for sample in sys.argv[3:] or SAMPLES:
            store_sample(sample, checkout, workspace.at(sample), release_dir)
