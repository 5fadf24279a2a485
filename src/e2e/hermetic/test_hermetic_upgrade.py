"""The three kinds of security fix, as docs/guides/patch.md describes them."""

import json
import random
import re

import pytest
from harness import CHECKOUT, seed
from harness.packages import read_archive, sha256
from harness.project import wrapped_text
from publishing.test_evidence import judges
from reading.test_pages import faults, steps

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda, pytest.mark.heavy]
SYNC = "sync --no-install"
LOCK, VERIFIED = "requirements.build.toml", "verified-requirements.txt"


def follow(section, folder, name, setup="true"):
    """Runs the commands of one section of the page. The first creates the project `name`, which this returns. `setup` runs in the new project."""
    page = (CHECKOUT / "docs/guides/patch.md").read_text(encoding="utf-8")
    creation, *later_steps = steps(page.split(f"\n## {section}\n")[1].split("\n## ")[0])
    run_step(creation, folder)
    project = folder.at(name)
    project.run(setup)
    for step in later_steps:
        run_step(step, project)
    return project


def run_step(step, place):
    output = place.run(step.command, code=step.code)
    assert not faults(step, output, step.code), output


def test_an_upstream_commit_fixes_python_code(project, repository):
    """No code host is reachable, so the commit is made from the releases before and after it."""
    upstream = repository("werkzeug")
    project.run(f"git config --global --add url.file://{upstream.path.parent}/.insteadOf https://github.com/pallets/")
    for version, tag in [("3.0.2", None), ("3.0.3", "71b69dfb")]:
        upstream.run(f"uv pip install -q --python python3 --no-deps --target ../{version} werkzeug=={version}; mkdir -p src/werkzeug/debug")
        upstream.run(f"cp ../{version}/werkzeug/debug/__init__.py src/werkzeug/debug; echo {version} > CHANGES.rst")
        upstream.commit(tag)
    site = follow("Fix Python code", project, "site")
    assert b"trusted_hosts" in read_archive(site.find_one("wheels/werkzeug-*.whl"))["werkzeug/debug/__init__.py"]


def test_a_crate_gets_its_newest_release(project):
    api = follow("Update a Rust crate", project, "api")
    assert "pyo3 0.27.1" not in api.read(LOCK)


@pytest.fixture(scope="module")
def shop(workspace):
    """The project after the update of its library. It commits its build records, so that the tests can forge them."""
    place = follow("Update a bundled library", workspace, "shop", setup="rm wheels/.gitignore; git add -A; git commit -qm records")
    place.run("git tag old; git add -A; git commit -qm upgrade; git tag new")
    return place


@pytest.fixture
def checkout(shop, project):
    project.run(f"git clone -q {shop} .")
    return project


def test_only_the_wheel_that_bundles_a_library_is_rebuilt(checkout, asaman):
    assert "markupsafe" not in checkout.run("git diff --name-only old new")
    checkout.run("git checkout -q old")
    kept = sha256(checkout.find_one("wheels/markupsafe*.whl"))

    asaman(f"{SYNC} --upgrade zlib", "no wheel bundles it", "2 kept")
    held_back = "it is locked at 3.6.2\n  cause: that version is too recent for your cooldown or `--exclude-newer`"
    asaman(f"{SYNC} --upgrade openssl --exclude-newer 2026-06-01 --dry-run", held_back)
    asaman(f"{SYNC} --upgrade --dry-run", "\n   openssl 3.6.2 -> ", "\n   build tools in all builds: ", " + markupsafe==3.0.2")
    assert not checkout.run("git status --porcelain").strip()

    checkout.run("rm wheels/psycopg2*")
    assert "\n   build tools" not in asaman(f"{SYNC} --upgrade libssl", "cannot upgrade the library openssl to", "1 kept")
    assert sha256(checkout.find_one("wheels/markupsafe*.whl")) == kept
    checkout.run("git add -A; git diff --exit-code new -- '*.toml' '*.txt' '*.whl'")


def test_affected_finds_a_library_whatever_the_record_says_and_without_the_wheel(checkout, asaman):
    checkout.run("sed -i s/openssl/other/g wheels/*.json")
    assert "markupsafe" not in asaman("affected openssl", "built with the bundled library openssl 3", code=1)
    asaman("affected 'openssl<3'", "none of 2 wheels")
    checkout.run("rm -r wheels")
    asaman("affected openssl", re.compile("psycopg2-.* may bundle openssl 3"), code=1)
    asaman("affected 'openssl<3'", "their build dependencies are unknown", "asaman sync --locked", code=1)


def test_a_pin_must_meet_the_setting_libraries(checkout, asaman):
    checkout.write({"asaman.toml": checkout.read("asaman.toml") + '[packages.psycopg2]\nlibraries = ["libpq>=17"]\n'})
    asaman(SYNC)
    checkout.run(f"sed -i 's/libpq>=17/libpq>=99/' asaman.toml {LOCK} wheels/*.json")
    asaman("verify wheels", wrapped_text("requires libpq>=99, which no locked package satisfies"), code=(1, 2))


def test_after_any_mix_of_the_old_and_the_new_files_verify_fails_or_the_wheel_has_the_locked_library(checkout, pytestconfig):
    """This is the part of VerifyWheelsPropertyTest that needs a partly upgraded lock."""
    print(f"E2E_SEED={seed()}")
    chance = random.Random(seed())
    honest = {checkout.run(f"git ls-tree -r {tag} {LOCK} {VERIFIED} wheels | grep -v json") for tag in ("old", "new")}
    changes = [f"git checkout -q old -- {files}" for files in (LOCK, VERIFIED, "'wheels/*.whl'", "'wheels/*.json'", f"wheels {VERIFIED}")]
    changes += ["sed -i '/openssl-3.6.2/d' " + LOCK, "sed -i '/openssl-/{/3.6.2/!d}' " + LOCK]
    for case in range(30 if pytestconfig.option.long else 5):
        # The first case changes nothing, and must pass.
        script = chance.sample(changes, min(case, chance.randint(1, 3)))
        since = chance.choice(["", "--since old", "--since new"])
        if "PASSED" in checkout.run("; ".join([*script, f"asaman verify wheels {since} && echo PASSED || test $? -le 2"])):
            tree = checkout.run(f"git add -A; git ls-tree -r $(git write-tree) {LOCK} {VERIFIED} wheels | grep -v json")
            assert tree in honest, script
        else:
            assert script
        checkout.run("git reset -q --hard new")


@pytest.mark.micromamba
def test_the_schema_accepts_the_sbom_and_scanners_read_it_back(checkout, asaman, shared):
    checkout.run("echo orjson==3.13.0 >> requirements.txt")
    asaman(f"{SYNC} --only-binary orjson")
    asaman("sbom -o sbom.json; asaman sbom | cmp - sbom.json")
    components = json.loads(checkout.read("sbom.json"))["components"]
    urls = {re.sub(r"\?.*", "", component["purl"]) for component in components}
    assert {url.partition("/")[0] for url in urls} == {"pkg:pypi", "pkg:conda", "pkg:cargo"}

    schema = "from cyclonedx.schema import SchemaVersion as V; from cyclonedx.validation.json import JsonStrictValidator as Validator"
    check = f"{schema}; assert not Validator(V.V1_6).validate_str(open('sbom.json').read())"
    checkout.run([judges(shared), "-c", check])

    scanner = checkout.at(SYFT_CHECK_FOR_APP_UPDATE="false")
    scanner.run(f"{shared.install_program('syft', '1.44.0', go_package=None)} convert sbom.json -o syft-json=syft.json")
    artifacts = json.loads(checkout.read("syft.json"))["artifacts"]
    assert urls <= {re.sub(r"\?.*", "", artifact["purl"]) for artifact in artifacts}
    assert {component["cpe"] for component in components if "cpe" in component} <= {cpe["cpe"] for entry in artifacts for cpe in entry["cpes"]}

    offline = "--scanners license --offline-scan --skip-db-update --skip-version-check --disable-telemetry"
    scanner.run(f"{shared.install_program('trivy', '0.70.0', go_package=None)} sbom {offline} --list-all-pkgs -q -f json -o trivy.json sbom.json")
    packages = [package for result in json.loads(checkout.read("trivy.json"))["Results"] for package in result.get("Packages", [])]
    assert urls <= {re.sub(r"\?.*", "", package["Identifier"]["PURL"]) for package in packages}
