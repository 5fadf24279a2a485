"""Tests `asaman serve` with pip, uv and Poetry as clients."""

import contextlib
import functools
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
from harness import seed
from harness.index import JSON_PAGE
from harness.packages import make_wheel, tiny
from harness.project import free_port, wait_for

# The published wheel of this package fails verification, because it contains a module that is missing from the sdist.
MISMATCHED_PIN = "requests-toolbelt==1.0.0"
POETRY_PYPROJECT = """[project]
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
CREATE_CERTIFICATES_SCRIPT = """
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -days 2 -subj /CN=authority
openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.csr -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1
openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -copy_extensions copy -days 2 -out tls.crt
"""


def http_get(url, **headers):
    with urlopen(Request(url, headers=headers), timeout=60) as response:
        return response.read().decode()


def query_sqlite_database(database, statement):
    with contextlib.closing(sqlite3.connect(database)) as connection:
        return connection.execute(statement).fetchall()


@contextlib.contextmanager
def run_asaman_server(folder, options="", port=None, ready_text=""):
    """Runs `asaman serve`, and yields the server's URL once its output contains `ready_text`. Stops the server with SIGTERM, as systemd would."""
    port = port or free_port()
    with folder.start(f"exec asaman serve --port {port} --data data --log log.json {options} > server.log 2>&1", port) as server:
        try:
            wait_for(lambda: server.poll() is not None or ready_text in folder.read("server.log"))
            yield f"http://127.0.0.1:{port}"
        finally:
            server.terminate()
            server.wait()
            print(folder.read("server.log"))


@pytest.fixture(scope="module")
def venv_with_pip(workspace):
    workspace.run("uv venv -q --seed --python python3 venv")
    return workspace / "venv"


@pytest.fixture(scope="module")
def server_url(workspace, venv_with_pip):
    """Starts `asaman serve`, kills it while it verifies wheels, and restarts it. Yields its URL when verification is complete.

    Also saves the server's data in the directory `copy`, so that other servers can reuse the results.
    """
    pins = f"six==1.16.0\nidna==3.10\ndocopt==0.6.2\n{MISMATCHED_PIN}\n"
    workspace.run(f"uv pip compile -q --python {venv_with_pip} --no-deps --generate-hashes - -o requirements.txt", input=pins)
    port = free_port()
    with workspace.start(f"exec asaman serve --port {port} --data data --log log.json -r requirements.txt", port):
        wait_for(lambda: "running" in http_get(f"http://127.0.0.1:{port}/api/queue"))
    assert query_sqlite_database(workspace / "data/asaman.db", "select 1 from wheel where state = 'running' and worker <> ''")
    with run_asaman_server(workspace, "--policy warn -r requirements.txt", port, ready_text="pip install -i") as base_url:
        shutil.copytree(workspace / "data", workspace / "copy", ignore=shutil.ignore_patterns("asaman.db*"))
        sqlite3.connect(workspace / "data/asaman.db").backup(sqlite3.connect(workspace / "copy/asaman.db"))
        yield base_url


@pytest.fixture
def copied_server_data(project, workspace, server_url):
    """Copies a server's verification results into the project, so that the test's own server does not have to verify the wheels again."""
    shutil.copytree(workspace / "copy", project / "data")


@pytest.fixture
def pip_runner(project, venv_with_pip):
    """Returns a function that runs pip against a given server URL, ignoring any other configured index or CA certificate."""
    isolated_project = project.at(PIP_CONFIG_FILE="/dev/null", PIP_FIND_LINKS=None, REQUESTS_CA_BUNDLE=None, CURL_CA_BUNDLE=None)
    # uv installs pip without bytecode. If Python saved none, each run would compile pip twice.
    isolated_project.env["PYTHONDONTWRITEBYTECODE"] = None
    pip_command = f"{venv_with_pip}/bin/pip --python {venv_with_pip} --disable-pip-version-check --no-cache-dir"
    return lambda base_url, arguments, *expected, **options: isolated_project.run(
        f"{pip_command} {arguments} --no-deps -i {base_url}/simple/", *expected, **options
    )


def format_uv_install_command(base_url, arguments):
    return f"uv venv -q --python python3; uv pip install --python .venv --no-cache --no-deps --default-index {base_url}/simple/ {arguments}"


def test_serve_finishes_verifying_wheels_after_being_killed_and_restarted(workspace, server_url):
    assert re.search(r"(?m)^[2-9] of", workspace.read("server.log"))
    assert f"pip install -i {server_url}/simple/ -r requirements.txt" in workspace.read("server.log").splitlines()


def test_serve_publishes_verification_results(server_url):
    assert http_get(f"{server_url}/evidence/six/1.16.0/")


def test_serve_offers_wheel_built_from_source_for_package_that_has_only_an_sdist(server_url):
    assert re.search(r'docopt-0.6.2-py[^"]*whl', http_get(f"{server_url}/simple/docopt/", Accept=JSON_PAGE))


def test_serve_supports_pip_install_with_hashes(workspace, pip_runner, server_url):
    pip_runner(server_url, f"install --target installed --require-hashes -r {workspace}/requirements.txt")
    assert {json.loads(line)["event"] for line in workspace.read("log.json").splitlines()} >= {"request", "result", "unproven"}


def test_serve_supports_uv_install_with_hashes(project, workspace, server_url):
    project.run(format_uv_install_command(server_url, f"--require-hashes -r {workspace}/requirements.txt"))


@pytest.mark.heavy
def test_serve_supports_poetry_lock_and_install(project, server_url):
    project.run("uv venv -q --python python3 tools; uv pip install -q --python tools poetry==2.5.4")
    poetry_project = project.at(POETRY_VIRTUALENVS_IN_PROJECT="true").write({"pyproject.toml": POETRY_PYPROJECT.format(url=server_url)})
    poetry_project.run("tools/bin/poetry lock -n; tools/bin/poetry install -n; .venv/bin/python -c 'import six, idna'")


@pytest.mark.heavy
def test_serve_api_conforms_to_openapi_schema(project, workspace, asaman, copied_server_data, index):
    """The API fuzzer Schemathesis requests random package names. The server proxies a mock index, so those requests never reach PyPI."""
    index.publish(tiny("six") | make_wheel("six", "1.16.0", {"six.py": ""}))
    workspace.run(f"uv venv -q --python python3 {project}/tools; uv pip install -q --python {project}/tools schemathesis==4.32.5")
    with run_asaman_server(project, f"--index-url {index.url}") as server_url:
        token = asaman("serve --data data --new-token", stderr=None).strip()
        with pytest.raises(HTTPError) as http_error:
            urlopen(f"{server_url}/api/wheels/again", b"")
        assert json.load(http_error.value)["error"] == "unknown API route, see /openapi.json"
        checks = f"--max-examples 20 --seed {seed()} --checks all --exclude-checks unsupported_method"
        project.run(f"tools/bin/schemathesis run {server_url}/openapi.json --url {server_url} --header 'Authorization: Bearer {token}' {checks}")
    assert [json.loads(line)["event"] for line in project.read("log.json").splitlines()]


def test_serve_stays_responsive_with_thousands_of_slow_connections(server_url):
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
    with contextlib.ExitStack() as stack:
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        connections = [stack.enter_context(socket.create_connection(("127.0.0.1", urlsplit(server_url).port))) for _ in range(5000)]
        for byte in b"GET / HTTP/1.1\r\nHost":
            for connection in connections:
                with contextlib.suppress(OSError):  # Sending fails if the server has already closed this connection.
                    connection.send(bytes([byte]))
            # The server must answer while the slow connections are still open, so this timeout is shorter than the server's own.
            urlopen(f"{server_url}/health", timeout=30).close()


def test_serve_answers_request_sent_as_soon_as_its_port_opens(project):
    port = free_port()
    with project.start(f"exec asaman serve --port {port} --data data") as server, socket.socket() as client:
        while client.connect_ex(("127.0.0.1", port)):
            assert server.poll() is None
        client.sendall(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
        assert client.recv(100).startswith(b"HTTP/1.1 200")
        project.run(f"asaman serve --port {port} --data other", f"cannot listen on 127.0.0.1:{port}", "pass another `--port`", code=2)


def test_serve_database_can_be_backed_up_while_server_runs(workspace, server_url):
    assert query_sqlite_database(workspace / "copy/asaman.db", "select * from wheel")


@pytest.mark.heavy
def test_serve_counts_package_listed_twice_in_requirements_as_one_wheel(project, copied_server_data):
    port = free_port()
    project.write(
        {"pyproject.toml": POETRY_PYPROJECT.format(url=f"http://127.0.0.1:{port}"), "repeated.txt": "six==1.16.0\nsix[extra]==1.16.0\nsix>999\n"}
    )
    with run_asaman_server(project, "-r repeated.txt", port, ready_text="pip install -i") as server_url:
        output = project.read("server.log")
    assert " of 1 wheel " in output
    # No version satisfies the file's third line, `six>999`, so the server must warn about that line.
    assert re.search("repeated.txt:3: .* is not verified", output)
    assert f"with packages in {server_url}" not in output


def test_strict_server_tells_pip_and_uv_why_it_rejected_a_wheel(project, pip_runner, copied_server_data):
    with run_asaman_server(project, "--policy strict") as server_url:
        pip_runner(server_url, f"download {MISMATCHED_PIN}", "asaman: differs: ", code=1)
        project.run(format_uv_install_command(server_url, MISMATCHED_PIN), "asaman: differs: ", code=2)


def test_strict_server_allows_mismatched_wheel_after_user_accepts_it(project, pip_runner, copied_server_data):
    accepting_project = project.at("decided").write({"pins.txt": MISMATCHED_PIN, "asaman.toml": ""})
    accepting_project.run("asaman verify --quick --accept --reason read pins.txt", "it does not list requests", code=1)
    accepting_project.run("mv asaman-accepted.toml ..")
    project.write({"pyproject.toml": '[project]\nname = "application"\nversion = "1"\n'})
    with run_asaman_server(project, "--policy strict") as server_url:
        pip_runner(server_url, f"download {MISMATCHED_PIN}")


@pytest.mark.openssl
def test_https_server_can_restrict_unverified_wheels_to_pinned_requirements(project, pip_runner, copied_server_data):
    project.run(CREATE_CERTIFICATES_SCRIPT)
    with run_asaman_server(project, "--policy avoid --tls-cert tls.crt --tls-key tls.key") as server_url:
        pip = functools.partial(pip_runner, server_url.replace("http", "https"))
        pip("download --cert ca.crt six==1.16.0")
        pip("download --cert ca.crt 'requests-toolbelt>=1'", "No matching", code=1)
        pip(f"download --cert ca.crt {MISMATCHED_PIN}", "asaman: differs: ", code=1)
        # No version of certifi has passed verification on this server, so pip cannot fall back to an older one and must fail.
        pip("download --cert ca.crt certifi", "No matching", code=1)
