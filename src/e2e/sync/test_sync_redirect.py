"""Tests a `.venv` that is a redirect file (PEP 832), as virtualenv writes it."""

import pytest
from sync.sample_projects import lock_dependencies, set_up_project_and_index
from sync.test_sync_replay import is_full_run

REFUSAL = "refusing to install where a committed `.venv` points"


@pytest.fixture
def app(shared, project, index, request):
    tool = getattr(request, "param", "pip")
    set_up_project_and_index(shared, project, index, tool)
    lock_dependencies(project, tool, ["web==1"])
    project.run("virtualenv -q venv; grep -x venv .venv")
    return project


def test_sync_and_verify_follow_redirect_and_notice_its_change(app):
    app.run("asaman sync; venv/bin/python -c 'import web'; uv venv -q --no-project next; asaman sync")
    assert not is_full_run(app)
    app.run("echo next > .venv; asaman sync; next/bin/python -c 'import web'")
    app.run("asaman verify .venv --wheels wheels", "2 of 2")
    app.run("echo 'import this' > $(echo next/lib/*/site-packages)/a.pth; asaman verify .venv --wheels wheels", "a.pth", code=1)


def test_sync_does_not_delete_environment_behind_redirect(app):
    app.run("asaman sync; ln -sf /missing/python venv/bin/python; asaman sync", "the file `.venv` points to it", code=2)
    app.find_one("venv/lib/*/site-packages/web/__init__.py")


@pytest.mark.parametrize("app", ["pip", "uv"], indirect=True)
def test_redirect_to_missing_environment_creates_nothing(app):
    app.run("echo ../missing > .venv; asaman sync", "virtual environment", code=(1, 2))
    app.run("test ! -e ../missing; asaman verify .venv", "does not point to a virtual environment", code=2)


@pytest.mark.parametrize("app", ["pip", "uv"], indirect=True)
def test_committed_redirect_or_link_cannot_lead_to_other_project(app):
    app.run("git init -q; git add -f .venv; asaman sync; uv venv -q --no-project ../other")
    for redirect in ("echo ../other > .venv", "ln -s ../other link; echo link > .venv", "ln -sf ../other .venv"):
        app.run(f"{redirect}; git add -f .venv; asaman sync", REFUSAL, code=2)
    app.run("../other/bin/python -c 'import web'", code=1)
    app.run("git rm -q --cached .venv; asaman sync; ../other/bin/python -c 'import web'")
