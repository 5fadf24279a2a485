"""What `uv sync` obeys, and locks that no longer fit their projects."""

import re

import pytest
from harness import CHECKOUT
from sync.sample_projects import LOCK_FILES, built_from_source, installed_origins, lock_dependencies, make_release, set_up_project

# These change neither which packages `uv sync` installs, nor where, nor for which Python.
WITHOUT_EFFECT = """
add-bounds allow-insecure-host build-backend cache-dir cache-keys check-url color concurrent-builds concurrent-downloads concurrent-installs
graalpy-install-mirror help http-proxy https-proxy insecure-host keyring-provider link-mode native-tls no-cache no-progress no-proxy
no-python-downloads no-require-build-hashes offline output-format pip publish-url pyodide-install-mirror pypy-install-mirror python-downloads
python-downloads-json-url python-install-mirror quiet refresh refresh-package required-version system-certs torch-backend trusted-publishing verbose
"""


@pytest.fixture
def app(shared, project, index):
    return set_up_project(shared, project, index, "uv")


def key(name):
    """`--no-dev` and `UV_NO_DEV` are both `no-dev`."""
    return name.removeprefix("--").removeprefix("UV_").lower().replace("_", "-")


def test_each_setting_of_the_pinned_uv_is_classified(project):
    manual = project.run("uv help sync")
    refusal = project.write({"pyproject.toml": "[tool.uv]\nunknown = 1\n"}).run("uv cache dir", "expected one of")
    options, variables = re.findall(r"(?m)^ {2,6}(?:-\w, )?(--[\w-]+)", manual), re.findall(r"UV_\w+", manual)
    keys = re.findall(r"`([\w-]+)`", refusal.partition("expected one of")[2])
    assert "--no-dev" in options and "UV_PYTHON" in variables and "default-groups" in keys

    section = (CHECKOUT / "docs/concepts/sync.md").read_text().partition("## Settings of your installer")[2].partition("\n## ")[0]
    table = {key(name) for row in section.splitlines() if row.startswith("|") for name in re.findall(r"`([\w-]+)`", row)}
    assert {key(name) for name in options + variables + keys} - table - set(WITHOUT_EFFECT.split()) == set()
    assert table & set(WITHOUT_EFFECT.split()) == set()


def test_a_warning_names_each_setting_that_is_not_followed(app):
    keys = {"default-groups": '["dev"]', "python-preference": '"system"', "upgrade": "true", "upgrade-package": '["web"]'}
    lock_dependencies(app, "uv", ["web==2"], ["lint==1"], "[tool.uv]\n" + "".join(f"{name} = {value}\n" for name, value in keys.items()))
    switches = "NO_INSTALL_WORKSPACE NO_INSTALL_LOCAL ONLY_INSTALL_PROJECT GIT_LFS MALWARE_CHECK DEV MANAGED_PYTHON PROJECT WORKING_DIR"
    variables = {f"UV_{name}": "1" for name in switches.split()}
    warnings = [f"asaman does not apply `{name}`\nhint: " for name in [*variables, *keys]]
    app.at(**variables).run("asaman sync --no-install-project", *warnings)
    app.run("sed -i '/^upgrade/d' pyproject.toml")
    assert not re.search("does not apply|ignoring UV_PYTHON", app.run("asaman sync --group dev"))


def test_a_named_group_counts_without_the_default_groups(app):
    lock_dependencies(app, "uv", ["web==2"], ["lint==2"])
    app.run("UV_NO_DEFAULT_GROUPS=1 asaman sync --group dev")
    assert "lint-2" in installed_origins(app)


def test_locked_installs_a_named_group_beside_the_default_ones(app, asaman):
    lock_dependencies(app, "uv", [], ["base==1"])
    app.run("uv add --no-sync --group docs web==2; uv add --no-sync --group more extra==1; asaman sync --no-install --all-groups")
    asaman("sync --locked --group docs")
    assert installed_origins(app) == built_from_source("app-1", "base-1", "web-2")


def test_uv_python_may_name_a_program_without_a_version(app):
    lock_dependencies(app, "uv", ["web==2"])
    app.run("uv venv ../other; UV_PYTHON=../other asaman sync; UV_PYTHON=../other uv sync --check")
    app.run("UV_PYTHON='>=3.10' asaman sync --locked", "ignoring UV_PYTHON")


@pytest.mark.heavy
def test_locked_finds_the_changed_settings_that_uv_finds(app, asaman):
    lock_dependencies(app, "uv", ["web==1"], ["lint==1"], '[tool.uv]\nconstraint-dependencies = ["base<9"]\nworkspace.members = ["parts/*"]')
    asaman("sync --no-install")
    app.commit()
    changes = {
        "constraint-dependencies": "sed -i 's/base<9/base<8/' pyproject.toml",
        "override-dependencies": "sed -i '/^constraint/a override-dependencies = [\"base==1\"]' pyproject.toml",
        "exclude-dependencies": "sed -i '/^constraint/a exclude-dependencies = [\"base\"]' pyproject.toml",
        "resolution": "sed -i '/^constraint/a resolution = \"lowest\"' pyproject.toml",
        "requires-python": "sed -i s/3.10/3.9/ pyproject.toml",
        "workspace": "mkdir -p parts/new; printf '[project]\\nname = \"new\"\\nversion = \"1\"\\n' > parts/new/pyproject.toml",
    }
    for setting, change in changes.items():
        app.run(f"{change}; ! uv lock --check")
        app.run("UV_LOCKED=1 asaman sync --no-install", f"was created before pyproject.toml changed {setting}", "run:\n  uv lock\n", code=1)
        app.run("git reset -q --hard; git clean -qfd")
    assert "cannot tell" not in asaman("sync --locked --no-install")


@pytest.mark.parametrize("tool", ["pip", "pipenv"])
def test_locked_finds_an_added_and_a_removed_dependency(shared, project, index, asaman, tool):
    app = set_up_project(shared, project, index, tool)
    lock_dependencies(app, tool, ["web==1", "large==1"])
    asaman(f"sync {LOCK_FILES[tool]} --no-install")
    assert "cannot tell" not in asaman("sync --locked --no-install")
    app.commit()
    manifest = "Pipfile" if tool == "pipenv" else "pyproject.toml"
    for change in ("s/large/extra/", "s/, 'large==1'//; /^large/d"):
        app.run(f'git checkout -q .; sed -i "{change}" {manifest}')
        asaman("sync --locked --no-install", manifest, code=1)


def test_locked_compares_a_requirements_file_with_its_input(shared, project, index, asaman):
    app = set_up_project(shared, project, index, "pip").write({"requirements.in": "web<2\nlarge\n"})
    app.run("uv pip compile --generate-hashes requirements.in -o requirements.txt; asaman sync --no-install; asaman sync --locked --no-install")
    for text, error in {"web>1\nlarge\n": "requires of web", "web<2\n": "contains large, which requirements.in no longer requires"}.items():
        app.write({"requirements.in": text}).run("asaman sync --locked --no-install", error, code=1)
    app.write({"requirements.in": "web<2\n./unnamed\n"}).run("asaman sync --locked --no-install", "cannot tell whether requirements.txt has")
    app.run("rm requirements.in; asaman sync --locked --no-install", "cannot tell whether requirements.txt is up to date")


@pytest.mark.heavy
def test_locked_compares_the_lock_of_a_script_and_a_pylock(app, asaman):
    lock_dependencies(app, "uv", ["web==2"])
    app.write({"tool.py": '# /// script\n# dependencies = ["web==2"]\n# ///\n'})
    app.run("uv lock --script tool.py; uv export --no-emit-project -o pylock.toml; rm uv.lock")
    app.write({"asaman.toml": '[sync."pylock.toml"]\nhermetic = false\n[sync."tool.py.lock"]\nhermetic = false\noutput = "more"\n'})
    for lock in ("pylock.toml", "tool.py.lock"):
        asaman(f"sync {lock} --no-install")
    asaman("sync pylock.toml --locked --no-install", "cannot tell whether pylock.toml has packages that pyproject.toml no longer requires")
    app.run("sed -i s/web==2/web==1/ pyproject.toml tool.py")
    asaman("sync pylock.toml --locked --no-install", "does not satisfy what pyproject.toml requires of web", code=1)
    asaman("sync tool.py.lock --locked --no-install", "does not satisfy what tool.py requires of web", "uv lock --script tool.py", code=1)


def test_a_yanked_release_gets_a_warning_when_it_is_built(app, index, asaman):
    index.publish(make_release("broken", "1", ""))
    lock_dependencies(app, "uv", ["broken==1"])
    index.html = False
    for file in index.projects["broken"].values():
        file["yanked"] = "it loses data"
    asaman("sync", "broken 1: the index has yanked this release\n  reason: it loses data")
    assert installed_origins(app) == built_from_source("app-1", "broken-1")
