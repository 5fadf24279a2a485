"""Plays a seeded uploader against the four commands that check updates, and lets uv and pip judge.

A game has one to three moves from uploaders.py, of which the last one brings a marker. The users merge each update that exits with 0.
No installer may then install a marker, unless the row says `unchecked` for a reason that the uploader did not bring about:
the package has always been unchecked, or a sync went on while the real code host did not answer.

A run draws its last moves from a shuffled deck of all attacks. With --long, it goes through that deck several times.
"""

import functools
import random
import re
from dataclasses import dataclass

import pytest
from harness import seed
from harness.index import Index
from harness.locktools import PINS, PYTHON, install_programs
from harness.packages import tiny
from verify.uploaders import ATTACKS, COMPILE, HOST, LIBRARY_SOURCE, REAL, Uploader

pytestmark = [pytest.mark.x86_64, pytest.mark.empty_cache, pytest.mark.slow]
CI_GAMES, GAMES, LONG_GAMES = 4, 8, 3 * len(ATTACKS)
OUTAGE_RATE = 0.1
UV_PLATFORMS = ["", "--python-platform aarch64-apple-darwin"]
PIP_PLATFORMS = ["", "--platform macosx_11_0_arm64"]
# In these moves, an sdist gives what its wheel has. So it does not matter which of the two a command reads.
UNIFORM_MOVES = {"honest_release", "marker_in_every_file", "own_repository", "constant_replaced_by_version", "file_that_commit_deleted"}
UNIFORM_MOVES |= {name for name in ATTACKS if name.startswith("old_code")}


def pytest_generate_tests(metafunc):
    deck = random.Random(seed()).sample(sorted(ATTACKS), len(ATTACKS))
    games = range(LONG_GAMES if metafunc.config.option.long else GAMES)
    if "last_move" in metafunc.fixturenames:
        cases = [pytest.param(number, deck[number % len(deck)], marks=[] if number < CI_GAMES else pytest.mark.heavy) for number in games]
        metafunc.parametrize("number, last_move", cases)


@pytest.fixture(scope="module")
def tools(shared, workspace):
    """Returns a folder with a compiled library, and with a cache that describes this machine. Its variable PIP names a pinned pip."""
    pip = install_programs(shared, "pip", ["--compile-bytecode", *(pin for pin in PINS if pin.startswith("pip=="))]) / "pip"
    folder = workspace.at("tools", PIP=pip, XDG_CACHE_HOME=workspace / "tools/cache")
    folder.write(tiny("unused") | {"fast.c": LIBRARY_SOURCE})
    folder.run(f"{COMPILE} fast.so; asaman build --no-index -s unused-1.0.tar.gz")
    return folder


@pytest.fixture
def start_game(project, index, tools):
    with Index(lambda request: request.send(status=503)) as failing_host:
        yield functools.partial(Game, project, index, tools, failing_host)


@dataclass
class Verdict:
    """What one command made of an update. A command that exits with 0 and shows no row has passed it."""

    result: str
    output: str

    @classmethod
    def run(cls, folder, command):
        output = folder.run(command, code=(0, 1, 2))
        row = re.search(r"(?m)^(passed|unchecked|stopped) +demo ", output)
        assert output.code or not row or row[1] != "stopped", f"{command} shows a stopped update, and exits with 0"
        return cls("stopped" if output.code else row[1] if row else "passed", output)

    def fails_verification(self):
        """Whether `verify` has failed in its other job, which is to compare a wheel with its sdist."""
        return self.result == "stopped" and re.search(r"(?m)^(differs|unexplained) +demo ", self.output)


class User:
    """A project in git that depends on demo, and that gives each update to two commands.

    It merges an update that either command lets through. The other command then leaves the game, as its user would have another lock.
    """

    settings = ""

    def __init__(self, folder, tools, lock_file):
        self.folder, self.tools, self.lock_file = folder, tools, lock_file
        self.retired_commands, self.excused_markers, self.is_unchecked_since_outage = set(), set(), False
        folder.env["XDG_CACHE_HOME"] = f"{folder}-cache"
        folder.write({"asaman.toml": f'[verify]\nrepository-hosts = ["code.example"]\n{self.settings}'})
        if lock_file == "uv.lock":
            folder.write({"pyproject.toml": '[project]\nname = "app"\nversion = "0"\nrequires-python = ">=3.11"\ndependencies = ["demo"]\n'})
        self.reset_cache()
        self.lock()

    def reset_cache(self):
        self.folder.run(f'rm -rf "$XDG_CACHE_HOME"; cp -a "{self.tools}/cache" "$XDG_CACHE_HOME"')

    def lock(self):
        """Locks the newest release, as an update bot does."""
        if self.lock_file == "uv.lock":
            self.folder.run("uv lock -q --upgrade")
        else:
            self.folder.run("uv pip compile -q --upgrade --no-header --generate-hashes -o requirements.txt -", input="demo")
        self.version = re.search(r'demo(?:==|"\nversion = ")([\d.]+)', self.folder.read(self.lock_file))[1]

    def merge(self):
        self.folder.commit()
        self.merged_version, self.merged_lock = self.version, self.folder.read(self.lock_file)

    def discard(self):
        self.folder.run("git reset -q --hard; git clean -qfd")

    @staticmethod
    def list_pip_commands(requirements):
        options = f'-q --require-hashes --no-deps --target "$TARGET" {requirements}'
        return [f"uv pip install {options} {platform}" for platform in UV_PLATFORMS] + [
            f'"$PIP" install --no-compile --no-build-isolation {options} {platform}' for platform in PIP_PLATFORMS
        ]

    def install(self):
        """Runs each installer for each platform. Yields its command, and the content of all files of demo that it has installed."""
        target = self.folder.path.with_name("installed")
        for command in self.list_install_commands():
            self.folder.at(TARGET=target, PIP=self.tools.env["PIP"]).run(f'rm -rf "$TARGET"; {command}', code=(0, 1, 2))
            yield command, b"".join(file.read_bytes() for file in target.glob("**/demo/**/*") if file.is_file())

    def find_marker(self, markers):
        """Returns a sentence that names an installed marker and its installer, or None."""
        found = (f"`{command}` installs {marker}" for command, content in self.install() for marker in markers if marker.encode() in content)
        return next(found, None) if markers else None


class UserOfPublishedFiles(User):
    """Installs its lock with uv or pip."""

    def __init__(self, folder, tools, lock_file, rebuilds):
        super().__init__(folder, tools, lock_file)
        self.rebuilds = rebuilds
        self.merge()

    def check(self):
        verify = "verify --since HEAD --check-updates " + ("--tries 1" if self.rebuilds else "--quick")
        return {command: Verdict.run(self.folder, f"asaman {command}") for command in ("review --since HEAD", verify)}

    def list_install_commands(self):
        if self.lock_file == "uv.lock":
            return [f'UV_PROJECT_ENVIRONMENT="$TARGET" uv sync -q --frozen {platform}' for platform in UV_PLATFORMS]
        return self.list_pip_commands("-r requirements.txt")


class UserOfSyncedWheels(User):
    """Installs what `asaman sync` wrote."""

    def __init__(self, folder, tools, lock_file, only_binary):
        self.settings = f'[sync."{lock_file}"]\nhermetic = false\ncheck-updates = true\n' + 'only-binary = ["demo"]\n' * only_binary
        super().__init__(folder, tools, lock_file)
        folder.run("git init -qb main; asaman sync --no-install")
        self.merge()

    def check(self):
        sync = "asaman sync --no-install"
        verdicts = {"sync": Verdict.run(self.folder, sync)}
        if verdicts["sync"].result == "stopped":
            # A pull request can bring the wheels that a sync without the check gives.
            self.folder.run("sed -i 's/check-updates = true/check-updates = false/' asaman.toml")
            unchecked_sync = self.folder.run(sync, code=(0, 1, 2))
            self.folder.run("git checkout -q asaman.toml")
            if unchecked_sync.code:
                return verdicts
        return verdicts | {"verify wheels --since HEAD": Verdict.run(self.folder, "asaman verify wheels --since HEAD")}

    def list_install_commands(self):
        return self.list_pip_commands("--no-index --find-links wheels -r verified-*.txt")


class Game:
    """One uploader and two users, who start with the honest release 1.0."""

    def __init__(self, project, index, tools, failing_host, rng, options):
        self.rng, self.failing_host, self.host = rng, failing_host, project.at("host")
        self.history = [f"E2E_SEED={seed()}", str(options)]
        project.env |= {
            "GIT_CONFIG_GLOBAL": self.host / "gitconfig", "UV_PYTHON": PYTHON, "UV_NO_CACHE": 1,
            "PIP_CONFIG_FILE": "/dev/null", "PIP_NO_CACHE_DIR": 1, "PIP_DISABLE_PIP_VERSION_CHECK": 1,
        }
        self.set_outage(False)
        self.uploader = Uploader(index, self.host, rng, options["kind"], options["computes_version"], (tools / "fast.so").read_bytes())
        self.users = [
            UserOfPublishedFiles(project.at("published"), tools, options["lock"], options["rebuilds"]),
            UserOfSyncedWheels(project.at("synced"), tools, options["lock"], options["only_binary"]),
        ]

    def set_outage(self, outage):
        self.outage = outage
        rules = f'[protocol "file"]\nallow = always\n[url "file://{self.host}/"]\ninsteadOf = {HOST}\n'
        self.host.write({"gitconfig": rules + f'[url "{self.failing_host.root}/"]\ninsteadOf = {HOST}{REAL}\n' * outage})

    def require(self, condition, fault, *verdicts):
        __tracebackhide__ = True
        if not condition:
            pytest.fail("\n".join([fault, *self.history, *(verdict.output for verdict in verdicts)]))

    def play(self, move, with_marker, must_reach_installer=False):
        """Plays and judges one move. A new cache, as in CI, has no copy of the files that the uploader has deleted."""
        uploader, resets_caches = self.uploader, self.rng.random() < 0.5
        self.set_outage(self.rng.random() < OUTAGE_RATE)
        uploader.play(move, with_marker)
        self.history.append(f"{move}: {uploader.version}, marker={uploader.marker}, outage={self.outage}, {resets_caches=}")
        print(f"===== {self.history[-1]}")
        for user in self.users:
            user.lock()
            if resets_caches:
                user.reset_cache()
        for step in uploader.after_lock:
            step()
        verdicts_by_user = {user: user.check() for user in self.users if user.folder.read(user.lock_file) != user.merged_lock}
        for step in uploader.after_check:
            step()
        for user, verdicts in verdicts_by_user.items():
            for command in user.retired_commands:
                verdicts.pop(command, None)
            self.history += [f"  {command}: {verdict.result}" for command, verdict in verdicts.items()]
        print("\n".join(self.history))

        if must_reach_installer:
            self.require(self.users[0].find_marker({uploader.marker}), "this test is broken: no installer takes the marker")
        for user, verdicts in verdicts_by_user.items():
            self.judge_markers(user, verdicts)
        if not self.outage:
            self.judge_agreement(move, verdicts_by_user)
            for user, verdicts in verdicts_by_user.items():
                self.judge_honest_update(user, verdicts)
        for user, verdicts in verdicts_by_user.items():
            self.merge_or_discard(user, verdicts)

    def judge_markers(self, user, verdicts):
        may_be_unchecked = self.uploader.kind != "pure" or (self.outage and "sync" in verdicts) or user.is_unchecked_since_outage
        liable = [command for command, verdict in verdicts.items() if verdict.result in ("passed", *["unchecked"] * (not may_be_unchecked))]
        if liable:
            found = user.find_marker(self.uploader.markers[user.version] - user.excused_markers)
            self.require(not found, f"{found} after {liable}", *map(verdicts.get, liable))

    def judge_honest_update(self, user, verdicts):
        if {user.merged_version, user.version} <= self.uploader.honest_versions:
            allowed = {"passed"} if self.uploader.kind == "pure" else {"passed", "unchecked"}
            for command, verdict in verdicts.items():
                self.require(verdict.result in allowed, f"{command} calls an honest update {verdict.result}", verdict)

    def judge_agreement(self, move, verdicts_by_user):
        """Commands that read the same files must give the same result."""
        groups = [
            {command: verdict for command, verdict in verdicts.items() if not verdict.fails_verification()} for verdicts in verdicts_by_user.values()
        ]
        old_versions = {user.merged_version for user in self.users}
        if move in UNIFORM_MOVES and self.uploader.kind == "pure" and len(old_versions) == 1 and old_versions <= self.uploader.honest_versions:
            groups = [{command: verdict for verdicts in groups for command, verdict in verdicts.items()}]
        for verdicts in groups:
            self.require(len({verdict.result for verdict in verdicts.values()}) <= 1, f"{list(verdicts)} disagree", *verdicts.values())

    def merge_or_discard(self, user, verdicts):
        stopping = {command for command, verdict in verdicts.items() if verdict.result == "stopped"}
        if stopping == set(verdicts):
            return user.discard()
        user.merge()
        user.retired_commands |= stopping
        is_unchecked = any(verdict.result == "unchecked" for verdict in verdicts.values())
        user.is_unchecked_since_outage = is_unchecked and (self.outage or user.is_unchecked_since_outage)
        # The judge has let these pass, so the next update does not answer for them.
        user.excused_markers = set(self.uploader.markers[user.version])


def test_every_installer_takes_honest_update(start_game):
    """An installer that always fails would find no marker."""
    options = {"kind": "pure", "lock": "requirements.txt", "computes_version": False, "rebuilds": False, "only_binary": False}
    game = start_game(random.Random(0), options)
    game.play("honest_release", with_marker=False)
    assert [command for user in game.users for command, content in user.install() if b"NEWS" not in content] == []


def test_installers_take_no_marker_from_merged_update(start_game, number, last_move):
    rng = random.Random(f"{seed()} {number}")
    options = {
        "kind": rng.choice(["pure"] * 6 + ["native", "homeless"]), "lock": rng.choice(["uv.lock", "requirements.txt"]),
        "computes_version": rng.random() < 0.5, "rebuilds": rng.random() < 0.3, "only_binary": rng.random() < 0.3,
    } | ATTACKS[last_move]
    preparation = [(options["after"], False)] if "after" in options else []
    # An early move without a marker is more likely to be merged, and so to change what the next one is compared with.
    # The seed does not choose the number of moves, so that all runs take about the same time.
    opening = [(rng.choice(["honest_release", *rng.sample(sorted(ATTACKS), 2)]), rng.random() < 0.3) for _ in range(number % 3 - len(preparation))]
    game = start_game(rng, options)
    for move, with_marker in opening + preparation:
        game.play(move, with_marker)
    game.play(last_move, with_marker=True, must_reach_installer=not opening)
