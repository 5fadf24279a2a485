"""asaman serve, with the installers that people use."""

import contextlib
import json
import re
import resource
import shutil
import socket
import sqlite3
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import Request, urlopen

import pytest
from harness.index import JSON_PAGE
from harness.packages import make_wheel, tiny
from harness.project import free_port, wait_for

DIFFERS = "requests-toolbelt==1.0.0"  # it installs a module that is not in its source
POETRY = """[project]
name = "application"
version = "1"
requires-python = ">=3.11"
dependencies = ["six==1.16.0", "idna==3.10"]
[tool.poetry]
package-mode = false
[[tool.poetry.source]]
name = "asaman"
url = "{url}/simple/"
"""
CERTIFICATES = """
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -days 2 -subj /CN=authority
openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.csr -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1
openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -copy_extensions copy -days 2 -out tls.crt
"""


def get(url, **headers):
    with urlopen(Request(url, headers=headers), timeout=60) as answer:
        return answer.read().decode()


def query(database, statement):
    with contextlib.closing(sqlite3.connect(database)) as connection:
        return connection.execute(statement).fetchall()


@contextlib.contextmanager
def serve(folder, options="", port=None, until=""):
    """Yields the address once the server has printed `until`. It is ended as a service manager does it."""
    port = port or free_port()
    with folder.start(f"exec asaman serve --port {port} --data data --log log.json {options} > server.log 2>&1", port) as server:
        try:
            wait_for(lambda: server.poll() is not None or until in folder.read("server.log"))
            yield f"http://127.0.0.1:{port}"
        finally:
            server.terminate()
            server.wait()
            print(folder.read("server.log"))


@pytest.fixture(scope="module")
def venv(workspace):
    workspace.run("uv venv -q --seed --python python3 venv")
    return workspace / "venv"


@pytest.fixture(scope="module")
def url(workspace, venv):
    """A server that was killed in the middle of its work, and finished it after another start. The folder `copy` has its data of then."""
    pins = f"six==1.16.0\nidna==3.10\ndocopt==0.6.2\n{DIFFERS}\n"
    workspace.run(f"uv pip compile -q --python {venv} --no-deps --generate-hashes - -o requirements.txt", input=pins)
    port = free_port()
    with workspace.start(f"exec asaman serve --port {port} --data data --log log.json -r requirements.txt", port):
        wait_for(lambda: "running" in get(f"http://127.0.0.1:{port}/api/queue"))
    assert query(workspace / "data/asaman.db", "select 1 from wheel where state = 'running' and worker <> ''")
    with serve(workspace, "-r requirements.txt", port, until="pip install -i") as address:
        shutil.copytree(workspace / "data", workspace / "copy", ignore=shutil.ignore_patterns("asaman.db*"))
        sqlite3.connect(workspace / "data/asaman.db").backup(sqlite3.connect(workspace / "copy/asaman.db"))
        yield address


@pytest.fixture
def data(project, workspace, url):
    """A server in the project knows the results of the first one."""
    shutil.copytree(workspace / "copy", project / "data")


@pytest.fixture
def pip(project, venv):
    """pip(URL, "download six") knows no other index and no other authority than those on its line."""
    user = project.at(PIP_CONFIG_FILE="/dev/null", PIP_FIND_LINKS=None, REQUESTS_CA_BUNDLE=None, CURL_CA_BUNDLE=None)
    program = f"{venv}/bin/pip --python {venv} --disable-pip-version-check --no-cache-dir"
    return lambda url, line, *expected, **options: user.run(f"{program} {line} --no-deps -i {url}/simple/", *expected, **options)


def uv_install(url, line):
    return f"uv venv -q --python python3; uv pip install --python .venv --no-cache --no-deps --default-index {url}/simple/ {line}"


def test_it_goes_on_after_a_kill_and_prints_the_command_to_install_with(workspace, url):
    assert re.search(r"(?m)^[2-9] of", workspace.read("server.log"))
    assert f"pip install -i {url}/simple/ -r requirements.txt" in workspace.read("server.log").splitlines()


def test_it_signs_the_results(url):
    assert get(f"{url}/evidence/six/1.16.0/")


def test_a_wheel_that_was_built_here_stands_in_where_there_is_none(url):
    assert re.search(r'docopt-0.6.2-py[^"]*whl', get(f"{url}/simple/docopt/", Accept=JSON_PAGE))


def test_pip_installs_with_hashes_and_each_request_and_result_is_a_line_of_json(workspace, pip, url):
    pip(url, f"install --target installed --require-hashes -r {workspace}/requirements.txt")
    assert {json.loads(line)["event"] for line in workspace.read("log.json").splitlines()} >= {"request", "result", "unproven"}


def test_uv_installs_with_hashes(project, workspace, url):
    project.run(uv_install(url, f"--require-hashes -r {workspace}/requirements.txt"))


@pytest.mark.heavy
def test_poetry_locks_and_installs(project, url):
    project.run("uv venv -q --python python3 tools; uv pip install -q --python tools poetry==2.5.3")
    user = project.at(POETRY_VIRTUALENVS_IN_PROJECT="true").write({"pyproject.toml": POETRY.format(url=url)})
    user.run("tools/bin/poetry lock -n; tools/bin/poetry install -n; .venv/bin/python -c 'import six, idna'")


@pytest.mark.heavy
def test_the_api_is_as_its_description_says(project, workspace, asaman, data, index):
    """The names that Schemathesis makes up reach only the index of this test."""
    index.publish(tiny("six") | make_wheel("six", "1.16.0", {"six.py": ""}))
    workspace.run(f"uv venv -q --python python3 {project}/tools; uv pip install -q --python {project}/tools schemathesis==4.32.5")
    with serve(project, f"--index-url {index.url}") as url:
        token = asaman("serve --data data --new-token", stderr=None).strip()
        with pytest.raises(HTTPError) as unknown:
            urlopen(f"{url}/api/wheels/again", b"")
        assert json.load(unknown.value)["error"] == "unknown API route, see /openapi.json"
        checks = "--max-examples 20 --seed 1 --checks all --exclude-checks unsupported_method"
        project.run(f"tools/bin/schemathesis run {url}/openapi.json --url {url} --header 'Authorization: Bearer {token}' {checks}")
    assert [json.loads(line)["event"] for line in project.read("log.json").splitlines()]


def test_it_answers_beside_thousands_of_slow_connections(url):
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
    with contextlib.ExitStack() as stack:
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        connections = [stack.enter_context(socket.create_connection(("127.0.0.1", urlsplit(url).port))) for _ in range(5000)]
        for byte in b"GET / HTTP/1.1\r\nHost":
            for connection in connections:
                with contextlib.suppress(OSError):  # the server may have had enough
                    connection.send(bytes([byte]))
            urlopen(f"{url}/health", timeout=30).close()  # sooner than the server drops them


@pytest.mark.heavy
def test_it_answers_its_first_connection_and_a_second_server_is_refused(project):
    port = free_port()
    with project.start(f"exec asaman serve --port {port} --data data") as server, socket.socket() as client:
        while client.connect_ex(("127.0.0.1", port)):
            assert server.poll() is None
        client.sendall(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
        assert client.recv(100).startswith(b"HTTP/1.1 200")
        project.run(f"asaman serve --port {port} --data other", f"cannot listen on 127.0.0.1:{port}", "pass another `--port`", code=2)


def test_the_database_can_be_copied_while_it_runs(workspace, url):
    assert query(workspace / "copy/asaman.db", "select * from wheel")


def test_it_counts_a_wheel_once_warns_of_a_line_without_a_release_and_does_not_ask_itself(project, data):
    port = free_port()
    project.write({"pyproject.toml": POETRY.format(url=f"http://127.0.0.1:{port}"), "repeated.txt": "six==1.16.0\nsix[extra]==1.16.0\nsix>999\n"})
    with serve(project, "-r repeated.txt", port, until="pip install -i") as url:
        output = project.read("server.log")
    assert " of 1 wheel " in output
    assert re.search("repeated.txt:3: .* is not verified", output)
    assert f"with packages in {url}" not in output


def test_strict_lets_pip_and_uv_say_why_they_get_no_wheel(project, pip, data):
    with serve(project, "--policy strict") as url:
        pip(url, f"download {DIFFERS}", "asaman: differs: ", code=1)
        project.run(uv_install(url, DIFFERS), "asaman: differs: ", code=2)


@pytest.mark.heavy
def test_strict_gives_a_wheel_whose_findings_are_accepted(project, pip, data):
    decided = project.at("decided").write({"pins.txt": DIFFERS, "asaman.toml": ""})
    decided.run("asaman verify --quick --accept --reason read pins.txt; mv asaman-accepted.toml ..")
    project.write({"pyproject.toml": '[project]\nname = "application"\nversion = "1"\n'})
    with serve(project, "--policy strict") as url:
        pip(url, f"download {DIFFERS}")


@pytest.mark.heavy
def test_avoid_gives_a_wheel_without_proof_only_if_it_is_pinned_and_says_why(project, pip, data):
    with serve(project, "--policy avoid") as url:
        pip(url, "download 'requests-toolbelt>=1'", "No matching", code=1)
        pip(url, f"download {DIFFERS}", "differs: ")
        pip(url, "download certifi", "No matching", code=1)  # its older releases are not proven either


@pytest.mark.openssl
@pytest.mark.heavy
def test_pip_downloads_over_https(project, pip, data):
    project.run(CERTIFICATES)
    with serve(project, "--tls-cert tls.crt --tls-key tls.key") as url:
        pip(url.replace("http", "https"), "download --cert ca.crt six==1.16.0")
