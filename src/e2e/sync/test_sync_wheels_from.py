"""Tests `asaman sync --wheels-from URL`, which downloads already built wheels from a plain file server."""

import base64
import contextlib

import pytest
from harness.index import Index
from harness.project import free_port
from sync.sample_projects import installed_package_origins, lock_dependencies, set_up_project_and_index

WEB_WHEEL = "web-1-py3-none-any.whl"
SYNC_WITH_EMPTY_CACHE = "asaman sync --locked --cache-dir ../empty"


@pytest.fixture
def project_without_wheels(shared, project, index):
    """Builds a project's wheels and moves them to the directory ../place, where a mock server can serve them. Returns the project."""
    set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("asaman sync --no-install; mkdir ../place; mv wheels/*.whl ../place; rm -r wheels")
    project.env["PIP_RETRIES"] = "1"
    return project


def send_endless_response(request):
    request.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")
    with contextlib.suppress(OSError):
        while True:
            request.wfile.write(bytes(1 << 16))
    request.close_connection = True
    return True


def test_wheels_from_option_rejects_tampered_truncated_or_endless_download(project_without_wheels):
    wheel_bytes = (project_without_wheels / "../place" / WEB_WHEEL).read_bytes()

    def send_partial_response(request):
        request.close_connection = True
        return request.send(wheel_bytes[:100], Content_Length=len(wheel_bytes))

    faults = {
        "changed": lambda request: request.send(wheel_bytes[:-1] + b"x"),
        "cut": lambda request: request.send(wheel_bytes[:100]),
        "endless": send_endless_response,
        "broken": send_partial_response,
        "bucket": lambda request: request.send(status=403),
    }

    def answer_with_fault_named_in_url(request):
        return (request.name == WEB_WHEEL or "endless" in request.path) and faults[request.path.split("/")[1]](request)

    with Index(answer_with_fault_named_in_url, project_without_wheels / "..") as server:
        options = " ".join(f"--wheels-from {server.root}/{name}" for name in faults)
        project_without_wheels.run(
            f"{SYNC_WITH_EMPTY_CACHE} --no-build {options}",
            *(f"web==1: hash mismatch in {server.root}/{name}" for name in ("changed", "cut", "endless")),
            f"failed to download from {server.root}/broken",
            "missing or requires credentials",
            code=1,
        )
        assert not (project_without_wheels / "wheels").exists() and not (project_without_wheels / ".venv").exists()
        project_without_wheels.run(f"{SYNC_WITH_EMPTY_CACHE} {options}", "2 built")
    assert (project_without_wheels / "wheels" / WEB_WHEEL).read_bytes() == wheel_bytes


def test_wheels_from_option_downloads_wheels_with_netrc_credentials(project_without_wheels, index):
    authorization = "Basic " + base64.b64encode(b"team:secret").decode()
    with Index(
        lambda request: request.headers["Authorization"] != authorization and request.send(status=401), project_without_wheels / ".."
    ) as server:
        unreachable_url = f"http://127.0.0.1:{free_port()}"
        sync_command = f"{SYNC_WITH_EMPTY_CACHE} --no-build --sandbox none --wheels-from {unreachable_url} --wheels-from {server.root}/place"
        reasons = f"failed to download from {unreachable_url}", f"missing or rejected credentials for {server.root}/place"
        project_without_wheels.run(sync_command, *(f"base==1, web==1: {reason}" for reason in reasons), code=1)
        project_without_wheels.write({"../netrc": "machine 127.0.0.1 login team password secret\n"})
        index.request_counts.clear()
        project_without_wheels.at(NETRC=project_without_wheels / "../netrc").run(sync_command, "2 fetched\ninstalled and verified in .venv")
    assert installed_package_origins(project_without_wheels) == dict.fromkeys(["app-1", "web-1", "base-1"], "ours")
    assert not [path for path in index.request_counts if path.endswith(".tar.gz")]
    project_without_wheels.run("rm wheels/web*; asaman sync", "1 cached, 1 kept")
    verified_requirements = project_without_wheels.read("verified-uv.txt")
    assert "not built" not in project_without_wheels.run("asaman verify .venv --wheels wheels; asaman-generate; asaman verify wheels", "2 of 2")
    assert project_without_wheels.read("verified-uv.txt") == verified_requirements
