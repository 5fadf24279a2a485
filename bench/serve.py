#!/usr/bin/env python3
"""Measures `asaman serve` beside devpi and pypiserver; writes its section of bench/results.md. Let nothing else run.

Usage: bench/serve.py [-n RUNS] [-o FILE]; needs hey (the Debian package). All serve the same: a project with 30 files, one with 2,000,
and a wheel of 2 MB; asaman and devpi from an index of this machine, pypiserver from a folder. The servers take turns.
"""

import argparse
import base64
import datetime
import functools
import hashlib
import http.server
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse
import urllib.request

from measure import PROCESSORS, RESULTS, spread, write_section

HOME = pathlib.Path(__file__).resolve().parent.parent
PEERS = ["devpi-server==6.22.1", "pypiserver==2.4.3"]
JSON = "application/vnd.pypi.simple.v1+json"
CLIENTS = 16
MIRROR = "root/mirror"  # as devpi names an index of its user root
SECONDS = "4s"


def port():
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return free.getsockname()[1]


def call(url, method="GET", data=None, **headers):
    body = data and json.dumps(data).encode()
    request = urllib.request.Request(url, body, {"Accept": "application/json", **headers}, method=method)
    return json.load(urllib.request.urlopen(request))


class Content:
    """The files, and an index of them."""

    def __init__(self, work):
        self.files = work / "files"
        self.files.mkdir()
        for name, count in (("small", 30), ("large", 2000)):
            for number in range(count):
                (self.files / ("%s-1.%d-py3-none-any.whl" % (name, number))).write_bytes(b"%d" % number)
        (self.files / "wide-1.0-py3-none-any.whl").write_bytes(os.urandom(2_000_000))
        for name in ("small", "large", "wide"):
            page = work / "index/simple" / name
            page.mkdir(parents=True)
            link = "<a href='/files/%s#sha256=%s'>%s</a>"
            files = sorted(self.files.glob(name + "-*"))
            links = (link % (f.name, hashlib.sha256(f.read_bytes()).hexdigest(), f.name) for f in files)
            (page / "index.html").write_text("<!doctype html>\n" + "<br>\n".join(links))
        projects = "".join("<a href='%s/'>%s</a>" % (n, n) for n in ("small", "large", "wide"))
        (work / "index/simple/index.html").write_text("<!doctype html>\n" + projects)
        (work / "index/files").symlink_to(self.files)
        handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=work / "index")
        handler.log_message = http.server.SimpleHTTPRequestHandler.log_message = lambda *_: None
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.index = "http://127.0.0.1:%d/simple/" % server.server_port


class Server:
    """A server that runs, and where it has its pages."""

    def __init__(self, command, number, pages, log):
        self.process = subprocess.Popen([str(word) for word in command], stdout=log, stderr=log)
        self.pages = "http://127.0.0.1:%d%s" % (number, pages)
        for _ in range(600):
            try:
                socket.create_connection(("127.0.0.1", number), 1).close()
                return
            except OSError:
                time.sleep(0.1)
        sys.exit("does not start: %s" % command)

    def url(self, path):
        return self.pages + path

    def wheel(self):
        page = urllib.request.urlopen(self.url("wide/")).read().decode()
        return urllib.parse.urljoin(self.url("wide/"), re.search('href="([^"#]+)', page).group(1))

    def memory(self):
        """Of the process and all that it started, in MB."""
        pages = 0
        todo = [self.process.pid]
        while todo:
            pid = todo.pop()
            pages += int(pathlib.Path("/proc/%d/statm" % pid).read_text().split()[1])
            todo += map(int, pathlib.Path("/proc/%d/task/%d/children" % (pid, pid)).read_text().split())
        return pages * os.sysconf("SC_PAGE_SIZE") / 1e6


def asaman(work, content, log, _):
    number = port()
    command = [HOME / "asaman", "serve", "--port", number, "-i", content.index, "--data", work / "asaman", "--cache-dir", work / "cache"]
    return Server(command, number, "/simple/", log)


def devpi(work, content, log, programs):
    number = port()
    folder = work / "devpi"
    subprocess.run([programs / "devpi-init", "--serverdir", folder, "--no-root-pypi", "--root-passwd", "x"], stdout=log, stderr=log, check=True)
    server = Server([programs / "devpi-server", "--serverdir", folder, "--port", number], number, "/%s/+simple/" % MIRROR, log)
    site = "http://127.0.0.1:%d/" % number
    token = call(site + "+login", "POST", {"user": "root", "password": "x"})["result"]["password"]
    login = base64.b64encode(("root:" + token).encode()).decode()
    call(site + MIRROR, "PUT", {"type": "mirror", "mirror_url": content.index}, **{"X-Devpi-Auth": login})
    return server


def pypiserver(_, content, log, programs):
    number = port()
    return Server([programs / "pypi-server", "run", "-i", "127.0.0.1", "-p", number, content.files], number, "/simple/", log)


def rate(url):
    command = ["hey", "-z", SECONDS, "-c", str(CLIENTS), "-t", "60", "-H", "Accept: " + JSON + ", text/html;q=0.1", url]
    said = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    if re.findall(r"\[(\d+)\]\s+\d+ responses", said) != ["200"]:
        sys.exit("%s: not all requests are answered" % url)
    return float(re.search(r"Requests/sec:\s+([\d.]+)", said).group(1))


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("-n", type=int, default=5)
    parser.add_argument("-o", type=pathlib.Path, default=RESULTS)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(dir=os.environ.get("TMPDIR")) as name, open(pathlib.Path(name, "log"), "w") as log:
        work = pathlib.Path(name)
        subprocess.run([HOME / "asaman", "--version"], check=True, stdout=log)
        (uv,) = list((HOME / ".tools").glob("uv-*/uv"))[:1]
        subprocess.run([uv, "venv", "-q", work / "venv"], check=True)
        subprocess.run([uv, "pip", "install", "-q", "--python", work / "venv", "setuptools<81", *PEERS], check=True)
        content = Content(work)
        servers = {}
        for label, start in (("asaman serve", asaman), (PEERS[0], devpi), (PEERS[1], pypiserver)):
            servers[label] = start(work, content, log, work / "venv/bin")
        try:
            report(options, servers)
        finally:
            for server in servers.values():
                server.process.terminate()
                server.process.wait()


def report(options, servers):
    columns = {"page of 30 files": "small/", "page of 2,000 files": "large/", "wheel of 2 MB": None}
    figures = {label: {column: [] for column in columns} for label in servers}
    for run in range(options.n + 1):
        for label, server in servers.items():
            for column, path in columns.items():
                value = rate(server.url(path) if path else server.wheel())
                print("%-25s %-22s %8.0f / s" % (label, column, value), flush=True)
                if run:  # the first one fills the caches
                    figures[label][column].append(value)
    lines = ["| requests per second | %s | memory, MB |" % " | ".join(columns), "| --- |" + " --- |" * (len(columns) + 1)]
    for label, server in servers.items():
        rates = " | ".join(spread(values, 0) for values in figures[label].values())
        lines.append("| %s | %s | %.0f |" % (label, rates, server.memory()))
    write_section(options.o,
        "## Serving packages\n\nMade by `bench/serve.py` on %s: %d processors, shared by the server and %d clients. Medians of %d alternating runs, "
        "with their range. asaman and devpi proxy another index; pypiserver serves a folder.\n\n%s\n"
        % (datetime.date.today().strftime("%-d %B %Y"), PROCESSORS, CLIENTS, options.n, "\n".join(lines)))


if __name__ == "__main__":
    main()
