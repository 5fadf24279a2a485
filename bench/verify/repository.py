#!/usr/bin/env python3
"""Measures what `--repository` adds to `asaman verify --quick`, and writes its section of bench/results.md."""

import argparse
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from measure import EPOCH, PROCESSORS, RESULTS, Figures, write_section
from quick import HERE, publish

SIZES = (1_000, 10_000, 100_000)


def monorepo(folder: Path, size: int) -> None:
    """Writes a repository of that many files, a release of 200 of them, and the settings that join both."""
    sources = {f"demo/module_{number}.py": b"value = %d\n" % number for number in range(199)}
    folder.mkdir()
    (folder / "requirements.txt").write_text(publish(folder / "index", "demo", sources))
    (folder / "pyproject.toml").write_text(f'[tool.asaman.verify.repositories]\ndemo = "{folder / "repository"}"\n')
    files = {f"libs/demo/{path}": code for path, code in sources.items()}
    files["libs/demo/setup.py"] = b"import setuptools\nsetuptools.setup()\n"
    files |= {f"libs/other_{number // 100}/file_{number}.py": b"other = %d\n" % number for number in range(size - len(files))}
    script = b"commit refs/heads/main\ncommitter bench <> %d +0000\ndata 0\n" % EPOCH
    script += b"".join(b"M 644 inline %s\ndata %d\n%s" % (path.encode(), len(code), code) for path, code in files.items())
    script += b"reset refs/tags/demo-1.0\nfrom refs/heads/main\n"
    subprocess.run(["git", "init", "-q", folder / "repository"], check=True)
    subprocess.run(["git", "-C", folder / "repository", "fast-import", "--quiet"], input=script, check=True)


def memory(asaman: Path, work: Path) -> list[str]:
    lines = ["The test release has 200 files, in a subfolder that asaman has to find. Memory is that of the largest process.\n",
             "| files in the repository | empty cache, s | MB | cached, s | MB |\n| --- | --- | --- | --- | --- |"]
    for size in SIZES:
        folder = work / str(size)
        monorepo(folder, size)
        command = [asaman, "verify", "--quick", "--repository", "--index-url", (folder / "index").as_uri(),
                   "--cache-dir", folder / "cache", folder / "requirements.txt"]
        cold, warm = Figures([command]), Figures([command])
        if cold.failed or warm.failed:
            sys.exit(f"not verified in a repository of {size} files")
        lines.append(f"| {size:,} | {cold.wall:.1f} | {cold.memory:.0f} | {warm.wall:.1f} | {warm.memory:.0f} |")
    return lines


def cost(asaman: Path, work: Path, releases: list[str]) -> list[str]:
    """The time that `--repository` adds, for each release alone and for all in one run."""
    quick: list[str | Path] = [asaman, "verify", "--quick", "-q", "--cache-dir", work / "cache"]
    subprocess.run([*quick, "--repository", *releases], check=True)

    def added(some: list[str]) -> tuple[float, float]:
        before, after = Figures([[*quick, *some]]), Figures([[*quick, "--repository", *some]])
        if before.failed or after.failed:
            sys.exit(f"not verified: {some}")
        return (after.wall - before.wall) / len(some), (after.cpu - before.cpu) / len(some)

    rows = {"all in one run, mean": [added(releases) for _ in range(3)],
            "a run for each, median": [added([release]) for release in releases]}
    return [f"\nThe next table shows the time that `--repository` adds with a warm cache, for {', '.join(releases)}.",
            "The published figures use local copies of the repositories, so they include no network time.\n",
            "| added per release | wall, s | CPU, s |\n| --- | --- | --- |",
            *(f"| {name} | {statistics.median(run[0] for run in runs):.2f} | {statistics.median(run[1] for run in runs):.2f} |"
              for name, runs in rows.items())]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("releases", nargs="*", metavar="NAME==VERSION", help="also time these; all must pass")
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    parser.add_argument("--output", type=Path, default=RESULTS)
    options = parser.parse_args()
    subprocess.run([options.asaman, "--version"], check=True)  # the first start builds the program
    lines = ["## Comparison with the repository\n", f"Written by `bench/repository.py` on {PROCESSORS} processors.\n"]
    with tempfile.TemporaryDirectory() as work:
        lines += memory(options.asaman, Path(work))
        if options.releases:
            lines += cost(options.asaman, Path(work), options.releases)
    text = "\n".join(lines) + "\n"
    print(text)
    write_section(options.output, text)


if __name__ == "__main__":
    main()
