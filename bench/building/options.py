#!/usr/bin/env python3
"""Measures what an option of the JVM wins, in alternating runs of the checkout's program.

Usage: options.py RUNS WORK OPTION...
Each OPTION is compared with the launcher's options. If the launcher has it already, it is left out instead.
WORK is `start` (--help), `quick` (verify --quick of web-app.txt), or a folder of sdists to build. The last two get an empty cache.
"""

import statistics
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

from measure import Figures, in_turn

HOME = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(HOME / "src/python"))

from asaman import launcher  # noqa: E402


def arguments(work: str) -> list[str]:
    named = {"start": ["--help"], "quick": ["verify", "--quick", str(HOME / "bench/web-app.txt")]}
    return named.get(work, ["build", "-d", str(Path(work).resolve())])


def measure(line: list[str], work: str, _run: int) -> Figures:
    with tempfile.TemporaryDirectory(prefix="asaman-bench-") as folder:
        more = [] if work == "start" else ["--cache-dir", "cache", "--python", sys.executable]
        return Figures([(folder, line + arguments(work) + more)], fine=1 if work == "quick" else 0, env=launcher.environment())


def main(runs: str, work: str, *options: str) -> None:
    subprocess.run([HOME / "asaman", "--version"], check=True)
    app, uv, java = (HOME / ".tools/current").read_text().splitlines()
    usual = launcher.jvm(java, str(HOME / ".tools" / app), f"-Dasaman.uv={HOME}/.tools/{uv}/uv", arguments=tuple(arguments(work)))
    lines = {"the launcher's": usual}
    for option in options:
        without = [word for word in usual if not word.startswith(option)]
        lines.update({f"without {option}": without} if without != usual else {f"with {option}": [*usual[:-1], option, usual[-1]]})
    figures = in_turn(int(runs), {name: partial(measure, line, work) for name, line in lines.items()})
    for name, rows in figures.items():
        pairs = list(zip(rows, figures["the launcher's"], strict=True))
        wall, cpu = statistics.median(a.wall / b.wall for a, b in pairs), statistics.median(a.cpu / b.cpu for a, b in pairs)
        own = statistics.median(a.own_cpu / b.own_cpu for a, b in pairs)
        print(f"{name}: wall {wall - 1:+.1%}, CPU {cpu - 1:+.1%}, CPU of the JVM alone {own - 1:+.1%}")


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
