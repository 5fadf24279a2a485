"""Tests that a wheel from `asaman build --release --hermetic` runs on the host and can be verified against its sdist."""

import re

import pytest
from harness.packages import pack_wheel, read_archive
from harness.project import wrapped_text
from hermetic.hermetic_projects import build_demo_package_for_publishing

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]


@pytest.fixture
def project(project, shared):
    """Provides a project with the output of `asaman build --release` in `dist/`.

    `published/` contains only what a package index would offer: the wheel and the sdist, without asaman's .build.json files.
    """
    project.run(f"cp -r {build_demo_package_for_publishing(shared)}/. .; mkdir published; cp dist/*.whl dist/*.tar.gz published")
    return project.at(XDG_CACHE_HOME=shared.conda_cache)


def test_sdist_built_for_publishing_pins_its_build_tools(project):
    assert b"/yaml-" in read_archive(project.find_one("dist/*.tar.gz"))["asaman_demo-1.0/pyproject.build.toml"]


@pytest.mark.heavy
def test_wheel_built_with_conda_toolchain_runs_on_debian_system_python(project):
    wheel = project.find_one("dist/*.whl")
    assert re.search("manylinux_2_(17|2[4-8])_x86_64.whl", wheel.name)
    installed = project.at("installed").write(read_archive(wheel))
    program = 'import ctypes; ctypes.CDLL("libstdc++.so.6"); from asaman_demo.fast import text; print(text)'
    assert installed.run(["/usr/bin/python3", "-c", program]) == "0 /etc/ssl/certs 1.5 1\n"
    assert "/tmp" not in installed.run("readelf -d asaman_demo/*.so"), "it looks for libraries in the folder of its build"


def test_affected_command_reports_openssl_library_inside_wheel(asaman):
    asaman("affected openssl dist", "bundled library openssl 3", code=1)


@pytest.mark.heavy
def test_verify_reproduces_wheel_from_its_build_json_file(asaman):
    asaman("verify dist --require match")


def test_verify_rebuilds_published_wheel_using_lock_file_from_sdist(project, asaman):
    asaman("verify published/*.whl --find-links published --require match --strict -v --recipes recipes > report")
    assert wrapped_text("yaml 0.").search(project.read("report"))
    asaman("verify recipes/*.json --find-links published --require match")
    project.write({"other.recipe.json": project.read("recipes/*.json").replace("/yaml-0", "/yaml-1")})
    asaman("verify other.recipe.json --find-links published", wrapped_text("differ from those locked in the sdist"), code=1)


@pytest.mark.heavy
def test_evidence_command_lists_c_libraries_inside_wheel_with_their_licences(project, asaman):
    asaman("evidence published/*.whl --find-links published -o evidence.zip")
    evidence = b"\n".join(read_archive(project / "evidence.zip").values())
    assert b"pkg:conda/yaml@0." in evidence
    assert b'"name" : "Apache-2.0"' in evidence


def test_verify_rejects_published_wheel_with_tampered_extension_module(project, asaman):
    wheel = project.find_one("published/*.whl")
    files = read_archive(wheel)
    module = next(name for name in files if "/fast." in name)
    assert b"legacy\0" in files[module]
    wheel.write_bytes(pack_wheel(files | {module: files[module].replace(b"legacy\0", b"marker\0")}))
    asaman("verify published/*.whl --find-links published", re.compile("differs .*asaman-demo"), code=1)
