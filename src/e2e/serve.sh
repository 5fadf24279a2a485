#!/bin/sh
# asaman serve with the installers that people use. It is killed in the middle of its work, and asked things that nobody should ask.

. "$(dirname -- "$0")/lib.sh"
. "$checkout/tools/buildbox.sh" # for free_port
"$checkout/asaman" --version > /dev/null
for uv in "$checkout"/.tools/uv-*/uv; do :; done
cd "$scratch"
port=$(free_port)
url=http://127.0.0.1:$port
server=
trap '[ -z "$server" ] || kill "$server" 2> /dev/null || :; rm -rf "$scratch"' EXIT

# serve OPTION...: in the background, until it answers.
serve() {
  "$checkout/asaman" serve --port "$port" --data data --log log.json "$@" > server.log 2>&1 &
  server=$!
  for _ in $(seq 600); do
    ! curl -skf "$url/health" > /dev/null || return 0
    sleep 0.1
  done
  stop 'the server starts' server.log
}

# end: as a service manager does it.
end() {
  kill "$server"
  wait "$server" || :
  server=
}

# await WORD: until the server has said it.
await() {
  for _ in $(seq 1200); do
    ! grep -q "$1" server.log || return 0
    kill -0 "$server" 2> /dev/null || break
    sleep 0.2
  done
  stop "the server says '$1'" server.log
}

# said WORD COMMAND...: the command fails, and says why.
said() {
  word=$1
  shift
  if "$@" > said 2>&1; then return 1; fi
  grep "$word" said || { cat said; return 1; }
}

pip() {
  PIP_CONFIG_FILE=/dev/null venv/bin/pip --disable-pip-version-check --no-cache-dir "$@"
}

# Hashes of all files, as projects have them; requests-toolbelt installs a module that is not in its source, docopt has no wheel.
printf '%s\n' six==1.16.0 idna==3.10 docopt==0.6.2 requests-toolbelt==1.0.0 > in.txt
"$uv" pip compile -q --no-deps --generate-hashes in.txt -o requirements.txt > log 2>&1 || stop 'a list with hashes' log
"$uv" venv -q --seed venv

serve -r requirements.txt
for _ in $(seq 300); do
  ! curl -s "$url/api/queue" | grep -q running || break
  sleep 0.1
done
kill -9 "$server"
wait "$server" 2> /dev/null || :
check 'it is killed in the middle of its work' \
  python3 -c "import sqlite3; assert sqlite3.connect('data/asaman.db').execute('select 1 from wheel where state = ? and worker <> ?', ('running', '')).fetchone()"
serve -r requirements.txt
await 'pip install -i'
grep -q '^[2-9] of' server.log || stop 'a report' server.log
check 'goes on after kill -9, and prints the command to install with' grep -x "pip install -i $url/simple/ -r requirements.txt" server.log
check 'signs the results' curl -sf "$url/evidence/six/1.16.0/"
check 'pip installs with hashes' pip install -q --require-hashes --no-deps -i "$url/simple/" -r requirements.txt
check 'a wheel that was built here stands in where there is none' \
  sh -c "curl -sf -H 'Accept: application/vnd.pypi.simple.v1+json' $url/simple/docopt/ | grep -o 'docopt-0.6.2-py[^\"]*whl'"
check 'uv installs with hashes' \
  "$uv" pip install -q --python venv --reinstall --no-cache --no-deps --require-hashes --default-index "$url/simple/" -r requirements.txt

"$uv" venv -q tools
"$uv" pip install -q --python tools poetry==2.5.3 schemathesis==4.32.5 > log 2>&1 || stop 'poetry and schemathesis' log
cat > pyproject.toml << END
[project]
name = "application"
version = "1"
requires-python = ">=3.11"
dependencies = ["six==1.16.0", "idna==3.10"]
[tool.poetry]
package-mode = false
[[tool.poetry.source]]
name = "asaman"
url = "$url/simple/"
END
(
  export POETRY_VIRTUALENVS_IN_PROJECT=true POETRY_CACHE_DIR="$scratch/poetry"
  check 'poetry locks and installs' sh -c "tools/bin/poetry lock -n && tools/bin/poetry install -n && .venv/bin/python -c 'import six, idna'"
)

token=$("$checkout/asaman" serve --data data --new-token)
check 'the API is as its description says' tools/bin/schemathesis run "$url/openapi.json" --url "$url" \
  --header "Authorization: Bearer $token" --max-examples 20 --seed 1 --checks all --exclude-checks unsupported_method
check 'it answers beside thousands of slow connections' python3 "$checkout/src/e2e/slow.py" "$url/health" 5000
check 'a copy of the database can be made while it runs' \
  python3 -c "import sqlite3 as s; a = s.connect('data/asaman.db'); b = s.connect('copy.db'); a.backup(b); assert list(b.execute('select * from wheel'))"
end
printf '%s\n' six==1.16.0 'six[extra]==1.16.0' 'six>999' > repeated.txt
serve -r repeated.txt
await 'pip install -i'
check 'it does not ask itself, although the project names it as its index' sh -c "! grep 'with packages in $url' server.log"
check 'a wheel counts once' grep ' of 1 wheel ' server.log
check 'a line without a release gets a warning' grep 'repeated.txt:3: .* is not verified' server.log
end
check 'each request and result is a line of JSON' \
  python3 -c "import json; print({json.loads(line)['event'] for line in open('log.json')} >= {'request', 'result', 'unproven'} or 1 / 0)"

serve --policy strict
check 'strict: pip says why it gets no wheel' \
  said 'asaman: differs: ' pip download -d x --no-deps -i "$url/simple/" requests-toolbelt==1.0.0
check 'strict: uv says why it gets no wheel' \
  said 'asaman: differs: ' "$uv" pip install --python venv --reinstall --no-cache --no-deps --default-index "$url/simple/" requests-toolbelt==1.0.0
end

mkdir decided
(cd decided && echo requests-toolbelt==1.0.0 > pins.txt && touch asaman.toml \
  && "$checkout/asaman" verify --quick --accept --reason read pins.txt) > log 2>&1 || stop 'a decision' log
mv decided/asaman-accepted.toml .
serve --policy strict
check 'strict: pip gets a wheel whose findings are accepted' pip download -q -d x --no-deps -i "$url/simple/" requests-toolbelt==1.0.0
end
rm asaman-accepted.toml

serve --policy avoid
check 'avoid: pip takes no older release that is not proven either' \
  said 'No matching' pip download -d x --no-deps -i "$url/simple/" certifi
check 'avoid: pip takes no other wheel by itself' said 'No matching' pip download -d x --no-deps -i "$url/simple/" 'requests-toolbelt>=1'
check 'avoid: pip takes it if it is pinned, and says why not to' \
  sh -c "PIP_CONFIG_FILE=/dev/null venv/bin/pip download -d x --no-deps --no-cache-dir -i '$url/simple/' requests-toolbelt==1.0.0 2>&1 | grep 'differs: '"
end

{
  openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -days 2 -subj /CN=authority
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.csr -subj /CN=localhost -addext 'subjectAltName = IP:127.0.0.1'
  openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -copy_extensions copy -days 2 -out tls.crt
} > log 2>&1 || stop 'a certificate' log
url=https://127.0.0.1:$port
serve --tls-cert tls.crt --tls-key tls.key
unset REQUESTS_CA_BUNDLE CURL_CA_BUNDLE # they would win
check 'pip installs over https' pip download -q -d x --no-deps --cert ca.crt -i "$url/simple/" six==1.16.0
end
