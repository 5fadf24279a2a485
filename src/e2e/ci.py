#!/usr/bin/env python3
"""The files for continuous integration, run as the services run them: the steps of action.yml, the job for GitLab, and the
hook by the real pre-commit. What they install is the wheel in dist/; without one the commands are those of the checkout."""

import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile

import publish

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = CHECKOUT / "examples/ci"
HOOKS = CHECKOUT / ".pre-commit-hooks.yaml"
WHEEL = next(CHECKOUT.glob("dist/asaman-*linux*.whl"), None)
TOOLS = ("PyYAML==6.0.5", "yamllint==1.38.0", "pre-commit==4.7.0", "pypiserver==2.4.3")
LINT = "{extends: default, rules: {line-length: {max: 130}, document-start: disable, truthy: {check-keys: false}}}"

SIX = "six==1.16.0 --hash=sha256:1e61c37477a1626458e36f7b1d82aa5c9b094fa4802892072e49de9c60c4c926\n"
IDNA = "idna==3.10 --hash=sha256:12f65c9b470abda6dc35cf8e63cc574b1c52b11df2c86030af0ac09b01b13ea9\n"
NO_SOURCE = "private @ git+https://example.invalid/private\n"
BY_HASH = "WHEEL_URL#sha256=HASH"
FORK = "github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id"
BASE, HEAD = (f"github.event.pull_request.{side}.sha" for side in ("base", "head"))


def address(wheel):
    return f"{wheel.as_uri()}#sha256={hashlib.sha256(wheel.read_bytes()).hexdigest()}"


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
        text = self.run(
            self.tool("python"), "-c", "import json, sys, yaml; print(json.dumps(yaml.safe_load(open(sys.argv[1]))))", file,
            check=True)[1]
        return json.loads(text.replace(BY_HASH, address(WHEEL)) if WHEEL else text)


class Action:
    """Runs the steps of action.yml as GitHub does. `restore` stands in for the runner's cache, and gives its cache-hit."""

    def __init__(self, world, home=CHECKOUT):
        self.world = world
        self.action = world.yaml(CHECKOUT / "action.yml")
        self.temporary = world.folder / "runner"
        self.temporary.mkdir(exist_ok=True)
        self.environment = {
            "RUNNER_TEMP": str(self.temporary), "GITHUB_ACTION_PATH": str(home), "GITHUB_SERVER_URL": "https://code.example.org",
            "GITHUB_OUTPUT": str(self.temporary / "output"), "GITHUB_STEP_SUMMARY": str(self.temporary / "summary")}
        self.context = {FORK: "false"}
        self.restore = lambda path: ""
        self.saved = []

    def value(self, expression):
        if expression.startswith("'"):
            return expression.strip("'")
        if expression in self.context or " " not in expression:
            return self.context.get(expression, "")
        if " && " in expression:
            return all(map(self.value, expression.split(" && ")))
        left, operator, right = expression.split(" ")
        return (self.value(left) == self.value(right)) == {"==": True, "!=": False}[operator]

    def fill(self, text):
        return re.sub(r"\$\{\{ (.*?) \}\}", lambda found: self.value(found[1]), text)

    def step(self, step):
        """The exit code, what was said, and the outputs."""
        given = {name: self.fill(value) for name, value in step.get("env", step.get("with", {})).items()}
        if "cache/restore@" in step.get("uses", ""):
            return 0, "", {"cache-hit": self.restore(pathlib.Path(given["path"]))}
        if "uses" in step:
            self.saved.append(given["key"])
            return 0, "", {}
        script, output = self.temporary / "step.sh", self.temporary / "output"
        script.write_text(step["run"])
        output.write_text("")
        status, told = self.world.run("bash", "--noprofile", "--norc", "-eo", "pipefail", script, **self.environment, **given)
        return status, told, dict(line.split("=", 1) for line in output.read_text().splitlines())

    def run(self, steps, given):
        """The exit code, what was said, the outputs and the summary."""
        (self.temporary / "summary").write_text("")
        self.context = {name: value for name, value in self.context.items() if name.startswith("github.")}
        for name, known in self.action["inputs"].items():
            self.context[f"inputs.{name}"] = given.get(name, self.fill(known["default"]))
        status, said, outputs = 0, "", {}
        for step in self.action["runs"]["steps"][steps]:
            if status == 0 and ("if" not in step or self.value(step["if"])):
                status, told, own = self.step(step)
                said += told
                outputs.update(own)
                self.context.update({f"steps.{step.get('id')}.outputs.{name}": value for name, value in own.items()})
        return status, said, outputs, (self.temporary / "summary").read_text()

    def choose(self, **given):
        return self.run(slice(1), given)[:3]

    def install(self, **given):
        return self.run(slice(-2), given)[:2]

    def build(self, **given):
        return self.run(slice(-2, None), given)

    def replace_program(self, script):
        program = self.temporary / "asaman/bin/asaman"
        program.unlink()
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)


def small_wheel(folder, name, version, requires=""):
    """Its command, and its build backend, say which version they are."""
    info = f"{name}-{version}.dist-info"
    files = {
        f"{name}.py": f"def main(): print('stand-in {version}')\ndef build_wheel(*_, **__): raise SystemExit('stand-in {version}')\n",
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{requires}",
        f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        f"{info}/entry_points.txt": f"[console_scripts]\n{name} = {name}:main\n", f"{info}/RECORD": ""}
    folder.mkdir(parents=True)
    file = folder / f"{name}-{version}-py3-none-any.whl"
    with zipfile.ZipFile(file, "w") as wheel:
        for path, text in files.items():
            wheel.writestr(path, text)
    (folder / "index.html").write_text(f'<a href="{file.name}">{file.name}</a>')
    return file


def check_origin(world):
    """The index has a higher version of the name, and the dependency of ours."""
    ours = small_wheel(world.folder / "links", "asaman", "1.0.0", "Requires-Dist: needed\n")
    index = world.folder / "index"
    small_wheel(index / "asaman", "asaman", "9.0")
    small_wheel(index / "needed", "needed", "1")
    wrong = f"{ours.as_uri()}#sha256={'0' * 64}"
    action = Action(world)
    action.environment.update(PIP_INDEX_URL=index.as_uri(), PIP_FIND_LINKS=str(ours.parent))
    for given in ({}, {"version": "1.0.0"}, {"version": "==1.0.0"}, {"version": ">=1", "mode": "verify"}):
        status, told = action.install(**given)
        good = status == 0 and "stand-in 1.0.0" in told and (action.temporary / "asaman/bin/needed").exists()
        report(good, f"with {given or 'links'} the action takes the offered wheel, and only its dependency from the index", told)
    action.environment["PIP_FIND_LINKS"] = ""
    status, told = action.install(version=">=1")
    own = (action.temporary / "asaman/bin/asaman").samefile(CHECKOUT / "asaman")
    report(status == 0 and own, "without links, a version that fits gives the checkout", told)
    status, told = action.install(version="9.0")
    report(status == 2 and "never taken from an index" in told, "a version that only the index has is refused", told)
    status, told = action.install(wheel=address(ours))
    report(status == 0 and "stand-in 1.0.0" in told, "the action takes a wheel by its hash", told)
    for wheel, word in ((wrong, "Expected sha256"), (ours.as_uri(), "must be an address")):
        status, told = action.install(wheel=wheel)
        report(status != 0 and word in told, f"the action refuses a wheel: {word}", told)
    windows = Action(world)
    windows.environment["RUNNER_OS"] = "Windows"
    status, told, _ = windows.choose()
    report(status == 2 and "does not run on Windows" in told, "the action refuses a Windows runner", told)

    project = world.folder / "adopter"
    project.mkdir()
    uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
    pip = (world.tool("python"), "-m", "pip")
    commands = {
        "pip": (*pip, "wheel", "-w", project / "out", project),
        "uv": (uv, "build", "--wheel", "--no-cache", "--python", world.tool("python"), project)}
    for name, command in commands.items():
        for wheel, word in ((address(ours), "stand-in 1.0.0"), (wrong, "0" * 64)):
            requirement = f"asaman @ {wheel} ; sys_platform == 'linux'"
            (project / "pyproject.toml").write_text(f'[build-system]\nrequires = ["{requirement}"]\nbuild-backend = "asaman"\n')
            _, told = world.run(*command, PIP_INDEX_URL=index.as_uri(), UV_DEFAULT_INDEX=index.as_uri())
            good = word in told and ("stand-in" in told) == (wheel != wrong)
            report(good, f"{name} {'refuses the wrong' if wheel == wrong else 'takes the right'} hash of a build requirement", told)


def check_cache(world):
    """A fresh copy of the action, on a runner whose Maven fails."""
    home, failing = world.folder / "action", world.folder / "failing"
    for name in ("src/main", "src/python", "tools", ".mvn"):
        shutil.copytree(CHECKOUT / name, home / name)
    for name in ("asaman", "asaman-generate", "pom.xml"):
        shutil.copy2(CHECKOUT / name, home)
    failing.mkdir()
    (failing / "mvn").symlink_to(shutil.which("false"))
    action = Action(world, home)
    action.environment.update(PATH=f"{failing}:{os.environ['PATH']}", PIP_FIND_LINKS="")

    def key(fork="false", ref="branch", **given):
        action.context[FORK], action.environment["GITHUB_REF_TYPE"] = fork, ref
        return action.choose(**{"mode": "verify", **given})[2].get("key")

    uncached = [key(fork="true"), key(ref="tag"), key(mode="build"), key(cache="false")]
    report(uncached == [None] * 4 and key(mode="build", cache="true"), "forks, tags and builds use no cache unless asked", uncached)
    before = key()
    (home / "tools/new").write_text("")
    report(before and key() != before, "the key of the cache follows the source")

    for hit, saved in (("true", []), ("false", [key()])):
        def restore(path, hit=hit):
            for name in (CHECKOUT / ".tools/current").read_text().splitlines()[:2]:
                shutil.copytree(CHECKOUT / ".tools" / name, path / name)
            shutil.copy2(CHECKOUT / ".tools/current", path)
            return hit

        action.restore = restore
        status, told = action.install(mode="verify")
        report(status == 0 and action.saved == saved, f"a restored asaman starts without Maven, and is {'' if saved else 'not '}saved", told)
        shutil.rmtree(home / ".tools")


def check_action(world):
    action = Action(world)
    steps = action.action["runs"]["steps"]
    report(all("${{" not in step.get("run", "") for step in steps), "no input is pasted into a script of the action")
    report([step["id"] for step in steps if "inputs.token" in str(step)] == ["verify"], "only the verify step gets the token")
    status, told = action.install()
    report(status == 0, "the action installs asaman", told)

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
    action.replace_program("seq 300000")
    status, _, _, summary = action.build()
    report(status == 0 and len(summary.encode()) < 1 << 20 and "has the rest" in summary, "a long table is cut to fit the job's page")


def run_recipe(action, name, steps):
    """The test's own clones stand in for actions/checkout, and a folder for the artifact."""
    status, told = 0, ""
    for step in steps:
        if "run" in step:
            status, told, _ = action.step(step)
        elif "OWNER/asaman" in step["uses"]:
            status, told, _, _ = action.build(**step["with"])
        elif "upload-artifact" in step["uses"]:
            (action.temporary / "synced").mkdir()
            status, told = action.world.run("cp", "-r", *step["with"]["path"].split(), action.temporary / "synced")
        if status:
            break
    report(status == 0, f"the recipe {name}", told)


def check_recipes(world):
    recipes = []
    for text in re.findall(r"```yaml\n(.*?)```", (CHECKOUT / "docs/ci-details.md").read_text(), re.DOTALL)[:3]:
        (world.folder / "recipe.yml").write_text(text)
        recipes.append(world.yaml(world.folder / "recipe.yml"))
    bot, nightly, upload = recipes
    world.project = world.folder / "team"
    world.project.mkdir()
    world.environment |= {name: value for name, value in os.environ.items() if name.startswith(("UV_", "SSL_"))}
    world.environment["PATH"] += f":{next(CHECKOUT.glob('.tools/uv-*/uv')).parent}"
    action = Action(world)
    action.environment.update(GITHUB_HEAD_REF="update", PIP_FIND_LINKS="")
    action.install(mode="sync")
    world.run("sh", "-ec", f"""
        uv init --bare --python python3; uv add --no-sync --optional more six==1.16.0
        '{CHECKOUT}/asaman' lock --extra more; '{CHECKOUT}/asaman' sync --no-install
        uv add --no-sync idna==3.10; git init -b update; git add -A; git commit -m update
        git clone --bare . ../origin; git clone ../origin ../writer""", check=True)
    status, told, _, _ = action.build(mode="sync", check="true")
    report(status == 1 and "idna" in told, "in sync mode, the check fails a pull request that is not complete", told)
    run_recipe(action, "builds for a bot", bot["jobs"]["build"]["steps"])
    world.project = world.folder / "writer"
    run_recipe(action, "commits for a bot", bot["jobs"]["commit"]["steps"])
    world.run("git", "clone", "../origin", "../night", check=True)
    world.project = world.folder / "night"
    run_recipe(action, "rebuilds that commit", nightly)
    with publish.index(world.project, {"PYTHONPATH": str(next(world.folder.glob("tools/lib/*/site-packages")))}) as url:
        action.context |= {"vars.INDEX": url.rstrip("/"), "secrets.INDEX_TOKEN": "test"}
        run_recipe(action, "uploads, and skips what is there", upload * 2)
        words = f"-m pip download -d fetched -i {url}simple --require-hashes --no-deps -r verified-uv.txt".split()
        status, told = world.run(world.tool("python"), *words)
        report(status == 0 and "idna" in told, "pip takes these wheels from that index", told)
    (world.project / "uv.lock.build.toml").unlink()
    status, told, _, _ = action.build(check="true", arguments="--extra=more")
    report(status == 0, "the action finds the lock, and checks a file with an extra", told)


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
    head = world.run("git", "rev-parse", "HEAD", check=True)[1].strip()
    action.context.update({BASE: base, HEAD: head})
    status, told = action.install(mode="verfy")
    report(status == 2, "an unknown mode fails the action", told)
    status, told = action.install(mode="verify")
    own = (action.temporary / "asaman/bin/asaman").samefile(CHECKOUT / "asaman")
    report(status == 0 and own, "the action installs its own checkout", told)

    status, told, outputs, summary = action.build(mode="verify")
    report(status == 0 and verified_names(outputs["json"]) == ["idna"], "the action verifies what a shallow clone adds", told)
    report("weaker require" in summary, "the summary shows the loosened setting", summary)
    (world.project / "other file.txt").write_text(NO_SOURCE)
    status, told, _, summary = action.build(mode="verify", since="", targets="other file.txt")
    report(status == 1 and "private" in summary, "a failure fails the action, and the summary names it", told)
    status, told, _, _ = action.build(mode="verify", since="no-such-branch")
    report(status == 2 and "fetch-depth" in told, "a base that cannot be fetched fails the action", told)

    action.replace_program('echo "tokens: ${ASAMAN_GIT_TOKENS-none} ${TOKEN-none} $*"')
    for token, shown in (("", "none"), ("secret", "code.example.org=secret")):
        told = action.build(mode="verify", token=token)[1]
        report(f"tokens: {shown} none" in told and told.count("secret") <= 1, f"the action passes on {'a' if token else 'no'} token", told)
    merge = world.run("git", "commit-tree", "-m", "x", "-p", base, "-p", head, "HEAD^{tree}", check=True)[1].strip()
    names = {base: "the base", head: "the pull request", merge: "the merge"}
    for event, commit, given, code in (
            ("pull_request_target", base, {}, 2), ("pull_request_target", base, {"since": ""}, 2), ("pull_request", base, {}, 2),
            ("pull_request_target", head, {}, 0), ("pull_request_target", merge, {}, 0), ("pull_request_target", base, {"since": "HEAD"}, 0)):
        world.run("git", "checkout", "-q", commit, check=True)
        action.environment["GITHUB_EVENT_NAME"] = event
        status, told, _, _ = action.build(mode="verify", **given)
        report(status == code, f"on {event} the action {'refuses' if code else 'takes'} {names[commit]} {given or ''}".strip(), told)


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
        check_origin(world)
        check_cache(world)
        check_action(world)
        check_gitlab(world)
        check_hook(world)
        check_verify_action(world)
        check_verify_gitlab(world)
        check_verify_hook(world)
        check_recipes(world)


if __name__ == "__main__":
    main()
