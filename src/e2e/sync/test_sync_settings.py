"""Tests how `asaman sync` handles uv's settings, and that `--locked` detects outdated lock files."""

import io
import re
import tarfile
import urllib.request

import pytest
import tomllib
from harness import CHECKOUT
from sync.sample_projects import (
    LOCK_FILES,
    all_built_from_source,
    installed_package_origins,
    lock_dependencies,
    make_fake_wheel_and_sdist,
    set_up_project_and_index,
)

# asaman's docs need not mention these uv settings, because they do not affect what `uv sync` installs, where, or for which Python.
IRRELEVANT_UV_SETTINGS = """
add-bounds allow-insecure-host attestations build-backend cache-dir check-url color concurrent-builds concurrent-downloads concurrent-installs
graalpy-install-mirror help http-proxy https-proxy insecure-host keyring-provider link-mode native-tls no-cache no-progress no-proxy
no-python-downloads no-require-build-hashes offline output-format pip publish-url pyodide-install-mirror pypy-install-mirror python-downloads
python-downloads-json-url python-install-mirror quiet refresh refresh-package system-certs tls-ca-store torch-backend trusted-publishing verbose
"""


@pytest.fixture
def uv_project(shared, project, index):
    return set_up_project_and_index(shared, project, index, "uv")


def normalize_setting_name(name):
    """Converts an option such as `--no-dev` or a variable such as `UV_NO_DEV` to the setting name `no-dev`."""
    return name.removeprefix("--").removeprefix("UV_").lower().replace("_", "-")


def list_uv_setting_keys(project):
    """Returns the keys of `[tool.uv]`. uv cannot print them, so they come from the source in its sdist."""
    project.run(f"uv pip compile --no-deps '{CHECKOUT}/tools/pins/uv.in' -o pylock.toml")
    (package,) = tomllib.loads(project.read("pylock.toml"))["packages"]
    with urllib.request.urlopen(package["sdist"]["url"]) as response, tarfile.open(fileobj=io.BytesIO(response.read())) as sdist:
        source = sdist.extractfile(f"uv-{package['version']}/crates/uv-settings/src/settings.rs").read().decode()
    return re.findall(r"(?m)^    (?:r#)?(\w+):", source.partition("struct OptionsWire {")[2].partition("\n}")[0])


def test_asaman_docs_cover_every_relevant_setting_of_uv_sync(project):
    help_text = project.run("uv help sync")
    options, variables = re.findall(r"(?m)^ {2,6}(?:-\w, )?(--[\w-]+)", help_text), re.findall(r"UV_\w+", help_text)
    keys = list_uv_setting_keys(project)
    assert "--no-dev" in options and "UV_PYTHON" in variables and "default_groups" in keys

    section = (CHECKOUT / "docs/concepts/sync.md").read_text().partition("## Settings of your installer")[2].partition("\n## ")[0]
    documented_settings = {
        normalize_setting_name(name) for row in section.splitlines() if row.startswith("|") for name in re.findall(r"`([\w-]+)`", row)
    }
    assert {normalize_setting_name(name) for name in options + variables + keys} - documented_settings - set(IRRELEVANT_UV_SETTINGS.split()) == set()
    assert documented_settings & set(IRRELEVANT_UV_SETTINGS.split()) == set()


def test_sync_warns_about_each_unsupported_uv_setting(uv_project):
    keys = {"upgrade": "true", "upgrade-package": '["web"]'}
    lock_dependencies(uv_project, "uv", ["web==2"], ["lint==1"], "[tool.uv]\n" + "".join(f"{name} = {value}\n" for name, value in keys.items()))
    switches = "NO_INSTALL_WORKSPACE NO_INSTALL_LOCAL ONLY_INSTALL_PROJECT DEV PROJECT WORKING_DIR"
    variables = {f"UV_{name}": "1" for name in switches.split()}
    warnings = [f"asaman does not apply `{name}`\nhint: " for name in [*variables, *keys]]
    uv_project.at(**variables).run("asaman sync --no-install-project --group :none:", *warnings)
    uv_project.run("sed -i '/^upgrade/d' pyproject.toml")
    assert not re.search("does not apply|ignoring UV_PYTHON", uv_project.run("asaman sync --group dev"))


def test_sync_installs_requested_group_when_default_groups_are_disabled(uv_project):
    lock_dependencies(uv_project, "uv", ["web==2"], ["lint==2"])
    uv_project.run("UV_NO_DEFAULT_GROUPS=1 asaman sync --group dev")
    assert "lint-2" in installed_package_origins(uv_project)


def test_sync_with_locked_option_installs_requested_group_in_addition_to_default_groups(uv_project, asaman):
    lock_dependencies(uv_project, "uv", [], ["base==1"])
    uv_project.run("uv add --no-sync --group docs web==2; uv add --no-sync --group more extra==1; asaman sync --no-install --all-groups")
    asaman("sync --locked --group docs")
    assert installed_package_origins(uv_project) == all_built_from_source("app-1", "base-1", "web-2")


def test_sync_accepts_path_or_version_range_in_uv_python_variable(uv_project):
    lock_dependencies(uv_project, "uv", ["web==2"])
    uv_project.run("uv venv ../other; UV_PYTHON=../other asaman sync; UV_PYTHON=../other uv sync --check")
    assert "UV_PYTHON" not in uv_project.run("UV_PYTHON='>=3.10' asaman sync --locked")
    uv_project.run("UV_PYTHON='<3.10' asaman sync --locked", "UV_PYTHON requests Python <3.10", code=2)


def test_sync_fails_after_change_to_uv_resolver_settings(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==1"], ["lint==1"], '[tool.uv]\nconstraint-dependencies = ["base<9"]\nworkspace.members = ["parts/*"]')
    asaman("sync --no-install")
    uv_project.commit()
    changes = {
        "constraint-dependencies": "sed -i 's/base<9/base<8/' pyproject.toml",
        "override-dependencies": "sed -i '/^constraint/a override-dependencies = [\"base==1\"]' pyproject.toml",
        "exclude-dependencies": "sed -i '/^constraint/a exclude-dependencies = [\"base\"]' pyproject.toml",
        "resolution": "sed -i '/^constraint/a resolution = \"lowest\"' pyproject.toml",
        "requires-python": "sed -i s/3.10/3.9/ pyproject.toml",
        "workspace": "mkdir -p parts/new; printf '[project]\\nname = \"new\"\\nversion = \"1\"\\n' > parts/new/pyproject.toml",
    }
    for setting, change in changes.items():
        uv_project.run(f"{change}; ! uv lock --check")
        uv_project.run("asaman sync --no-install", f"was created before pyproject.toml changed {setting}", "run:\n  uv lock\n", code=1)
        uv_project.run("git reset -q --hard; git clean -qfd")
    assert "cannot tell" not in asaman("sync --locked --no-install")


@pytest.mark.parametrize("tool", ["pip", "pipenv"])
def test_sync_with_locked_option_fails_after_dependency_is_added_or_removed(shared, project, index, asaman, tool):
    app = set_up_project_and_index(shared, project, index, tool)
    lock_dependencies(app, tool, ["web==1", "large==1"])
    asaman(f"sync {LOCK_FILES[tool]} --no-install")
    assert "cannot tell" not in asaman("sync --locked --no-install")
    app.commit()
    manifest = "Pipfile" if tool == "pipenv" else "pyproject.toml"
    for sed_script in ("s/large/extra/", "s/, 'large==1'//; /^large/d"):
        app.run(f'git checkout -q .; sed -i "{sed_script}" {manifest}')
        asaman("sync --locked --no-install", manifest, code=1)


def test_sync_with_locked_option_fails_when_compiled_requirements_are_outdated(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "pip").write({"requirements.in": "web<2\nlarge\n"})
    app.run("uv pip compile --generate-hashes requirements.in -o requirements.txt; asaman sync --no-install; asaman sync --locked --no-install")
    for text, error in {"web>1\nlarge\n": "requires of web", "web<2\n": "contains large, which requirements.in no longer requires"}.items():
        app.write({"requirements.in": text}).run("asaman sync --locked --no-install", error, code=1)
    app.write({"requirements.in": "web<2\n./unnamed\n"}).run("asaman sync --locked --no-install", "cannot tell whether requirements.txt has")
    app.run("rm requirements.in; asaman sync --locked --no-install", "cannot tell whether requirements.txt is up to date")


def test_sync_with_locked_option_detects_outdated_script_lock_file_or_pylock_toml(uv_project, asaman):
    lock_dependencies(uv_project, "uv", ["web==2"])
    uv_project.write({"tool.py": '# /// script\n# dependencies = ["web==2"]\n# ///\n'})
    uv_project.run("uv lock --script tool.py; uv export --no-emit-project -o pylock.toml; rm uv.lock")
    uv_project.write({"asaman.toml": '[sync."pylock.toml"]\nhermetic = false\n[sync."tool.py.lock"]\nhermetic = false\noutput = "more"\n'})
    for lock_file in ("pylock.toml", "tool.py.lock"):
        asaman(f"sync {lock_file} --no-install")
    asaman("sync pylock.toml --locked --no-install", "cannot tell whether pylock.toml has packages that pyproject.toml no longer requires")
    uv_project.run("sed -i s/web==2/web==1/ pyproject.toml tool.py")
    asaman("sync pylock.toml --locked --no-install", "does not satisfy what pyproject.toml requires of web", code=1)
    asaman("sync tool.py.lock --locked --no-install", "does not satisfy what tool.py requires of web", "uv lock --script tool.py", code=1)


def test_sync_warns_when_building_yanked_package_version(uv_project, index, asaman):
    index.publish(make_fake_wheel_and_sdist("broken", "1", ""))
    lock_dependencies(uv_project, "uv", ["broken==1"])
    index.html = False
    for file in index.projects["broken"].values():
        file["yanked"] = "it loses data"
    asaman("sync", "broken 1: the index has yanked this release\n  reason: it loses data")
    assert installed_package_origins(uv_project) == all_built_from_source("app-1", "broken-1")
