"""Tests rebuilding a project's wheels with no network or cache, from the archive of inputs that `asaman bundle` writes."""

import pytest
from harness.cross_projects import cross_built_project
from harness.index import Index
from harness.packages import file_hashes, make_sdist, make_wheel, tiny
from harness.project import Project, offline_command, wrapped_text
from sync.sample_projects import all_built_from_source, installed_package_origins, lock_dependencies, set_up_project_and_index

FLIT_BUILD_SYSTEM = '[build-system]\nrequires = ["flit_core"]\nbuild-backend = "flit_core.buildapi"\n'


def run_asaman_offline(project: Project, command: str, *expected: str, code: int = 0) -> str:
    return project.run(offline_command(command), *map(wrapped_text, expected), code=code)


def assert_wheels_can_be_rebuilt_offline(project: Project, *expected: str) -> None:
    """Archives all build inputs with `asaman bundle`, and asserts that the archive suffices to verify and rebuild the wheels offline."""
    original_hashes = file_hashes(project / "wheels")
    project.run("asaman bundle -q -o ../bundle.tar")
    run_asaman_offline(project, "verify wheels", *expected)
    project.run("rm -r wheels")
    run_asaman_offline(project, "sync --locked --no-install")
    assert file_hashes(project / "wheels") == original_hashes


def test_sync_restores_deleted_wheels_from_offline_bundle_without_network(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "uv", 'only-binary = ["plain"]\n')
    module = {"plain/__init__.py": "ORIGIN = 'published'\n"}
    pyproject = FLIT_BUILD_SYSTEM + '[project]\nname = "plain"\nversion = "1"\n'
    index.publish(make_wheel("plain", "1", module) | make_sdist("plain", "1", module | {"pyproject.toml": pyproject}))
    lock_dependencies(app, "uv", ["web==1", "plain==1"])
    asaman("sync --no-install")
    app.at("below").run("asaman bundle -o ../../bundle.tar", "4 files")
    app.run("rm -r wheels")

    run_asaman_offline(app, "verify wheels", "2 of 2 wheels match", "(only its files were compared): plain 1")
    app.run("rm -rf ../empty")
    run_asaman_offline(app, "sync --locked", "installed and verified in .venv")
    assert installed_package_origins(app) == all_built_from_source("web-1", "base-1") | {"app-1": "ours", "plain-1": "published"}


@pytest.mark.heavy
def test_offline_sync_prints_hints_when_build_dependency_is_missing(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "uv")
    lock_dependencies(app, "uv", ["base==1"])
    tool_wheel = make_wheel("tool", "1", {"tool.py": ""})
    index.publish(tool_wheel)
    app.write({"pyproject.toml": app.read("pyproject.toml").replace("requires = []", 'requires = ["tool"]')}).at("../tools").write(tool_wheel)
    app.run("asaman sync --no-install; asaman bundle -o ../bundle.tar")
    app.env["UV_CACHE_DIR"] = str(app / "../uv-cache")
    run_asaman_offline(app, "sync", "pass `--find-links`", "`--no-install-project`", code=1)
    run_asaman_offline(app, "sync --no-install-project", "installed and verified in .venv")
    run_asaman_offline(app, "sync --find-links ../tools", "app==1")


@pytest.mark.heavy
def test_offline_bundle_includes_packages_of_all_mutually_exclusive_extras(shared, project, index, asaman):
    app = set_up_project_and_index(shared, project, index, "uv", 'extras = ["old", "new"]\n')
    extras = 'optional-dependencies = { old = ["web==1"], new = ["web==2"] }\n[tool.uv]\nconflicts = [[{ extra = "old" }, { extra = "new" }]]'
    lock_dependencies(app, "uv", [], extra_toml=extras)
    asaman("sync --no-install")
    assert_wheels_can_be_rebuilt_offline(app, "3 of 3 wheels match")


def test_offline_bundle_includes_sources_that_come_from_git_or_direct_urls(project, index, asaman, repository):
    repository("data").write({"table": ""}).commit()
    library = repository("library").write(tiny("cloned"))
    library.run("tar xf cloned-1.0.tar.gz --strip-components=1; rm cloned-1.0.tar.gz PKG-INFO")
    library.write({"pyproject.toml": library.read("pyproject.toml").replace('version = "1.0"', 'dynamic = ["version"]')})
    library.run("git init -qb main; git submodule add https://code.example/team/data data")
    with Index() as host:
        pins = host.publish(tiny("linked"))
        extra_sha256 = host.publish(tiny("extra")).split("sha256:")[1].strip()
        requirements = f"cloned @ git+https://code.example/team/library@{library.commit()}\n"
        requirements += pins.replace("==1.0", f" @ {host.root}/files/linked-1.0.tar.gz")
        source = f'{{ url = "{host.root}/files/extra-1.0.tar.gz", hashes = {{ sha256 = "{extra_sha256}" }}, to = "extra" }}'
        settings = f'[sync."requirements.txt"]\nhermetic = false\n[packages.linked]\nsources = [{source}]\n'
        project.write({"requirements.txt": requirements, "asaman.toml": settings})
        asaman("sync --no-install")
        assert_wheels_can_be_rebuilt_offline(project, "2 of 2 wheels match", "its locked version, which selects its patches: cloned 1.0")


@pytest.mark.heavy
@pytest.mark.x86_64
@pytest.mark.conda
def test_offline_bundle_can_rebuild_wheels_for_several_python_versions(project, asaman):
    """In CI, test_released_patched.py bundles conda's packages for two Pythons, and tampers with their pins."""
    files = tiny("old") | tiny("shared")
    settings = 'no-hash = true\n[packages.old]\nbuild-python = "3.11"\n'
    project.write(files | {"requirements.txt": "".join(f"./{name}\n" for name in files), "asaman.toml": settings})
    asaman("sync --no-install --python 3.13 --python 3.14")
    assert_wheels_can_be_rebuilt_offline(project, "2 of 2 wheels match", "that conda-forge has the locked packages", "for Python 3.13, 3.14")
    run_asaman_offline(project, "build --python 3.14 -o ../built")
    assert file_hashes(project / "../built") == file_hashes(project / "wheels")

    build_lock = project.read("requirements.build.toml")
    project.write({"requirements.build.toml": build_lock.replace("linux-64/bzip2-", "linux-64/bzip3-")})
    run_asaman_offline(project, "verify wheels", "is not this package of conda-forge", code=2)


@pytest.mark.heavy
@pytest.mark.slow
@pytest.mark.x86_64
@pytest.mark.conda
def test_offline_bundle_can_rebuild_native_wheels_for_x86_64_and_aarch64(shared, project):
    project.run(f"cp -r {cross_built_project(shared)}/. .")
    assert_wheels_can_be_rebuilt_offline(project, "4 of 4 wheels match", "on linux-x86_64 and linux-aarch64")
