#!/usr/bin/env python3
"""Measures the proof for machine code on a generated module with 10 MB of code and data.

Run `mvn -Dquick package && mvn test-compile` first, or set CLASSPATH. JAVA_HOME must name a JDK 25.
The module is compiled without optimisation: the fastest build is the hardest to beat.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

FILES = 20
FUNCTIONS = 1200
TARGET = Path(__file__).resolve().parent.parent / "target"


def source(file: int) -> str:
    lines = ["int puts(const char *); static int total; static int f0(int n) { return n; }"]
    for i in range(1, FUNCTIONS):
        cases = " ".join(f"case {k}: n = n * {i + k} + f{i - 1}(n ^ total); break;" for k in range(7))
        lines.append(f'static int f{i}(int n) {{ switch (n) {{ {cases} }} return n + puts("text {file} {i}"); }}')
    names = ", ".join(f"f{i}" for i in range(FUNCTIONS))
    lines.append(f"int (*table{file}[])(int) = {{{names}}};")
    return "\n".join(lines)


def measure(command: list[str], folder: str) -> tuple[float, int]:
    """Returns the seconds of processor time and the peak memory in MB."""
    process = subprocess.Popen(command, cwd=folder)
    _, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"{command[0]} failed")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 // 10**6


def main() -> None:
    classes = os.environ.get("CLASSPATH", f"{TARGET}/classes:{TARGET}/test-classes:{TARGET}/lib/*")
    java = [f"{os.environ['JAVA_HOME']}/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classes]
    with tempfile.TemporaryDirectory() as folder:
        for file in range(FILES):
            Path(folder, f"{file}.c").write_text(source(file))
        build, _ = measure(["gcc", "-fPIC", "-c", *(f"{file}.c" for file in range(FILES))], folder)
        link = ["gcc", "-shared", *(f"{file}.o" for file in range(FILES))]
        build += measure([*link, "-Wl,--emit-relocs", "-o", "rebuilt.so"], folder)[0]
        measure([*link, "-s", "-Wl,-z,ibtplt", "-o", "published.so"], folder)
        seconds, memory = measure([*java, "org.asaman.proof.compare.machinecode.ElfEquivalenceBenchmarkMain", "published.so", "rebuilt.so"], folder)
        size = Path(folder, "published.so").stat().st_size / 10**6
    print(f"{size:.1f} MB: build {build:.1f} s, proof {seconds:.1f} s ({seconds / build:.0%}) in {memory} MB")


if __name__ == "__main__":
    main()
