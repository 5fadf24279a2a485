"""The action, the GitLab job and the pre-commit hook build and check wheels."""

import json
import re
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, ci_tool, on_runner, read_example
from harness import CHECKOUT
from harness.packages import example_pins

pytestmark = pytest.mark.faketime
IDNA = example_pins("idna")


@pytest.fixture(scope="module")
def built(shared, workspace):
    """The action, after it installed the wheel of asaman and built a project. The project then gets its verified file."""
    project = workspace.at("first/project").write({"requirements.txt": IDNA})
    action = Action(shared, project)
    action.env["PIP_FIND_LINKS"] = shared.portable_wheel().parent
    action.install().build()
    project.run("asaman-generate requirements.txt")
    return action


@pytest.fixture
def checkout(shared, project, built):
    """That project without its wheels, as most repositories are."""
    for name in ("requirements.txt", "verified-requirements.txt"):
        shutil.copy(built.project / name, project)
    return on_runner(shared, project)


@pytest.fixture
def action(shared, checkout, built):
    return Action(shared, checkout, installed=built.bin)


def test_yamllint_has_nothing_to_say(shared, project):
    rules = "{extends: default, rules: {line-length: {max: 130}, document-start: disable, truthy: {check-keys: false}}}"
    project.at(CHECKOUT).run([ci_tool(shared, "yamllint"), "-s", "-d", rules, "action.yml", ".pre-commit-hooks.yaml", "examples/ci"])


def test_no_input_is_pasted_into_a_script_and_only_the_verify_step_gets_the_token(shared, project):
    steps = Action(shared, project).steps
    assert [step["name"] for step in steps if "${{" in step.get("run", "")] == []
    assert [step["id"] for step in steps if "inputs.token" in str(step)] == ["verify"]


def test_the_action_builds_wheels_and_names_its_results(built):
    assert not (built.bin / "asaman").samefile(CHECKOUT / "asaman")
    source = re.compile(r"\$\{\{ steps\.build\.outputs\.([a-z]+)(?: \|\| steps\.verify\.outputs\.\1)? \}\}")
    outputs = {name: Path(built.outputs[source.fullmatch(output["value"])[1]]) for name, output in built.file["outputs"].items()}
    assert outputs["wheels"] == built.project.find_one("wheels/idna-*.whl").parent.resolve()
    assert [wheel["name"] for wheel in json.loads(outputs["json"].read_text())["wheels"]] == ["idna"]
    assert re.search(r"(?m)^    idna +3\.10 ", built.summary)


def test_a_missing_verified_file_fails_the_action(action, project):
    (project / "verified-requirements.txt").unlink()
    action.build("run `asaman-generate", code=1, check="true")


def test_the_action_passes_on_arguments_rebuilds_and_checks(action):
    action.build("--vary-nothing", code=2, check="true", stress="true", arguments="--vary-nothing\n")
    action.build(check="true", stress="true", arguments="--jobs=1\n\n--quiet")


@pytest.mark.parametrize("mode", ["sync", "verify"])
@pytest.mark.parametrize("switch", ["check", "stress", "verify", "quick", "repository"])
def test_a_switch_takes_only_true_or_false(action, mode, switch):
    action.build(f'the input "{switch}" must be true or false', code=2, mode=mode, **{switch: "yes"})


def test_inputs_are_never_run_and_write_no_outputs(action, workspace):
    hostile = "$(touch pwned) `touch pwned`; touch pwned #\njson=forged"
    action.build(code=2, requirements=hostile, output=hostile, arguments="$(touch pwned)")
    action.build(code=2, stress=hostile)
    assert not list(workspace.path.rglob("pwned"))
    assert "\njson=forged" not in action.temporary.read("output")


def test_a_failed_build_fails_the_action_and_the_page_says_so(action, project):
    project.write({"wrong.txt": f"idna==3.10 --hash=sha256:{'0' * 64}\n"})
    assert "failed" in action.build(code=1, requirements="wrong.txt").summary


def test_a_long_table_is_cut_to_fit_the_page(action):
    action.replace_program("seq 300000")
    summary = action.build().summary
    assert len(summary.encode()) < 1 << 20 and "has the rest" in summary


@pytest.mark.heavy
def test_the_gitlab_job_builds_and_checks_and_what_it_keeps_is_there(shared, checkout):
    job = read_example(shared, "gitlab-ci.yml", shared.wheel_with_java())["wheels"]
    variables = {name: value.replace("$CI_PROJECT_DIR", str(checkout)) for name, value in job["variables"].items()}
    checkout.at(**variables).run("\n".join(job["before_script"] + job["script"]))
    for path in job["artifacts"]["paths"] + job["cache"]["paths"]:
        assert (checkout / path).exists()
    assert (job["artifacts"]["when"], job["artifacts"]["expire_in"]) == ("on_success", "1 day")


@pytest.mark.heavy
def test_the_hook_passes_a_commit_only_while_both_files_agree(shared, checkout):
    checkout.write({".pre-commit-config.yaml": json.dumps(read_example(shared, "pre-commit-config.yaml", shared.wheel_with_java()))})
    checkout.run(f"git init -q; '{ci_tool(shared, 'pre-commit')}' install; git add -A; git commit -qm x", "Passed", "hashes are not checked")
    checkout.write({"requirements.txt": IDNA + example_pins("six")})
    checkout.run("git commit -qam x", "six==1.16.0", code=1)
    verified = checkout.read("verified-requirements.txt")
    checkout.write({"requirements.txt": IDNA, "verified-requirements.txt": verified.replace("idna==3.10", "idna==3.11")})
    checkout.run("git commit -qam x", "idna==3.10", code=1)
