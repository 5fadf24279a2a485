"""Tests each main asaman command once on real PyPI packages. The tests need neither root nor a particular sandbox."""

import json

import pytest
from harness import CHECKOUT
from harness.packages import example_pins, file_hashes, pack_wheel, read_archive, sha256
from harness.project import wrapped_text

pytestmark = [pytest.mark.main, pytest.mark.conda, pytest.mark.cold_jvm]


@pytest.fixture(scope="module")
def synced_project(workspace):
    app = workspace.at("synced").write({"requirements.txt": example_pins("markupsafe")})
    app.run("asaman sync", "1 wheel for Python", "installed and verified in .venv")
    return app


@pytest.mark.x86_64
def test_sync_installs_working_c_extension_built_with_conda_forge_compiler(synced_project):
    synced_project.run([".venv/bin/python", "-c", 'from markupsafe._speedups import _escape_inner as escape; assert escape("<") == "&lt;"'])
    assert b"conda-forge gcc" in synced_project.find_one(".venv/lib/*/site-packages/markupsafe/*.so").read_bytes()


@pytest.mark.x86_64
def test_verify_detects_tampered_wheel_even_if_recorded_hashes_were_updated(synced_project, project, asaman):
    project.run(f"cp -r {synced_project}/* .")
    asaman("verify wheels --require match", "1 of 1 ")
    wheel, record_file = project.find_one("wheels/*.whl"), project.find_one("wheels/*.json")
    files, original_hash, record = read_archive(wheel), sha256(wheel), json.loads(record_file.read_text())
    wheel.write_bytes(pack_wheel(files | {"markupsafe/_native.py": files["markupsafe/_native.py"] + b"MARKER = 1\n"}))
    record["wheel"].update(sha256=sha256(wheel), size=wheel.stat().st_size)
    record_file.write_text(json.dumps(record))
    project.run(f"sed -i s/{original_hash}/{sha256(wheel)}/ verified-requirements.txt")
    asaman("verify wheels", "differs", "markupsafe/_native.py", code=1)


def test_quick_verify_reports_file_that_is_in_wheel_but_not_in_sdist(asaman):
    asaman(
        "verify --quick idna==3.10 django-taggit==6.1.0", "1 of 2 ", wrapped_text("sample_taggit/asgi.py is not in the source distribution"), code=1
    )


def test_verify_reproduces_published_wheel_from_its_sdist(asaman):
    asaman("verify idna==3.10 --require match", "1 of 1 ")


def test_command_line_of_2021_tool_builds_installable_wheel(project):
    project.write({"requirements.txt": example_pins("idna")}).run("asaman -r requirements.txt; asaman-generate requirements.txt")
    ((name, digest),) = file_hashes(project / "wheels").items()
    assert f"{digest}  {name}" in (CHECKOUT / "examples/wheels.sha256").read_text()
    project.run("uv venv --python python3 new; uv pip install --python new --no-index -f wheels --require-hashes -r verified-requirements.txt")
    project.run("new/bin/python -c 'import idna'")
