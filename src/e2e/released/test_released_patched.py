"""Tests projects that earlier asaman versions synced with security patches, the `build-python` setting and Rust crates.

Each test runs on two projects stored in src/test/released. Both patch the package `web` to fix two security advisories.
`older-python` targets Python 3.12 with pinned build tools, but builds the package `old` with Python 3.11.
`crates` uses the host's build tools. Its package `rusty` has two crates upgraded to 1.1.0, and its package `copied` has a vendored crate.
"""

import contextlib
import json
import tarfile

import pytest
from harness.crates import Registry
from harness.packages import file_hashes, read_archive
from harness.project import offline_command, wrapped_text
from released.releases import (
    ASSERT_CLEAN_TREE,
    EARLIER_VERSIONS_DIR,
    REGISTRY_PLACEHOLDER,
    commit_including_ignored_files,
    configure_cargo_for_mock_registry,
    read_sbom,
    serve_directory_as_index,
)
from released.sample_groups import format_test_id, group_directories_with_identical_files

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# Maps project and package to the expected Python source in the wheel. That source shows which patch, Python or crates the build used.
EXPECTED_MODULES = {
    "older-python": {"web": "safe = True\n", "old": "(3, 11)"},
    "crates": {"web": "safe = True\n", "rusty": "['leaf v1.1.0', 'small-vec v1.1.0']", "copied": "['inner v1.0.0']"},
}
PROJECTS = [
    pytest.param(group[0], id=f"{name}-{format_test_id(group)}", marks=marks)
    for name, marks in {"older-python": [], "crates": [pytest.mark.cargo]}.items()
    for group in group_directories_with_identical_files(EARLIER_VERSIONS_DIR.glob(f"*/{name}"), ["*"])
]


@contextlib.contextmanager
def serve_stored_rust_crates(project, stored_dir):
    """Runs a mock Cargo registry with the crates stored in `stored_dir`, plus newer versions that a locked build must ignore.

    Also replaces the placeholder in the project's patch files with the registry URL that Cargo expects.
    """
    with Registry() as registry:
        stored_files = (file for file in (stored_dir / "registry").rglob("*") if file.is_file())
        registry.files |= {str(file.relative_to(stored_dir / "registry")): file.read_bytes() for file in stored_files}
        for name in ("leaf", "small-vec"):
            registry.add(name, "1.2.0", "2020-01-01")
        registry_source = configure_cargo_for_mock_registry(project, registry)
        for patch in project.path.glob("patches/*"):
            patch.write_text(patch.read_text().replace(REGISTRY_PLACEHOLDER, registry_source))
        yield


@pytest.fixture(autouse=True, params=PROJECTS)
def stored_project_dir(project, request):
    """Sets up a project that an earlier asaman version synced, with a mock index. Yields the original directory in src/test/released."""
    stored_dir = request.param
    with serve_directory_as_index(stored_dir / "index") as index, contextlib.ExitStack() as stack:
        project.run(f"cp -r '{stored_dir}'/project/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml wheels/*.json")
        if (stored_dir / "registry").exists():
            stack.enter_context(serve_stored_rust_crates(project, stored_dir))
        commit_including_ignored_files(project)
        yield stored_dir


def assert_wheels_match_earlier_asaman(project, stored_dir):
    """Asserts that the project's wheels contain the expected code, and are identical to those that an earlier asaman version built."""
    for name, content in EXPECTED_MODULES[stored_dir.name].items():
        assert read_archive(project.find_one(f"wheels/{name}-*.whl"))[f"{name}.py"].decode() == content
    assert file_hashes(project / "wheels") == file_hashes(stored_dir / "project/wheels")


def restore_offline_bundle(project, stored_dir):
    """Recreates the `asaman bundle` archive of an earlier asaman version as ../bundle.tar.

    The stored archive has empty placeholders for third-party files, so their content is taken from a newly created archive.
    """
    with contextlib.ExitStack() as stack:
        stored = stack.enter_context(tarfile.open(stored_dir / "bundle.tar"))
        restored = stack.enter_context(tarfile.open(project / "../bundle.tar", "w"))
        if any(member.size == 0 for member in stored):
            project.run("asaman bundle -o ../current.tar")
            current = stack.enter_context(tarfile.open(project / "../current.tar"))
        for member in stored:
            if member.size:
                restored.addfile(member, stored.extractfile(member))
            # This member is empty, and its path is FOLDER/SHA256/NAME. Take its content from the file with that SHA-256 in current.tar.
            elif download := next((other for other in current if member.name.split("/")[1] in other.name), None):
                restored.addfile(download.replace(name=member.name), current.extractfile(download))
            # asaman now pins another release of this wheel. It no longer needs any other file that current.tar lacks.
            elif member.name.endswith(".whl"):
                name, version = member.name.split("/")[2].split("-")[:2]
                project.run(f"python3 -m pip download -q --no-deps -d ../old {name}=={version}")
                restored.add(project / "../old" / member.name.split("/")[2], member.name)


def test_patched_wheels_from_earlier_asaman_version_pass_sync_and_verify(project, asaman, stored_project_dir):
    count = len(EXPECTED_MODULES[stored_project_dir.name])
    assert "warning" not in asaman("sync --no-install", f": {count} kept")
    asaman("verify wheels --require match", f"{count} of {count} wheels match")
    project.run(ASSERT_CLEAN_TREE)


def test_sync_reproduces_patched_wheels_from_lock_of_earlier_asaman_version(project, asaman, stored_project_dir):
    project.run("rm -r wheels")
    asaman("sync --locked --no-install")
    assert_wheels_match_earlier_asaman(project, stored_project_dir)
    project.run("git diff --exit-code -- . ':!wheels'")


def test_sbom_and_vex_documents_match_those_of_earlier_asaman_version(project, asaman, stored_project_dir):
    asaman("sbom -o sbom.cdx.json --vex vex.json")
    assert read_sbom(project) == read_sbom(stored_project_dir)
    old, new = (json.loads((folder / "vex.json").read_text())["statements"] for folder in (stored_project_dir, project))
    assert len(old) == 2 and new == old


def test_offline_bundle_from_earlier_asaman_version_works_without_network(project, stored_project_dir):
    restore_offline_bundle(project, stored_project_dir)
    count = len(EXPECTED_MODULES[stored_project_dir.name])
    output = project.run(offline_command("verify wheels"), f"{count} of {count} wheels match")
    project.run("rm -r wheels; " + offline_command("sync --locked --no-install"))
    assert_wheels_match_earlier_asaman(project, stored_project_dir)

    if stored_project_dir.name == "older-python":
        assert wrapped_text("that conda-forge has the locked packages").search(output)
        project.run("sed -i s,linux-64/bzip2-,linux-64/bzip3-, requirements.build.toml")
        project.run(offline_command("verify wheels"), wrapped_text("is not this package of conda-forge"), code=2)
