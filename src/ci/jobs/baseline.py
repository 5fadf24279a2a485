"""Finds the commit that a run compares with. The wheels that this commit lists count as proved, and its releases as reviewed."""

import os
import subprocess

from revisions import fetch_history, fetch_if_missing, list_parents, query_git, resolve_commit
from runner import JobError, get_input, run_git


def find_trusted_tip() -> str:
    """Returns the tip of the branch that a pull request compares with, or "" for other events.

    The merge base cannot take its place. It may be a commit from the middle of another pull request, which nobody has proved.
    """
    base = get_input("BASE")
    # Always compare with the default branch. Another target may have unverified wheels, and checks stay green if the author changes the target.
    if get_input("TARGET_BRANCH") not in ("", get_input("DEFAULT_BRANCH")):
        base = f"refs/remotes/origin/{get_input('DEFAULT_BRANCH')}"
    return base and run_git("rev-parse", "--verify", f"{fetch_if_missing(base)}^{{commit}}").strip()


def find_base() -> str:
    """Returns the commit to compare a pull request or a push to the default branch with. Otherwise, as at night, returns ""."""
    if tip := find_trusted_tip():
        return tip
    # A first push has no earlier commit, and after a forced push the clone lacks it.
    before = get_input("BEFORE")
    return before and resolve_commit(before)


def require_pull_request_in_checkout() -> None:
    """Fails if the checkout lacks the pull request. On the event `pull_request_target`, actions/checkout takes the base branch by default."""
    if os.environ.get("GITHUB_EVENT_NAME") == "pull_request_target" and get_input("SINCE") != "HEAD":
        if get_input("PULL_HEAD") not in (resolve_commit("HEAD"), *list_parents("HEAD")):
            raise JobError("on pull_request_target the checkout lacks the pull request; use the event pull_request")


def find_pull_request_base() -> str:
    """Returns the first parent if the checkout is GitHub's merge commit, as the event's `base.sha` can be older. Otherwise returns `base.sha`."""
    head, parents = resolve_commit("HEAD"), list_parents("HEAD")
    # The author can push a merge commit with any first parent. Only GitHub's own is the event's commit, or has this ref from actions/checkout.
    is_from_github = head == os.environ.get("GITHUB_SHA") or query_git("for-each-ref", f"--points-at={head}", "refs/remotes/pull/*/merge")
    return parents[0] if is_from_github and parents[1:] == [get_input("PULL_HEAD")] else get_input("PULL_BASE")


def find_review_base() -> str:
    """Returns the revision that the action's review compares with if `since` is empty."""
    if base := get_input("MERGE_GROUP_BASE"):
        return base
    # Only the default branch trusts its previous commit. On another branch, a second push would let a stopped update pass.
    if os.environ.get("GITHUB_REF") == f"refs/heads/{get_input('DEFAULT_BRANCH')}" and get_input("BEFORE").strip("0"):
        return get_input("BEFORE")
    # git needs the history to find where this commit left the default branch.
    fetch_history()
    return f"origin/{get_input('DEFAULT_BRANCH') or 'HEAD'}"


def find_action_base() -> str:
    """Returns the revision for the action's `--since`, which the checkout then has. Returns "" if the action verifies everything."""
    since = get_input("SINCE") or (find_review_base() if get_input("MODE") == "review" else "")
    if not since or since != get_input("PULL_BASE"):
        return since and fetch_if_missing(since)
    base = fetch_if_missing(find_pull_request_base())
    if subprocess.run(["git", "merge-base", "--is-ancestor", "HEAD", base]).returncode == 0:
        raise JobError("the checkout is the base of the pull request, so nothing would be verified; check out the pull request")
    return base
