"""Runs action.yml and the CI examples locally, the way GitHub Actions and GitLab CI run them."""

import functools
import json
import re
import sys
from pathlib import Path

from harness import CHECKOUT
from harness.packages import format_url_with_hash, sha256

TOOL_PINS = "PyYAML==6.0.5 yamllint==1.38.0 pre-commit==4.7.0"
IS_FORK_EXPRESSION = "github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id"
PYTHON_OPERATORS = {"&&": "and", "||": "or", "==": "==", "!=": "!=", "!cancelled()": "True"}
INHERITED_VARIABLES = re.compile(r"(PIP|UV|SSL|GIT)_.*|.*_proxy|JAVA_HOME|XDG_CACHE_HOME|CHECKOUT")


def install_ci_tool(shared, name):
    """Returns the path of the program `name` in a virtual environment with yamllint, pre-commit and PyYAML. Creates that environment once."""
    install_command = f"uv venv -q --python python3 env; uv pip install -q --python env {TOOL_PINS}"
    return shared.create_once("ci", install_command, f"{CHECKOUT} {sys.prefix} {sys.version} {TOOL_PINS}") / "env/bin" / name


def download_pinned_uv(shared):
    """Returns a directory with the wheel of uv that tools/pins/uv.txt pins."""
    pins = CHECKOUT / "tools/pins/uv.txt"
    return shared.create_once("uv-wheel", f"python3 -m pip download -q --require-hashes -r {pins}", pins.read_text())


def pin_release(checkout, server, wheel):
    """Makes a copy of asaman's checkout a release of this wheel, and serves the wheel as releases/NAME."""
    path = f"releases/{wheel.name}"
    server.files[path] = wheel.read_bytes()
    sources_hash = checkout.run("python3 -B src/ci/release_wheel.py hash-sources").strip()
    release = {"wheel_url": f"{server.root}/{path}", "wheel_sha256": sha256(wheel), "sources_sha256": sources_hash}
    checkout.write({"src/ci/release.json": json.dumps(release)})


@functools.cache
def parse_yaml(shared, text):
    code = "import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))"
    return json.loads(shared.directory.run([install_ci_tool(shared, "python"), "-c", code], input=text))


def read_example_ci_config(shared, name, wheel=None):
    """Parses a YAML file from examples/ci. If `wheel` is given, local files replace the placeholders for the wheels of asaman and uv."""
    text = (CHECKOUT / "examples/ci" / name).read_text()
    if wheel:
        text = text.replace("UV_URL#", next(download_pinned_uv(shared).glob("*.whl")).as_uri() + "#")
        text = text.replace("WHEEL_URL#sha256=HASH", format_url_with_hash(wheel))
    return parse_yaml(shared, text)


def with_ci_runner_environment(shared, project):
    """Returns the project with the environment variables of a fresh CI runner. HOME is a separate directory, and asaman is not on PATH.

    Removes most inherited variables, so that a real CI system cannot affect the simulated runner.
    """
    path = project.env["PATH"].replace(f"{shared.directory}/bin:", "")
    clean_project = project.at(**{name: None for name in project.env if not INHERITED_VARIABLES.fullmatch(name)})
    return clean_project.at(PATH=path, HOME=project.path.parent, LC_ALL="C.UTF-8", GIT_CONFIG_NOSYSTEM=1, PIP_FIND_LINKS=None)


class Action:
    """Simulates a GitHub runner that executes the steps of action.yml.

    To simulate the step actions/cache/restore, a test can assign a function to the attribute `restore_cache`.
    The function receives the directory to restore, and returns the step's `cache-hit` output.
    """

    def __init__(self, shared, project, installed=None):
        self.definition = parse_yaml(shared, (CHECKOUT / "action.yml").read_text())
        self.steps = self.definition["runs"]["steps"]
        self.temp_dir = project.at(project.path.with_name("runner"))
        self.bin = self.temp_dir.at("asaman") / "bin"
        self.project = with_ci_runner_environment(shared, project).at(GITHUB_ACTION_PATH=CHECKOUT, GITHUB_SERVER_URL="https://code.example.org")
        self.env = self.project.env
        self.env.update(RUNNER_TEMP=self.temp_dir, GITHUB_OUTPUT=self.temp_dir / "output", GITHUB_STEP_SUMMARY=self.temp_dir / "summary")
        self.context, self.restore_cache, self.saved_keys = {IS_FORK_EXPRESSION: "false"}, lambda path: "", []
        if installed:
            self.bin.symlink_to(installed)

    def evaluate_expression(self, expression):
        """Evaluates a GitHub Actions expression by translating it to Python. An undefined name evaluates to the empty string."""
        if expression in self.context:
            return self.context[expression]
        tokens = [PYTHON_OPERATORS.get(token) or (token if token[0] == "'" else repr(self.context.get(token, ""))) for token in expression.split()]
        return eval(" ".join(tokens))

    def expand_github_expressions(self, text):
        """Replaces each `${{ ... }}` expression in the text with its value."""

        def format_expression_value(match):
            value = self.evaluate_expression(match[1])
            return json.dumps(value) if isinstance(value, bool) else value

        return re.sub(r"\$\{\{ (.*?) \}\}", format_expression_value, text)

    def run_action_step(self, step, code=0):
        """Runs one GitHub Actions step. Returns the exit code, the printed text, and a dictionary of the outputs that the step set."""
        settings = {name: self.expand_github_expressions(value) for name, value in step.get("env", step.get("with", {})).items()}
        if "cache/restore@" in step.get("uses", ""):
            return 0, "", {"cache-hit": self.restore_cache(Path(settings["path"]))}
        if "uses" in step:
            self.saved_keys.append(settings["key"])
            return 0, "", {}
        self.temp_dir.write({"step.sh": step["run"], "output": ""})
        shell = step["shell"] if "{0}" in step.get("shell", "") else "bash --noprofile --norc -eo pipefail {0}"
        output = self.project.at(**settings).run([word.format(self.temp_dir / "step.sh") for word in shell.split()], code=code)
        return output.code, output, dict(line.split("=", 1) for line in self.temp_dir.read("output").splitlines())

    def run_action_steps(self, steps, expected="", code=0, **inputs):
        """Runs the steps of action.yml that the slice `steps` selects, and asserts that they exit with `code` and print `expected`.

        Afterwards, `self.log` has the printed text, `self.outputs` the outputs that the steps set, and `self.summary` the job summary.
        """
        self.temp_dir.write({"summary": ""})
        self.context = {name: value for name, value in self.context.items() if name.startswith(("github.", "runner."))}
        for name, declaration in self.definition["inputs"].items():
            self.context[f"inputs.{name}"] = inputs.get(name, self.expand_github_expressions(declaration["default"]))
        status, self.log, self.outputs = 0, "", {}
        for step in self.steps[steps]:
            if status == 0 and ("if" not in step or self.evaluate_expression(step["if"])):
                status, output, outputs = self.run_action_step(step, (0, code))
                self.log += output
                self.outputs |= outputs
                self.context |= {f"steps.{step.get('id')}.outputs.{name}": value for name, value in outputs.items()}
        self.summary = self.temp_dir.read("summary")
        assert status == code and expected in self.log, f"the action ended with {status}; expected {code} and {expected!r}"
        return self

    run_installer = functools.partialmethod(run_action_steps, slice(2))
    install = functools.partialmethod(run_action_steps, slice(-2))
    build = functools.partialmethod(run_action_steps, slice(-2, None))
    verify = functools.partialmethod(run_action_steps, slice(-2, None), mode="verify")
    review = functools.partialmethod(run_action_steps, slice(-2, None), mode="review")

    def replace_asaman_with_script(self, script):
        self.bin.unlink()
        self.temp_dir.at(self.bin).write({"asaman": f"#!/bin/sh\n{script}\n"}).find_one("asaman").chmod(0o755)
