"""Resolves git revisions, and fetches those that a shallow checkout lacks."""

from __future__ import annotations

import os
import re
import subprocess

from runner import JobError, run_git


def query_git(*arguments: str) -> str:
    """Returns git's output, or "" if git fails."""
    result = subprocess.run(["git", *arguments], stdout=subprocess.PIPE, text=True, errors="surrogateescape", env=without_prompts())
    return result.stdout.strip() if result.returncode == 0 else ""


def without_prompts() -> dict[str, str]:
    return {**os.environ, "GIT_TERMINAL_PROMPT": "0"}


def resolve_commit(revision: str) -> str:
    """Returns the commit's hash, or "" if the checkout lacks it."""
    return query_git("rev-parse", "--verify", "--quiet", "--end-of-options", f"{revision}^{{commit}}")


def list_parents(commit: str) -> list[str]:
    """Reads the commit's own header, because other commands show no parents in a shallow checkout."""
    return re.findall(r"(?m)^parent (\w+)$", query_git("cat-file", "commit", commit).partition("\n\n")[0])


def is_shallow() -> bool:
    return query_git("rev-parse", "--is-shallow-repository") == "true"


def fetch(commit: str, *options: str) -> bool:
    return subprocess.run(["git", "fetch", "--quiet", "--no-tags", *options, "--", "origin", commit], env=without_prompts()).returncode == 0


def fetch_history() -> None:
    if is_shallow() and not fetch(run_git("rev-parse", "HEAD").strip(), "--unshallow"):
        raise JobError("the history of this commit cannot be fetched; check out with fetch-depth: 0")


def resolve_remote_ref(ref: str) -> str:
    """Returns the commit of a ref on the remote, or "". `git ls-remote` also lists every ref that only ends with that name."""
    lines = (line.partition("\t") for line in query_git("ls-remote", "--", "origin", ref, f"{ref}^{{}}").split("\n"))
    commits = {name: commit for commit, _, name in lines}
    return commits.get(f"{ref}^{{}}") or commits.get(ref, "")


def choose_branch_or_tag(name: str, tag_commit: str) -> str:
    """Returns the commit of the remote's branch `name`, or else `tag_commit`. Fails if both exist and differ."""
    branch_commit = resolve_remote_ref(f"refs/heads/{name}")
    if branch_commit and tag_commit and branch_commit != tag_commit:
        raise JobError(
            'the revision in "since" is ambiguous, as a branch and a tag have that name; use origin/BRANCH, refs/tags/TAG or a commit hash'
        )
    return branch_commit or tag_commit


def resolve_remote_revision(revision: str) -> str:
    if re.fullmatch(r"[0-9a-fA-F]{40}|[0-9a-fA-F]{64}", revision):
        return revision
    # A short number is more likely a tag, such as a date.
    if re.fullmatch(r"[0-9a-fA-F]{7,}", revision) and not re.fullmatch(r"[0-9]{1,14}", revision):
        raise JobError('the revision in "since" cannot be fetched by a short hash; use the full hash, or check out with fetch-depth: 0')
    if revision in ("origin", "origin/HEAD"):
        return resolve_remote_ref("HEAD")
    if match := re.fullmatch(r"(?:refs/remotes/|remotes/)?origin/(.*)", revision):
        return resolve_remote_ref(f"refs/heads/{match[1]}")
    if match := re.fullmatch(r"refs/(.*)|((?:heads|tags)/.*|pull/.*/(?:head|merge))", revision):
        return resolve_remote_ref(f"refs/{match[1] or match[2]}")
    return choose_branch_or_tag(revision, resolve_remote_ref(f"refs/tags/{revision}"))


def fetch_if_missing(revision: str) -> str:
    """Returns the revision if the checkout has it. Otherwise fetches it, and returns its hash."""
    if resolve_commit(revision):
        name = re.split(r"[~^]", revision)[0]
        if tag_commit := resolve_commit(f"refs/tags/{name}"):
            choose_branch_or_tag(name, tag_commit)
        return revision
    commit = resolve_remote_revision(revision)
    if not commit or not fetch(commit, *(["--depth=1"] if is_shallow() else [])):
        raise JobError('the revision in "since" cannot be fetched; check out with fetch-depth: 0')
    return commit
