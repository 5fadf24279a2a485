#!/usr/bin/env python3
"""One project for each of several backends, built with asaman.backend by real front ends: each in another folder, with another
umask, time zone and age of the files. All wheels have one hash, which is that of `asaman -s` too.

Usage: frontends.py REQUIREMENT: the wheel of asaman, by address and hash; the programs pip, build and uv are on PATH, and asaman.
"""

import hashlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PROJECT = '[project]\nname = "demo"\nversion = "1.0"\ndescription = "A demonstration"\n'
CODE = {"demo/__init__.py": "answer = 42\n", "demo/data.txt": "data\n", "README.md": "Demo\n"}
EXTENSION = """
#include <Python.h>
#include <assert.h>
static struct PyModuleDef module = {PyModuleDef_HEAD_INIT, "native", __FILE__, -1};
PyMODINIT_FUNC PyInit_native(void) { assert(module.m_size < 0); return PyModule_Create(&module); }
"""
BACKENDS = {
    "hatchling": ("hatchling==1.27.0", "hatchling.build", PROJECT, {}),
    "flit": ("flit_core==3.12.0", "flit_core.buildapi", PROJECT, {}),
    "poetry": ("poetry-core==2.1.3", "poetry.core.masonry.api", PROJECT, {}),
    "pdm": ("pdm-backend==2.4.5", "pdm.backend", PROJECT, {}),
    "setuptools": ("setuptools==80.9.0", "setuptools.build_meta", PROJECT, {}),
    "extension": (
        "setuptools==80.9.0",
        "setuptools.build_meta",
        PROJECT.replace('version = "1.0"', 'dynamic = ["version"]')
        + '[tool.setuptools]\npackages = ["demo"]\next-modules = [{name = "demo.native", sources = ["native.c"]}]\n'
        + '[tool.setuptools.dynamic]\nversion = {file = "version.txt"}\n',
        {"native.c": EXTENSION, "version.txt": "1.0\n", "MANIFEST.in": "include version.txt\n"},
    ),
}
FRONT_ENDS = {
    "pip": ("077", "Asia/Kathmandu", ["python3", "-m", "pip", "wheel", "-q", "--no-deps", "--no-cache-dir", "-w", "OUT", "."]),
    "build": ("022", "UTC", ["python3", "-m", "build", "--installer", "uv", "-o", "OUT", "."]),
    # Without an sdist between, only the backend itself knows the version.
    "build -w": ("027", "America/Caracas", ["python3", "-m", "build", "-w", "--installer", "uv", "-o", "OUT", "."]),
    "uv": ("002", "Pacific/Honolulu", ["uv", "build", "-q", "--python", sys.executable, "-o", "OUT", "."]),
}
# The others build everything. pip takes long, as it unpacks asaman anew for each project.
ONLY = {"pip": ("hatchling", "extension"), "build -w": ("extension",)}


def make(folder, backend, age):
    requires, name, settings, files = BACKENDS[backend]
    system = '[build-system]\nrequires = ["%s", "%s"]\nbuild-backend = "asaman.backend"\n' % (sys.argv[1], requires)
    files = dict(CODE, **files, **{"pyproject.toml": settings + system + '[tool.asaman]\nbackend = "%s"\n' % name})
    for path, content in files.items():
        path = folder / path
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
        os.utime(path, (1_600_000_000 + age, 1_600_000_000 + age))


def run(command, folder, **environment):
    ended = subprocess.run(
        command, cwd=folder, env=dict(os.environ, **environment), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )
    return ended.returncode, ended.stdout


def build(scratch, backend, front_end):
    umask, zone, command = FRONT_ENDS[front_end]
    folder = scratch / front_end / ("deeper/folder" if front_end == "build" else "a folder") / backend
    folder.mkdir(parents=True)
    os.chmod(folder, 0o755)
    make(folder, backend, len(str(folder)))
    out = scratch / "out" / front_end / backend
    line = ["sh", "-c", 'umask %s; exec "$@"' % umask, "sh", *(str(out) if word == "OUT" else word for word in command)]
    code, output = run(line, folder, TZ=zone)
    return (sorted(out.glob("*")), output) if code == 0 else ([], output)


def digest(path):
    return hashlib.sha256(path.read_bytes()).hexdigest()


def report(good, name, output):
    print(("ok" if good else "not ok") + " frontends: " + name, flush=True)
    if not good:
        print("".join("  | %s\n" % line for line in output.splitlines()), end="", flush=True)


def compare(scratch, backend):
    wheels, sdists, outputs = {}, {}, []
    front_ends = [name for name in FRONT_ENDS if backend in ONLY.get(name, BACKENDS)]
    for front_end in front_ends:
        files, output = build(scratch, backend, front_end)
        outputs.append("%s: %s" % (front_end, output))
        wheels.update({front_end: digest(file) for file in files if file.suffix == ".whl"})
        sdists.update({front_end: digest(file) for file in files if file.suffix == ".gz"})
    sdist = next((scratch / "out/uv" / backend).glob("*.tar.gz"), None)
    if sdist:
        out = scratch / "out/asaman" / backend
        code, output = run(["asaman", "-s", str(sdist), "-o", str(out), "--python", sys.executable], scratch)
        outputs.append("asaman: " + output)
        wheels.update({"asaman -s": digest(file) for file in out.glob("*.whl")})
    good = len(wheels) == len(front_ends) + 1 and len(set(wheels.values())) == 1
    good_sdists = len(sdists) == 2 and len(set(sdists.values())) == 1
    return "%s: one hash by %s and asaman -s" % (backend, ", ".join(front_ends)), good and good_sdists, "\n".join([str(wheels), str(sdists), *outputs])


def verified(scratch, backend):
    """Verifies what uv built, as a user of a folder of releases."""
    out, answer = scratch / "out/uv" / backend, scratch / (backend + ".json")
    links = ["--find-links", str(out)]
    code, output = run(["asaman", "verify", "demo==1.0", *links, "--python", sys.executable, "--json", str(answer)], scratch)
    wheels = json.loads(answer.read_text())["wheels"] if code == 0 else []
    found = [(wheel["result"], wheel["tries"], wheel["times-copied"]) for wheel in wheels]
    return found == [("match", 1, False)], output + str(found)


def editable(scratch):
    """PEP 660: what is imported is the source itself."""
    folder = scratch / "editable"
    make(folder, "hatchling", 0)
    code, output = run([sys.executable, "-m", "pip", "install", "-q", "-e", "."], folder)
    _, where = run([sys.executable, "-c", "import demo; print(demo.__file__)"], scratch)
    return code == 0 and where.strip() == str(folder / "demo/__init__.py"), output + where


def main():
    scratch = Path(tempfile.mkdtemp(prefix="asaman-frontends-"))
    try:
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            for name, good, output in pool.map(lambda backend: compare(scratch, backend), BACKENDS):
                report(good, name, output)
        for backend in ("hatchling", "setuptools"):
            good, output = verified(scratch, backend)
            report(good, backend + ": the wheel matches at the first try", output)
        good, output = editable(scratch)
        report(good, "an editable install is the source itself", output)
    finally:
        shutil.rmtree(scratch, ignore_errors=True)


main()
