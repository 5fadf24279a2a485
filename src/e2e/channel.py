"""A conda channel with faults, for faults.py. Its packages are empty, so a run ends when it looks for their shell."""

import base64
import hashlib
import io
import json
import os
import subprocess
import tarfile
import time

import index

VERSIONS = {"python": "3.12.1", "python_abi": "3.12", "sysroot_linux-64": "2.28",
            **dict.fromkeys(["bash", "coreutils", "findutils", "grep", "libfaketime", "sed", "tar"], "1.0")}
LOGIN = "Basic " + base64.b64encode(b"user:secret").decode()
ARRIVED = "has no program sh"


def files():
    found, records = {}, {}
    for name, version, days in [*((*one, 900) for one in VERSIONS.items()), ("bash", "2.0", 0)]:
        packed, file = io.BytesIO(), f"{name}-{version}-0_cp312.tar.bz2"
        with tarfile.open(fileobj=packed, mode="w:bz2") as archive:
            archive.addfile(tarfile.TarInfo(f"share/{file}"))
        content = found[f"linux-64/{file}"] = packed.getvalue()
        records[file] = {"name": name, "version": version, "build": "0_cp312", "build_number": 0, "depends": [], "subdir": "linux-64",
                         "size": len(content), "sha256": hashlib.sha256(content).hexdigest(), "timestamp": int(time.time() - days * 86400) * 1000}
    for folder, packages in (("linux-64", records), ("noarch", {})):
        found[f"{folder}/repodata.json"] = json.dumps({"info": {"subdir": folder}, "packages": packages}).encode()
    return found


def check(asaman, folder, report):
    """The mirror wants a login, has no shards, forbids what it lacks, and fails the first request for most files."""
    offered, sent = files(), []

    def answer(handler, kind, name, times):
        body, package = offered.get(f"{kind}/{name}"), name.split("-")[0]
        if handler.headers["Authorization"] != LOGIN:
            handler.send(b"", status=401)
        elif body is None:
            handler.send(b"", status=403)
        elif package == "sed" and times < 2:
            handler.send(b"", status=404 if times else 503, Retry_After="2")
        elif handler.headers["If-None-Match"]:
            handler.send(b"", status=304)
        elif not times and package == "grep":
            handler.send(b"", status=429, Retry_After="1")
        elif not times:
            handler.send(body[:20], length=len(body))
            handler.close_connection = package != "tar"  # that one stalls
        else:
            sent.append(f"{kind}/{name}")
            handler.send(body, ETag='"1"')
        return True

    mirror = index.Index(answer).url.removesuffix("simple/")
    folder.mkdir()
    (folder / "requirements.txt").touch()
    (folder / "netrc").write_text("machine 127.0.0.1 login user password secret\n")

    def lock(*options, **variables):
        words = [asaman, "lock", "--hermetic", "--python", "3.12", "--cache-dir", "cache", "--toolchain-mirror", mirror, *options]
        ended = subprocess.run(words, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600,
                               env={**os.environ, "NETRC": str(folder / "netrc"), "PIP_TIMEOUT": "5", "PIP_DEFAULT_TIMEOUT": "5", **variables})
        return ended.returncode, ended.stdout

    code, said = lock("--exclude-newer", "7 days")
    report(code == 1 and "sed-1.0" in said and "is missing" in said, "a package that the channel lacks is named", said)
    _, said = lock("--upgrade", UV_EXCLUDE_NEWER="3 days")
    report(ARRIVED in said, "the channel gets its login, and another try after a cut, a stall or a pause", said)
    report(sorted(sent) == sorted(name for name in offered if "bash-2.0" not in name), "each file comes once, and none that is too new", str(sent))
    _, said = lock()
    report("bash-2.0" in sent[-1], "without a cooldown the newest comes", said)
    code, said = lock("--upgrade", NETRC=os.devnull)
    report(code == 2 and "needs a login" in said, "a mirror without its login ends the run", said)
