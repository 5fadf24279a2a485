"""Real indexes that need a login for reading and for uploading. Both start empty, and fall back only to the test's own index."""

import base64
import contextlib
import hashlib
import json
import sys
import urllib.request
from typing import NamedTuple

from harness import CHECKOUT
from harness.project import free_port
from publishing.maintainer import run_pypiserver


class Login(NamedTuple):
    user: str
    password: str


READER, UPLOADER = Login("reader", "made-up-for-reading"), Login("team", "made-up-for-uploading")


class PrivateIndex(NamedTuple):
    url: str
    upload_url: str

    @property
    def with_login(self):
        return self.url.replace("://", f"://{READER.user}:{READER.password}@")


@contextlib.contextmanager
def private_pypiserver(shared, project, public):
    lines = [f"{user}:{{SHA}}{base64.b64encode(hashlib.sha1(password.encode()).digest()).decode()}\n" for user, password in (READER, UPLOADER)]
    project.write({"../htpasswd": "".join(lines)})
    with run_pypiserver(shared, project, f"-a list,download,update -P ../htpasswd --fallback-url {public.url}") as root:
        yield PrivateIndex(f"{root}/simple/", root)


@contextlib.contextmanager
def devpi(shared, project, public):
    """devpi-lockdown checks the login of each request for nginx, whose configuration it also writes."""
    pins = CHECKOUT / "src/e2e/ci/devpi.txt"
    install = f"uv venv -q --python python3 env; uv pip sync -q --python env --require-hashes {pins}"
    programs = shared.create_once("devpi", install, f"{CHECKOUT} {sys.prefix} {sys.version} {pins.read_text()}") / "env/bin"
    nginx = shared.install_program("nginx", "1.31.1", go_package=None)
    inner, outer = free_port(), free_port()
    server, options = project.at("../devpi"), f"--serverdir state --host 127.0.0.1 --port {inner}"
    server.run(f"{programs}/devpi-init --serverdir state --no-root-pypi; {programs}/devpi-gen-config {options}")
    site = server.read("gen-config/nginx-devpi-lockdown.conf").replace("listen 80;", f"listen 127.0.0.1:{outer};")
    server.write({"nginx.conf": f"daemon off; master_process off; user root; pid nginx.pid; events {{}} http {{ access_log off; {site} }}"})
    server.at("var/tmp/nginx")

    def create(path, **settings):
        headers = {"Authorization": "Basic " + base64.b64encode(b"root:").decode()}
        request = urllib.request.Request(f"http://127.0.0.1:{inner}/{path}", json.dumps(settings).encode(), headers, method="PUT")
        urllib.request.urlopen(request).close()

    with server.start(f"{programs}/devpi-server {options}", inner), server.start(f"{nginx} -p {server} -e stderr -c nginx.conf", outer):
        for user, password in (READER, UPLOADER):
            create(user, password=password)
        create("team/public", type="mirror", mirror_url=public.url)
        create("team/wheels", bases=["team/public"], volatile=False)
        yield PrivateIndex(f"http://127.0.0.1:{outer}/team/wheels/+simple/", f"http://127.0.0.1:{outer}/team/wheels/")
