"""Tests that a pinned toolchain builds identical wheels from a lock, a bundle, a mirror, a server and different roots."""

import re

import pytest
from harness.buildbox import HOST_MOUNT_OPTIONS, run_build_server
from harness.packages import example_pins, file_hashes, read_archive, sha256
from hermetic.frozen_samples import assert_matches_frozen_sample, build_and_read_digests

pytestmark = [pytest.mark.x86_64, pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.slow, pytest.mark.conda]
SYSTEM_PYTHON_OPTION = "--python /usr/bin/python3"
TOOLCHAIN = "gcc=14.2,sysroot=2.17"
MARKUPSAFE_PIN = example_pins("markupsafe", file="native/requirements.txt")
# This script replaces GCC 12 with GCC 11 in the Debian 12 root in the directory `other`.
REPLACE_GCC_SCRIPT = """set -- gcc-11 cpp-11 libgcc-11-dev
apt-get download "$@" || { apt-get update; apt-get download "$@"; }
for deb in *.deb; do dpkg -x "$deb" other; done
rm -r other/usr/lib/gcc/*/12; ln -sf gcc-11 other/usr/bin/gcc; ln -sf gcc-11 other/usr/bin/x86_64-linux-gnu-gcc
"""


def assert_compiled_by(compiler, installed):
    readelf_output = installed.run("readelf -d -p .comment markupsafe/*.so", compiler)
    assert not re.search("RPATH|RUNPATH", readelf_output), "the module searches the toolchain at run time"


@pytest.fixture(scope="module")
def pinned_toolchain_build(workspace):
    """Pins the toolchain in the build lock through a setting, removes the setting, and builds MarkupSafe into `wheels`."""
    build_dir = workspace.at("pinned").write({"pinned.txt": MARKUPSAFE_PIN, "asaman.toml": f'toolchain = "{TOOLCHAIN}"\n'})
    build_dir.run(f"asaman lock pinned.txt {SYSTEM_PYTHON_OPTION}; rm asaman.toml; asaman build pinned.txt {SYSTEM_PYTHON_OPTION}")
    return build_dir


@pytest.fixture(scope="module")
def toolchain_bundle(pinned_toolchain_build):
    pinned_toolchain_build.run(f"asaman bundle pinned.txt {SYSTEM_PYTHON_OPTION}")
    return pinned_toolchain_build / "bundle.tar"


@pytest.fixture
def asaman(asaman, project, pinned_toolchain_build):
    """Runs asaman with Debian's Python, in a project where pinned.txt has a build lock and plain.txt has none."""
    project.run(f"cp {pinned_toolchain_build}/pinned.* .; cp pinned.txt plain.txt")
    return lambda line, *expected, **options: asaman(f"{line} {SYSTEM_PYTHON_OPTION}", *expected, **options)


@pytest.mark.heavy
def test_build_rejects_unknown_gcc_version(asaman):
    asaman("build plain.txt --toolchain gcc=3.1", "choose other toolchain versions", code=1)


def test_locked_toolchain_persists_without_setting_and_rejects_different_one(pinned_toolchain_build, project, asaman):
    asaman("lock pinned.txt")
    assert project.read("pinned.build.toml") == pinned_toolchain_build.read("pinned.build.toml")
    asaman("build pinned.txt --toolchain gcc=13", "the build lock does not have the toolchain", code=2)


@pytest.mark.heavy
def test_pinned_compiler_builds_working_module_and_appears_in_build_record(pinned_toolchain_build, project):
    assert_compiled_by("conda-forge gcc 14.2", project.write(read_archive(pinned_toolchain_build.find_one("wheels/*.whl"))))
    project.run(["/usr/bin/python3", "-c", 'from markupsafe._speedups import _escape_inner as escape; assert escape("<") == "&lt;"'])
    assert re.search(r"gcc_impl_linux-64-14\.2.* sha256:", pinned_toolchain_build.read("wheels/*.json"))


@pytest.mark.parametrize("option", ["", "--sandbox landlock"])
def test_verify_rebuilds_pinned_toolchain_wheel_from_build_record_alone(pinned_toolchain_build, project, option):
    project.run(f"cp -r {pinned_toolchain_build}/wheels here; asaman verify here/*.whl --require match {option} {SYSTEM_PYTHON_OPTION}")


@pytest.fixture(params=["host", pytest.param("image", marks=pytest.mark.heavy), "compilers"])
def build_system_options(shared, request):
    """Returns a kind of build system (host, root image or pinned compilers) and the command-line options that select it."""
    kind = request.param
    options = f"--root '{shared.debian_root('c')}'" if kind == "image" else {"host": "", "compilers": f"--toolchain {TOOLCHAIN}"}[kind]
    return kind, f"{options} {SYSTEM_PYTHON_OPTION}"


def test_lock_and_build_records_match_frozen_sample(project, build_system_options):
    assert_matches_frozen_sample(project, *build_system_options)


@pytest.mark.heavy
def test_action_and_wheel_digests_match_released_asaman_on_same_machine(project, shared, build_system_options):
    release = shared.create_once("release", 'git -C "$CHECKOUT" archive dfaa0efc | tar -x; ./asaman --version')
    expected = build_and_read_digests(project.at("released", PATH=f"{release}:{project.env['PATH']}"), *build_system_options)
    assert len(expected) == 2 and build_and_read_digests(project.at("current"), *build_system_options) == expected


@pytest.mark.heavy
def test_pinned_toolchain_builds_identical_wheel_in_roots_with_different_gcc(project, asaman, shared):
    project.run(f"mkdir other; tar -xf '{shared.debian_root('c')}' -C other; {REPLACE_GCC_SCRIPT}")
    asaman("build plain.txt --root other -o system")
    assert_compiled_by("Debian 11.", project.at("installed").write(read_archive(project.find_one("system/*.whl"))))
    asaman(f"build pinned.txt --root '{shared.debian_root('c')}' -o first")
    asaman("build pinned.txt --root other -o second")
    assert file_hashes(project / "first") == file_hashes(project / "second")


@pytest.mark.heavy
def test_pinned_toolchain_builds_identical_wheel_on_build_server(pinned_toolchain_build, project, asaman, shared):
    with run_build_server(shared, project.at("server"), *HOST_MOUNT_OPTIONS) as address:
        asaman(f"build pinned.txt --remote {address}")
    assert file_hashes(project / "wheels") == file_hashes(pinned_toolchain_build / "wheels")
    assert '"sandbox" : "remote"' in project.read("wheels/*.json")


@pytest.mark.heavy
def test_toolchain_bundle_builds_identical_wheel_offline_with_empty_cache(pinned_toolchain_build, toolchain_bundle, project):
    project.run(f"cp {pinned_toolchain_build}/pinned.* .")
    project.run(f"unshare --net asaman build pinned.txt --bundle {toolchain_bundle} --cache-dir empty --verbose {SYSTEM_PYTHON_OPTION}",
                "unpacking the toolchain")
    assert file_hashes(project / "wheels") == file_hashes(pinned_toolchain_build / "wheels")


@pytest.mark.heavy
def test_toolchain_mirror_reproduces_bundle_and_tampered_package_is_rejected(toolchain_bundle, project, asaman):
    project.run(
        f"mkdir -p mirror/linux-64; ln -s linux-64 mirror/noarch; tar -xf {toolchain_bundle} -C mirror/linux-64 --strip-components 2 toolchain"
    )
    package = project.find_one("mirror/linux-64/tzdata-*")
    original_bytes = package.read_bytes()
    command = "bundle pinned.txt --toolchain-mirror mirror -o again.tar --cache-dir empty"
    package.write_bytes(original_bytes + b"\n")
    asaman(command, re.compile("hash mismatch for .*tzdata"), code=1)
    package.write_bytes(original_bytes)
    asaman(command)
    assert sha256(project / "again.tar") == sha256(toolchain_bundle)
