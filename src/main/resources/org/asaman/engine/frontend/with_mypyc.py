"""Adds to a wheel what mypyc makes of its modules. `variant.py` runs this file.

Only the wheel's `.py` files take part. The source may hold a `setup.py`, settings, stubs or modules that Python never runs.
"""

import base64
import hashlib
import importlib
import os
import sys
import zipfile
from pathlib import Path


def add(wheel: Path, modules: "list[str]", folder: Path) -> str:
    """Replaces the wheel, and returns its new name."""
    files = read(wheel)
    # Tracebacks name a module by its place in the source.
    top = "src/" if Path("src", modules[0]).exists() else ""
    with zipfile.ZipFile(wheel) as pure:
        pure.extractall(folder / top, [name for name in files if name.endswith(".py")])
    platform_wheel = compile_modules(folder, top, modules)
    compiled = read(platform_wheel)
    libraries = {name: content for name, content in compiled.items() if name.endswith(".so")}
    made = {name.split(".")[0] + ".py" for name in libraries if "__mypyc." not in name}
    if made != set(modules) or any(module[:-3] + "/__init__.py" in files for module in modules):
        sys.exit("asaman: mypyc takes a file for another module than Python does")
    (info,) = (name[: -len("WHEEL")] for name in files if name.endswith(".dist-info/WHEEL") and name.count("/") == 1)
    tagged = wheel.with_name("-".join(wheel.name.split("-")[:-3] + platform_wheel.name.split("-")[-3:]))
    wheel.unlink()
    write(tagged, {**files, **libraries, info + "WHEEL": compiled["compiled-1.dist-info/WHEEL"]}, info + "RECORD")
    return tagged.name


def compile_modules(folder: Path, top: str, modules: "list[str]") -> Path:
    """Gives a wheel that has the compiled files alone."""
    sys.path[:] = [path for path in sys.path if not is_in_source(Path(path).resolve())]
    setuptools = importlib.import_module("setuptools")
    mypycify = importlib.import_module("mypyc.build").mypycify
    os.chdir(folder)
    os.environ["MYPYPATH"] = top
    extensions = mypycify(["--explicit-package-bases", "--ignore-missing-imports", *(top + module for module in modules)])
    setuptools.setup(name="compiled", version="1", py_modules=[], ext_modules=extensions, script_args=["bdist_wheel"])
    return next(folder.glob("dist/*.whl"))


def is_in_source(path: Path) -> bool:
    return Path.cwd() in [path, *path.parents]


def read(wheel: Path) -> "dict[str, bytes]":
    with zipfile.ZipFile(wheel) as archive:
        return {name: archive.read(name) for name in archive.namelist() if not name.endswith("/")}


def write(wheel: Path, files: "dict[str, bytes]", record: str) -> None:
    lines = [record_line(name, content) for name, content in files.items() if name != record]
    with zipfile.ZipFile(wheel, "w") as archive:
        for name, content in {**files, record: "".join([*lines, f"{record},,\n"]).encode()}.items():
            archive.writestr(zipfile.ZipInfo(name), content)


def record_line(name: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
    quoted = '"' + name.replace('"', '""') + '"' if set(name) & set(',"') else name
    return f"{quoted},sha256={digest},{len(content)}\n"
