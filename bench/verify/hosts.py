#!/usr/bin/env python3
"""Counts what `asaman verify --quick --repository` asks of a code host, with git's own server on loopback."""

import argparse
import json
import os
import subprocess
import tempfile
import threading
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

HERE = Path(__file__).resolve().parent
COUNTING = threading.Lock()


@dataclass
class Traffic:
    connections: int = 0
    requests: int = 0
    sent: int = 0


class Host(ThreadingHTTPServer):
    def __init__(self, copies: Path) -> None:
        super().__init__(("127.0.0.1", 0), Backend)
        self.copies = copies.resolve()
        self.traffic: dict[str, Traffic] = {}


class Backend(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Host

    def body(self) -> bytes:
        if "Transfer-Encoding" not in self.headers:
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        content = b""
        while size := int(self.rfile.readline(), 16):
            content += self.rfile.read(size + 2)[:-2]
        self.rfile.readline()
        return content

    def do_GET(self) -> None:
        path, _, query = self.path.partition("?")
        headers = {"CONTENT_TYPE": "Content-Type", "GIT_PROTOCOL": "Git-Protocol", "HTTP_CONTENT_ENCODING": "Content-Encoding"}
        variables = {name: self.headers.get(header, "") for name, header in headers.items()}
        variables |= {"PATH": os.environ["PATH"], "GIT_PROJECT_ROOT": str(self.server.copies), "GIT_HTTP_EXPORT_ALL": "1",
                      "PATH_INFO": path.lower(), "QUERY_STRING": query, "REQUEST_METHOD": self.command}
        answer = subprocess.run(["git", "-c", "uploadpack.allowFilter=true", "http-backend"],
                                input=self.body(), env=variables, capture_output=True, check=False).stdout
        head, _, content = answer.partition(b"\r\n\r\n")
        with COUNTING:
            traffic = self.server.traffic.setdefault("/".join(path.lower().split("/")[2:4]), Traffic())
            traffic.connections += self.command == "GET"  # each git command starts with one
            traffic.requests += 1
            traffic.sent += len(content)
        self.send_response(404 if b"Status: 404" in head else 200)
        for line in head.decode().splitlines():
            self.send_header(*line.split(": ", 1))
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET

    def log_message(self, format: str, *args: object) -> None:
        pass


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("copies", type=Path, help="a folder with each repository as HOST/OWNER/NAME, in lower case")
    parser.add_argument("releases", nargs="+", metavar="NAME==VERSION")
    parser.add_argument("--asaman", type=Path, default=HERE.parent / "asaman")
    options = parser.parse_args()
    with Host(options.copies) as host, tempfile.TemporaryDirectory() as folder:
        threading.Thread(target=host.serve_forever, daemon=True).start()
        work = Path(folder)
        (work / "gitconfig").write_text(f'[url "http://127.0.0.1:{host.server_port}/"]\ninsteadOf = https://\n')
        environment = {**os.environ, "GIT_CONFIG_GLOBAL": str(work / "gitconfig"), "GIT_ALLOW_PROTOCOL": "http"}
        command = [options.asaman, "verify", "--quick", "--repository", "--cache-dir", work / "cache", "--json", work / "report.json"]
        for cache in ("empty", "warm"):
            host.traffic.clear()
            subprocess.run([*command, *options.releases], env=environment, stdout=subprocess.DEVNULL, check=False)
            wheels = json.loads((work / "report.json").read_text())["wheels"]
            verified = {(wheel["name"], wheel["version"]) for wheel in wheels if wheel["repository"]["result"] == "verified"}
            print(f"\n{cache} cache: {len(verified)} of {len(options.releases)} verified\n")
            print("| repository | connections | requests | MB |\n| --- | --- | --- | --- |")
            each = host.traffic.values()
            total = Traffic(sum(one.connections for one in each), sum(one.requests for one in each), sum(one.sent for one in each))
            for name, one in [*sorted(host.traffic.items()), ("all", total)]:
                print(f"| {name} | {one.connections} | {one.requests} | {one.sent / 1e6:.2f} |")
        host.shutdown()


if __name__ == "__main__":
    main()
