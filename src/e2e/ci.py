#!/usr/bin/env python3
"""The files for continuous integration, run as the services run them: the steps of action.yml, the job for GitLab, and the
hook by the real pre-commit. What they install is the wheel in dist/; without one the commands are those of the checkout."""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = CHECKOUT / "examples/ci"
HOOKS = CHECKOUT / ".pre-commit-hooks.yaml"
WHEEL = next(CHECKOUT.glob("dist/asaman-*.whl"), None)
TOOLS = ("PyYAML==6.0.5", "yamllint==1.38.0", "pre-commit==4.7.0")
LINT = "{extends: default, rules: {line-length: {max: 130}, document-start: disable, truthy: {check-keys: false}}}"

SIX = "six==1.16.0 --hash=sha256:1e61c37477a1626458e36f7b1d82aa5c9b094fa4802892072e49de9c60c4c926\n"
IDNA = "idna==3.10 --hash=sha256:12f65c9b470abda6dc35cf8e63cc574b1c52b11df2c86030af0ac09b01b13ea9\n"
NO_SOURCE = "private @ git+https://example.invalid/private\n"


def report(good, name, told=""):
    if not good and told:
        print("".join(f"  | {line}\n" for line in str(told).splitlines()), end="")
    print(f"{'ok' if good else 'not ok'} ci: {name}", flush=True)


class World:
    """A project with its wheels, in a home of its own."""

    def __init__(self, folder):
        self.folder = folder
        self.project = folder / "project"
        self.project.mkdir()
        self.environment = {
            "PATH": os.environ["PATH"], "HOME": str(folder), "LC_ALL": "C.UTF-8", "XDG_CACHE_HOME": str(folder / "cache"),
            "GIT_CONFIG_NOSYSTEM": "1", "GIT_AUTHOR_NAME": "a", "GIT_AUTHOR_EMAIL": "a@example.org",
            "GIT_COMMITTER_NAME": "a", "GIT_COMMITTER_EMAIL": "a@example.org",
            **{name: value for name, value in os.environ.items() if name.startswith("PIP_") or name.endswith("_proxy")}}
        if WHEEL:
            self.environment["PIP_FIND_LINKS"] = str(WHEEL.parent)
        subprocess.run([sys.executable, "-m", "venv", folder / "tools"], check=True)
        self.run(self.tool("python"), "-m", "pip", "install", "-q", "--disable-pip-version-check", *TOOLS, check=True)

    def tool(self, name):
        return self.folder / "tools/bin" / name

    def run(self, *command, check=False, **environment):
        """The exit code, and all that was said."""
        ended = subprocess.run(command, cwd=self.project, env={**self.environment, **environment}, text=True,
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if check and ended.returncode != 0:
            sys.exit(ended.stdout)
        return ended.returncode, ended.stdout

    def yaml(self, file):
        return json.loads(self.run(
            self.tool("python"), "-c", "import json, sys, yaml; print(json.dumps(yaml.safe_load(open(sys.argv[1]))))", file,
            check=True)[1])


class Action:
    """Runs the steps of action.yml as GitHub does."""

    def __init__(self, world):
        self.world = world
        self.action = world.yaml(CHECKOUT / "action.yml")
        self.temporary = world.folder / "runner"
        self.temporary.mkdir(exist_ok=True)

    def install(self):
        install = self.action["runs"]["steps"][0]
        status, told = self.step(install, self.inputs())
        report(status == 0, "the action installs asaman", told)

    def inputs(self, **given):
        return {name: given.get(name, known["default"]) for name, known in self.action["inputs"].items()}

    def step(self, step, inputs):
        environment = {name: re.sub(r"\$\{\{ inputs\.([a-z]+) \}\}", lambda m: inputs[m[1]], value)
                       for name, value in step["env"].items()}
        script = self.temporary / "step.sh"
        script.write_text(step["run"])
        return self.world.run(
            "bash", "--noprofile", "--norc", "-eo", "pipefail", script, RUNNER_TEMP=str(self.temporary),
            GITHUB_ACTION_PATH=str(CHECKOUT),
            GITHUB_OUTPUT=str(self.temporary / "output"), GITHUB_STEP_SUMMARY=str(self.temporary / "summary"), **environment)

    def build(self, **given):
        """The exit code, what was said, the outputs and the summary."""
        for name in ("output", "summary"):
            (self.temporary / name).write_text("")
        inputs = self.inputs(**given)
        [step] = [step for step in self.action["runs"]["steps"] if step.get("if") == f"inputs.mode == '{inputs['mode']}'"]
        status, told = self.step(step, inputs)
        outputs = dict(line.split("=", 1) for line in (self.temporary / "output").read_text().splitlines())
        return status, told, outputs, (self.temporary / "summary").read_text()


def check_action(world):
    action = Action(world)
    steps = action.action["runs"]["steps"]
    report(all("${{" not in step["run"] for step in steps), "no input is pasted into a script of the action")
    report(all("uses" not in step for step in steps), "the action uses no other one")
    action.install()

    status, told, outputs, summary = action.build()
    report(status == 0, "the action builds wheels", told)
    if status != 0:
        return
    named = {name: re.fullmatch(r"\$\{\{ steps\.build\.outputs\.([a-z]+)(?: \|\| steps\.verify\.outputs\.\1)? \}\}", output["value"])[1]
             for name, output in action.action["outputs"].items()}
    wheels = pathlib.Path(outputs[named["wheels"]])
    report(wheels == world.project / "wheels" and len(list(wheels.glob("six-*.whl"))) == 1, "the action names the folder", outputs)
    outcome = json.loads(pathlib.Path(outputs[named["json"]]).read_text())
    report([wheel["name"] for wheel in outcome["wheels"]] == ["six"], "the action names the outcome", outcome)
    report(re.search(r"^    six +1\.16\.0 ", summary, re.MULTILINE), "the job's page shows the results", summary)

    status, told, _, _ = action.build(check="true")
    report(status == 1 and "run asaman-generate" in told, "a verified file that is not there fails the action", told)
    world.run(CHECKOUT / "asaman-generate", "requirements.txt", check=True)
    status, told, _, summary = action.build(check="true", stress="true", arguments="--vary-nothing\n")
    report(status == 2 and "--vary-nothing" in told, "more arguments reach asaman", told)
    status, told, _, summary = action.build(check="true", stress="true", arguments="--jobs=1\n\n--quiet")
    report(status == 0, "the action rebuilds and checks", told)

    hostile = "$(touch pwned) `touch pwned`; touch pwned #\njson=/etc/passwd"
    status, told, outputs, _ = action.build(requirements=hostile, output=hostile, arguments="$(touch pwned)", stress=hostile)
    report(status == 2 and not list(world.folder.rglob("pwned")), "inputs are never run", told)
    report(outputs["json"] != "/etc/passwd", "inputs write no outputs of their own", outputs)

    (world.project / "wrong.txt").write_text(SIX.replace("1e61", "0000"))
    status, told, _, summary = action.build(requirements="wrong.txt")
    report(status == 1 and "failed" in summary, "a build that fails fails the action, and the page says which", told)


def check_gitlab(world):
    job = world.yaml(EXAMPLES / "gitlab-ci.yml")["wheels"]
    variables = {name: value.replace("$CI_PROJECT_DIR", str(world.project)) for name, value in job["variables"].items()}
    lines = job["script"]
    if WHEEL:
        lines = job["before_script"] + lines
    else:
        print("skip ci: the job for GitLab installs asaman (there is no wheel in dist)")
        variables["PATH"] = f"{CHECKOUT}:{os.environ['PATH']}"
    status, told = world.run("bash", "-eo", "pipefail", "-c", "\n".join(lines), **variables)
    report(status == 0, "the job for GitLab builds, verifies and checks", told)
    kept = job["artifacts"]["paths"] + job["cache"]["paths"]
    report(all((world.project / path).exists() for path in kept), "what the job keeps is there", kept)


def check_hook(world):
    """In a repository without wheels, as most are."""
    config = world.yaml(EXAMPLES / "pre-commit-config.yaml")
    if not WHEEL:
        print("skip ci: pre-commit installs asaman (there is no wheel in dist)")
        hook = config["repos"][0]["hooks"][0]
        del hook["additional_dependencies"]
        hook.update(language="system", entry=f"{CHECKOUT}/{hook['entry']}")
    world.project = world.folder / "repository"
    world.project.mkdir()
    (world.project / ".pre-commit-config.yaml").write_text(json.dumps(config))
    requirements, verified = (world.project / name for name in ("requirements.txt", "verified-requirements.txt"))
    for file in (requirements, verified):
        file.write_text((world.folder / "project" / file.name).read_text())
    world.run("git", "init", "-q", check=True)
    world.run(world.tool("pre-commit"), "install", check=True)

    def commit():
        world.run("git", "add", "-A", check=True)
        return world.run("git", "commit", "-qm", "x")

    status, told = commit()
    report(status == 0 and "Passed" in told, "the hook lets a commit pass that is up to date", told)
    report("hashes are not checked" in told, "it says that there are no wheels to check", told)
    requirements.write_text(SIX + IDNA)
    status, told = commit()
    report(status != 0 and "idna==3.10" in told, "a requirement that is not verified is named", told)
    requirements.write_text(SIX)
    verified.write_text(verified.read_text().replace("six==1.16.0", "six==1.17.0"))
    status, told = commit()
    report(status != 0 and "six==1.16.0" in told, "a verified file that was changed alone is looked at too", told)


def pull_request(world, name):
    """Enters a shallow clone of a change that adds idna and loosens a setting. Returns its base."""
    origin = world.project = world.folder / f"{name}-origin"
    origin.mkdir()
    world.run("git", "init", "-q", check=True)
    for requirements, settings in ((SIX, "verify.require = 'match'"), (SIX + IDNA, "")):
        (origin / "requirements.txt").write_text(requirements)
        (origin / "asaman.toml").write_text(settings)
        world.run("git", "add", "-A", check=True)
        world.run("git", "commit", "-qm", "x", check=True)
    base = world.run("git", "rev-parse", "HEAD~1", check=True)[1].strip()
    world.run("git", "clone", "-q", "--depth=1", origin.as_uri(), world.folder / name, check=True)
    world.project = world.folder / name
    return base


def verified_names(file):
    return sorted(wheel["name"] for wheel in json.loads(pathlib.Path(file).read_text())["wheels"])


def check_verify_action(world):
    base = pull_request(world, "github")
    action = Action(world)
    install = action.action["runs"]["steps"][0]
    status, told = action.step(install, action.inputs(mode="verfy"))
    report(status == 2, "an unknown mode fails the action", told)
    status, told = action.step(install, action.inputs(mode="verify"))
    own = (action.temporary / "asaman/bin/asaman").samefile(CHECKOUT / "asaman")
    report(status == 0 and own, "the action installs its own checkout", told)

    status, told, outputs, summary = action.build(mode="verify", since=base)
    report(status == 0 and verified_names(outputs["json"]) == ["idna"], "the action verifies what a shallow clone adds", told)
    report("weaker require" in summary, "the summary shows the loosened setting", summary)
    (world.project / "other file.txt").write_text(NO_SOURCE)
    status, told, _, summary = action.build(mode="verify", since="", targets="other file.txt")
    report(status == 1 and "private" in summary, "a failure fails the action, and the summary names it", told)
    status, told, _, _ = action.build(mode="verify", since="no-such-branch")
    report(status == 2 and "fetch-depth" in told, "a base that cannot be fetched fails the action", told)


def check_verify_gitlab(world):
    base = pull_request(world, "gitlab")
    job = world.yaml(EXAMPLES / "gitlab-verify.yml")["verify"]
    tested = world.yaml(EXAMPLES / "gitlab-ci.yml")["wheels"]
    report(job["before_script"] == tested["before_script"], "both jobs for GitLab install asaman in the same way")
    for variables, names in (({"CI_MERGE_REQUEST_DIFF_BASE_SHA": base}, ["idna"]), ({}, ["idna", "six"])):
        status, told = world.run("sh", "-ec", "\n".join(job["script"]), PATH=f"{CHECKOUT}:{os.environ['PATH']}", **variables)
        good = status == 0 and verified_names(world.project / job["artifacts"]["paths"][0]) == names
        report(good, f"the job for GitLab verifies {' and '.join(names)}", told)


def check_verify_hook(world):
    """The hook's repository links to this checkout, so asaman is not built again."""
    hooks = world.project = world.folder / "hooks"
    hooks.mkdir()
    (hooks / HOOKS.name).write_text(HOOKS.read_text())
    (hooks / "asaman").symlink_to(CHECKOUT / "asaman")
    for command in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "x"], ["tag", "v1.0"]):
        world.run("git", *command, check=True)
    pull_request(world, "commits")
    config = {"repos": [{"repo": str(hooks), "rev": "v1.0", "hooks": [{"id": "asaman-verify", "args": ["--since=HEAD"]}]}]}
    (world.project / ".pre-commit-config.yaml").write_text(json.dumps(config))
    world.run(world.tool("pre-commit"), "install", check=True)
    for requirements, code, word in ((SIX, 0, "Passed"), (SIX + NO_SOURCE, 1, "private")):
        (world.project / "requirements.txt").write_text(requirements)
        world.run("git", "add", "-A", check=True)
        status, told = world.run("git", "commit", "-qm", "x")
        report(status == code and word in told, f"the verify hook {'refuses' if code else 'accepts'} a commit", told)


def main():
    with tempfile.TemporaryDirectory(prefix="asaman-ci.") as scratch:
        world = World(pathlib.Path(scratch).resolve())
        (world.project / "requirements.txt").write_text(SIX)
        status, told = world.run(world.tool("yamllint"), "-s", "-d", LINT, CHECKOUT / "action.yml", *EXAMPLES.glob("*.yaml"),
                                 *EXAMPLES.glob("*.yml"), HOOKS)
        report(status == 0, "yamllint has nothing to say", told)
        check_action(world)
        check_gitlab(world)
        check_hook(world)
        check_verify_action(world)
        check_verify_gitlab(world)
        check_verify_hook(world)


if __name__ == "__main__":
    main()
