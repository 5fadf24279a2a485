"""A team's second week with asaman sync.

Each test starts with `asaman lock`, whose lock downloads no Python. The parts hermetic and pages have the hermetic ones.
"""

import pytest
from builds.applications import BACKEND, ORIGIN, POETRY, SITE, published_wheel, set_up_application, write_pyproject
from harness.packages import IN_TREE_BACKEND

pytestmark = [pytest.mark.faketime, pytest.mark.slow]
OTHER_HASH = f"s/sha256:.*/sha256:{'0' * 64}/"


@pytest.fixture
def app(shared, project, index):
    return set_up_application(shared, project, index)


@pytest.mark.heavy
def test_sync_follows_the_lock(app, asaman):
    more = '[project.optional-dependencies]\nmore = ["helper==1"]\n[dependency-groups]\ndev = ["tool"]\n'
    write_pyproject(app, ["web"], more)
    app.run("uv sync; asaman lock --extra more")
    site = app.at(app.find_one(SITE))
    asaman("sync", " ~ web==1", " + helper==1", "unchecked: tool", "installed and verified in .venv")
    assert asaman("sync").splitlines()[1:] == ["installed and verified in .venv", "  packages left unchecked: tool"]
    app.run(f"uv run {ORIGIN}; asaman-generate --check", "ours")

    write_pyproject(app, ["lint", "closed", "member"], more + '[tool.asaman.packages.web]\nenvironment = { MODE = "old" }\n')
    asaman("sync --no-install", "uv.lock: the lock file is out of date", "does not satisfy what pyproject.toml requires of lint, closed")
    app.run("uv lock")
    lock = app.read("uv.lock")
    app.at("wheels").write(published_wheel("tool", "1"))
    asaman("sync --locked", "lint==1 is not locked", code=1)
    advice = asaman("sync", "2 packages failed", "--only-binary closed,member", code=1).partition("to use the published wheels instead, run:")[2]
    app.run(advice, " - web==1", "1 kept\n  not built from source: closed, member\n", "apply to no locked version\n  web\n")
    assert not list(app.path.glob("wheels/web-*"))
    assert app.read("uv.lock") == lock
    assert (site / "tool.py").exists() and not (site / "web.py").exists()
    app.find_one("wheels/tool-1*").unlink()  # sync leaves a wheel that it did not put there
    asaman("lock", "did not change")

    site.run("rm helper-1.dist-info/{METADATA,RECORD}")  # as after an installation that was stopped
    asaman("sync --extra :none:", " - helper==1")
    assert not (site / "helper.py").exists()

    site.run("echo '# marker' >> lint.py")
    asaman("sync", " ~ lint==1")
    site.write({"marker.pth": "import os\n"})
    asaman("sync", "marker.pth", code=1)
    site.run("echo marker.pth,, >> tool-2.dist-info/RECORD")
    asaman("sync", "unchecked: tool", "unchecked files that run when Python starts: marker.pth")
    app.run("sed -i 's|^home.*|home = /nowhere|' .venv/pyvenv.cfg; asaman sync", "sets `home` to an unknown Python", code=1)
    app.run("mkdir -p system/lib; UV_PROJECT_ENVIRONMENT=system asaman sync", "is not a CPython virtual environment", code=2)


@pytest.mark.heavy
def test_sync_keeps_only_the_wheels_that_are_listed(app, asaman):
    write_pyproject(app, ["web"])
    app.run("uv lock; asaman lock; asaman sync & asaman sync; wait $!")
    app.commit()
    colleague = app.at("../colleague")
    colleague.run("git clone -q -c core.autocrlf=true ../project .")
    assert "built" not in colleague.run("asaman sync --locked --no-index --cache-dir ../empty", "1 kept", " + web==1")
    assert "??" not in colleague.run("git status --short")
    colleague.run("asaman-generate --check; asaman verify wheels")

    app.at("wheels").write(published_wheel("web", "1"))
    asaman("sync --locked", "differs from the wheel that its locked inputs produce", code=1)
    app.run("asaman sync; git diff --exit-code", "replacing a wheel that has unexpected content")
    app.run(f"sed -i '{OTHER_HASH}' verified-uv.txt; rm -r wheels; asaman sync", "lists another hash for the same inputs", code=1)
    app.run("sed -i /inputs/d verified-uv.txt; asaman sync", "lists another hash for the same inputs", code=1)

    app.run("git checkout -q verified-uv.txt")
    write_pyproject(app, ["web"], '[tool.asaman.packages.web]\nenvironment = { MODE = "small" }\n')
    assert "(a setting) in web" in asaman("lock") + asaman("sync --locked", "different hashes", code=1)
    assert not (app / "wheels").exists()
    asaman("sync", " ~ web==1")
    assert "small" in app.read(f"{SITE}/web.py")

    write_pyproject(app, ["web"], '[tool.asaman.packages.web]\nenvironment = { LABEL = "+cpu" }\n')
    app.run("asaman sync; asaman verify wheels; asaman verify .venv --wheels wheels", " + web==1+cpu", "removed wheels/web-1-")


def test_sync_resolves_a_merge(app, asaman):
    write_pyproject(app, ["web"])
    app.run("uv lock; asaman lock; asaman sync --no-install")
    app.commit()
    for branch, added in {"lint": "lint", "helper": "helper==1"}.items():
        app.run(f"git checkout -qb {branch} main; uv add --no-sync {added}; asaman sync --no-install")
        app.commit()
    app.run("git -c merge.conflictStyle=diff3 merge lint", "conflict in uv.lock.build.toml", "conflict in verified-uv.txt", code=1)
    app.run("git checkout --ours uv.lock pyproject.toml; uv add --no-sync lint")
    asaman("sync --locked", "has a merge conflict", code=2)
    asaman("sync --no-install", "3 kept")
    assert not (app / ".venv").exists()
    asaman("verify wheels", "3 of 3")

    app.write({"wheels/web-1-9-py3-none-any.whl": published_wheel("web", "1")["web-1-py3-none-any.whl"]})
    asaman("sync --no-install", "wheels has files that are not your locked wheels\n  web-1-9-")
    app.run(f"sed -i '/^web/,$ {{ /inputs/d; {OTHER_HASH} }}' verified-uv.txt")
    asaman("sync --no-install", "lists another hash for the same inputs", code=1)


@pytest.mark.heavy
def test_sync_serves_a_project_that_moves_from_tool_to_tool(app, index):
    """The project itself is installed, and a later install by the tool keeps our wheels."""
    app.write({"app.py": "", "backend.py": BACKEND})
    write_pyproject(app, ["web"], POETRY + IN_TREE_BACKEND)
    app.run("poetry lock; asaman lock; asaman sync", " + app==1")
    assert not (app / ".venv").exists()
    app.run(f"poetry install; poetry run {ORIGIN}", "ours")
    app.run(f"rm poetry.lock*; uv venv; pdm lock; asaman lock; asaman sync; pdm run {ORIGIN}", " + app==1", "ours")
    app.write({"Pipfile": f'[[source]]\nname = "local"\nurl = "{index.url}"\nverify_ssl = true\n[packages]\nweb = "*"\n'})
    app.run(f"rm pdm.lock*; uv venv --clear; pipenv lock; asaman lock; asaman sync; pipenv run {ORIGIN}", " + web==1", "ours")
    app.run("rm Pipfile*; uv pip compile - --generate-hashes -o requirements.txt", input="web\n-e .")
    app.run("uv venv ../shared; uv pip install --python ../shared tool")
    app.run("asaman lock; VIRTUAL_ENV=../shared asaman sync", " + app==1", "installed and verified in ../shared", "unchecked: tool")
