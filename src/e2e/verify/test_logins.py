"""Tests that asaman authenticates to private indexes as uv does, and reports bad credentials as an error."""

import base64
from subprocess import DEVNULL

import pytest
from harness.index import JSON_PAGE, Index
from verify.quick_releases import make_sdist_and_wheel

VALID_AUTHORIZATION = "Basic " + base64.b64encode(b"ci:secret").decode()
STATUS_BY_MODE = {"redirect": 302, "anonymous": 400, "form": 200, "empty": 200, "portal": 200}


def respond_as_private_index(request, download_mode):
    """Answers an HTTP request like a package index that requires a password.

    The first segment of the URL path selects the behaviour. For example, /403/simple rejects bad credentials with status 403.
    For downloads under /files, `download_mode` selects the behaviour instead.
    """
    mode, authorization = request.path.split("/")[1].replace("files", download_mode), request.headers["Authorization"]
    if request.command == "HEAD":
        return request.send(status=405)
    if mode == "neighbour":
        return request.send(status=400 if authorization else 404)
    if mode == "open" or authorization == (None if mode == "anonymous" else VALID_AUTHORIZATION):
        return request.name == "demo" and request.send_with_etag(request.server.render_json_page("demo"), JSON_PAGE)
    page = b"<html><a href=/help>Help</a>" + (b"<input type=password>" if mode == "form" else b"")
    return request.send(page, "text/html", int(STATUS_BY_MODE.get(mode, mode)), Location="/portal/")


def assert_same_index_access_as_uv(project, mode, *, can_read, password=None, setting="", download_mode="open", earlier_index=""):
    """Asserts that both uv and asaman can read the index if `can_read` is true, and that both fail otherwise.

    `earlier_index` is uv.toml text that declares a second index with a higher priority.
    """
    project = project.at(XDG_DATA_HOME=project, UV_CACHE_DIR="uv", NETRC="netrc", PIP_KEYRING_PROVIDER="disabled")
    project.env |= dict.fromkeys(["PIP_INDEX_URL", "UV_DEFAULT_INDEX"])
    (project / "netrc").touch()
    with Index(lambda request: respond_as_private_index(request, download_mode)) as index:
        url = f"{index.root}/{mode}/simple"
        settings = earlier_index.replace("ROOT", index.root) + f'[[index]]\nurl = "{url}"\ndefault = true\n{setting}\n'
        project.write({"uv.toml": settings, "requirements.txt": index.publish(make_sdist_and_wheel("demo"))})
        if password:
            project.run(f"uv auth login {url} --username ci --password {password}")
        project.run("uv pip compile requirements.txt", code=0 if can_read else (1, 2))
        stderr = project.run("asaman verify --quick --cache-dir cache", code=0 if can_read else 2, stdout=DEVNULL)
        assert can_read or "check the credentials in your installer's settings, `uv auth login`" in stderr


@pytest.mark.parametrize("status", ["401", "403", "404"])
def test_rejected_index_request_is_retried_with_credentials_from_uv_auth_login(project, status):
    assert_same_index_access_as_uv(project, status, password="secret", download_mode=status, can_read=True)


def test_first_request_has_credentials_if_authenticate_is_set_to_always(project):
    assert_same_index_access_as_uv(project, "empty", password="secret", setting='authenticate = "always"', can_read=True)


def test_missing_credentials_are_an_error_if_authenticate_is_set_to_always(project):
    assert_same_index_access_as_uv(project, "open", setting='authenticate = "always"', can_read=False)


def test_no_credentials_are_sent_if_authenticate_is_set_to_never(project):
    project.write({"netrc": "default login other password wrong"})
    assert_same_index_access_as_uv(project, "anonymous", password="secret", setting='authenticate = "never"', can_read=True)


def test_verify_tries_next_index_if_uv_config_ignores_http_error_code(project):
    assert_same_index_access_as_uv(project, "open", earlier_index='[[index]]\nurl = "ROOT/401/simple"\nignore-error-codes = [401]\n', can_read=True)


def test_credentials_are_not_sent_to_other_index_on_same_host(project):
    assert_same_index_access_as_uv(project, "401", password="secret", earlier_index='[[index]]\nurl = "ROOT/neighbour/simple"\n', can_read=True)


@pytest.mark.parametrize("refusal", ["401", "403", "redirect", "form"])
def test_reports_expired_credentials_as_error(project, refusal):
    assert_same_index_access_as_uv(project, refusal, password="expired", can_read=False)


def test_verify_fails_if_download_redirects_to_login_page(project):
    assert_same_index_access_as_uv(project, "open", download_mode="redirect", can_read=False)
