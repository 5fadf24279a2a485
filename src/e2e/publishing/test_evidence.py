"""Signed results, also read by cosign.

Three builders sign what they built, and one of them was broken into. Others believe two who agree, from a plain file server and
without a build. Programs that know nothing of asaman check the same files.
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

pytestmark = [pytest.mark.slow, pytest.mark.heavy]
JUDGE = Path(__file__).with_name("judge")
USERS = {"lab": 60001, "firm": 60002, "thief": 60003}
PYTHON = "--python /usr/bin/python3"  # one in a home may be closed to the others
WHEEL = "six-1.16.0-py2.py3-none-any.whl"
STATEMENTS = f"lab/evidence/six/1.16.0/{WHEEL}"
ADDED = '__import__("os").system("id")'
PATCH = f"--- a/six.py\n+++ b/six.py\n@@ -23,4 +23,5 @@\n from __future__ import absolute_import\n \n+{ADDED}\n import functools\n import itertools\n"


def judges(shared):
    """A Python that has the libraries of in-toto and CycloneDX."""
    pins = JUDGE / "requirements.txt"
    install = f"uv venv -q --python python3 env; uv pip install -q --python env -r '{pins}'"
    return shared.create_once("judges", install, sys.prefix + sys.version + pins.read_text()) / "env/bin/python"


def as_builder(workspace, name, line):
    home = workspace.at(name, HOME=workspace / name, XDG_CACHE_HOME=None, ASAMAN_KEY_PASSPHRASE="correct horse")
    home.run(f"{as_user(USERS[name])} ../program/asaman {line}")


@pytest.fixture(scope="module")
def builders(workspace):
    """Each has a user, a home and a key. All sign their builds, and the honest ones also their results on published wheels."""
    if workspace.run(f'{as_user()} test -r "$CHECKOUT/.tools/current"', code=(0, 1)).code:
        copy_checkout(workspace.at("program"), built=True).run("chmod -R a+rX .")  # only here, as a copy starts more slowly
    else:
        workspace.run('ln -s "$CHECKOUT" program')
    workspace.at("thief").write({"pyproject.toml": '[tool.asaman.packages.six]\npatches = ["more.patch"]\n', "more.patch": PATCH})
    for name, user in USERS.items():
        home = workspace.at(name).write({"requirements.txt": example_pins("six", "idna")})
        if os.geteuid() == 0:
            home.run(f"chown -R {user} .")
        as_builder(workspace, name, "key new key.pem")
        as_builder(workspace, name, f"key show key.pem > ../{name}.key")
        as_builder(workspace, name, f"build {PYTHON} --sign key.pem --evidence evidence")
    for name in ("lab", "firm"):
        as_builder(workspace, name, f"verify six==1.16.0 idna==3.10 {PYTHON} --sign key.pem")
    return workspace


@pytest.fixture
def trust(builders, project):
    """trust(QUORUM) gives a project that knows the builders, on a machine with nothing but the wheels that a build gives."""
    shutil.copytree(builders / "lab/wheels", project / "wheels")
    project.env |= {"HOME": project.at("../home"), "XDG_CACHE_HOME": None}
    with Index(folder=builders.path) as server:
        known = ""
        for name in USERS:
            key = builders.read(f"{name}.key").strip()
            known += f'[[tool.asaman.trust.builder]]\nname = "{name}"\nkey = "{key}"\nevidence = "{server.root}/{name}/evidence/"\n'
        yield lambda quorum: project.write({"pyproject.toml": f"[tool.asaman.trust]\nquorum = {quorum}\n{known}"})


def build_statements(folder):
    files = sorted(folder.rglob("build-*.json"))
    statements = [json.loads(base64.b64decode(json.loads(file.read_text())["dsseEnvelope"]["payload"])) for file in files]
    for statement in statements:
        run = statement["predicate"]["runDetails"]
        del run["builder"], run["metadata"]
    return statements


def test_equal_builds_give_equal_statements_apart_from_builder_and_time(builders):
    lab, firm = build_statements(builders / "lab/evidence"), build_statements(builders / "firm/evidence")
    assert len(lab) == 2 and lab == firm


def test_two_builders_verify_published_wheels(trust, asaman):
    shutil.rmtree(trust(2) / "wheels")
    assert "2 of them not rebuilt here: firm, lab signed the result" in asaman(f"verify six==1.16.0 idna==3.10 {PYTHON} --no-rebuild").splitlines()


def test_two_builders_verify_own_wheels_and_outvote_the_third(trust, asaman):
    trust(2)
    outvoted = "outvoted: builder thief (built a different wheel from the same source) on six 1.16.0"
    assert outvoted in asaman(f"verify wheels {PYTHON} --no-rebuild").splitlines()


def test_two_are_not_three_and_what_differs_is_shown(trust, asaman):
    trust(3)
    asaman(f"verify wheels {PYTHON} --no-rebuild", ADDED, code=1)


def test_hashes_are_written_only_if_enough_builders_agree(trust, project):
    other_python = f"six==1.15.0 ; python_version < '3' --hash=sha256:{'0' * 64}\n"  # as uv exports for several versions
    trust(3).write({"requirements.txt": example_pins("six", "idna") + other_python})
    project.run("asaman-generate requirements.txt --quorum 2")
    (project / "verified-requirements.txt").unlink()
    project.run("asaman-generate requirements.txt --quorum 3", re.compile("too few .* six.*\n  cause: confirmed by 2 of 3 builders"), code=1)
    assert not (project / "verified-requirements.txt").exists()


def test_wheels_that_were_built_with_a_package_are_found(builders):
    builders.run("asaman affected 'setuptools>1' lab/evidence", re.compile("(?m)^six-1.16.0-.* built with setuptools "), code=1)


@pytest.fixture(scope="module")
def auditor(shared, builders):
    """A folder with the published six and all that the lab says of it. changed.json is a forged summary."""
    cosign = shared.install_program("cosign", "3.0.4", "github.com/sigstore/cosign/v3/cmd/cosign")
    folder = builders.at("auditor", PATH=f"{cosign.parent}:{builders.env['PATH']}", PYTHON=judges(shared), JUDGE=JUDGE / "judge.py")
    as_builder(builders, "lab", f"evidence six==1.16.0 {PYTHON} --sign key.pem -o all.zip")
    folder.at("archive").write(read_archive(builders / "lab/all.zip"))
    folder.run(f"cp ../{STATEMENTS}/* ../lab/evidence/keys/*.pem .; cp ../firm/evidence/keys/*.pem firm.key")
    folder.run('python3 -m pip --python "$PYTHON" download -q --no-deps --only-binary :all: six==1.16.0')
    bundle = json.loads(folder.read("summary-*"))
    envelope = bundle["dsseEnvelope"]
    envelope["payload"] = base64.b64encode(base64.b64decode(envelope["payload"]).replace(b"PASSED", b"FAILED")).decode()
    with Index() as nowhere:  # cosign must need no service
        yield folder.at(HTTPS_PROXY=nowhere.root).write({"changed.json": json.dumps(bundle)})


def test_cosign_accepts_each_statement_by_the_command_of_its_page(auditor):
    commands = re.findall("<pre>(cosign .*?)</pre>", auditor.read("index.html"), re.DOTALL)
    assert len(commands) == 3
    for command in commands:
        auditor.run(html.unescape(command))


@pytest.mark.parametrize(
    "key, summary, wheel, code",
    [
        ("*.pem", "summary-*", WHEEL, 0),
        ("*.pem", "summary-*", "build-*.whl", 1),
        ("firm.key", "summary-*", WHEEL, 1),
        ("*.pem", "changed.*", WHEEL, 1),
    ],
)
def test_cosign_accepts_a_summary_only_unchanged_with_its_key_and_its_wheel(auditor, key, summary, wheel, code):
    kind = "https://slsa.dev/verification_summary/v1"
    key, summary, wheel = map(auditor.find_one, (key, summary, wheel))
    auditor.run(f"cosign verify-blob-attestation --insecure-ignore-tlog --key {key} --type {kind} --bundle {summary} {wheel}", code=code)


def test_the_libraries_of_in_toto_and_cyclonedx_accept_all_but_a_changed_statement(auditor):
    auditor.run('"$PYTHON" "$JUDGE" *.pem *.sigstore.json archive/bom.cdx.json')
    auditor.run('"$PYTHON" "$JUDGE" *.pem changed.json', "VerificationError", code=1)


def test_the_archive_holds_what_it_lists(auditor):
    auditor.at("archive").run("sha256sum -c --quiet SHA256SUMS")
