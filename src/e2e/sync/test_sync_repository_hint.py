"""Tests the hint for a package that has no sdist: asaman suggests building it from its git repository."""

import re

import pytest
from builds.applications import POETRY_SOURCE_TOML, make_source_files, set_up_application, write_pyproject
from harness.packages import make_wheel

LOCK_FILES = {"uv": "uv.lock", "poetry": "poetry.lock", "pdm": "pdm.lock", "pipenv": "Pipfile.lock"}
PIPFILE = '[[source]]\nname = "local"\nurl = "INDEX"\nverify_ssl = false\n[packages]\nsealed = "==1"\n'


@pytest.mark.parametrize("tool", ["uv", *(pytest.param(tool, marks=pytest.mark.heavy) for tool in ("poetry", "pdm", "pipenv"))])
def test_following_hint_builds_package_from_git_when_it_has_no_sdist(shared, project, index, repository, tool):
    source_repository = repository("sealed")
    source_repository.write(make_source_files("sealed"))
    source_repository.commit("v1")
    index.publish(make_wheel("sealed", "1", {"sealed.py": ""}, "Project-URL: Source, https://code.example/team/sealed\n"))
    set_up_application(shared, project, index).env["POETRY_SYSTEM_GIT_CLIENT"] = "true"
    app = project.at("app")
    write_pyproject(app, ["sealed==1"], POETRY_SOURCE_TOML if tool == "poetry" else "")
    app.write({"asaman.toml": f'[sync."{LOCK_FILES[tool]}"]\nhermetic = false\n[verify]\nrepository-hosts = ["code.example"]\n'})
    if tool == "pipenv":
        app.write({"Pipfile": PIPFILE.replace("INDEX", index.url)})
    app.run([tool, "lock"])

    output = project.run("asaman sync --no-install app", "to build sealed from git (check the URL, fill in TAG)", code=1)

    project.run(re.search(r"fill in TAG\), run:\n(.*)", output)[1].replace("TAG", "v1"))
    assert "warning" not in project.run("asaman sync --no-install app", "1 built")
