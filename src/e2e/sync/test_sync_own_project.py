"""Tests that `asaman sync` rebuilds the user's own projects when `uv sync` does."""

import os
import random

import pytest
from harness import seed
from harness.locktools import install_programs
from harness.packages import IN_TREE_BACKEND
from sync.sample_projects import installed_package_origins, lock_dependencies, set_up_project_and_index
from sync.test_sync_replay import is_full_run

OTHER_UV_VERSION = "0.14.0"
# The installed METADATA has a hash of every input, including those that no cache key names. So it shows when the last build ran.
BACKEND = r'''
import glob, hashlib, os, subprocess, tomllib, zipfile

def build_editable(folder, config_settings=None, metadata_directory=None):
    name = tomllib.load(open("pyproject.toml", "rb"))["project"]["name"]
    files = sorted(["pyproject.toml", *glob.glob("*.cfg"), *glob.glob("data/**/*.*", recursive=True), *glob.glob("src/*/module*.py")])
    git = subprocess.run("git show-ref --head", shell=True, capture_output=True).stdout
    inputs = [(file, open(file).read()) for file in files], git, os.environ.get("FLAVOR"), config_settings
    open(f"src/{name}/generated.txt", "a").close()
    info, wheel = f"{name}-1.dist-info", f"{name}-1-py3-none-any.whl"
    with zipfile.ZipFile(f"{folder}/{wheel}", "w") as archive:
        archive.writestr(f"{name}.pth", os.path.abspath("src"))
        digest = hashlib.sha256(repr(inputs).encode()).hexdigest()
        archive.writestr(f"{info}/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: 1\n\n{digest}")
        archive.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        archive.writestr(f"{info}/RECORD", "".join(f"{path},,\n" for path in [*archive.namelist(), f"{info}/RECORD"]))
    return wheel
'''
CACHE_KEYS = [
    '"setup.cfg"', '{ file = "data/a.in" }', '{ file = "data/**/*.in" }', '{ file = "*.{in,cfg}" }', '{ file = "data/[ab].*" }', '{ dir = "src" }',
    '{ dir = "data/deep" }', "{ git = true }", "{ git = { tags = true } }", "{ git = { commit = true, tags = true } }", '{ env = "FLAVOR" }'
]
EDITED_FILES = ["setup.cfg", "data/a.in", "data/b.txt", "data/deep/c.in", "data/deep/er/d.in", "src/NAME/module.py"]
FOLDERS = {"app": ".", "lib": "lib"}


def write_pyproject(app, name, uv_settings=""):
    """Writes the pyproject.toml of the workspace root `app`, or of its member `lib`."""
    dependencies = ["lib"] if name == "app" else []
    workspace = 'workspace = { members = ["lib"] }\nsources = { lib = { workspace = true } }\n' if name == "app" else ""
    table = f'[project]\nname = "{name}"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {dependencies}\n'
    app.at(FOLDERS[name]).write({"pyproject.toml": f"{table}{IN_TREE_BACKEND}\n[tool.uv]\n{workspace}{uv_settings}\n"})


@pytest.fixture
def app(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv").write({".gitignore": ".venv\ngenerated.txt\n"})
    project.env["PYTHONDONTWRITEBYTECODE"] = "1"
    for name, folder in FOLDERS.items():
        project.at(folder).write({"backend.py": BACKEND, f"src/{name}/__init__.py": ""})
        write_pyproject(project, name)
    project.run("rm app.py; uv lock")
    project.commit()
    return project


@pytest.fixture
def other_uv(shared):
    """Returns a directory with a real uv of another version than asaman's."""
    return install_programs(shared, "other-uv", [f"uv=={OTHER_UV_VERSION}"])


class RandomEditor:
    """Edits a workspace at random. Each edit that takes a name changes the project with that name."""

    def __init__(self, app, rng):
        self.app, self.rng = app, rng

    def choose_cache_keys(self, name):
        keys = ", ".join(['"pyproject.toml"', *self.rng.sample(CACHE_KEYS, 5)])
        write_pyproject(self.app, name, f"cache-keys = [{keys}]" if self.rng.random() < 0.8 else "")

    def write_file(self, name):
        path = self.rng.choice(EDITED_FILES).replace("NAME", name)
        folder = self.app.at(FOLDERS[name]).write({path: f"# {self.rng.random()}\n"})
        if self.rng.random() < 0.5:
            os.utime(folder / path, (1e9, 1e9))

    def delete_file(self, name):
        self.app.at(FOLDERS[name]).run(["rm", "-rf", self.rng.choice([*EDITED_FILES, "data/deep"]).replace("NAME", name)])

    def replace_source_directory(self, name):
        self.app.at(FOLDERS[name]).run("cp -a src ../copy; rm -r src; mv ../copy src")

    def change_repository(self, _name):
        tag = f"git tag -f {self.rng.choice(['v1', 'release/v2'])}"
        self.app.run(self.rng.choice(["git commit -qm change --allow-empty", tag, f"{tag}; git pack-refs --all"]))

    def change_variable(self, _name):
        self.app.env["FLAVOR"] = self.rng.choice([None, "sweet", "sour"])

    def change_uv_settings(self, name):
        mode = f'{{ mode = "{self.rng.randrange(3)}" }}'
        settings = ["", f"config-settings = {mode}", f"config-settings-package = {{ {name} = {mode} }}", f'reinstall-package = ["{name}"]']
        self.app.write({"../.config/uv/uv.toml": self.rng.choice(settings)})

    def edit(self):
        edits = [self.choose_cache_keys, self.delete_file, self.replace_source_directory, self.change_variable, self.change_uv_settings]
        edit, name = self.rng.choice(edits + [self.write_file] * 4 + [self.change_repository] * 2), self.rng.choice(list(FOLDERS))
        print("edit:", edit.__name__, name)
        edit(name)


def read_installed_metadata(app, environment):
    return {name: app.at(environment).read(f"lib/*/site-packages/{name}-1.dist-info/METADATA") for name in FOLDERS}


def test_sync_gives_same_environment_as_uv_sync_after_random_edits(app, pytestconfig):
    editor = RandomEditor(app, random.Random(seed()))
    for name in FOLDERS:
        editor.choose_cache_keys(name)
    for _ in range(100 if pytestconfig.option.long else 6):
        app.run("asaman sync; UV_CACHE_DIR=../judge-cache UV_PROJECT_ENVIRONMENT=../judge uv sync")
        assert read_installed_metadata(app, ".venv") == read_installed_metadata(app, "../judge")
        editor.edit()


def test_sync_is_idle_until_a_cache_key_changes(app):
    write_pyproject(app, "lib", f"cache-keys = [{', '.join(CACHE_KEYS)}]")
    app.run("asaman sync; echo 'VALUE = 1' > src/app/module.py")
    assert not is_full_run(app)
    assert "updated" not in app.run("touch uv.lock; asaman sync")
    for change in ("mkdir -p lib/data/new; touch lib/data/new/e.in", "git tag v1", "git commit -qm change --allow-empty", "export FLAVOR=sour"):
        assert "~ app" not in app.run(f"{change}; asaman sync", "~ lib==1")
    assert not is_full_run(app.at(FLAVOR="sour"))


def test_project_with_an_unknown_import_hook_is_built_once(shared, project, index):
    app = set_up_project_and_index(shared, project, index, "uv")
    editable = 'def build_editable(folder, *_, **__):\n    return wheel(folder, "app", "1", {"app.pth": "import _hook\\n", "_hook.py": "X = 1\\n"})\n'
    app.write({"backend.py": app.read("backend.py") + editable})
    lock_dependencies(app, "uv", ["web==1"])
    app.run("asaman sync; asaman status")
    assert "reinstalled" not in app.run("touch uv.lock; asaman sync", "cannot verify")
    app.run("cd .venv/lib/*/site-packages; rm _hook.py; echo 'X = 2' > _hook.py")
    app.run("asaman status", "modified", code=1)
    app.run("asaman sync; grep 1 .venv/lib/*/site-packages/_hook.py", "reinstalled")


def test_sync_follows_config_settings_although_uv_searches_wheels_directory(app):
    for mode in ("fast", "safe"):
        app.write({"uv.toml": f'find-links = ["wheels"]\nconfig-settings = {{ mode = "{mode}" }}\n'}).run("mkdir -p wheels; uv lock")
        app.run("asaman sync; UV_CACHE_DIR=../judge-cache UV_PROJECT_ENVIRONMENT=../judge uv sync")
        assert read_installed_metadata(app, ".venv") == read_installed_metadata(app, "../judge")


def test_sync_keeps_project_that_pip_installed_until_its_inputs_change(app):
    app.run("asaman sync; $TOOLS/pip --python .venv/bin/python install --no-deps --force-reinstall -e lib")
    assert "updated" not in app.run("asaman sync")
    app.run("touch -d 2001-01-01 lib/setup.cfg; asaman sync", "~ lib==1")


@pytest.mark.parametrize("first_command", ["rm -r .git", "uv sync"])
def test_sync_restores_deleted_file_that_build_generated(app, first_command):
    app.run(f"{first_command}; asaman sync; rm lib/src/lib/generated.txt")
    app.run("asaman sync; test -f lib/src/lib/generated.txt", "~ lib==1")
    assert not is_full_run(app)


def test_sync_installs_project_whatever_uv_its_settings_require(app):
    write_pyproject(app, "app", f'required-version = "=={OTHER_UV_VERSION}"')
    assert "warning" not in app.run("asaman sync", "+ app==1")


def test_sync_removes_its_package_from_shared_environment_after_uv_has_edited_the_record(shared, project, index, other_uv):
    app = set_up_project_and_index(shared, project, index, "uv").at(UV_PROJECT_ENVIRONMENT="../shared")
    lock_dependencies(app, "uv", ["web==1"])
    app.run(f"asaman sync; {other_uv}/uv sync; test ! -e ../shared/lib/*/site-packages/base-1.dist-info/REQUESTED")
    lock_dependencies(app, "uv", ["web==2"])
    app.run("asaman sync")
    assert installed_package_origins(app, "../shared/bin/python") == {"app-1": "ours", "web-2": "ours"}
