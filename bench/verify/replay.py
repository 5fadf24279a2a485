#!/usr/bin/env python3
"""Replays the commits that changed an application's lock, starting from one `asaman verify --accept`.

Each commit is checked with --since. After a failure the findings are accepted, as a team would do.
"""

import argparse
import subprocess
import tempfile
from pathlib import Path

LOCKS = ["uv.lock", "poetry.lock"]


def git(folder: Path, *words: str) -> str:
    command = ["git", "-C", str(folder), "-c", "user.name=replay", "-c", "user.email=replay@example.org", *words]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def replay(repository: Path, count: int, verify: list[str], work: Path) -> list[int]:
    """Returns the exit code of each commit after the first."""
    lock = next(name for name in LOCKS if git(repository, "ls-tree", "HEAD", name))
    commits = git(repository, "log", "--first-parent", "--diff-filter=AM", "--format=%h", f"-{count + 1}", "--", lock).split()[::-1]
    git(work, "init", "-q")
    codes = []
    for commit in commits:
        for name in [lock, "pyproject.toml"]:
            (work / name).write_text(git(repository, "show", f"{commit}:{name}"))
        failed = True
        if commit != commits[0]:
            done = subprocess.run([*verify, "--since", "HEAD"], cwd=work, capture_output=True, text=True, check=False)
            codes.append(done.returncode)
            failed = done.returncode != 0
            if failed:
                print(f"## {repository} {commit}: exit code {done.returncode}\n{done.stdout or done.stderr}", flush=True)
        if failed:
            since = [] if commit == commits[0] else ["--since", "HEAD"]
            done = subprocess.run([*verify, *since, "--accept", "--reason", "read"], cwd=work, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                print(f"## {repository} {commit}: still fails after --accept\n{done.stdout or done.stderr}", flush=True)
        git(work, "add", "-A")
        git(work, "commit", "-q", "--allow-empty", "-m", commit)
    return codes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repositories", type=Path, nargs="+", help="clones with uv.lock or poetry.lock in their top folder")
    parser.add_argument("--commits", type=int, default=30, help="how many of each, the latest ones")
    parser.add_argument("--asaman", type=Path, default=Path(__file__).resolve().parents[1] / "asaman")
    parser.add_argument("--python", default="python3")
    parser.add_argument("--cache-dir", type=Path, required=True)
    options = parser.parse_args()
    verify = [str(options.asaman), "verify", "--quick", "--all-groups", "--python", options.python, "--cache-dir", str(options.cache_dir.resolve())]
    results = {}
    for repository in options.repositories:
        with tempfile.TemporaryDirectory() as work:
            results[repository] = replay(repository, options.commits, verify, Path(work))
    for repository, codes in results.items():
        print(f"{repository}: {len(codes)} commits, {codes.count(1)} fail, {len(codes) - codes.count(0) - codes.count(1)} could not be checked")


if __name__ == "__main__":
    main()
