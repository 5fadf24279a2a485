"""Tests that the current asaman reads the files, and supports the commands and routes, of every earlier release.

Never change a stored sample: record a new one with record.py. New options, routes and report fields need no change here.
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
from released.releases import (
    SAMPLES,
    WHEEL,
    collect_build_and_verify_reports,
    collect_comparison_reports,
    prepare_inputs,
    run_server,
    serve_tiny_package,
    verify_tampered_wheel,
)

pytestmark = [pytest.mark.faketime, pytest.mark.slow]
FIRST_RELEASE, LATEST_RELEASE = "91e5e65", "8c2f6fd9"


def for_releases_with(name):
    """Parametrizes a test over the releases that stored the file `name`. All but the first and the latest are marked heavy."""
    releases = sorted(file.parent.name for file in SAMPLES.glob(f"*/{name}"))
    return pytest.mark.parametrize("release", [
        pytest.param(release, marks=[] if release in (FIRST_RELEASE, LATEST_RELEASE) else pytest.mark.heavy) for release in releases
    ])


for_each_release, for_first_release = for_releases_with("reports.json"), pytest.mark.parametrize("release", [FIRST_RELEASE])


@pytest.fixture(scope="module")
def index():
    with serve_tiny_package() as server:
        yield server


@pytest.fixture(autouse=True)
def restored_release_files(project, index, release):
    """Copies the release's files into the project, and rewrites them for this run's Python version and index URL."""
    prepare_inputs(project, index)
    shutil.copytree(SAMPLES / release, project, dirs_exist_ok=True)
    project.at("..").run("tar --no-same-owner -xf project/cache.tar.gz")
    project.env["XDG_CACHE_HOME"] = project.path.with_name("cache")
    for key in project.path.glob("*.pem"):
        key.chmod(0o600)
    lock = project / "requirements.build.toml"
    current_interpreter = f'version = "{platform.python_version()}"\nplatform = "linux-{platform.machine()}"'
    lock.write_text(re.sub(r'version = ".*"\nplatform = ".*"', current_interpreter, lock.read_text()))
    for file in [lock, *project.path.glob("wheels/*.json"), *project.path.glob("recipes/*")]:
        file.write_text(re.sub(r"http://127.0.0.1:\d+", index.root, file.read_text()))


def list_json_fields(value, path=""):
    """Returns the path of every field in a JSON value, with and without its type. A null has no type, so any type matches it."""
    paths = {path}
    if value is not None:
        paths.add(f"{path}: {type(value).__name__.replace('float', 'int')}")
    if isinstance(value, dict):
        paths.update(*(list_json_fields(item, f"{path}.{name}") for name, item in value.items()))
    if isinstance(value, list):
        paths.update(*(list_json_fields(item, f"{path}[]") for item in value))
    return paths


def has_older_rules(file):
    """Returns whether the result in a server database predates `FindingType.RULES_VERSION`. The oldest databases store no version."""
    current = re.search(r"int RULES_VERSION = (\d+);", (CHECKOUT / "src/main/java/org/asaman/proof/result/FindingType.java").read_text())[1]
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.row_factory = sqlite3.Row
        return dict(database.execute("select * from wheel").fetchone()).get("rules", 0) < int(current)


@for_each_release
def test_build_reproduces_wheel_from_released_cache_and_lock(project, asaman):
    asaman("-r requirements.txt --locked -o again")
    assert file_hashes(project / "again") == file_hashes(project / "wheels")


@for_each_release
def test_build_reproduces_wheel_from_released_bundle(project, asaman, release):
    with tarfile.open(SAMPLES / release / "bundle.tar") as old, tarfile.open(project / "bundle.tar", "w") as new:
        for member in old:
            if member.name == "lock.build.toml":
                new.add(project / "requirements.build.toml", member.name)
            else:
                new.addfile(member, old.extractfile(member))
    asaman("-r requirements.txt --bundle bundle.tar --store empty -o offline")
    assert file_hashes(project / "offline") == file_hashes(project / "wheels")


@for_each_release
def test_commands_read_released_build_record_and_verified_requirements(project, asaman):
    project.run("asaman-generate --check requirements.txt")
    asaman("verify wheels --require match")
    asaman("affected maker==1.0 wheels", "tiny", code=1)


@for_each_release
def test_verify_rebuilds_wheel_from_released_recipe(asaman):
    asaman(f"verify recipes/{WHEEL}.recipe.json --require match")


@for_each_release
def test_build_accepts_settings_of_earlier_release(project, asaman, release):
    project.at("set").write({"requirements.txt": project.read("requirements.txt"), "asaman.toml": (SAMPLES / f"settings-{release}.toml").read_text()})
    asaman("-r set/requirements.txt -o configured")
    assert json.loads(project.read("configured/tiny-1.0-*.whl.build.json"))["inputs"]["environment"]["GREETING"] == "hello"


@for_releases_with("evidence")
def test_released_signing_key_and_signed_results_are_accepted(project, asaman):
    asaman("key show sample-key.pem --pem > shown.pem")
    assert project.read("shown.pem") == project.read("public.pem")
    key = "".join(project.read("public.pem").strip().splitlines()[1:-1])
    trust = f'[trust]\nquorum = 1\n[[trust.builder]]\nname = "old"\nkey = "{key}"\nevidence = "../evidence"\n'
    project.at("trusting").write({"requirements.txt": project.read("requirements.txt"), "asaman.toml": trust})
    asaman("verify trusting/requirements.txt --no-rebuild --require match")


@for_releases_with("routes.json")
def test_serve_reads_released_database_and_answers_released_routes(project):
    project.run("tar --no-same-owner -xf data.tar.gz")
    outdated = has_older_rules(project / "data/asaman.db")
    with run_server(project) as send_request:
        assert send_request("/api/wheels/SHA")["json"]["result"] == "match"
        if outdated:
            # The server moves the outdated result to the history, and verifies the wheel again with the current rules.
            assert [old["result"] for old in send_request("/api/wheels/SHA/history")["json"]] == ["match"]
        wait_for(lambda: not send_request("/api/state")["json"]["waiting"])
        for route, old in json.loads(project.read("routes.json")).items():
            new = send_request(route)
            assert new["answer"] == old["answer"] and list_json_fields(old) <= list_json_fields(new), route
        assert "sha256" in send_request("/api/queue", "POST", b'{"release": "tiny==1.0"}')["json"]
        assert "no queued or running wheel" in send_request("/api/queue/" + "0" * 64, "DELETE")["json"]["error"]
        assert send_request("/api/wheels/SHA/again", "POST")["answer"].startswith("204")


@for_each_release
def test_json_reports_have_every_field_of_earlier_releases(project, release):
    first = release == FIRST_RELEASE
    old, new = json.loads(project.read("reports.json")), collect_comparison_reports(project, first) | collect_build_and_verify_reports(project, first)
    assert list_json_fields(old) <= list_json_fields(new)
    for name in ("verify", "differs"):
        assert new[name]["schema"] == old[name]["schema"]
        for field in old[name]["wheels"][0].keys() & {"grade", "result"}:
            assert new[name]["wheels"][0][field] == old[name]["wheels"][0][field]


@for_releases_with("accepted.toml")
def test_verify_passes_findings_accepted_with_earlier_release(project):
    verify_tampered_wheel(project, code=1)
    shutil.copy(project / "accepted.toml", project / "asaman-accepted.toml")
    verify_tampered_wheel(project)


@for_first_release
def test_legacy_build_and_verify_syntax_still_works(project, asaman):
    project.write({"latin.txt": b"# coding: latin-1\n# caf\xe9\n" + project.read("requirements.txt").encode()})
    asaman("-r latin.txt --reuse wheels -o reused")
    assert file_hashes(project / "reused") == file_hashes(project / "wheels")
    asaman("verify -d published wheels --vary nothing > said")
    assert "reproducible" in project.read("said") and "match" in project.read("said")


@for_first_release
def test_legacy_survey_command_writes_same_plan_as_first_release(project, asaman):
    asaman("survey projects.txt -o fresh")
    assert json.loads(project.read("fresh/plan.json"))["list"] == json.loads(project.read("survey/plan.json"))["list"]
    assert [item["name"] for item in json.loads(project.read("fresh/survey.json"))["skipped"]] == ["maker"]
    assert (project / f"fresh/recipes/{WHEEL}.recipe.json").is_file()


@for_first_release
def test_legacy_commands_work_but_are_hidden_from_help(project, asaman):
    asaman("debug pep440 > answers", input='{"op":"version","v":"1.0.RC-1"}\n{\n')
    valid_answer, invalid_answer = map(json.loads, project.read("answers").splitlines())
    assert valid_answer == {"ok": "1.0rc1"} and "error" in invalid_answer
    asaman("debug man man")
    assert r"\-\-upgrade" in project.read("man/asaman-lock.1")
    asaman("completion fish 2> /dev/null", "-s U -l upgrade")
    assert not re.search(r"(?m)^ +(reproduce|survey|root|debug) ", asaman("--help-all"))


@for_first_release
@pytest.mark.mmdebstrap
def test_legacy_root_command_rejects_tampered_debian_package(project, asaman):
    package_list = {"suite": "bookworm", "packages": [{"name": "a", "filename": "a.deb", "sha256": "0" * 64}]}
    project.write({"root.debs/a.deb": "changed", "root.packages.json": json.dumps(package_list)})
    asaman("root debian bookworm --debs root.debs", "a.deb does not match its recorded hash", code=1)
    assert not (project / "root.tar").exists()
