#!/bin/bash
# Resolves the GitHub Action's `since` input ($SINCE) and prints a revision for `asaman verify --since`. Fetches it if the clone lacks it.
# The script rejects a name that is both a branch and a tag on the remote. asaman itself can detect that only for refs in the local clone.
set -euo pipefail
export GIT_TERMINAL_PROMPT=0

reject_since_input() {
  echo "error: the revision in \"since\" $1" >&2
  exit 2
}

# Prints the commit hash of the ref $1 on the remote. awk selects the exact name, because `git ls-remote` also lists refs that only end with it.
resolve_remote_ref() {
  { git ls-remote -- origin "$1" "$1^{}" || true; } \
    | REF=$1 awk '$2 == ENVIRON["REF"] || $2 == ENVIRON["REF"] "^{}" { hash = $1 } END { print hash }'
}

# Exits with an error if a branch's commit ($1) and a tag's commit ($2) both exist and differ.
reject_conflicting_branch_and_tag() {
  if [ -n "$1" ] && [ -n "$2" ] && [ "$1" != "$2" ]; then
    reject_since_input 'is ambiguous, as a branch and a tag have that name; use origin/BRANCH, refs/tags/TAG or a commit hash'
  fi
}

if git rev-parse --verify --quiet --end-of-options "$SINCE^{commit}" > /dev/null; then
  name=${SINCE%%[~^]*}
  if git show-ref --verify --quiet "refs/tags/$name"; then
    reject_conflicting_branch_and_tag "$(resolve_remote_ref "refs/heads/$name")" "$(git rev-parse "refs/tags/$name^{commit}")"
  fi
  printf '%s\n' "$SINCE"
  exit
fi

if [[ $SINCE =~ ^([0-9a-fA-F]{40}|[0-9a-fA-F]{64})$ ]]; then
  commit=$SINCE
elif [[ $SINCE =~ ^[0-9a-fA-F]{7,}$ && ! $SINCE =~ ^[0-9]{1,14}$ ]]; then
  reject_since_input 'cannot be fetched by a short hash; use the full hash, or check out with fetch-depth: 0'
else
  case $SINCE in
    origin | origin/HEAD) commit=$(resolve_remote_ref HEAD) ;;
    origin/* | remotes/origin/* | refs/remotes/origin/*) commit=$(resolve_remote_ref "refs/heads/${SINCE#*origin/}") ;;
    refs/* | heads/* | tags/* | pull/*/head | pull/*/merge) commit=$(resolve_remote_ref "refs/${SINCE#refs/}") ;;
    *)
      branch_commit=$(resolve_remote_ref "refs/heads/$SINCE")
      tag_commit=$(resolve_remote_ref "refs/tags/$SINCE")
      reject_conflicting_branch_and_tag "$branch_commit" "$tag_commit"
      commit=${branch_commit:-$tag_commit}
      ;;
  esac
fi

fetch_command=(git fetch --quiet --no-tags)
if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
  fetch_command+=(--depth=1)
fi
if [ -z "$commit" ] || ! "${fetch_command[@]}" -- origin "$commit"; then
  reject_since_input 'cannot be fetched; check out with fetch-depth: 0'
fi
echo "$commit"
