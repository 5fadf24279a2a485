"""Tests `asaman sync` on randomly changing projects, and compares its results with uv, Poetry, PDM and Pipenv."""

import contextlib
import random
import subprocess

import pytest
from harness import seed
from harness.project import wait_for
from sync.sample_projects import (
    installed_package_origins,
    lock_dependencies,
    make_fake_wheel_and_sdist,
    read_venv_path_and_packages,
    set_up_project_and_index,
)

# Maps each package manager to its two install commands: with the dev group, and without it.
INSTALL_COMMANDS = {
    "uv": ("uv sync", "uv sync --no-dev"),
    "poetry": ("poetry install", "poetry install --without dev"),
    "pdm": ("pdm sync", "pdm sync --prod"),
    "pipenv": ("pipenv sync --dev", "pipenv sync"),
}
CONFLICTING_EXTRAS = """optional-dependencies = { old = ["tensor==1"], new = ["tensor==2"] }
[tool.uv]
conflicts = [[{ extra = "old" }, { extra = "new" }]]"""
LIST_PACKAGES_COMMAND = "uv pip list --python .venv --format json"
UV_VARIABLES = {"UV_NO_DEV": 1, "UV_NO_GROUP": "dev", "UV_NO_DEFAULT_GROUPS": 1, "UV_NO_INSTALL_PROJECT": 1, "UV_NO_EDITABLE": 1}


class RandomProjectChanger:
    """Changes a project's dependencies at random, and checks that `asaman sync` installs the same packages as the package manager.

    The fake package `lint` always stays in the dev dependency group, because some package managers reject an empty group.
    """

    extra_toml, sync_command = "", "asaman sync"

    def __init__(self, app, tool, rng):
        self.app, self.tool, self.rng = app, tool, rng
        self.dependencies, self.lint_version, self.history = {"web": 1}, 1, []
        self.environment = None
        self.write_lock_file()

    def write_lock_file(self):
        lock_dependencies(
            self.app,
            self.tool,
            [f"{name}=={version}" for name, version in self.dependencies.items()],
            [f"lint=={self.lint_version}"],
            self.extra_toml,
        )

    def add_random_dependency(self):
        self.dependencies[self.rng.choice(sorted({"web", "large", "extra"} - set(self.dependencies)) or ["extra"])] = 1
        self.write_lock_file()

    def remove_random_dependency(self):
        self.dependencies.pop(self.rng.choice(sorted(self.dependencies) or ["web"]), None)
        self.write_lock_file()

    def change_dependency_version(self):
        name = self.rng.choice(sorted(set(self.dependencies) - {"extra"}) + ["lint"])
        if name == "lint":
            self.lint_version = 3 - self.lint_version
        else:
            self.dependencies[name] = 3 - self.dependencies[name]
        self.write_lock_file()

    def check_out_earlier_commit(self):
        commit, dependencies, self.lint_version = self.rng.choice(self.history)
        self.dependencies = dict(dependencies)
        self.app.commit()
        self.app.run(f"git checkout -q --detach {commit}")

    def install_with_package_manager(self):
        self.app.run(INSTALL_COMMANDS[self.tool][0])

    def kill_sync_at_random_moment(self):
        """Starts `asaman sync` and kills it at a random moment.

        A version change of the big package `large` keeps the sync busy. After the kill, the method sometimes changes the dependencies again.
        """
        self.dependencies["large"] = 3 - self.dependencies.get("large", 2)
        self.write_lock_file()
        manifest = self.app / self.environment / "asaman-installed.json"
        original_mtime, delay = manifest.stat().st_mtime_ns, self.rng.uniform(0, 2)
        with self.app.start(self.sync_command) as process:
            if self.rng.random() < 0.75:
                wait_for(lambda: process.poll() is not None or manifest.stat().st_mtime_ns != original_mtime, pause=0.002)
                delay /= 8
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(delay)
        self.rng.choice([self.write_lock_file, self.remove_random_dependency, self.check_out_earlier_commit])()

    def sync_and_compare_with_package_manager(self):
        no_dev = self.rng.random() < 0.3
        option = " --no-dev" * no_dev
        self.app.run("asaman sync" + option)
        self.environment, origins = read_venv_path_and_packages(self.app, f"{self.tool} run{option * (self.tool == 'uv')} python")
        self.app.run(["uv", "pip", "check", "--python", self.environment])
        self.history.append((self.app.commit(), dict(self.dependencies), self.lint_version))

        reference = self.app.at("../judge")
        reference.run("git -C ../project archive HEAD | tar x; uv venv -q --clear --no-project; " + INSTALL_COMMANDS[self.tool][no_dev])
        expected_releases = installed_package_origins(reference)
        assert {name: origins.get(name) for name in expected_releases} == dict.fromkeys(expected_releases, "ours")
        # asaman must remove all surplus packages, unless the virtual environment is outside the project directory.
        # In that case, asaman keeps the package manager's own installs (labelled "published") and their dependencies.
        assert set(origins) == set(expected_releases) or ("published" in origins.values() and not self.environment.startswith(str(self.app)))


class RandomProjectChangerWithUvSettings(RandomProjectChanger):
    """Also randomises the settings of each sync: it sets two UV_* environment variables, and selects the extra `old`, `new` or neither."""

    extra_toml, sync_command = CONFLICTING_EXTRAS, "asaman sync --no-install; asaman sync --locked --extra old"

    def sync_and_compare_with_package_manager(self):
        extra = self.rng.choice(["old", "new", None])
        app = self.app.at(**dict(self.rng.sample(sorted(UV_VARIABLES.items()), 2)))
        app.run(f"asaman sync --no-install; asaman sync --locked --extra {extra or ':none:'}")
        self.environment, origins = read_venv_path_and_packages(app)
        self.history.append((app.commit(), dict(self.dependencies), self.lint_version))

        reference = app.at("../judge")
        reference.run("git -C ../project archive HEAD | tar x; uv venv -q --clear --no-project; uv sync" + f" --extra {extra}" * bool(extra))
        assert origins == dict.fromkeys(installed_package_origins(reference), "ours")
        assert ("editable" in app.run(LIST_PACKAGES_COMMAND)) == ("editable" in reference.run(LIST_PACKAGES_COMMAND))


def change_project_randomly_and_check_each_sync(workflow, rng, pytestconfig):
    workflow.sync_and_compare_with_package_manager()
    steps = [
        workflow.add_random_dependency, workflow.remove_random_dependency, workflow.change_dependency_version,
        workflow.check_out_earlier_commit, workflow.install_with_package_manager, workflow.kill_sync_at_random_moment
    ]
    for step in rng.choices([*steps, workflow.kill_sync_at_random_moment], k=25) if pytestconfig.option.long else rng.sample(steps, 2):
        print("step:", step.__name__)
        step()
        workflow.sync_and_compare_with_package_manager()


@pytest.mark.heavy
def test_sync_installs_same_packages_as_uv_under_random_uv_environment_variables(shared, project, index, pytestconfig):
    rng = random.Random(seed())
    index.publish(make_fake_wheel_and_sdist("tensor", "1", "base") | make_fake_wheel_and_sdist("tensor", "2", ""))
    app = set_up_project_and_index(shared, project, index, "uv", 'groups = ["dev"]\nextras = ["old", "new"]\n')
    change_project_randomly_and_check_each_sync(RandomProjectChangerWithUvSettings(app, "uv", rng), rng, pytestconfig)


@pytest.mark.parametrize("tool", ["uv", *(pytest.param(tool, marks=pytest.mark.heavy) for tool in ("poetry", "pdm", "pipenv"))])
def test_sync_installs_same_packages_as_package_manager_after_random_project_changes(shared, project, index, pytestconfig, tool):
    rng = random.Random(f"{seed()} {tool}")
    workflow = RandomProjectChanger(set_up_project_and_index(shared, project, index, tool, 'groups = ["dev"]\n'), tool, rng)
    change_project_randomly_and_check_each_sync(workflow, rng, pytestconfig)
    project.run(["asaman", "sync"])
    project.run(["asaman", "verify", workflow.environment, "--wheels", "wheels"])
