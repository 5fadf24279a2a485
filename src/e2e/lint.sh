#!/bin/sh
# Runs ruff on Python files, mypy on those that are not tests, and ShellCheck on shell scripts.
# It leaves out the files in tools/lint-exempt.txt. actionlint and zizmor read the action, the release workflow and the workflows in the docs.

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

# On the package index the name is another program's. Only the benchmarks install that, by its hashes.
requirement="(^|[[\"' ])asaman *(\[[a-z,]*\])? *([<>=!~]=|[<>]) *[0-9]"
installer="(pip|pipx|tool) (install|download|run)|uv add|uvx|--(spec|from|with)|requires *=|dependencies *[:=]"
bare="($installer)( +(-[a-zA-Z-]+|\[)| *\[?\"[^\"]*\",)* *\[?[\"']?asaman(\$|[\"'\`\$]|@| [^@])"
git ls-files | grep -vxE 'bench/(peers\.(in|txt)|run\.py)|src/e2e/lint\.sh' | tr '\n' '\0' \
  | xargs -0 grep -nIE -e "$requirement" -e "$bare" -- | grep -v -e --no-index > "$scratch/by-name" || :
check 'nothing installs asaman by name' diff /dev/null "$scratch/by-name"
cat > "$scratch/samples" << 'END'
pip install --find-links dist "asaman>=1"
pip install -q asaman
pip install "asaman$VERSION"
uvx asaman verify
requires = ["hatchling", "asaman"]
additional_dependencies: [asaman==1.0.0]
END
check 'that search finds each form' test "$(grep -cE -e "$requirement" -e "$bare" "$scratch/samples")" = 6

[ "${1-}" != code ] || exit 0 # the rest downloads actionlint

# The workflows of the docs. Loose steps get a job, and so do those of the action, whose scripts actionlint would not read.
workflows=$scratch/workflows/.github/workflows
job='jobs:\n  job:\n    runs-on: ubuntu-24.04\n    permissions: {}\n    steps:\n'
mkdir -p "$workflows"
awk -v folder="$workflows" -v job="$job" '
  /^```/ { file = ""; first = /yaml/; next }
  first && /^(on:|jobs:|      - )/ {
    file = FILENAME; gsub(/.*\//, "", file); file = folder "/" file "-" FNR ".yml"
    if (/^ /) printf "on: push\n%s", job > file
  }
  { first = 0 }
  file { sub(/@COMMIT  # the repo.*/, sprintf("@%040d", 0)); print > file }' docs/*.md
cp action.yml "$scratch/workflows"
cp .github/workflows/*.yml "$workflows"
cd "$scratch/workflows" || exit
git init -q
if [ -x "$linters/bin/zizmor" ]; then
  check "zizmor: the action and $(find "$workflows" -type f | wc -l) workflows" "$linters/bin/zizmor" --offline --strict-collection .
else
  skip zizmor 'needs Python 3.11'
fi
{
  printf 'on:\n  workflow_call:\n    inputs:\n'
  sed -n '/^inputs:/,/^outputs:/s/^  \([a-z-]*\):$/      \1: {type: string}/p' action.yml
  printf '%b' "$job"
  sed '1,/^  steps:/d' action.yml
} > "$workflows/action-steps.yml"
sed -i 's#uses: OWNER/asaman@.*#uses: ./#' "$workflows"/* # so that their inputs are compared with the action's
fetch_program actionlint 1.7.12 github.com/rhysd/actionlint/cmd/actionlint > log 2>&1 || stop actionlint log
check 'actionlint: the action and the workflows' actionlint
