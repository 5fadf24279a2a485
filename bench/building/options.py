"""Measures how JVM options affect asaman's speed, by alternating runs of this checkout with and without each option.

Usage: python3 -m bench.building.options RUNS WORKLOAD OPTION...

The script adds each OPTION to the JVM options of asaman's launcher. If the launcher already passes OPTION, the script removes it instead.
WORKLOAD is `start` (asaman --help), `quick` (asaman verify --quick bench/web-app.txt), or a directory of sdists to build.
RUNS is the number of measurements for each variant. Every measurement of `quick` or of a directory begins with an empty cache.
"""

import statistics
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

from bench.measure import Figures, in_turn

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(CHECKOUT / "src/python"))

from asaman import launcher  # noqa: E402


def get_asaman_arguments_for_benchmark(workload: str) -> list[str]:
    named_workloads = {"start": ["--help"], "quick": ["verify", "--quick", str(CHECKOUT / "bench/web-app.txt")]}
    return named_workloads.get(workload, ["build", "-d", str(Path(workload).resolve())])


def time_asaman_with_jvm_options(java_command: list[str], workload: str, _run: int) -> Figures:
    with tempfile.TemporaryDirectory(prefix="asaman-bench-") as folder:
        extra_options = [] if workload == "start" else ["--cache-dir", "cache", "--python", sys.executable]
        return Figures([(folder, java_command + get_asaman_arguments_for_benchmark(workload) + extra_options)],
                       fine=1 if workload == "quick" else 0, env=launcher.create_jvm_environment())


def main(runs: str, workload: str, *options: str) -> None:
    subprocess.run([CHECKOUT / "asaman", "--version"], check=True)
    app, uv, java = (CHECKOUT / ".tools/current").read_text().splitlines()
    default_command = launcher.jvm(java, str(CHECKOUT / ".tools" / app), f"-Dasaman.uv={CHECKOUT}/.tools/{uv}/uv",
                                   arguments=tuple(get_asaman_arguments_for_benchmark(workload)))
    java_commands = {"the launcher's": default_command}
    for option in options:
        without_option = [argument for argument in default_command if not argument.startswith(option)]
        if without_option != default_command:
            java_commands[f"without {option}"] = without_option
        else:
            java_commands[f"with {option}"] = [*default_command[:-1], option, default_command[-1]]
    figures = in_turn(
        int(runs), {name: partial(time_asaman_with_jvm_options, java_command, workload) for name, java_command in java_commands.items()}
    )
    for name, rows in figures.items():
        pairs = list(zip(rows, figures["the launcher's"], strict=True))
        wall, cpu = statistics.median(a.wall / b.wall for a, b in pairs), statistics.median(a.cpu / b.cpu for a, b in pairs)
        jvm_cpu = statistics.median(a.own_cpu / b.own_cpu for a, b in pairs)
        print(f"{name}: wall {wall - 1:+.1%}, CPU {cpu - 1:+.1%}, CPU of the JVM alone {jvm_cpu - 1:+.1%}")


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
