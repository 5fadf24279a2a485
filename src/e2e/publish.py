#!/usr/bin/env python3
"""Releases a project with each build backend, uploads it with twine to pypiserver, and verifies it as a user.

Usage: publish.py [PROGRAM]
"""

import contextlib
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import zipfile

from maintainer import BACKENDS, CHECKOUT, COMMIT_TIME, asaman, begin, commit, contents, members, project, run, say, uv_build

# The setuptools-scm of this date writes another version file than later ones, and no wheel names its version.
OLD_TOOLS = "2025-04-01T00:00:00Z"


@contextlib.contextmanager
def index(scratch, tools):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    (scratch / "index").mkdir()
    words = f"-m pypiserver run -i 127.0.0.1 -p {port} -a . -P . --disable-fallback index".split()
    with subprocess.Popen([sys.executable, *words], cwd=scratch, env=tools, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            while server.poll() is None:
                with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
                    break
                time.sleep(0.1)
            yield f"http://127.0.0.1:{port}/"
        finally:
            server.kill()


def release(scratch, kind):
    name = f"asaman_sample_{kind}"
    folder = project(scratch / name, kind, name)
    if kind == "scm":
        commit(folder, "v1.2")
        asaman(folder, "lock", ".", "--exclude-newer", OLD_TOOLS)
    commit(folder, "v1.3", OLD_TOOLS if kind == "hatch" else COMMIT_TIME)
    said = asaman(folder, "build", ".", "--release")
    say("untracked" not in said and "uncommitted" not in said and "today" not in said, f"{kind}: a clean commit gets no warning", said)
    date = json.loads(next(folder.glob("dist/.records/*.json")).read_text())["run"]["as-of"]
    say(date == (OLD_TOOLS if kind in ("scm", "hatch") else COMMIT_TIME), f"{kind}: the commit decides the build tools, not the day", date)
    clone = scratch / f"clone of {kind}"
    run(scratch, "git", "clone", "-q", "--depth=1", folder.as_uri(), clone, umask=0o077)
    asaman(clone, "build", "--release", "--cache-dir", scratch / "other cache", env=dict(os.environ, TZ="Asia/Tokyo"), umask=0o077)
    say(len(contents(folder / "dist")) == 2 and contents(folder / "dist") == contents(clone / "dist"), f"{kind}: another clone gives the same bytes")
    shutil.rmtree(clone / "dist")
    # Without --force-pep517, uv uses its built-in uv_build, whatever the date.
    uv_build(clone, "--force-pep517", "--exclude-newer", date)
    say(
        members(folder / "dist") == members(clone / "dist"),
        f"{kind}: uv build gives the same version and files",
        (members(folder / "dist"), members(clone / "dist")),
    )
    return folder


def canonicalized(scratch):
    folder = project(scratch / "asaman_sample_rewritten", "setuptools", "asaman_sample_rewritten")
    commit(folder, "v1.3")
    uv_build(folder)
    asaman(folder, "canonicalize", *folder.glob("dist/*.whl"))
    return folder


def verify(scratch, *words, code=0):
    said = asaman(scratch, "verify", *words, "--json", "report.json", code=code)
    return said, json.loads((scratch / "report.json").read_text())["wheels"]


def before_upload(scratch, folders):
    said, wheels = verify(scratch, *(folder / "dist" for folder in folders), "--repository")
    say(
        [wheel["result"] for wheel in wheels] == ["match"] * len(folders) and "not published yet" in said,
        "verify dist/ checks a release before its upload",
        said,
    )
    said, wheels = verify(scratch, *(folder / "dist" for folder in folders), "--repository", "--quick")
    say([wheel["repository"]["result"] for wheel in wheels] == ["verified"] * len(folders), "so does --quick", said)
    shutil.copytree(folders[0] / "dist", scratch / "downloads")
    say(verify(scratch, "downloads", code=1)[1][0]["result"] == "unknown", "a downloaded sdist does not vouch for its wheel")
    shutil.copytree(folders[0] / "dist", scratch / "dist")
    with zipfile.ZipFile(next(scratch.glob("dist/*.whl")), "a") as wheel:
        wheel.writestr("extra.py", "print()\n")
    for depth in ([], ["--quick"]):
        say("extra.py" in verify(scratch, "dist/", *depth, code=1)[0], f"verify dist/ {depth} finds a file that the sdist lacks")


def main(scratch):
    run(CHECKOUT, "tools/install-pinned.sh", "src/e2e/publishing.txt", scratch / "tools")
    tools = dict(os.environ, PYTHONPATH=str(scratch / "tools"), TWINE_USERNAME="test", TWINE_PASSWORD="test")
    folders = [*(release(scratch, kind) for kind in BACKENDS), canonicalized(scratch)]
    (scratch / "asaman.toml").write_text('[verify]\nrepository-hosts = ["code.example"]\n')
    before_upload(scratch, folders)
    files = [file for folder in folders for file in folder.glob("dist/[!.]*")]
    say(run(scratch, sys.executable, "-m", "twine", "check", "--strict", *files, env=tools).count("PASSED") == len(files), "twine check passes")
    with index(scratch, tools) as url:
        run(scratch, sys.executable, "-m", "twine", "upload", "--repository-url", url, *files, env=tools)
        there = ("--extra-index-url", url + "simple")
        said, wheels = verify(
            scratch, *(f"{folder.name}==1.3" for folder in folders), *there, "--repository", "--recipes", "recipes", "--cache-dir", "user"
        )
        say(len(wheels) == len(folders), "every release has a result", said)
        for wheel in wheels:
            found = wheel["result"], wheel["tries"], wheel["times-copied"], wheel["repository"]["result"]
            say(found == ("match", 1, False, "verified"), f"{wheel['name']} matches at the first try, and comes from its commit", found)
        say(verify(scratch, min(scratch.glob("recipes/*")), *there)[1][0]["result"] == "match", "a recipe repeats that")
        say("not the published file" in verify(scratch, "dist", *there, code=1)[0], "after the upload, the index decides")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="asaman-publish-") as temporary:
        main(begin(temporary))
