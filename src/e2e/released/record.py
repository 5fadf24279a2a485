"""Has the release in the folder CHECKOUT write src/test/released/NAME.

Usage, in src/e2e: python3 -m released.record CHECKOUT NAME
"""

import json
import os
import re
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path

from harness.index import Index
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, pack_wheel
from harness.project import Project, wait_for
from released.releases import (
    SAMPLES,
    comparison_reports,
    index_of,
    other_reports,
    prepare_inputs,
    run_server,
    sample_index,
    synced_index,
    verify_changed,
)

ROUTES = """/ /search?q=ti /project/tiny /wheel/SHA /badge/tiny /feed.atom /metrics /health /simple/ /simple/tiny/
/files/tiny/WHEEL /evidence/ /openapi.json /api/state /api/queue /api/wheels /api/wheels?result=match
/api/wheels/SHA /api/projects /api/projects/tiny /api/projects/nothing"""
KEPT = """accepted.toml bundle.tar cache.tar.gz data.tar.gz evidence options.json public.pem recipes reports.json requirements.build.toml
routes.json sample-key.pem sample-token.txt verified-requirements.txt wheels"""
APPLICATION = """[project]
name = "app"
version = "1"
requires-python = ">=3.11"
dependencies = ["web", "closed", "old; python_version < '3.12'"]
optional-dependencies = { db = ["driver"] }

[[tool.uv.index]]
url = "INDEX"
"""
TEAM = """[project]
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
TAGGED = """[project]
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
# This backend needs no build tool. It compiles NAME.c if there is one, and else packs NAME.py.
BACKEND = r"""import base64, hashlib, os, pathlib, subprocess, sys, sysconfig, zipfile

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
EXTENSION = """#include <Python.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fast"};
PyMODINIT_FUNC PyInit_fast(void) { return PyModule_Create(&module); }
"""


def options(project):
    """The options in the help of each command. Those that take a value end with =."""
    found = {}
    for command in [*re.findall(r"(?m)^  ([a-z]+)  +[A-Z]", project.run("asaman --help")), "generate"]:
        text = project.run("asaman-generate --help-all" if command == "generate" else f"asaman {command} --help-all")
        listed = re.findall(r"(?m)^ {2,6}(?:(-\w), )?(--[a-z-]+)(\[?[= ]\[?[A-Z<](?![a-z]+ ))?", text)
        if listed := [each for each in listed if each[1] not in ("--help", "--help-all", "--version")]:
            found[command] = " ".join(name + "=" * bool(value) for *names, value in listed for name in names if name)
    return found


def pack_cache(project):
    """Leaves out what describes this machine."""
    with tarfile.open(project / "cache.tar.gz", "w:gz") as archive:
        for file in sorted((project / "cache").rglob("*")):
            name = file.relative_to(project)
            portable = file.is_file() and not re.search(rb"/(tmp|usr|home|root|work|opt)\b", file.read_bytes())
            if len(name.parts) <= 3 or (name.parts[2] in ("ac", "cas") and portable):
                archive.add(file, name, recursive=False)


def record(project, target):
    project.run("asaman lock requirements.txt; asaman bundle -r requirements.txt; asaman -r requirements.txt; asaman-generate requirements.txt")
    pack_cache(project)
    project.run("asaman key new sample-key.pem; asaman key show sample-key.pem --pem > public.pem")
    project.run("asaman serve --data data --new-token > sample-token.txt")
    with run_server(project, "-r", "requirements.txt") as ask:
        wait_for(lambda: ask("/api/wheels/SHA")["answer"].startswith("200"))
        routes = {route: ask(route) for route in ROUTES.split()}
    for name, value in {"routes": routes, "reports": comparison_reports(project) | other_reports(project), "options": options(project)}.items():
        project.write({f"{name}.json": json.dumps(value, indent=1) + "\n"})
    verify_changed(project, "--accept --reason 'a sample'")
    project.run("mv asaman-accepted.toml accepted.toml; tar -czf data.tar.gz data")
    for file in (project / "reports.json", project.find_one("wheels/*.json")):
        file.write_text(file.read_text().replace(f":{sys.base_prefix}/bin:", ":/opt/python/bin:", 1))
    target.mkdir()
    for name in KEPT.split():
        shutil.move(project / name, target)


def record_sync(project, target):
    """A project with two Pythons, an extra and a published wheel."""
    with synced_index() as index:
        project.write({"pyproject.toml": APPLICATION.replace("INDEX", index.url)})
        project.run("uv lock; asaman sync --no-install --python 3.11 --python 3.12 --extra db --only-binary closed")
        project.run("asaman-generate --format pylock")
    shutil.copytree(project, target)


def platform_packages():
    """`plain` is pure, and `fast` has C. `mixed` builds a pure wheel, and has a published one for Arm."""
    packages, module, tag = {}, "value = 1\n", "py3-none-manylinux_2_17_aarch64"
    for name, code in {"plain": {"plain.py": module}, "fast": {"fast.c": EXTENSION}, "mixed": {"mixed.py": module}}.items():
        settings = f'[project]\nname = "{name}"\nversion = "1.0"\n{IN_TREE_BACKEND}'
        packages |= make_sdist(name, "1.0", code | {"pyproject.toml": settings, "backend.py": BACKEND.replace("NAME", name)})
    info = {"METADATA": format_metadata("mixed", "1.0"), "WHEEL": f"Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: {tag}\n"}
    return packages | {f"mixed-1.0-{tag}.whl": pack_wheel({"mixed.py": module} | {f"mixed-1.0.dist-info/{file}": info[file] for file in info})}


def record_platforms(folder, target):
    """A project for two platforms whose wheels are outside git. Its index, its wheels and its environment lie beside it."""
    project = folder.at("project", UV_PROJECT_ENVIRONMENT=folder / "environment")
    with index_of(folder.at("index").write(platform_packages()).path) as index, Index() as wheelhouse:
        project.write({"pyproject.toml": TEAM.replace("INDEX", index.url).replace("WHEELHOUSE", wheelhouse.url), ".gitignore": "/wheels/\n"})
        platforms = "--platform linux-x86_64 --platform linux-aarch64"
        project.run(f"uv lock; asaman sync --python 3.11 {platforms} --group dev --only-binary mixed:linux-aarch64")
        # The pylock file of 088a57c9 lacks the published wheel for Arm, so `verify wheels` refuses it in the project.
        project.run("asaman-generate --format pylock; mv pylock.verified.toml wheels ..")
    # The rest of the environment describes this machine, and is left out.
    folder.run("mv environment/asaman-installed.json environment/lib/*/site-packages .; rm -r environment")
    folder.run("rm -rf site-packages/_*; tar --owner=0 --group=0 -czf site-packages.tar.gz site-packages; rm -r site-packages")
    shutil.copytree(folder, target)


def record_tagged(folder, target):
    """A project with automatic build tags, a free-threaded Python and unsorted settings. Its index and its SBOM lie beside it."""
    project = folder.at("project")
    with index_of(folder.at("index").write(platform_packages()).path) as index:
        project.write({"pyproject.toml": TAGGED.replace("INDEX", index.url)})
        # An added Python comes last, so 3.14t builds the wheel that both share.
        project.run("uv lock; asaman sync --no-install --python 3.14t; asaman sync --no-install --python 3.14t --python 3.11")
        project.run("asaman-generate --format pylock; asaman sbom -o ../sbom.cdx.json")
    shutil.copytree(folder, target)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    programs = Path(sys.argv[1]).resolve()
    os.umask(0o022)
    with tempfile.TemporaryDirectory(prefix="asaman-released.") as folder, sample_index() as index:
        project = Project(folder, os.environ)
        project.run([programs / "asaman", "--version"])  # a first start needs the real index
        project.env["PATH"] = f"{programs}:{next(programs.glob('.tools/uv-*'))}:{os.environ['PATH']}"
        application = project.at("application", PIP_FIND_LINKS=None)
        team = project.at("team", PIP_FIND_LINKS=None)
        tagged = project.at("tagged", PIP_FIND_LINKS=None)
        prepare_inputs(project, index)
        record(project.at(XDG_CACHE_HOME=f"{folder}/cache"), SAMPLES / sys.argv[2])
        record_sync(application, SAMPLES / sys.argv[2] / "synced")
        record_platforms(team, SAMPLES / sys.argv[2] / "platforms")
        record_tagged(tagged, SAMPLES / sys.argv[2] / "tagged")
