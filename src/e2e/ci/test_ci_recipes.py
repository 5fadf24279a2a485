"""Tests the GitHub workflow from docs/guides/ci.md against real indexes that require credentials."""

import itertools
import json
import re
import shutil
import sys

import pytest
from builds.applications import BACKEND
from ci.private_indexes import READER, UPLOADER, run_private_devpi, run_private_pypiserver
from ci.runners import Action, parse_yaml
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel

SYSCTL_STEP = {"run": "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"}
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
ADD_PATCH_SCRIPT = r"""printf '[tool.asaman.packages."web==2"]\npatches = ["web.patch"]\n' >> pyproject.toml
    printf -- '--- a/backend.py\n+++ b/backend.py\n@@ -1,2 +1,2 @@\n-ORIGIN = "ours"\n+ORIGIN = "patched"\n import http.client\n' > web.patch"""


def publish_package_with_build_counter(index, name, version):
    """Publishes a package's wheel and sdist. Building the sdist sends an HTTP request to the test index, so tests can count the builds.

    The package's module prints its origin: `published` (the index's wheel), `ours` (built from source) or `patched` (built with a patch).
    """
    wheels = {origin: make_wheel(name, version, {f"{name}.py": f"print('{origin}')\n"}) for origin in ("published", "ours", "patched")}
    (file,) = wheels["published"]
    backend = REPORTING_BACKEND.format(port=index.server_port, release=f"{name}-{version}", file=file)
    sources = {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend} | {origin: wheels[origin][file] for origin in ("ours", "patched")}
    index.publish(wheels["published"] | make_sdist(name, version, sources))


class WorkflowSimulator:
    """Creates a project and runs the GitHub workflow from docs/guides/ci.md on it. Each job gets a new directory and an empty cache.

    A local Git repository, `../origin`, stands in for GitHub, and local directories stand in for workflow artifacts.
    """

    def __init__(self, shared, project, index, private_index, hermetic=False):
        self.shared, self.project, self.index, self.private_index, self.counter = shared, project, index, private_index, itertools.count()
        self.workflow = parse_yaml(shared, re.search(r"```yaml\n(.*?)```", (CHECKOUT / "docs/guides/ci.md").read_text(), re.DOTALL)[1])
        self.asaman = Action(shared, project).install(mode="install").bin
        for release in ("base-1", "web-1", "web-2"):
            publish_package_with_build_counter(index, *release.split("-"))
        settings = f"""\
            [project]
            name = "app"
            version = "1"
            requires-python = ">=3.11"
            dependencies = ["base==1", "web==1"]
            {IN_TREE_BACKEND}
            [tool.asaman]
            wheels-from = "{private_index.url}"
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

    def open_pull_request(self, change, repository="team/app"):
        """Runs the shell command `change`, commits the result to the branch `update`, and runs the workflow for that pull request.

        Returns {job name: package versions that the job built}.
        """
        self.project.run(f"git checkout -qB update main; {change}; git add -A; git commit -qm change; git push -qf ../origin update")
        base, head = self.project.run("git rev-parse main update").split()
        pull_request = {
            "base.sha": base,
            "head.sha": head,
            "base.repo.id": "team/app",
            "head.repo.id": repository,
            "head.repo.full_name": repository,
        }
        return self.run_workflow_jobs(
            {f"github.event.pull_request.{name}": value for name, value in pull_request.items()}, secrets=repository == "team/app"
        )

    def run_workflow_for_merge_queue(self):
        """Runs the workflow for a GitHub merge queue with the branch `update`. Returns {job name: package versions that the job built}."""
        base, head = self.project.run("git --git-dir ../origin rev-parse main update").split()
        assert "merge_group" in self.workflow["true"]  # PyYAML parses the workflow key `on` as the boolean true.
        return self.run_workflow_jobs({"github.event.merge_group.base_sha": base, "github.sha": head})

    def merge_pull_request(self):
        """Merges the branch `update` into main and runs the workflow. Returns {job name: package versions that the job built}."""
        self.project.run("git checkout -q main; git pull -q --ff-only ../origin update")
        return self.push_main_and_run_workflow()

    def push_main_and_run_workflow(self):
        """Force-pushes the branch main and runs the workflow. Returns {job name: package versions that the job built}."""
        return self.run_workflow_jobs({"github.event.after": self.project.run("git push -qf ../origin main; git rev-parse main").strip()})

    def run_workflow_jobs(self, event, secrets=True):
        """Runs the workflow's jobs for a GitHub event, and asserts that no index password appears in a log or a file.

        Returns {job name: package versions that the job built}, such as {"complete": ["web-2"]}. Jobs that built nothing are left out.
        """
        context = event | {"github.repository": "team/app"}
        if secrets:
            context |= {"secrets.INDEX_URL": self.private_index.url_with_credentials, "secrets.UPLOAD_PASSWORD": UPLOADER.password}
            context |= {"vars.UPLOAD_URL": self.private_index.upload_url, "vars.UPLOAD_USER": UPLOADER.user}
        folder, builds = self.project.at(f"../run{next(self.counter)}"), {}
        for name, job in self.workflow["jobs"].items():
            action = Action(self.shared, folder.at(f"{name}/work", XDG_CACHE_HOME=folder / name / "cache"), self.asaman)
            action.env["GITHUB_HEAD_REF"] = "update"
            action.context = context = context | {"runner.temp": str(action.temp_dir)}
            if not action.evaluate_expression(job.get("if", "!cancelled()").strip("${} ")):
                continue
            self.index.request_counts.clear()
            for step in job["steps"]:
                log, outputs = self.run_workflow_step(action, step, folder.at("artifacts"))
                assert READER.password not in log and UPLOADER.password not in log
                action.context = context = context | {f"steps.{step.get('id')}.outputs.{key}": value for key, value in outputs.items()}
            context |= {f"needs.{name}.outputs.{key}": action.expand_github_expressions(value) for key, value in job.get("outputs", {}).items()}
            context[f"needs.{name}.result"] = "success"
            if built_dependencies := sorted(
                path.removeprefix("/built/") for path in self.index.request_counts.elements() if path.startswith("/built/")
            ):
                builds[name] = built_dependencies
            # Builds run untrusted code, so a job that builds anything must have no secrets or extra permissions.
            # A build log or a .venv directory shows that the job built the project itself.
            if built_dependencies or [*folder.path.glob(f"{name}/cache/asaman/logs/*"), *action.project.path.glob(".venv")]:
                assert job["steps"][0] == SYSCTL_STEP and "permissions" not in job
                assert "secrets." not in json.dumps(self.workflow | {"jobs": job})
        folder.run(["grep", "-rl", "-e", READER.password, "-e", UPLOADER.password, "."], code=1)
        return builds

    def run_workflow_step(self, action, step, artifacts):
        """Runs or simulates one step of the GitHub workflow. Returns the printed text and a dictionary of the outputs that the step set."""
        uses, inputs = step.get("uses", ""), {name: action.expand_github_expressions(str(value)) for name, value in step.get("with", {}).items()}
        artifact = artifacts / inputs.get("name", inputs.get("pattern", ""))
        if "OWNER/asaman" in uses:
            return action.build(**inputs).log, {}
        if "checkout" in uses:
            action.project.run(
                f"git clone -q {self.project}/../origin .; git checkout -q --detach {inputs['ref'] or action.evaluate_expression('github.sha')}"
            )
        elif "upload-artifact" in uses:
            assert inputs["retention-days"] == "1"
            for file in (file for pattern in inputs["path"].split() for file in action.project.path.glob(pattern)):
                shutil.copy(file, artifacts.at(artifact))
        elif "download-artifact" in uses:
            # GitHub ignores a missing artifact when the step uses `pattern`, but fails when it uses `name`. Here, copytree raises that error.
            if artifact.exists() or "name" in inputs:
                shutil.copytree(artifact, action.project / inputs["path"], dirs_exist_ok=True)
        elif "pip install uv" in step["run"]:
            tools = self.shared.create_once("upload-tools", step["run"], f"{CHECKOUT} {sys.prefix} {step['run']}")
            (action.project / "tools").symlink_to(tools / "tools")
        elif step != SYSCTL_STEP:  # Skip the workflow's `sudo sysctl` step, which would reconfigure the test machine's kernel.
            return action.run_action_step(step)[1:]
        return "", {}

    def install_and_run_web_package(self, revision):
        """Installs a Git revision's dependencies from the private index, once with the Dockerfile from docs/guides/deploy.md and once with uv.

        Returns what the test package `web` prints in each of the two environments, which shows the wheel that was installed:
        `published` for the original wheel, `ours` for one built from source, or `patched` for one built from patched source.
        """
        image = self.project.at(f"../image{next(self.counter)}", INDEX_URL=self.private_index.url, NETRC="netrc", UV_DEFAULT_INDEX=None)
        image.write({"netrc": f"machine 127.0.0.1 login {READER.user} password {READER.password}\n"})
        image.run(f"git --git-dir ../origin show {revision}:verified-uv.txt > verified-uv.txt")
        dockerfile = re.findall(r"```dockerfile\n(.*?)```", (CHECKOUT / "docs/guides/deploy.md").read_text(), re.DOTALL)[1]
        image.run("\n".join(re.findall(r"(?m)^RUN (.*)", dockerfile)).replace("/opt/venv", "pip"))
        image.run(
            "uv venv --python python3 uv; "
            f"uv pip sync --python ./uv --index-url {self.private_index.url_with_credentials} --require-hashes verified-uv.txt"
        )
        return image.run("pip/bin/python -m web; uv/bin/python -m web").split()


def merge_dependency_update_and_assert_no_rebuild(workflow):
    assert workflow.push_main_and_run_workflow() == {"complete": ["base-1", "web-1"], "prove": ["base-1", "web-1"]}
    assert workflow.open_pull_request("uv add --no-sync web==2") == {"complete": ["web-2"], "prove": ["web-2"]}
    assert workflow.merge_pull_request() == {}
    workflow.project.run("git log -1 --format=%s", "[dependabot skip]")


@pytest.mark.heavy
def test_workflow_does_not_rebuild_updated_dependency_when_pull_request_is_merged(shared, project, index):
    with run_private_pypiserver(shared, project, index) as private_index:
        merge_dependency_update_and_assert_no_rebuild(WorkflowSimulator(shared, project, index, private_index))


@pytest.mark.heavy
def test_workflow_verifies_wheels_added_by_earlier_push_whose_ci_run_was_cancelled(shared, project, index):
    with run_private_pypiserver(shared, project, index) as private_index:
        workflow = WorkflowSimulator(shared, project, index, private_index)
        workflow.push_main_and_run_workflow()
        project.run("uv add --no-sync web==2; asaman sync --no-install; git commit -qam update; git push -q ../origin main")
        project.run("git commit -q --allow-empty -m later")
        assert workflow.push_main_and_run_workflow() == {"complete": ["web-2"], "prove": ["web-2"]}


@pytest.mark.heavy
def test_workflow_verifies_new_wheels_that_arrive_by_merge_queue_or_by_force_push(shared, project, index):
    with run_private_pypiserver(shared, project, index) as private_index:
        workflow = WorkflowSimulator(shared, project, index, private_index)
        workflow.push_main_and_run_workflow()
        project.run("git checkout -qb update; uv add --no-sync web==2; asaman sync --no-install; git commit -qam web; git push -q ../origin update")
        assert workflow.run_workflow_for_merge_queue() == {"complete": ["web-2"], "prove": ["web-2"]}
        assert workflow.merge_pull_request() == {}

        # Patch the package `web` and commit its wheel to Git. The build job (`complete`) reuses that wheel,
        # but the verification job (`prove`) must still rebuild it.
        project.run(f"{ADD_PATCH_SCRIPT}; asaman sync --no-install; git add -A; git add -f wheels; git commit -q --amend -m patch")
        assert workflow.push_main_and_run_workflow() == {"prove": ["web-2"]}


@pytest.mark.heavy
@pytest.mark.parametrize("server", [run_private_pypiserver, pytest.param(run_private_devpi, marks=pytest.mark.micromamba)])
def test_workflow_uploads_patched_wheel_to_index_without_replacing_unpatched_wheel(shared, project, index, server):
    with server(shared, project, index) as private_index:
        workflow = WorkflowSimulator(shared, project, index, private_index)
        merge_dependency_update_and_assert_no_rebuild(workflow)
        project.run(
            "asaman sync --locked --no-build --no-install --cache-dir ../empty", f"missing or rejected credentials for {private_index.url}", code=1
        )

        assert workflow.open_pull_request(ADD_PATCH_SCRIPT) == {"complete": ["web-2"], "prove": ["web-2"]}
        assert workflow.install_and_run_web_package("main") == ["ours", "ours"]
        assert workflow.install_and_run_web_package("update") == ["patched", "patched"]


@pytest.mark.heavy
def test_workflow_rebuilds_wheel_after_pull_request_from_fork_is_merged(shared, project, index):
    # With `hermetic = true`, asaman downloads its compilers from conda-forge using the library py-rattler.
    # Each workflow job starts with an empty cache and must install py-rattler, so publish that library on the test index.
    rattler_wheels = shared.create_once("rattler", "python3 -m pip download -q --no-deps py-rattler==0.30.0").glob("*.whl")
    index.publish({file.name: file.read_bytes() for file in rattler_wheels})
    with run_private_pypiserver(shared, project, index) as private_index:
        workflow = WorkflowSimulator(shared, project, index, private_index, hermetic=True)
        workflow.push_main_and_run_workflow()

        # A pull request from a fork has no credentials to upload its new wheel to the private index.
        # So the workflow builds and verifies that wheel for the pull request, and again after the merge.
        update_command = "uv add --no-sync web==2; asaman sync --no-install"
        assert workflow.open_pull_request(update_command, "stranger/app") == {"complete": ["base-1", "web-2"], "prove": ["web-2"]}
        assert workflow.merge_pull_request() == {"complete": ["web-2"], "prove": ["web-2"]}

        # Passing no event data (`{}`) simulates the scheduled nightly run, which must rebuild every wheel to verify it.
        assert workflow.run_workflow_jobs({}) == {"prove": ["base-1", "web-2"]}

        fetch_command = f"asaman sync --locked --no-build --cache-dir ../empty --wheels-from {private_index.url_with_credentials}"
        project.run(f"git clone -qb first ../origin ../old; cd ../old; {fetch_command}", "2 fetched\ninstalled and verified in .venv")


def test_github_action_accepts_wheel_hashes_of_uv_project_with_optional_dependency(shared, project):
    project.run("uv init --bare --python python3; uv add --no-sync --optional more mdurl==0.1.2")
    project.run("asaman build --extra more; asaman-generate --extra more")
    Action(shared, project).install(mode="sync").build(check="true", arguments="--extra=more")
