"""Tests that the launcher answers a sync that has nothing to do, and that every change leads to a full run."""

import os

import pytest
from harness import CHECKOUT
from sync.sample_projects import lock_dependencies, set_up_project_and_index

# The JVM cannot start with so little memory, and the launcher then exits with 2.
NO_JVM = "ulimit -v 1000000;"
SITE_PACKAGES = ".venv/lib/*/site-packages"
IMPORT_WEB = "env -u PYTHONDONTWRITEBYTECODE .venv/bin/python -c 'import web; print(web.ORIGIN)'"
PLANT_BYTECODE = f"f=$(echo {SITE_PACKAGES}/web/__pycache__/__init__.*.pyc); cp -p $f old; sed s/ours/mine/ < old > $f; touch -r old $f"
# Takes a number of seconds by which to advance the clock, and a script to run.
LATER_SCRIPT = """import runpy, sys, time
now = time.time() + int(sys.argv.pop(1))
time.time = lambda: now
runpy.run_path(sys.argv.pop(1), run_name="__main__")
"""


@pytest.fixture
def app(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("git init -q; asaman sync")
    return project


def is_full_run(app, command="asaman sync", code=0):
    """A full run creates and deletes a lock file in the project, which changes the directory's time."""
    before = os.stat(app).st_mtime_ns
    app.run(command, code=code)
    return os.stat(app).st_mtime_ns != before


def test_every_change_leads_to_full_sync(app, subtests):
    # The first sync warned that the wheels differ from the published ones, so its output is not repeated.
    assert is_full_run(app)
    app.run("rm -r .venv; asaman sync")
    assert not is_full_run(app)
    app.run("echo 'print(1)' > main.py")
    assert not is_full_run(app.at(GITHUB_RUN_ID="2"))

    changes = [
        "touch uv.lock",
        "touch pyproject.toml",
        "touch verified-uv.txt",
        "rm wheels/base-*.whl",
        f"f=$(echo {SITE_PACKAGES}/web/__init__.py); cp -p $f old; rm $f; sed s/ours/mine/ < old > $f; touch -r old $f",
        "rm -r .venv",
        "touch uv.toml",
        "touch other.build.toml",
        "touch .asaman-running",
    ]
    for change in changes:
        with subtests.test(change):
            app.run(f"asaman sync; {change}")
            assert is_full_run(app)
            app.run("asaman sync")
            assert not is_full_run(app)
    for command in ("UV_NO_DEV=1 asaman sync", "PIP_NO_COLOR=1 asaman sync", "asaman sync --no-dev"):
        with subtests.test(command):
            app.run("asaman sync")
            assert is_full_run(app, command)
            assert not is_full_run(app, command)

    app.run(f"asaman sync; echo 'import os' > $(echo {SITE_PACKAGES})/planted.pth")
    assert is_full_run(app, code=1) and is_full_run(app, code=1)


def test_sync_finds_overwritten_file_whose_size_and_time_are_restored(app):
    app.run("asaman sync; sleep 0.1; touch uv.lock; asaman sync")
    app.run(f"f=$(echo {SITE_PACKAGES}/web/__init__.py); cp -p $f old; sed s/ours/mine/ < old > $f; touch -r old $f; ! cmp -s old $f")
    app.run("asaman status", "web", code=1)
    app.run(f"asaman sync; cmp old {SITE_PACKAGES}/web/__init__.py")


def test_sync_finds_overwritten_bytecode_whose_size_and_time_are_restored(app):
    app.run(f"asaman sync; {IMPORT_WEB}; sleep 0.1; asaman sync")
    app.run(PLANT_BYTECODE)
    assert "mine" in app.run(IMPORT_WEB)
    app.run("asaman sync")
    assert "mine" not in app.run(IMPORT_WEB)


def test_sync_with_argument_file_or_upgrade_is_never_repeated(app):
    app.write({"arguments": "--no-install\n"})
    for command in ("asaman sync @arguments", "asaman sync --upgrade web"):
        assert is_full_run(app, command) and is_full_run(app, command)


def test_sync_with_bundle_is_not_repeated_once_bundle_is_gone(app):
    app.run("touch ../unused.bundle; asaman sync --bundle ../unused.bundle")
    assert not is_full_run(app, "asaman sync --bundle ../unused.bundle")
    app.run("rm ../unused.bundle; asaman sync --bundle ../unused.bundle", "was not found", code=2)


@pytest.mark.cold_jvm
def test_idle_sync_repeats_output_without_jvm_until_date_or_record_changes(app):
    app = app.at(UV_ISOLATED="1")  # This variable causes a warning.
    sync = "asaman sync --cache-dir ../cache"
    app.run(f"{sync} > full.out 2> full.err; {NO_JVM} {sync} > idle.out 2> idle.err")
    assert "2 kept" in app.read("idle.out") and "warning:" in app.read("idle.err")
    assert (app.read("idle.out"), app.read("idle.err")) == (app.read("full.out"), app.read("full.err"))

    app.write({"later.py": LATER_SCRIPT})
    later = f'{NO_JVM} python3 -I -S later.py {{}} "{CHECKOUT}/src/python/checkout.py" {sync}'
    app.run(later.format(0), "2 kept")
    app.run(later.format(86400), "cannot start Java", code=2)
    app.run(f"chmod g+w ../cache; {NO_JVM} {sync}", "cannot start Java", code=2)
    app.run("chmod g-w ../cache; sed -i 's/2 kept/3 kept/' $(grep -rl '2 kept' ../cache/ac)")
    app.run(f"{NO_JVM} {sync}", "cannot start Java", code=2)


def test_idle_sync_repeats_notes(app):
    app.write({"pyproject.toml": app.read("pyproject.toml").replace("[project]", '[project]\ndynamic = ["optional-dependencies"]')})
    app.run("asaman sync")
    for _ in range(2):
        app.run("asaman sync --locked", "note: asaman cannot tell")
    assert not is_full_run(app, "asaman sync --locked")
