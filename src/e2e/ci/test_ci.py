"""Tests building and checking wheels with the GitHub action, the GitLab job and the pre-commit hook."""

import json
import re
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, install_ci_tool, read_ci_example, with_runner_environment
from harness import CHECKOUT
from harness.packages import example_pins

pytestmark = pytest.mark.faketime
IDNA_PIN = example_pins("idna")


@pytest.fixture(scope="module")
def action_after_build(shared, workspace):
    """Returns an action that has installed the asaman wheel and built a project, which also has a verified-requirements.txt."""
    project = workspace.at("first/project").write({"requirements.txt": IDNA_PIN})
    action = Action(shared, project)
    action.env["PIP_FIND_LINKS"] = shared.portable_wheel().parent
    action.install().build()
    project.run("asaman-generate requirements.txt")
    return action


@pytest.fixture
def runner_project(shared, project, action_after_build):
    """Returns a project with requirements.txt and verified-requirements.txt but no wheels, because most repositories do not commit wheels."""
    for name in ("requirements.txt", "verified-requirements.txt"):
        shutil.copy(action_after_build.project / name, project)
    return with_runner_environment(shared, project)


@pytest.fixture
def action(shared, runner_project, action_after_build):
    return Action(shared, runner_project, installed=action_after_build.bin)


def test_ci_yaml_files_pass_yamllint(shared, project):
    rules = "{extends: default, rules: {line-length: {max: 130}, document-start: disable, truthy: {check-keys: false}}}"
    project.at(CHECKOUT).run([install_ci_tool(shared, "yamllint"), "-s", "-d", rules, "action.yml", ".pre-commit-hooks.yaml", "examples/ci"])


def test_action_scripts_interpolate_no_inputs_and_only_verify_step_gets_token(shared, project):
    steps = Action(shared, project).steps
    assert [step["name"] for step in steps if "${{" in step.get("run", "")] == []
    assert [step["id"] for step in steps if "inputs.token" in str(step)] == ["verify"]


def test_action_builds_wheels_and_sets_outputs(action_after_build):
    assert not (action_after_build.bin / "asaman").samefile(CHECKOUT / "asaman")
    output_expression = re.compile(r"\$\{\{ steps\.build\.outputs\.([a-z]+)(?: \|\| steps\.verify\.outputs\.\1)? \}\}")
    outputs = {
        name: Path(action_after_build.outputs[output_expression.fullmatch(output["value"])[1]])
        for name, output in action_after_build.definition["outputs"].items()
    }
    assert outputs["wheels"] == action_after_build.project.find_one("wheels/idna-*.whl").parent.resolve()
    assert [wheel["name"] for wheel in json.loads(outputs["json"].read_text())["wheels"]] == ["idna"]
    assert re.search(r"(?m)^    idna +3\.10 ", action_after_build.summary)


def test_action_check_fails_without_verified_requirements_file(action, project):
    (project / "verified-requirements.txt").unlink()
    action.build("run `asaman-generate", code=1, check="true")


def test_action_forwards_extra_arguments_to_asaman(action):
    action.build("--vary-nothing", code=2, check="true", stress="true", arguments="--vary-nothing\n")
    action.build(check="true", stress="true", arguments="--jobs=1\n\n--quiet")


@pytest.mark.parametrize("mode", ["sync", "verify"])
@pytest.mark.parametrize("switch", ["check", "stress", "verify", "quick", "repository"])
def test_action_rejects_boolean_input_other_than_true_or_false(action, mode, switch):
    action.build(f'the input "{switch}" must be true or false', code=2, mode=mode, **{switch: "yes"})


def test_action_inputs_cannot_inject_commands_or_outputs(action, workspace):
    injection = "$(touch pwned) `touch pwned`; touch pwned #\njson=forged"
    action.build(code=2, requirements=injection, output=injection, arguments="$(touch pwned)")
    action.build(code=2, stress=injection)
    assert not list(workspace.path.rglob("pwned"))
    assert "\njson=forged" not in action.temp_dir.read("output")


def test_action_reports_failed_build_in_job_summary(action, project):
    project.write({"wrong.txt": f"idna==3.10 --hash=sha256:{'0' * 64}\n"})
    assert "failed" in action.build(code=1, requirements="wrong.txt").summary


def test_action_truncates_job_summary_to_github_size_limit(action):
    action.replace_asaman_with_script("seq 300000")
    summary = action.build().summary
    assert len(summary.encode()) < 1 << 20 and "has the rest" in summary


@pytest.mark.heavy
def test_gitlab_build_job_creates_declared_artifact_and_cache_paths(shared, runner_project):
    job = read_ci_example(shared, "gitlab-ci.yml", shared.wheel_with_java())["wheels"]
    variables = {name: value.replace("$CI_PROJECT_DIR", str(runner_project)) for name, value in job["variables"].items()}
    runner_project.at(**variables).run("\n".join(job["before_script"] + job["script"]))
    for path in job["artifacts"]["paths"] + job["cache"]["paths"]:
        assert (runner_project / path).exists()
    assert (job["artifacts"]["when"], job["artifacts"]["expire_in"]) == ("on_success", "1 day")


@pytest.mark.heavy
def test_pre_commit_hook_rejects_outdated_verified_requirements(shared, runner_project):
    runner_project.write({".pre-commit-config.yaml": json.dumps(read_ci_example(shared, "pre-commit-config.yaml", shared.wheel_with_java()))})
    pre_commit = install_ci_tool(shared, "pre-commit")
    runner_project.run(f"git init -q; '{pre_commit}' install; git add -A; git commit -qm x", "Passed", "hashes are not checked")
    runner_project.write({"requirements.txt": IDNA_PIN + example_pins("six")})
    runner_project.run("git commit -qam x", "six==1.16.0", code=1)
    verified = runner_project.read("verified-requirements.txt")
    runner_project.write({"requirements.txt": IDNA_PIN, "verified-requirements.txt": verified.replace("idna==3.10", "idna==3.11")})
    runner_project.run("git commit -qam x", "idna==3.10", code=1)
