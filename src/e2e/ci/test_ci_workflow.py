"""Tests the reusable workflow and GitLab's jobs with committed wheels."""

import base64
import re
import shutil
import textwrap

import pytest
from builds.applications import POETRY_SOURCE_TOML, write_pyproject
from ci.github_api import BOT_EMAIL
from ci.runners import download_pinned_uv, parse_yaml, pin_release, with_ci_runner_environment
from ci.workflows import WorkflowSimulator, make_gitlab_api_files, make_pull_request_event, publish_package_with_build_counter
from harness import CHECKOUT, locktools
from harness.checkouts import copy_checkout
from harness.index import Index
from harness.packages import make_wheel, sha256
from publishing.scanners import Advisory, Grype
from publishing.test_scanners import make_shell_script_sdist, make_unified_diff

pytestmark = pytest.mark.heavy
PACKAGE_SETTINGS = "[packages.base]\nallow-network = true\n[packages.web]\nallow-network = true\n"
BUILT_UPDATE = {"complete": ["web-2"], "prove": ["web-2"]}
NIGHT = {"github.event_name": "schedule"}
LOCK_COMMANDS = {
    "uv.lock": "uv lock",
    "poetry.lock": "poetry lock",
    "pdm.lock": "pdm lock --python '>=3.10'",
    "Pipfile.lock": "pipenv lock",
    "pylock.toml": "uv pip compile -q pyproject.toml -o pylock.toml",
}


@pytest.fixture
def pins(index):
    return {release: publish_package_with_build_counter(index, *release.split("-")) for release in ("base-1", "web-1", "web-2")}


def sync_and_commit(project, *lock_files, settings=""):
    tables = [f'[sync."{file}"]\nhermetic = false\noutput = "wheels{number or ""}"\n' for number, file in enumerate(lock_files)]
    project.write({"asaman.toml": settings + PACKAGE_SETTINGS + "".join(tables), ".gitignore": ".venv\n"})
    for file in lock_files:
        project.run(f"asaman sync {file} --no-install")
    project.commit()


def write_update(project, text):
    """Returns a shell command that replaces requirements.txt with the text."""
    project.write({"../update.txt": text})
    return "cp ../update.txt requirements.txt"


@pytest.mark.parametrize("lock_file", LOCK_COMMANDS)
def test_workflow_completes_update_of_each_kind_of_lock(shared, project, index, repository, pins, lock_file):
    index.html = True
    project.env = locktools.tool_environment(shared, project, index)
    write_pyproject(project, ["base==1", "web==1"], f"[tool.poetry]\npackage-mode = false\n{POETRY_SOURCE_TOML}" * (lock_file == "poetry.lock"))
    if lock_file == "Pipfile.lock":
        project.write({"Pipfile": f'[[source]]\nname = "pypi"\nurl = "{index.url}"\nverify_ssl = false\n[packages]\nbase = "==1"\nweb = "==1"\n'})
    project.run(LOCK_COMMANDS[lock_file])
    sync_and_commit(project, lock_file)
    workflow = WorkflowSimulator(shared, project, index, repository("app.git"))
    update = f"""git ls-files pyproject.toml Pipfile | xargs sed -i -E 's/(web(==| = "==))1/\\12/'; {LOCK_COMMANDS[lock_file]}"""
    assert workflow.open_pull_request(update) == BUILT_UPDATE


def test_workflow_proves_what_each_event_brings(shared, project, index, repository, pins):
    project.write({"requirements.txt": pins["web-1"], "tools.txt": pins["base-1"]})
    # The comma and the line break in this table need TOML 1.1.
    sync_and_commit(project, "requirements.txt", "tools.txt", settings="[packages]\nother = {\nallow-network = true,\n}\n")
    workflow = WorkflowSimulator(shared, project, index, repository("app.git"), {"test": "asaman sync --locked tools.txt; python -m base"})
    tomli = shared.create_once("tomli", f"python3 -m pip download -q -r {CHECKOUT}/tools/pins/tomli.txt")
    index.publish({file.name: file.read_bytes() for file in tomli.glob("*.whl")})

    # A fork's pull request cannot be completed.
    update = write_update(project, pins["web-2"])
    assert workflow.open_pull_request(update, "stranger/app", failing=["prove"]) == {}
    assert workflow.open_pull_request(update) == BUILT_UPDATE
    workflow.origin.run("git log -1 --format=%ae update", BOT_EMAIL)
    assert workflow.merge_pull_request() == {"prove": ["web-2"]}

    forged = project.at("../forged").write(make_wheel("base", "1", {"base.py": "forged"})).find_one("*.whl")
    honest_hash = sha256(project.find_one("wheels1/*.whl"))
    forge = f"cp {forged} wheels1; sed -i s/{honest_hash}/{sha256(forged)}/ verified-tools.txt"
    # asaman builds a differing wheel twice, to tell a forged wheel from a build that is not reproducible.
    assert workflow.open_pull_request(forge, "stranger/app", failing=["prove"]) == {"prove": ["base-1", "base-1"]}

    # A target branch that already has the forged wheel must not vouch for it.
    base, head = project.run("git commit -q --allow-empty -m later; git push -q origin update; git rev-parse HEAD~ HEAD").split()
    event = make_pull_request_event(base, head, "stranger/app", target="other")
    assert workflow.run_workflow_jobs(event, failing=["prove"]) == {"prove": ["base-1", "base-1"]}


def test_workflow_proves_every_wheel_that_default_branch_lacks(shared, project, index, repository, pins):
    other_pins = [publish_package_with_build_counter(index, *release) for release in (("base", "2"), ("middle", "1"))]
    project.write({"requirements.txt": pins["base-1"] + other_pins[1] + pins["web-1"]})
    sync_and_commit(project, "requirements.txt", settings="[packages.middle]\nallow-network = true\n")
    project.run(f"git checkout -qb update; {write_update(project, pins['base-1'] + other_pins[1] + pins['web-2'])}; git commit -qam web")
    project.run("git checkout -q main")
    project.write({"requirements.txt": other_pins[0] + other_pins[1] + pins["web-1"]}).run("asaman sync --no-install")
    project.commit()
    workflow = WorkflowSimulator(shared, project, index, repository("app.git"))
    builds = workflow.run_workflow_jobs(make_pull_request_event(*project.run("git rev-parse main update").split()))
    assert (builds["complete"], sorted(builds["prove"])) == (["web-2"], ["base-1", "web-2"])


@pytest.mark.x86_64
def test_workflow_does_first_sync_with_the_settings_that_it_suggests(shared, project, index, repository, pins):
    write_pyproject(project, ["web==1"], "")
    project.write({".gitignore": ".venv\n"}).run("uv lock -q")
    project.commit()
    workflow = WorkflowSimulator(shared, project, index, repository("app.git"))
    rattler = shared.create_once("rattler", "python3 -m pip download -q --no-deps py-rattler==0.30.2")
    index.publish({file.name: file.read_bytes() for file in rattler.glob("*.whl")})
    workflow.open_pull_request("touch README.md", failing=["fetch", "prove"])
    table = textwrap.dedent(re.search(r"pyproject.toml in a pull request:\n((  .*\n)+)", workflow.log)[1])
    (rules,) = re.findall(r"build-rules = \d+", table)
    project.write({"../table.toml": "[tool.asaman.packages.web]\nallow-network = true\n" + table})

    # The sync would save the newest build rules, which must be those of the hint.
    workflow.open_pull_request("grep -v build-rules ../table.toml >> pyproject.toml", failing=["complete", "prove"])
    assert "the first sync needs settings" in workflow.log and f"+{rules}" in workflow.log

    assert set(workflow.open_pull_request("cat ../table.toml >> pyproject.toml")) == {"complete", "prove"}
    assert "1 of 1 wheel matches" in workflow.log
    changes = workflow.origin.run("git diff --name-only update~ update").split()
    assert changes == ["uv.lock.build.toml", "verified-uv.txt", "wheels/web-1-py3-none-any.whl"]


def test_workflow_logs_in_to_private_index(shared, project, index, repository, pins):
    sync_and_commit(project.write({"requirements.txt": pins["web-1"]}), "requirements.txt")
    header = "Basic " + base64.b64encode(b"reader:made-up-password").decode()
    index.answer = lambda request: not request.path.startswith("/built/") and request.headers["Authorization"] != header and request.send(status=401)
    workflow = WorkflowSimulator(shared, project, index, repository("app.git"), {"test": 'test -z "$NETRC"; python -m web'})
    update = write_update(project, pins["web-2"])
    assert workflow.open_pull_request(update, failing=["complete", "prove"]) == {}
    workflow.secrets = {"netrc": "machine 127.0.0.1 login reader password made-up-password"}
    assert workflow.open_pull_request(update) == BUILT_UPDATE


@pytest.mark.micromamba
@pytest.mark.x86_64
def test_nightly_run_proves_all_wheels_and_fails_on_vulnerability_until_it_is_patched(shared, project, index, repository, pins):
    vulnerable_pin = index.publish(make_shell_script_sdist("lib", "", {"out/lib.py": "safe = False\n"}))
    sync_and_commit(project.write({"requirements.txt": pins["base-1"] + vulnerable_pin}), "requirements.txt")
    zstandard = shared.create_once("zstandard", f"python3 -m pip download -q -r {CHECKOUT}/tools/pins/zstd.txt")
    index.publish({file.name: file.read_bytes() for file in zstandard.glob("*.whl")})
    grype = Grype(shared, project, [Advisory("CVE-2099-0001", "pypi", "lib", "< 2", ghsa="GHSA-lib", severity="high")])
    workflow = WorkflowSimulator(shared, project, index, repository("app.git"))
    workflow.job_variables = {name: value for name, value in grype.project.env.items() if name.startswith("GRYPE_")}
    assert workflow.run_workflow_jobs(NIGHT, failing=["prove"]) == {"prove": ["base-1"]}
    assert "CVE-2099-0001" in workflow.log and "have a known vulnerability" in workflow.log

    patch = make_unified_diff("out/lib.py", "safe = False\n", "safe = True\n")
    setting = '[packages.lib]\npatches = [{ path = "lib.patch", fixes = ["CVE-2099-0001"] }]\n'
    project.write({"lib.patch": patch, "asaman.toml": project.read("asaman.toml") + setting})
    project.run("asaman sync --no-install; git add -A; git commit -qm patch; git push -q origin main")
    workflow.run_workflow_jobs(NIGHT)


def test_gitlab_jobs_complete_and_prove_merge_request(shared, project, index, repository, pins):
    sync_and_commit(project.write({"requirements.txt": pins["base-1"] + pins["web-1"]}), "requirements.txt")
    origin, source = repository("app.git"), repository("asaman")
    project.run(f"git checkout -qb update; {write_update(project, pins['base-1'] + pins['web-2'])}; git commit -qam update")
    project.run(f"git clone -q --bare . {origin}; git -C {origin} symbolic-ref HEAD refs/heads/main")
    pin_release(copy_checkout(source), index, shared.portable_wheel())
    index.publish({file.name: file.read_bytes() for file in download_pinned_uv(shared).glob("*.whl")})
    specification, text = (CHECKOUT / "tools/action/gitlab.yml").read_text().split("\n---\n")
    inputs = {name: declaration.get("default") for name, declaration in parse_yaml(shared, specification)["spec"]["inputs"].items()}
    inputs |= {"repository": "https://code.example/team/asaman", "commit": source.commit(), "test": "python -m web"}
    jobs = parse_yaml(shared, re.sub(r"\$\[\[ inputs\.(\S+) \]\]", lambda match: inputs[match[1]], text))

    def run_job(name, folder, *expected, code=0, **variables):
        job = with_ci_runner_environment(shared, project.at(f"../{folder}/work")).at(TMPDIR=project.at(f"../{folder}/temp"), **variables)
        job.env |= {"CI_PIPELINE_SOURCE": "merge_request_event", "CI_PROJECT_URL": "https://code.example/team/app", "CI_PROJECT_ID": "1"}
        job.env |= {"CI_MERGE_REQUEST_SOURCE_BRANCH_NAME": "update", "CI_DEFAULT_BRANCH": "main", "CI_PIPELINE_ID": "2"}
        job.env.setdefault("CI_MERGE_REQUEST_PROJECT_URL", job.env["CI_PROJECT_URL"])
        job.env |= {key: re.sub(r"\$(\w+)", lambda match: job.env[match[1]], value or "") for key, value in jobs[".asaman"]["variables"].items()}
        script = [f"git clone -q --single-branch -b update file://{origin} ."]
        script += [f"cp -R {project}/../package/work/asaman-wheel ." for need in jobs[name].get("needs", []) if need["artifacts"]]
        script += [*jobs[".asaman"]["before_script"], *jobs[name]["script"]]
        job.run("\n".join(script), *expected, code=code)
        return job

    run_job("asaman-package", "package", "checked its hash")
    run_job("asaman-prove", "outdated", "not up to date", code=1)
    checkout = run_job("asaman-complete", "complete")
    archive = shutil.make_archive(project / "../artifact", "zip", checkout, *jobs["asaman-complete"]["artifacts"]["paths"])
    with Index() as api:
        api.files |= make_gitlab_api_files((project / archive).read_bytes())
        run_job("asaman-commit", "commit", "wheels/web-2", CI_API_V4_URL=api.root, ASAMAN_CI_PUSH_TOKEN="made-up")
    # git prefers a tag to a remote branch of the same name.
    project.run(f"git -C {origin} tag origin/main update")
    run_job("asaman-prove", "prove", "1 of 1 wheel matches", "\nours\n")

    # In a fork's pipeline, the fork's own default branch must not vouch for the new wheel.
    project.run(f"git clone -q --bare {origin} {repository('parent.git')}; git -C {origin} branch -f main update")
    parent = {"CI_MERGE_REQUEST_PROJECT_ID": "5", "CI_MERGE_REQUEST_PROJECT_URL": "https://code.example/team/parent"}
    run_job("asaman-prove", "fork", "1 of 1 wheel matches", **parent)
