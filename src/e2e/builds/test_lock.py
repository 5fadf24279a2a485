"""Locks, bundles, offline builds, and build tools from source."""

import os
import re

import pytest
from harness import CHECKOUT
from harness.packages import example_pins, file_hashes, make_sdist, read_archive

pytestmark = [pytest.mark.slow, pytest.mark.heavy]
KNOWN = {name: digest for digest, name in map(str.split, (CHECKOUT / "examples/wheels.sha256").read_text().splitlines())}
OFFLINE = "unshare -n" if os.geteuid() == 0 else "unshare -rn"  # not even the loopback is up


@pytest.fixture(scope="module")
def built(workspace):
    """The example, built without a lock."""
    folder = workspace.at("built")
    folder.run('cp "$CHECKOUT/examples/requirements.txt" .; asaman -r requirements.txt')
    return folder


def test_the_pure_wheels_of_the_example_have_their_known_bytes(built):
    assert file_hashes(built / "wheels", "*-any.whl") == KNOWN


def test_a_lock_is_stable_and_its_bundle_gives_the_same_wheels_without_a_network(project, asaman, built):
    project.write({"requirements.txt": built.read("requirements.txt")})
    asaman("lock requirements.txt")
    lock = project.read("requirements.build.toml")
    asaman("lock requirements.txt")
    assert project.read("requirements.build.toml") == lock
    asaman("bundle -r requirements.txt -o bundle.tar")
    project.run(f"{OFFLINE} asaman -r requirements.txt --locked --bundle bundle.tar --store bundled")
    assert file_hashes(project / "wheels") == file_hashes(built / "wheels")


def test_uv_installs_from_our_pylock_alone_and_checks_its_hashes(project, built):
    project.run(["cp", "-R", built / "requirements.txt", built / "wheels", "."])
    project.run("asaman-generate --format pylock -w wheels requirements.txt")
    install = "python3 -m venv --clear --without-pip new; uv pip sync --python new/bin/python --no-index --offline --no-cache"
    project.run(f"{install} pylock.verified.toml; new/bin/python -c 'import attr, jinja2, msgpack, propcache, six'")
    project.write({"pylock.wrong.toml": re.sub('sha256 = ".{8}', 'sha256 = "00000000', project.read("pylock.verified.toml"), count=1)})
    project.run(f"{install} pylock.wrong.toml", "Hash mismatch", code=1)


def test_build_tools_that_need_each_other_start_from_a_seed(project, asaman):
    """The chain of six ends in two tools of 2022."""
    project.write({"cycle.txt": example_pins("six")})
    asaman("lock --build-deps=source cycle.txt", "to be built\nhint: to break the cycle with a published wheel", 'seed = ["wheel"]', code=1)
    asaman("lock --build-deps=source --seed wheel cycle.txt")
    asaman("-r cycle.txt --build-deps=source --store chain", re.compile(r"(?m)used as prebuilt wheels: wheel [\d.]+ \(seed\)$"))
    six = "six-1.16.0-py2.py3-none-any.whl"
    assert file_hashes(project / "wheels") == {six: KNOWN[six]}


def test_build_tools_from_source_give_the_same_wheels(project, asaman):
    """These have different backends. The chains of the whole example take minutes, as Cython is in one of them."""
    project.write({"chain.txt": example_pins("six", "pluggy", "packaging", "attrs", "poetry-core", "fastapi")})
    asaman("-r chain.txt --exclude-newer 2025-06-01 -o dated")
    asaman("lock --build-deps=source --exclude-newer 2025-06-01 chain.txt")
    asaman("-r chain.txt --build-deps=source --store chain -o source", "used as prebuilt wheels: none\n")
    assert len(file_hashes(project / "source")) == 6
    assert file_hashes(project / "source") == file_hashes(project / "dated")
    records = "".join(file.read_text() for file in project.path.glob("source/*.json"))
    assert '"from" : "index"' not in records
    from_source = set(re.findall(r'"name" : "([^"]+)"[^{}]*"from" : "source"', records))
    assert from_source >= {"flit-core", "setuptools", "hatchling", "pdm-backend", "setuptools-scm"}


def test_packages_that_need_different_versions_of_a_tool_each_get_their_own(project, asaman):
    for name, requires in {"old": ["setuptools==59.8.0", "wheel==0.37.1"], "new": ["setuptools>=75"]}.items():
        settings = f'[build-system]\nrequires = {requires}\nbuild-backend = "setuptools.build_meta"\n'
        script = f'from setuptools import setup\nsetup(name="{name}", version="1.0", py_modules=[])\n'
        project.write(make_sdist(name, "1.0", {"pyproject.toml": settings, "setup.py": script}))
    project.write({"both.txt": "".join(f"./{file} --hash=sha256:{digest}\n" for file, digest in file_hashes(project, "*.tar.gz").items())})
    asaman("lock both.txt")
    asaman("-r both.txt --locked")
    assert b"bdist_wheel (0.37.1)" in read_archive(project / "wheels/old-1.0-py3-none-any.whl")["old-1.0.dist-info/WHEEL"]
    assert b"setuptools (" in read_archive(project / "wheels/new-1.0-py3-none-any.whl")["new-1.0.dist-info/WHEEL"]
