"""Measures the time and memory that `--repository` adds to `asaman verify --quick`, and writes the results to bench/results.md."""

import argparse
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from bench.measure import EPOCH, PROCESSORS, RESULTS, Figures, write_section
from bench.verify.quick import CHECKOUT, write_sdist_and_wheel_to_local_package_index

REPOSITORY_FILE_COUNTS = (1_000, 10_000, 100_000)


def create_synthetic_git_monorepo(folder: Path, file_count: int) -> None:
    """Creates a git repository with `file_count` files, and publishes 200 of them as the package `demo` in a local index.

    Also writes a pyproject.toml that tells asaman to compare `demo` with this repository.
    """
    sources = {f"demo/module_{number}.py": b"value = %d\n" % number for number in range(199)}
    folder.mkdir()
    (folder / "requirements.txt").write_text(write_sdist_and_wheel_to_local_package_index(folder / "index", "demo", sources))
    (folder / "pyproject.toml").write_text(f'[tool.asaman.verify.repositories]\ndemo = "{folder / "repository"}"\n')
    files = {f"libs/demo/{path}": code for path, code in sources.items()}
    files["libs/demo/setup.py"] = b"import setuptools\nsetuptools.setup()\n"
    files |= {f"libs/other_{number // 100}/file_{number}.py": b"other = %d\n" % number for number in range(file_count - len(files))}
    fast_import_script = b"commit refs/heads/main\ncommitter bench <> %d +0000\ndata 0\n" % EPOCH
    fast_import_script += b"".join(b"M 644 inline %s\ndata %d\n%s" % (path.encode(), len(code), code) for path, code in files.items())
    fast_import_script += b"reset refs/tags/demo-1.0\nfrom refs/heads/main\n"
    subprocess.run(["git", "init", "-q", folder / "repository"], check=True)
    subprocess.run(["git", "-C", folder / "repository", "fast-import", "--quiet"], input=fast_import_script, check=True)


def time_verifying_package_against_large_git_repos(asaman: Path, work: Path) -> list[str]:
    """Measures the speed and memory use of `asaman verify --repository` on ever larger git repositories. Returns a Markdown table's lines."""
    lines = ["The test release has 200 files, in a subfolder that asaman has to find. Memory is that of the largest process.\n",
             "| files in the repository | empty cache, s | MB | cached, s | MB |\n| --- | --- | --- | --- | --- |"]
    for file_count in REPOSITORY_FILE_COUNTS:
        folder = work / str(file_count)
        create_synthetic_git_monorepo(folder, file_count)
        command = [asaman, "verify", "--quick", "--repository", "--index-url", (folder / "index").as_uri(),
                   "--cache-dir", folder / "cache", folder / "requirements.txt"]
        cold, warm = Figures([command]), Figures([command])
        if cold.failed or warm.failed:
            sys.exit(f"not verified in a repository of {file_count} files")
        lines.append(f"| {file_count:,} | {cold.wall:.1f} | {cold.memory:.0f} | {warm.wall:.1f} | {warm.memory:.0f} |")
    return lines


def report_time_added_by_comparing_with_git_source(asaman: Path, work: Path, releases: list[str]) -> list[str]:
    """Measures how much time `--repository` adds to `asaman verify --quick`, and returns the lines of a Markdown table.

    The table compares verifying all `releases` in one command with verifying each release in a separate command.
    """
    quick_command: list[str | Path] = [asaman, "verify", "--quick", "-q", "--cache-dir", work / "cache"]
    subprocess.run([*quick_command, "--repository", *releases], check=True)

    def measure_extra_seconds_to_compare_with_git_source(pins: list[str]) -> tuple[float, float]:
        """Returns the wall-clock seconds and the CPU seconds that `--repository` adds per release."""
        baseline, with_repository = Figures([[*quick_command, *pins]]), Figures([[*quick_command, "--repository", *pins]])
        if baseline.failed or with_repository.failed:
            sys.exit(f"not verified: {pins}")
        return (with_repository.wall - baseline.wall) / len(pins), (with_repository.cpu - baseline.cpu) / len(pins)

    rows = {"all in one run, mean": [measure_extra_seconds_to_compare_with_git_source(releases) for _ in range(3)],
            "a run for each, median": [measure_extra_seconds_to_compare_with_git_source([release]) for release in releases]}
    return [f"\nThe next table shows the time that `--repository` adds with a warm cache, for {', '.join(releases)}.",
            "The published figures use local copies of the repositories, so they include no network time.\n",
            "| added per release | wall, s | CPU, s |\n| --- | --- | --- |",
            *(f"| {name} | {statistics.median(run[0] for run in runs):.2f} | {statistics.median(run[1] for run in runs):.2f} |"
              for name, runs in rows.items())]


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.repository", description=__doc__)
    parser.add_argument("releases", nargs="*", metavar="NAME==VERSION", help="also time these; all must pass")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--output", type=Path, default=RESULTS)
    options = parser.parse_args()
    # Run asaman once before measuring, because a git checkout compiles asaman on the first run.
    subprocess.run([options.asaman, "--version"], check=True)
    lines = ["## Comparison with the repository\n", f"Written by `bench/verify/repository.py` on {PROCESSORS} processors.\n"]
    with tempfile.TemporaryDirectory() as work:
        lines += time_verifying_package_against_large_git_repos(options.asaman, Path(work))
        if options.releases:
            lines += report_time_added_by_comparing_with_git_source(options.asaman, Path(work), options.releases)
    text = "\n".join(lines) + "\n"
    print(text)
    write_section(options.output, text)


if __name__ == "__main__":
    main()
