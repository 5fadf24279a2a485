"""What earlier releases stored and offered still works.

Never change a stored sample; record.py makes a new one. New options, routes and fields need no change here.
"""

import contextlib
import json
import platform
import re
import shutil
import sqlite3
import tarfile

import pytest
from harness import CHECKOUT
from harness.packages import file_hashes
from harness.project import wait_for
from released.releases import SAMPLES, WHEEL, comparison_reports, other_reports, prepare_inputs, run_server, sample_index, verify_changed

pytestmark = [pytest.mark.faketime, pytest.mark.slow]
FIRST, LATEST = "91e5e65", "52afb5f2"


def releases_with(name):
    """CI tests the files of the first and the latest release, and leaves the others to ./check all."""
    releases = sorted(file.parent.name for file in SAMPLES.glob(f"*/{name}"))
    return pytest.mark.parametrize("release", [
        pytest.param(release, marks=[] if release in (FIRST, LATEST) else pytest.mark.heavy) for release in releases
    ])


each_release, first_release = releases_with("reports.json"), pytest.mark.parametrize("release", [FIRST])


@pytest.fixture(scope="module")
def index():
    with sample_index() as running:
        yield running


@pytest.fixture(autouse=True)
def stored_files(project, index, release):
    """Copies them into the project, with this run's Python and index in the lock."""
    prepare_inputs(project, index)
    shutil.copytree(SAMPLES / release, project, dirs_exist_ok=True)
    project.at("..").run("tar --no-same-owner -xf project/cache.tar.gz")
    project.env["XDG_CACHE_HOME"] = project.path.with_name("cache")
    for key in project.path.glob("*.pem"):
        key.chmod(0o600)
    lock = project / "requirements.build.toml"
    here = f'version = "{platform.python_version()}"\nplatform = "linux-{platform.machine()}"'
    lock.write_text(re.sub(r'version = ".*"\nplatform = ".*"', here, lock.read_text()))
    for file in [lock, *project.path.glob("wheels/*.json"), *project.path.glob("recipes/*")]:
        file.write_text(re.sub(r"http://127.0.0.1:\d+", index.root, file.read_text()))


def fields(value, path=""):
    """Every field with its type. Null stands for any type."""
    found = {path}
    if value is not None:
        found.add(f"{path}: {type(value).__name__.replace('float', 'int')}")
    if isinstance(value, dict):
        found.update(*(fields(each, f"{path}.{name}") for name, each in value.items()))
    if isinstance(value, list):
        found.update(*(fields(each, f"{path}[]") for each in value))
    return found


def has_older_rules(file):
    """Whether the result in this database predates the current `FindingType.RULES_VERSION`. The first databases name no rules."""
    current = re.search(r"int RULES_VERSION = (\d+);", (CHECKOUT / "src/main/java/org/asaman/proof/result/FindingType.java").read_text())[1]
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.row_factory = sqlite3.Row
        return dict(database.execute("select * from wheel").fetchone()).get("rules", 0) < int(current)


@each_release
def test_the_cache_and_the_lock_give_the_same_wheel(project, asaman):
    asaman("-r requirements.txt --locked -o again")
    assert file_hashes(project / "again") == file_hashes(project / "wheels")


@each_release
def test_the_bundle_gives_the_same_wheel(project, asaman, release):
    with tarfile.open(SAMPLES / release / "bundle.tar") as old, tarfile.open(project / "bundle.tar", "w") as new:
        for member in old:
            if member.name == "lock.build.toml":
                new.add(project / "requirements.build.toml", member.name)
            else:
                new.addfile(member, old.extractfile(member))
    asaman("-r requirements.txt --bundle bundle.tar --store empty -o offline")
    assert file_hashes(project / "offline") == file_hashes(project / "wheels")


@each_release
def test_the_build_record_and_the_verified_file_are_read(project, asaman):
    project.run("asaman-generate --check requirements.txt")
    asaman("verify wheels --require match")
    asaman("affected maker==1.0 wheels", "tiny", code=1)


@each_release
def test_the_recipe_is_followed(asaman):
    asaman(f"verify recipes/{WHEEL}.recipe.json --require match")


@each_release
def test_the_settings_are_read(project, asaman, release):
    project.at("set").write({"requirements.txt": project.read("requirements.txt"), "asaman.toml": (SAMPLES / f"settings-{release}.toml").read_text()})
    asaman("-r set/requirements.txt -o configured")
    assert json.loads(project.read("configured/tiny-1.0-*.whl.build.json"))["inputs"]["environment"]["GREETING"] == "hello"


@releases_with("evidence")
def test_the_key_and_the_evidence_are_read(project, asaman):
    asaman("key show sample-key.pem --pem > shown.pem")
    assert project.read("shown.pem") == project.read("public.pem")
    key = "".join(project.read("public.pem").strip().splitlines()[1:-1])
    trust = f'[trust]\nquorum = 1\n[[trust.builder]]\nname = "old"\nkey = "{key}"\nevidence = "../evidence"\n'
    project.at("trusting").write({"requirements.txt": project.read("requirements.txt"), "asaman.toml": trust})
    asaman("verify trusting/requirements.txt --no-rebuild --require match")


@releases_with("routes.json")
def test_the_database_and_the_routes_are_served(project):
    project.run("tar --no-same-owner -xf data.tar.gz")
    outdated = has_older_rules(project / "data/asaman.db")
    with run_server(project) as ask:
        assert ask("/api/wheels/SHA")["json"]["result"] == "match"
        if outdated:
            # The old result moves to the history, and today's rules check the wheel again.
            assert [old["result"] for old in ask("/api/wheels/SHA/history")["json"]] == ["match"]
        wait_for(lambda: not ask("/api/state")["json"]["waiting"])
        for route, old in json.loads(project.read("routes.json")).items():
            new = ask(route)
            assert new["answer"] == old["answer"] and fields(old) <= fields(new), route
        assert "sha256" in ask("/api/queue", "POST", b'{"release": "tiny==1.0"}')["json"]
        assert "no queued or running wheel" in ask("/api/queue/" + "0" * 64, "DELETE")["json"]["error"]
        assert ask("/api/wheels/SHA/again", "POST")["answer"].startswith("204")


@each_release
def test_reports_keep_their_fields(project, release):
    first = release == FIRST
    old, new = json.loads(project.read("reports.json")), comparison_reports(project, first) | other_reports(project, first)
    assert fields(old) <= fields(new)
    for name in ("verify", "differs"):
        assert new[name]["schema"] == old[name]["schema"]
        for field in old[name]["wheels"][0].keys() & {"grade", "result"}:
            assert new[name]["wheels"][0][field] == old[name]["wheels"][0][field]


@releases_with("accepted.toml")
def test_accepted_findings_still_pass(project):
    verify_changed(project, code=1)
    shutil.copy(project / "accepted.toml", project / "asaman-accepted.toml")
    verify_changed(project)


@first_release
def test_the_old_forms_of_build_and_verify_do_their_job(project, asaman):
    project.write({"latin.txt": b"# coding: latin-1\n# caf\xe9\n" + project.read("requirements.txt").encode()})
    asaman("-r latin.txt --reuse wheels -o reused")
    assert file_hashes(project / "reused") == file_hashes(project / "wheels")
    asaman("verify -d published wheels --vary nothing > said")
    assert "reproducible" in project.read("said") and "match" in project.read("said")


@first_release
def test_survey_makes_the_same_plan(project, asaman):
    asaman("survey projects.txt -o fresh")
    assert json.loads(project.read("fresh/plan.json"))["list"] == json.loads(project.read("survey/plan.json"))["list"]
    assert [each["name"] for each in json.loads(project.read("fresh/survey.json"))["skipped"]] == ["maker"]
    assert (project / f"fresh/recipes/{WHEEL}.recipe.json").is_file()


@first_release
def test_old_commands_work_though_the_help_hides_them(project, asaman):
    asaman("debug pep440 > answers", input='{"op":"version","v":"1.0.RC-1"}\n{\n')
    good, bad = map(json.loads, project.read("answers").splitlines())
    assert good == {"ok": "1.0rc1"} and "error" in bad
    asaman("debug man man")
    assert r"\-\-upgrade" in project.read("man/asaman-lock.1")
    asaman("completion fish 2> /dev/null", "-s U -l upgrade")
    assert not re.search(r"(?m)^ +(reproduce|survey|root|debug) ", asaman("--help-all"))


@first_release
@pytest.mark.mmdebstrap
def test_root_refuses_a_changed_package(project, asaman):
    listed = {"suite": "bookworm", "packages": [{"name": "a", "filename": "a.deb", "sha256": "0" * 64}]}
    project.write({"root.debs/a.deb": "changed", "root.packages.json": json.dumps(listed)})
    asaman("root debian bookworm --debs root.debs", "a.deb does not match its recorded hash", code=1)
    assert not (project / "root.tar").exists()
