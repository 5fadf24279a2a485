#!/usr/bin/env python3
"""Whatever goes wrong around a run: it gives the right wheels or a line that says what is wrong, never a wrong wheel or half a
file. The next run, when all is well again, gives them all.

Usage: faults.py [SEED]
"""

import contextlib
import hashlib
import os
import pathlib
import random
import re
import shutil
import struct
import socket
import subprocess
import sys
import tempfile
import time

import channel
import index

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
DENY = CHECKOUT / "src/test/python/deny.py"
PROJECTS = ("idna",)


def report(good, name, said=""):
    print(f"{'ok' if good else 'not ok'} faults: {name}", flush=True)
    if not good:
        print("".join(f"  | {line}\n" for line in said.splitlines()[-30:]))


def run(folder, requirements, before="", environment=(), program=CHECKOUT / "asaman"):
    """Builds the requirements into folder/wheels. What it says, and how it ended."""
    words = [program, "build", requirements, "-o", folder / "wheels", "--cache-dir", folder / "store"]
    line = before + ' exec "$@"' if before else 'exec "$@"'
    ended = subprocess.run(["sh", "-c", line, "sh", *map(str, words)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                           stderr=subprocess.STDOUT, text=True, env=dict(os.environ, **dict(environment)))
    return ended.returncode, ended.stdout


def wheels(folder):
    return {wheel.name: hashlib.sha256(wheel.read_bytes()).hexdigest() for wheel in (folder / "wheels").glob("*.whl")}


def tidy(folder, code, said, expected):
    """What holds after any run: why it is not as it should be, or nothing."""
    made = wheels(folder)
    files = [file.name for file in (folder / "wheels").glob("*")]
    if not made.items() <= expected.items():
        return "a wheel is wrong"
    if code == 0 and made != expected:
        return "it says that all is well, but wheels are missing"
    if code and not re.search(r"^(error|failed|asaman): ", said, re.MULTILINE):
        return "it does not say what is wrong"
    if re.search(r"\bat org\.|Traceback|this is a bug|\$\{", said):
        return "a stack trace or a bug"
    if any(name.startswith(".") for name in files) or any(name.removesuffix(".build.json") not in made for name in files):
        return f"something is left: {files}"
    if any(path.is_dir() for path in (folder / "store/tmp").glob("*")):
        return "a temporary folder is left"
    return ""


def check(name, folder, ended, expected, failing=None):
    wrong = tidy(folder, *ended, expected)
    if not wrong and failing is not None and failing != (ended[0] != 0):
        wrong = f"it ended with {ended[0]}"
    report(not wrong, name + (f": {wrong}" if wrong else ""), ended[1])


# --- the index ---------------------------------------------------------------------------------------------------------------

def reset(handler):
    handler.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    handler.close_connection = True
    handler.connection.close()


def endless(handler):
    handler.send_response(200)
    handler.send_header("Content-Type", "text/html")
    handler.end_headers()
    with contextlib.suppress(OSError):
        while True:
            handler.wfile.write(b"<a href='x'>x</a>" * 60_000)
    handler.close_connection = True


def cut(handler, kind, name):
    whole = index.page(name) if kind == "simple" else index.sdist(name.removesuffix("-1.0.tar.gz"))
    handler.send(whole[: len(whole) // 2], "application/vnd.pypi.simple.v1+json", length=len(whole))
    handler.close_connection = True


# asaman tries again after the faults in PASSING, and reports the others.
PASSING = {
    "error500": lambda h, *_: h.send(b"", status=500),
    "error502": lambda h, *_: h.send(b"<html>", "text/html", status=502),
    "error503": lambda h, *_: h.send(b"", status=503),
    "busy429": lambda h, *_: h.send(b"", status=429, Retry_After="1"),
    "reset": lambda h, *_: reset(h),
    "cut": cut,
}
LASTING = {
    "forbidden": lambda h, *_: h.send(b"", status=403),
    "circle": lambda h, *_: h.send(b"", status=302, Location=h.path),
    "elsewhere": lambda h, *_: h.send(b"", status=302, Location="file:///etc/passwd"),
    "unpacked": lambda h, *_: h.send(b"x" * 500, "application/vnd.pypi.simple.v1+json", Content_Encoding="gzip"),
    "other": lambda h, kind, name: h.send(index.page(name) if kind == "simple" else index.sdist("another"), "image/png"),
    "empty": lambda h, *_: h.send(b"", "application/vnd.pypi.simple.v1+json"),
}
PAGES = {
    "endless": lambda h, *_: endless(h),
    "wronghash": lambda h, kind, name: h.send(index.page(name, hashes={"sha256": "0" * 64}), "application/vnd.pypi.simple.v1+json"),
    "short": lambda h, kind, name: h.send(index.page(name, size=7), "application/vnd.pypi.simple.v1+json"),
    "nowhere": lambda h, kind, name: h.send(index.page(name, url="http://127.0.0.1:9/x.tar.gz"), "application/vnd.pypi.simple.v1+json"),
    "climbing": lambda h, kind, name: h.send(index.page(name, filename="../../" + name + "-1.0.tar.gz"), "application/vnd.pypi.simple.v1+json"),
}


def faults_of_an_index(scratch):
    """One run, in which each project meets another fault."""
    names = {f"{fault}{where}once": (PASSING[fault], where, 1) for fault in PASSING for where in ("page", "file")}
    names |= {f"{fault}{where}always": (LASTING[fault], where, 99) for fault in LASTING for where in ("page", "file")}
    names |= {f"{fault}pagealways": (PAGES[fault], "page", 99) for fault in PAGES}
    names |= {"busy429pagealways": (PASSING["busy429"], "page", 99), "usual": (None, "", 0)}
    well = []

    def fail(handler, kind, name, times):
        fault, where, most = names[name.removesuffix("-1.0.tar.gz")]
        if well or not fault or times >= most or (kind == "simple") != (where == "page"):
            return False
        fault(handler, kind, name)
        return True

    served = index.Index(fail)
    folder = scratch / "index"
    folder.mkdir()
    requirements = folder / "requirements.txt"
    requirements.write_text(f"--index-url {served.url}\n" + index.requirements(sorted(names)))
    began = time.monotonic()
    code, said = run(folder, requirements)
    seconds = time.monotonic() - began
    made = {name.split("-")[0] for name in wheels(folder)}
    wanted = {name for name in names if name.endswith("once") or name == "usual"}
    report(wanted <= made, f"what passes is tried again: {len(wanted & made)} of {len(wanted)} ({seconds:.0f} s)", said)
    told = {name for name in names if re.search(rf"^error: .*\b{name}\b", said, re.MULTILINE)}
    report(code == 1 and told == names.keys() - made, f"what lasts is told: {len(told)}", said)
    well.append(True)
    ended = run(folder, requirements)
    expected = wheels(folder)
    report(len(expected) == len(names), "the next run has them all", ended[1])
    other = scratch / "index2"
    other.mkdir()
    run(other, requirements)
    report(wheels(other) == expected, "and they are those of a run without faults")
    check("nothing else is left", folder, ended, expected, failing=False)


# --- the machine -------------------------------------------------------------------------------------------------------------

@contextlib.contextmanager
def disk(folder, options):
    """A file system of its own, in memory."""
    folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", options, "tmpfs", folder], check=True)
    try:
        yield folder
    finally:
        subprocess.run(["umount", "-l", folder], check=True)


def full_disks(scratch, requirements, expected):
    taken = int(subprocess.check_output(["du", "-sk", scratch / "clean"]).split()[0])
    files = sum(1 for _ in (scratch / "clean").rglob("*"))
    some = [(f"{share}% of the bytes it takes", f"size={taken * share // 100}k") for share in (10, 60)]
    for number, (what, little) in enumerate([*some, ("half of the files it takes", f"nr_inodes={files // 2}")]):
        with disk(scratch / f"disk{number}", little) as folder:
            check(f"a disk with {what}", folder, run(folder, requirements), expected, failing=True)
            subprocess.run(["mount", "-o", "remount,size=2g,nr_inodes=1000000", folder], check=True)
            check("when there is room, the next run succeeds", folder, run(folder, requirements), expected, failing=False)
            subprocess.run(["mount", "-o", "remount,ro", folder], check=True)
            if not number:
                check("a disk that became read-only", folder, run(folder, requirements), expected, failing=True)


def main(seed=None):
    seed = int(seed) if seed else time.time_ns() % 1_000_000
    chance = random.Random(seed)
    print(f"faults: seed {seed}")
    text = (CHECKOUT / "examples/requirements.txt").read_text()
    subprocess.run([CHECKOUT / "asaman", "--version"], check=True, stdout=subprocess.DEVNULL)
    with tempfile.TemporaryDirectory(prefix="asaman-faults.") as scratch:
        scratch = pathlib.Path(scratch)
        requirements = scratch / "requirements.txt"
        requirements.write_text("".join(re.search(rf"^{p}==.*\n.*\n", text, re.MULTILINE).group() for p in PROJECTS))
        clean = scratch / "clean"
        clean.mkdir()
        ended = run(clean, requirements)
        expected = wheels(clean)
        report(len(expected) == len(PROJECTS), "a run without faults", ended[1])

        faults_of_an_index(scratch)
        channel.check(CHECKOUT / "asaman", scratch / "channel", report)
        full_disks(scratch, requirements, expected)
        limits(scratch, requirements, expected)
        clocks(scratch, requirements, expected)
        tools(scratch, requirements, expected)
        damage(clean, requirements, expected, chance)


def fresh(scratch, name):
    folder = scratch / re.sub(r"\W+", "-", name)
    folder.mkdir()
    return folder


def limits(scratch, requirements, expected):
    for what, limit, fails in (
        ("60 open files", "ulimit -n 60;", True),
        ("files of 200 kB", "ulimit -f 400;", True),
        ("no sandbox", f'''set -- python3 {DENY} landlock python3 {DENY} namespaces "$@";''', True),
    ):
        folder = fresh(scratch, what)
        check(what, folder, run(folder, requirements, limit), expected, fails)
    check("the next run succeeds", folder, run(folder, requirements), expected, failing=False)


def clocks(scratch, requirements, expected):
    library = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))
    folder = fresh(scratch, "clock")
    steps = folder / "clock.txt"
    steps.write_text("+2d\n")
    (folder / "rustc").symlink_to("/bin/false")  # the real one hangs with that library
    fake = {"LD_PRELOAD": library, "FAKETIME_TIMESTAMP_FILE": steps, "FAKETIME_CACHE_DURATION": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0", "PATH": f"{folder}:{os.environ['PATH']}"}
    before = f"(sleep 3; echo -5d > {steps}) &"
    check("a clock that steps back a week during a run", folder, run(folder, requirements, before, fake.items()), expected, failing=False)
    check("the next run, on time, succeeds", folder, run(folder, requirements), expected, failing=False)


def tools(scratch, requirements, expected):
    """A copy of the program whose uv does not do its work."""
    copy = scratch / "program"
    copy.mkdir()
    # tomlkit permits a pre-release of its backend, so uv must resolve that.
    more = re.search(r"^tomlkit==.*\n.*\n", (CHECKOUT / "examples/requirements.txt").read_text(), re.MULTILINE).group()
    (scratch / "with-uv.txt").write_text(requirements.read_text() + more)
    requirements = scratch / "with-uv.txt"
    needed = [CHECKOUT / name for name in ("asaman", "pom.xml", ".mvn", "src", "tools", ".tools")]
    subprocess.run(["cp", "-a", *needed, copy], check=True)
    for what, script in (("uv that ends at once", "exit 3"), ("uv that is killed", 'kill -9 "$$"'), ("uv that is not there", None)):
        folder = fresh(scratch, what)
        for uv in copy.glob(".tools/uv-*/uv"):
            uv.unlink()
            if script:
                uv.write_text(f"#!/bin/sh\n{script}\n")
                uv.chmod(0o755)
        ended = run(folder, requirements, program=copy / "asaman")
        check(what, folder, ended, expected, failing=True)


def damage(folder, requirements, expected, chance):
    """Files of the store are cut off, changed and deleted; one at a time, and then many at once."""
    def harm(count):
        files = [file for part in ("cas", "ac") for file in (folder / "store" / part).glob("*/*")]
        for file in chance.sample(files, min(count, len(files))):
            content = bytearray(file.read_bytes())
            file.unlink()
            how = chance.choice(("cut", "changed", "deleted"))
            if how == "cut":
                content = content[: len(content) // 2]
            elif content:
                content[chance.randrange(len(content))] ^= 1
            if how != "deleted":
                file.write_bytes(content)

    for _ in range(2):
        harm(20)
        shutil.rmtree(folder / "wheels")
        shutil.rmtree(folder / "store/trees")
        first = run(folder, requirements)
        check("a store with 20 damaged files", folder, first, expected)
    harm(100)
    subprocess.run([CHECKOUT / "asaman", "cache", "--repair", "--cache-dir", folder / "store"], check=True, stdout=subprocess.DEVNULL)
    shutil.rmtree(folder / "wheels")
    check("a store that was repaired", folder, run(folder, requirements), expected, failing=False)


if __name__ == "__main__":
    main(*sys.argv[1:])
