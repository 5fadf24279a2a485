"""uv, Poetry, PDM and Pipenv judge asaman sync after random steps of a team."""

import contextlib
import random
import subprocess

import pytest
from harness import seed
from harness.project import wait_for
from sync.sample_projects import inspect_environment, installed_origins, lock_dependencies, make_release, set_up_project

# What installs the lock with the group dev, and without it.
INSTALL = {
    "uv": ("uv sync", "uv sync --no-dev"),
    "poetry": ("poetry install", "poetry install --without dev"),
    "pdm": ("pdm sync", "pdm sync --prod"),
    "pipenv": ("pipenv sync --dev", "pipenv sync"),
}
CONFLICTS = """optional-dependencies = { old = ["tensor==1"], new = ["tensor==2"] }
[tool.uv]
conflicts = [[{ extra = "old" }, { extra = "new" }]]"""
EDITABLE = "uv pip list --python .venv --format json"
UV_VARIABLES = {"UV_NO_DEV": 1, "UV_NO_GROUP": "dev", "UV_NO_DEFAULT_GROUPS": 1, "UV_NO_INSTALL_PROJECT": 1, "UV_NO_EDITABLE": 1}


class Team:
    """`lint` stays in the group dev, as some tools refuse an empty group."""

    more_settings, sync = "", "asaman sync"

    def __init__(self, app, tool, chance):
        self.app, self.tool, self.chance = app, tool, chance
        self.main, self.lint, self.branches = {"web": 1}, 1, []
        self.environment = None
        self.lock()

    def lock(self):
        lock_dependencies(self.app, self.tool, [f"{name}=={version}" for name, version in self.main.items()], [f"lint=={self.lint}"], self.more_settings)

    def add(self):
        self.main[self.chance.choice(sorted({"web", "large", "extra"} - set(self.main)) or ["extra"])] = 1
        self.lock()

    def drop(self):
        self.main.pop(self.chance.choice(sorted(self.main) or ["web"]), None)
        self.lock()

    def update(self):
        name = self.chance.choice(sorted(set(self.main) - {"extra"}) + ["lint"])
        if name == "lint":
            self.lint = 3 - self.lint
        else:
            self.main[name] = 3 - self.main[name]
        self.lock()

    def switch(self):
        commit, main, self.lint = self.chance.choice(self.branches)
        self.main = dict(main)
        self.app.commit()
        self.app.run(f"git checkout -q --detach {commit}")

    def install(self):
        self.app.run(INSTALL[self.tool][0])

    def kill(self):
        """Stops an update of `large`, most often while the environment changes. Then the lock may change again."""
        self.main["large"] = 3 - self.main.get("large", 2)
        self.lock()
        manifest = self.app / self.environment / "asaman-installed.json"
        before, delay = manifest.stat().st_mtime_ns, self.chance.uniform(0, 2)
        with self.app.start(self.sync) as process:
            if self.chance.random() < 0.75:
                wait_for(lambda: process.poll() is not None or manifest.stat().st_mtime_ns != before, pause=0.002)
                delay /= 8
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(delay)
        self.chance.choice([self.lock, self.drop, self.switch])()

    def sync_and_judge(self):
        no_dev = self.chance.random() < 0.3
        option = " --no-dev" * no_dev
        self.app.run("asaman sync" + option)
        self.environment, found = inspect_environment(self.app, f"{self.tool} run{option * (self.tool == 'uv')} python")
        self.app.run(["uv", "pip", "check", "--python", self.environment])
        self.branches.append((self.app.commit(), dict(self.main), self.lint))

        judge = self.app.at("../judge")
        judge.run("git -C ../project archive HEAD | tar x; uv venv -q --clear --no-project; " + INSTALL[self.tool][no_dev])
        selected = installed_origins(judge)
        assert {name: found.get(name) for name in selected} == dict.fromkeys(selected, "ours")
        # Outside the project, what the tool installed stays, with what it needs.
        assert set(found) == set(selected) or ("published" in found.values() and not self.environment.startswith(str(self.app)))


class TeamWithSettings(Team):
    """Each sync draws one of two conflicting extras, and some of uv's variables."""

    more_settings, sync = CONFLICTS, "asaman sync --no-install; asaman sync --locked --extra old"

    def sync_and_judge(self):
        extra = self.chance.choice(["old", "new", None])
        app = self.app.at(**dict(self.chance.sample(sorted(UV_VARIABLES.items()), 2)))
        app.run(f"asaman sync --no-install; asaman sync --locked --extra {extra or ':none:'}")
        self.environment, found = inspect_environment(app)
        self.branches.append((app.commit(), dict(self.main), self.lint))

        judge = app.at("../judge")
        judge.run("git -C ../project archive HEAD | tar x; uv venv -q --clear --no-project; uv sync" + f" --extra {extra}" * bool(extra))
        assert found == dict.fromkeys(installed_origins(judge), "ours")
        assert ("editable" in app.run(EDITABLE)) == ("editable" in judge.run(EDITABLE))


def walk(members, chance, pytestconfig):
    members.sync_and_judge()
    steps = [members.add, members.drop, members.update, members.switch, members.install, members.kill]
    for step in chance.choices([*steps, members.kill], k=25) if pytestconfig.option.long else chance.sample(steps, 2):
        print("step:", step.__name__)
        step()
        members.sync_and_judge()


@pytest.mark.heavy
def test_uv_installs_the_same_with_its_variables_and_conflicting_extras(shared, project, index, pytestconfig):
    print(f"E2E_SEED={seed()}")
    chance = random.Random(seed())
    index.publish(make_release("tensor", "1", "base") | make_release("tensor", "2", ""))
    app = set_up_project(shared, project, index, "uv", 'groups = ["dev"]\nextras = ["old", "new"]\n')
    walk(TeamWithSettings(app, "uv", chance), chance, pytestconfig)


@pytest.mark.parametrize("tool", ["uv", *(pytest.param(tool, marks=pytest.mark.heavy) for tool in ("poetry", "pdm", "pipenv"))])
def test_the_tool_finds_our_wheels_after_each_step(shared, project, index, pytestconfig, tool):
    print(f"E2E_SEED={seed()}")
    chance = random.Random(f"{seed()} {tool}")
    members = Team(set_up_project(shared, project, index, tool, 'groups = ["dev"]\n'), tool, chance)
    walk(members, chance, pytestconfig)
    project.run(["asaman", "sync"])
    project.run(["asaman", "verify", members.environment, "--wheels", "wheels"])
