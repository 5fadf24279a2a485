"""Tests signed build results, and that cosign and the in-toto and CycloneDX libraries accept them.

Three builders sign their builds, and one of them, "thief", is compromised. A user downloads the signed results from a static
file server, and trusts a wheel without rebuilding it if two builders agree.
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
PYTHON_OPTION = "--python /usr/bin/python3"  # The builders' users may be unable to run a Python from a home directory.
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


def run_asaman_as_builder(workspace, name, arguments):
    home = workspace.at(name, HOME=workspace / name, XDG_CACHE_HOME=None, ASAMAN_KEY_PASSPHRASE="correct horse")
    home.run(f"{as_user(BUILDER_USER_IDS[name])} ../program/asaman {arguments}")


@pytest.fixture(scope="module")
def builders_workspace(workspace):
    """Returns a workspace in which three builders, each with a separate user, home directory and key, have signed their builds.

    The two uncompromised builders have also signed their verification results for the published wheels.
    """
    if workspace.run(f'{as_user()} test -r "$CHECKOUT/.tools/current"', code=(0, 1)).code:
        # Copy the checkout only if other users cannot read it, because asaman starts more slowly from a copy.
        copy_checkout(workspace.at("program"), built=True).run("chmod -R a+rX .")
    else:
        workspace.run('ln -s "$CHECKOUT" program')
    workspace.at("thief").write({"pyproject.toml": '[tool.asaman.packages.six]\npatches = ["more.patch"]\n', "more.patch": MALICIOUS_PATCH})
    for name, user in BUILDER_USER_IDS.items():
        home = workspace.at(name).write({"requirements.txt": example_pins("six", "idna")})
        if os.geteuid() == 0:
            home.run(f"chown -R {user} .")
        run_asaman_as_builder(workspace, name, "key new key.pem")
        run_asaman_as_builder(workspace, name, f"key show key.pem > ../{name}.key")
        run_asaman_as_builder(workspace, name, f"build {PYTHON_OPTION} --sign key.pem --evidence evidence")
    for name in ("lab", "firm"):
        run_asaman_as_builder(workspace, name, f"verify six==1.16.0 idna==3.10 {PYTHON_OPTION} --sign key.pem")
    return workspace


@pytest.fixture
def trust_builders_with_quorum(builders_workspace, project):
    """Yields a function that configures the project to trust the three builders with a given quorum.

    The project has the built wheels, but an empty home directory and cache.
    """
    shutil.copytree(builders_workspace / "lab/wheels", project / "wheels")
    project.env |= {"HOME": project.at("../home"), "XDG_CACHE_HOME": None}
    with Index(folder=builders_workspace.path) as server:
        builder_settings = ""
        for name in BUILDER_USER_IDS:
            key = builders_workspace.read(f"{name}.key").strip()
            builder_settings += f'[[tool.asaman.trust.builder]]\nname = "{name}"\nkey = "{key}"\nevidence = "{server.root}/{name}/evidence/"\n'
        yield lambda quorum: project.write({"pyproject.toml": f"[tool.asaman.trust]\nquorum = {quorum}\n{builder_settings}"})


def read_build_statements(folder):
    """Returns the signed build statements in a directory, without the fields that identify the builder and the time."""
    files = sorted(folder.rglob("build-*.json"))
    statements = [json.loads(base64.b64decode(json.loads(file.read_text())["dsseEnvelope"]["payload"])) for file in files]
    for statement in statements:
        run_details = statement["predicate"]["runDetails"]
        del run_details["builder"], run_details["metadata"]
    return statements


@pytest.mark.heavy
def test_identical_builds_have_identical_statements_except_builder_and_time(builders_workspace):
    lab, firm = read_build_statements(builders_workspace / "lab/evidence"), read_build_statements(builders_workspace / "firm/evidence")
    assert len(lab) == 2 and lab == firm


def test_quorum_of_builders_verifies_published_wheels_without_rebuild(trust_builders_with_quorum, asaman):
    shutil.rmtree(trust_builders_with_quorum(2) / "wheels")
    assert "2 of them not rebuilt here: firm, lab signed the result" in asaman(
        f"verify six==1.16.0 idna==3.10 {PYTHON_OPTION} --no-rebuild"
    ).splitlines()


def test_two_agreeing_builders_outvote_compromised_builder(trust_builders_with_quorum, asaman):
    trust_builders_with_quorum(2)
    outvoted_message = "outvoted: builder thief (built a different wheel from the same source) on six 1.16.0"
    assert outvoted_message in asaman(f"verify wheels {PYTHON_OPTION} --no-rebuild").splitlines()


def test_verify_fails_and_shows_injected_line_if_builder_quorum_is_not_met(trust_builders_with_quorum, asaman):
    trust_builders_with_quorum(3)
    asaman(f"verify wheels {PYTHON_OPTION} --no-rebuild", INJECTED_LINE, code=1)


def test_generate_writes_hashes_only_if_builder_quorum_is_met(trust_builders_with_quorum, project):
    # uv exports a pin like this one when a lock file covers several Python versions.
    pin_for_other_python = f"six==1.15.0 ; python_version < '3' --hash=sha256:{'0' * 64}\n"
    trust_builders_with_quorum(3).write({"requirements.txt": example_pins("six", "idna") + pin_for_other_python})
    project.run("asaman-generate requirements.txt --quorum 2")
    (project / "verified-requirements.txt").unlink()
    project.run("asaman-generate requirements.txt --quorum 3", re.compile("too few .* six.*\n  cause: confirmed by 2 of 3 builders"), code=1)
    assert not (project / "verified-requirements.txt").exists()


@pytest.mark.heavy
def test_affected_command_lists_wheels_built_with_given_build_dependency(builders_workspace):
    builders_workspace.run("asaman affected 'setuptools>1' lab/evidence", re.compile("(?m)^six-1.16.0-.* built with setuptools "), code=1)


@pytest.fixture(scope="module")
def audit_directory(shared, builders_workspace):
    """Yields a directory with the published wheel of six and every statement that the builder "lab" signed about it.

    The directory also contains changed.json, a verification summary that was altered after signing.
    """
    cosign = shared.install_program("cosign", "3.0.4", "github.com/sigstore/cosign/v3/cmd/cosign")
    folder = builders_workspace.at(
        "auditor", PATH=f"{cosign.parent}:{builders_workspace.env['PATH']}",
        PYTHON=install_validator_python(shared), JUDGE=VALIDATOR_DIRECTORY / "judge.py",
    )
    run_asaman_as_builder(builders_workspace, "lab", f"evidence six==1.16.0 {PYTHON_OPTION} --sign key.pem -o all.zip")
    folder.at("archive").write(read_archive(builders_workspace / "lab/all.zip"))
    folder.run(f"cp ../{STATEMENTS_DIRECTORY}/* ../lab/evidence/keys/*.pem .; cp ../firm/evidence/keys/*.pem firm.key")
    folder.run('python3 -m pip --python "$PYTHON" download -q --no-deps --only-binary :all: six==1.16.0')
    bundle = json.loads(folder.read("summary-*"))
    envelope = bundle["dsseEnvelope"]
    envelope["payload"] = base64.b64encode(base64.b64decode(envelope["payload"]).replace(b"PASSED", b"FAILED")).decode()
    with Index() as dead_end_proxy:  # This proxy rejects every request, which shows that cosign verifies offline.
        yield folder.at(HTTPS_PROXY=dead_end_proxy.root).write({"changed.json": json.dumps(bundle)})


@pytest.mark.heavy
def test_cosign_commands_on_evidence_page_succeed(audit_directory):
    commands = re.findall("<pre>(cosign .*?)</pre>", audit_directory.read("index.html"), re.DOTALL)
    assert len(commands) == 3
    for command in commands:
        audit_directory.run(html.unescape(command))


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
def test_cosign_accepts_only_unmodified_summary_with_matching_key_and_wheel(audit_directory, key, summary, wheel, code):
    predicate_type = "https://slsa.dev/verification_summary/v1"
    key, summary, wheel = map(audit_directory.find_one, (key, summary, wheel))
    audit_directory.run(
        f"cosign verify-blob-attestation --insecure-ignore-tlog --key {key} --type {predicate_type} --bundle {summary} {wheel}", code=code
    )


@pytest.mark.heavy
def test_in_toto_and_cyclonedx_libraries_accept_only_unmodified_evidence(audit_directory):
    audit_directory.run('"$PYTHON" "$JUDGE" *.pem *.sigstore.json archive/bom.cdx.json')
    audit_directory.run('"$PYTHON" "$JUDGE" *.pem changed.json', "VerificationError", code=1)


@pytest.mark.heavy
def test_evidence_archive_matches_its_sha256sums_file(audit_directory):
    audit_directory.at("archive").run("sha256sum -c --quiet SHA256SUMS")
