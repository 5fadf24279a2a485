"""Build checkouts with `asaman build --release` and `uv build`, and compare versions and files.

Each tool gets its own clone, and both get the build tools of one date.
Prints a Markdown table, and fails if a project differs or cannot be built.
"""

import argparse
import json
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path


def build(repository: str, clone: Path, command: list[str]) -> bool:
    """Run a command in a new clone. Its log lies beside the clone."""
    subprocess.run(["git", "clone", "--quiet", repository, clone], check=True)
    with clone.with_suffix(".log").open("w") as log:
        ended = subprocess.run(command, cwd=clone, stdout=log, stderr=log, check=False)
    return ended.returncode == 0


def members(dist: Path) -> set[str]:
    """Every file of the release, after the name of its archive, which has the version."""
    (wheel,), (sdist,) = dist.glob("*.whl"), dist.glob("*.tar.gz")
    with zipfile.ZipFile(wheel) as built, tarfile.open(sdist) as source:
        names = {f"{wheel.name}:{one.filename}" for one in built.infolist() if not one.is_dir()}
        return names | {f"{sdist.name}:{one.name}" for one in source if not one.isdir()}


def compare(repository: str, work: Path, asaman: str, uv: str) -> list[str]:
    """One row of the table."""
    ours, theirs = work / "asaman", work / "uv"
    python = ["--python", sys.executable]
    if not build(repository, ours, [asaman, "build", ".", "--release", *python]):
        both = not build(repository, theirs, [uv, "build", *python])
        return [repository, "", "", "both fail" if both else "asaman fails"]
    record = json.loads(next(ours.glob("dist/.records/*.json")).read_text())
    date = record["run"].get("as-of")
    files = members(ours / "dist")
    backend = record["inputs"]["build-system"]["build-backend"]
    row = [record["wheel"]["filename"], backend, str(len(files))]
    dated = ["--exclude-newer", date] if date else []
    if not build(repository, theirs, [uv, "build", *python, *dated]):
        return [*row, "uv fails"]
    different = sorted(files ^ members(theirs / "dist"))
    return [*row, f"{len(different)} differ, such as {different[0]}" if different else "same"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("work", type=Path, help="a new folder for the clones and the logs")
    parser.add_argument("repositories", nargs="+", help="addresses or paths for git clone")
    parser.add_argument("--asaman", default="asaman")
    parser.add_argument("--uv", default="uv")
    args = parser.parse_args()
    print("| wheel | backend | files in sdist and wheel | beside uv build |\n" + "| --- " * 4 + "|")
    results = set()
    for number, repository in enumerate(args.repositories, 1):
        row = compare(repository, args.work / str(number), args.asaman, args.uv)
        print("|", " | ".join(row), "|", flush=True)
        results.add(row[-1])
    sys.exit(results != {"same"})


if __name__ == "__main__":
    main()
