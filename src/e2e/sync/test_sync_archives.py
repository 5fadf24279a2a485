"""A code host's archive has no PKG-INFO, and is named after a tag, a branch, a commit or the repository."""

import json

import pytest
from harness import locktools
from harness.packages import IN_TREE_BACKEND, built_wheel_hashes, format_metadata, make_wheel, read_archive
from harness.project import wrapped_text

SYNC = "asaman sync --no-install"
COMMIT = "0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c"
# The file name and the subdirectory of each package. All have version 1.2.0.
ARCHIVES = {
    "tag": ("v1.2.0.tar.gz", ""),
    "branch": ("main.zip", ""),
    "commit": (f"{COMMIT}.tar.gz", ""),
    "renamed": ("repo-2024.1.tar.gz", ""),
    "nested": ("mono.tar.gz", "python/nested"),
}
# The file that each tool writes, and the command for that.
LOCKS = {
    "uv": ("uv.lock", "uv lock"),
    "pylock": ("pylock.toml", "uv export -q --no-emit-project -o pylock.toml; rm uv.lock"),
    "pip": ("requirements.txt", "uv pip compile -q pyproject.toml --generate-hashes -o requirements.txt"),
    "poetry": ("poetry.lock", "poetry lock"),
    "pdm": ("pdm.lock", "pdm lock"),
    "pipenv": ("Pipfile.lock", "pipenv lock"),
}


def host(project, index, name, file, subdirectory=""):
    """Serves `git archive` of a project whose version only its backend knows. Returns the URL."""
    ((built, content),) = make_wheel(name, "1.2.0", {f"{name}.py": ""}).items()
    backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{built}', 'wb').write({content})\n    return '{built}'\n"
    repository = project.at(project.path.with_name(f"repository-{name}"))
    pyproject = f'[project]\nname = "{name}"\ndynamic = ["version"]\n{IN_TREE_BACKEND}'
    repository.at(subdirectory or ".").write({"pyproject.toml": pyproject, "backend.py": backend})
    if subdirectory:
        repository.write({"PKG-INFO": format_metadata("monorepo", "9")})
    repository.commit()
    repository.run(f"git archive --prefix=repo-main/ -o {file} HEAD")
    index.files[file] = (repository / file).read_bytes()
    return f"{index.root}/{file}" + (f"#subdirectory={subdirectory}" if subdirectory else "")


def lock(project, index, tool, urls):
    file, command = LOCKS[tool]
    requirements = [f"{name} @ {url}" for name, url in urls.items()]
    pyproject = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {requirements}\n'
    pipfile = "[packages]\n" + "".join(f'{name} = {{file = "{url}"}}\n' for name, url in urls.items())
    project.write({"Pipfile": pipfile} if tool == "pipenv" else {"pyproject.toml": pyproject})
    project.write({"asaman.toml": f'index-url = "{index.url}"\n[sync."{file}"]\nhermetic = false\n'})
    project.run(command)


@pytest.mark.parametrize("tool", [pytest.param(tool, marks=[] if tool == "uv" else pytest.mark.heavy) for tool in LOCKS])
def test_each_lock_names_its_archives(shared, project, index, tool):
    if tool in ("poetry", "pdm", "pipenv"):
        project.env = locktools.tool_environment(shared, project, index) | {"VIRTUALENV_NO_SEED": "1"}
    # Poetry cannot lock a subdirectory of such an archive, and Pipenv writes no hash for a URL.
    names = [name for name in ARCHIVES if (tool, name) != ("poetry", "nested")]
    lock(project, index, tool, {name: host(project, index, name, *ARCHIVES[name]) for name in names})
    if tool == "uv":
        project.run(f"{SYNC} --dry-run", *(f" + {name}==1.2.0" for name in names))
    project.run(SYNC + (" --no-hash" if tool == "pipenv" else ""))
    assert set(built_wheel_hashes(project)) == {f"{name}-1.2.0-py3-none-any.whl" for name in names}

    project.run(f"{SYNC} --locked; asaman verify wheels")
    project.run("asaman sbom -o sbom.json")
    versions = {component["name"]: component.get("version") for component in json.loads(project.read("sbom.json"))["components"]}
    assert versions.items() >= dict.fromkeys(names, "1.2.0").items()


@pytest.mark.heavy
def test_uv_keeps_the_installed_wheels(project, index):
    lock(project, index, "uv", {name: host(project, index, name, *ARCHIVES[name]) for name in ("renamed", "nested")})
    project.run("asaman sync; uv sync --check; asaman verify .venv --wheels wheels")


@pytest.mark.parametrize(
    ("edit", "cause"), [("s/1[.]2[.]0/1.3.0/", "is of version 1.2.0, not 1.3.0"), ('s/"branch"/"other"/', "is a wheel of branch, not other")]
)
def test_a_wheel_that_contradicts_the_lock_fails(project, index, edit, cause):
    lock(project, index, "pylock", {"branch": host(project, index, "branch", "main.zip")})
    project.run(f"rm pyproject.toml; sed -i '{edit}' pylock.toml")
    project.run(SYNC, wrapped_text(cause), code=1)
    assert not built_wheel_hashes(project)


def test_the_build_lock_cannot_choose_the_version(project, index):
    lock(project, index, "pip", {"branch": host(project, index, "branch", "main.zip")})
    project.run(f"""{SYNC}; sed -i 's/"1[.]2[.]0"/"1.2"/' requirements.build.toml""")
    project.run("asaman verify wheels", wrapped_text("main.zip has version 1.2.0 of branch, not 1.2 as locked"), code=1)


def test_the_build_lock_cannot_choose_the_version_by_renaming_the_archive(project, index):
    lock(project, index, "pip", {"nested": host(project, index, "nested", *ARCHIVES["nested"])})
    project.run(f"""{SYNC}; sed -i 's/"1[.]2[.]0"/"1.2"/; s/name = "mono.tar.gz"/name = "nested-1.2.tar.gz"/' requirements.build.toml""")
    project.run("asaman verify wheels", wrapped_text("has version 1.2.0 of nested, not 1.2 as locked"), code=1)


def test_the_evidence_keeps_two_archives_with_the_same_name(project, index):
    urls = {}
    for name in ("first", "second"):
        host(project, index, name, "main.zip")
        index.files[f"{name}/main.zip"] = index.files.pop("main.zip")
        urls[name] = f"{index.root}/{name}/main.zip"
    lock(project, index, "pip", urls)
    project.run(f"{SYNC}; asaman evidence wheels")
    sources = {content for path, content in read_archive(project / "evidence.zip").items() if path.startswith("sources/")}
    assert sources == {index.files[f"{name}/main.zip"] for name in urls}
