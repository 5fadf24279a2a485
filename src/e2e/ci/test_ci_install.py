"""Tests how the GitHub action installs and caches asaman."""

import re
import shutil

import pytest
from ci.runners import IS_FORK_EXPRESSION, Action, download_pinned_uv
from harness import CHECKOUT, packages
from harness.checkouts import copy_checkout
from harness.packages import format_url_with_hash

WRONG_HASH = "0" * 64
PINNED_UV_VERSION = (CHECKOUT / "tools/pins/uv.in").read_text().split("==")[-1].strip()


def make_stub_wheel(name, version, requires=""):
    """Creates a stub wheel whose console script and build backend print "stand-in" and the version, so tests can see which wheel ran."""
    code = f"def main(): print('stand-in {version}')\ndef build_wheel(*_, **__): raise SystemExit('stand-in {version}')\n"
    files = {f"{name}.py": code, f"{name}-{version}.dist-info/entry_points.txt": f"[console_scripts]\n{name} = {name}:main\n"}
    return packages.make_wheel(name, version, files, requires)


@pytest.fixture
def local_asaman_wheel(shared, project, index):
    """Returns the path of a local stub wheel of asaman 1.0.0.

    Also publishes the pinned uv on the test index, with uv 9.0 and asaman 9.0. The GitHub action must never install those two.
    """
    index.publish({file.name: file.read_bytes() for file in download_pinned_uv(shared).glob("*.whl")})
    index.publish(make_stub_wheel("asaman", "9.0") | make_stub_wheel("uv", "9.0"))
    return project.at("../links").write(make_stub_wheel("asaman", "1.0.0", "Requires-Dist: uv\n")).find_one("*.whl")


@pytest.fixture
def github_action(shared, project, local_asaman_wheel):
    return Action(shared, project)


@pytest.mark.parametrize("inputs", [{}, {"version": "1.0.0"}, {"version": "==1.0.0"}, {"version": ">=1", "mode": "verify"}], ids=str)
def test_action_prefers_find_links_wheel_over_newer_asaman_on_index(github_action, local_asaman_wheel, inputs):
    github_action.env["PIP_FIND_LINKS"] = local_asaman_wheel.parent
    github_action.install("stand-in 1.0.0", **inputs)
    github_action.project.run([github_action.bin / "uv", "--version"], f"uv {PINNED_UV_VERSION}")


def test_action_uses_its_own_copy_of_asaman_if_the_version_matches(github_action):
    github_action.install(version=">=1")
    assert (github_action.bin / "asaman").samefile(CHECKOUT / "asaman")


@pytest.mark.parametrize("mode", ["review", "verify"])
def test_action_ignores_find_links_when_checking_published_wheels(github_action, local_asaman_wheel, mode):
    github_action.env["PIP_FIND_LINKS"] = local_asaman_wheel.parent
    github_action.install(mode=mode)
    assert (github_action.bin / "asaman").samefile(CHECKOUT / "asaman")


def test_action_never_installs_asaman_from_index(github_action):
    github_action.install("never taken from an index", code=2, version="9.0")


def test_action_requires_matching_hash_in_wheel_url(github_action, local_asaman_wheel):
    github_action.install("stand-in 1.0.0", wheel=format_url_with_hash(local_asaman_wheel))
    github_action.project.run([github_action.bin / "uv", "--version"], f"uv {PINNED_UV_VERSION}")
    github_action.install("Expected sha256", code=1, wheel=f"{local_asaman_wheel.as_uri()}#sha256={WRONG_HASH}")
    github_action.install("must be an address", code=2, wheel=local_asaman_wheel.as_uri())


def test_action_rejects_uv_whose_hash_is_not_pinned(github_action, local_asaman_wheel, index):
    index.projects.clear()
    index.publish(make_stub_wheel("uv", PINNED_UV_VERSION))
    github_action.install("Expected sha256", code=1, wheel=format_url_with_hash(local_asaman_wheel))


@pytest.mark.parametrize("file", [*sorted(CHECKOUT.glob("examples/ci/*")), CHECKOUT / "docs/guides/check-in-ci.md"], ids=lambda file: file.name)
def test_examples_pin_the_uv_of_this_checkout(file):
    version, digest = re.search(r"(?s)uv(?:==| )(\d\S+) .*?sha256[:=]([0-9a-f]{64})", file.read_text()).groups()
    assert version == PINNED_UV_VERSION and digest in (CHECKOUT / "tools/pins/uv.txt").read_text()


def test_action_fails_on_unknown_mode_input_or_on_windows(github_action):
    github_action.install('"mode" must be', code=2, mode="verfy")
    github_action.context["runner.os"] = "Windows"
    github_action.run_installer("does not run on Windows", code=2)


@pytest.mark.parametrize("command", ["python3 -m pip --python ../env wheel .", "uv build --wheel --no-cache --python ../env"])
def test_pip_and_uv_reject_build_dependency_with_wrong_hash_in_its_url(project, local_asaman_wheel, command):
    """The build dependency is a stub that prints "stand-in" and aborts, so every build fails.

    If the output contains "stand-in", the installer accepted the hash and ran the stub.
    """
    pyproject_template = """[build-system]\nrequires = ["asaman @ {} ; sys_platform == 'linux'"]\nbuild-backend = "asaman"\n"""
    project.run("uv venv -q --python python3 ../env")
    project.write({"pyproject.toml": pyproject_template.format(format_url_with_hash(local_asaman_wheel))}).run(command, "stand-in 1.0.0", code=1)
    project.write({"pyproject.toml": pyproject_template.format(f"{local_asaman_wheel.as_uri()}#sha256={WRONG_HASH}")})
    assert "stand-in" not in project.run(command, WRONG_HASH, code=1)


@pytest.fixture
def action_with_uncompiled_asaman(github_action, project):
    """Returns a simulated GitHub action that runs from a copy of asaman's repository in which asaman is not compiled yet.

    The `mvn` command on its PATH always fails, so the action cannot compile asaman and has to restore it from the cache.
    """
    action_dir, failing_maven_dir = project.at("../action"), project.at("../failing")
    copy_checkout(action_dir)
    (failing_maven_dir / "mvn").symlink_to(shutil.which("false"))
    github_action.env.update(GITHUB_ACTION_PATH=action_dir, PATH=f"{failing_maven_dir}:{github_action.env['PATH']}")
    return github_action


def compute_action_cache_key(github_action, fork="false", ref="branch", mode="verify", **inputs):
    """Runs the GitHub action's install step. Returns the key under which it would cache the compiled asaman, or None if caching is off."""
    github_action.context[IS_FORK_EXPRESSION], github_action.env["GITHUB_REF_TYPE"] = fork, ref
    return github_action.run_installer(mode=mode, **inputs).outputs.get("key")


def test_action_skips_cache_by_default_for_forks_and_tags_and_when_building_wheels(action_with_uncompiled_asaman):
    for case in ({"fork": "true"}, {"ref": "tag"}, {"mode": "build"}, {"cache": "false"}):
        assert compute_action_cache_key(action_with_uncompiled_asaman, **case) is None, case
    assert compute_action_cache_key(action_with_uncompiled_asaman, mode="build", cache="true")


def test_action_skips_cache_if_path_leads_into_checkout(action_with_uncompiled_asaman, project):
    action_with_uncompiled_asaman.env["PATH"] += f":{project}/bin"
    assert compute_action_cache_key(action_with_uncompiled_asaman, cache="true") is None


def test_action_cache_key_changes_when_asaman_source_files_change(action_with_uncompiled_asaman, project):
    original_key = compute_action_cache_key(action_with_uncompiled_asaman)
    project.write({"../action/tools/new": ""})
    assert original_key and compute_action_cache_key(action_with_uncompiled_asaman) != original_key


@pytest.mark.heavy
@pytest.mark.parametrize("hit", ["true", "false"])
def test_action_saves_compiled_asaman_to_cache_only_on_cache_miss(action_with_uncompiled_asaman, project, hit):
    def restore_compiled_asaman(path):
        project.at(CHECKOUT / ".tools").run(f"cp -Rp current $(head -n 2 current) {project.at(path)}")
        return hit

    if hit == "true":
        # Add a source file that is newer than the cached build, because a real runner's fresh checkout is always newer than its cache.
        project.write({"../action/tools/new": ""})
    key, action_with_uncompiled_asaman.restore_cache = compute_action_cache_key(action_with_uncompiled_asaman), restore_compiled_asaman
    assert action_with_uncompiled_asaman.install(mode="verify").saved_keys == ([] if hit == "true" else [key])
