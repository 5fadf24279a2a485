"""Tests that other sandboxes, another Debian version and a build server all produce identical `--hermetic` wheels."""

import pytest
from harness.buildbox import run_build_server
from harness.packages import example_pins, file_hashes, sha256
from hermetic.hermetic_projects import build_demo_package_for_publishing, create_locked_pure_python_project

pytestmark = [pytest.mark.x86_64, pytest.mark.root, pytest.mark.faketime, pytest.mark.slow, pytest.mark.heavy]


@pytest.fixture(scope="module")
def locally_built_project(workspace, shared):
    """Adds the native package asaman-demo to a project that requires six, builds both packages, and returns the directory.

    `here/` contains both wheels. Tests compare them with wheels from other environments. before.toml is the build lock with only six.
    """
    build_dir = workspace.at("built", XDG_CACHE_HOME=shared.conda_cache)
    build_dir.run(f"cp -r {create_locked_pure_python_project(shared)}/. .;"
                  f" cp {build_demo_package_for_publishing(shared)}/dist/*.tar.gz app/demo.tar.gz; cp app/*.build.toml before.toml")
    build_dir.write({"app/requirements.txt": example_pins("six") + f"./app/demo.tar.gz --hash=sha256:{sha256(build_dir / 'app/demo.tar.gz')}\n"})
    build_dir.run("asaman lock app/requirements.txt; asaman build app/requirements.txt -o here")
    return build_dir


@pytest.fixture
def project(project, locally_built_project):
    project.run(f"cp -r {locally_built_project}/app .")
    return locally_built_project.at(project)


def test_adding_native_package_does_not_affect_already_locked_pure_package(locally_built_project):
    assert "\n<" not in locally_built_project.run("diff before.toml app/requirements.build.toml", code=1)
    assert file_hashes(locally_built_project / "here", "six*.whl") == file_hashes(locally_built_project / "pure")


def test_build_is_reproducible_in_unshare_sandbox_with_shifted_clock(asaman):
    asaman("stress app/requirements.txt --sandbox unshare")


@pytest.mark.mmdebstrap
def test_offline_bundle_reproduces_wheels_as_unprivileged_user_on_minimal_debian_13(locally_built_project, project, asaman):
    asaman("bundle app/requirements.txt -o bundle.tar")
    in_debian = f'"$CHECKOUT/tools/tests/bare-debian.sh" {project.path.with_name("debian")} {project}'
    project.run(f"{in_debian} --version")  # The first call creates the Debian root, which needs the network.
    project.run(f"unshare --net {in_debian} build app/requirements.txt --bundle bundle.tar --json result.json")
    assert file_hashes(project / "wheels") == file_hashes(locally_built_project / "here")
    assert '"sandbox" : "landlock"' in project.read("wheels/asaman_demo*.json")
    assert '"status" : "loads"' in project.read("result.json")


@pytest.mark.mmdebstrap
def test_verify_checks_pure_and_prebuilt_wheels_on_system_without_compiler(project):
    # A first sync compares releases younger than two weeks with their repositories, which needs git. These releases are older.
    published = {"numpy": "2.5.4", "cryptography": "51.0.1", "pydantic-core": "2.50.5"}
    app = project.at("shop").write({"requirements.txt": "six==1.17.0\n" + "".join(f"{name}=={pin}\n" for name, pin in published.items())})
    app.run(["asaman", "sync", "--no-install", "--no-hash", "--python=3.14", *(f"--only-binary={name}" for name in published)])
    debian_root = project.path.with_name("debian")
    expected = ["1 of 1 wheel matches", "published wheels: 3 of 3", "not proven, only checked by hash"]
    app.run(f'"$CHECKOUT/tools/tests/bare-debian.sh" {debian_root} {app} verify wheels', *expected)
    assert not list(debian_root.glob("usr/bin/*cc"))


def test_build_is_reproducible_on_remote_build_server(project, asaman, shared):
    with run_build_server(shared, project.at("server")) as address:
        asaman(f"stress app/requirements.txt --remote {address}")


def test_build_fails_with_hint_if_settings_exclude_required_c_library(project, asaman):
    project.write({"app/asaman.toml": '[packages.asaman-demo]\nlibraries = ["!yaml"]\n'})
    asaman("build app/requirements.txt", "added libraries", code=2)
    asaman("lock app/requirements.txt")
    asaman("build app/requirements.txt", "which conda-forge's yaml provides", "hint: check `libraries`", code=1)


def test_lock_command_rejects_unknown_name_in_libraries_setting(project, asaman):
    project.write({"app/asaman.toml": '[packages.asaman-demo]\nlibraries = ["no-such-library"]\n'})
    asaman("lock app/requirements.txt", "no-such-library", code=1)
