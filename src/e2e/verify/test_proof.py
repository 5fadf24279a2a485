"""Tests that `asaman verify` detects when a published wheel or sdist differs from a build of the package's git commit."""

import base64
import contextlib
import json
import runpy

import pytest
from harness import CHECKOUT, packages
from harness.project import wrapped_text

BACKEND = (CHECKOUT / "src/test/python/steered_backend.py").read_text()
LINUX_WHEEL_BACKEND = BACKEND.replace("py3-none-any", "py3-none-linux_x86_64")
BACKEND_POSING_AS_HATCHLING = BACKEND.replace("Generator: steered", "Generator: hatchling 1")
PYPROJECT = packages.IN_TREE_BACKEND + '[project]\nname = "tool"\nversion = "1.0"\nscripts."tool3.11" = "tool:main"\n'
METADATA = packages.format_metadata("tool", "1.0")
PATCH_PATH = "patches/strict.patch"
SOURCE_FILES = {
    "pyproject.toml": PYPROJECT, "backend.py": BACKEND, "config.py.in": "DEBUG = @DEBUG@\n", "fields.txt": METADATA,
    PATCH_PATH: "CHECK = True\n", "src/tool/__init__.py": "pass\n", "src/tool/strict.py": "CHECK = False\n",
}
UNPATCHED_MODULE = {"tool/strict.py": "CHECK = False\n"}
BACKEND_FAILING_IN_SDIST = {"backend.py": BACKEND.replace("    write(pathlib", "    assert not os.path.exists('PKG-INFO')\n    write(pathlib")}


class PublishedPackage:
    """One version of a test package: a tagged git commit, and the sdist and the wheel that were published for that commit.

    By default all three agree. The arguments `commit`, `sdist` and `wheel` each map file paths to replacement contents.
    In `sdist`, a content of None removes the file.
    """

    def __init__(self, project, commit=(), sdist=(), wheel=(), version="1.0"):
        self.project = project
        files = {path: text.replace("tool-1.0", f"tool-{version}") if path == "backend.py" else text.replace("1.0", version)
                 for path, text in (SOURCE_FILES | dict(commit)).items()}
        # A fixed date gives identical commits the same hash, so tests can share a cached build.
        project.at("commit", GIT_AUTHOR_DATE="2024-01-01T00:00Z", GIT_COMMITTER_DATE="2024-01-01T00:00Z").write(files).commit(f"v{version}")
        project.write({"asaman.toml": '[verify.repositories]\ntool = "commit"\n', "requirements.txt": f"--no-index\n-f files\ntool=={version}\n"})
        files = {path: text for path, text in (files | {"PKG-INFO": files["fields.txt"]} | dict(sdist)).items() if text is not None}
        project.at("files").write(packages.make_sdist("tool", version, files))
        wheel_overrides = {path: (text.encode(), 0o40755 if path.endswith("/") else 0o100644, 3) for path, text in dict(wheel).items()}
        with contextlib.chdir(project.at("source").write(files)):
            backend = runpy.run_path("backend.py")
            backend["write"](project / "files" / backend["NAME"], backend["collect"](project / "source") | wheel_overrides)

    def delete_published_file(self, pattern):
        self.project.find_one(f"files/{pattern}").unlink()
        return self

    def assert_verify_passes(self, options="", *expected, code=0):
        self.project.run(f"asaman verify requirements.txt --tries 4 {options}", *map(wrapped_text, expected), code=code)

    def assert_verify_fails(self, options="", *expected):
        self.assert_verify_passes(options, *expected, code=1)


def test_verify_rejects_sdist_that_omits_committed_patch_file(project):
    package = PublishedPackage(project, sdist={PATCH_PATH: None})
    package.assert_verify_fails("--repository", "not-built-from-commit", "CHECK = False")
    package.delete_published_file("*.whl").assert_verify_fails("--repository", "not-built-from-commit")


def test_verify_reports_difference_from_git_commit_even_if_repeated_build_fails(project):
    commit = {"backend.py": BACKEND + "assert 'SECOND_BUILD' not in os.environ\n"}
    PublishedPackage(project, commit, sdist={PATCH_PATH: None}).assert_verify_fails("--repository", "not-built-from-commit")


@pytest.mark.parametrize("missing", ["*.whl", "*.gz"])
def test_package_with_only_sdist_or_only_wheel_passes_if_it_matches_git_commit(project, missing):
    PublishedPackage(project).delete_published_file(missing).assert_verify_passes("--repository --strict")


def test_verify_rejects_wheel_only_release_that_differs_from_git_commit(project):
    PublishedPackage(project, wheel=UNPATCHED_MODULE).delete_published_file("*.gz").assert_verify_fails("--repository")


def test_unbuildable_git_commit_fails_verification_only_in_strict_mode(project):
    package = PublishedPackage(project, {"backend.py": BACKEND + "assert not os.path.exists('.git')\n"})
    package.assert_verify_passes("--repository -v", "no build of the commit confirms it")
    package.assert_verify_fails("--repository --strict", "repository-unknown")


def test_verify_builds_git_commit_if_sdist_cannot_be_built(project):
    package = PublishedPackage(project, BACKEND_FAILING_IN_SDIST)
    package.assert_verify_fails("", "unknown")
    package.assert_verify_fails("--repository", "broken-sdist", "compared with a build of its commit")
    package.assert_verify_passes("--repository --strict --accept --reason read", "added 1 accepted finding")
    PublishedPackage(project.at("../changed"), BACKEND_FAILING_IN_SDIST, wheel=UNPATCHED_MODULE).assert_verify_fails(
        "--repository", "a rebuild changes it"
    )
    PublishedPackage(project.at("../alone"), BACKEND_FAILING_IN_SDIST).delete_published_file("*.whl").assert_verify_fails(
        "--repository", "broken-sdist"
    )


def test_verify_rejects_pkg_info_that_omits_dependency(project):
    """PKG-INFO must match the built metadata, because uv reads dependencies from PKG-INFO without building the sdist."""
    metadata = METADATA.replace("2.1", "2.4")
    commit = {"backend.py": BACKEND.replace('root / "PKG-INFO", root / "fields.txt"', 'root / "fields.txt",'),
              "fields.txt": metadata + "Requires-Dist: guard\n", "pyproject.toml": PYPROJECT + 'dependencies = ["guard"]\n'}
    PublishedPackage(project, commit, sdist={"PKG-INFO": metadata}).delete_published_file("*.whl").assert_verify_fails("--repository", "guard")


def test_changed_case_of_dependency_name_in_pkg_info_fails_only_in_strict_mode(project):
    metadata = METADATA.replace("2.1", "2.4") + "Requires-Dist: guard\n"
    commit = {"backend.py": BACKEND.replace('root / "PKG-INFO", root / "fields.txt"', 'root / "fields.txt",'),
              "fields.txt": metadata, "pyproject.toml": PYPROJECT + 'dependencies = ["guard"]\n'}
    package = PublishedPackage(project, commit, sdist={"PKG-INFO": metadata.replace("guard", "Guard")}).delete_published_file("*.whl")
    package.assert_verify_passes("--repository")
    package.assert_verify_fails("--repository --strict", "PKG-INFO")


def test_verify_rejects_two_files_that_install_to_same_path(project):
    commit = {"src/tool-1.0.data/purelib/tool/__init__.py": "other = 1\n"}
    PublishedPackage(project.at("alone"), commit).delete_published_file("*.whl").assert_verify_fails("--repository", "shared-destination")
    sdist_and_wheel = PublishedPackage(project.at("both"), commit)
    sdist_and_wheel.assert_verify_fails("--repository", "shared-destination", "1 of 1 release verified")
    sdist_and_wheel.assert_verify_passes("--repository --accept --reason read", "1 finding of 1 package")


def test_verify_tolerates_generated_file_that_differs_in_every_build(project):
    commit = {"backend.py": BACKEND.replace('(root / "debug").is_dir()', "os.urandom(8)")}
    PublishedPackage(project, commit).delete_published_file("*.whl").assert_verify_passes("--repository -v", "tool/config.py")


def test_verify_detects_changed_line_in_nondeterministic_file(project):
    commit = {"backend.py": BACKEND.replace("patch.read_text()", "patch.read_text() + f'# {os.urandom(8)}'"), "docs/strict.patch": "CHECK = False\n"}
    PublishedPackage(project, commit, sdist={PATCH_PATH: None}).delete_published_file("*.whl").assert_verify_fails(
        "--repository", "not-built-from-commit"
    )


def test_verify_rejects_sdist_that_compiles_to_different_binary_than_git_commit(project):
    compiling_backend = LINUX_WHEEL_BACKEND.replace("    files = {}\n", """    files = {}
    os.system(f"cd {root} && cc -s core.c -o src/tool/core -DCHECK={len(list(root.glob('docs/*')))}")
""")
    commit = {"backend.py": compiling_backend, "core.c": "int main(void) { return CHECK; }\n", "docs/index.md": "A page.\n"}
    PublishedPackage(project.at("honest"), commit).assert_verify_passes("--repository --strict")
    PublishedPackage(project.at("steered"), commit, sdist={"docs/index.md": None}).assert_verify_fails(
        "--repository", "not-built-from-commit", "tool/core"
    )


@pytest.mark.parametrize("form", [r'!= "\x70osix"', '!=\f"posix"', '!=\n "posix"'])
def test_strict_verify_rejects_environment_marker_with_added_escape_or_odd_whitespace(project, form):
    metadata = METADATA + 'Requires-Dist: guard; os_name != "posix"\n'
    PublishedPackage(
        project, {"fields.txt": metadata}, wheel={"tool-1.0.dist-info/METADATA": metadata.replace('!= "posix"', form)}
    ).assert_verify_fails("--strict", "METADATA")


@pytest.mark.parametrize("folder", ["other/empty/", "tool-1.0.data/data/bin/other/"])
def test_verify_rejects_wheel_with_added_empty_directory(project, folder):
    """An added empty directory is not harmless, because Python can import it as a namespace package."""
    PublishedPackage(project, wheel={folder: ""}).assert_verify_fails("", "empty-folder")


def test_verify_detects_change_in_one_of_two_files_whose_names_differ_only_in_case(project):
    commit = {"backend.py": LINUX_WHEEL_BACKEND, "src/tool/Name.txt": "1\n", "src/tool/name.txt": "2\n"}
    PublishedPackage(project.at("honest"), commit).assert_verify_passes("--strict")
    PublishedPackage(project.at("changed"), commit, wheel={"tool/Name.txt": "2\n"}).assert_verify_fails("", "tool/Name.txt")


def test_signed_verify_result_mentions_tolerated_difference_in_generated_file(project, asaman):
    package = PublishedPackage(project, wheel={"tool/config.py": "DEBUG = True\n"})
    project.env["ASAMAN_KEY_PASSPHRASE"] = "a phrase for the test"
    asaman("key new key.pem")
    package.assert_verify_passes("-v --sign key.pem", "note: tool/config.py", "| DEBUG = True", "| DEBUG = False")
    package.assert_verify_fails("--strict", "| DEBUG = True")
    bundle = json.loads(project.read("**/rebuild-*.sigstore.json"))
    annotations = json.loads(base64.b64decode(bundle["dsseEnvelope"]["payload"]))["predicate"]["runDetails"]["byproducts"][0]["annotations"]
    assert annotations["result"] == "differs" and "tool/config.py" in annotations["notes"][0] and annotations["rules"] >= 8


def test_verify_allows_previously_accepted_difference_in_next_package_version(project):
    wheel = {"tool/strict.py": "CHECK = bool(1)\n"}
    PublishedPackage(project.at("old"), wheel=wheel, version="0.9").assert_verify_passes("--accept --reason read", "added 1 accepted finding")
    accepted_findings = {"asaman-accepted.toml": project.read("old/asaman-accepted.toml")}
    PublishedPackage(project.at("same").write(accepted_findings), wheel=wheel).assert_verify_passes()
    PublishedPackage(project.at("other").write(accepted_findings), {PATCH_PATH: "CHECK = 2\n"}, wheel=wheel).assert_verify_fails()


def test_verify_rebuilds_abi3_wheel_with_stable_abi_environment_variables(project):
    abi_variables = '[os.environ.get(name) for name in ("EXTENSION_HELPERS_PY_LIMITED_API", "SKBUILD_WHEEL_PY_API")]'
    backend = BACKEND.replace("py3-none-any", "cp39-abi3-linux_x86_64").replace('(root / "debug").is_dir()', abi_variables)
    backend += """
def get_requires_for_build_wheel(*_):
    if "EXTENSION_HELPERS_PY_LIMITED_API" in os.environ:
        os.environ["DIST_EXTRA_CONFIG"] = "as extension-helpers sets it"
    return []
def build_wheel(*arguments, build=build_wheel):
    assert "DIST_EXTRA_CONFIG" not in os.environ
    return build(*arguments)
"""
    package = PublishedPackage(project, {"backend.py": backend}, wheel={"tool/config.py": "DEBUG = ['cp39', 'cp39']\n"})
    package.assert_verify_passes()
    package.assert_verify_fails("--strict", "tool/config.py differs from what pip or uv would build")


def test_rebuild_takes_backend_version_from_pyproject_if_wheel_metadata_conflicts(project):
    project.at("files").write(packages.make_wheel("hatchling", "1", {}) | packages.make_wheel("hatchling", "2", {}))
    commit = {"pyproject.toml": PYPROJECT.replace("[]", '["hatchling>=2"]'), "backend.py": BACKEND_POSING_AS_HATCHLING}
    PublishedPackage(project, commit).assert_verify_passes("--json -", "hatchling-2-py3-none-any.whl")


def test_wheel_metadata_cannot_make_rebuild_install_undeclared_build_backend(project):
    project.at("files").write(packages.make_wheel("hatchling", "1", {}))
    hatchling_absence_check = "import sys\nassert not any(pathlib.Path(one, 'hatchling-1.dist-info').exists() for one in sys.path)\n"
    PublishedPackage(project, {"backend.py": BACKEND_POSING_AS_HATCHLING + hatchling_absence_check}).assert_verify_passes("--repository --strict")
