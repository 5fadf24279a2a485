"""Tests building and checking wheels with the GitHub action, the GitLab job and the pre-commit hook."""

import json
import re
import shutil
from pathlib import Path

import pytest
from ci.runners import Action, install_ci_tool, read_example_ci_config, with_ci_runner_environment
from harness import CHECKOUT
from harness.packages import example_pins

pytestmark = [pytest.mark.faketime, pytest.mark.empty_cache]
IDNA_PIN = example_pins("idna")


@pytest.fixture(scope="module")
def github_action_after_build(shared, workspace):
    """Returns a simulated GitHub action that has installed asaman from a wheel and built the package idna.

    The action's project also has a verified-requirements.txt, which pins the hash of the built wheel.
    """
    project = workspace.at("first/project").write({"requirements.txt": IDNA_PIN})
    github_action = Action(shared, project)
    github_action.env["PIP_FIND_LINKS"] = shared.portable_wheel().parent
    github_action.install().build()
    project.run("asaman-generate requirements.txt")
    return github_action


@pytest.fixture
def project_on_ci_runner(shared, project, github_action_after_build):
    """Returns a project with requirements.txt and verified-requirements.txt but no wheels, because most repositories do not commit wheels."""
    for name in ("requirements.txt", "verified-requirements.txt"):
        shutil.copy(github_action_after_build.project / name, project)
    return with_ci_runner_environment(shared, project)


@pytest.fixture
def github_action(shared, project_on_ci_runner, github_action_after_build):
    return Action(shared, project_on_ci_runner, installed=github_action_after_build.bin)


def test_ci_yaml_files_pass_yamllint(shared, project):
    rules = "{extends: default, rules: {line-length: {max: 130}, document-start: disable, truthy: {check-keys: false}}}"
    files = ["action.yml", ".pre-commit-hooks.yaml", "examples/ci", "src/ci", "tools/action", ".github/workflows/sync.yml"]
    project.at(CHECKOUT).run([install_ci_tool(shared, "yamllint"), "-s", "-d", rules, *files])


def test_action_never_interpolates_expressions_into_shell_scripts(shared, project):
    steps = Action(shared, project).steps
    assert [step["name"] for step in steps if "${{" in step.get("run", "")] == []
    # The GitHub token must reach only the step that runs `asaman review` or `asaman verify`.
    assert [step["id"] for step in steps if ".token" in str(step)] == ["verify"]


def test_action_outputs_point_to_built_wheels_and_json_report(github_action_after_build):
    assert not (github_action_after_build.bin / "asaman").samefile(CHECKOUT / "asaman")
    output_expression = re.compile(r"\$\{\{ steps\.build\.outputs\.([a-z]+)(?: \|\| steps\.verify\.outputs\.\1)? \}\}")
    outputs = {
        name: Path(github_action_after_build.outputs[output_expression.fullmatch(output["value"])[1]])
        for name, output in github_action_after_build.definition["outputs"].items()
    }
    assert outputs["wheels"] == github_action_after_build.project.find_one("wheels/idna-*.whl").parent.resolve()
    assert [wheel["name"] for wheel in json.loads(outputs["json"].read_text())["wheels"]] == ["idna"]
    assert re.search(r"(?m)^    idna +3\.10 ", github_action_after_build.summary)


def test_action_hash_check_fails_if_verified_requirements_txt_is_missing(github_action, project):
    (project / "verified-requirements.txt").unlink()
    github_action.build("run `asaman-generate", code=1, check="true")


def test_action_forwards_extra_arguments_to_asaman(github_action):
    github_action.build("--vary-nothing", code=2, check="true", stress="true", arguments="--vary-nothing\n")
    github_action.build(check="true", stress="true", arguments="--jobs=1\n\n--quiet")


@pytest.mark.parametrize("mode", ["sync", "verify"])
@pytest.mark.parametrize("switch", ["check", "stress", "quick", "repository"])
def test_action_rejects_boolean_input_other_than_true_or_false(github_action, mode, switch):
    github_action.build(f'the input "{switch}" must be true or false', code=2, mode=mode, **{switch: "yes"})


def test_action_inputs_cannot_inject_commands_or_outputs(github_action, workspace):
    injection = "$(touch pwned) `touch pwned`; touch pwned #\njson=forged"
    github_action.build(code=2, requirements=injection, output=injection, arguments="$(touch pwned)")
    github_action.build(code=2, stress=injection)
    assert not list(workspace.path.rglob("pwned"))
    assert "\njson=forged" not in github_action.temp_dir.read("output")


def test_action_reports_failed_build_in_job_summary(github_action, project):
    project.write({"wrong.txt": f"idna==3.10 --hash=sha256:{'0' * 64}\n"})
    assert "failed" in github_action.build(code=1, requirements="wrong.txt").summary


def test_action_truncates_job_summary_to_github_size_limit(github_action):
    github_action.replace_asaman_with_script("seq 300000")
    summary = github_action.build().summary
    assert len(summary.encode()) < 1 << 20 and "has the rest" in summary


@pytest.mark.heavy
def test_gitlab_build_job_creates_declared_artifact_and_cache_paths(shared, project_on_ci_runner):
    job = read_example_ci_config(shared, "gitlab-ci.yml", shared.wheel_with_java())["wheels"]
    variables = {name: value.replace("$CI_PROJECT_DIR", str(project_on_ci_runner)) for name, value in job["variables"].items()}
    project_on_ci_runner.at(**variables).run("\n".join(job["before_script"] + job["script"]))
    for path in job["artifacts"]["paths"] + job["cache"]["paths"]:
        assert (project_on_ci_runner / path).exists()
    assert (job["artifacts"]["when"], job["artifacts"]["expire_in"]) == ("on_success", "1 day")


@pytest.mark.heavy
def test_pre_commit_hook_rejects_outdated_verified_requirements_txt(shared, project_on_ci_runner):
    project_on_ci_runner.write(
        {".pre-commit-config.yaml": json.dumps(read_example_ci_config(shared, "pre-commit-config.yaml", shared.wheel_with_java()))}
    )
    pre_commit = install_ci_tool(shared, "pre-commit")
    project_on_ci_runner.run(f"git init -q; '{pre_commit}' install; git add -A; git commit -qm x", "Passed", "hashes are not checked")
    project_on_ci_runner.write({"requirements.txt": IDNA_PIN + example_pins("six")})
    project_on_ci_runner.run("git commit -qam x", "six==1.16.0", code=1)
    verified = project_on_ci_runner.read("verified-requirements.txt")
    project_on_ci_runner.write({"requirements.txt": IDNA_PIN, "verified-requirements.txt": verified.replace("idna==3.10", "idna==3.11")})
    project_on_ci_runner.run("git commit -qam x", "idna==3.10", code=1)
