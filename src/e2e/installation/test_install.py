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
from installation.installations import (
    INSTALLED_ASAMAN,
    PYTHON,
    assert_build_works_on_terminal,
    assert_verify_works_on_terminal,
    command_prefix_hiding_java,
)

pytestmark = [pytest.mark.root, pytest.mark.openssl, pytest.mark.slow, pytest.mark.empty_cache]
# The fixture home_with_asaman is slow, because it downloads a JDK and compiles asaman. CI skips the tests that use it.
# CI runs test_install_with_java.py instead, which is faster.
HEAVY = {"home_with_asaman"}

NO_JAVA = command_prefix_hiding_java()
UVX_ASAMAN = f'{NO_JAVA} uv tool run -q --isolated --python {PYTHON} --from "$URL" asaman'
RUN_MAVEN = f'{NO_JAVA} "$CHECKOUT/tools/mvn" -B -U -Dmaven.repo.local="$PWD/repository" org.apache.maven.plugins:maven-dependency-plugin:3.9.0:help'
# Java ignores $HOME and reads the home directory from /etc/passwd, so look for Maven's local repository there.
# Fall back to $HOME if /etc/passwd does not list the current user.
MAVEN_REPOSITORY = Path(next((user.pw_dir for user in pwd.getpwall() if user.pw_uid == os.getuid()), Path.home()), ".m2/repository")


@pytest.fixture(scope="module")
def home_with_asaman(workspace):
    """Installs asaman from a git URL with `uv tool install`, and returns the home directory.

    uv's cache is in that home directory too, so the tests that run uvx reuse the cached wheel instead of building asaman again.
    """
    copy_checkout(workspace.at("source")).commit()
    home = workspace.at("home", XDG_CACHE_HOME=None, URL=f"git+file://{workspace}/source")
    home.env |= {"HOME": home.path, "UV_CACHE_DIR": home / "uv", "UV_TOOL_DIR": home / "tools", "UV_TOOL_BIN_DIR": home / "bin"}
    return home.write({"log": home.run(f'{NO_JAVA} uv tool install -v --python {PYTHON} "$URL"')})


@pytest.mark.parametrize("program", ["java", "javac", "mvn"])
def test_java_and_maven_are_hidden_from_installation_tests(project, program):
    project.run(f"{NO_JAVA} bash -c 'command -v {program}'", code=1)


def test_install_from_source_announces_jdk_and_maven_downloads(home_with_asaman):
    assert re.search("asaman: downloading openjdk-.* from conda-forge", home_with_asaman.read("log"))
    assert re.search("asaman: downloading apache-maven-.* from Maven Central", home_with_asaman.read("log"))


def test_uv_tool_install_provides_asaman_generate_command(home_with_asaman):
    home_with_asaman.run(f"{NO_JAVA} bin/asaman-generate --help")


def test_verify_shows_progress_and_colours_in_uv_project(home_with_asaman, project):
    assert_verify_works_on_terminal(home_with_asaman.at(project), INSTALLED_ASAMAN)


def test_asaman_installed_by_uv_builds_example_wheels_with_expected_hashes(home_with_asaman, project, pytestconfig):
    assert_build_works_on_terminal(home_with_asaman.at(project), INSTALLED_ASAMAN, pytestconfig.option.long)


def test_uvx_runs_asaman_from_git_url(home_with_asaman, asaman):
    assert home_with_asaman.run(f"{UVX_ASAMAN} --version") == asaman("--version")


def test_asaman_run_by_uvx_reads_pip_config_of_activated_venv(home_with_asaman, project):
    project.run(f"uv venv -q --python {PYTHON} active")
    project.write({"requirements.txt": example_pins("six"), "active/pip.conf": f"[global]\nindex-url = file://{project}/index-of-active\n"})
    user = home_with_asaman.at(project, PIP_INDEX_URL=None, PIP_CONFIG_FILE=None, XDG_CACHE_HOME=project / "cache")
    user.run(f". active/bin/activate; {UVX_ASAMAN} build requirements.txt", "index-of-active", code=1)


@pytest.mark.parametrize("version", ["3.8", "3.9"])
def test_build_dependencies_of_asaman_resolve_on_python_3_8_and_3_9(project, version):
    project.write({"build.in": "\n".join(tomllib.loads((CHECKOUT / "pyproject.toml").read_text())["build-system"]["requires"])})
    project.run(f"uv venv -q --python {PYTHON} venv; uv pip compile --python venv --python-version {version} build.in", "hatchling==")


def test_pip_install_of_asaman_prints_single_error_when_jdk_download_fails(project):
    copy_checkout(project.at("source"))
    project.run(f"uv venv -q --seed --python {PYTHON} venv")
    offline = project.at(HOME=project, XDG_CACHE_HOME=None, ASAMAN_CONDA_MIRROR=f"file://{project}/no-mirror")
    output = offline.run(f"{NO_JAVA} venv/bin/pip install --no-deps ./source", code=1)
    assert len(re.findall("error: cannot download openjdk-.* from ASAMAN_CONDA_MIRROR", output)) == 1
    assert "Traceback" not in output


@pytest.mark.heavy
def test_launcher_downloads_its_tools_when_python_lacks_pip_and_venv_modules(project):
    """Debian ships Python without pip and a working venv module, so the test makes both modules unusable."""
    project.run(f"uv venv -q --python {PYTHON} bare")
    project.write({"hidden/pip.py": "raise SystemExit(1)", "hidden/venv.py": "raise SystemExit(1)"})
    (project.find_one("bare/lib/python*/site-packages") / "no-venv.pth").write_text('import sys; sys.modules["venv"] = None\n')
    copy_checkout(project.at("checkout"), built=True).run("rm -r .tools/uv-*")
    user = project.at(HOME=project, XDG_CACHE_HOME=None, PYTHONPATH=project / "hidden", PATH=f"{project}/bare/bin:{project.env['PATH']}")
    user.run(f"{NO_JAVA} checkout/asaman --version", "asaman: downloading openjdk-")


def handle_proxy_connect_request(request, mirror):
    """Acts as a password-protected HTTPS proxy that tunnels to `mirror`, whose host name (mirror.invalid) is otherwise unreachable."""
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
def project_behind_proxy(home_with_asaman, project):
    """Returns a project that reaches a Maven mirror only through a password-protected proxy.

    The mirror uses a self-signed certificate, and serves a fake file instead of the Maven distribution.
    """
    project.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mirror.invalid -addext subjectAltName=DNS:mirror.invalid -keyout key -out cert")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(project / "cert", project / "key")
    mirror = Index(lambda request: request.name.endswith("-bin.tar.gz") and request.send(b"no Maven"), MAVEN_REPOSITORY, tls=tls)
    with mirror, Index(lambda request: handle_proxy_connect_request(request, mirror)) as proxy:
        network = {"https_proxy": f"http://me:p%3Css%40word@127.0.0.1:{proxy.server_port}", "ASAMAN_MAVEN_MIRROR": "https://mirror.invalid"}
        yield Project(project, {name: home_with_asaman.env[name] for name in ("PATH", "HOME", "CHECKOUT")} | network)


def test_maven_rejects_mirror_with_untrusted_certificate(project_behind_proxy):
    project_behind_proxy.run(RUN_MAVEN, "PKIX", code=1)


def test_maven_uses_configured_proxy_mirror_and_certificate(project_behind_proxy):
    project_behind_proxy.at(SSL_CERT_FILE=project_behind_proxy / "cert").run(RUN_MAVEN, "Downloaded from asaman-mirror")


@pytest.mark.parametrize("trusted, cause", [(None, "CERTIFICATE_VERIFY_FAILED"), ("cert", "has the SHA-256")])
def test_maven_download_with_bad_certificate_or_hash_fails_without_leaving_files(project_behind_proxy, home_with_asaman, trusted, cause):
    jdk = home_with_asaman.find_one(".cache/asaman-tools/openjdk-*/lib/jvm")
    project_without_maven = project_behind_proxy.at(
        HOME=project_behind_proxy, PATH=f"{jdk}/bin:{project_behind_proxy.env['PATH']}", REQUESTS_CA_BUNDLE=trusted
    )
    project_without_maven.run(RUN_MAVEN, "found no Maven", re.compile(rf"\nerror: .*\n  cause: .*{cause}.*\n(  .*\n)*hint: .*\n\Z"), code=2)
    assert not list((project_behind_proxy / ".cache/asaman-tools").iterdir())
