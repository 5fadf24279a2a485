"""Tests projects that earlier releases synced with security patches, `build-python` and Rust crates, and their bundles.

Both sample projects patch the package `web` to fix two advisories.
`older-python` is hermetic. It is for Python 3.12, but `build-python` has Python 3.11 build the package `old`.
`crates` is not hermetic. `asaman sync --upgrade` updated both crates of `rusty` to 1.1.0, and `copied` has a vendored crate.
"""

import contextlib
import json
import tarfile

import pytest
from harness.crates import Registry
from harness.packages import file_hashes, read_archive
from released.releases import (
    ASSERT_CLEAN_TREE,
    REGISTRY_PLACEHOLDER,
    SAMPLES,
    commit_with_build_records,
    read_sbom,
    serve_directory,
    use_crate_registry,
)
from released.sample_groups import format_test_id, group_identical_samples

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# Each wheel has one module, which shows what went into its build.
EXPECTED_MODULES = {
    "older-python": {"web": "safe = True\n", "old": "(3, 11)"},
    "crates": {"web": "safe = True\n", "rusty": "['leaf v1.1.0', 'small-vec v1.1.0']", "copied": "['inner v1.0.0']"},
}
PROJECTS = [
    pytest.param(group[0], id=f"{name}-{format_test_id(group)}", marks=marks)
    for name, marks in {"older-python": [], "crates": [pytest.mark.cargo]}.items()
    for group in group_identical_samples(SAMPLES.glob(f"*/{name}"), ["*"])
]


@contextlib.contextmanager
def serve_crates(project, sample):
    """Serves the sample's crates and newer versions that no build may use, and restores the registry's URL in the patches."""
    with Registry() as registry:
        stored_files = (file for file in (sample / "registry").rglob("*") if file.is_file())
        registry.files |= {str(file.relative_to(sample / "registry")): file.read_bytes() for file in stored_files}
        for name in ("leaf", "small-vec"):
            registry.add(name, "1.2.0", "2020-01-01")
        registry_source = use_crate_registry(project, registry)
        for patch in project.path.glob("patches/*"):
            patch.write_text(patch.read_text().replace(REGISTRY_PLACEHOLDER, registry_source))
        yield


@pytest.fixture(autouse=True, params=PROJECTS)
def stored_sample(project, request):
    """Commits a stored project with the URL of this run's index, and yields the sample's directory."""
    sample = request.param
    with serve_directory(sample / "index") as index, contextlib.ExitStack() as stack:
        project.run(f"cp -r '{sample}'/project/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml wheels/*.json")
        if (sample / "registry").exists():
            stack.enter_context(serve_crates(project, sample))
        commit_with_build_records(project)
        yield sample


def assert_wheels_match_sample(project, sample):
    """Asserts that the project has the sample's wheels byte for byte, with the patched code and the upgraded crates in them."""
    for name, content in EXPECTED_MODULES[sample.name].items():
        assert read_archive(project.find_one(f"wheels/{name}-*.whl"))[f"{name}.py"].decode() == content
    assert file_hashes(project / "wheels") == file_hashes(sample / "project/wheels")


def restore_bundle(project, sample):
    """Writes the sample's bundle to ../bundle.tar. Its third-party files are stored empty, so they are copied from a new bundle."""
    with contextlib.ExitStack() as stack:
        stored = stack.enter_context(tarfile.open(sample / "bundle.tar"))
        restored = stack.enter_context(tarfile.open(project / "../bundle.tar", "w"))
        if any(member.size == 0 for member in stored):
            project.run("asaman bundle -o ../current.tar")
            current = stack.enter_context(tarfile.open(project / "../current.tar"))
        for member in stored:
            if member.size:
                restored.addfile(member, stored.extractfile(member))
            # Paths are FOLDER/SHA256/NAME. A file that the current version no longer needs is left out.
            elif download := next((other for other in current if member.name.split("/")[1] in other.name), None):
                restored.addfile(download.replace(name=member.name), current.extractfile(download))


def test_sync_and_verify_accept_released_project_with_patches(project, asaman, stored_sample):
    count = len(EXPECTED_MODULES[stored_sample.name])
    assert "warning" not in asaman("sync --no-install", f": {count} kept")
    asaman("verify wheels --require match", f"{count} of {count} wheels match")
    project.run(ASSERT_CLEAN_TREE)


def test_sync_rebuilds_identical_patched_wheels_from_released_lock(project, asaman, stored_sample):
    project.run("rm -r wheels")
    asaman("sync --locked --no-install")
    assert_wheels_match_sample(project, stored_sample)
    project.run("git diff --exit-code -- . ':!wheels'")


def test_sbom_and_vex_have_same_content_as_in_earlier_release(project, asaman, stored_sample):
    asaman("sbom -o sbom.cdx.json --vex vex.json")
    assert read_sbom(project) == read_sbom(stored_sample)
    old, new = (json.loads((folder / "vex.json").read_text())["statements"] for folder in (stored_sample, project))
    assert len(old) == 2 and new == old


def test_verify_and_sync_work_offline_with_released_bundle(project, stored_sample):
    """The commands start with an empty cache, and their network namespace hides even the mock index."""
    restore_bundle(project, stored_sample)
    offline = "unshare --map-current-user --net asaman {} --bundle ../bundle.tar --cache-dir ../empty"
    count = len(EXPECTED_MODULES[stored_sample.name])
    project.run(offline.format("verify wheels"), f"{count} of {count} wheels match")
    project.run("rm -r wheels; " + offline.format("sync --locked --no-install"))
    assert_wheels_match_sample(project, stored_sample)
