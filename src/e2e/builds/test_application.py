"""Tests the path from a uv, Poetry, PDM or pip lock file to an installed and verified environment."""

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
def app(shared, project, index):
    """Returns an empty application project that has the lock tools and an index of test packages."""
    return set_up_application(shared, project, index)


def read_main_module(wheel):
    return read_archive(wheel)[wheel.name.split("-")[0] + ".py"].decode()


def extract_install_commands(output):
    """Returns the shell commands that `asaman build` printed after "To install"."""
    commands = re.findall(r"(?m)^  (.*)", output.partition("To install")[2])
    assert commands
    return "\n".join(commands)


def assert_built_wheels_replace_published(app, lock, tool_command):
    """Asserts that the install commands printed by `asaman build` replace the published wheels, and that `tool_command` does not undo this."""
    original_lock = app.read(lock)
    output = app.run(f"asaman build {lock} --only-binary closed", "closed 1 is the published wheel", "lacks 1 file")
    check_command = output.partition("To check the environment: ")[2]
    app.run(check_command, "the published wheel is installed, not the one in wheels", code=1)
    app.run(extract_install_commands(output), "not built from source: closed 1")
    app.run(f"{tool_command} {PRINT_ORIGIN_COMMAND}", "ours")
    app.run(check_command, "2 of 2 installed packages", "not built by asaman: closed 1")
    assert app.read(lock) == original_lock


@pytest.mark.heavy
def test_uv_run_does_not_replace_wheels_built_from_source(app, asaman):
    write_pyproject(app, ["web", "closed"])
    app.run("uv sync")
    asaman("build", "--only-binary closed", "web-1-py3-none-any.whl", code=1)
    assert_built_wheels_replace_published(app, "uv.lock", "uv run")
    asaman("evidence wheels", code=1)
    components = json.loads(read_archive(app / "evidence.zip")["bom.cdx.json"])["components"]
    assert [component["name"] for component in components if "asaman:origin" in str(component)] == ["closed"]
    assert not wrapped_text("after installation").search(asaman("verify --quick .venv -v", "pass the wheel's directory with `--wheels`", code=1))
    app.run("sed -i '1c#!/other/python' .venv/bin/web")
    asaman("verify .venv --wheels wheels", "bin/web", code=1)
    app.run("cp -r wheels swapped; cd swapped; mv web*.json $(ls closed*).build.json")
    app.run("asaman-generate -w swapped -s closed", "has neither a build record (.build.json) nor a hash", code=1)
    app.run("asaman-generate --check; rm -r wheels; asaman-generate --check", "hashes not checked")


@pytest.mark.heavy
def test_poetry_install_does_not_replace_wheels_built_from_source(app):
    write_pyproject(app, ["web", "closed"], POETRY_SOURCE_TOML)
    app.run("touch app.py; python3 -m venv .venv; poetry install")
    (app.find_one(SITE_PACKAGES_GLOB) / "pip-1.virtualenv").touch()  # Environments created by Poetry contain this marker file.
    assert_built_wheels_replace_published(app, "poetry.lock", "poetry install; poetry run")


@pytest.mark.heavy
def test_pdm_sync_does_not_replace_wheels_built_from_source(app):
    write_pyproject(app, ["web", "closed"], PDM_SETTINGS)
    app.run("uv venv --no-project; pdm install")
    assert_built_wheels_replace_published(app, "pdm.lock", "pdm sync; pdm run")


@pytest.mark.heavy
def test_pip_and_documented_dockerfile_install_wheels_built_from_source(app, asaman):
    app.run("uv pip compile - --generate-hashes -o requirements.txt; python3 -m venv .venv", input="web\nclosed\n")
    app.env |= {"VIRTUAL_ENV": app / ".venv", "PATH": f"{app}/.venv/bin:{app.env['PATH']}"}
    install_command = "pip --python .venv install -r requirements.txt;"
    app.run(install_command)
    assert_built_wheels_replace_published(app, "requirements.txt", install_command)
    dockerfile = (CHECKOUT / "docs/guides/deploy.md").read_text().partition("```dockerfile")[2].partition("```")[0]
    app.run("\n".join(re.findall(r"(?m)^RUN (.*)", dockerfile)).replace("/opt/venv", "image").replace("verified-uv", "verified-requirements"))
    asaman("verify image --wheels wheels", "2 of 2")
    app.run("echo '# marker' >> image/lib/*/site-packages/pip/__init__.py")
    asaman("verify image --wheels wheels", "pip", code=1)


def test_build_applies_uv_build_settings_like_uv(app, asaman):
    write_pyproject(app, ["web", "helper==1"], UV_BUILD_SETTINGS)
    app.run("uv sync")
    module_built_by_uv = app.read(f"{SITE_PACKAGES_GLOB}/web.py")
    assert "['helper 1', 'tool 1'], 'small'" in module_built_by_uv
    app.run(extract_install_commands(app.run("asaman lock; asaman build")))
    assert read_main_module(app.find_one("wheels/web*.whl")) == module_built_by_uv
    assert "Installed" not in app.run("uv sync")
    asaman("verify wheels --require match")
    write_pyproject(app, ["web", "helper==1"])
    asaman("verify wheels", wrapped_text("build settings differ from yours"), code=1)


@pytest.mark.heavy
def test_dependency_groups_and_extras_are_built_only_on_request(app, asaman):
    write_pyproject(app, ["helper==1"], '[project.optional-dependencies]\nmore = ["web"]\n[dependency-groups]\ndev = ["lint"]\n')
    app.run("uv lock; asaman lock --all-groups --all-extras", "3 packages")
    asaman("build", "1 package in dependency groups (dev)", "`uv sync` installs dev", "in extras (web 1)")
    asaman("bundle --group dev")
    app.run(extract_install_commands(asaman("build --group dev --bundle bundle.tar")), "+ lint==1")
    app.run("git init")
    app.at("below").run("asaman verify ../wheels", "inputs of 2 wheels: from the build lock ../uv.lock.build.toml")
    asaman("stress uv.lock --extra more --vary nothing", "web", "in dependency groups (dev)")


@pytest.mark.heavy
def test_git_dependency_is_built_from_locked_commit_for_every_lock_format(app, asaman, repository):
    repository("data").write({"table": ""}).commit()
    library = repository("library")
    library.at("sub").write(make_source_files("cloned", version='dynamic = ["version"]'))
    library.run("git init -qb main; git submodule add https://code.example/team/data sub/data")
    requirement = f"cloned @ git+https://code.example/team/library@{library.commit('v3')}#subdirectory=sub"
    library.write({"sub/later": ""}).commit()
    write_pyproject(app, [requirement, "user"], POETRY_SOURCE_TOML + PDM_SETTINGS)
    app.env["POETRY_SYSTEM_GIT_CLIENT"] = "true"
    app.write({"requirements.txt": requirement}).run("uv venv --no-project; uv export -o pylock.toml; poetry lock; pdm lock")

    for lock in ("uv.lock", "pylock.toml", "poetry.lock", "pdm.lock", "requirements.txt"):
        asaman(f"build {lock} -o of-{lock}")
        assert file_hashes(app / f"of-{lock}", "cloned-3-*.whl") == file_hashes(app / "of-uv.lock", "cloned-3-*.whl")
    assert "['backend.py', 'data/table', 'pyproject.toml']" in read_main_module(app.find_one("of-uv.lock/cloned*.whl"))
    assert "cloned 3" in read_main_module(app.find_one("of-uv.lock/user*.whl"))
    app.run("asaman lock; asaman bundle --cache-dir second")
    asaman("verify of-uv.lock --cache-dir second", "inputs of 2 wheels: from the build lock")
    asaman("sync -o of-uv.lock", " + cloned==3")
    assert "cloned" not in app.run("uv sync; poetry install --no-root")

    app.run("uv venv --clear")
    # Rewriting pyproject.toml removes the table that `asaman sync` added, so `asaman build` prints the installer's commands.
    write_pyproject(app, [requirement, "user"], POETRY_SOURCE_TOML + PDM_SETTINGS)
    shutil.rmtree(library)
    app.run(extract_install_commands(asaman("build --bundle bundle.tar --cache-dir third", "--no-sync")), "+ cloned==3")


def test_build_dependency_on_workspace_member_is_not_taken_from_index(app, asaman):
    app.write({"pyproject.toml": '[tool.uv.workspace]\nmembers = ["libs/**"]\n[tool.uv]\nbuild-constraint-dependencies = ["tool<2"]\n'})
    app.at("outer").write(make_source_files("outer", ["cloned<9"], more='[tool.uv.sources]\ncloned = { path = "../inner" }\n'))
    app.at("inner").write(make_source_files("cloned"))
    app.at("libs/deep/member").write(make_source_files("member", ["outer"], more='[tool.uv.sources]\nouter = { path = "../../../outer" }\n'))
    direct = app.at("libs/direct").write(make_source_files("direct", ["member", "tool"], more="[tool.uv.sources]\nmember = { workspace = true }\n"))
    app.at("libs/indirect").write(make_source_files("indirect", ["wrapper"]))
    app.at("libs/unpinned").write(make_source_files("unpinned", ["lint"], more='[tool.uv.sources]\nlint = { git = "file:///nowhere" }\n'))
    app.commit()
    app.run("asaman lock libs/direct; asaman build libs/direct --release -o dist; asaman build libs/indirect")
    assert "['member 1', 'tool 1']" in read_main_module(app.find_one("dist/direct*.whl"))
    assert "member 1" in read_main_module(app.find_one("wheels/indirect*.whl"))
    direct.run("asaman build . --keep-sources; asaman verify wheels", "from the build lock pyproject.build.toml")
    direct.run("sed -i s/ours/marker/ backend.py; asaman verify wheels --find-links wheels", "differs", code=1)
    asaman("build libs/unpinned", "[tool.uv.sources] gives lint a URL or path source", code=1)


@pytest.mark.parametrize(("options", "code"), [("--no-binary web", 0), ("--only-binary web\n--no-binary :all:", 1), ("-c limits.txt", 1)])
def test_verify_honors_no_binary_only_when_all_installers_would(app, asaman, options, code):
    app.write({"limits.txt": "--no-binary web\n", "requirements.txt": f"{options}\nweb==1\n"})
    asaman("verify --quick", code=code)


def test_verify_honors_no_binary_package_only_while_uv_applies_it(app, asaman):
    settings = '[tool.uv]\nno-binary-package = ["web"]\n'
    write_pyproject(app, ["web"], settings)
    app.run("uv lock")
    app.commit()
    asaman("verify --quick", "your installer builds the sdist: web 1")
    write_pyproject(app, ["web"], settings + 'compile-bytecode = "wrong"')
    asaman("verify --quick", "unexplained", code=1)
    write_pyproject(app, ["web"])
    asaman("verify --quick --since HEAD", "unexplained", code=1)
