"""Repairs a wheel by the build rules from the second on. It wraps `repair.py` and `portable.py`, which alone decide the bytes of older locks.

Before auditwheel, it adds the files of the setting `include`, and gives machine code a platform tag.
After auditwheel, it adds the licences of all that the wheel took from conda-forge.
"""

import contextlib
import functools
import importlib
import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, BinaryIO

base: Any = importlib.import_module("repair")
portable: Any = importlib.import_module("portable")
sboms: Any = importlib.import_module("auditwheel.sboms")
provides: Any = importlib.import_module("auditwheel._vendor.whichprovides")
wheel_abi: Any = importlib.import_module("auditwheel.wheel_abi")
wheeltools: Any = importlib.import_module("auditwheel.wheeltools")
licenses: Any = importlib.import_module("packaging.licenses")

HERE = Path(__file__).resolve().parent
PREFIX = Path("/usr")
INFO = PREFIX / "conda-info"
# auditwheel expects these on every system, but servers and containers lack them.
X11 = ("libX11.so.6", "libXext.so.6", "libXrender.so.1", "libICE.so.6", "libSM.so.6")
DEBIAN_CERTIFICATES = b"/etc/ssl/certs/ca-certificates.crt\0"
# `certificates.c` has a replacement for each.
READ_CERTIFICATES = ("X509_STORE_load_file", "fopen")
plain_look, plain_repair, plain_check, refuse_planted = base.look, base.repair, base.check, base.refuse_planted
keep_relative_paths, plain_is_strippable = portable.keep_relative_paths, base.is_strippable


@functools.cache
def owners() -> dict[Path, str]:
    """The package of each file in this root."""
    found = {}
    for folder in sorted(INFO.iterdir()):
        if (folder / "paths.json").exists():
            paths = [entry["_path"] for entry in json.loads((folder / "paths.json").read_text())["paths"]]
        else:
            paths = (folder / "files").read_text().splitlines()
        found.update({PREFIX / path: folder.name for path in paths})
    return found


@functools.cache
def about(package: str) -> Any:
    return json.loads((INFO / package / "index.json").read_text())


@functools.cache
def parsed_library(path: Path) -> Any:
    """Parses the headers of a pinned library once. auditwheel would do that again for each module that needs it."""
    elf = portable.elffile.ELFFile(path.open("rb"))
    segments = list(elf.iter_segments())
    for segment in segments:
        if segment["p_type"] == "PT_DYNAMIC":
            segment.iter_tags = list(segment.iter_tags()).copy
    elf.iter_segments = segments.copy
    return elf


def parsed_file(file: BinaryIO) -> Any:
    """The files of a wheel change during its repair, and those of the root do not."""
    path = Path(file.name).resolve()
    return parsed_library(path) if path.is_relative_to(PREFIX) else portable.elffile.ELFFile(file)


def files_in(path: Path) -> list[Path]:
    return sorted(file for file in (path, *path.rglob("*")) if file.is_file())


def machine_code(folder: Path) -> list[Path]:
    found = portable.elfutils.elf_file_filter(files_in(folder))
    return [file for file, elf in found if elf["e_machine"] == portable.ELF_MACHINE and elf["e_type"] != "ET_REL"]


@contextlib.contextmanager
def unpacked(wheel: Path) -> Iterator[Any]:
    """Makes the wheel's files the current folder, and then writes the wheel again."""
    with wheeltools.InWheelCtx(wheel) as files:
        files.out_wheel, files.zip_compression_level = wheel, 1
        wheel.unlink()
        yield files


def copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)
    target.chmod(0o755 if source.stat().st_mode & 0o100 else 0o644)


def include(setting: dict[str, str]) -> dict[Path, Path]:
    """Copies files of pinned packages, and returns the origin of each. The target of a pattern is a folder."""
    copied = {}
    for source, target in setting.items():
        places = {path: Path(target, path.name) for path in PREFIX.glob(source)} if "*" in source else {PREFIX / source: Path(target)}
        files = {to / file.relative_to(path): file.resolve() for path, to in places.items() for file in files_in(path) if file.resolve() in owners()}
        if not files:
            raise base.Refused(f"no pinned package has {source}", "correct the setting 'include', or add that package to 'libraries'")
        for to, file in sorted(files.items()):
            top = Path(to.parts[0])
            if to.exists() or top.suffix == ".dist-info" or any(folder.is_file() for folder in to.parents):
                raise base.Refused(f"'include' cannot write {to}, which belongs to the wheel", "choose another place in that setting")
            if top != to and top.name.isidentifier() and not top.exists():  # code finds such a folder by importing it
                top.mkdir()
                (top / "__init__.py").touch()
            copy(file, to)
        copied.update(files)
    return copied


def tag_for_platform(wheel: Path) -> Path:
    """Corrects the tags of a wheel that calls itself pure, and returns its new name."""
    start, python, abi, _ = wheel.name.rsplit("-", 3)
    if any(Path().rglob("*" + sysconfig.get_config_var("EXT_SUFFIX"))):
        python = f"cp3{sys.version_info.minor}"
        abi = python + sys.abiflags
    (file,) = Path().glob("*.dist-info/WHEEL")
    kept = re.sub(r"(?im)^(Tag|Root-Is-Purelib):.*\n?", "", file.read_text()).rstrip()
    file.write_text(f"{kept}\nRoot-Is-Purelib: false\n" + "".join(f"Tag: {one}-{abi}-linux_{portable.MACHINE}\n" for one in python.split(".")))
    return wheel.with_name(f"{start}-{python}-{abi}-linux_{portable.MACHINE}.whl")


def find_own_libraries(module: Path) -> None:
    """Adds a search path for each library of the wheel that a module does not find. Its package may load that library first."""
    keep_relative_paths(module)
    top = next(folder for folder in reversed(module.parents) if any(folder.glob("*.dist-info")))
    try:
        needed = portable.elfutils.elf_read_dt_needed(module)
    except ValueError:  # it is linked statically
        return
    for name in needed:
        own = libraries_in(top).get(name)
        library = own and portable.lddtree.ldd(module).libraries.get(name)
        # Installers move the files of .data.
        if own and library and not library.realpath and not any(file.relative_to(top).parts[0].endswith(".data") for file in (own, module)):
            subprocess.run(["patchelf", "--force-rpath", "--add-rpath", f"$ORIGIN/{os.path.relpath(own.parent, module.parent)}", module], check=True)


@functools.cache
def libraries_in(folder: Path) -> dict[str, Path]:
    return {file.name: file for file in sorted(folder.rglob("*.so*"))}


def stage(request: Any) -> dict[Path, Path]:
    """Prepares auditwheel and its wheel, which the request then names. Returns what `include` copied."""
    built = HERE / request["wheel"]
    base.refuse_planted = lambda _: refuse_planted(built)
    portable.ALWAYS.update(dict.fromkeys(X11, ()))
    ldd, left = portable.lddtree.ldd, frozenset(request["system-libraries"])
    # The function passes the patterns on when it calls itself.
    wheel_abi.ldd = portable.lddtree.ldd = lambda path, *more, **named: ldd(path, *more) if more else ldd(path, **{**named, "exclude": left})
    with zipfile.ZipFile(built) as archive:
        in_purelib = any(".data/purelib/" in name for name in archive.namelist())
    if not (request["include"] or built.name.endswith("-any.whl") or in_purelib):
        return {}
    os.chdir(tempfile.mkdtemp())
    with unpacked(Path(shutil.copyfile(built, built.name)).resolve()) as files:
        for folder in filter(machine_code, list(Path().glob("*.data/purelib"))):  # auditwheel refuses machine code there
            shutil.copytree(folder, ".", dirs_exist_ok=True)
            shutil.rmtree(folder)
        included = include(request["include"])
        if built.name.endswith("-any.whl") and machine_code(Path()):
            files.out_wheel = tag_for_platform(files.out_wheel)
        request["wheel"] = files.out_wheel.name
    return included


def check(wheel: str, found: Any, policy: Any, trees: Any) -> None:
    if missing := sorted(base.libraries_of(found, policy).get(None, ())):
        raise base.Refused(
            f"{base.who_needs(trees, missing[0])} cannot load, as it needs {', '.join(missing)}, which no pinned package has",
            f"add its package to the setting 'libraries', or set system-libraries = {json.dumps(missing)} if it comes from elsewhere",
        )
    plain_check(wheel, found, policy, trees)


def find_certificates_anywhere(library: Path) -> None:
    """libcurl and GnuTLS know one file of certificates, and no path holds on every Linux. So they open it through `certificates.c`."""
    content = library.read_bytes()
    used = [name for name in READ_CERTIFICATES if f"\0{name}\0".encode() in content]
    if DEBIAN_CERTIFICATES not in content or not used:
        return
    # Each library has a helper of its own, which calls that library's OpenSSL.
    helper, names = library.with_name(library.name.partition(".")[0] + "-certificates.so"), Path(tempfile.mkdtemp(), "names")
    source = (HERE / "certificates.c").read_bytes()
    subprocess.run(["gcc", "-O2", "-s", "-shared", "-fPIC", f"-DFOR_{used[0]}", "-xc", "-", "-o", helper], input=source, check=True)
    names.write_text(f"{used[0]} asaman_{used[0]}\n")
    for change in ("--clear-symbol-version", used[0]), ("--rename-dynamic-symbols", str(names)), ("--add-needed", helper.name):
        subprocess.run(["patchelf", *change, library], check=True)
    subprocess.run(["patchelf", "--force-rpath", "--set-rpath", "$ORIGIN", library], check=True)


def licence_texts(package: str) -> dict[Path, Path]:
    """A project that conda-forge splits may have its texts in only one package. Its parts have one version, and one needs the other."""

    def needs(one: str, other: str) -> bool:
        return any(requirement.replace("[", " ").split()[0] == other for requirement in about(one).get("depends", ()))

    same_version = [folder.name for folder in sorted(INFO.iterdir()) if about(folder.name)["version"] == about(package)["version"]]
    for name in (package, *(other for other in same_version if needs(other, package) or needs(package, other))):
        texts = {file.relative_to(INFO / name / "licenses"): file for file in files_in(INFO / name / "licenses")}
        texts |= {Path(file.name): file for file in files_in(INFO / name / "LICENSE.txt")}
        texts |= {Path(file.name): file for file in files_in(PREFIX / "share/licenses") if owners().get(file) == name}
        if texts:
            return texts
    return {}


def bill_of_materials(wheel: str, packages: list[str]) -> str:
    sboms.whichprovides = lambda names: {name: provides.ProvidedBy("conda", name, about(name)["version"]) for name in names}
    bill = sboms.create_sbom_for_wheel(wheel, packages)
    for component in bill["components"][1:]:
        component["purl"] += "?channel=conda-forge"
        if licence := about(component["name"]).get("license"):
            try:
                component["licenses"] = [{"expression": licenses.canonicalize_license_expression(licence)}]
            except licenses.InvalidLicenseExpression:
                component["licenses"] = [{"license": {"name": licence}}]
    return json.dumps(bill)


def is_strippable(start: bytes, _: bytes) -> bool:
    """Compares a file with a library of the root, as this Python may be for another processor than the wheel."""
    with open(PREFIX / "lib/libz.so.1", "rb") as library:
        return bool(plain_is_strippable(start, library.read(20)))


def look(request: Any) -> Any:
    stage(request)
    return plain_look(request)


def repair(request: Any, out: str) -> Any:
    included = stage(request)
    answer = plain_repair(request, out)
    taken = {Path(graft["file"]): Path(graft["path"]).resolve() for graft in answer["grafted"]} | included
    texts = {package: licence_texts(package) for package in sorted({owners()[file] for file in taken.values()})}
    if texts:
        with unpacked(Path(out, answer["wheel"])):
            (dist_info,) = Path().glob("*.dist-info")
            for graft in answer["grafted"]:
                find_certificates_anywhere(Path(graft["file"]))
            for package, files in texts.items():
                for name, file in files.items():
                    copy(file, dist_info / "licenses/bundled" / package / name)
            (dist_info / "sboms").mkdir(exist_ok=True)
            (dist_info / "sboms/auditwheel.cdx.json").write_text(bill_of_materials(answer["wheel"], list(texts)))
    return answer | {
        "included": [{"file": str(to), "path": str(file), "package": owners()[file]} for to, file in included.items() if machine_code(file)],
        "packages": [
            {"name": name, "version": about(name)["version"], "license": about(name).get("license", ""), "text": bool(files)}
            for name, files in texts.items()
        ],
    }


if __name__ == "__main__":
    vars(base).update(look=look, repair=repair, check=check, is_strippable=is_strippable, prepared=portable.prepare)
    portable.keep_relative_paths = find_own_libraries
    vars(portable.lddtree).update(ELFFile=parsed_file, _get_platform=functools.lru_cache(1024)(portable.lddtree._get_platform))
    os.environ["AUDITWHEEL_ZIP_COMPRESSION_LEVEL"] = "1"  # asaman compresses the wheel again
    base.main()
