"""Tests how the GitHub action installs and caches asaman."""

import shutil

import pytest
from ci.runners import IS_FORK_EXPRESSION, Action, url_with_hash
from harness import CHECKOUT, packages
from harness.checkouts import copy_checkout

WRONG_HASH = "0" * 64


def make_stub_wheel(name, version, requires=""):
    """Creates a wheel whose console script and build backend both print `stand-in VERSION`, which shows which wheel was installed."""
    code = f"def main(): print('stand-in {version}')\ndef build_wheel(*_, **__): raise SystemExit('stand-in {version}')\n"
    files = {f"{name}.py": code, f"{name}-{version}.dist-info/entry_points.txt": f"[console_scripts]\n{name} = {name}:main\n"}
    return packages.make_wheel(name, version, files, requires)


@pytest.fixture
def local_asaman_wheel(project, index):
    """Returns the path of a local stub wheel of asaman 1.0.0, and publishes its dependency and a competing asaman 9.0 on the index."""
    index.publish(make_stub_wheel("asaman", "9.0") | make_stub_wheel("needed", "1"))
    return project.at("links").write(make_stub_wheel("asaman", "1.0.0", "Requires-Dist: needed\n")).find_one("*.whl")


@pytest.fixture
def action(shared, project, local_asaman_wheel):
    return Action(shared, project)


@pytest.mark.parametrize("inputs", [{}, {"version": "1.0.0"}, {"version": "==1.0.0"}, {"version": ">=1", "mode": "verify"}], ids=str)
def test_action_prefers_find_links_wheel_over_newer_asaman_on_index(action, local_asaman_wheel, inputs):
    action.env["PIP_FIND_LINKS"] = local_asaman_wheel.parent
    action.install("stand-in 1.0.0", **inputs)
    assert (action.bin / "needed").exists()


def test_action_uses_own_checkout_when_it_satisfies_requested_version(action):
    action.install(version=">=1")
    assert (action.bin / "asaman").samefile(CHECKOUT / "asaman")


def test_action_ignores_find_links_in_verify_mode(action, local_asaman_wheel):
    action.env["PIP_FIND_LINKS"] = local_asaman_wheel.parent
    action.install(mode="verify")
    assert (action.bin / "asaman").samefile(CHECKOUT / "asaman")


def test_action_never_installs_asaman_from_index(action):
    action.install("never taken from an index", code=2, version="9.0")


def test_action_requires_matching_hash_in_wheel_url(action, local_asaman_wheel):
    action.install("stand-in 1.0.0", wheel=url_with_hash(local_asaman_wheel))
    action.install("Expected sha256", code=1, wheel=f"{local_asaman_wheel.as_uri()}#sha256={WRONG_HASH}")
    action.install("must be an address", code=2, wheel=local_asaman_wheel.as_uri())


def test_action_rejects_unknown_mode_and_windows_runner(action):
    action.install('"mode" must be', code=2, mode="verfy")
    action.env["RUNNER_OS"] = "Windows"
    action.run_first_step("does not run on Windows", code=2)


@pytest.mark.parametrize("command, code", [("python3 -m pip --python ../env wheel .", 1), ("uv build --wheel --no-cache --python ../env", 2)])
def test_pip_and_uv_check_hash_of_build_dependency_url(project, local_asaman_wheel, command, code):
    """The stub backend aborts every build, so both cases fail. Only the text `stand-in` in the output shows that the backend ran."""
    pyproject_template = """[build-system]\nrequires = ["asaman @ {} ; sys_platform == 'linux'"]\nbuild-backend = "asaman"\n"""
    project.run("uv venv -q --python python3 ../env")
    project.write({"pyproject.toml": pyproject_template.format(url_with_hash(local_asaman_wheel))}).run(command, "stand-in 1.0.0", code=code)
    project.write({"pyproject.toml": pyproject_template.format(f"{local_asaman_wheel.as_uri()}#sha256={WRONG_HASH}")})
    assert "stand-in" not in project.run(command, WRONG_HASH, code=code)


@pytest.fixture
def unbuilt_action(action, project):
    """Returns an action that runs from an unbuilt copy of the repository, with an `mvn` command that always fails."""
    action_dir, failing_maven_dir = project.at("action"), project.at("failing")
    copy_checkout(action_dir)
    (failing_maven_dir / "mvn").symlink_to(shutil.which("false"))
    action.env.update(GITHUB_ACTION_PATH=action_dir, PATH=f"{failing_maven_dir}:{action.env['PATH']}")
    return action


def compute_cache_key(action, fork="false", ref="branch", mode="verify", **inputs):
    """Runs the action's install step and returns its cache key, or None if the action would not use the cache."""
    action.context[IS_FORK_EXPRESSION], action.env["GITHUB_REF_TYPE"] = fork, ref
    return action.run_first_step(mode=mode, **inputs).outputs.get("key")


def test_action_skips_cache_by_default_for_forks_tags_and_build_mode(unbuilt_action):
    for case in ({"fork": "true"}, {"ref": "tag"}, {"mode": "build"}, {"cache": "false"}):
        assert compute_cache_key(unbuilt_action, **case) is None, case
    assert compute_cache_key(unbuilt_action, mode="build", cache="true")


def test_action_cache_key_changes_with_asaman_source(unbuilt_action, project):
    original_key = compute_cache_key(unbuilt_action)
    project.write({"action/tools/new": ""})
    assert original_key and compute_cache_key(unbuilt_action) != original_key


@pytest.mark.heavy
@pytest.mark.parametrize("hit", ["true", "false"])
def test_action_starts_cached_asaman_without_maven_and_saves_on_cache_miss(unbuilt_action, project, hit):
    def restore_cached_build(path):
        project.at(CHECKOUT / ".tools").run(f"cp -Rp current $(head -n 2 current) {project.at(path)}")
        return hit

    if hit == "true":
        project.write({"action/tools/new": ""})  # On a real runner, the source files are also newer than the restored cache.
    key, unbuilt_action.restore_cache = compute_cache_key(unbuilt_action), restore_cached_build
    assert unbuilt_action.install(mode="verify").saved_keys == ([] if hit == "true" else [key])
