"""Tests that `asaman run` does what `uv run` does, and that `asaman sync` stays exact and loses nothing."""

import json
import random
import re
from pathlib import Path

import pytest
from harness import CHECKOUT, seed
from sync.sample_projects import (
    all_built_from_source,
    installed_package_origins,
    lock_dependencies,
    make_fake_wheel_and_sdist,
    set_up_project_and_index,
)
from sync.test_sync_guard import make_release
from sync.test_sync_replay import SITE_PACKAGES, is_full_run

SHOW_SCRIPT = """
import importlib.metadata, json, os, sys
packages = sorted(f"{one.name}-{one.version}" for one in importlib.metadata.distributions())
import web
print("SEEN", json.dumps([packages, getattr(web, "EDIT", None), os.environ.get("COLOUR"), os.path.basename(os.getcwd()) == "docs", sys.argv[1:]]))
sys.exit(len(packages))
"""


def lock_with_groups(app, main, **groups):
    lock_dependencies(app, "uv", main, dev=groups.pop("dev", ()))
    tables = "".join(f"{name} = {pins}\n" for name, pins in groups.items())
    app.write({"pyproject.toml": app.read("pyproject.toml").replace("[dependency-groups]\n", "[dependency-groups]\n" + tables)})
    app.run("uv lock")


@pytest.fixture
def app(shared, project, index):
    set_up_project_and_index(shared, project, index, "uv")
    scripts = {"tool-1.dist-info/entry_points.txt": "[console_scripts]\ntool = tool:main\n"}
    index.publish(make_release("tool", "1", {"tool/__init__.py": "def main():\n    print('own tool')\n"} | scripts))
    project.write({"show.py": SHOW_SCRIPT, "docs/page": "", "colour.env": "export COLOUR='dark red' # a comment\n"})
    lock_with_groups(project, ["web==1"], dev=["tool==1"], lint=["lint==1"], docs=["extra==1"])
    project.run("git init -qb main; asaman sync --group lint")
    project.commit()
    return project


def assert_nothing_to_commit(app):
    assert app.run("git status --porcelain") == ""


def test_run_adds_groups_and_saves_nothing(app):
    app.run("asaman run --no-dev tool", "own tool")
    for _ in range(2):
        app.run("asaman run --group docs python -c 'import extra, lint; print(extra.ORIGIN)'", "ours")
    assert not is_full_run(app, "asaman run --group docs true")
    app.run("touch uv.lock verified-uv.txt; .venv/bin/python -c 'import extra'; asaman run python -c 'import extra'")
    app.run("asaman run --group docs true; asaman run --locked --group docs true", "not in the saved settings", code=1)
    app.run("asaman run --only-binary web true", "saves no option", "asaman sync --only-binary=web", code=2)
    assert_nothing_to_commit(app)
    app.run("asaman run --locked python -c 'import extra'", "No module named", code=1)


def test_run_keeps_changes_and_sync_saves_them_before_it_restores(app):
    app.run(f"cd {SITE_PACKAGES}; cp web/__init__.py new; echo 'EDIT = 1' >> new; mv new web/__init__.py; echo 'TABLE = 2' > web/parsetab.py")
    app.run("uv pip install --python .venv --no-deps large==1; uv pip install --python .venv --reinstall --no-deps base==1")
    for _ in range(2):
        output = app.run("asaman run python -c 'import web.parsetab; print(web.EDIT + web.parsetab.TABLE)'", "3\n")
        assert output.count("web/__init__.py") == 1
    assert installed_package_origins(app).items() >= {"base-1": "ours", "large-1": "published"}.items()

    copies = re.findall(r"saved a copy as\s+(\S+)", app.run("asaman sync", "web/__init__.py", "web/parsetab.py"))
    assert sorted(Path(copy).read_text() for copy in copies) == ["ORIGIN = 'ours'\nEDIT = 1\n", "TABLE = 2\n"]
    assert installed_package_origins(app) == all_built_from_source("app-1", "base-1", "lint-1", "tool-1", "web-1")
    app.run("asaman status")

    app.run(f"cd {SITE_PACKAGES}; rm web/__init__.py; echo 'EDIT = 4' > web/__init__.py")
    lock_with_groups(app, ["web==2"], dev=["tool==1"], lint=["lint==1"])
    (copy,) = re.findall(r"saved a copy as\s+(\S+)", app.run("asaman run python -c 'import web; print(web.ORIGIN)'", "ours"))
    assert Path(copy).read_text() == "EDIT = 4\n"


def test_run_keeps_nothing_that_came_with_a_published_wheel(app, index):
    index.publish(make_release("fork", "1", {"fork.py": "", "web/__init__.py": "ORIGIN = 'fork'\n"}))
    index.publish(make_fake_wheel_and_sdist("lint", "3", "large"))
    app.run(f"uv pip install --python .venv --refresh fork lint==3; ln -s /usr/share $(echo {SITE_PACKAGES})/linked")
    app.run("asaman run python -c 'import web; print(web.ORIGIN)'", "ours")
    assert sorted(installed_package_origins(app).keys() & {"fork-1", "lint-1", "lint-3", "large-2"}) == ["fork-1", "lint-1"]

    app.run(f"rm {SITE_PACKAGES}/linked; echo > $(echo {SITE_PACKAGES})/tool/table.py; asaman sync --no-dev", "tool/table.py")


def test_run_takes_the_options_of_uv_or_refuses_them(app, subtests):
    inline = '# /// script\n# dependencies = [\n#   "web",\n# ]\n# ///\n'
    app.write({"inline.py": inline, "plain.py": inline.replace('"web",', "") + "#" * 80 + '\n"""Text"""\nprint("plain")\n'})
    app.write({"tasks": "#!/usr/bin/env -S asaman run -q\nimport web\nprint(web.ORIGIN)\n", "../sitecustomize.py": "print('own')\n"})
    app.run("chmod +x tasks; mkdir ../away")
    working = {
        "asaman run --env-file colour.env sh -c 'echo $COLOUR'": "dark red",
        "UV_ENV_FILE=colour.env COLOUR=blue asaman run sh -c 'echo $COLOUR'": "blue",
        "UV_ENV_FILE=colour.env asaman run --no-env-file --frozen sh -c 'echo no$COLOUR.'": "no.",
        "asaman run -qm json.tool --help": "usage:",
        "cd ../away; asaman run --project ../project sh -c 'tool; pwd'": re.compile("own tool\n.*/away"),
        "cd ../away; UV_WORKING_DIR=../project/docs asaman run ls": "page",
        "cd ../away; asaman run --directory ../project/docs ls": "page",
        "cd ../away; ../project/tasks": "ours",
        "asaman run ./tasks": "ours",
        "asaman run plain.py": "plain",
        f"PYTHONPATH=.. '{CHECKOUT}/asaman' run python -c pass": re.compile(r"\Aown\n\Z"),
    }
    for command, expected in working.items():
        with subtests.test(command):
            app.run(command, expected)
    for words in ("--with web true", "--isolated true", "--only-group=docs true", "--link-mode copy true", "inline.py", "--env-file absent true"):
        with subtests.test(words):
            assert app.run(f"asaman run {words}", code=2).count("hint:") == 1
    app.run("UV_ISOLATED=1 asaman run true", "UV_ISOLATED", code=2)

    lock_with_groups(app, ["web==2"], lint=["lint==1"])
    app.run("asaman run --no-sync tool; UV_NO_SYNC=1 asaman run tool; git diff --quiet verified-uv.txt")
    app.run("rm -r .venv; asaman run --no-sync true", "no virtual environment", code=2)


def test_ordinary_events_need_no_help(app):
    app.write({"../bin/tool": "#!/bin/sh\necho other tool\n"})
    app.run("chmod +x ../bin/tool; chmod -x .venv/bin/tool")
    app.run("asaman status", "modified: tool", code=1)
    app.run("PATH=$PWD/../bin:$PATH asaman run --no-sync tool", "Permission denied", code=2)
    app.run("PATH=$PWD/../bin:$PATH asaman run tool", "own tool")

    app.run("cp -a . ../copy; mv ../copy ../renamed; cp -a . ../copy")
    for name in ("copy", "renamed"):
        app.at(f"../{name}").run("asaman run sh -c 'head -n 3 .venv/bin/tool; cat .venv/lib/*/site-packages/app-*/direct_url.json'; asaman status")
        assert "/project" not in app.at(f"../{name}").run(f"cat .venv/bin/tool {SITE_PACKAGES}/app-*/direct_url.json")

    app.run("touch uv.lock")
    app.run(f"""unshare -rm sh -c 'mount --bind -o ro "$PWD" "$PWD" && cd "$PWD" && "{CHECKOUT}/asaman" run --locked tool'""", "own tool")


def test_random_days_look_the_same_under_uv_run(app):
    """docs/concepts/running.md lists the deliberate differences, which these days avoid."""
    rng = random.Random(seed())
    app.run("git switch -qc other")
    lock_with_groups(app, ["web==2"], dev=["tool==1"], lint=["lint==1"], docs=["extra==1"])
    app.run("asaman sync")
    app.commit()
    app.run("git switch -q main; asaman sync; git clone -q . ../with-uv; uv sync -q --project ../with-uv --group lint")
    clones = {"asaman": app, "uv": app.at("../with-uv")}
    events = [
        "true",
        "git switch -q main",
        "git switch -q other",
        "uv pip install -q --python .venv --no-deps large==1",
        "uv pip uninstall -q --python .venv tool web",
        f"for f in {SITE_PACKAGES}/web/__init__.py; do ! test -f $f || {{ cp $f new; echo 'EDIT = 1' >> new; mv new $f; }}; done",
        "touch pyproject.toml",
        "move",
    ]
    options = ["--group docs", "--group lint", "--no-dev", "--frozen", "--no-sync", "--env-file $PWD/colour.env", "--directory docs"]
    for day in range(10):
        event, chosen = rng.choice(events), " ".join(rng.sample(options, rng.randrange(3)))
        if "--no-sync" in chosen and ("switch" in event or "uninstall" in event or event == "move"):
            chosen = ""
        seen = {}
        for tool, clone in clones.items():
            if event == "move":
                clone.run(f"mv $PWD ../{tool}-{day}")
                clone = clones[tool] = app.at(app.path.parent / f"{tool}-{day}")
            output = clone.run(f"{event.replace('move', 'true')}; {tool} run {chosen} python $PWD/show.py -x --day {day} || echo EXIT $?")
            seen[tool] = [json.loads(line) for line in re.findall(r"(?m)^(?:SEEN|EXIT) (.*)", output)]
        assert seen["asaman"] == seen["uv"] and len(seen["uv"]) == 2, f"seed {seed()}, day {day}: {event}; {chosen}"
        assert_nothing_to_commit(clones["asaman"])
