"""The workflow of docs/ci.md, with a real index and a plain file server."""

import itertools
import re
import shutil

import pytest
from harness import CHECKOUT
from harness.project import free_port
from publishing.maintainer import pypiserver
from teams.services import Action, yaml

FETCH = "asaman sync --locked --no-build --cache-dir \"$(mktemp -d ../cache-XXXX)\""


class Workflow:
    """Runs each job in a folder of its own. Clones of `../origin` stand in for actions/checkout, and folders for artifacts."""

    def __init__(self, shared, project, index):
        text = re.search(r"```yaml\n(.*?)```", (CHECKOUT / "docs/ci.md").read_text(), re.DOTALL)[1]
        self.jobs, self.project, self.index, self.numbers = yaml(shared, text)["jobs"], project, index, itertools.count()
        self.action = Action(shared, project).install(mode="sync")

    def job(self, name, branch, code=0):
        """Returns what its steps printed. `code` is that of the last one."""
        action, said, steps = self.action, "", self.jobs[name]["steps"]
        action.project = action.project.at(f"../{name}{next(self.numbers)}", GITHUB_HEAD_REF=branch)
        base = self.project.run("git --git-dir ../origin rev-parse main").strip() if branch != "main" else ""
        action.context["github.event.pull_request.base.sha"] = base
        for step in steps:
            action.context |= {"vars.INDEX": self.index, "secrets.INDEX_TOKEN": "test", "runner.temp": str(action.temporary)}
            uses, given = step.get("uses", ""), step.get("with", {})
            artifact = self.project.path.with_name("artifact-" + given.get("name", ""))
            if "run" in step:
                said += action.step(step, code if step is steps[-1] else 0)[1]
            elif "OWNER/asaman" in uses:
                said += action.build(**given).said
            elif "checkout" in uses:
                action.project.run(f"git clone -qb {branch} ../origin .")
            elif "upload-artifact" in uses:
                action.project.run(f"rm -rf {artifact}; mkdir {artifact}; cp {' '.join(given['path'].split())} {artifact}")
            else:
                shutil.copytree(artifact, action.project / action.fill(given["path"]), dirs_exist_ok=True)
        return said

    def propose(self, change):
        """Opens a pull request, and returns what its jobs printed."""
        self.project.run(f"git checkout -qB update main; {change}; git commit -qam change; git push -qf ../origin update")
        return "".join(self.job(name, "update") for name in ("complete", "commit", "prove"))

    def merge(self, code=0):
        self.project.run("git checkout -q main; git pull -q --ff-only ../origin update; git push -q ../origin main")
        return self.job("build", "main") + self.job("upload", "main", code)


def set_up(project, index):
    settings = project / "pyproject.toml"
    settings.write_text(settings.read_text() + f'\n[tool.asaman]\nwheels-from = "{index}/simple"\n')
    project.write({".gitignore": "wheels/\n.venv/\n*.egg-info/\n"})
    project.run("asaman sync --no-install", "commit these files: pyproject.toml, uv.lock.build.toml, verified-uv.txt\n")
    project.commit("first")
    project.run("rm -r wheels; git branch update; git clone -q --bare . ../origin")


def changed_setting(name):
    """Gives a wheel other bytes."""
    return f"""printf '[tool.asaman.packages.{name}]\\npatches = ["add.patch"]\\n' >> pyproject.toml
        printf -- '--- a/{name}/__init__.py\\n+++ b/{name}/__init__.py\\n@@ -0,0 +1 @@\\n+# patched\\n' > add.patch; git add add.patch"""


def run_a_week(shared, project, update, rebuilt):
    """A build, an update, a rebuilt wheel with the old name, a night, and an older commit."""
    with pypiserver(shared, project) as index:
        set_up(project, index)
        ci = Workflow(shared, project, index)
        assert "Uploading" in ci.merge()

        said = ci.propose(update)
        assert "[dependabot skip]" in said and " unchanged" in said and "installed and verified in .venv" in said
        assert ci.merge().count("Uploading") == 1

        assert "a new wheel has the name of an old one" in ci.propose(changed_setting(rebuilt))
        assert f"another hash in {index}/simple" in ci.merge(code=1)
        ci.propose("""echo 'build-tag = "1"' >> pyproject.toml""")
        ci.merge()
        assert "unchanged" not in ci.job("prove", "main")

        project.run(FETCH, " fetched", "installed and verified in .venv")
        dockerfile = re.findall(r"```dockerfile\n(.*?)```", (CHECKOUT / "docs/deploy.md").read_text(), re.DOTALL)[1]
        project.at(INDEX=index).run("\n".join(re.findall(r"(?m)^RUN (.*)", dockerfile)).replace("/opt/venv", "../image"))
        project.run(f"grep -q patched ../image/lib/*/site-packages/{rebuilt}/__init__.py")

    port = free_port()
    with project.at("../uploads").start(f"python3 -m http.server -b 127.0.0.1 {port}", port):
        project.run(f"git clone -qb first ../origin ../old; cd ../old; {FETCH} --wheels-from http://127.0.0.1:{port}", " fetched")
        project.run(f"cd ../old; ! grep -q patched .venv/lib/*/site-packages/{rebuilt}/__init__.py")


@pytest.mark.heavy
def test_the_workflow_serves_a_team_for_a_week(shared, project):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    project.run("uv init --bare --python python3; uv add --no-sync mdurl==0.1.2 idna==3.9")
    run_a_week(shared, project, "uv add --no-sync idna==3.10", "idna")


def test_the_update_of_a_bot_is_completed_proved_and_uploaded(shared, project):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    project.run("uv init --bare --python python3; uv add --no-sync mdurl==0.1.2")
    with pypiserver(shared, project) as index:
        set_up(project, index)
        ci = Workflow(shared, project, index)
        assert "1 of 1 wheel" in ci.propose("uv add --no-sync idna==3.10")
        ci.merge()
        project.run(FETCH, "2 fetched")


def test_the_mode_build_finds_the_lock_and_checks_a_file_with_an_extra(shared, project):
    project.run("uv init --bare --python python3; uv add --no-sync --optional more mdurl==0.1.2")
    project.run("asaman build --extra more; asaman-generate --extra more")
    Action(shared, project).install(mode="sync").build(check="true", arguments="--extra=more")
