#!/bin/sh
# A published wheel with machine code is proven with its publisher's compiler. A changed copy is not.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
cd "$scratch"
asaman=$checkout/asaman
cache=$scratch/cache
release=simplejson==3.20.1
export ASAMAN_KEY_PASSPHRASE='correct horse'

# gives RESULT ARGUMENT...: asaman verify reports this result for the one wheel.
gives() {
  expected=$1
  shift
  rm -f report.json
  "$asaman" verify --cache-dir "$cache" --wheels native --json report.json -v "$@" > output 2>&1 || :
  cat output
  [ "$(python3 -c 'import json; print(*(w["result"] for w in json.load(open("report.json"))["wheels"]))')" = "$expected" ]
}

step 'a key is made' "$asaman" key new builder.pem
step 'the published wheel is equivalent' \
  gives equivalent "$release" --machine-code --require equivalent --sign builder.pem --recipes recipes
check 'it passes' grep -q '"decision" *: *"passes"' report.json
check 'a quick check does not take the stored proof' gives unknown "$release" --quick --require equivalent
check 'without the option it is compiled' gives compiled "$release"
check 'its recipe proves it again' gives equivalent recipes/*.json --machine-code
check 'its recipe without the option gives compiled' gives compiled recipes/*.json

step 'pip downloads the wheel' python3 -m pip download -q --no-deps -d published "$release"
mkdir changed
python3 - published/*.whl << 'END'
import sys, zipfile
with zipfile.ZipFile(sys.argv[1]) as old, zipfile.ZipFile(sys.argv[1].replace("published", "changed"), "w") as new:
    for member in old.infolist():
        content = old.read(member)
        if member.filename.endswith(".so"):  # after "test rax, rax", one "je" becomes "jne"
            content = content.replace(bytes.fromhex("4885c00f84"), bytes.fromhex("4885c00f85"), 1)
        new.writestr(member, content)
END
check 'one inverted condition ends the proof' gives compiled changed/*.whl --machine-code
check 'verify shows the instructions side by side' grep -E '! jne .*\| je ' output
"$asaman" diff changed/*.whl published/*.whl > output || :
check 'diff shows them too' grep -E '! jne .*\| je ' output

cat > pyproject.toml << END
[tool.asaman.trust]
quorum = 1
[[tool.asaman.trust.builder]]
name = "lab"
key = "$(grep -hv -- ----- evidence/keys/*.pem | tr -d '\n')"
evidence = "evidence"
END
check 'the signed result counts with the option' gives equivalent "$release" --no-rebuild --machine-code
check 'and reads as compiled without it' gives compiled "$release" --no-rebuild
