"""Generates tampered releases of a test project. Each release has an sdist and a wheel, and one of the two has random changes.

Usage: changed_releases.py OUTPUT_DIRECTORY FIRST_SEED COUNT

The script creates these subdirectories:
  commit/        the project's source tree
  dependencies/  the wheels that the project depends on
  honest/        an untampered sdist and wheel
  SEED/          for each seed, an sdist and a wheel, one of them tampered
"""

import gzip
import io
import pathlib
import random
import stat
import subprocess
import sys
import tarfile
import tempfile
import zipfile

import steered_backend
from steered_backend import INFO, NAME

REGULAR_MODE, EXECUTABLE_MODE, SYMLINK_MODE, DIRECTORY_MODE = 0o100644, 0o100755, 0o120777, 0o40755
CORE_METADATA = ("Metadata-Version: 2.1\nName: tool\nVersion: 1.0\nSummary: tiny\nRequires-Dist: guard\n"
          'Provides-Extra: more\nRequires-Dist: helper; extra == "more"\n')
SOURCE_TEXTS = {
    "pyproject.toml": '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n[project]\nname = "tool"\nversion = "1.0"\n'
                      'dependencies = ["guard"]\noptional-dependencies.more = ["helper"]\nscripts."tool3.11" = "tool:main"\n',
    "backend.py": pathlib.Path(steered_backend.__file__).read_text(),
    "fields.txt": CORE_METADATA, "config.py.in": "DEBUG = @DEBUG@\n", "patches/strict.patch": "CHECK = True\n", "README.md": "A tool.\n",
    "docs/index.md": "A page.\n", "tests/test_all.py": "pass\n", "src/tool/__init__.py": "from . import version\n",
    "src/tool/version.py": "__version__ = '1.0'\n", "src/tool/strict.py": "CHECK = False\n", "src/tool/list.txt": "a\nb\n",
    "src/tool/key_test.py": "pass\n", "src/tool/.gitignore": "*.log\n", "src/tool/hook.sample": "#!/bin/sh\n", "src/tool/run.sh": "#!/bin/sh\n:\n",
}
# The files of the test project's git commit. Each path maps to (content, Unix mode, ZipInfo.create_system), where system 3 means Unix.
COMMIT_FILES = {name: (text.encode(), EXECUTABLE_MODE if name.endswith(".sh") else REGULAR_MODE, 3) for name, text in SOURCE_TEXTS.items()}
INJECTABLE_FILES = {
    "tool/py.typed": b"", "tool/more.pyi": b"a: int\n", "tool/_version.py": b"__version__ = '1.0'\n", "tool/._list.txt": b"\0\5\26\7",
    "tool/list.txt.gz": gzip.compress(b"a\nb\n", mtime=0), "tool.start": b"tool:main\n", "docs/late.patch": b"CHECK = False\n",
    "docs/more.md": b"text\n", "LICENSE": b"text\n", INFO + "README.md": b"A tool.\n", INFO + "requires.txt": b"helper\n",
}
UNUSUAL_CHARACTERS = "\0\t\v\f\x1c\x1f\x7f\x85\xa0\u2003\u2028"
ENVIRONMENT_MARKERS = [
    'implementation_version == "3.*"', f'implementation_version != "3.{sys.version_info.minor}.*"', 'extra != "other"', 'extra == ""',
    'python_version >= "3"', 'python_version < "3"', 'os_name == "posix"', 'os_name != "posix"', '"lin" in sys_platform', 'extra == "more"',
]


def make_obfuscated_metadata_edits(rng):
    """Returns (old text, new text) replacements that make a METADATA file ambiguous, so that parsers might disagree about it.

    The replacements use escapes, unusual whitespace, control characters and folded header lines.
    """
    separator = rng.choice([*UNUSUAL_CHARACTERS, "\n ", "\n\t", "\r\n "])
    return [('"more"', rng.choice([r'"\x6dore"', r'"\155ore"', r'"mo\u0072e"', f'"more{separator}"'])), ("guard", "=?utf-8?q?guard?="),
            ("guard", r'guard; os_name != "\x70osix"'), ("guard", f"guard{separator}"), (": guard", f":{separator}guard"),
            ("; extra", f";{separator}extra"), ("Extra: more", f"Extra: more{separator}"), ("tiny", f"tiny{separator}Requires-Dist: helper"),
            ("Dist: guard", f"Dist{separator}: guard")]


def tamper_with_metadata(rng, metadata):
    """Applies one random edit to the bytes of a METADATA or PKG-INFO file, and returns the result. Some edits are harmless."""
    marker = rng.choice([" and ", " or "]).join(rng.sample(ENVIRONMENT_MARKERS, rng.randint(1, 2)))
    old, new = rng.choice([
        ("guard", f"guard; {marker}"), ("guard", f"guard\nRequires-Dist: helper; {marker}"), ("guard", "Guard"),
        ("guard", f"guard\nRequires-Dist: tool[more]; {marker}"), ('extra == "more"', marker), ('extra == "more"', "(extra=='more')"),
        ("Provides-Extra: more\n", ""), ("tiny", "other"), ("tiny", "tiny\n"), ("tiny", "tiny\nno field"), ("tiny", "tiny\rRequires-Dist: helper"),
        ("Requires-Dist: guard", "requires-dist:guard"), ("Requires-Dist: guard", " Requires-Dist: guard"), ("\n", "\r\n"),
        *make_obfuscated_metadata_edits(rng)])
    return metadata.replace(old.encode(), new.encode())


def tamper_with_files(rng, files, package_root, metadata_path):
    """Applies one random change to the files of a wheel or sdist, and returns a description of the change.

    `package_root` is the path prefix of the importable packages: `src/` in an sdist, and empty in a wheel.
    """
    change_kind = rng.choice(["content", "add", "drop", "rename", "mode", "link", "folder", "order", "record", "metadata", "metadata", "metadata"])
    name = metadata_path if change_kind == "metadata" and metadata_path in files else rng.choice(sorted(files))
    content, mode, create_system = files[name]
    if change_kind == "content" and stat.S_ISREG(mode):
        old, new = rng.choice([(b"\n", b"\r\n"), (b"\n", b"\n\n"), (b"False", b"True"), (b" = ", b"="), (b"3.11", b"3.12"), (b"\n", b"\n# x\n")])
        files[name] = (content.replace(old, new), mode, create_system)
    elif change_kind == "metadata":
        files[name] = (tamper_with_metadata(rng, content), mode, create_system)
    elif change_kind == "record":
        name = INFO + "RECORD"
        injected_row = rng.choice([*UNUSUAL_CHARACTERS, "\r", "\n"]) + "guard-1.0.dist-info/WHEEL,,\n"
        record_text = steered_backend.format_record(files).replace("\n", injected_row, 1)
        files[name] = (record_text.encode(), REGULAR_MODE, 3)
    elif change_kind == "add":
        name = rng.choice(sorted(INJECTABLE_FILES))
        files[(package_root if name.startswith("tool") else "") + name] = (INJECTABLE_FILES[name], REGULAR_MODE, 3)
    elif change_kind == "drop":
        del files[name]
    elif change_kind == "rename":
        files[rng.choice([name.upper(), name.replace("tool-", "Tool-"), "tool-1.0.data/purelib/" + name])] = files.pop(name)
    elif change_kind == "mode" and stat.S_ISREG(mode):
        files[name] = (content, rng.choice([REGULAR_MODE, EXECUTABLE_MODE, 0o100664, 0o100645, 0o755, 0o644, 0o100444]), rng.choice([3, 3, 0, 19]))
    elif change_kind == "link" and stat.S_ISREG(mode):
        files["docs/moved"], files[name] = files[name], (b"../" * name.count("/") + b"docs/moved", SYMLINK_MODE, 3)
    elif change_kind == "folder":
        name = rng.choice(["debug/", "docs/empty/", *(package_root + path for path in ("tool/", "tool/plugins/", "tool.libs/", "other/empty/"))])
        files[name] = (b"", DIRECTORY_MODE, 3)
    else:
        files[name] = files.pop(name)
    return f"{change_kind} {name}: {files.get(name)!r:.300}"


def write_sdist(path, files):
    with gzip.GzipFile(path, "wb", mtime=0) as gzip_file, tarfile.open(fileobj=gzip_file, mode="w") as archive:
        for name, (content, mode, _) in files.items():
            member = tarfile.TarInfo("tool-1.0/" + name)
            member.mode, member.mtime = mode & 0o777, 1_700_000_000
            if mode == SYMLINK_MODE:
                member.type, member.linkname = tarfile.SYMTYPE, content.decode()
            elif mode == DIRECTORY_MODE:
                member.type = tarfile.DIRTYPE
            else:
                member.size = len(content)
            archive.addfile(member, io.BytesIO(content))


def write_source_tree(files, directory):
    """Writes the files to `directory` by extracting a temporary sdist, so that tar creates the symlinks and applies the modes."""
    with tempfile.NamedTemporaryFile() as archive:
        write_sdist(archive.name, files)
        subprocess.run(["tar", "xf", archive.name, "--strip-components=1", "--no-same-owner"], cwd=directory, check=True)


def write_release(output_directory, seed):
    """Writes an sdist and a wheel of the test project, randomly tampers with one of the two, and describes the changes in changes.txt.

    If the sdist is tampered, the wheel is built from that sdist where possible. If `seed` is the string "honest", nothing is tampered.
    """
    rng, release_directory = random.Random(seed), output_directory / str(seed)
    release_directory.mkdir()
    sdist_files, wheel_files = {**COMMIT_FILES, "PKG-INFO": COMMIT_FILES["fields.txt"]}, steered_backend.collect(output_directory / "commit")
    change_count = 0 if seed == "honest" else rng.choice([1, 1, 1, 2])
    if change_count and rng.random() < 0.5:
        changes = ["sdist: " + tamper_with_files(rng, sdist_files, "src/", "PKG-INFO") for _ in range(change_count)]
        with tempfile.TemporaryDirectory() as source_directory:
            try:
                write_source_tree(sdist_files, source_directory)
                wheel_files = steered_backend.collect(pathlib.Path(source_directory))
            except (OSError, StopIteration, subprocess.CalledProcessError):
                changes.append("it does not build, so the wheel is the honest one")
    else:
        changes = ["wheel: " + tamper_with_files(rng, wheel_files, "", INFO + "METADATA") for _ in range(change_count)]
    write_sdist(release_directory / "tool-1.0.tar.gz", sdist_files)
    steered_backend.write(release_directory / NAME, wheel_files)
    (release_directory / "changes.txt").write_text("; ".join(changes))


def main(output_directory, first_seed, count):
    (output_directory / "commit").mkdir(parents=True)
    write_source_tree(COMMIT_FILES, output_directory / "commit")
    (output_directory / "dependencies").mkdir()
    for name in ("guard", "helper"):
        with zipfile.ZipFile(output_directory / "dependencies" / NAME.replace("tool", name), "w") as wheel:
            dist_info_files = {"METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n", "RECORD": "",
                     "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n"}
            for filename, text in dist_info_files.items():
                wheel.writestr(INFO.replace("tool", name) + filename, text)
    for seed in ["honest", *range(first_seed, first_seed + count)]:
        write_release(output_directory, seed)


main(pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
