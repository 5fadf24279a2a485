"""Tests `asaman sync` with the mutually exclusive extras `cpu` and `gpu`. Each extra uses a different package index."""

import contextlib
import random

import pytest
from harness import seed
from harness.index import Index
from sync.sample_projects import all_built_from_source, installed_package_origins, make_fake_wheel_and_sdist, set_up_project_and_index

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
def tensor_version_by_extra(request):
    return getattr(request, "param", LOCAL_VERSIONS)


@pytest.fixture
def cpu_gpu_project(shared, project, index, tensor_version_by_extra):
    app = set_up_project_and_index(shared, project, index, "uv", 'groups = ["dev"]\n')
    with contextlib.ExitStack() as servers:
        indexes = {extra: servers.enter_context(Index(html=True)) for extra in tensor_version_by_extra}
        for extra, version in tensor_version_by_extra.items():
            indexes[extra].publish(make_fake_wheel_and_sdist("tensor", version, "base" * (extra == "cpu")))
        pyproject = PYPROJECT.format(**{extra: server.url for extra, server in indexes.items()})
        # If the gpu version has no local suffix such as "+gpu", serve it from the default index instead of the gpu index.
        if "+" not in tensor_version_by_extra["gpu"]:
            index.publish(make_fake_wheel_and_sdist("tensor", tensor_version_by_extra["gpu"], ""))
            pyproject = pyproject.replace(', { index = "gpu", extra = "gpu" }', "")
        app.write({"pyproject.toml": pyproject}).run("uv lock")
        yield app


@pytest.mark.parametrize(
    "tensor_version_by_extra", [LOCAL_VERSIONS, pytest.param(MIXED_VERSIONS, marks=pytest.mark.heavy)], ids=["local", "mixed"], indirect=True
)
def test_each_mutually_exclusive_extra_installs_its_own_package_version(cpu_gpu_project, asaman, tensor_version_by_extra):
    asaman("sync --extra cpu --extra gpu --dry-run", "--extra cpu and --extra gpu conflict", "running this without `--dry-run`", code=2)
    asaman("sync --extra cpu --extra gpu", "commit these files", "--extra cpu and --extra gpu conflict", "asaman sync --locked --extra cpu", code=2)
    assert not (cpu_gpu_project / ".venv").exists()
    cpu_gpu_project.commit()
    for extra, version in tensor_version_by_extra.items():
        asaman(f"sync --locked --extra {extra}")
        assert installed_package_origins(cpu_gpu_project) == all_built_from_source("base-1", "lint-1", f"tensor-{version}")
        cpu_gpu_project.run(f"asaman-generate --extra {extra} --no-dev -o ../part.txt; {PIP_INSTALL_COMMAND}")
        assert installed_package_origins(cpu_gpu_project, "../image/bin/python") == all_built_from_source("base-1", f"tensor-{version}")
    assert "dependency groups" not in cpu_gpu_project.run("asaman-generate --no-dev -o ../part.txt")
    asaman("sync --locked --extra :none: --group :none:")
    assert installed_package_origins(cpu_gpu_project) == all_built_from_source("base-1")
    asaman("sync --no-install", "4 kept")
    asaman("verify wheels", "4 of 4")
    assert cpu_gpu_project.run("git status --porcelain") == ""


@pytest.mark.parametrize("tensor_version_by_extra", [MIXED_VERSIONS], indirect=True)
def test_sync_distinguishes_versions_that_differ_only_in_local_suffix(cpu_gpu_project, asaman):
    asaman("sync --no-install --extra gpu")
    asaman("sync --locked --extra cpu", "run:\n  asaman sync --no-install --group=dev --extra=cpu --extra=gpu uv.lock\n", code=1)
    for option, origin in {"": "ours", "--only-binary tensor --accept --reason test": "published"}.items():
        assert "has replaced the wheel" not in asaman(f"sync --no-install --extra cpu --extra gpu {option}")
        asaman("sync --locked --extra gpu --no-dev")
        assert installed_package_origins(cpu_gpu_project) == {"base-1": "ours", "tensor-2": origin}
    cpu_gpu_project.run("rm wheels/tensor-2-*; asaman-generate --extra gpu -o ../part.txt; grep -F 'tensor===2 ' ../part.txt; ! grep cpu ../part.txt")
    cpu_gpu_project.run("asaman-generate --extra gpu -w wheels -o ../part.txt", "wheel of tensor==2 was not found", code=1)
    cpu_gpu_project.run("sed -i 's/index = \"cpu\"/index = \"gpu\"/' pyproject.toml; asaman sync --locked --no-install", "changed sources", code=1)
    cpu_gpu_project.run("sed -i 's/extra = \"cpu\" }, { extra/group = \"dev\" }, { extra/' pyproject.toml")
    asaman("sync --locked --no-install", "changed sources, conflicts", code=1)


@pytest.mark.parametrize("tensor_version_by_extra", [{"cpu": "2+same", "gpu": "2+same"}], indirect=True)
def test_sync_rejects_package_version_whose_files_differ_between_two_indexes(cpu_gpu_project, asaman):
    asaman("sync --extra cpu --extra gpu", "from two indexes", "the indexes have different files", code=2)


def test_verify_detects_tampering_in_project_with_mutually_exclusive_extras(cpu_gpu_project, asaman, pytestconfig):
    rng = random.Random(seed())
    cpu_gpu_project.write({"../published.whl": make_fake_wheel_and_sdist("tensor", "2+gpu", "")["tensor-2+gpu-py3-none-any.whl"]})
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
                    installed_package_origins(cpu_gpu_project) == installed_package_origins(cpu_gpu_project, "../image/bin/python")
                    == all_built_from_source("base-1", f"tensor-2+{extra}")
                )
        cpu_gpu_project.run("git reset -q --hard; git clean -qfd")
    asaman("verify wheels")
