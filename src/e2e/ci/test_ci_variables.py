"""Tests that a job's variables do not let the files of a pull request run, although they point into its checkout."""

import re

import pytest
from ci.runners import Action, parse_yaml, with_ci_runner_environment
from ci.test_ci_baseline import prepare_job
from ci.test_ci_install import make_stub_wheel
from ci.workflows import ASAMAN_CI
from harness import CHECKOUT
from harness.packages import example_pins

PROGRAMS = "bash sh python3 git java dirname mktemp mv cat asaman-ci reference-transaction post-checkout".split()
JAVA_RELEASE = 'JAVA_VERSION="25"\n'


@pytest.fixture
def variables(project):
    """Writes programs that leave a marker into the checkout, and returns variables that lead to them."""
    marker = project / "../MARKER"
    project.write({f"bin/{name}": f"#!/bin/sh\necho {name} >> {marker}\n" for name in PROGRAMS}).run("chmod +x bin/*")
    hooks = f"[core]\nhooksPath = {project}/bin\n"
    project.write({"release": JAVA_RELEASE, ".gitconfig": hooks, "git/config": hooks, "sitecustomize.py": f"open('{marker}', 'a')"})
    project.write({"requirements.txt": "", "asaman.toml": '[sync."requirements.txt"]\n'})
    yield {
        "PYTHONPATH": ".",
        "JAVA_HOME": project,
        "HOME": project,
        "XDG_CONFIG_HOME": project,
        "GIT_CONFIG_COUNT": "1",
        "GIT_CONFIG_KEY_0": "core.hooksPath",
        "GIT_CONFIG_VALUE_0": project / "bin",
    }
    assert not marker.exists(), marker.read_text()


def test_action_runs_no_program_of_the_checkout(shared, project, variables):
    project.write({"requirements.txt": example_pins("six")}).commit()
    project.at("links").write(make_stub_wheel("asaman", "8.0"))
    project.run("ln -s project/bin ../link")
    action = Action(shared, project)
    action.env |= variables | {"PATH": f"{project}/bin:bin::{project.path.parent}/link:{action.env['PATH']}", "BASH_ENV": "bin/sh"}
    action.env["PIP_FIND_LINKS"] = project / "links"
    action.run_installer("never taken from an index", code=2, version="8.0")
    action.install("ignores the paths into the checkout in GIT_CONFIG_KEY_0, HOME, JAVA_HOME, PATH, ", mode="review")
    action.review(since="HEAD")


def test_gitlab_jobs_run_no_program_of_the_checkout(shared, project, repository, variables):
    project.commit()
    source = repository("asaman")
    source.run('mkdir src; cp -R "$CHECKOUT"/src/{ci,python} src')
    inputs = {"repository": source.path.as_uri(), "commit": source.commit()}
    text = (CHECKOUT / "tools/action/gitlab.yml").read_text().partition("\n---\n")[2]
    jobs = parse_yaml(shared, re.sub(r"\$\[\[ inputs\.(\S+) \]\]", lambda match: inputs.get(match[1], ""), text))
    job = with_ci_runner_environment(shared, project).at(TMPDIR=project.at("../temp"), GIT_CONFIG_GLOBAL=None, **variables)
    script = [f'PATH="{project}/bin:bin::$PATH"', *jobs[".asaman"]["before_script"], *jobs["asaman-commit"]["script"]]
    job.run("\n".join(script), "without a token", code=2)


def test_asaman_loses_only_the_paths_that_could_replace_it(shared, project):
    project.run("ln -s /usr outside")
    removed = {
        "XDG_CACHE_HOME": project / ".cache",
        "JAVA_HOME": project / "outside",
        "PYTHONHOME": "python",
        "UV_PYTHON": ".venv",
        "VIRTUAL_ENV": "venv",
        "MAVEN_OPTS": "-Xmx1g -javaagent:tools/agent.jar",
        "GIT_SSH_COMMAND": f"sh '{project}/ssh'",
        "GIT_CONFIG_SYSTEM": "gitconfig",
    }
    kept = {
        "UV_CACHE_DIR": f"{project}/../cache",
        "PIP_CACHE_DIR": f"{project}.tmp/cache",
        "PIP_FIND_LINKS": "vendor",
        "PIP_CERT": project / "ca.pem",
        "UV_HTTP_TIMEOUT": "outside",
        "ASAMAN_MAVEN_MIRROR": f"https://mirror.example:8080{project}/maven",
        "ASAMAN_GIT_TOKENS": "code.example=a/b",
        "WHEEL_DIR": project / "vendor",
    }
    action = Action(shared, project, installed=CHECKOUT)
    action.replace_asaman_with_script(f"printenv {' '.join(removed | kept)} LD_LIBRARY_PATH; git config --get-regexp 'hookspath|safe'; echo end")
    action.env |= removed | kept | {"LD_LIBRARY_PATH": "/opt/lib:"}
    action.env["GIT_CONFIG_PARAMETERS"] += f" 'core.hooksPath'='hooks' 'safe.directory={project}'"
    action.verify("\n".join(map(str, ["", *kept.values(), "/opt/lib", f"safe.directory {project}", "end"])))
    assert action.summary.startswith(f"{kept['UV_CACHE_DIR']}\n")
    assert "\nvenv\n" in action.build(mode="sync").log


def test_users_test_command_keeps_the_jobs_variables(project):
    project.write({"requirements.txt": "", "asaman.toml": '[sync."requirements.txt"]\n'})
    job = prepare_job(project, PYTHONPATH="src", PATH=f"{project}/bin:{project.env['PATH']}", ASAMAN_CI_TEST='echo "$PYTHONPATH $PATH"')
    job.run([ASAMAN_CI, "test"], f"src {project}/.venv/bin:{project}/bin:")


@pytest.mark.micromamba
def test_action_runs_on_oldest_python(shared, project):
    python = project.at("../python")
    (python / "python3").symlink_to(shared.install_python("3.8") / "python3.8")
    action = Action(shared, project, installed=CHECKOUT)
    action.replace_asaman_with_script('echo "$@"')
    action.env["PATH"] = f"{python}:{action.env['PATH']}"
    commit = project.commit()
    action.review(f"--since={commit}", since=commit).build("-o wheels")
