"""The workflow of docs/guides/ci.md, with real indexes that need a login."""

import itertools
import json
import re
import shutil
import sys

import pytest
from builds.applications import BACKEND
from ci.private_indexes import READER, UPLOADER, devpi, private_pypiserver
from ci.runners import Action, parse_yaml
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel

SYSCTL = {"run": "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"}
REPORTING_BACKEND = """\
ORIGIN = "ours"
import http.client
import shutil
def build_wheel(folder, *_, **__):
    index = http.client.HTTPConnection("127.0.0.1", {port})
    index.request("GET", "/built/{release}")
    index.getresponse()
    shutil.copy(ORIGIN, folder + "/{file}")
    return "{file}"
"""
PATCH = r"""printf '[tool.asaman.packages."web==2"]\npatches = ["web.patch"]\n' >> pyproject.toml
    printf -- '--- a/backend.py\n+++ b/backend.py\n@@ -1,2 +1,2 @@\n-ORIGIN = "ours"\n+ORIGIN = "patched"\n import http.client\n' > web.patch"""


def publish(index, name, version):
    """Publishes a wheel, and an sdist that gives another one. Each build reports to the index, so that none goes uncounted."""
    wheels = {origin: make_wheel(name, version, {f"{name}.py": f"print('{origin}')\n"}) for origin in ("published", "ours", "patched")}
    (file,) = wheels["published"]
    backend = REPORTING_BACKEND.format(port=index.server_port, release=f"{name}-{version}", file=file)
    sources = {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend} | {origin: wheels[origin][file] for origin in ("ours", "patched")}
    index.publish(wheels["published"] | make_sdist(name, version, sources))


class Team:
    """A project with the workflow. Each job gets a new folder and an empty cache.

    Clones of `../origin` stand in for actions/checkout, and folders for artifacts.
    """

    def __init__(self, shared, project, index, private, hermetic=False):
        self.shared, self.project, self.index, self.private, self.numbers = shared, project, index, private, itertools.count()
        self.workflow = parse_yaml(shared, re.search(r"```yaml\n(.*?)```", (CHECKOUT / "docs/guides/ci.md").read_text(), re.DOTALL)[1])
        self.asaman = Action(shared, project).install(mode="install").bin
        for release in ("base-1", "web-1", "web-2"):
            publish(index, *release.split("-"))
        settings = f"""\
            [project]
            name = "app"
            version = "1"
            requires-python = ">=3.11"
            dependencies = ["base==1", "web==1"]
            {IN_TREE_BACKEND}
            [tool.asaman]
            wheels-from = "{private.url}"
            [tool.asaman.packages.base]
            allow-network = true
            [tool.asaman.packages.web]
            allow-network = true
            [tool.asaman.sync."uv.lock"]
            hermetic = {json.dumps(hermetic)}
            """
        project.write({"pyproject.toml": re.sub("(?m)^ +", "", settings), "app.py": "", "backend.py": BACKEND, ".gitignore": "wheels/\n.venv/\n"})
        project.run("uv lock --python python3; asaman sync --no-install", 'build-tag = "auto"', "commit these files: pyproject.toml, uv.lock.build")
        project.commit("first")
        project.run("rm -r wheels; git clone -q --bare . ../origin")

    def propose(self, change, repository="team/app"):
        """Opens a pull request. This method and the next ones return the builds of each job."""
        self.project.run(f"git checkout -qB update main; {change}; git add -A; git commit -qm change; git push -qf ../origin update")
        base, head = self.project.run("git rev-parse main update").split()
        request = {"base.sha": base, "head.sha": head, "base.repo.id": "team/app", "head.repo.id": repository, "head.repo.full_name": repository}
        return self.run({f"github.event.pull_request.{name}": value for name, value in request.items()}, secrets=repository == "team/app")

    def enqueue(self):
        base, head = self.project.run("git --git-dir ../origin rev-parse main update").split()
        assert "merge_group" in self.workflow["true"]  # YAML reads the key `on` as true.
        return self.run({"github.event.merge_group.base_sha": base, "github.sha": head})

    def merge(self):
        self.project.run("git checkout -q main; git pull -q --ff-only ../origin update")
        return self.push()

    def push(self):
        return self.run({"github.event.after": self.project.run("git push -qf ../origin main; git rev-parse main").strip()})

    def run(self, event, secrets=True):
        context = event | {"github.repository": "team/app"}
        if secrets:
            context |= {"secrets.INDEX_URL": self.private.with_login, "secrets.UPLOAD_PASSWORD": UPLOADER.password}
            context |= {"vars.UPLOAD_URL": self.private.upload_url, "vars.UPLOAD_USER": UPLOADER.user}
        folder, builds = self.project.at(f"../run{next(self.numbers)}"), {}
        for name, job in self.workflow["jobs"].items():
            action = Action(self.shared, folder.at(f"{name}/work", XDG_CACHE_HOME=folder / name / "cache"), self.asaman)
            action.env["GITHUB_HEAD_REF"] = "update"
            action.context = context = context | {"runner.temp": str(action.temporary)}
            if not action.value(job.get("if", "!cancelled()").strip("${} ")):
                continue
            self.index.request_counts.clear()
            for step in job["steps"]:
                said, outputs = self.step(action, step, folder.at("artifacts"))
                assert READER.password not in said and UPLOADER.password not in said
                action.context = context = context | {f"steps.{step.get('id')}.outputs.{key}": value for key, value in outputs.items()}
            context |= {f"needs.{name}.outputs.{key}": action.fill(value) for key, value in job.get("outputs", {}).items()}
            context[f"needs.{name}.result"] = "success"
            if built := sorted(path.removeprefix("/built/") for path in self.index.request_counts.elements() if path.startswith("/built/")):
                builds[name] = built
            # The project's own build does not report to the index, but it leaves a log or an environment.
            if built or [*folder.path.glob(f"{name}/cache/asaman/logs/*"), *action.project.path.glob(".venv")]:
                assert job["steps"][0] == SYSCTL and "permissions" not in job
                assert "secrets." not in json.dumps(self.workflow | {"jobs": job})
        folder.run(["grep", "-rl", "-e", READER.password, "-e", UPLOADER.password, "."], code=1)
        return builds

    def step(self, action, step, artifacts):
        """Returns what a step printed, and its outputs."""
        uses, given = step.get("uses", ""), {name: action.fill(str(value)) for name, value in step.get("with", {}).items()}
        artifact = artifacts / given.get("name", given.get("pattern", ""))
        if "OWNER/asaman" in uses:
            return action.build(**given).said, {}
        if "checkout" in uses:
            action.project.run(f"git clone -q {self.project}/../origin .; git checkout -q --detach {given['ref'] or action.value('github.sha')}")
        elif "upload-artifact" in uses:
            assert given["retention-days"] == "1"
            for file in (file for pattern in given["path"].split() for file in action.project.path.glob(pattern)):
                shutil.copy(file, artifacts.at(artifact))
        elif "download-artifact" in uses:
            # Only a pattern may match no artifact.
            if artifact.exists() or "name" in given:
                shutil.copytree(artifact, action.project / given["path"], dirs_exist_ok=True)
        elif "pip install uv" in step["run"]:
            tools = self.shared.create_once("upload-tools", step["run"], f"{CHECKOUT} {sys.prefix} {step['run']}")
            (action.project / "tools").symlink_to(tools / "tools")
        elif step != SYSCTL:  # That step would change this machine.
            return action.step(step)[1:]
        return "", {}

    def deploy(self, revision):
        """Installs from the index with the Dockerfile of docs/guides/deploy.md, and with uv. Returns what each `web` says of itself."""
        image = self.project.at(f"../image{next(self.numbers)}", INDEX_URL=self.private.url, NETRC="netrc", UV_DEFAULT_INDEX=None)
        image.write({"netrc": f"machine 127.0.0.1 login {READER.user} password {READER.password}\n"})
        image.run(f"git --git-dir ../origin show {revision}:verified-uv.txt > verified-uv.txt")
        dockerfile = re.findall(r"```dockerfile\n(.*?)```", (CHECKOUT / "docs/guides/deploy.md").read_text(), re.DOTALL)[1]
        image.run("\n".join(re.findall(r"(?m)^RUN (.*)", dockerfile)).replace("/opt/venv", "pip"))
        image.run(f"uv venv --python python3 uv; uv pip sync --python ./uv --index-url {self.private.with_login} --require-hashes verified-uv.txt")
        return image.run("pip/bin/python -m web; uv/bin/python -m web").split()


def start_and_update(team):
    assert team.push() == {"complete": ["base-1", "web-1"], "prove": ["base-1", "web-1"]}
    assert team.propose("uv add --no-sync web==2") == {"complete": ["web-2"], "prove": ["web-2"]}
    assert team.merge() == {}
    team.project.run("git log -1 --format=%s", "[dependabot skip]")


@pytest.mark.heavy
def test_the_update_of_a_bot_is_built_twice_and_uploaded(shared, project, index):
    with private_pypiserver(shared, project, index) as private:
        start_and_update(Team(shared, project, index, private))


@pytest.mark.heavy
def test_a_push_is_proved_after_the_run_of_an_earlier_one_was_cancelled(shared, project, index):
    with private_pypiserver(shared, project, index) as private:
        team = Team(shared, project, index, private)
        team.push()
        project.run("uv add --no-sync web==2; asaman sync --no-install; git commit -qam update; git push -q ../origin main")
        project.run("git commit -q --allow-empty -m later")
        assert team.push() == {"complete": ["web-2"], "prove": ["web-2"]}


@pytest.mark.heavy
def test_a_merge_queue_and_a_force_push_prove_what_the_index_lacks(shared, project, index):
    with private_pypiserver(shared, project, index) as private:
        team = Team(shared, project, index, private)
        team.push()
        project.run("git checkout -qb update; uv add --no-sync web==2; asaman sync --no-install; git commit -qam web; git push -q ../origin update")
        assert team.enqueue() == {"complete": ["web-2"], "prove": ["web-2"]}
        assert team.merge() == {}

        # A committed wheel needs no build in `complete`, and is still no proved one.
        project.run(f"{PATCH}; asaman sync --no-install; git add -A; git add -f wheels; git commit -q --amend -m patch")
        assert team.push() == {"prove": ["web-2"]}


@pytest.mark.heavy
@pytest.mark.parametrize("server", [private_pypiserver, pytest.param(devpi, marks=pytest.mark.micromamba)])
def test_a_patched_wheel_is_uploaded_beside_the_old_one(shared, project, index, server):
    with server(shared, project, index) as private:
        team = Team(shared, project, index, private)
        start_and_update(team)
        project.run("asaman sync --locked --no-build --no-install --cache-dir ../empty", f"missing or rejected credentials for {private.url}", code=1)

        assert team.propose(PATCH) == {"complete": ["web-2"], "prove": ["web-2"]}
        assert team.deploy("main") == ["ours", "ours"]
        assert team.deploy("update") == ["patched", "patched"]


@pytest.mark.heavy
def test_the_workflow_serves_a_hermetic_project_with_forks_and_nights(shared, project, index):
    # Each job has an empty cache, so it needs conda's client from the test's index.
    client = shared.create_once("rattler", "python3 -m pip download -q --no-deps py-rattler==0.30.0").glob("*.whl")
    index.publish({file.name: file.read_bytes() for file in client})
    with private_pypiserver(shared, project, index) as private:
        team = Team(shared, project, index, private, hermetic=True)
        team.push()

        # A fork can neither read the index nor upload, so the merge builds and proves its wheel.
        update = "uv add --no-sync web==2; asaman sync --no-install"
        assert team.propose(update, "stranger/app") == {"complete": ["base-1", "web-2"], "prove": ["web-2"]}
        assert team.merge() == {"complete": ["web-2"], "prove": ["web-2"]}

        # The nightly run has neither a pull request nor a push.
        assert team.run({}) == {"prove": ["base-1", "web-2"]}

        fetch = f"asaman sync --locked --no-build --cache-dir ../empty --wheels-from {private.with_login}"
        project.run(f"git clone -qb first ../origin ../old; cd ../old; {fetch}", "2 fetched\ninstalled and verified in .venv")


def test_the_mode_build_finds_the_lock_and_checks_a_file_with_an_extra(shared, project):
    project.run("uv init --bare --python python3; uv add --no-sync --optional more mdurl==0.1.2")
    project.run("asaman build --extra more; asaman-generate --extra more")
    Action(shared, project).install(mode="sync").build(check="true", arguments="--extra=more")
