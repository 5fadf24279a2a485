#!/bin/sh
# Runs ruff on Python files, mypy on those that are not tests, and ShellCheck on shell scripts.
# It leaves out the files in tools/lint-exempt.txt.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
cd "$checkout" || exit
linters=$checkout/.tools/lint-$({ python3 -V; cat tools/lint.txt; } | cksum | tr ' ' '-')
if [ ! -d "$linters" ]; then
  rm -rf .tools/lint-*
  tools/install-pinned.sh tools/lint.txt .tools/lint-new
  mv .tools/lint-new "$linters"
fi

# Scripts without an extension are known by their first line.
{ find . -maxdepth 1 -type f; find .ci bench docs examples src tools -type f; } \
  | sed 's#^\./##' | grep -E '\.(py|sh)$|(^|/)[^./]+$' | grep -v '^src/test/fuzz/' | grep -vxFf tools/lint-exempt.txt \
  | while IFS= read -r file; do
    case $file:$(head -n 1 "$file" | tr -d '\0') in
      *.py:* | *:'#!'*python*) echo "$file" >> "$scratch/python" ;;
      *.sh:* | *:'#!'*sh | *:'#!'*'sh '*) echo "$file" >> "$scratch/shell" ;;
    esac
  done
grep -vE '^src/(test|e2e)/' "$scratch/python" > "$scratch/typed" || :

# lint NAME LIST COMMAND...
lint() {
  name=$1 list=$scratch/$2
  shift 2
  check "$name: $(wc -l < "$list") files" xargs -r -d '\n' -a "$list" "$@"
}

lint ruff python "$linters/bin/ruff" check --no-cache
# One file at a time: scripts in different folders may have the same name.
lint mypy typed -n 1 env PYTHONPATH="$linters" python3 -m mypy --cache-dir "$scratch/mypy"
if command -v shellcheck > /dev/null; then
  lint ShellCheck shell shellcheck --external-sources --source-path=SCRIPTDIR
else
  skip ShellCheck 'not installed'
fi
