"""Tests syncing the conflicting extras cpu and gpu, whose packages have local versions and separate indexes."""

import contextlib
import random

import pytest
from harness import seed
from harness.index import Index
from sync.sample_projects import built_from_source, installed_origins, make_release, set_up_project

LOCAL_VERSIONS, MIXED_VERSIONS = {"cpu": "2+cpu", "gpu": "2+gpu"}, {"cpu": "2+cpu", "gpu": "2"}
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
PIP_INSTALL_COMMAND = (
    "uv venv -q --clear ../image; $TOOLS/pip --python ../image install --no-index --find-links wheels --require-hashes --no-deps -r ../part.txt"
)
TAMPERING_COMMANDS = [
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
UV_VARIABLE_SETS = [{}, {"UV_NO_DEV": 1}, {"UV_NO_GROUP": "dev"}, {"UV_NO_DEFAULT_GROUPS": 1}, {"UV_NO_INSTALL_PROJECT": 1}]


@pytest.fixture
def tensor_versions(request):
    return getattr(request, "param", LOCAL_VERSIONS)


@pytest.fixture
def cpu_gpu_project(shared, project, index, tensor_versions):
    app = set_up_project(shared, project, index, "uv", 'groups = ["dev"]\n')
    with contextlib.ExitStack() as servers:
        indexes = {extra: servers.enter_context(Index(html=True)) for extra in tensor_versions}
        for extra, version in tensor_versions.items():
            indexes[extra].publish(make_release("tensor", version, "base" * (extra == "cpu")))
        pyproject = PYPROJECT.format(**{extra: server.url for extra, server in indexes.items()})
        if "+" not in tensor_versions["gpu"]:  # A release without a local version comes from the default index.
            index.publish(make_release("tensor", tensor_versions["gpu"], ""))
            pyproject = pyproject.replace(', { index = "gpu", extra = "gpu" }', "")
        app.write({"pyproject.toml": pyproject}).run("uv lock")
        yield app


@pytest.mark.parametrize(
    "tensor_versions", [LOCAL_VERSIONS, pytest.param(MIXED_VERSIONS, marks=pytest.mark.heavy)], ids=["local", "mixed"], indirect=True
)
def test_each_conflicting_extra_installs_its_own_version_from_one_commit(cpu_gpu_project, asaman, tensor_versions):
    asaman("sync --extra cpu --extra gpu", "--extra cpu and --extra gpu conflict", "asaman sync --locked --extra cpu", code=2)
    assert not (cpu_gpu_project / ".venv").exists()
    cpu_gpu_project.commit()
    for extra, version in tensor_versions.items():
        asaman(f"sync --locked --extra {extra}")
        assert installed_origins(cpu_gpu_project) == built_from_source("base-1", "lint-1", f"tensor-{version}")
        cpu_gpu_project.run(f"asaman-generate --extra {extra} --no-dev -o ../part.txt; {PIP_INSTALL_COMMAND}")
        assert installed_origins(cpu_gpu_project, "../image/bin/python") == built_from_source("base-1", f"tensor-{version}")
    asaman("sync --locked --extra :none: --group :none:")
    assert installed_origins(cpu_gpu_project) == built_from_source("base-1")
    asaman("sync --no-install", "4 kept")
    asaman("verify wheels", "4 of 4")
    assert cpu_gpu_project.run("git status --porcelain") == ""


@pytest.mark.parametrize("tensor_versions", [MIXED_VERSIONS], indirect=True)
def test_local_version_is_never_substituted_for_public_version(cpu_gpu_project, asaman):
    asaman("sync --no-install --extra gpu")
    asaman("sync --locked --extra cpu", "run:\n  asaman sync --no-install --group=dev --extra=cpu --extra=gpu uv.lock\n", code=1)
    for option, origin in {"": "ours", "--only-binary tensor": "published"}.items():
        asaman(f"sync --no-install --extra cpu --extra gpu {option}")
        asaman("sync --locked --extra gpu --no-dev")
        assert installed_origins(cpu_gpu_project) == {"base-1": "ours", "tensor-2": origin}
    cpu_gpu_project.run("rm wheels/tensor-2-*; asaman-generate --extra gpu -o ../part.txt; grep -F 'tensor===2 ' ../part.txt; ! grep cpu ../part.txt")
    cpu_gpu_project.run("asaman-generate --extra gpu -w wheels -o ../part.txt", "wheel of tensor==2 was not found", code=1)
    cpu_gpu_project.run("sed -i 's/index = \"cpu\"/index = \"gpu\"/' pyproject.toml; asaman sync --locked --no-install", "changed sources", code=1)
    cpu_gpu_project.run("sed -i 's/extra = \"cpu\" }, { extra/group = \"dev\" }, { extra/' pyproject.toml")
    asaman("sync --locked --no-install", "changed conflicts", code=1)


@pytest.mark.parametrize("tensor_versions", [{"cpu": "2+same", "gpu": "2+same"}], indirect=True)
def test_sync_rejects_same_version_with_different_files_on_two_indexes(cpu_gpu_project, asaman):
    asaman("sync --extra cpu --extra gpu", "from two indexes", "the indexes have different files", code=2)


def test_tampering_either_fails_verify_or_leaves_both_extras_installing_correctly(cpu_gpu_project, asaman, pytestconfig):
    rng = random.Random(seed())
    cpu_gpu_project.write({"../published.whl": make_release("tensor", "2+gpu", "")["tensor-2+gpu-py3-none-any.whl"]})
    asaman("sync --no-install --all-extras" if rng.random() < 0.3 else "sync --no-install --extra cpu --extra gpu")
    cpu_gpu_project.commit()
    for command in TAMPERING_COMMANDS if pytestconfig.option.long else rng.sample(TAMPERING_COMMANDS, 4):
        cpu_gpu_project.run(command)
        if cpu_gpu_project.at(**rng.choice(UV_VARIABLE_SETS)).run("asaman verify wheels", code=(0, 1)).code == 0:
            for extra in ("cpu", "gpu"):
                cpu_gpu_project.run(
                    f"asaman sync --locked --extra {extra} --no-dev; asaman-generate --extra {extra} --no-dev -o ../part.txt; {PIP_INSTALL_COMMAND}"
                )
                assert (
                    installed_origins(cpu_gpu_project) == installed_origins(cpu_gpu_project, "../image/bin/python")
                    == built_from_source("base-1", f"tensor-2+{extra}")
                )
        cpu_gpu_project.run("git reset -q --hard; git clean -qfd")
    asaman("verify wheels")
