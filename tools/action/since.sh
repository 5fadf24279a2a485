#!/bin/bash
# Prints the value of --since for the action's input SINCE, and fetches that revision if the clone lacks it.
# asaman refuses a name that is ambiguous in the clone. This script refuses one that is ambiguous on the remote.
set -euo pipefail
export GIT_TERMINAL_PROMPT=0

refuse() {
  echo "error: the revision in \"since\" $1" >&2
  exit 2
}

# Prints the hash of a ref on the remote. git itself would also take a tag whose name only ends like this.
remote_hash() {
  { git ls-remote -- origin "$1" "$1^{}" || true; } \
    | REF=$1 awk '$2 == ENVIRON["REF"] || $2 == ENVIRON["REF"] "^{}" { hash = $1 } END { print hash }'
}

require_one_commit() {
  if [ -n "$1" ] && [ -n "$2" ] && [ "$1" != "$2" ]; then
    refuse 'is ambiguous, as a branch and a tag have that name; use origin/BRANCH, refs/tags/TAG or a commit hash'
  fi
}

if git rev-parse --verify --quiet --end-of-options "$SINCE^{commit}" > /dev/null; then
  name=${SINCE%%[~^]*}
  if git show-ref --verify --quiet "refs/tags/$name"; then
    require_one_commit "$(remote_hash "refs/heads/$name")" "$(git rev-parse "refs/tags/$name^{commit}")"
  fi
  printf '%s\n' "$SINCE"
  exit
fi

if [[ $SINCE =~ ^([0-9a-fA-F]{40}|[0-9a-fA-F]{64})$ ]]; then
  commit=$SINCE
elif [[ $SINCE =~ ^[0-9a-fA-F]{7,}$ && ! $SINCE =~ ^[0-9]{1,14}$ ]]; then
  refuse 'cannot be fetched by a short hash; use the full hash, or check out with fetch-depth: 0'
else
  case $SINCE in
    origin | origin/HEAD) commit=$(remote_hash HEAD) ;;
    origin/* | remotes/origin/* | refs/remotes/origin/*) commit=$(remote_hash "refs/heads/${SINCE#*origin/}") ;;
    refs/* | heads/* | tags/* | pull/*/head | pull/*/merge) commit=$(remote_hash "refs/${SINCE#refs/}") ;;
    *)
      branch=$(remote_hash "refs/heads/$SINCE")
      tag=$(remote_hash "refs/tags/$SINCE")
      require_one_commit "$branch" "$tag"
      commit=${branch:-$tag}
      ;;
  esac
fi

fetch=(git fetch --quiet --no-tags)
if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
  fetch+=(--depth=1)
fi
if [ -z "$commit" ] || ! "${fetch[@]}" -- origin "$commit"; then
  refuse 'cannot be fetched; check out with fetch-depth: 0'
fi
echo "$commit"
