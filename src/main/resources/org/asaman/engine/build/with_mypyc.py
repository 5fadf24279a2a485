"""Adds to a wheel what mypyc makes of its modules. `variant.py` runs this file.

Only the wheel's Python files take part. The source may hold a `setup.py`, settings or modules that its own backend ignores.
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
    with zipfile.ZipFile(wheel) as pure:
        files = {member.filename: (member, pure.read(member)) for member in pure.infolist()}
        # Tracebacks name a module by its place in the source.
        top = "src/" if Path("src", modules[0]).exists() else ""
        pure.extractall(folder / top, [name for name in files if name.endswith((".py", ".pyi"))])
    platform_wheel = compile_modules(folder, [top + module for module in modules])
    (info,) = (name[: -len("WHEEL")] for name in files if name.endswith(".dist-info/WHEEL") and name.count("/") == 1)
    with zipfile.ZipFile(platform_wheel) as compiled:
        for member in compiled.infolist():
            if member.filename.endswith(".dist-info/WHEEL"):
                files[info + "WHEEL"] = files[info + "WHEEL"][0], compiled.read(member)
            elif member.filename.endswith(".so"):
                files[member.filename] = member, compiled.read(member)
    record, _ = files.pop(info + "RECORD")
    lines = [record_line(name, content) for name, (member, content) in files.items() if not member.is_dir()]
    files[record.filename] = record, "".join([*lines, f"{record.filename},,\n"]).encode()
    wheel.unlink()
    name = "-".join(wheel.name.split("-")[:-3] + platform_wheel.name.split("-")[-3:])
    with zipfile.ZipFile(wheel.with_name(name), "w") as merged:
        for member, content in files.values():
            merged.writestr(member, content)
    return name


def compile_modules(folder: Path, paths: "list[str]") -> Path:
    """Gives a wheel that has the compiled files alone."""
    sys.path[:] = [path for path in sys.path if Path.cwd() not in [Path(path).resolve(), *Path(path).resolve().parents]]
    setuptools, mypyc = map(importlib.import_module, ("setuptools", "mypyc.build"))
    os.chdir(folder)
    setuptools.setup(name="compiled", py_modules=[], ext_modules=mypyc.mypycify(paths), script_args=["bdist_wheel"])
    return next(folder.glob("dist/*.whl"))


def record_line(name: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
    quoted = '"' + name.replace('"', '""') + '"' if set(name) & set(',"') else name
    return f"{quoted},sha256={digest},{len(content)}\n"
