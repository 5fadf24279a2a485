"""asaman reads the private indexes that uv reads, and a fault of the login is an error."""

import base64
from subprocess import DEVNULL

import pytest
from harness.index import JSON_PAGE, Index
from verify.quick_releases import release

LOGIN = "Basic " + base64.b64encode(b"ci:secret").decode()
STATUS = {"redirect": 302, "anonymous": 400, "form": 200, "empty": 200, "portal": 200}


def guard(request, files):
    """The first folder of an address says what a stranger gets. The login is for the index, and the files lie outside it."""
    mode, login = request.path.split("/")[1].replace("files", files), request.headers["Authorization"]
    if request.command == "HEAD":
        return request.send(status=405)
    if mode == "neighbour":
        return request.send(status=400 if login else 404)
    if mode == "open" or login == (None if mode == "anonymous" else LOGIN):
        return request.name == "demo" and request.send_with_etag(request.server.page("demo"), JSON_PAGE)
    page = b"<html><a href=/help>Help</a>" + (b"<input type=password>" if mode == "form" else b"")
    return request.send(page, "text/html", int(STATUS.get(mode, mode)), Location="/portal/")


def ask_both(project, mode, *, works, password=None, setting="", files="open", before=""):
    """uv and asaman agree on whether they can read the index. `before` is the setting of an index that comes first."""
    project = project.at(XDG_DATA_HOME=project, UV_CACHE_DIR="uv", NETRC="netrc", PIP_KEYRING_PROVIDER="disabled")
    project.env |= dict.fromkeys(["PIP_INDEX_URL", "UV_DEFAULT_INDEX"])
    (project / "netrc").touch()
    with Index(lambda request: guard(request, files)) as index:
        url = f"{index.root}/{mode}/simple"
        settings = before.replace("ROOT", index.root) + f'[[index]]\nurl = "{url}"\ndefault = true\n{setting}\n'
        project.write({"uv.toml": settings, "requirements.txt": index.publish(release("demo"))})
        if password:
            project.run(f"uv auth login {url} --username ci --password {password}")
        project.run("uv pip compile requirements.txt", code=0 if works else (1, 2))
        errors = project.run("asaman verify --quick --cache-dir cache", code=0 if works else 2, stdout=DEVNULL)
        assert works or "check the credentials in your installer's settings, `uv auth login`" in errors


@pytest.mark.parametrize("status", ["401", "403", "404"])
def test_a_login_of_uv_auth_is_sent_after_a_refusal(project, status):
    ask_both(project, status, password="secret", files=status, works=True)


def test_always_sends_the_login_at_once(project):
    ask_both(project, "empty", password="secret", setting='authenticate = "always"', works=True)


def test_always_needs_a_login(project):
    ask_both(project, "open", setting='authenticate = "always"', works=False)


def test_never_sends_no_login(project):
    project.write({"netrc": "default login other password wrong"})
    ask_both(project, "anonymous", password="secret", setting='authenticate = "never"', works=True)


def test_ignore_error_codes_leads_on_to_the_next_index(project):
    ask_both(project, "open", before='[[index]]\nurl = "ROOT/401/simple"\nignore-error-codes = [401]\n', works=True)


def test_another_index_on_the_host_does_not_get_the_login(project):
    ask_both(project, "401", password="secret", before='[[index]]\nurl = "ROOT/neighbour/simple"\n', works=True)


@pytest.mark.parametrize("refusal", ["401", "403", "redirect", "form"])
def test_an_expired_login_is_an_error(project, refusal):
    ask_both(project, refusal, password="expired", works=False)


def test_a_sign_in_page_in_place_of_a_file_is_an_error(project):
    ask_both(project, "open", files="redirect", works=False)
