"""Compiles with a publisher's options, paths and version of Python's headers. `variant.py` runs this file."""

import os
import re
import shlex
import shutil
import subprocess
import sysconfig
from pathlib import Path

# Searched after the toolchain's own folders.
SYSTEM_FOLDERS = [
    "-idirafter/usr/include",
    "-idirafter/usr/include/x86_64-linux-gnu",
    "-L/usr/lib/x86_64-linux-gnu",
    "-L/usr/lib64",
]

# The proof needs the symbols and relocations of the rebuilt file, so nothing may strip it.
WRAPPER = """#!/bin/sh
for word; do
  shift
  case $word in
    -s | -Wl,-s | -Wl,--strip-all) ;;
    *) set -- "$@" "$word" ;;
  esac
done
[ "$*" = -v ] || set -- "$@" {after}
exec {before} "$@"
"""


def imitate(work: Path, options: "list[str]", link_options: "list[str]", facts: "dict[str, str]") -> None:
    replace_python_options(options, link_options)
    flags = []
    if "source" in facts:
        flags.append(f"-ffile-prefix-map={work / 'src'}={facts['source']}")
    headers = Path(sysconfig.get_path("include"))
    if "python" in facts:
        headers = renumbered(headers, work / "tmp" / "python-headers", facts["python"])
        flags.append(f"-I{headers}")
    if "headers" in facts:
        flags.append(f"-ffile-prefix-map={headers}={facts['headers']}")
    os.environ["CPPFLAGS"] = " ".join([os.environ.get("CPPFLAGS", ""), *map(shlex.quote, flags)])
    wrappers = work / "tmp" / "compilers"
    wrappers.mkdir()
    start_up = red_hat_start_up(work / "tmp" / "start-up") if "start_up" in facts else []
    system = [*own_library_folders(), *SYSTEM_FOLDERS] if "libraries" in facts else []
    for name in ("cc", "gcc", "c++", "g++"):
        wrap(wrappers / name, [shutil.which(name) or "false"], ["-Wl,--emit-relocs", *start_up, *system])
    os.environ["PATH"] = f"{wrappers}:{os.environ['PATH']}"
    # RUSTFLAGS would replace the project's own flags, and a changed profile would change the names of symbols.
    remap = [f"--remap-path-prefix={work / 'crates'}={facts['crates']}"] if "crates" in facts else []
    wrap(wrappers / "rust", [], ["-Cstrip=none", *remap])
    os.environ["RUSTC_WRAPPER"] = str(wrappers / "rust")


def own_library_folders() -> "list[str]":
    """The linker searches -L folders first, and would take this machine's libc and libstdc++."""
    found = (subprocess.check_output(["gcc", f"-print-file-name={name}"]) for name in ("libstdc++.so", "libc.so"))
    return [f"-L{Path(os.fsdecode(path).strip()).parent}" for path in found]


def red_hat_start_up(folder: Path) -> "list[str]":
    """Red Hat's GCC keeps __dso_handle in read-only data. That changes the padding between a module's variables."""
    folder.mkdir()
    original = subprocess.check_output(["gcc", "-print-file-name=crtbeginS.o"]).decode().strip()
    rename = "--rename-section=.data.rel.local=.data.rel.ro.local"
    subprocess.check_call(["objcopy", rename, original, str(folder / "crtbeginS.o")])
    return [f"-B{folder}/"]


def wrap(script: Path, before: "list[str]", after: "list[str]") -> None:
    first, last = (" ".join(map(shlex.quote, words)) for words in (before, after))
    script.write_text(WRAPPER.format(before=first, after=last))
    script.chmod(0o755)


def replace_python_options(options: "list[str]", link_options: "list[str]") -> None:
    """setuptools passes on the options that this Python was built with. The publisher's Python had others."""
    variables = sysconfig.get_config_vars()
    variables.update(CC="gcc", CXX="g++", CFLAGS=" ".join(options), OPT="", Py_ENABLE_SHARED=0)
    for name, compiler in (("LDSHARED", "CC"), ("LDCXXSHARED", "CXX")):
        os.environ[name] = " ".join([os.environ.get(compiler, variables[compiler]), "-shared", *link_options])


def renumbered(headers: Path, copy: Path, version: str) -> Path:
    """Copies the headers, with the number of another patch release of the same Python."""
    minor, micro = version.rsplit(".", 1)
    if minor != sysconfig.get_python_version():
        return headers
    shutil.copytree(headers, copy, copy_function=shutil.copyfile)
    numbers = copy / "patchlevel.h"
    text = re.sub(r"(#define PY_MICRO_VERSION\s+)\d+", rf"\g<1>{micro}", numbers.read_text())
    numbers.write_text(re.sub(r'(#define PY_VERSION\s+)".*"', rf'\1"{version}"', text))
    return copy
