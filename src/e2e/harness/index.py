"""A package index for tests, on the loopback interface. It can also serve plain files and simulate failures."""

import collections
import hashlib
import http.server
import json
import re
import sys
import threading
import urllib.parse
from pathlib import Path

JSON_PAGE = "application/vnd.pypi.simple.v1+json"


class Request(http.server.BaseHTTPRequestHandler):
    """Handles one HTTP request to the test index.

    The attribute `name` is the last segment of the URL path. `earlier_requests` counts the previous requests for the same path.
    """

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        index, path = self.server, urllib.parse.unquote(self.path).strip("/")
        self.name = path.rpartition("/")[2]
        with index.lock:
            self.earlier_requests = index.request_counts[self.path]
            index.request_counts[self.path] += 1
        if index.answer(self):
            return
        if path == f"simple/{self.name}" and self.name in index.projects:
            if index.html or JSON_PAGE not in self.headers.get("Accept", ""):
                return self.send_with_etag(index.render_html_page(self.name), "text/html")
            return self.send_with_etag(index.render_json_page(self.name), JSON_PAGE)
        if path in index.files:
            return self.send_with_etag(index.files[path])
        if index.folder and ".." not in Path(path).parts and (index.folder / path).is_file():
            return self.send_with_etag((index.folder / path).read_bytes())
        self.send(status=404)

    do_HEAD = do_POST = do_CONNECT = do_GET

    def send_with_etag(self, body, kind="application/octet-stream"):
        tag = f'"{hashlib.sha256(body).hexdigest()}"'
        return self.send(b"", kind, 304, ETag=tag) if self.headers["If-None-Match"] == tag else self.send(body, kind, ETag=tag)

    def send(self, body=b"", kind="application/octet-stream", status=200, **headers):
        """Sends an HTTP response. Extra keyword arguments become headers, so Retry_After=1 sends `Retry-After: 1`.

        Returns True, so that a test's `answer` callback can end with `return request.send(...)` to mark the request as handled.
        """
        self.server.statuses.append(status)
        self.send_response(status)
        for header, value in ({"Content_Type": kind, "Content_Length": len(body)} | headers).items():
            self.send_header(header.replace("_", "-"), str(value))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)
        return True

    def log_message(self, *_):
        pass


class Index(http.server.ThreadingHTTPServer):
    """A package index on a loopback port. It looks up each path in the published packages, then in `files`, then in `folder`.

    A test can pass the callback `answer` to intercept requests. If the callback returns True, the index sends no response of its own.
    """

    request_queue_size = 1000

    def __init__(self, answer=lambda request: False, folder=None, html=False, port=0, tls=None):
        super().__init__(("127.0.0.1", port), Request)
        self.answer, self.folder, self.html = answer, folder, html
        self.projects, self.files, self.request_counts, self.statuses, self.lock = {}, {}, collections.Counter(), [], threading.Lock()
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.root = f"http{'s' if tls else ''}://127.0.0.1:{self.server_port}"
        self.url = self.root + "/simple/"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def publish(self, files, uploaded="2024-01-01T00:00:00Z"):
        """Adds {file name: bytes} to the index, and returns requirement lines that pin these files by hash."""
        pins = collections.defaultdict(str)
        for file, content in files.items():
            name, version = re.match(r"(.+?)-(\d[^-]*?)(?:-|\.tar\.gz|\.zip)", file).groups()
            name, sha256 = re.sub(r"[-_.]+", "-", name).lower(), hashlib.sha256(content).hexdigest()
            entry = {"filename": file, "url": f"/files/{file}", "hashes": {"sha256": sha256}, "size": len(content)}
            self.projects.setdefault(name, {})[file] = entry | ({"upload-time": uploaded} if uploaded else {})
            self.files[f"files/{file}"] = content
            pins[f"{name}=={version}"] += f" --hash=sha256:{sha256}"
        return "".join(f"{release}{hashes}\n" for release, hashes in pins.items())

    def render_json_page(self, name, **changes):
        files = [entry | changes for entry in self.projects[name].values()]
        return json.dumps({"meta": {"api-version": "1.1"}, "name": name, "files": files}).encode()

    def render_html_page(self, name):
        links = [f'<a href="{entry["url"]}#sha256={entry["hashes"]["sha256"]}">{file}</a>' for file, entry in self.projects[name].items()]
        return "\n".join(["<!DOCTYPE html>", *links]).encode()

    def handle_error(self, *details):
        """Ignores connection errors, because tests kill clients in the middle of a request."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(*details)

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
