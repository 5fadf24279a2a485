"""Tests that asaman still supports the files of its earlier versions, and the HTTP routes of the latest release.

Never edit the files that those versions wrote, which are in src/test/released. Use record.py to add the files of a new version.
Adding an option, a route or a report field to asaman requires no change to these tests.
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
    EARLIER_VERSIONS_DIR,
    LATEST_RELEASE_DIR,
    WHEEL,
    collect_build_and_verify_reports,
    collect_comparison_reports,
    list_json_fields,
    prepare_project_for_tiny_package,
    run_asaman_server,
    serve_index_with_tiny_package,
    verify_tampered_wheel,
)
from released.sample_groups import find_files, format_test_id, group_directories_with_identical_files

pytestmark = [pytest.mark.faketime, pytest.mark.slow]
LOCK = "requirements.build.toml"


def with_files_from_earlier_asaman(*patterns, having=LOCK):
    """Returns a decorator that runs a test for each earlier asaman version. Each run starts with that version's files in the project.

    The glob `patterns` select the files, and versions whose files are identical share one run.
    Versions with no file for the first pattern, or without the file `having`, are skipped.
    The test's parameter `releases` lists the directories of the versions that share the run.
    """
    folders = [file.parent for file in EARLIER_VERSIONS_DIR.glob(f"*/{having}") if find_files(file.parent, patterns[:1])]
    assert folders, f"no release stored {patterns[0]}"
    cases = [pytest.param(group, patterns, id=format_test_id(group)) for group in group_directories_with_identical_files(folders, patterns)]
    return pytest.mark.parametrize(("releases", "stored_patterns"), cases)


@pytest.fixture(scope="module")
def index():
    with serve_index_with_tiny_package() as server:
        yield server


@pytest.fixture(autouse=True)
def files_from_earlier_asaman(shared, project, index, releases, stored_patterns):
    """Copies files that an earlier asaman version wrote into the project, and updates the Python version and index URL in them.

    Each test gets a separate asaman cache, which is cache.tar.gz if the copied files include it. Otherwise it has no file of `tiny`.
    """
    prepare_project_for_tiny_package(project, index)
    project.write({path: (releases[0] / path).read_bytes() for path in find_files(releases[0], stored_patterns)})
    project.env["XDG_CACHE_HOME"] = project.path.with_name("cache")
    if (project / "cache.tar.gz").exists():
        project.at("..").run("tar --no-same-owner -xf project/cache.tar.gz")
    elif "recipes" in stored_patterns:
        # A rebuild looks at every Python of the machine. This cache already describes them.
        project.at("../cache").run(["cp", "-a", shared.prepared_cache(), "."])
    for key in project.path.glob("*.pem"):
        key.chmod(0o600)
    current_interpreter = f'version = "{platform.python_version()}"\nplatform = "linux-{platform.machine()}"'
    for lock in project.path.glob(LOCK):
        lock.write_text(re.sub(r'version = ".*"\nplatform = ".*"', current_interpreter, lock.read_text()))
    for file in find_files(project.path, [LOCK, "wheels/*.json", "recipes"]):
        project.write({file: re.sub(r"http://127.0.0.1:\d+", index.root, (project / file).read_text())})


@pytest.fixture
def project_with_shared_cache(project, workspace, files_from_earlier_asaman):
    """Returns the project, set to use one asaman cache for this whole module so that the test package `tiny` is built only once."""
    return project.at(XDG_CACHE_HOME=workspace.env["XDG_CACHE_HOME"])


def database_has_outdated_verification_result(file):
    """Returns whether the `asaman serve` database in `file` has a result from an older version of the verification rules.

    The oldest databases do not store the rules' version, and count as outdated.
    """
    current = re.search(r"int RULES_VERSION = (\d+);", (CHECKOUT / "src/main/java/org/asaman/gate/facts/FindingType.java").read_text())[1]
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.row_factory = sqlite3.Row
        return dict(database.execute("select * from wheel").fetchone()).get("rules", 0) < int(current)


@with_files_from_earlier_asaman("wheels", LOCK, "cache.tar.gz")
def test_build_reproduces_wheel_with_cache_and_lock_of_earlier_asaman_version(project, asaman):
    asaman("-r requirements.txt --locked -o again")
    assert file_hashes(project / "again") == file_hashes(project / "wheels")


@with_files_from_earlier_asaman("bundle.tar", LOCK, "wheels/*.whl")
def test_build_reproduces_wheel_from_offline_bundle_of_earlier_asaman_version(project, asaman, releases):
    with tarfile.open(releases[0] / "bundle.tar") as old, tarfile.open(project / "bundle.tar", "w") as new:
        for member in old:
            if member.name == "lock.build.toml":
                new.add(project / LOCK, member.name)
            else:
                new.addfile(member, old.extractfile(member))
    asaman("-r requirements.txt --bundle bundle.tar --cache-dir empty -o offline")
    assert file_hashes(project / "offline") == file_hashes(project / "wheels")


@with_files_from_earlier_asaman("wheels", LOCK, "verified-requirements.txt", "cache.tar.gz")
def test_commands_accept_build_output_of_earlier_asaman_version(project, asaman):
    project.run("asaman-generate --check requirements.txt")
    asaman("verify wheels --require match")
    asaman("affected maker==1.0 wheels", "tiny", code=1)


@with_files_from_earlier_asaman("recipes")
def test_verify_rebuilds_wheel_from_recipe_json_file_of_earlier_asaman_version(asaman):
    asaman(f"verify recipes/{WHEEL}.recipe.json --require match")


@pytest.mark.parametrize(
    ("releases", "stored_patterns"),
    [pytest.param([EARLIER_VERSIONS_DIR], [file.name], id=file.stem.removeprefix("settings-"))
     for file in sorted(EARLIER_VERSIONS_DIR.glob("settings-*.toml"))],
)
def test_build_accepts_settings_file_of_earlier_asaman_version(project_with_shared_cache):
    project = project_with_shared_cache
    project.at("set").write({"requirements.txt": project.read("requirements.txt"), "asaman.toml": project.read("settings-*.toml")})
    # Create dummy patch files, because asaman requires every patch in the settings to exist even if the patched package is not built.
    project.at("set").write(dict.fromkeys(["patches/plain.patch", "patches/fix.patch"], "--- a/a\n+++ b/a\n@@ -1 +1 @@\n-old\n+new\n"))
    project.run("asaman -r set/requirements.txt -o configured")
    assert json.loads(project.read("configured/tiny-1.0-*.whl.build.json"))["inputs"]["environment"]["GREETING"] == "hello"


@with_files_from_earlier_asaman("evidence", "*.pem", "cache.tar.gz")
def test_signing_key_and_signed_results_of_earlier_asaman_version_are_accepted(project, asaman, project_with_shared_cache):
    asaman("key show sample-key.pem --pem > shown.pem")
    assert project.read("shown.pem") == project.read("public.pem")
    key = "".join(project.read("public.pem").strip().splitlines()[1:-1])
    trust = f'[trust]\nquorum = 1\n[[trust.builder]]\nname = "old"\nkey = "{key}"\nevidence = "../evidence"\n'
    project.at("trusting").write({"requirements.txt": project.read("requirements.txt"), "asaman.toml": trust})
    asaman("verify trusting/requirements.txt --no-rebuild --require match")
    # Also sign a result, to check that the old private key can still be decrypted. `key show` above read only the public key.
    project_with_shared_cache.run("asaman verify tiny==1.0 --sign sample-key.pem")


@with_files_from_earlier_asaman("data.tar.gz", "sample-token.txt")
def test_server_opens_database_of_earlier_asaman_version_and_keeps_its_http_api(project_with_shared_cache):
    project = project_with_shared_cache
    project.run("tar --no-same-owner -xf data.tar.gz")
    outdated = database_has_outdated_verification_result(project / "data/asaman.db")
    with run_asaman_server(project) as send_request:
        assert send_request("/api/wheels/SHA")["json"]["result"] == "match"
        if outdated:
            # The server verifies a wheel again if its result came from older verification rules. The old result must remain in the history.
            assert [old["result"] for old in send_request("/api/wheels/SHA/history")["json"]] == ["match"]
        wait_for(lambda: not send_request("/api/state")["json"]["waiting"])
        for route, old in json.loads((LATEST_RELEASE_DIR / "routes.json").read_text()).items():
            new = send_request(route)
            assert new["answer"] == old["answer"] and list_json_fields(old) <= list_json_fields(new), route
        assert "sha256" in send_request("/api/queue", "POST", b'{"release": "tiny==1.0"}')["json"]
        assert "no queued or running wheel" in send_request("/api/queue/" + "0" * 64, "DELETE")["json"]["error"]
        assert send_request("/api/wheels/SHA/again", "POST")["answer"].startswith("204")


@with_files_from_earlier_asaman(LOCK, "wheels/*.whl", "recipes", having="reports.json")
def test_json_reports_keep_every_field_of_earlier_asaman_versions(project, asaman, releases):
    asaman("key new sample-key.pem")
    new = collect_comparison_reports(project) | collect_build_and_verify_reports(project)
    for release in releases:
        old = json.loads((release / "reports.json").read_text())
        assert list_json_fields(old) <= list_json_fields(new), release.name
        for name in ("verify", "differs"):
            assert new[name]["schema"] == old[name]["schema"], release.name
            assert new[name]["wheels"][0]["result"] == old[name]["wheels"][0]["result"], release.name


@with_files_from_earlier_asaman("accepted.toml")
def test_verify_honors_accepted_differences_file_from_earlier_asaman_version(project):
    verify_tampered_wheel(project, code=1)
    shutil.copy(project / "accepted.toml", project / "asaman-accepted.toml")
    verify_tampered_wheel(project)
