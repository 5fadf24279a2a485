"""Plays random working days with real installers. No step may let a published wheel run, or mislead `asaman status`."""

import json
import random

import pytest
import tomllib
from builds.applications import SITE_PACKAGES_GLOB
from harness import seed
from harness.packages import read_archive
from sync.sample_projects import LOCK_FILES, installed_package_origins, lock_dependencies, make_fake_wheel_and_sdist, set_up_project_and_index

NAMES = ["ant", "bee", "cat", "dog"]
ADD_COMMANDS = {"uv": "uv add -q", "poetry": "poetry add -q"}
RUN_COMMANDS = {"uv": "uv run -q python -c pass", "poetry": "poetry install -q"}


class Day:
    """Each step is one thing that a developer does. The installer then runs, as it does by habit."""

    def __init__(self, app, tool, rng):
        self.app, self.tool, self.rng, self.branches = app, tool, rng, []
        self._save()

    def add(self):
        self.app.run(f"{ADD_COMMANDS[self.tool]} {self.rng.choice(sorted(set(NAMES) - set(self._read_lock())) or NAMES)}==1")

    def upgrade(self):
        self._change_version(self.app, self.rng.choice(sorted(set(NAMES) & set(self._read_lock()))))

    def switch(self):
        self._save()
        self.app.run(f"git switch -q {self.rng.choice(self.branches[:-1])}; {RUN_COMMANDS[self.tool]}")

    def pull(self):
        self._let_colleague_change("ant")
        self.app.run(f"git pull -q ../colleague; {RUN_COMMANDS[self.tool]}")

    def merge(self):
        self._let_colleague_change("lint")
        self._change_version(self.app, "ant")
        self._save()
        self.app.run("git pull -q --no-rebase --no-commit ../colleague", code=(0, 1))
        self.app.run(f"git checkout -q HEAD {LOCK_FILES[self.tool]}; {self.tool} lock -q; {RUN_COMMANDS[self.tool]}")

    def run(self):
        assert self.app.run("asaman run python -c 'import ant; print(ant.ORIGIN)' 2> ../log") == "ours\n"
        self.app.run("asaman status")

    def sync(self):
        self.app.run("asaman sync; asaman status")

    def _save(self):
        self.app.run("asaman sync")
        self.app.commit()
        self.branches.append(f"day{len(self.branches)}")
        self.app.run(f"git branch {self.branches[-1]}")

    def _read_lock(self):
        return {package["name"]: package["version"] for package in tomllib.loads(self.app.read(LOCK_FILES[self.tool]))["package"]}

    def _change_version(self, project, name):
        project.run(f"{ADD_COMMANDS[self.tool]} {'--group dev' * (name == 'lint')} {name}=={3 - int(self._read_lock()[name])}")

    def _let_colleague_change(self, name):
        self._save()
        self.app.run("rm -rf ../colleague; git clone -q . ../colleague")
        colleague = self.app.at("../colleague")
        self._change_version(colleague, name)
        colleague.run("asaman sync --no-install")
        colleague.commit()

    def _has_files_of_own_wheel(self, release):
        site = self.app.find_one(SITE_PACKAGES_GLOB)
        return any(
            all((site / path).is_file() and (site / path).read_bytes() == content for path, content in read_archive(wheel).items()
                if not path.endswith("/RECORD"))
            for wheel in self.app.path.glob(f"wheels/{release}-*.whl")
        )

    def check(self):
        locked = self._read_lock()
        output = self.app.run("asaman status --json - 2> ../log && echo 0 || echo $?")
        report, code = json.loads(output[:-2]), int(output[-2:])
        states = {package["name"]: package["state"] for package in report["packages"]}
        for release, origin in installed_package_origins(self.app).items():
            name, version = release.split("-")
            if name in locked and name != "app":
                is_own = self._has_files_of_own_wheel(release)
                assert origin == ("ours" if is_own else "refused"), release
                assert (states[name] == "built") == (is_own and version == locked[name]), (release, report)
                assert code == 1 or states[name] == "built"


@pytest.mark.parametrize("tool", ["uv", pytest.param("poetry", marks=pytest.mark.heavy)])
def test_every_import_gives_an_own_wheel_or_the_error_of_the_guard(shared, project, index, pytestconfig, tool):
    app = set_up_project_and_index(shared, project, index, tool, "check-updates = false\n")
    app.env["POETRY_VIRTUALENVS_IN_PROJECT"] = "true"
    for name in NAMES:
        index.publish(make_fake_wheel_and_sdist(name, "1", "") | make_fake_wheel_and_sdist(name, "2", "base"))
    lock_dependencies(app, tool, ["ant==1"], ["lint==1"])
    rng = random.Random(f"{seed()} {tool}")
    day = Day(app, tool, rng)
    steps = [day.add, day.upgrade, day.switch, day.pull, day.merge, day.run, day.sync]
    for step in rng.sample(steps, len(steps)) + rng.choices(steps, k=20 * pytestconfig.option.long):
        print("step:", step.__name__)
        step()
        day.check()
