"""Replays the git history of an application's lock file, and counts how many updates fail `asaman verify --quick`.

At the oldest commit, the script marks all reported problems as accepted (`--accept`). It then verifies each later commit with `--since`.
When a commit fails, the script accepts its new problems too, as the application's developers would.
"""

import argparse
import subprocess
import tempfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
LOCK_FILE_NAMES = ["uv.lock", "poetry.lock"]


def run_git(folder: Path, *arguments: str) -> str:
    command = ["git", "-C", str(folder), "-c", "user.name=replay", "-c", "user.email=replay@example.org", *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def run_verify_at_commits_that_change_lock_file(repository: Path, commit_count: int, verify_command: list[str], work: Path) -> list[int]:
    """Verifies the last `commit_count` changes to the repository's lock file, and returns asaman's exit code for each change.

    The function first accepts all problems in the oldest version of the lock file, so that a change fails only if it adds a new problem.
    """
    lock = next(name for name in LOCK_FILE_NAMES if run_git(repository, "ls-tree", "HEAD", name))
    commits = run_git(repository, "log", "--first-parent", "--diff-filter=AM", "--format=%h", f"-{commit_count + 1}", "--", lock).split()[::-1]
    run_git(work, "init", "-q")
    exit_codes = []
    for commit in commits:
        for name in [lock, "pyproject.toml"]:
            (work / name).write_text(run_git(repository, "show", f"{commit}:{name}"))
        failed = True
        if commit != commits[0]:
            process = subprocess.run([*verify_command, "--since", "HEAD"], cwd=work, capture_output=True, text=True, check=False)
            exit_codes.append(process.returncode)
            failed = process.returncode != 0
            if failed:
                print(f"## {repository} {commit}: exit code {process.returncode}\n{process.stdout or process.stderr}", flush=True)
        if failed:
            since = [] if commit == commits[0] else ["--since", "HEAD"]
            process = subprocess.run([*verify_command, *since, "--accept", "--reason", "read"], cwd=work, capture_output=True, text=True, check=False)
            if process.returncode != 0:
                print(f"## {repository} {commit}: still fails after --accept\n{process.stdout or process.stderr}", flush=True)
        run_git(work, "add", "-A")
        run_git(work, "commit", "-q", "--allow-empty", "-m", commit)
    return exit_codes


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.replay", description=__doc__)
    parser.add_argument("repositories", type=Path, nargs="+", help="clones with uv.lock or poetry.lock in their top folder")
    parser.add_argument("--commits", type=int, default=30, help="how many of each, the latest ones")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--python", default="python3")
    parser.add_argument("--cache-dir", type=Path, required=True)
    options = parser.parse_args()
    verify_command = [str(options.asaman), "verify", "--quick", "--all-groups", "--python", options.python,
                      "--cache-dir", str(options.cache_dir.resolve())]
    results = {}
    for repository in options.repositories:
        with tempfile.TemporaryDirectory() as work:
            results[repository] = run_verify_at_commits_that_change_lock_file(repository, options.commits, verify_command, Path(work))
    for repository, exit_codes in results.items():
        unchecked = len(exit_codes) - exit_codes.count(0) - exit_codes.count(1)
        print(f"{repository}: {len(exit_codes)} commits, {exit_codes.count(1)} fail, {unchecked} could not be checked")


if __name__ == "__main__":
    main()
