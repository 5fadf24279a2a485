"""One commit serves the conflicting extras cpu and gpu, whose packages have local versions and their own indexes."""

import contextlib
import random

import pytest
from harness import seed
from harness.index import Index
from sync.sample_projects import built_from_source, installed_origins, make_release, set_up_project

LOCAL, MIXED = {"cpu": "2+cpu", "gpu": "2+gpu"}, {"cpu": "2+cpu", "gpu": "2"}
PYPROJECT = """[project]
name = "app"
version = "1"
requires-python = ">=3.10"
dependencies = ["base==1"]
optional-dependencies = {{ cpu = ["tensor"], gpu = ["tensor"] }}
[dependency-groups]
dev = ["lint==1"]
[tool.uv]
conflicts = [[{{ extra = "cpu" }}, {{ extra = "gpu" }}]]
sources.tensor = [{{ index = "cpu", extra = "cpu" }}, {{ index = "gpu", extra = "gpu" }}]
index = [{{ name = "cpu", url = "{cpu}", explicit = true }}, {{ name = "gpu", url = "{gpu}", explicit = true }}]
"""
PIP = "uv venv -q --clear ../image; $TOOLS/pip --python ../image install --no-index --find-links wheels --require-hashes --no-deps -r ../part.txt"
CHANGES = [
    "cp wheels/tensor-2+cpu-*.whl wheels/tensor-2+gpu-py3-none-any.whl",
    "sed -i 's/2+cpu/2+tmp/; s/2+gpu/2+cpu/; s/2+tmp/2+gpu/' verified-uv.txt",
    "sed -i 's/2+cpu/2+tmp/; s/2+gpu/2+cpu/; s/2+tmp/2+gpu/' uv.lock.build.toml",
    "sed -i 's/^tensor==2+gpu/tensor==2/' verified-uv.txt",
    "sed -i '/^tensor==2+gpu/,$d' verified-uv.txt; rm -f wheels/*+gpu*",
    "sed -i 's/, \"--extra=gpu\"//' uv.lock.build.toml",
    "cp ../published.whl wheels/tensor-2+gpu-1-py3-none-any.whl",
    "sed -i s/$(sha256sum wheels/*2+gpu-py3*.whl | cut -c-64)/$(sha256sum ../published.whl | cut -c-64)/ verified-uv.txt wheels/*.json;"
    "cp ../published.whl wheels/tensor-2+gpu-py3-none-any.whl",
    "cp verified-uv.txt verified-gpu.txt",
    "touch wheels/README.md",
]
VARIABLES = [{}, {"UV_NO_DEV": 1}, {"UV_NO_GROUP": "dev"}, {"UV_NO_DEFAULT_GROUPS": 1}, {"UV_NO_INSTALL_PROJECT": 1}]


@pytest.fixture
def versions(request):
    return getattr(request, "param", LOCAL)


@pytest.fixture
def app(shared, project, index, versions):
    app = set_up_project(shared, project, index, "uv", 'groups = ["dev"]\n')
    with contextlib.ExitStack() as servers:
        indexes = {extra: servers.enter_context(Index(html=True)) for extra in versions}
        for extra, version in versions.items():
            indexes[extra].publish(make_release("tensor", version, "base" * (extra == "cpu")))
        settings = PYPROJECT.format(**{extra: server.url for extra, server in indexes.items()})
        if "+" not in versions["gpu"]:  # That release is on the main index.
            index.publish(make_release("tensor", versions["gpu"], ""))
            settings = settings.replace(', { index = "gpu", extra = "gpu" }', "")
        app.write({"pyproject.toml": settings}).run("uv lock")
        yield app


@pytest.mark.parametrize("versions", [LOCAL, pytest.param(MIXED, marks=pytest.mark.heavy)], ids=["local", "mixed"], indirect=True)
def test_each_machine_installs_its_extra(app, asaman, versions):
    asaman("sync --extra cpu --extra gpu", "--extra cpu and --extra gpu conflict", "asaman sync --locked --extra cpu", code=2)
    assert not (app / ".venv").exists()
    app.commit()
    for extra, version in versions.items():
        asaman(f"sync --locked --extra {extra}")
        assert installed_origins(app) == built_from_source("base-1", "lint-1", f"tensor-{version}")
        app.run(f"asaman-generate --extra {extra} --no-dev -o ../part.txt; {PIP}")
        assert installed_origins(app, "../image/bin/python") == built_from_source("base-1", f"tensor-{version}")
    asaman("sync --locked --extra :none: --group :none:")
    assert installed_origins(app) == built_from_source("base-1")
    asaman("sync --no-install", "4 kept")
    asaman("verify wheels", "4 of 4")
    assert app.run("git status --porcelain") == ""


@pytest.mark.heavy
@pytest.mark.parametrize("versions", [MIXED], indirect=True)
def test_a_local_version_never_stands_for_the_plain_one(app, asaman):
    asaman("sync --no-install --extra gpu")
    asaman("sync --locked --extra cpu", "run:\n  asaman sync --no-install --group=dev --extra=cpu --extra=gpu uv.lock\n", code=1)
    for option, origin in {"": "ours", "--only-binary tensor": "published"}.items():
        asaman(f"sync --no-install --extra cpu --extra gpu {option}")
        asaman("sync --locked --extra gpu --no-dev")
        assert installed_origins(app) == {"base-1": "ours", "tensor-2": origin}
    app.run("rm wheels/tensor-2-*; asaman-generate --extra gpu -o ../part.txt; grep -F 'tensor===2 ' ../part.txt; ! grep cpu ../part.txt")
    app.run("asaman-generate --extra gpu -w wheels -o ../part.txt", "wheel of tensor==2 was not found", code=1)
    app.run("sed -i 's/index = \"cpu\"/index = \"gpu\"/' pyproject.toml; asaman sync --locked --no-install", "changed sources", code=1)
    app.run("sed -i 's/extra = \"cpu\" }, { extra/group = \"dev\" }, { extra/' pyproject.toml")
    asaman("sync --locked --no-install", "changed conflicts", code=1)


@pytest.mark.parametrize("versions", [{"cpu": "2+same", "gpu": "2+same"}], indirect=True)
def test_one_version_with_two_sources_is_refused(app, asaman):
    asaman("sync --extra cpu --extra gpu", "from two indexes", "the indexes have different files", code=2)


@pytest.mark.heavy
def test_verify_fails_or_each_machine_gets_the_honest_files(app, asaman, pytestconfig):
    print(f"E2E_SEED={seed()}")
    chance = random.Random(seed())
    app.write({"../published.whl": make_release("tensor", "2+gpu", "")["tensor-2+gpu-py3-none-any.whl"]})
    asaman("sync --no-install --all-extras" if chance.random() < 0.3 else "sync --no-install --extra cpu --extra gpu")
    app.commit()
    for change in CHANGES if pytestconfig.option.long else chance.sample(CHANGES, 4):
        app.run(change)
        if app.at(**chance.choice(VARIABLES)).run("asaman verify wheels", code=(0, 1)).code == 0:
            for extra in ("cpu", "gpu"):
                app.run(f"asaman sync --locked --extra {extra} --no-dev; asaman-generate --extra {extra} --no-dev -o ../part.txt; {PIP}")
                assert installed_origins(app) == installed_origins(app, "../image/bin/python") == built_from_source("base-1", f"tensor-2+{extra}")
        app.run("git reset -q --hard; git clean -qfd")
    asaman("verify wheels")
