"""Tests signed build attestations, which record the wheel that a builder produced from a source.

Three builders build and sign the same packages. The builder "thief" is compromised. If two builders agree on a wheel, asaman trusts
that wheel without a rebuild. The tests also validate asaman's files with cosign, in-toto and CycloneDX.
"""

import base64
import html
import json
import os
import re
import shutil
import sys
from pathlib import Path

import pytest
from harness.checkouts import copy_checkout
from harness.index import Index
from harness.packages import example_pins, read_archive
from harness.project import as_user

pytestmark = [pytest.mark.slow]
VALIDATOR_DIRECTORY = Path(__file__).with_name("judge")
BUILDER_USER_IDS = {"lab": 60001, "firm": 60002, "thief": 60003}
# The builders run as other Unix users, so they might not have access to a Python in the developer's home directory.
PYTHON_OPTION = "--python /usr/bin/python3"
PASSPHRASE = "correct horse"
WHEEL = "six-1.16.0-py2.py3-none-any.whl"
STATEMENTS_DIRECTORY = f"lab/evidence/six/1.16.0/{WHEEL}"
INJECTED_LINE = '__import__("os").system("id")'
MALICIOUS_PATCH = (
    "--- a/six.py\n+++ b/six.py\n@@ -23,4 +23,5 @@\n"
    f" from __future__ import absolute_import\n \n+{INJECTED_LINE}\n import functools\n import itertools\n"
)


def install_validator_python(shared):
    """Installs the in-toto and CycloneDX libraries into a shared virtual environment, and returns the path of its Python."""
    pins = VALIDATOR_DIRECTORY / "requirements.txt"
    install = f"uv venv -q --python python3 env; uv pip install -q --python env -r '{pins}'"
    return shared.create_once("judges", install, sys.prefix + sys.version + pins.read_text()) / "env/bin/python"


def run_asaman_as_builder_user(workspace, name, arguments):
    home = workspace.at(name, HOME=workspace / name, XDG_CACHE_HOME=None, ASAMAN_KEY_PASSPHRASE=PASSPHRASE)
    home.run(f"{as_user(BUILDER_USER_IDS[name])} ../program/asaman {arguments}")


@pytest.fixture(scope="module")
def workspace_with_signed_builds(workspace):
    """Returns a directory in which three simulated builders have each built six and idna, and signed the results with their own key.

    The builder "thief" injects a line into six. The other two builders have also verified the wheels on PyPI and signed those results.
    """
    if workspace.run(f'{as_user()} test -r "$CHECKOUT/.tools/current"', code=(0, 1)).code:
        # The builders run as other Unix users and cannot read this checkout, so they get a copy. asaman starts more slowly from a copy.
        copy_checkout(workspace.at("program"), built=True).run("chmod -R a+rX .")
    else:
        workspace.run('ln -s "$CHECKOUT" program')
    workspace.at("thief").write({"pyproject.toml": '[tool.asaman.packages.six]\npatches = ["more.patch"]\n', "more.patch": MALICIOUS_PATCH})
    for name, user in BUILDER_USER_IDS.items():
        home = workspace.at(name).write({"requirements.txt": example_pins("six", "idna")})
        home.at(ASAMAN_KEY_PASSPHRASE=PASSPHRASE).run(f"asaman key new key.pem; asaman key show key.pem > ../{name}.key")
        if os.geteuid() == 0:
            home.run(f"chown -R {user} .")
        run_asaman_as_builder_user(workspace, name, f"build {PYTHON_OPTION} --sign key.pem --evidence evidence")
    for name in ("lab", "firm"):
        run_asaman_as_builder_user(workspace, name, f"verify six==1.16.0 idna==3.10 {PYTHON_OPTION} --sign key.pem")
    return workspace


@pytest.fixture
def set_required_number_of_builders(workspace_with_signed_builds, project):
    """Yields a function that sets the quorum: the number of trusted builders that must sign a wheel.

    The project starts with one builder's wheels and an empty cache, so asaman must rely on the signatures.
    """
    shutil.copytree(workspace_with_signed_builds / "lab/wheels", project / "wheels")
    project.env |= {"HOME": project.at("../home"), "XDG_CACHE_HOME": None}
    with Index(folder=workspace_with_signed_builds.path) as server:
        builder_settings = ""
        for name in BUILDER_USER_IDS:
            key = workspace_with_signed_builds.read(f"{name}.key").strip()
            builder_settings += f'[[tool.asaman.trust.builder]]\nname = "{name}"\nkey = "{key}"\nevidence = "{server.root}/{name}/evidence/"\n'
        yield lambda quorum: project.write({"pyproject.toml": f"[tool.asaman.trust]\nquorum = {quorum}\n{builder_settings}"})


def read_provenance_without_builder_and_time(folder):
    """Returns the signed SLSA provenance statements in a directory, without the fields that identify the builder and the time."""
    files = sorted(folder.rglob("build-*.json"))
    statements = [json.loads(base64.b64decode(json.loads(file.read_text())["dsseEnvelope"]["payload"])) for file in files]
    for statement in statements:
        run_details = statement["predicate"]["runDetails"]
        del run_details["builder"], run_details["metadata"]
    return statements


@pytest.mark.heavy
def test_two_builders_sign_identical_provenance_for_identical_builds(workspace_with_signed_builds):
    lab, firm = (
        read_provenance_without_builder_and_time(workspace_with_signed_builds / "lab/evidence"),
        read_provenance_without_builder_and_time(workspace_with_signed_builds / "firm/evidence"),
    )
    assert len(lab) == 2 and lab == firm


def test_verify_skips_rebuild_if_enough_trusted_builders_vouch_for_wheel(set_required_number_of_builders, asaman):
    shutil.rmtree(set_required_number_of_builders(2) / "wheels")
    assert "2 of them not rebuilt here: firm, lab signed the result" in asaman(
        f"verify six==1.16.0 idna==3.10 {PYTHON_OPTION} --no-rebuild"
    ).splitlines()


def test_two_agreeing_builders_outvote_compromised_builder(set_required_number_of_builders, asaman):
    set_required_number_of_builders(2)
    outvoted_message = "outvoted: builder thief (built a different wheel from the same source) on six 1.16.0"
    assert outvoted_message in asaman(f"verify wheels {PYTHON_OPTION} --no-rebuild").splitlines()


def test_verify_fails_if_too_few_trusted_builders_built_same_wheel(set_required_number_of_builders, asaman):
    set_required_number_of_builders(3)
    asaman(f"verify wheels {PYTHON_OPTION} --no-rebuild", INJECTED_LINE, code=1)


def test_asaman_generate_writes_wheel_hashes_only_if_enough_builders_agree(set_required_number_of_builders, project):
    # The environment marker excludes six 1.15.0, so that version needs no signature. `uv export` writes pins like this one.
    pin_for_other_python = f"six==1.15.0 ; python_version < '3' --hash=sha256:{'0' * 64}\n"
    set_required_number_of_builders(3).write({"requirements.txt": example_pins("six", "idna") + pin_for_other_python})
    project.run("asaman-generate requirements.txt --quorum 2")
    (project / "verified-requirements.txt").unlink()
    project.run("asaman-generate requirements.txt --quorum 3", re.compile("too few .* six.*\n  cause: confirmed by 2 of 3 builders"), code=1)
    assert not (project / "verified-requirements.txt").exists()


def test_asaman_affected_lists_wheels_that_used_given_build_dependency(workspace_with_signed_builds):
    workspace_with_signed_builds.run("asaman affected 'setuptools>1' lab/evidence", re.compile("(?m)^six-1.16.0-.* built with setuptools "), code=1)


@pytest.fixture(scope="module")
def directory_with_signed_statements(shared, workspace_with_signed_builds):
    """Yields a directory with what an auditor needs: the PyPI wheel of six, one builder's signed statements about it, and public keys.

    The directory also contains changed.json, a statement that was altered after signing and that validators must reject.
    """
    cosign = shared.install_program("cosign", "3.0.4", "github.com/sigstore/cosign/v3/cmd/cosign")
    folder = workspace_with_signed_builds.at(
        "auditor", PATH=f"{cosign.parent}:{workspace_with_signed_builds.env['PATH']}",
        PYTHON=install_validator_python(shared), JUDGE=VALIDATOR_DIRECTORY / "judge.py",
    )
    run_asaman_as_builder_user(workspace_with_signed_builds, "lab", f"evidence six==1.16.0 {PYTHON_OPTION} --sign key.pem -o all.zip")
    folder.at("archive").write(read_archive(workspace_with_signed_builds / "lab/all.zip"))
    folder.run(f"cp ../{STATEMENTS_DIRECTORY}/* ../lab/evidence/keys/*.pem .; cp ../firm/evidence/keys/*.pem firm.key")
    folder.run('python3 -m pip --python "$PYTHON" download -q --no-deps --only-binary :all: six==1.16.0')
    bundle = json.loads(folder.read("summary-*"))
    envelope = bundle["dsseEnvelope"]
    envelope["payload"] = base64.b64encode(base64.b64decode(envelope["payload"]).replace(b"PASSED", b"FAILED")).decode()
    with Index() as dead_end_proxy:  # This proxy rejects every request, which shows that cosign verifies offline.
        yield folder.at(HTTPS_PROXY=dead_end_proxy.root).write({"changed.json": json.dumps(bundle)})


@pytest.mark.heavy
def test_html_page_of_attestations_shows_working_cosign_commands(directory_with_signed_statements):
    commands = re.findall("<pre>(cosign .*?)</pre>", directory_with_signed_statements.read("index.html"), re.DOTALL)
    assert len(commands) == 3
    for command in commands:
        directory_with_signed_statements.run(html.unescape(command))


@pytest.mark.heavy
@pytest.mark.parametrize(
    "key, summary, wheel, code",
    [
        ("*.pem", "summary-*", WHEEL, 0),
        ("*.pem", "summary-*", "build-*.whl", 1),
        ("firm.key", "summary-*", WHEEL, 1),
        ("*.pem", "changed.*", WHEEL, 1),
    ],
)
def test_cosign_rejects_signed_result_if_key_or_wheel_or_payload_is_wrong(directory_with_signed_statements, key, summary, wheel, code):
    predicate_type = "https://slsa.dev/verification_summary/v1"
    key, summary, wheel = map(directory_with_signed_statements.find_one, (key, summary, wheel))
    directory_with_signed_statements.run(
        f"cosign verify-blob-attestation --insecure-ignore-tlog --key {key} --type {predicate_type} --bundle {summary} {wheel}", code=code
    )


@pytest.mark.heavy
def test_signed_statements_and_sbom_pass_third_party_validators(directory_with_signed_statements):
    directory_with_signed_statements.run('"$PYTHON" "$JUDGE" *.pem *.sigstore.json archive/bom.cdx.json')
    directory_with_signed_statements.run('"$PYTHON" "$JUDGE" *.pem changed.json', "VerificationError", code=1)


@pytest.mark.heavy
def test_evidence_zip_contains_correct_sha256sums_file(directory_with_signed_statements):
    directory_with_signed_statements.at("archive").run("sha256sum -c --quiet SHA256SUMS")
