"""A maintainer's hermetic release works, and matches its source elsewhere."""

import re

import pytest
from harness.packages import pack_wheel, read_archive
from harness.project import wrapped_text
from hermetic.hermetic_projects import demo_release

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.heavy]


@pytest.fixture
def project(project, shared):
    """`published` has the files of `dist` without their records."""
    project.run(f"cp -r {demo_release(shared)}/. .; mkdir published; cp dist/*.whl dist/*.tar.gz published")
    return project.at(XDG_CACHE_HOME=shared.conda_cache)


def test_its_source_has_the_pins(project):
    assert b"/yaml-" in read_archive(project.find_one("dist/*.tar.gz"))["asaman_demo-1.0/pyproject.build.toml"]


def test_its_wheel_works_in_debians_python_with_that_systems_libstdcxx_and_certificates(project):
    wheel = project.find_one("dist/*.whl")
    assert re.search("manylinux_2_(17|2[4-8])_x86_64.whl", wheel.name)
    installed = project.at("installed").write(read_archive(wheel))
    program = 'import ctypes; ctypes.CDLL("libstdc++.so.6"); from asaman_demo.fast import text; print(text)'
    assert installed.run(["/usr/bin/python3", "-c", program]) == "0 /etc/ssl/certs 1.5 1\n"
    assert "/tmp" not in installed.run("readelf -d asaman_demo/*.so"), "it looks for libraries in the folder of its build"


def test_affected_lists_it_for_openssl(asaman):
    asaman("affected openssl dist", "bundled library openssl 3", code=1)


def test_its_record_is_enough_to_rebuild_it(asaman):
    asaman("verify dist --require match")


def test_it_matches_without_its_record_and_its_recipe_holds_only_with_the_pins_of_the_source(project, asaman):
    asaman("verify published/*.whl --find-links published --require match --strict -v --recipes recipes > report")
    assert wrapped_text("yaml 0.").search(project.read("report"))
    asaman("verify recipes/*.json --find-links published --require match")
    project.write({"other.recipe.json": project.read("recipes/*.json").replace("/yaml-0", "/yaml-1")})
    asaman("verify other.recipe.json --find-links published", wrapped_text("differ from those locked in the sdist"), code=1)


def test_its_evidence_names_bundled_libraries_and_their_licences(project, asaman):
    asaman("evidence published/*.whl --find-links published -o evidence.zip")
    evidence = b"\n".join(read_archive(project / "evidence.zip").values())
    assert b"pkg:conda/yaml@0." in evidence
    assert b'"name" : "Apache-2.0"' in evidence


def test_a_changed_module_fails_also_when_the_wheel_loses_its_canonical_form(project, asaman):
    wheel = project.find_one("published/*.whl")
    files = read_archive(wheel)
    module = next(name for name in files if "/fast." in name)
    assert b"legacy\0" in files[module]
    wheel.write_bytes(pack_wheel(files | {module: files[module].replace(b"legacy\0", b"marker\0")}))
    asaman("verify published/*.whl --find-links published", re.compile("differs .*asaman-demo"), code=1)
