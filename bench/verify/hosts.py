"""Measures the load that `asaman verify --quick --repository` puts on a code host such as GitHub: connections, requests and bytes.

The script redirects git to a local server that runs `git http-backend` on copies of the repositories.
"""

import argparse
import json
import os
import subprocess
import tempfile
import threading
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
TRAFFIC_LOCK = threading.Lock()


@dataclass
class Traffic:
    connections: int = 0
    requests: int = 0
    bytes_sent: int = 0


class GitServer(ThreadingHTTPServer):
    """Serves local git repositories over HTTP on loopback, and counts the traffic for each repository."""

    def __init__(self, repositories_directory: Path) -> None:
        super().__init__(("127.0.0.1", 0), GitRequestHandler)
        self.repositories_directory = repositories_directory.resolve()
        self.traffic: dict[str, Traffic] = {}


class GitRequestHandler(BaseHTTPRequestHandler):
    """Answers each HTTP request by running `git http-backend` as a CGI program."""

    protocol_version = "HTTP/1.1"
    server: GitServer

    def read_request_body(self) -> bytes:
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
        cgi_environment = {name: self.headers.get(header, "") for name, header in headers.items()}
        cgi_environment |= {"PATH": os.environ["PATH"], "GIT_PROJECT_ROOT": str(self.server.repositories_directory),
                            "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": path.lower(), "QUERY_STRING": query, "REQUEST_METHOD": self.command}
        cgi_output = subprocess.run(["git", "-c", "uploadpack.allowFilter=true", "http-backend"],
                                    input=self.read_request_body(), env=cgi_environment, capture_output=True, check=False).stdout
        cgi_headers, _, content = cgi_output.partition(b"\r\n\r\n")
        with TRAFFIC_LOCK:
            traffic = self.server.traffic.setdefault("/".join(path.lower().split("/")[2:4]), Traffic())
            # Each git command opens a connection and starts with one GET request, so the number of GETs equals the number of connections.
            traffic.connections += self.command == "GET"
            traffic.requests += 1
            traffic.bytes_sent += len(content)
        self.send_response(404 if b"Status: 404" in cgi_headers else 200)
        for line in cgi_headers.decode().splitlines():
            self.send_header(*line.split(": ", 1))
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET

    def log_message(self, format: str, *args: object) -> None:
        pass


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.hosts", description=__doc__)
    parser.add_argument("copies", type=Path, help="a folder with each repository as HOST/OWNER/NAME, in lower case")
    parser.add_argument("releases", nargs="+", metavar="NAME==VERSION")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    options = parser.parse_args()
    with GitServer(options.copies) as host, tempfile.TemporaryDirectory() as folder:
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
            per_repository = host.traffic.values()
            total = Traffic(sum(traffic.connections for traffic in per_repository), sum(traffic.requests for traffic in per_repository),
                            sum(traffic.bytes_sent for traffic in per_repository))
            for name, traffic in [*sorted(host.traffic.items()), ("all", total)]:
                print(f"| {name} | {traffic.connections} | {traffic.requests} | {traffic.bytes_sent / 1e6:.2f} |")
        host.shutdown()


if __name__ == "__main__":
    main()
