#!/usr/bin/env python3
"""Crates from git come by their locked commit. Without a lock, the day of the upload chooses the versions, and not the module."""

import functools
import hashlib
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import tarfile
import tempfile
import threading
import zipfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
ASAMAN = os.environ.get("ASAMAN", CHECKOUT / "asaman")
WHEEL = "tool-1.0-py3-none-linux_x86_64.whl"
FIELDS = "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n"
BACKEND = (CHECKOUT / "src/test/python/steered_backend.py").read_text() + f"""
def build_wheel(folder, *_, **__):
    assert os.system("cargo build --release") == 0
    files = {{"tool.so": next(pathlib.Path("target").rglob("libtool.so")).read_bytes(), INFO + "METADATA": {FIELDS.encode()!r},
             INFO + "WHEEL": b"Wheel-Version: 1.0\\nRoot-Is-Purelib: false\\nTag: py3-none-linux_x86_64\\n"}}
    write(pathlib.Path(folder, "{WHEEL}"), {{name: (content, 0o100644, 3) for name, content in files.items()}})
    return "{WHEEL}"
"""
# The large table keeps symbols off the last page of code, which the proof would refuse.
LIBRARY = """#![no_std]
#[panic_handler] fn stop(_: &core::panic::PanicInfo) -> ! { loop {} }
#[no_mangle] pub static mut TABLE: [usize; 1024] = [1; 1024];
#[no_mangle] pub extern "C" fn word() -> *const u8 { helper::word() }
"""
HELPER = '#![no_std] pub fn word() -> *const u8 { concat!("%s ", file!()).as_ptr() }'
PUBLISH = """RUSTFLAGS=--remap-path-prefix=$CARGO_HOME=/root/.cargo python3 -c 'import backend; backend.build_wheel("files")' 2>&1"""


class Registry(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def report(good, name, log=""):
    print("" if good else "".join(f"  | {line}\n" for line in log.splitlines()), end="")
    print(f"{'ok' if good else 'not ok'} crates: {name}", flush=True)


def write(folder, files):
    for path, text in files.items():
        pathlib.Path(folder, path).parent.mkdir(parents=True, exist_ok=True)
        pathlib.Path(folder, path).write_text(text)


def pack(folder, archive, top):
    pathlib.Path(archive).parent.mkdir(parents=True, exist_ok=True)
    with tarfile.open(archive, "w:gz") as packed:
        packed.add(folder, top)


def shell(folder, command):
    subprocess.run(command, shell=True, cwd=folder, check=True, stdout=subprocess.DEVNULL)


def asaman(words):
    done = subprocess.run([ASAMAN, *words.split(), "--cache-dir", "cache"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return done.returncode, done.stdout


def project(folder, dependency):
    write(folder, {"PKG-INFO": FIELDS, "backend.py": BACKEND, "src/lib.rs": LIBRARY,
                   "pyproject.toml": '[build-system]\nrequires = ["maturin"]\nbuild-backend = "backend"\nbackend-path = ["."]\n',
                   "Cargo.toml": '[package]\nname = "tool"\nversion = "1.0.0"\nedition = "2021"\n[lib]\ncrate-type = ["cdylib"]\n'
                                 f'[profile.release]\npanic = "abort"\nlto = true\n[dependencies]\nhelper = {dependency}\n'})


def start_registry():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Registry, directory="registry"))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    address, pages = f"http://127.0.0.1:{server.server_port}", {}
    # The last release of `other` is too new for any upload here, so it must not choose the version of `helper`.
    for name, patch, needs in [*(("helper", patch, []) for patch in range(4)), ("other", 0, []), ("other", 3, ["=1.0.0"])]:
        version, file = f"1.0.{patch}", pathlib.Path(f"registry/{name}/1.0.{patch}/download")
        manifest = f'[package]\nname = "{name}"\nversion = "{version}"\n' + "".join(f'[dependencies]\nhelper = "{need}"\n' for need in needs)
        write("crate", {"Cargo.toml": manifest, "src/lib.rs": HELPER % patch})
        pack("crate", file, f"{name}-{version}")
        deps = [{"name": "helper", "req": need, "features": [], "optional": False, "default_features": True} for need in needs]
        page = f"registry/{name[:2]}/{name[2:4]}/{name}"
        pages[page] = pages.get(page, "") + json.dumps({
            "name": name, "vers": version, "deps": deps, "cksum": hashlib.sha256(file.read_bytes()).hexdigest(),
            "features": {}, "yanked": False, "pubtime": f"2025-0{patch + 1}-01T00:00:00Z"}) + "\n"
    write(".", {"registry/config.json": json.dumps({"dl": address}), **pages,
                "cargo/config.toml": f'net.git-fetch-with-cli = true\n[source.crates-io]\nreplace-with = "own"\n'
                                     f'[source.own]\nregistry = "sparse+{address}/"\n'})


def check_git():
    write("host/owner/fork", {"Cargo.toml": '[workspace]\nmembers = ["all/*"]\n[workspace.package]\nversion = "2.0.0"\n',
                              "all/a/Cargo.toml": '[package]\nname = "fork"\nversion.workspace = true\n[dependencies]\nhelper = "1"\n',
                              "all/a/src/lib.rs": HELPER % "locked"})
    commit = "git add . && git -c user.name=test -c user.email=test@example.invalid commit -qm Change"
    shell("host/owner/fork", f"git init -qb main && {commit}")
    project("forked", '{ package = "fork", git = "https://codeberg.org/owner/fork", branch = "main" }')
    shell("forked", "cargo generate-lockfile -q")
    shell("host/owner/fork", f"sed -i s/locked/later/ all/a/src/lib.rs && {commit}")
    pack("forked", "git/tool-1.0.tar.gz", "tool-1.0")
    code, log = asaman("build git/tool-1.0.tar.gz -o built")
    report(code == 0 and b"locked /" in zipfile.ZipFile(f"built/{WHEEL}").read("tool.so"), "a crate from git has its locked commit", log)
    shutil.copytree("git", "forked/files")
    shell("forked", PUBLISH)
    write("forked", {"requirements.txt": "-f files\ntool==1.0\n"})
    code, log = asaman("verify forked/requirements.txt --machine-code --require equivalent -v")
    report(code == 0, "and a module that names its checkout is proven", log)


def check_versions():
    project("unlocked", '"1"\nother = "1"')
    for version, code, text, name in (("1.0.2", 0, "Cargo chose helper-1.0.2", "the version of the upload's day passes, and is listed"),
                                      ("1.0.1", 0, "Cargo chose helper-1.0.1", "so does that of the day before"),
                                      ("1.0.0", 1, "at its upload: helper 1.0.0", "any other version is a finding that names it")):
        shutil.copytree("unlocked", version)
        pack("unlocked", f"{version}/files/tool-1.0.tar.gz", "tool-1.0")
        shell(version, "cargo generate-lockfile -q && cargo update -q other --precise 1.0.0")
        shell(version, f"cargo update -q helper --precise {version} && {PUBLISH}")
        write(version, {"requirements.txt": "-f files\ntool==1.0\n"})
        found, log = asaman(f"verify {version}/requirements.txt --machine-code --require equivalent --exclude-newer 2025-03-01T12:00:00Z -v")
        report(found == code and text in log, name, log)


with tempfile.TemporaryDirectory(prefix="asaman-crates.") as scratch:
    os.chdir(scratch)
    write(".", {"gitconfig": f'[url "file://{scratch}/host/"]\ninsteadOf = https://codeberg.org/\n'})
    os.environ.update(CARGO_HOME=f"{scratch}/cargo", GIT_CONFIG_GLOBAL=f"{scratch}/gitconfig", GIT_ALLOW_PROTOCOL="file")
    start_registry()
    check_git()
    check_versions()
