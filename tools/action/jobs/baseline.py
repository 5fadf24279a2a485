"""Finds the commit that a run compares with. The wheels that this commit lists count as proved."""

import os
import subprocess

from layout import Lock, Project
from runner import CHECKOUT, get_input
from verified_file import parse_hashes


def query_git(*arguments: str) -> str:
    """Returns what git prints, or "" if it fails."""
    result = subprocess.run(["git", *arguments], capture_output=True, text=True, errors="replace")
    return result.stdout.strip() if result.returncode == 0 else ""


def read_hashes_at(revision: str, lock: Lock) -> set[str]:
    return parse_hashes(query_git("show", f"{revision}:{lock.verified_file}"))


def find_trusted_tip() -> str:
    """Returns the tip of the branch that a pull request compares with, or "" for other events."""
    base = get_input("BASE")
    # Nobody may have proved another branch, and a pull request keeps its passed checks when its author changes the target.
    if get_input("TARGET_BRANCH") not in ("", get_input("DEFAULT_BRANCH")):
        base = f"refs/remotes/origin/{get_input('DEFAULT_BRANCH')}"
    return base and subprocess.check_output(["bash", CHECKOUT / "tools/action/since.sh"], env=os.environ | {"SINCE": base}, text=True).strip()


def choose_merge_base_or_tip(project: Project, tip: str) -> str:
    """Prefers the merge base, because against the tip, every update that a pull request lacks looks like a downgrade.

    The merge base may never have been proved. So it counts only if the merge is clean, and keeps none of its wheels that the tip lacks.
    """
    merge_base, merged_tree = query_git("merge-base", tip, "HEAD"), query_git("merge-tree", "--write-tree", tip, "HEAD")
    if not merge_base or not merged_tree:
        return tip
    for lock in project.locks:
        old_hashes, merged_hashes = read_hashes_at(merge_base, lock), read_hashes_at(merged_tree, lock)
        if not old_hashes or not merged_hashes or (old_hashes & merged_hashes) - read_hashes_at(tip, lock):
            return tip
    return merge_base


def find_base(project: Project) -> str:
    """Returns the commit to compare a pull request or a push to the default branch with. Otherwise, as at night, returns ""."""
    if tip := find_trusted_tip():
        return choose_merge_base_or_tip(project, tip)
    # A first push has no earlier commit, and after a forced push the clone lacks it.
    before = get_input("BEFORE")
    return before and query_git("rev-parse", "--verify", f"{before}^{{commit}}")
