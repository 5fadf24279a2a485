#!/usr/bin/env python3
"""Answers the questions of --accept on a terminal, and asks an index again on later days.

Usage: accept.py [PROGRAM]
"""

import hashlib
import http.server
import io
import json
import os
import pathlib
import pty
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import zipfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(sys.argv[1]).resolve() if sys.argv[1:] else CHECKOUT / "asaman"
DECISIONS = pathlib.Path("asaman-accepted.toml")
FILES, PAGES, ANSWERS = {}, {}, []


def say(good, name):
    print(f"{'ok' if good else 'not ok'} accept: {name}", flush=True)


class Index(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        name = self.path.strip("/").split("/")[-1]
        body = FILES.get(name) or json.dumps(PAGES.get(name)).encode()
        tag = f'"{hashlib.sha256(body).hexdigest()}"'
        status = 502 if body == b"null" else 304 if self.headers["If-None-Match"] == tag else 200
        ANSWERS.append(status)
        self.send_response(status)
        self.send_header("ETag", tag)
        self.send_header("Content-Type", "application/vnd.pypi.simple.v1+json")
        self.end_headers()
        self.wfile.write(body if status == 200 else b"")

    def log_message(self, *_):
        pass


def publish(name, version, added):
    """Returns the line that pins a release whose wheel has these files more than its source."""
    metadata = f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n"
    settings = f'[build-system]\nrequires = []\nbuild-backend = "flit_core.buildapi"\n[project]\nname = "{name}"\nversion = "{version}"\n'
    package, info = {f"{name}/__init__.py": ""}, f"{name}-{version}.dist-info/"
    sdist, wheel = io.BytesIO(), io.BytesIO()
    with tarfile.open(fileobj=sdist, mode="w:gz") as archive:
        for path, text in {**package, "PKG-INFO": metadata, "pyproject.toml": settings}.items():
            member = tarfile.TarInfo(f"{name}-{version}/{path}")
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))
    with zipfile.ZipFile(wheel, "w") as archive:
        for path, text in {**package, **added, info + "METADATA": metadata, info + "WHEEL": "Wheel-Version: 1.0\n", info + "RECORD": ""}.items():
            archive.writestr(path, text)
    files = {f"{name}-{version}.tar.gz": sdist.getvalue(), f"{name}-{version}-py3-none-any.whl": wheel.getvalue()}
    FILES.update(files)
    hashes = {file: hashlib.sha256(content).hexdigest() for file, content in files.items()}
    PAGES[name] = {"files": [{"filename": file, "url": f"/files/{file}", "hashes": {"sha256": sha256}} for file, sha256 in hashes.items()]}
    return f"{name}=={version}" + "".join(f" --hash=sha256:{sha256}" for sha256 in hashes.values()) + "\n"


def verify(*words, days=0, typed=None, url=None, **variables):
    command = [PROGRAM, "verify", "--quick", "--index-url", url or URL, "--cache-dir", "cache", *words]
    keyboard, terminal = pty.openpty()
    os.write(keyboard, (typed or "").encode())
    done = subprocess.run(
        ["faketime", "-m", "-f", f"+{days}d", *command] if days else command,
        stdin=subprocess.DEVNULL if typed is None else terminal,
        env={**os.environ, "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0", "NO_FAKE_STAT": "1", "PIP_RETRIES": "0",
             **variables},
        capture_output=True, text=True, check=False, timeout=120)
    return done.returncode, done.stdout + done.stderr


def dialog():
    requirements = pathlib.Path("requirements.txt")
    starter = publish("starter", "1.0", {"start.pth": "import starter\n"})
    requirements.write_text(publish("bundle", "1.0", {"bundle/static/a1.js": "one()\n"}) + starter)
    say(verify("--accept")[0] == 2 and not DECISIONS.exists(), "without a terminal it needs a reason")
    code, text = verify("--accept", typed="s\nl\np\n\nbuilt by npm\n")
    first, second = text.split("[q]uit?")[:2]
    say("| import starter" in first and "[p]attern" not in first, "what starts with Python comes first, and gets no pattern")
    say("[p]attern" in second and "1 | one()" in text and "ANY content" in text, "it shows all, and warns of a pattern")
    say(code == 1 and 'paths = "bundle/static/*.js"' in DECISIONS.read_text() and "starter" not in DECISIONS.read_text(),
        "a skipped package still fails")
    say(verify("--accept", typed="a\nonly an import\n")[0] == 0, "an answer with a reason accepts")
    requirements.write_text(publish("bundle", "1.1", {"bundle/static/b2.js": "two()\n"}) + starter)
    code, text = verify()
    say(code == 0 and "2 findings of 2 packages, with 1 pattern" in text, "the pattern holds for the next release, and is counted")


def one_reason_for_a_kind():
    pathlib.Path("requirements.txt").write_text("".join(publish(name, "1.0", {f"{name}/old.py": f"{name} = 1\n"}) for name in ("a", "b", "c")))
    code, text = verify("--accept", typed="a\nread\nk\nleft over\n")
    say(code == 0 and "(2 of 3) b" in text and "| c = 1" in text and DECISIONS.read_text().count("left over") == 2,
        "it counts the packages, and one reason can hold for all of a kind")


def later_days():
    pathlib.Path("requirements.txt").write_text(publish("plain", "1.0", {}))
    verify()
    ANSWERS.clear()
    say(verify(days=1)[0] == 0 and ANSWERS == [304], "the next day, one conditional request confirms the release")
    page = PAGES.pop("plain")
    code, text = verify(days=4)
    say(code == 0 and "3 days old" in text, "if the index is down, the age of its answer is shown")
    PAGES["plain"] = {"files": [file | {"yanked": "broken import"} for file in page["files"]]}
    code, text = verify(days=5)
    say(code == 0 and "yanked: plain-1.0-py3-none-any.whl (broken import)" in text, "a yanked file is named with its reason")
    PAGES["plain"] = {"files": [], "project-status": {"status": "quarantined", "reason": "malware"}}
    code, text = verify("--accept", "--reason", "x", days=6)
    say(code == 1 and "quarantined by the index (malware)" in text and "plain" not in DECISIONS.read_text(), "a quarantined release fails for good")
    del PAGES["plain"]
    say(verify(days=7)[0] == 1, "it does not pass again when the index is down")


def later_minutes():
    """An index on this machine is asked each time. So the server stands in for another host, as its proxy."""
    publish("loose", "1.0", {})
    pathlib.Path("requirements.txt").write_text("loose==1.0\n")
    remote = {"url": "http://index.invalid/simple/", "PIP_PROXY": URL.removesuffix("/simple/"), "PIP_TRUSTED_HOST": "index.invalid"}
    verify(**remote)
    publish("loose", "1.0", {"loose/marker.py": "MARKER = 1\n"})
    ANSWERS.clear()
    say(verify(**remote)[0] == 0 and not ANSWERS, "the answer for a pin without hashes is kept for some minutes")
    code, text = verify(days=0.01, **remote)
    say(code == 1 and "marker.py" in text, "a quarter of an hour later, a new upload is found")


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Index)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    URL = f"http://127.0.0.1:{server.server_port}/simple/"
    with tempfile.TemporaryDirectory(prefix="asaman-accept.") as folder:
        os.chdir(folder)
        dialog()
        one_reason_for_a_kind()
        if shutil.which("faketime"):
            later_days()
            later_minutes()
        else:
            print("skip accept: there is no faketime")
