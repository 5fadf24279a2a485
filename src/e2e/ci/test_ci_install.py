"""Where the action takes asaman from."""

import shutil

import pytest
from ci.runners import FORK, Action, url_with_hash
from harness import CHECKOUT, packages
from harness.checkouts import copy_checkout

WRONG_HASH = "0" * 64


def stand_in(name, version, requires=""):
    """Its command, and its build backend, say which version they are."""
    code = f"def main(): print('stand-in {version}')\ndef build_wheel(*_, **__): raise SystemExit('stand-in {version}')\n"
    files = {f"{name}.py": code, f"{name}-{version}.dist-info/entry_points.txt": f"[console_scripts]\n{name} = {name}:main\n"}
    return packages.make_wheel(name, version, files, requires)


@pytest.fixture
def ours(project, index):
    """Our wheel. The index has its dependency, and a higher version of its name."""
    index.publish(stand_in("asaman", "9.0") | stand_in("needed", "1"))
    return project.at("links").write(stand_in("asaman", "1.0.0", "Requires-Dist: needed\n")).find_one("*.whl")


@pytest.fixture
def action(shared, project, ours):
    return Action(shared, project)


@pytest.mark.parametrize("inputs", [{}, {"version": "1.0.0"}, {"version": "==1.0.0"}, {"version": ">=1", "mode": "verify"}], ids=str)
def test_the_action_takes_the_offered_wheel_and_only_its_dependency_from_the_index(action, ours, inputs):
    action.env["PIP_FIND_LINKS"] = ours.parent
    action.install("stand-in 1.0.0", **inputs)
    assert (action.bin / "needed").exists()


def test_without_links_a_version_that_fits_gives_the_checkout(action):
    action.install(version=">=1")
    assert (action.bin / "asaman").samefile(CHECKOUT / "asaman")


def test_verify_mode_takes_the_checkout_even_with_links(action, ours):
    action.env["PIP_FIND_LINKS"] = ours.parent
    action.install(mode="verify")
    assert (action.bin / "asaman").samefile(CHECKOUT / "asaman")


def test_a_version_that_only_the_index_has_is_refused(action):
    action.install("never taken from an index", code=2, version="9.0")


def test_the_action_takes_a_wheel_only_by_its_hash(action, ours):
    action.install("stand-in 1.0.0", wheel=url_with_hash(ours))
    action.install("Expected sha256", code=1, wheel=f"{ours.as_uri()}#sha256={WRONG_HASH}")
    action.install("must be an address", code=2, wheel=ours.as_uri())


def test_the_action_refuses_an_unknown_mode_and_a_windows_runner(action):
    action.install('"mode" must be', code=2, mode="verfy")
    action.env["RUNNER_OS"] = "Windows"
    action.choose("does not run on Windows", code=2)


@pytest.mark.parametrize("line, code", [("python3 -m pip --python ../env wheel .", 1), ("uv build --wheel --no-cache --python ../env", 2)])
def test_a_build_requirement_is_taken_only_by_its_hash(project, ours, line, code):
    """The stand-in ends the build too, with its name."""
    settings = """[build-system]\nrequires = ["asaman @ {} ; sys_platform == 'linux'"]\nbuild-backend = "asaman"\n"""
    project.run("uv venv -q --python python3 ../env")
    project.write({"pyproject.toml": settings.format(url_with_hash(ours))}).run(line, "stand-in 1.0.0", code=code)
    project.write({"pyproject.toml": settings.format(f"{ours.as_uri()}#sha256={WRONG_HASH}")})
    assert "stand-in" not in project.run(line, WRONG_HASH, code=code)


@pytest.fixture
def fresh(action, project):
    """A copy of the action that never started, on a runner whose Maven fails."""
    home, failing = project.at("action"), project.at("failing")
    copy_checkout(home)
    (failing / "mvn").symlink_to(shutil.which("false"))
    action.env.update(GITHUB_ACTION_PATH=home, PATH=f"{failing}:{action.env['PATH']}")
    return action


def cache_key(action, fork="false", ref="branch", mode="verify", **inputs):
    action.context[FORK], action.env["GITHUB_REF_TYPE"] = fork, ref
    return action.choose(mode=mode, **inputs).outputs.get("key")


def test_forks_tags_and_builds_use_no_cache_unless_asked(fresh):
    for case in ({"fork": "true"}, {"ref": "tag"}, {"mode": "build"}, {"cache": "false"}):
        assert cache_key(fresh, **case) is None, case
    assert cache_key(fresh, mode="build", cache="true")


def test_the_key_of_the_cache_follows_the_source(fresh, project):
    before = cache_key(fresh)
    project.write({"action/tools/new": ""})
    assert before and cache_key(fresh) != before


@pytest.mark.heavy
@pytest.mark.parametrize("hit", ["true", "false"])
def test_a_restored_asaman_starts_without_maven_and_is_saved_unless_the_key_hit(fresh, project, hit):
    def restore(path):
        project.at(CHECKOUT / ".tools").run(f"cp -Rp current $(head -n 2 current) {project.at(path)}")
        return hit

    if hit == "true":
        project.write({"action/tools/new": ""})  # as on a runner, the source is newer than what is restored
    key, fresh.restore = cache_key(fresh), restore
    assert fresh.install(mode="verify").saved == ([] if hit == "true" else [key])
