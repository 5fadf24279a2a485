"""Tests `asaman run`: the sync before the command, and the process that the command gets."""

import signal
import subprocess

import pytest
from harness import CHECKOUT
from sync.sample_projects import LOCK_FILES, lock_dependencies, make_fake_wheel_and_sdist, set_up_project_and_index
from sync.test_sync_replay import IMPORT_WEB, LATER_SCRIPT, NO_JVM, PLANT_BYTECODE, SITE_PACKAGES, is_full_run

ECHO_SCRIPT = "import sys, web\nprint(web.ORIGIN, sys.argv[1:], sys.stdin.read())\nsys.exit(7)\n"


@pytest.fixture
def app(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(project, "uv", ["web==1"])
    project.run("git init -q; mkdir docs")
    return project.write({"echo.py": ECHO_SCRIPT, "arguments": "--dry-run\n"})


def test_run_syncs_on_stderr_and_passes_on_arguments_streams_and_exit_code(app):
    command = "echo input | asaman run --no-dev --jobs 1 echo.py --help @arguments -- --locked > out 2> err"
    expected = "ours ['--help', '@arguments', '--', '--locked'] input\n\n"
    app.run(command, code=7)
    assert app.read("out") == expected and "2 built" in app.read("err")

    # This variable causes a warning in every sync.
    app.at(UV_NO_INSTALL_LOCAL="1").run(f"touch uv.lock; {command}", code=7)
    assert (app.read("out"), app.read("err")) == (expected, "")
    app.at("docs").run("asaman run -r ../uv.lock -- ../echo.py", "ours []", code=7)

    app.run("asaman run absent", "cannot run 'absent'", "hint:", code=2)
    app.run("asaman run ./arguments", "Permission denied", code=2)
    app.run("asaman run --locked --", "missing required argument", code=2)
    app.run("asaman run --dry-run true", "unknown option", code=2)
    app.run("asaman run --help", "Usage: asaman run")
    lock_dependencies(app, "uv", ["web==2"])
    app.run("asaman run --locked touch ran", "is not up to date", code=1)
    assert not (app / "ran").exists()


def test_run_shares_its_snapshot_with_sync_and_other_commands(app):
    app.run("asaman sync; asaman sync --locked uv.lock; asaman sync")
    assert not is_full_run(app, "asaman run true")
    assert not is_full_run(app, "asaman run -- false", code=1)
    assert is_full_run(app, "asaman run --jobs 1 true")
    assert not is_full_run(app, "asaman run --jobs 1 echo other words")
    app.run("asaman run --locked uv.lock true", "cannot run 'uv.lock'", code=2)

    assert is_full_run(app, "asaman run asaman run true")
    assert not is_full_run(app, "asaman run asaman run true")


@pytest.mark.cold_jvm
def test_run_becomes_the_command_and_needs_no_jvm_when_idle(app):
    def describe_process(prefix):
        return set(app.run(f"unset LANG LC_ALL LC_CTYPE; {prefix} sh -c 'env; grep SigIgn /proc/$$/status' | grep -v '^_=\\|^SHLVL='").splitlines())

    app = app.at(JAVA_TOOL_OPTIONS="-Dfor.the=command")
    expected = describe_process(f"VIRTUAL_ENV={app}/.venv PATH={app}/.venv/bin:$PATH")
    # The tests' own `asaman` command is a Python script, which would add LC_CTYPE before the launcher starts.
    run = f"'{CHECKOUT}/asaman' run --quiet"
    for prefix in (run, run, f"{NO_JVM} {run}"):
        assert describe_process(prefix) == expected

    with app.start("exec asaman run sh -c 'echo $$; exec sleep 60'", stdout=subprocess.PIPE) as process:
        assert int(process.stdout.readline()) == process.pid
        process.terminate()
        assert process.wait() == -signal.SIGTERM


@pytest.mark.cold_jvm
def test_idle_run_needs_no_jvm_on_an_ordinary_day(app, subtests):
    app.run("asaman sync; asaman run true; UV_NO_PROGRESS=1 asaman run true")
    app.write({"../tomorrow.py": LATER_SCRIPT})
    idle_runs = {
        "locked": "asaman run --locked true",
        "after bytecode": f"{IMPORT_WEB}; asaman run true",
        "after a commit": "git add -A; git commit -qm change; asaman run true",
        "two callers": "UV_NO_PROGRESS=1 asaman run true; asaman run true",
        "on the next day": f'python3 -I -S ../tomorrow.py 86400 "{CHECKOUT}/src/python/checkout.py" asaman run true',
    }
    for name, command in idle_runs.items():
        with subtests.test(name):
            app.run(f"set -e; {NO_JVM} {command}")

    app.run(PLANT_BYTECODE)
    app.run("asaman status", "web", code=1)
    app.run("asaman sync")
    assert "mine" not in app.run(IMPORT_WEB)
    app.run(f"asaman run true; touch $(echo {SITE_PACKAGES})/web/added.py; {NO_JVM} asaman run true", "cannot start Java", code=2)


def test_only_sync_asks_an_unreachable_host_again(app, index):
    url = "Project-URL: Source, https://git.example.org/team/news\n"
    for version in "12":
        index.publish(make_fake_wheel_and_sdist("news", version, "", url))
    app.write({"asaman.toml": app.read("asaman.toml") + '[verify]\nrepository-hosts = ["git.example.org"]\n'})
    app = app.at(GIT_TRACE=str(app / "../git.log"), GIT_CONFIG_PARAMETERS="'url.https://127.0.0.1:9/.insteadOf'='https://'")
    for version in "12":
        lock_dependencies(app, "uv", [f"news=={version}"])
        app.run("asaman sync")
        app.commit()
    assert "unreachable" in app.read("verified-uv.txt")

    app.run("rm ../git.log; touch uv.lock; asaman run true; touch ../git.log")
    assert "ls-remote" not in app.read("../git.log")
    assert not is_full_run(app, "asaman run true")
    app.run("asaman sync")
    assert "ls-remote" in app.read("../git.log")


@pytest.mark.cold_jvm
def test_signal_during_sync_ends_the_jvm_and_runs_nothing(app):
    app.run("mkfifo started")
    app.write({"backend.py": f"import time\nopen('{app}/started', 'w').close()\ntime.sleep(60)\n"})
    with app.start("exec asaman run touch ran", stderr=subprocess.PIPE) as process:
        app.run("timeout 100 cat started")
        process.terminate()
        assert b"interrupted" in process.communicate()[1] and process.returncode == 143
    assert not (app / "ran").exists()


@pytest.mark.heavy
@pytest.mark.parametrize("tool", [tool for tool in LOCK_FILES if tool != "uv"])
def test_run_finds_the_environment_of_each_installer_from_a_subdirectory(shared, project, index, tool):
    app = set_up_project_and_index(shared, project, index, tool).write({"docs/echo.py": ECHO_SCRIPT})
    lock_dependencies(app, tool, ["web==1"])
    app.at("docs").run("asaman run echo.py", "ours []", code=7)
