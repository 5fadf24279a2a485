"""Tests the reusable workflow with a wheelhouse, against real indexes that require credentials."""

import json
import re

import pytest
from builds.applications import BACKEND
from ci.private_indexes import READER, UPLOADER, run_private_devpi, run_private_pypiserver
from ci.runners import Action, download_pinned_uv
from ci.workflows import WorkflowSimulator, publish_package_with_build_counter
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND

ADD_PATCH_SCRIPT = r"""printf '[tool.asaman.packages."web==2"]\npatches = [{ path = "web.patch", allow-unused = ["backend.py"] }]\n' >> pyproject.toml
    printf -- '--- a/backend.py\n+++ b/backend.py\n@@ -1,2 +1,2 @@\n-ORIGIN = "ours"\n+ORIGIN = "patched"\n import http.client\n' > web.patch"""


class WheelhouseWorkflow(WorkflowSimulator):
    """Creates a uv project whose wheels are in a private index, and runs the workflow on it."""

    def __init__(self, shared, project, index, repository, private_index, hermetic=False):
        self.private_index = private_index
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
        project.run("rm -r wheels")
        secrets = {"wheelhouse-login": ":".join(READER), "upload-login": ":".join(UPLOADER)}
        super().__init__(shared, project, index, repository("app.git"), {"wheelhouse": private_index.url, "test": "python -m web"}, secrets)
        # The job `upload` installs uv.
        index.publish({file.name: file.read_bytes() for file in download_pinned_uv(shared).glob("*.whl")})

    def install_and_run_web_package(self, revision):
        """Installs a Git revision's dependencies from the private index, once with the Dockerfile from docs/guides/deploy.md and once with uv.

        Returns what the test package `web` prints in each of the two environments, which shows the wheel that was installed:
        `published` for the original wheel, `ours` for one built from source, or `patched` for one built from patched source.
        """
        image = self.project.at(f"../image{next(self.counter)}", INDEX_URL=self.private_index.url, NETRC="netrc", UV_DEFAULT_INDEX=None)
        image.write({"netrc": f"machine 127.0.0.1 login {READER.user} password {READER.password}\n"})
        image.run(f"git --git-dir {self.origin} show {revision}:verified-uv.txt > verified-uv.txt")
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
def test_workflow_does_not_rebuild_updated_dependency_when_pull_request_is_merged(shared, project, index, repository):
    with run_private_pypiserver(shared, project, index) as private_index:
        merge_dependency_update_and_assert_no_rebuild(WheelhouseWorkflow(shared, project, index, repository, private_index))


@pytest.mark.heavy
def test_workflow_verifies_wheels_added_by_earlier_push_whose_ci_run_was_cancelled(shared, project, index, repository):
    with run_private_pypiserver(shared, project, index) as private_index:
        workflow = WheelhouseWorkflow(shared, project, index, repository, private_index)
        workflow.push_main_and_run_workflow()
        project.run("uv add --no-sync web==2; asaman sync --no-install; git commit -qam update; git push -q origin main")
        project.run("git commit -q --allow-empty -m later")
        assert workflow.push_main_and_run_workflow() == {"complete": ["web-2"], "prove": ["web-2"]}


@pytest.mark.heavy
def test_workflow_verifies_new_wheels_that_arrive_by_merge_queue_or_by_force_push(shared, project, index, repository):
    with run_private_pypiserver(shared, project, index) as private_index:
        workflow = WheelhouseWorkflow(shared, project, index, repository, private_index)
        workflow.push_main_and_run_workflow()
        project.run("git checkout -qb update; uv add --no-sync web==2; asaman sync --no-install; git commit -qam web; git push -q origin update")
        assert workflow.run_workflow_for_merge_queue() == {"complete": ["web-2"], "prove": ["web-2"]}
        assert workflow.merge_pull_request() == {}

        # Patch the package `web` and commit its wheel to Git. The build job (`complete`) reuses that wheel,
        # but the verification job (`prove`) must still rebuild it.
        project.run(f"{ADD_PATCH_SCRIPT}; asaman sync --no-install; git add -A; git add -f wheels; git commit -q --amend -m patch")
        assert workflow.push_main_and_run_workflow() == {"prove": ["web-2"]}


@pytest.mark.heavy
@pytest.mark.parametrize("server", [run_private_pypiserver, pytest.param(run_private_devpi, marks=pytest.mark.micromamba)])
def test_workflow_uploads_patched_wheel_to_index_without_replacing_unpatched_wheel(shared, project, index, repository, server):
    with server(shared, project, index) as private_index:
        workflow = WheelhouseWorkflow(shared, project, index, repository, private_index)
        merge_dependency_update_and_assert_no_rebuild(workflow)
        project.run(
            "asaman sync --locked --no-build --no-install --cache-dir ../empty", f"missing or rejected credentials for {private_index.url}", code=1
        )

        assert workflow.open_pull_request(ADD_PATCH_SCRIPT) == {"complete": ["web-2"], "prove": ["web-2"]}
        assert workflow.install_and_run_web_package("main") == ["ours", "ours"]
        assert workflow.install_and_run_web_package("update") == ["patched", "patched"]
        project.run(f"git --git-dir {workflow.origin} show update:pyproject.toml", "run-asaman-sync-first")


@pytest.mark.heavy
def test_workflow_rebuilds_wheel_after_pull_request_from_fork_is_merged(shared, project, index, repository):
    # With `hermetic = true`, asaman downloads its compilers from conda-forge using the library py-rattler.
    # Each workflow job starts with an empty cache and must install py-rattler, so publish that library on the test index.
    rattler_wheels = shared.create_once("old-rattler", "python3 -m pip download -q --no-deps py-rattler==0.30.0").glob("*.whl")
    index.publish({file.name: file.read_bytes() for file in rattler_wheels})
    with run_private_pypiserver(shared, project, index) as private_index:
        workflow = WheelhouseWorkflow(shared, project, index, repository, private_index, hermetic=True)
        workflow.push_main_and_run_workflow()

        # A pull request from a fork has no credentials to upload its new wheel to the private index.
        # So the workflow builds and verifies that wheel for the pull request, and again after the merge.
        update_command = "uv add --no-sync web==2; asaman sync --no-install"
        assert workflow.open_pull_request(update_command, "stranger/app") == {"complete": ["base-1", "web-2"], "prove": ["web-2"]}
        assert workflow.merge_pull_request() == {"complete": ["web-2"], "prove": ["web-2"]}

        # A run that has no commit to compare with, as at night, must rebuild every wheel to verify it.
        assert workflow.run_workflow_jobs({"github.event_name": "repository_dispatch"}) == {"prove": ["base-1", "web-2"]}

        fetch_command = f"asaman sync --locked --no-build --cache-dir ../empty --wheels-from {private_index.url_with_credentials}"
        project.run(f"git clone -qb first {workflow.origin} ../old; cd ../old; {fetch_command}", "2 fetched\ninstalled and verified in .venv")


def test_github_action_accepts_wheel_hashes_of_uv_project_with_optional_dependency(shared, project):
    project.run("uv init --bare --python python3; uv add --no-sync --optional more mdurl==0.1.2")
    project.run("asaman build --extra more; asaman-generate --extra more")
    Action(shared, project).install(mode="sync").build(check="true", arguments="--extra=more")
