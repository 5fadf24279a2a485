"""Tests installing asaman from source on a machine without a JDK or Maven."""

import base64
import contextlib
import os
import pwd
import re
import select
import socket
import ssl
from pathlib import Path

import pytest
import tomllib
from harness import CHECKOUT
from harness.checkouts import copy_checkout
from harness.index import Index
from harness.packages import example_pins
from harness.project import Project
from installation.installations import INSTALLED_ASAMAN, PYTHON, assert_build_works_on_terminal, assert_verify_works_on_terminal, hide_java_prefix

pytestmark = [pytest.mark.root, pytest.mark.openssl, pytest.mark.slow]
# This fixture downloads a JDK and compiles asaman once more. CI runs the short form, test_install_with_java.py.
HEAVY = {"uv_tool_home"}

NO_JAVA = hide_java_prefix()
UVX_ASAMAN = f'{NO_JAVA} uv tool run -q --isolated --python {PYTHON} --from "$URL" asaman'
RUN_MAVEN = f'{NO_JAVA} "$CHECKOUT/tools/mvn" -B -U -Dmaven.repo.local="$PWD/repository" org.apache.maven.plugins:maven-dependency-plugin:3.9.0:help'
# Java reads the home directory from the password database instead of HOME. The current user may have no entry there.
MAVEN_REPOSITORY = Path(next((user.pw_dir for user in pwd.getpwall() if user.pw_uid == os.getuid()), Path.home()), ".m2/repository")


@pytest.fixture(scope="module")
def uv_tool_home(workspace):
    """Installs asaman from a git URL with `uv tool install`, and returns the home directory.

    uvx reuses the wheel from uv's cache in that directory, so asaman is built only once.
    """
    copy_checkout(workspace.at("source")).commit()
    home = workspace.at("home", XDG_CACHE_HOME=None, URL=f"git+file://{workspace}/source")
    home.env |= {"HOME": home.path, "UV_CACHE_DIR": home / "uv", "UV_TOOL_DIR": home / "tools", "UV_TOOL_BIN_DIR": home / "bin"}
    return home.write({"log": home.run(f'{NO_JAVA} uv tool install -v --python {PYTHON} "$URL"')})


@pytest.mark.parametrize("program", ["java", "javac", "mvn"])
def test_java_and_maven_are_hidden_from_installation_tests(project, program):
    project.run(f"{NO_JAVA} bash -c 'command -v {program}'", code=1)


def test_install_reports_jdk_and_maven_downloads(uv_tool_home):
    assert re.search("asaman: downloading openjdk-.* from conda-forge", uv_tool_home.read("log"))
    assert re.search("asaman: downloading apache-maven-.* from Maven Central", uv_tool_home.read("log"))


def test_uv_tool_install_provides_asaman_generate(uv_tool_home):
    uv_tool_home.run(f"{NO_JAVA} bin/asaman-generate --help")


def test_verify_shows_progress_and_colours_in_uv_project(uv_tool_home, project):
    assert_verify_works_on_terminal(uv_tool_home.at(project), INSTALLED_ASAMAN)


def test_build_produces_known_hashes_and_adapts_output_to_terminal(uv_tool_home, project, pytestconfig):
    assert_build_works_on_terminal(uv_tool_home.at(project), INSTALLED_ASAMAN, pytestconfig.option.long)


def test_uvx_runs_asaman_from_git_url(uv_tool_home, asaman):
    assert uv_tool_home.run(f"{UVX_ASAMAN} --version") == asaman("--version")


def test_asaman_run_by_uvx_reads_pip_config_of_activated_venv(uv_tool_home, project):
    project.run(f"uv venv -q --python {PYTHON} active")
    project.write({"requirements.txt": example_pins("six"), "active/pip.conf": f"[global]\nindex-url = file://{project}/index-of-active\n"})
    user = uv_tool_home.at(project, PIP_INDEX_URL=None, PIP_CONFIG_FILE=None, XDG_CACHE_HOME=project / "cache")
    user.run(f". active/bin/activate; {UVX_ASAMAN} build requirements.txt", "index-of-active", code=1)


@pytest.mark.parametrize("version", ["3.8", "3.9"])
def test_build_dependencies_resolve_on_old_python(project, version):
    project.write({"build.in": "\n".join(tomllib.loads((CHECKOUT / "pyproject.toml").read_text())["build-system"]["requires"])})
    project.run(f"uv venv -q --python {PYTHON} venv; uv pip compile --python venv --python-version {version} build.in", "hatchling==")


def test_pip_install_reports_failed_jdk_download_once(project):
    copy_checkout(project.at("source"))
    project.run(f"uv venv -q --seed --python {PYTHON} venv")
    offline = project.at(HOME=project, XDG_CACHE_HOME=None, ASAMAN_CONDA_MIRROR=f"file://{project}/no-mirror")
    output = offline.run(f"{NO_JAVA} venv/bin/pip install --no-deps ./source", code=1)
    assert len(re.findall("error: cannot download openjdk-.* from ASAMAN_CONDA_MIRROR", output)) == 1
    assert "Traceback" not in output


@pytest.mark.heavy
def test_launcher_downloads_uv_and_jdk_without_pip_or_venv(project):
    """Simulates a Debian system on which uv is the only Python packaging tool."""
    project.run(f"uv venv -q --python {PYTHON} bare")
    project.write({"hidden/pip.py": "raise SystemExit(1)", "hidden/venv.py": "raise SystemExit(1)"})
    (project.find_one("bare/lib/python*/site-packages") / "no-venv.pth").write_text('import sys; sys.modules["venv"] = None\n')
    copy_checkout(project.at("checkout"), built=True).run("rm -r .tools/uv-*")
    user = project.at(HOME=project, XDG_CACHE_HOME=None, PYTHONPATH=project / "hidden", PATH=f"{project}/bare/bin:{project.env['PATH']}")
    user.run(f"{NO_JAVA} checkout/asaman --version", "asaman: downloading openjdk-")


def serve_proxy_tunnel(request, mirror):
    """Handles a request as an HTTPS proxy that requires a password. The mirror's host name does not resolve, so only this proxy reaches it."""
    if request.path != "mirror.invalid:443" or request.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"me:p<ss@word").decode():
        return request.send(status=407, Proxy_Authenticate='Basic realm="test"')
    request.send()
    request.close_connection = True
    with socket.create_connection(mirror.server_address) as upstream, contextlib.suppress(OSError):
        while True:
            ready = select.select([upstream, request.connection], [], [])[0][0]
            if not (data := ready.recv(65536)):
                break
            (request.connection if ready is upstream else upstream).sendall(data)
    return True


@pytest.fixture
def proxied_project(uv_tool_home, project):
    """Returns a project that reaches a Maven mirror only through a password-protected proxy.

    The mirror uses a self-signed certificate, and serves a fake file instead of the Maven distribution.
    """
    project.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mirror.invalid -addext subjectAltName=DNS:mirror.invalid -keyout key -out cert")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(project / "cert", project / "key")
    mirror = Index(lambda request: request.name.endswith("-bin.tar.gz") and request.send(b"no Maven"), MAVEN_REPOSITORY, tls=tls)
    with mirror, Index(lambda request: serve_proxy_tunnel(request, mirror)) as proxy:
        network = {"https_proxy": f"http://me:p%3Css%40word@127.0.0.1:{proxy.server_port}", "ASAMAN_MAVEN_MIRROR": "https://mirror.invalid"}
        yield Project(project, {name: uv_tool_home.env[name] for name in ("PATH", "HOME", "CHECKOUT")} | network)


def test_maven_rejects_mirror_with_untrusted_certificate(proxied_project):
    proxied_project.run(RUN_MAVEN, "PKIX", code=1)


def test_maven_uses_configured_proxy_mirror_and_certificate(proxied_project):
    proxied_project.at(SSL_CERT_FILE=proxied_project / "cert").run(RUN_MAVEN, "Downloaded from asaman-mirror")


@pytest.mark.parametrize("trusted, cause", [(None, "CERTIFICATE_VERIFY_FAILED"), ("cert", "has the SHA-256")])
def test_maven_download_rejects_bad_certificate_or_hash_and_leaves_no_files(proxied_project, uv_tool_home, trusted, cause):
    jdk = uv_tool_home.find_one(".cache/asaman-tools/openjdk-*/lib/jvm")
    project_without_maven = proxied_project.at(HOME=proxied_project, PATH=f"{jdk}/bin:{proxied_project.env['PATH']}", REQUESTS_CA_BUNDLE=trusted)
    project_without_maven.run(RUN_MAVEN, "found no Maven", re.compile(rf"\nerror: .*\n  cause: .*{cause}.*\n(  .*\n)*hint: .*\n\Z"), code=2)
    assert not list((proxied_project / ".cache/asaman-tools").iterdir())
