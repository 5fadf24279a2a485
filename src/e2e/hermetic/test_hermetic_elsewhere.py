"""A hermetic lock gives the same wheels in every sandbox, on a second system and on a server."""

import pytest
from harness.buildbox import build_server
from harness.packages import example_pins, file_hashes, sha256
from hermetic.hermetic_projects import demo_release, locked_pure_project

pytestmark = [pytest.mark.x86_64, pytest.mark.root, pytest.mark.faketime, pytest.mark.slow, pytest.mark.heavy]


@pytest.fixture(scope="module")
def built(workspace, shared):
    """A native package has joined the lock of a pure one. `here` has both wheels."""
    built = workspace.at("built", XDG_CACHE_HOME=shared.conda_cache)
    built.run(f"cp -r {locked_pure_project(shared)}/. .; cp {demo_release(shared)}/dist/*.tar.gz app/demo.tar.gz; cp app/*.build.toml before.toml")
    built.write({"app/requirements.txt": example_pins("six") + f"./app/demo.tar.gz --hash=sha256:{sha256(built / 'app/demo.tar.gz')}\n"})
    built.run("asaman lock app/requirements.txt; asaman build app/requirements.txt -o here")
    return built


@pytest.fixture
def project(project, built):
    project.run(f"cp -r {built}/app .")
    return built.at(project)


def test_a_native_package_joins_the_lock_without_a_change_to_its_lines_or_the_other_wheel(built):
    assert "\n<" not in built.run("diff before.toml app/requirements.build.toml", code=1)
    assert file_hashes(built / "here", "six*.whl") == file_hashes(built / "pure")


def test_unshare_gives_the_same_bytes_also_with_another_clock(asaman):
    asaman("stress app/requirements.txt --sandbox unshare")


@pytest.mark.mmdebstrap
def test_an_ordinary_user_of_a_bare_debian_13_builds_the_bundle_without_namespaces_or_a_network(built, project, asaman):
    asaman("bundle app/requirements.txt -o bundle.tar")
    in_debian = f'"$CHECKOUT/tools/bare-debian.sh" {project.path.with_name("debian")} {project}'
    project.run(f"{in_debian} --version")  # makes the system, which needs the network
    project.run(f"unshare --net {in_debian} build app/requirements.txt --bundle bundle.tar --json result.json")
    assert file_hashes(project / "wheels") == file_hashes(built / "here")
    assert '"sandbox" : "landlock"' in project.read("wheels/asaman_demo*.json")
    assert '"status" : "loads"' in project.read("result.json")


@pytest.mark.mmdebstrap
def test_a_system_without_a_compiler_proves_a_project_with_large_published_wheels(project):
    published = {"numpy": "2.6.0", "cryptography": "51.0.1", "pydantic-core": "2.50.5"}
    shop = project.at("shop").write({"requirements.txt": "six==1.17.0\n" + "".join(f"{name}=={pin}\n" for name, pin in published.items())})
    shop.run(["asaman", "sync", "--no-install", "--no-hash", "--python=3.14", *(f"--only-binary={name}" for name in published)])
    system = project.path.with_name("debian")
    expected = ["1 of 1 wheel matches", "published wheels: 3 of 3", "not proven, only checked by hash"]
    shop.run(f'"$CHECKOUT/tools/bare-debian.sh" {system} {shop} verify wheels', *expected)
    assert not list(system.glob("usr/bin/*cc"))


def test_a_build_server_gives_the_same_bytes(project, asaman, shared):
    with build_server(shared, project.at("server")) as address:
        asaman(f"stress app/requirements.txt --remote {address}")


def test_other_libraries_need_a_new_lock_and_a_missing_header_gives_the_line_to_add(project, asaman):
    project.write({"app/asaman.toml": '[packages.asaman-demo]\nlibraries = ["!yaml"]\n'})
    asaman("build app/requirements.txt", "added libraries", code=2)
    asaman("lock app/requirements.txt")
    asaman("build app/requirements.txt", "which conda-forge's yaml provides", "hint: check `libraries`", code=1)


def test_an_unknown_library_is_refused(project, asaman):
    project.write({"app/asaman.toml": '[packages.asaman-demo]\nlibraries = ["no-such-library"]\n'})
    asaman("lock app/requirements.txt", "no-such-library", code=1)
