"""Tests asaman's SBOM and VEX files with Grype and Trivy: each vulnerability alert must disappear after the fix."""

import difflib
import hashlib
import json

import pytest
from harness.index import Index
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel, pack_tarball, read_archive
from harness.project import Project
from harness.shared import Shared
from hermetic.hermetic_projects import BACKEND
from publishing.scanners import Advisory, Grype, Trivy
from publishing.test_evidence import install_validator_python

pytestmark = [pytest.mark.x86_64, pytest.mark.micromamba, pytest.mark.heavy]
SYNC = "asaman sync --no-install"
WRITE_SBOM = "asaman sbom -o sbom.json --vex vex.json"
SCAN_ARGUMENTS = "--vex vex.json sbom.json"
NON_HERMETIC_SETTINGS = '[sync."requirements.txt"]\nhermetic = false\n'
MULTI_TARGET_PYPROJECT = """
[project]
name = "app"
version = "1"
requires-python = ">=3.11"
dependencies = ["web"]
[dependency-groups]
dev = ["lint"]
[tool.uv.sources]
web = [
    { path = "files/web-1.0.tar.gz", marker = "python_version < '3.14'" },
    { path = "files/web-2.0.tar.gz", marker = "python_version >= '3.14'" },
]
lint = { path = "files/lint-1.0.tar.gz" }
[tool.asaman]
sync."uv.lock" = { python = ["3.11", "3.14"] }
packages."web<2".patches = [{ path = "fix.patch", fixes = ["CVE-2099-0007"] }]
packages.lint.patches = [{ path = "fix.patch", fixes = ["CVE-2099-0008"] }]
"""
VALIDATE_SBOM_SCRIPT = """
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
error = JsonStrictValidator(SchemaVersion.V1_6).validate_str(open("sbom.json").read())
assert not error, error
"""


def make_shell_script_sdist(name: str, script: str, files: dict[str, str], requires: str = "[]") -> dict[str, bytes]:
    """Returns an sdist whose build runs the shell script and then packs the directory `out` into the wheel."""
    build_files = {"name": name, "build.sh": script, "backend.py": BACKEND, "pyproject.toml": IN_TREE_BACKEND.replace("[]", requires)}
    return make_sdist(name, "1.0", files | build_files)


def make_unified_diff(path: str, old: str, new: str) -> str:
    return "".join(difflib.unified_diff(old.splitlines(True), new.splitlines(True), f"a/{path}", f"b/{path}"))


def test_patch_clears_vulnerability_alert_only_for_patched_wheel(shared: Shared, project: Project, index: Index) -> None:
    web_files = {"out/web.py": "safe = False\n", "PKG-INFO": "Metadata-Version: 2.1\nName: web\nVersion: 1.0\nRequires-Dist: base\n"}
    pins = index.publish(make_shell_script_sdist("web", "", web_files) | make_shell_script_sdist("base", "", {"out/base.py": ""}))
    project.write({"requirements.txt": pins, "asaman.toml": NON_HERMETIC_SETTINGS})
    # One CVE affects both `web` and its dependency `base`. Only `web` gets a patch below, so the alert for `base` must remain.
    advisories = [Advisory("CVE-2099-0001", "pypi", name, "< 1.1", ghsa=f"GHSA-{name}") for name in ("web", "base")]
    scanners = [scanner(shared, project, advisories) for scanner in (Grype, Trivy)]
    both_alerts = {("CVE-2099-0001", "web"), ("CVE-2099-0001", "base")}

    project.run(f"{SYNC}; {WRITE_SBOM}; cp sbom.json old.json", "vex.json lists no advisories")
    for scanner in scanners:
        assert scanner.scan_for_vulnerabilities(SCAN_ARGUMENTS) == both_alerts

    settings = '[packages.web]\npatches = [{ path = "a fix.patch", fixes = ["CVE-2099-0001"] }]\n'
    project.write({
        "a fix.patch": make_unified_diff("out/web.py", "safe = False\n", "safe = True\n"),
        "asaman.toml": project.read("asaman.toml") + settings,
    })
    project.run(f"{SYNC}; {WRITE_SBOM}")
    assert read_archive(project.find_one("wheels/web-*.whl"))["web.py"] == b"safe = True\n"
    project.run([install_validator_python(shared), "-c", VALIDATE_SBOM_SCRIPT])
    for scanner in scanners:
        assert scanner.scan_for_vulnerabilities(SCAN_ARGUMENTS) == {("CVE-2099-0001", "base")}
        assert scanner.scan_for_vulnerabilities("sbom.json") == both_alerts
        assert scanner.scan_for_vulnerabilities("--vex vex.json old.json") == both_alerts


def test_vulnerability_in_vendored_library_is_reported_until_every_copy_is_patched(shared: Shared, project: Project, index: Index) -> None:
    code = 'const char *version = "expat_2.2.0";\n'
    sdists = [
        make_shell_script_sdist(name, "mkdir out; cc -shared -fPIC a.c -o out/lib$(cat name).so", {"a.c": code}) for name in ("first", "second")
    ]
    project.write({"requirements.txt": index.publish(sdists[0] | sdists[1]), "asaman.toml": NON_HERMETIC_SETTINGS})
    project.write({"fix.patch": make_unified_diff("a.c", code, code + "int fixed;\n")})
    grype = Grype(shared, project, [Advisory("CVE-2099-0002", "cpe", "libexpat_project:libexpat", "< 2.3")])

    for name, alerts in (("first", {("CVE-2099-0002", "expat")}), ("second", set())):
        settings = f'[packages.{name}]\npatches = [{{ path = "fix.patch", fixes = ["CVE-2099-0002"] }}]\n'
        project.write({"asaman.toml": project.read("asaman.toml") + settings}).run(f"{SYNC}; {WRITE_SBOM}")
        assert grype.scan_for_vulnerabilities(SCAN_ARGUMENTS) == alerts


@pytest.mark.cargo
def test_patching_cargo_lock_clears_vulnerability_alert_for_crate(shared: Shared, project: Project, index: Index) -> None:
    with Index() as registry:
        registry.files |= {"config.json": json.dumps({"dl": registry.root}).encode(), "he/lp/helper": b""}
        for version in ("1.0.0", "1.0.1"):
            crate = pack_tarball(f"helper-{version}", {"Cargo.toml": f'[package]\nname = "helper"\nversion = "{version}"\n', "src/lib.rs": ""})
            entry = {"name": "helper", "vers": version, "deps": [], "cksum": hashlib.sha256(crate).hexdigest(), "features": {}, "yanked": False}
            registry.files[f"helper/{version}/download"] = crate
            registry.files["he/lp/helper"] += json.dumps(entry).encode() + b"\n"
        config = f'[source.crates-io]\nreplace-with = "own"\n[source.own]\nregistry = "sparse+{registry.root}/"\n'
        project.env["CARGO_HOME"] = project.at("../cargo").write({"config.toml": config}).path
        files = {"Cargo.toml": '[package]\nname = "tool"\nversion = "1.0.0"\n[dependencies]\nhelper = "1"\n', "src/lib.rs": "", "out/tool.py": ""}
        upstream = project.at("../upstream").write(files)
        new_lock, old_lock = (
            upstream.run(f"cargo {command} -q 2> log; cat Cargo.lock") for command in ("generate-lockfile", "update helper --precise 1.0.0")
        )
        # asaman downloads crates only if the build requires a Rust tool such as maturin. An empty maturin package is enough.
        index.publish(make_wheel("maturin", "1.0", {"maturin.py": ""}), uploaded="2023-01-01T00:00:00Z")
        pins = index.publish(make_shell_script_sdist("tool", "cargo build --locked", files | {"Cargo.lock": old_lock}, requires='["maturin"]'))
        project.write({
            "requirements.txt": pins,
            "asaman.toml": NON_HERMETIC_SETTINGS,
            "crate.patch": make_unified_diff("Cargo.lock", old_lock, new_lock),
        })
        scanners = [scanner(shared, project, [Advisory("CVE-2099-0003", "cargo", "helper", "< 1.0.1")]) for scanner in (Grype, Trivy)]

        project.run(f"{SYNC}; {WRITE_SBOM}")
        for scanner in scanners:
            assert scanner.scan_for_vulnerabilities("sbom.json") == {("CVE-2099-0003", "helper")}

        project.write({"asaman.toml": project.read("asaman.toml") + '[packages.tool]\npatches = ["crate.patch"]\n'}).run(f"{SYNC}; {WRITE_SBOM}")
        assert "pkg:cargo/helper@1.0.1" in project.read("sbom.json")
        for scanner in scanners:
            assert scanner.scan_for_vulnerabilities("sbom.json") == set()


def test_upgrading_shared_library_in_wheel_clears_vulnerability_alert(shared: Shared, project: Project) -> None:
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    code = "#include <openssl/crypto.h>\nlong version(void) { return OpenSSL_version_num(); }\n"
    project.write(make_shell_script_sdist("secure", "mkdir out; cc -shared -fPIC a.c -o out/libsecure.so -lcrypto", {"a.c": code}))
    project.write({"requirements.txt": "./secure-1.0.tar.gz\n", "asaman.toml": '[packages.secure]\nlibraries = ["openssl"]\n'})
    grype = Grype(shared, project, [Advisory("CVE-2099-0004", "cpe", "openssl:openssl", "<= 3.6.2")])

    project.run(f"{SYNC} --no-hash --python 3.11 --exclude-newer 2026-06-01; {WRITE_SBOM}")
    assert grype.scan_for_vulnerabilities("sbom.json") == {("CVE-2099-0004", "openssl")}

    project.run(f"{SYNC} --upgrade openssl; {WRITE_SBOM}")
    assert "cpe:2.3:a:openssl:openssl:" in project.read("sbom.json")
    assert grype.scan_for_vulnerabilities("sbom.json") == set()


def test_scanners_skip_excluded_components_of_embedded_sbom(shared: Shared, project: Project, index: Index) -> None:
    components = [
        {"name": "openssl-libs", "version": "1.1.1k-14.el8_6", "purl": "pkg:rpm/almalinux/openssl-libs@1.1.1k-14.el8_6"},
        {"name": "cc", "version": "1.0.0", "purl": "pkg:cargo/cc@1.0.0", "scope": "excluded"},
    ]
    pins = index.publish(make_wheel("closed", "1.0", {"closed-1.0.dist-info/sboms/own.cdx.json": json.dumps({"components": components})}))
    project.write({"requirements.txt": pins, "asaman.toml": NON_HERMETIC_SETTINGS}).run(f"{SYNC} --only-binary closed; {WRITE_SBOM}")
    project.run([install_validator_python(shared), "-c", VALIDATE_SBOM_SCRIPT])
    advisories = [Advisory("CVE-2099-0005", "cpe", "openssl:openssl", "< 3"), Advisory("CVE-2099-0006", "cargo", "cc", "< 2")]
    assert Grype(shared, project, advisories).scan_for_vulnerabilities("sbom.json") == {("CVE-2099-0005", "openssl-libs")}
    assert Trivy(shared, project, advisories).scan_for_vulnerabilities("sbom.json") == set()


def test_sbom_filter_options_also_apply_to_vex_document(shared: Shared, project: Project) -> None:
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    for name, version in (("web", "1.0"), ("web", "2.0"), ("lint", "1.0")):
        project_table = f'[project]\nname = "{name}"\nversion = "{version}"\n'
        files = {"name": name, "build.sh": "", "backend.py": BACKEND.replace("-1.0", f"-{version}"), f"out/{name}.py": "", "out/version.txt": "old\n"}
        project.at("files").write(make_sdist(name, version, files | {"pyproject.toml": project_table + IN_TREE_BACKEND}))
    project.write({"fix.patch": make_unified_diff("out/version.txt", "old\n", "new\n"), "pyproject.toml": MULTI_TARGET_PYPROJECT})
    project.run(f"uv lock -q --python python3; {SYNC} --group dev")

    def generate_vex_statements(options: str) -> list[tuple[str, str]]:
        project.run(f"{WRITE_SBOM} {options}")
        statements = json.loads(project.read("vex.json"))["statements"]
        return [(statement["vulnerability"]["name"], statement["products"][0]["@id"].partition("?")[0]) for statement in statements]

    lint_statement, web_statement = ("CVE-2099-0008", "pkg:pypi/lint@1.0"), ("CVE-2099-0007", "pkg:pypi/web@1.0")
    assert generate_vex_statements("") == [lint_statement, web_statement]
    assert generate_vex_statements("--python 3.14") == [lint_statement]
    assert generate_vex_statements("--no-dev") == [web_statement]
