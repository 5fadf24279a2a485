"""Injects one fault at a time into each command that checks an update: a code host, an index, a full disk or a killed git.

The update has a marker that its commit lacks, so only a comparison with the repository can find it. No command may pass it.
The one exception is a sync whose code host is down, because the project has never reached that host.
"""

import collections
import contextlib
import itertools
import json
import random
import shutil
import sqlite3
import subprocess
import urllib.error
import urllib.request

import pytest
from harness import seed
from harness.index import Index
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel, read_archive
from harness.project import free_port, wait_for
from released.sample_updates import PACKER

pytestmark = pytest.mark.root
MARKER, MODULE, WHEEL = "MARKER = 1", "demo/__init__.py", "demo-1.1-py3-none-any.whl"
URL = "https://code.example/team/demo"
URL_FIELD = f"Project-URL: Source, {URL}\n"
SETTINGS = """[verify]
repository-hosts = ["code.example"]
[sync."requirements.txt"]
hermetic = false
check-updates = true
only-binary = ["demo"]
"""
COMMANDS = {
    "review": "review --since HEAD",
    "sync": "sync --no-install",
    "verify": "verify requirements.txt --quick --since HEAD --check-updates",
    "verify-wheels": "verify wheels --since HEAD",
    "serve": "serve -r requirements.txt --repository --policy strict --data ../data",
}
FAULTS = ["host", "index", "disk", "git"]
# Counts its calls in the file $CALLS, and kills itself at the call $FATAL_CALL.
KILLABLE_GIT = f'#!/bin/sh\necho >> "$CALLS"\n[ "$(wc -l < "$CALLS")" != "$FATAL_CALL" ] || kill -9 $$\nexec {shutil.which("git")} "$@"\n'
PAGE_BYTES = 4096


class Servers:
    """An index and a code host. The one named `failing` answers with `status` from its request number `first_failure` on."""

    def __init__(self, repositories):
        self.repositories, self.failing, self.first_failure, self.status = repositories, None, 1, 503
        self.request_counts = collections.Counter()
        self.index = Index(lambda request: self.fail_if_due("index", request))
        self.host = Index(self.answer_git)

    def fail_if_due(self, name, request):
        self.request_counts[name] += 1
        if name != self.failing or self.request_counts[name] < self.first_failure:
            return False
        request.close_connection = True
        # Without a status, the server hangs up.
        return not self.status or request.send(status=self.status)

    def answer_git(self, request):
        body = request.rfile.read(int(request.headers.get("Content-Length", 0)))
        if self.fail_if_due("host", request):
            return True
        path, _, query = request.path.partition("?")
        variables = {
            "GIT_PROJECT_ROOT": str(self.repositories), "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": path, "QUERY_STRING": query,
            "REQUEST_METHOD": request.command, "CONTENT_TYPE": request.headers.get("Content-Type", ""),
            "GIT_PROTOCOL": request.headers.get("Git-Protocol", ""),
        }
        command = [shutil.which("git"), "-c", "uploadpack.allowFilter=true", "http-backend"]
        head, _, content = subprocess.run(command, env=variables, input=body, capture_output=True).stdout.partition(b"\r\n\r\n")
        fields = dict(line.split(": ", 1) for line in head.decode().splitlines())
        return request.send(content, fields.get("Content-Type", "text/plain"), int(fields.get("Status", "200")[:3]))


def publish(repository, index, version, uploaded_text):
    """Tags a release, and uploads it with more text in its module. Returns its requirement line."""
    pyproject = f'[project]\nname = "demo"\nversion = "{version}"\nurls = {{ Source = "{URL}" }}\n{IN_TREE_BACKEND}'
    source = {"pyproject.toml": pyproject, "backend.py": PACKER, MODULE: f"VERSION = {version}\n"}
    repository.write(source).commit(f"v{version}")
    module = {MODULE: source[MODULE] + uploaded_text}
    sdist = make_sdist("demo", version, source | module | {"PKG-INFO": format_metadata("demo", version, URL_FIELD)})
    return index.publish(sdist | make_wheel("demo", version, module, URL_FIELD))


class Lab:
    """A synced project whose lock file has the update, and a cache on a small disk. Each run gets a new copy of both."""

    def __init__(self, folder, servers):
        self.folder, self.servers, self.sizes = folder, servers, {}
        folder.env |= {
            "PIP_INDEX_URL": servers.index.url, "PIP_FIND_LINKS": None, "PIP_RETRIES": 0, "CALLS": folder / "calls", "FATAL_CALL": 0,
            "GIT_CONFIG_COUNT": 1, "GIT_CONFIG_KEY_0": f"url.{servers.host.root}/.insteadOf", "GIT_CONFIG_VALUE_0": "https://code.example/",
        }
        folder.write({"bin/git": KILLABLE_GIT}).run("chmod +x bin/git")
        repository, updated = folder.at("host/team/demo"), folder.at("updated")
        updated.write({"asaman.toml": SETTINGS, "requirements.txt": publish(repository, servers.index, "1.0", "")})
        updated.run("asaman sync --no-install")
        updated.commit()
        updated.write({"requirements.txt": publish(repository, servers.index, "1.1", MARKER + "\n")})
        # `verify wheels` gets a pull request whose author has synced on a closed network.
        folder.run("cp -a updated synced; cp -a cache clean-cache")
        servers.failing = "host"
        folder.at("synced").run("asaman sync --no-install", "1 unchecked")

    def run(self, command, fault=None, step=0):
        """Runs a command with a fault at its step `step`, and returns whether the update has passed, and the output.

        A step is a request to the failing server, a call of git, or a page of free space on the disk.
        """
        template = "synced" if command == "verify-wheels" else "updated"
        self.folder.run(f"rm -rf project data disk/*; : > calls; cp -a {template} project; mount -o remount,size=2g disk; cp -a clean-cache/. disk")
        used_bytes = shutil.disk_usage(self.folder / "disk").used
        if fault == "disk":
            self.folder.run(f"mount -o remount,size={used_bytes + step * PAGE_BYTES} disk")
        self.servers.failing, self.servers.first_failure = fault, step
        self.servers.request_counts.clear()
        path = f"{self.folder / 'bin'}:{self.folder.env['PATH']}"
        project = self.folder.at("project", XDG_CACHE_HOME=self.folder / "disk", PATH=path, FATAL_CALL=step if fault == "git" else 0)
        if command == "serve":
            has_passed, output = self.serve(project)
        else:
            output = project.run(f"asaman {COMMANDS[command]}", code=(0, 1, 2))
            has_passed = output.code == 0
        if command == "sync":
            has_passed |= any(MARKER.encode() in read_archive(wheel)[MODULE] for wheel in project.path.glob("wheels/*.whl"))
        if not fault:
            written_pages = (shutil.disk_usage(self.folder / "disk").used - used_bytes) // PAGE_BYTES
            self.sizes[command] = dict(self.servers.request_counts) | {"git": len(self.folder.read("calls")), "disk": written_pages}
        return has_passed, output

    def serve(self, project):
        """Lets the server try to verify the update's wheel. Returns whether it then hands out that wheel, and why not."""
        port = free_port()
        url = f"http://127.0.0.1:{port}/files/demo/{WHEEL}"
        with project.start(f"exec asaman {COMMANDS['serve']} --port {port} > ../server.log 2>&1") as server:
            wait_for(lambda: server.poll() is not None or self.has_postponed_wheel() or is_final(*try_download(url)), seconds=90)
            status, refusal = try_download(url)
            print(self.folder.read("server.log"), refusal)
            return status == 200, refusal

    def has_postponed_wheel(self):
        with contextlib.suppress(sqlite3.Error), contextlib.closing(sqlite3.connect(f"file:{self.folder}/data/asaman.db?mode=ro", uri=True)) as db:
            return db.execute("select 1 from wheel where filename = ? and state = 'queued' and summary != ''", [WHEEL]).fetchone()

    def inject(self, command, fault, rng):
        """Runs a command with the fault at a random one of the steps that it takes without a fault, and judges the result."""
        if command not in self.sizes:
            has_passed, output = self.run(command)
            assert not has_passed and (MODULE if command == "serve" else MARKER) in output, "this test is broken: nothing finds the marker"
        step, self.servers.status = rng.randint(1, self.sizes[command][fault]), rng.choice([403, 500, 503, None])
        has_passed, output = self.run(command, fault, step)
        case = json.dumps({"E2E_SEED": seed(), "command": command, "fault": fault, "step": step, "status": self.servers.status})
        if has_passed:
            assert (command, fault) == ("sync", "host"), case
            assert "# unchecked: demo 1.1 reason=unreachable" in self.folder.read("project/verified-requirements.txt"), case
        if fault in ("disk", "git") and command != "serve":
            causes = ["No space left", "free disk space"] if fault == "disk" else ["git"]
            assert any(text in output for text in [MARKER, *causes]), case
            assert "unreachable" not in output and "could not be read" not in output, case


def is_final(status, refusal):
    return status and "not verified yet" not in refusal


def try_download(url):
    """Returns the HTTP status of a download and the text of its error. The status is 0 if the server does not listen."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as response:
            return response.status, ""
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except OSError:
        return 0, ""


@pytest.fixture(scope="module")
def lab(workspace):
    servers = Servers(workspace / "host")
    workspace.run("mkdir disk; mount -t tmpfs tmpfs disk")
    try:
        with servers.index, servers.host:
            yield Lab(workspace, servers)
    finally:
        workspace.run("umount -l disk")


def test_no_command_passes_update_after_a_fault(lab):
    """To save time, the slower commands get only some of the faults."""
    rng = random.Random(seed())
    for command in COMMANDS:
        for fault in rng.sample(FAULTS, {"verify": 2, "verify-wheels": 2, "serve": 1}.get(command, len(FAULTS))):
            lab.inject(command, fault, rng)


@pytest.mark.heavy
@pytest.mark.parametrize("command", COMMANDS)
def test_no_command_passes_update_after_any_of_many_faults(lab, command):
    rng = random.Random(f"{seed()} {command}")
    for fault, _ in itertools.product(FAULTS, range(2 if command == "serve" else 12)):
        lab.inject(command, fault, rng)
