"""Tests the guide docs/guides/patch.md, which fixes vulnerabilities in Python code, Rust crates and C libraries."""

import json
import random
import re

import pytest
from harness import CHECKOUT, seed
from harness.cross_projects import format_requirements
from harness.packages import make_sdist, read_archive, sha256, tiny
from harness.project import wrapped_text
from manual.test_pages import find_output_mismatches, parse_documented_commands
from publishing.test_evidence import install_validator_python

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
SYNC = "sync --no-install"
BUILD_LOCK, VERIFIED_REQUIREMENTS = "requirements.build.toml", "verified-requirements.txt"
LINKED_FILES = {
    "pyproject.toml": '[build-system]\nrequires = ["setuptools==80.9.0"]\n[project]\nname = "linked"\nversion = "1.0"\n',
    "setup.py": 'from setuptools import Extension, setup\nsetup(ext_modules=[Extension("linked", ["linked.c"], libraries=["crypto"])])\n',
    "linked.c": """#include <Python.h>
#include <openssl/crypto.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "linked"};
PyMODINIT_FUNC PyInit_linked(void) { return OpenSSL_version_num() ? PyModule_Create(&module) : NULL; }
""",
}
for_small_and_documented_project = pytest.mark.parametrize(
    "upgraded_project_clone", ["small", pytest.param("documented", marks=pytest.mark.heavy)], indirect=True
)


def run_guide_section(section, folder, name, setup="true"):
    """Runs the commands in one section of docs/guides/patch.md, and returns the project that they create.

    The section's first step creates the directory `name`. The shell command `setup` runs there before the remaining steps.
    """
    page = (CHECKOUT / "docs/guides/patch.md").read_text(encoding="utf-8")
    creation, *later_steps = parse_documented_commands(page.split(f"\n## {section}\n")[1].split("\n## ")[0])
    run_guide_step(creation, folder)
    project = folder.at(name)
    project.run(setup)
    for step in later_steps:
        run_guide_step(step, project)
    return project


def run_guide_step(step, project):
    """Runs one command from the guide, and asserts that its output matches what the guide shows."""
    output = project.run(step.command, code=step.code)
    assert not find_output_mismatches(step, output, step.code), output


@pytest.mark.heavy
def test_patch_from_upstream_commit_fixes_python_code_in_wheel(project, repository):
    """The guide fetches a werkzeug commit from GitHub, which tests cannot reach.

    A local repository stands in for GitHub, and recreates the commit as the difference between werkzeug 3.0.2 and 3.0.3.
    """
    upstream = repository("werkzeug")
    project.run(f"git config --global --add url.file://{upstream.path.parent}/.insteadOf https://github.com/pallets/")
    for version, tag in [("3.0.2", None), ("3.0.3", "71b69dfb")]:
        upstream.run(f"uv pip install -q --python python3 --no-deps --target ../{version} werkzeug=={version}; mkdir -p src/werkzeug/debug")
        upstream.run(f"cp ../{version}/werkzeug/debug/__init__.py src/werkzeug/debug; echo {version} > CHANGES.rst")
        upstream.commit(tag)
    site = run_guide_section("Fix Python code", project, "site")
    assert b"trusted_hosts" in read_archive(site.find_one("wheels/werkzeug-*.whl"))["werkzeug/debug/__init__.py"]


@pytest.mark.heavy
def test_own_patch_of_cython_source_reaches_wheel(project):
    queue = run_guide_section("Write your own patch", project, "queue")
    (extension,) = (content for path, content in read_archive(queue.find_one("wheels/*.whl")).items() if path.endswith(".so"))
    assert b"data is nested too deeply" in extension


@pytest.mark.heavy
def test_upgrade_replaces_locked_rust_crate_with_newer_version(project):
    api = run_guide_section("Update a Rust crate", project, "api")
    assert "pyo3 0.29.0" not in api.read(BUILD_LOCK)


@pytest.fixture(scope="module")
def documented_project(workspace):
    """Returns the example project of docs/guides/patch.md, with the git tags `old` and `new` before and after its OpenSSL upgrade.

    The wheels' .build.json files, which git normally ignores, are committed so that tests can tamper with them in a clone.
    """
    project = run_guide_section("Update a bundled library", workspace, "shop", setup="rm wheels/.gitignore; git add -A; git commit -qm records")
    project.run("git tag old; git add -A; git commit -qm upgrade; git tag new")
    return project


@pytest.fixture(scope="module")
def small_project(workspace):
    """Returns a project like `documented_project`, in which one small C file stands in for psycopg2."""
    sdists = make_sdist("linked", "1.0", LINKED_FILES) | tiny("plain")
    settings = '[packages.linked]\nlibraries = ["openssl>=3"]\n'
    project = workspace.at("small").write(sdists | {"requirements.txt": format_requirements(sdists), "asaman.toml": settings})
    project.run(f"asaman {SYNC} --python 3.14 --exclude-newer 2026-06-01; rm -f wheels/.gitignore")
    project.commit("old")
    project.run(f"asaman {SYNC} --upgrade openssl", "openssl 3.6.2 -> ", "1 built, 1 kept")
    project.commit("new")
    return project


@pytest.fixture
def upgraded_project_clone(project, request):
    project.run(["git", "clone", "-q", request.getfixturevalue(f"{getattr(request, 'param', 'documented')}_project"), "."])
    return project


@pytest.mark.heavy
def test_upgrading_c_library_rebuilds_only_wheel_that_contains_that_library(upgraded_project_clone, asaman):
    assert "markupsafe" not in upgraded_project_clone.run("git diff --name-only old new")
    upgraded_project_clone.run("git checkout -q old")
    markupsafe_hash = sha256(upgraded_project_clone.find_one("wheels/markupsafe*.whl"))

    asaman(f"{SYNC} --upgrade zlib", "no wheel bundles it", "2 kept")
    cooldown_message = "it is locked at 3.6.2\n  cause: that version is too recent for your cooldown or `--exclude-newer`"
    asaman(f"{SYNC} --upgrade openssl --exclude-newer 2026-06-01 --dry-run", cooldown_message)
    asaman(f"{SYNC} --upgrade --dry-run", "\n   openssl 3.6.2 -> ", "\n   build tools in all builds: ", " + markupsafe==3.0.2")
    assert not upgraded_project_clone.run("git status --porcelain").strip()

    upgraded_project_clone.run("rm wheels/psycopg2*")
    assert "\n   build tools" not in asaman(f"{SYNC} --upgrade libssl", "cannot upgrade the library openssl to", "1 kept")
    assert sha256(upgraded_project_clone.find_one("wheels/markupsafe*.whl")) == markupsafe_hash
    upgraded_project_clone.run("git add -A; git diff --exit-code new -- '*.toml' '*.txt' '*.whl'")


@for_small_and_documented_project
def test_affected_command_finds_openssl_despite_tampered_build_json_or_missing_wheel(upgraded_project_clone, asaman):
    upgraded_project_clone.run("sed -i s/openssl/other/g wheels/*.json")
    assert not re.search("markupsafe|plain", asaman("affected openssl", "built with the bundled library openssl 3", code=1))
    asaman("affected 'openssl<3'", "none of 2 wheels")
    upgraded_project_clone.run("rm -r wheels")
    asaman("affected openssl", re.compile("(psycopg2|linked)-.* may bundle openssl 3"), code=1)
    asaman("affected 'openssl<3'", "their build dependencies are unknown", "asaman sync --locked", code=1)


@pytest.mark.parametrize("upgraded_project_clone", ["small"], indirect=True)
def test_verify_rejects_locked_library_version_that_violates_libraries_setting(upgraded_project_clone, asaman):
    upgraded_project_clone.run(f"sed -i 's/openssl>=3/openssl>=99/' asaman.toml {BUILD_LOCK} wheels/*.json")
    asaman("verify wheels", wrapped_text("requires openssl>=99, which no locked package satisfies"), code=(1, 2))


@for_small_and_documented_project
def test_verify_rejects_mix_of_files_from_before_and_after_library_upgrade(upgraded_project_clone, pytestconfig):
    """Reverts random parts of an OpenSSL upgrade. `verify wheels` must fail unless the lock and the wheels are all old or all new.

    VerifyWheelsPropertyTest makes similar random edits, but has no partly upgraded lock.
    """
    rng = random.Random(seed())
    consistent_trees = {
        upgraded_project_clone.run(f"git ls-tree -r {tag} {BUILD_LOCK} {VERIFIED_REQUIREMENTS} wheels | grep -v json") for tag in ("old", "new")
    }
    changes = [f"git checkout -q old -- {files}"
               for files in (BUILD_LOCK, VERIFIED_REQUIREMENTS, "'wheels/*.whl'", "'wheels/*.json'", f"wheels {VERIFIED_REQUIREMENTS}")]
    changes += ["sed -i '/openssl-3.6.2/d' " + BUILD_LOCK, "sed -i '/openssl-/{/3.6.2/!d}' " + BUILD_LOCK]
    for case in range(30 if pytestconfig.option.long else 5):
        # Case 0 applies no change, so verification must pass.
        script = rng.sample(changes, min(case, rng.randint(1, 3)))
        since = rng.choice(["", "--since old", "--since new"])
        if "PASSED" in upgraded_project_clone.run("; ".join([*script, f"asaman verify wheels {since} && echo PASSED || test $? -le 2"])):
            tree = upgraded_project_clone.run(
                f"git add -A; git ls-tree -r $(git write-tree) {BUILD_LOCK} {VERIFIED_REQUIREMENTS} wheels | grep -v json"
            )
            assert tree in consistent_trees, script
        else:
            assert script
        upgraded_project_clone.run("git reset -q --hard new")


@pytest.mark.heavy
@pytest.mark.micromamba
@pytest.mark.cold_jvm
def test_sbom_is_accepted_by_cyclonedx_validator_syft_and_trivy(upgraded_project_clone, asaman, shared):
    upgraded_project_clone.run("echo orjson==3.13.0 >> requirements.txt")
    asaman(f"{SYNC} --only-binary orjson")
    asaman("sbom -o sbom.json; asaman sbom | cmp - sbom.json")
    components = json.loads(upgraded_project_clone.read("sbom.json"))["components"]
    purls = {re.sub(r"\?.*", "", component["purl"]) for component in components}
    assert {url.partition("/")[0] for url in purls} == {"pkg:pypi", "pkg:conda", "pkg:cargo"}

    imports = "from cyclonedx.schema import SchemaVersion as V; from cyclonedx.validation.json import JsonStrictValidator as Validator"
    validation_script = f"{imports}; assert not Validator(V.V1_6).validate_str(open('sbom.json').read())"
    upgraded_project_clone.run([install_validator_python(shared), "-c", validation_script])

    scanner = upgraded_project_clone.at(SYFT_CHECK_FOR_APP_UPDATE="false")
    scanner.run(f"{shared.install_program('syft', '1.44.0', go_package=None)} convert sbom.json -o syft-json=syft.json")
    artifacts = json.loads(upgraded_project_clone.read("syft.json"))["artifacts"]
    assert purls <= {re.sub(r"\?.*", "", artifact["purl"]) for artifact in artifacts}
    assert {component["cpe"] for component in components if "cpe" in component} <= {cpe["cpe"] for entry in artifacts for cpe in entry["cpes"]}

    offline_options = "--scanners license --offline-scan --skip-db-update --skip-version-check --disable-telemetry"
    scanner.run(
        f"{shared.install_program('trivy', '0.70.0', go_package=None)} sbom {offline_options} --list-all-pkgs -q -f json -o trivy.json sbom.json"
    )
    packages = [package for result in json.loads(upgraded_project_clone.read("trivy.json"))["Results"] for package in result.get("Packages", [])]
    assert purls <= {re.sub(r"\?.*", "", package["Identifier"]["PURL"]) for package in packages}
