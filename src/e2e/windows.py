#!/usr/bin/env python3
"""Runs the installed wheel under Wine, with a Python, a uv and a Java for Windows. There is no git for it.

Usage: windows.py [--all]. With --all it builds all of examples/requirements.txt, not only a package of each backend.
"""

import hashlib
import io
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from pathlib import Path

from emulated import CHECKOUT, NETWORK, collect_wheels, need, prepare, say, unpack_debian, verify_web_app

EXAMPLES = (CHECKOUT / "examples/requirements.txt").read_text()
HASHES = {name: digest for digest, name in map(str.split, (CHECKOUT / "examples/wheels.sha256").read_text().splitlines())}
PROJECT = '[project]\nname = "demo"\nversion = "1.0"\ndescription = "Größe ✓"\n[build-system]\nrequires = ["{}"]\nbuild-backend = "{}"\n'
BACKENDS = {"flit_core==3.12.0": "flit_core.buildapi", "hatchling==1.27.0": "hatchling.build", "setuptools==80.9.0": "setuptools.build_meta"}


def named(word):
    """As Wine calls a path."""
    return "Z:" + str(word).replace("/", "\\") if isinstance(word, Path) else word


def wine(program, *words, folder=None):
    """Returns the exit code and the output. That goes to a file, as Wine's services would keep a pipe open."""
    line = ["bwrap", "--bind", ROOT, "/", "--dev-bind", "/dev", "/dev", "--bind", "/proc", "/proc", "--bind", "/sys", "/sys"]
    line += ["--bind", SCRATCH, SCRATCH, "--chdir", folder or WORK]
    # Wine fills the certificate store of Windows from the last of these.
    for file in ("/etc/passwd", "/etc/hosts", "/etc/resolv.conf", "/etc/ssl/certs/ca-certificates.crt"):
        line += ["--ro-bind", file, file]
    variables = {**NETWORK, "PATH": os.defpath, "LC_ALL": "C.UTF-8", "HOME": str(SCRATCH), "WINEPREFIX": str(SCRATCH / "prefix"), "WINEDEBUG": "-all",
                 "WINEDLLOVERRIDES": "mscoree,mshtml=", "UV_TOOL_BIN_DIR": named(SCRATCH / "bin")}
    with tempfile.TemporaryFile() as output:
        ended = subprocess.run([*line, f"/usr/lib/wine/{program}", *map(named, words)], env=variables, stdin=subprocess.DEVNULL,
                               stdout=output, stderr=output, timeout=1800, check=False)
        output.seek(0)
        # Java warns of a call that Wine lacks.
        return ended.returncode, re.sub(r".*process group affinity failed.*\n", "", output.read().decode(errors="replace"))


def asaman(*words, program="asaman", folder=None):
    return wine("wine64", SCRATCH / f"bin/{program}.exe", *words, folder=folder)


def on_linux(*words):
    prepare(CHECKOUT / "asaman", *words, *(["--cache-dir", SCRATCH / "cache"] if words[0] == "build" else []))


def install():
    unpack_debian(ROOT, "trixie", "wine,wine64,libgnutls30t64,libc-bin,base-files")
    # What the install script of libwine does.
    zlib = (ROOT / "usr/x86_64-w64-mingw32/lib/zlib1.dll").read_bytes()
    (ROOT / "usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll").write_bytes(zlib[:64] + b"Wine builtin DLL" + bytes(16) + zlib[96:])
    prepare("micromamba", "create", "-y", "--no-pyc", "-p", PYTHON, "--platform", "win-64", "-c", "conda-forge", "python=3.11")
    shutil.rmtree(PYTHON / "lib", ignore_errors=True)  # pip, in the layout of Linux; Wine would take it for Lib
    wheel = collect_wheels(SCRATCH / "wheels", "win_amd64")
    with zipfile.ZipFile(next(wheel.parent.glob("uv-*.whl"))) as uv:
        (SCRATCH / "uv.exe").write_bytes(uv.read(next(name for name in uv.namelist() if name.endswith("/uv.exe"))))
    (SCRATCH / "prefix").mkdir()
    wine("wineserver64", "-p600")
    wine("wine64", "wineboot", "-i")
    code, shown = wine("wine64", SCRATCH / "uv.exe", "tool", "install", "--python", PYTHON / "python.exe", "--no-index", "--find-links",
                       wheel.parent, named(wheel) + "[java]")
    say(code == 0, "uv installs the wheel", shown)
    code, shown = asaman("--version")
    say(code == 0 and re.fullmatch(r"asaman [\d.]+\n", shown), "it prints its version alone", shown)


def pins(file, *names):
    file.write_text("".join(re.findall(rf"^(?:{'|'.join(names)})==.*\n.*\n", EXAMPLES, re.MULTILINE)), newline="\r\n")
    return file


def digests(folder):
    return {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in folder.glob("*.whl")}


def verify():
    folder = WORK / "проект ✓ 100%" / ("long " * 30).strip() / ("path " * 30).strip()
    folder.mkdir(parents=True)
    requirements = folder / "web-app.txt"
    requirements.write_text((CHECKOUT / "bench/web-app.txt").read_text(), newline="\r\n")
    verify_web_app(asaman, requirements, "win_amd64")
    say(any(SCRATCH.glob("prefix/drive_c/users/*/AppData/Local/asaman/cas")), "the cache is in LOCALAPPDATA")
    asaman("verify", "--quick", requirements, "--accept", "--reason", 'read by Zoë, "twice" ✓')
    accepted = folder / "asaman-accepted.toml"
    accepted.write_text(accepted.read_text(), newline="\r\n")
    code, shown = asaman("verify", "--quick", requirements)
    say(code == 0 and "Zoë" in accepted.read_text() and "✓" in accepted.read_text(), "accepted findings pass, also with CRLF", shown)
    code, shown = asaman("verify", "--quick", "--all-platforms", "markupsafe==2.1.5", "--python", "3.11")
    say(code == 0 and re.search(r"\b59 of 59 wheels", shown), "--all-platforms checks the wheels of all systems", shown)
    code, shown = asaman("verify", "--quick", "--repository", "six==1.17.0")
    say(code != 0 and "git: not found" in shown, "--repository asks for git", shown)


def build():
    few = ("six", "idna", "attrs", "backoff", "typer", "markupsafe")
    requirements = pins(WORK / "requirements.txt", *(["[a-z0-9-]+"] if "--all" in sys.argv else few))
    code, shown = asaman("build", requirements)
    say(code == 1 and "pass --sandbox none" in shown, "a build without a sandbox must be asked for", shown)
    code, shown = asaman("build", requirements, "--sandbox", "none")
    built = digests(WORK / "wheels")
    say(len(built) == (31 if "--all" in sys.argv else 5) and built.items() <= HASHES.items(), f"{len(built)} wheels have the hashes of Linux", shown)
    say(code == 1 and "markupsafe 3.0.2: has machine code" in shown, "a package with machine code gets a clear line", shown)
    say(b"\r" not in next(WORK.glob("wheels/*.build.json")).read_bytes(), "a build record has line feeds")
    code, shown = asaman(pins(WORK / "pure.txt", "six", "idna"), program="asaman-generate")
    say(code == 0 and HASHES["idna-3.10-py3-none-any.whl"] in (WORK / "verified-pure.txt").read_text(), "asaman-generate lists them", shown)
    code, shown = asaman("verify", "idna==3.10", "attrs==24.3.0", "--sandbox", "none")
    say(code == 0 and "2 of 2 wheels match" in shown, "rebuilds match wheels that were published from Linux", shown)


def sdist(requirement, backend, *more):
    """With a program, a link and text that is no ASCII."""
    file = WORK / f"{backend}{len(more)}" / "demo-1.0.tar.gz"
    file.parent.mkdir()
    files = {"PKG-INFO": "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n", "pyproject.toml": PROJECT.format(requirement, backend),
             "MANIFEST.in": "graft demo\n", "demo/__init__.py": "", "demo/run.sh": "echo\n", "demo/run.bat": "echo\r\n", **dict.fromkeys(more, "")}
    with tarfile.open(file, "w:gz") as archive:
        for path, text in files.items():
            member = tarfile.TarInfo("demo-1.0/" + path)
            member.size, member.mode = len(text.encode()), 0o755 if path.endswith(".sh") else 0o644
            archive.addfile(member, io.BytesIO(text.encode()))
        link = tarfile.TarInfo("demo-1.0/demo/link.sh")
        link.type, link.linkname = tarfile.SYMTYPE, "run.sh"
        archive.addfile(link)
    return file


def build_odd_sources():
    for requirement, backend in BACKENDS.items():
        file = sdist(requirement, backend)
        on_linux("build", file, "-o", file.parent / "linux", "--as-of", "2026-12-01")
        _, shown = asaman("build", file, "-o", file.parent / "windows", "--as-of", "2026-12-01", "--sandbox", "none")
        say(digests(file.parent / "linux") == digests(file.parent / "windows"), f"{backend} keeps modes, links and text as on Linux", shown)
    requirement, backend = next(iter(BACKENDS.items()))
    code, shown = asaman("build", sdist(requirement, backend, "demo/aux.py"), "--as-of", "2026-12-01", "--sandbox", "none")
    say(code != 0 and "demo/aux.py: cannot be the name of a file on Windows" in shown, "a reserved name gets a clear line", shown)
    project = WORK / "project"
    project.mkdir()
    (project / "pyproject.toml").write_text(PROJECT.format(requirement, backend))
    (project / "demo.py").write_text("")
    code, shown = asaman("stress", ".", "--sandbox", "none", folder=project)
    say(code == 0 and "reproducible" in shown, "stress rebuilds a project", shown)


def use_the_other_commands():
    wheel = WORK / "wheels/idna-3.10-py3-none-any.whl"
    packed = WORK / "packed" / wheel.name
    packed.parent.mkdir()
    with zipfile.ZipFile(wheel) as given, zipfile.ZipFile(packed, "w") as other:
        for name in given.namelist():
            other.writestr(name, given.read(name))
    code, shown = asaman("diff", wheel, packed)
    say("same files" in shown, "diff compares two wheels", shown)
    code, shown = asaman("canonicalize", "packed\\*.whl")
    say(code == 0 and packed.read_bytes() == wheel.read_bytes(), "canonicalize takes a wildcard, and gives the bytes of Linux", shown)

    wine("wine64", SCRATCH / "uv.exe", "venv", "--python", PYTHON / "python.exe")
    wine("wine64", SCRATCH / "uv.exe", "pip", "install", "--link-mode=copy", "--compile-bytecode", "--no-index", "--find-links=wheels", "idna")
    code, shown = asaman("verify", ".venv", "--wheels", "wheels")
    say(code == 0 and "launchers in Scripts" in shown, "verify passes an honest environment, and names its launchers", shown)
    (WORK / ".venv/Lib/site-packages/idna/core.py").write_text("MARKER = 1\n")
    (WORK / ".venv/marker.pth").write_text("\n")
    code, shown = asaman("verify", "--quick", ".venv")
    say(code == 1 and "MARKER = 1" in shown and "marker.pth" in shown, "verify finds changed and added files in an environment", shown)

    blobs = "prefix/drive_c/users/*/AppData/Local/asaman/cas/*/*"
    before = len(list(SCRATCH.glob(blobs)))
    code, shown = asaman("cache", "--max-size", "5MB")
    say(code == 0 and len(list(SCRATCH.glob(blobs))) < before, "cache shrinks the cache", shown)


need("mmdebstrap", "bwrap", "micromamba")
with tempfile.TemporaryDirectory(prefix="asaman-wine-") as name:
    SCRATCH = Path(name)
    SCRATCH.chmod(0o755)
    ROOT, PYTHON, WORK = SCRATCH / "debian", SCRATCH / "python", SCRATCH / "work"
    WORK.mkdir()
    try:
        for test in (install, verify, build, build_odd_sources, use_the_other_commands):
            test()
    finally:
        if (SCRATCH / "prefix").exists():
            wine("wineserver64", "-k")  # only the server of this prefix, with its programs
            wine("wineserver64", "-w")
