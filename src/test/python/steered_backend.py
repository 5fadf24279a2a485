"""A tiny build backend for tests that tamper with sdists and wheels.

The built wheel depends on many details of the source tree: file contents, extra files, symlinks, modes and directories.
"""

# Edit this file with care: the tests in src/e2e/verify create variants of it by string replacement, so they depend on its exact code.

import base64
import hashlib
import os
import pathlib
import zipfile

INFO = "tool-1.0.dist-info/"
NAME = "tool-1.0-py3-none-any.whl"


def format_record(files):
    """Returns the text of a wheel's RECORD file, with the hash and size of each of these files."""
    def format_row(name, content):
        return f'"{name}",sha256={base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")},{len(content)}\n'

    return "".join(format_row(name, member[0]) for name, member in files.items() if not name.endswith("/")) + INFO + "RECORD,,\n"


def write(path, files):
    """Writes a wheel, adding RECORD if it is missing. `files` maps each member's name to (content, Unix mode, ZIP `create_system`)."""
    with zipfile.ZipFile(path, "w") as wheel:
        for name, (content, mode, create_system) in {**files, INFO + "RECORD": (format_record(files).encode(), 0o100644, 3), **files}.items():
            member = zipfile.ZipInfo(name)
            member.external_attr, member.create_system = mode << 16, create_system
            wheel.writestr(member, content)


def collect(root):
    """Reads the source tree at `root`, and returns the wheel's files as {path: (content, Unix mode, ZipInfo.create_system)}.

    The wheel has the files in src/, one module for each *.patch file, a module generated from config.py.in, and the metadata.
    """
    files = {}
    for path in sorted((root / "src").rglob("*")):
        name = path.relative_to(root / "src").as_posix()
        if path.is_file() and not path.is_symlink():
            files[name] = (path.read_bytes(), 0o100755 if path.stat().st_mode & 0o100 else 0o100644, 3)
        elif path.is_dir() and not os.listdir(path):
            files[name + "/"] = (b"", 0o40755, 3)
    generated_texts = {f"tool/{patch.stem}.py": patch.read_text() for patch in sorted(root.glob("*/*.patch"))}
    generated_texts["tool/config.py"] = (root / "config.py.in").read_text().replace("@DEBUG@", str((root / "debug").is_dir()))
    # Like hatchling, copy the metadata from PKG-INFO if that file exists. Only an sdist has it.
    generated_texts[INFO + "METADATA"] = next(path for path in (root / "PKG-INFO", root / "fields.txt") if path.exists()).read_text()
    generated_texts[INFO + "WHEEL"] = "Wheel-Version: 1.0\nGenerator: steered\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    generated_texts[INFO + "entry_points.txt"] = "[console_scripts]\ntool3.11 = tool:main\n"
    return {**files, **{name: (text.encode(), 0o100644, 3) for name, text in generated_texts.items()}}


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    write(pathlib.Path(wheel_directory, NAME), collect(pathlib.Path()))
    return NAME
