"""A tiny build backend for tampering tests. Its output depends on the source's contents, symlinks, modes, folders and stray files."""

import base64
import hashlib
import os
import pathlib
import zipfile

INFO = "tool-1.0.dist-info/"
NAME = "tool-1.0-py3-none-any.whl"


def record(files):
    def row(name, content):
        return f'"{name}",sha256={base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")},{len(content)}\n'

    return "".join(row(name, file[0]) for name, file in files.items() if not name.endswith("/")) + INFO + "RECORD,,\n"


def write(path, files):
    """Writes a wheel. `files` maps each member's name to its content, its mode and its ZIP `create_system` value."""
    with zipfile.ZipFile(path, "w") as wheel:
        for name, (content, mode, system) in {**files, INFO + "RECORD": (record(files).encode(), 0o100644, 3), **files}.items():
            member = zipfile.ZipInfo(name)
            member.external_attr, member.create_system = mode << 16, system
            wheel.writestr(member, content)


def collect(root):
    files = {}
    for path in sorted((root / "src").rglob("*")):
        name = path.relative_to(root / "src").as_posix()
        if path.is_file() and not path.is_symlink():
            files[name] = (path.read_bytes(), 0o100755 if path.stat().st_mode & 0o100 else 0o100644, 3)
        elif path.is_dir() and not os.listdir(path):
            files[name + "/"] = (b"", 0o40755, 3)
    texts = {f"tool/{patch.stem}.py": patch.read_text() for patch in sorted(root.glob("*/*.patch"))}
    texts["tool/config.py"] = (root / "config.py.in").read_text().replace("@DEBUG@", str((root / "debug").is_dir()))
    # Like hatchling, this backend prefers the sdist's metadata file if there is one.
    texts[INFO + "METADATA"] = next(path for path in (root / "PKG-INFO", root / "fields.txt") if path.exists()).read_text()
    texts[INFO + "WHEEL"] = "Wheel-Version: 1.0\nGenerator: steered\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    texts[INFO + "entry_points.txt"] = "[console_scripts]\ntool3.11 = tool:main\n"
    return {**files, **{name: (text.encode(), 0o100644, 3) for name, text in texts.items()}}


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    write(pathlib.Path(wheel_directory, NAME), collect(pathlib.Path()))
    return NAME
