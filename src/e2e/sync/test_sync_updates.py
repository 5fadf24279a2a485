"""Tests `asaman sync` as a project evolves: dependency changes, merge conflicts, and a change of package manager.

Each test runs `asaman lock` before its first sync. That makes asaman build with the machine's Python instead of downloading one.
Builds with a downloaded Python and compilers are tested by `./check hermetic` and `./check pages`.
"""

import pytest
from builds.applications import (
    BACKEND,
    POETRY_SOURCE_TOML,
    PRINT_ORIGIN_COMMAND,
    SITE_PACKAGES_GLOB,
    make_published_wheel,
    set_up_application,
    write_pyproject,
)
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND

pytestmark = [pytest.mark.faketime, pytest.mark.slow]
SED_CORRUPT_HASH = f"s/sha256:.*/sha256:{'0' * 64}/"


@pytest.fixture
def application(shared, project, index):
    return set_up_application(shared, project, index)


def test_sync_updates_wheels_and_venv_when_uv_lock_file_changes(application, asaman):
    extra_toml = '[project.optional-dependencies]\nmore = ["helper==1"]\n[dependency-groups]\ndev = ["tool"]\n'
    write_pyproject(application, ["web"], extra_toml)
    application.run("uv sync; asaman lock --extra more --group :none:")
    site = application.at(application.find_one(SITE_PACKAGES_GLOB))
    asaman("sync --group :none:", " ~ web==1", " + helper==1", "unchecked: tool", "installed and verified in .venv")
    unchecked = "  unchecked: tool (not from your wheels; to check one, add it or its group)"
    assert asaman("sync").splitlines()[1:] == ["installed and verified in .venv", unchecked]
    application.run(f"uv run {PRINT_ORIGIN_COMMAND}; asaman-generate --check", "ours")

    write_pyproject(application, ["lint", "closed", "member"], extra_toml + '[tool.asaman.packages.web]\nenvironment = { MODE = "old" }\n')
    asaman("sync --no-install", "uv.lock: the lock file is out of date", "does not satisfy what pyproject.toml requires of lint, closed", code=1)
    application.run("uv lock")
    original_lock = application.read("uv.lock")
    application.at("wheels").write(make_published_wheel("tool", "1"))
    asaman("sync --locked", "lint==1 is not locked", code=1)
    suggested_command = asaman("sync", "2 packages failed", "--only-binary closed,member", code=1).partition(
        "to use the published wheels instead, run:"
    )[2]
    application.run(suggested_command, " - web==1", "1 kept\n  not built from source: closed, member\n", "apply to no locked version\n  web\n")
    assert not list(application.path.glob("wheels/web-*"))
    assert application.read("uv.lock") == original_lock
    assert (site / "tool.py").exists() and not (site / "web.py").exists()
    application.find_one("wheels/tool-1*").unlink()  # `asaman sync` must have kept this wheel, which the test added manually.
    asaman("lock", "did not change")

    site.run("rm helper-1.dist-info/{METADATA,RECORD}")  # Simulate an interrupted installation.
    asaman("sync --extra :none:", " - helper==1")
    assert not (site / "helper.py").exists()

    site.run("echo '# marker' >> lint.py")
    asaman("sync", " ~ lint==1 (reinstalled)")
    site.write({"marker.pth": "import os\n"})
    asaman("sync", "marker.pth", code=1)
    site.run("echo marker.pth,, >> tool-2.dist-info/RECORD")
    asaman("sync", "unchecked: tool", "unchecked files that run when Python starts: marker.pth")
    application.run("sed -i 's|^home.*|home = /nowhere|' .venv/pyvenv.cfg; asaman sync", "sets `home` to an unknown Python", code=1)
    application.run("mkdir -p system/lib; UV_PROJECT_ENVIRONMENT=system asaman sync", "is not a CPython virtual environment", code=2)


def test_sync_reuses_only_wheels_that_match_recorded_hashes(application, asaman):
    write_pyproject(application, ["web"])
    # The real launcher gives each of the two syncs a new JVM, so that neither has a head start.
    application.run(f"uv lock; asaman lock; '{CHECKOUT}/asaman' sync & '{CHECKOUT}/asaman' sync; wait $!")
    application.commit()
    clone = application.at("../colleague")
    clone.run("git clone -q -c core.autocrlf=true ../project .")
    assert "built" not in clone.run("asaman sync --locked --no-index --cache-dir ../empty", "1 kept", " + web==1")
    assert "??" not in clone.run("git status --short")
    clone.run("asaman-generate --check; asaman verify wheels")

    application.at("wheels").write(make_published_wheel("web", "1"))
    asaman("sync --locked", "differs from the wheel that its locked inputs produce", code=1)
    application.run("asaman sync; git diff --exit-code", "replacing a wheel that has unexpected content")
    application.run(f"sed -i '{SED_CORRUPT_HASH}' verified-uv.txt; rm -r wheels; asaman sync", "lists another hash for the same inputs", code=1)
    application.run("sed -i /inputs/d verified-uv.txt; asaman sync", "lists another hash for the same inputs", code=1)

    application.run("git checkout -q verified-uv.txt")
    write_pyproject(application, ["web"], '[tool.asaman.packages.web]\nenvironment = { MODE = "small" }\n')
    assert "(a setting) in web" in asaman("lock") + asaman("sync --locked", "different hashes", code=1)
    assert not (application / "wheels").exists()
    asaman("sync", " ~ web==1")
    assert "small" in application.read(f"{SITE_PACKAGES_GLOB}/web.py")

    write_pyproject(application, ["web"], '[tool.asaman.packages.web]\nenvironment = { LABEL = "+cpu" }\n')
    application.run("asaman sync; asaman verify wheels; asaman verify .venv --wheels wheels", " + web==1+cpu", "removed wheels/web-1-")


def test_sync_resolves_merge_conflicts_in_generated_files(application, asaman):
    write_pyproject(application, ["web"])
    application.run("uv lock; asaman lock; asaman sync --no-install")
    application.commit()
    for branch, requirement in {"lint": "lint", "helper": "helper==1"}.items():
        application.run(f"git checkout -qb {branch} main; uv add --no-sync {requirement}; asaman sync --no-install")
        application.commit()
    application.run("git -c merge.conflictStyle=diff3 merge lint", "conflict in uv.lock.build.toml", "conflict in verified-uv.txt", code=1)
    application.run("git checkout --ours uv.lock pyproject.toml; uv add --no-sync lint")
    asaman("sync --locked", "has a merge conflict", code=2)
    asaman("sync --no-install", "3 kept")
    assert not (application / ".venv").exists()
    asaman("verify wheels", "3 of 3")

    application.write({"wheels/web-1-9-py3-none-any.whl": make_published_wheel("web", "1")["web-1-py3-none-any.whl"]})
    asaman("sync --no-install", "wheels has files that are not your locked wheels\n  web-1-9-")
    application.run(f"sed -i '/^web/,$ {{ /inputs/d; {SED_CORRUPT_HASH} }}' verified-uv.txt")
    asaman("sync --no-install", "lists another hash for the same inputs", code=1)


def test_sync_works_after_project_switches_package_manager(application, index):
    """`asaman sync` must also install the project's own package, and a later `poetry install` must not replace asaman's wheels."""
    application.write({"app.py": "", "backend.py": BACKEND})
    write_pyproject(application, ["web"], POETRY_SOURCE_TOML + IN_TREE_BACKEND)
    application.run("poetry lock; asaman lock; asaman sync", " + app==1")
    assert not (application / ".venv").exists()
    application.run(f"poetry install; poetry run {PRINT_ORIGIN_COMMAND}", "ours")
    application.run(f"rm poetry.lock*; uv venv; pdm lock; asaman lock; asaman sync; pdm run {PRINT_ORIGIN_COMMAND}", " + app==1", "ours")
    application.write({"Pipfile": f'[[source]]\nname = "local"\nurl = "{index.url}"\nverify_ssl = true\n[packages]\nweb = "*"\n'})
    application.run(f"rm pdm.lock*; uv venv --clear; pipenv lock; asaman lock; asaman sync; pipenv run {PRINT_ORIGIN_COMMAND}", " + web==1", "ours")
    application.run("rm Pipfile*; uv pip compile - --generate-hashes -o requirements.txt", input="web\n-e .")
    application.run("uv venv ../shared; uv pip install --python ../shared tool")
    application.run("asaman lock; VIRTUAL_ENV=../shared asaman sync", " + app==1", "installed and verified in ../shared", "unchecked: tool")
