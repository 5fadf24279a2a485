"""Runs the files for continuous integration as the services do."""

import functools
import json
import re
import sys
from pathlib import Path

from harness import CHECKOUT
from harness.packages import sha256

TOOLS = "PyYAML==6.0.5 yamllint==1.38.0 pre-commit==4.7.0"
FORK = "github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id"
OPERATORS = {"&&": "and", "||": "or", "==": "==", "!=": "!=", "!cancelled()": "True"}
INHERITED = re.compile(r"(PIP|UV|SSL|GIT)_.*|.*_proxy|JAVA_HOME|XDG_CACHE_HOME|CHECKOUT")


def ci_tool(shared, name):
    install = f"uv venv -q --python python3 env; uv pip install -q --python env {TOOLS}"
    return shared.create_once("ci", install, f"{CHECKOUT} {sys.prefix} {sys.version} {TOOLS}") / "env/bin" / name


@functools.cache
def parse_yaml(shared, text):
    code = "import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))"
    return json.loads(shared.directory.run([ci_tool(shared, "python"), "-c", code], input=text))


def url_with_hash(wheel):
    return f"{wheel.as_uri()}#sha256={sha256(wheel)}"


def read_example(shared, name, wheel=None):
    text = (CHECKOUT / "examples/ci" / name).read_text()
    return parse_yaml(shared, text.replace("WHEEL_URL#sha256=HASH", url_with_hash(wheel)) if wheel else text)


def on_runner(shared, project):
    """The project with a home of its own, without asaman on PATH, and without the variables of a CI that runs these tests."""
    path = project.env["PATH"].replace(f"{shared.directory}/bin:", "")
    bare = project.at(**{name: None for name in project.env if not INHERITED.fullmatch(name)})
    return bare.at(PATH=path, HOME=project.path.parent, LC_ALL="C.UTF-8", GIT_CONFIG_NOSYSTEM=1, PIP_FIND_LINKS=None)


class Action:
    """Runs the steps of action.yml. `restore` stands in for the runner's cache, and gives its cache-hit."""

    def __init__(self, shared, project, installed=None):
        self.file = parse_yaml(shared, (CHECKOUT / "action.yml").read_text())
        self.steps = self.file["runs"]["steps"]
        self.temporary = project.at(project.path.with_name("runner"))
        self.bin = self.temporary.at("asaman") / "bin"
        self.project = on_runner(shared, project).at(GITHUB_ACTION_PATH=CHECKOUT, GITHUB_SERVER_URL="https://code.example.org")
        self.env = self.project.env
        self.env.update(RUNNER_TEMP=self.temporary, GITHUB_OUTPUT=self.temporary / "output", GITHUB_STEP_SUMMARY=self.temporary / "summary")
        self.context, self.restore, self.saved = {FORK: "false"}, lambda path: "", []
        if installed:
            self.bin.symlink_to(installed)

    def value(self, expression):
        """Evaluates an expression of GitHub as Python. A name that the context lacks is empty."""
        if expression in self.context:
            return self.context[expression]
        words = [OPERATORS.get(word) or (word if word[0] == "'" else repr(self.context.get(word, ""))) for word in expression.split()]
        return eval(" ".join(words))

    def fill(self, text):
        def shown(found):
            value = self.value(found[1])
            return json.dumps(value) if isinstance(value, bool) else value

        return re.sub(r"\$\{\{ (.*?) \}\}", shown, text)

    def step(self, step, code=0):
        """Returns the exit code, what was printed, and the outputs."""
        given = {name: self.fill(value) for name, value in step.get("env", step.get("with", {})).items()}
        if "cache/restore@" in step.get("uses", ""):
            return 0, "", {"cache-hit": self.restore(Path(given["path"]))}
        if "uses" in step:
            self.saved.append(given["key"])
            return 0, "", {}
        self.temporary.write({"step.sh": step["run"], "output": ""})
        said = self.project.at(**given).run(["bash", "--noprofile", "--norc", "-eo", "pipefail", self.temporary / "step.sh"], code=code)
        return said.code, said, dict(line.split("=", 1) for line in self.temporary.read("output").splitlines())

    def run(self, steps, expected="", code=0, **inputs):
        """The steps end with this code and print the expected text. Sets `said`, `outputs` and `summary`."""
        self.temporary.write({"summary": ""})
        self.context = {name: value for name, value in self.context.items() if name.startswith("github.")}
        for name, known in self.file["inputs"].items():
            self.context[f"inputs.{name}"] = inputs.get(name, self.fill(known["default"]))
        status, self.said, self.outputs = 0, "", {}
        for step in self.steps[steps]:
            if status == 0 and ("if" not in step or self.value(step["if"])):
                status, said, outputs = self.step(step, (0, code))
                self.said += said
                self.outputs |= outputs
                self.context |= {f"steps.{step.get('id')}.outputs.{name}": value for name, value in outputs.items()}
        self.summary = self.temporary.read("summary")
        assert status == code and expected in self.said, f"the action ended with {status}; expected {code} and {expected!r}"
        return self

    choose = functools.partialmethod(run, slice(1))
    install = functools.partialmethod(run, slice(-2))
    build = functools.partialmethod(run, slice(-2, None))
    verify = functools.partialmethod(run, slice(-2, None), mode="verify")

    def replace_program(self, script):
        self.bin.unlink()
        self.temporary.at(self.bin).write({"asaman": f"#!/bin/sh\n{script}\n"}).find_one("asaman").chmod(0o755)
