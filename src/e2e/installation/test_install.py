"""Installing from the source, on a machine without a JDK and Maven."""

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
from installation.installations import PYTHON, check_build_on_a_terminal, check_verify_on_a_terminal, without_java

pytestmark = [pytest.mark.root, pytest.mark.openssl, pytest.mark.slow]
HEAVY = {"home"}

NO_JAVA = without_java()
INSTALLED = NO_JAVA + ' PATH="${PATH#*:}" "$UV_TOOL_BIN_DIR"/asaman'  # the first folder has the checkout's uv
UVX = f'{NO_JAVA} uv tool run -q --isolated --python {PYTHON} --from "$URL" asaman'
MVN = f'{NO_JAVA} "$CHECKOUT/tools/mvn" -B -U -Dmaven.repo.local="$PWD/repository" org.apache.maven.plugins:maven-dependency-plugin:3.9.0:help'
# Java finds this folder without HOME.
# Java takes the home from the list of users, which may lack this one.
MAVEN_REPOSITORY = Path(next((one.pw_dir for one in pwd.getpwall() if one.pw_uid == os.getuid()), Path.home()), ".m2/repository")


@pytest.fixture(scope="module")
def home(workspace):
    """uv has installed asaman from a git URL. uvx finds the wheel in uv's cache, so that it is built only once."""
    copy_checkout(workspace.at("source")).commit()
    home = workspace.at("home", XDG_CACHE_HOME=None, URL=f"git+file://{workspace}/source")
    home.env |= {"HOME": home.path, "UV_CACHE_DIR": home / "uv", "UV_TOOL_DIR": home / "tools", "UV_TOOL_BIN_DIR": home / "bin"}
    return home.write({"log": home.run(f'{NO_JAVA} uv tool install -v --python {PYTHON} "$URL"')})


@pytest.mark.parametrize("program", ["java", "javac", "mvn"])
def test_the_machine_has_no_java_and_no_maven(project, program):
    project.run(f"{NO_JAVA} bash -c 'command -v {program}'", code=1)


def test_the_installation_names_what_it_downloads(home):
    assert re.search("asaman: downloading openjdk-.* from conda-forge", home.read("log"))
    assert re.search("asaman: downloading apache-maven-.* from Maven Central", home.read("log"))


def test_asaman_generate_is_installed_too(home):
    home.run(f"{NO_JAVA} bin/asaman-generate --help")


def test_verify_shows_progress_and_colours_in_a_uv_project(home, project):
    check_verify_on_a_terminal(home.at(project), INSTALLED)


def test_build_gives_the_known_hashes_and_suits_the_terminal(home, project, pytestconfig):
    check_build_on_a_terminal(home.at(project), INSTALLED, pytestconfig.option.long)


def test_uvx_runs_it(home, asaman):
    assert home.run(f"{UVX} --version") == asaman("--version")


def test_with_uvx_it_uses_the_activated_environment(home, project):
    project.run(f"uv venv -q --python {PYTHON} active")
    project.write({"requirements.txt": example_pins("six"), "active/pip.conf": f"[global]\nindex-url = file://{project}/index-of-active\n"})
    user = home.at(project, PIP_INDEX_URL=None, PIP_CONFIG_FILE=None, XDG_CACHE_HOME=project / "cache")
    user.run(f". active/bin/activate; {UVX} build requirements.txt", "index-of-active", code=1)


@pytest.mark.parametrize("version", ["3.8", "3.9"])
def test_an_old_python_gets_its_build_tools(project, version):
    project.write({"build.in": "\n".join(tomllib.loads((CHECKOUT / "pyproject.toml").read_text())["build-system"]["requires"])})
    project.run(f"uv venv -q --python {PYTHON} venv; uv pip compile --python venv --python-version {version} build.in", "hatchling==")


def test_pip_says_once_that_the_jdk_cannot_be_downloaded(project):
    copy_checkout(project.at("source"))
    project.run(f"uv venv -q --seed --python {PYTHON} venv")
    offline = project.at(HOME=project, XDG_CACHE_HOME=None, ASAMAN_CONDA_MIRROR=f"file://{project}/no-mirror")
    said = offline.run(f"{NO_JAVA} venv/bin/pip install --no-deps ./source", code=1)
    assert len(re.findall("error: cannot download openjdk-.* from ASAMAN_CONDA_MIRROR", said)) == 1
    assert "Traceback" not in said


@pytest.mark.heavy
def test_the_launcher_gets_uv_and_a_jdk_where_no_python_has_pip_or_can_get_it(project):
    """As on a Debian with only uv installed."""
    project.run(f"uv venv -q --python {PYTHON} bare")
    project.write({"hidden/pip.py": "raise SystemExit(1)", "hidden/venv.py": "raise SystemExit(1)"})
    (project.find_one("bare/lib/python*/site-packages") / "no-venv.pth").write_text('import sys; sys.modules["venv"] = None\n')
    copy_checkout(project.at("checkout"), built=True).run("rm -r .tools/uv-*")
    user = project.at(HOME=project, XDG_CACHE_HOME=None, PYTHONPATH=project / "hidden", PATH=f"{project}/bare/bin:{project.env['PATH']}")
    user.run(f"{NO_JAVA} checkout/asaman --version", "asaman: downloading openjdk-")


def tunnel(request, mirror):
    """Answers as a proxy that wants a password. It is the only way to the mirror, whose name no resolver knows."""
    if request.path != "mirror.invalid:443" or request.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"me:p<ss@word").decode():
        return request.send(status=407, Proxy_Authenticate='Basic realm="test"')
    request.send()
    request.close_connection = True
    with socket.create_connection(mirror.server_address) as far, contextlib.suppress(OSError):
        while True:
            ready = select.select([far, request.connection], [], [])[0][0]
            if not (data := ready.recv(65536)):
                break
            (request.connection if ready is far else far).sendall(data)
    return True


@pytest.fixture
def proxied(home, project):
    """A project behind that proxy. The mirror has its own certificate, and another file in the place of Maven itself."""
    project.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mirror.invalid -addext subjectAltName=DNS:mirror.invalid -keyout key -out cert")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(project / "cert", project / "key")
    mirror = Index(lambda request: request.name.endswith("-bin.tar.gz") and request.send(b"no Maven"), MAVEN_REPOSITORY, tls=tls)
    with mirror, Index(lambda request: tunnel(request, mirror)) as proxy:
        network = {"https_proxy": f"http://me:p%3Css%40word@127.0.0.1:{proxy.server_port}", "ASAMAN_MAVEN_MIRROR": "https://mirror.invalid"}
        yield Project(project, {name: home.env[name] for name in ("PATH", "HOME", "CHECKOUT")} | network)


def test_maven_refuses_a_mirror_with_an_unknown_certificate(proxied):
    proxied.run(MVN, "PKIX", code=1)


def test_maven_uses_the_proxy_the_mirror_and_the_certificate(proxied):
    proxied.at(SSL_CERT_FILE=proxied / "cert").run(MVN, "Downloaded from asaman-mirror")


@pytest.mark.parametrize("trusted, cause", [(None, "CERTIFICATE_VERIFY_FAILED"), ("cert", "has the SHA-256")])
def test_a_download_refuses_an_unknown_certificate_or_another_hash_and_leaves_nothing(proxied, home, trusted, cause):
    jdk = home.find_one(".cache/asaman-tools/openjdk-*/lib/jvm")
    no_maven = proxied.at(HOME=proxied, PATH=f"{jdk}/bin:{proxied.env['PATH']}", REQUESTS_CA_BUNDLE=trusted)
    no_maven.run(MVN, "found no Maven", re.compile(rf"\nerror: .*\n  cause: .*{cause}.*\n(  .*\n)*hint: .*\n\Z"), code=2)
    assert not list((proxied / ".cache/asaman-tools").iterdir())
