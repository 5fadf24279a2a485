"""Makes a wheel of a hermetic build independent of conda's packages. `repair.py` runs this file before auditwheel."""

import base64
import hashlib
import importlib
import json
import os
import shutil
import subprocess
import tempfile
import zipfile
from pathlib import Path
from typing import Any

elfutils: Any = importlib.import_module("auditwheel.elfutils")
lddtree: Any = importlib.import_module("auditwheel.lddtree")
policies: Any = importlib.import_module("auditwheel.policy")
repair: Any = importlib.import_module("auditwheel.repair")
elffile: Any = importlib.import_module("elftools.elf.elffile")

MACHINE = os.uname().machine
ELF_MACHINE = "EM_" + MACHINE.upper()
USUAL_TAG = "manylinux_2_28"
# auditwheel expects these on every system. GCC's are bundled only if the tag promises too old ones. Each has its kinds of symbols.
OF_GCC = {"libstdc++.so.6": ("GLIBCXX", "CXXABI"), "libgcc_s.so.1": ("GCC",)}
ALWAYS = {
    "libatomic.so.1": ("LIBATOMIC",),
    "libz.so.1": ("ZLIB",),
    "libexpat.so.1": (),
    **{f"lib{name}-2.0.so.0": () for name in ("glib", "gobject", "gthread")},
}
# What libraries load while they run. `Relocation` makes them look beside themselves.
PLUG_INS = {
    "libcrypto.so": ["/usr/lib/ossl-modules/legacy.so"],
    "libmariadb.so": [
        f"/usr/lib/mariadb/plugin/{name}.so" for name in ("caching_sha2_password", "client_ed25519", "mysql_clear_password", "sha256_password")
    ],
}
# These would look for a server's socket in a folder where any user can make one. Compilers put so short a text into the code too.
SOCKETS = {"libpq": b"/tmp", "libmariadb": b"/tmp/mys", "libmysqlclient": b"/tmp/mys"}
UNIQUE, GLOBAL = 10, 1


def prepare(wheel: str, platform: str) -> "str | None":
    """Writes the wheel that auditwheel gets, and tells auditwheel what to bundle. None for a wheel without machine code."""
    folder = Path(tempfile.mkdtemp())
    with zipfile.ZipFile(wheel) as archive:
        archive.extractall(folder / "files")
        members = archive.infolist()
    modules = [file for file, elf in elfutils.elf_file_filter(sorted(folder / "files" / member.filename for member in members if not member.is_dir()))
               if elf["e_machine"] == ELF_MACHINE and elf["e_type"] != "ET_REL"]
    if not modules:
        return None
    for module in modules:
        keep_relative_paths(module)
    # Some packages keep their libraries in a subfolder.
    subfolders = sorted({str(file.parent) for file in Path("/usr/lib").glob("*/lib*.so.*")})
    os.environ["AUDITWHEEL_LD_LIBRARY_PATH"] = ":".join(["/usr/lib", *subfolders])
    libraries = {name: library.realpath for module in modules for name, library in lddtree.ldd(module).libraries.items() if library.realpath}
    libraries = {name: file for name, file in libraries.items() if not file.is_relative_to(folder)}
    own = wheel.partition("-")[0] + ".libs"
    added = {
        f"{own}/{file.parent.name}/{file.name}": file
        for stem, files in PLUG_INS.items() if any(name.startswith(stem) for name in libraries)
        for file in map(Path, files) if file.exists()
    }
    bundle(modules, libraries, platform, folder / "policies.json")
    with zipfile.ZipFile(folder / wheel, "w") as archive:
        for member in members:
            content = b"" if member.is_dir() else (folder / "files" / member.filename).read_bytes()
            if member.filename.endswith(".dist-info/RECORD"):  # auditwheel finds the files by it, and writes it again
                content += "".join(f"{name},{record_hash(file)}\n" for name, file in added.items()).encode()
            archive.writestr(member, content)
        for name, file in added.items():
            archive.writestr(zipfile.ZipInfo(name), file.read_bytes())
    return str(folder / wheel)


def record_hash(file: Path) -> str:
    content = file.read_bytes()
    return f"sha256={base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b'=').decode()},{len(content)}"


def keep_relative_paths(module: Path) -> None:
    """A module must not look for libraries in the folder of its build: any user can make that folder."""
    found = subprocess.run(["patchelf", "--print-rpath", module], capture_output=True, text=True, check=False).stdout.strip()
    kept = ":".join(path for path in found.split(":") if path.startswith(("$ORIGIN", "${ORIGIN}")))
    if kept != found:
        subprocess.run(["patchelf", "--remove-rpath", module], check=True)
        if kept:
            subprocess.run(["patchelf", "--force-rpath", "--set-rpath", kept, module], check=True)


def bundle(modules: "list[Path]", libraries: "dict[str, Path]", platform: str, file: Path) -> None:
    """Takes the libraries that the wheel must bring out of auditwheel's policies."""
    glibc = policies.Libc.GLIBC
    every = json.loads(policies._POLICY_JSON_MAP[glibc].read_text())
    wanted = platform.removesuffix("_" + MACHINE)
    by_name = {name: policy for policy in every for name in (policy["name"], *policy["aliases"])}
    promised = by_name.get(wanted, by_name[USUAL_TAG])["symbol_versions"][MACHINE]
    bundled: dict[str, tuple[str, ...]] = dict(ALWAYS)
    for name, kinds in OF_GCC.items():
        users = [*modules, *(library for other, library in libraries.items() if other in bundled or other not in OF_GCC)]
        used = (symbol for _, elf in elfutils.elf_file_filter(users) for symbol in elfutils.elf_find_versioned_symbols(elf))
        needed = {version for library, version in used if library == name}
        if not needed <= {f"{kind}_{number}" for kind in kinds for number in promised[kind]}:
            bundled[name] = kinds
    for policy in every:
        policy["lib_whitelist"] = [name for name in policy["lib_whitelist"] if name not in bundled]
        policy["blacklist"] = {name: symbols for name, symbols in policy["blacklist"].items() if name not in bundled}
        for versions in policy["symbol_versions"].values():
            for kind in (kind for kinds in bundled.values() for kind in kinds):
                versions.pop(kind, None)
    file.write_text(json.dumps(every))
    policies._POLICY_JSON_MAP[glibc] = file
    vars(shutil).update(copy2=copy_library)


def copy_library(source: Path, target: Path) -> None:
    """Leaves out debug information. Symbols that the loader shares between all copies of libstdc++ would crash its streams."""
    subprocess.run(["strip", "--strip-debug", "-o", target, source], check=True)
    os.chmod(target, 0o755)
    if place := SOCKETS.get(source.name.partition(".")[0]):
        Path(target).write_bytes(Path(target).read_bytes().replace(place, place.replace(b"/tmp", b"/run")))
    if source.name.startswith("libstdc++."):
        with open(target, "r+b") as file:
            symbols = elffile.ELFFile(file).get_section_by_name(".dynsym")
            table = bytearray(symbols.data())
            table[4::24] = bytes(GLOBAL << 4 | kind & 15 if kind >> 4 == UNIQUE else kind for kind in table[4::24])
            file.seek(symbols["sh_offset"])
            file.write(table)
