"""Makes seeded changes to a repository with several projects, and lets uv and pip judge what `asaman review` covers.

Each release that a project gains must have a row, or a file of that project must be named as not reviewed.
The installers really install, and each wheel says which release of which index it is.
"""

import json
import os
import random
import re

import pytest
from harness import seed
from harness.index import Index
from harness.locktools import PINS, PYTHON, install_programs
from harness.packages import make_wheel

pytestmark = pytest.mark.empty_cache
GAMES, LONG_GAMES = 1, 20
VERSIONS = [f"1.{minor}" for minor in range(8)]
# With many releases, one project's row seldom hides that another project's is missing.
PUBLIC = [f"public{letter}" for letter in "abcdefghijkl"]
# Both indexes have an unrelated `twin`. `stem` requires `leaf`, which no project names.
COMMON, PRIVATE = ["twin", "stem"], "acme"
FORMATS = ["uv", "pylock", "hashed", "unhashed"]
FILES = ["pyproject.toml", "uv.lock", "pylock.toml", "requirements.in", "requirements.txt", "requirements/base.txt"]
CONSTRAINTS = "shared/constraints.txt"


def pytest_generate_tests(metafunc):
    if "number" in metafunc.fixturenames:
        metafunc.parametrize("number", range(LONG_GAMES if metafunc.config.option.long else GAMES))


def publish(index, label, names):
    for name in names:
        requirements = "Requires-Dist: leaf\n" * (name == "stem")
        for version in VERSIONS:
            index.publish(make_wheel(name, version, {f"{name}.py": f"# release: {name} {version} {label}\n"}, requirements))


@pytest.fixture
def private_index(project, index):
    project.env |= {"UV_PYTHON": PYTHON, "UV_CACHE_DIR": f"{project}-uv", "PIP_CONFIG_FILE": os.devnull, "PIP_DISABLE_PIP_VERSION_CHECK": 1}
    with Index() as private:
        publish(index, "public", [*PUBLIC, *COMMON, "leaf"])
        publish(private, "private", [PRIVATE, "twin"])
        yield private


class Member:
    """A project or script of the repository. The methods with the prefix `move_` each make one change to it."""

    def __init__(self, game, folder, format):
        self.game, self.rng, self.folder, self.format = game, game.rng, folder, format
        self.pins = {name: self.choose_pin() for name in [*self.rng.sample(PUBLIC, 2), *COMMON]}
        self.has_private_index = self.is_damaged = False
        self.write()

    def choose_pin(self, other_than=None):
        return self.rng.choice([pin for version in VERSIONS[:-1] if (pin := f"=={version}") != other_than])

    def list_files(self):
        return [os.path.normpath(f"{self.folder}/{name}") for name in (["tool.py", "tool.py.lock"] if self.format == "script" else FILES)]

    def write(self, locks=True):
        """Writes the manifest, and lets uv lock it. `--no-config` keeps the root's index away from the other members."""
        folder, url = self.game.repository.at(self.folder), self.game.private_index.url
        lines = [name + pin for name, pin in self.pins.items()]
        table = f'requires-python = ">=3.11"\ndependencies = {json.dumps(lines)}\n[tool.uv]\n'
        table += f'[[tool.uv.index]]\nname = "company"\nurl = "{url}"\n' * self.has_private_index
        options = [f"--extra-index-url {url}"] * self.has_private_index
        compile_command = "uv pip compile -q --no-config requirements.in"
        if self.format == "uv":
            files, command = {"pyproject.toml": f'[project]\nname = "app"\nversion = "0"\n{table}'}, "uv lock -q"
        elif self.format == "script":
            block = "".join(f"# {line}\n" for line in table.splitlines())
            files, command = {"tool.py": f"# /// script\n{block}# ///\n"}, "uv lock -q --no-config --script tool.py"
        elif self.format == "unhashed":
            includes = [f"-c {os.path.relpath(CONSTRAINTS, self.folder)}", "-r requirements/base.txt"]
            files, command = {"requirements.txt": "\n".join(options + includes + lines[::2]), "requirements/base.txt": "\n".join(lines[1::2])}, "true"
        else:
            output = "-o pylock.toml" if self.format == "pylock" else "--generate-hashes --emit-index-url -o requirements.txt"
            files, command = {"requirements.in": "\n".join(options + lines)}, f"{compile_command} {output}"
        folder.write(files)
        if locks:
            folder.run(command)
        self.is_damaged = not locks

    def delete(self):
        for file in self.list_files():
            (self.game.repository / file).unlink(missing_ok=True)

    def list_install_commands(self):
        """Like `uv run`, these commands renew a lock that is outdated or missing."""
        uv_pip = 'uv pip install -q --no-config --python "$UV_PYTHON" --target "$TARGET" -r'
        pip = '"$PIP" install -q --no-cache-dir --no-compile --target "$TARGET" -r'
        return {
            "uv": ['UV_PROJECT_ENVIRONMENT="$TARGET" uv sync -q'],
            "script": ['VIRTUAL_ENV="$TARGET" uv sync -q --no-config --active --script tool.py'],
            "pylock": [f"{uv_pip} pylock.toml"],
        }.get(self.format, [f"{uv_pip} requirements.txt", f"{pip} requirements.txt"])

    def move_raise_pin(self):
        name = self.rng.choice(sorted(self.pins))
        self.pins[name] = self.choose_pin(self.pins[name])
        self.write()

    def move_replace_package(self):
        old, new = (self.rng.choice([name for name in PUBLIC if (name in self.pins) == is_used]) for is_used in (True, False))
        self.pins[new] = self.choose_pin(self.pins.pop(old))
        self.write()

    def move_loosen_pin(self):
        self.pins[self.rng.choice(sorted(self.pins))] = ">=1"
        self.write()

    def move_switch_index(self):
        """Keeps the version of `twin`, and takes it from the other index."""
        self.has_private_index = not self.has_private_index
        if not self.pins.pop(PRIVATE, None):
            self.pins[PRIVATE] = self.choose_pin()
        # uv would keep the hashes that a requirements file has.
        self.delete()
        self.write()

    def move_switch_format(self):
        self.delete()
        self.format = self.rng.choice([format for format in FORMATS if format != self.format])
        self.move_raise_pin()

    def move_leave_lock_behind(self):
        name = self.rng.choice(sorted(self.pins))
        self.pins[name] = self.choose_pin(self.pins[name])
        self.write(locks=False)

    def move_remove_lock(self):
        (self.game.repository / self.list_files()[1]).unlink(missing_ok=True)
        self.is_damaged = True

    def move_add_harmless_lock(self):
        self.game.repository.at(self.folder).write({"uv.lock": 'version = 1\nrequires-python = ">=3.11"\n'})
        self.move_raise_pin()

    def move_raise_constraint(self):
        self.game.constrain("leaf" + self.choose_pin(self.game.repository.read(CONSTRAINTS).removeprefix("leaf")))

    def move_drop_constraint(self):
        self.game.constrain(self.rng.choice(["", "leaf>=1"]))

    def move_add_project(self):
        self.game.members.append(Member(self.game, f"services/new{len(self.game.members)}", self.rng.choice(FORMATS)))


MOVES = sorted(name for name in vars(Member) if name.startswith("move_"))
FORMATS_BY_MOVE = {
    "move_switch_format": FORMATS,
    "move_leave_lock_behind": ["uv", "script"],
    "move_remove_lock": ["uv", "script"],
    "move_add_harmless_lock": ["hashed", "unhashed"],
    "move_raise_constraint": ["unhashed"],
    "move_drop_constraint": ["unhashed"],
}


class Game:
    """A repository with a member of each format, and a branch whose changes are merged after each round."""

    def __init__(self, repository, private_index, rng):
        self.repository, self.private_index, self.rng = repository, private_index, rng
        self.history, self.installed = [f"E2E_SEED={seed()}"], {}
        self.constrain("leaf==1.0")
        self.had_exact_constraint = True
        formats = [*rng.sample(FORMATS, len(FORMATS)), "script"]
        self.members = [Member(self, *member) for member in zip([".", "api", "services/worker", "web", "api/scripts"], formats, strict=True)]
        repository.commit()
        repository.run("git switch -qc bot")

    def constrain(self, line):
        self.repository.write({CONSTRAINTS: line})

    def install(self, member):
        """Returns the releases that any installer takes. It works in a copy, because uv may write a lock."""
        files = [self.repository / name for name in [*member.list_files(), *[CONSTRAINTS] * (member.format == "unhashed")]]
        key = tuple((file, file.read_text()) for file in files if file.exists())
        if key not in self.installed:
            copy = self.repository.at("../copy", TARGET=f"{self.repository}-installed")
            copy.run("rm -rf ./*")
            copy.write({file.relative_to(self.repository): text for file, text in key})
            self.installed[key] = set()
            for command in member.list_install_commands():
                output = copy.at(member.folder).run(f'rm -rf "$TARGET"; {command}; grep -rh --include="*.py" "^# release: " "$TARGET"')
                releases = set(re.findall(r"(?m)^# release: (\S+) (\S+) (\S+)$", output))
                assert {name for name, _, _ in releases} == {*member.pins, "leaf"}, f"this test is broken: {command}"
                self.installed[key] |= releases
        return self.installed[key]

    def play(self, moves):
        """Makes the moves on different members, and judges the review. Returns the number of gained releases that have a row."""
        before, idle = {member: self.install(member) for member in self.members}, list(self.members)
        self.history.append("round:")
        self.had_exact_constraint = "==" in self.repository.read(CONSTRAINTS)
        for move in moves:
            if fitting := [member for member in idle if member.format in FORMATS_BY_MOVE.get(move, [member.format])]:
                idle.remove(member := self.rng.choice(fitting))
                self.history.append(f"  {move} in {member.folder} ({member.format})")
                getattr(member, move)()
        if self.rng.random() < 0.5:
            self.repository.commit()
        start = self.repository.at(self.rng.choice([".", "docs/pages"]))
        output = start.run('asaman review --format json > "$REPORT"', code=(0, 1))
        report = json.loads(start.env["REPORT"].read_text())
        covered = sum(self.judge(member, self.install(member) - before.get(member, set()), report, start, output) for member in self.members)
        for member in self.members:
            if member.is_damaged:
                member.write()
        self.repository.commit()
        self.repository.run("git branch -f main")
        return covered

    def judge(self, member, gained, report, start, output):
        # A requirement that pins no release has a row with a name such as `leaf>=1`, and without a version.
        rows = {(re.match(r"\w+", row["name"])[0], row["version"] if row["version"] in VERSIONS else None) for row in report["updates"]}
        missing = {(name, version, index) for name, version, index in gained if not {(name, version), (name, None)} & rows}
        if member.format == "unhashed" and not self.had_exact_constraint and "==" not in self.repository.read(CONSTRAINTS):
            # asaman resolves nothing, so it misses an indirect dependency that no file has pinned, before or after.
            missing = {release for release in missing if release[0] != "leaf"}
        named = {os.path.relpath(start / entry["file"], self.repository): entry["reason"] for entry in report["not-reviewed"]}
        context = "\n".join([*self.history, f"started in {start}", f"rows: {rows}", f"not reviewed: {report['not-reviewed']}", output])
        files = member.list_files() + [CONSTRAINTS] * (member.format == "unhashed" and {name for name, _, _ in missing} == {"leaf"})
        assert not missing or named.keys() & files, f"{member.folder} gains {missing} without a word\n{context}"
        # Otherwise a review that left out every file would pass.
        assert not {"unreadable", "outside"} & {named.get(file) for file in member.list_files()}, f"{member.folder} is left out\n{context}"
        return len(gained - missing)


def test_every_gained_release_has_row_or_its_file_is_named(shared, project, private_index, number):
    pip = install_programs(shared, "pip", ["--compile-bytecode", *(pin for pin in PINS if pin.startswith("pip=="))]) / "pip"
    rng = random.Random(f"{seed()} {number}")
    game = Game(project.at(PIP=pip, REPORT=project.path.with_name("report.json")), private_index, rng)
    deck = rng.sample(MOVES, len(MOVES))
    assert sum(game.play(deck[start : start + 2]) for start in range(0, len(deck), 2))


def test_review_starts_at_root_of_project_around_working_directory(project, private_index):
    def write_pins(version):
        for folder, name in {".": "publica", "api": "publicb", "web": "publicc"}.items():
            project.write({f"{folder}/requirements.txt": f"{name}=={version}\n"})

    project.write({"api/asaman.toml": ""})
    write_pins("1.0")
    project.commit()
    write_pins("1.1")

    # Without a lock or settings, web is a part of the outer project. The updates stop, as their old releases are recent and have no hashes.
    project.at("web/src").run("asaman review", "3 updates", code=1)
    project.at("api/src").run(
        "asaman review", "publicb", "1 update:", "not reviewed: ../../web/requirements.txt: it belongs to another project", code=1)
