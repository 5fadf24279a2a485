"""Tests that pinning the compilers with `--toolchain` produces identical wheels on different systems and mirrors."""

import re

import pytest
from harness.buildbox import HOST_MOUNT_OPTIONS, run_build_server
from harness.packages import example_pins, file_hashes, read_archive, sha256
from hermetic.frozen_samples import assert_build_output_matches_snapshots, build_test_packages_and_get_hashes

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


def assert_markupsafe_was_compiled_by(compiler, installed):
    readelf_output = installed.run("readelf -d -p .comment markupsafe/*.so", compiler)
    assert not re.search("RPATH|RUNPATH", readelf_output), "the module searches the toolchain at run time"


@pytest.fixture(scope="module")
def pinned_toolchain_build(workspace):
    """Returns a directory with a MarkupSafe wheel in `wheels/`, built with GCC 14.2 from conda-forge.

    asaman.toml is deleted between locking and building, so only the build lock tells the build which compiler to use.
    """
    build_dir = workspace.at("pinned").write({"pinned.txt": MARKUPSAFE_PIN, "asaman.toml": f'toolchain = "{TOOLCHAIN}"\n'})
    build_dir.run(f"asaman lock pinned.txt {SYSTEM_PYTHON_OPTION}; rm asaman.toml; asaman build pinned.txt {SYSTEM_PYTHON_OPTION}")
    return build_dir


@pytest.fixture(scope="module")
def offline_bundle_with_toolchain(pinned_toolchain_build):
    pinned_toolchain_build.run(f"asaman bundle pinned.txt {SYSTEM_PYTHON_OPTION}")
    return pinned_toolchain_build / "bundle.tar"


@pytest.fixture
def asaman(asaman, project, pinned_toolchain_build):
    """Overrides the `asaman` fixture so that every command uses /usr/bin/python3.

    Also copies two requirements files into the project: pinned.txt, whose build lock pins the compilers, and plain.txt, which has no lock.
    """
    project.run(f"cp {pinned_toolchain_build}/pinned.* .; cp pinned.txt plain.txt")
    return lambda line, *expected, **options: asaman(f"{line} {SYSTEM_PYTHON_OPTION}", *expected, **options)


@pytest.mark.heavy
def test_build_rejects_unknown_gcc_version(asaman):
    asaman("build plain.txt --toolchain gcc=3.1", "choose other toolchain versions", code=1)


def test_toolchain_stays_locked_after_toolchain_setting_is_removed(pinned_toolchain_build, project, asaman):
    asaman("lock pinned.txt")
    assert project.read("pinned.build.toml") == pinned_toolchain_build.read("pinned.build.toml")
    asaman("build pinned.txt --toolchain gcc=13", "the build lock does not have the toolchain", code=2)


def test_pinned_compiler_builds_working_extension_module(pinned_toolchain_build, project):
    assert_markupsafe_was_compiled_by("conda-forge gcc 14.2", project.write(read_archive(pinned_toolchain_build.find_one("wheels/*.whl"))))
    project.run(["/usr/bin/python3", "-c", 'from markupsafe._speedups import _escape_inner as escape; assert escape("<") == "&lt;"'])
    assert re.search(r"gcc_impl_linux-64-14\.2.* sha256:", pinned_toolchain_build.read("wheels/*.json"))


@pytest.mark.parametrize("option", ["", "--sandbox landlock"])
def test_verify_reads_pinned_compiler_from_build_metadata_if_lock_is_missing(pinned_toolchain_build, project, option):
    project.run(f"cp -r {pinned_toolchain_build}/wheels here; asaman verify here/*.whl --require match {option} {SYSTEM_PYTHON_OPTION}")


@pytest.fixture(params=["host", pytest.param("image", marks=pytest.mark.heavy), "compilers"])
def build_environment_options(shared, request):
    """Returns the name of a build environment and the asaman options that select it.

    `host` uses this machine's tools, `image` a Debian root file system, and `compilers` pinned compilers from conda-forge.
    """
    kind = request.param
    options = f"--root '{shared.debian_root('c')}'" if kind == "image" else {"host": "", "compilers": f"--toolchain {TOOLCHAIN}"}[kind]
    return kind, f"{options} {SYSTEM_PYTHON_OPTION}"


def test_lock_and_build_metadata_match_frozen_snapshots(project, build_environment_options):
    assert_build_output_matches_snapshots(project, *build_environment_options)


@pytest.mark.heavy
def test_wheel_hashes_match_earlier_asaman_version(project, shared, build_environment_options):
    release = shared.create_once("release", 'git -C "$CHECKOUT" archive dfaa0efc | tar -x; ./asaman --version')
    expected = build_test_packages_and_get_hashes(project.at("released", PATH=f"{release}:{project.env['PATH']}"), *build_environment_options)
    assert len(expected) == 2 and build_test_packages_and_get_hashes(project.at("current"), *build_environment_options) == expected


@pytest.mark.heavy
def test_pinned_toolchain_builds_identical_wheel_on_systems_with_different_gcc(project, asaman, shared):
    project.run(f"mkdir other; tar -xf '{shared.debian_root('c')}' -C other; {REPLACE_GCC_SCRIPT}")
    asaman("build plain.txt --root other -o system")
    assert_markupsafe_was_compiled_by("Debian 11.", project.at("installed").write(read_archive(project.find_one("system/*.whl"))))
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
def test_offline_bundle_with_toolchain_reproduces_wheel_without_network_or_cache(pinned_toolchain_build, offline_bundle_with_toolchain, project):
    project.run(f"cp {pinned_toolchain_build}/pinned.* .")
    project.run(f"unshare --net asaman build pinned.txt --bundle {offline_bundle_with_toolchain} --cache-dir empty --verbose {SYSTEM_PYTHON_OPTION}",
                "unpacking the toolchain")
    assert file_hashes(project / "wheels") == file_hashes(pinned_toolchain_build / "wheels")


@pytest.mark.heavy
def test_package_from_toolchain_mirror_is_accepted_only_if_its_hash_matches(offline_bundle_with_toolchain, project, asaman):
    project.run(
        f"mkdir -p mirror/linux-64; ln -s linux-64 mirror/noarch;"
        f" tar -xf {offline_bundle_with_toolchain} -C mirror/linux-64 --strip-components 2 toolchain"
    )
    package = project.find_one("mirror/linux-64/tzdata-*")
    original_bytes = package.read_bytes()
    command = "bundle pinned.txt --toolchain-mirror mirror -o again.tar --cache-dir empty"
    package.write_bytes(original_bytes + b"\n")
    asaman(command, re.compile("hash mismatch for .*tzdata"), code=1)
    package.write_bytes(original_bytes)
    asaman(command)
    assert sha256(project / "again.tar") == sha256(offline_bundle_with_toolchain)
