"""A command that does not fit a synced project says so, and its hint helps."""

import pytest
from harness.packages import read_archive, sha256
from harness.scripted import scripted_sdist
from sync.sample_projects import built_from_source, installed_origins, lock_dependencies, set_up_project, suggested_commands

PATCH = "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-safe = False\n+safe = True\n"


@pytest.fixture
def app(shared, project, index):
    set_up_project(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==2"], ["base==1"])
    project.run("uv sync; asaman sync")
    return project


def test_a_group_without_wheels_is_added_by_the_hint(app):
    app.run("asaman verify .venv --wheels wheels", "base 1", "the `groups` or `extras` setting", code=1)
    app.run(suggested_commands(app.run("asaman sync --locked --group dev", "a requested group or extra is not in the saved settings", code=1)))
    app.run("asaman sync --locked --group dev; asaman verify .venv --wheels wheels")
    assert installed_origins(app) == built_from_source("app-1", "base-1", "web-2")


def test_no_build_tells_a_changed_wheel_from_a_missing_one(app):
    app.run("cp wheels/web-*.whl changed.zip; echo marker > marker.py; python3 -m zipfile -c changed.zip marker.py; mv changed.zip wheels/web-*.whl")
    refusal = app.run("asaman sync --locked --no-build", "web-2-py3-none-any.whl exists, but verified-uv.txt lacks its hash", code=1)
    app.run(suggested_commands(refusal), "web 2", code=1)
    assert "exists" not in app.run("rm wheels/web-*.whl; asaman sync --locked --no-build --cache-dir ../empty", "missing: web==2", code=1)


def test_a_build_warns_before_it_adds_another_wheel_to_the_synced_ones(app):
    warning = "which is only for the wheels of `asaman sync`"
    assert warning not in app.run("asaman build; asaman build . -o dist; asaman verify wheels")
    app.run("asaman build .", warning)
    app.run("asaman verify wheels", "app-1", code=1)


def test_the_evidence_of_own_wheels_has_the_patches_and_the_sources_from_git(project, index, repository):
    library = repository("library")
    ((name, content),) = scripted_sdist("library", "FILES = {}").items()
    library.write({name: content}).run(f"tar -xf {name} --strip-components 1; rm {name}")
    requirements = f"library @ git+https://code.example/team/library@{library.commit()}\n"
    requirements += index.publish(scripted_sdist("demo", 'FILES = {"module.py": open("module.py").read()}', {"module.py": "safe = False\n"}))
    settings = 'packages.demo.patches = ["fix.patch"]\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write({"asaman.toml": settings, "requirements.txt": requirements, "fix.patch": PATCH}).run("asaman sync --no-install")

    project.run("asaman evidence requirements.txt", "checking the published wheels", "with `wheels` as its only target", code=(0, 1))
    output = project.run("asaman evidence wheels -o evidence.zip")
    assert "warning" not in output and "published" not in output

    files = read_archive(project / "evidence.zip")
    assert files["patches/demo-1.0/01-fix.patch"].decode() == PATCH
    assert f"{sha256(project / 'fix.patch')}  patches/demo-1.0/01-fix.patch" in files["SHA256SUMS"].decode()
    assert sorted(path.partition("-")[0] for path in files if path.startswith("sources/")) == ["sources/demo", "sources/library"]
