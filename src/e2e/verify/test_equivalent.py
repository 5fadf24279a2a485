"""A published wheel with machine code is proven with its publisher's compiler, and a changed copy is not."""

import json
import re

import pytest
from harness.packages import pack_wheel, read_archive

pytestmark = [pytest.mark.conda, pytest.mark.heavy]
RELEASE = "simplejson==3.20.1"


def verify(project, options, *expected, code=0):
    """What the report says of the one wheel."""
    (project / "report.json").unlink(missing_ok=True)
    project.run(f"asaman verify --wheels native --json report.json -v {options}", *expected, code=code)
    (wheel,) = json.loads(project.read("report.json"))["wheels"]
    return wheel


@pytest.fixture(scope="module")
def builder(workspace):
    """Has proven the wheel, signed the result and written a recipe."""
    builder = workspace.at("builder", ASAMAN_KEY_PASSPHRASE="correct horse")
    builder.run("asaman key new builder.pem")
    wheel = verify(builder, f"{RELEASE} --machine-code --require equivalent --sign builder.pem --recipes recipes")
    assert (wheel["result"], wheel["decision"]) == ("equivalent", "passes")
    return builder


def test_the_stored_proof_counts_only_with_the_option(builder, project):
    assert verify(project, f"{RELEASE} --quick --require equivalent", code=1)["result"] == "unknown"
    assert verify(project, RELEASE)["result"] == "compiled"


def test_a_recipe_proves_the_wheel_again_only_with_the_option(builder, project):
    assert verify(project, f"{builder}/recipes/*.json --machine-code")["result"] == "equivalent"
    assert verify(project, f"{builder}/recipes/*.json")["result"] == "compiled"


def test_a_signed_proof_counts_only_with_the_option(builder, project):
    key = "".join(line for line in builder.read("evidence/keys/*.pem").splitlines() if "-----" not in line)
    trust = f'[tool.asaman.trust]\nquorum = 1\n[[tool.asaman.trust.builder]]\nname = "lab"\nkey = "{key}"\nevidence = "evidence"\n'
    project.write({"pyproject.toml": trust}).run(f"cp -r {builder}/evidence .")
    assert verify(project, f"{RELEASE} --no-rebuild --machine-code")["result"] == "equivalent"
    assert verify(project, f"{RELEASE} --no-rebuild")["result"] == "compiled"


def test_one_inverted_condition_ends_the_proof_and_is_shown(project, asaman):
    project.run(f"python3 -m pip download -q --no-deps -d published {RELEASE}")
    wheel = project.find_one("published/*.whl")
    files = read_archive(wheel)
    (module,) = (name for name in files if name.endswith(".so"))
    # After "test rax, rax", one "je" becomes "jne".
    files[module] = files[module].replace(bytes.fromhex("4885c00f84"), bytes.fromhex("4885c00f85"), 1)
    project.write({f"changed/{wheel.name}": pack_wheel(files)})
    side_by_side = re.compile(r"! jne .*\| je ")
    assert verify(project, "changed/*.whl --machine-code", side_by_side)["result"] == "compiled"
    asaman("diff changed/*.whl published/*.whl", side_by_side, code=1)
