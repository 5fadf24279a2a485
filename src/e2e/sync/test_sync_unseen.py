"""Tests that a sync runs no build tool that is not pinned, and no wheel that only a branch vouches for."""

import json
import re
import time

import pytest
from builds.applications import BACKEND
from harness import CHECKOUT
from harness.packages import make_wheel, read_archive, sha256
from harness.project import offline_command
from sync.sample_projects import installed_package_origins, lock_dependencies, set_up_project_and_index

LOCK = "uv.lock.build.toml"
# The backend asks for one more tool for an editable wheel, and writes down which tools its build has.
OWN_BACKEND = f"""{BACKEND}
def get_requires_for_build_editable(config_settings=None):
    return ["editing"]

def build_editable(folder, config_settings=None, metadata_directory=None):
    import editing, tool
    open("tools.txt", "w").write(f"{{tool.VERSION}} {{editing.VERSION}}")
    return wheel(folder, "app", "1", {{"app.pth": os.getcwd()}})
"""


def publish_tools(index, version, uploaded):
    for name in ("tool", "editing"):
        index.publish(make_wheel(name, version, {f"{name}.py": f"VERSION = '{version}'\n"}), uploaded)


@pytest.fixture
def app(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv")
    index.html = False
    lock_dependencies(project, "uv", ["web==2"])
    return project


@pytest.fixture
def package(app, index):
    publish_tools(index, "1", "2024-01-01T00:00:00Z")
    pyproject = app.read("pyproject.toml").replace("requires = []", 'requires = ["tool"]')
    app.write({"pyproject.toml": pyproject, "backend.py": OWN_BACKEND, ".gitignore": ".venv\n__pycache__\ntools.txt\n"})
    app.run("asaman sync")
    app.commit()
    return app


def install_afresh(app, command):
    app.run(f"rm -rf .venv tools.txt ../uv-cache; export UV_CACHE_DIR=../uv-cache; {command}")
    return app.read("tools.txt")


def test_own_project_keeps_its_pinned_tools_until_an_upgrade(package, index):
    publish_tools(index, "2", "2024-06-01T00:00:00Z")
    assert install_afresh(package, "asaman sync --locked; asaman verify wheels") == "1 1"
    assert install_afresh(package, f"asaman bundle -o ../bundle.tar; {offline_command('sync --locked')}") == "1 1"
    assert install_afresh(package, "asaman sync --upgrade tool") == "2 2"

    # A pull request pins a release of today, or a file that the index does not list.
    entry = index.projects["tool"]["tool-2-py3-none-any.whl"]
    uploaded, entry["upload-time"] = entry["upload-time"], time.strftime("%Y-%m-%dT00:00:00Z", time.gmtime())
    package.run("asaman sync --locked --cache-dir ../colleague", "younger than your cooldown", code=1)
    entry["upload-time"] = uploaded
    package.write({LOCK: package.read(LOCK).replace(entry["hashes"]["sha256"], "a" * 64)})
    package.run("rm -r .venv tools.txt; asaman sync --locked", "it builds your project app", code=1)
    package.run("test ! -e tools.txt; asaman verify wheels", "it builds your project app", code=1)


def test_verify_fails_on_an_edit_of_a_derived_field_of_the_own_pins(package):
    rows = [row.split(" | ") for row in (CHECKOUT / "src/test/resources/org/asaman/lock-fields.txt").read_text().splitlines() if " | own | " in row]
    lock = package.read(LOCK)
    for field, kind, _, pattern, replacement in rows:
        edited = re.sub(pattern, replacement, lock, count=1)
        assert edited != lock, field
        if kind == "derived":
            package.write({LOCK: edited}).run("asaman verify wheels", "your project app", code=1)


def test_lock_without_own_pins_takes_no_newer_tools_until_a_plain_sync_adds_them(package, index):
    package.write({LOCK: package.read(LOCK).partition("\n[[targets.projects]]")[0]})
    package.run("GIT_COMMITTER_DATE=2026-11-01T00:00:00Z git commit -qam old")
    publish_tools(index, "2", "2026-12-01T00:00:00Z")
    assert install_afresh(package, "asaman sync --locked; asaman verify wheels; git diff --exit-code") == "1 1"
    package.run("asaman status", "is out of date", code=1)
    package.run(f"asaman sync; grep -q targets.projects {LOCK}; asaman status")


def test_branch_wheel_is_rebuilt_once_and_a_forged_one_never_runs(app, index):
    app.run("asaman sync")
    app.commit()
    app.run("git switch -qc update")
    lock_dependencies(app, "uv", ["web==2", "base==1"])
    app.run("asaman sync --no-install --cache-dir ../colleague")
    app.commit()
    app.run("asaman sync --locked", "rebuilding what main does not list, before it can run: base==1")
    assert "rebuilding" not in app.run("rm -r .venv; asaman sync --locked")
    assert "rebuilding" not in app.run("asaman verify wheels --cache-dir ../ci; asaman sync --locked --cache-dir ../ci")

    # The colleague's build gives other bytes, under the same pins.
    wheel, record = app.find_one("wheels/base-*.whl"), app.find_one("wheels/base-*.build.json")
    genuine, size = sha256(wheel), wheel.stat().st_size
    files = read_archive(wheel)
    wheel.unlink()
    app.at("wheels").write(make_wheel("base", "1", files | {"base/__init__.py": "ORIGIN = 'forged'\n"}))
    record.write_text(re.sub(rf"\b{size}\b", str(wheel.stat().st_size), record.read_text().replace(genuine, sha256(wheel))))
    app.run(f"sed -i 's/{genuine}/{sha256(wheel)}/; /# wheel:/d' verified-uv.txt; git add -f wheels")
    app.commit()
    app.run("asaman sync --no-install")
    app.run("asaman run python -c 'import base'", "differs from its rebuild", "base/__init__.py", code=1)
    assert installed_package_origins(app)["base-1"] != "forged"
    app.run("asaman sync --no-build")
    assert installed_package_origins(app)["base-1"] == "forged"


def test_sync_meets_the_settings_that_protect_or_fails(app):
    app.write({"uv.toml": "no-build-package = ['web']\nrequire-build-hashes = true\n"})
    app.run("asaman sync --no-install --sandbox none", "`no-build-package` forbids building web without a sandbox", code=(1, 2))
    app.run("asaman build uv.lock -o ../out", "`require-build-hashes` is set", code=2)
    assert "does not apply" not in app.run("asaman sync --no-install")


def test_sync_fails_on_known_malware_and_without_an_answer(project, index):
    # uv asks only about packages from the public index.
    advisories = []

    def answer(request):
        queries = json.loads(request.rfile.read(int(request.headers["Content-Length"])))["queries"]
        assert [query["package"]["name"] for query in queries] == ["six"]
        return request.send(json.dumps({"results": [{"vulns": [{"id": name} for name in advisories]}]}).encode())

    index.answer = answer
    project = project.at(UV_DEFAULT_INDEX=None, PIP_INDEX_URL=None)
    project.write({"pyproject.toml": '[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = ["six==1.17.0"]\n'})
    project.write({"asaman.toml": '[sync."uv.lock"]\nhermetic = false\ncheck-updates = false\n'}).run("uv lock")
    checked = project.at(UV_MALWARE_CHECK="1", UV_MALWARE_CHECK_URL=index.root)
    advisories += ["GHSA-0000", "MAL-0000-1"]
    checked.run("asaman sync", "six 1.17.0: MAL-0000-1\n", code=1)
    checked.at(UV_MALWARE_CHECK_URL="http://127.0.0.1:9", PIP_RETRIES="0").run("asaman sync", "cannot run uv's `malware-check`", code=2)
    checked.run("test ! -e wheels/six*")
    advisories.pop()
    checked.run("asaman sync --no-install")
