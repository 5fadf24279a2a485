"""Creates and reads small sdists and wheels for tests. Each `files` parameter is a dictionary that maps paths to text or bytes."""

import base64
import gzip
import hashlib
import io
import re
import tarfile
import zipfile
from pathlib import Path

from harness import CHECKOUT

IN_TREE_BACKEND = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n'


def encode_if_text(content):
    return content.encode() if isinstance(content, str) else content


def format_metadata(name, version, more=""):
    return f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{more}"


def pack_tarball(top, files):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for path, content in files.items():
            member = tarfile.TarInfo(f"{top}/{path}")
            member.size = len(encode_if_text(content))
            archive.addfile(member, io.BytesIO(encode_if_text(content)))
    return gzip.compress(packed.getvalue(), mtime=0)


def make_sdist(name, version, files):
    return {f"{name}-{version}.tar.gz": pack_tarball(f"{name}-{version}", {"PKG-INFO": format_metadata(name, version)} | files)}


def pack_wheel(files):
    """Returns the bytes of a wheel that contains these files and a matching RECORD."""
    record = next(path for path in files if re.fullmatch(r"[^/]+\.dist-info/WHEEL", path)).removesuffix("WHEEL") + "RECORD"
    files = {path: encode_if_text(content) for path, content in files.items() if path != record}
    sums = {path: base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=") for path, content in files.items()}
    files[record] = "".join(f"{path},sha256={sums[path]},{len(files[path])}\n" for path in sums) + f"{record},,\n"
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path, content in files.items():
            archive.writestr(zipfile.ZipInfo(path), content)
    return packed.getvalue()


def make_wheel(name, version, files, more_metadata="", tag="py3-none-any"):
    info = {"METADATA": format_metadata(name, version, more_metadata), "WHEEL": f"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: {tag}\n"}
    return {f"{name}-{version}-{tag}.whl": pack_wheel(files | {f"{name}-{version}.dist-info/{file}": info[file] for file in info})}


def tiny(*names):
    """Creates a minimal sdist for each package name, and returns {file name: bytes}. Each has version 1.0 and no build dependencies."""
    sdists = {}
    for name in names:
        ((file, content),) = make_wheel(name, "1.0", {f"{name}.py": "value = 1\n"}).items()
        backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{file}', 'wb').write({content})\n    return '{file}'\n"
        pyproject = f'[project]\nname = "{name}"\nversion = "1.0"\n{IN_TREE_BACKEND}'
        sdists |= make_sdist(name, "1.0", {"pyproject.toml": pyproject, "backend.py": backend})
    return sdists


def read_archive(archive):
    """Returns {path: bytes} for the regular files in a zip or tar archive."""
    if not str(archive).endswith((".tar", ".tar.gz")):
        with zipfile.ZipFile(archive) as opened:
            return {name: opened.read(name) for name in opened.namelist() if not name.endswith("/")}
    with tarfile.open(archive) as opened:
        return {member.name: opened.extractfile(member).read() for member in opened if member.isfile()}


def sha256(file):
    return hashlib.sha256(Path(file).read_bytes()).hexdigest()


def format_url_with_hash(file):
    return f"{file.as_uri()}#sha256={sha256(file)}"


def built_wheel_hashes(project):
    """Returns {file name: SHA-256} for the wheels in the project's `wheels` directory, which may be empty or missing."""
    return {file.name: sha256(file) for file in project.path.glob("wheels/*.whl")}


def file_hashes(folder, pattern="*.whl"):
    """Returns {file name: SHA-256} for the matching files. Fails if there are none, so that comparing two empty directories cannot pass."""
    digests = {file.name: sha256(file) for file in Path(folder).glob(pattern)}
    assert digests, f"{folder} has no {pattern}"
    return digests


def example_pins(*names, file="requirements.txt"):
    """Returns the hash-pinned requirement lines for the named packages, copied from a requirements file in the examples/ directory."""
    text = (CHECKOUT / "examples" / file).read_text()
    return "".join(re.search(rf"(?m)^{name}==(.*\\\n)*.*\n", text)[0] for name in names)
