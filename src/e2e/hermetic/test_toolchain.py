"""Pinned compilers give the same wheel from a lock, a bundle, a mirror, a server and different roots."""

import re

import pytest
from harness.buildbox import HOST, build_server
from harness.packages import example_pins, file_hashes, read_archive, sha256
from hermetic.frozen_samples import assert_frozen, digests

pytestmark = [pytest.mark.x86_64, pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.slow, pytest.mark.conda, pytest.mark.heavy]
PYTHON = "--python /usr/bin/python3"
TOOLCHAIN = "gcc=14.2,sysroot=2.17"
MARKUPSAFE = example_pins("markupsafe", file="native/requirements.txt")
# Debian 12 has GCC 12. The root in the folder `other` gets GCC 11 in its place.
REPLACE_GCC = """set -- gcc-11 cpp-11 libgcc-11-dev
apt-get download "$@" || { apt-get update; apt-get download "$@"; }
for deb in *.deb; do dpkg -x "$deb" other; done
rm -r other/usr/lib/gcc/*/12; ln -sf gcc-11 other/usr/bin/gcc; ln -sf gcc-11 other/usr/bin/x86_64-linux-gnu-gcc
"""


def assert_compiled_by(compiler, installed):
    elf = installed.run("readelf -d -p .comment markupsafe/*.so", compiler)
    assert not re.search("RPATH|RUNPATH", elf), "the module searches the toolchain at run time"


@pytest.fixture(scope="module")
def pinned(workspace):
    """A setting has pinned the toolchain in the lock, and is gone. `wheels` has the wheel."""
    pinned = workspace.at("pinned").write({"pinned.txt": MARKUPSAFE, "asaman.toml": f'toolchain = "{TOOLCHAIN}"\n'})
    pinned.run(f"asaman lock pinned.txt {PYTHON}; rm asaman.toml; asaman build pinned.txt {PYTHON}")
    return pinned


@pytest.fixture(scope="module")
def bundle(pinned):
    pinned.run(f"asaman bundle pinned.txt {PYTHON}")
    return pinned / "bundle.tar"


@pytest.fixture
def asaman(asaman, project, pinned):
    """Uses Debian's Python, in a project where pinned.txt has the lock and plain.txt has none."""
    project.run(f"cp {pinned}/pinned.* .; cp pinned.txt plain.txt")
    return lambda line, *expected, **options: asaman(f"{line} {PYTHON}", *expected, **options)


def test_a_version_that_does_not_exist_is_refused(asaman):
    asaman("build plain.txt --toolchain gcc=3.1", "choose other toolchain versions", code=1)


def test_a_lock_keeps_its_toolchain_without_the_setting_and_refuses_another(pinned, project, asaman):
    asaman("lock pinned.txt")
    assert project.read("pinned.build.toml") == pinned.read("pinned.build.toml")
    asaman("build pinned.txt --toolchain gcc=13", "the build lock does not have the toolchain", code=2)


def test_the_pinned_compiler_makes_a_module_that_works_and_is_in_the_record(pinned, project):
    assert_compiled_by("conda-forge gcc 14.2", project.write(read_archive(pinned.find_one("wheels/*.whl"))))
    project.run(["/usr/bin/python3", "-c", 'from markupsafe._speedups import _escape_inner as escape; assert escape("<") == "&lt;"'])
    assert re.search(r"gcc_impl_linux-64-14\.2.* sha256:", pinned.read("wheels/*.json"))


@pytest.mark.parametrize("option", ["", "--sandbox landlock"])
def test_the_record_alone_is_enough_to_rebuild_the_wheel(pinned, project, option):
    project.run(f"cp -r {pinned}/wheels here; asaman verify here/*.whl --require match {option} {PYTHON}")


@pytest.fixture(params=["host", "image", "compilers"])
def system(shared, request):
    """A kind of system, and the options that choose it."""
    kind = request.param
    options = f"--root '{shared.debian_root('c')}'" if kind == "image" else {"host": "", "compilers": f"--toolchain {TOOLCHAIN}"}[kind]
    return kind, f"{options} {PYTHON}"


def test_locks_and_records_are_frozen(project, system):
    assert_frozen(project, *system)


def test_actions_and_wheels_have_the_digests_that_a_release_gives_on_this_machine(project, shared, system):
    release = shared.create_once("release", 'git -C "$CHECKOUT" archive dfaa0efc | tar -x; ./asaman --version')
    expected = digests(project.at("released", PATH=f"{release}:{project.env['PATH']}"), *system)
    assert len(expected) == 2 and digests(project.at("current"), *system) == expected


def test_roots_with_different_compilers_give_the_same_bytes(project, asaman, shared):
    project.run(f"mkdir other; tar -xf '{shared.debian_root('c')}' -C other; {REPLACE_GCC}")
    asaman("build plain.txt --root other -o system")
    assert_compiled_by("Debian 11.", project.at("installed").write(read_archive(project.find_one("system/*.whl"))))
    asaman(f"build pinned.txt --root '{shared.debian_root('c')}' -o first")
    asaman("build pinned.txt --root other -o second")
    assert file_hashes(project / "first") == file_hashes(project / "second")


def test_the_worker_of_a_build_server_gives_the_same_bytes(pinned, project, asaman, shared):
    with build_server(shared, project.at("server"), *HOST) as address:
        asaman(f"build pinned.txt --remote {address}")
    assert file_hashes(project / "wheels") == file_hashes(pinned / "wheels")
    assert '"sandbox" : "remote"' in project.read("wheels/*.json")


def test_a_bundle_gives_the_same_bytes_with_an_empty_cache_and_no_network(pinned, bundle, project):
    project.run(f"cp {pinned}/pinned.* .")
    project.run(f"unshare --net asaman build pinned.txt --bundle {bundle} --cache-dir empty --verbose {PYTHON}", "unpacking the toolchain")
    assert file_hashes(project / "wheels") == file_hashes(pinned / "wheels")


def test_a_mirror_gives_the_same_bundle_unless_a_package_is_changed(bundle, project, asaman):
    project.run(f"mkdir -p mirror/linux-64; ln -s linux-64 mirror/noarch; tar -xf {bundle} -C mirror/linux-64 --strip-components 2 toolchain")
    package = project.find_one("mirror/linux-64/tzdata-*")
    intact = package.read_bytes()
    command = "bundle pinned.txt --toolchain-mirror mirror -o again.tar --cache-dir empty"
    package.write_bytes(intact + b"\n")
    asaman(command, re.compile("hash mismatch for .*tzdata"), code=1)
    package.write_bytes(intact)
    asaman(command)
    assert sha256(project / "again.tar") == sha256(bundle)
