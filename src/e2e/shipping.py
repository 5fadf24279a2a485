#!/usr/bin/env python3
"""Hermetic wheels work, and are fit to ship. hermetic.sh calls this with its cache."""

import hashlib
import http.server
import io
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
import threading
import zipfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
BACKEND = """
import base64, hashlib, pathlib, subprocess, zipfile
def build_wheel(folder, config_settings=None, metadata_directory=None):
    name = pathlib.Path("name").read_text()
    subprocess.run(["sh", "-e", "build.sh"], check=True)
    files = {str(file.relative_to("out")): file.read_bytes() for file in pathlib.Path("out").rglob("*") if file.is_file()}
    files[f"{name}-1.0.dist-info/METADATA"] = pathlib.Path("PKG-INFO").read_bytes()
    files[f"{name}-1.0.dist-info/WHEEL"] = b"Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"
    record = f"{name}-1.0.dist-info/RECORD,,\\n"
    with zipfile.ZipFile(f"{folder}/{name}-1.0-py3-none-any.whl", "w") as wheel:
        for path, data in files.items():
            wheel.writestr(path, data)
            record += f"{path},sha256={base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode()[:-1]},{len(data)}\\n"
        wheel.writestr(f"{name}-1.0.dist-info/RECORD", record)
    return f"{name}-1.0-py3-none-any.whl"
"""
HARDENED = """
#if defined __AVX__ || !defined __SSE4_2__ || _FORTIFY_SOURCE != 2 || !__SSP_STRONG__
#error
#endif
#include <yaml.h>
int major(void) { return *yaml_get_version_string(); }
"""
WRAPPED = b"an archive for Meson"


class Archives(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: 20\r\n\r\n" + WRAPPED if self.path == "/part" else b"HTTP/1.0 404 No\r\n\r\n")


def sdist(name, script, files):
    files |= {
        "name": name,
        "build.sh": script,
        "own.py": BACKEND,
        "PKG-INFO": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n",
        "pyproject.toml": '[build-system]\nrequires = []\nbuild-backend = "own"\nbackend-path = ["."]\n',
    }
    with tarfile.open(f"{name}-1.0.tar.gz", "w:gz") as archive:
        for path, text in files.items():
            entry = tarfile.TarInfo(f"{name}-1.0/{path}")
            entry.size = len(text)
            archive.addfile(entry, io.BytesIO(text.encode()))
    with open("requirements.txt", "a") as requirements:
        print(f"./{name}-1.0.tar.gz --hash=sha256:{hashlib.sha256(Path(archive.name).read_bytes()).hexdigest()}", file=requirements)


def asaman(*words):
    line = [os.environ.get("ASAMAN", CHECKOUT / "asaman"), *words, "--cache-dir", sys.argv[1]]
    return subprocess.run(line, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def check(name, holds, shown):
    print(f"ok hermetic: {name}" if holds else re.sub("(?m)^", "  | ", str(shown)) + f"\nnot ok hermetic: {name}", flush=True)


def contents(name):
    with zipfile.ZipFile(next(Path("wheels").glob(f"{name}-*.whl"))) as wheel:
        wheel.extractall("installed")
        return "\n".join(wheel.namelist())


def wrap(name, port):
    address = f"source_url = http://127.0.0.1:{port}/gone\nsource_fallback_url = http://127.0.0.1:{port}/{name}"
    return f"[wrap-file]\n{address}\nsource_filename = {name}.zip\nsource_hash = {hashlib.sha256(WRAPPED if name == 'part' else b'x').hexdigest()}\n"


def main(port):
    load = "import ctypes; library = ctypes.CDLL({})"
    files = {"a.c": HARDENED, "out/good/__init__.py": load.format("__path__[0] + '/libown.so'")}
    static = "echo 'void _start(void) {}' | cc -static -nostdlib -xc - -o out/good/static\n"
    sdist("Good.One", static + "cc -O2 -march=native -shared -fPIC a.c -o out/good/libown.so -lyaml -Wl,--no-as-needed -lreadline", files)
    sdist("opens", "", {"a.c": "#include <yaml.h>", "out/opens/__init__.py": load.format("__path__[0] + '/libyaml-0.so.2'")})
    sdist("borrows", "", {"out/borrows.py": load.format("'libssl.so.3'")})
    program = "#include <yaml.h>\nvoid Py_Initialize(void); int main(void) { Py_Initialize(); }"
    sdist("embeds", "mkdir -p out/embeds-1.0.data/scripts; cc a.c -o out/embeds-1.0.data/scripts/server -lpython3.11", {"a.c": program})
    wraps = {f"subprojects/{name}.wrap": wrap(name, port) for name in ("part", "spare")}
    sdist("wraps", "cp -r subprojects/packagecache out", {"meson.build": "", **wraps})
    settings, lock = Path("asaman.toml"), Path("requirements.build.toml")
    imports = "".join(f"[packages.{name}]\nimports = ['{name}']\n" for name in ("borrows", "opens"))
    settings.write_text("[packages.good-one]\nbuild-tag = '7'\n" + imports)

    log = asaman("build", "--hermetic", "--python", "3.11").stdout
    wheels = " ".join(sorted(wheel.name for wheel in Path("wheels").glob("*.whl")))
    check("only wheels that load are handed out, with true and normal names", re.fullmatch(r"good_one-1.0-7-py3-none-many\S+ wraps\S+", wheels), log)
    check("Python's own OpenSSL does not count", "error: borrows 1.0: does not load: import borrows does not find the library libssl" in log, log)
    check("a program that embeds Python fails", re.search("error: embeds.*no link to libpython", log), log)
    check("the GPL is named", re.search(r"under the GPL.*: readline \S+ \(GPL[^,]*\n", log), log)
    check("a header brings its library, and that its licence", "licenses/bundled/yaml/" in contents("good_one"), contents("good_one"))
    bill = json.loads(next(Path("installed").glob("*/sboms/*")).read_text())
    yaml = next(one for one in bill["components"] if one["name"] == "yaml")
    check("the wheel lists it", re.fullmatch(r"pkg:conda/yaml@[\d.]+\?channel=conda-forge", yaml["purl"]) and "MIT" in str(yaml["licenses"]), yaml)
    check("Meson gets the archives that can be had", "part.zip" in contents("wraps") and "spare.zip is not pinned" in log, log)

    advice = {name: setting for name, setting in re.findall(r"add to asaman.toml.*\n +\[packages.(\w+)\]\n +(.*)", log)}
    settings.write_text(f"{settings.read_text()}{advice['opens']}\n[packages.embeds]\n{advice['embeds']}\n".replace("['borrows']", "[]"))
    log = asaman("lock").stdout + (ended := asaman("build")).stdout
    check("the advice helps", ended.returncode == 0 and "licenses/bundled/yaml/" in contents("opens"), log)
    ended = subprocess.run(["/usr/bin/python3", "-c", "import good, opens; assert good.library.major() == 48"], cwd="installed", capture_output=True)
    check("the wheels work in Debian's Python", ended.returncode == 0, ended.stderr)
    ended = asaman("verify", *Path("wheels").glob("[ow]*.whl"), "--strict")
    check("and match their lock", ended.returncode == 0, ended.stdout)
    lock.write_text(lock.read_text().replace('"part.zip ', '"other.zip '))
    check("an archive that the source does not name is refused", "no .wrap file that names" in (log := asaman("build").stdout), log)


with tempfile.TemporaryDirectory(prefix="asaman-shipping.") as folder, http.server.HTTPServer(("127.0.0.1", 0), Archives) as server:
    os.chdir(folder)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    main(server.server_port)
