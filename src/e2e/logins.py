#!/usr/bin/env python3
"""asaman reads the private indexes that uv reads, and a fault of the login is an error of the run."""

import base64
import http.server
import os
import pathlib
import subprocess
import tempfile
import threading

import accept

subprocess.run([accept.PROGRAM, "--version"], check=True, stdout=subprocess.DEVNULL)  # the first start fetches uv
UV = str(next(accept.CHECKOUT.glob(".tools/uv-*/uv")))


class Index(accept.Index):
    """The first folder of an address says what a stranger gets. The login is for the index, and the files lie outside it."""

    files = "open"

    def do_HEAD(self):
        self.send_response(405)
        self.end_headers()

    def do_GET(self):
        mode, login = self.path.split("/")[1].replace("files", Index.files), self.headers["Authorization"]
        if mode == "neighbour":
            return self.send_error(400 if login else 404)
        if mode == "open" or login == (None if mode == "anonymous" else "Basic " + base64.b64encode(b"ci:secret").decode()):
            return super().do_GET()
        self.send_response(int({"redirect": 302, "anonymous": 400, "form": 200, "empty": 200, "portal": 200}.get(mode, mode)))
        self.send_header("Location", "/portal/")
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<html><a href=/help>Help</a>" + b"<input type=password>" * (mode == "form"))


def check(name, mode, password, code, setting="", files="open", more=""):
    with tempfile.TemporaryDirectory(prefix="asaman-logins.") as folder:
        def run(*words):
            variables = {**os.environ, "XDG_DATA_HOME": folder, "UV_CACHE_DIR": "uv", "NETRC": "netrc", "PIP_KEYRING_PROVIDER": "disabled"}
            return subprocess.run(words, cwd=folder, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True)

        url, Index.files = f"{ROOT}/{mode}/simple", files
        pathlib.Path(folder, "uv.toml").write_text(f'{more}[[index]]\nurl = "{url}"\ndefault = true\n{setting}\n')
        pathlib.Path(folder, "requirements.txt").write_text(PIN)
        pathlib.Path(folder, "netrc").write_text("default login other password wrong" if mode == "anonymous" else "")
        if password:
            run(UV, "auth", "login", url, "--username", "ci", "--password", password).check_returncode()
        peer, done = run(UV, "pip", "compile", "requirements.txt"), run(accept.PROGRAM, "verify", "--quick", "--cache-dir", "cache")
        good = done.returncode == code and (peer.returncode == 0) == (code == 0) and (code == 0 or "login" in done.stderr)
        print("" if good else peer.stderr + done.stdout + done.stderr, end="")
        print(f"{'ok' if good else 'not ok'} logins: {name}", flush=True)


server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Index)
threading.Thread(target=server.serve_forever, daemon=True).start()
ROOT, PIN = f"http://127.0.0.1:{server.server_port}", accept.publish("demo", "1.0", {})
for status in ("401", "403", "404"):
    check(f"a login of uv auth login is sent after status {status}", status, "secret", 0, files=status)
check("always sends it at once", "empty", "secret", 0, 'authenticate = "always"')
check("and needs one", "open", "", 2, 'authenticate = "always"')
check("never sends none", "anonymous", "secret", 0, 'authenticate = "never"')
check("ignore-error-codes leads on to the next index", "open", "", 0, more=f'[[index]]\nurl = "{ROOT}/401/simple"\nignore-error-codes = [401]\n')
check("another index on its host does not get the login", "401", "secret", 0, more=f'[[index]]\nurl = "{ROOT}/neighbour/simple"\n')
for refusal in ("401", "403", "redirect", "form"):
    check(f"an expired login is an error ({refusal})", refusal, "expired", 2)
check("so is a sign-in page in place of a file", "open", "", 2, files="redirect")
