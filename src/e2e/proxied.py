#!/usr/bin/env python3
"""Runs tools/mvn behind a proxy that wants a password, with a mirror that has its own certificate authority.

Usage: proxied.py, on a machine without Maven whose cache has a downloaded one (install.sh). The mirror serves Maven's local repository.
"""

import base64
import contextlib
import functools
import http.server
import os
import pwd
import select
import socket
import ssl
import subprocess
import tempfile
import threading
from pathlib import Path

MVN = Path(__file__).resolve().parents[2] / "tools/mvn"
REPOSITORY = Path(pwd.getpwuid(os.getuid()).pw_dir, ".m2/repository")
GOAL = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:help"
LOGIN = "Basic " + base64.b64encode(b"me:p<ss@word").decode()


class Mirror(http.server.SimpleHTTPRequestHandler):
    def translate_path(self, path: str) -> str:
        """It has another file in the place of Maven itself."""
        return __file__ if path.endswith("-bin.tar.gz") else super().translate_path(path)

    def log_message(self, *_: object) -> None:
        pass


class Proxy(http.server.BaseHTTPRequestHandler):
    """The only way to the mirror, whose name no resolver knows."""

    mirror: tuple[str, int]

    def do_CONNECT(self) -> None:
        if self.path != "mirror.invalid:443" or self.headers["Proxy-Authorization"] != LOGIN:
            self.send_response(407)
            self.send_header("Proxy-Authenticate", 'Basic realm="test"')
            self.send_header("Content-Length", "0")
            self.end_headers()
            return
        self.send_response(200)
        self.end_headers()
        with socket.create_connection(self.mirror) as far, contextlib.suppress(OSError):
            while True:
                ready = select.select([far, self.connection], [], [])[0][0]
                if not (data := ready.recv(65536)):
                    return
                (self.connection if ready is far else far).sendall(data)

    def log_message(self, *_: object) -> None:
        pass


def report(good: bool, name: str, output: str) -> None:
    if not good:
        print("".join(f"  | {line[:300]}\n" for line in output.splitlines()[-20:]), end="")
    print(f"{'ok' if good else 'not ok'} install: {name}", flush=True)


def main(scratch: Path) -> None:
    key, certificate = scratch / "key.pem", scratch / "certificate.pem"
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mirror.invalid -addext subjectAltName=DNS:mirror.invalid".split()
    subprocess.run([*request, "-keyout", key, "-out", certificate], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    mirror = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Mirror, directory=str(REPOSITORY)))
    mirror.socket = context.wrap_socket(mirror.socket, server_side=True)
    Proxy.mirror = ("127.0.0.1", mirror.server_port)
    proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
    for server in (mirror, proxy):
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def mvn(**variables: str) -> tuple[int, str]:
        network = {"https_proxy": f"http://me:p%3Css%40word@127.0.0.1:{proxy.server_port}", "ASAMAN_MAVEN_MIRROR": "https://mirror.invalid"}
        environment = {"PATH": os.environ["PATH"], "HOME": os.environ["HOME"], **network, **variables}
        line = [MVN, "-B", "-U", f"-Dmaven.repo.local={scratch}/repository", GOAL]
        ended = subprocess.run(line, cwd=scratch, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return ended.returncode, ended.stdout

    code, said = mvn()
    report(code != 0 and "PKIX" in said, "Maven refuses a mirror with an unknown certificate", said)
    code, said = mvn(SSL_CERT_FILE=str(certificate))
    report(code == 0 and "Downloaded from asaman-mirror" in said, "Maven uses the proxy, the mirror and the certificate", said)

    jdk = next(Path.home().glob(".cache/asaman-tools/openjdk-*/lib/jvm"))
    no_maven = {"HOME": str(scratch), "JAVA_HOME": str(jdk)}
    code, said = mvn(**no_maven)
    report(code == 2 and "CERTIFICATE_VERIFY_FAILED" in said.splitlines()[-1], "a download refuses an unknown certificate", said)
    code, said = mvn(**no_maven, REQUESTS_CA_BUNDLE=str(certificate))
    report(code == 2 and "has the SHA-256" in said.splitlines()[-1], "a download through the proxy refuses a file with another hash", said)
    left = list(scratch.glob(".cache/asaman-tools/*"))
    report(not left, "a refused download leaves nothing in the cache", str(left))


with tempfile.TemporaryDirectory(prefix="asaman-proxied-") as folder:
    main(Path(folder))
