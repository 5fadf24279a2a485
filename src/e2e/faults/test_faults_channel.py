"""A conda channel with faults.

Its packages are empty, so a run that got them all ends when it looks for their shell.
"""

import base64
import hashlib
import io
import json
import tarfile
import threading
import time

import pytest
from harness.index import Index
from harness.packages import make_sdist

VERSIONS = {"python": "3.12.1", "python_abi": "3.12", "sysroot_linux-64": "2.28",
            **dict.fromkeys(["bash", "coreutils", "findutils", "grep", "libfaketime", "sed", "tar"], "1.0")}
COMPILERS = {"gxx_impl_linux-64": "14.2",
             **dict.fromkeys(["binutils_impl_linux-64", "diffutils", "gawk", "gzip", "make", "patch", "pkg-config", "which", "zlib"], "1.0")}
LOGIN = "Basic " + base64.b64encode(b"user:secret").decode()
ARRIVED = "the program `sh` is missing"
NOT_IN_CHANNEL = "the file is missing from the conda channel"


def files(versions=VERSIONS):
    found, records = {}, {}
    for name, version, days in [*((*one, 900) for one in versions.items()), ("bash", "2.0", 0)]:
        packed, file = io.BytesIO(), f"{name}-{version}-0_cp312.tar.bz2"
        with tarfile.open(fileobj=packed, mode="w:bz2") as archive:
            archive.addfile(tarfile.TarInfo(f"share/{file}"))
        content = found[f"linux-64/{file}"] = packed.getvalue()
        records[file] = {"name": name, "version": version, "build": "0_cp312", "build_number": 0, "depends": [], "subdir": "linux-64",
                         "size": len(content), "sha256": hashlib.sha256(content).hexdigest(), "timestamp": int(time.time() - days * 86400) * 1000}
    for folder, packages in (("linux-64", records), ("noarch", {})):
        found[f"{folder}/repodata.json"] = json.dumps({"info": {"subdir": folder}, "packages": packages}).encode()
    return found


@pytest.fixture
def mirror():
    with Index() as server:
        yield server


@pytest.mark.heavy
def test_each_file_of_a_faulty_mirror_comes_once(project, mirror):
    """The mirror wants a login, has no shards, forbids what it lacks, and fails the first request for most files."""
    offered, sent = files(), []

    def answer(request):
        body, package = offered.get(request.path[1:]), request.name.split("-")[0]
        if request.headers["Authorization"] != LOGIN:
            return request.send(status=401)
        if body is None:
            return request.send(status=403)
        if package == "sed" and request.earlier_requests < 2:
            return request.send(status=404 if request.earlier_requests else 503, Retry_After=2)
        if request.headers["If-None-Match"]:
            return request.send(status=304)
        if not request.earlier_requests and package == "grep":
            return request.send(status=429, Retry_After=1)
        if not request.earlier_requests:
            request.close_connection = package != "tar"  # that one stalls
            return request.send(body[:20], Content_Length=len(body))
        sent.append(request.path[1:])
        return request.send(body, ETag='"1"')

    mirror.answer = answer
    project.write({"requirements.txt": "", "netrc": "machine 127.0.0.1 login user password secret\n"})
    project.env |= {"NETRC": project / "netrc", "PIP_TIMEOUT": 5, "PIP_DEFAULT_TIMEOUT": 5}
    lock = f"asaman lock --hermetic --python 3.12 --toolchain-mirror {mirror.root}/"

    project.run(f"{lock} --exclude-newer '7 days'", "sed-1.0", NOT_IN_CHANNEL, code=1)
    project.run(f"UV_EXCLUDE_NEWER='3 days' {lock} --upgrade", ARRIVED, code=2)
    assert sorted(sent) == sorted(name for name in offered if "bash-2.0" not in name)
    project.run(lock, ARRIVED, code=2)
    assert "bash-2.0" in sent[-1], "without a cooldown the newest comes"
    project.run(f"NETRC=/dev/null {lock} --upgrade", "requires credentials", code=2)


def test_a_sync_reads_sdists_and_fetches_their_compilers_while_it_waits_for_python(project, mirror):
    offered, compiler_requested = files(VERSIONS | COMPILERS), threading.Event()

    def answer(request):
        if request.name.startswith("gxx_impl"):
            compiler_requested.set()
        if request.path[1:] not in offered or (request.name.startswith("python-3") and not compiler_requested.wait(90)):
            return request.send(status=404)
        return request.send(offered[request.path[1:]])

    mirror.answer = answer
    project.write({"requirements.txt": "--find-links links\nmarkupsafe==99\n"})
    project.at("links").write(make_sdist("markupsafe", "99", {"fast.c": "", "setup.py": ""}))
    project.run(f"asaman sync --no-hash --no-install --python 3.12 --toolchain-mirror {mirror.root}/", ARRIVED, code=2)


def test_an_early_download_asks_the_index_only_for_what_a_build_would_take_from_it(project, mirror):
    """The cache cannot find an sdist without a hash again, so that one waits for its build."""
    offered, tool_requested = files(), threading.Event()
    sync = f"asaman sync --no-hash --no-install --python 3.12 --toolchain-mirror {mirror.root}/"
    tools = ["for-windows; sys_platform == 'win32'", f"private @ {mirror.root}/private-1-py3-none-any.whl", "public"]
    for name in ("unhashed", "hashed"):
        mirror.publish(make_sdist(name, "1", {"pyproject.toml": f'[build-system]\nrequires = {json.dumps(tools)}\nbuild-backend = "public"\n'}))
    mirror.projects["unhashed"]["unhashed-1.tar.gz"]["hashes"] = {}

    def answer(request):
        if request.name == "public":
            tool_requested.set()
        if request.name.startswith("python-3"):
            tool_requested.wait(90)

    # This index has no conda client, so a run that fails for want of Python first puts it into the cache.
    mirror.files |= {path: content for path, content in offered.items() if "/python-3" not in path}
    project.at("empty").write({"requirements.txt": ""})
    project.at("empty").run(sync, NOT_IN_CHANNEL, code=1)
    mirror.files |= offered
    mirror.answer = answer
    project.write({"requirements.txt": "unhashed==1\nhashed==1\n"})
    project.env |= {"PIP_INDEX_URL": mirror.url, "UV_DEFAULT_INDEX": mirror.url, "PIP_FIND_LINKS": None}
    project.run(sync, ARRIVED, code=2)
    assert {path for path in mirror.request_counts if path.startswith(("/simple/", "/files/"))} == {
        "/simple/unhashed/", "/simple/hashed/", "/files/hashed-1.tar.gz", "/simple/public/"}
