"""Makes a release of asaman, and runs the guide's workflow at its commit with act, on this machine and without a network."""

import json
import re
import sys

import pytest
from ci import offline_host, stand_ins
from ci.github_api import BOT_EMAIL
from ci.runners import parse_yaml, with_ci_runner_environment
from ci.workflows import REPOSITORY, read_guide_examples
from harness import CHECKOUT
from harness.checkouts import copy_checkout
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel, sha256

pytestmark = [pytest.mark.micromamba, pytest.mark.x86_64, pytest.mark.heavy]
ASAMAN_COMMIT = "0" * 40
SERVER_URL = f"http://127.0.0.1:{offline_host.PORT}"
DOWNLOADS = "OWNER/asaman/releases/download/v7.0.0"
COMPILATION = "building the program for its first run"
# This stands in for `gh release create`. It puts the files where GitHub would serve them.
GH_SCRIPT = '#!/bin/sh\nfor argument; do case $argument in asaman-*|SHA256SUMS) cp "$argument" "$DOWNLOADS" ;; esac; done\n'
STAND_IN_INPUTS = "ref fetch-depth lfs persist-credentials name overwrite pattern path client-id private-key".split()
# act asks the kernel for a route to the internet whenever it starts, so it gets a network namespace that has none.
ACT_COMMAND = """unshare --map-current-user --keep-caps --net {python} {offline_host} {host} {host}/app.git
    {act} pull_request --workflows ../caller.yml --eventpath ../event.json
    --platform ubuntu-24.04=-self-hosted --github-instance code.example --action-offline-mode --action-cache-path {cache} --no-skip-checkout
    --no-cache-server --cache-server-addr 127.0.0.1 --artifact-server-addr 127.0.0.1 --container-daemon-socket -
    --secret GITHUB_TOKEN=made-up --secret APP_PRIVATE_KEY=made-up-key --env GITHUB_REPOSITORY={repository}
    --env GITHUB_API_URL=http://127.0.0.1:{api_port}"""
INPUTS = """\
    with: {directory: service, app-client-id: made-up, test: python -m web}
    secrets: {app-private-key: "${{ secrets.APP_PRIVATE_KEY }}"}
"""


def make_release(shared, folder):
    """Follows contributing/releasing.md in a scratch repository. Afterwards, `tagged` has the release's commit, and `host` its files."""
    origin = copy_checkout(folder.at("origin")).write({"CHANGELOG.md": "# Changelog\n\n## 7.0.0\n\nNew.\n"})
    origin.run('cp -R "$CHECKOUT"/{.github,action.yml} .')
    origin.commit()
    folder.run("git clone -q --bare origin origin.git; git clone -q origin.git scratch")
    scratch = folder.at("scratch")
    hint = scratch.run(f"tools/release prepare 7.0.0 --repository {SERVER_URL}/OWNER/asaman").splitlines()[-1]
    scratch.run(f"{hint}; git clone -q --branch v7.0.0 ../origin.git ../tagged; cp -R ../tagged ../runner")

    # test_package.py tests the other files of `./package`. Here, an empty file stands in for the sdist.
    tools = folder.at("bin").write({"gh": GH_SCRIPT})
    runner = folder.at("runner", PATH=f"{tools}:{folder.env['PATH']}", RUNNER_TEMP=folder / "runner", DOWNLOADS=folder.at(f"host/{DOWNLOADS}"))
    runner.env |= {"GITHUB_REF_NAME": "v7.0.0", "GITHUB_SERVER_URL": SERVER_URL, "GITHUB_REPOSITORY": "OWNER/asaman"}
    jobs = parse_yaml(shared, runner.read(".github/workflows/release.yml"))["jobs"]
    check, hashes = [step["run"] for step in jobs["package"]["steps"] if re.search("tools/release|sha256sum", step.get("run", ""))]
    runner.at(GITHUB_OUTPUT=folder / "output").run(f"chmod +x ../bin/gh; {check}; touch dist/asaman-7.0.0.tar.gz; {hashes}")
    runner.at(HASHES=folder.read("output").strip().removeprefix("hashes=")).run(jobs["publish"]["steps"][-1]["run"])
    for pins in ("pins/uv.txt", "package.txt"):
        folder.run(f"python3 -m pip download -q --require-hashes -r {CHECKOUT}/tools/{pins} -d links")


@pytest.fixture
def release(shared):
    return shared.directory.at(shared.create_once("scratch-release", lambda folder: make_release(shared, folder)))


def publish_release(folder, version, more_files):
    """Adds a release of the package `web` to an index in a directory, and returns its pin."""
    ((name, wheel),) = make_wheel("web", version, {"web.py": f"print('running web {version}')\n"} | more_files).items()
    backend = f"import shutil\ndef build_wheel(folder, *_, **__):\n    shutil.copy('wheel', folder + '/{name}')\n    return '{name}'\n"
    folder.write(make_sdist("web", version, {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend, "wheel": wheel}))
    links = [f'<a href="{file.name}#sha256={sha256(file)}">{file.name}</a>\n' for file in folder.path.glob("*.tar.gz")]
    folder.write({"index.html": "".join(links)})
    return f"web=={version} --hash=sha256:{sha256(folder / f'web-{version}.tar.gz')}\n"


def write_local_repositories(folder, release):
    """Writes asaman's repository and the stand-ins for GitHub's actions. Returns the options that make act use them."""
    # act does not know `$/`, so the copy spells out the repository and commit that GitHub would fill in.
    workflow = release.read("tagged/.github/workflows/sync.yml").replace("uses: $/src/ci", f"uses: OWNER/asaman/src/ci@{ASAMAN_COMMIT}")
    # act rejects the key `cache-mode`. It runs without a cache server here.
    workflow = workflow.replace("\ncache-mode: none\n", "\n")
    copy = folder.at("asaman")
    copy.run(f"git -C {release}/tagged archive HEAD | tar -x")
    copy.write({".github/workflows/sync.yml": workflow})
    options = [f"--local-repository=OWNER/asaman@{ASAMAN_COMMIT}={copy}"]
    for name, commit in set(re.findall(r"uses: actions/(\S+)@(\w+)", workflow)):
        step = {"id": "run", "shell": "bash", "run": f"{sys.executable} {stand_ins.__file__} {name}", "env": {"INPUTS": "${{ toJSON(inputs) }}"}}
        action = {
            "inputs": {input_name: {"default": ""} for input_name in STAND_IN_INPUTS},
            "outputs": {"token": {"value": "${{ steps.run.outputs.token }}"}},
            "runs": {"using": "composite", "steps": [step]},
        }
        options.append(f"--local-repository=actions/{name}@{commit}={folder.at(name).write({'action.yml': json.dumps(action)})}")
    return options


def run_act_for_pull_request(shared, project, release, *expected, code=0):
    """Runs the workflow, with `../host` as the files of the code host."""
    base, head = project.run("git push -qf origin main update; git rev-parse main update").split()
    repository = {"id": 1, "full_name": REPOSITORY}
    pull_request = {"number": 1, "base": {"sha": base, "ref": "main", "repo": repository}, "head": {"sha": head, "ref": "update", "repo": repository}}
    event = {"pull_request": pull_request, "repository": {"default_branch": "main"}}
    caller = read_guide_examples()[0].replace("@COMMIT", f"@{ASAMAN_COMMIT}") + INPUTS
    project.at("..").write({"event.json": json.dumps(event), "caller.yml": caller})
    # The workflow's `sudo sysctl` must not reconfigure the test machine's kernel.
    tools = project.at("../bin").write({"sudo": "#!/bin/sh\n"})
    tools.run("chmod +x sudo")
    runner = with_ci_runner_environment(shared, project)
    runner.env |= {"PATH": f"{tools}:{runner.env['PATH']}", "ARTIFACTS": project.at(f"../artifacts/{head}")}
    runner.env |= {"ACT_DISABLE_VERSION_CHECK": "1", "DOCKER_HOST": f"unix://{project}/no-docker.sock"}
    runner.env["PIP_FIND_LINKS"] = release / "links"
    act = shared.install_program("act", "0.2.87", "github.com/nektos/act")
    paths = {"python": sys.executable, "offline_host": offline_host.__file__, "host": project.at("../host"), "cache": project.path.with_name("act")}
    command = ACT_COMMAND.format(act=act, repository=REPOSITORY, api_port=offline_host.API_PORT, **paths).split()
    return runner.run([*command, *write_local_repositories(project.at(f"../actions/{head}"), release)], *expected, code=code)


@pytest.fixture
def origin(project, repository):
    """Returns the repository of a project whose branch `update` updates the package `web`.

    The project is in a subdirectory, has a requirements file, and keeps its wheels in a directory of its own choice.
    """
    index, origin = project.at("../simple/web"), repository("app.git")
    project.env |= {"PIP_INDEX_URL": index.path.parent.as_uri(), "UV_DEFAULT_INDEX": None, "PIP_FIND_LINKS": None}
    settings = '[sync."requirements/prod.txt"]\nhermetic = false\noutput = "vendor/built"\n'
    service = project.at("service").write({"requirements/prod.txt": publish_release(index, "1", {}), "asaman.toml": settings})
    service.run("asaman sync requirements/prod.txt --no-install; sed -i /check-updates/d asaman.toml")
    project.commit()
    project.run(f"git clone -q --bare . {origin}; git remote add origin {origin}; git checkout -qb update")

    service.write({"requirements/prod.txt": publish_release(index, "2", {})})
    project.commit()
    return origin


def test_workflow_of_release_completes_honest_update_and_stops_suspicious_one(shared, project, release, origin):
    project.run(f"cp -R {release}/host ..; cd ../host/{DOWNLOADS}; sha256sum --check SHA256SUMS", "any.whl: OK", "tar.gz: OK")
    assert COMPILATION not in run_act_for_pull_request(shared, project, release, "asaman 7.0.0", "1 of 1 wheel matches", "running web 2")
    origin.run("git log -1 --format=%ae update", BOT_EMAIL)
    assert origin.run("git diff --name-only --no-renames update~ update").split() == [
        "service/requirements/prod.build.toml",
        "service/requirements/verified-prod.txt",
        "service/vendor/built/web-1-py3-none-any.whl",
        "service/vendor/built/web-2-py3-none-any.whl",
    ]

    # This project's settings do not turn on the check of updates, so only the proof can stop a new file that runs when Python starts.
    project.write({"service/requirements/prod.txt": publish_release(project.at("../simple/web"), "3", {"web.pth": "import os\n"})})
    project.commit()
    assert "running web 3" not in run_act_for_pull_request(shared, project, release, re.compile(r"prove *\].*web\.pth"), code=1)


def test_workflow_compiles_once_if_the_release_is_missing(shared, project, release, origin):
    log = run_act_for_pull_request(shared, project, release, "HTTP Error 404", "1 of 1 wheel matches", "running web 2")
    assert re.findall(rf"(\w+) *\].*{COMPILATION}", log) == ["fetch"]


def test_workflow_fails_if_the_wheel_of_the_release_was_swapped(shared, project, release, origin):
    project.at(f"../host/{DOWNLOADS}").write(make_wheel("asaman", "7.0.0", {"asaman.py": "MARKER = 1\n"}))
    log = run_act_for_pull_request(shared, project, release, re.compile(r"fetch *\].*hash mismatch"), code=1)
    assert COMPILATION not in log and "asaman-ci complete" not in log
