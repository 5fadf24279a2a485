"""Measures the CPU time and memory that asaman needs to prove that two shared libraries are equivalent.
Compares that CPU time with the CPU time of building the libraries.

Usage: python3 -m bench.verify.machine_code
Run `mvn -Dquick package && mvn test-compile` first, or set CLASSPATH. JAVA_HOME must point to a JDK 25.

The script generates C files and links them into two libraries, each with 10 MB of code and data.
gcc compiles the files without optimisation. An optimised build would take longer, and so make asaman's proof look cheaper in comparison.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

C_FILE_COUNT = 20
FUNCTIONS_PER_FILE = 1200
MAVEN_TARGET = Path(__file__).resolve().parents[2] / "target"


def generate_c_source_with_many_functions(file_number: int) -> str:
    lines = ["int puts(const char *); static int total; static int f0(int n) { return n; }"]
    for i in range(1, FUNCTIONS_PER_FILE):
        cases = " ".join(f"case {k}: n = n * {i + k} + f{i - 1}(n ^ total); break;" for k in range(7))
        lines.append(f'static int f{i}(int n) {{ switch (n) {{ {cases} }} return n + puts("text {file_number} {i}"); }}')
    names = ", ".join(f"f{i}" for i in range(FUNCTIONS_PER_FILE))
    lines.append(f"int (*table{file_number}[])(int) = {{{names}}};")
    return "\n".join(lines)


def measure_cpu_time_and_peak_memory_of_command(command: list[str], folder: str) -> tuple[float, int]:
    """Runs `command`, and returns its CPU time in seconds and its peak memory in MB."""
    process = subprocess.Popen(command, cwd=folder)
    _, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"{command[0]} failed")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 // 10**6


def main() -> None:
    classpath = os.environ.get("CLASSPATH", f"{MAVEN_TARGET}/classes:{MAVEN_TARGET}/test-classes:{MAVEN_TARGET}/lib/*")
    java = [f"{os.environ['JAVA_HOME']}/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classpath]
    with tempfile.TemporaryDirectory() as folder:
        for file_number in range(C_FILE_COUNT):
            Path(folder, f"{file_number}.c").write_text(generate_c_source_with_many_functions(file_number))
        build_seconds, _ = measure_cpu_time_and_peak_memory_of_command(
            ["gcc", "-fPIC", "-c", *(f"{number}.c" for number in range(C_FILE_COUNT))], folder
        )
        link = ["gcc", "-shared", *(f"{file_number}.o" for file_number in range(C_FILE_COUNT))]
        build_seconds += measure_cpu_time_and_peak_memory_of_command([*link, "-Wl,--emit-relocs", "-o", "rebuilt.so"], folder)[0]
        measure_cpu_time_and_peak_memory_of_command([*link, "-s", "-Wl,-z,ibtplt", "-o", "published.so"], folder)
        main_class = "org.asaman.machinecode.ElfEquivalenceBenchmarkMain"
        proof_seconds, proof_memory = measure_cpu_time_and_peak_memory_of_command([*java, main_class, "published.so", "rebuilt.so"], folder)
        size = Path(folder, "published.so").stat().st_size / 10**6
    print(f"{size:.1f} MB: build {build_seconds:.1f} s, proof {proof_seconds:.1f} s ({proof_seconds / build_seconds:.0%}) in {proof_memory} MB")


if __name__ == "__main__":
    main()
