"""Tests builds with faulty indexes, full disks, resource limits and a corrupted cache.

A run must produce correct wheels or a clear error, and never a wrong wheel or a partial file.
Once the fault is gone, the next run must produce all wheels.
"""

import random
import re
import socket
import struct
from pathlib import Path

import pytest
from harness import packages, seed
from harness.checkouts import find_built_program
from harness.index import JSON_PAGE

pytestmark = pytest.mark.empty_cache
BUILD = 'build "$REQUIREMENTS" -o wheels --cache-dir store'
DENY_FEATURE = 'python3 "$CHECKOUT/src/test/python/deny.py"'


@pytest.fixture(scope="module")
def workspace(workspace):
    return workspace.write({"idna.txt": packages.example_pins("idna")}).at(REQUIREMENTS=workspace / "idna.txt")


@pytest.fixture(scope="module")
def reference_build(workspace):
    """Returns the directory of a build that ran without faults."""
    directory = workspace.at("clean")
    directory.run(f"asaman {BUILD}")
    assert len(packages.built_wheel_hashes(directory)) == 1
    return directory


def build_and_assert_no_bad_output(directory, reference_build, program="asaman", code=0):
    """Runs `asaman build` and returns its output.

    Whether the build succeeds or fails, it must print no stack trace and leave no wrong wheel or partial file.
    """
    output = directory.run(f"{program} {BUILD}", code=code)
    wheel_hashes = packages.built_wheel_hashes(directory)
    if output.code == 0:
        assert wheel_hashes == packages.built_wheel_hashes(reference_build)
    else:
        assert wheel_hashes.items() <= packages.built_wheel_hashes(reference_build).items()
        assert re.search(r"(?m)^(error|failed|asaman): ", output)
    assert not re.search(r"\bat org\.|Traceback|this is a bug|\$\{", output)
    assert {file.name.removesuffix(".build.json") for file in directory.path.glob("wheels/*")} == set(wheel_hashes)
    assert not list(filter(Path.is_dir, directory.path.glob("store/tmp/*")))
    return output


def reset_tcp_connection(request):
    request.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    request.close_connection = True
    request.connection.close()


def send_endless_html_page(request):
    request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n")
    while True:
        request.wfile.write(b"<a href='x'>x</a>" * 60_000)


def send_truncated_response(request):
    body = request.server.files.get(f"files/{request.name}") or request.server.render_json_page(request.name)
    request.send(body[: len(body) // 2], JSON_PAGE, Content_Length=len(body))
    request.close_connection = True


def send_response_with_wrong_content(request):
    """Sends index pages with the content type image/png. Answers every file request with the sdist of another package."""
    index = request.server
    request.send(index.render_json_page(request.name) if request.name in index.projects else index.files["files/usual-1.0.tar.gz"], "image/png")


def send_modified_index_page(request, **changes):
    request.send(request.server.render_json_page(request.name, **changes), JSON_PAGE)


@pytest.fixture
def closed_port():
    with socket.socket() as bound_socket:
        bound_socket.bind(("127.0.0.1", 0))
        yield bound_socket.getsockname()[1]


def test_build_retries_transient_index_errors_and_reports_permanent_errors(project, index, closed_port):
    """The mock index picks the fault to inject from the name of the requested package.

    For example, the package `error500pageonce` gets HTTP 500 on the first request for its index page.
    """
    transient_faults = {
        "error500": lambda request: request.send(status=500),
        "error502": lambda request: request.send(b"<html>", "text/html", status=502),
        "error503": lambda request: request.send(status=503),
        "busy429": lambda request: request.send(status=429, Retry_After=1),
        "reset": reset_tcp_connection,
        "cut": send_truncated_response,
    }
    permanent_faults = {
        "forbidden": lambda request: request.send(status=403),
        "circle": lambda request: request.send(status=302, Location=request.path),
        "elsewhere": lambda request: request.send(status=302, Location=(project / "requirements.txt").as_uri()),
        "unpacked": lambda request: request.send(b"x" * 500, JSON_PAGE, Content_Encoding="gzip"),
        "other": send_response_with_wrong_content,
        "empty": lambda request: request.send(b"", JSON_PAGE),
    }
    page_faults = {
        "busy429": transient_faults["busy429"],
        "endless": send_endless_html_page,
        "wronghash": lambda request: send_modified_index_page(request, hashes={"sha256": "0" * 64}),
        "short": lambda request: send_modified_index_page(request, size=7),
        "nowhere": lambda request: send_modified_index_page(request, url=f"http://127.0.0.1:{closed_port}/x.tar.gz"),
        "climbing": lambda request: send_modified_index_page(request, filename=f"../../{request.name}-1.0.tar.gz"),
    }
    failing_once = {f"{name}{where}once": fault for name, fault in transient_faults.items() for where in ("page", "file")}
    failing_always = {f"{name}{where}always": fault for name, fault in permanent_faults.items() for where in ("page", "file")}
    failing_always |= {f"{name}pagealways": fault for name, fault in page_faults.items()}
    names = {"usual", *failing_once, *failing_always}

    def inject_fault_for_requested_package(request):
        name = request.name.removesuffix("-1.0.tar.gz")
        fault = (failing_always if request.earlier_requests else failing_always | failing_once).get(name)
        if fault and ("page" in name) == request.path.startswith("/simple/"):
            fault(request)
            return True

    project.write({"requirements.txt": f"--index-url {index.url}\n" + index.publish(packages.tiny(*sorted(names)))})
    project.env["REQUIREMENTS"] = project / "requirements.txt"
    reference_build = project.at("clean")
    reference_build.run(f"asaman {BUILD}")
    assert len(packages.built_wheel_hashes(reference_build)) == len(names)

    index.request_counts.clear()
    index.answer = inject_fault_for_requested_package
    output = build_and_assert_no_bad_output(project, reference_build, code=1)
    built_names = {file.split("-")[0] for file in packages.built_wheel_hashes(project)}
    assert built_names == {"usual", *failing_once}
    assert {name for name in names if re.search(rf"(?m)^error: .*\b{name}\b", output)} == names - built_names

    index.answer = lambda request: False
    build_and_assert_no_bad_output(project, reference_build)


@pytest.fixture
def tmpfs_project(project):
    project.run("mkdir disk; mount -t tmpfs tmpfs disk")
    yield project.at("disk")
    project.run("umount -l disk")


@pytest.mark.root
@pytest.mark.parametrize(("limit", "percent"), [("size", 10), ("size", 60), ("nr_inodes", 50)])
def test_build_recovers_from_full_disk_once_space_is_available(tmpfs_project, reference_build, limit, percent):
    """asaman exits with 1 if the disk fills up while a package builds, and with 2 at any other time, so the test accepts both."""
    required_capacity = int(reference_build.run("du -sB1" if limit == "size" else "find . | wc -l").split()[0])
    tmpfs_project.run(f"mount -o remount,{limit}={required_capacity * percent // 100} {tmpfs_project}")
    assert re.search("(?i)no space left|disk is full", build_and_assert_no_bad_output(tmpfs_project, reference_build, code=(1, 2)))
    tmpfs_project.run(f"mount -o remount,size=2g,nr_inodes=1000000 {tmpfs_project}")
    build_and_assert_no_bad_output(tmpfs_project, reference_build)


@pytest.mark.root
def test_build_reports_read_only_file_system(tmpfs_project, reference_build):
    tmpfs_project.run(f"cp -a {reference_build}/. .; mount -o remount,ro {tmpfs_project}")
    build_and_assert_no_bad_output(tmpfs_project, reference_build, code=2)


@pytest.mark.parametrize(("limit", "code"), [("-n 60", (1, 2)), ("-f 200", 1)], ids=["open-files", "file-size"])
def test_build_reports_error_when_ulimit_is_too_low(project, reference_build, limit, code):
    """asaman exits with 2 if file descriptors run out at startup, and with 1 if they run out later, so the test accepts both."""
    build_and_assert_no_bad_output(project, reference_build, f"ulimit {limit}; asaman", code)


def test_build_failure_caused_by_unavailable_sandbox_is_not_cached(project, reference_build):
    build_and_assert_no_bad_output(project, reference_build, f"{DENY_FEATURE} landlock {DENY_FEATURE} namespaces asaman", code=1)
    build_and_assert_no_bad_output(project, reference_build)


@pytest.mark.faketime
def test_build_succeeds_when_clock_jumps_back_a_week(project, reference_build):
    project.write({"clock": "+2d\n", "earlier": "-5d\n"})
    (project / "rustc").symlink_to("/bin/false")  # A stub replaces rustc, because the real one hangs under libfaketime.
    fake_clock_project = project.at(LD_PRELOAD=next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")), PATH=f"{project}:{project.env['PATH']}",
                       FAKETIME_TIMESTAMP_FILE=project / "clock", FAKETIME_CACHE_DURATION=1, FAKETIME_DONT_FAKE_MONOTONIC=1,
                       FAKETIME_FORCE_MONOTONIC_FIX=0)
    with project.start("until compgen -G 'store/cas/*/*'; do sleep 0.1; done; mv earlier clock"):
        build_and_assert_no_bad_output(fake_clock_project, reference_build)
    assert project.read("clock") == "-5d\n"
    build_and_assert_no_bad_output(project, reference_build)


@pytest.fixture(scope="module")
def uv_binary_in_checkout_copy(workspace):
    """Copies the asaman checkout, and returns the path of uv in that copy. Tests can safely replace this binary."""
    checkout_copy = workspace.at("program")
    program = find_built_program()
    built_files = f".tools/current .tools/{program.folder.name} .tools/{program.uv.parent.name}"
    checkout_copy.run(f'cd "$CHECKOUT"; cp -a --parents asaman pom.xml .mvn src/main src/python tools {built_files} {checkout_copy}')
    # The JVM's startup cache (*.jsa) has a file name that depends on the checkout's path. Rename that file for the new path.
    # Otherwise the launcher would spend time regenerating it.
    print_archive_path = "import sys; from asaman import launcher; print(launcher.get_jvm_class_data_sharing_archive_path(sys.argv[1]), end='')"
    archive = checkout_copy.find_one(".tools/app-*/*.jsa")
    archive.rename(checkout_copy.at("src/python").run(["python3", "-c", print_archive_path, archive.parent]))
    return checkout_copy.find_one(".tools/uv-*/uv")


@pytest.mark.parametrize(("script", "code"), [("exit 3", 1), ("kill -9 $$", 1), (None, 2)], ids=["ends", "killed", "missing"])
def test_build_reports_error_when_uv_is_broken_or_missing(workspace, project, reference_build, uv_binary_in_checkout_copy, script, code):
    """The test builds tomlkit to make asaman run uv. asaman needs uv when build requirements allow a pre-release, as tomlkit's do."""
    uv_binary_in_checkout_copy.unlink(missing_ok=True)
    if script:
        uv_binary_in_checkout_copy.write_text(f"#!/bin/sh\n{script}\n")
        uv_binary_in_checkout_copy.chmod(0o755)
    project.write({"more.txt": packages.example_pins("idna", "tomlkit")})
    build_and_assert_no_bad_output(project.at(REQUIREMENTS="more.txt"), reference_build, workspace / "program/asaman", code)


def corrupt_cache_files(store, count, rng):
    files = sorted([*store.glob("cas/*/*"), *store.glob("ac/*/*")])
    assert files
    for file in rng.sample(files, min(count, len(files))):
        content = bytearray(file.read_bytes())
        file.unlink()
        corruption = rng.choice(("cut", "changed", "deleted"))
        if corruption == "cut":
            content = content[: len(content) // 2]
        elif content:
            content[rng.randrange(len(content))] ^= 1
        if corruption != "deleted":
            file.write_bytes(content)


def test_corrupted_cache_never_yields_wrong_wheel(project, reference_build):
    """The test corrupts random cache files. It accepts both success and failure, because the build does not need every file."""
    rng = random.Random(seed())
    project.run(f"cp -a {reference_build}/store .")
    for _ in range(2):
        corrupt_cache_files(project / "store", 20, rng)
        project.run("rm -rf wheels store/trees")
        build_and_assert_no_bad_output(project, reference_build, code=(0, 1, 2))
    corrupt_cache_files(project / "store", 100, rng)
    project.run("asaman cache --repair --cache-dir store; rm -rf wheels")
    build_and_assert_no_bad_output(project, reference_build)
