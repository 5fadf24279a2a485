"""Compiles with a publisher's options, paths and version of Python's headers. `variant.py` runs this file."""

import os
import re
import shlex
import shutil
import subprocess
import sys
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
[ "$*" = -v ] || set -- {first} "$@" {last}
exec {program} "$@"
"""

# Puts the object files into the order of the module that has most of them. All other words keep their places.
IN_ORDER = """
import os, re, sys
words = sys.argv[1:]
names = {at: re.sub(r"(\\.(c|cc|cpp|cxx))?\\.o$", "", os.path.basename(word)) for at, word in enumerate(words) if word.endswith(".o")}
order = max(MODULES, key=lambda module: (len(set(module) & set(names.values())), -len(module)))
places = [at for at, name in names.items() if order.count(name) == 1]
if "-shared" in words:
    for at, word in zip(places, [words[at] for at in sorted(places, key=lambda at: order.index(names[at]))]):
        words[at] = word
os.execv(words[0], words)
"""

# The usual way to count bits, in pairs, fours and bytes. conda-forge's libgcc uses vector registers for it.
COUNT_BITS = """
.intel_syntax noprefix; .text; .p2align 4
.globl __popcountdi2; .hidden __popcountdi2; .type __popcountdi2, @function
__popcountdi2: .cfi_startproc
movabs rdx, 0x5555555555555555; mov rax, rdi; shr rax, 1; and rax, rdx; sub rdi, rax
movabs rdx, 0x3333333333333333; mov rax, rdi; shr rdi, 2; and rax, rdx; and rdi, rdx; add rdi, rax
mov rax, rdi; shr rax, 4; add rax, rdi; movabs rdi, 0x0f0f0f0f0f0f0f0f; and rax, rdi
movabs rdi, 0x0101010101010101; imul rax, rdi; shr rax, 56; ret
.cfi_endproc; .size __popcountdi2, . - __popcountdi2
.section .note.GNU-stack, "", @progbits
"""


def imitate(work: Path, options: "list[str]", link_options: "list[str]", facts: "dict[str, str]") -> None:
    if "image" not in facts:
        replace_python_options(options, link_options, work / "tmp" / "python-options")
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
    helpers = plain_helpers(work / "tmp" / "helpers") if "helpers" in facts else []
    in_order = link_in_order(wrappers / "in-order", facts["linked"]) if "linked" in facts else []
    padding = start_up_padding(work / "tmp" / "padding.o", int(facts["padding"])) if "padding" in facts else []
    for name in ("cc", "gcc", "c++", "g++"):
        program = [*in_order, shutil.which(name) or "false"]
        wrap(wrappers / name, program=program, first=padding, last=["-Wl,--emit-relocs", *start_up, *helpers, *system])
    os.environ["PATH"] = f"{wrappers}:{os.environ['PATH']}"
    # RUSTFLAGS would replace the project's own flags, and a changed profile would change the names of symbols.
    remap = [f"--remap-path-prefix={work / 'crates'}={facts['crates']}"] if "crates" in facts else []
    for checkout in facts.get("checkouts", "").split():
        # Cargo names a checkout by the start of its commit.
        for link in sorted(work.glob(f"crates/.{Path(checkout).name}*/.asaman/*")):
            remap.append(f"--remap-path-prefix={link}={checkout}{os.readlink(link)[2:]}")
    wrap(wrappers / "rust", program=[], first=[], last=["-Cstrip=none", *remap])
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


def start_up_padding(file: Path, length: int) -> "list[str]":
    """The start-up code of a distribution's GCC ends a few bytes after a multiple of 16. Unaligned functions follow it directly."""
    source = b'__asm__(".section .text.padding, \\"axR\\"; .p2align 4; .fill %d, 1, 0x90; .text");' % length
    subprocess.run(["gcc", "-c", "-fcf-protection", "-x", "c", "-", "-o", str(file)], input=source, check=True)
    return [f"-Wl,{file}"]


def plain_helpers(folder: Path) -> "list[str]":
    """The linker takes a member of this archive only where it would take libgcc's."""
    folder.mkdir()
    subprocess.run(["gcc", "-c", "-x", "assembler", "-", "-o", "count.o"], input=COUNT_BITS.encode(), cwd=folder, check=True)
    subprocess.run(["ar", "rcs", "helpers.a", "count.o"], cwd=folder, check=True)
    return [f"-Wl,{folder / 'helpers.a'}"]


def link_in_order(script: Path, modules: str) -> "list[str]":
    """A publisher's build may link its files in the order of the disk."""
    script.write_text(f"MODULES = {[module.split() for module in modules.splitlines()]!r}\n{IN_ORDER}")
    return [sys.executable, "-IS", str(script)]


def wrap(script: Path, **parts: "list[str]") -> None:
    script.write_text(WRAPPER.format(**{name: " ".join(map(shlex.quote, words)) for name, words in parts.items()}))
    script.chmod(0o755)


def replace_python_options(options: "list[str]", link_options: "list[str]", folder: Path) -> None:
    """setuptools passes on the options that this Python was built with. The publisher's Python had others."""
    others = {"CC": "gcc", "CXX": "g++", "CFLAGS": " ".join(options), "OPT": "", "Py_ENABLE_SHARED": 0}
    variables = sysconfig.get_config_vars()
    variables.update(others)
    # Some backends start setuptools in another Python.
    folder.mkdir()
    (folder / "sitecustomize.py").write_text(f"import sysconfig\nsysconfig.get_config_vars().update({others!r})\n")
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(folder), os.environ.get("PYTHONPATH")]))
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
