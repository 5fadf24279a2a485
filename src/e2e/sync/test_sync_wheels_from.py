"""`--wheels-from` with a server that serves files by name, and lists none."""

import base64
import contextlib

import pytest
from harness.index import Index
from harness.project import free_port
from sync.sample_projects import installed_origins, lock_dependencies, set_up_project

WEB = "web-1-py3-none-any.whl"
SYNC = "asaman sync --locked --cache-dir ../empty"


@pytest.fixture
def app(shared, project, index):
    """A synced project without its wheels, which lie in `../place`."""
    set_up_project(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("asaman sync --no-install; mkdir ../place; mv wheels/*.whl ../place; rm -r wheels")
    project.env["PIP_RETRIES"] = "1"
    return project


def endless(request):
    request.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")
    with contextlib.suppress(OSError):
        while True:
            request.wfile.write(bytes(1 << 16))
    request.close_connection = True
    return True


def test_a_changed_cut_or_endless_file_is_never_installed(app):
    right = (app / "../place" / WEB).read_bytes()

    def breaks_off(request):
        request.close_connection = True
        return request.send(right[:100], Content_Length=len(right))

    faults = {"changed": lambda request: request.send(right[:-1] + b"x"), "cut": lambda request: request.send(right[:100]), "endless": endless,
              "broken": breaks_off, "bucket": lambda request: request.send(status=403)}

    def answer(request):
        return (request.name == WEB or "endless" in request.path) and faults[request.path.split("/")[1]](request)

    with Index(answer, app / "..") as server:
        places = " ".join(f"--wheels-from {server.root}/{name}" for name in faults)
        app.run(f"{SYNC} --no-build {places}", *(f"web==1: hash mismatch in {server.root}/{name}" for name in ("changed", "cut", "endless")),
                f"failed to download from {server.root}/broken", "missing or requires credentials", code=1)
        assert not (app / "wheels").exists() and not (app / ".venv").exists()
        app.run(f"{SYNC} {places}", "2 built")
    assert (app / "wheels" / WEB).read_bytes() == right


def test_a_place_gets_its_login_and_nothing_is_built(app, index):
    login = "Basic " + base64.b64encode(b"team:secret").decode()
    with Index(lambda request: request.headers["Authorization"] != login and request.send(status=401), app / "..") as server:
        nobody = f"http://127.0.0.1:{free_port()}"
        fetch = f"{SYNC} --no-build --sandbox none --wheels-from {nobody} --wheels-from {server.root}/place"
        reasons = f"failed to download from {nobody}", f"missing or rejected credentials for {server.root}/place"
        app.run(fetch, *(f"base==1, web==1: {reason}" for reason in reasons), code=1)
        app.write({"../netrc": "machine 127.0.0.1 login team password secret\n"})
        index.request_counts.clear()
        app.at(NETRC=app / "../netrc").run(fetch, "2 fetched\ninstalled and verified in .venv")
    assert installed_origins(app) == dict.fromkeys(["app-1", "web-1", "base-1"], "ours")
    assert not [path for path in index.request_counts if path.endswith(".tar.gz")]
    app.run("rm wheels/web*; asaman sync", "1 cached, 1 kept")
    verified = app.read("verified-uv.txt")
    assert "not built" not in app.run("asaman verify .venv --wheels wheels; asaman-generate; asaman verify wheels", "2 of 2")
    assert app.read("verified-uv.txt") == verified
