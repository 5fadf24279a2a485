"""Tests that a sync makes uv refuse a patched package, so that a fresh clone cannot run it without its patch."""

import pytest
from builds.applications import BACKEND, make_source_files
from harness.packages import format_metadata, make_sdist, make_wheel

MODULE = "STATE = 'unfixed'\n"
PATCH = "--- a/web.py\n+++ b/web.py\n@@ -1 +1 @@\n-STATE = 'unfixed'\n+STATE = 'fixed'\n"
PACKS_MODULE = """
def build_wheel(folder, *_, **__):
    name, version = release()
    return wheel(folder, name, version, {name + ".py": open(name + ".py").read()})
"""
SETTINGS = '[sync."uv.lock"]\nhermetic = false\n'
PATCH_SETTINGS = SETTINGS + '[packages.web]\npatches = ["fix.patch"]\n'
APP = '[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.11"\ndependencies = ["base", "web"]\n'
RUN = "uv run python -c 'import web; print(\"state:\", web.STATE)'"
REFUSAL = "run-asaman-sync-first"


@pytest.fixture
def app(project, index):
    """Returns a project that patches `web`. The sdists have metadata 2.1, which uv treats as dynamic."""
    for name in ("base", "web", "late"):
        files = {f"{name}.py": MODULE}
        sources = make_source_files(name, more='dynamic = ["dependencies"]\n') | {"backend.py": BACKEND + PACKS_MODULE}
        index.publish(make_wheel(name, "1", files) | make_sdist(name, "1", sources | files | {"PKG-INFO": format_metadata(name, "1", "")}))
    project.write({"asaman.toml": PATCH_SETTINGS, "fix.patch": PATCH, ".gitignore": ".venv\n__pycache__\n"})
    return project.at(UV_DEFAULT_INDEX=index.url, UV_PYTHON="python3")


def test_uv_refuses_patched_package_until_the_patch_is_removed(app):
    app.write({"pyproject.toml": APP}).run("uv lock; cp uv.lock ..")
    app.run("asaman sync --dry-run", "would write to pyproject.toml\n   uv refuses to install web")
    assert app.read("pyproject.toml") == APP
    app.run("asaman sync", "uv refuses to install web")
    app.commit()
    app.run(f"uv lock --check; uv lock --upgrade --no-cache; cmp uv.lock ../uv.lock; {RUN}", "state: fixed")
    app.run(f"uv add late --no-cache; {RUN}; git checkout -q .", "state: fixed")
    app.run(f"rm -r .venv; {RUN}", REFUSAL, code=1)

    # The generated files are up to date with and without the entries.
    app.run("asaman sync --no-install; git diff --exit-code")
    app.write({"pyproject.toml": APP}).run("asaman sync --locked --no-install --no-build")
    assert app.read("pyproject.toml") == APP

    app.run("git checkout -q .")
    app.write({"asaman.toml": app.read("asaman.toml").partition("[packages.web]")[0]})
    app.run("asaman sync --no-install", "removed the settings", "commit these files: asaman.toml")
    assert app.read("pyproject.toml") == APP


def test_another_package_is_blocked_if_a_build_backend_needs_the_patched_one(app, index):
    index.publish(make_wheel("plugin", "1", {"plugin.py": ""}, "Requires-Dist: web\n"))
    app.at("member").write(make_source_files("member", ["plugin"]))
    pyproject = APP.replace('"web"', '"web", "member"') + '[tool.uv]\nworkspace.members = ["member"]\nsources.member.workspace = true\n'
    app.write({"pyproject.toml": pyproject, "uv.toml": "# mine\n"})
    app.run("uv lock; asaman sync", "wrote to uv.toml\n   uv refuses to install base, in place of a patched package")
    assert app.read("pyproject.toml") == pyproject
    app.run(f"uv sync --reinstall-package member --no-cache; {RUN}", "state: fixed")
    app.run(f"rm -r .venv; {RUN}", REFUSAL, code=1)
    app.run("! .venv/bin/python -c 'import web'")
