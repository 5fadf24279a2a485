"""Tests downloads from a slow or faulty conda channel.

The mock channel serves packages that contain no programs, so asaman always ends with an error.
The error that `sh` is missing shows that all downloads succeeded.
"""

import base64
import hashlib
import io
import json
import re
import tarfile
import threading
import time
from pathlib import Path

import pytest
from harness import CHECKOUT
from harness.index import Index
from harness.packages import make_sdist

pytestmark = pytest.mark.empty_cache
BASE_PACKAGES = {"python": "3.12.1", "python_abi": "3.12", "sysroot_linux-64": "2.28",
            **dict.fromkeys(["bash", "coreutils", "findutils", "grep", "libfaketime", "sed", "tar"], "1.0")}
COMPILER_PACKAGES = {"gxx_impl_linux-64": "14.2",
             **dict.fromkeys(["binutils_impl_linux-64", "diffutils", "gawk", "gzip", "make", "patch", "pkg-config", "which", "zlib"], "1.0")}
BASIC_AUTH_HEADER = "Basic " + base64.b64encode(b"user:secret").decode()
ERROR_AFTER_ALL_DOWNLOADS = "the program `sh` is missing"
MISSING_FILE_ERROR = "the file is missing from the conda channel"


def make_conda_channel_files(versions=BASE_PACKAGES):
    """Returns the files of a mock conda channel, as a dict from path to content.

    Each package in `versions` was published 900 days ago. The channel also has bash 2.0, published today, for testing --exclude-newer.
    """
    channel_files, records = {}, {}
    for name, version, age_in_days in [*((*name_and_version, 900) for name_and_version in versions.items()), ("bash", "2.0", 0)]:
        buffer, file = io.BytesIO(), f"{name}-{version}-0_cp312.tar.bz2"
        with tarfile.open(fileobj=buffer, mode="w:bz2") as archive:
            archive.addfile(tarfile.TarInfo(f"share/{file}"))
        content = channel_files[f"linux-64/{file}"] = buffer.getvalue()
        records[file] = {"name": name, "version": version, "build": "0_cp312", "build_number": 0, "depends": [], "subdir": "linux-64",
                         "size": len(content), "sha256": hashlib.sha256(content).hexdigest(),
                         "timestamp": int(time.time() - age_in_days * 86400) * 1000}
    for folder, packages in (("linux-64", records), ("noarch", {})):
        channel_files[f"{folder}/repodata.json"] = json.dumps({"info": {"subdir": folder}, "packages": packages}).encode()
    return channel_files


@pytest.fixture
def conda_mirror():
    with Index() as server:
        yield server


def test_lock_command_retries_failed_downloads_from_flaky_conda_mirror(project, conda_mirror):
    """The mock conda mirror makes downloading hard: it requires a password, and fails the first request for most files.

    It also has only a plain repodata.json (no sharded index), and answers 403 instead of 404 for a missing file.
    """
    channel_files, completed_downloads = make_conda_channel_files(), []

    def answer_like_flaky_mirror(request):
        body, package = channel_files.get(request.path[1:]), request.name.split("-")[0]
        if request.headers["Authorization"] != BASIC_AUTH_HEADER:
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
            # Send only the first 20 bytes. Then stall if the package is `tar`, and disconnect for any other package.
            request.close_connection = package != "tar"
            return request.send(body[:20], Content_Length=len(body))
        completed_downloads.append(request.path[1:])
        return request.send(body, ETag='"1"')

    conda_mirror.answer = answer_like_flaky_mirror
    project.write({"requirements.txt": "", "netrc": "machine 127.0.0.1 login user password secret\n"})
    project.env |= {"NETRC": project / "netrc", "PIP_TIMEOUT": 5, "PIP_DEFAULT_TIMEOUT": 5}
    lock_command = f"asaman lock --hermetic --python 3.12 --toolchain-mirror {conda_mirror.root}/"

    project.run(f"{lock_command} --exclude-newer '7 days'", "sed-1.0", MISSING_FILE_ERROR, code=1)
    project.run(f"UV_EXCLUDE_NEWER='3 days' {lock_command} --upgrade", ERROR_AFTER_ALL_DOWNLOADS, code=2)
    assert sorted(completed_downloads) == sorted(name for name in channel_files if "bash-2.0" not in name)
    project.run(lock_command, ERROR_AFTER_ALL_DOWNLOADS, code=2)
    assert "bash-2.0" in completed_downloads[-1], "without a cooldown the newest comes"
    project.run(f"NETRC=/dev/null {lock_command} --upgrade", "requires credentials", code=2)


def test_client_finds_libraries_of_dependencies_in_brackets(shared, project, conda_mirror):
    """CEP 48 spells a dependency as `name[version="..."]`."""
    library = 'libdb[version=">=2,<3"]'
    dependencies = {"demo": ['python[version=">=3"]', library, 'helper[version="2.*"]'], "helper": ["python"], "libdb": [], "python": []}
    records = {f"{name}-2-0": {"name": name, "version": "2", "build": "0", "build_number": 0, "depends": depends, "subdir": "linux-64"}
               for name, depends in dependencies.items()}
    for folder, packages in (("linux-64", records), ("noarch", {})):
        conda_mirror.files[f"{folder}/repodata.json"] = json.dumps({"info": {"subdir": folder}, "v3": {"conda": packages}}).encode()
    version = re.search(r'SolverWheel\(\s*"(.*?)"', next(CHECKOUT.glob("src/main/java/**/RattlerCondaClient.java")).read_text())[1]
    rattler = shared.create_once("py-rattler", f"python3 -m pip install -q --target . py-rattler=={version}")
    tasks = [("libraries", ["demo"]), ("solve", [library])]
    answers = project.at(CHANNEL=f"{conda_mirror.root}/").run(
        ["python3", CHECKOUT / "src/main/resources/org/asaman/engine/toolchain/client.py", rattler, "linux-64"],
        input="".join(json.dumps({"task": task, "items": items}) + "\n" for task, items in tasks),
    )
    libraries, solution = (json.loads(answer)["lines"] for answer in answers.splitlines())
    assert libraries == [library, 'python[version=">=3"]']
    assert [line.split()[0] for line in solution] == ["linux-64/libdb-2-0.conda"]


@pytest.mark.parametrize("dependency", ["db 2 0", 'db[version="2"]'])
def test_repair_finds_licence_in_package_that_a_library_depends_on(project, dependency):
    project.write({"info/db/licenses/COPYING": "", "info/libdb/index.json": ""})
    packages = {"db": {"version": "2"}, "libdb": {"version": "2", "depends": [dependency]}}
    # The script imports auditwheel and runs only inside a build's root, so this test takes one function from it.
    script = (CHECKOUT / "src/main/resources/org/asaman/engine/repair/shipping.py").read_text()
    names = {"Path": Path, "INFO": project / "info", "PREFIX": project.path, "about": packages.get, "files_in": lambda folder: folder.glob("*")}
    exec(re.search(r"(?ms)^def licence_texts.*?\n\n\n", script)[0], names)
    assert list(names["licence_texts"]("libdb")) == [Path("COPYING")]


def test_sync_prefetches_compiler_for_c_sdist_while_python_is_still_downloading(project, conda_mirror):
    channel_files, compiler_requested = make_conda_channel_files(BASE_PACKAGES | COMPILER_PACKAGES), threading.Event()

    def delay_python_download_until_compiler_is_requested(request):
        if request.name.startswith("gxx_impl"):
            compiler_requested.set()
        if request.path[1:] not in channel_files or (request.name.startswith("python-3") and not compiler_requested.wait(90)):
            return request.send(status=404)
        return request.send(channel_files[request.path[1:]])

    conda_mirror.answer = delay_python_download_until_compiler_is_requested
    project.write({"requirements.txt": "--find-links links\nmarkupsafe==99\n"})
    project.at("links").write(make_sdist("markupsafe", "99", {"fast.c": "", "setup.py": ""}))
    project.run(f"asaman sync --no-hash --no-install --python 3.12 --toolchain-mirror {conda_mirror.root}/", ERROR_AFTER_ALL_DOWNLOADS, code=2)


def test_sync_prefetches_only_needed_packages_during_python_download(project, conda_mirror):
    """asaman must not prefetch an sdist that has no hash on the index. The cache looks up files by hash, so the download would be wasted."""
    channel_files, tool_requested = make_conda_channel_files(), threading.Event()
    sync_command = f"asaman sync --no-hash --no-install --python 3.12 --toolchain-mirror {conda_mirror.root}/"
    build_requirements = ["for-windows; sys_platform == 'win32'", f"private @ {conda_mirror.root}/private-1-py3-none-any.whl", "public"]
    for name in ("unhashed", "hashed"):
        conda_mirror.publish(
            make_sdist(name, "1", {"pyproject.toml": f'[build-system]\nrequires = {json.dumps(build_requirements)}\nbuild-backend = "public"\n'})
        )
    conda_mirror.projects["unhashed"]["unhashed-1.tar.gz"]["hashes"] = {}

    def delay_python_download_until_build_dependency_is_requested(request):
        if request.name == "public":
            tool_requested.set()
        if request.name.startswith("python-3"):
            tool_requested.wait(90)

    # asaman needs the library py-rattler to install conda packages. This preliminary sync caches it, because the mock index lacks it.
    # The sync then fails as expected, because the mock conda channel does not serve Python yet.
    conda_mirror.files |= {path: content for path, content in channel_files.items() if "/python-3" not in path}
    project.at("empty").write({"requirements.txt": ""})
    project.at("empty").run(sync_command, MISSING_FILE_ERROR, code=1)
    conda_mirror.files |= channel_files
    conda_mirror.answer = delay_python_download_until_build_dependency_is_requested
    project.write({"requirements.txt": "unhashed==1\nhashed==1\n"})
    project.env |= {"PIP_INDEX_URL": conda_mirror.url, "UV_DEFAULT_INDEX": conda_mirror.url, "PIP_FIND_LINKS": None}
    project.run(sync_command, ERROR_AFTER_ALL_DOWNLOADS, code=2)
    assert {path for path in conda_mirror.request_counts if path.startswith(("/simple/", "/files/"))} == {
        "/simple/unhashed/", "/simple/hashed/", "/files/hashed-1.tar.gz", "/simple/public/"}
