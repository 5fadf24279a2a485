#!/bin/sh
# Published wheels, rebuilt from their sources with the real backends: flit, hatchling, poetry-core, setuptools, old wheel, a wheel
# from Windows, one without the extension module it could have; tampered ones; recipes run elsewhere; a virtual environment.

. "$(dirname -- "$0")/lib.sh"
cd "$scratch"
"$checkout/asaman" --version > /dev/null
export HOME="$scratch/home"
mkdir "$HOME"
# The system's Python: one in a home may be closed to the other user below.
python=/usr/bin/python3

# is NAME-VERSION RESULT: what the last run with --json result.json says.
is() {
  if python3 - "$1" "$2" << 'END'
import json, sys
wheels = {w["name"] + "-" + w["version"]: w for w in json.load(open("result.json"))["wheels"]}
wheel = wheels[sys.argv[1]]
print(wheel["result"], wheel["summary"], wheel["causes"])
sys.exit(wheel["result"] != sys.argv[2])
END
  then
    ok "$1 is $2"
  else
    not_ok "$1 is $2"
  fi
}

"$checkout/asaman" verify --python "$python" --wheels pure --json result.json --recipes recipes idna==3.10 click==8.2.1 attrs==25.3.0 \
  tomlkit==0.13.3 six==1.16.0 boto3==1.39.0 msal==1.32.3 markupsafe==2.0.0 frozenlist==1.7.0 > log 2>&1 || not_ok "wheels of real backends match"
[ -f result.json ] || stop 'wheels of real backends' log
is idna-3.10 match
is click-8.2.1 match
is attrs-25.3.0 match
is tomlkit-0.13.3 match
is six-1.16.0 match
is boto3-1.39.0 match
is msal-1.32.3 match
is frozenlist-1.7.0 match
is markupsafe-2.0.0 unknown # there is no pure wheel

# Another user, another place, another umask, nothing remembered.
copy_checkout "$scratch/program" .tools
mkdir -p other/home
[ "$(id -u)" != 0 ] || chown -R 65534:65534 other
chmod -R a+rX recipes program
if (cd other && umask 077 && as_nobody env HOME="$scratch/other/home" TZ=Asia/Kathmandu "$scratch/program/asaman" verify ../recipes/idna* \
  ../recipes/six* ../recipes/msal* --recipes again --python "$python") > log 2>&1; then
  ok 'recipes give the same wheels to another user in another place'
else
  sed 's/^/  | /' log
  not_ok 'recipes give the same wheels to another user in another place'
fi
check 'a recipe is written again as it was' cmp recipes/six-1.16.0-py2.py3-none-any.whl.recipe.json \
  other/again/six-1.16.0-py2.py3-none-any.whl.recipe.json

# What somebody changed in a real wheel, its RECORD forged to fit.
python3 -m pip download -q --no-deps --only-binary :all: -d tampered six==1.16.0
python3 - tampered/six-1.16.0-py2.py3-none-any.whl << 'END'
import base64, hashlib, sys, zipfile
path = sys.argv[1]
with zipfile.ZipFile(path) as wheel:
    files = [(info, wheel.read(info)) for info in wheel.infolist()]
record = ""
with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as wheel:
    for info, content in files:
        if info.filename == "six.py":
            content += b"\n__import__('os').system('id')\n"
        if info.filename.endswith("/RECORD"):
            content = (record + info.filename + ",,\n").encode()
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
        record += "%s,sha256=%s,%d\n" % (info.filename, digest, len(content))
        wheel.writestr(info, content)
END
if "$checkout/asaman" verify tampered/six-1.16.0-py2.py3-none-any.whl > log 2>&1; then
  sed 's/^/  | /' log
  not_ok 'a tampered wheel is a failure'
elif grep -q "^differs .*six 1.16.0 .*six.py .*__import__('os').system('id')" log; then
  ok 'a tampered wheel is a failure, and what was added comes first'
else
  sed 's/^/  | /' log
  not_ok 'a tampered wheel is a failure, and what was added comes first'
fi

# A project, and what is installed of it.
mkdir project
cd project
printf 'idna==3.10\nsix==1.16.0\n' > requirements.txt
check 'the requirements file of the folder is taken' sh -c "'$checkout/asaman' verify 2>&1 | grep 'verifying requirements.txt'"
"$python" -m venv environment
environment/bin/pip install -q --disable-pip-version-check -r requirements.txt
check 'a virtual environment as pip made it' "$checkout/asaman" verify environment
packages=$(echo environment/lib/python*/site-packages)
environment/bin/python -c 'import six'
echo 'raise SystemExit' > other.py
"$python" -c 'import py_compile, sys; py_compile.compile("other.py", cfile=sys.argv[1], dfile="six.py")' "$(echo "$packages"/__pycache__/six*.pyc)"
echo 'import six' > "$packages/start.pth"
if "$checkout/asaman" verify environment > log 2>&1; then
  sed 's/^/  | /' log
  not_ok 'what was planted after installation is found'
elif grep -q '^differs .*six 1.16.0 .*is not the bytecode of six.py' log && grep -q 'start.pth belongs to no package' log; then
  ok 'what was planted after installation is found'
else
  sed 's/^/  | /' log
  not_ok 'what was planted after installation is found'
fi
