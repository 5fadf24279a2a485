"""A team's second week with `asaman sync`. application.py runs these with its index.

Each starts with `asaman lock`, whose lock downloads no Python. hermetic.sh and pages.py have the hermetic ones.
"""

GIT = "git -c user.name=demo -c user.email=demo@example.org"
SAVE = f"git add -A; {GIT} commit -qm change"
ORIGIN = "python -c 'import web; print(web.ORIGIN)'"
SITE = ".venv/lib/python3*/site-packages"
OWN = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n'


def sync_follows_the_lock(app):
    more = '[project.optional-dependencies]\nmore = ["helper==1"]\n[dependency-groups]\ndev = ["tool"]\n'
    app.declare(["web"], more)
    app.run("uv sync; asaman lock --extra more; asaman sync", " ~ web==1", " + helper==1", "unchecked: tool", "checked in .venv")
    assert app.run("asaman sync").count("\n") == 1
    app.run(f"uv run {ORIGIN}; asaman-generate --check", "ours")

    app.declare(["lint", "closed", "member"], more + '[tool.asaman.packages.web]\nenvironment = { MODE = "old" }\n')
    app.run("asaman sync --no-install", "uv.lock lacks what pyproject.toml requires of lint, closed")
    app.run("uv lock; cp uv.lock before; cp ../simple/tool/tool-1*.whl wheels; asaman sync --locked", "lint==1 is not locked", code=1)
    advice = app.run("asaman sync", "source distribution of closed, member", code=1).partition(", run ")[2]
    app.run(advice, " - web==1", "removed wheels/web-1-", "1 kept (as published: closed, member)", "settings for web apply to no locked version")
    app.run(f"cmp uv.lock before; rm wheels/tool-1*; test ! -e {SITE}/web.py; ls {SITE}/tool.py; asaman lock", "did not change")
    stopped = f"rm {SITE}/helper-1.dist-info/[MR]E*"
    app.run(f"{stopped}; asaman sync --extra :none:; test ! -e {SITE}/helper.py", " - helper==1")

    app.run(f"cd {SITE}; echo '# marker' >> lint.py; cd -; asaman sync", " ~ lint==1")
    app.run(f"cd {SITE}; echo 'import os' > marker.pth; cd -; asaman sync", "marker.pth", code=1)
    app.run(f"cd {SITE}; echo marker.pth,, >> tool-2.dist-info/RECORD; cd -; asaman sync", "unchecked: tool (Python starts with marker.pth)")
    app.run("sed -i 's|^home.*|home = /nowhere|' .venv/pyvenv.cfg; asaman sync", "belongs to no Python", code=1)
    app.run("mkdir -p system/lib; UV_PROJECT_ENVIRONMENT=system asaman sync", "is no virtual environment", code=2)


def sync_keeps_only_what_is_listed(app):
    app.declare(["web"])
    app.run(f"uv lock; asaman lock; asaman sync & asaman sync; wait $!; git init -q; {SAVE}; git clone -q . ../colleague")
    printed = app.run("cd ../colleague; asaman sync --locked --no-index --cache-dir ../empty; git status --short", "1 kept", " + web==1")
    assert "built" not in printed and "??" not in printed, printed

    app.run("cp ../simple/web/*.whl wheels; asaman sync --locked", "is not the wheel that its inputs give", code=1)
    app.run("asaman sync; git diff --exit-code", "is replaced")
    other = f"sed -i 's/sha256:.*/sha256:{'0' * 64}/' verified-uv.txt; rm -r wheels"
    app.run(f"{other}; asaman sync", "lists another for the same inputs", code=1)
    app.run("sed -i /inputs/d verified-uv.txt; asaman sync", "lists another for the same inputs", code=1)

    app.run("git checkout -q verified-uv.txt")
    app.declare(["web"], '[tool.asaman.packages.web]\nenvironment = { MODE = "small" }\n')
    app.run("asaman lock; asaman sync --locked", "(a setting) in web", "different hashes", code=1)
    app.run(f"test ! -e wheels; asaman sync; grep small {SITE}/web.py", " ~ web==1")

    app.declare(["web"], '[tool.asaman.packages.web]\nenvironment = { LABEL = "+cpu" }\n')
    app.run("asaman sync; asaman verify wheels; asaman verify .venv --wheels wheels", " + web==1+cpu", "removed wheels/web-1-")


def sync_resolves_a_merge(app):
    app.declare(["web"])
    app.run(f"uv lock; asaman lock; asaman sync --no-install; git init -qb main; {SAVE}")
    for name in ("lint", "helper==1"):
        app.run(f"git checkout -qb {name[:4]} main; uv add --no-sync {name}; asaman sync --no-install; {SAVE}")
    app.run(f"{GIT} -c merge.conflictStyle=diff3 merge lint", "conflict in uv.lock.build.toml", "conflict in verified-uv.txt", code=1)
    app.run("git checkout --ours uv.lock pyproject.toml; uv add --no-sync lint; asaman sync --locked", "has a merge conflict", code=2)
    app.run("asaman sync --no-install; test ! -e .venv; asaman verify wheels", "3 kept", "3 of 3")
    app.run("cp ../simple/web/*.whl wheels/web-1-9-py3-none-any.whl; asaman sync --no-install", "wheels also has web-1-9-")
    forged = f"sed -i '/^web/,$ {{ /inputs/d; s/sha256:.*/sha256:{'0' * 64}/ }}' verified-uv.txt"
    app.run(f"{forged}; asaman sync --no-install", "lists another for the same inputs", code=1)


def sync_serves_each_tool(app):
    """The project itself is installed, and a later install by the tool keeps our wheels."""
    index = app.environment["PIP_INDEX_URL"]
    app.run("touch app.py; cp ../sources/lint/backend.py .")
    app.declare(["web"], f'[[tool.poetry.source]]\nname="local"\nurl="{index}"\n' + OWN)
    app.run(f"poetry lock; asaman lock; asaman sync; test ! -e .venv; poetry install; poetry run {ORIGIN}", " + app==1", "ours")
    app.run(f"rm poetry.lock*; uv venv; pdm lock; asaman lock; asaman sync; pdm run {ORIGIN}", " + app==1", "ours")
    (app.folder / "Pipfile").write_text(f'[[source]]\nname = "local"\nurl = "{index}"\nverify_ssl = true\n[packages]\nweb = "*"\n')
    app.run(f"rm pdm.lock*; uv venv --clear; pipenv lock; asaman lock; asaman sync; pipenv run {ORIGIN}", " + web==1", "ours")
    app.run("rm Pipfile*; printf 'web\\n-e .' | uv pip compile - --generate-hashes -o requirements.txt")
    app.run("uv venv ../shared; uv pip install --python ../shared tool")
    app.run("asaman lock; VIRTUAL_ENV=../shared asaman sync", " + app==1", "checked in ../shared; unchecked: tool")


TESTS = [sync_serves_each_tool, sync_follows_the_lock, sync_keeps_only_what_is_listed, sync_resolves_a_merge]
