"""Generates a test project, and releases of that project with a randomly tampered wheel or sdist.

Usage: changed_releases.py FOLDER FIRST_SEED COUNT
FOLDER gets `commit`, the release `honest`, a release for each seed, and the wheels of `dependencies`.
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

PLAIN, PROGRAM, LINK, FOLDER = 0o100644, 0o100755, 0o120777, 0o40755
FIELDS = ("Metadata-Version: 2.1\nName: tool\nVersion: 1.0\nSummary: tiny\nRequires-Dist: guard\n"
          'Provides-Extra: more\nRequires-Dist: helper; extra == "more"\n')
TEXTS = {
    "pyproject.toml": '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n[project]\nname = "tool"\nversion = "1.0"\n'
                      'dependencies = ["guard"]\noptional-dependencies.more = ["helper"]\nscripts."tool3.11" = "tool:main"\n',
    "backend.py": pathlib.Path(steered_backend.__file__).read_text(),
    "fields.txt": FIELDS, "config.py.in": "DEBUG = @DEBUG@\n", "patches/strict.patch": "CHECK = True\n", "README.md": "A tool.\n",
    "docs/index.md": "A page.\n", "tests/test_all.py": "pass\n", "src/tool/__init__.py": "from . import version\n",
    "src/tool/version.py": "__version__ = '1.0'\n", "src/tool/strict.py": "CHECK = False\n", "src/tool/list.txt": "a\nb\n",
    "src/tool/key_test.py": "pass\n", "src/tool/.gitignore": "*.log\n", "src/tool/hook.sample": "#!/bin/sh\n", "src/tool/run.sh": "#!/bin/sh\n:\n",
}
COMMIT = {name: (text.encode(), PROGRAM if name.endswith(".sh") else PLAIN, 3) for name, text in TEXTS.items()}
ADDED = {"tool/py.typed": b"", "tool/more.pyi": b"a: int\n", "tool/_version.py": b"__version__ = '1.0'\n", "tool/._list.txt": b"\0\5\26\7",
         "tool/list.txt.gz": gzip.compress(b"a\nb\n", mtime=0), "tool.start": b"tool:main\n", "docs/late.patch": b"CHECK = False\n",
         "docs/more.md": b"text\n", "LICENSE": b"text\n", INFO + "README.md": b"A tool.\n", INFO + "requires.txt": b"helper\n"}
ODD = "\0\t\v\f\x1c\x1f\x7f\x85\xa0\u2003\u2028"
MARKERS = ['implementation_version == "3.*"', f'implementation_version != "3.{sys.version_info.minor}.*"', 'extra != "other"', 'extra == ""',
           'python_version >= "3"', 'python_version < "3"', 'os_name == "posix"', 'os_name != "posix"', '"lin" in sys_platform', 'extra == "more"']


def unusual_forms(dice):
    """Returns (old, new) metadata edits that a lenient parser could miss: escapes, unusual whitespace, control characters, folded lines."""
    odd = dice.choice([*ODD, "\n ", "\n\t", "\r\n "])
    return [('"more"', dice.choice([r'"\x6dore"', r'"\155ore"', r'"mo\u0072e"', f'"more{odd}"'])), ("guard", "=?utf-8?q?guard?="),
            ("guard", r'guard; os_name != "\x70osix"'), ("guard", f"guard{odd}"), (": guard", f":{odd}guard"), ("; extra", f";{odd}extra"),
            ("Extra: more", f"Extra: more{odd}"), ("tiny", f"tiny{odd}Requires-Dist: helper"), ("Dist: guard", f"Dist{odd}: guard")]


def change_metadata(dice, text):
    marker = dice.choice([" and ", " or "]).join(dice.sample(MARKERS, dice.randint(1, 2)))
    old, new = dice.choice([
        ("guard", f"guard; {marker}"), ("guard", f"guard\nRequires-Dist: helper; {marker}"), ("guard", "Guard"),
        ("guard", f"guard\nRequires-Dist: tool[more]; {marker}"), ('extra == "more"', marker), ('extra == "more"', "(extra=='more')"),
        ("Provides-Extra: more\n", ""), ("tiny", "other"), ("tiny", "tiny\n"), ("tiny", "tiny\nno field"), ("tiny", "tiny\rRequires-Dist: helper"),
        ("Requires-Dist: guard", "requires-dist:guard"), ("Requires-Dist: guard", " Requires-Dist: guard"), ("\n", "\r\n"),
        *unusual_forms(dice)])
    return text.replace(old.encode(), new.encode())


def change(dice, files, packages, metadata):
    """Applies one random change to the files of a wheel or sdist, and returns a description of the change."""
    kind = dice.choice(["content", "add", "drop", "rename", "mode", "link", "folder", "order", "record", "metadata", "metadata", "metadata"])
    name = metadata if kind == "metadata" and metadata in files else dice.choice(sorted(files))
    content, mode, system = files[name]
    if kind == "content" and stat.S_ISREG(mode):
        old, new = dice.choice([(b"\n", b"\r\n"), (b"\n", b"\n\n"), (b"False", b"True"), (b" = ", b"="), (b"3.11", b"3.12"), (b"\n", b"\n# x\n")])
        files[name] = (content.replace(old, new), mode, system)
    elif kind == "metadata":
        files[name] = (change_metadata(dice, content), mode, system)
    elif kind == "record":
        name = INFO + "RECORD"
        rows = steered_backend.record(files).replace("\n", dice.choice([*ODD, "\r", "\n"]) + "guard-1.0.dist-info/WHEEL,,\n", 1)
        files[name] = (rows.encode(), PLAIN, 3)
    elif kind == "add":
        name = dice.choice(sorted(ADDED))
        files[(packages if name.startswith("tool") else "") + name] = (ADDED[name], PLAIN, 3)
    elif kind == "drop":
        del files[name]
    elif kind == "rename":
        files[dice.choice([name.upper(), name.replace("tool-", "Tool-"), "tool-1.0.data/purelib/" + name])] = files.pop(name)
    elif kind == "mode" and stat.S_ISREG(mode):
        files[name] = (content, dice.choice([PLAIN, PROGRAM, 0o100664, 0o100645, 0o755, 0o644, 0o100444]), dice.choice([3, 3, 0, 19]))
    elif kind == "link" and stat.S_ISREG(mode):
        files["docs/moved"], files[name] = files[name], (b"../" * name.count("/") + b"docs/moved", LINK, 3)
    elif kind == "folder":
        name = dice.choice(["debug/", "docs/empty/", *(packages + one for one in ("tool/", "tool/plugins/", "tool.libs/", "other/empty/"))])
        files[name] = (b"", FOLDER, 3)
    else:
        files[name] = files.pop(name)
    return f"{kind} {name}: {files.get(name)!r:.300}"


def pack(path, files):
    with gzip.GzipFile(path, "wb", mtime=0) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for name, (content, mode, _) in files.items():
            member = tarfile.TarInfo("tool-1.0/" + name)
            member.mode, member.mtime = mode & 0o777, 1_700_000_000
            if mode == LINK:
                member.type, member.linkname = tarfile.SYMTYPE, content.decode()
            elif mode == FOLDER:
                member.type = tarfile.DIRTYPE
            else:
                member.size = len(content)
            archive.addfile(member, io.BytesIO(content))


def unpack(files, folder):
    with tempfile.NamedTemporaryFile() as archive:
        pack(archive.name, files)
        subprocess.run(["tar", "xf", archive.name, "--strip-components=1", "--no-same-owner"], cwd=folder, check=True)


def release(top, seed):
    dice, folder = random.Random(seed), top / str(seed)
    folder.mkdir()
    sdist, wheel = {**COMMIT, "PKG-INFO": COMMIT["fields.txt"]}, steered_backend.collect(top / "commit")
    count = 0 if seed == "honest" else dice.choice([1, 1, 1, 2])
    if count and dice.random() < 0.5:
        changes = ["sdist: " + change(dice, sdist, "src/", "PKG-INFO") for _ in range(count)]
        with tempfile.TemporaryDirectory() as source:
            try:
                unpack(sdist, source)
                wheel = steered_backend.collect(pathlib.Path(source))
            except (OSError, StopIteration, subprocess.CalledProcessError):
                changes.append("it does not build, so the wheel is the honest one")
    else:
        changes = ["wheel: " + change(dice, wheel, "", INFO + "METADATA") for _ in range(count)]
    pack(folder / "tool-1.0.tar.gz", sdist)
    steered_backend.write(folder / NAME, wheel)
    (folder / "changes.txt").write_text("; ".join(changes))


def main(top, first, count):
    (top / "commit").mkdir(parents=True)
    unpack(COMMIT, top / "commit")
    (top / "dependencies").mkdir()
    for name in ("guard", "helper"):
        with zipfile.ZipFile(top / "dependencies" / NAME.replace("tool", name), "w") as wheel:
            files = {"METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n", "RECORD": "",
                     "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n"}
            for file, text in files.items():
                wheel.writestr(INFO.replace("tool", name) + file, text)
    for seed in ["honest", *range(first, first + count)]:
        release(top, seed)


main(pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
