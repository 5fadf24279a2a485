"""The workflows of docs/ci-details.md."""

import re

from harness import CHECKOUT
from publishing.maintainer import pypiserver
from teams.services import Action, yaml


def run_job(action, steps):
    """The test's own clones stand in for actions/checkout, and a folder for the artifact."""
    for step in steps:
        if "run" in step:
            action.step(step)
        elif "OWNER/asaman" in step["uses"]:
            action.build(**step["with"])
        elif "upload-artifact" in step["uses"]:
            action.project.run(["cp", "-r", *step["with"]["path"].split(), action.temporary.at("synced")])


def test_the_update_of_a_bot_is_completed_rebuilt_and_uploaded(shared, project):
    recipes = re.findall(r"```yaml\n(.*?)```", (CHECKOUT / "docs/ci-details.md").read_text(), re.DOTALL)
    bot, nightly, upload = (yaml(shared, text) for text in recipes[:3])
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    project.run("""
        uv init --bare --python python3; uv add --no-sync --optional more six==1.16.0
        asaman lock --extra more; asaman sync --no-install
        uv add --no-sync idna==3.10; git init -b update; git add -A; git commit -m update
        git clone --bare . ../origin; git clone ../origin ../writer""")
    action = Action(shared, project).install(mode="sync")
    action.build("idna", code=1, mode="sync", check="true")
    run_job(action, bot["jobs"]["build"]["steps"])
    action.project = action.project.at("../writer", GITHUB_HEAD_REF="update")
    run_job(action, bot["jobs"]["commit"]["steps"])

    project.run("git clone ../origin ../night; uv venv -q --python python3 ../user")
    night = action.project = action.project.at("../night", PATH=project.env["PATH"])  # the upload needs uv
    run_job(action, nightly)
    with pypiserver(shared, project) as url:
        action.context |= {"vars.INDEX": url, "secrets.INDEX_TOKEN": "test"}
        run_job(action, upload * 2)  # the second skips what is there
        night.run(f"python3 -m pip --python ../user download -d fetched -i {url}/simple --require-hashes --no-deps -r verified-uv.txt", "idna")

    # The mode build finds the lock too, and checks a file with an extra.
    (night / "uv.lock.build.toml").unlink()
    action.build(check="true", arguments="--extra=more")
