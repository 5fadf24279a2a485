"""Faulty indexes, full disks, limits and a damaged cache.

A run gives the right wheels or a line that says what is wrong, never a wrong wheel or half a file. When all is well again, it gives them all.
"""

import random
import re
import socket
import struct
from pathlib import Path

import pytest
from harness import packages, seed
from harness.index import JSON_PAGE

BUILD = 'build "$REQUIREMENTS" -o wheels --cache-dir store'
DENY = 'python3 "$CHECKOUT/src/test/python/deny.py"'


@pytest.fixture(scope="module")
def workspace(workspace):
    return workspace.write({"idna.txt": packages.example_pins("idna")}).at(REQUIREMENTS=workspace / "idna.txt")


@pytest.fixture(scope="module")
def clean(workspace):
    """The folder of a run without faults."""
    place = workspace.at("clean")
    place.run(f"asaman {BUILD}")
    assert len(packages.built_wheel_hashes(place)) == 1
    return place


def build(place, clean, program="asaman", code=0):
    """Asserts what holds after any run."""
    output = place.run(f"{program} {BUILD}", code=code)
    made = packages.built_wheel_hashes(place)
    if output.code == 0:
        assert made == packages.built_wheel_hashes(clean)
    else:
        assert made.items() <= packages.built_wheel_hashes(clean).items()
        assert re.search(r"(?m)^(error|failed|asaman): ", output)
    assert not re.search(r"\bat org\.|Traceback|this is a bug|\$\{", output)
    assert {file.name.removesuffix(".build.json") for file in place.path.glob("wheels/*")} == set(made)
    assert not list(filter(Path.is_dir, place.path.glob("store/tmp/*")))
    return output


def reset(request):
    request.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    request.close_connection = True
    request.connection.close()


def endless(request):
    request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n")
    while True:
        request.wfile.write(b"<a href='x'>x</a>" * 60_000)


def cut(request):
    whole = request.server.files.get(f"files/{request.name}") or request.server.page(request.name)
    request.send(whole[: len(whole) // 2], JSON_PAGE, Content_Length=len(whole))
    request.close_connection = True


def other(request):
    """A page of the wrong type, or the file of another project."""
    index = request.server
    request.send(index.page(request.name) if request.name in index.projects else index.files["files/usual-1.0.tar.gz"], "image/png")


def changed_page(request, **changes):
    request.send(request.server.page(request.name, **changes), JSON_PAGE)


@pytest.fixture
def closed_port():
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held.getsockname()[1]


@pytest.mark.heavy
def test_a_passing_fault_of_the_index_is_tried_again_and_a_lasting_one_is_told(project, index, closed_port):
    """In one run, each project meets the fault in its name: on its page or its file, once or always."""
    passing = {
        "error500": lambda request: request.send(status=500),
        "error502": lambda request: request.send(b"<html>", "text/html", status=502),
        "error503": lambda request: request.send(status=503),
        "busy429": lambda request: request.send(status=429, Retry_After=1),
        "reset": reset,
        "cut": cut,
    }
    lasting = {
        "forbidden": lambda request: request.send(status=403),
        "circle": lambda request: request.send(status=302, Location=request.path),
        "elsewhere": lambda request: request.send(status=302, Location=(project / "requirements.txt").as_uri()),
        "unpacked": lambda request: request.send(b"x" * 500, JSON_PAGE, Content_Encoding="gzip"),
        "other": other,
        "empty": lambda request: request.send(b"", JSON_PAGE),
    }
    of_pages = {
        "busy429": passing["busy429"],
        "endless": endless,
        "wronghash": lambda request: changed_page(request, hashes={"sha256": "0" * 64}),
        "short": lambda request: changed_page(request, size=7),
        "nowhere": lambda request: changed_page(request, url=f"http://127.0.0.1:{closed_port}/x.tar.gz"),
        "climbing": lambda request: changed_page(request, filename=f"../../{request.name}-1.0.tar.gz"),
    }
    once = {f"{name}{where}once": fault for name, fault in passing.items() for where in ("page", "file")}
    always = {f"{name}{where}always": fault for name, fault in lasting.items() for where in ("page", "file")}
    always |= {f"{name}pagealways": fault for name, fault in of_pages.items()}
    names = {"usual", *once, *always}

    def fail(request):
        name = request.name.removesuffix("-1.0.tar.gz")
        fault = (always if request.earlier_requests else always | once).get(name)
        if fault and ("page" in name) == request.path.startswith("/simple/"):
            fault(request)
            return True

    project.write({"requirements.txt": f"--index-url {index.url}\n" + index.publish(packages.tiny(*sorted(names)))})
    project.env["REQUIREMENTS"] = project / "requirements.txt"
    clean = project.at("clean")
    clean.run(f"asaman {BUILD}")
    assert len(packages.built_wheel_hashes(clean)) == len(names)

    index.request_counts.clear()
    index.answer = fail
    output = build(project, clean, code=1)
    made = {file.split("-")[0] for file in packages.built_wheel_hashes(project)}
    assert made == {"usual", *once}
    assert {name for name in names if re.search(rf"(?m)^error: .*\b{name}\b", output)} == names - made

    index.answer = lambda request: False
    build(project, clean)


@pytest.fixture
def disk(project):
    project.run("mkdir disk; mount -t tmpfs tmpfs disk")
    yield project.at("disk")
    project.run("umount -l disk")


@pytest.mark.heavy
@pytest.mark.root
@pytest.mark.parametrize(("limit", "percent"), [("size", 10), ("size", 60), ("nr_inodes", 50)])
def test_a_full_disk_is_told_and_the_next_run_with_room_succeeds(disk, clean, limit, percent):
    """The disk may fill up during the build of a package (1), or outside it (2)."""
    needed = int(clean.run("du -sB1" if limit == "size" else "find . | wc -l").split()[0])
    disk.run(f"mount -o remount,{limit}={needed * percent // 100} {disk}")
    assert re.search("(?i)no space left|disk is full", build(disk, clean, code=(1, 2)))
    disk.run(f"mount -o remount,size=2g,nr_inodes=1000000 {disk}")
    build(disk, clean)


@pytest.mark.root
def test_a_disk_that_became_read_only_is_told(disk, clean):
    disk.run(f"cp -a {clean}/. .; mount -o remount,ro {disk}")
    build(disk, clean, code=2)


@pytest.mark.parametrize(("limit", "code"), [("-n 60", (1, 2)), ("-f 200", 1)], ids=["open-files", "file-size"])
def test_a_low_limit_is_told(project, clean, limit, code):
    """Open files may run out at the start (2), or during the build (1)."""
    build(project, clean, f"ulimit {limit}; asaman", code)


def test_the_lack_of_a_sandbox_is_told_and_not_remembered(project, clean):
    build(project, clean, f"{DENY} landlock {DENY} namespaces asaman", code=1)
    build(project, clean)


@pytest.mark.faketime
def test_the_clock_may_step_back_a_week_during_a_run(project, clean):
    project.write({"clock": "+2d\n", "earlier": "-5d\n"})
    (project / "rustc").symlink_to("/bin/false")  # the real one hangs with libfaketime
    faked = project.at(LD_PRELOAD=next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")), PATH=f"{project}:{project.env['PATH']}",
                       FAKETIME_TIMESTAMP_FILE=project / "clock", FAKETIME_CACHE_DURATION=1, FAKETIME_DONT_FAKE_MONOTONIC=1,
                       FAKETIME_FORCE_MONOTONIC_FIX=0)
    with project.start("until compgen -G 'store/cas/*/*'; do sleep 0.1; done; mv earlier clock"):
        build(faked, clean)
    assert project.read("clock") == "-5d\n"
    build(project, clean)


@pytest.fixture(scope="module")
def own_uv(workspace):
    """The uv of a copy of the program."""
    copy = workspace.at("program")
    copy.run(f"""cd "$CHECKOUT"
        cp -a --parents asaman pom.xml .mvn src/main src/python tools .tools/current $(sed -n '1,2s|^|.tools/|p' .tools/current) {copy}""")
    # A class archive is named after its folder. Without one, a start that misses uv would first take long to make it.
    name = "import sys; from asaman import launcher; print(launcher.class_archive(sys.argv[1]), end='')"
    archive = copy.find_one(".tools/app-*/*.jsa")
    archive.rename(copy.at("src/python").run(["python3", "-c", name, archive.parent]))
    return copy.find_one(".tools/uv-*/uv")


@pytest.mark.parametrize(("script", "code"), [("exit 3", 1), ("kill -9 $$", 1), (None, 2)], ids=["ends", "killed", "missing"])
def test_a_broken_uv_is_told(workspace, project, clean, own_uv, script, code):
    """tomlkit permits a pre-release of its backend, so uv must resolve that."""
    own_uv.unlink(missing_ok=True)
    if script:
        own_uv.write_text(f"#!/bin/sh\n{script}\n")
        own_uv.chmod(0o755)
    project.write({"more.txt": packages.example_pins("idna", "tomlkit")})
    build(project.at(REQUIREMENTS="more.txt"), clean, workspace / "program/asaman", code)


def damage(store, count, chance):
    files = sorted([*store.glob("cas/*/*"), *store.glob("ac/*/*")])
    assert files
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


@pytest.mark.heavy
def test_a_damaged_cache_gives_no_wrong_wheel_and_can_be_repaired(project, clean):
    """Chance decides whether a run needs a damaged file, and so its exit code."""
    print(f"E2E_SEED={seed()}")
    chance = random.Random(seed())
    project.run(f"cp -a {clean}/store .")
    for _ in range(2):
        damage(project / "store", 20, chance)
        project.run("rm -rf wheels store/trees")
        build(project, clean, code=(0, 1, 2))
    damage(project / "store", 100, chance)
    project.run("asaman cache --repair --cache-dir store; rm -rf wheels")
    build(project, clean)
