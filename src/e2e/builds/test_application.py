"""Tests that asaman builds and verifies the locked dependencies of uv, Poetry, PDM and pip projects."""

import json
import re
import shutil

import pytest
from builds.applications import POETRY_SOURCE_TOML, PRINT_ORIGIN_COMMAND, SITE_PACKAGES_GLOB, make_source_files, set_up_application, write_pyproject
from harness import CHECKOUT
from harness.packages import file_hashes, read_archive
from harness.project import wrapped_text

pytestmark = [pytest.mark.faketime, pytest.mark.slow]
PDM_SETTINGS = "[tool.pdm]\ndistribution = false\n"
UV_BUILD_SETTINGS = """[tool.uv]
build-constraint-dependencies = ["tool<2"]
extra-build-dependencies = { web = [{ requirement = "helper", match-runtime = true }] }
extra-build-variables = { web = { MODE = "small" } }
config-settings = { both = "all", one = "1" }
config-settings-package = { web = { both = "own" } }
no-binary-package = ["web"]
"""


@pytest.fixture
def app_project(shared, project, index):
    """Returns an empty project with package managers such as Poetry and PDM on its PATH, and with an index of tiny test packages."""
    return set_up_application(shared, project, index)


def read_main_module_source_from_wheel(wheel):
    return read_archive(wheel)[wheel.name.split("-")[0] + ".py"].decode()


def extract_install_commands(output):
    """Returns the shell commands for installing the built wheels, which `asaman build` prints below the heading "To install"."""
    commands = re.findall(r"(?m)^  (.*)", output.partition("To install")[2])
    assert commands
    return "\n".join(commands)


def assert_built_wheels_replace_published(app_project, lock, tool_command):
    """Runs `asaman build` and the install commands that it prints. Asserts that the built wheels replace the published ones.

    Then runs `tool_command`, such as `uv run`, and asserts that the built wheels are still installed.
    """
    original_lock = app_project.read(lock)
    output = app_project.run(f"asaman build {lock} --only-binary closed", "closed 1 is the published wheel", "lacks 1 file")
    check_command = output.partition("To check the environment: ")[2]
    app_project.run(check_command, "the published wheel is installed, not the one in wheels", code=1)
    app_project.run(extract_install_commands(output), "not built from source: closed 1")
    app_project.run(f"{tool_command} {PRINT_ORIGIN_COMMAND}", "ours")
    app_project.run(check_command, "2 of 2 installed packages", "not built by asaman: closed 1")
    assert app_project.read(lock) == original_lock


@pytest.mark.heavy
def test_uv_run_does_not_replace_wheels_built_from_source(app_project, asaman):
    write_pyproject(app_project, ["web", "closed"])
    app_project.run("uv sync")
    asaman("build", "--only-binary closed", "web-1-py3-none-any.whl", code=1)
    assert_built_wheels_replace_published(app_project, "uv.lock", "uv run")
    asaman("evidence wheels", code=1)
    components = json.loads(read_archive(app_project / "evidence.zip")["bom.cdx.json"])["components"]
    assert [component["name"] for component in components if "asaman:origin" in str(component)] == ["closed"]
    assert not wrapped_text("after installation").search(asaman("verify --quick .venv -v", "pass the wheel's directory with `--wheels`", code=1))
    app_project.run("sed -i '1c#!/other/python' .venv/bin/web")
    asaman("verify .venv --wheels wheels", "bin/web", code=1)
    app_project.run("cp -r wheels swapped; cd swapped; mv web*.json $(ls closed*).build.json")
    app_project.run("asaman-generate -w swapped -s closed", "has neither a build record (.build.json) nor a hash", code=1)
    app_project.run("asaman-generate --check; rm -r wheels; asaman-generate --check", "hashes not checked")


@pytest.mark.heavy
def test_poetry_install_does_not_replace_wheels_built_from_source(app_project):
    write_pyproject(app_project, ["web", "closed"], POETRY_SOURCE_TOML)
    app_project.run("touch app.py; python3 -m venv .venv; poetry install")
    # Add the marker file that Poetry leaves in the environments it creates, because this environment came from `python3 -m venv`.
    (app_project.find_one(SITE_PACKAGES_GLOB) / "pip-1.virtualenv").touch()
    assert_built_wheels_replace_published(app_project, "poetry.lock", "poetry install; poetry run")


@pytest.mark.heavy
def test_pdm_sync_does_not_replace_wheels_built_from_source(app_project):
    write_pyproject(app_project, ["web", "closed"], PDM_SETTINGS)
    app_project.run("uv venv --no-project; pdm install")
    assert_built_wheels_replace_published(app_project, "pdm.lock", "pdm sync; pdm run")


@pytest.mark.heavy
def test_pip_and_documented_dockerfile_can_install_source_built_wheels(app_project, asaman):
    app_project.run("uv pip compile - --generate-hashes -o requirements.txt; python3 -m venv .venv", input="web\nclosed\n")
    app_project.env |= {"VIRTUAL_ENV": app_project / ".venv", "PATH": f"{app_project}/.venv/bin:{app_project.env['PATH']}"}
    install_command = "pip --python .venv install -r requirements.txt;"
    app_project.run(install_command)
    assert_built_wheels_replace_published(app_project, "requirements.txt", install_command)
    dockerfile = (CHECKOUT / "docs/guides/deploy.md").read_text().partition("```dockerfile")[2].partition("```")[0]
    script = "\n".join(re.findall(r"(?m)^RUN (?:--mount=\S+ )?(.*)", dockerfile.replace("\\\n", "")))
    app_project.run(script.replace("/opt/venv", "image").replace("/wheels", "wheels").replace("verified-uv", "verified-requirements"))
    app_project.run("rm verified-requirements.prod.txt")
    asaman("verify image --wheels wheels", "2 of 2")
    app_project.run("echo '# marker' >> image/lib/*/site-packages/pip/__init__.py")
    asaman("verify image --wheels wheels", "pip", code=1)


def test_build_command_applies_tool_uv_build_settings_the_same_way_as_uv(app_project, asaman):
    write_pyproject(app_project, ["web", "helper==1"], UV_BUILD_SETTINGS)
    app_project.run("uv sync")
    module_built_by_uv = app_project.read(f"{SITE_PACKAGES_GLOB}/web.py")
    assert "['helper 1', 'tool 1'], 'small'" in module_built_by_uv
    app_project.run(extract_install_commands(app_project.run("asaman lock; asaman build")))
    assert read_main_module_source_from_wheel(app_project.find_one("wheels/web*.whl")) == module_built_by_uv
    assert "Installed" not in app_project.run("uv sync")
    asaman("verify wheels --require match")
    write_pyproject(app_project, ["web", "helper==1"])
    asaman("verify wheels", wrapped_text("build settings differ from yours"), code=1)


@pytest.mark.heavy
def test_packages_in_dependency_groups_or_extras_are_built_only_on_request(app_project, asaman):
    write_pyproject(app_project, ["helper==1"], '[project.optional-dependencies]\nmore = ["web"]\n[dependency-groups]\ndev = ["lint"]\n')
    app_project.run("uv lock; asaman lock --all-groups --all-extras", "3 packages")
    asaman("build", "1 package in dependency groups (dev)", "in extras (web 1)")
    asaman("bundle --group dev")
    app_project.run(extract_install_commands(asaman("build --group dev --bundle bundle.tar")), "+ lint==1")
    app_project.run("git init")
    app_project.at("below").run("asaman verify ../wheels", "inputs of 2 wheels: from the build lock ../uv.lock.build.toml")
    asaman("stress uv.lock --extra more --vary nothing", "web", "in dependency groups (dev)")


@pytest.mark.heavy
def test_git_dependency_is_built_from_locked_commit_for_every_lock_format(app_project, asaman, repository):
    repository("data").write({"table": ""}).commit()
    library = repository("library")
    library.at("sub").write(make_source_files("cloned", version='dynamic = ["version"]'))
    library.run("git init -qb main; git submodule add https://code.example/team/data sub/data")
    requirement = f"cloned @ git+https://code.example/team/library@{library.commit('v3')}#subdirectory=sub"
    library.write({"sub/later": ""}).commit()
    write_pyproject(app_project, [requirement, "user"], POETRY_SOURCE_TOML + PDM_SETTINGS)
    app_project.env["POETRY_SYSTEM_GIT_CLIENT"] = "true"
    app_project.write({"requirements.txt": requirement}).run("uv venv --no-project; uv export -o pylock.toml; poetry lock; pdm lock")

    for lock in ("uv.lock", "pylock.toml", "poetry.lock", "pdm.lock", "requirements.txt"):
        asaman(f"build {lock} -o of-{lock}")
        assert file_hashes(app_project / f"of-{lock}", "cloned-3-*.whl") == file_hashes(app_project / "of-uv.lock", "cloned-3-*.whl")
    assert "['backend.py', 'data/table', 'pyproject.toml']" in read_main_module_source_from_wheel(app_project.find_one("of-uv.lock/cloned*.whl"))
    assert "cloned 3" in read_main_module_source_from_wheel(app_project.find_one("of-uv.lock/user*.whl"))
    app_project.run("asaman lock; asaman bundle --cache-dir second")
    asaman("verify of-uv.lock --cache-dir second", "inputs of 2 wheels: from the build lock")
    asaman("sync -o of-uv.lock", " + cloned==3")
    assert "cloned" not in app_project.run("uv sync; poetry install --no-root")

    app_project.run("uv venv --clear; rm verified-uv.txt")
    # Remove the verified file and the settings that `asaman sync` wrote. Otherwise `asaman build` would not print uv's install commands.
    write_pyproject(app_project, [requirement, "user"], POETRY_SOURCE_TOML + PDM_SETTINGS)
    shutil.rmtree(library)
    app_project.run(extract_install_commands(asaman("build --bundle bundle.tar --cache-dir third", "--no-sync")), "+ cloned==3")


def test_build_dependency_comes_from_uv_workspace_instead_of_index(app_project, asaman):
    app_project.write({"pyproject.toml": '[tool.uv.workspace]\nmembers = ["libs/**"]\n[tool.uv]\nbuild-constraint-dependencies = ["tool<2"]\n'})
    app_project.at("outer").write(make_source_files("outer", ["cloned<9"], more='[tool.uv.sources]\ncloned = { path = "../inner" }\n'))
    app_project.at("inner").write(make_source_files("cloned"))
    app_project.at("libs/deep/member").write(make_source_files("member", ["outer"], more='[tool.uv.sources]\nouter = { path = "../../../outer" }\n'))
    direct = app_project.at("libs/direct").write(
        make_source_files("direct", ["member", "tool"], more="[tool.uv.sources]\nmember = { workspace = true }\n")
    )
    app_project.at("libs/indirect").write(make_source_files("indirect", ["wrapper"]))
    app_project.at("libs/unpinned").write(make_source_files("unpinned", ["lint"], more='[tool.uv.sources]\nlint = { git = "file:///nowhere" }\n'))
    app_project.commit()
    app_project.run("asaman lock libs/direct; asaman build libs/direct --release -o dist; asaman build libs/indirect")
    assert "['member 1', 'tool 1']" in read_main_module_source_from_wheel(app_project.find_one("dist/direct*.whl"))
    assert "member 1" in read_main_module_source_from_wheel(app_project.find_one("wheels/indirect*.whl"))
    direct.run("asaman build . --keep-sources; asaman verify wheels", "from the build lock pyproject.build.toml")
    direct.run("sed -i s/ours/marker/ backend.py; asaman verify wheels --find-links wheels", "differs", code=1)
    asaman("build libs/unpinned", "[tool.uv.sources] gives lint a URL or path source", code=1)


@pytest.mark.parametrize(("options", "text"), [
    ("--no-binary web", "no wheel was verified"), ("--only-binary web\n--no-binary :all:", "unexplained"), ("-c limits.txt", "unexplained")])
def test_verify_skips_wheel_only_if_requirements_file_forces_a_source_build(app_project, asaman, options, text):
    app_project.write({"limits.txt": "--no-binary web\n", "requirements.txt": f"{options}\nweb==1\n"})
    asaman("verify --quick", text, code=1)


def test_verify_skips_wheel_only_while_valid_uv_config_forces_a_source_build(app_project, asaman):
    settings = '[tool.uv]\nno-binary-package = ["web"]\n'
    write_pyproject(app_project, ["web"], settings)
    app_project.run("uv lock")
    app_project.commit()
    asaman("verify --quick", "your installer builds the sdist: web 1", code=1)
    write_pyproject(app_project, ["web"], settings + 'compile-bytecode = "wrong"')
    asaman("verify --quick", "unexplained", code=1)
    write_pyproject(app_project, ["web"])
    asaman("verify --quick --since HEAD", "unexplained", code=1)
