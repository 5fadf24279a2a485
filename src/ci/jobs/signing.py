"""Has GitHub sign a commit, so that the pull request can pass a rule that requires signatures.

GitHub signs a commit that a bot creates through its API, if the request names no author and no committer.
The files travel with git, because the API takes only small ones and bypasses Git LFS.
"""

import contextlib
import http.client
import json
import re
import urllib.request
import uuid
from typing import Iterator

from job_log import warn
from large_files import blame_oversized_files
from remote import run_with_token
from runner import SECRETS, JobError, Secret, get_input, run_git

from asaman.messages import Hint, Message

RETRY_HINT = "run this job again"
SIGN_HINT = Hint("if your branch requires signatures, amend the commit with `git commit --amend -S`")


@contextlib.contextmanager
def deleting_afterwards(ref: str) -> Iterator[None]:
    try:
        yield
    finally:
        if not run_with_token(["push", "--quiet"], f":{ref}"):
            warn(Message(f"cannot delete the temporary ref {ref}", Hint("delete it yourself", f"git push origin :{ref}")))


def request_commit(tree: str, parent: str, message: str) -> str:
    """Creates a commit on GitHub, and returns its hash."""
    body = json.dumps({"message": message, "tree": tree, "parents": [parent]}).encode()
    headers = {"Accept": "application/vnd.github+json", "Content-Type": "application/json"}
    request = urllib.request.Request(f"{get_input('GITHUB_API')}/git/commits", body, headers)
    request.add_unredirected_header("Authorization", f"Bearer {SECRETS[Secret.PUSH_TOKEN]}")
    try:
        with urllib.request.urlopen(request, timeout=60) as response:
            answer = json.load(response)
        commit, is_verified = answer["sha"], answer["verification"]["verified"]
        if not re.fullmatch(r"[0-9a-f]{40,64}", commit):
            raise ValueError("the answer has no commit hash")
    except (OSError, http.client.HTTPException, ValueError, KeyError, TypeError) as error:
        raise JobError("cannot create the commit through GitHub's API", RETRY_HINT, cause=str(error)) from None
    if not is_verified:
        warn(Message("GitHub did not sign the commit", SIGN_HINT))
    return str(commit)


def read_tree_and_parents(commit: str) -> list[str]:
    return run_git("rev-parse", f"{commit}^{{tree}}", f"{commit}^@").split()


def create_signed_copy(commit: str, message: str) -> str:
    """Returns the hash of a commit with the same files and parent, which GitHub has signed. No branch has it yet.

    If GitHub refuses the upload or the download, this returns the unsigned commit, because the pull request's branch may still take it.
    """
    tree, parent = read_tree_and_parents(commit)
    # This ref is no branch or tag, so the push starts no workflow.
    ref = f"refs/asaman/{uuid.uuid4()}"
    if not run_with_token(["push", "--quiet"], f"{commit}:{ref}"):
        blame_oversized_files(commit)
        # A token without the permission `workflows` cannot create a ref whose workflow files differ from those of the default branch.
        hint = Hint("if this branch has other workflow files than the default branch, update it; or sign with `git commit --amend -S`")
        warn(Message("the commit is not signed, because GitHub refused to take it under a temporary ref", hint))
        return commit
    with deleting_afterwards(ref):
        copy = request_commit(tree, parent, message)
        # The API could move the branch too, but only git can refuse to do so after somebody has reset the branch.
        if not run_with_token(["fetch", "--quiet", "--no-tags", "--no-recurse-submodules"], copy):
            # No ref has the copy yet, and GitHub does not promise to serve such a commit.
            warn(Message(f"the commit is not signed, because git cannot fetch GitHub's signed copy {copy}", SIGN_HINT))
            return commit
    if read_tree_and_parents(copy) != [tree, parent]:
        raise JobError(f"refusing to push GitHub's commit {copy}", RETRY_HINT, cause="it has other files or another parent than this job asked for")
    return copy
